//! Applies moves (injected faults) directly to a compiled plan, which is much faster than
//! recompiling the scenario for every schedule.
//!
//! The result must be the plan that the compiler would produce if the moves were written into the
//! scenario, because users replay a counterexample from its scenario. The test below checks that.
//!
//! This module also estimates how long a run must last for every client to finish.

use crate::cause::with_causes;
use crate::explore::schedule::moves::{Move, Start, cut_links};
use crate::explore::schedule::strategy::Strategy;
use leaseline_engine::check::ClientSet;
use leaseline_engine::model::client::{OpKind, PinnedPause};
use leaseline_engine::model::raft::{ReplicaSettings, ScheduledTransfer};
use leaseline_engine::model::service::ScheduledFault;
use leaseline_engine::report::Report;
use leaseline_engine::run::{Coordinator, Plan, Quiescence, compile, service_fault};
use leaseline_engine::scenario::{Errors, Scenario};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::{
    FaultKind, FaultSetup, Hop, Label, MessageFault, MessageFaultSetup, PauseSetup, Thread,
};
use leaseline_engine::sim::time::{Duration, HORIZON, Instant};
use leaseline_engine::trace::PauseInfo;

/// A scenario with a plan that moves can be applied to.
#[derive(Clone, Debug)]
pub(crate) struct Injector {
    /// The scenario without any moves.
    pub(crate) scenario: Scenario,
    /// The plan, including the most recently applied moves.
    pub(crate) plan: Plan,
    /// The condition for ending a run early.
    pub(crate) quiescence: Quiescence,
    /// The scenario's own end time. The search runs past it.
    pub(crate) end: Instant,
    pub(crate) strategy: Strategy,
    /// The progress that clients are expected to make.
    pub(crate) goals: PendingGoals,
    /// What to restore before the next schedule is applied.
    snapshot: Snapshot,
}

/// The original values of everything that moves change.
#[derive(Clone, Debug)]
struct Snapshot {
    until: Instant,
    last_fault: Instant,
    pauses: Vec<PauseSetup>,
    pause_infos: Vec<PauseInfo>,
    message_faults: Vec<MessageFaultSetup>,
    /// The `pinned_pauses` of each client.
    pinned_pauses: Vec<Vec<PinnedPause>>,
    // Moves only append to the two lists of timed faults, so their lengths are enough.
    fault_count: usize,
    service_fault_count: usize,
    /// The clock rate of each process.
    rates_ppm: Vec<i32>,
    replicas: Vec<ReplicaSettings>,
}

/// What a process's clock does during a pause.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PausedClock {
    Runs,
    Stops,
}

impl Injector {
    /// Compiles the scenario and postpones its end so that every client has time to finish.
    pub(crate) fn new(scenario: Scenario) -> Result<Self, Errors> {
        let mut plan = compile(&scenario)?.plan;
        let end = plan.until();
        let strategy = Strategy::from_plan(&plan);

        // A client counts as blocked only if it stays stuck after the last fault has ended.
        let mut goals = PendingGoals::default();
        let mut last_fault = Instant::ZERO;
        if strategy.checks_progress {
            goals = client_goals(&plan);
            last_fault = plan.kernel.faults.iter().map(fault_end).max().unwrap_or_default();
        }
        plan.kernel.until = completion_time(&plan).max(plan.kernel.until).max(last_fault);

        let snapshot = Snapshot {
            until: plan.kernel.until,
            last_fault,
            pauses: plan.kernel.pauses.clone(),
            pause_infos: plan.run_info.pauses.clone(),
            message_faults: plan.kernel.message_faults.clone(),
            pinned_pauses: plan.clients.iter().map(|client| client.pinned_pauses.clone()).collect(),
            fault_count: plan.kernel.faults.len(),
            service_fault_count: plan.coordinator.lock().map_or(0, |service| service.faults.len()),
            rates_ppm: plan.kernel.processes.iter().map(|process| process.rate_ppm).collect(),
            replicas: plan.coordinator.raft().map_or_else(Vec::new, |group| group.replicas.clone()),
        };
        let quiescence = Quiescence { last_fault, timeout: max_lock_wait(&plan) };
        Ok(Self { scenario, plan, quiescence, end, strategy, goals, snapshot })
    }

