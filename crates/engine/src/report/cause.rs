//! The causes in a report. The analysis finds them.

use std::fmt;

use crate::report::evidence::Proof;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::setting::keyword_enums;

keyword_enums! {
    /// The way a cause contributed to the harm or the wait.
    #[non_exhaustive]
    pub enum CauseKind {
        /// A fault, pause or clock error that the outcome depends on, or that fills a wait.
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
pub enum Topic {
    /// A link that is cut.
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
pub struct Cause {
    /// The way it contributed.
    pub kind: CauseKind,
    /// Its path in the scenario, such as `clients[0].pauses[0]`. The key may be an omitted default.
    pub path: String,
    /// The key of a setting, such as `grace_period`. The path may have a library's name for it.
    pub key: Option<&'static str>,
    /// The evidence. It is `None` only while the cause is a suspect.
    pub proof: Option<Proof>,
    /// What it is about.
    pub topic: Topic,
    /// The client or Raft replica that a fault affects, if there is just one.
    pub process: Option<ProcessId>,
    /// The records with which a fault starts.
    pub records: Vec<RecordId>,
    /// The start of the clause: "A". It is empty if `predicate` is a label from the scenario.
    pub subject: String,
    /// The rest of the clause: "was paused for 15 s".
    pub predicate: String,
}

impl Cause {
    /// Creates a suspect, which has no proof yet.
    pub fn new(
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
            key: None,
            proof: None,
            process: None,
            records: Vec::new(),
            subject: subject.into(),
            predicate: predicate.into(),
        }
    }

    /// Returns whether the problem disappears without it.
    pub fn is_necessary(&self) -> bool {
        self.kind != CauseKind::Aggravating
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let space = if self.subject.is_empty() { "" } else { " " };
        write!(f, "{}{space}{}", self.subject, self.predicate)
    }
}

/// Returns the cause that best explains a run on its own. One of several clocks or programs would
/// not have been enough, so those come together. So do a client's partition and its lease setting.
pub fn main_causes(causes: &[Cause]) -> Vec<&Cause> {
    // No lease setting protects a paused client, so blaming one would suggest a false fix.
    let has_pause =
        causes.iter().any(|cause| matches!(cause.topic, Topic::Pause | Topic::LabeledPause));
    let necessary = || causes.iter().filter(|cause| cause.is_necessary());
    let topics = necessary().map(|cause| cause.topic);
    let topic = topics.filter(|topic| !has_pause || *topic != Topic::LeaseSetting).max();
    let candidates: Vec<_> = necessary().filter(|cause| Some(cause.topic) == topic).collect();
    match candidates[..] {
        [.., last] if last.kind == CauseKind::Program => {
            necessary().filter(|cause| cause.kind == last.kind).collect()
        }
        // Lease settings are listed by importance. Otherwise, the last is closest to the outcome.
        [first, ..] if first.topic == Topic::LeaseSetting => {
            let partition =
                necessary().find(|it| it.topic == Topic::Partition && it.process.is_some());
            partition.into_iter().chain([first]).collect()
        }
        [.., last] if last.topic != Topic::Clock => vec![last],
        _ => candidates,
    }
}
