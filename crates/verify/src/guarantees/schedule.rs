//! Attacks a design with random faults that are aimed at its accesses. Shares only the simulator
//! and monitors with the explorer.

use std::collections::BTreeSet;
use std::mem;

use fastrand::Rng;
use leaseline::analysis::guarantee::Breach;
use leaseline::check::Monitors;
use leaseline::model::service::FaultEffect;
use leaseline::run::{Plan, Simulator, compile};
use leaseline::scenario::{
    ClockStep, Cut, Fault, Pause, PauseStart, ProcessName, Transfer, step_names,
};
use leaseline::sim::id::{ProcessId, ResourceId, StepId};
use leaseline::sim::kernel::{Observer, Thread};
use leaseline::sim::protocol::{MessageName, Note, Outcome, Payload, RequestKind};
use leaseline::sim::time::{Duration, Instant, Offset};
use leaseline::trace::{Record, RecordKind};
use leaseline::{Scenario, Verdict};

use crate::guarantees::oracle::{Damage, Oracle};
use crate::guarantees::{add_copy, one_in, pick};

/// The number of faults that are added to a schedule before the attack starts over.
const FAULTS_PER_VISIT: usize = 4;
/// The number of faults, other than pauses, from which a schedule is not extended again.
const MAX_INHERITED_FAULTS: usize = 5;
/// The number of steps, and of accesses, that a fault can aim at.
const MAX_EVENTS: usize = 40;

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
        scale: Duration::from_micros(plan.until().micros() / 8),
        scenario: design.clone(),
        plan,
        events: Events::default(),
        corpus: Vec::new(),
        seen: BTreeSet::new(),
    };
    let mut simulator = Simulator::default();
    (0..count).filter_map(move |index| {
        if index % (FAULTS_PER_VISIT + 1) == 0 {
            attacker.start_over(design);
        } else {
            while attacker.add_fault().is_none() {}
        }
        attacker.run(&mut simulator)
    })
}

/// The judges of a run, and the events at which the next fault can aim.
#[derive(Default)]
struct Events {
    monitors: Monitors,
    oracle: Oracle,
    /// The messages that clients sent or received and their send times, by kind of request.
    messages: [Vec<(Instant, MessageName)>; KINDS.len()],

    steps: Vec<StepStart>,
    /// The times of grants, reads and writes.
    accesses: Vec<Instant>,
    /// The order of the grants, reads and writes.
    order: Vec<Access>,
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
    n: u16,
    succeeds: bool,
}

const KINDS: [RequestKind; 6] = {
    use RequestKind::{Acquire, Check, Read, Release, Renew, Write};
    [Write, Read, Acquire, Renew, Release, Check]
};

impl Observer<Payload, Note> for Events {
    fn observe(&mut self, record: &Record) {
        self.monitors.observe(record);
        self.oracle.observe(record);

        let access = match record.kind {
            RecordKind::Sent { label, .. } => {
                let name = MessageName::from_label(label);
                // Endless retries would crowd out the other messages.
                if let Some(kind) = KINDS.iter().position(|kind| *kind == name.kind)
                    && name.attempt <= 3
                {
                    self.messages[kind].push((record.at, name));
                }
                return;
            }
            RecordKind::Note { note: Note::StepStarted { step, .. }, .. } => {
                if self.steps.len() < MAX_EVENTS {
                    self.steps.push(StepStart { at: record.at, client: record.process, step });
                }
                return;
            }
            RecordKind::Note { note: Note::Granted { client, .. }, .. } => {
                Access { client, kind: RequestKind::Acquire, n: 0, succeeds: true }
            }
            // A lease that comes back is rare, and worth exploring further.
            RecordKind::Note { note: Note::GrantRevived { .. }, .. } => {
                Access { client: record.process, kind: RequestKind::Renew, n: 0, succeeds: true }
            }
            RecordKind::Note { note: Note::Denied { client, .. }, .. } => {
                Access { client, kind: RequestKind::Acquire, n: 0, succeeds: false }
            }
            RecordKind::Note { note: Note::Decided(decision), .. } => Access {
                client: decision.client,
                kind: decision.request.kind,
                n: decision.request.n,
                succeeds: decision.outcome == Outcome::Accepted,
            },
            _ => return,
        };
        let is_repeated_failure = !access.succeeds && self.order.last() == Some(&access);
        if self.order.len() < MAX_EVENTS && !is_repeated_failure {
            self.order.push(access);
            self.accesses.push(record.at);
        }
    }
}