    /// Resets the plan and applies `moves` to it.
    pub(crate) fn apply(&mut self, moves: &[Move]) {
        self.restore_snapshot();
        for mv in moves {
            self.add(mv);
        }
        self.plan.kernel.until = self.plan.until().min(Instant::ZERO + HORIZON);
    }

    /// Undoes all moves, reusing the plan's allocations.
    fn restore_snapshot(&mut self) {
        let Self { plan, snapshot, .. } = self;
        plan.kernel.until = snapshot.until;
        plan.kernel.pauses.clone_from(&snapshot.pauses);
        plan.run_info.pauses.clone_from(&snapshot.pause_infos);
        plan.kernel.message_faults.clone_from(&snapshot.message_faults);
        plan.kernel.faults.truncate(snapshot.fault_count);
        for (client, pinned_pauses) in plan.clients.iter_mut().zip(&snapshot.pinned_pauses) {
            client.pinned_pauses.clone_from(pinned_pauses);
        }
        for (process, rate) in plan.kernel.processes.iter_mut().zip(&snapshot.rates_ppm) {
            process.rate_ppm = *rate;
        }
        match &mut plan.coordinator {
            Coordinator::Lock(service) => service.faults.truncate(snapshot.service_fault_count),
            Coordinator::Raft(group) => group.replicas.clone_from(&snapshot.replicas),
        }
        self.quiescence.last_fault = snapshot.last_fault;
    }

    /// Returns the scenario that is equivalent to the plan with `moves` applied.
    pub(crate) fn to_scenario(&self, moves: &[Move]) -> Scenario {
        let mut scenario = self.scenario.clone();
        for mv in moves {
            mv.apply_to(&mut scenario, &self.plan.run_info);
        }
        let end = moves.iter().fold(self.snapshot.until, |end, mv| end + self.extra_time(mv));
        scenario.until = Some(end.min(Instant::ZERO + HORIZON));
        scenario
    }

    /// Runs the scenario without moves, long enough for every client to finish.
    ///
    /// The result is never `None`, because [`Injector::new`] has compiled the same scenario.
    pub(crate) fn report(&self) -> Option<Report> {
        // Compile afresh, because `self.plan` may contain moves.
        let mut plan = compile(&self.scenario).ok()?.plan;
        plan.kernel.until = self.snapshot.until;
        Some(with_causes(plan.run(), &self.scenario).report)
    }

    /// Returns the normal latency from one process to another.
    pub(crate) fn one_way(&self, from: ProcessId, to: ProcessId) -> Duration {
        // The latencies form a square matrix with one row per sender.
        let kernel = &self.plan.kernel;
        kernel.one_way[from.index() * kernel.processes.len() + to.index()]
    }

    /// Returns the extra time that clients may need to finish after a move.
    fn extra_time(&self, mv: &Move) -> Duration {
        match *mv {
            // A restarted client runs its program again.
            Move::Crash { process, restart_after: Some(_), .. } => {
                mv.magnitude() + turn_time(&self.plan, process)
            }
            _ => mv.magnitude(),
        }
    }

