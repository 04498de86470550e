//! Compares the responses of real lock services with those of their models.

mod document;
mod events;
mod recording;
mod standard;

pub use document::document;
pub use events::{EventKind, EventLog};
pub use recording::{
    Arrival, Behavior, Intercept, Observation, Probe, Recording, Replay, Response, Snippet, Time,
};
pub use standard::{EXEMPTIONS, STANDARD_BEHAVIORS};

use leaseline::scenario::Errors;
use leaseline::sim::protocol::{MessageName, Outcome, Payload, RequestKind};
use leaseline::sim::time::Instant;
use leaseline::trace::Role;
use leaseline::{Document, Run};
use serde_json::Value;

use crate::files;

/// The number of seeds with which the model may try to match a library's random delays.
const SEED_COUNT: u64 = 32;

/// Returns the names of the recordings, in alphabetical order.
pub fn recorded_systems() -> Vec<String> {
    let name = |path: &String| Some(path.rsplit_once('/')?.1.strip_suffix(".json")?.to_owned());
    let mut names: Vec<_> =
        files::walk("crates/conformance/answers").iter().filter_map(name).collect();
    names.sort();
    names
}

impl Recording {
    /// Simulates one of the recorded scenarios and returns the model's responses.
    ///
    /// A library's random delays cannot be reproduced, so the result comes from the first seed that
    /// matches the recording. If no seed matches, the scenario's own seed is used.
    ///
    /// # Errors
    ///
    /// Returns the validation errors if the scenario is invalid.
    pub fn simulate(&self, observation: &Observation) -> Result<Vec<Response>, Errors> {
        if self.client.is_none() {
            return model_responses(&observation.scenario);
        }
        let mut scenario = Document::from_value(observation.scenario.clone())?.scenario;
        let first = events::of_run(&scenario.run()?);
        let reseeded = (0..SEED_COUNT).filter_map(|seed| {
            scenario.seed = Some(seed);
            Some(events::of_run(&scenario.run().ok()?))
        });
        let mut runs = [first.clone()].into_iter().chain(reseeded);
        Ok(runs.find(|events| observation.differences(events).is_empty()).unwrap_or(first))
    }
}

/// Simulates a scenario and returns the responses that its clients received.
fn model_responses(scenario: &Value) -> Result<Vec<Response>, Errors> {
    let Run { plan, report, .. } = Document::from_value(scenario.clone())?.scenario.run()?;
    let mut responses = Vec::new();
    let mut votes = Votes::default();
    let mut delivered: Vec<_> = report
        .history
        .messages
        .iter()
        .filter_map(|message| Some((message.arrival?.at, message)))
        .collect();
    delivered.sort_by_key(|(at, _)| *at);
    for (at, message) in delivered {
        if plan.run_info.role(message.to) != Role::Client || !message.name.reply {
            continue;
        }
        let is_vote =
            plan.coordinator.lock().is_some_and(|service| service.system.has_independent_nodes)
                && plan.run_info.role(message.from) == Role::Service;
        let (answer, token) = match message.payload {
            Payload::Vote { .. } | Payload::Denied { .. } if is_vote => {
                let node_count = plan.run_info.node_count;
                let Some(answer) = votes.tally(message.name, message.payload, node_count) else {
                    continue;
                };
                (answer, None)
            }
            Payload::Granted { token, .. } => ("granted", token),
            Payload::Renewed { .. } => ("renewed", None),
            Payload::Released { .. } | Payload::StillHeld { .. } => ("released", None),
            Payload::Denied { .. } => ("refused", None),
            Payload::WriteResponse { outcome: Outcome::Accepted, .. } => ("accepted", None),
            Payload::WriteResponse { .. } => ("rejected", None),
            _ => continue,
        };
        let name = MessageName { reply: false, attempt: 1, ..message.name };
        let to = name.format(plan.run_info.name(message.name.client));
        let at = Arrival::At(Time(at.since(Instant::ZERO)));
        let token = token.map(|token| token.0);
        Response { to, answer: answer.to_owned(), token, at, detail: None }.push_to(&mut responses);
    }
    Ok(responses)
}

