//! Attacks a design with random faults that are aimed at its accesses. Shares only the simulator
//! and monitors with the explorer.
//!
//! An *access* is a grant, a read or a write. A *schedule* is the design plus start times, pauses
//! and faults. Like a coverage-guided fuzzer, the attack keeps the schedules that put accesses in a
//! new order, and adds further faults to them.
//!
//! Processes are given by their index in the plan: clients first, then nodes, then resources. In
//! the lists and ranges of options, repetition makes an option more likely.

use std::collections::BTreeSet;
use std::mem;

use fastrand::Rng;
use leaseline_analysis::guarantee::Breach;
use leaseline_engine::Scenario;
use leaseline_engine::check::Monitors;
use leaseline_engine::model::service::FaultEffect;
use leaseline_engine::run::{Plan, Simulator, compile};
use leaseline_engine::scenario::{
    Clock, ClockStep, Cut, Fault, Pause, PauseStart, ProcessName, Transfer, step_names,
};
use leaseline_engine::sim::id::{ProcessId, ResourceId, StepId};
use leaseline_engine::sim::kernel::{Observer, Thread};
use leaseline_engine::sim::protocol::{MessageName, Note, Outcome, Payload, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant, Offset};
use leaseline_engine::trace::{Record, RecordKind};
use leaseline_engine::verdict::FindingId;

use crate::guarantees::design::SCALES_PER_RUN;
use crate::guarantees::oracle::{Damage, Oracle};
use crate::guarantees::{add_copy, one_in, pick};

/// The number of faults that are added to a schedule in one *visit*, before the attack starts over.
const FAULTS_PER_VISIT: usize = 4;
/// A schedule with this many faults, not counting pauses, is not kept for later visits.
const MAX_INHERITED_FAULTS: usize = 5;
/// The number of steps, and of accesses, that a fault can aim at.
const MAX_EVENTS: usize = 40;
/// The last attempt of a request that a fault can aim at. Endless retries would crowd out the
/// other messages.
const MAX_ATTEMPT: u16 = 3;

/// The result of one random schedule.
#[derive(Debug)]
pub struct Attack {
    /// The design with the schedule's start times, pauses and faults.
    pub scenario: Scenario,
    /// Whether the monitors report harm.
    pub is_violated: bool,
    /// The damage that the oracle sees.
    pub damage: BTreeSet<Damage>,
}

/// Runs `count` random schedules that avoid the `excluded` faults, and yields those that do harm
/// according to the monitors or the oracle.
///
/// Each schedule adds one fault to the previous schedule, and aims that fault at the events of the
/// previous run. After a few faults, the sequence starts over, either with new start times and
/// clients, or from an earlier schedule that put the accesses in a new order.
pub fn harmful_schedules<'a>(
    rng: &'a mut Rng,
    design: &'a Scenario,
    excluded: &'a [Breach],
    count: usize,
) -> impl Iterator<Item = Attack> + 'a {
    let plan = compile(design).expect("a valid design").plan;
    let mut attacker = Attacker {
        rng,
        excluded,
        scale: Duration::from_micros(plan.until().micros() / SCALES_PER_RUN),
        scenario: design.clone(),
        plan,
        events: Events::default(),
        corpus: Vec::new(),
        seen: BTreeSet::new(),
    };
    let mut simulator = Simulator::default();
    (0..count).filter_map(move |index| {
        // A visit has one run of its starting schedule, and one run after each fault.
        if index % (FAULTS_PER_VISIT + 1) == 0 {
            attacker.start_over(design);
        } else {
            attacker.add_fault();
        }
        attacker.run(&mut simulator)
    })
}

/// The judges of a run, and the events at which the next fault can aim.
#[derive(Default)]
struct Events {
    monitors: Monitors,
    oracle: Oracle,
    /// The messages that clients sent or received, with one list for each of [`KINDS`].
    messages: [Vec<SentMessage>; KINDS.len()],
    steps: Vec<StepStart>,
    /// The times of grants, reads and writes.
    access_times: Vec<Instant>,
    /// The order of the grants, reads and writes.
    order: Vec<Access>,
}

#[derive(Clone, Copy)]
struct SentMessage {
    at: Instant,
    name: MessageName,
}

#[derive(Clone, Copy)]
struct StepStart {
    at: Instant,
    client: ProcessId,
    step: StepId,
}

/// A grant, read or write, without its time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Access {
    client: ProcessId,
    kind: RequestKind,
    /// The number of the read or write in its program, or 0 for a lock request.
    number: u16,
    succeeds: bool,
}

