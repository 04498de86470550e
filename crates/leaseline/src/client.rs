//! A client and its program.

use std::time::Duration;

use serde_json::{Value, json};

use crate::json::{Draft, is_zero, time};

/// A process that runs a program under the lock.
///
/// Each step is a method, and the steps run in the order of the calls. Only work, waits and network
/// messages take time. Reads and writes go to the scenario's first resource, until you choose another
/// [target](Self::target).
///
/// ```
/// use leaseline::{Client, secs};
///
/// let worker = Client::new("A")
///     .renew_every(secs(3))
///     .acquire()
///     .work(secs(25))
///     .write("report")
///     .release();
/// ```
#[derive(Clone, Debug)]
#[must_use]
pub struct Client {
    pub(crate) draft: Draft,
    /// The resource of the next reads and writes, unless it is the first one.
    target: Option<String>,
}

impl Client {
    /// Creates a client without steps. Its name must be unique in its scenario.
    pub fn new(name: &str) -> Self {
        Self { draft: Draft::new(json!({ "name": name, "steps": [] })), target: None }
    }

    /// Starts the program this long after the run has started.
    pub fn starts_at(self, at: Duration) -> Self {
        self.set("/starts", time(at))
    }

    /// Renews the lease at this interval, from a background thread, while the program runs.
    pub fn renew_every(self, interval: Duration) -> Self {
        self.set("/lease/renew_every", time(interval))
    }

    /// Sends the reads and writes that follow to this resource.
    pub fn target(self, resource: &str) -> Self {
        Self { target: Some(resource.to_owned()), ..self }
    }

    /// Makes the steps so far one round, and runs it `times` times, one `period` apart.
    ///
    /// If they take the lock, this is a cron job. It ticks when the client's wall clock reads 0,
    /// `period`, twice `period` and so on. A client that is down or busy skips the tick, and one
    /// that is paused runs it on waking. Each round makes [effects](crate::Scenario::effects) of its
    /// own, which are the same on every client. A pause among the steps happens in the first round.
    ///
    /// ```
    /// use leaseline::{Check, Client, Scenario, secs};
    ///
    /// let node = |name| {
    ///     let job = Client::new(name).try_acquire().work(secs(5)).write("report").release();
    ///     job.every(secs(60), 3)
    /// };
    /// let cron = Scenario::with_lease(secs(30)).effects("mail", Check::None);
    /// let run = cron.client(node("A")).client(node("B")).run()?;
    /// run.assert_harmless();
    /// assert_eq!(run.data("mail").unwrap(), ["report", "report (round 2)", "report (round 3)"]);
    /// # Ok::<(), leaseline::Error>(())
    /// ```
    pub fn every(self, period: Duration, times: u32) -> Self {
        let round = &self.draft.value["steps"];
        let repeat = json!({ "times": times, "every": time(period), "steps": round });
        self.set("/steps", json!([{ "repeat": repeat }]))
    }

    /// Like [`Scenario::set`](crate::Scenario::set), with a pointer that starts at this client.
    pub fn set(mut self, pointer: &str, value: impl Into<Value>) -> Self {
        self.draft.set(pointer, value.into());
        self
    }

    /// Requests the lock until it is granted.
    pub fn acquire(self) -> Self {
        self.step("acquire", json!({}))
    }

    /// Requests the lock once. If it is denied, exits, or skips the round of a [cron job](Self::every).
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
        let options = self.target.as_ref().map_or(json!({}), |name| json!({ "from": name }));
        self.step("read", options)
    }

    /// Writes `value`, with the lease's fencing token if it has one.
    pub fn write(self, value: &str) -> Self {
        self.write_step(value.into())
    }

    /// Writes `value` with an idempotency key, for [`Check::IdempotencyKey`](crate::Check).
    pub fn write_with_key(self, value: &str, key: &str) -> Self {
        self.write_step(json!({ "value": value, "idempotency_key": key }))
    }

    /// Writes the number that the client last read, plus `amount`. This is not an atomic increment.
    ///
    /// The resource must be a [balance](crate::Scenario::balance).
    pub fn write_plus(self, amount: i64) -> Self {
        self.write_step(json!({ "add": amount }))
    }

    /// Freezes the whole process for `duration` right after the previous step, as a garbage
    /// collector can. It does not renew its lease meanwhile, and does not notice the pause.
    ///
    /// Before the first step, use [`Self::pause_at`]. Two pauses in a row add up, and a pause of
    /// zero does nothing.
    pub fn pause(self, duration: Duration) -> Self {
        let steps = &self.draft.value["steps"];
        let mut pause = json!({ "for": time(duration) });
        if let Some(kind) = last_kind(steps) {
            pause["after"] = format!("{kind}#{}", count(steps, kind)).into();
        }
        if is_zero(duration) { self } else { self.set("/pauses/-", pause) }
    }

    /// Like [`Self::pause`], at a time of the run, whatever the program is doing.
    pub fn pause_at(self, at: Duration, duration: Duration) -> Self {
        let pause = json!({ "at": time(at), "for": time(duration) });
        if is_zero(duration) { self } else { self.set("/pauses/-", pause) }
    }

    fn step(self, kind: &str, options: Value) -> Self {
        self.set("/steps/-", json!({ kind: options }))
    }

    fn write_step(self, options: Value) -> Self {
        let Some(target) = self.target.clone() else { return self.step("write", options) };
        let index = self.draft.value["steps"].as_array().map_or(0, Vec::len);
        self.step("write", options).set(&format!("/steps/{index}/write/to"), target)
    }
}

/// Returns a step's keyword, as a pause's `after` names it. Both ways to acquire count together.
fn kind(step: &Value) -> Option<&str> {
    let keyword = step.as_object()?.keys().find(|key| *key != "label")?;
    Some(keyword.trim_start_matches("try_"))
}

fn last_kind(steps: &Value) -> Option<&str> {
    steps.as_array()?.iter().rev().find_map(|step| match step.get("repeat") {
        Some(repeat) => last_kind(&repeat["steps"]),
        None => kind(step),
    })
}

/// Counts the steps of one kind, in every round of a repeat.
fn count(steps: &Value, wanted: &str) -> u64 {
    let count_in = |step: &Value| match step.get("repeat") {
        Some(repeat) => {
            count(&repeat["steps"], wanted).saturating_mul(repeat["times"].as_u64().unwrap_or(0))
        }
        None => u64::from(kind(step) == Some(wanted)),
    };
    steps.as_array().into_iter().flatten().map(count_in).fold(0, u64::saturating_add)
}
