//! The causes in a report. The [`cause`](crate::analysis::cause) module finds them.

use std::fmt;

use crate::check::RawFinding;
use crate::report::evidence::Proof;
use crate::sim::id::ProcessId;
use crate::sim::setting::keyword_enums;
use crate::sim::time::Duration;

keyword_enums! {
    /// The way a cause contributed to the harm or the wait.
    #[non_exhaustive]
    pub enum CauseKind {
        /// A fault, pause or clock error that the outcome depends on.
        Fault = "fault",
        /// A setting for which a safer value avoids the outcome in this schedule.
        Setting = "setting",
        /// A setting for which a safer value at least halves the number of harmful operations.
        Aggravating = "aggravating",
        /// A flaw in a client's program, as seen in the trace.
        Program = "program",
    }
}

/// What a cause is about, from the least to the most telling. A headline has room for one cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Topic {
    Partition,
    /// A crash, or a message that is lost, repeated or slow.
    Disruption,
    /// A setting of the lock service. Its key means little to most readers.
    ServiceSetting,
    /// An ordinary pause of a process or its worker.
    Pause,
    /// Such a pause, in the words of its label.
    LabeledPause,
    /// A fault that few designs expect, such as a lock service that loses data.
    Surprise,
    /// A setting that makes a client lose its lease, or keep working after the loss.
    LeaseSetting,
    /// A wall clock or a clock rate that is wrong. Nothing else in the story shows it.
    Clock,
    /// A mistake that defeats the lock or the resource's check.
    Flaw,
}

/// One cause of a run's harm or long wait. It displays as a clause: "A was paused for 15 s".
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Cause {
    /// The way it contributed.
    pub kind: CauseKind,
    /// Its path in the scenario, such as `clients[0].pauses[0]`. The key may be an omitted default.
    pub path: String,
    /// The evidence. It is `None` only while the cause is a suspect.
    #[doc(hidden)]
    pub proof: Option<Proof>,
    /// The length of an ordinary pause, by which several are listed after one verb.
    pub(crate) pause_length: Option<Duration>,
    pub(crate) topic: Topic,
    /// Whether naming it alone, as a headline does, would give a wrong idea of the run.
    pub(crate) is_misleading: bool,
    /// The start of the clause: "A". It is empty if `predicate` is a label from the scenario.
    pub(crate) subject: String,
    /// The rest of the clause: "was paused for 15 s".
    pub(crate) predicate: String,
}

impl Cause {
    pub(crate) fn new(
        kind: CauseKind,
        topic: Topic,
        path: String,
        subject: impl Into<String>,
        predicate: impl Into<String>,
    ) -> Self {
        Self {
            kind,
            path,
            topic,
            proof: None,
            is_misleading: false,
            pause_length: None,
            subject: subject.into(),
            predicate: predicate.into(),
        }
    }

    pub(crate) fn is_fault(&self) -> bool {
        self.kind == CauseKind::Fault
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let space = if self.subject.is_empty() { "" } else { " " };
        write!(f, "{}{space}{}", self.subject, self.predicate)
    }
}

/// The cause that a headline gives as its reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Blame {
    /// The path of the [`Cause`].
    pub path: String,
    /// Whether it is given as the reason for a wait, rather than for the headline's outcome.
    pub is_about_wait: bool,
}

/// The harm, hindrance, overlap or missing write that a headline describes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Problem {
    /// `None` for a missing write.
    pub(crate) finding: Option<RawFinding>,
    /// The one of the report's claims that a cause would explain.
    pub(crate) claim: String,
    /// How telling the headline's own reason is. Only a more telling cause replaces it.
    pub(crate) reason_topic: Option<Topic>,
    /// The headline's second sentence as a clause, if it gives a wait to which a cause can be added.
    pub(crate) wait_clause: Option<String>,
    /// The client whose stop the headline already tells of.
    pub(crate) stopped: Option<ProcessId>,
}
