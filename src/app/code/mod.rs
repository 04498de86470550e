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
pub(crate) use program::{Statement, checks_owner, statements};
pub(crate) use resource::{check_label, write_handler};
pub(crate) use rules::{RuleLine, RuleSetting, reaction_label, rule_lines};

use std::mem::discriminant;

use leaseline_engine::Warning;
use leaseline_engine::scenario::{Scenario, print};
use serde_json::Value;

use crate::app::describe;
use crate::app::edit::program::outline;
use crate::app::edit::tab::Tab;
use crate::app::run::ShownScenario;

impl Tab {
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
                add_except(
                    &own["clock"],
                    if self.client(scenario).is_some() && scenario.group.is_none() {
                        &["rate_ppm", "offset", "steps"]
                    } else {
                        &["rate_ppm", "steps"]
                    },
                );
                // The switches set these values.
                let mut lease = own["lease"].as_object().cloned().unwrap_or_default();
                lease.retain(|key, value| match key.as_str() {
                    "loss_detection" => value != "reply" && value != "deadline",
                    "grace_period" | "stop_delay" => value != "0s",
                    "on_rejection" => value != "loss",
                    _ => true,
                });
                add_except(
                    &lease.into(),
                    &[
                        "renew_every",
                        "request_timeout",
                        "on_loss",
                        "safety_margin",
                        "retry_every",
                        "deadline_clock",
                        "counted_from",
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
                            "every",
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
                // The lock's tab has a field for the network's usual delay.
                let network = if scenario.group.is_some() { "network" } else { "network/links" };
                let is_set = |key: &&str| json.pointer(&format!("/{key}")).is_some();
                keys.extend(
                    [network, "seed"].into_iter().filter(is_set).map(|it| it.replace('/', ".")),
                );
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

/// Words a warning for someone who has not seen the file. The name of its tab replaces its path.
pub(crate) fn warning_text(scenario: &Scenario, warning: &Warning) -> String {
    let own = |tab: Tab| {
        let rest = warning.path.strip_prefix(&tab.path(scenario).to_string())?;
        Some((tab, rest))
    };
    // The path of a Raft group is also the start of its replicas' paths, which come first.
    match Tab::all(scenario).into_iter().find_map(own) {
        Some((tab, rest)) => {
            format!("{} · {}", tab.title(scenario), describe::problem(rest, &warning.message))
        }
        None => describe::problem(&warning.path, &warning.message),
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
