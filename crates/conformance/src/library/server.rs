//! The server that a client library talks to. The library's `suite.sh` says how to start it.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::process::Stdio;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};
use tempfile::TempDir;

use super::Suite;
use super::process_group::ProcessGroup;
use crate::server::free_ports;

const STARTUP_TIMEOUT: Duration = Duration::from_secs(300);
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The number of consecutive ports that a server may use.
const PORT_COUNT: u16 = 12;

/// A server on 127.0.0.1. Dropping it kills its processes and deletes their data.
pub struct Server<'a> {
    /// The port that clients connect to.
    pub port: u16,
    suite: Suite<'a>,
    environment: BTreeMap<String, String>,
    /// The server's processes, or `None` while it is stopped.
    processes: Option<ProcessGroup>,
    data: TempDir,
}

impl<'a> Server<'a> {
    /// Starts a server with additional environment variables, and waits until it is ready.
    pub fn new(suite: Suite<'a>, mut environment: BTreeMap<String, String>) -> Result<Self> {
        let port = free_ports(PORT_COUNT);
        let data = TempDir::with_prefix("leaseline-conformance-")?;
        environment.insert("PORT".to_owned(), port.to_string());
        environment.insert("DATA".to_owned(), data.path().display().to_string());
        let mut server = Self { port, suite, environment, processes: None, data };
        server.start()?;
        Ok(server)
    }

    /// Starts the server on its existing data, and waits until it is ready.
    pub fn start(&mut self) -> Result<()> {
        let log_path = self.data.path().join("log");
        let log = File::options().create(true).append(true).open(&log_path)?;
        let errors = log.try_clone()?;
        let mut processes = ProcessGroup::spawn(&self.suite.command_line("server"), |command| {
            command.envs(&self.environment).stdin(Stdio::null()).stdout(log).stderr(errors);
        })?;

        let deadline = Instant::now() + STARTUP_TIMEOUT;
        while !self.is_ready()? {
            if Instant::now() > deadline || processes.leader.try_wait()?.is_some() {
                bail!("the server failed to start:\n{}", fs::read_to_string(log_path)?);
            }
            sleep(POLL_INTERVAL);
        }
        self.processes = Some(processes);
        Ok(())
    }

    fn is_ready(&self) -> Result<bool> {
        Ok(self.suite.command("is_ready").envs(&self.environment).output()?.status.success())
    }

    /// Calls a function of the suite's script, such as one that makes the server fail.
    pub fn call(&self, function: &str) -> Result<()> {
        let output = self.suite.command(function).envs(&self.environment).output()?;
        ensure!(
            output.status.success(),
            "`{function}`: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(())
    }

    /// Sends SIGTERM, then kills whatever has not exited in time.
    pub fn stop(&mut self) -> Result<()> {
        let Some(mut processes) = self.processes.take() else { return Ok(()) };
        processes.signaler().send("TERM")?;
        let deadline = Instant::now() + SHUTDOWN_TIMEOUT;
        while Instant::now() < deadline && processes.leader.try_wait()?.is_none() {
            sleep(POLL_INTERVAL);
        }
        // Dropping the group kills what is left of it.
        Ok(())
    }

    /// Sends a signal such as `STOP`, unless the server is stopped.
    pub fn signal(&self, name: &str) -> Result<()> {
        self.processes.as_ref().map_or(Ok(()), |processes| processes.signaler().send(name))
    }
}
