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

pub use additions::additions;
pub use address::{Address, Theme};
pub use address::{Settings, Ui};
pub use causal_links::CausalLinks;
pub use checklist::Advice;
pub use command::{Command, Direction};
pub use compare::{Compared, differing};
pub use design::{MapAxes, MapSpot, SafetyMap, pause_limit};
pub use draft::{Draft, Navigation};
pub use edit::{Edit, FaultEdit, MessageEdit, Path, PauseEdit, PauseRef, ValueEdit};
pub use event::EventKind;
pub use group::{
    PERCENT, after_checks, cost_of_reading, meaning, move_transfer, remove_transfer, set_speed,
    ways_to_read, with_election_timeout,
};
pub use lesson::{LESSONS, LessonCommand, OpenLesson, TaskState, marked};
pub use lesson_field::{FieldValue, TaskField};
pub use panels::{Card, Compare, Detail, Embed, Filter, PanelState, Refusal};
pub use playback::{Playback, Speed};
pub use run::{Run, Shown};
pub use selection::{
    Selection, edit_of, editable_processes, item_span, process_name, process_to_disturb,
};
pub use source::{Problem, Source as SourceText};
pub use state::App;
pub use status::announcement;
pub use systems::Replay;
pub use version::{Version, gallery_titles};

/// The page with a scenario of the gallery.
#[cfg(test)]
pub(crate) fn page(scenario: &str) -> App {
    App::new(&Address { scenario: Some(scenario.to_owned()), ..Address::default() })
}
