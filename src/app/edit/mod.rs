//! Edits to a scenario. Each is one undo step.
//!
//! Edits hold absolute values ("starts at 3 s") instead of deltas, so a drag only has to apply its
//! latest edit to the committed scenario.

mod client;
pub(crate) mod cure;
pub(crate) mod experiment;
mod fault;
pub(crate) mod group;
mod insertion;
mod message;
mod moment;
mod operation;
mod pause;
pub(crate) mod program;
mod rename;
mod resource;
pub(crate) mod schema;
pub(crate) mod selection;
mod slider;
mod step;
pub(super) mod system;
pub(crate) mod tab;
pub(crate) mod tool;
mod value;

pub(crate) use fault::FaultEdit;
pub(crate) use insertion::Insertion;
pub(crate) use message::{MessageEdit, is_same_message, message_fault_indexes, message_faults};
pub(crate) use moment::{Moment, Period, TypedTime};
pub(crate) use operation::{PAUSE_CLEARANCE, outside_pauses, stopped_ranges};
pub(crate) use pause::{MIN_PAUSE, PauseEdit, PauseRef};
pub(crate) use resource::Contents;
pub(crate) use step::{ClientEdit, NewStep, StepEdit};
pub(crate) use system::{issues_tokens, without_switches};
pub(crate) use value::{Path, ValueEdit};

use crate::app::describe;
use crate::app::edit::group::describe_group_edit;
use crate::app::edit::tab::process_name;
use leaseline_draw::view::interaction::control::Slider;
use leaseline_engine::model::resource::Check;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::{Cure, Errors, Fault, FaultTime, PauseStart, Preset, Scenario};
use leaseline_engine::sim::id::StepId;
use leaseline_engine::sim::protocol::{MessageName, Ttl};
use leaseline_engine::sim::time::Instant;
use std::mem::discriminant;
use std::rc::Rc;

/// A change to a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Edit {
    /// Changes a pause.
    Pause(PauseRef, PauseEdit),
    /// Moves a pause to another client or replica.
    MovePause {
        /// The pause.
        pause: PauseRef,
        /// The index of the process that gets it.
        to: usize,
        /// Its new start.
        start: PauseStart,
    },
    /// Adds a pause, a fault, a read or a write.
    Insert(Insertion),
    /// Adds a client that works like the others.
    AddClient,
    /// Removes the client at an index.
    RemoveClient(usize),
    /// Moves a client's step as close to an instant as it can get.
    MoveStep {
        /// The client's index.
        client: usize,
        /// The step's index in the client's program, with loops unrolled.
        step: StepId,
        /// The instant.
        to: Instant,
    },
    /// Removes a step from a client's program.
    RemoveStep {
        /// The client's index.
        client: usize,
        /// The step's index in the client's program, with loops unrolled.
        step: StepId,
    },
    /// Changes a client's program or lease settings.
    Client {
        /// The client's index.
        client: usize,
        /// The other clients that get the same change. Their programs have the same shape.
        peers: Vec<usize>,
        /// The change.
        edit: ClientEdit,
    },
    /// Removes a pause.
    RemovePause(PauseRef),
    /// Changes the network faults of a message.
    Message(MessageName, MessageEdit),
    /// Changes the fault at an index.
    Fault(usize, FaultEdit),
    /// Sets the time of an event.
    Moment(Moment, TypedTime),
    /// Removes a fault.
    RemoveFault(usize),
    /// Sets the lock service's TTL.
    Ttl(Ttl),
    /// Switches to another lock service.
    System(System),
    /// Switches to a client library with its default settings.
    Preset(&'static Preset),
    /// Sets what the resource at an index holds, and converts the writes to it.
    Contents(usize, Contents),
    /// Sets whether the resource at an index checks idempotency keys, besides any other check.
    Keys(usize, bool),
    /// Puts a harmful schedule on the timeline. The string tells the user what that changed.
    Attack(Rc<Scenario>, String),
    /// Sets what a resource checks, besides any idempotency keys.
    Check {
        /// The resource's index.
        resource: usize,
        /// The new check.
        check: Check,
    },
    /// Switches the design's cure on or off.
    Cure(bool),
    /// Changes the value at a path in the scenario's JSON.
    Value(Path, ValueEdit),
    /// Sets the values that sliders are bound to.
    Sliders(Vec<Slider>),
    /// Replaces the whole scenario, for example to apply a remedy. The string describes the change,
    /// without a final period.
    Replace(Rc<Scenario>, String),
}

