//! Redlock: a client library that acquires the lock on a quorum of independent Redis servers.

use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow};

use crate::package_path;
use crate::snippets::python;
use crate::systems::redis::SYSTEM as REDIS;
use crate::systems::{Acquisition, Client, System};

pub(super) const SYSTEM: System = System {
    key: "redlock",
    name: "Redlock with Python's pottery on Redis",
    // Each node is a primary of its own, without replicas.
    nodes: |dir, count, service| {
        let node = |number| {
            let node_dir = dir.join(format!("node-{number}"));
            std::fs::create_dir_all(&node_dir)?;
            Ok((REDIS.nodes)(&node_dir, 1, service)?.remove(0))
        };
        (1..=count).map(node).collect()
    },
    connect: |addresses, _, _| {
        let library = Library::start(addresses);
        Box::new(library.expect("`./dev conformance` should have installed the library"))
    },
    ..REDIS
};

/// A child process that runs the library. It shares the client's process group, so pausing the
/// client also pauses the library.
#[derive(Debug)]
struct Library {
    process: Child,
    stdout: BufReader<ChildStdout>,
    stdin: ChildStdin,
}

impl Library {
    /// Spawns the process and waits until it is ready.
    fn start(addresses: &[String]) -> Result<Self> {
        let mut command = Command::new(python());
        command.arg(package_path("clients/redlock.py")).args(addresses);
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let stdin = process.stdin.take().context("no pipes")?;
        let stdout = process.stdout.take().context("no pipes")?;
        let mut library = Self { process, stdout: BufReader::new(stdout), stdin };
        // The first line only signals that the library is ready.
        library.read_response()?;
        Ok(library)
    }

    fn request(&mut self, request: &str) -> Result<bool> {
        writeln!(self.stdin, "{request}")?;
        self.read_response()
    }

    fn read_response(&mut self) -> Result<bool> {
        let mut line = String::new();
        self.stdout.read_line(&mut line)?;
        match line.trim() {
            "yes" => Ok(true),
            "no" => Ok(false),
            other => Err(anyhow!("unexpected output: {other:?}")),
        }
    }
}

impl Drop for Library {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Client for Library {
    fn acquire(&mut self, ttl: Duration) -> Result<Acquisition> {
        let is_granted = self.request(&format!("acquire {}", ttl.as_secs_f64()))?;
        Ok(if is_granted { Acquisition::Granted { token: None } } else { Acquisition::Denied })
    }

    /// Redlock has no queue, so a denied client has nothing to release.
    fn try_acquire(&mut self, ttl: Duration) -> Result<Acquisition> {
        self.acquire(ttl)
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        self.request("extend")
    }

    fn release(&mut self) -> Result<bool> {
        self.request("release")
    }

    fn write_guarded(&mut self, _: &str) -> Result<bool> {
        Err(anyhow!("Redlock has no shared store"))
    }
}
