//! A group of replicas that keep one register with Raft: elections, replication, and the ways in
//! which a leader may answer reads.
//!
//! A replica is a state machine as clients and resources are: it is woken with its clocks'
//! readings and says what it wants done. It never sees true time or another replica's state.

// Fields and values that speak for themselves have no comment.
#![allow(missing_docs)]

mod election;
mod log;
mod replica;
mod serve;
mod settings;

pub use replica::Replica;
pub use settings::{ReplicaStart, Settings};

use crate::id::ProcessId;
use crate::kernel::{Effect, Readings, Wake};
use crate::protocol::{Note, Payload};

use replica::Context;

/// What a replica wants done.
pub type Effects = Vec<Effect<Payload, Note>>;

/// The replicas of a run. One value serves many runs and keeps its memory.
#[derive(Clone, Debug, Default)]
pub struct Group {
    replicas: Vec<Replica>,
}

impl Group {
    /// Begins the run of one replica.
    pub fn begin(&mut self, settings: &Settings, me: ProcessId, now: Readings, out: &mut Effects) {
        let place = settings.place(me);
        if self.replicas.len() <= place {
            self.replicas.resize_with(place + 1, Replica::default);
        }
        self.replicas[place].begin(&mut Context::new(settings, me, now, out));
    }

    /// Handles what woke a replica.
    pub fn wake(
        &mut self,
        settings: &Settings,
        me: ProcessId,
        now: Readings,
        wake: Wake<Payload>,
        out: &mut Effects,
    ) {
        let replica = &mut self.replicas[settings.place(me)];
        replica.wake(&mut Context::new(settings, me, now, out), wake);
    }

    /// The replicas, in order.
    pub fn replicas(&self) -> &[Replica] {
        &self.replicas
    }
}
