//! The causes in a report. The [`cause`](crate::cause) module finds them.

use std::fmt;

use crate::property::RawFinding;
use crate::setting::keyword_enums;

keyword_enums! {
    /// The way a cause contributed to the harm or the wait.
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

/// One cause of a run's harm or long wait. It displays as a clause: "A was paused for 15.0 s".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// The way it contributed.
    pub kind: CauseKind,
    /// Its path in the scenario, such as `clients[0].pauses[0]`. The key may be an omitted default.
    pub path: String,
    pub(crate) subject: String,
    pub(crate) predicate: String,
}

impl Cause {
    pub(crate) fn new(
        kind: CauseKind,
        path: String,
        subject: impl Into<String>,
        predicate: impl Into<String>,
    ) -> Self {
        Self { kind, path, subject: subject.into(), predicate: predicate.into() }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.subject, self.predicate)
    }
}

/// The harm or hindrance that a headline describes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Problem {
    pub(crate) finding: RawFinding,
    /// The part of the headline that describes the finding.
    pub(crate) clause: String,
    /// A replacement for `clause` that can follow its causes and "so".
    pub(crate) consequence: String,
}
