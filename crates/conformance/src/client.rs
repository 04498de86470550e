//! Runs one client of a scenario in its own process, so that SIGSTOP can pause it.
//!
//! The process prints an empty line when it is ready, reads the start time from standard input, and
//! then prints one [`Message`] per line.

use std::collections::BTreeMap;
use std::thread::sleep;
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Result, bail};
use leaseline_verify::conformance::{Arrival, Response, Time};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::script::{self, Interval, Script, Step};
use crate::systems::database::Storage;
use crate::systems::{self, Acquisition, Client};

/// The polling interval of a waiting client. A client library would use a watch instead.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The command-line argument of a client process, as JSON.
#[derive(Deserialize, Serialize)]
pub struct Config {
    pub scenario: Value,
    /// The index of this client in the scenario.
    pub index: usize,
    /// The addresses of the lock service's servers, in the order in which to try them.
    pub addresses: Vec<String>,
    /// The address of the external storage. Without one, writes go to the lock service.
    pub storage: Option<String>,
}

/// One line of a client's output.
#[derive(Deserialize, Serialize)]
pub enum Message {
    Response(Response),
    /// No more responses will follow.
    Done,
}

/// Whether a client keeps asking for a lock that is taken.
#[derive(Clone, Copy, PartialEq, Eq)]
enum IfTaken {
    Wait,
    GiveUp,
}

/// The state of the running client.
struct Process<'a> {
    /// This client's part of the scenario.
    script: &'a script::Client,
    lock: Box<dyn Client>,
    storage: Option<Storage>,
    ttl: Duration,
    /// The start of the run, which all clients share.
    start: Instant,
    /// The time at which a renewal is due, or `None` if the client is not renewing.
    next_renewal: Option<Instant>,
    /// The number of requests of each kind so far.
    request_counts: BTreeMap<&'static str, usize>,
    /// The fencing token of the latest grant.
    token: Option<u64>,
}

/// Executes the client's steps, then keeps its connections open until the process is killed.
pub fn run(config: &Config) -> Result<()> {
    let Script { service, clients, resources, .. } = Script::deserialize(&config.scenario)?;
    let script = &clients[config.index];
    let system = systems::find(&service.system)?;
    let connect_storage = |address| Storage::connect(address, resources[0].check == "token");
    let mut process = Process {
        script,
        lock: (system.connect)(&config.addresses, &script.name, &service),
        storage: config.storage.as_deref().map(connect_storage).transpose()?,
        ttl: script.lease.ttl.unwrap_or(service.ttl).to_std(),
        start: handshake()?,
        next_renewal: None,
        request_counts: BTreeMap::new(),
        token: None,
    };

    process.wait_until(process.start + script.starts.to_std());
    for step in &script.steps {
        match step {
            Step::Wait(duration) => process.wait_until(Instant::now() + duration.to_std()),
            Step::WaitUntil(at) => process.wait_until(process.start + at.to_std()),
            Step::Acquire {} => {
                process.acquire(IfTaken::Wait);
            }
            Step::TryAcquire { .. } => {
                let is_granted = process.acquire(IfTaken::GiveUp);
                if !is_granted && !step.ignores_failure() {
                    break;
                }
            }
            Step::Release {} => process.release()?,
            Step::Write(write) => process.write(write.value())?,
            Step::Work(_) | Step::Check(_) | Step::Read {} => {
                bail!("unsupported step `{}`", step.keyword())
            }
        }
    }

    // A client that still renews keeps reporting responses, so it is never done.
    if process.next_renewal.is_none() {
        println!("{}", json!(Message::Done));
    }
    // Keep renewing, or just keep the connections open. The length of each wait is arbitrary.
    loop {
        process.wait_until(Instant::now() + Duration::from_secs(3600));
    }
}

/// Reports that the client is ready and returns the start time, which may already have passed.
fn handshake() -> Result<Instant> {
    println!();
    let start: SystemTime = serde_json::from_reader(std::io::stdin())?;
    Ok(match start.elapsed() {
        Ok(elapsed) => Instant::now() - elapsed,
        Err(early) => Instant::now() + early.duration(),
    })
}

pub fn sleep_until(deadline: Instant) {
    sleep(deadline.saturating_duration_since(Instant::now()));
}

impl Process<'_> {
    /// Returns the name of the next request, such as `A.renew#2`.
    fn next_request(&mut self, kind: &'static str) -> String {
        let count = self.request_counts.entry(kind).or_default();
        *count += 1;
        format!("{}.{kind}#{count}", self.script.name)
    }

    /// Prints the response to the next request of the given kind.
    fn report(&mut self, kind: &'static str, answer: &str, token: Option<u64>) {
        let response = Response {
            at: Arrival::At(Time::from_elapsed(self.start.elapsed())),
            to: self.next_request(kind),
            answer: answer.to_owned(),
            token,
            detail: None,
        };
        println!("{}", json!(Message::Response(response)));
    }

    fn schedule_renewal(&mut self) {
        if let Interval::Every(interval) = self.script.lease.renew_every {
            self.next_renewal = Some(Instant::now() + interval.to_std());
        }
    }

    /// Sleeps, renewing the lease when due. After a pause, overdue work runs in its original order.
    fn wait_until(&mut self, deadline: Instant) {
        while let Some(due) = self.next_renewal.filter(|due| *due <= deadline) {
            sleep_until(due);
            let response = self.lock.renew(self.ttl);
            self.schedule_renewal();
            match response {
                Ok(true) => self.report("renew", "renewed", None),
                Ok(false) => {
                    self.report("renew", "refused", None);
                    self.next_renewal = None;
                }
                // A renewal that timed out still uses up its number.
                Err(_) => {
                    self.next_request("renew");
                }
            }
        }
        sleep_until(deadline);
    }

    /// Returns whether the lock was granted. Retries while the server is unreachable.
    fn acquire(&mut self, if_taken: IfTaken) -> bool {
        loop {
            let response = match if_taken {
                IfTaken::Wait => self.lock.acquire(self.ttl),
                IfTaken::GiveUp => self.lock.try_acquire(self.ttl),
            };
            match response {
                Ok(Acquisition::Granted { token }) => {
                    self.token = token;
                    self.report("acquire", "granted", token);
                    self.schedule_renewal();
                    return true;
                }
                Ok(Acquisition::Denied) if if_taken == IfTaken::GiveUp => {
                    self.report("acquire", "refused", None);
                    return false;
                }
                // The lock is taken, or the server did not respond.
                _ => sleep(self.script.lease.retry_every.map_or(POLL_INTERVAL, Time::to_std)),
            }
        }
    }

    fn release(&mut self) -> Result<()> {
        self.next_renewal = None;
        let released = match self.script.lease.release_checks.as_str() {
            "none" => self.lock.release_unchecked()?,
            _ => self.lock.release()?,
        };
        self.report("release", if released { "released" } else { "refused" }, None);
        Ok(())
    }

    fn write(&mut self, value: &str) -> Result<()> {
        let accepted = match &mut self.storage {
            // Without a token, the client sends the fence's initial value.
            Some(storage) => storage.write(value, self.token.unwrap_or(0))?,
            None => self.lock.write_guarded(value)?,
        };
        self.report("write", if accepted { "accepted" } else { "rejected" }, None);
        Ok(())
    }
}
