//! What can be done to a run: one family of moves for each thing that happened in it.

use crate::explore::base::Base;
use crate::explore::occasions::Occasions;
use crate::explore::runner::Runner;
use crate::explore::{Bounds, Clocks, Move, Start, group};
use crate::id::ProcessId;
use crate::lease::{FaultEffect, ServiceFault};
use crate::protocol::MessageName;
use crate::scenario::{Plan, step_names};
use crate::time::{Duration, Instant, Offset};

/// Moves that differ only in their length, or a single move.
#[derive(Clone, Copy, Debug)]
pub(super) struct Family {
    /// When what is disturbed happens, at first and for the last time: a lock service that keeps a queue
    /// answers a request more than once, and a fault concerns all of these answers.
    pub(super) from: Instant,
    pub(super) last: Instant,
    /// The move; its length is the first that is tried.
    pub(super) first: Move,
    /// The greatest length, in microseconds, if it has one that can be chosen.
    pub(super) longest: Option<u64>,
}

/// The families of a run of the base with these moves that disturb what happens at `from` or later.
pub(super) fn families(
    runner: &mut Runner,
    base: &mut Base,
    moves: &[Move],
    from: Instant,
    bounds: &Bounds,
) -> Vec<Family> {
    let mut occasions = Occasions::new(&base.plan.run_info);
    runner.show(base, moves, &mut occasions);
    occasions.thin_out(bounds.longest);
    let mut found = Collector { families: Vec::new(), longest: bounds.longest.micros().max(1) };
    for &(pause, at) in &occasions.pauses {
        found.own_pause(base, pause, at);
    }
    let names: Vec<_> = base.scenario.clients.iter().map(step_names).collect();
    for &(client, step, at) in &occasions.steps {
        if names[client.index()].get(step.index()).is_some_and(Option::is_some) {
            found.pause(client, Start::After(step), at);
        }
    }
    let is_group = base.plan.coordinator.raft().is_some();
    for &(client, at, _) in &occasions.of_clients {
        found.pause(client, Start::At(at), at);
        // Nobody in a group waits for a client.
        if !is_group {
            found.crash(client, at);
        }
    }
    for &(message, at, last) in &occasions.messages {
        let others = found.families.len();
        found.message(message, at);
        found.families[others..].iter_mut().for_each(|family| family.last = last);
    }
    if is_group {
        found.group(&base.plan, &occasions, bounds.clocks);
    }
    for fault in base.scenario.service.system.faults().filter(|_| !is_group) {
        if bounds.resets_tokens || !fault.forgets_tokens {
            for &(node, at, _) in &occasions.of_service {
                found.service(fault, node, at);
            }
        }
    }
    found.families.retain(|family| family.last >= from);
    // The last one is tried first.
    found.families.reverse();
    found.families
}

struct Collector {
    families: Vec<Family>,
    longest: u64,
}

impl Collector {
    fn once(&mut self, from: Instant, first: Move) {
        self.families.push(Family { from, last: from, first, longest: None });
    }

    fn sweep(&mut self, from: Instant, first: Move) {
        let (first, longest) = (first.lasting(1), Some(self.longest));
        self.families.push(Family { from, last: from, first, longest });
    }

    /// Changes the length of a pause, if it is the scenario's own and has not been changed yet.
    fn own_pause(&mut self, base: &Base, pause: u16, at: Instant) {
        let setup = &base.plan.kernel.pauses[usize::from(pause)];
        let place = base.plan.run_info.pauses[usize::from(pause)].place;
        let (process, was) = (setup.process, setup.length);
        let own = base.scenario.pauses(process.index()).get(place);
        if own.is_some_and(|own| own.length == was) {
            self.sweep(at, Move::Resize { process, place: place as u16, was, length: was });
        }
    }

    fn pause(&mut self, process: ProcessId, start: Start, at: Instant) {
        self.sweep(at, Move::Pause { process, start, length: Duration::ZERO });
    }

