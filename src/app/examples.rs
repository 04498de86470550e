//! The entries of the Examples page: the gallery, and the incidents that the site lists.

use crate::app::Command;
use leaseline::scenario::link::{self, LinkError};
use leaseline::scenario::{Document, Scenario};
use leaseline_course::gallery::{Entry, gallery};
use serde_json::Value;
use std::rc::Rc;

/// The gallery's scenarios that only links open. Each is a lesson's question, or has nearly the
/// picture of one that is listed.
const UNLISTED: &[&str] = &[
    "any-ttl",
    "billing-twice",
    "check-then-write",
    "crashed-holder",
    "data-outside-etcd",
    "external-api",
    "forgotten-counter",
    "job-delivered-twice",
    "old-commit",
    "old-leader",
    "pause-causes",
    "plain-file",
    "renew-every-third",
    "stop-before-expiry",
    "two-holders",
    "two-holders-fenced",
    "where-to-check",
    "write-in-flight",
];

/// A scenario that can be opened.
#[derive(Debug, PartialEq)]
pub(crate) struct Example {
    /// The heading under which it is listed.
    pub group: String,
    /// The name of a gallery scenario, or `incident-N`.
    pub id: String,
    pub scenario: Rc<Scenario>,
    /// The relative URL that opens it.
    pub url: String,
    /// The command that opens it without loading a page.
    pub command: Command,
    /// Everything that a search looks at, in lowercase.
    text: String,
}

impl Example {
    /// Returns the gallery's listed scenarios in their order.
    ///
    /// Panics if one is invalid. They are compiled into the program, and a test parses them all.
    pub(crate) fn gallery() -> Vec<Rc<Self>> {
        let listed = gallery().iter().filter(|entry| !UNLISTED.contains(&entry.name));
        listed.map(|entry| Rc::new(Self::from_gallery(entry))).collect()
    }

    fn from_gallery(entry: &Entry) -> Self {
        let document = Document::parse(entry.json).expect("gallery scenarios are valid");
        Self {
            group: entry.group.to_owned(),
            id: entry.name.to_owned(),
            url: format!("?scenario={}", entry.name),
            command: Command::SelectScenario(entry.name.to_owned()),
            text: searchable_text(&document, &[entry.group, entry.name]),
            scenario: Rc::new(document.scenario),
        }
    }

    /// Parses a JSON array of incidents, each with its `group` and its scenario `file`. Fails if any
    /// of them is invalid or too large for a link.
    pub(crate) fn incidents(json: &str) -> Result<Vec<Rc<Self>>, String> {
        let entries: Vec<Value> = serde_json::from_str(json).map_err(|error| error.to_string())?;
        let mut examples = Vec::new();
        for (entry, number) in entries.iter().zip(1..) {
            let topic = entry["group"].as_str().unwrap_or("Incidents").to_owned();
            let example = Self::from_incident(topic, entry["file"].clone(), number)
                .map_err(|error| format!("incident {number}: {error}"))?;
            examples.push(Rc::new(example));
        }
        Ok(examples)
    }

    fn from_incident(topic: String, file: Value, number: usize) -> Result<Self, LinkError> {
        let command = Command::Load(file.to_string());
        let document = Document::from_value(file)?;
        Ok(Self {
            id: format!("incident-{number}"),
            url: format!("./#{}", link::encode(&document.scenario)?),
            command,
            text: searchable_text(&document, &[&topic]),
            group: "Real incidents".to_owned(),
            scenario: Rc::new(document.scenario),
        })
    }

    /// Returns whether the example mentions every word of `query`, in any case.
    pub(crate) fn matches(&self, query: &str) -> bool {
        query.to_lowercase().split_whitespace().all(|word| {
            let our_word = match word {
                "skew" | "ntp" => "clock",
                "gc" => "pause",
                word => word,
            };
            self.text.contains(word) || self.text.contains(our_word)
        })
    }
}

fn system_name(scenario: &Scenario) -> &'static str {
    if scenario.group.is_some() { "Raft" } else { scenario.service.system.name }
}

fn searchable_text(document: &Document, keywords: &[&str]) -> String {
    let scenario = &document.scenario;
    let mut parts = vec![scenario.title.as_str(), &scenario.summary, system_name(scenario)];
    parts.extend(keywords);
    parts.extend(scenario.source.iter().map(|source| source.label.as_str()));
    for variant in &document.variants {
        parts.extend([variant.name.as_str(), &variant.scenario.title]);
        parts.extend(variant.title.as_deref());
    }
    parts.join(" ").to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_needs_every_word_in_any_case() {
        let examples = Example::gallery();

        let billing = examples.iter().find(|example| example.id == "one-invoice").unwrap();
        assert!(billing.matches("") && billing.matches(" REDIS  billing"));
        assert!(billing.matches("idempotency"), "the name of a variant counts");
        assert!(!billing.matches("billing elephant"));
    }

    #[test]
    fn the_page_lists_at_most_fifty_examples() {
        let groups: Value =
            serde_json::from_str(include_str!("../../scripts/incidents.json")).unwrap();
        let incidents = groups.as_object().unwrap().values().flat_map(|it| it.as_array().unwrap());
        let examples = Example::gallery();
        assert_eq!(examples.len() + UNLISTED.len(), gallery().len(), "an unlisted name is unknown");
        assert!(examples.len() + incidents.count() <= 50);
    }

    #[test]
    fn an_incident_is_found_by_its_topic() {
        let json = r#"[{"group":"Wrong clocks","file":{"leaseline":1,
            "clients":[{"name":"A","steps":[]}]}}]"#;
        let incidents = Example::incidents(json).unwrap();
        assert!(incidents[0].matches("wrong clocks"));
    }

    #[test]
    fn an_invalid_list_of_incidents_is_an_error() {
        assert!(Example::incidents("<html>").is_err());
        let error = Example::incidents("[7]").unwrap_err();
        assert!(error.starts_with("incident 1: "), "{error}");
    }
}
