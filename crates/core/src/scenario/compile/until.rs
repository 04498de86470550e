//! When a run ends that does not say so.

use crate::scenario::compile::defaults;
use crate::scenario::{Action, Client, Clock, Fault, Node, Scenario, Step};
use crate::time::{Duration, Instant};

/// The end given, or else: the latest instant named, or the latest end of a client's start plus
/// its works, waits and pauses, plus two TTLs.
pub(super) fn until(scenario: &Scenario) -> Instant {
    if let Some(until) = scenario.until {
        return until;
    }
    let clients = scenario.clients.iter().flat_map(client);
    let faults = scenario.faults.iter().filter_map(fault);
    let resources = scenario.resources.iter().flat_map(|resource| clock(&resource.clock));
    let service = clock(&scenario.service.clock).chain(scenario.nodes().iter().flat_map(node));
    let transfers = scenario.group.iter().flat_map(|group| &group.transfers).map(|it| it.at);
    let named = clients.chain(faults).chain(resources).chain(service).chain(transfers);
    named.max().unwrap_or_default() + ttl(scenario).times(2)
}

/// Where no lease expires, a run ends as if they lived so long.
const WITHOUT_TTL: Duration = Duration::from_seconds(10);

/// The longest TTL; in a group, the election timeout.
fn ttl(scenario: &Scenario) -> Duration {
    if let Some(group) = &scenario.group {
        return group.election_timeout.unwrap_or(defaults::ELECTION_TIMEOUT);
    }
    let service = defaults::service_ttl(scenario);
    let clients = scenario.clients.iter();
    let longest = clients.filter_map(|client| client.lease.ttl.unwrap_or(service).length()).max();
    longest.unwrap_or(WITHOUT_TTL)
}

fn client(client: &Client) -> impl Iterator<Item = Instant> {
    let starts = client.starts.unwrap_or_default();
    let pauses = client.pauses.iter().fold(Duration::ZERO, |sum, pause| sum + pause.length);
    let pause_begins = client.pauses.iter().filter_map(|pause| pause.start.at());
    [starts + length(&client.steps) + pauses]
        .into_iter()
        .chain(named(&client.steps))
        .chain(pause_begins)
        .chain(clock(&client.clock))
}

fn node(node: &Node) -> impl Iterator<Item = Instant> {
    let pauses = node.pauses.iter().filter_map(|pause| Some(pause.start.at()? + pause.length));
    pauses.chain(clock(&node.clock))
}

fn clock(clock: &Clock) -> impl Iterator<Item = Instant> {
    clock.steps.iter().map(|step| step.at)
}

/// The works and waits of a program; a repeat with a rhythm waits for its rounds.
fn length(steps: &[Step]) -> Duration {
    steps.iter().fold(Duration::ZERO, |sum, step| {
        sum + match &step.action {
            Action::Work(length) | Action::Wait(length) => *length,
            Action::Repeat { times, every, steps } => {
                let round = length(steps);
                let rhythm = every.map_or(round, |every| every.max(round));
                rhythm.times(u64::from(times.saturating_sub(1))) + round
            }
            _ => Duration::ZERO,
        }
    })
}

/// The latest instant that a program names.
fn named(steps: &[Step]) -> Option<Instant> {
    let latest = |step: &Step| match &step.action {
        Action::WaitUntil(at) => Some(*at),
        Action::Repeat { steps, .. } => named(steps),
        _ => None,
    };
    steps.iter().filter_map(latest).max()
}

fn fault(fault: &Fault) -> Option<Instant> {
    match fault {
        Fault::Delay { .. } | Fault::Drop { .. } | Fault::Duplicate { .. } => None,
        Fault::Partition { at, .. }
        | Fault::Slow { at, .. }
        | Fault::Crash { at, .. }
        | Fault::Service { at, .. } => Some(*at),
    }
}
