//! What is known about a design, as the page shows it.

use crate::app::edit::PauseRef;
use leaseline::explore::Answer;
use leaseline::scenario::{Document, Scenario, print};
use leaseline::setting::Word as _;
use leaseline::time::Duration;
use serde_json::{Value, json};
use std::rc::Rc;

/// What is known about a design so far.
#[derive(Clone, Debug, PartialEq)]
pub struct DesignState {
    /// Whether it is protected; none: that is still open.
    pub answer: Option<Answer>,
    /// Why.
    pub sentence: String,
    /// What is still being tried, if that may change the answer.
    pub still: Option<String>,
    /// How many schedules were tried, and how many of them do harm.
    pub schedules: u64,
    /// See `schedules`.
    pub harmful: u64,
    /// What was tried and what was not, one sentence a line.
    pub tried: Vec<String>,
    /// The nearest schedule that does harm.
    pub nearest: Option<Rc<Scenario>>,
    /// Whether every remedy was tried.
    pub compared: bool,
    /// What was tried against the harm, what helps most first.
    pub remedies: Vec<Proposal>,
}

/// A remedy that was tried.
#[derive(Clone, Debug, PartialEq)]
pub struct Proposal {
    /// Its name in the registry of remedies.
    pub id: String,
    /// What is done: "Storage checks the token".
    pub title: String,
    /// What the scenario would be with it.
    pub answer: Answer,
    /// What came of it.
    pub sentence: String,
    /// The scenario with it.
    pub scenario: Rc<Scenario>,
}

pub(super) fn read_scenario(value: &Value) -> Option<Rc<Scenario>> {
    Document::from_value(value.clone()).ok().map(|document| Rc::new(document.scenario))
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(str::to_owned)
}

fn list<T>(value: &Value, read: fn(&Value) -> Option<T>) -> Option<Vec<T>> {
    value.as_array()?.iter().map(read).collect()
}

impl DesignState {
    /// If a longer pause of this scenario is enough for harm: which pause, and how long it then lasts.
    pub fn limit(&self, scenario: &Scenario) -> Option<(PauseRef, Duration)> {
        let nearest = self.nearest.as_ref().filter(|_| self.answer == Some(Answer::Lucky))?;
        let processes = 0..nearest.clients.len() + nearest.nodes().len();
        let pauses = processes.flat_map(|client| {
            let at = move |place| PauseRef { client, place };
            let all = nearest.pauses(client).iter().enumerate();
            all.map(move |(place, pause)| (at(place), pause.length))
        });
        let own = |at: PauseRef| at.get(scenario).map(|pause| pause.length);
        let (at, longer) =
            pauses.into_iter().find(|(at, length)| own(*at).is_some_and(|own| own < *length))?;
        let mut same = Scenario::clone(nearest);
        same.pauses_mut(at.client)?.get_mut(at.place)?.length = own(at)?;
        same.until = scenario.until;
        (same == *scenario).then_some((at, longer))
    }

    pub(super) fn to_json(&self) -> Value {
        json!({
            "answer": self.answer.map(Answer::word),
            "sentence": self.sentence,
            "still": self.still,
            "schedules": self.schedules,
            "harmful": self.harmful,
            "tried": self.tried,
            "nearest": self.nearest.as_deref().map(print),
            "compared": self.compared,
            "remedies": self.remedies.iter().map(Proposal::to_json).collect::<Vec<_>>(),
        })
    }

    pub(super) fn from_json(value: &Value) -> Option<Self> {
        Some(Self {
            answer: value["answer"].as_str().and_then(Answer::from_format_word),
            sentence: text(&value["sentence"])?,
            still: text(&value["still"]),
            schedules: value["schedules"].as_u64()?,
            harmful: value["harmful"].as_u64()?,
            tried: list(&value["tried"], text)?,
            nearest: read_scenario(&value["nearest"]),
            compared: value["compared"].as_bool()?,
            remedies: list(&value["remedies"], Proposal::from_json)?,
        })
    }
}

impl Proposal {
    fn to_json(&self) -> Value {
        json!({
            "id": self.id,
            "title": self.title,
            "answer": self.answer.word(),
            "sentence": self.sentence,
            "scenario": print(&self.scenario),
        })
    }

    fn from_json(value: &Value) -> Option<Self> {
        Some(Self {
            id: text(&value["id"])?,
            title: text(&value["title"])?,
            answer: Answer::from_format_word(value["answer"].as_str()?)?,
            sentence: text(&value["sentence"])?,
            scenario: read_scenario(&value["scenario"])?,
        })
    }
}
