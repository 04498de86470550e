//! The findings in a report.

use crate::check::RawFinding;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::time::{Duration, Instant};
use crate::verdict::FindingId;

/// A finding, with its evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Finding {
    /// The kind of finding.
    pub id: FindingId,
    /// The time at which it occurred or started.
    pub at: Instant,
    /// The duration; `None` if it is instantaneous.
    pub duration: Option<Duration>,
    /// The clients involved.
    pub clients: Vec<ProcessId>,
    /// The records that prove it.
    pub records: Vec<RecordId>,
}

impl Finding {
    pub(super) fn new(raw: &RawFinding) -> Self {
        Self {
            id: raw.id,
            at: raw.at,
            duration: raw.duration,
            clients: raw.clients.iter().collect(),
            records: raw.evidence.records().collect(),
        }
    }
}
