//! The contents of the code panel: its tabs, their pseudocode, and what each line did in the run.

#[cfg(test)]
mod evaluation_tests;
mod notes;
mod program;
mod resource;
mod rules;
#[cfg(test)]
mod tests;

pub(crate) use notes::{LineNote, Spot, line_notes};
pub(crate) use program::{Statement, statements};
pub(crate) use resource::{check_label, write_handler};
pub(crate) use rules::{RuleLine, RuleSetting, reaction_label};

use std::mem::discriminant;

use leaseline::scenario::{Scenario, print};
use leaseline::sim::id::ProcessId;
use leaseline::sim::time::Instant;
use leaseline::trace::Role;
use serde_json::Value;

use crate::app::edit::program::outline;
use crate::app::{App, Path, ShownScenario, describe, editable_processes, process_name};

/// A tab of the code panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tab {
    /// A client or a replica. Clients are numbered first.
    Process(usize),
    /// A resource, by index.
    Resource(usize),
    /// The lock service or the Raft group.
    Coordinator,
}

impl Tab {
    /// The first client's tab, which every scenario has.
    pub(crate) const FIRST: Self = Self::Process(0);

    /// Lists a scenario's tabs in order.
    pub(crate) fn all(scenario: &Scenario) -> Vec<Self> {
        let resources = (0..scenario.resources.len()).map(Self::Resource);
        editable_processes(scenario)
            .map(Self::Process)
            .chain(resources)
            .chain([Self::Coordinator])
            .collect()
    }

    /// Returns the tab of a process's lane.
    pub(crate) fn of_lane(shown: &ShownScenario, process: ProcessId) -> Self {
        match shown.plan().run_info.role(process) {
            Role::Resource(resource) => Self::Resource(resource.index()),
            _ if editable_processes(&shown.scenario).contains(&process.index()) => {
                Self::Process(process.index())
            }
            _ => Self::Coordinator,
        }
    }

    /// Returns the process of the tab's lane. A Raft group as a whole has none.
    pub(crate) fn lane(self, shown: &ShownScenario) -> Option<ProcessId> {
        let info = &shown.plan().run_info;
        match self {
            Self::Process(process) => Some(ProcessId(process as u8)),
            Self::Resource(index) => info.resources().nth(index),
            Self::Coordinator => info.group.is_none().then(|| info.service()),
        }
    }

    /// Returns the client's index, if this is the tab of a client.
    pub(crate) fn client(self, scenario: &Scenario) -> Option<usize> {
        match self {
            Self::Process(index) if index < scenario.clients.len() => Some(index),
            _ => None,
        }
    }

    pub(crate) fn has_code(self, scenario: &Scenario) -> bool {
        self.client(scenario).is_some() || matches!(self, Self::Resource(_))
    }

    pub(crate) fn title(self, scenario: &Scenario) -> String {
        match self {
            Self::Process(process) => process_name(scenario, process).to_owned(),
            Self::Resource(index) => describe::leading_name(&scenario.resources[index].name),
            Self::Coordinator if scenario.group.is_some() => "Group".to_owned(),
            Self::Coordinator => "Lock".to_owned(),
        }
    }

    /// Returns the path of the tab's settings in the scenario's JSON.
    pub(crate) fn path(self, scenario: &Scenario) -> Path {
        let root = Path::default();
        match self {
            Self::Process(process) => match process.checked_sub(scenario.clients.len()) {
                None => root.key("clients").item(process),
                Some(replica) => root.key("group").key("replicas").item(replica),
            },
            Self::Resource(index) => root.key("resources").item(index),
            Self::Coordinator if scenario.group.is_some() => root.key("group"),
            Self::Coordinator => root.key("service"),
        }
    }

