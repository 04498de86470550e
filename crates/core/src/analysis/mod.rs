//! Answers about a design, as opposed to the verdict on one run.

pub mod cause;
pub mod explore;
pub mod guarantee;
pub mod sweep;
