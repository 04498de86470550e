//! Parses, validates, compiles and runs scenarios.
//!
//! A file becomes a [`Document`] in three passes: parsing the JSON, deserializing it into a
//! [`Scenario`], and validating names and limits. [`compile()`] then resolves names and fills in
//! defaults, which gives a [`Plan`].

mod compile;
mod coordinator;
mod document;
mod duration;
mod ending;
mod error;
mod format;
mod gallery;
pub mod json;
mod kind;
mod lesson;
pub mod link;
mod model;
mod names;
mod outcome;
mod patch;
mod plan;
mod preset;
mod program;
mod run;
mod simulate;
mod start_time;
mod timestamp;
mod upgrade;
mod validate;

pub use crate::codec::closest;
pub use crate::sim::setting::Keyword;
pub(crate) use compile::defaults::{HEARTBEAT, lease as lease_settings};
pub(crate) use compile::service_fault;
pub use compile::{Compiled, compile, unmatched_faults};
pub use coordinator::Coordinator;
pub use document::{Document, Variant};
pub use duration::duration as parse_duration;
pub use error::{Error, ErrorKind, Errors};
pub use format::{print, schema};
pub use gallery::{
    DEFAULT_SCENARIO, Entry, LESSONS, course, course_lesson, gallery, gallery_entry, picture_name,
};
pub use lesson::{
    Answer, AnswerStyle, Changes, Claim, Control, Goal, Lesson, LessonStep, Mark, Paragraph, Recap,
    Span, SwitchOption, Task, ValueRange, ViewMode,
};
pub use model::{
    Action, CheckMethod, CheckStep, Client, Clock, ClockStep, Cut, Fault, FenceOn, FollowerStart,
    Group, GroupStart, Link, Network, Node, Pause, PauseCause, PauseStart, Resource, Scenario,
    ServedBy, Service, Source, Step, Transfer, Write,
};
pub(crate) use names::{Names, SERVICE};
pub use names::{ProcessName, message_client};
pub use outcome::write_outcome;
pub use patch::{Op, Operation};
pub use plan::Plan;
pub use preset::{Library, Preset, PresetCase, PresetRemedy, PresetRule, PresetSetting};
pub use program::{step_names, step_path};
pub use run::Run;
pub use simulate::{Quiescence, Simulator, simulate};
pub use timestamp::Timestamp;
pub(crate) use validate::MAX_RATE_PPM;
pub use validate::{MAX_FAULTS, MAX_STEPS, settings_error};

use crate::codec::quoted;
