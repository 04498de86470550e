//! Redlock: several Redis servers, and a library that asks all of them.

use std::io::{BufRead as _, BufReader, Error, Result, Write as _};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::time::Duration;

use crate::behavior::file;
use crate::snippets::python;
use crate::systems::redis::SYSTEM as REDIS;
use crate::systems::{Asked, Client, System};

pub(super) const SYSTEM: System = System {
    word: "redlock",
    name: "Redlock with Python's pottery on Redis",
    version: REDIS.version,
    nodes: |folder, n, service| {
        let node = |number| {
            let place = folder.join(format!("node-{number}"));
            std::fs::create_dir_all(&place)?;
            Ok((REDIS.nodes)(&place, 1, service)?.remove(0))
        };
        (1..=n).map(node).collect()
    },
    is_ready: REDIS.is_ready,
    leader: REDIS.leader,
    connect: |addresses, _, _| {
        let library = Library::start(addresses);
        Box::new(library.expect("the library runs as ./dev conformance has installed it"))
    },
    delete: |addresses, what| (REDIS.delete)(addresses, what),
};

/// The library, as a process of its own. It is in the client's session, and frozen with it.
#[derive(Debug)]
struct Library {
    process: Child,
    says: BufReader<ChildStdout>,
    hears: ChildStdin,
}

impl Library {
    /// Starts it and waits until it listens.
    fn start(addresses: &[String]) -> Result<Self> {
        let mut command = Command::new(python());
        command.arg(file("clients/redlock.py")).args(addresses);
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let pipes = process.stdin.take().zip(process.stdout.take());
        let (hears, says) = pipes.ok_or_else(|| Error::other("no pipes"))?;
        let mut library = Self { process, says: BufReader::new(says), hears };
        library.answer().map(|_| library)
    }

    fn ask(&mut self, request: &str) -> Result<bool> {
        writeln!(self.hears, "{request}")?;
        self.answer()
    }

    fn answer(&mut self) -> Result<bool> {
        let mut line = String::new();
        self.says.read_line(&mut line)?;
        match line.trim() {
            "yes" => Ok(true),
            "no" => Ok(false),
            other => Err(Error::other(format!("the library says {other:?}"))),
        }
    }
}

impl Drop for Library {
    fn drop(&mut self) {
        // It may have ended by itself.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Client for Library {
    fn acquire(&mut self, ttl: Duration) -> Result<Asked> {
        let is_granted = self.ask(&format!("acquire {}", ttl.as_secs_f64()))?;
        Ok(if is_granted { Asked::Granted { token: None } } else { Asked::Refused })
    }

    fn try_acquire(&mut self, ttl: Duration) -> Result<Asked> {
        self.acquire(ttl)
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        self.ask("extend")
    }

    fn release(&mut self) -> Result<bool> {
        self.ask("release")
    }

    fn write_guarded(&mut self, _: &str) -> Result<bool> {
        Err(Error::other("no store is common to the servers"))
    }
}
