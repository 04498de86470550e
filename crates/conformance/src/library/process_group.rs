//! A process together with its descendants.

use std::process::{Child, Command, Stdio};

use anyhow::Result;

use crate::server::signal;

/// A process group that is killed on drop, and also if this program is killed.
pub struct ProcessGroup {
    /// The process that was spawned. Its PID is the ID of the group.
    pub leader: Child,
    /// A process that kills the group when its own standard input closes, even if this program has
    /// died.
    watchdog: Child,
}

impl ProcessGroup {
    /// Runs a command line in a new Unix session.
    pub fn spawn(command_line: &[String], configure: impl FnOnce(&mut Command)) -> Result<Self> {
        let mut command = Command::new("setsid");
        configure(command.args(command_line));
        let leader = command.spawn()?;

        // `read` returns when this program closes the pipe. A negative PID names the whole group.
        let watchdog = Command::new("setsid")
            .args(["bash", "-c", &format!("read; kill -KILL -- -{}", leader.id())])
            .stdin(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        Ok(Self { leader, watchdog })
    }

    pub fn signaler(&self) -> Signaler {
        Signaler { group_id: self.leader.id() }
    }
}

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        // `wait` closes the watchdog's standard input. Errors cannot be handled here.
        let _ = self.watchdog.wait();
        let _ = self.leader.wait();
    }
}

/// Sends signals to a process group from any thread.
#[derive(Clone, Copy)]
pub struct Signaler {
    group_id: u32,
}

impl Signaler {
    /// Sends a signal such as `STOP`.
    pub fn send(self, name: &str) -> Result<()> {
        // A negative PID names the whole group.
        signal(-i64::from(self.group_id), name)
    }
}
