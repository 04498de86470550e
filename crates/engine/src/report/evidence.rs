//! The reasons in a run's report, as values that carry their evidence.
//!
//! The analysis finds them and puts them into words afterward.
//! `leaseline_verify::reasons` tests each kind against the trace or a rerun.

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::time::Duration;
use crate::trace::WriteStep;
use crate::verdict::FindingId;

/// The most important difference between a run and its rerun without one fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::VariantNames)]
pub enum Consequence {
    /// Only the run with the fault does harm.
    CausedHarm(FindingId),
    /// Only the rerun does harm.
    PreventedHarm(FindingId),
    /// Both runs do harm, but they differ in its kind or in the status of a write.
    OtherHarm,
    /// A write's status is `actual` in the run and `otherwise` in the rerun.
    Write {
        /// The write.
        write: WriteStep,
        /// Its status in the run.
        actual: WriteStatus,
        /// Its status in the rerun.
        otherwise: WriteStatus,
    },
    /// Only the run with the fault is held up, by this finding.
    Hindrance(FindingId),
    /// A write is accepted more often in the run (`is_caused`) or in the rerun.
    Repeat {
        /// The write.
        write: WriteStep,
        /// Whether the run with the fault has the repeat.
        is_caused: bool,
    },
    /// The writes have the same outcomes, but this one first arrives later or sooner.
    Timing {
        /// The write.
        write: WriteStep,
        /// The difference in time.
        by: Duration,
        /// Whether the fault makes it later.
        is_later: bool,
    },
    /// The writes are the same, but only the run with the fault makes progress.
    PreventedHindrance,
    /// The writes and the verdict are the same, but only the run with the fault has an overlap.
    CausedOverlap,
    /// The verdict is the same, and so are the outcome and the first arrival of each write.
    Nothing,
}

/// What became of a write step. If it was delivered several times, the greatest status counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WriteStatus {
    /// No resource handled it.
    Missing,
    /// It was accepted during its lease.
    InTime,
    /// It was skipped for its idempotency key.
    Deduplicated,
    /// It was accepted after its lease, without harm.
    Late,
    /// A check failed.
    Rejected,
    /// It did harm.
    Harmful,
}

/// The evidence for a [`Cause`](super::Cause).
#[derive(Clone, Debug, PartialEq, Eq, strum::VariantNames)]
pub enum Proof {
    /// The problem is gone without the fault. If that is a fault of a client or the network, the
    /// problem also occurs with no other.
    Fault,
    /// The fault began the state that fills most of a wait, extended the unused lease, or is the
    /// outage behind a step-down. It was not rerun.
    Recorded,
    /// The scenario at this index of `Run::repairs` has fewer or shorter findings of this kind,
    /// counting only those about `client` if it is set.
    Setting {
        /// The kind of finding.
        finding: FindingId,
        /// The client that the findings are about.
        client: Option<ProcessId>,
        /// The index of the repaired scenario.
        repair: usize,
    },
    /// The trace shows a flaw in the program that made this `write`.
    Flaw {
        /// The flaw.
        flaw: Flaw,
        /// The record of the write.
        write: RecordId,
    },
}

/// A flaw in a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::VariantNames)]
pub enum Flaw {
    /// The write was sent under no grant.
    NoLock,
    /// The client had released the grant before it sent the write.
    EarlyRelease,
    /// The client's last read of the resource came before the grant.
    EarlyRead,
    /// Another client's write has the same effect, even without faults.
    SameWork {
        /// The other client.
        rival: ProcessId,
    },
}

/// The difference that one pause or fault makes to a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultImpact {
    /// One or two full sentences: "Without the pause, no update would have been lost."
    pub text: String,
    /// What the rerun showed. `None` if the fault never happened, or the run is too large.
    pub consequence: Option<Consequence>,
}
