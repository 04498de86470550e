//! A scenario and its faults.

use std::fmt;
use std::time::Duration;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_engine as engine;
use serde_json::{Value, json};

use crate::json::{Draft, time};
use crate::{Client, Exploration, Run};

/// A lock service, its clients, the resources that they write to, and what goes wrong.
///
/// Building one never fails. It is checked, as a scenario file would be, when it is used.
///
/// # Names in faults
///
/// A *process* is a client, a resource, or `service` for the lock service. A *message* is named
/// like `A.write#1`: the client, the kind of request, and its number in that client's program. The
/// kinds are `acquire`, `renew`, `release`, `check`, `read` and `write`. Append `.reply` for the
/// response.
///
/// Every `at` is the time since the start of the run. A fault that never happens, such as one on a
/// message that is not sent, is among the run's [warnings](Run::warnings).
#[derive(Clone, Debug)]
#[must_use]
pub struct Scenario(pub(crate) Draft);

/// What a resource checks before it accepts a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Check {
    /// Nothing.
    None,
    /// The fencing token must be at least the highest one that it has seen on a write. To count
    /// reads too, add `.set("/resources/0/fence_on", "reads-and-writes")`.
    Token,
    /// The data must not have changed since the client read it (compare-and-set).
    Version,
    /// A write whose idempotency key it has seen before is skipped.
    IdempotencyKey,
    /// The data is in the lock service's own store, which accepts only the holder's writes.
    LockKey,
}

/// The mistakes in a scenario, one on each line. Each says where it is, and what is allowed there.
#[derive(Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Error(String);

impl Error {
    pub(crate) fn new(errors: impl fmt::Display) -> Self {
        Self(errors.to_string())
    }
}

// A test or a `main` that returns an error prints it in this format.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "invalid scenario: {self}")
    }
}

impl Default for Scenario {
    /// Creates a scenario without clients, whose leases last as long as the lock service's default.
    fn default() -> Self {
        Self(Draft::new(json!({ "leaseline": 1 })))
    }
}

impl Scenario {
    /// Creates a scenario without clients, whose leases expire after `ttl`.
    pub fn with_lease(ttl: Duration) -> Self {
        Self::default().set("/service/ttl", time(ttl))
    }

    /// Reads a scenario file, such as one that Leaseline's web page has saved.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a valid scenario.
    pub fn from_json(text: &str) -> Result<Self, Error> {
        let document = engine::Document::parse(text).map_err(Error::new)?;
        Ok(Self(Draft::new(document.value)))
    }

    /// Adds something that the lock should protect, such as a table or a payment API.
    ///
    /// It appends each write to a log. To make a repeated write count as harm, as with a charge or
    /// an email, add `.set("/resources/0/kind", "effects")`.
    pub fn resource(self, name: &str, check: Check) -> Self {
        let check = match check {
            Check::None => "none",
            Check::Token => "token",
            Check::Version => "version",
            Check::IdempotencyKey => "idempotency-key",
            Check::LockKey => "lock-key",
        };
        self.set("/resources/-", json!({ "name": name, "check": check }))
    }

    /// Adds a client.
    pub fn client(mut self, client: Client) -> Self {
        let Draft { value, mistakes } = client.0;
        let name = &value["name"];
        self.0.mistakes.extend(mistakes.iter().map(|mistake| format!("client {name}: {mistake}")));
        self.set("/clients/-", value)
    }

    /// Sets any key of the scenario format, by its JSON Pointer. Lists count from 0, and `-` appends
    /// to one. A time is a string with a unit, and a list or an object is a `serde_json::Value`.
    /// Calls take effect in their order, so add a client or a resource before you set its keys.
    ///
    /// | Pointer | Example | Meaning |
    /// |---|---|---|
    /// | `/service/system` | `"etcd"`, `"redis"`, `"zookeeper"` | the lock service |
    /// | `/service/preset` | `"client-go"` | a client library, with its lock service and defaults |
    /// | `/clients/0/lease/renew_every` | `"3s"` | the time between renewals |
    /// | `/clients/0/lease/on_loss` | `"ignore"`, `"stop"`, `"restart"` | the reaction to a lost lease |
    /// | `/clients/0/steps/1/write` | `json!({ "value": "a", "to": "db" })` | a write to another resource |
    /// | `/network/one_way` | `"100ms"` | the latency of every link |
    /// | `/until` | `"2m"` | the end of the run |
    ///
    /// `docs/reference/scenario-format.md` in the repository has every key.
    ///
    /// ```
    /// use leaseline::{Client, Scenario};
    ///
    /// let scenario = Scenario::default().client(Client::new("A").acquire());
    /// assert!(scenario.clone().set("/service/system", "etcd").run().is_ok());
    ///
    /// let error = scenario.set("/service/sytem", "etcd").run().unwrap_err();
    /// assert!(error.to_string().contains(r#"did you mean "system"?"#));
    /// ```
    pub fn set(mut self, pointer: &str, value: impl Into<Value>) -> Self {
        self.0.set(pointer, value.into());
        self
    }

