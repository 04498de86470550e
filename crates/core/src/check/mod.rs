//! Checks a run and explains the result.
//!
//! [`Monitors`] check records as they are produced and are the only source of findings. The
//! `explain` module turns findings into sentences. A [`Report`] combines the two, and [`compare`]
//! checks it against an [`Expectation`].

mod answer;
mod expectation;
mod explain;
mod monitors;
#[cfg(test)]
mod parity_tests;
mod report;
#[cfg(test)]
pub(crate) mod trace_builder;

pub use answer::Answer;
pub use expectation::{
    AvailabilityLimits, Bounds, Expectation, ExpectedFindings, ExpectedGrant, ExpectedLeader,
    ExpectedRead, ExpectedWrite, Mismatch, Protection, compare,
};
pub use explain::LeaderChange;
pub(crate) use monitors::ClientSet;
pub use monitors::{Monitors, RawFinding, is_linearizable};
pub use report::{
    Cause, CauseKind, ChainLink, Finding, FindingId, Harm, Headline, Metric, Metrics, Overlap,
    Report, ReportHeader, Severity, Verdict,
};
pub(crate) use report::{Problem, Topic};
