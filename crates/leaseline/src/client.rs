//! A client and its program.

use std::time::Duration;

use serde_json::{Value, json};

use crate::json::{Draft, time};

/// A process that runs a program under the lock.
///
/// Each step is a method, and the steps run in the order of the calls. Only work, waits and network
/// messages take time. Reads and writes go to the scenario's first resource.
///
/// ```
/// use leaseline::{Client, secs};
///
/// let worker = Client::new("A")
///     .set("/lease/renew_every", "3s")
///     .acquire()
///     .work(secs(25))
///     .write("report")
///     .release();
/// ```
#[derive(Clone, Debug)]
#[must_use]
pub struct Client(pub(crate) Draft);

impl Client {
    /// Creates a client without steps. Its name must be unique in its scenario.
    pub fn new(name: &str) -> Self {
        Self(Draft::new(json!({ "name": name, "steps": [] })))
    }

    /// Starts the program this long after the run has started.
    pub fn starts_at(self, at: Duration) -> Self {
        self.set("/starts", time(at))
    }

    /// Like [`Scenario::set`](crate::Scenario::set), with a pointer that starts at this client.
    pub fn set(mut self, pointer: &str, value: impl Into<Value>) -> Self {
        self.0.set(pointer, value.into());
        self
    }

    /// Requests the lock until it is granted.
    pub fn acquire(self) -> Self {
        self.step("acquire", json!({}))
    }

    /// Requests the lock once, and exits if it is denied.
    pub fn try_acquire(self) -> Self {
        self.step("try_acquire", json!({}))
    }

    /// Releases the lock.
    pub fn release(self) -> Self {
        self.step("release", json!({}))
    }

    /// Computes for `duration`. Time in a pause does not count.
    pub fn work(self, duration: Duration) -> Self {
        self.step("work", time(duration).into())
    }

    /// Sleeps for `duration`. Time in a pause counts.
    pub fn wait(self, duration: Duration) -> Self {
        self.step("wait", time(duration).into())
    }

    /// Asks the lock service whether the lease is still valid, and exits if it is not.
    pub fn check_lease(self) -> Self {
        self.step("check", "service".into())
    }

    /// Compares the client's own clock with the lease's deadline, and exits if that has passed.
    pub fn check_clock(self) -> Self {
        self.step("check", "local".into())
    }

    /// Reads the resource.
    pub fn read(self) -> Self {
        self.step("read", json!({}))
    }

    /// Writes `value`, with the lease's fencing token if it has one.
    pub fn write(self, value: &str) -> Self {
        self.step("write", value.into())
    }

    /// Writes `value` with an idempotency key, for [`Check::IdempotencyKey`](crate::Check).
    pub fn write_with_key(self, value: &str, key: &str) -> Self {
        self.step("write", json!({ "value": value, "idempotency_key": key }))
    }

    /// Writes the number that the client last read, plus `amount`. This is not an atomic increment.
    ///
    /// The resource needs a number to start with: `.set("/resources/0/initial", 100)`.
    pub fn write_plus(self, amount: i64) -> Self {
        self.step("write", json!({ "add": amount }))
    }

    /// Freezes the whole process for `duration` right after the previous step, as a garbage
    /// collector can. It does not renew its lease meanwhile, and does not notice the pause.
    ///
    /// Before the first step, use [`Self::pause_at`]. Two pauses in a row overlap, and do not add up.
    pub fn pause(self, duration: Duration) -> Self {
        let steps = self.0.value["steps"].as_array().into_iter().flatten();
        let kinds = steps.filter_map(|step| step.as_object()?.keys().next());
        // The format numbers both ways to acquire together.
        let kinds: Vec<_> = kinds.map(|kind| kind.trim_start_matches("try_")).collect();

        let mut pause = json!({ "for": time(duration) });
        if let Some(previous) = kinds.last() {
            let number = kinds.iter().filter(|kind| *kind == previous).count();
            pause["after"] = format!("{previous}#{number}").into();
        }
        self.set("/pauses/-", pause)
    }

    /// Like [`Self::pause`], at a time of the run, whatever the program is doing.
    pub fn pause_at(self, at: Duration, duration: Duration) -> Self {
        self.set("/pauses/-", json!({ "at": time(at), "for": time(duration) }))
    }

    fn step(self, kind: &str, options: Value) -> Self {
        self.set("/steps/-", json!({ kind: options }))
    }
}
