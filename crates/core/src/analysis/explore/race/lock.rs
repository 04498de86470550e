//! Races between two clients for one resource.

use std::ops::Range;

use crate::analysis::explore::harness::{Harness, idle_timeout};
use crate::analysis::explore::moves::{Move, Start};
use crate::analysis::explore::race::{CLIENT, FAULT_OFFSET, Race, Races};
use crate::analysis::explore::staging::{Instance, apply_change, with_lineup, without_faults};
use crate::analysis::guarantee::{Access, Breach, Gap, Guard, Pattern};
use crate::model::client::{Op, OpKind};
use crate::model::service::{ComparedValue, FaultEffect, Precondition, TokenReset};
use crate::scenario::{Scenario, step_names};
use crate::sim::id::{ProcessId, StepId};
use crate::sim::protocol::{MessageName, Note, RequestKind};
use crate::sim::time::{Duration, Instant};
use crate::trace::{Record, RecordKind};

/// The maximum number of conflicting events after which a delayed access is timed to arrive. The
/// last conflicting event is always tried as well.
const MAX_CONFLICTS: usize = 3;
/// The attempts of a lock request that can take a free lock. A client that reads the lock record
/// first takes it with its second request.
pub(super) const LOCK_ATTEMPTS: [u16; 2] = [1, 2];
const SECOND: Duration = Duration::from_seconds(1);

/// An access as it happens in an undisturbed run.
pub(super) struct Target {
    pub(super) client: ProcessId,
    pub(super) step: StepId,
    /// The request, or `None` for a read of a local copy.
    pub(super) message: Option<MessageName>,
    pub(super) resource: ProcessId,
    /// The time at which the client starts the access.
    pub(super) sent_at: Instant,
    /// The time of the client's latest grant before the access.
    pub(super) granted_at: Option<Instant>,
    /// Whether the access is a blind write whose only guard is a version check.
    pub(super) is_blind: bool,
}

/// A way to hold an access back.
#[derive(Clone, Copy)]
struct Hold {
    /// The pause, delay or duplicate whose duration decides when the access arrives.
    delay: Move,
    /// A fault that costs the client its lease in the meantime.
    lease_loss: Option<Move>,
}

impl Hold {
    const fn plain(delay: Move) -> Self {
        Self { delay, lease_loss: None }
    }
}

impl Races {
    /// Tries the race with several start times for the rival, if the access goes to a resource.
    pub(super) fn race_holders(&mut self, Race { access, rival }: &Race) {
        let is_raft_register = access.resource.index() >= self.original.plan.resources.len();
        if access.pattern == Pattern::Read || is_raft_register {
            return;
        }
        let design = self.base_scenario();
        let Some(rival) = *rival else {
            self.race_as_written(design, access);
            return;
        };
        if access.cover == Err(Gap::ComparesIdentity) {
            self.try_late_lock_request(&design, access, rival);
        }

        // A run without the rival shows when the access happens.
        let holder = Instance::new(access.client.index(), Instant::ZERO);
        let Some(mut solo_harness) = self.stage(with_lineup(&design, &[holder])) else { return };
        let Some(solo) = self.locate_access(&mut solo_harness, access, CLIENT, &[]) else { return };

        for starts_at in self.rival_start_times(access, rival, solo.sent_at) {
            let scenario = with_lineup(&design, &[holder, Instance::new(rival, starts_at)]);
            self.hold_back(scenario, access, CLIENT, &[]);
        }
        if !self.token_resets(access).is_empty() {
            self.race_with_second_token(&design, access, rival, &solo);
        }
    }

    /// Races an access without changing the scenario's clients or their start times.
    fn race_as_written(&mut self, design: Scenario, access: &Access) {
        if access.cover == Err(Gap::CountedTwice)
            || self.breaches.contains(&Breach::WriteDuplicated)
        {
            self.try_lost_response(design, access);
            return;
        }
        // Leave this gap to the races with a rival, which need nothing but delays.
        if access.cover != Err(Gap::ComparesIdentity) {
            self.hold_back(design, access, access.client, &[]);
        }
    }

