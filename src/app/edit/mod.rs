//! Edits of a scenario. Each is one undo step.
//!
//! Edits have absolute values ("starts at 3 s"), not differences. So the page can apply only the
//! newest edit of a drag to the scenario with which the drag began.

mod fault;
mod fencing;
mod message;
mod pause;
mod rename;
mod step;
mod system;
mod value;

pub(crate) use fault::{FaultEdit, fault_time};
pub(crate) use message::{MessageEdit, faults};
pub(crate) use pause::{MIN_PAUSE, PauseEdit, PauseRef, new_pause};
pub(crate) use step::{WorkBefore, work_before};
pub(crate) use system::hands_out_tokens;
pub(crate) use value::{Path, ValueEdit};

use crate::app::group::group_said;
use crate::app::{describe, process_name};
use leaseline::id::StepNo;
use leaseline::lease::System;
use leaseline::protocol::{MessageName, Ttl};
use leaseline::resource::Check;
use leaseline::scenario::{Pause, Scenario};
use leaseline::time::Duration;
use std::rc::Rc;

/// One edit of a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Edit {
    /// Changes a pause.
    Pause(PauseRef, PauseEdit),
    /// Adds a pause to a client or to a node.
    AddPause {
        /// The number of its process in a run: clients come first, then nodes.
        client: usize,
        /// The new pause.
        pause: Pause,
    },
    /// Removes a pause.
    RemovePause(PauseRef),
    /// Changes what the network does to a message.
    Message(MessageName, MessageEdit),
    /// Changes when a step of a client begins, by the length of the work before it.
    WorkBefore {
        /// The client's place in the scenario.
        client: usize,
        /// The step, numbered as in the run.
        step: StepNo,
        /// The length of the work or wait before it; for the first step: when the client starts.
        length: Duration,
    },
    /// Changes when a fault happens, by its place in the scenario.
    Fault(usize, FaultEdit),
    /// Removes a fault.
    RemoveFault(usize),
    /// Sets the lock service's TTL.
    Ttl(Ttl),
    /// Sets the lock service's system.
    System(System),
    /// Sets what a resource checks.
    Check {
        /// The resource's place in the scenario.
        resource: usize,
        /// The new check.
        check: Check,
    },
    /// Switches fencing on or off for every resource that can check tokens.
    Fencing(bool),
    /// Changes any key of the format, by its place.
    Value(Path, ValueEdit),
    /// Replaces everything, as a schedule or a remedy that was tried would have it; with what that is.
    Whole(Rc<Scenario>, String),
}

/// Why an edit cannot be made.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub(crate) struct Refused(pub String);

impl Edit {
    /// Makes the edit.
    pub(crate) fn apply(&self, scenario: &mut Scenario) -> Result<(), Refused> {
        match self {
            Self::Pause(at, edit) => edit.apply(at.find(scenario)?),
            Self::AddPause { client, pause } => {
                let pauses = scenario.pauses_mut(*client).ok_or_else(|| gone("process"))?;
                pauses.push(pause.clone());
            }
            Self::RemovePause(at) => {
                at.find(scenario)?;
                scenario.pauses_mut(at.client).map(|pauses| pauses.remove(at.place));
            }
            Self::Message(message, edit) => edit.apply(scenario, *message)?,
            Self::WorkBefore { client, step, length } => {
                step::set_work_before(scenario, *client, *step, *length)?;
            }
            Self::Fault(place, edit) => edit.apply(scenario, *place)?,
            Self::RemoveFault(place) => {
                if *place >= scenario.faults.len() {
                    return Err(gone("fault"));
                }
                scenario.faults.remove(*place);
            }
            Self::Ttl(ttl) => scenario.service.ttl = Some(*ttl),
            Self::System(new) => system::set(scenario, *new),
            Self::Check { resource, check } => {
                let resource =
                    scenario.resources.get_mut(*resource).ok_or_else(|| gone("resource"))?;
                resource.check = Some((*check).into());
            }
            Self::Fencing(on) => fencing::set(scenario, *on),
            Self::Value(path, edit) => edit.apply(path, scenario)?,
            Self::Whole(new, _) => new.as_ref().clone_into(scenario),
        }
        Ok(())
    }

