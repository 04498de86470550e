//! The counts and durations that summarize a run.

use crate::sim::setting::keyword_enums;
use crate::sim::time::Duration;
use crate::verdict::{FindingId, Severity};

/// The counts and durations that an `expect` block can check.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Metrics {
    /// The number of `stale-write-accepted` findings.
    pub stale_writes_accepted: u32,
    /// The number of `stale-write-rejected` findings.
    pub stale_writes_rejected: u32,
    /// The number of `late-write-accepted` findings.
    pub late_writes_accepted: u32,
    /// The number of `written-without-lock` findings.
    pub writes_without_lock: u32,
    /// The number of `valid-write-rejected` findings.
    pub valid_writes_rejected: u32,
    /// The number of `lost-update` findings.
    pub lost_updates: u32,
    /// The number of `duplicate-effect` findings.
    pub duplicate_effects: u32,
    /// The number of `stale-read` findings.
    pub stale_reads: u32,
    /// The total duration of all overlaps.
    pub overlap: Duration,
    /// The length of the longest wait.
    pub longest_unavailable: Duration,
    /// The time that clients believed they held a lease that had ended, summed over clients.
    pub believed_after_expiry: Duration,
}

keyword_enums! {
    /// One of the [`Metrics`], by name.
    pub enum Metric {
        /// The number of `stale-write-accepted` findings.
        StaleWritesAccepted = "stale_writes_accepted",
        /// The number of `stale-write-rejected` findings.
        StaleWritesRejected = "stale_writes_rejected",
        /// The number of `late-write-accepted` findings.
        LateWritesAccepted = "late_writes_accepted",
        /// The number of `written-without-lock` findings.
        WritesWithoutLock = "writes_without_lock",
        /// The number of `valid-write-rejected` findings.
        ValidWritesRejected = "valid_writes_rejected",
        /// The number of `lost-update` findings.
        LostUpdates = "lost_updates",
        /// The number of `duplicate-effect` findings.
        DuplicateEffects = "duplicate_effects",
        /// The number of `stale-read` findings.
        StaleReads = "stale_reads",
        /// The total duration of all overlaps.
        Overlap = "overlap",
        /// The length of the longest wait.
        LongestUnavailable = "longest_unavailable",
        /// The time spent believing in an ended lease, summed over clients.
        BelievedAfterExpiry = "believed_after_expiry",
    }
}

impl Metric {
    /// Returns whether the metric is a duration rather than a count.
    pub const fn is_duration(self) -> bool {
        matches!(self, Self::Overlap | Self::LongestUnavailable | Self::BelievedAfterExpiry)
    }

    /// Returns whether the metric counts findings with [`Severity::Harm`].
    pub(crate) fn is_harm(self) -> bool {
        // Only `increment` knows which metric counts which finding, so try it on empty metrics.
        let counts = |id: &FindingId| {
            let mut metrics = Metrics::default();
            metrics.increment(*id);
            metrics.get(self) > 0
        };
        FindingId::ALL.iter().filter(|id| id.severity() == Severity::Harm).any(counts)
    }
}

impl Metrics {
    /// Increments the counter for this kind of finding. Some kinds have no counter.
    pub(crate) const fn increment(&mut self, id: FindingId) {
        let counter = match id {
            FindingId::StaleWriteAccepted => &mut self.stale_writes_accepted,
            FindingId::StaleWriteRejected => &mut self.stale_writes_rejected,
            FindingId::LateWriteAccepted => &mut self.late_writes_accepted,
            FindingId::WrittenWithoutLock => &mut self.writes_without_lock,
            FindingId::ValidWriteRejected => &mut self.valid_writes_rejected,
            FindingId::LostUpdate => &mut self.lost_updates,
            FindingId::DuplicateEffect => &mut self.duplicate_effects,
            FindingId::StaleRead => &mut self.stale_reads,
            _ => return,
        };
        *counter += 1;
    }

    /// Returns a metric's value: a count, or a duration in microseconds.
    pub const fn get(&self, metric: Metric) -> u64 {
        match metric {
            Metric::StaleWritesAccepted => self.stale_writes_accepted as u64,
            Metric::StaleWritesRejected => self.stale_writes_rejected as u64,
            Metric::LateWritesAccepted => self.late_writes_accepted as u64,
            Metric::WritesWithoutLock => self.writes_without_lock as u64,
            Metric::ValidWritesRejected => self.valid_writes_rejected as u64,
            Metric::LostUpdates => self.lost_updates as u64,
            Metric::DuplicateEffects => self.duplicate_effects as u64,
            Metric::StaleReads => self.stale_reads as u64,
            Metric::Overlap => self.overlap.micros(),
            Metric::LongestUnavailable => self.longest_unavailable.micros(),
            Metric::BelievedAfterExpiry => self.believed_after_expiry.micros(),
        }
    }
}