    /// Applies one move to the plan. [`Move::apply_to`] does the same to a scenario.
    fn add(&mut self, mv: &Move) {
        self.plan.kernel.until += self.extra_time(mv);
        match *mv {
            Move::Resize { process, index, duration, .. } => {
                // The plan has one list of pauses, sorted by process.
                let pauses = &mut self.plan.kernel.pauses;
                let first_of_process = pauses.partition_point(|pause| pause.process < process);
                pauses[first_of_process + usize::from(index)].duration = duration;
            }
            Move::Pause { process, start, duration } => {
                self.add_pause(process, start, duration, PausedClock::Runs);
            }
            Move::Delay { message, by } => {
                self.add_message_fault(message.label(), MessageFault::Delay(by));
            }
            Move::Drop { message } => self.add_message_fault(message.label(), MessageFault::Drop),
            Move::Duplicate { message, after } => {
                self.add_message_fault(message.label(), MessageFault::Duplicate(after));
            }
            Move::Crash { process, at, restart_after } => {
                let kind = FaultKind::Crash(process, restart_after);
                self.add_fault(FaultSetup { at, duration: None, kind });
            }
            Move::Service { fault, node, at, duration, by } => {
                let Some(fault) = self.scenario.service.system.fault(fault) else { return };
                for setup in service_fault(fault, node, at, duration, by.unwrap_or_default()) {
                    // The kernel only delivers a custom fault. The service looks up what it means.
                    if let FaultKind::Custom(_) = setup.kind
                        && let Coordinator::Lock(service) = &mut self.plan.coordinator
                    {
                        let index = self.plan.kernel.faults.len() as u16;
                        service.faults.push(ScheduledFault { index, keyword: fault.keyword });
                    }
                    self.add_fault(setup);
                }
            }
            Move::Cut { at, duration, .. } | Move::Isolate { at, duration, .. } => {
                for [from, to] in cut_links(mv, &self.plan.run_info) {
                    let kind = FaultKind::Partition(Hop { from, to }.both_ways().into());
                    self.add_fault(FaultSetup { at, duration: Some(duration), kind });
                }
            }
            Move::SlowLink { between: [from, to], at, one_way } => {
                let kind = FaultKind::Slow(Hop { from, to }.both_ways().into(), one_way);
                self.add_fault(FaultSetup { at, duration: None, kind });
            }
            Move::ForgetFence { resource, at } => {
                // Forgetting its fence is the only custom fault that a resource has.
                let kind = FaultKind::Custom(resource);
                self.add_fault(FaultSetup { at, duration: None, kind });
            }
            Move::Suspend { replica, at, duration } => {
                self.add_pause(replica, Start::At(at), duration, PausedClock::Stops);
            }
            Move::Drift { replica, rate_ppm, .. } => {
                self.plan.kernel.processes[replica.index()].rate_ppm = rate_ppm;
            }
            Move::Transfer { at, from, to } => {
                if let Coordinator::Raft(group) = &mut self.plan.coordinator {
                    // Replicas are numbered after the clients.
                    let replica = from.index() - self.plan.run_info.client_count;
                    group.replicas[replica].transfer = Some(ScheduledTransfer { at, to });
                }
            }
        }
    }

    /// Inserts a pause where the compiler would: after the process's other pauses. This renumbers
    /// the pauses of later processes.
    fn add_pause(
        &mut self,
        process: ProcessId,
        start: Start,
        duration: Duration,
        clock: PausedClock,
    ) {
        let plan = &mut self.plan;
        let index = plan.kernel.pauses.partition_point(|pause| pause.process <= process);
        let pause_id = index as u16;

        // A pause that follows a step is "pinned" to that step. The client starts it by its index
        // in the plan's list, so the indexes after the new pause must move up.
        for other in plan.clients.iter_mut().flat_map(|client| &mut client.pinned_pauses) {
            if other.pause >= pause_id {
                other.pause += 1;
            }
        }

        // A pinned pause has no start time.
        let at = match start {
            Start::At(at) => Some(at),
            Start::After(step) => {
                let pinned_pauses = &mut plan.clients[process.index()].pinned_pauses;
                let pin = PinnedPause { after_step: step.0, pause: pause_id };
                pinned_pauses.insert(pinned_pauses.partition_point(|other| *other < pin), pin);
                None
            }
        };

        // The kernel and the description of the run each have an entry. Both get the defaults of a
        // scenario's pause: a garbage collection that stops every thread without a break.
        let setup = PauseSetup {
            process,
            at,
            duration,
            scope: Thread::Any,
            stops_clock: clock == PausedClock::Stops,
            survives_crash: false,
            slices: None,
        };
        let info = PauseInfo {
            process,
            index: plan.run_info.pauses.iter().filter(|pause| pause.process == process).count(),
            cause: "gc",
            label: None,
            scope: setup.scope,
            pinned: at.is_none(),
            stops_clock: setup.stops_clock,
            slices: None,
        };
        plan.kernel.pauses.insert(index, setup);
        plan.run_info.pauses.insert(index, info);
    }