impl Access {
    /// Returns the access that a note of `process` reports, if any.
    fn from_note(process: ProcessId, note: Note) -> Option<Self> {
        let granted = |client, kind| Self { client, kind, number: 0, succeeds: true };
        match note {
            Note::Granted { client, .. } => Some(granted(client, RequestKind::Acquire)),
            // A lease that comes back is rare, and worth exploring further.
            Note::GrantRevived { .. } => Some(granted(process, RequestKind::Renew)),
            Note::Denied { client, .. } => {
                Some(Self { client, kind: RequestKind::Acquire, number: 0, succeeds: false })
            }
            Note::Decided(decision) => Some(Self {
                client: decision.client,
                kind: decision.request.kind,
                number: decision.request.n,
                succeeds: decision.outcome == Outcome::Accepted,
            }),
            _ => None,
        }
    }
}

/// The index of `Write` in [`KINDS`].
const WRITES: usize = 0;
/// The kinds of requests that a fault can aim at.
const KINDS: [RequestKind; 6] = {
    use RequestKind::{Acquire, Check, Read, Release, Renew, Write};
    [Write, Read, Acquire, Renew, Release, Check]
};

impl Observer<Payload, Note> for Events {
    fn observe(&mut self, record: &Record) {
        self.monitors.observe(record);
        self.oracle.observe(record);

        let Record { at, process, .. } = *record;
        match record.kind {
            RecordKind::Sent { label, .. } => self.add_message(at, MessageName::from_label(label)),
            RecordKind::Note { note: Note::StepStarted { step, .. }, .. } => {
                self.add_step(StepStart { at, client: process, step });
            }
            RecordKind::Note { note, .. } => {
                if let Some(access) = Access::from_note(process, note) {
                    self.add_access(at, access);
                }
            }
            _ => {}
        }
    }
}

impl Events {
    fn add_message(&mut self, at: Instant, name: MessageName) {
        if let Some(kind_index) = KINDS.iter().position(|kind| *kind == name.kind)
            && name.attempt <= MAX_ATTEMPT
        {
            self.messages[kind_index].push(SentMessage { at, name });
        }
    }

    fn add_step(&mut self, step: StepStart) {
        if self.steps.len() < MAX_EVENTS {
            self.steps.push(step);
        }
    }

    fn add_access(&mut self, at: Instant, access: Access) {
        // The denials of a client that polls would soon fill the list.
        let is_repeated_failure = !access.succeeds && self.order.last() == Some(&access);
        if self.order.len() < MAX_EVENTS && !is_repeated_failure {
            self.order.push(access);
            self.access_times.push(at);
        }
    }
}

/// Builds schedules for one design, one fault at a time.
struct Attacker<'a> {
    rng: &'a mut Rng,
    /// The faults that the design assumes away.
    excluded: &'a [Breach],
    /// The approximate TTL or election timeout.
    scale: Duration,
    /// The current schedule.
    scenario: Scenario,
    /// The plan of the last run.
    plan: Plan,
    /// The events of the last run.
    events: Events,
    /// The schedules that produced a new pair of consecutive accesses.
    corpus: Vec<Scenario>,
    /// Every pair of consecutive accesses in any run so far.
    seen: BTreeSet<[Access; 2]>,
}

