//! The lock services that are tried: how each is started, and how its usual client gets, keeps and
//! gives back a lock.

mod advisory;
mod consul;
pub mod database;
mod etcd;
mod redis;
mod redlock;
mod zookeeper;

use std::fmt::Debug;
use std::io::{Error, Result};
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use serde_json::Value;

use crate::server::Node;

/// One system.
pub struct System {
    /// The scenario format's word for it.
    pub word: &'static str,
    /// Its name in documents.
    pub name: &'static str,
    /// The version installed here.
    pub version: fn() -> Result<String>,
    /// Prepares that many nodes with the scenario's `service` settings. They are not started yet.
    pub nodes: fn(&Path, usize, &Value) -> Result<Vec<Node>>,
    /// Fails until the node works.
    pub is_ready: fn(&str) -> Result<()>,
    /// The place of the leader among these addresses; a single node is its own.
    pub leader: fn(&[String]) -> Result<usize>,
    /// A client of a certain name, with the scenario's `service` settings.
    pub connect: fn(&[String], &str, &Value) -> Box<dyn Client>,
    /// Does what the fault of that word says to the lock: `evict` deletes the holder's key, others
    /// also what its counter is kept in. `failover` makes a replica the new primary.
    pub delete: fn(&[String], &str) -> Result<()>,
}

pub const ALL: [&System; 7] = [
    &etcd::SYSTEM,
    &zookeeper::SYSTEM,
    &consul::SYSTEM,
    &redis::SYSTEM,
    &redlock::SYSTEM,
    &database::SYSTEM,
    &advisory::SYSTEM,
];

/// The system of that word.
pub fn named(word: &str) -> Option<&'static System> {
    ALL.into_iter().find(|system| system.word == word)
}

/// What a client gets when it asks for the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Asked {
    Granted {
        token: Option<u64>,
    },
    /// Somebody else has it. Where there is a queue, the client is in it.
    Refused,
}

/// A client as the system's usual library is one. An error means that no answer came.
pub trait Client: Debug {
    /// Asks for the lock, or looks whether it is this client's turn.
    fn acquire(&mut self, ttl: Duration) -> Result<Asked>;
    /// Asks once, and does not stay in line.
    fn try_acquire(&mut self, ttl: Duration) -> Result<Asked> {
        let answer = self.acquire(ttl)?;
        if answer == Asked::Refused {
            self.release()?;
        }
        Ok(answer)
    }
    /// Keeps the lease alive; false: it is gone.
    fn renew(&mut self, ttl: Duration) -> Result<bool>;
    /// Gives the lock back, or leaves the queue; false: it was not this client's.
    fn release(&mut self) -> Result<bool>;
    /// Gives back whatever lock there is, without looking whose it is.
    fn release_unchecked(&mut self) -> Result<bool> {
        Err(Error::other("this system's clients release only what is theirs"))
    }
    /// Writes into the system's own store, only while this client holds the lock; false: refused.
    fn write_guarded(&mut self, value: &str) -> Result<bool>;
}

/// How often a waiting client looks whether it is its turn, where a library would be told.
pub const LOOK_EVERY: Duration = Duration::from_millis(10);

/// The version that a program tells of itself: the word that follows `before`.
fn version_of(program: &str, args: &[&str], before: &str) -> Result<String> {
    let output = Command::new(program).args(args).output()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    let version = text.split_once(before).and_then(|(_, rest)| rest.split_whitespace().next());
    version.map(str::to_owned).ok_or_else(|| Error::other(format!("{program} says {text:?}")))
}
