//! Races between a request to a deposed Raft leader and a write to its successor.

use crate::analysis::explore::harness::Harness;
use crate::analysis::explore::moves::{Move, Start};
use crate::analysis::explore::race::{FAULT_OFFSET, Race, Races};
use crate::analysis::explore::raft::rate_limits;
use crate::analysis::explore::staging::with_lineup;
use crate::analysis::guarantee::{Access, Pattern};
use crate::scenario::{ClockStep, FollowerStart};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{Note, Payload, SafetyRule};
use crate::sim::time::{Duration, Instant, Offset};
use crate::trace::{Record, RecordKind};

/// The staged clients: the access's client, the rival, and an instance that opens a batch of reads.
const CLIENT: ProcessId = ProcessId(0);
const RIVAL: ProcessId = ProcessId(1);
const BATCH_OPENER: ProcessId = ProcessId(2);

impl Races {
    /// Tries the race with different leaders and successors. Returns `None` if it ends early.
    pub(super) fn race_replicas(&mut self, Race { access, rival }: &Race) -> Option<()> {
        let plan = &self.original.plan;
        let group = plan.coordinator.raft()?;
        if access.pattern != Pattern::Read && group.writes_to.is_none() {
            return self.race_simultaneous_updates(access);
        }
        let Some(rival) = *rival else {
            let mut harness = self.original.clone();
            return self.read_after_write(&mut harness, access, access.client, &[]);
        };
        // A lease is most likely to outlast its term if the leader's clock is the slowest and the
        // successor's clock is the fastest.
        let rate = |node: &ProcessId| plan.kernel.processes[node.index()].rate_ppm;
        let nodes = || plan.run_info.nodes();
        let leader = nodes().min_by_key(|node| (rate(node), Some(*node) != group.leader))?;
        let successor = nodes().filter(|node| *node != leader).min_by_key(|node| -rate(node))?;
        let replicas = [leader, successor].map(|node| node.index() - plan.run_info.client_count);
        let timeout = group.election_timeout;
        // A leader checks its quorum once per election timeout, so the phase of a fault matters.
        for quarters in [2, 3, 5] {
            let at = Instant::ZERO + timeout.times(quarters).divided_by(4);
            self.race_deposed_leader(access, rival, replicas, at);
        }
        Some(())
    }

    /// Runs two instances of an unguarded update together, so that both read before either writes.
    fn race_simultaneous_updates(&mut self, access: &Access) -> Option<()> {
        access.cover.err()?;
        let client = access.client.index();
        let instance = (client, self.original.plan.clients[client].starts_at);
        let mut harness = self.stage(with_lineup(&self.original.scenario, &[instance; 2]))?;
        self.try_schedule(&mut harness, &[]);
        Some(())
    }

    /// Stages the race so that the client starts at `at`, and the leader is deposed when the
    /// client sends its request.
    fn race_deposed_leader(
        &mut self,
        access: &Access,
        rival: usize,
        [leader, successor]: [usize; 2],
        at: Instant,
    ) -> Option<()> {
        let settings = self.original.plan.coordinator.raft()?.clone();
        let timeout = settings.election_timeout;
        let client = access.client.index();
        let mut lineup = vec![(client, at), (rival, at + timeout.divided_by(4))];
        if access.pattern == Pattern::Read && !settings.enforces(SafetyRule::CheckForEachRead) {
            lineup.push((client, at));
        }
        let mut scenario = with_lineup(&self.original.scenario, &lineup);
        let group = scenario.group.as_mut()?;
        let names: Vec<_> = group.replicas.iter().map(|replica| replica.name.clone()).collect();
        group.start.leader = Some(names[leader].clone());
        group.start.term = group.start.term.max(Some(1));
        // Election timeouts are random, so the successor may draw the shortest possible value.
        let follower = |index: usize| FollowerStart {
            name: names[index].clone(),
            since_heartbeat: None,
            first_timeout: Some(timeout.times(if index == successor { 1 } else { 2 })),
        };
        group.start.followers = (0..names.len()).filter(|i| *i != leader).map(follower).collect();
        for (index, client) in scenario.clients.iter_mut().enumerate() {
            let replica = if index == RIVAL.index() { successor } else { leader };
            client.connects_to = Some(names[replica].clone());
        }
        let mut harness = self.stage(scenario.clone())?;
        let sent_at = step_start(&self.runner.trace(&mut harness, &[]), access, CLIENT)?;
        scenario.clients[RIVAL.index()].starts = Some(sent_at + timeout.divided_by(4));
        if !settings.enforces(SafetyRule::MonotonicClock) {
            let by = Offset::from_micros(-(timeout.micros() as i64));
            let clock = &mut scenario.group.as_mut()?.replicas[leader].clock;
            clock.steps = vec![ClockStep { at: sent_at + timeout.divided_by(4), by }];
        }
        let mut harness = self.stage(scenario)?;
        let first_replica = harness.plan.run_info.client_count;
        let replicas = [leader, successor].map(|index| ProcessId((first_replica + index) as u8));
        for moves in self.ways_to_depose(&harness, replicas, sent_at)? {
            match access.pattern {
                Pattern::Read => _ = self.read_after_write(&mut harness, access, CLIENT, &moves),
                _ => self.try_schedule(&mut harness, &moves),
            }
        }
        Some(())
    }

