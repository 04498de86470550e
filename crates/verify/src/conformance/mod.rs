//! What clients were answered, by a real lock service and by its model: one list for both, so that
//! they can be compared. For the native tests and the package `conformance`.

mod document;

pub use document::document;

use std::fmt;

use leaseline::lease::System;
use leaseline::protocol::{MessageName, Outcome, Payload, RequestKind};
use leaseline::scenario::{Document, compile, parse_duration, simulate};
use leaseline::time::{Duration, Instant};
use leaseline::trace::Role;
use leaseline::trace::history::History;
use serde_json::Value;

/// Whether there is a model to compare.
pub fn is_modeled(word: &str) -> bool {
    System::ALL.iter().any(|system| system.word == word)
}

/// One answer. Where a client asked again and again, only the last answer counts; of renewals, those
/// that differ from the one before.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The request, as scenarios name it: `A.acquire#1`.
    pub to: String,
    /// "granted", "refused", "renewed", "released", "accepted" or "rejected".
    pub answer: String,
    pub token: Option<u64>,
    /// When it came: the earliest and the latest of all rounds.
    pub at: (Duration, Duration),
}

/// In a few words: "granted 2 at 0.0 to 0.1 s".
impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.answer)?;
        if let Some(token) = self.token {
            write!(f, " {token}")?;
        }
        let (from, to) = (self.at.0.seconds(), self.at.1.seconds());
        let (from, to) = (format!("{from:.1}"), format!("{to:.1}"));
        if from == to { write!(f, " at {to} s") } else { write!(f, " at {from} to {to} s") }
    }
}

impl Answer {
    /// Adds it to a list, in place of what it makes obsolete.
    pub fn push_to(self, list: &mut Vec<Self>) {
        let (client, request) = self.to.split_once('.').unwrap_or_default();
        if request.starts_with("renew") {
            let renewals = format!("{client}.renew");
            let last = list.iter().rfind(|it| it.to.starts_with(&renewals));
            if last.is_some_and(|last| last.answer == self.answer) {
                return;
            }
        }
        list.retain(|it| it.to != self.to);
        list.push(self);
    }

    fn read(json: &Value) -> Option<Self> {
        let time = |value: &Value| parse_duration(value.as_str()?).ok();
        let at = &json["at"];
        let at = match at {
            Value::String(_) => (time(at)?, time(at)?),
            _ => (time(&at["min"])?, time(&at["max"])?),
        };
        let text = |key: &str| json[key].as_str().map(str::to_owned);
        Some(Self { to: text("to")?, answer: text("answer")?, token: json["token"].as_u64(), at })
    }
}

/// The answers of a recorded behavior.
pub fn recorded(behavior: &Value) -> Vec<Answer> {
    let answers = behavior["answers"].as_array().into_iter().flatten();
    answers.map(|it| Answer::read(it).unwrap_or_else(|| panic!("no answer: {it}"))).collect()
}

/// What the model answers to the same steps.
pub fn of_model(scenario: &Value) -> Result<Vec<Answer>, String> {
    let document = Document::parse(&scenario.to_string()).map_err(|errors| errors.to_string())?;
    let plan = compile(&document.scenario).map_err(|errors| errors.to_string())?.plan;
    let trace = simulate(&plan);
    let history = History::new(&plan.run_info, &plan.config(), &trace);
    let mut answers = Vec::new();
    let mut votes = Votes::default();
    let mut heard: Vec<_> =
        history.messages.iter().filter_map(|it| Some((it.arrival?.at, it))).collect();
    heard.sort_by_key(|(at, _)| *at);
    for (at, message) in heard {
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
        let at = at.since(Instant::ZERO);
        let token = token.map(|token| token.0);
        Answer { to, answer: answer.to_owned(), token, at: (at, at) }.push_to(&mut answers);
    }
    Ok(answers)
}

/// What the nodes of a lock service have said that know nothing of each other. The client counts in the
/// same way.
#[derive(Default)]
struct Votes(Vec<(MessageName, bool)>);

impl Votes {
    /// What a request comes to, once that is certain.
    fn count(
        &mut self,
        name: MessageName,
        payload: Payload,
        n_nodes: usize,
    ) -> Option<&'static str> {
        let is_yes = matches!(payload, Payload::Yes { .. });
        self.0.push((name, is_yes));
        let n_same = self.0.iter().filter(|it| **it == (name, is_yes)).count();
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

/// In what answers differ from the recorded ones, one sentence each. Times may differ by `within`.
/// Of tokens, only their order counts: where they are numbers of a whole store, it depends on other
/// things which ones a lock gets.
pub fn differences(recorded: &[Answer], given: &[Answer], within: Duration) -> Vec<String> {
    let find = |list: &[Answer], to: &str| list.iter().find(|it| it.to == to).cloned();
    let requests =
        recorded.iter().chain(given.iter().filter(|it| find(recorded, &it.to).is_none()));
    let mut differences = Vec::new();
    for to in requests.map(|it| &it.to) {
        let (was, is) = (find(recorded, to), find(given, to));
        let same = match (&was, &is) {
            (Some(was), Some(is)) => {
                let (from, until) = (was.at.0.saturating_sub(within), was.at.1 + within);
                was.answer == is.answer
                    && rank(was, recorded) == rank(is, given)
                    && (from..=until).contains(&is.at.0)
                    && is.at.1 <= until
            }
            _ => false,
        };
        if !same {
            let tell = |it: Option<Answer>| it.map_or("no answer".to_owned(), |it| it.to_string());
            differences.push(format!("{to}: recorded is {}, and now {}", tell(was), tell(is)));
        }
    }
    differences
}

/// How many answers have a lower token; none if it has none.
fn rank(answer: &Answer, all: &[Answer]) -> Option<usize> {
    let token = answer.token?;
    Some(all.iter().filter(|it| it.token.is_some_and(|other| other < token)).count())
}

/// Everything in which a system's model differs from its recorded answers.
pub fn differences_of(word: &str, answers: &Value) -> Vec<String> {
    let mut wrong = Vec::new();
    let behaviors = answers["behaviors"].as_array().into_iter().flatten();
    for behavior in behaviors {
        let found = match of_model(&behavior["scenario"]) {
            Ok(model) => differences(&recorded(behavior), &model, within(behavior)),
            Err(errors) => vec![errors],
        };
        let id = behavior["id"].as_str().unwrap_or_default();
        wrong.extend(found.into_iter().map(|found| format!("{word}/{id}: {found}")));
    }
    wrong
}

/// How far the times of a behavior may be from the measured ones.
pub fn within(behavior: &Value) -> Duration {
    let within = behavior["within"].as_str().and_then(|text| parse_duration(text).ok());
    within.expect("a behavior says how exact its times are")
}