    /// Whatever happens to replicas.
    fn group(&mut self, plan: &Plan, occasions: &Occasions, clocks: Clocks) {
        let mut of_replicas: Vec<_> =
            occasions.of_service.iter().map(|(replica, at, _)| (*replica, *at)).collect();
        of_replicas.sort_by_key(|(replica, at)| (*at, *replica));
        of_replicas.dedup();
        for &(replica, at) in &of_replicas {
            self.pause(replica, Start::At(at), at);
            self.crash(replica, at);
        }
        for (at, one) in group::moves(plan, &of_replicas, &occasions.leaders, clocks) {
            match one.length() {
                Some(_) => self.sweep(at, one),
                None => self.once(at, one),
            }
        }
    }

    fn crash(&mut self, process: ProcessId, at: Instant) {
        let crash = Move::Crash { process, at, restart_after: None };
        self.once(at, crash);
        self.sweep(at, crash);
    }

    fn message(&mut self, message: MessageName, at: Instant) {
        self.once(at, Move::Drop { message });
        self.sweep(at, Move::Delay { message, by: Duration::ZERO });
        // The answer to a copy is ignored, and so is the copy of an answer.
        if !message.reply {
            self.sweep(at, Move::Duplicate { message, after: Duration::ZERO });
        }
    }

    fn service(&mut self, fault: &ServiceFault, node: ProcessId, at: Instant) {
        let with = |by| Move::Service { fault: fault.word, node, at, length: None, by };
        match fault.effect {
            FaultEffect::Stall => self.sweep(at, with(None)),
            FaultEffect::Tell => self.once(at, with(None)),
            FaultEffect::Restart => {
                self.once(at, with(None));
                self.sweep(at, with(None));
            }
            FaultEffect::StepClock => {
                let by = self.longest as i64;
                self.once(at, with(Some(Offset::from_micros(by))));
                self.once(at, with(Some(Offset::from_micros(-by))));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::occasions::is_attempt;
    use crate::scenario::Document;

    fn n_families(retry_every: &str) -> usize {
        let text = format!(
            r#"{{ "leaseline": 1, "clients": [
                {{ "name": "A", "steps": [ {{ "acquire": {{}} }}, {{ "work": "5s" }}, {{ "release": {{}} }} ] }},
                {{ "name": "B", "starts": "100ms", "lease": {{ "retry_every": "{retry_every}" }},
                   "steps": [ {{ "acquire": {{}} }} ] }} ] }}"#
        );
        let scenario = Document::parse(&text).expect("it is valid").scenario;
        let mut base = Base::new(scenario.clone()).expect("it can be run");
        let bounds = Bounds::usual(&scenario).expect("it can be run");
        families(&mut Runner::default(), &mut base, &[], Instant::ZERO, &bounds).len()
    }

    /// B is told that it waits, and later that it holds the lease: both answer its first request.
    #[test]
    fn answers_of_one_name_are_one_family_as_long_as_the_last_is_to_come() {
        let entry = crate::scenario::gallery_entry("old-commit").expect("the gallery has it");
        let scenario = Document::parse(entry.json).expect("it is valid").scenario;
        let mut base = Base::new(scenario.clone()).expect("it can be run");
        let bounds = Bounds::usual(&scenario).expect("it can be run");
        let lost = |base: &mut Base, from| {
            let all = families(&mut Runner::default(), base, &[], from, &bounds);
            let lost = all.into_iter().filter_map(|family| match family.first {
                Move::Drop { message }
                    if message.reply && is_attempt(&MessageName { reply: false, ..message }) =>
                {
                    Some((message.client, family.from))
                }
                _ => None,
            });
            lost.filter(|(client, _)| *client == ProcessId(1)).collect::<Vec<_>>()
        };
        let whole = lost(&mut base, Instant::ZERO);
        let later = lost(&mut base, Instant::from_micros(10_000_000));
        assert!(
            !later.is_empty() && later.iter().all(|it| whole.contains(it)),
            "{whole:?} {later:?}"
        );
        assert!(later[0].1 < Instant::from_micros(10_000_000), "{later:?}");
    }

    #[test]
    fn asking_for_the_lock_more_often_gives_no_more_to_try() {
        assert_eq!(n_families("1s"), n_families("10ms"));
    }
}