    /// Returns the rival's start times, most promising first, for an access sent at `sent_at`.
    fn rival_start_times(&self, access: &Access, rival: usize, sent_at: Instant) -> [Instant; 3] {
        let Harness { scenario, plan, .. } = &self.original;
        let while_held = next_second(sent_at);
        let after_expiry = next_second(sent_at + idle_timeout(plan));
        let simultaneously = Instant::ZERO;

        // A waiting rival would prevent a reset that needs an idle lock.
        let needs_idle_lock = scenario.service.system.faults().any(|fault| {
            fault.token_reset == TokenReset::WhenIdle
                && access.cover == Err(Gap::TokensReset(fault.keyword))
        });
        let mut program = plan.clients[rival].program.iter();
        let tries_once = program.any(|op| matches!(op.kind, OpKind::TryAcquire { .. }));
        if needs_idle_lock || tries_once {
            [after_expiry, while_held, simultaneously]
        } else {
            [while_held, after_expiry, simultaneously]
        }
    }

    /// Lets another instance take the first token and crash before the race. A reset counter issues
    /// a lower token only if the holder's token was not the first.
    ///
    /// `solo` is the access in a run without other clients.
    fn race_with_second_token(
        &mut self,
        design: &Scenario,
        access: &Access,
        rival: usize,
        solo: &Target,
    ) {
        const PREDECESSOR: ProcessId = ProcessId(2);
        let Some(granted_at) = solo.granted_at else { return };
        let expiry = idle_timeout(&self.original.plan);
        let holder_start = next_second(granted_at + expiry);
        let sent_at = solo.sent_at + holder_start.since(Instant::ZERO);
        let rival_start = next_second(sent_at + expiry.times(2));

        let holder = Instance::new(access.client.index(), holder_start);
        let predecessor = Instance::new(access.client.index(), Instant::ZERO);
        let scenario =
            with_lineup(design, &[holder, Instance::new(rival, rival_start), predecessor]);
        let crash = Move::Crash {
            process: PREDECESSOR,
            at: granted_at + FAULT_OFFSET,
            restart_after: None,
        };
        self.hold_back(scenario, access, CLIENT, &[crash]);
    }

    /// Returns the fault-free scenario, with the settings that the allowed breaches call for.
    fn base_scenario(&self) -> Scenario {
        let mut design = without_faults(&self.original.scenario);
        for breach in &self.breaches {
            match breach {
                Breach::KeysExpire(resource) => {
                    let retention = self.original.strategy.time_scale.unwrap_or(SECOND);
                    design.resources[resource.index()].retention.get_or_insert(retention);
                }
                Breach::Unmet(Precondition { violation: Some(violation), .. }) => {
                    apply_change(&mut design, violation.change);
                }
                _ => {}
            }
        }
        if self.breaches.contains(&Breach::IdentityReused) {
            for client in &mut design.clients {
                client.identity.get_or_insert_with(|| client.name.to_string());
            }
        }
        design
    }

