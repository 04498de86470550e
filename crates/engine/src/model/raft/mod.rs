//! A register replicated with Raft, with several ways to serve reads.
//!
//! Like every process, a replica is a state machine that sees only its messages and its own clocks.
//! Snapshots and membership changes are not modeled.
//!
//! Names follow raft-rs. "Raft §" refers to Ongaro and Ousterhout, *In Search of an Understandable
//! Consensus Algorithm (Extended Version)*, and "thesis §" to Ongaro, *Consensus: Bridging Theory
//! and Practice* (both 2014).

mod election;
mod log;
mod replica;
mod serve;
mod settings;

pub use replica::Replica;
pub use settings::ScheduledTransfer;
pub use settings::{GroupSettings, ReplicaSettings};

use crate::sim::id::ProcessId;
use crate::sim::kernel::{Readings, Wake};
use crate::sim::protocol::{Effects, Payload};

use replica::Context;

/// The replicas of a run. Can be reused across runs.
#[derive(Clone, Debug, Default)]
pub struct Replicas {
    replicas: Vec<Replica>,
}

impl Replicas {
    /// Resets replica `me` for a new run.
    pub(crate) fn reset(
        &mut self,
        settings: &GroupSettings,
        me: ProcessId,
        now: Readings,
        out: &mut Effects,
    ) {
        let index = settings.index_of(me);
        if self.replicas.len() <= index {
            self.replicas.resize_with(index + 1, Replica::default);
        }
        self.replicas[index].reset(&mut Context::new(settings, me, now, out));
    }

    /// Handles an event at replica `me`.
    pub(crate) fn wake(
        &mut self,
        settings: &GroupSettings,
        me: ProcessId,
        now: Readings,
        wake: Wake<Payload>,
        out: &mut Effects,
    ) {
        let replica = &mut self.replicas[settings.index_of(me)];
        replica.wake(&mut Context::new(settings, me, now, out), wake);
    }

    /// Returns the replicas in order, followed by any left over from an earlier, larger run.
    pub fn replicas(&self) -> &[Replica] {
        &self.replicas
    }
}