    /// Returns the ways to replace a leader without its knowledge, starting at `at`.
    fn ways_to_depose(
        &self,
        harness: &Harness,
        [leader, successor]: [ProcessId; 2],
        at: Instant,
    ) -> Option<Vec<Vec<Move>>> {
        let plan = &harness.plan;
        let group = harness.plan.coordinator.raft()?;
        let duration = self.cap_duration(group.election_timeout.times(3));
        let outage = self.cap_duration(group.election_timeout.times(3).divided_by(2));
        let cut_at = at - group.election_timeout.times(2).divided_by(5);
        let isolate = |at| Move::Isolate { replica: leader, at, duration };
        let cut = |node| Move::Cut { between: [leader, node], at: cut_at, duration };
        let voters = plan.run_info.nodes().filter(|node| ![leader, successor].contains(node));
        let voters: Vec<_> = voters.take(plan.run_info.node_count / 2).collect();
        // Voters that lost contact early are free to vote as soon as the successor campaigns.
        let with_free_voters = |moves: &[Move]| -> Vec<_> {
            voters.iter().copied().map(cut).chain(moves.iter().copied()).collect()
        };
        let restart = |&process| Move::Crash { process, at, restart_after: Some(FAULT_OFFSET) };
        let sender = if plan.clients.len() > BATCH_OPENER.index() { BATCH_OPENER } else { CLIENT };
        let mid_batch = at + harness.one_way(sender, leader) + group.read_time.divided_by(2);
        let pause = Move::Pause { process: leader, start: Start::At(mid_batch), duration: outage };
        let mut schedules = vec![
            vec![isolate(at)],
            vec![cut(successor)],
            with_free_voters(&[pause, isolate(mid_batch)]),
            vec![
                Move::Transfer { at, from: leader, to: successor },
                isolate(at + harness.one_way(leader, successor) + Duration::from_micros(1)),
            ],
            voters.iter().map(restart).chain([cut(successor), isolate(at)]).collect(),
            with_free_voters(&[isolate(at)]),
        ];
        let clocks = self.bounds.clocks;
        if clocks.may_stop {
            let suspend = Move::Suspend { replica: leader, at, duration: outage };
            schedules.push(with_free_voters(&[suspend, isolate(at)]));
        }
        let [slowest, _] = rate_limits(plan, leader, clocks.drift_ppm);
        let [_, fastest] = rate_limits(plan, successor, clocks.drift_ppm);
        let drift = |replica: ProcessId, rate_ppm| {
            let original = plan.kernel.processes[replica.index()].rate_ppm;
            Move::Drift { replica, original, rate_ppm }
        };
        for drift in [drift(leader, slowest), drift(successor, fastest)] {
            schedules.push(with_free_voters(&[drift, isolate(at)]));
        }
        if let Some(resource) = group.writes_to {
            let between = [leader, resource];
            let slow = Move::SlowLink { between, at, one_way: duration };
            let isolate_after_forwarding =
                isolate(at + group.heartbeat.min(group.election_timeout.divided_by(8)));
            schedules.push(vec![slow, isolate_after_forwarding]);
            if self.may_erase_fence(harness, resource) {
                schedules.push(vec![
                    slow,
                    isolate_after_forwarding,
                    Move::ForgetFence { resource, at: at + duration },
                ]);
            }
        }
        Some(schedules)
    }

    /// Shifts `reader` so that its read starts just after another client's write is acknowledged.
    fn read_after_write(
        &mut self,
        harness: &mut Harness,
        access: &Access,
        reader: ProcessId,
        moves: &[Move],
    ) -> Option<()> {
        if self.should_stop() {
            return None;
        }
        let trace = self.runner.trace(harness, moves);
        let starts = harness.plan.clients[reader.index()].starts_at;
        let lead_time = step_start(&trace, access, reader)?.since(starts);
        let acknowledgments = trace.iter().filter_map(|record| match record.kind {
            RecordKind::Sent { to, payload: Payload::WriteResponse { .. }, arrives_at, .. } => {
                arrives_at.filter(|_| to != reader)
            }
            _ => None,
        });
        for acknowledged_at in acknowledgments.take(2) {
            let starts = acknowledged_at.micros().saturating_sub(lead_time.micros()) + 1;
            let mut scenario = harness.scenario.clone();
            scenario.clients[reader.index()].starts =
                Some(Instant::from_micros(starts.next_multiple_of(FAULT_OFFSET.micros())));
            let mut shifted = self.stage(scenario)?;
            self.try_schedule(&mut shifted, moves);
        }
        Some(())
    }
}

/// Returns the time at which `client` starts the access's step.
fn step_start(trace: &[Record], access: &Access, client: ProcessId) -> Option<Instant> {
    let start = trace.iter().find(|record| match record.kind {
        RecordKind::Note { note: Note::StepStarted { step, .. }, .. } => {
            (record.process, step) == (client, access.step)
        }
        _ => false,
    });
    start.map(|record| record.at)
}
