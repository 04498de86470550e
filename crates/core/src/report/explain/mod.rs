//! Turns the monitors' findings into sentences. Nothing here decides whether a run is safe.

mod chain;
mod facts;
mod findings;
mod headline;
mod raft;
mod verdict;

pub(super) use facts::Facts;
pub use raft::{LeaderChange, OutdatedRead};
pub(super) use verdict::Explanation;
