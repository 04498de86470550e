//! Races between a request to a deposed Raft leader and a write to its successor.

use crate::analysis::explore::harness::Harness;
use crate::analysis::explore::moves::{Move, Start};
use crate::analysis::explore::race::{CLIENT, FAULT_OFFSET, RIVAL, Race, Races};
use crate::analysis::explore::raft::rate_limits;
use crate::analysis::explore::staging::{Instance, with_lineup};
use crate::analysis::guarantee::{Access, Pattern};
use crate::model::raft::GroupSettings;
use crate::run::Plan;
use crate::scenario::{ClockStep, FollowerStart, Scenario};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{Note, Payload, SafetyRule};
use crate::sim::time::{Duration, Instant, Offset};
use crate::trace::{Record, RecordKind};

/// A second instance of the access's client, whose read opens a batch of reads.
const BATCH_OPENER: ProcessId = ProcessId(2);
/// The number of acknowledged writes after which a read is timed to start.
const MAX_ACKNOWLEDGMENTS: usize = 2;

/// The leader to depose and the replica that replaces it, as indexes in the group's replicas.
#[derive(Clone, Copy)]
struct Succession {
    leader: usize,
    successor: usize,
}

impl Succession {
    /// Picks the leader with the slowest clock and the successor with the fastest, because a lease
    /// is then most likely to outlast its term.
    fn worst_case(plan: &Plan, group: &GroupSettings) -> Option<Self> {
        let rate = |node: &ProcessId| plan.kernel.processes[node.index()].rate_ppm;
        let nodes = || plan.run_info.nodes();
        // Among equal clocks, keep the scenario's own leader.
        let leader = nodes().min_by_key(|node| (rate(node), Some(*node) != group.leader))?;
        let successor = nodes().filter(|node| *node != leader).min_by_key(|node| -rate(node))?;

        let first_replica = plan.run_info.client_count;
        Some(Self {
            leader: leader.index() - first_replica,
            successor: successor.index() - first_replica,
        })
    }

    /// Makes the leader start in office and the successor time out first. The rival connects to the
    /// successor, and every other client to the leader.
    fn apply_to(self, scenario: &mut Scenario, election_timeout: Duration) {
        let Some(group) = &mut scenario.group else { return };
        let names: Vec<_> = group.replicas.iter().map(|replica| replica.name.clone()).collect();
        group.start.leader = Some(names[self.leader].clone());
        group.start.term = group.start.term.max(Some(1));

        // Election timeouts are random, so the successor may draw the shortest possible value.
        let follower = |index: usize| FollowerStart {
            name: names[index].clone(),
            since_heartbeat: None,
            first_timeout: Some(election_timeout.times(if index == self.successor {
                1
            } else {
                2
            })),
        };
        let followers = (0..names.len()).filter(|index| *index != self.leader);
        group.start.followers = followers.map(follower).collect();

        for (index, client) in scenario.clients.iter_mut().enumerate() {
            let replica = if index == RIVAL.index() { self.successor } else { self.leader };
            client.connects_to = Some(names[replica].clone());
        }
    }
}

impl Races {
    /// Tries the race with several times for the change of leader, if the design has a Raft group.
    pub(super) fn race_replicas(&mut self, Race { access, rival }: &Race) {
        let plan = &self.original.plan;
        let Some(group) = plan.coordinator.raft() else { return };
        let writes_register = access.pattern != Pattern::Read && group.writes_to.is_none();
        if writes_register {
            self.race_simultaneous_updates(access);
            return;
        }
        let Some(rival) = *rival else {
            let mut harness = self.original.clone();
            self.read_after_write(&mut harness, access, access.client, &[]);
            return;
        };

        let Some(succession) = Succession::worst_case(plan, group) else { return };
        let group = group.clone();
        // A leader checks its quorum once per election timeout, so the phase of a fault matters.
        for quarters in [2, 3, 5] {
            let at = Instant::ZERO + group.election_timeout.times(quarters).divided_by(4);
            self.race_deposed_leader(&group, access, rival, succession, at);
        }
    }

