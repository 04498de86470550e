//! A summary of a design.

use leaseline_engine::run::Plan;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::protocol::Ttl;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe;
use serde::{Deserialize, Serialize};

use crate::availability::Design;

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
        let ignored: Vec<_> =
            library.ignored.iter().map(|(name, text)| format!("`{name}={text}`")).collect();
        if !ignored.is_empty() {
            facts.push(fact("Not simulated", ignored.join(", ")));
        }
    } else {
        let service = &scenario.service;
        let granted = plan.ttl.filter(|_| service.features().has_ttl);
        let granted = granted.and_then(|ttl| service.granted_ttl(Ttl::After(ttl)).duration());
        let expiry = service
            .resolved()
            .idle_timeout()
            .or(granted)
            .map(|ttl| format!("after {}", describe::short_duration(ttl)));
        facts.push(fact("Lock", scenario.service.system.name.to_owned()));
        facts.push(fact("Expires", expiry.unwrap_or_else(|| "never".to_owned())));
        let holders = plan.clients.iter().filter(|client| client.behavior.acquires);
        let renewals = holders.filter_map(|client| {
            Some((client.lease.renew_every?, client.lease.deadline.renew_deadline))
        });
        if let Some((interval, deadline)) = renewals.max() {
            let mut text = format!("every {}", describe::short_duration(interval));
            if let Some(deadline) = deadline {
                text += &format!(", with a deadline of {}", describe::short_duration(deadline));
            }
            facts.push(fact("Renews", text));
        }
    }

    if scenario.service.system.needs_client_quorum {
        facts.push(fact("Servers", plan.run_info.nodes().count().to_string()));
    }

    let names: Vec<_> = scenario.clients.iter().map(|client| client.name.as_str()).collect();
    facts.push(fact("Clients", describe::list(&names)));
    let job = scenario.longest_job();
    if job > Duration::ZERO {
        facts.push(fact("Work", work_text(scenario, job)));
    }
    for (resource, settings) in scenario.resources.iter().zip(&plan.resources) {
        let checks: Vec<_> = settings.checks.as_slice().iter().map(|check| check.label()).collect();
        facts.push(fact(&resource.name, describe::list(&checks)));
    }
    facts
}

/// States the length of the work, and the longer time that the figures count as the job.
fn work_text(scenario: &Scenario, work: Duration) -> String {
    let job = Design::of(scenario).map(|design| design.unrenewed_work()).unwrap_or_default();
    let [work_text, job_text] = [work, job.max(work)].map(describe::short_duration);
    if job_text == work_text {
        format!("up to {work_text}")
    } else {
        format!("up to {job_text} with its waits and requests")
    }
}