/// Tallies the responses of independent nodes, as a Redlock client does.
#[derive(Default)]
struct Votes(Vec<(MessageName, bool)>);

impl Votes {
    /// Adds a vote. Returns the outcome of the request if this vote decides it.
    fn tally(
        &mut self,
        name: MessageName,
        payload: Payload,
        node_count: usize,
    ) -> Option<&'static str> {
        let is_yes = matches!(payload, Payload::Vote { .. });
        self.0.push((name, is_yes));
        let matching_votes = self.0.iter().filter(|vote| **vote == (name, is_yes)).count();
        let majority = node_count / 2 + 1;
        let success = match name.kind {
            RequestKind::Acquire => "granted",
            RequestKind::Renew => "renewed",
            _ => "released",
        };
        match is_yes {
            true => (matching_votes == majority).then_some(success),
            false => (matching_votes == node_count - majority + 1).then_some("refused"),
        }
    }
}

impl Observation {
    /// Returns whether a client was paused and had a write rejected.
    pub fn stops_paused_client(&self) -> bool {
        let clients = self.scenario["clients"].as_array().into_iter().flatten();
        let paused = clients.filter(|client| client["pauses"].is_array());
        paused.filter_map(|client| client["name"].as_str()).any(|name| {
            let writes = format!("{name}.write");
            (self.answers.iter())
                .any(|response| response.to.starts_with(&writes) && response.answer == "rejected")
        })
    }

    /// Describes how `actual` differs from the recorded responses, one sentence per request.
    ///
    /// Tokens are compared by order only. Some systems use a store-wide revision as the token, so
    /// its exact value depends on unrelated writes.
    pub fn differences(&self, actual: &[Response]) -> Vec<String> {
        let recorded = &self.answers;
        let Time(tolerance) = self.within;
        let find =
            |list: &[Response], to: &str| list.iter().find(|response| response.to == to).cloned();
        let agree = |old: &Response, new: &Response| {
            let [min, max] = old.at.bounds();
            let allowed = min.saturating_sub(tolerance)..=max + tolerance;
            old.answer == new.answer
                && token_rank(old, recorded) == token_rank(new, actual)
                && new.at.bounds().iter().all(|at| allowed.contains(at))
        };
        let unexpected = actual.iter().filter(|response| find(recorded, &response.to).is_none());
        let mut differences = Vec::new();
        for Response { to, .. } in recorded.iter().chain(unexpected) {
            let pair = [find(recorded, to), find(actual, to)];
            if !matches!(&pair, [Some(old), Some(new)] if agree(old, new)) {
                let [old, new] = pair
                    .map(|found| found.map_or("nothing".into(), |response| response.to_string()));
                differences.push(format!("{}: {to}: recorded {old}, got {new}", self.id));
            }
        }
        differences
    }
}

/// Counts the responses with a lower token.
fn token_rank(response: &Response, all: &[Response]) -> Option<usize> {
    let token = response.token?;
    Some(all.iter().filter_map(|other| other.token).filter(|other| *other < token).count())
}

/// Lists the differences between the models and the recordings, except those that are declared as
/// not modeled.
pub fn model_differences() -> Vec<String> {
    let mut all = Vec::new();
    for system in recorded_systems() {
        let recording = Recording::load(&system);
        for observation in &recording.behaviors {
            let id = &observation.id;
            let simulated = recording.simulate(observation);
            let differences = match simulated.map(|model| observation.differences(&model)) {
                Err(errors) => vec![format!("{id}: {errors}")],
                Ok(differences) if observation.not_modeled.is_none() => differences,
                Ok(differences) if differences.is_empty() => {
                    vec![format!("{id}: marked as not modeled, but the model agrees")]
                }
                Ok(_) => Vec::new(),
            };
            all.extend(differences.iter().map(|difference| format!("{system}/{difference}")));
        }
    }
    all
}
