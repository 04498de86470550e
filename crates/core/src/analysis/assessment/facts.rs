//! A summary of a design.

use serde::{Deserialize, Serialize};

use crate::run::Plan;
use crate::scenario::Scenario;
use crate::sim::time::Duration;
use crate::trace::describe;

/// One line of the summary of a design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Fact {
    /// The subject, such as "Lock" or the name of a resource.
    pub topic: String,
    /// The fact, in Markdown.
    pub text: String,
}

/// Lists what the clients lock with and what each resource checks. `plan` must have been compiled
/// from `scenario`.
pub fn design_facts(scenario: &Scenario, plan: &Plan) -> Vec<Fact> {
    let fact = |topic: &str, text: String| Fact { topic: describe::leading_name(topic), text };
    let mut facts = Vec::new();
    if let Some(group) = &scenario.group {
        facts.push(fact("Replicas", group.replicas.len().to_string()));
        facts.push(fact("Reads", group.reads.unwrap_or_default().keyword().to_owned()));
    } else if let Some(library) = &scenario.service.preset {
        let settings = library.preset.settings.iter();
        let assignments: Vec<_> =
            settings.filter_map(|setting| library.assignment(&setting.name)).collect();
        facts.push(fact("Lock", library.preset.title.clone()));
        facts.push(fact("Settings", assignments.join(", ")));
    } else {
        let expiry = plan.ttl.map(|ttl| format!("after {}", describe::short_duration(ttl)));
        facts.push(fact("Lock", scenario.service.system.name.to_owned()));
        facts.push(fact("Expires", expiry.unwrap_or_else(|| "never".to_owned())));
    }

    let names: Vec<_> = scenario.clients.iter().map(|client| client.name.as_str()).collect();
    facts.push(fact("Clients", describe::list(&names)));
    let job = scenario.longest_job();
    if job > Duration::ZERO {
        facts.push(fact("Work", format!("up to {}", describe::short_duration(job))));
    }
    for (resource, settings) in scenario.resources.iter().zip(&plan.resources) {
        let checks: Vec<_> = settings.checks.as_slice().iter().map(|check| check.label()).collect();
        facts.push(fact(&resource.name, describe::list(&checks)));
    }
    facts
}
