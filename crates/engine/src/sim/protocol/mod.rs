//! The types that processes share: messages ([`Payload`]), trace events ([`Note`]) and client
//! behavior ([`LeaseSettings`]).
//!
//! Monitors, drawings and explanations learn about a process only from the trace.

mod lease_settings;
mod note;
mod payload;
mod raft;

pub use lease_settings::{
    AfterLoss, AfterRestart, AutoRelease, ClockKind, CountedFrom, Deadline, DoubtCountedFrom,
    InFlight, LeaseOverrides, LeaseSettings, LocalCheck, Loss, LossDetection, OnDeniedRenewal,
    OnDoubt, OnLoss, OnReentry, OnRejection, OnUnansweredAcquire, Ownership, ReleaseChecks,
    Renewal, RenewalMode, RenewedBy, RenewsUntil, Retry, TakeoverTtl, Transport, Ttl,
    UnknownAcquire, WaitsFor,
};
pub use note::{
    BeliefEnd, Decision, ExitCause, GrantEnd, LossSignal, Note, RequestError, RoundSkip, SkipCause,
};
pub use payload::{
    DenialReason, ErrorNames, LockRecord, Membership, MessageName, Outcome, Payload, Reason,
    RecordWrite, RequestKind, Serial, SessionNames, WriteRequest,
};
pub use raft::{
    Command, LogEntry, LogPosition, RaftMessage, RaftNote, ReadMode, ReplicaRole, SafetyRule,
};

/// The buffer in which a state machine returns its effects to the kernel.
pub(crate) type Effects = Vec<crate::sim::kernel::Effect<Payload, Note>>;
