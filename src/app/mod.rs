//! The page's state, without a browser: the scenario on display, its edits, undo and playback.
//!
//! [`App`] changes only by [`Command`]s, so links, tests and fingers all do the same things. An
//! [`Edit`] changes the scenario; everything else is computed from that ([`Run`]) and never stored.

mod additions;
mod causal_links;
mod check;
mod checklist;
pub(crate) mod code;
mod command;
mod compare;
pub(crate) mod describe;
mod design;
mod document;
mod draft;
pub(crate) mod edit;
mod event;
pub(crate) mod form;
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
mod route;
mod run;
#[cfg(test)]
mod run_tests;
mod selection;
pub(crate) mod snippet;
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

pub(crate) use additions::additions;
pub(crate) use causal_links::CausalLinks;
pub(crate) use checklist::Advice;
pub(crate) use command::{Command, Direction};
pub(crate) use compare::{Compared, differing};
pub(crate) use design::{MapAxes, MapSpot, SafetyMap, pause_limit};
pub(crate) use draft::{Draft, Navigation};
pub(crate) use edit::{Edit, FaultEdit, MessageEdit, Path, PauseEdit, PauseRef, ValueEdit};
pub(crate) use event::EventKind;
pub(crate) use group::{
    PERCENT, after_checks, cost_of_reading, meaning, move_transfer, remove_transfer, set_speed,
    ways_to_read, with_election_timeout,
};
pub(crate) use lesson::{LESSONS, LessonCommand, OpenLesson, TaskState, marked};
pub(crate) use lesson_field::{FieldValue, TaskField};
pub(crate) use panels::{Card, Compare, Detail, Embed, Filter, PanelState, Refusal};
pub(crate) use playback::{Playback, Speed};
pub(crate) use route::{Address, Theme};
pub use route::{Settings, Ui};
pub(crate) use run::{Run, Shown};
pub(crate) use selection::{
    Selection, edit_of, editable_processes, item_span, process_name, process_to_disturb,
};
pub(crate) use source::{Problem, Source as SourceText};
pub(crate) use state::App;
pub(crate) use status::announcement;
pub(crate) use systems::Replay;
pub(crate) use version::{Version, gallery_titles};

/// The page with a scenario of the gallery.
#[cfg(test)]
pub(crate) fn page(scenario: &str) -> App {
    App::new(&Address { scenario: Some(scenario.to_owned()), ..Address::default() })
}
