//! Enumerates the moves that apply to a run.
//!
//! A *move* is one injected fault. Most moves can last any time, so they are listed as *families*:
//! one entry for "pause A here" stands for every duration of that pause. The search later *sweeps*
//! through those durations.

use crate::explore::execute::injection_points::{
    InjectionPoints, ProcessEvent, SentMessage, StartedPause, StepStart,
};
use crate::explore::execute::runner::Runner;
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::moves::{Move, Start, TimedMove};
use crate::explore::schedule::options::{Clocks, FaultBounds};
use crate::explore::search::raft_moves;
use leaseline_engine::model::service::{FaultEffect, ServiceFault};
use leaseline_engine::run::{Coordinator, Plan};
use leaseline_engine::scenario::step_names;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::PauseSetup;
use leaseline_engine::sim::time::{Duration, Instant, Offset};

/// Moves that differ only in their duration, or a single move.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Family {
    /// The time of the first affected event.
    pub(crate) from: Instant,
    /// The time of the last affected event. A queueing lock service responds to one request several
    /// times, and a fault affects every response.
    pub(crate) last_event_at: Instant,
    /// The shortest move of the family.
    pub(crate) shortest_move: Move,
    /// The maximum duration in microseconds, or `None` for a single move.
    pub(crate) max_duration: Option<u64>,
}

/// Runs the schedule `moves` and returns the families that affect its events at or after `from`.
pub(crate) fn families(
    runner: &mut Runner,
    injector: &mut Injector,
    moves: &[Move],
    from: Instant,
    bounds: &FaultBounds,
) -> Vec<Family> {
    let mut points = InjectionPoints::new(&injector.plan.run_info);
    runner.run_with(injector, moves, &mut points);
    points.prune(bounds.max_duration);

    let mut collector =
        Collector { families: Vec::new(), max_duration: bounds.max_duration.micros().max(1) };
    for &pause in &points.pauses {
        collector.add_resize(injector, pause);
    }
    collector.add_client_moves(injector, &points);
    for &message in &points.messages {
        collector.add_message_faults(message);
    }
    match &injector.plan.coordinator {
        Coordinator::Raft(_) => collector.add_replica_moves(&injector.plan, &points, bounds.clocks),
        Coordinator::Lock(service) => {
            let faults = service.system.faults();
            for fault in faults.filter(|fault| bounds.resets_tokens || service.is_ordinary(fault)) {
                for event in &points.node_events {
                    collector.add_service_fault(fault, event.process, event.at);
                }
            }
        }
    }

    collector.families.retain(|family| family.last_event_at >= from);
    // The search pops families off the end of the list.
    collector.families.reverse();
    collector.families
}

/// Builds the list of families.
struct Collector {
    families: Vec<Family>,
    /// The longest duration to sweep, in microseconds.
    max_duration: u64,
}

impl Collector {
    /// Adds a family that consists of one move.
    fn add_single(&mut self, from: Instant, shortest_move: Move) {
        self.families.push(Family { from, last_event_at: from, shortest_move, max_duration: None });
    }

    /// Adds a family with every duration of a move. The duration that the move has is ignored.
    fn add_sweep(&mut self, from: Instant, shortest_move: Move) {
        let shortest_move = shortest_move.with_duration(1);
        let max_duration = Some(self.max_duration);
        self.families.push(Family { from, last_event_at: from, shortest_move, max_duration });
    }

    /// Resizes one of the scenario's own pauses, unless an earlier move already did.
    fn add_resize(&mut self, injector: &Injector, pause: StartedPause) {
        let PauseSetup { process, duration, .. } = injector.plan.kernel.pauses[pause.index];
        let index_in_process = injector.plan.run_info.pauses[pause.index].index;
        let declared = injector.scenario.pauses(process.index()).get(index_in_process);
        // A pause that a move added is not declared, and one that a move resized has changed.
        if declared.is_some_and(|declared| declared.duration == duration) {
            let index = index_in_process as u16;
            self.add_sweep(pause.at, Move::Resize { process, index, original: duration, duration });
        }
    }

    /// Adds a pause after each step, and a pause at each event. With a lock service, clients can
    /// also crash at each event.
    fn add_client_moves(&mut self, injector: &Injector, points: &InjectionPoints) {
        // A pause can only follow a step that has a name.
        let names: Vec<_> = injector.scenario.clients.iter().map(step_names).collect();
        for &StepStart { client, step, at } in &points.steps {
            if names[client.index()].get(step.index()).is_some_and(Option::is_some) {
                self.add_pause(client, Start::After(step), at);
            }
        }

        // A pause at a tick comes too late to hold it back. Later ticks are like the first few.
        for (client, settings) in injector.plan.run_info.clients().zip(&injector.plan.clients) {
            for tick in settings.ticks().take(3).filter(|tick| tick.at > Instant::ZERO) {
                let at = tick.at - Duration::from_millis(1);
                self.add_pause(client, Start::At(at), at);
            }
        }
        for &ProcessEvent { process, at, .. } in &points.client_events {
            self.add_pause(process, Start::At(at), at);
            if injector.strategy.checks_progress {
                self.add_crashes(process, at);
            }
        }
    }

