//! What the replicas are told before a run, with every name turned into a number.

use crate::id::ProcessId;
use crate::protocol::{ReadMode, SafetyRule};
use crate::time::{Duration, Instant};

/// The settings of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    /// Its first replica; the others follow.
    pub first: ProcessId,
    /// How long a follower waits for its leader at least, and for how long it votes for nobody else.
    pub election_timeout: Duration,
    pub heartbeat: Duration,
    /// How much faster another clock may run than the leader's, in parts per million, before its lease
    /// is no longer safe.
    pub drift_allowance_ppm: u32,
    /// How long a replica works on its answer to a read.
    pub answers_in: Duration,
    pub reads: ReadMode,
    /// Safety rules that this group leaves out.
    pub without: Vec<SafetyRule>,
    /// Writes go to this resource instead of the register, with the leader's term as their token.
    pub writes_to: Option<ProcessId>,
    /// Whoever leads when the run begins, and the term.
    pub leader: Option<ProcessId>,
    pub term: u32,
    pub seed: u64,
    /// What differs between the replicas, in their order.
    pub replicas: Vec<ReplicaStart>,
}

/// How one replica begins.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReplicaStart {
    /// How long before the run it last heard from its leader.
    pub heard: Duration,
    /// How long it first waits for its leader; none: chance says so.
    pub first_timeout: Option<Duration>,
    /// When it hands its leadership over, if it leads then, and to whom.
    pub hands_over: Option<(Instant, ProcessId)>,
}

impl Settings {
    /// The place of a replica in tables.
    pub fn place(&self, replica: ProcessId) -> usize {
        replica.index() - self.first.index()
    }

    /// All replicas but one.
    pub(super) fn others(&self, than: ProcessId) -> impl Iterator<Item = ProcessId> + use<> {
        let (first, n) = (self.first.0, self.replicas.len() as u8);
        (first..first + n).map(ProcessId).filter(move |it| *it != than)
    }

    /// Whether so many replicas are more than half.
    pub(super) fn is_majority(&self, n: usize) -> bool {
        2 * n > self.replicas.len()
    }

    /// Whether the group keeps a rule. Libraries that read without a clock let a replica vote right after
    /// its restart: it knows of no leader then.
    pub fn keeps(&self, rule: SafetyRule) -> bool {
        let is_unknown =
            rule == SafetyRule::QuietRestart && self.reads == ReadMode::LeaseWithoutClock;
        !is_unknown && !self.without.contains(&rule)
    }

    /// How long a lease lasts, from the sending of the round that a majority answered.
    pub fn lease(&self) -> Duration {
        const MILLION: u64 = 1_000_000;
        let rate = MILLION + u64::from(self.drift_allowance_ppm);
        Duration::from_micros(self.election_timeout.micros() * MILLION / rate)
    }

    /// How long a replica waits for its leader: from one to two election timeouts, by a hash of the
    /// seed (splitmix64), the replica and the number of the draw.
    pub(super) fn timeout(&self, replica: ProcessId, draw: u32) -> Duration {
        let which = (u64::from(replica.0) << 32) + u64::from(draw) + 1;
        let mut hash = self.seed.wrapping_add(which.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        hash = (hash ^ hash >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        hash = (hash ^ hash >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        hash ^= hash >> 31;
        let least = self.election_timeout;
        least + Duration::from_micros(hash % least.micros().max(1))
    }
}
