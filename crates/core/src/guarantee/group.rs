//! The guards of a Raft group's own register.

use crate::client::WriteOp;
use crate::guarantee::rules::Claim;
use crate::guarantee::{Breach, Gap, Guard};
use crate::protocol::ReadMode;
use crate::raft::Settings;

/// Claims that a read is never stale (Ongaro's thesis, §6.4).
pub(super) fn read_claim(group: &Settings) -> Result<Claim, Gap> {
    match (group.reads, group.disabled_rules.first()) {
        (ReadMode::Log, _) => Ok(Guard::Consensus.into()),
        (ReadMode::ReadIndex, _) => Ok(Guard::ReadIndex.into()),
        (ReadMode::Local | ReadMode::LeaseWithoutClock, _) => Err(Gap::UnconfirmedRead),
        (ReadMode::Lease, Some(rule)) => Err(Gap::RuleOff(*rule)),
        (ReadMode::Lease, None) => {
            let drift = Breach::ClockDrift { allowance_ppm: group.drift_allowance_ppm };
            Ok(Claim { guard: Guard::LeaderLease, unless: vec![drift, Breach::ClockStops] })
        }
    }
}

/// Claims that a write is safe. The log orders and deduplicates writes, but the register has no
/// compare-and-set.
pub(super) fn write_claim(write: &WriteOp) -> Result<Claim, Gap> {
    if write.depends_on_read { Err(Gap::Unchecked) } else { Ok(Guard::Consensus.into()) }
}
