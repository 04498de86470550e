//! Adds and removes clients.
//!
//! A new client is a copy of an existing one, its *model*, with a new name and a later start.

use leaseline_engine::scenario::{
    Action, Client, Clock, Cut, Fault, Link, ProcessName, Scenario, Step, Write, message_client,
};
use leaseline_engine::sim::time::{Duration, Instant};

use crate::app::edit::operation::{for_each_write, neutral_amount, neutral_value, writes};
use crate::app::edit::{EditError, not_found};

/// The time between the start of the last client and that of a new one, with a lock service.
const LOCK_START_GAP: Duration = Duration::from_seconds(1);
/// The same time with a Raft group.
const RAFT_START_GAP: Duration = Duration::from_millis(100);

/// Returns a client that does the same kind of work as the scenario's last writer, a little later.
fn new_client(scenario: &Scenario) -> Client {
    let name = next_name(scenario);
    let Some(model) = model(scenario) else {
        return Client { name: name.into(), ..Client::default() };
    };
    let mut steps = model.steps.clone();
    steps.retain(|step| !matches!(step.action, Action::FenceOut { .. }));
    personalize_writes(&mut steps, scenario, model, &name);

    let last_start = scenario.clients.iter().filter_map(|client| client.starts).max();
    let gap = if scenario.group.is_some() { RAFT_START_GAP } else { LOCK_START_GAP };
    Client {
        name: name.into(),
        identity: None,
        connects_to: model.connects_to.clone(),
        starts: model.period().is_none().then(|| last_start.unwrap_or(Instant::ZERO) + gap),
        clock: Clock::default(),
        lease: model.lease,
        steps,
        pauses: Vec::new(),
    }
}

/// Adapts the values and idempotency keys in `steps`, copied from `model`, to the client `name`.
///
/// A value that is the model's own becomes a neutral one, "C's data", because its words may tell of
/// the model's part in the story. Its key gets the new name. Any other text stands for a job that
/// the clients share, and stays as it is.
fn personalize_writes(steps: &mut [Step], scenario: &Scenario, model: &Client, name: &str) {
    let others = scenario.clients.iter().filter(|client| client.name != model.name);
    let other_writes: Vec<&Write> = others.flat_map(|client| writes(&client.steps)).collect();
    let is_only_writer = other_writes.is_empty();

    // With an amount of its own, each deposit can be told from the others in the balance.
    let all_writes = scenario.clients.iter().flat_map(|client| writes(&client.steps));
    let taken: Vec<_> = all_writes.filter_map(|write| Some(write.add?.abs())).collect();
    let unused_amount = |amount: i64| {
        let mut multiples =
            (1..=taken.len() as i64 + 1).map(|factor| neutral_amount(amount) * factor);
        multiples.find(|multiple| !taken.contains(&multiple.abs())).unwrap_or(amount)
    };
    // Clients that all add the same amount, as to a counter, go on doing so.
    let do_amounts_differ = taken.iter().any(|amount| *amount != taken[0]) || is_only_writer;

    let mut count = 0;
    for_each_write(steps, &mut |write| {
        let shares_value = other_writes.iter().any(|other| other.value == write.value);
        let names_model = replace_name(&mut write.value, &model.name, name);
        if !write.value.is_empty() && (names_model || !(is_only_writer || shares_value)) {
            write.value = neutral_value(scenario, write, name, count);
            count += 1;
        }
        // Another buyer takes as much as the first.
        if write.condition.is_none() {
            write.add = write
                .add
                .map(|it| if do_amounts_differ { unused_amount(it) } else { neutral_amount(it) });
        }

        let shares_key =
            other_writes.iter().any(|other| other.idempotency_key == write.idempotency_key);
        if let Some(key) = &mut write.idempotency_key
            && !replace_name(key, &model.name, name)
            && !(is_only_writer || shares_key)
        {
            *key = format!("{key} ({name})");
        }
    });
}

/// Returns the client that a new one is modeled on.
fn model(scenario: &Scenario) -> Option<&Client> {
    let acquires =
        |step: &Step| matches!(step.action, Action::Acquire { .. } | Action::TryAcquire { .. });
    // Taking the lock counts for more than writing. The last of several equally good clients wins.
    scenario.clients.iter().max_by_key(|client| {
        let takes_lock = client.job_steps().iter().any(acquires);
        let has_writes = !writes(&client.steps).is_empty();
        (takes_lock, has_writes)
    })
}