    /// Returns the keywords of the token-resetting faults that the races may inject. An access that
    /// has another gap needs none.
    fn token_resets(&self, access: &Access) -> Vec<&'static str> {
        let Some(service) = self.original.plan.coordinator.lock() else { return Vec::new() };
        if !matches!(access.cover, Ok(_) | Err(Gap::TokensReset(_))) {
            return Vec::new();
        }
        let allowed = service.system.faults().filter(|fault| {
            let is_ordinary_reset = fault.resets_tokens() && service.is_ordinary(fault);
            is_ordinary_reset || self.breaches.contains(&Breach::ServiceFault(fault.keyword))
        });
        allowed.map(|fault| fault.keyword).collect()
    }

    /// Finds the access in a run with only the moves in `setup`.
    pub(super) fn locate_access(
        &mut self,
        harness: &mut Harness,
        access: &Access,
        client: ProcessId,
        setup: &[Move],
    ) -> Option<Target> {
        let mut granted_at = None;
        for Record { at, process, kind, .. } in self.runner.trace(harness, setup) {
            let RecordKind::Note { note, .. } = kind else { continue };
            match note {
                Note::Granted { client: holder, .. } if holder == client => granted_at = Some(at),
                Note::StepStarted { step, .. } if process == client && step == access.step => {
                    return Some(Target {
                        client,
                        step,
                        // Staging may have given the client another ID.
                        message: access.message.map(|message| MessageName { client, ..message }),
                        resource: harness.plan.run_info.resource(access.resource),
                        sent_at: at,
                        granted_at,
                        is_blind: access.cover == Err(Gap::BlindVersion),
                    });
                }
                _ => {}
            }
        }
        None
    }

    /// Holds back `client`'s access in every way, with and without a reset of the token counter.
    pub(super) fn hold_back(
        &mut self,
        scenario: Scenario,
        access: &Access,
        client: ProcessId,
        setup: &[Move],
    ) {
        let Some(mut harness) = self.stage(scenario) else { return };
        // The longest hold lets every other client finish.
        let completion = harness.plan.until().since(Instant::ZERO);
        let hold_duration = self.cap_duration(completion.max(self.bounds.max_duration));
        let Some(target) = self.locate_access(&mut harness, access, client, setup) else { return };

        let mut resets = vec![None];
        for fault in self.token_resets(access) {
            let times = reset_times(&target, last_start(&harness));
            resets.extend(times.map(|at| Some(service_fault(&harness, fault, at))));
        }
        for Hold { delay, lease_loss } in ways_to_hold_back(&harness, &target, hold_duration) {
            for &reset in &resets {
                let faults: Vec<_> = setup.iter().copied().chain(reset).chain(lease_loss).collect();
                self.try_arrival_times(&mut harness, &target, &faults, delay);
            }
        }

        let has_unordered_writes = access.cover == Err(Gap::OwnWritesUnordered);
        if has_unordered_writes
            || self.breaches.contains(&Breach::OwnWritesReordered(access.resource))
        {
            self.try_lost_release(&mut harness, &target, hold_duration);
        }
        if has_unordered_writes {
            self.try_restart_under_same_grant(&mut harness, &target, hold_duration);
        }
        let compares_identity = matches!(
            access.cover,
            Ok(Guard::Transaction) | Err(Gap::ComparesIdentity | Gap::TokensRepeat)
        );
        if compares_identity {
            self.try_reacquiring(&mut harness, &target, hold_duration);
        }
    }

    /// Delays the access and drops the client's first release. A session whose release is lost
    /// keeps its grant for the next round of writes.
    fn try_lost_release(
        &mut self,
        harness: &mut Harness,
        target: &Target,
        hold_duration: Duration,
    ) {
        let Some(message) = target.message else { return };
        let release = MessageName::new(target.client, RequestKind::Release, 1);
        let delay = Move::Delay { message, by: hold_duration };
        self.try_arrival_times(harness, target, &[Move::Drop { message: release }], delay);
    }

    /// Restarts the client after its rivals are done, so that the client holds the lock again when
    /// its old write arrives. That defeats a check of the holder's identity.
    fn try_reacquiring(&mut self, harness: &mut Harness, target: &Target, hold_duration: Duration) {
        let Some(write) = target.message else { return };
        if target.granted_at.is_none() {
            return;
        }
        let late_write =
            Move::Delay { message: write, by: self.cap_duration(hold_duration.times(3)) };

        // The rivals crash when the client restarts, so that none of them keeps the lock.
        let client_crashes_at = target.sent_at + FAULT_OFFSET;
        let rivals_crash_at = (client_crashes_at + hold_duration).max(last_start(harness));
        let crash = |process| {
            if process == target.client {
                Move::Crash { process, at: client_crashes_at, restart_after: Some(hold_duration) }
            } else {
                Move::Crash { process, at: rivals_crash_at, restart_after: None }
            }
        };
        let crashes: Vec<_> = harness.plan.run_info.clients().map(crash).collect();
        self.try_arrival_times(harness, target, &crashes, late_write);

        // A restart may change the client's identity, but a repeated lock request does not.
        for attempt in LOCK_ATTEMPTS {
            let message = MessageName { kind: RequestKind::Acquire, n: 1, attempt, ..write };
            let repeated_request = Move::Duplicate { message, after: hold_duration };
            self.try_arrival_times(harness, target, &[repeated_request], late_write);
        }
    }

    /// Shortens `hold` so that the access lands soon after each event that it could conflict with.
    pub(super) fn try_arrival_times(
        &mut self,
        harness: &mut Harness,
        target: &Target,
        faults: &[Move],
        hold: Move,
    ) {
        /// The smallest margin, which leaves one instant between the conflict and the access.
        const MIN_MARGIN: Duration = Duration::from_micros(2);
        if self.should_stop() {
            return;
        }

        // The longest hold shows which events the access can be made to follow.
        let longest_schedule = [faults, &[hold]].concat();
        let normal_arrival = target.sent_at + harness.one_way(target.client, target.resource);
        let window = normal_arrival..normal_arrival + hold.duration().unwrap_or_default();
        let trace = self.runner.trace(harness, &longest_schedule);
        let conflicts = conflict_times(&trace, target, window);

        // Leave room between the events, so that a drawing of the schedule is readable.
        let max_margin = harness.strategy.time_scale.map_or(SECOND, |scale| scale.divided_by(5));
        for (index, &conflict_at) in conflicts.iter().enumerate() {
            let wide_margin = match conflicts.get(index + 1) {
                Some(next) => next.since(conflict_at).divided_by(2).min(max_margin),
                None => max_margin,
            };
            for margin in [wide_margin, MIN_MARGIN] {
                let lateness = (conflict_at + margin).since(normal_arrival);
                let shortened = hold.with_duration(lateness.micros().max(1));
                self.try_schedule(harness, &[faults, &[shortened]].concat());

                if self.may_erase_fence(harness, target.resource) {
                    let at = conflict_at + margin.divided_by(2);
                    let restart = Move::ForgetFence { resource: target.resource, at };
                    self.try_schedule(harness, &[faults, &[shortened, restart]].concat());
                }
            }
        }
        self.try_schedule(harness, &longest_schedule);
    }
}

