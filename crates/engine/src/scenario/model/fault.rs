//! Faults of messages, links, processes and the lock service.
//!
//! The file format groups a fault's keys differently from [`Fault`], so the private types
//! `FaultKeys` and `Kind` mirror the file, and faults are converted to and from them.

use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};

use crate::codec::ShortOrLong;
use crate::model::service::{FaultEffect, System};
use crate::scenario::model::duration_from_keys;
use crate::scenario::{Link, ProcessName};
use crate::sim::time::{Duration, Instant, Offset};

/// A fault of a message, a link, a process or the lock service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(into = "FaultKeys")]
#[schemars(with = "FaultKeys")]
pub enum Fault {
    /// Delays one message.
    Delay {
        /// The message, such as `A.write#1`.
        message: String,
        /// The extra delay.
        by: Duration,
        /// See [`Fault::label`].
        label: Option<String>,
    },
    /// Drops one message.
    Drop {
        /// The message.
        message: String,
        /// See [`Fault::label`].
        label: Option<String>,
    },
    /// Delivers one message twice.
    Duplicate {
        /// The message.
        message: String,
        /// The time between the two deliveries.
        after: Duration,
        /// See [`Fault::label`].
        label: Option<String>,
    },
    /// Cuts links.
    Partition {
        /// The links.
        cut: Cut,
        /// The start time.
        at: Instant,
        /// The duration, or `None` for the rest of the run.
        duration: Option<Duration>,
        /// See [`Fault::label`].
        label: Option<String>,
    },
    /// Slows a link down.
    Slow {
        /// The two endpoints.
        between: [ProcessName; 2],
        /// The one-way delay during the fault.
        one_way: Duration,
        /// The start time.
        at: Instant,
        /// The duration, or `None` for the rest of the run.
        duration: Option<Duration>,
        /// See [`Fault::label`].
        label: Option<String>,
    },
    /// Crashes a process.
    Crash {
        /// The process.
        process: ProcessName,
        /// The downtime, or `None` if it never restarts.
        restart_after: Option<Duration>,
        /// The time of the crash.
        at: Instant,
        /// See [`Fault::label`].
        label: Option<String>,
    },
    /// Shuts a client down cleanly.
    Shutdown {
        /// The client.
        process: ProcessName,
        /// The time from the signal to the restart, or `None` if it never restarts.
        restart_after: Option<Duration>,
        /// The time of the signal.
        at: Instant,
        /// See [`Fault::label`].
        label: Option<String>,
    },
    /// Restarts a resource, which keeps its data but forgets its fence.
    ForgetFence {
        /// The resource.
        resource: ProcessName,
        /// The time of the restart.
        at: Instant,
        /// See [`Fault::label`].
        label: Option<String>,
    },
    /// Injects one of the lock service's own [faults](System::faults).
    Service {
        /// The name of the fault.
        fault: String,
        /// The affected node, or `None` for the first.
        node: Option<ProcessName>,
        /// The start time.
        at: Instant,
        /// The duration of a stall or restart.
        duration: Option<Duration>,
        /// The size of a clock step.
        by: Option<Offset>,
        /// See [`Fault::label`].
        label: Option<String>,
    },
}

/// When a fault happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultTime {
    /// The start.
    pub start: Instant,
    /// The time until the fault ends or the process restarts. `None` if the fault has no end.
    pub duration: Option<Duration>,
}

impl Fault {
    /// Returns the author's words for the event that the fault stands for, such as "the old leader
    /// revoked the lease". Drawings and sentences use them instead of the fault's own name.
    pub fn label(&self) -> Option<&str> {
        let (Self::Delay { label, .. }
        | Self::Drop { label, .. }
        | Self::Duplicate { label, .. }
        | Self::Partition { label, .. }
        | Self::Slow { label, .. }
        | Self::Crash { label, .. }
        | Self::Shutdown { label, .. }
        | Self::ForgetFence { label, .. }
        | Self::Service { label, .. }) = self;
        label.as_deref()
    }

    /// Returns the fault's timing, or `None` for a fault of a message.
    pub const fn time(&self) -> Option<FaultTime> {
        match *self {
            Self::Delay { .. } | Self::Drop { .. } | Self::Duplicate { .. } => None,
            Self::Partition { at, duration, .. }
            | Self::Slow { at, duration, .. }
            | Self::Service { at, duration, .. }
            | Self::Crash { at, restart_after: duration, .. }
            | Self::Shutdown { at, restart_after: duration, .. } => {
                Some(FaultTime { start: at, duration })
            }
            Self::ForgetFence { at, .. } => Some(FaultTime { start: at, duration: None }),
        }
    }

