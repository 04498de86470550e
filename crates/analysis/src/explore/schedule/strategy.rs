//! The search parameters that differ between lock services and Raft groups.

use leaseline_engine::run::{Coordinator, Plan};
use leaseline_engine::sim::time::Duration;

/// Search parameters suited to the system under test.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Strategy {
    /// The duration that a pause must outlast to matter, or `None` if leases never expire.
    pub(crate) time_scale: Option<Duration>,
    /// The shortest duration of a move (an injected fault), in microseconds.
    pub(crate) min_duration: u64,
    /// The spacing of move durations in microseconds, or `None` to find each reordering exactly.
    pub(crate) grid_step: Option<u64>,
    /// Whether clients wait for each other. If so, the search crashes clients, waits for recovery
    /// from every fault, and reports clients that never get their turn.
    pub(crate) checks_progress: bool,
    /// Whether the *seed*, the first move of a pair, is the latest of several moves with the same
    /// outcome, rather than the earliest.
    pub(crate) prefers_late_seeds: bool,
}

impl Strategy {
    pub(crate) fn from_plan(plan: &Plan) -> Self {
        match &plan.coordinator {
            Coordinator::Lock(_) => Self {
                time_scale: plan.ttl,
                min_duration: 1,
                grid_step: None,
                checks_progress: true,
                prefers_late_seeds: false,
            },
            Coordinator::Raft(group) => Self {
                time_scale: plan.ttl.or(Some(group.election_timeout)),
                min_duration: 1000,
                // Replicas read their clocks without setting timers, so the event order does not
                // predict where the outcome changes.
                grid_step: Some((group.heartbeat.micros() / 2).max(1)),
                checks_progress: false,
                // A group recovers from a fault over time, so faults just before a request are the
                // most dangerous.
                prefers_late_seeds: true,
            },
        }
    }
}