/// The error returned when an edit cannot be applied.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub(crate) struct EditError(pub String);

impl From<Errors> for EditError {
    fn from(errors: Errors) -> Self {
        // The user made one change, so the first error is enough.
        let first = errors.0.first();
        Self(first.map(|error| describe::problem(&error.path, &error.message)).unwrap_or_default())
    }
}

impl Edit {
    /// Returns the edit that ends the run at `until`, or else when nothing is left to do.
    pub(crate) fn set_until(until: Option<Instant>) -> Self {
        let change = until.map_or(ValueEdit::Remove, |at| ValueEdit::Put(at.to_string().into()));
        Self::Value(Path::default().key("until"), change)
    }

    /// Applies the edit. Fails if its target is missing or its value is invalid.
    pub(crate) fn apply(&self, scenario: &mut Scenario) -> Result<(), EditError> {
        match self {
            Self::Pause(target, edit) => edit.apply(target.get_mut(scenario)?),
            Self::MovePause { pause, to, start } => pause.move_to(scenario, *to, start.clone())?,
            Self::Insert(insertion) => insertion.apply(scenario)?,
            Self::AddClient => client::add(scenario),
            Self::RemoveClient(index) => client::remove(scenario, *index)?,
            Self::MoveStep { client, step, to } => {
                operation::move_step(scenario, *client, *step, *to)?
            }
            Self::RemoveStep { client, step } => program::remove(scenario, *client, *step)?,
            Self::Client { client, peers, edit } => edit.apply(scenario, *client, peers)?,
            Self::Contents(resource, contents) => contents.apply(scenario, *resource)?,
            Self::Keys(resource, is_on) => cure::set_keys(scenario, *resource, *is_on)?,
            Self::RemovePause(target) => target.remove(scenario)?,
            Self::Message(message, edit) => edit.apply(scenario, *message)?,
            Self::Fault(index, edit) => edit.apply(scenario, *index)?,
            Self::Moment(moment, time) => moment.set(scenario, *time)?,
            Self::RemoveFault(index) => {
                if *index >= scenario.faults.len() {
                    return Err(not_found("fault"));
                }
                scenario.faults.remove(*index);
            }
            Self::Ttl(ttl) => {
                let before = scenario.clone();
                scenario.set_ttl(*ttl);
                // If a preset has its own setting for the TTL, change that setting instead.
                scenario.fold_into_preset(&before);
            }
            Self::Preset(preset) => system::set_preset(scenario, preset),
            Self::System(new) => system::set(scenario, *new),
            Self::Check { resource, check } => cure::set_check(scenario, *resource, *check)?,
            Self::Cure(true) => {
                *scenario =
                    cure::turned_on(scenario).map_err(|refusal| EditError(refusal.reason))?
            }
            Self::Cure(false) => scenario.remove_cure(),
            Self::Value(path, edit) => edit.apply(path, scenario)?,
            Self::Sliders(sliders) => {
                sliders.iter().try_for_each(|slider| slider::apply(slider, scenario))?;
            }
            Self::Replace(new, _) | Self::Attack(new, _) => new.as_ref().clone_into(scenario),
        }
        Ok(())
    }