    fn add_pause(&mut self, process: ProcessId, start: Start, at: Instant) {
        self.add_sweep(at, Move::Pause { process, start, duration: Duration::ZERO });
    }

    /// Adds pauses, crashes and the Raft-specific moves at each event of a replica.
    fn add_replica_moves(&mut self, plan: &Plan, points: &InjectionPoints, clocks: Clocks) {
        let mut events = points.node_events.clone();
        events.sort_by_key(|event| (event.at, event.process));
        events.dedup_by_key(|event| (event.at, event.process));

        for &ProcessEvent { process, at, .. } in &events {
            self.add_pause(process, Start::At(at), at);
            self.add_crashes(process, at);
        }
        for TimedMove { mv, from } in raft_moves::moves(plan, &events, &points.elections, clocks) {
            match mv.duration() {
                Some(_) => self.add_sweep(from, mv),
                None => self.add_single(from, mv),
            }
        }
    }

    /// Adds a permanent crash, and crashes that are followed by a restart.
    fn add_crashes(&mut self, process: ProcessId, at: Instant) {
        let crash = Move::Crash { process, at, restart_after: None };
        self.add_single(at, crash);
        // The duration of a crash is the time until the restart.
        self.add_sweep(at, crash);
    }

    fn add_message_faults(&mut self, sent: SentMessage) {
        let SentMessage { name: message, first_sent_at, last_sent_at } = sent;
        let first_new = self.families.len();
        self.add_single(first_sent_at, Move::Drop { message });
        self.add_sweep(first_sent_at, Move::Delay { message, by: Duration::ZERO });
        // Clients ignore duplicate responses.
        if !message.reply {
            self.add_sweep(first_sent_at, Move::Duplicate { message, after: Duration::ZERO });
        }

        // These faults affect every message with the name, up to the last.
        for family in &mut self.families[first_new..] {
            family.last_event_at = last_sent_at;
        }
    }

    fn add_service_fault(&mut self, fault: &ServiceFault, node: ProcessId, at: Instant) {
        let with_jump = |by| Move::Service { fault: fault.keyword, node, at, duration: None, by };
        let plain = with_jump(None);
        match fault.effect {
            FaultEffect::Stall => self.add_sweep(at, plain),
            FaultEffect::Notify => self.add_single(at, plain),
            // Restart without downtime, and with every length of downtime.
            FaultEffect::Restart => {
                self.add_single(at, plain);
                self.add_sweep(at, plain);
            }
            // Try only the largest jump in each direction.
            FaultEffect::StepClock => {
                let jump = self.max_duration as i64;
                self.add_single(at, with_jump(Some(Offset::from_micros(jump))));
                self.add_single(at, with_jump(Some(Offset::from_micros(-jump))));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::schedule::options::Options;
    use leaseline_engine::scenario::Document;
    use leaseline_engine::sim::protocol::RequestKind;

    /// Returns the families of a scenario's own run that affect events at or after `from`.
    fn families_of(json: &str, from: Instant) -> Vec<Family> {
        let scenario = Document::parse(json).unwrap().scenario;
        let bounds = Options::default().bounds(&scenario).unwrap();
        let mut injector = Injector::new(scenario).unwrap();
        families(&mut Runner::default(), &mut injector, &[], from, &bounds)
    }

    /// B's first request gets two responses: first "queued", then "granted".
    #[test]
    fn responses_to_one_request_form_one_family() {
        const B: ProcessId = ProcessId(1);
        let json = r#"{ "leaseline": 1, "service": { "system": "etcd" }, "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "20s" }, { "release": {} }] },
            { "name": "B", "starts": "2s", "steps": [{ "acquire": {} }, { "work": "1s" }] } ] }"#;
        let drops_response_to_b = |family: &Family| match family.shortest_move {
            Move::Drop { message } => {
                message.client == B && message.kind == RequestKind::Acquire && message.reply
            }
            _ => false,
        };
        let drop_times = |from| -> Vec<Instant> {
            let drops = families_of(json, from).into_iter().filter(drops_response_to_b);
            drops.map(|family| family.from).collect()
        };

        let between_responses = Instant::ZERO + Duration::from_seconds(10);
        let all = drop_times(Instant::ZERO);
        let later = drop_times(between_responses);
        // The family still applies after the first response, and still starts at that response.
        assert!(!later.is_empty());
        assert!(later.iter().all(|at| all.contains(at)), "{all:?} {later:?}");
        assert!(later[0] < between_responses, "{later:?}");
    }

    #[test]
    fn faster_retries_add_no_families() {
        let template = r#"{ "leaseline": 1, "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "5s" }, { "release": {} }] },
            { "name": "B", "starts": "100ms", "lease": { "retry_every": "INTERVAL" },
              "steps": [{ "acquire": {} }] } ] }"#;
        let family_count =
            |interval| families_of(&template.replace("INTERVAL", interval), Instant::ZERO).len();
        assert_eq!(family_count("1s"), family_count("10ms"));
    }
}
