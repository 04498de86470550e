//! Decides what went wrong in a run.
//!
//! [`Monitors`] check records as they are produced and are the only source of findings.

pub(crate) mod monitors;
#[cfg(test)]
pub(crate) mod trace_builder;

pub use monitors::{ClientSet, Evidence};
pub use monitors::{IdleHolder, Monitors, RawFinding, Termination, is_linearizable};
