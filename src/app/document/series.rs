//! Consecutive changes of one control. Going there and back changes nothing.
//!
//! An edit can lose information: another lock service drops settings, and a moved pause is no longer
//! pinned to its step. So no edit has an inverse. Instead, each change of a series is applied to the
//! scenario from before the first, and the control's old value brings back that scenario.
//! The series that it had interrupted then goes on.

use std::rc::Rc;

use leaseline_draw::Shared;
use leaseline_engine::Scenario;
use leaseline_engine::sim::protocol::LeaseOverrides;

use crate::app::edit::{ClientEdit, Contents, Edit, FaultEdit, MessageEdit, ValueEdit};
use crate::app::run::ShownScenario;

/// A key press that moves a handle.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KeyPress {
    /// The key's value in the browser's `KeyboardEvent`, such as `ArrowLeft`.
    pub name: String,
    pub shift: bool,
}

impl KeyPress {
    fn is_opposite_of(&self, other: &Self) -> bool {
        const PAIRS: [[&str; 2]; 5] = [
            ["ArrowLeft", "ArrowRight"],
            ["ArrowDown", "ArrowUp"],
            ["PageDown", "PageUp"],
            [",", "."],
            ["[", "]"],
        ];
        let is_pair = |one: &Self, other: &Self| PAIRS.contains(&[&one.name, &other.name]);
        self.shift == other.shift && (is_pair(self, other) || is_pair(other, self))
    }
}

/// The changes that one control has made since any other did.
#[derive(Clone, Debug)]
pub(super) struct Series {
    /// The scenario before the first change.
    pub origin: Shared<ShownScenario>,
    /// Whether that scenario counted as edited.
    pub was_edited: bool,
    pub latest: Edit,
    /// The key presses that no opposite key has taken back. A key moves a handle to the next round
    /// number, so its way back cannot be computed.
    trail: Vec<Footprint>,
}

#[derive(Clone, Debug)]
struct Footprint {
    key: KeyPress,
    before: Rc<Scenario>,
}

impl Series {
    pub(super) fn new(origin: Shared<ShownScenario>, was_edited: bool, first: Edit) -> Self {
        Self { origin, was_edited, latest: first, trail: Vec::new() }
    }

    /// Returns the scenario to which `key` leads back, if it is the opposite of the last one.
    pub(super) fn step_back(&self, key: &KeyPress) -> Option<&Scenario> {
        let last = self.trail.last()?;
        key.is_opposite_of(&last.key).then_some(&last.before)
    }

    /// Adds a change of the scenario `before`, with the key that made it, if one did.
    pub(super) fn push(&mut self, edit: Edit, key: Option<&KeyPress>, before: &Rc<Scenario>) {
        self.latest = edit;
        match key {
            Some(key) if self.step_back(key).is_some() => drop(self.trail.pop()),
            Some(key) => self.trail.push(Footprint { key: key.clone(), before: before.clone() }),
            None => self.forget_keys(),
        }
    }

    pub(super) fn forget_keys(&mut self) {
        self.trail.clear();
    }

    /// Returns whether `edit` sets the value that its control showed at first. This lists only the
    /// controls for which setting that value would still change the scenario.
    pub(super) fn is_ended_by(&self, edit: &Edit) -> bool {
        let origin = &self.origin;
        let scenario = &origin.scenario;
        match edit {
            // A field shows 0 for a clock offset that the scenario leaves out.
            Edit::Value(path, ValueEdit::Put(value)) if path.label() == "offset" => {
                *value == "0s" && path.get(&serde_json::json!(**scenario)).is_none()
            }
            Edit::Ttl(ttl) => origin.ttl() == *ttl,
            Edit::System(system) => scenario.service.system == *system,
            Edit::Preset(preset) => {
                scenario.service.preset.as_ref().is_some_and(|it| it.preset == *preset)
            }
            Edit::Contents(resource, contents) => Contents::of(scenario, *resource) == *contents,
            Edit::Check { resource, check } => {
                scenario.resources[*resource].checks().contains(check)
            }
            Edit::Client { client, edit: ClientEdit::Lease(key, ValueEdit::Put(text)), .. } => {
                let shown = LeaseOverrides::from(origin.plan().clients[*client].lease).get(key);
                shown.is_some_and(|value| *text == value.to_string())
            }
            Edit::Moment(moment, _) => {
                let mut moved = Scenario::clone(scenario);
                let run = edit.apply(&mut moved).ok().and_then(|()| moved.run().ok());
                moved.start_time == scenario.start_time
                    && run.is_some_and(|run| {
                        moment.time(&moved, &run) == moment.time(scenario, origin.run())
                    })
            }

            // A switch has only one other position.
            Edit::Cure(_)
            | Edit::Keys(..)
            | Edit::Fault(_, FaultEdit::Clean(_))
            | Edit::Message(_, MessageEdit::Lost(_))
            | Edit::Client { edit: ClientEdit::Switch { .. }, .. } => *edit != self.latest,
            Edit::Message(name, MessageEdit::Duplicate(Some(_))) => {
                self.latest == Edit::Message(*name, MessageEdit::Duplicate(None))
            }
            _ => false,
        }
    }
}
