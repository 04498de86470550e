//! The guards of a Raft group's own register.
//!
//! A [`Claim`] names the guard that makes a read or write safe, and the events that would defeat
//! it. A [`Gap`] is the reason that there is no such guard.

use crate::guarantee::rules::Claim;
use crate::guarantee::{Breach, Gap, Guard};
use leaseline_engine::model::client::WriteOp;
use leaseline_engine::model::raft::GroupSettings;
use leaseline_engine::sim::protocol::ReadMode;

/// Claims that a read is never stale (Ongaro's thesis, §6.4).
pub(super) fn read_claim(group: &GroupSettings) -> Result<Claim, Gap> {
    // This pattern names every field, so that a new one needs a decision here.
    let GroupSettings {
        reads,
        disabled_rules,
        drift_allowance_ppm,
        // `rules` considers the writes that a leader forwards.
        writes_to: _,
        // The lease is derived from the election timeout. The rest only affect timing.
        election_timeout: _,
        heartbeat: _,
        read_time: _,
        first_replica: _,
        leader: _,
        term: _,
        seed: _,
        replicas: _,
    } = group;
    match (reads, disabled_rules.first()) {
        (ReadMode::Log, _) => Ok(Guard::Consensus.into()),
        (ReadMode::ReadIndex, _) => Ok(Guard::ReadIndex.into()),
        (ReadMode::Local | ReadMode::LeaseWithoutClock, _) => Err(Gap::UnconfirmedRead),
        (ReadMode::Lease, Some(rule)) => Err(Gap::RuleOff(*rule)),
        (ReadMode::Lease, None) => {
            let drift = Breach::ClockDrift { allowance_ppm: *drift_allowance_ppm };
            Ok(Claim { guard: Guard::LeaderLease, unless: vec![drift, Breach::ClockStops] })
        }
    }
}

/// Claims that a write is safe. The log orders and deduplicates writes, but the register has no
/// compare-and-set.
pub(super) fn write_claim(write: &WriteOp) -> Result<Claim, Gap> {
    if write.depends_on_read { Err(Gap::Unchecked) } else { Ok(Guard::Consensus.into()) }
}
