//! Drivers that start each lock service and acquire, renew and release its lock.

mod advisory;
mod consul;
pub mod database;
mod etcd;
mod redis;
mod redlock;
mod zookeeper;

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow};

use crate::script::Service;
use crate::server::Node;

/// A driver for one lock service.
pub struct System {
    /// The value of `service.system` in a scenario.
    pub key: &'static str,
    /// The display name.
    pub name: &'static str,
    /// Returns the installed version.
    pub version: fn() -> Result<String>,
    /// Configures the given number of servers in a directory, without starting them.
    pub nodes: fn(&Path, usize, &Service) -> Result<Vec<Node>>,
    /// Fails until the server at an address is ready.
    pub is_ready: fn(&str) -> Result<()>,
    /// Returns the index of the leader's address.
    pub leader: fn(&[String]) -> Result<usize>,
    /// Creates a client, given the servers' addresses, its name and the service's settings.
    pub connect: fn(&[String], &str, &Service) -> Box<dyn Client>,
    /// Injects a fault, given the servers' addresses and the fault's name. `failover` promotes a
    /// replica. The other faults delete the holder's lock, which in some systems also resets the
    /// token counter.
    pub inject: fn(&[String], &str) -> Result<()>,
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

pub fn find(key: &str) -> Result<&'static System> {
    let system = ALL.into_iter().find(|system| system.key == key);
    system.with_context(|| format!("unknown system `{key}`"))
}

/// The response to a lock request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acquisition {
    Granted {
        token: Option<u64>,
    },
    /// The lock is taken. If the system has a queue, the client is now in it.
    Denied,
}

/// A lock client that sends the same requests as the system's standard client library.
///
/// Methods return an error if no usable response arrives. A denial is not an error.
pub trait Client {
    /// Requests the lock, or polls a queued request. May block until the lock is granted.
    fn acquire(&mut self, ttl: Duration) -> Result<Acquisition>;
    /// Requests the lock without waiting in the queue.
    fn try_acquire(&mut self, ttl: Duration) -> Result<Acquisition> {
        let response = self.acquire(ttl)?;
        if response == Acquisition::Denied {
            self.release()?;
        }
        Ok(response)
    }
    /// Renews the lease. Returns `false` if it is lost.
    fn renew(&mut self, ttl: Duration) -> Result<bool>;
    /// Releases the lock or leaves the queue. Returns `false` if the server denies the request.
    fn release(&mut self) -> Result<bool>;
    /// Releases the lock without checking its owner.
    fn release_unchecked(&mut self) -> Result<bool> {
        Err(anyhow!("this system has no unchecked release"))
    }
    /// Writes into the system's own store, only while this client holds the lock.
    fn write_guarded(&mut self, value: &str) -> Result<bool>;
}

/// Runs a program and returns the word after `prefix` in its output.
fn version_of(program: &str, args: &[&str], prefix: &str) -> Result<String> {
    let output = Command::new(program).args(args).output()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    let version = text.split_once(prefix).and_then(|(_, rest)| rest.split_whitespace().next());
    version.map(str::to_owned).ok_or_else(|| anyhow!("{program} printed {text:?}"))
}
