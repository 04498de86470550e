//! What a headline reports, as values that reruns can compare.

use crate::report::facts::only;
use crate::report::hindrance::{Hindrance, StepDown};
use crate::report::missing::Stop;
use crate::report::table::Row;
use crate::sim::id::ProcessId;

/// The first sentence of a headline, or a reason for its count of unfinished work. Each count is a count of the table's rows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// The final data lacks one update for each entry, which is the update's client.
    LostUpdates(Vec<ProcessId>),
    /// This resource sold more than it had.
    Oversold(ProcessId),
    /// Writes were computed from outdated reads, although the final data lacks no update.
    OutdatedReads(Requests),
    StaleWrites(Requests),
    WrittenWithoutLock(Requests),
    /// `value` is what a Raft replica served first.
    StaleReads {
        reads: Requests,
        value: Option<String>,
    },
    /// `amount` is that of the first.
    RepeatedAdditions {
        writes: Requests,
        amount: i64,
    },
    /// `count` different effects were repeated.
    RepeatedEffects {
        first: String,
        count: usize,
        are_all_twice: bool,
    },
    /// These clients each left a job half done.
    HalfDone(Vec<ProcessId>),

    KeyCollisions(Requests),
    /// One request was rejected, or several late writes by the same sender.
    Rejected {
        requests: Requests,
        is_rightful: bool,
    },
    /// Several of the `sent` writes were rejected.
    Rejections {
        sent: Requests,
        rejected: usize,
    },
    Deduplicated(Requests),
    Reordered(Requests),
    LateWrites(Requests),
    /// The writes of one client never arrived, possibly after its `step_down`.
    Missing {
        writes: Omission,
        has_written: bool,
        step_down: Option<StepDown>,
    },
    Hindered(Hindrance),

    /// These clients believed at the same time that they held the lock.
    Overlap(Vec<ProcessId>),
    ForeignRelease {
        by: ProcessId,
        holder: ProcessId,
    },
    StartedOver(ProcessId),
    /// This client wrote without the lock, and did no harm.
    Unlocked(ProcessId),
    /// Every write that arrived was accepted in time. `is_complete` means that all arrived.
    Landed {
        writes: Requests,
        are_deposits: bool,
        is_complete: bool,
    },
    /// `count` different effects happened once, and the writes that are missing would repeat them.
    DoneOnce {
        first: String,
        count: usize,
    },
    NothingWritten,
    /// This client stopped early.
    Interrupted {
        client: ProcessId,
        stop: Stop,
    },
    /// No program has a write, and these clients held the lock.
    Held(Vec<ProcessId>),

    /// A Raft replica served a read that was not stale.
    Answered {
        replica: ProcessId,
        value: String,
    },
    Unanswered,
    /// The writes of a Raft group's leaders arrived in the order of their terms.
    InTermOrder,
    NoReads,
}

/// The part of a client's missing writes that does not depend on their timing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Omission {
    pub(super) client: ProcessId,
    pub(super) numbers: Vec<u16>,
    /// `None` if they were sent and lost.
    pub(super) stop: Option<Stop>,
}

/// Some rows of the table, and what all of them have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Requests {
    pub(super) count: usize,
    pub(super) sender: Option<ProcessId>,
    pub(super) resource: Option<ProcessId>,
    pub(super) are_late: bool,
    pub(super) are_duplicates: bool,
    pub(super) has_reads: bool,
}

impl Requests {
    pub(super) fn new(rows: &[&Row]) -> Self {
        Self {
            count: rows.len(),
            sender: only(rows.iter().map(|row| row.sender())),
            resource: only(rows.iter().map(|row| row.resource)),
            are_late: rows.iter().all(|row| row.is_late()),
            are_duplicates: rows.iter().all(|row| row.is_duplicate),
            has_reads: rows.iter().any(|row| row.is_read()),
        }
    }
}
