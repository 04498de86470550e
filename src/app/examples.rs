//! The entries of the Examples page: the gallery, and the incidents that the site lists.

use crate::app::Command;
use leaseline::course::gallery::gallery;
use leaseline::scenario::{Document, Scenario, link};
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
    pub(crate) fn gallery() -> Vec<Rc<Self>> {
        let examples = gallery().iter().filter_map(|entry| {
            // A test checks that every entry is valid.
            let document = Document::parse(entry.json).ok()?;
            Some(Rc::new(Self {
                group: entry.group.to_owned(),
                id: entry.name.to_owned(),
                url: format!("?scenario={}", entry.name),
                command: Command::SelectScenario(entry.name.to_owned()),
                text: searchable_text(&document, &[entry.group, entry.name]),
                scenario: Rc::new(document.scenario),
            }))
        });
        examples.collect()
    }

    /// Parses a JSON array of scenario files, and groups them by lock service. Returns `None` if
    /// any of them is invalid.
    pub(crate) fn incidents(json: &str) -> Option<Vec<Rc<Self>>> {
        let files: Vec<Value> = serde_json::from_str(json).ok()?;
        let examples = files.into_iter().zip(1..).map(|(file, number): (Value, usize)| {
            let command = Command::Load(file.to_string());
            let document = Document::from_value(file).ok()?;
            let group = format!("Incidents with {}", system_name(&document.scenario));
            Some(Rc::new(Self {
                id: format!("incident-{number}"),
                url: format!("./#{}", link::encode(&document.scenario).ok()?),
                command,
                text: searchable_text(&document, &[&group]),
                group,
                scenario: Rc::new(document.scenario),
            }))
        });
        let mut examples: Vec<_> = examples.collect::<Option<_>>()?;
        examples.sort_compact_by_key(|example| example.group.to_lowercase());
        Some(examples)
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
        let one = System::ALL[1];
        let other = System::ALL[2];
        let json = format!("[{}]", [one.keyword, other.keyword, one.keyword].map(file).join(","));
        let incidents = Example::incidents(&json).unwrap();
        assert_eq!(incidents.chunk_by(|first, next| first.group == next.group).count(), 2);
        assert_eq!(Example::incidents("<html>"), None);
    }
}