    /// Inserts a fault, keeping the list sorted by label.
    fn add_message_fault(&mut self, label: Label, fault: MessageFault) {
        let faults = &mut self.plan.kernel.message_faults;
        let index = faults.partition_point(|other| other.label <= label);
        faults.insert(index, MessageFaultSetup { label, fault });
    }

    /// Appends a timed fault, and keeps the run from ending early while that fault lasts.
    fn add_fault(&mut self, setup: FaultSetup) {
        if self.strategy.checks_progress {
            self.quiescence.last_fault = self.quiescence.last_fault.max(fault_end(&setup));
        }
        self.plan.kernel.faults.push(setup);
    }
}

/// Returns the time at which a fault ends, or its start if it is instantaneous or permanent.
fn fault_end(fault: &FaultSetup) -> Instant {
    let duration = match fault.kind {
        FaultKind::Crash(_, restart_after) => restart_after.or(fault.duration),
        _ => fault.duration,
    };
    fault.at + duration.unwrap_or_default()
}

/// Returns the clients whose programs acquire the lock or write.
fn client_goals(plan: &Plan) -> PendingGoals {
    let mut goals = PendingGoals::default();
    for (client, settings) in plan.run_info.clients().zip(&plan.clients) {
        for op in &settings.program {
            match op.kind {
                OpKind::Acquire { .. } | OpKind::TryAcquire { .. } => goals.lock.insert(client),
                OpKind::Write(_) => goals.write.insert(client),
                _ => {}
            }
        }
    }
    goals
}

/// Returns the time by which the clients can finish in turn, even if every lease has to expire.
fn completion_time(plan: &Plan) -> Instant {
    // Assume the worst: nothing happens until the last client has started and has passed its last
    // `wait_until`, and then no two turns or pauses overlap.
    let ready_times = plan.clients.iter().map(|client| {
        let wake_times = client.program.iter().filter_map(|op| match op.kind {
            OpKind::WaitUntil(at) => Some(at),
            _ => None,
        });
        wake_times.max().unwrap_or_default().max(client.starts_at)
    });
    let last_ready = ready_times.max().unwrap_or_default();

    let pauses = plan.kernel.pauses.iter().map(|pause| pause.duration);
    let turns = plan.run_info.clients().map(|client| turn_time(plan, client));
    turns.chain(pauses).fold(last_ready, |end, duration| end + duration)
}

/// Returns the longest time that a client waits for an abandoned lock: the time for the lease to
/// expire, plus one attempt to acquire it.
pub(crate) fn max_lock_wait(plan: &Plan) -> Duration {
    let attempt_times = plan.clients.iter().map(|client| {
        // An acquire step can have a retry interval of its own.
        let step_intervals = client.program.iter().filter_map(|op| match op.kind {
            OpKind::Acquire { retry_every, .. } => retry_every,
            _ => None,
        });
        let retry = &client.lease.retry;
        let interval = step_intervals.max().unwrap_or_default().max(retry.retry_every);
        interval + retry.timeout_with_backoff()
    });
    plan.coordinator.failover_time(plan.ttl) + attempt_times.max().unwrap_or_default()
}

/// Returns the longest time a client takes without contention, including its lease's expiry.
fn turn_time(plan: &Plan, client: ProcessId) -> Duration {
    let ttl = plan.clients.get(client.index()).and_then(|settings| settings.lease.ttl.duration());
    plan.coordinator.failover_time(ttl) + program_time(plan, client)
}

/// Returns the longest time from pausing the holder until its successor finishes.
pub(crate) fn takeover_time(plan: &Plan) -> Duration {
    let longest = plan.run_info.clients().map(|client| program_time(plan, client)).max();
    plan.coordinator.failover_time(plan.ttl) + longest.unwrap_or_default()
}

