//! The scenario format: the document, its validation, its gallery, and how it is run.
//!
//! A file becomes a [`Document`] in three passes: [`json`] reads the text, [`read`] walks the
//! JSON once into a [`Scenario`], [`rules`] judges that. [`compile`] turns names into numbers and
//! fills in defaults, which gives a [`Plan`].

mod began;
mod compile;
mod coordinator;
mod document;
mod error;
mod format;
mod gallery;
pub mod json;
mod json_patch;
mod keys;
mod lesson;
pub mod link;
mod model;
mod names;
mod outcome;
mod patch;
mod plan;
mod program;
mod quantity;
mod read;
mod rules;
mod run;
mod simulate;
mod sweep;

pub use crate::setting::Word;
pub use began::{Began, since_beginning, time_of_day as parse_time_of_day};
pub use compile::defaults::lease as lease_settings;
pub use compile::{Compiled, compile, service_fault, unmatched_faults};
pub use coordinator::Coordinator;
pub use document::{Document, MAX_VARIANTS, Variant};
pub use error::{Error, Errors};
pub use gallery::{DEFAULT_SCENARIO, Entry, gallery, gallery_entry, picture_name};
pub use keys::{ACTIONS, FAULTS, OBJECTS};
pub use lesson::*;
pub use model::*;
pub use outcome::{expectation, write_outcome};
pub use patch::MAX_OPERATIONS;
pub use plan::*;
pub use program::{step_names, step_place};
pub use quantity::duration as parse_duration;
pub use read::{closest, print};
pub use rules::{
    MAX_CLIENTS, MAX_FAULTS, MAX_PAUSES, MAX_RATE_PPM, MAX_RESOURCES, MAX_STEPS, MAX_TEXT,
    MAX_TOKEN, objection,
};
pub use run::Run;
pub use simulate::*;
pub use sweep::{Axis, Sweep, SweptRun};

use read::quoted;
