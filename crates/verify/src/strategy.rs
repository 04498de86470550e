//! Random scenarios for proptest.

use leaseline_engine::Scenario;
use proptest::prelude::*;

use crate::random::{self, Coordinator};

/// Generates scenarios with a lock service or a Raft group.
pub fn scenarios() -> impl Strategy<Value = Scenario> {
    prop_oneof![3 => lock_scenarios(), 1 => scenarios_for(Coordinator::Raft)]
}

/// Generates scenarios with a lock service.
pub fn lock_scenarios() -> impl Strategy<Value = Scenario> {
    scenarios_for(Coordinator::Lock)
}

fn scenarios_for(coordinator: Coordinator) -> impl Strategy<Value = Scenario> {
    prop::collection::vec(any::<u32>(), 0..500)
        .prop_map(move |choices| random::document(coordinator, &choices).scenario)
}