    /// Describes the edit in one sentence, given the edited scenario.
    pub(crate) fn describe(&self, scenario: &Scenario) -> String {
        let name_of = |process| process_name(scenario, process);
        match self {
            Self::Pause(target, edit) => {
                format!(
                    "{}'s pause {}.",
                    name_of(target.process),
                    pause::describe_pause_edit(edit, scenario.time_format())
                )
            }
            Self::MovePause { pause, to, .. } => {
                format!("Moved {}'s pause to {}.", name_of(pause.process), name_of(*to))
            }
            Self::Insert(insertion) => insertion.describe(scenario),
            Self::AddClient => format!("Added the client {}.", name_of(scenario.clients.len() - 1)),
            Self::RemoveClient(_) => "Removed a client.".to_owned(),
            Self::MoveStep { client, step, to } => {
                let at = scenario.time_format().instant(*to);
                // Moving the first step moves the start of the client.
                match step {
                    StepId(0) => format!("{} starts at {at}.", name_of(*client)),
                    _ => format!("Moved {}'s step toward {at}.", name_of(*client)),
                }
            }
            Self::Client { client, edit, .. } => {
                format!("{} {}.", edit.description(), name_of(*client))
            }
            Self::Contents(_, contents) => format!("The resource holds {}.", contents.label()),
            Self::Keys(_, true) => "Idempotency keys are checked.".to_owned(),
            Self::Keys(_, false) => "Idempotency keys are not checked.".to_owned(),
            Self::Attack(..) => "Attacked the design.".to_owned(),
            Self::RemoveStep { client, .. } => format!("Removed a step from {}.", name_of(*client)),
            Self::RemovePause(target) => {
                format!("Removed a pause from {}.", name_of(target.process))
            }
            Self::Message(target, edit) => message::describe_message_edit(
                &describe::message(name_of(target.client.index()), *target),
                *edit,
            ),
            Self::Fault(_, FaultEdit::Clean(true)) => "The client shuts down cleanly.".to_owned(),
            Self::Fault(_, FaultEdit::Clean(false)) => "The client crashes.".to_owned(),
            Self::Fault(index, _) => describe_fault_time(scenario, *index),
            Self::Moment(moment, time) => moment.describe(scenario, *time),
            Self::RemoveFault(_) => "Removed a fault.".to_owned(),
            Self::Ttl(Ttl::After(ttl)) => format!("The TTL is {}.", describe::duration(*ttl)),
            Self::Ttl(Ttl::Never) => "The lease never expires.".to_owned(),
            Self::Preset(preset) => format!("The preset is {}.", preset.name),
            Self::System(system) => format!("The lock service is {}.", system.name),
            Self::Check { resource, check } => {
                let name =
                    scenario.resources.get(*resource).map_or("", |resource| resource.name.as_str());
                format!("{}: {}.", describe::leading_name(name), check.label())
            }
            Self::Cure(is_on) => {
                let cure = scenario.cure();
                let verb = if cure == Cure::IdempotencyKeys { "are" } else { "is" };
                format!("{} {verb} {}.", cure.title(), if *is_on { "on" } else { "off" })
            }
            Self::Sliders(sliders) => {
                let sentence = |slider: &Slider| format!("{}: {}.", slider.name, slider.text());
                sliders.iter().map(sentence).collect::<Vec<_>>().join(" ")
            }
            Self::Replace(_, description) => format!("{description}."),
            Self::Value(path, edit) => describe_value_edit(scenario, path, edit),
        }
    }

    /// Returns whether the edit sets a value that has a text field.
    pub(crate) const fn can_be_typed(&self) -> bool {
        matches!(
            self,
            Self::Ttl(_)
                | Self::Moment(..)
                | Self::Value(..)
                | Self::Pause(_, PauseEdit::Duration(_))
                | Self::Fault(_, FaultEdit::Duration(_))
                | Self::Message(_, MessageEdit::Delay(_))
                | Self::Client { edit: ClientEdit::Change(..), .. }
        )
    }

    /// Returns `false` if the edit adds, removes or renumbers something, so that a second one like it
    /// builds on it instead of replacing it.
    pub(crate) fn sets_a_value(&self) -> bool {
        match self {
            Self::Value(path, ValueEdit::Remove) => !path.is_list_item(),
            Self::Insert(_)
            | Self::MovePause { .. }
            | Self::MoveStep { .. }
            | Self::Replace(..) => false,
            _ => true,
        }
    }

