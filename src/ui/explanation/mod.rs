//! The explanation of a run: its verdict, causal chain and events.

mod events;
mod verdict;

pub(crate) use events::{EventTableProps, event_table};
pub(crate) use verdict::{CausalChainProps, causal_chain, headline, verdict};
