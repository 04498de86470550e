//! Edits that change a scenario's timeline but not its design: which clients run, and when.

use crate::model::service::Change;
use crate::scenario::{Action, Client, Link, ProcessName, Scenario, Step};
use crate::sim::time::Instant;

/// Returns the scenario without its own pauses and faults.
pub(crate) fn without_faults(scenario: &Scenario) -> Scenario {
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

/// Returns a fault-free scenario in which only the clients in `lineup` run, in that order. Each
/// entry is a client's index and its start time. A repeated index adds another instance.
pub(super) fn with_lineup(scenario: &Scenario, lineup: &[(usize, Instant)]) -> Scenario {
    let mut staged = without_faults(scenario);
    let clients = std::mem::take(&mut staged.clients);
    // The harness postpones the end until every client can finish.
    staged.until = Some(Instant::from_micros(1000));
    for &(index, starts) in lineup {
        let mut client = Client { starts: Some(starts), ..clients[index].clone() };
        if staged.clients.iter().any(|other| other.name == client.name) {
            client.name = instance_name(&client.name, [scenario, &staged]);
            let identity = identity(&clients[index]);
            let owners = clients.iter().filter(|other| self::identity(other) == identity);
            client.identity = (owners.count() > 1).then(|| identity.to_owned());
            copy_links(&mut staged.network.links, &clients[index].name, &client.name);
        }
        staged.clients.push(client);
    }
    for original in &clients {
        if staged.clients.iter().any(|client| client.name == original.name) {
            continue;
        }
        if staged.clients.iter().any(|client| fences_out(&client.steps, &original.name)) {
            // A `fence_out` step must name a client that exists.
            staged.clients.push(Client { name: original.name.clone(), ..Client::default() });
        } else {
            staged.network.links.retain(|link| !link.between.contains(&original.name));
        }
    }
    staged
}

/// Breaks a precondition of the lock service.
pub(super) fn apply_change(scenario: &mut Scenario, change: Change) {
    fn poll_during_work(steps: &mut [Step]) {
        for Step { action, .. } in steps {
            match action {
                Action::Work(duration) => *action = Action::Wait(*duration),
                Action::Repeat { steps, .. } => poll_during_work(steps),
                _ => {}
            }
        }
    }
    match change {
        Change::Setting(key, keyword) => _ = scenario.service.configure(&[(key, keyword)]),
        Change::PollDuringWork => {
            scenario.clients.iter_mut().for_each(|client| poll_during_work(&mut client.steps));
        }
    }
}

/// Returns whether [`apply_change`] was used to make `staged` from `original`.
pub(super) fn has_change(staged: &Scenario, original: &Scenario, change: Change) -> bool {
    if let Change::Setting(key, _) = change {
        return staged.service.configured(key) != original.service.configured(key);
    }
    let mut changed = original.clone();
    apply_change(&mut changed, change);
    original.clients.iter().zip(&changed.clients).any(|(old, new)| {
        let is_staged = |client: &Client| client.name == new.name && client.steps == new.steps;
        old.steps != new.steps && staged.clients.iter().any(is_staged)
    })
}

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
    (2..1000).map(|n| format!("{stem}-{n}")).find(is_unused).unwrap_or_default().into()
}

fn copy_links(links: &mut Vec<Link>, original: &ProcessName, copy: &ProcessName) {
    for mut link in links.clone() {
        if let Some(end) = link.between.iter_mut().find(|end| **end == *original) {
            end.clone_from(copy);
            links.push(link);
        }
    }
}

fn fences_out(steps: &[Step], name: &ProcessName) -> bool {
    steps.iter().any(|step| match &step.action {
        Action::FenceOut { client, .. } => client == name,
        Action::Repeat { steps, .. } => fences_out(steps, name),
        _ => false,
    })
}
