//! Edits that change a scenario's timeline but not its design: which clients run, and when.
//!
//! A search *stages* a situation by choosing a *lineup*: a list of instances of the scenario's
//! clients, each with a start time. To show why an assumption is needed, it may also break one of
//! the lock service's preconditions.

use leaseline_engine::model::service::{Change, KeywordSetting};
use leaseline_engine::scenario::{Action, Client, Link, ProcessName, Scenario, Step};
use leaseline_engine::sim::time::{Duration, Instant};

/// Returns the scenario without its own pauses and faults.
pub fn without_faults(scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    scenario.faults.clear();
    scenario.clients.iter_mut().for_each(|client| client.pauses.clear());
    scenario.service.nodes.iter_mut().for_each(|node| node.pauses.clear());
    if let Some(group) = &mut scenario.group {
        group.replicas.iter_mut().for_each(|replica| replica.pauses.clear());
        group.transfers.clear();
    }
    scenario
}

/// A running copy of one of a scenario's clients.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Instance {
    /// The index in the scenario's clients.
    client: usize,
    starts_at: Instant,
}

impl Instance {
    pub(crate) const fn new(client: usize, starts_at: Instant) -> Self {
        Self { client, starts_at }
    }
}

/// Returns a fault-free scenario in which only the instances in `lineup` run. An instance's
/// position in the lineup becomes its process ID. A client may appear more than once.
pub(crate) fn with_lineup(scenario: &Scenario, lineup: &[Instance]) -> Scenario {
    let mut staged = without_faults(scenario);
    let originals = std::mem::take(&mut staged.clients);
    // Any early end will do, because `Injector::new` postpones it until every client can finish.
    staged.until = Some(Instant::ZERO + Duration::from_millis(1));

    for instance in lineup {
        let original = &originals[instance.client];
        let mut client = Client { starts: Some(instance.starts_at), ..original.clone() };
        let is_extra_instance = has_client(&staged, &original.name);
        if is_extra_instance {
            client.name = instance_name(&original.name, [scenario, &staged]);
            // The copy gets an identity of its own, unless the design already shares this one.
            let users = originals.iter().filter(|other| identity(other) == identity(original));
            let is_shared = users.count() > 1;
            client.identity = is_shared.then(|| identity(original).to_owned());
            copy_links(&mut staged.network.links, &original.name, &client.name);
        }
        staged.clients.push(client);
    }

    // Keep the scenario valid without the clients that were left out.
    for Client { name, .. } in &originals {
        if has_client(&staged, name) {
            continue;
        }
        if staged.clients.iter().any(|client| fences_out(&client.steps, name)) {
            // A `fence_out` step must name a client that exists, so keep one without steps.
            staged.clients.push(Client { name: name.clone(), ..Client::default() });
        } else {
            staged.network.links.retain(|link| !link.between.contains(name));
        }
    }
    staged
}

/// Breaks a precondition of the lock service.
pub(crate) fn apply_change(scenario: &mut Scenario, change: Change) {
    match change {
        Change::Setting(setting) => {
            scenario.service.configure(&[setting]);
        }
        Change::PollDuringWork => {
            scenario.clients.iter_mut().for_each(|client| poll_during_work(&mut client.steps));
        }
    }
}

/// Replaces `work` steps with `wait` steps, during which a client polls its library.
fn poll_during_work(steps: &mut [Step]) {
    for Step { action, .. } in steps {
        match action {
            Action::Work(duration) => *action = Action::Wait(*duration),
            Action::Repeat { steps, .. } => poll_during_work(steps),
            _ => {}
        }
    }
}

/// Returns whether [`apply_change`] was used to make `staged` from `original`.
pub(crate) fn has_change(staged: &Scenario, original: &Scenario, change: Change) -> bool {
    if let Change::Setting(KeywordSetting { key, .. }) = change {
        return staged.service.configured(key) != original.service.configured(key);
    }

    // Look for a program that the change affects, and that `staged` has in its changed form.
    let mut changed = original.clone();
    apply_change(&mut changed, change);
    original.clients.iter().zip(&changed.clients).any(|(old, new)| {
        let is_staged = |client: &Client| client.name == new.name && client.steps == new.steps;
        old.steps != new.steps && staged.clients.iter().any(is_staged)
    })
}

fn has_client(scenario: &Scenario, name: &ProcessName) -> bool {
    scenario.clients.iter().any(|client| client.name == *name)
}

/// Returns the owner ID that a client presents to the lock service, which defaults to its name.
fn identity(client: &Client) -> &str {
    client.identity.as_deref().unwrap_or(&client.name)
}

/// Returns a name such as `A-2` that no process in `scenarios` has.
fn instance_name(name: &str, scenarios: [&Scenario; 2]) -> ProcessName {
    /// Leaves room for the suffix within the limit on the length of names.
    const MAX_STEM_CHARS: usize = 36;
    let stem: String = name.chars().take(MAX_STEM_CHARS).collect();
    let is_unused = |name: &String| {
        scenarios.iter().all(|scenario| {
            scenario.clients.iter().all(|client| client.name != *name && identity(client) != name)
                && scenario.nodes().iter().all(|node| node.name != *name)
                && scenario.resources.iter().all(|resource| resource.name != *name)
        })
    };
    // A scenario has far fewer processes than there are candidates, so one is always unused.
    let mut candidates = (2..1000).map(|n| format!("{stem}-{n}"));
    candidates.find(is_unused).unwrap_or_default().into()
}

/// Gives `copy` the same network links as `original`.
fn copy_links(links: &mut Vec<Link>, original: &ProcessName, copy: &ProcessName) {
    for mut link in links.clone() {
        if let Some(end) = link.between.iter_mut().find(|end| **end == *original) {
            end.clone_from(copy);
            links.push(link);
        }
    }
}

/// Returns whether any of the steps fences out the client `name`.
fn fences_out(steps: &[Step], name: &ProcessName) -> bool {
    steps.iter().any(|step| match &step.action {
        Action::FenceOut { client, .. } => client == name,
        Action::Repeat { steps, .. } => fences_out(steps, name),
        _ => false,
    })
}
