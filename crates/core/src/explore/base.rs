//! A scenario whose schedules are run: its plan, to which moves are applied and from which they are
//! taken back, without making a plan anew for each run.

use crate::client::OpKind;
use crate::explore::runner::Missing;
use crate::explore::{Move, Start};
use crate::id::ProcessId;
use crate::kernel::{FaultKind, FaultSetup, Label, MessageFault, PauseSetup, Thread};
use crate::raft::ReplicaStart;
use crate::scenario::{Coordinator, Errors, Plan, Rest, Scenario, compile, service_fault};
use crate::time::{Duration, Instant};
use crate::trace::PauseInfo;

/// A scenario and its plan.
#[derive(Clone, Debug)]
pub(super) struct Base {
    pub(super) scenario: Scenario,
    /// What is run; the moves of the last run are in it.
    pub(super) plan: Plan,
    /// When nothing new can happen any more.
    pub(super) rest: Rest,
    /// When the scenario ends by itself.
    pub(super) ends: Instant,
    own: Own,
}

/// What moves change, as the scenario has it.
#[derive(Clone, Debug)]
struct Own {
    until: Instant,
    last_fault: Instant,
    pauses: Vec<PauseSetup>,
    pause_infos: Vec<PauseInfo>,
    message_faults: Vec<(Label, MessageFault)>,
    pins: Vec<Vec<(u16, u16)>>,
    n_faults: usize,
    n_service_faults: usize,
    /// Of a group: how fast its clocks run, and how its replicas begin.
    rates_ppm: Vec<i32>,
    replicas: Vec<ReplicaStart>,
    wants: Missing,
}

impl Base {
    /// The scenario, with time enough for everybody to finish.
    pub(super) fn new(scenario: Scenario) -> Result<Self, Errors> {
        let mut plan = compile(&scenario)?.plan;
        let ends = plan.until();
        let faults = plan.kernel.faults.iter().map(|fault| {
            let restarts = match fault.kind {
                FaultKind::Crash(_, after) => after,
                _ => None,
            };
            fault.at + restarts.or(fault.length).unwrap_or_default()
        });
        // What clients of a group have been told by then stays true.
        let faults = faults.filter(|_| plan.coordinator.lock().is_some());
        let last_fault = faults.max().unwrap_or_default();
        plan.kernel.until = everybody_is_done(&plan).max(plan.kernel.until).max(last_fault);
        let own = Own {
            until: plan.kernel.until,
            last_fault,
            pauses: plan.kernel.pauses.clone(),
            pause_infos: plan.run_info.pauses.clone(),
            message_faults: plan.kernel.message_faults.clone(),
            pins: plan.clients.iter().map(|client| client.pins.clone()).collect(),
            n_faults: plan.kernel.faults.len(),
            n_service_faults: plan.coordinator.lock().map_or(0, |service| service.faults.len()),
            rates_ppm: plan.kernel.processes.iter().map(|process| process.rate_ppm).collect(),
            replicas: plan.coordinator.raft().map_or_else(Vec::new, |group| group.replicas.clone()),
            wants: wants(&plan),
        };
        let rest = Rest { last_fault, patience: patience(&plan) };
        Ok(Self { scenario, plan, rest, ends, own })
    }

    /// Makes the plan that of the scenario with these moves.
    pub(super) fn apply(&mut self, moves: &[Move]) {
        let Self { plan, own, .. } = self;
        plan.kernel.until = own.until;
        plan.kernel.pauses.clone_from(&own.pauses);
        plan.run_info.pauses.clone_from(&own.pause_infos);
        plan.kernel.message_faults.clone_from(&own.message_faults);
        plan.kernel.faults.truncate(own.n_faults);
        for (client, pins) in plan.clients.iter_mut().zip(&own.pins) {
            client.pins.clone_from(pins);
        }
        match &mut plan.coordinator {
            Coordinator::Lock(service) => service.faults.truncate(own.n_service_faults),
            Coordinator::Raft(group) => {
                group.replicas.clone_from(&own.replicas);
                for (process, rate) in plan.kernel.processes.iter_mut().zip(&own.rates_ppm) {
                    process.rate_ppm = *rate;
                }
            }
        }
        self.rest.last_fault = own.last_fault;
        for one in moves {
            self.add(one);
        }
    }

    /// The scenario with these moves, and with its end where the search ended it.
    pub(super) fn edited(&mut self, moves: &[Move]) -> Scenario {
        self.apply(moves);
        let mut scenario = self.scenario.clone();
        for one in moves {
            one.edit(&mut scenario, &self.plan.run_info);
        }
        scenario.until = Some(self.plan.kernel.until);
        scenario
    }

