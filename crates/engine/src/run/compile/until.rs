//! Derives the end of a run when the scenario omits `until`.

use crate::run::ending::last_activity;
use crate::run::{Plan, Simulator};
use crate::scenario::program::takes_lock;
use crate::scenario::{Action, Client, Clock, Fault, Node, Scenario, Step, defaults};
use crate::sim::protocol::Ttl;
use crate::sim::time::{Duration, HORIZON, Instant};

/// Returns the plan's estimated end or, if a program outlasts the estimate, two TTLs after the last
/// program ends. Only a simulation can tell how long clients wait for each other and for faults.
pub(super) fn after_last_program(
    scenario: &Scenario,
    plan: &Plan,
    simulator: &mut Simulator,
) -> Instant {
    let last = last_activity(simulator, plan);
    if last < plan.until() {
        return plan.until();
    }
    (last + tail(scenario)).min(Instant::ZERO + HORIZON)
}

/// Returns the scenario's `until`, or else an estimate: two TTLs after the last scheduled instant
/// or the earliest possible end of the last program, whichever is later.
pub(super) fn estimate(scenario: &Scenario) -> Instant {
    if let Some(until) = scenario.until {
        return until;
    }

    let clients = scenario.clients.iter().flat_map(client_times);
    let faults = scenario.faults.iter().filter_map(Fault::time).map(|time| time.start);
    let resources =
        scenario.resources.iter().flat_map(|resource| clock_step_times(&resource.clock));
    let service = clock_step_times(&scenario.service.clock)
        .chain(scenario.nodes().iter().flat_map(node_times));
    let transfers =
        scenario.group.iter().flat_map(|group| &group.transfers).map(|transfer| transfer.at);

    let instants = clients.chain(faults).chain(resources).chain(service).chain(transfers);
    instants.max().unwrap_or_default() + tail(scenario)
}

/// The TTL to assume when no lease expires.
const FALLBACK_TTL: Duration = Duration::from_seconds(10);

/// Returns the time for which a run continues after its last event.
fn tail(scenario: &Scenario) -> Duration {
    longest_ttl(scenario).times(2)
}

/// Returns the longest TTL, or the election timeout of a Raft group.
fn longest_ttl(scenario: &Scenario) -> Duration {
    if let Some(group) = &scenario.group {
        return group.election_timeout.unwrap_or(defaults::ELECTION_TIMEOUT);
    }
    let ttls = scenario.clients.iter().map(|it| defaults::lease_settings(scenario, &it.lease).ttl);
    ttls.filter_map(Ttl::duration).max().unwrap_or(FALLBACK_TTL)
}

/// Returns the earliest possible end of a client's program, and the instants that it schedules.
fn client_times(client: &Client) -> impl Iterator<Item = Instant> {
    let paused = client.pauses.iter().fold(Duration::ZERO, |sum, pause| sum + pause.duration);
    let pause_starts = client.pauses.iter().filter_map(|pause| pause.start.at());
    let program_end = client.first_step_at() + total_duration(&client.steps) + paused;
    std::iter::once(program_end)
        .chain(latest_wait_until(&client.steps))
        .chain(pause_starts)
        .chain(clock_step_times(&client.clock))
}

/// Returns the ends of a node's pauses, and the times of its clock steps.
fn node_times(node: &Node) -> impl Iterator<Item = Instant> {
    let pauses = node.pauses.iter().filter_map(|pause| Some(pause.start.at()? + pause.duration));
    pauses.chain(clock_step_times(&node.clock))
}

fn clock_step_times(clock: &Clock) -> impl Iterator<Item = Instant> {
    clock.steps.iter().map(|step| step.at)
}

/// Sums a program's work and wait times, including the gaps between rounds of a timed repeat.
pub(super) fn total_duration(steps: &[Step]) -> Duration {
    let mut total = Duration::ZERO;
    for step in steps {
        match &step.action {
            Action::Work(duration) | Action::Wait(duration) => total += *duration,
            Action::Repeat { times, every, steps } => {
                // Each round but the last also waits for the next one to be due.
                let round = total_duration(steps);
                let period = match *every {
                    // A scheduled job skips the rounds that it has no time for.
                    Some(every) if takes_lock(steps) => every,
                    every => every.unwrap_or_default().max(round),
                };
                total += period.times(u64::from(times.saturating_sub(1))) + round;
            }
            _ => {}
        }
    }
    total
}

fn latest_wait_until(steps: &[Step]) -> Option<Instant> {
    let latest = |step: &Step| match &step.action {
        Action::WaitUntil(at) => Some(*at),
        Action::Repeat { steps, .. } => latest_wait_until(steps),
        _ => None,
    };
    steps.iter().filter_map(latest).max()
}
