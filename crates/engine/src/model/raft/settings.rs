//! The configuration of a Raft group.

use crate::sim::id::ProcessId;
use crate::sim::kernel::splitmix64;
use crate::sim::protocol::{ReadMode, SafetyRule};
use crate::sim::time::{Duration, Instant};

/// The settings of a Raft group, with names resolved to ids.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupSettings {
    /// The id of the first replica. The others have consecutive ids.
    pub first_replica: ProcessId,
    /// The minimum election timeout, which is also how long a follower promises not to vote.
    pub election_timeout: Duration,
    /// The interval between heartbeats.
    pub heartbeat: Duration,
    /// The clock drift that the lease tolerates, in parts per million.
    pub drift_allowance_ppm: u32,
    /// The CPU time needed to process a batch of reads.
    pub read_time: Duration,
    /// The way reads are served.
    pub reads: ReadMode,
    /// The safety rules that are disabled.
    pub disabled_rules: Vec<SafetyRule>,
    /// An external resource that receives the writes, with the leader's term as the fencing token.
    pub writes_to: Option<ProcessId>,
    /// The initial leader.
    pub leader: Option<ProcessId>,
    /// The initial term.
    pub term: u32,
    /// The seed for randomized election timeouts.
    pub seed: u64,
    /// The per-replica settings, in order.
    pub replicas: Vec<ReplicaSettings>,
}

/// The settings of one replica.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReplicaSettings {
    /// The time since the last message from the leader.
    pub(crate) since_heartbeat: Duration,
    /// Overrides the first randomized election timeout.
    pub(crate) first_timeout: Option<Duration>,
    /// A leadership transfer. Ignored unless the replica is the leader at that time.
    pub transfer: Option<ScheduledTransfer>,
}

/// A planned transfer of leadership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScheduledTransfer {
    /// The time of the transfer.
    pub at: Instant,
    /// The replica that is to take over.
    pub to: ProcessId,
}

impl GroupSettings {
    /// Returns the zero-based index of a replica within the group.
    pub(super) fn index_of(&self, replica: ProcessId) -> usize {
        replica.index() - self.first_replica.index()
    }

    pub(super) fn peers(&self, me: ProcessId) -> impl Iterator<Item = ProcessId> + use<> {
        let first = self.first_replica.0;
        let count = self.replicas.len() as u8;
        (first..first + count).map(ProcessId).filter(move |peer| *peer != me)
    }

    pub(super) fn is_quorum(&self, count: usize) -> bool {
        2 * count > self.replicas.len()
    }

    /// Returns whether `rule` is enabled.
    ///
    /// [`ReadMode::LeaseWithoutClock`] disables [`SafetyRule::QuietRestart`]: as in raft-rs, a
    /// restarted replica knows of no leader and may vote immediately.
    pub fn enforces(&self, rule: SafetyRule) -> bool {
        let is_unsupported =
            rule == SafetyRule::QuietRestart && self.reads == ReadMode::LeaseWithoutClock;
        !is_unsupported && !self.disabled_rules.contains(&rule)
    }

    /// Returns the lease duration: the election timeout divided by the drift bound (thesis §6.4.1).
    pub(crate) fn lease_duration(&self) -> Duration {
        const MILLION: u64 = 1_000_000;
        let rate = MILLION + u64::from(self.drift_allowance_ppm);
        Duration::from_micros(self.election_timeout.micros() * MILLION / rate)
    }

    /// Returns a pseudorandom duration between one and two election timeouts (Raft §5.2).
    pub(super) fn randomized_election_timeout(&self, replica: ProcessId, draw: u32) -> Duration {
        // The replica and the draw occupy separate bits, so each pair has its own key.
        let key = u64::from(replica.0) << u32::BITS | u64::from(draw);
        let hash = splitmix64(self.seed, key);
        let min = self.election_timeout;
        min + Duration::from_micros(hash % min.micros().max(1))
    }
}