    /// What its clients are after.
    pub(super) const fn wants(&self) -> Missing {
        self.own.wants
    }

    fn add(&mut self, one: &Move) {
        // Everybody may be done that much later; who is restarted begins again.
        let again = match one {
            Move::Crash { process, restart_after: Some(_), .. } => work_of(&self.plan, *process),
            _ => Duration::ZERO,
        };
        self.plan.kernel.until = self.plan.kernel.until + one.added() + again;
        match *one {
            Move::Resize { process, place, length, .. } => {
                let first = self.plan.kernel.pauses.partition_point(|it| it.process < process);
                self.plan.kernel.pauses[first + usize::from(place)].length = length;
            }
            Move::Pause { process, start, length } => self.pause(process, start, length, false),
            Move::Delay { message, by } => {
                self.message_fault(message.label(), MessageFault::Delay(by));
            }
            Move::Drop { message } => self.message_fault(message.label(), MessageFault::Drop),
            Move::Duplicate { message, after } => {
                self.message_fault(message.label(), MessageFault::Duplicate(after));
            }
            Move::Crash { process, at, restart_after } => {
                let kind = FaultKind::Crash(process, restart_after);
                self.fault(FaultSetup { at, length: None, kind });
            }
            Move::Service { fault, node, at, length, by } => {
                let Some(fault) = self.scenario.service.system.fault(fault) else { return };
                for setup in service_fault(fault, node, at, length, by.unwrap_or_default()) {
                    if let FaultKind::Told(_) = setup.kind
                        && let Coordinator::Lock(service) = &mut self.plan.coordinator
                    {
                        let number = self.plan.kernel.faults.len() as u16;
                        service.faults.push((number, fault.word));
                    }
                    self.fault(setup);
                }
            }
            Move::Group(one) => self.add_to_group(one),
        }
    }

    /// Adds a pause where compiling puts it: behind the others of its client. Those of later
    /// processes take the next number.
    pub(super) fn pause(
        &mut self,
        process: ProcessId,
        start: Start,
        length: Duration,
        stops_clock: bool,
    ) {
        let plan = &mut self.plan;
        let place = plan.kernel.pauses.partition_point(|it| it.process <= process);
        let number = place as u16;
        for (_, pause) in plan.clients.iter_mut().flat_map(|client| &mut client.pins) {
            *pause += u16::from(*pause >= number);
        }
        let at = match start {
            Start::At(at) => Some(at),
            Start::After(step) => {
                let pins = &mut plan.clients[process.index()].pins;
                let pin = (step.0, number);
                pins.insert(pins.partition_point(|it| *it < pin), pin);
                None
            }
        };
        let (scope, slices) = (Thread::Any, None);
        let setup = PauseSetup { process, at, length, scope, stops_clock, slices };
        plan.kernel.pauses.insert(place, setup);
        let info = PauseInfo {
            process,
            place: plan.run_info.pauses.iter().filter(|it| it.process == process).count(),
            cause: "gc",
            scope: Thread::Any,
            pinned: at.is_none(),
            stops_clock,
            slices,
        };
        plan.run_info.pauses.insert(place, info);
    }

    fn message_fault(&mut self, label: Label, fault: MessageFault) {
        let faults = &mut self.plan.kernel.message_faults;
        faults.insert(faults.partition_point(|(named, _)| *named <= label), (label, fault));
    }

    pub(super) fn fault(&mut self, setup: FaultSetup) {
        let lasts = match setup.kind {
            FaultKind::Crash(_, restart_after) => restart_after,
            _ => setup.length,
        };
        if self.plan.coordinator.lock().is_some() {
            let ends = setup.at + lasts.unwrap_or_default();
            self.rest.last_fault = self.rest.last_fault.max(ends);
        }
        self.plan.kernel.faults.push(setup);
    }
}

/// The clients that want the lock, and those that want to write. In a group, whoever is not answered asks
/// on, or gives up.
fn wants(plan: &Plan) -> Missing {
    let mut wants = Missing::default();
    if plan.coordinator.raft().is_some() {
        return wants;
    }
    for (client, settings) in plan.run_info.clients().zip(&plan.clients) {
        for op in &settings.program {
            match op.kind {
                OpKind::Acquire { .. } | OpKind::TryAcquire { .. } => wants.lock.insert(client),
                OpKind::Write(_) => wants.write.insert(client),
                _ => {}
            }
        }
    }
    wants
}