    /// Sets as much of the timing as this kind of fault has.
    pub const fn set_time(&mut self, time: FaultTime) {
        match self {
            Self::Delay { .. } | Self::Drop { .. } | Self::Duplicate { .. } => {}
            Self::Partition { at, duration, .. }
            | Self::Slow { at, duration, .. }
            | Self::Service { at, duration, .. }
            | Self::Crash { at, restart_after: duration, .. }
            | Self::Shutdown { at, restart_after: duration, .. } => {
                *at = time.start;
                *duration = time.duration;
            }
            Self::ForgetFence { at, .. } => *at = time.start,
        }
    }
}

// A fault as it appears in a file. Keys that several kinds share, such as `at`, sit next to the key
// that names the kind: `{ "at": "1s", "crash": { "process": "A" } }`.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, extend("dependentRequired" = {
    "partition": ["at"], "slow": ["at"], "crash": ["at"], "service": ["at"],
    "shutdown": ["at"], "forget_fence": ["at"], "for": ["at"], "until": ["at"],
    "by": ["service"], "node": ["service"],
}))]
struct FaultKeys {
    /// The start time. Message faults have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    at: Option<Instant>,
    /// The duration of a partition, slow link, stall or restart.
    #[serde(rename = "for", skip_serializing_if = "Option::is_none")]
    duration: Option<Duration>,
    /// The end time, as an alternative to `for`.
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Instant>,
    #[serde(rename = "$flatten")]
    kind: Kind,
    /// The size of a `clock-step`.
    #[serde(skip_serializing_if = "Option::is_none")]
    by: Option<Offset>,
    /// The affected node of the lock service (default: the first).
    #[serde(skip_serializing_if = "Option::is_none")]
    node: Option<ProcessName>,
    /// What the fault stands for, as a short clause. It is shown instead of the fault's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    label: Option<String>,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
enum Kind {
    /// Delays one message.
    Delay {
        /// The message, such as `A.write#1`, `A.renew#2.reply` or `A.check#1.try2`.
        #[schemars(extend("x-kind" = "message"))]
        message: String,
        /// The extra delay.
        by: Duration,
    },
    /// Drops one message.
    Drop {
        /// The message, such as `A.write#1`.
        #[schemars(extend("x-kind" = "message"))]
        message: String,
    },
    /// Delivers one message twice.
    Duplicate {
        /// The message, such as `A.write#1`.
        #[schemars(extend("x-kind" = "message"))]
        message: String,
        /// The time between the two deliveries.
        after: Duration,
    },
    /// Cuts links.
    Partition(Cut),
    /// Slows a link down.
    Slow(Link),
    /// Crashes a process.
    Crash {
        /// The process.
        process: ProcessName,
        /// The downtime (default: it never restarts).
        #[serde(skip_serializing_if = "Option::is_none")]
        restart_after: Option<Duration>,
    },
    /// Shuts a client down cleanly. It releases the lock if its program has a `release` step or
    /// `auto_release` is `on-stop`.
    Shutdown {
        /// The client.
        process: ProcessName,
        /// The time from the signal to the restart (default: it never restarts).
        #[serde(skip_serializing_if = "Option::is_none")]
        restart_after: Option<Duration>,
    },
    /// Restarts a resource, which keeps its data but forgets its fence.
    ForgetFence {
        /// The resource.
        resource: ProcessName,
    },
    /// Injects one of the lock service's own faults.
    Service(#[schemars(extend("enum" = service_faults()))] String),
}

fn service_faults() -> std::collections::BTreeSet<&'static str> {
    System::ALL.iter().flat_map(|system| system.faults()).map(|fault| fault.keyword).collect()
}

impl Kind {
    /// Returns the shared keys that apply to this kind of fault.
    fn shared_keys(&self) -> &'static [&'static str] {
        match self {
            Self::Delay { .. } | Self::Drop { .. } | Self::Duplicate { .. } => &[],
            Self::Partition(_) | Self::Slow(_) => &["at", "for", "until"],
            Self::Crash { .. } | Self::Shutdown { .. } | Self::ForgetFence { .. } => &["at"],
            Self::Service(name) => match effect(name) {
                Some(FaultEffect::Stall | FaultEffect::Restart) => &["at", "for", "until", "node"],
                Some(FaultEffect::StepClock) => &["at", "by", "node"],
                Some(FaultEffect::Notify) => &["at", "node"],
                // The fault is unknown. Allow every key, so that validation can report the name and
                // list the faults that the scenario's lock service supports.
                None => &["at", "for", "until", "by", "node"],
            },
        }
    }
}

/// Returns the effect of the service fault with this name, in the first system that has it.
fn effect(name: &str) -> Option<FaultEffect> {
    System::ALL.iter().find_map(|system| system.fault(name)).map(|fault| fault.effect)
}

impl<'de> Deserialize<'de> for Fault {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let FaultKeys { at, duration, until, kind, by, node, label } =
            FaultKeys::deserialize(deserializer)?;

        let is_present_by_key = [
            ("at", at.is_some()),
            ("for", duration.is_some()),
            ("until", until.is_some()),
            ("by", by.is_some()),
            ("node", node.is_some()),
        ];
        let allowed = kind.shared_keys();
        for (key, is_present) in is_present_by_key {
            if is_present && !allowed.contains(&key) {
                return Err(D::Error::unknown_field(key, allowed));
            }
        }

