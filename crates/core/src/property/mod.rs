//! Checks a run and explains the result.
//!
//! [`Monitors`] judge the records as they stream by, and nothing else produces findings. The
//! `explain` module turns findings into sentences. A [`Report`] combines the two, and [`compare`]
//! checks it against an [`Expectation`].

// Fields and values that speak for themselves have no comment.
#![allow(missing_docs)]

mod expectation;
mod explain;
mod monitors;
#[cfg(test)]
mod parity_tests;
mod report;
#[cfg(test)]
pub(crate) mod trace_builder;

pub use expectation::{
    Bounds, Expectation, ExpectedFindings, ExpectedGrant, ExpectedLeader, ExpectedRead,
    ExpectedWrite, Mismatch, Protection, compare,
};
pub use explain::LeaderChange;
pub use monitors::{ClientSet, Found, Monitors, is_linearizable};
pub use report::{
    ChainLink, Finding, FindingId, Heading, Metric, Metrics, Overlap, Report, Severity, Verdict,
};
