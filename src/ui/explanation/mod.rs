//! The explanation of a run: its verdict, causal chain, events and code.

mod code;
mod events;
mod state;
mod verdict;

pub(crate) use code::{CodeCardsProps, code_cards};
pub(crate) use events::{EventTableProps, event_table};
pub(crate) use state::{StateCardProps, state_card};
pub(crate) use verdict::{CausalChainProps, causal_chain, headline, verdict};
