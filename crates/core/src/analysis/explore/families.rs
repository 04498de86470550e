//! Enumerates the moves that apply to a run.

use crate::analysis::explore::harness::Harness;
use crate::analysis::explore::moves::{Move, Start};
use crate::analysis::explore::points::InjectionPoints;
use crate::analysis::explore::runner::Runner;
use crate::analysis::explore::{Clocks, FaultBounds, raft};
use crate::model::service::{FaultEffect, ServiceFault};
use crate::run::{Coordinator, Plan};
use crate::scenario::step_names;
use crate::sim::id::ProcessId;
use crate::sim::protocol::MessageName;
use crate::sim::time::{Duration, Instant, Offset};

/// Moves that differ only in their duration, or a single move.
#[derive(Clone, Copy, Debug)]
pub(super) struct Family {
    /// The time of the first affected event.
    pub(super) from: Instant,
    /// The time of the last affected event. A queueing lock service responds to one request several
    /// times, and a fault affects every response.
    pub(super) last_event_at: Instant,
    /// The shortest move of the family.
    pub(super) shortest_move: Move,
    /// The maximum duration in microseconds, or `None` for a single move.
    pub(super) max_duration: Option<u64>,
}

/// Runs the schedule `moves` and returns the families that affect its events at or after `from`.
pub(super) fn families(
    runner: &mut Runner,
    harness: &mut Harness,
    moves: &[Move],
    from: Instant,
    bounds: &FaultBounds,
) -> Vec<Family> {
    let mut points = InjectionPoints::new(&harness.plan.run_info);
    runner.run_with(harness, moves, &mut points);
    points.prune(bounds.max_duration);
    let mut collector =
        Collector { families: Vec::new(), max_duration: bounds.max_duration.micros().max(1) };
    for &(pause, at) in &points.pauses {
        collector.add_resize(harness, pause, at);
    }
    let names: Vec<_> = harness.scenario.clients.iter().map(step_names).collect();
    for &(client, step, at) in &points.steps {
        if names[client.index()].get(step.index()).is_some_and(Option::is_some) {
            collector.add_pause(client, Start::After(step), at);
        }
    }
    for &(client, at, _) in &points.client_events {
        collector.add_pause(client, Start::At(at), at);
        if harness.strategy.checks_progress {
            collector.add_crashes(client, at);
        }
    }
    for &(message, at, last_event_at) in &points.messages {
        let first_new = collector.families.len();
        collector.add_message_faults(message, at);
        collector.families[first_new..]
            .iter_mut()
            .for_each(|family| family.last_event_at = last_event_at);
    }
    match &harness.plan.coordinator {
        Coordinator::Raft(_) => collector.add_replica_moves(&harness.plan, &points, bounds.clocks),
        Coordinator::Lock(service) => {
            let faults = service.system.faults();
            for fault in faults.filter(|fault| bounds.resets_tokens || service.is_ordinary(fault)) {
                for &(node, at, _) in &points.node_events {
                    collector.add_service_fault(fault, node, at);
                }
            }
        }
    }
    collector.families.retain(|family| family.last_event_at >= from);
    // The search pops families off the end.
    collector.families.reverse();
    collector.families
}

struct Collector {
    families: Vec<Family>,
    max_duration: u64,
}

impl Collector {
    fn add_single(&mut self, from: Instant, shortest_move: Move) {
        self.families.push(Family { from, last_event_at: from, shortest_move, max_duration: None });
    }

    fn add_sweep(&mut self, from: Instant, shortest_move: Move) {
        let shortest_move = shortest_move.with_duration(1);
        let max_duration = Some(self.max_duration);
        self.families.push(Family { from, last_event_at: from, shortest_move, max_duration });
    }

    /// Resizes one of the scenario's own pauses, unless an earlier move already did.
    fn add_resize(&mut self, harness: &Harness, pause: u16, at: Instant) {
        let setup = &harness.plan.kernel.pauses[usize::from(pause)];
        let index = harness.plan.run_info.pauses[usize::from(pause)].index;
        let process = setup.process;
        let original = setup.duration;
        let declared_pause = harness.scenario.pauses(process.index()).get(index);
        if declared_pause.is_some_and(|declared_pause| declared_pause.duration == original) {
            self.add_sweep(
                at,
                Move::Resize { process, index: index as u16, original, duration: original },
            );
        }
    }

    fn add_pause(&mut self, process: ProcessId, start: Start, at: Instant) {
        self.add_sweep(at, Move::Pause { process, start, duration: Duration::ZERO });
    }

