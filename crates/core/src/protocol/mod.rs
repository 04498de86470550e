//! The types that processes share: messages ([`Payload`]), trace events ([`Note`]) and client
//! behavior ([`LeaseSettings`]).
//!
//! Monitors, drawings and explanations learn about a process only from the trace.

mod lease_settings;
mod note;
mod payload;
mod raft;

pub use lease_settings::{
    AfterRestart, ClockKind, CountedFrom, Deadline, InFlight, JudgesBy, LearnsOfLoss, LeaseChoices,
    LeaseSettings, Loss, OnDoubt, OnLoss, Ownership, ReleaseChecks, RenewAs, Renewal, RenewedBy,
    RenewsUntil, Retry, Ttl,
};
pub use note::{BeliefEnd, Decision, ExitCause, GrantEnd, LossSign, Note};
pub use payload::{
    ErrorNames, LockRecord, MessageName, Outcome, Payload, Reason, RecordWrite, Refusal,
    RequestKind, SessionNames, WriteRequest,
};
pub use raft::{
    Command, LogEntry, LogPosition, RaftMessage, RaftNote, ReadMode, ReplicaRole, SafetyRule,
};

/// The buffer in which a state machine returns its effects to the kernel.
pub type Effects = Vec<crate::kernel::Effect<Payload, Note>>;
