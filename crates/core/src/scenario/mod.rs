//! The scenario file format: parsing, validation, presets and links.
//!
//! A file becomes a [`Document`] in three passes: parsing the JSON, deserializing it into a
//! [`Scenario`], and validating names and limits.

pub(crate) mod defaults;
mod document;
mod duration;
pub(crate) mod error;
mod format;
pub mod json;
mod kind;
mod lesson;
pub mod link;
mod model;
pub(crate) mod names;
mod patch;
mod preset;
pub(crate) mod program;
mod start_time;
mod timestamp;
mod upgrade;
pub(crate) mod validate;

pub use crate::codec::closest;
pub use crate::sim::setting::Keyword;
pub use document::{Document, Variant};
pub use duration::duration as parse_duration;
pub use error::{Error, ErrorKind, Errors};
pub use format::{print, schema};
pub use lesson::{
    AnswerStyle, Changes, Claim, Control, Goal, Lesson, LessonStep, Mark, Paragraph, Recap, Span,
    SwitchOption, Task, TaskAnswer, ValueRange, ViewMode,
};
pub use model::{
    Action, CheckMethod, CheckStep, Client, Clock, ClockStep, Cut, Fault, FenceOn, FollowerStart,
    Group, GroupStart, Link, Network, Node, Pause, PauseCause, PauseStart, Resource, Scenario,
    ServedBy, Service, Source, Step, Transfer, Write,
};
pub(crate) use names::{Names, SERVICE};
pub use names::{ProcessName, message_client};
pub use patch::{PatchOp, PatchStep};
pub use preset::{Library, Preset, PresetCase, PresetRemedy, PresetRule, PresetSetting};
pub use program::{step_names, step_path};
pub use timestamp::Timestamp;
pub(crate) use validate::MAX_RATE_PPM;
pub use validate::{MAX_FAULTS, MAX_STEPS, settings_error};

use crate::codec::quoted;
