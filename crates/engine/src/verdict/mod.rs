//! The terms in which a run and a design are judged.
//!
//! A scenario uses them to say what it expects, and the monitors to say what they found.

mod finding;
mod metrics;

pub use finding::{FindingId, Rating, Severity, Verdict};
pub use metrics::{Metric, Metrics};
