//! Answers about a design, as opposed to the verdict on one run.

pub mod assessment;
pub mod availability;
pub mod cause;
pub mod explore;
pub mod guarantee;
pub mod questionnaire;
pub mod sweep;
