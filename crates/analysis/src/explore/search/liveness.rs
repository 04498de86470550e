//! Decides whether a design blocks a client forever.
//!
//! The answer comes from a few fixed runs that give each client the best possible chance, so it
//! depends on neither the scenario's timing nor the search budget. There are four experiments:
//!
//! 1. The holder crashes. Does another client ever get the lock?
//! 2. The clients run one at a time. Does each get the lock, and have a write accepted?
//! 3. The clients run together, and the lock service cleans up the unused lock. Does a second
//!    instance still have a write accepted?
//! 4. The clients run one at a time, and then a second instance of each. Do those make progress?
//!
//! Each runs a *lineup*: a list of instances of the scenario's clients, which are numbered by their
//! position in it. An experiment that cannot be run, such as one with too many clients, finds
//! nothing.

use crate::explore::execute::runner::{RunSummary, Runner};
use crate::explore::schedule::injector::{Injector, PendingGoals, max_lock_wait, takeover_time};
use crate::explore::schedule::lineup::{Instance, with_lineup};
use crate::explore::schedule::moves::Move;
use leaseline_engine::check::ClientSet;
use leaseline_engine::model::client::{ClientSettings, OpKind};
use leaseline_engine::scenario::{Action, Scenario, Step};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Note;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::{Record, RecordKind};

/// The duration that replaces all work and waiting.
const MIN_WORK: Duration = Duration::from_millis(1);

/// Clients that can never make progress.
#[derive(Clone, Debug)]
pub(crate) struct Blocked {
    /// The blocked clients, by what they never achieve.
    pub(crate) starved: PendingGoals,
    /// The client whose crash blocks them, or `None` if they are blocked regardless.
    pub(crate) after_crash_of: Option<ProcessId>,
    /// Whether only a second instance of each of these clients is blocked.
    pub(crate) is_second_instance: bool,
    /// Whether they are blocked once the lock service has cleaned up the unused lock.
    pub(crate) follows_cleanup: bool,
    /// The run of the experiment.
    pub(crate) schedule: Scenario,
}

impl Blocked {
    /// Describes an experiment in which `starved` made no progress. `stops` ended the clients' turns.
    fn in_turns(starved: PendingGoals, injector: &mut Injector, stops: &[Move]) -> Self {
        // Clients that stop by themselves need no crash, which would look like the cause.
        let unstopped = Runner::default().run(injector, &[]);
        let stops = if unstopped.starved == starved { &[] } else { stops };
        Self {
            starved,
            after_crash_of: None,
            is_second_instance: false,
            follows_cleanup: false,
            schedule: injector.to_scenario(stops),
        }
    }
}

/// Returns the clients that the design blocks, if there are any.
pub(crate) fn find_blocked(original: &Injector) -> Option<Blocked> {
    if !original.strategy.checks_progress {
        return None;
    }
    let design = best_case(original)?;

    let by_crash =
        design.plan.run_info.clients().find_map(|holder| blocked_by_crash(&design, holder));
    by_crash
        .or_else(|| starved_in_turns(&design))
        .or_else(|| starved_after_cleanup(&design))
        .or_else(|| starved_second_instances(&design))
}

/// Returns the writers of a run without faults, if every one of their writes was rejected.
pub(crate) fn all_rejected(fault_free: &Injector, run: &RunSummary) -> Option<Blocked> {
    if !fault_free.strategy.checks_progress || run.rejected.is_empty() {
        return None;
    }
    // The scenario's `until` must not decide whether a client that waits gets to write.
    let schedule = Scenario { until: None, ..fault_free.scenario.clone() };
    let run = Runner::default().run(&mut Injector::new(schedule.clone()).ok()?, &[]);
    let is_blocked = !run.rejected.is_empty() && !run.has_accepted_write && !run.is_truncated;
    is_blocked.then(|| Blocked {
        starved: PendingGoals { write: run.rejected, ..PendingGoals::default() },
        after_crash_of: None,
        is_second_instance: false,
        follows_cleanup: false,
        schedule,
    })
}

