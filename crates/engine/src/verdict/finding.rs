//! The kinds of findings, their severities, and the answers about a run and a design.

// docs/reference/scenario-format.md defines the findings in full.

use crate::sim::setting::keyword_enums;

keyword_enums! {
    /// Whether one run did harm.
    #[derive(Default)]
    pub enum Verdict {
        /// No finding has [`Severity::Harm`]. Clients may still have been kept from working.
        #[default]
        Harmless = "harmless",
        /// Some finding has [`Severity::Harm`].
        Harmful = "harmful",
    }
}

keyword_enums! {
    /// Whether a design can do harm. The first value that applies is the rating.
    pub enum Rating {
        /// Some run does harm, which may be the scenario's own.
        Unprotected = "unprotected",
        /// No harm was found, but some client can never get the lock, or never have a write accepted.
        Blocked = "blocked",
        /// The analysis does not cover some read or write, but no harm was found.
        Unknown = "unknown",
        /// There is nothing to protect: no client writes, or reads from a Raft group.
        NoData = "no-data",
        /// The analysis covers every read and write, so no run within the assumptions does harm.
        Protected = "protected",
    }
}

keyword_enums! {
    /// The kind of a finding.
    #[non_exhaustive]
    pub enum FindingId {
        /// Several clients believed they held the lease at the same time.
        Overlap = "overlap",
        /// A resource accepted a write after a later holder's write.
        StaleWriteAccepted = "stale-write-accepted",
        /// A resource rejected a write after a later holder's operation.
        StaleWriteRejected = "stale-write-rejected",
        /// A resource accepted a write after the writer's lease or term ended.
        LateWriteAccepted = "late-write-accepted",
        /// A client that was denied the lock wrote while another client held it.
        WrittenWithoutLock = "written-without-lock",
        /// A write based on an outdated read overwrote another client's update.
        LostUpdate = "lost-update",
        /// The same side effect happened twice, or the same addition was counted twice.
        DuplicateEffect = "duplicate-effect",
        /// A read missed a confirmed write.
        StaleRead = "stale-read",
        /// A resource accepted what may be the same write twice.
        RepeatedWrite = "repeated-write",
        /// A write was dropped because its idempotency key had been used for another operation.
        KeyCollision = "key-collision",
        /// A client's writes were applied out of order.
        OwnWritesReordered = "own-writes-reordered",
        /// A wait lasted for more than one TTL or two election timeouts.
        Unavailability = "unavailable",
        /// A resource rejected a write by the current holder or leader.
        ValidWriteRejected = "valid-write-rejected",
        /// Every write was rejected, although no pause or fault disturbed the work.
        AllWritesRejected = "all-writes-rejected",
        /// A holder that was gone without releasing kept others waiting.
        OrphanedLock = "orphaned-lock",
        /// A holder with a paused worker kept others waiting.
        StuckHolder = "stuck-holder",
        /// A holder that did not know of its lease, or had sent a release, kept others waiting.
        UnawareHolder = "unaware-holder",
        /// A running holder gave up or lost its lease, although the lock service was reachable
        /// before the lease would have expired.
        NeedlessStepDown = "needless-step-down",
        /// A fault ended a holder's work, and nobody took over in time.
        WorkStopped = "work-stopped",
        /// Only some parts of a job across resources were applied, and nothing can apply the rest.
        HalfDone = "half-done",
        /// A lease lasted more than half a TTL past its expiry while clients waited.
        ExpiredLate = "expired-late",
        /// Clients waited during a lock-delay.
        LockDelay = "lock-delay",
        /// Three or more clients were woken for one lock.
        ThunderingHerd = "thundering-herd",
        /// A replaced holder still believed it held the lease at the end of the run.
        NeverSteppedDown = "never-stepped-down",
        /// A grant's token was not greater than all earlier ones.
        DefectiveToken = "defective-token",
        /// An ended grant became active again.
        LeaseResurrected = "lease-resurrected",
        /// Two Raft leaders would both have acted without a quorum.
        TwoLeaders = "two-leaders",
        /// A Raft group briefly had no leader with a quorum.
        NoLeader = "no-leader",
        /// The run reached the record limit.
        RunTruncated = "run-truncated",
    }
}

keyword_enums! {
    /// The severity of a finding.
    pub enum Severity {
        /// A safety violation, such as corrupted data or a duplicate effect.
        Harm = "harm",
        /// A client could not make progress.
        Hindrance = "hindrance",
        /// Information that does not affect the verdict.
        Remark = "remark",
    }
}

impl FindingId {
    /// Returns the severity of this kind of finding.
    pub const fn severity(self) -> Severity {
        match self {
            Self::StaleWriteAccepted
            | Self::WrittenWithoutLock
            | Self::LostUpdate
            | Self::DuplicateEffect
            | Self::StaleRead
            | Self::HalfDone => Severity::Harm,
            Self::Unavailability
            | Self::ValidWriteRejected
            | Self::AllWritesRejected
            | Self::KeyCollision
            | Self::OrphanedLock
            | Self::StuckHolder
            | Self::UnawareHolder
            | Self::NeedlessStepDown
            | Self::WorkStopped
            | Self::ExpiredLate
            | Self::LockDelay => Severity::Hindrance,
            Self::Overlap
            | Self::StaleWriteRejected
            | Self::LateWriteAccepted
            | Self::RepeatedWrite
            | Self::OwnWritesReordered
            | Self::ThunderingHerd
            | Self::NeverSteppedDown
            | Self::DefectiveToken
            | Self::LeaseResurrected
            | Self::TwoLeaders
            | Self::NoLeader
            | Self::RunTruncated => Severity::Remark,
        }
    }
}

impl Rating {
    /// Returns the display name.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Unprotected => "Unprotected",
            Self::Blocked => "Blocked",
            Self::Unknown => "Unknown",
            Self::NoData => "No data",
            Self::Protected => "Protected",
        }
    }
}
