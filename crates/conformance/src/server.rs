//! Starts, signals and stops local server processes.

use std::fs;
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use crate::fake_clock;

/// Returns an unused port below the ephemeral range.
pub fn free_port() -> u16 {
    free_ports(1)
}

/// Returns the first of `count` consecutive unused ports below the ephemeral range.
pub fn free_ports(count: u16) -> u16 {
    const LOWEST_PORT: u16 = 15_000;
    const PORT_COUNT: u32 = 15_000;
    /// The number of places at which a search can start.
    const START_COUNT: u32 = 101;
    /// The number of ports that this process has tried, so that it does not hand one out twice.
    static NEXT: AtomicU32 = AtomicU32::new(0);

    // Servers bind their ports later, so concurrent runners must search in different places.
    let start = (std::process::id() % START_COUNT) * (PORT_COUNT / START_COUNT);
    loop {
        let offset = start + NEXT.fetch_add(count.into(), Ordering::Relaxed);
        let first = LOWEST_PORT + (offset % PORT_COUNT) as u16;
        if (first..first + count).all(|port| TcpListener::bind(("127.0.0.1", port)).is_ok()) {
            return first;
        }
    }
}

/// Builds a command that runs in a new Unix session and is killed when the spawning thread exits.
///
/// If the process shared this program's session, a pause could end early: when the shell exits, the
/// kernel sends SIGCONT to stopped processes in the orphaned process group.
pub fn in_new_session(program: &str) -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--pdeathsig", "KILL", "setsid", program]);
    command
}

/// Sends a signal to a process or, if `pid` is negative, to a process group.
pub fn signal(pid: i64, name: &str) -> Result<()> {
    let status =
        Command::new("kill").args([&format!("-{name}"), "--", &pid.to_string()]).status()?;
    ensure!(status.success(), "cannot send SIG{name} to {pid}");
    Ok(())
}

/// One node of a lock service.
#[derive(Debug)]
pub struct Node {
    /// The address that clients connect to.
    pub address: String,
    command: Command,
    /// The server's process, or `None` while it is down.
    process: Option<Child>,
    /// The signal for a graceful shutdown.
    pub stop_signal: &'static str,
}

impl Node {
    /// Creates a stopped node that logs to a file in `dir`.
    pub fn new(address: String, mut command: Command, dir: &Path) -> Result<Self> {
        let log = fs::File::options().create(true).append(true).open(dir.join("log"))?;
        command.current_dir(dir).stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        Ok(Self { address, command, process: None, stop_signal: "TERM" })
    }

    pub fn start(&mut self) -> Result<()> {
        self.process = Some(self.command.spawn()?);
        Ok(())
    }

    pub fn is_started(&self) -> bool {
        self.process.is_some()
    }

    /// Crashes the server with SIGKILL.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            // The process may have exited already.
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    /// Shuts the server down gracefully.
    pub fn stop(&mut self) -> Result<()> {
        self.signal(self.stop_signal)?;
        if let Some(mut process) = self.process.take() {
            process.wait()?;
        }
        Ok(())
    }

    /// Sends a signal such as `STOP`, unless the server is down.
    pub fn signal(&self, name: &str) -> Result<()> {
        self.process.as_ref().map_or(Ok(()), |process| signal(process.id().into(), name))
    }

    /// Offsets the server's wall clock from the machine's. A negative value sets the clock back.
    pub fn set_clock(&self, seconds_ahead: i32) -> Result<()> {
        let process = self.process.as_ref();
        process.map_or(Ok(()), |process| fake_clock::set_offset(process.id(), seconds_ahead))
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Retries an operation for up to a minute.
pub fn retry<T>(description: &str, mut attempt: impl FnMut() -> Result<T>) -> Result<T> {
    let start = Instant::now();
    loop {
        match attempt() {
            Ok(value) => return Ok(value),
            Err(error) if start.elapsed() > Duration::from_secs(60) => {
                return Err(error.context(format!("timed out waiting for {description}")));
            }
            Err(_) => sleep(Duration::from_millis(10)),
        }
    }
}
