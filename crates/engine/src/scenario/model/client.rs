//! Clients, their programs and their pauses.

use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::codec::is_default;
use crate::model::client::{Condition, Else, TokenChoice, WriteElse};
use crate::scenario::format::{EmptyObject, Integer, RunsOrStops, Shorthand};
use crate::scenario::model::{Amount, duration_from_keys};
use crate::scenario::validate::MAX_STEPS;
use crate::scenario::{Clock, ProcessName};
use crate::sim::kernel::Thread;
use crate::sim::protocol::LeaseOverrides;
use crate::sim::setting::{Keyword, keyword_enums};
use crate::sim::time::{Duration, Instant};

/// A process that runs a program.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Client {
    /// A unique name.
    #[schemars(extend("x-kind" = "name"))]
    pub name: ProcessName,
    /// The owner ID that it presents to the lock service (default: its name).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub identity: Option<String>,
    /// The node or replica that receives its requests (default: the first).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub connects_to: Option<ProcessName>,
    /// The start time of its program (default `0s`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub starts: Option<Instant>,
    /// The client's clocks.
    #[serde(default, skip_serializing_if = "is_default")]
    pub clock: Clock,
    /// Lease settings (default: those of the system's standard client library).
    #[serde(default, skip_serializing_if = "is_default")]
    pub lease: LeaseOverrides,
    /// The client's program.
    #[serde(default, skip_serializing_if = "is_default")]
    pub steps: Vec<Step>,
    /// The client's pauses.
    #[serde(default, skip_serializing_if = "is_default")]
    pub pauses: Vec<Pause>,
}

/// One step of a client's program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Step {
    /// The action to perform.
    #[serde(rename = "$flatten")]
    pub action: Action,
    /// A name that a pause can refer to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
}

impl From<Action> for Step {
    /// Creates a step without a label.
    fn from(action: Action) -> Self {
        Self { action, label: None }
    }
}

/// The action of a step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum Action {
    /// Requests the lock until it is granted.
    Acquire {
        /// The minimum time between attempts (default: the lease setting).
        #[serde(skip_serializing_if = "Option::is_none")]
        retry_every: Option<Duration>,
        /// The time after which the client gives up and exits (default: never).
        #[serde(skip_serializing_if = "Option::is_none")]
        give_up_after: Option<Duration>,
    },
    /// Requests the lock once.
    TryAcquire {
        /// The reaction to a denial (default: skip the round of a repeat with `every`, or else `exit`).
        #[serde(rename = "else", skip_serializing_if = "Option::is_none")]
        on_failure: Option<Else>,
    },
    /// Computes for the given duration. Time spent paused does not count.
    Work(Duration),
    /// Sleeps for the given duration on the monotonic clock.
    Wait(Duration),
    /// Sleeps until an instant of true time.
    WaitUntil(Instant),
    /// Checks whether the client still holds the lease.
    Check(#[serde(with = "Shorthand::<CheckStep>")] CheckStep),
    /// Reads a resource.
    Read {
        /// The resource (default: the group's register, or else the first resource).
        #[serde(skip_serializing_if = "Option::is_none")]
        from: Option<ProcessName>,
        /// The source of the value (default `resource`).
        #[serde(skip_serializing_if = "Option::is_none")]
        served_by: Option<ServedBy>,
    },
    /// Writes to a resource.
    Write(#[serde(with = "Shorthand::<Write>")] Write),
    /// Tells resources to reject a client from now on.
    FenceOut {
        /// The client to reject.
        client: ProcessName,
        /// The resource (default: all of them).
        #[serde(skip_serializing_if = "Option::is_none")]
        from: Option<ProcessName>,
    },
    /// Releases the lock.
    #[serde(with = "EmptyObject")]
    Release,
    /// Ends the program.
    #[serde(with = "EmptyObject")]
    Exit,
    /// Runs steps several times.
    Repeat {
        /// The number of rounds.
        #[serde(with = "Integer::<1, MAX_STEPS>")]
        times: u32,
        /// The minimum time between the starts of two rounds (default: none).
        #[serde(skip_serializing_if = "Option::is_none")]
        every: Option<Duration>,
        /// The steps of one round.
        #[schemars(length(min = 1))]
        steps: Vec<Step>,
    },
}

/// A check of the lease. A string is short for `how`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CheckStep {
    /// Whether to check locally or ask the lock service.
    #[serde(rename = "how")]
    pub method: CheckMethod,
    /// The reaction to a lost lease (default `exit`).
    #[serde(rename = "else", skip_serializing_if = "Option::is_none")]
    pub on_failure: Option<Else>,
}

/// A write. A string is short for `value`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Write {
    /// The value to write. With `add`, it is only a label and may be omitted.
    #[serde(default, skip_serializing_if = "is_default")]
    pub value: String,
    /// The amount to add to the number last read. The resource must have `initial`.
    #[serde(default, with = "Amount", skip_serializing_if = "Option::is_none")]
    pub add: Option<i64>,
    /// What the client must have read in order to send the write. An earlier step must read the
    /// same resource.
    #[serde(rename = "if", skip_serializing_if = "Option::is_none")]
    pub condition: Option<Condition>,
    /// The resource (default: the group's register, or else the first resource).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<ProcessName>,
    /// The key by which the resource detects duplicates.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub idempotency_key: Option<String>,
    /// The fencing token to send (default `own`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<TokenChoice>,
    /// Whether the value was computed from the last read (default: only with `add`). Such a write
    /// is not sent if that read failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub depends_on_read: Option<bool>,
    /// The reaction to a rejection, or to a failed read that the write depends on (default
    /// `continue`).
    #[serde(rename = "else", skip_serializing_if = "Option::is_none")]
    pub on_failure: Option<WriteElse>,
}

