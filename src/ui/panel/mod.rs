//! What the page says about a run.

mod button;
mod code;
mod events;
mod findings;
mod icon;
mod notice;
mod state;
mod verdict;

pub use button::{click, icon_button};
pub use code::code_cards;
pub use events::{EventTableProps, event_table};
pub use findings::findings;
pub use icon::{Picture, icon, logo, verdict_glyph};
pub use notice::notice_bar;
pub use state::{StateCardProps, state_card};
pub use verdict::{WhyProps, other_run, outcome, verdict, why};
