//! Races between a request to a deposed Raft leader and a write to its successor.
//!
//! One client sends a read or write (the *access*) to the leader, just as faults (*moves*) replace
//! that leader without its knowledge. Another client, the *rival*, writes through the successor.
//! The race runs in a *staged* copy of the scenario, whose clients are [`CLIENT`], [`RIVAL`] and
//! sometimes [`BATCH_OPENER`], in that order.

use std::cmp::Reverse;

use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::lineup::{Instance, with_lineup};
use crate::explore::schedule::moves::{Move, Start};
use crate::explore::schedule::options::Clocks;
use crate::explore::search::race::{CLIENT, FAULT_OFFSET, RIVAL, Race, Races};
use crate::explore::search::raft_moves::rate_limits;
use crate::guarantee::{Access, Pattern};
use leaseline_engine::model::raft::GroupSettings;
use leaseline_engine::run::Plan;
use leaseline_engine::scenario::{ClockStep, FollowerStart, Scenario};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{Note, Payload, SafetyRule};
use leaseline_engine::sim::time::{Duration, Instant, Offset};
use leaseline_engine::trace::{Record, RecordKind};

/// A second instance of the access's client, whose read opens a batch of reads. It runs only if the
/// leader checks its lease once per batch, so that a later read can rely on an outdated check.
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
        // Among equal clocks, keep the scenario's own leader: `false` sorts before `true`.
        let is_follower = |node: &ProcessId| Some(*node) != group.leader;
        let leader = nodes().min_by_key(|node| (rate(node), is_follower(node)))?;
        let successor =
            nodes().filter(|node| *node != leader).min_by_key(|node| Reverse(rate(node)))?;

        // Replicas are numbered after the clients.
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

        // A follower draws a random timeout of one to two election timeouts. Give the successor
        // the shortest, and every other follower the longest.
        let follower = |index: usize| {
            let factor = if index == self.successor { 1 } else { 2 };
            FollowerStart {
                name: names[index].clone(),
                since_heartbeat: None,
                first_timeout: Some(election_timeout.times(factor)),
            }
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

        // The log orders all writes to the group's own register, whoever the leader is.
        let writes_register = access.pattern != Pattern::Read && group.writes_to.is_none();
        if writes_register {
            self.race_simultaneous_updates(access);
            return;
        }
        let Some(rival) = *rival else {
            // Without staging, the client keeps its original ID.
            let mut injector = self.original.clone();
            self.read_after_write(&mut injector, access, access.client, &[]);
            return;
        };

        let Some(succession) = Succession::worst_case(plan, group) else { return };
        let group = group.clone();
        // A leader checks its quorum once per election timeout, so it matters where in that cycle
        // a fault falls. Try a half, three quarters and five quarters of a timeout.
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
        if let Some(mut injector) = self.stage(scenario) {
            self.try_schedule(&mut injector, &[]);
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
        // The time by which the client is ahead of its rival.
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

        let Some(mut injector) = self.stage(scenario) else { return };
        for moves in self.ways_to_depose(&injector, succession, sent_at) {
            match access.pattern {
                Pattern::Read => self.read_after_write(&mut injector, access, CLIENT, &moves),
                _ => self.try_schedule(&mut injector, &moves),
            }
        }
    }

    /// Returns the ways to replace a leader without its knowledge, starting at `at`. Most of them
    /// defeat a lease only if one particular safety rule is off, or if a clock misbehaves.
    fn ways_to_depose(
        &self,
        injector: &Injector,
        succession: Succession,
        at: Instant,
    ) -> Vec<Vec<Move>> {
        let Some(group) = injector.plan.coordinator.raft() else { return Vec::new() };
        let timeout = group.election_timeout;
        let replica_id = |index| ProcessId((injector.plan.run_info.client_count + index) as u8);
        let leader = replica_id(succession.leader);
        let successor = replica_id(succession.successor);
        let run_info = &injector.plan.run_info;
        let others = run_info.nodes().filter(|node| ![leader, successor].contains(node));

        let deposal = Deposal {
            injector,
            group,
            leader,
            successor,
            voters: others.take(run_info.node_count / 2).collect(),
            at,
            early: at - timeout.times(2).divided_by(5),
            partition_time: self.cap_duration(timeout.times(3)),
            pause_time: self.cap_duration(timeout.times(3).divided_by(2)),
        };
        let mut schedules = vec![
            vec![deposal.isolate_leader(at)],
            vec![deposal.cut_early(successor)],
            deposal.pause_mid_batch(),
            deposal.hand_over(),
            deposal.restart_voters(),
            deposal.early_election(None),
        ];
        for clock_fault in deposal.clock_faults(self.bounds.clocks) {
            schedules.push(deposal.early_election(Some(clock_fault)));
        }

        if let Some(resource) = group.writes_to {
            let late_write = deposal.delay_forwarded_write(resource);
            schedules.push(late_write.to_vec());
            if self.may_erase_fence(injector, resource) {
                // The resource restarts about when the write arrives.
                let forget_fence = Move::ForgetFence { resource, at: at + deposal.partition_time };
                schedules.push([&late_write[..], &[forget_fence]].concat());
            }
        }
        schedules
    }

    /// Shifts `reader` so that its read starts just after another client's write is acknowledged.
    fn read_after_write(
        &mut self,
        injector: &mut Injector,
        access: &Access,
        reader: ProcessId,
        moves: &[Move],
    ) {
        if self.should_stop() {
            return;
        }
        let trace = self.runner.trace(injector, moves);
        let Some(read_at) = step_start(&trace, access, reader) else { return };
        let time_to_read = read_at.since(injector.plan.clients[reader.index()].starts_at);

        let acknowledgments = trace.iter().filter_map(|record| match record.kind {
            RecordKind::Sent { to, payload: Payload::WriteResponse { .. }, arrives_at, .. } => {
                arrives_at.filter(|_| to != reader)
            }
            _ => None,
        });
        for acknowledged_at in acknowledgments.take(MAX_ACKNOWLEDGMENTS) {
            // Start just late enough for the read to follow the acknowledgment, rounded up to a
            // whole millisecond.
            let earliest_micros = (acknowledged_at - time_to_read).micros() + 1;
            let starts_at = Instant::from_micros(earliest_micros.next_multiple_of(1000));

            let mut scenario = injector.scenario.clone();
            scenario.clients[reader.index()].starts = Some(starts_at);
            let Some(mut shifted) = self.stage(scenario) else { return };
            self.try_schedule(&mut shifted, moves);
        }
    }
}