/// A period during which a process does not run.
#[derive(Clone, Debug, Default, PartialEq, Eq, JsonSchema)]
#[schemars(with = "PauseKeys")]
pub struct Pause {
    /// The start of the pause.
    pub start: PauseStart,
    /// The duration of the pause.
    pub duration: Duration,
    /// The cause (default `gc`).
    pub cause: Option<PauseCause>,
    /// The author's words for the event that the pause stands for, such as "the heartbeat was never
    /// restarted". Drawings and sentences use them instead of the cause.
    pub label: Option<String>,
    /// The threads that are paused (default `process`).
    pub scope: Option<Thread>,
    /// Whether the monotonic clock stops (default: only for `vm-migration` and `suspend`).
    pub stops_clock: Option<bool>,
    /// For `cpu-throttle`, the running part of each period (default `10ms`).
    pub run: Option<Duration>,
    /// For `cpu-throttle`, the stalled part of each period (default `90ms`).
    pub stall: Option<Duration>,
}

// A pause as it appears in a file, where an end time may replace the duration.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, extend(
    "if" = { "required": ["until"] },
    "then" = { "required": ["at"], "not": { "required": ["for"] } },
    "else" = { "required": ["for"] },
))]
struct PauseKeys {
    /// The start of the pause.
    #[serde(rename = "$flatten")]
    start: PauseStart,
    /// The duration of the pause.
    #[serde(rename = "for", skip_serializing_if = "Option::is_none")]
    duration: Option<Duration>,
    /// The end of the pause, as an alternative to `for`.
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Instant>,
    /// The cause (default `gc`).
    #[serde(skip_serializing_if = "Option::is_none")]
    cause: Option<PauseCause>,
    /// What the pause stands for, as a short clause. It is shown instead of the cause.
    #[serde(skip_serializing_if = "Option::is_none")]
    label: Option<String>,
    /// The threads that are paused (default `process`).
    #[serde(skip_serializing_if = "Option::is_none")]
    scope: Option<Thread>,
    /// Whether the monotonic clock stops (default: only for `vm-migration` and `suspend`).
    #[serde(
        default,
        rename = "clock",
        with = "RunsOrStops",
        skip_serializing_if = "Option::is_none"
    )]
    stops_clock: Option<bool>,
    /// For `cpu-throttle`, the running part of each period (default `10ms`).
    #[serde(skip_serializing_if = "Option::is_none")]
    run: Option<Duration>,
    /// For `cpu-throttle`, the stalled part of each period (default `90ms`).
    #[serde(skip_serializing_if = "Option::is_none")]
    stall: Option<Duration>,
}

impl<'de> Deserialize<'de> for Pause {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let PauseKeys { start, duration, until, cause, label, scope, stops_clock, run, stall } =
            PauseKeys::deserialize(deserializer)?;
        let duration = duration_from_keys(start.at(), duration, until).map_err(D::Error::custom)?;
        let duration = duration.ok_or_else(|| D::Error::missing_field("for"))?;
        Ok(Self { start, duration, cause, label, scope, stops_clock, run, stall })
    }
}

impl Serialize for Pause {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { start, duration, cause, label, scope, stops_clock, run, stall } = self.clone();
        PauseKeys {
            start,
            duration: Some(duration),
            until: None,
            cause,
            label,
            scope,
            stops_clock,
            run,
            stall,
        }
        .serialize(serializer)
    }
}

// Implemented here to keep the kernel independent of the file format.
impl Keyword for Thread {
    const VALUES: &'static [Self] = &[Self::Any, Self::Worker, Self::Renewer];

    fn as_keyword(self) -> &'static str {
        match self {
            Self::Any => "process",
            Self::Worker => "worker",
            Self::Renewer => "renewer",
        }
    }
}

/// The start of a pause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum PauseStart {
    /// Starts at an instant of true time.
    At(Instant),
    /// Starts after a step, given by its label or by its kind and number, as in `write#2`.
    After(String),
}

impl PauseStart {
    /// Returns the start time, or `None` if the pause follows a step.
    pub const fn at(&self) -> Option<Instant> {
        match self {
            Self::At(at) => Some(*at),
            Self::After(_) => None,
        }
    }
}

impl Default for PauseStart {
    fn default() -> Self {
        Self::At(Instant::ZERO)
    }
}

keyword_enums! {
    /// The way a client checks its lease.
    pub enum CheckMethod {
        /// Compares its own clock with its deadline.
        Local = "local",
        /// Asks the lock service.
        Service = "service",
    }

    /// The source of a read's value.
    pub enum ServedBy {
        /// The resource itself.
        Resource = "resource",
        /// The client's cached copy.
        OwnCopy = "own-copy",
    }

    /// The cause of a pause.
    pub enum PauseCause {
        /// Stop-the-world garbage collection.
        Gc = "gc",
        /// A `SIGSTOP` signal.
        Sigstop = "sigstop",
        /// Paging from swap.
        Swap = "swap",
        /// A breakpoint.
        Debugger = "debugger",
        /// Blocking disk I/O.
        DiskStall = "disk-stall",
        /// Live migration of the virtual machine.
        VmMigration = "vm-migration",
        /// System sleep.
        Suspend = "suspend",
        /// A CPU quota, under which the process alternately runs and stalls.
        CpuThrottle = "cpu-throttle",
    }
}

impl PauseCause {
    /// Returns whether the monotonic clock stops during such a pause.
    pub(crate) const fn stops_clock(self) -> bool {
        matches!(self, Self::VmMigration | Self::Suspend)
    }

    /// Returns whether such a pause belongs to the machine, and so outlasts a crash of the process.
    pub(crate) const fn survives_crash(self) -> bool {
        matches!(self, Self::VmMigration | Self::Suspend | Self::CpuThrottle)
    }
}