    /// Makes a [message](Self#names-in-faults) take longer in the network.
    ///
    /// ```
    /// use leaseline::{Check, Client, Scenario, secs};
    ///
    /// let run = Scenario::with_lease(secs(10))
    ///     .resource("storage", Check::None)
    ///     .client(Client::new("A").acquire().write("old"))
    ///     .client(Client::new("B").starts_at(secs(1)).acquire().write("new"))
    ///     .delay("A.write#1", secs(15))
    ///     .run()?;
    /// assert_eq!(run.data("storage").unwrap(), ["new", "old"]);
    /// # Ok::<(), leaseline::Error>(())
    /// ```
    pub fn delay(self, message: &str, by: Duration) -> Self {
        self.set("/faults/-", json!({ "delay": { "message": message, "by": time(by) } }))
    }

    /// Loses a [message](Self#names-in-faults).
    pub fn drop(self, message: &str) -> Self {
        self.set("/faults/-", json!({ "drop": { "message": message } }))
    }

    /// Delivers a [message](Self#names-in-faults) a second time, this long after the first.
    pub fn duplicate(self, message: &str, after: Duration) -> Self {
        let duplicate = json!({ "message": message, "after": time(after) });
        self.set("/faults/-", json!({ "duplicate": duplicate }))
    }

    /// Crashes a [process](Self#names-in-faults) for good. A client does not release its lock.
    pub fn crash(self, process: &str, at: Duration) -> Self {
        self.set("/faults/-", json!({ "at": time(at), "crash": { "process": process } }))
    }

    /// Crashes a [process](Self#names-in-faults), and starts it again after `downtime`. A client
    /// that had not finished reruns its program.
    pub fn restart(self, process: &str, at: Duration, downtime: Duration) -> Self {
        let crash = json!({ "process": process, "restart_after": time(downtime) });
        self.set("/faults/-", json!({ "at": time(at), "crash": crash }))
    }

    /// Shuts a client down cleanly, as SIGTERM does.
    pub fn shut_down(self, client: &str, at: Duration) -> Self {
        self.set("/faults/-", json!({ "at": time(at), "shutdown": { "process": client } }))
    }

    /// Cuts the link between two [processes](Self#names-in-faults), in both directions.
    pub fn partition(self, one: &str, other: &str, at: Duration, duration: Duration) -> Self {
        let link = json!({ "between": [one, other] });
        self.set("/faults/-", json!({ "at": time(at), "for": time(duration), "partition": link }))
    }

    /// Freezes the lock service, while its clock keeps running.
    pub fn stall_service(self, at: Duration, duration: Duration) -> Self {
        self.set("/faults/-", json!({ "at": time(at), "for": time(duration), "service": "stall" }))
    }

    /// Simulates the scenario, with exactly its own pauses and faults.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid.
    pub fn run(&self) -> Result<Run, Error> {
        Run::of(&self.parse()?.scenario)
    }

    /// Rates the design: could any pauses, delays and crashes make it do harm?
    ///
    /// This simulates thousands of runs. To speed it up in tests, optimize your dependencies with
    /// `[profile.dev.package."*"]` and `opt-level = 2` in `Cargo.toml`.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid.
    pub fn explore(&self) -> Result<Exploration, Error> {
        let conclusion = self.parse()?.scenario.explore(Options::default()).map_err(Error::new)?;
        Exploration::new(conclusion)
    }

    /// Returns the scenario as a file. Paste it onto Leaseline's web page to see its timeline.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid.
    pub fn to_json(&self) -> Result<String, Error> {
        Ok(format!("{:#}", self.parse()?.value))
    }

    fn parse(&self) -> Result<engine::Document, Error> {
        if !self.0.mistakes.is_empty() {
            return Err(Error(self.0.mistakes.join("\n")));
        }
        engine::Document::from_value(self.0.value.clone()).map_err(Error::new)
    }
}
