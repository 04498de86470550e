//! A scenario and its faults.

use std::fmt;
use std::time::Duration;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_engine as engine;
use serde_json::{Value, json};

use crate::json::{Draft, is_zero, time};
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
/// message that is not sent, is among the run's [warnings](Run::warnings). A partition or a stall of
/// zero length is left out.
#[derive(Clone, Debug)]
#[must_use]
pub struct Scenario(pub(crate) Draft);

/// What a resource checks before it accepts a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Check {
    /// Nothing.
    None,
    /// The fencing token must be at least the highest one that it has seen on a write.
    Token,
    /// Like [`Self::Token`], but a read raises the fence too. A read-modify-write needs this.
    TokenOnReadsAndWrites,
    /// The data must not have changed since the client read it (compare-and-set).
    Version,
    /// A write whose idempotency key it has seen before is skipped.
    IdempotencyKey,
    /// The data is in the lock service's own store, which accepts only the holder's writes.
    LockKey,
}

/// The value of a preset's [option](Scenario::option): a duration, a string, a number or a Boolean.
#[derive(Clone, Debug)]
pub struct OptionValue(Value);

impl From<Duration> for OptionValue {
    fn from(duration: Duration) -> Self {
        Self(time(duration).into())
    }
}

macro_rules! option_values {
    ($($type:ty),*) => {$(
        impl From<$type> for OptionValue {
            fn from(value: $type) -> Self {
                Self(value.into())
            }
        }
    )*};
}

option_values!(&str, String, bool, i32, u32, u64, f64);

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

    /// Chooses the lock service, such as `etcd`, `zookeeper`, `consul`, `redis` or `kubernetes`. The
    /// error for an unknown name lists them all.
    pub fn service(self, name: &str) -> Self {
        self.set("/service/system", name)
    }

    /// Chooses a client library, such as `client-go`, `curator`, `redisson` or `shedlock`, with its
    /// lock service and its defaults. The error for an unknown name lists them all.
    ///
    /// ```
    /// use leaseline::{Client, Scenario, secs};
    ///
    /// let replica = |name| Client::new(name).acquire().work(secs(120));
    /// let run = Scenario::default()
    ///     .preset("client-go")
    ///     .option("LeaseDuration", secs(15))
    ///     .client(replica("A"))
    ///     .client(replica("B").starts_at(secs(1)))
    ///     .crash("A", secs(30))
    ///     .run()?;
    /// run.assert_progress();
    /// assert!(run.longest_wait() <= secs(25));
    /// # Ok::<(), leaseline::Error>(())
    /// ```
    pub fn preset(self, name: &str) -> Self {
        self.set("/service/preset/name", name)
    }

    /// Sets an option of the [preset](Self::preset), under the name that the library gives it.
    /// [`Self::with_lease`] overrides the option for the TTL, so start from [`Self::default`].
    pub fn option(self, name: &str, value: impl Into<OptionValue>) -> Self {
        self.set(&format!("/service/preset/{name}"), value.into().0)
    }

    /// Adds something that the lock should protect, such as a file. It appends each write to a log.
    pub fn resource(self, name: &str, check: Check) -> Self {
        self.add_resource(json!({ "name": name }), check)
    }

    /// Adds a resource that holds a number, which clients [read](Client::read) and
    /// [add to](Client::write_plus). A lost update counts as harm.
    ///
    /// ```
    /// use leaseline::{Check, Client, Scenario, Verdict, secs};
    ///
    /// // A's late write arrives between B's read and B's write.
    /// let story = |check| {
    ///     Scenario::with_lease(secs(10))
    ///         .balance("account", 100, check)
    ///         .client(Client::new("A").acquire().read().pause(secs(12)).write_plus(50))
    ///         .client(Client::new("B").acquire().read().work(secs(5)).write_plus(20))
    /// };
    /// assert_eq!(story(Check::Token).run()?.verdict(), Verdict::Harmful);
    /// story(Check::TokenOnReadsAndWrites).run()?.assert_harmless();
    /// # Ok::<(), leaseline::Error>(())
    /// ```
    pub fn balance(self, name: &str, initial: i64, check: Check) -> Self {
        self.add_resource(json!({ "name": name, "initial": initial }), check)
    }

    /// Adds a resource whose writes are side effects, such as charges or emails. Accepting one
    /// value twice counts as harm.
    pub fn effects(self, name: &str, check: Check) -> Self {
        self.add_resource(json!({ "name": name, "kind": "effects" }), check)
    }

    fn add_resource(self, mut resource: Value, check: Check) -> Self {
        let keyword = match check {
            Check::None => "none",
            Check::Token | Check::TokenOnReadsAndWrites => "token",
            Check::Version => "version",
            Check::IdempotencyKey => "idempotency-key",
            Check::LockKey => "lock-key",
        };
        resource["check"] = keyword.into();
        if check == Check::TokenOnReadsAndWrites {
            resource["fence_on"] = "reads-and-writes".into();
        }
        self.set("/resources/-", resource)
    }

    /// Adds a client.
    pub fn client(mut self, client: Client) -> Self {
        let Draft { value, mistakes } = client.draft;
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
    /// | `/clients/0/clock/offset` | `"-2s"` | a wall clock that is behind |
    /// | `/clients/0/lease/on_loss` | `"ignore"`, `"stop"`, `"restart"` | the reaction to a lost lease |
    /// | `/clients/0/steps/1/write/else` | `"again"`, `"exit"` | the reaction to a rejected write |
    /// | `/resources/0/check/-` | `"idempotency-key"` | a second check |
    /// | `/network/one_way` | `"100ms"` | the latency of every link |
    /// | `/until` | `"2m"` | the end of the run |
    ///
    /// `docs/reference/scenario-format.md` in the repository has every key.
    ///
    /// ```
    /// use leaseline::{Client, Scenario};
    ///
    /// let scenario = Scenario::default().client(Client::new("A").acquire());
    /// assert!(scenario.clone().set("/until", "2m").run().is_ok());
    ///
    /// let error = scenario.set("/untill", "2m").run().unwrap_err();
    /// assert!(error.to_string().contains(r#"did you mean "until"?"#));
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
        let downtime = downtime.max(Duration::from_micros(1));
        let crash = json!({ "process": process, "restart_after": time(downtime) });
        self.set("/faults/-", json!({ "at": time(at), "crash": crash }))
    }

    /// Shuts a client down cleanly, as SIGTERM does.
    pub fn shut_down(self, client: &str, at: Duration) -> Self {
        self.set("/faults/-", json!({ "at": time(at), "shutdown": { "process": client } }))
    }

    /// Cuts the link between two [processes](Self#names-in-faults), in both directions.
    pub fn partition(self, one: &str, other: &str, at: Duration, duration: Duration) -> Self {
        self.lasting_fault(json!({ "partition": { "between": [one, other] } }), at, duration)
    }

    /// Freezes the lock service, while its clock keeps running.
    pub fn stall_service(self, at: Duration, duration: Duration) -> Self {
        self.lasting_fault(json!({ "service": "stall" }), at, duration)
    }

    fn lasting_fault(self, mut fault: Value, at: Duration, duration: Duration) -> Self {
        fault["at"] = time(at).into();
        fault["for"] = time(duration).into();
        if is_zero(duration) { self } else { self.set("/faults/-", fault) }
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
