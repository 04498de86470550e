//! The data that explains a run: its event table, the causal links between its records, and
//! pseudocode.

pub(super) mod causal_links;
pub(crate) mod code;
pub(super) mod event;
