//! The runner's side of the driver protocol, which `libraries/README.md` specifies.
//!
//! A *driver* is a small program around one client library. It reads one command per line, and
//! prints one response for each. It also prints *events*, such as a lost lock, whenever they
//! happen.

use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{ChildStdin, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use leaseline_verify::conformance::{EventKind, EventLog, Time};

use super::Suite;
use super::process_group::{ProcessGroup, Signaler};

const STARTUP_TIMEOUT: Duration = Duration::from_secs(180);

/// One line of a driver's output: `[event] ANSWER [TOKEN] [# DETAIL]`.
#[derive(Debug, PartialEq, Eq)]
pub struct Line {
    /// Whether the driver printed the line on its own, rather than in response to a command.
    is_event: bool,
    pub answer: String,
    token: Option<u64>,
    detail: Option<String>,
}

impl Line {
    fn parse(text: &str) -> Result<Self> {
        let (text, detail) = match text.split_once(" # ") {
            Some((head, detail)) => (head, Some(detail)),
            None => (text, None),
        };
        let event = text.strip_prefix("event ");
        let mut words = event.unwrap_or(text).split_whitespace();
        Ok(Self {
            is_event: event.is_some(),
            answer: words.next().context("an empty line")?.to_owned(),
            token: words.next().map(str::parse).transpose()?,
            detail: detail.map(str::to_owned),
        })
    }

    /// Returns the kind of event to record, or `None` for a plain acknowledgment.
    fn kind(&self) -> Result<Option<EventKind>> {
        Ok(Some(match self.answer.as_str() {
            "granted" | "denied" => EventKind::Acquire,
            "lost" => EventKind::Loss,
            "held" | "not-held" => EventKind::Check,
            "accepted" | "rejected" => EventKind::Write,
            "ready" | "done" => return Ok(None),
            _ => bail!("unknown answer"),
        }))
    }
}

/// An unparsed line of a driver's output, with its time of arrival.
struct ReceivedLine {
    at: Instant,
    text: String,
}

/// A process that wraps one instance of a client library.
pub struct Driver {
    processes: ProcessGroup,
    stdin: ChildStdin,
    /// The responses to commands, without the events.
    responses: Receiver<Result<Line>>,
    /// All output so far, including events.
    lines: Arc<Mutex<Vec<ReceivedLine>>>,
}

impl Driver {
    /// Starts a driver with `KEY=VALUE` settings.
    pub fn spawn(suite: Suite<'_>, settings: &[String]) -> Result<Self> {
        let mut processes = ProcessGroup::spawn(&suite.command_line("driver"), |command| {
            command.args(settings).stdin(Stdio::piped()).stdout(Stdio::piped());
        })?;
        let stdin = processes.leader.stdin.take().context("no pipe")?;
        let stdout = BufReader::new(processes.leader.stdout.take().context("no pipe")?);

        let (sender, responses) = channel();
        let lines = Arc::new(Mutex::new(Vec::new()));
        let log = Arc::clone(&lines);
        // Read in the background, so that each line gets its true time of arrival.
        thread::spawn(move || {
            for text in stdout.lines().map_while(Result::ok) {
                let line = Line::parse(&text).with_context(|| format!("unexpected {text:?}"));
                log.lock()
                    .expect("the log is not poisoned")
                    .push(ReceivedLine { at: Instant::now(), text });

                // Pass on responses, and also errors, which fail the pending request.
                if !line.as_ref().is_ok_and(|line| line.is_event) {
                    // The run may be over already.
                    let _ = sender.send(line);
                }
            }
        });
        Ok(Self { processes, stdin, responses, lines })
    }

    pub fn wait_until_ready(&self) -> Result<()> {
        let received = self.responses.recv_timeout(STARTUP_TIMEOUT);
        let line = received.context("a driver failed to start")??;
        ensure!(line.answer == "ready", "expected `ready`, found {line:?}");
        Ok(())
    }

    /// Sends a command. Returns `None` if the driver exits or does not respond by the deadline.
    pub fn request(&mut self, command: &str, deadline: Instant) -> Result<Option<Line>> {
        if writeln!(self.stdin, "{command}").is_err() {
            return Ok(None);
        }
        let timeout = deadline.saturating_duration_since(Instant::now());
        match self.responses.recv_timeout(timeout) {
            Ok(line) => line.map(Some),
            Err(RecvTimeoutError::Timeout | RecvTimeoutError::Disconnected) => Ok(None),
        }
    }

    pub fn signaler(&self) -> Signaler {
        self.processes.signaler()
    }

    /// Fails if the driver has exited with an error. Death by a signal is part of the scenario.
    pub fn check_status(&mut self) -> Result<()> {
        let code = self.processes.leader.try_wait()?.and_then(|status| status.code());
        ensure!(code.is_none_or(|code| code == 0), "a driver failed; see its output above");
        Ok(())
    }

    /// Adds everything that the driver has reported to `log`, with times relative to `start`.
    pub fn append_events(&self, client: &str, start: Instant, log: &mut EventLog) -> Result<()> {
        for ReceivedLine { at, text } in self.lines.lock().expect("the log is not poisoned").iter()
        {
            let line = Line::parse(text)?;
            if let Some(kind) = line.kind().with_context(|| format!("unexpected {text:?}"))? {
                let at = Time::from_elapsed(at.saturating_duration_since(start));
                log.push(client, kind, &line.answer, at, line.token).detail = line.detail;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_every_part_of_a_line() -> Result<()> {
        let expected = Line {
            is_event: true,
            answer: "granted".to_owned(),
            token: Some(7),
            detail: Some("isLeader()".to_owned()),
        };
        assert_eq!(Line::parse("event granted 7 # isLeader()")?, expected);
        assert!(Line::parse("INFO Connected to the broker").is_err());
        Ok(())
    }
}