    /// What the edit changed, as a sentence.
    pub(crate) fn describe(&self, scenario: &Scenario) -> String {
        let client = |process| process_name(scenario, process);
        match self {
            Self::Pause(at, edit) => {
                format!(
                    "The pause of {} {}.",
                    client(at.client),
                    describe::pause_edit(edit, scenario.time_format())
                )
            }
            Self::AddPause { client: at, .. } => format!("Added a pause to {}.", client(*at)),
            Self::RemovePause(at) => format!("Removed a pause of {}.", client(at.client)),
            Self::Message(at, edit) => {
                let name = message::name(scenario, *at).unwrap_or_default();
                describe::message_edit(&name, *edit)
            }
            Self::WorkBefore { client: at, step, length } => {
                describe::work_before(client(*at), step.0 + 1, *length)
            }
            Self::Fault(place, _) => match scenario.faults.get(*place).and_then(fault_time) {
                Some((at, Some(length))) => format!(
                    "The fault lasts from {} to {}.",
                    scenario.time_format().instant(at),
                    scenario.time_format().instant(at + length)
                ),
                Some((at, None)) => {
                    format!("The fault begins at {}.", scenario.time_format().instant(at))
                }
                None => String::new(),
            },
            Self::RemoveFault(_) => "Removed a fault.".to_owned(),
            Self::Ttl(Ttl::After(ttl)) => format!("The TTL is {}.", describe::duration(*ttl)),
            Self::Ttl(Ttl::Never) => "The lease never expires.".to_owned(),
            Self::System(system) => format!("The lock service is {}.", system.name),
            Self::Check { resource, check } => {
                let name = scenario.resources.get(*resource).map_or("", |it| it.name.as_str());
                format!("{}: {}.", describe::capitalized(name), describe::check(*check))
            }
            Self::Fencing(true) => "Fencing is on.".to_owned(),
            Self::Fencing(false) => "Fencing is off.".to_owned(),
            Self::Whole(_, what) => format!("{what}."),
            Self::Value(path, ValueEdit::Put(value)) => {
                let value_said = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                let said = || format!("{}: {value_said}.", describe::capitalized(&path.spoken()));
                group_said(scenario, path, value).unwrap_or_else(said)
            }
            Self::Value(path, ValueEdit::Remove) => format!("Removed: {}.", path.spoken()),
            Self::Value(path, ValueEdit::Insert(value)) => group_said(scenario, path, value)
                .unwrap_or_else(|| format!("Added: {}.", path.spoken())),
            Self::Value(path, ValueEdit::SwapWithNext) => {
                format!("Moved down by one: {}.", path.spoken())
            }
        }
    }

    /// Whether this continues the gesture of another edit: both change the same thing.
    pub(crate) fn continues(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Pause(one, _), Self::Pause(other, _)) => one == other,
            (Self::Message(one, _), Self::Message(other, _)) => one == other,
            (
                Self::WorkBefore { client, step, .. },
                Self::WorkBefore { client: other_client, step: other_step, .. },
            ) => (client, step) == (other_client, other_step),
            (Self::Fault(one, _), Self::Fault(other, _)) => one == other,
            (Self::Value(one, _), Self::Value(other, _)) => one == other,
            (Self::Ttl(_), Self::Ttl(_)) | (Self::Whole(..), Self::Whole(..)) => true,
            _ => false,
        }
    }
}

fn gone(what: &str) -> Refused {
    Refused(format!("this {what} is not there any more"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edit_of_something_gone_is_refused_with_a_reason() {
        let edit = Edit::Check { resource: 7, check: Check::None };
        let refused = edit.apply(&mut Scenario::default()).expect_err("nothing there");
        assert_eq!(refused.to_string(), "this resource is not there any more");
    }

    #[test]
    fn screen_readers_hear_names_and_no_paths() {
        let scenario = Scenario::default();
        let first = Path::default().key("faults").item(0);
        let added = Edit::Value(first, ValueEdit::Insert(serde_json::Value::Null));
        assert_eq!(added.describe(&scenario), "Added: faults 1.");
        let reads = Path::default().key("group").key("election_timeout");
        let put = Edit::Value(reads, ValueEdit::Put("2s".into()));
        assert_eq!(put.describe(&scenario), "Election timeout: 2s.");
    }
}
