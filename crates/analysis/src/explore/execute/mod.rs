//! Runs one schedule, and records where another move could go.

pub(super) mod counterexample;
pub(super) mod event_order;
pub(super) mod injection_points;
pub(super) mod runner;