    /// Lists the keys of this part of the scenario that can be edited only as text.
    pub(crate) fn rare_keys(self, scenario: &Scenario) -> Vec<String> {
        let json = print(scenario);
        let own = self.path(scenario).get(&json).unwrap_or(&Value::Null);
        let mut keys = Vec::new();
        let mut add_except = |object: &Value, editable: &[&str]| {
            let present = object.as_object().into_iter().flat_map(|object| object.keys());
            keys.extend(present.filter(|key| !editable.contains(&key.as_str())).cloned());
        };

        match self {
            Self::Process(_) => {
                add_except(own, &["name", "starts", "clock", "lease", "steps", "pauses"]);
                add_except(&own["clock"], &["rate_ppm", "steps"]);
                add_except(
                    &own["lease"],
                    &[
                        "renew_every",
                        "request_timeout",
                        "on_loss",
                        "safety_margin",
                        "retry_every",
                        "deadline_clock",
                        "in_flight",
                    ],
                );
                for arguments in step_arguments(&own["steps"]) {
                    add_except(
                        arguments,
                        &[
                            "value",
                            "add",
                            "if",
                            "to",
                            "from",
                            "idempotency_key",
                            "how",
                            "else",
                            "times",
                            "steps",
                        ],
                    );
                }
            }
            Self::Resource(_) => {
                add_except(own, &["name", "check", "kind", "initial", "unit", "fence_on"])
            }
            Self::Coordinator => {
                let mut editable = match scenario.group {
                    Some(_) => vec![
                        "replicas",
                        "reads",
                        "election_timeout",
                        "drift_allowance_ppm",
                        "transfers",
                    ],
                    None => vec!["system", "preset", "ttl", "first_token"],
                };
                editable.extend(scenario.service.settings.iter().map(|(key, _)| key));
                add_except(own, &editable);
                let shared = ["network", "seed"].into_iter().filter(|key| json.get(key).is_some());
                keys.extend(shared.map(str::to_owned));
            }
        }
        keys.sort_unstable();
        keys.dedup();
        keys
    }

    /// Returns the warnings about the tab's settings, without their paths.
    pub(crate) fn warnings(self, shown: &ShownScenario) -> Vec<String> {
        let prefix = self.path(&shown.scenario).to_string();
        let texts = shown.run().warnings.iter().filter_map(|warning| {
            Some(describe::problem(warning.path.strip_prefix(&prefix)?, &warning.message))
        });
        texts.collect()
    }
}

/// Returns the arguments of each step in a JSON list, including the steps in loops.
fn step_arguments(steps: &Value) -> Vec<&Value> {
    let steps = steps.as_array().into_iter().flatten().filter_map(Value::as_object);
    let arguments = steps.flat_map(|step| step.values());
    arguments.flat_map(|own| step_arguments(&own["steps"]).into_iter().chain([own])).collect()
}

/// Returns the other clients that have the same rules, and the same kinds of steps in the same order.
pub(crate) fn peers(scenario: &Scenario, client: usize) -> Vec<usize> {
    let shape = |index: usize| -> Vec<_> {
        let steps = outline(&scenario.clients[index].steps).into_iter();
        steps.map(|step| (step.path, discriminant(step.action))).collect()
    };
    let own = shape(client);
    let is_same = |other: usize| {
        shape(other) == own && scenario.clients[other].lease == scenario.clients[client].lease
    };
    (0..scenario.clients.len()).filter(|&other| other != client && is_same(other)).collect()
}

impl App {
    /// Returns the selected tab, if the panel is open. A lesson has no panel.
    pub(crate) fn code_tab(&self) -> Option<Tab> {
        let tab = self.panels.layout.code.filter(|_| self.lesson().is_none())?;
        Some(if Tab::all(self.scenario()).contains(&tab) { tab } else { Tab::FIRST })
    }

    /// Returns whether the panel can edit the scenario. Otherwise it shows only the code.
    pub(crate) fn can_edit_code(&self) -> bool {
        self.settings.edit && self.controls.is_none()
    }

    /// Returns the notes on a client's lines, as far as the playhead has come.
    pub(crate) fn line_notes(&self, client: usize) -> Vec<LineNote> {
        line_notes(self.shown(), client, self.code_time(), self.shows_tokens())
    }

    /// Returns the lines below a client's steps, with notes as far as the playhead has come.
    pub(crate) fn rule_lines(&self, client: usize) -> Vec<RuleLine> {
        rules::rule_lines(self.shown(), client, self.code_time(), self.shows_tokens())
    }

    /// Returns whether the code mentions tokens. Like its drawing, an embed hides unchecked ones.
    pub(crate) fn shows_tokens(&self) -> bool {
        !self.settings.is_embedded() || self.shown().plan().run_info.uses_tokens()
    }

    /// Returns the instant that the panel describes, or `None` for the whole run.
    pub(crate) fn code_time(&self) -> Option<Instant> {
        self.now().or(self.viewport.visible_playhead())
    }

    /// Returns the parts of the drawing that belong to the line under the pointer.
    pub(crate) fn pointed_spots(&self) -> Option<Vec<Spot>> {
        let line = self.viewport.pointed_line?;
        let client = self.code_tab()?.client(self.scenario())?;
        Some(self.line_notes(client).into_iter().nth(line)?.spots)
    }
}