/// By when every client has had its turn, one after the other, even if each lets its lease run out.
fn everybody_is_done(plan: &Plan) -> Instant {
    let begin = plan.clients.iter().map(|client| {
        let named = client.program.iter().filter_map(|op| match op.kind {
            OpKind::WaitUntil(at) => Some(at),
            _ => None,
        });
        named.max().unwrap_or_default().max(client.starts)
    });
    let begin = begin.max().unwrap_or_default();
    let pauses = plan.kernel.pauses.iter().map(|pause| pause.length);
    let works = plan.run_info.clients().map(|client| work_of(plan, client));
    works.chain(pauses).fold(begin, |end, length| end + length)
}

/// A lease and an attempt to get it, however slow.
fn patience(plan: &Plan) -> Duration {
    let attempts = plan.clients.iter().map(|client| {
        let own = client.program.iter().filter_map(|op| match op.kind {
            OpKind::Acquire { retry_every, .. } => retry_every,
            _ => None,
        });
        own.max().unwrap_or_default().max(client.lease.retry.interval) + client.lease.retry.timeout
    });
    plan.coordinator.failover_time(plan.ttl) + attempts.max().unwrap_or_default()
}

/// How long a client's program takes at most when nothing hinders it, with the end of its lease.
fn work_of(plan: &Plan, client: ProcessId) -> Duration {
    let ttl = plan.clients.get(client.index()).and_then(|it| it.lease.ttl.length());
    plan.coordinator.failover_time(ttl) + steps_of(plan, client)
}

/// The longest time from the freezing of a client that has the lock until another one has worked under it.
pub(super) fn turn_after_freezing(plan: &Plan) -> Duration {
    let longest = plan.run_info.clients().map(|client| steps_of(plan, client)).max();
    plan.coordinator.failover_time(plan.ttl) + longest.unwrap_or_default()
}

/// How long a client's steps take at most when nothing hinders it.
fn steps_of(plan: &Plan, client: ProcessId) -> Duration {
    let Some(settings) = plan.clients.get(client.index()) else { return Duration::ZERO };
    let there_and_back = plan.kernel.one_way.iter().max().copied().unwrap_or_default().times(2);
    let mut last_round = Duration::ZERO;
    let steps = settings.program.iter().map(|op| match op.kind {
        OpKind::Work(length) | OpKind::Wait(length) => length,
        OpKind::RoundsBegin { .. } => {
            last_round = Duration::ZERO;
            Duration::ZERO
        }
        OpKind::RoundDue { after, .. } => {
            after.saturating_sub(std::mem::replace(&mut last_round, after))
        }
        OpKind::Acquire { retry_every, .. } => {
            retry_every.unwrap_or(settings.lease.retry.interval) + there_and_back
        }
        _ => there_and_back,
    });
    steps.fold(Duration::ZERO, |sum, length| sum + length)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::Bounds;
    use crate::explore::families::families;
    use crate::explore::runner::Runner;
    use crate::scenario::{Document, gallery, simulate};

    /// For speed, moves are applied to the plan. A person opens the edited scenario.
    #[test]
    fn a_move_on_the_plan_gives_the_same_run_as_the_edited_scenario() {
        let mut kinds = std::collections::BTreeSet::new();
        for entry in gallery() {
            let document = Document::parse(entry.json).expect("the gallery is valid");
            let variants = document.variants.iter().map(|variant| &variant.scenario);
            // The moves of groups have a test of their own.
            let all = variants.chain([&document.scenario]).filter(|it| it.group.is_none());
            for scenario in all {
                let mut base = Base::new(scenario.clone()).expect("it can be run");
                let bounds = Bounds { resets_tokens: true, ..Bounds::usual(scenario).unwrap() };
                let mut runner = Runner::default();
                let all = families(&mut runner, &mut base, &[], Instant::ZERO, &bounds);
                // Some of each scenario, in pairs, so that two moves meet in one list.
                let some = all.chunks(2).step_by(all.len() / 8 + 1);
                for pair in some.chain(all.rchunks(2).take(1)) {
                    let lasting = |(n, one): (u64, &Move)| match one.length() {
                        Some(_) => one.lasting(1_700_000 + 400_000 * n),
                        None => *one,
                    };
                    let firsts: Vec<Move> = pair.iter().map(|family| family.first).collect();
                    let moves: Vec<Move> = (0..).zip(&firsts).map(lasting).collect();
                    kinds.extend(
                        moves.iter().map(std::mem::discriminant).map(|it| format!("{it:?}")),
                    );
                    let edited = compile(&base.edited(&moves)).expect("it is valid").plan;
                    base.apply(&moves);
                    let (fast, slow) = (simulate(&base.plan), simulate(&edited));
                    assert!(fast == slow, "{}: {moves:?}", entry.name);
                }
            }
        }
        assert_eq!(kinds.len(), 7, "not every kind of move was tried");
    }
}
