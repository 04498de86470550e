//! Panels that describe a run.

mod button;
mod code;
mod events;
mod findings;
mod icon;
mod notice;
mod state;
mod verdict;

pub(crate) use button::{click, icon_button, on_toggle, show_record};
pub(crate) use code::code_cards;
pub(crate) use events::{EventTableProps, event_table};
pub(crate) use findings::findings;
pub(crate) use icon::{Icon, icon, logo, verdict_glyph};
pub(crate) use notice::notice_bar;
pub(crate) use state::{StateCardProps, state_card};
pub(crate) use verdict::{CausalChainProps, causal_chain, headline, verdict};
