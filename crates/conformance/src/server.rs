//! Starts, signals and stops local server processes.

use std::fs;
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU16, Ordering};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use crate::fake_clock;

/// Returns an unused port below the ephemeral range.
pub fn free_port() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    loop {
        let port = 15_000 + NEXT.fetch_add(1, Ordering::Relaxed) % 15_000;
        if TcpListener::bind(("127.0.0.1", port)).is_ok() {
            return port;
        }
    }
}

/// A command that runs in a session of its own, and ends when the thread that started it does.
/// (In the suite's own session, the kernel would wake it from SIGSTOP when the shell ends.)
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
    process: Option<Child>,
    /// The signal for a graceful shutdown.
    pub stop_signal: &'static str,
}

impl Node {
    /// Creates a stopped node that logs to a file in `folder`.
    pub fn new(address: String, mut command: Command, folder: &Path) -> Result<Self> {
        let log = fs::File::options().create(true).append(true).open(folder.join("log"))?;
        command.current_dir(folder).stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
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
        self.process.take().map_or(Ok(()), |mut process| Ok(process.wait().map(drop)?))
    }

    pub fn signal(&self, name: &str) -> Result<()> {
        self.process.as_ref().map_or(Ok(()), |process| signal(process.id().into(), name))
    }

    /// Sets the server's wall clock ahead of the machine's.
    pub fn set_clock(&self, seconds_ahead: i32) -> Result<()> {
        let process = self.process.as_ref();
        process.map_or(Ok(()), |process| fake_clock::set(process.id(), seconds_ahead))
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Retries an operation for up to a minute.
pub fn retry<T>(what: &str, mut attempt: impl FnMut() -> Result<T>) -> Result<T> {
    let began = Instant::now();
    loop {
        match attempt() {
            Ok(done) => return Ok(done),
            Err(error) if began.elapsed() > Duration::from_secs(60) => {
                return Err(error.context(format!("timed out waiting for {what}")));
            }
            Err(_) => sleep(Duration::from_millis(10)),
        }
    }
}
