//! The subset of the scenario format that real processes can execute. Other keys are ignored.

use leaseline_verify::conformance::Time;
use serde::Deserialize;
use serde_json::Value;

/// A scenario. The fields have the names and meanings of `docs/reference/scenario-format.md`.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Script {
    pub until: Time,
    pub service: Service,
    pub resources: Vec<Resource>,
    pub clients: Vec<Client>,
    pub faults: Vec<Fault>,
}

/// The union of all systems' settings.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Service {
    pub system: String,
    /// Zero if locks never expire.
    pub ttl: Time,
    /// ZooKeeper's `tickTime`.
    pub tick: Option<Time>,
    /// Consul's `LockDelay`.
    pub lock_delay: Option<String>,
    /// `counter` if a Redis client takes a fencing token from a counter.
    pub token: String,
    /// `yes` if the holder of an advisory lock takes a fencing token from a sequence.
    pub sequence: String,
    /// `yes` if Redis syncs every write to its append-only file.
    pub appendonly: String,
}

#[derive(Deserialize)]
pub struct Resource {
    #[serde(default)]
    pub check: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Client {
    pub name: String,
    pub starts: Time,
    pub lease: Lease,
    pub steps: Vec<Step>,
    pub pauses: Vec<Pause>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Lease {
    pub ttl: Option<Time>,
    pub retry_every: Option<Time>,
    pub renew_every: Interval,
    /// `none` if a release does not check who holds the lock.
    pub release_checks: String,
}

/// A duration, or the keyword `never`.
#[derive(Default, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Interval {
    #[default]
    Never,
    #[serde(untagged)]
    Every(Time),
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Step {
    Wait(Time),
    WaitUntil(Time),
    Work(Time),
    Acquire {},
    TryAcquire { r#else: Option<String> },
    Check(Value),
    Release {},
    Read {},
    Write(Write),
}

impl Step {
    pub fn keyword(&self) -> &'static str {
        match self {
            Self::Wait(_) => "wait",
            Self::WaitUntil(_) => "wait_until",
            Self::Work(_) => "work",
            Self::Acquire {} => "acquire",
            Self::TryAcquire { .. } => "try_acquire",
            Self::Check(_) => "check",
            Self::Release {} => "release",
            Self::Read {} => "read",
            Self::Write(_) => "write",
        }
    }

    /// Returns whether the program continues after a denial or a failed check.
    pub fn ignores_failure(&self) -> bool {
        match self {
            Self::TryAcquire { r#else } => r#else.as_deref() == Some("continue"),
            Self::Check(options) => options["else"] == "continue",
            _ => false,
        }
    }
}

/// The body of a write: a plain value, or a value with options.
#[derive(Deserialize)]
#[serde(untagged)]
pub enum Write {
    Short(String),
    Long { value: String, idempotency_key: Option<String>, token: Option<String> },
}

impl Write {
    pub fn value(&self) -> &str {
        let (Self::Short(value) | Self::Long { value, .. }) = self;
        value
    }

    /// Returns the command `write VALUE TOKEN KEY` for a library's driver. Arguments cannot contain
    /// spaces, and `-` stands for no key.
    pub fn command(&self) -> String {
        let (key, token) = match self {
            Self::Short(_) => (None, None),
            Self::Long { idempotency_key: key, token, .. } => (key.as_deref(), token.as_deref()),
        };
        let arguments = [self.value(), token.unwrap_or("own"), key.unwrap_or("-")];
        format!("write {}", arguments.map(|argument| argument.replace(' ', "_")).join(" "))
    }
}

#[derive(Deserialize)]
pub struct Pause {
    #[serde(default)]
    pub at: Time,
    /// The step after which the pause starts, such as `acquire#1`. Replaces `at`.
    pub after: Option<String>,
    pub r#for: Time,
}

#[derive(Deserialize)]
pub struct Fault {
    /// Zero for a message fault.
    #[serde(default)]
    pub at: Time,
    pub r#for: Option<Time>,
    pub node: Option<String>,
    /// The signed size of a clock step.
    pub by: Option<String>,
    #[serde(flatten)]
    pub kind: FaultKind,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FaultKind {
    Crash { process: String, restart_after: Option<Time> },
    Partition(Cut),
    Drop { message: String },
    Delay { message: String, by: Time },
    Service(String),
}

/// The link that a partition cuts, in both directions or in one.
#[derive(Deserialize)]
#[serde(untagged)]
pub enum Cut {
    Between { between: [String; 2] },
    OneWay { from: String, to: String },
}

impl Fault {
    /// Returns the name of a fault of the lock service, such as `restart`.
    pub fn service_fault(&self) -> Option<&str> {
        match &self.kind {
            FaultKind::Service(name) => Some(name),
            _ => None,
        }
    }

    /// Returns the name of the affected process, if the fault names one.
    pub fn target(&self) -> Option<&str> {
        match &self.kind {
            FaultKind::Crash { process, .. } => Some(process),
            _ => self.node.as_deref(),
        }
    }

    /// Returns the time until the fault ends, or `None` if it has no end.
    pub fn duration(&self) -> Option<Time> {
        match self.kind {
            FaultKind::Crash { restart_after, .. } => restart_after,
            _ => self.r#for,
        }
    }
}

#[cfg(test)]
mod tests {
    use leaseline_verify::conformance::{Behavior, recorded_systems};

    use super::*;

    #[test]
    fn every_behavior_is_executable() {
        for behavior in recorded_systems().iter().flat_map(|system| Behavior::load(system)) {
            Script::deserialize(&behavior.scenario).expect(&behavior.id);
        }
    }
}