impl Attacker<'_> {
    /// Runs the current schedule, and returns it if it does harm.
    fn run(&mut self, simulator: &mut Simulator) -> Option<Attack> {
        self.plan = compile(&self.scenario).expect("a valid schedule").plan;
        // Forget the last run, but reuse the allocations of its monitors.
        let mut monitors = mem::take(&mut self.events.monitors);
        monitors.reset(&self.plan.run_info, &self.plan.config());
        self.events = Events { monitors, ..Events::default() };

        simulator.run(&self.plan, &mut self.events);
        self.events.monitors.finish();
        self.keep_if_new();

        if self.excluded.contains(&Breach::Rerun) && simulator.has_rerun_addition() {
            return None;
        }
        let may_abandon_job = !self.excluded.contains(&Breach::JobAbandoned);
        let mut harms = self.events.monitors.harms();
        let is_violated = harms.any(|harm| harm.id != FindingId::HalfDone || may_abandon_job);
        let damage = self.events.oracle.damage(&self.plan);
        (is_violated || !damage.is_empty()).then(|| Attack {
            scenario: self.scenario.clone(),
            is_violated,
            damage,
        })
    }

    /// Adds the schedule to the corpus if its run put two accesses in a new order.
    fn keep_if_new(&mut self) {
        let mut is_new = false;
        for pair in self.events.order.windows(2) {
            is_new |= self.seen.insert([pair[0], pair[1]]);
        }
        if is_new && self.scenario.faults.len() < MAX_INHERITED_FAULTS {
            self.corpus.push(self.scenario.clone());
        }
    }

    /// Returns to a schedule in the corpus. Sometimes returns to the design instead, with a new
    /// seed, new start times, and perhaps another instance of a client.
    fn start_over(&mut self, design: &Scenario) {
        if !self.corpus.is_empty() && !one_in(self.rng, 3) {
            self.scenario = pick(self.rng, &self.corpus);
            return;
        }

        self.scenario.clone_from(design);
        self.scenario.seed = Some(self.rng.u64(..1000));
        if design.clients.len() == 1 || one_in(self.rng, 4) {
            add_copy(&mut self.scenario, self.rng.usize(..design.clients.len()));
        }
        // The nodes of a cron job compete for every round only if they are up from the start.
        let are_all_up = design.period().is_some() && self.rng.bool();
        for index in 0..self.scenario.clients.len() {
            self.scenario.clients[index].starts =
                (!are_all_up).then(|| Instant::ZERO + self.duration());
            // With a lock service, the choice of node is part of the design.
            if design.group.is_some() && one_in(self.rng, 3) {
                let node = pick(self.rng, design.nodes());
                self.scenario.clients[index].connects_to = Some(node.name);
            }
        }
    }

    /// Returns a duration of up to three times the time scale.
    fn duration(&mut self) -> Duration {
        let max_percent = pick(self.rng, &[2, 30, 150, 300, 300]);
        let max_micros = self.scale.micros() * max_percent / 100;
        Duration::from_micros(self.rng.u64(1..=max_micros))
    }

    /// Returns a duration that, starting at `from`, usually ends right after a later access.
    fn duration_from(&mut self, from: Instant) -> Duration {
        let later = self.events.access_times.partition_point(|at| *at <= from);
        match self.rng.choice(&self.events.access_times[later..]) {
            Some(at) if !one_in(self.rng, 3) => at.since(from) + Duration::from_micros(1),
            _ => self.duration(),
        }
    }

    /// Returns a clock error in either direction.
    fn offset(&mut self) -> Offset {
        Offset::from_micros(self.duration().micros() as i64 * pick(self.rng, &[-1, 1]))
    }

    /// Picks a message of the last run. Choosing the kind first keeps renewals from dominating.
    fn message(&mut self) -> Option<SentMessage> {
        let kind = if one_in(self.rng, 3) { WRITES } else { self.rng.usize(..KINDS.len()) };
        self.rng.choice(&self.events.messages[kind]).copied()
    }

    /// Returns an instant just before or after a message of the last run, or some way from it.
    fn instant(&mut self) -> Instant {
        // The last run may have no message of the chosen kind, so try a few times.
        let message = (0..4).find_map(|_| self.message());
        let at = message.map_or(0, |message| message.at.micros());
        let distance = self.duration().micros() / 4;
        let options = [at.saturating_sub(1), at + 1, at.saturating_sub(distance), at + distance];
        Instant::from_micros(pick(self.rng, &options))
    }

    fn name(&self, process: usize) -> ProcessName {
        self.plan.run_info.names[process].as_str().into()
    }

    /// Adds a random fault. Draws again if the chosen fault does not apply to the design.
    fn add_fault(&mut self) {
        while !self.try_add_fault() {}
    }

    /// Draws a fault, and returns whether it could be added, as all the `try_` methods do.
    fn try_add_fault(&mut self) -> bool {
        let at = self.instant();
        let length = self.duration_from(at);
        let process_count = self.plan.run_info.names.len();
        let process = self.rng.usize(..process_count);
        // Stepping ahead by less than a full turn gives a different process.
        let other = (process + self.rng.usize(1..process_count)) % process_count;
        let from = self.name(process);
        let to = self.name(other);

        let duration = Some(length);
        let fault = match self.rng.u8(..30) {
            0 | 1 => return self.try_pause(process, at, length),
            2..=7 => return self.try_pause_before_step(),
            8..=10 => return self.try_retime_message(),
            11 => return self.try_change_clock(process, at),
            12..=20 => self.message_fault(),
            21 | 22 => {
                let all = Cut::All(from.clone());
                let both = Cut::Between([from.clone(), to.clone()]);
                let cut = pick(self.rng, &[all, both, Cut::OneWay { from, to }]);
                Some(Fault::Partition { cut, at, duration, label: None })
            }
            23 => Some(Fault::Slow {
                between: [from, to],
                one_way: self.duration(),
                at,
                duration,
                label: None,
            }),
            24 | 25 => Some(self.crash_or_shutdown(process, at, length)),
            26 => self.forget_fence(at),
            27.. if self.scenario.group.is_some() => return self.try_transfer(at),
            // The remaining faults need a lock service.
            27 => return self.try_clock_error(at, length),
            _ => self.service_fault(at, length),
        };
        let Some(fault) = fault else { return false };
        self.scenario.faults.push(fault);
        true
    }

    fn crash_or_shutdown(&mut self, process: usize, at: Instant, downtime: Duration) -> Fault {
        let is_client = process < self.scenario.clients.len();
        let has_lock_service = self.scenario.group.is_none();
        // The clients of a Raft group can neither restart nor shut down.
        let can_restart = has_lock_service || !is_client;
        let can_shut_down = has_lock_service && is_client;

        let restart_after = (can_restart && !one_in(self.rng, 5)).then_some(downtime);
        let process = self.name(process);
        if can_shut_down && self.rng.bool() {
            Fault::Shutdown { process, restart_after, at, label: None }
        } else {
            Fault::Crash { process, restart_after, at, label: None }
        }
    }

    /// Drops, delays or duplicates a message of the last run.
    fn message_fault(&mut self) -> Option<Fault> {
        // The scenario format cannot name a message with the number 0.
        let SentMessage { at: sent_at, name } = self.message().filter(|sent| sent.name.n > 0)?;
        let message = name.format(&self.scenario.clients.get(name.client.index())?.name);
        let delay = self.duration_from(sent_at);

        // The design may assume that the network never duplicates requests of this kind.
        let arrives_once = !name.reply
            && self.excluded.iter().any(|breach| breach.duplicated_request() == Some(name.kind));
        match self.rng.u8(..5) {
            0 => Some(Fault::Drop { message, label: None }),
            1..=3 => Some(Fault::Delay { message, by: delay, label: None }),
            _ if arrives_once => None,
            _ => Some(Fault::Duplicate { message, after: delay, label: None }),
        }
    }

    /// Aims a delayed or duplicated message at another access.
    fn try_retime_message(&mut self) -> bool {
        let Some(index) = self.rng.choice(0..self.scenario.faults.len()) else { return false };
        let (Fault::Delay { message, .. } | Fault::Duplicate { message, .. }) =
            &self.scenario.faults[index]
        else {
            return false;
        };
        let Some(sent_at) = self.send_time(message) else { return false };

        let duration = self.duration_from(sent_at);
        if let Fault::Delay { by: old, .. } | Fault::Duplicate { after: old, .. } =
            &mut self.scenario.faults[index]
        {
            *old = duration;
        }
        true
    }

    /// Returns the time at which the last run sent a message such as `A.write#1`.
    fn send_time(&self, message: &str) -> Option<Instant> {
        let format = |name: MessageName| name.format(self.plan.run_info.name(name.client));
        let mut sent = self.events.messages.iter().flatten();
        sent.find(|sent| format(sent.name) == message).map(|sent| sent.at)
    }

    /// Pauses a client between two steps, which a pause at an instant cannot always do.
    fn try_pause_before_step(&mut self) -> bool {
        let Some(&StepStart { at, client, step }) = self.rng.choice(&self.events.steps) else {
            return false;
        };
        let duration = self.duration_from(at);

        // The pause is pinned to the previous step, which must exist and have a name.
        let client = &mut self.scenario.clients[client.index()];
        let Some(previous) = step.index().checked_sub(1) else { return false };
        let Some(name) = step_names(client).swap_remove(previous) else { return false };
        client.pauses.push(Pause { start: PauseStart::After(name), duration, ..Pause::default() });
        true
    }

    fn try_pause(&mut self, process: usize, at: Instant, duration: Duration) -> bool {
        let is_client = process < self.scenario.clients.len();
        // Only the clocks of replicas can be assumed to keep running.
        let may_stop_clock = is_client || !self.excluded.contains(&Breach::ClockStops);
        let scope = pick(self.rng, &[None, None, Some(Thread::Worker), Some(Thread::Renewer)]);

        let Some(pauses) = self.scenario.pauses_mut(process) else { return false };
        pauses.push(Pause {
            start: PauseStart::At(at),
            duration,
            scope: scope.filter(|_| is_client),
            stops_clock: (may_stop_clock && one_in(self.rng, 3)).then_some(true),
            ..Pause::default()
        });
        true
    }

    /// Makes a clock drift or jump. If the design assumes a bound on drift, uses that bound.
    fn try_change_clock(&mut self, process: usize, at: Instant) -> bool {
        let allowance_ppm = self.excluded.iter().find_map(|breach| match breach {
            Breach::ClockDrift { allowance_ppm } => Some(*allowance_ppm as i32),
            _ => None,
        });
        let rate_ppm = allowance_ppm.unwrap_or_else(|| self.rng.i32(-500_000..=500_000));
        let step = ClockStep { at, by: self.offset() };

        let Some(clock) = clock_mut(&mut self.scenario, process) else { return false };
        if self.rng.bool() {
            clock.rate_ppm = Some(rate_ppm);
        } else {
            clock.steps.push(step);
        }
        true
    }

    /// Makes a resource forget its highest token, unless the design assumes that it never does.
    fn forget_fence(&mut self, at: Instant) -> Option<Fault> {
        let (index, resource) = self.rng.choice(self.scenario.resources.iter().enumerate())?;
        let breach = Breach::ResourceRestart(ResourceId(index as u8));
        let resource = resource.name.clone();
        (!self.excluded.contains(&breach)).then_some(Fault::ForgetFence {
            resource,
            at,
            label: None,
        })
    }

    fn try_transfer(&mut self, at: Instant) -> bool {
        let Some(group) = &mut self.scenario.group else { return false };
        let from = pick(self.rng, &group.replicas).name;
        let to = pick(self.rng, &group.replicas).name;
        // A replica can transfer its leadership only once.
        let is_valid = from != to && group.transfers.iter().all(|other| other.from != from);
        if is_valid {
            group.transfers.push(Transfer { at, from, to });
        }
        is_valid
    }

    /// Sets the lock service's clock forward, and corrects it after `duration`. That ends a lease
    /// and may bring it back.
    fn try_clock_error(&mut self, at: Instant, duration: Duration) -> bool {
        let mut faults = self.scenario.service.system.faults();
        let Some(fault) = faults.find(|fault| fault.effect == FaultEffect::StepClock) else {
            return false;
        };
        // The nodes come right after the clients.
        let first_node = self.name(self.scenario.clients.len());
        let error_micros = self.scale.times(3).micros() as i64;
        let clock_step = |at, micros| Fault::Service {
            fault: fault.keyword.to_owned(),
            node: Some(first_node.clone()),
            at,
            duration: None,
            by: Some(Offset::from_micros(micros)),
            label: None,
        };

        self.scenario.faults.push(clock_step(at, error_micros));
        self.scenario.faults.push(clock_step(at + duration, -error_micros));
        true
    }

    /// Draws one of the lock service's own faults. Returns `None` if the design assumes it away.
    fn service_fault(&mut self, at: Instant, duration: Duration) -> Option<Fault> {
        let fault = pick(self.rng, &self.scenario.service.system.faults().collect::<Vec<_>>());
        let node = self.scenario.clients.len() + self.rng.usize(..self.plan.run_info.node_count);
        if self.excluded.contains(&Breach::ServiceFault(fault.keyword)) {
            return None;
        }

        let has_duration = matches!(fault.effect, FaultEffect::Stall | FaultEffect::Restart);
        Some(Fault::Service {
            fault: fault.keyword.to_owned(),
            node: Some(self.name(node)),
            at,
            duration: has_duration.then_some(duration),
            by: (fault.effect == FaultEffect::StepClock).then(|| self.offset()),
            label: None,
        })
    }
}

/// Returns the clock of a client or a node. With a lock service, any other process stands for the
/// service as a whole.
fn clock_mut(scenario: &mut Scenario, process: usize) -> Option<&mut Clock> {
    let Scenario { clients, group, service, .. } = scenario;
    let Some(node) = process.checked_sub(clients.len()) else {
        return Some(&mut clients[process].clock);
    };
    match group {
        Some(group) => group.replicas.get_mut(node).map(|replica| &mut replica.clock),
        None => {
            Some(service.nodes.get_mut(node).map_or(&mut service.clock, |node| &mut node.clock))
        }
    }
}
