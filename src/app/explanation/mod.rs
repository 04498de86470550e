//! What explains a run: its events, their causal links, and the pseudocode.

pub(super) mod causal_links;
pub(crate) mod code;
pub(super) mod event;
