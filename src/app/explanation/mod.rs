//! The data that explains a run: its event table, and the causal links between its records.

pub(super) mod causal_links;
pub(crate) mod event;
