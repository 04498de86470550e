//! A summary of a design that the three questions cannot describe.

use crate::app::{ShownScenario, describe};

/// One line of the summary.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Fact {
    pub topic: String,
    pub text: String,
}

impl ShownScenario {
    /// Lists what the clients lock with and what each resource checks.
    pub(crate) fn design_facts(&self) -> Vec<Fact> {
        let scenario = &self.scenario;
        let fact = |topic: &str, text: String| Fact { topic: describe::leading_name(topic), text };
        let mut facts = match &scenario.group {
            Some(group) => vec![
                fact("Replicas", group.replicas.len().to_string()),
                fact("Reads", group.reads.unwrap_or_default().keyword().to_owned()),
            ],
            None => {
                let service = &scenario.service;
                let lock = service
                    .preset
                    .as_ref()
                    .map_or(service.system.name, |library| &library.preset.title);
                let ttl = self
                    .plan()
                    .ttl
                    .map_or("never".to_owned(), |ttl| format!("after {}", describe::duration(ttl)));
                vec![fact("Lock", lock.to_owned()), fact("Expires", ttl)]
            }
        };
        let names: Vec<_> = scenario.clients.iter().map(|client| client.name.as_str()).collect();
        facts.push(fact("Clients", describe::list(&names)));
        let resources = scenario.resources.iter().zip(&self.plan().resources);
        facts.extend(resources.map(|(resource, settings)| {
            fact(&resource.name, describe::checks(settings.checks.as_slice()))
        }));
        facts
    }
}
