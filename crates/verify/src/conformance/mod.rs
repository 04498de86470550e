//! Compares the responses of real lock services with those of their models.
//!
//! A *behavior* is a scenario that tests one rule of a lock service. `./dev conformance` runs it on
//! real servers, and saves what the clients saw as an *observation* in that system's *recording*.
//! This module simulates the same scenario and lists the differences.

mod document;
mod events;
pub mod pauses;
mod recording;
mod standard;
mod templates;

pub use document::document;
pub use events::{EventKind, EventLog};
pub use recording::{
    Arrival, Behavior, Intercept, Observation, Probe, Recording, Replay, Response, Snippet, Time,
};
pub use standard::{EXEMPTIONS, Exemption, STANDARD_BEHAVIORS};
pub use templates::{TemplateCase, TemplateCheck, TemplateResult};

use leaseline_engine::scenario::Errors;
use leaseline_engine::sim::protocol::{MessageName, Outcome, Payload, RequestKind};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::Role;
use leaseline_engine::{Document, Run};
use serde_json::Value;

use crate::files;

/// The number of seeds with which the model may try to match a library's random delays.
const SEED_COUNT: u64 = 32;

/// Returns the names of the recordings, in alphabetical order.
pub fn recorded_systems() -> Vec<String> {
    let name = |path: &String| {
        let (_, file_name) = path.rsplit_once('/')?;
        file_name.strip_suffix(".json").map(str::to_owned)
    };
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
        // Without a client library, the recording has every response of the server.
        if self.client.is_none() {
            return model_responses(&observation.scenario);
        }
        let matches_recording = |events: &[Response]| observation.differences(events).is_empty();

        let mut scenario = Document::from_value(observation.scenario.clone())?.scenario;
        let with_own_seed = events::of_run(&scenario.run()?);
        if matches_recording(&with_own_seed) {
            return Ok(with_own_seed);
        }
        for seed in 0..SEED_COUNT {
            scenario.seed = Some(seed);
            let events = events::of_run(&scenario.run()?);
            if matches_recording(&events) {
                return Ok(events);
            }
        }
        Ok(with_own_seed)
    }
}

/// Simulates a scenario and returns the responses that its clients received.
fn model_responses(scenario: &Value) -> Result<Vec<Response>, Errors> {
    let Run { plan, report, .. } = Document::from_value(scenario.clone())?.scenario.run()?;
    let info = &plan.run_info;
    let needs_client_quorum =
        plan.coordinator.lock().is_some_and(|service| service.system.needs_client_quorum);

    // A message that never arrived has no arrival time, and is skipped below.
    let mut messages: Vec<_> = report.history.messages.iter().collect();
    messages.retain(|message| message.name.reply && info.role(message.to) == Role::Client);
    messages.sort_by_key(|message| message.arrival.map(|arrival| arrival.at));

    let mut responses = Vec::new();
    let mut votes = Votes::default();
    for message in messages {
        let Some(arrival) = message.arrival else { continue };
        let is_vote = needs_client_quorum
            && info.role(message.from) == Role::Service
            && matches!(message.payload, Payload::Vote { .. } | Payload::Denied { .. });
        let answer = if is_vote {
            votes.tally(message.name, message.payload, info.node_count)
        } else {
            answer_in(message.payload)
        };
        let Some(answer) = answer else { continue };
        let token = match message.payload {
            Payload::Granted { token, .. } => token,
            _ => None,
        };

        // A recording names each response after the first attempt of its request.
        let request = MessageName { reply: false, attempt: 1, ..message.name };
        let response = Response {
            to: request.format(info.name(request.client)),
            answer: answer.to_owned(),
            at: Arrival::At(Time(arrival.at.since(Instant::ZERO))),
            token: token.map(|token| token.0),
            detail: None,
        };
        response.push_to(&mut responses);
    }
    Ok(responses)
}

/// Returns the word that a recording has for a response, or `None` if recordings leave it out.
fn answer_in(payload: Payload) -> Option<&'static str> {
    match payload {
        Payload::Granted { .. } => Some("granted"),
        Payload::Renewed { .. } => Some("renewed"),
        Payload::Released { .. } | Payload::StillHeld { .. } => Some("released"),
        Payload::Denied { .. } => Some("refused"),
        Payload::WriteResponse { outcome: Outcome::Accepted, .. } => Some("accepted"),
        Payload::WriteResponse { .. } => Some("rejected"),
        _ => None,
    }
}