/// Returns the longest time a client's steps take without contention, or zero if the process is not
/// a client.
fn program_time(plan: &Plan, client: ProcessId) -> Duration {
    let Some(settings) = plan.clients.get(client.index()) else { return Duration::ZERO };
    let round_trip = plan.kernel.one_way.iter().max().copied().unwrap_or_default().times(2);

    let mut total = Duration::ZERO;
    for op in &settings.program {
        match op.kind {
            OpKind::Work(duration) | OpKind::Wait(duration) => total += duration,
            OpKind::AwaitRound(round) if round.index > 0 => total += round.every,
            // Another start can make the wait for the first tick last a whole period.
            OpKind::AwaitRound(round) if let Some(tick) = round.tick => {
                total += round.every.max(tick.at.since(settings.starts_at));
            }
            OpKind::AwaitRound(_) => {}
            OpKind::Acquire { retry_every, .. } => {
                total += retry_every.unwrap_or(settings.lease.retry.retry_every) + round_trip;
            }
            // Assume that every other step sends a request over the slowest link.
            _ => total += round_trip,
        }
    }
    total
}

/// Clients that have yet to make progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct PendingGoals {
    /// Clients that have not acquired the lock.
    pub(crate) lock: ClientSet,
    /// Clients that have not had a write accepted.
    pub(crate) write: ClientSet,
    /// Clients that had a write skipped because a different write used the same idempotency key.
    pub(crate) swallowed: ClientSet,
}

impl PendingGoals {
    /// Returns the clients that have no write accepted, although they are not waiting for the lock.
    pub(crate) fn failed_writers(&self) -> ClientSet {
        self.write.difference(self.lock)
    }

    /// Returns the clients in any of the sets.
    pub(crate) fn clients(&self) -> ClientSet {
        self.lock.union(self.write).union(self.swallowed)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::mem::discriminant;

    use super::*;
    use crate::explore::execute::runner::Runner;
    use crate::explore::schedule::options::{Clocks, Options};
    use crate::explore::search::candidates::{Family, families};
    use crate::fixtures;
    use leaseline_engine::run::simulate;

    /// The number of variants of [`Move`], except `SlowLink` and `ForgetFence`, which only races
    /// use.
    const KINDS_WITH_A_FAMILY: usize = 12;
    /// Arbitrary but different durations for the two moves of a schedule, in microseconds.
    const DURATIONS: [u64; 2] = [1_700_000, 2_100_000];

    /// Returns a few schedules of two moves each, spread evenly over the families (the moves that
    /// the search would try). Pairs exercise two insertions into the same list.
    fn sample_schedules(families: &[Family]) -> Vec<Vec<Move>> {
        // The stride leaves at most eight pairs.
        let spread = families.chunks(2).step_by(families.len() / 16 + 1);
        let last = families.rchunks(2).take(1);
        spread.chain(last).map(schedule).collect()
    }

    /// Picks one move from each of up to two families.
    fn schedule(pair: &[Family]) -> Vec<Move> {
        let mut moves = Vec::new();
        for (family, micros) in pair.iter().zip(DURATIONS) {
            moves.push(match family.max_duration {
                Some(_) => family.shortest_move.with_duration(micros),
                None => family.shortest_move,
            });
        }
        // A leader can transfer leadership only once.
        if let [Move::Transfer { .. }, Move::Transfer { .. }] = moves[..] {
            moves.pop();
        }
        moves
    }

    #[test]
    fn applying_moves_to_the_plan_matches_editing_the_scenario() {
        let options =
            Options { resets_tokens: true, clocks: Some(Clocks::BAD), ..Options::default() };
        let mut kinds = BTreeSet::new();
        for name in fixtures::names() {
            let document = fixtures::document(&name);
            let variants = document.variants.iter().map(|variant| &variant.scenario);
            for scenario in variants.chain([&document.scenario]) {
                let mut injector = Injector::new(scenario.clone()).unwrap();
                let bounds = options.bounds(scenario).unwrap();
                let all =
                    families(&mut Runner::default(), &mut injector, &[], Instant::ZERO, &bounds);

                for moves in sample_schedules(&all) {
                    kinds.extend(moves.iter().map(|mv| format!("{:?}", discriminant(mv))));
                    let edited = compile(&injector.to_scenario(&moves)).unwrap().plan;
                    injector.apply(&moves);
                    let is_same_trace = simulate(&injector.plan) == simulate(&edited);
                    assert!(is_same_trace, "{name}: {moves:?}");
                }
            }
        }
        assert_eq!(kinds.len(), KINDS_WITH_A_FAMILY, "the sample must cover every kind of move");
    }
}
