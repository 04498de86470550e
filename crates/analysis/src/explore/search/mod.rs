//! The searches for a harmful schedule, and for a client that is blocked.

pub(super) mod candidates;
pub(super) mod durations;
pub(super) mod fuzzer;
pub(super) mod liveness;
pub(super) mod race;
pub(super) mod raft_moves;
pub(super) mod systematic;
pub(super) mod task;
pub(super) mod waiter;
