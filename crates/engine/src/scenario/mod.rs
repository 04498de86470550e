//! The scenario file format: parsing, validation, presets and links.
//!
//! A file becomes a [`Document`] in three passes: parsing the JSON, deserializing it into a
//! [`Scenario`], and validating names and limits.

mod cure;
pub mod defaults;
mod document;
mod duration;
pub(crate) mod error;
mod expect;
mod figure;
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
mod schedule;
mod start_time;
mod timestamp;
pub(crate) mod validate;

pub use cure::Cure;
pub use document::{Document, Variant};
pub use error::{Error, ErrorKind, Errors};
pub use expect::{
    AvailabilityLimits, Bounds, Expectation, ExpectedFindings, ExpectedGrant, ExpectedLeader,
    ExpectedRead, ExpectedWrite, Protection,
};
pub use format::{print, schema};
pub use model::{
    Action, CheckMethod, CheckStep, Client, Clock, ClockStep, Cut, Fault, FaultTime, FenceOn,
    FollowerStart, Group, GroupStart, Link, Network, Node, Pause, PauseCause, PauseStart, Resource,
    Scenario, ServedBy, Service, Source, Step, Transfer, Write,
};
pub use names::ProcessName;
pub use names::default_nodes;
pub use patch::{PatchOp, PatchStep};
pub use preset::{CodeBlock, Library, Preset};
pub use timestamp::Timestamp;

// The values of keys whose types the simulator defines.
pub use crate::{
    model::client::{Condition, Else, TokenChoice, WriteElse},
    model::resource::{Check, Checks, ResourceKind},
    model::service::System,
    sim::kernel::Thread,
    sim::protocol::{ReadMode, SafetyRule, Ttl},
    sim::setting::SettingValue,
};

/// A client's `lease` settings, and the values of those that are keywords.
pub mod lease {
    pub use crate::sim::protocol::{
        AfterLoss, AfterRestart, AutoRelease, ClockKind, CountedFrom, InFlight, LeaseOverrides,
        LocalCheck, LossDetection, OnDeniedRenewal, OnDoubt, OnLoss, OnReentry, OnRejection,
        OnUnansweredAcquire, ReleaseChecks, RenewalMode, RenewedBy, RenewsUntil, TakeoverTtl,
        Transport, UnknownAcquire, WaitsFor,
    };
}

// For the page and the command line tool.
pub use {
    crate::codec::{closest, describe_value, quoted, quoted_array, quoted_in_full},
    crate::sim::setting::Keyword,
    duration::spaced_duration as parse_duration,
    figure::{FigureOptions, PictureTheme},
    lesson::{
        AnswerStyle, Changes, Claim, Control, Goal, Lesson, LessonStep, Mark, Paragraph, Recap,
        Span, SwitchOption, Task, TaskAnswer, ValueRange, ViewMode,
    },
    names::message_client,
    preset::{PresetCase, PresetRemedy, PresetRule, PresetSetting, Template},
    program::{step_count, step_names, step_path},
    start_time::FirstClient,
    validate::{MAX_FAULTS, MAX_STEPS, SettingsError, settings_error},
};

pub use names::{Names, SERVICE};
pub use validate::MAX_RATE_PPM;