/// Returns the times in `window` just after which the access should arrive: when its resource
/// decides on a request, or when its client is granted the lock.
fn conflict_times(trace: &[Record], target: &Target, window: Range<Instant>) -> Vec<Instant> {
    let is_conflict = |record: &&Record| match record.kind {
        RecordKind::Note { note: Note::Decided(_), .. } => record.process == target.resource,
        RecordKind::Note { note: Note::Granted { client, .. }, .. } => client == target.client,
        _ => false,
    };
    let all_times = trace.iter().filter(is_conflict).map(|record| record.at);
    let mut times: Vec<_> = all_times.filter(|at| window.contains(at)).collect();
    if times.len() > MAX_CONFLICTS {
        let last = times.len() - 1;
        times.drain(MAX_CONFLICTS..last);
    }

    // A client that pauses before its read needs longer to fall behind the rival.
    if target.is_blind
        && let Some(granted_at) = target.granted_at
    {
        let time_to_arrival = window.start.since(granted_at);
        times = times.into_iter().flat_map(|at| [at, at + time_to_arrival]).collect();
        times.sort_unstable();
    }
    times
}

/// Returns the start time of the client that starts last.
fn last_start(harness: &Harness) -> Instant {
    harness.plan.clients.iter().map(|client| client.starts_at).max().unwrap_or_default()
}

/// Returns the times at which to reset the token counter.
fn reset_times(target: &Target, rival_start: Instant) -> impl Iterator<Item = Instant> {
    let midway = target.granted_at.map(|at| at + target.sent_at.since(at).divided_by(2));
    let after_grant = target.granted_at.map(|at| at + FAULT_OFFSET);
    let rival_starts_later = rival_start > target.sent_at + FAULT_OFFSET;
    let before_rival = rival_starts_later.then(|| rival_start - FAULT_OFFSET);
    [midway, after_grant, before_rival].into_iter().flatten()
}

