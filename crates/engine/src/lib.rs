//! Simulates one scenario, and judges its run.
//!
//! **This API is internal and unstable.** It serves the page, the command line tool and the other
//! crates of the workspace. Programs should depend on the crate `leaseline`.
//!
//! [`Document::parse`] reads a scenario file. [`Scenario::run`] simulates it, and returns a [`Run`]
//! whose [`Report`] has a [`Verdict`]. The modules are layers, and each uses only those to its left:
//!
//! ```text
//! sim → model, verdict ─┬─ scenario ───────────────┬─ run
//!                       └─ trace → check → report ─┘
//! ```

pub mod check;
mod codec;
#[cfg(test)]
mod fixtures;
pub mod model;
pub mod report;
pub mod run;
pub mod scenario;
pub mod sim;
pub mod trace;
pub mod verdict;

pub use report::{
    Cause, CauseKind, Event, Fate, Finding, Headline, MissingWrites, Overlap, Report, Warning,
    WarningKind, table,
};
pub use run::{Mismatch, Run};
pub use scenario::{
    AvailabilityLimits, Bounds, Document, Error, ErrorKind, Errors, Expectation, ExpectedFindings,
    ExpectedGrant, ExpectedLeader, ExpectedRead, ExpectedWrite, Protection, Scenario, Variant,
};
pub use sim::id::{FencingToken, ProcessId, RecordId};
pub use sim::protocol::{Outcome, Reason};
pub use sim::time::{Duration, Instant, Offset, TimeRange};
pub use trace::history::Operation;
pub use verdict::{FindingId, Metric, Metrics, Rating, Severity, Verdict};
