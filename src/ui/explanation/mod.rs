//! The explanation of a run: its headline and its events.

mod events;
mod verdict;

pub(crate) use events::{EventListProps, event_list};
pub(crate) use verdict::{headline, verdict};