struct Attacker<'a> {
    rng: &'a mut Rng,
    excluded: &'a [Breach],
    /// The approximate TTL or election timeout.
    scale: Duration,
    scenario: Scenario,
    plan: Plan,
    events: Events,
    /// The schedules that produced a new pair of consecutive accesses.
    corpus: Vec<Scenario>,
    seen: BTreeSet<[Access; 2]>,
}

impl Attacker<'_> {
    fn run(&mut self, simulator: &mut Simulator) -> Option<Attack> {
        self.plan = compile(&self.scenario).expect("a valid schedule").plan;
        self.events =
            Events { monitors: mem::take(&mut self.events.monitors), ..Events::default() };
        self.events.monitors.reset(&self.plan.run_info, &self.plan.config());
        simulator.run(&self.plan, &mut self.events);
        self.events.monitors.finish();
        let seen_count = self.seen.len();
        self.seen.extend(self.events.order.windows(2).map(|pair| [pair[0], pair[1]]));
        if self.seen.len() > seen_count && self.scenario.faults.len() < MAX_INHERITED_FAULTS {
            self.corpus.push(self.scenario.clone());
        }
        let is_violated = self.events.monitors.verdict() == Verdict::Violated;
        let damage = self.events.oracle.damage(&self.plan);
        (is_violated || !damage.is_empty()).then(|| Attack {
            scenario: self.scenario.clone(),
            is_violated,
            damage,
        })
    }

    /// Returns to an earlier schedule, or removes all faults and makes the choices that do not
    /// count as faults.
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
        for index in 0..self.scenario.clients.len() {
            self.scenario.clients[index].starts = Some(Instant::ZERO + self.duration());
            // With a lock service, the choice of node is part of the design.
            if design.group.is_some() && one_in(self.rng, 3) {
                let node = pick(self.rng, design.nodes());
                self.scenario.clients[index].connects_to = Some(node.name);
            }
        }
    }

    fn duration(&mut self) -> Duration {
        let max = self.scale.micros() * pick(self.rng, &[2, 30, 150, 300, 300]) / 100;
        Duration::from_micros(self.rng.u64(1..=max))
    }

    /// Returns a duration that, starting at `from`, usually ends right after a later access.
    fn duration_from(&mut self, from: Instant) -> Duration {
        let later = self.events.accesses.partition_point(|at| *at <= from);
        match self.rng.choice(&self.events.accesses[later..]) {
            Some(at) if !one_in(self.rng, 3) => at.since(from) + Duration::from_micros(1),
            _ => self.duration(),
        }
    }

    fn offset(&mut self) -> Offset {
        Offset::from_micros(self.duration().micros() as i64 * pick(self.rng, &[-1, 1]))
    }

    /// Picks a message of the last run. Choosing the kind first keeps renewals from dominating.
    fn message(&mut self) -> Option<(Instant, MessageName)> {
        let kind = if one_in(self.rng, 3) { 0 } else { self.rng.usize(..KINDS.len()) };
        self.rng.choice(&self.events.messages[kind]).copied()
    }

    fn instant(&mut self) -> Instant {
        let at = (0..4).find_map(|_| self.message()).map_or(0, |(at, _)| at.micros());
        let distance = self.duration().micros() / 4;
        let options = [at.saturating_sub(1), at + 1, at.saturating_sub(distance), at + distance];
        Instant::from_micros(pick(self.rng, &options))
    }

    fn name(&self, process: usize) -> ProcessName {
        self.plan.run_info.names[process].as_str().into()
    }

    /// Adds a random fault, or returns `None` if the chosen fault does not apply to the design.
    fn add_fault(&mut self) -> Option<()> {
        let at = self.instant();
        let length = self.duration_from(at);
        let count = self.plan.run_info.names.len();
        let process = self.rng.usize(..count);
        let other = (process + self.rng.usize(1..count)) % count;
        let from = self.name(process);
        let to = self.name(other);
        let duration = Some(length);
        let fault = match self.rng.u8(..30) {
            0 | 1 => return self.add_pause(process, at, length),
            2..=7 => return self.pause_before_step(),
            8..=10 => return self.retime_message(),
            11 => return self.change_clock(process, at),
            12..=20 => self.message_fault()?,
            21 | 22 => {
                let all = Cut::All(from.clone());
                let both = Cut::Between([from.clone(), to.clone()]);
                let cut = pick(self.rng, &[all, both, Cut::OneWay { from, to }]);
                Fault::Partition { cut, at, duration }
            }
            23 => Fault::Slow { between: [from, to], one_way: self.duration(), at, duration },
            24 | 25 => {
                let can_restart =
                    self.scenario.group.is_none() || process >= self.scenario.clients.len();
                let restart_after = duration.filter(|_| can_restart && !one_in(self.rng, 5));
                let can_shut_down =
                    self.scenario.group.is_none() && process < self.scenario.clients.len();
                if can_shut_down && self.rng.bool() {
                    Fault::Shutdown { process: from, restart_after, at }
                } else {
                    Fault::Crash { process: from, restart_after, at }
                }
            }
            26 => self.forget_fence(at)?,
            _ if self.scenario.group.is_some() => return self.add_transfer(at),
            27 => return self.add_clock_error(at, length),
            _ => self.service_fault(at, length)?,
        };
        self.scenario.faults.push(fault);
        Some(())
    }

    fn message_fault(&mut self) -> Option<Fault> {
        let (sent_at, name) = self.message().filter(|(_, name)| name.n > 0)?;
        let message = name.format(&self.scenario.clients.get(name.client.index())?.name);
        let delay = self.duration_from(sent_at);
        let arrives_once = !name.reply
            && self.excluded.iter().any(|breach| breach.duplicated_request() == Some(name.kind));
        match self.rng.u8(..5) {
            0 => Some(Fault::Drop { message }),
            1..=3 => Some(Fault::Delay { message, by: delay }),
            _ if arrives_once => None,
            _ => Some(Fault::Duplicate { message, after: delay }),
        }
    }

    /// Aims a delayed or duplicated message at another access.
    fn retime_message(&mut self) -> Option<()> {
        let index = self.rng.choice(0..self.scenario.faults.len())?;
        let (Fault::Delay { message, .. } | Fault::Duplicate { message, .. }) =
            &self.scenario.faults[index]
        else {
            return None;
        };
        let mut sent = self.events.messages.iter().flatten();
        let (sent_at, _) =
            sent.find(|(_, name)| name.format(self.plan.run_info.name(name.client)) == *message)?;
        let duration = self.duration_from(*sent_at);
        if let Fault::Delay { by: old, .. } | Fault::Duplicate { after: old, .. } =
            &mut self.scenario.faults[index]
        {
            *old = duration;
        }
        Some(())
    }

    /// Pauses a client between two steps, which a pause at an instant cannot always do.
    fn pause_before_step(&mut self) -> Option<()> {
        let StepStart { at, client, step } = self.rng.choice(&self.events.steps).copied()?;
        let duration = self.duration_from(at);
        let client = &mut self.scenario.clients[client.index()];
        let previous = step_names(client).swap_remove(step.index().checked_sub(1)?)?;
        client.pauses.push(Pause {
            start: PauseStart::After(previous),
            duration,
            ..Pause::default()
        });
        Some(())
    }

    fn add_pause(&mut self, process: usize, at: Instant, duration: Duration) -> Option<()> {
        let is_client = process < self.scenario.clients.len();
        let may_stop_clock = is_client || !self.excluded.contains(&Breach::ClockStops);
        let scope = pick(self.rng, &[None, None, Some(Thread::Worker), Some(Thread::Renewer)]);
        self.scenario.pauses_mut(process)?.push(Pause {
            start: PauseStart::At(at),
            duration,
            scope: scope.filter(|_| is_client),
            stops_clock: (may_stop_clock && one_in(self.rng, 3)).then_some(true),
            ..Pause::default()
        });
        Some(())
    }

    fn change_clock(&mut self, process: usize, at: Instant) -> Option<()> {
        let bounded = self.excluded.iter().find_map(|breach| match breach {
            Breach::ClockDrift { allowance_ppm } => Some(*allowance_ppm as i32),
            _ => None,
        });
        let rate = bounded.unwrap_or_else(|| self.rng.i32(-500_000..=500_000));
        let step = ClockStep { at, by: self.offset() };
        let Scenario { clients, group, service, .. } = &mut self.scenario;
        let clock = match (process.checked_sub(clients.len()), group) {
            (None, _) => &mut clients[process].clock,
            (Some(node), Some(group)) => &mut group.replicas.get_mut(node)?.clock,
            (Some(node), None) => {
                service.nodes.get_mut(node).map_or(&mut service.clock, |node| &mut node.clock)
            }
        };
        if self.rng.bool() {
            clock.rate_ppm = Some(rate);
        } else {
            clock.steps.push(step);
        }
        Some(())
    }

    fn forget_fence(&mut self, at: Instant) -> Option<Fault> {
        let (index, resource) = self.rng.choice(self.scenario.resources.iter().enumerate())?;
        let breach = Breach::ResourceRestart(ResourceId(index as u8));
        let resource = resource.name.clone();
        (!self.excluded.contains(&breach)).then_some(Fault::ForgetFence { resource, at })
    }

    fn add_transfer(&mut self, at: Instant) -> Option<()> {
        let group = self.scenario.group.as_mut()?;
        let [from, to] = [(); 2].map(|()| pick(self.rng, &group.replicas).name);
        let is_valid = from != to && group.transfers.iter().all(|other| other.from != from);
        is_valid.then(|| group.transfers.push(Transfer { at, from, to }))
    }

    /// Sets the lock service's clock forward, and corrects it after `duration`. That ends a lease
    /// and may bring it back.
    fn add_clock_error(&mut self, at: Instant, duration: Duration) -> Option<()> {
        let mut faults = self.scenario.service.system.faults();
        let fault = faults.find(|fault| fault.effect == FaultEffect::StepClock)?;
        let error = self.scale.times(3).micros() as i64;
        for (at, micros) in [(at, error), (at + duration, -error)] {
            self.scenario.faults.push(Fault::Service {
                fault: fault.keyword.to_owned(),
                node: Some(self.name(self.scenario.clients.len())),
                at,
                duration: None,
                by: Some(Offset::from_micros(micros)),
            });
        }
        Some(())
    }

    fn service_fault(&mut self, at: Instant, duration: Duration) -> Option<Fault> {
        let fault = pick(self.rng, &self.scenario.service.system.faults().collect::<Vec<_>>());
        let node = self.scenario.clients.len() + self.rng.usize(..self.plan.run_info.node_count);
        let has_duration = matches!(fault.effect, FaultEffect::Stall | FaultEffect::Restart);
        (!self.excluded.contains(&Breach::ServiceFault(fault.keyword))).then(|| Fault::Service {
            fault: fault.keyword.to_owned(),
            node: Some(self.name(node)),
            at,
            duration: has_duration.then_some(duration),
            by: (fault.effect == FaultEffect::StepClock).then(|| self.offset()),
        })
    }
}