/// The participants and times of one change of leader, from which its schedules are built.
struct Deposal<'a> {
    injector: &'a Injector,
    group: &'a GroupSettings,
    leader: ProcessId,
    successor: ProcessId,
    /// The followers that form a majority together with the successor.
    voters: Vec<ProcessId>,
    /// The time at which the client sends its request.
    at: Instant,
    /// The start of the partitions that precede the request: 0.4 election timeouts before `at`.
    early: Instant,
    /// Three election timeouts, which outlasts even the longest random timeout.
    partition_time: Duration,
    /// One and a half election timeouts, which outlasts the successor's timeout.
    pause_time: Duration,
}

impl Deposal<'_> {
    /// Cuts the leader off from all other replicas.
    fn isolate_leader(&self, at: Instant) -> Move {
        Move::Isolate { replica: self.leader, at, duration: self.partition_time }
    }

    /// Cuts the leader off from one follower, ahead of the request.
    fn cut_early(&self, follower: ProcessId) -> Move {
        let between = [self.leader, follower];
        Move::Cut { between, at: self.early, duration: self.partition_time }
    }

    /// Cuts the voters off early. A follower refuses to vote for a while after it has heard from
    /// the leader, but these are free to vote as soon as the successor campaigns.
    fn free_voters(&self) -> impl Iterator<Item = Move> {
        self.voters.iter().map(|&voter| self.cut_early(voter))
    }

    /// Pauses the leader in the middle of a batch of reads.
    fn pause_mid_batch(&self) -> Vec<Move> {
        let has_batch_opener = self.injector.plan.clients.len() > BATCH_OPENER.index();
        let first_reader = if has_batch_opener { BATCH_OPENER } else { CLIENT };
        let batch_start = self.at + self.injector.one_way(first_reader, self.leader);
        let mid_batch = batch_start + self.group.read_time.divided_by(2);

        let start = Start::At(mid_batch);
        let pause = Move::Pause { process: self.leader, start, duration: self.pause_time };
        self.free_voters().chain([pause, self.isolate_leader(mid_batch)]).collect()
    }

    /// Has the leader hand over, and cuts it off as soon as the successor has heard of that.
    fn hand_over(&self) -> Vec<Move> {
        let transfer = Move::Transfer { at: self.at, from: self.leader, to: self.successor };
        let heard_at = self.at + self.injector.one_way(self.leader, self.successor);
        vec![transfer, self.isolate_leader(heard_at + Duration::from_micros(1))]
    }

    /// Restarts the voters, so that they forget that they have just heard from the leader.
    fn restart_voters(&self) -> Vec<Move> {
        let restart =
            |&process| Move::Crash { process, at: self.at, restart_after: Some(FAULT_OFFSET) };
        let partitions = [self.cut_early(self.successor), self.isolate_leader(self.at)];
        self.voters.iter().map(restart).chain(partitions).collect()
    }

    /// Gets the successor elected as early as possible.
    fn early_election(&self, clock_fault: Option<Move>) -> Vec<Move> {
        self.free_voters().chain(clock_fault).chain([self.isolate_leader(self.at)]).collect()
    }

    /// Returns the faults within `limits` that can make a lease overlap the next term: the leader's
    /// clock stops, the leader's clock is slow, or the successor's clock is fast.
    fn clock_faults(&self, limits: Clocks) -> Vec<Move> {
        let Self { leader, successor, at, .. } = *self;
        let plan = &self.injector.plan;
        let drift = |replica: ProcessId, rate_ppm| {
            let original = plan.kernel.processes[replica.index()].rate_ppm;
            Move::Drift { replica, original, rate_ppm }
        };

        let mut faults = Vec::new();
        if limits.may_stop {
            faults.push(Move::Suspend { replica: leader, at, duration: self.pause_time });
        }
        faults.push(drift(leader, rate_limits(plan, leader, limits.drift_ppm).slowest_ppm));
        faults.push(drift(successor, rate_limits(plan, successor, limits.drift_ppm).fastest_ppm));
        faults
    }

    /// Keeps a write that the leader forwards to `resource` in flight until the successor has taken
    /// over. The leader is isolated a little later than usual, which gives it time to forward.
    fn delay_forwarded_write(&self, resource: ProcessId) -> [Move; 2] {
        let between = [self.leader, resource];
        let slow_link = Move::SlowLink { between, at: self.at, one_way: self.partition_time };
        let time_to_forward = self.group.heartbeat.min(self.group.election_timeout.divided_by(8));
        [slow_link, self.isolate_leader(self.at + time_to_forward)]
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
