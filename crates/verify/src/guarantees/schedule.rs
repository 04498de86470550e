//! Attacks a design with random faults. Shares only the simulator and monitors with the explorer.

use fastrand::Rng;
use leaseline::guarantee::Breach;
use leaseline::id::{ProcessId, ResourceId};
use leaseline::kernel::{Observer, Thread};
use leaseline::lease::FaultEffect;
use leaseline::property::Monitors;
use leaseline::protocol::{MessageName, Note, Payload, RequestKind};
use leaseline::scenario::{
    ClockStep, Cut, Fault, Pause, PauseStart, Plan, ProcessName, Simulator, Transfer, compile,
};
use leaseline::time::{Duration, Instant, Offset};
use leaseline::trace::{Record, RecordKind};
use leaseline::{Scenario, Verdict};

use crate::guarantees::{add_copy, one_in, pick};

/// The maximum number of faults in a schedule.
const MAX_FAULTS: usize = 6;

/// Runs `count` random schedules that avoid the `excluded` faults, and yields the harmful ones.
///
/// Each schedule adds one fault to the previous schedule and aims that fault at an event of the
/// previous run. After six faults, the sequence starts over with new start times and clients.
pub fn harmful_schedules<'a>(
    rng: &'a mut Rng,
    design: &'a Scenario,
    excluded: &'a [Breach],
    count: usize,
) -> impl Iterator<Item = Scenario> + 'a {
    let plan = compile(design).expect("a valid design").plan;
    let scale = Duration::from_micros(plan.until().micros() / 8);
    let (scenario, events) = (design.clone(), Events::default());
    let mut attacker = Attacker { rng, excluded, scale, scenario, plan, events };
    let mut simulator = Simulator::default();
    (0..count).filter_map(move |index| {
        if index % (MAX_FAULTS + 1) == 0 {
            attacker.start_over(design);
        } else {
            while attacker.add_fault().is_none() {}
        }
        attacker.is_harmful(&mut simulator).then(|| attacker.scenario.clone())
    })
}

/// The monitors of a run, and the events at which the next fault can aim.
#[derive(Default)]
struct Events {
    monitors: Monitors,
    /// The messages that clients sent or received and their send times, by kind of request.
    messages: [Vec<(Instant, MessageName)>; KINDS.len()],
    /// The client of each grant.
    holders: Vec<ProcessId>,
}

const KINDS: [RequestKind; 6] = {
    use RequestKind::{Acquire, Check, Read, Release, Renew, Write};
    [Write, Read, Acquire, Renew, Release, Check]
};

impl Observer<Payload, Note> for Events {
    fn observe(&mut self, record: &Record) {
        self.monitors.observe(record);
        if let RecordKind::Sent { label, .. } = record.kind {
            let name = MessageName::from_label(label);
            if let Some(kind) = KINDS.iter().position(|kind| *kind == name.kind) {
                self.messages[kind].push((record.at, name));
            }
        } else if let RecordKind::Note { note: Note::Granted { client, .. }, .. } = record.kind {
            self.holders.push(client);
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
}

impl Attacker<'_> {
    fn is_harmful(&mut self, simulator: &mut Simulator) -> bool {
        self.plan = compile(&self.scenario).expect("a valid schedule").plan;
        self.events.messages.iter_mut().for_each(Vec::clear);
        self.events.holders.clear();
        self.events.monitors.reset(&self.plan.run_info, &self.plan.config());
        simulator.run(&self.plan, &mut self.events);
        self.events.monitors.finish();
        // Many faults can lead to a second grant, so this assumption is checked after the run.
        let holders = &self.events.holders;
        let is_excluded = self.excluded.contains(&Breach::IdentityReused)
            && (0..holders.len()).any(|index| holders[..index].contains(&holders[index]));
        !is_excluded && self.events.monitors.verdict() == Verdict::Violated
    }

    /// Removes all faults and makes the choices that do not count as faults.
    fn start_over(&mut self, design: &Scenario) {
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
        let (at, length) = (self.instant(), self.duration());
        let count = self.plan.run_info.names.len();
        let process = self.rng.usize(..count);
        let other = (process + self.rng.usize(1..count)) % count;
        let (from, to, duration) = (self.name(process), self.name(other), Some(length));
        let fault = match self.rng.u8(..20) {
            0..=4 => return self.add_pause(process, at, length),
            5 => return self.change_clock(process, at),
            6..=10 => self.message_fault(length)?,
            11 | 12 => {
                let (all, both) =
                    (Cut::All(from.clone()), Cut::Between([from.clone(), to.clone()]));
                let cut = pick(self.rng, &[all, both, Cut::OneWay { from, to }]);
                Fault::Partition { cut, at, duration }
            }
            13 => Fault::Slow { between: [from, to], one_way: self.duration(), at, duration },
            14 | 15 => {
                let can_restart =
                    self.scenario.group.is_none() || process >= self.scenario.clients.len();
                let restart_after = duration.filter(|_| can_restart && !one_in(self.rng, 5));
                Fault::Crash { process: from, restart_after, at }
            }
            16 => self.forget_fence(at)?,
            _ if self.scenario.group.is_some() => return self.add_transfer(at),
            _ => self.service_fault(at, length)?,
        };
        self.scenario.faults.push(fault);
        Some(())
    }

    fn message_fault(&mut self, delay: Duration) -> Option<Fault> {
        let (_, name) = self.message().filter(|(_, name)| name.n > 0)?;
        let message = name.format(&self.scenario.clients.get(name.client.index())?.name);
        Some(match self.rng.u8(..5) {
            0 => Fault::Drop { message },
            1 | 2 => Fault::Delay { message, by: delay },
            _ => Fault::Duplicate { message, after: delay },
        })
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