    /// Runs two instances of an unguarded update together, so that both read before either writes.
    fn race_simultaneous_updates(&mut self, access: &Access) {
        if access.cover.is_ok() {
            return;
        }
        let client = access.client.index();
        let instance = Instance::new(client, self.original.plan.clients[client].starts_at);
        let scenario = with_lineup(&self.original.scenario, &[instance, instance]);
        if let Some(mut harness) = self.stage(scenario) {
            self.try_schedule(&mut harness, &[]);
        }
    }

    /// Stages the race so that the client starts at `at`, and the leader is deposed when the
    /// client sends its request.
    fn race_deposed_leader(
        &mut self,
        group: &GroupSettings,
        access: &Access,
        rival: usize,
        succession: Succession,
        at: Instant,
    ) {
        let timeout = group.election_timeout;
        let head_start = timeout.divided_by(4);
        let client = Instance::new(access.client.index(), at);
        let mut lineup = vec![client, Instance::new(rival, at + head_start)];
        if access.pattern == Pattern::Read && !group.enforces(SafetyRule::CheckForEachRead) {
            // This instance is the `BATCH_OPENER`.
            lineup.push(client);
        }
        let mut scenario = with_lineup(&self.original.scenario, &lineup);
        succession.apply_to(&mut scenario, timeout);

        // A first run shows when the client sends its request. The rival starts soon after that.
        let Some(mut rehearsal) = self.stage(scenario.clone()) else { return };
        let trace = self.runner.trace(&mut rehearsal, &[]);
        let Some(sent_at) = step_start(&trace, access, CLIENT) else { return };
        scenario.clients[RIVAL.index()].starts = Some(sent_at + head_start);

        // Setting the leader's clock back extends a lease that is measured on that clock.
        if !group.enforces(SafetyRule::MonotonicClock)
            && let Some(staged_group) = &mut scenario.group
        {
            let by = Offset::from_micros(-(timeout.micros() as i64));
            let clock = &mut staged_group.replicas[succession.leader].clock;
            clock.steps = vec![ClockStep { at: sent_at + head_start, by }];
        }

        let Some(mut harness) = self.stage(scenario) else { return };
        for moves in self.ways_to_depose(&harness, succession, sent_at) {
            match access.pattern {
                Pattern::Read => self.read_after_write(&mut harness, access, CLIENT, &moves),
                _ => self.try_schedule(&mut harness, &moves),
            }
        }
    }