/// Returns the design without faults, clock steps or long steps, or `None` if that is invalid.
fn best_case(original: &Injector) -> Option<Injector> {
    let mut scenario = with_lineup(&original.scenario, &everyone(original));
    scenario.service.clock.steps.clear();
    scenario.service.nodes.iter_mut().for_each(|node| node.clock.steps.clear());
    for client in &mut scenario.clients {
        client.clock.steps.clear();
        shorten_program(&mut client.steps);
    }
    Injector::new(scenario).ok()
}

/// Returns a lineup in which every client starts immediately.
fn everyone(injector: &Injector) -> Vec<Instance> {
    (0..injector.plan.clients.len()).map(|client| Instance::new(client, Instant::ZERO)).collect()
}

/// Removes nearly all work and waiting from a program. Also removes `fence_out`, which stops one
/// instance on purpose.
fn shorten_program(steps: &mut [Step]) {
    for step in steps {
        match &mut step.action {
            Action::Work(_) | Action::Wait(_) | Action::WaitUntil(_) | Action::FenceOut { .. } => {
                step.action = Action::Work(MIN_WORK);
            }
            Action::Repeat { every, steps, .. } => {
                *every = every.map(|_| MIN_WORK);
                shorten_program(steps);
            }
            _ => {}
        }
    }
}

/// Crashes `holder` as soon as it has the lock, and checks whether another client takes over.
fn blocked_by_crash(design: &Injector, holder: ProcessId) -> Option<Blocked> {
    // The positions of the two clients in the lineup.
    const STAGED_HOLDER: ProcessId = ProcessId(0);
    const STAGED_SUCCESSOR: ProcessId = ProcessId(1);

    // If no other client waits for the lock, the successor is a second instance of the holder.
    let others = design.plan.run_info.clients().filter(|client| *client != holder);
    let candidates = Vec::from_iter(others.chain([holder]));
    let settings = |client: &ProcessId| &design.plan.clients[client.index()];
    let patient = candidates.iter().find(|client| waits_forever(settings(client)));
    // A client that gives up proves nothing about a lease that can expire: it may have had to
    // watch that lease for longer.
    let can_expire = settings(&holder).lease.ttl.duration().is_some()
        || design.plan.coordinator.lock().is_some_and(|lock| lock.idle_timeout().is_some());
    let impatient = candidates.iter().find(|it| !can_expire && settings(it).behavior.acquires);
    let successor = *patient.or(impatient)?;
    let successor_start = Instant::ZERO + takeover_time(&design.plan);
    let lineup = [
        Instance::new(holder.index(), Instant::ZERO),
        Instance::new(successor.index(), successor_start),
    ];
    let mut injector =
        extended_injector(design, with_lineup(&design.scenario, &lineup), successor_start)?;

    // A first run shows when the holder learns of its grant.
    let mut runner = Runner::default();
    let granted = runner.trace(&mut injector, &[]).into_iter().find(|record| {
        record.process == STAGED_HOLDER
            && matches!(record.kind, RecordKind::Note { note: Note::BeliefStarted { .. }, .. })
    })?;
    let crash = Move::Crash { process: STAGED_HOLDER, at: granted.at, restart_after: None };
    let summary = runner.run(&mut injector, &[crash]);

    let is_kept_out = match patient {
        Some(_) => summary.starved.lock.contains(STAGED_SUCCESSOR),
        None => {
            let frees_lock = |record: &Record| {
                matches!(record.kind, RecordKind::Note { note: Note::GrantEnded { .. }, .. })
            };
            !summary.holders.contains(STAGED_SUCCESSOR)
                && !runner.trace(&mut injector, &[crash]).iter().any(frees_lock)
        }
    };
    // A run that hit the record limit proves nothing.
    let is_blocked = is_kept_out && !summary.is_truncated;
    is_blocked.then(|| Blocked {
        starved: PendingGoals { lock: ClientSet::only(successor), ..PendingGoals::default() },
        after_crash_of: Some(holder),
        is_second_instance: false,
        follows_cleanup: false,
        schedule: injector.to_scenario(&[crash]),
    })
}

/// Returns whether a client has an acquire step that never gives up.
fn waits_forever(client: &ClientSettings) -> bool {
    let retry = &client.lease.retry;
    let has_limit = retry.acquire_timeout.is_some() || retry.acquire_attempts > 0;
    let mut program = client.program.iter();
    !has_limit && program.any(|op| matches!(op.kind, OpKind::Acquire { give_up_after: None, .. }))
}