/// Tallies the responses of independent nodes, as a Redlock client does.
#[derive(Default)]
struct Votes(Vec<Vote>);

/// One node's response to a request.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Vote {
    response: MessageName,
    is_yes: bool,
}

impl Votes {
    /// Adds a vote. Returns the outcome of the request if this vote decides it.
    fn tally(
        &mut self,
        name: MessageName,
        payload: Payload,
        node_count: usize,
    ) -> Option<&'static str> {
        let vote = Vote { response: name, is_yes: matches!(payload, Payload::Vote { .. }) };
        self.0.push(vote);
        let matching_votes = self.0.iter().filter(|other| **other == vote).count();

        let majority = node_count / 2 + 1;
        let success = match name.kind {
            RequestKind::Acquire => "granted",
            RequestKind::Renew => "renewed",
            _ => "released",
        };
        if vote.is_yes {
            (matching_votes == majority).then_some(success)
        } else {
            // After this many denials, the remaining nodes are no longer a majority.
            (matching_votes == node_count - majority + 1).then_some("refused")
        }
    }
}

impl Observation {
    /// Returns whether a client was paused and had a write rejected.
    pub fn stops_paused_client(&self) -> bool {
        let has_rejected_write = |client: &str| {
            let writes = format!("{client}.write");
            let mut responses = self.answers.iter();
            responses
                .any(|response| response.to.starts_with(&writes) && response.answer == "rejected")
        };
        let clients = self.scenario["clients"].as_array().into_iter().flatten();
        let paused = clients.filter(|client| client["pauses"].is_array());
        paused.filter_map(|client| client["name"].as_str()).any(has_rejected_write)
    }

    /// Describes how `actual` differs from the recorded responses, one sentence per request.
    ///
    /// Tokens are compared by order only. Some systems use a store-wide revision as the token, so
    /// its exact value depends on unrelated writes.
    pub fn differences(&self, actual: &[Response]) -> Vec<String> {
        let recorded = &self.answers;
        let Time(tolerance) = self.within;
        let agree = |old: &Response, new: &Response| {
            let [min, max] = old.at.bounds();
            let allowed = min.saturating_sub(tolerance)..=max + tolerance;
            old.answer == new.answer
                && token_rank(old, recorded) == token_rank(new, actual)
                && new.at.bounds().iter().all(|at| allowed.contains(at))
        };
        let describe = |response: Option<&Response>| {
            response.map_or("nothing".to_owned(), Response::to_string)
        };

        // Go through the recorded requests, and then those that only `actual` has.
        let unexpected = actual.iter().filter(|response| find(recorded, &response.to).is_none());
        let mut differences = Vec::new();
        for Response { to, .. } in recorded.iter().chain(unexpected) {
            let old = find(recorded, to);
            let new = find(actual, to);
            if !old.zip(new).is_some_and(|(old, new)| agree(old, new)) {
                let id = &self.id;
                differences.push(format!(
                    "{id}: {to}: recorded {}, got {}",
                    describe(old),
                    describe(new)
                ));
            }
        }
        differences
    }
}

/// Returns the response to the named request.
fn find<'a>(responses: &'a [Response], request: &str) -> Option<&'a Response> {
    responses.iter().find(|response| response.to == request)
}

/// Counts the responses with a lower token. Returns `None` if `response` has no token.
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
            let differences = undeclared_differences(&recording, observation);
            all.extend(differences.iter().map(|difference| format!("{system}/{difference}")));
        }
    }
    all
}

/// Returns the differences of one behavior. If the behavior is marked as not modeled, differences
/// are expected, and it is their absence that is reported.
fn undeclared_differences(recording: &Recording, observation: &Observation) -> Vec<String> {
    let id = &observation.id;
    let differences = match recording.simulate(observation) {
        Ok(responses) => observation.differences(&responses),
        Err(errors) => return vec![format!("{id}: {errors}")],
    };
    if observation.not_modeled.is_none() {
        differences
    } else if differences.is_empty() {
        vec![format!("{id}: marked as not modeled, but the model agrees")]
    } else {
        Vec::new()
    }
}
