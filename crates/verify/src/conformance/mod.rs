//! Compares the responses of real lock services with those of their models.

mod document;
mod recording;

pub use document::document;
pub use recording::{Answer, Arrival, Behavior, Observation, Probe, Recording, Snippet, Time};

use leaseline::protocol::{MessageName, Outcome, Payload, RequestKind};
use leaseline::scenario::Errors;
use leaseline::time::Instant;
use leaseline::trace::Role;
use leaseline::{Document, Run};
use serde_json::Value;

/// The systems that have a recording, in the order of the document.
pub const RECORDED: [&str; 7] =
    ["etcd", "zookeeper", "consul", "redis", "redlock", "database", "advisory-lock"];

/// Simulates a scenario and returns the responses that its clients received.
pub fn model_answers(scenario: &Value) -> Result<Vec<Answer>, Errors> {
    let Run { plan, report, .. } = Document::from_value(scenario.clone())?.scenario.run()?;
    let mut answers = Vec::new();
    let mut votes = Votes::default();
    let mut delivered: Vec<_> =
        report.history.messages.iter().filter_map(|sent| Some((sent.arrival?.at, sent))).collect();
    delivered.sort_by_key(|(at, _)| *at);
    for (at, message) in delivered {
        if plan.run_info.role(message.to) != Role::Client || !message.name.reply {
            continue;
        }
        let is_vote = plan.coordinator.lock().is_some_and(|service| service.system.asks_all_nodes)
            && plan.run_info.role(message.from) == Role::Service;
        let (answer, token) = match message.payload {
            Payload::Yes { .. } | Payload::Refused { .. } if is_vote => {
                let n_nodes = plan.run_info.n_nodes;
                let Some(answer) = votes.count(message.name, message.payload, n_nodes) else {
                    continue;
                };
                (answer, None)
            }
            Payload::Granted { token, .. } => ("granted", token),
            Payload::Renewed { .. } => ("renewed", None),
            Payload::Released { .. } | Payload::StillHeld { .. } => ("released", None),
            Payload::Refused { .. } => ("refused", None),
            Payload::WriteAnswer { outcome: Outcome::Accepted, .. } => ("accepted", None),
            Payload::WriteAnswer { .. } => ("rejected", None),
            _ => continue,
        };
        let name = MessageName { reply: false, attempt: 1, ..message.name };
        let to = name.text(plan.run_info.name(message.name.client));
        let at = Arrival::At(Time(at.since(Instant::ZERO)));
        let token = token.map(|token| token.0);
        Answer { to, answer: answer.to_owned(), token, at }.push_to(&mut answers);
    }
    Ok(answers)
}

/// Tallies the responses of independent nodes, as a Redlock client does.
#[derive(Default)]
struct Votes(Vec<(MessageName, bool)>);

impl Votes {
    /// Adds a vote. Returns the outcome of the request if this vote decides it.
    fn count(
        &mut self,
        name: MessageName,
        payload: Payload,
        n_nodes: usize,
    ) -> Option<&'static str> {
        let is_yes = matches!(payload, Payload::Yes { .. });
        self.0.push((name, is_yes));
        let n_same = self.0.iter().filter(|vote| **vote == (name, is_yes)).count();
        let majority = n_nodes / 2 + 1;
        let yes = match name.kind {
            RequestKind::Acquire => "granted",
            RequestKind::Renew => "renewed",
            _ => "released",
        };
        match is_yes {
            true => (n_same == majority).then_some(yes),
            false => (n_same == n_nodes - majority + 1).then_some("refused"),
        }
    }
}

impl Observation {
    /// Describes how `actual` differs from the recorded responses, one sentence per request.
    ///
    /// Tokens are compared by order only, because some are revisions of a whole store.
    pub fn differences(&self, actual: &[Answer]) -> Vec<String> {
        let (recorded, Time(tolerance)) = (&self.answers, self.within);
        let find = |list: &[Answer], to: &str| list.iter().find(|answer| answer.to == to).cloned();
        let agree = |old: &Answer, new: &Answer| {
            let [min, max] = old.at.bounds();
            let allowed = min.saturating_sub(tolerance)..=max + tolerance;
            old.answer == new.answer
                && rank(old, recorded) == rank(new, actual)
                && new.at.bounds().iter().all(|at| allowed.contains(at))
        };
        let unexpected = actual.iter().filter(|answer| find(recorded, &answer.to).is_none());
        let mut differences = Vec::new();
        for Answer { to, .. } in recorded.iter().chain(unexpected) {
            let pair = [find(recorded, to), find(actual, to)];
            if !matches!(&pair, [Some(old), Some(new)] if agree(old, new)) {
                let [old, new] =
                    pair.map(|found| found.map_or("nothing".into(), |a| a.to_string()));
                differences.push(format!("{}: {to}: recorded {old}, got {new}", self.id));
            }
        }
        differences
    }
}

/// Counts the responses with a lower token.
fn rank(answer: &Answer, all: &[Answer]) -> Option<usize> {
    let token = answer.token?;
    Some(all.iter().filter_map(|other| other.token).filter(|other| *other < token).count())
}

/// Lists every difference between the models and the recordings.
pub fn model_differences() -> Vec<String> {
    let mut all = Vec::new();
    for system in RECORDED {
        for observed in Recording::load(system).behaviors {
            let differences = match model_answers(&observed.scenario) {
                Ok(answers) => observed.differences(&answers),
                Err(errors) => vec![format!("{}: {errors}", observed.id)],
            };
            all.extend(differences.iter().map(|difference| format!("{system}/{difference}")));
        }
    }
    all
}
