//! *Check my design*: is the data safe, does work continue, and what would fix it?
//!
//! The [`questionnaire`] turns three answers into a scenario. [`assessment::assess`] rates any
//! scenario with the analysis's search, measures its [`availability`], and tries each [`remedy`].

pub mod assessment;
pub mod availability;
pub mod questionnaire;
pub mod remedy;
