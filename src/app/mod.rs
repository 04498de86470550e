//! The page's state, without a browser: the scenario on display, its edits, undo and playback.
//!
//! [`App`] changes only by [`Command`]s, so links, tests and fingers all do the same things. An
//! [`Edit`] changes the scenario; everything else is computed from that ([`Run`]) and never stored.

mod additions;
mod address;
mod causal_links;
mod check;
mod checklist;
pub mod code;
mod command;
mod compare;
mod design;
mod document;
mod draft;
pub mod edit;
mod event;
pub mod form;
mod group;
mod history;
mod lesson;
mod lesson_checks;
mod lesson_field;
mod lesson_link;
#[cfg(test)]
mod lesson_tests;
mod link;
mod other_runs;
mod panels;
mod playback;
mod run;
#[cfg(test)]
mod run_tests;
mod selection;
pub mod snippet;
#[cfg(test)]
mod snippet_tests;
mod source;
mod state;
#[cfg(test)]
mod state_tests;
mod status;
mod systems;
mod version;
mod viewport;
pub mod words;

pub use additions::*;
pub use address::*;
pub use causal_links::*;
pub use checklist::Advice;
pub use command::*;
pub use compare::*;
pub use design::{MapAxes, MapSpot, SafetyMap, pause_limit};
pub use draft::{Draft, Navigation};
pub use edit::{Edit, FaultEdit, MessageEdit, Path, PauseEdit, PauseRef, ValueEdit};
pub use event::*;
pub use group::*;
pub use history::*;
pub use lesson::*;
pub use lesson_field::*;
pub use other_runs::*;
pub use panels::*;
pub use playback::*;
pub use run::*;
pub use selection::*;
pub use source::{Problem, Source as SourceText};
pub use state::*;
pub use status::*;
pub use systems::Replay;
pub use version::{Source, Version, gallery_titles};

/// The page with a scenario of the gallery.
#[cfg(test)]
pub(crate) fn page(scenario: &str) -> App {
    App::new(&Address { scenario: Some(scenario.to_owned()), ..Address::default() })
}
