//! The entries of the Examples page: the gallery, and the incidents that the site lists.

use crate::app::Command;
use leaseline::course::gallery::{Entry, gallery};
use leaseline::scenario::link::{self, LinkError};
use leaseline::scenario::{Document, Scenario};
use leaseline::sim::sort::SortCompact as _;
use serde_json::Value;
use std::rc::Rc;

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
    /// Returns the gallery's scenarios in their order.
    ///
    /// Panics if one is invalid. They are compiled into the program, and a test parses them all.
    pub(crate) fn gallery() -> Vec<Rc<Self>> {
        gallery().iter().map(|entry| Rc::new(Self::from_gallery(entry))).collect()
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

    /// Parses a JSON array of scenario files, and groups them by lock service. Fails if any of
    /// them is invalid or too large for a link.
    pub(crate) fn incidents(json: &str) -> Result<Vec<Rc<Self>>, String> {
        let files: Vec<Value> = serde_json::from_str(json).map_err(|error| error.to_string())?;
        let mut examples = Vec::new();
        for (index, file) in files.into_iter().enumerate() {
            let number = index + 1;
            let example = Self::from_incident(file, number)
                .map_err(|error| format!("incident {number}: {error}"))?;
            examples.push(Rc::new(example));
        }
        examples.sort_compact_by_key(|example| example.group.to_lowercase());
        Ok(examples)
    }

    fn from_incident(file: Value, number: usize) -> Result<Self, LinkError> {
        let command = Command::Load(file.to_string());
        let document = Document::from_value(file)?;
        let group = format!("Incidents with {}", system_name(&document.scenario));
        Ok(Self {
            id: format!("incident-{number}"),
            url: format!("./#{}", link::encode(&document.scenario)?),
            command,
            text: searchable_text(&document, &[&group]),
            group,
            scenario: Rc::new(document.scenario),
        })
    }

    /// Returns whether the example mentions every word of `query`, in any case.
    pub(crate) fn matches(&self, query: &str) -> bool {
        query.to_lowercase().split_whitespace().all(|word| self.text.contains(word))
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
    parts.extend(document.variants.iter().filter_map(|variant| variant.title.as_deref()));
    parts.join(" ").to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::model::service::System;

    #[test]
    fn a_search_needs_every_word_in_any_case() {
        let examples = Example::gallery();
        assert_eq!(examples.len(), gallery().len());
        let billing = examples.iter().find(|example| example.id == "billing-twice").unwrap();
        assert!(billing.matches("") && billing.matches(" CUSTOMER  billing"));
        assert!(!billing.matches("billing elephant"));
    }

    #[test]
    fn incidents_are_grouped_by_lock_service() {
        let file = |system: &str| {
            format!(
                r#"{{"leaseline":1,"service":{{"system":"{system}"}},
                    "clients":[{{"name":"A","steps":[]}}]}}"#
            )
        };
        // Any two lock services will do.
        let [repeated, other, ..] = System::ALL else { panic!("fewer than two lock services") };
        let json = format!(
            "[{}]",
            [repeated.keyword, other.keyword, repeated.keyword].map(file).join(",")
        );
        let incidents = Example::incidents(&json).unwrap();
        assert_eq!(incidents.len(), 3);
        let groups = incidents.chunk_by(|first, next| first.group == next.group);
        assert_eq!(groups.count(), 2, "the incidents of one lock service are adjacent");
    }

    #[test]
    fn an_invalid_list_of_incidents_is_an_error() {
        assert!(Example::incidents("<html>").is_err());
        let error = Example::incidents("[7]").unwrap_err();
        assert!(error.starts_with("incident 1: "), "{error}");
    }
}
