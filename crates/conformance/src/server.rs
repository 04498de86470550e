//! Servers as processes of this machine: started, stopped, and gone when the suite is.

use std::fs;
use std::io::{Error, Result};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU16, AtomicU32, Ordering};
use std::thread::sleep;
use std::time::{Duration, Instant};

use crate::false_clock;

/// A folder that is deleted in the end.
#[derive(Debug)]
pub struct Folder(pub PathBuf);

impl Folder {
    pub fn new() -> Result<Self> {
        static N: AtomicU32 = AtomicU32::new(0);
        let number = N.fetch_add(1, Ordering::Relaxed);
        let name = format!("leaseline-conformance-{}-{number}", std::process::id());
        let path = std::env::temp_dir().join(name);
        fs::create_dir_all(&path)?;
        Ok(Self(path))
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        // What cannot be deleted is in the system's own folder for such things.
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// A port that nobody listens on, below those that the kernel gives to connections.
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
pub fn own_session(program: &str) -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--pdeathsig", "KILL", "setsid", program]);
    command
}

/// Sends a signal to a process.
pub fn signal(process: u32, signal: &str) -> Result<()> {
    let status =
        Command::new("kill").args([&format!("-{signal}"), &process.to_string()]).status()?;
    if status.success() { Ok(()) } else { Err(Error::other(format!("kill -{signal} {process}"))) }
}

/// Sends a signal to a process that leads a session, and to all of that.
pub fn signal_session(leader: u32, signal: &str) -> Result<()> {
    let all = format!("-{leader}");
    let status = Command::new("kill").args([&format!("-{signal}"), "--", &all]).status()?;
    if status.success() { Ok(()) } else { Err(Error::other(format!("kill -{signal} -- {all}"))) }
}

/// One node of a lock service.
#[derive(Debug)]
pub struct Node {
    /// Where it answers clients.
    pub address: String,
    command: Command,
    process: Option<Child>,
    /// The signal that lets it end in order.
    pub stops_at: &'static str,
}

impl Node {
    /// A node that writes into a file of its folder and is not started yet.
    pub fn new(address: String, mut command: Command, folder: &Path) -> Result<Self> {
        let log = fs::File::options().create(true).append(true).open(folder.join("log"))?;
        command.current_dir(folder).stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        Ok(Self { address, command, process: None, stops_at: "TERM" })
    }

    pub fn start(&mut self) -> Result<()> {
        self.process = Some(self.command.spawn()?);
        Ok(())
    }

    pub fn is_started(&self) -> bool {
        self.process.is_some()
    }

    /// Ends it as a loss of power would: without a last word.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            // It may have ended by itself.
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    /// Lets it end in order.
    pub fn stop(&mut self) -> Result<()> {
        self.signal(self.stops_at)?;
        self.process.take().map_or(Ok(()), |mut process| process.wait().map(|_| ()))
    }

    pub fn signal(&self, name: &str) -> Result<()> {
        self.process.as_ref().map_or(Ok(()), |process| signal(process.id(), name))
    }

    /// Sets its wall clock so many seconds ahead of the machine's.
    pub fn set_clock(&self, seconds_ahead: i32) -> Result<()> {
        let process = self.process.as_ref();
        process.map_or(Ok(()), |process| false_clock::set(process.id(), seconds_ahead))
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Waits until something works.
pub fn wait_until<T>(what: &str, mut attempt: impl FnMut() -> Result<T>) -> Result<T> {
    let began = Instant::now();
    loop {
        match attempt() {
            Ok(done) => return Ok(done),
            Err(error) if began.elapsed() > Duration::from_secs(60) => {
                return Err(Error::other(format!("{what}: {error}")));
            }
            Err(_) => sleep(Duration::from_millis(10)),
        }
    }
}