/// Adds [`new_client`], with the same network links as its model.
pub(super) fn add(scenario: &mut Scenario) {
    let client = new_client(scenario);
    if let Some(model) = model(scenario) {
        let copies = copy_links(&scenario.network.links, &model.name, &client.name);
        scenario.network.links.extend(copies);
    }
    scenario.clients.push(client);
}

/// Returns a copy of each link that ends at `old`, with `new` in its place.
fn copy_links(links: &[Link], old: &ProcessName, new: &ProcessName) -> Vec<Link> {
    let copy = |link: &Link| {
        let between = link.between.clone().map(|end| if end == *old { new.clone() } else { end });
        Link { between, ..*link }
    };
    links.iter().filter(|link| link.between.contains(old)).map(copy).collect()
}

/// Returns the names of all processes, which a new name must differ from.
pub(super) fn process_names(scenario: &Scenario) -> Vec<String> {
    let clients = scenario.clients.iter().map(|client| client.name.as_str());
    let service = scenario.group.is_none().then_some("service");
    let nodes = scenario.nodes().iter().map(|node| node.name.as_str());
    let resources = scenario.resources.iter().map(|resource| resource.name.as_str());
    clients.chain(service).chain(nodes).chain(resources).map(str::to_owned).collect()
}

/// Continues the clients' naming scheme: "worker-3" after "worker-2", and "C" for any third client.
fn next_name(scenario: &Scenario) -> String {
    let taken = process_names(scenario);
    let last = scenario.clients.last().map_or("", |client| client.name.as_str());
    let stem = last.trim_end_matches(|character: char| character.is_ascii_digit());
    let last_number = last[stem.len()..].parse::<u32>().ok();

    // The candidates, best first. `continued` is empty unless the last name ends in a number.
    let numbers = last_number.into_iter().flat_map(|number| u64::from(number)..);
    let continued = numbers.map(|number| format!("{stem}{number}"));
    let letters = ('A'..='Z').skip(scenario.clients.len()).map(String::from);
    let generic = (scenario.clients.len() + 1..).map(|number| format!("client-{number}"));
    let mut candidates = continued.chain(letters).chain(generic);
    candidates.find(|name| !taken.contains(name)).expect("the numbered names never run out")
}

/// Replaces `old` with `new` if `text` starts or ends with that name, as "A's data" and "from A"
/// do. Returns whether it did.
pub(super) fn replace_name(text: &mut String, old: &str, new: &str) -> bool {
    if let Some(rest) = text.strip_prefix(old)
        && (rest.is_empty() || rest.starts_with([':', '\'', '’']))
    {
        *text = format!("{new}{rest}");
        return true;
    }
    if let Some(rest) = text.strip_suffix(old)
        && (rest.ends_with("from ") || rest.ends_with("by "))
    {
        *text = format!("{rest}{new}");
        return true;
    }
    false
}

/// Removes a client, and everything that refers to it.
pub(super) fn remove(scenario: &mut Scenario, index: usize) -> Result<(), EditError> {
    if index >= scenario.clients.len() {
        return Err(not_found("client"));
    }
    if scenario.clients.len() == 1 {
        return Err(EditError("A scenario needs at least one client.".to_owned()));
    }

    let name = scenario.clients.remove(index).name;
    scenario.network.links.retain(|link| !link.between.contains(&name));
    scenario.faults.retain(|fault| !involves(fault, &name));
    for client in &mut scenario.clients {
        client.steps.retain(|step| match &step.action {
            Action::FenceOut { client: target, .. } => *target != name,
            _ => true,
        });
    }
    Ok(())
}

/// Returns whether a fault affects a client, one of its links or one of its messages.
fn involves(fault: &Fault, client: &ProcessName) -> bool {
    match fault {
        Fault::Partition { cut: Cut::Between(ends), .. } | Fault::Slow { between: ends, .. } => {
            ends.contains(client)
        }
        Fault::Partition { cut: Cut::OneWay { from, to }, .. } => from == client || to == client,
        Fault::Partition { cut: Cut::All(process), .. }
        | Fault::Crash { process, .. }
        | Fault::Shutdown { process, .. } => process == client,
        Fault::Delay { message, .. }
        | Fault::Drop { message, .. }
        | Fault::Duplicate { message, .. } => message_client(message) == Some(client.as_str()),
        Fault::Service { .. } | Fault::ForgetFence { .. } => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_belongs_only_to_the_client_with_its_exact_name() {
        let fault = Fault::Drop { message: "A.eu.write#1".to_owned(), label: None };
        assert!(involves(&fault, &"A.eu".into()));
        assert!(!involves(&fault, &"A".into()));
    }
}