/// Returns the ways to hold an access back, simplest first. A delayed message does not stop its
/// sender from renewing, so some ways include a move that costs the sender its lease.
fn ways_to_hold_back(harness: &Harness, target: &Target, duration: Duration) -> Vec<Hold> {
    let Target { client, sent_at, granted_at, .. } = *target;
    let plan = &harness.plan;
    let service = plan.coordinator.lock();
    let settings = &plan.clients[client.index()];
    let earlier_ops = &settings.program[..target.step.index()];

    // A pause can only follow a step that has a name.
    let names = step_names(&harness.scenario.clients[client.index()]);
    let pause_before = |step: usize| {
        let previous = StepId(names[..step].iter().rposition(Option::is_some)? as u16);
        Some(Move::Pause { process: client, start: Start::After(previous), duration })
    };
    let mut holds = Vec::new();
    holds.extend(pause_before(target.step.index()).map(Hold::plain));

    // An old holder that pauses before its read gets a current version for its write.
    let reads_resource = |op: &Op| match op.kind {
        OpKind::Read { from, .. } => plan.run_info.resource(from) == target.resource,
        _ => false,
    };
    let pause_before_read = earlier_ops.iter().rposition(reads_resource).and_then(pause_before);
    holds.extend(pause_before_read.map(Hold::plain));

    // A client that pauses right after its grant has time to rejoin its group before the write.
    let compares_membership = service.is_some_and(|service| {
        matches!(service.promises().lock_key, ComparedValue::Membership { .. })
    });
    if compares_membership && let Some(acquire) = earlier_ops.iter().rposition(is_acquire) {
        holds.extend(pause_before(acquire + 1).map(Hold::plain));
    }

    let Some(message) = target.message else { return holds };
    let delay = Move::Delay { message, by: duration };
    let crash = Move::Crash { process: client, at: sent_at + FAULT_OFFSET, restart_after: None };
    holds.push(Hold::plain(delay));
    holds.push(Hold { delay, lease_loss: Some(crash) });
    holds.push(Hold::plain(Move::Duplicate { message, after: duration }));

    // The service can end a lease that never expires, or end a lease before its holder's deadline.
    let blind_pause = pause_before_read.filter(|_| target.is_blind);
    let faults = service.into_iter().flat_map(|service| service.system.faults());
    let revocations =
        faults.filter(|fault| fault.effect == FaultEffect::Notify && !fault.resets_tokens());
    for fault in revocations {
        let lease_loss =
            granted_at.map(|at| service_fault(harness, fault.keyword, at + FAULT_OFFSET));
        if plan.ttl.is_none() {
            holds.push(Hold { delay, lease_loss });
        }
        if let Some(pause) = blind_pause {
            holds.push(Hold { delay: pause, lease_loss });
        }
    }

    // A paused client that is also cut off does not hear of its loss when it wakes up.
    if let Some(granted_at) = granted_at
        && let Some(pause) = blind_pause
    {
        let grant_received = granted_at + harness.one_way(settings.node, client);
        let cut = Move::Cut {
            between: [client, settings.node],
            at: grant_received + FAULT_OFFSET,
            duration,
        };
        holds.push(Hold { delay: pause, lease_loss: Some(cut) });
    }
    holds
}

pub(super) const fn is_acquire(op: &Op) -> bool {
    matches!(op.kind, OpKind::Acquire { .. } | OpKind::TryAcquire { .. })
}

fn service_fault(harness: &Harness, fault: &'static str, at: Instant) -> Move {
    Move::Service { fault, node: harness.plan.run_info.service(), at, duration: None, by: None }
}

/// Returns the first whole second after `at`.
pub(super) fn next_second(at: Instant) -> Instant {
    Instant::from_micros((at.micros() + 1).next_multiple_of(SECOND.micros()))
}