    fn add_replica_moves(&mut self, plan: &Plan, points: &InjectionPoints, clocks: Clocks) {
        let mut replica_events: Vec<_> =
            points.node_events.iter().map(|(replica, at, _)| (*replica, *at)).collect();
        replica_events.sort_by_key(|(replica, at)| (*at, *replica));
        replica_events.dedup();
        for &(replica, at) in &replica_events {
            self.add_pause(replica, Start::At(at), at);
            self.add_crashes(replica, at);
        }
        for (at, mv) in raft::moves(plan, &replica_events, &points.leaders, clocks) {
            match mv.duration() {
                Some(_) => self.add_sweep(at, mv),
                None => self.add_single(at, mv),
            }
        }
    }

    fn add_crashes(&mut self, process: ProcessId, at: Instant) {
        let crash = Move::Crash { process, at, restart_after: None };
        self.add_single(at, crash);
        self.add_sweep(at, crash);
    }

    fn add_message_faults(&mut self, message: MessageName, at: Instant) {
        self.add_single(at, Move::Drop { message });
        self.add_sweep(at, Move::Delay { message, by: Duration::ZERO });
        // Clients ignore duplicate responses.
        if !message.reply {
            self.add_sweep(at, Move::Duplicate { message, after: Duration::ZERO });
        }
    }

    fn add_service_fault(&mut self, fault: &ServiceFault, node: ProcessId, at: Instant) {
        let fault_move = |by| Move::Service { fault: fault.keyword, node, at, duration: None, by };
        match fault.effect {
            FaultEffect::Stall => self.add_sweep(at, fault_move(None)),
            FaultEffect::Notify => self.add_single(at, fault_move(None)),
            FaultEffect::Restart => {
                self.add_single(at, fault_move(None));
                self.add_sweep(at, fault_move(None));
            }
            FaultEffect::StepClock => {
                let by = self.max_duration as i64;
                self.add_single(at, fault_move(Some(Offset::from_micros(by))));
                self.add_single(at, fault_move(Some(Offset::from_micros(-by))));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::analysis::explore::Options;
    use crate::analysis::explore::points::is_acquire_request;
    use crate::scenario::Document;

    fn family_count(retry_every: &str) -> usize {
        let text = format!(
            r#"{{ "leaseline": 1, "clients": [
                {{ "name": "A", "steps": [ {{ "acquire": {{}} }}, {{ "work": "5s" }}, {{ "release": {{}} }} ] }},
                {{ "name": "B", "starts": "100ms", "lease": {{ "retry_every": "{retry_every}" }},
                   "steps": [ {{ "acquire": {{}} }} ] }} ] }}"#
        );
        let scenario = Document::parse(&text).unwrap().scenario;
        let mut harness = Harness::new(scenario.clone()).unwrap();
        let bounds = Options::default().bounds(&scenario).unwrap();
        families(&mut Runner::default(), &mut harness, &[], Instant::ZERO, &bounds).len()
    }

    /// B's first request gets two responses: first "queued", then "granted".
    #[test]
    fn responses_to_one_request_form_one_family() {
        let json = r#"{ "leaseline": 1, "service": { "system": "etcd" }, "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "20s" }, { "release": {} }] },
            { "name": "B", "starts": "2s", "steps": [{ "acquire": {} }, { "work": "1s" }] } ] }"#;
        let scenario = Document::parse(json).unwrap().scenario;
        let mut harness = Harness::new(scenario.clone()).unwrap();
        let bounds = Options::default().bounds(&scenario).unwrap();
        let dropped_responses = |harness: &mut Harness, from| {
            let all = families(&mut Runner::default(), harness, &[], from, &bounds);
            let drops = all.into_iter().filter_map(|family| match family.shortest_move {
                Move::Drop { message }
                    if message.reply
                        && is_acquire_request(&MessageName { reply: false, ..message }) =>
                {
                    Some((message.client, family.from))
                }
                _ => None,
            });
            drops.filter(|(client, _)| *client == ProcessId(1)).collect::<Vec<_>>()
        };
        let from_start = dropped_responses(&mut harness, Instant::ZERO);
        let later = dropped_responses(&mut harness, Instant::from_micros(10_000_000));
        assert!(
            !later.is_empty() && later.iter().all(|drop| from_start.contains(drop)),
            "{from_start:?} {later:?}"
        );
        assert!(later[0].1 < Instant::from_micros(10_000_000), "{later:?}");
    }

    #[test]
    fn faster_retries_add_no_families() {
        assert_eq!(family_count("1s"), family_count("10ms"));
    }
}