    /// Returns `true` if both edits come from the same control, so that one replaces the other.
    pub(crate) fn continues(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Pause(one, edit), Self::Pause(other, other_edit)) => {
                one == other && discriminant(edit) == discriminant(other_edit)
            }
            (
                Self::Pause(one, _) | Self::MovePause { pause: one, .. },
                Self::Pause(other, _) | Self::MovePause { pause: other, .. },
            ) => one == other,
            (Self::Message(one, edit), Self::Message(other, other_edit)) => {
                one == other && discriminant(edit) == discriminant(other_edit)
            }
            (Self::Insert(one), Self::Insert(other)) => one.process == other.process,
            (
                Self::MoveStep { client, step, .. },
                Self::MoveStep { client: other_client, step: other_step, .. },
            ) => (client, step) == (other_client, other_step),
            (
                Self::Client { client, edit, .. },
                Self::Client { client: other_client, edit: other, .. },
            ) => client == other_client && edit.continues(other),
            (Self::Fault(one, edit), Self::Fault(other, other_edit)) => {
                one == other && discriminant(edit) == discriminant(other_edit)
            }
            (Self::Moment(one, _), Self::Moment(other, _)) => one == other,
            (Self::Value(one, _), Self::Value(other, _)) => one == other,
            (Self::Sliders(one), Self::Sliders(other)) => {
                let pointers = one.iter().map(|slider| &slider.pointer);
                pointers.eq(other.iter().map(|slider| &slider.pointer))
            }
            (Self::Contents(one, _), Self::Contents(other, _))
            | (Self::Keys(one, _), Self::Keys(other, _))
            | (Self::Check { resource: one, .. }, Self::Check { resource: other, .. }) => {
                one == other
            }
            (Self::System(_), Self::System(_))
            | (Self::Preset(_), Self::Preset(_))
            | (Self::Cure(_), Self::Cure(_))
            | (Self::Ttl(_), Self::Ttl(_))
            | (Self::Replace(..), Self::Replace(..)) => true,
            _ => false,
        }
    }
}

/// Describes an edit by path. Only the settings of a Raft group have sentences of their own.
fn describe_value_edit(scenario: &Scenario, path: &Path, edit: &ValueEdit) -> String {
    if let ValueEdit::Put(value) = edit
        && let Some(sentence) = describe_group_edit(scenario, path, value)
    {
        return sentence;
    }

    let label = path.label();
    match edit {
        ValueEdit::Put(value) => {
            // A string is shown without its quotes.
            let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            format!("{}: {text}.", describe::capitalized(&label))
        }
        ValueEdit::Remove => format!("Removed: {label}."),
    }
}

/// Says when the fault at `index` happens. The result is empty for a fault without a time.
fn describe_fault_time(scenario: &Scenario, index: usize) -> String {
    let Some(FaultTime { start, duration }) = scenario.faults.get(index).and_then(Fault::time)
    else {
        return String::new();
    };
    let time = |at| scenario.time_format().instant(at);
    match duration {
        Some(duration) => {
            format!("The fault lasts from {} to {}.", time(start), time(start + duration))
        }
        None => format!("The fault starts at {}.", time(start)),
    }
}

fn not_found(noun: &str) -> EditError {
    EditError(format!("this {noun} no longer exists"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn editing_a_missing_item_fails() {
        let edit = Edit::Check { resource: 7, check: Check::None };
        let error = edit.apply(&mut Scenario::default()).expect_err("no such resource");
        assert_eq!(error.to_string(), "this resource no longer exists");
    }

    #[test]
    fn descriptions_use_names_instead_of_paths() {
        let scenario = Scenario::default();
        let first = Path::default().key("faults").item(0);
        let removed = Edit::Value(first, ValueEdit::Remove);
        assert_eq!(removed.describe(&scenario), "Removed: faults 1.");
        let timeout = Path::default().key("group").key("election_timeout");
        let put = Edit::Value(timeout, ValueEdit::Put("2s".into()));
        assert_eq!(put.describe(&scenario), "Election timeout: 2s.");
    }
}
