//! The browser-independent application state: the open scenario, edits, undo and playback.
//!
//! [`App`] changes only through [`Command`]s, so user input, links and tests share one code path.
//! An [`Edit`] changes the scenario. The [`Run`] is derived from the scenario and never saved.

mod alternative_runs;
mod causal_links;
mod check;
mod checklist;
pub(crate) mod code;
mod command;
mod compare;
pub(crate) mod control;
mod course_progress;
pub(crate) mod describe;
mod design;
mod document;
mod draft;
pub(crate) mod edit;
mod event;
mod examples;
pub(crate) mod form;
mod group;
mod history;
mod lesson;
mod lesson_animation;
mod lesson_attack;
mod lesson_field;
mod lesson_link;
mod lesson_progress;
#[cfg(test)]
mod lesson_tests;
mod link;
mod panels;
mod place;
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
mod standalone;
mod state;
#[cfg(test)]
mod state_tests;
mod status;
mod systems;
mod tool;
mod version;
mod viewport;
mod writes;

pub(crate) use causal_links::CausalLinks;
pub(crate) use checklist::Advice;
pub(crate) use command::{Command, Direction};
pub(crate) use compare::{ComparedRun, differing_writes};
pub(crate) use control::Switch;
pub(crate) use course_progress::CourseProgress;
pub(crate) use design::{DesignForm, Lock, MapAxes, MapPosition, SafetyMap, pause_limit};
pub(crate) use draft::{Draft, Navigation};
pub(crate) use edit::{Edit, FaultEdit, MessageEdit, Path, PauseEdit, PauseRef, ValueEdit};
pub(crate) use event::EventKind;
pub(crate) use examples::Example;
pub(crate) use group::{
    PPM_PER_PERCENT, RateSetting, describe_read_cost, describe_read_mode, lease_check_instants,
    move_transfer, read_mode_runs, remove_transfer, set_rate, set_read_mode, summarize_reads,
    with_election_timeout,
};
pub(crate) use lesson::{LESSONS, LessonCommand, OpenLesson, TaskCommand, marks_in, plain_text};
pub(crate) use lesson_attack::{AttackFrame, FrameOutcome, count_attacks};
pub(crate) use lesson_field::{FieldValue, TaskField};
pub(crate) use lesson_progress::TaskStatus;
pub(crate) use panels::{Card, Compare, Detail, Embed, FieldError, Filter, PanelState};
pub(crate) use place::Place;
pub(crate) use playback::{Playback, Speed};
pub(crate) use route::{Route, Theme};
pub use route::{Settings, Ui};
pub(crate) use run::{Run, ShownScenario};
pub(crate) use selection::{
    Selection, editable_processes, gesture_edit, item_span, process_name, sending_step,
};
pub(crate) use source::{Problem, SourceText};
pub(crate) use standalone::{FileContents, StandaloneFile};
pub(crate) use state::{App, ExerciseCommand};
pub(crate) use status::announcement;
pub(crate) use systems::SystemRun;
pub(crate) use tool::Tool;
pub(crate) use version::{Version, entry_title};
pub(crate) use writes::{WriteEntry, write_entries};

/// Creates an app that shows a gallery scenario.
#[cfg(test)]
pub(crate) fn page(scenario: &str) -> App {
    App::new(&Route { scenario: Some(scenario.to_owned()), ..Route::default() })
}
