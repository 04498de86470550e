//! Proposes design changes.
//!
//! [`crate::assessment`] decides which changes to ask for, and which of them to offer.

mod catalog;
mod combine;
mod editor;
mod guard;
mod library;
mod lock;
mod outage;
mod patch;
mod raft;
mod safeguard;
mod undo;

pub(crate) use catalog::{Role, has_role};
pub(crate) use combine::{Planner, Proposal};
pub(crate) use editor::{any_step, is_blind};
pub(crate) use outage::Outage;

pub use safeguard::READ_FIRST_ID;
pub(crate) use safeguard::weakenings;

pub use guard::with_keyed_additions;
pub use patch::patch_between;