    /// Returns the ways to replace a leader without its knowledge, starting at `at`.
    fn ways_to_depose(
        &self,
        harness: &Harness,
        succession: Succession,
        at: Instant,
    ) -> Vec<Vec<Move>> {
        let plan = &harness.plan;
        let Some(group) = plan.coordinator.raft() else { return Vec::new() };
        let replica_id = |index: usize| ProcessId((plan.run_info.client_count + index) as u8);
        let leader = replica_id(succession.leader);
        let successor = replica_id(succession.successor);
        // Together with the successor, the voters form a majority.
        let others = plan.run_info.nodes().filter(|node| ![leader, successor].contains(node));
        let voters: Vec<_> = others.take(plan.run_info.node_count / 2).collect();

        let timeout = group.election_timeout;
        let partition_time = self.cap_duration(timeout.times(3));
        let pause_time = self.cap_duration(timeout.times(3).divided_by(2));
        let early = at - timeout.times(2).divided_by(5);
        let isolate = |at| Move::Isolate { replica: leader, at, duration: partition_time };
        let cut_early =
            |node| Move::Cut { between: [leader, node], at: early, duration: partition_time };
        // Voters that lost contact early are free to vote as soon as the successor campaigns.
        let with_free_voters = |moves: &[Move]| -> Vec<_> {
            voters.iter().copied().map(cut_early).chain(moves.iter().copied()).collect()
        };

        let mut schedules = vec![vec![isolate(at)], vec![cut_early(successor)]];

        // The leader pauses in the middle of a batch of reads.
        let sender = if plan.clients.len() > BATCH_OPENER.index() { BATCH_OPENER } else { CLIENT };
        let mid_batch = at + harness.one_way(sender, leader) + group.read_time.divided_by(2);
        let pause =
            Move::Pause { process: leader, start: Start::At(mid_batch), duration: pause_time };
        schedules.push(with_free_voters(&[pause, isolate(mid_batch)]));

        // The leader hands over, and is cut off as soon as the successor has heard of that.
        let transfer = Move::Transfer { at, from: leader, to: successor };
        let transfer_arrived = at + harness.one_way(leader, successor) + Duration::from_micros(1);
        schedules.push(vec![transfer, isolate(transfer_arrived)]);

        // The voters restart, and forget that they have just heard from the leader.
        let restart = |&process| Move::Crash { process, at, restart_after: Some(FAULT_OFFSET) };
        schedules
            .push(voters.iter().map(restart).chain([cut_early(successor), isolate(at)]).collect());

        // The successor is elected as early as possible, first with correct clocks and then with
        // each clock fault.
        schedules.push(with_free_voters(&[isolate(at)]));
        let clocks = self.bounds.clocks;
        if clocks.may_stop {
            let suspend = Move::Suspend { replica: leader, at, duration: pause_time };
            schedules.push(with_free_voters(&[suspend, isolate(at)]));
        }
        let drift = |replica: ProcessId, rate_ppm| {
            let original = plan.kernel.processes[replica.index()].rate_ppm;
            Move::Drift { replica, original, rate_ppm }
        };
        let slow_leader = drift(leader, rate_limits(plan, leader, clocks.drift_ppm).slowest_ppm);
        let fast_successor =
            drift(successor, rate_limits(plan, successor, clocks.drift_ppm).fastest_ppm);
        schedules.push(with_free_voters(&[slow_leader, isolate(at)]));
        schedules.push(with_free_voters(&[fast_successor, isolate(at)]));

        // A write that the leader has forwarded is still on its way when the successor takes over.
        if let Some(resource) = group.writes_to {
            let slow_link =
                Move::SlowLink { between: [leader, resource], at, one_way: partition_time };
            let after_forwarding = at + group.heartbeat.min(timeout.divided_by(8));
            schedules.push(vec![slow_link, isolate(after_forwarding)]);
            if self.may_erase_fence(harness, resource) {
                let forget_fence = Move::ForgetFence { resource, at: at + partition_time };
                schedules.push(vec![slow_link, isolate(after_forwarding), forget_fence]);
            }
        }
        schedules
    }

    /// Shifts `reader` so that its read starts just after another client's write is acknowledged.
    fn read_after_write(
        &mut self,
        harness: &mut Harness,
        access: &Access,
        reader: ProcessId,
        moves: &[Move],
    ) {
        if self.should_stop() {
            return;
        }
        let trace = self.runner.trace(harness, moves);
        let Some(read_at) = step_start(&trace, access, reader) else { return };
        let lead_time = read_at.since(harness.plan.clients[reader.index()].starts_at);

        let acknowledgments = trace.iter().filter_map(|record| match record.kind {
            RecordKind::Sent { to, payload: Payload::WriteResponse { .. }, arrives_at, .. } => {
                arrives_at.filter(|_| to != reader)
            }
            _ => None,
        });
        for acknowledged_at in acknowledgments.take(MAX_ACKNOWLEDGMENTS) {
            // The first round start time at which the read follows the acknowledgment.
            let earliest_micros = (acknowledged_at - lead_time).micros() + 1;
            let starts_at =
                Instant::from_micros(earliest_micros.next_multiple_of(FAULT_OFFSET.micros()));

            let mut scenario = harness.scenario.clone();
            scenario.clients[reader.index()].starts = Some(starts_at);
            let Some(mut shifted) = self.stage(scenario) else { return };
            self.try_schedule(&mut shifted, moves);
        }
    }
}

/// Returns the time at which `client` starts the access's step.
fn step_start(trace: &[Record], access: &Access, client: ProcessId) -> Option<Instant> {
    let start = trace.iter().find(|record| match record.kind {
        RecordKind::Note { note: Note::StepStarted { step, .. }, .. } => {
            record.process == client && step == access.step
        }
        _ => false,
    });
    start.map(|record| record.at)
}
