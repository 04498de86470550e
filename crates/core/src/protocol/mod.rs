//! The words spoken: what clients, the lock service and resources say to each other
//! ([`Payload`]), what each of them notes about itself in the trace ([`Note`]), and how a client may
//! handle its lease ([`LeaseSettings`]).
//!
//! Observers, drawings and sentences read these notes and nothing else.

// Fields and values that speak for themselves have no comment.
#![allow(missing_docs)]

mod lease_settings;
mod note;
mod payload;
mod raft;

pub use lease_settings::*;
pub use note::*;
pub use payload::*;
pub use raft::*;

/// The buffer in which a state machine returns its effects to the kernel.
pub type Effects = Vec<crate::kernel::Effect<Payload, Note>>;