/// Runs the clients one at a time, and returns those that still make no progress. Each client is
/// stopped after its turn, because a leader would otherwise renew its lease forever.
fn starved_in_turns(design: &Injector) -> Option<Blocked> {
    let turn = takeover_time(&design.plan) + max_lock_wait(&design.plan);
    let mut scenario = design.scenario.clone();
    let mut crashes = Vec::new();
    let mut now = Instant::ZERO;
    for process in design.plan.run_info.clients() {
        scenario.clients[process.index()].starts = Some(now);
        crashes.push(Move::Crash { process, at: now + turn, restart_after: None });
        // Leave another `turn` after the crash, so that the client's lease can expire.
        now += turn.times(2);
    }

    let mut injector = extended_injector(design, scenario, now)?;
    let summary = Runner::default().run(&mut injector, &crashes);
    let is_blocked = !summary.starved.clients().is_empty() && !summary.is_truncated;
    is_blocked.then(|| Blocked::in_turns(summary.starved, &mut injector, &crashes))
}

/// Returns the clients whose second instance makes no progress after everyone has had a turn.
fn starved_second_instances(design: &Injector) -> Option<Blocked> {
    let lineup = everyone(design).repeat(2);
    // This fails if there would be too many clients.
    let doubled = Injector::new(with_lineup(&design.scenario, &lineup)).ok()?;
    let blocked = starved_in_turns(&doubled)?;

    // With two clients, instances 2 and 3 are copies of clients 0 and 1.
    let client_count = design.plan.clients.len();
    let originals = |instances: ClientSet| {
        let mut clients = ClientSet::EMPTY;
        for instance in instances.iter() {
            clients.insert(ProcessId((instance.index() % client_count) as u8));
        }
        clients
    };
    let starved = PendingGoals {
        lock: originals(blocked.starved.lock),
        write: originals(blocked.starved.write),
        swallowed: originals(blocked.starved.swallowed),
    };
    Some(Blocked { starved, is_second_instance: true, ..blocked })
}

/// Returns a client whose second instance has no write accepted, because a cleanup has reset the
/// token. Clients that take turns meet a cleanup only by chance, depending on the length of a turn.
fn starved_after_cleanup(design: &Injector) -> Option<Blocked> {
    let interval = design.scenario.service.features().cleanup_interval?;
    let writer = design.goals.write.iter().next()?;
    let turn = takeover_time(&design.plan) + max_lock_wait(&design.plan);
    let mut crashes = Vec::new();
    let mut now = Instant::ZERO;
    for process in design.plan.run_info.clients() {
        now += turn;
        crashes.push(Move::Crash { process, at: now, restart_after: None });
    }

    let mut lineup = everyone(design);
    let latecomer = ProcessId(lineup.len() as u8);
    let starts = now + turn + interval;
    lineup.push(Instance::new(writer.index(), starts));
    let mut injector = extended_injector(design, with_lineup(&design.scenario, &lineup), starts)?;
    let summary = Runner::default().run(&mut injector, &crashes);

    let is_blocked = summary.starved.write.contains(latecomer)
        && !summary.starved.lock.contains(latecomer)
        && !summary.is_truncated;
    is_blocked.then(|| Blocked {
        starved: PendingGoals { write: ClientSet::only(writer), ..PendingGoals::default() },
        is_second_instance: true,
        follows_cleanup: true,
        ..Blocked::in_turns(summary.starved, &mut injector, &crashes)
    })
}

/// Returns an injector that keeps running well past `last_start`, or `None` if the run would be
/// invalid.
fn extended_injector(
    design: &Injector,
    scenario: Scenario,
    last_start: Instant,
) -> Option<Injector> {
    // Wait three times as long as usual before concluding that a client is stuck.
    let timeout = max_lock_wait(&design.plan).times(3);
    let mut injector =
        Injector::new(Scenario { until: Some(last_start + timeout), ..scenario }).ok()?;
    injector.quiescence.timeout = timeout;
    Some(injector)
}