        let duration = duration_from_keys(at, duration, until).map_err(D::Error::custom)?;
        // Message faults have no `at`, so only the kinds that need it return this error.
        let at = at.ok_or_else(|| D::Error::missing_field("at"));
        Ok(match kind {
            Kind::Delay { message, by } => Self::Delay { message, by, label },
            Kind::Drop { message } => Self::Drop { message, label },
            Kind::Duplicate { message, after } => Self::Duplicate { message, after, label },
            Kind::Partition(cut) => Self::Partition { cut, at: at?, duration, label },
            Kind::Slow(Link { between, one_way }) => {
                Self::Slow { between, one_way, at: at?, duration, label }
            }
            Kind::Crash { process, restart_after } => {
                Self::Crash { process, restart_after, at: at?, label }
            }
            Kind::Shutdown { process, restart_after } => {
                Self::Shutdown { process, restart_after, at: at?, label }
            }
            Kind::ForgetFence { resource } => Self::ForgetFence { resource, at: at?, label },
            Kind::Service(fault)
                if by.is_none() && effect(&fault) == Some(FaultEffect::StepClock) =>
            {
                return Err(D::Error::missing_field("by"));
            }
            Kind::Service(fault) => Self::Service { fault, node, at: at?, duration, by, label },
        })
    }
}

impl From<Fault> for FaultKeys {
    fn from(fault: Fault) -> Self {
        let label = fault.label().map(str::to_owned);
        let untimed = |kind| Self {
            at: None,
            until: None,
            duration: None,
            kind,
            by: None,
            node: None,
            label: label.clone(),
        };
        let timed = |at, duration, kind| Self { at: Some(at), duration, ..untimed(kind) };
        match fault {
            Fault::Delay { message, by, .. } => untimed(Kind::Delay { message, by }),
            Fault::Drop { message, .. } => untimed(Kind::Drop { message }),
            Fault::Duplicate { message, after, .. } => untimed(Kind::Duplicate { message, after }),
            Fault::Partition { cut, at, duration, .. } => timed(at, duration, Kind::Partition(cut)),
            Fault::Slow { between, one_way, at, duration, .. } => {
                timed(at, duration, Kind::Slow(Link { between, one_way }))
            }
            Fault::Crash { process, restart_after, at, .. } => {
                timed(at, None, Kind::Crash { process, restart_after })
            }
            Fault::Shutdown { process, restart_after, at, .. } => {
                timed(at, None, Kind::Shutdown { process, restart_after })
            }
            Fault::ForgetFence { resource, at, .. } => {
                timed(at, None, Kind::ForgetFence { resource })
            }
            Fault::Service { fault, node, at, duration, by, .. } => {
                Self { by, node, ..timed(at, duration, Kind::Service(fault)) }
            }
        }
    }
}

/// The links that a partition cuts: all links of a process, one link, or one direction of a link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "CutKeys", into = "CutKeys")]
pub enum Cut {
    /// Both directions of one link.
    Between([ProcessName; 2]),
    /// One direction of a link.
    OneWay {
        /// The sender.
        from: ProcessName,
        /// The receiver.
        to: ProcessName,
    },
    /// All links of one process.
    All(ProcessName),
}

type CutKeys = ShortOrLong<ProcessName, Endpoints>;

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Endpoints {
    /// The endpoints of a link that is cut in both directions, or one process to isolate.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2))]
    between: Option<Vec<ProcessName>>,
    /// The sender, if only one direction is cut.
    #[serde(skip_serializing_if = "Option::is_none")]
    from: Option<ProcessName>,
    /// The receiver, if only one direction is cut.
    #[serde(skip_serializing_if = "Option::is_none")]
    to: Option<ProcessName>,
}

impl TryFrom<CutKeys> for Cut {
    type Error = &'static str;

    fn try_from(keys: CutKeys) -> Result<Self, Self::Error> {
        match keys {
            CutKeys::Short(process) => Ok(Self::All(process)),
            CutKeys::Long(Endpoints { between, from, to }) => {
                match (between.as_deref(), from, to) {
                    (Some([process]), None, None) => Ok(Self::All(process.clone())),
                    (Some([a, b]), None, None) => Ok(Self::Between([a.clone(), b.clone()])),
                    (None, Some(from), Some(to)) => Ok(Self::OneWay { from, to }),
                    _ => Err(r#"must have either "between" with two names, or "from" and "to""#),
                }
            }
        }
    }
}

impl From<Cut> for CutKeys {
    fn from(cut: Cut) -> Self {
        Self::Long(match cut {
            Cut::All(process) => return Self::Short(process),
            Cut::Between(pair) => Endpoints { between: Some(pair.into()), from: None, to: None },
            Cut::OneWay { from, to } => Endpoints { between: None, from: Some(from), to: Some(to) },
        })
    }
}
