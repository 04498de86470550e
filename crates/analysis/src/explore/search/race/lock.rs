//! Races between two clients for one resource.
//!
//! The holder's read or write (the *access*) is held back until another client (the *rival*) has
//! taken over. There are three layers, each of which calls the next several times:
//!
//! 1. [`Races::race_holders`] chooses a *lineup*: which clients run, and when they start. A lineup
//!    renumbers its clients, so `access.client` becomes [`CLIENT`].
//! 2. [`Races::hold_back`] chooses the faults (*moves*) that make the access late.
//! 3. [`Races::try_arrival_times`] chooses how late it is.
//!
//! `access.cover` holds the guard that protects the access, or else the *gap* that the guarantee
//! analysis found. A *breach* is a violation of one of the design's assumptions. Some races are
//! tried only for the gap or breach that they exploit.

use std::ops::Range;

use crate::explore::schedule::injector::{Injector, max_lock_wait};
use crate::explore::schedule::lineup::{Instance, apply_change, with_lineup, without_faults};
use crate::explore::schedule::moves::{Move, Start};
use crate::explore::search::race::{CLIENT, FAULT_OFFSET, RIVAL, Race, Races};
use crate::guarantee::{Access, Breach, Gap, Guard, Pattern};
use leaseline_engine::model::client::{Op, OpKind};
use leaseline_engine::model::service::{ComparedValue, FaultEffect, Precondition, TokenReset};
use leaseline_engine::run::Plan;
use leaseline_engine::scenario::{Scenario, step_names};
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::{MessageName, Note, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::{Record, RecordKind};

/// The maximum number of conflicting events after which a delayed access is timed to arrive. The
/// last conflicting event is always tried as well.
const MAX_CONFLICTS: usize = 3;
/// The attempts of a lock request that can take a free lock. A client that reads the lock record
/// first takes it with its second request.
pub(super) const LOCK_ATTEMPTS: [u16; 2] = [1, 2];
const SECOND: Duration = Duration::from_seconds(1);

/// An access as it happens in an undisturbed run.
pub(super) struct Target {
    /// The client's ID in the staged scenario.
    pub(super) client: ProcessId,
    pub(super) step: StepId,
    /// The request, or `None` for a read of a local copy.
    pub(super) message: Option<MessageName>,
    /// The resource's ID in the staged scenario.
    pub(super) resource: ProcessId,
    /// The time at which the client starts the access.
    pub(super) sent_at: Instant,
    /// The time at which the service last granted the client the lock before the access.
    pub(super) granted_at: Option<Instant>,
    /// Whether only a version check guards the access, although its value does not depend on the
    /// read. A former holder passes that check if it reads after its rival has written.
    pub(super) is_blind: bool,
}

impl Target {
    /// Returns the time at which the request reaches the resource if nothing holds it back.
    pub(super) fn normal_arrival(&self, injector: &Injector) -> Instant {
        self.sent_at + injector.one_way(self.client, self.resource)
    }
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
    /// Returns a hold that needs no other fault.
    const fn plain(delay: Move) -> Self {
        Self { delay, lease_loss: None }
    }
}

impl Races {
    /// Tries the race with several start times for the rival, if the access goes to a resource.
    pub(super) fn race_holders(&mut self, Race { access, rival }: &Race) {
        // An ordinary read of a resource is never stale, and `race_replicas` covers the register of
        // a Raft group, which is numbered after the scenario's resources.
        let is_raft_register = access.resource.index() >= self.original.plan.resources.len();
        if access.pattern == Pattern::Read || is_raft_register {
            return;
        }
        let design = self.base_scenario();
        let Some(rival) = *rival else {
            self.race_late_ticks(&design);
            self.race_as_written(design, access);
            return;
        };
        if access.cover == Err(Gap::ComparesIdentity) {
            self.try_late_lock_request(&design, access, rival);
        }

        let holder = Instance::new(access.client.index(), Instant::ZERO);
        self.race_late_ticks(&with_lineup(&design, &[holder, Instance::new(rival, Instant::ZERO)]));

        // A run without the rival shows when the access happens.
        let Some(mut solo_injector) = self.stage(with_lineup(&design, &[holder])) else { return };
        let Some(solo) = self.locate_access(&mut solo_injector, access, CLIENT, &[]) else {
            return;
        };

        for starts_at in self.rival_start_times(access, rival, solo.sent_at) {
            let scenario = with_lineup(&design, &[holder, Instance::new(rival, starts_at)]);
            self.hold_back(scenario.clone(), access, CLIENT, &[]);
            if access.cover == Err(Gap::TokenReread) {
                self.race_slow_reader(scenario, access);
            }
        }
        if !self.token_resets(access).is_empty() {
            self.race_with_second_token(&design, access, rival, &solo);
        }
    }

    /// Pauses each cron job across a tick, so that it runs the round after another client has.
    fn race_late_ticks(&mut self, scenario: &Scenario) {
        let Some(period) = scenario.period() else { return };
        let Some(mut injector) = self.stage(scenario.clone()) else { return };
        for process in (0..scenario.clients.len() as u8).rev().map(ProcessId) {
            // The first tick may come at the very start, before any pause can.
            let first_ticks = injector.plan.clients[process.index()].ticks().take(2);
            for tick in Vec::from_iter(first_ticks.filter(|tick| tick.at > Instant::ZERO)) {
                // The lock is most likely to be free at the end of the period.
                let lead = SECOND.min(period.divided_by(100));
                let duration = self.cap_duration(period);
                let pause = Move::Pause { process, start: Start::At(tick.at - lead), duration };
                self.try_schedule(&mut injector, &[pause]);
            }
        }
    }

    /// Pauses the rival after its read. Fetching the latest token takes a round trip, for which there
    /// may otherwise be no time between the rival's read and its write.
    fn race_slow_reader(&mut self, scenario: Scenario, access: &Access) {
        let Some(injector) = self.stage(scenario.clone()) else { return };
        let reads =
            |op: &Op| matches!(op.kind, OpKind::Read { from, .. } if from == access.resource);
        let read = injector.plan.clients[RIVAL.index()].program.iter().position(reads);
        if let Some(start) = read.and_then(|step| start_after(&injector, RIVAL, step)) {
            let pause = Move::Pause { process: RIVAL, start, duration: SECOND };
            self.hold_back(scenario, access, CLIENT, &[pause]);
        }
    }

    /// Races an access without changing the scenario's clients or their start times.
    fn race_as_written(&mut self, design: Scenario, access: &Access) {
        let may_count_twice = access.cover == Err(Gap::CountedTwice)
            || self.breaches.contains(&Breach::WriteDuplicated);
        if may_count_twice {
            self.race_repeated_write(design.clone(), access);
        }
        // Leave this gap to the races with a rival, which need nothing but delays.
        if access.cover != Err(Gap::ComparesIdentity) {
            self.hold_back(design, access, access.client, &[]);
        }
    }

    /// Returns the rival's start times, most promising first, for an access sent at `sent_at`.
    fn rival_start_times(&self, access: &Access, rival: usize, sent_at: Instant) -> [Instant; 3] {
        let Injector { scenario, plan, .. } = &self.original;
        let while_held = next_second(sent_at);
        let after_expiry = next_second(sent_at + max_lock_wait(plan));
        let simultaneously = Instant::ZERO;

        // A waiting rival would prevent a reset that needs an idle lock.
        let needs_idle_lock = scenario.service.system.faults().any(|fault| {
            fault.token_reset == TokenReset::WhenIdle
                && access.cover == Err(Gap::TokensReset(fault.keyword))
        });
        // A rival that asks only once must find the lock free.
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
        /// The third client in the lineup.
        const PREDECESSOR: ProcessId = ProcessId(2);
        let Some(granted_at) = solo.granted_at else { return };

        // The predecessor starts at zero, so it has the timing of `solo`. The holder starts once
        // the predecessor's lease has expired, and the rival well after the holder's has.
        let lock_wait = max_lock_wait(&self.original.plan);
        let holder_start = next_second(granted_at + lock_wait);
        let holder_sends_at = solo.sent_at + holder_start.since(Instant::ZERO);
        let rival_start = next_second(holder_sends_at + lock_wait.times(2));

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
        let has_lock_service = self.original.plan.coordinator.lock().is_some();
        if !has_lock_service || !matches!(access.cover, Ok(_) | Err(Gap::TokensReset(_))) {
            return Vec::new();
        }
        // An unmet precondition can make a fault ordinary.
        let service = self.base_scenario().service.resolved();
        let allowed = service.system.faults().filter(|fault| {
            let is_ordinary_reset = fault.resets_tokens() && service.is_ordinary(fault);
            is_ordinary_reset || self.breaches.contains(&Breach::ServiceFault(fault.keyword))
        });
        allowed.map(|fault| fault.keyword).collect()
    }

    /// Finds the access in a run with only the moves in `setup`, or returns `None` if that run
    /// never reaches it. `client` is the ID that the access's client has in `injector`.
    pub(super) fn locate_access(
        &mut self,
        injector: &mut Injector,
        access: &Access,
        client: ProcessId,
        setup: &[Move],
    ) -> Option<Target> {
        let mut granted_at = None;
        for Record { at, process, kind, .. } in self.runner.trace(injector, setup) {
            let RecordKind::Note { note, .. } = kind else { continue };
            match note {
                Note::Granted { client: holder, .. } if holder == client => granted_at = Some(at),
                Note::StepStarted { step, .. } if process == client && step == access.step => {
                    return Some(Target {
                        client,
                        step,
                        // Staging may have given the client another ID.
                        message: access.message.map(|message| MessageName { client, ..message }),
                        resource: injector.plan.run_info.resource(access.resource),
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
    ///
    /// `client` is the ID that the access's client has in `scenario`. The basic schedules start
    /// with the moves in `setup`.
    pub(super) fn hold_back(
        &mut self,
        scenario: Scenario,
        access: &Access,
        client: ProcessId,
        setup: &[Move],
    ) {
        let Some(mut injector) = self.stage(scenario) else { return };
        // The longest hold lets every other client finish.
        let run_length = injector.plan.until().since(Instant::ZERO);
        let hold_duration = self.cap_duration(run_length.max(self.bounds.max_duration));
        let Some(target) = self.locate_access(&mut injector, access, client, setup) else { return };

        self.try_redoing_addition(&mut injector, access, &target, hold_duration);

        // `None` stands for leaving the token counter alone.
        let mut resets = vec![None];
        for fault in self.token_resets(access) {
            let times = reset_times(&target, last_start(&injector));
            resets.extend(times.map(|at| Some(service_fault(&injector, fault, at))));
        }
        for Hold { delay, lease_loss } in ways_to_hold_back(&injector, &target, hold_duration) {
            for &reset in &resets {
                let faults: Vec<_> = setup.iter().copied().chain(reset).chain(lease_loss).collect();
                self.try_arrival_times(&mut injector, &target, &faults, delay);
            }
        }

        self.race_own_later_work(&mut injector, access, &target, hold_duration);
    }

    /// Holds the access back until its own client holds the lock again, if the check may be unable
    /// to tell that client's old requests from its new ones.
    fn race_own_later_work(
        &mut self,
        injector: &mut Injector,
        access: &Access,
        target: &Target,
        hold_duration: Duration,
    ) {
        if access.cover == Err(Gap::OwnWritesUnordered)
            || self.breaches.contains(&Breach::OwnWritesReordered(access.resource))
        {
            self.try_lost_release(injector, target, hold_duration);
        }

        // With these, two grants to one owner ID may look the same to the check.
        let may_confuse_grants = matches!(
            access.cover,
            Ok(Guard::Transaction) | Err(Gap::ComparesIdentity | Gap::TokensRepeat)
        );
        if may_confuse_grants {
            self.try_reacquiring(injector, target, hold_duration);
        }
    }

    /// Delays the access and drops the client's first release. A session whose release is lost
    /// keeps its grant for the next round of writes.
    fn try_lost_release(
        &mut self,
        injector: &mut Injector,
        target: &Target,
        hold_duration: Duration,
    ) {
        let Some(message) = target.message else { return };
        let release = MessageName::new(target.client, RequestKind::Release, 1);
        let delay = Move::Delay { message, by: hold_duration };
        self.try_arrival_times(injector, target, &[Move::Drop { message: release }], delay);
    }

    /// Restarts the client after its rivals are done, so that the client holds the lock again when
    /// its old write arrives. That defeats a check of the holder's identity.
    fn try_reacquiring(
        &mut self,
        injector: &mut Injector,
        target: &Target,
        hold_duration: Duration,
    ) {
        let Some(write) = target.message else { return };
        if target.granted_at.is_none() {
            return;
        }
        // The client is down for one `hold_duration`, so the write must be later than that.
        let late_write =
            Move::Delay { message: write, by: self.cap_duration(hold_duration.times(3)) };

        // The rivals crash when the client restarts, so that none of them keeps the lock.
        let client_crashes_at = target.sent_at + FAULT_OFFSET;
        let rivals_crash_at = (client_crashes_at + hold_duration).max(last_start(injector));
        let crash = |process| {
            if process == target.client {
                Move::Crash { process, at: client_crashes_at, restart_after: Some(hold_duration) }
            } else {
                Move::Crash { process, at: rivals_crash_at, restart_after: None }
            }
        };
        let crashes: Vec<_> = injector.plan.run_info.clients().map(crash).collect();
        self.try_arrival_times(injector, target, &crashes, late_write);

        // A restart may change the client's identity, but a repeated lock request does not.
        for attempt in LOCK_ATTEMPTS {
            let message = first_lock_request(target.client, attempt);
            let repeated_request = Move::Duplicate { message, after: hold_duration };
            self.try_arrival_times(injector, target, &[repeated_request], late_write);
        }

        // A token that counts changes of owner repeats only if the client is back before a rival.
        let downtime = injector.plan.ttl.map_or(SECOND, |ttl| ttl.divided_by(10).min(SECOND));
        let restart_after = Some(downtime);
        let restart = Move::Crash { process: target.client, at: client_crashes_at, restart_after };
        self.try_arrival_times(injector, target, &[restart], late_write);
    }

    /// Shortens `hold` so that the access lands soon after each event that it could conflict with.
    /// Each schedule consists of `faults` and a version of `hold`.
    pub(super) fn try_arrival_times(
        &mut self,
        injector: &mut Injector,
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
        let normal_arrival = target.normal_arrival(injector);
        let window = normal_arrival..normal_arrival + hold.duration().unwrap_or_default();
        let trace = self.runner.trace(injector, &longest_schedule);
        let conflicts = conflict_times(&trace, target, window);

        // Leave room between the events, so that a drawing of the schedule is readable.
        let max_margin = injector.strategy.time_scale.map_or(SECOND, |scale| scale.divided_by(5));
        for (index, &conflict_at) in conflicts.iter().enumerate() {
            let wide_margin = match conflicts.get(index + 1) {
                Some(next) => next.since(conflict_at).divided_by(2).min(max_margin),
                None => max_margin,
            };
            // Fall back on the smallest margin, in case the wide one misses the opportunity.
            for margin in [wide_margin, MIN_MARGIN] {
                let lateness = (conflict_at + margin).since(normal_arrival);
                let shortened = hold.with_duration(lateness.micros().max(1));
                self.try_schedule(injector, &[faults, &[shortened]].concat());

                // The resource restarts between the conflict and the access.
                if self.may_erase_fence(injector, target.resource) {
                    let at = conflict_at + margin.divided_by(2);
                    let restart = Move::ForgetFence { resource: target.resource, at };
                    self.try_schedule(injector, &[faults, &[shortened, restart]].concat());
                }
            }
        }
        self.try_schedule(injector, &longest_schedule);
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
        // Keep the first few and the last.
        let last = times.len() - 1;
        times.drain(MAX_CONFLICTS..last);
    }

    // A blind write does harm only if its read follows the conflict too. The read comes after the
    // grant, so also try each time shifted by the span from the grant to the write's arrival.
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
fn last_start(injector: &Injector) -> Instant {
    injector.plan.clients.iter().map(|client| client.starts_at).max().unwrap_or_default()
}

/// Returns the times at which to reset the token counter: halfway from the grant to the access,
/// just after the grant, and just before a rival that starts after the access.
fn reset_times(target: &Target, rival_start: Instant) -> impl Iterator<Item = Instant> {
    let midway = target.granted_at.map(|at| at + target.sent_at.since(at).divided_by(2));
    let after_grant = target.granted_at.map(|at| at + FAULT_OFFSET);
    let rival_starts_later = rival_start > target.sent_at + FAULT_OFFSET;
    let before_rival = rival_starts_later.then(|| rival_start - FAULT_OFFSET);
    [midway, after_grant, before_rival].into_iter().flatten()
}

/// Returns the ways to hold an access back for `duration`, simplest first.
fn ways_to_hold_back(injector: &Injector, target: &Target, duration: Duration) -> Vec<Hold> {
    let pauses = Pauses::new(injector, target, duration);
    let all_pauses = [pauses.before_access, pauses.before_read, pauses.after_grant];
    let mut holds: Vec<_> = all_pauses.into_iter().flatten().map(Hold::plain).collect();

    // A read of a local copy sends no message, so only a pause can hold it back.
    let Some(message) = target.message else { return holds };

    // A delayed message does not stop its sender from renewing, so also try crashing the sender.
    let delay = Move::Delay { message, by: duration };
    let crash_at = target.sent_at + FAULT_OFFSET;
    let crash = Move::Crash { process: target.client, at: crash_at, restart_after: None };
    holds.push(Hold::plain(delay));
    holds.push(Hold { delay, lease_loss: Some(crash) });
    holds.push(Hold::plain(Move::Duplicate { message, after: duration }));

    // The service can end a lease that never expires, or end a lease before its holder's deadline.
    let blind_write_pause = pauses.before_read.filter(|_| target.is_blind);
    for fault in revocations(&injector.plan) {
        let lease_loss =
            target.granted_at.map(|at| service_fault(injector, fault, at + FAULT_OFFSET));
        if injector.plan.ttl.is_none() {
            holds.push(Hold { delay, lease_loss });
        }
        if let Some(pause) = blind_write_pause {
            holds.push(Hold { delay: pause, lease_loss });
        }
    }

    // A paused client that is also cut off does not hear of its loss when it wakes up.
    if let Some(granted_at) = target.granted_at
        && let Some(pause) = blind_write_pause
    {
        let node = injector.plan.clients[target.client.index()].node;
        let grant_received_at = granted_at + injector.one_way(node, target.client);
        let cut_at = grant_received_at + FAULT_OFFSET;
        let cut = Move::Cut { between: [target.client, node], at: cut_at, duration };
        holds.push(Hold { delay: pause, lease_loss: Some(cut) });
    }
    holds
}

/// The pauses of a client that hold its access back. Each is `None` if it does not apply.
struct Pauses {
    before_access: Option<Move>,
    /// Before the client's last read of the resource, which then returns a current version.
    before_read: Option<Move>,
    /// Right after the grant, if the service checks only that the writer belongs to a group. The
    /// client then has time to rejoin the group before it writes.
    after_grant: Option<Move>,
}

impl Pauses {
    fn new(injector: &Injector, target: &Target, duration: Duration) -> Self {
        let plan = &injector.plan;
        let client = target.client;
        let earlier_ops = &plan.clients[client.index()].program[..target.step.index()];

        let pause_before = |step: usize| {
            let start = start_after(injector, client, step.checked_sub(1)?)?;
            Some(Move::Pause { process: client, start, duration })
        };

        let last_read = earlier_ops.iter().rposition(|op| match op.kind {
            OpKind::Read { from, .. } => plan.run_info.resource(from) == target.resource,
            _ => false,
        });
        let last_acquire = earlier_ops.iter().rposition(|op| op.kind.is_acquire());
        let compares_membership = plan.coordinator.lock().is_some_and(|service| {
            matches!(service.promises().lock_key, ComparedValue::Membership { .. })
        });

        Self {
            before_access: pause_before(target.step.index()),
            before_read: last_read.and_then(pause_before),
            after_grant: match last_acquire {
                Some(acquire) if compares_membership => pause_before(acquire + 1),
                _ => None,
            },
        }
    }
}

/// Returns the keywords of the service faults that may end a lease early: those that change the
/// service's state without downtime, and leave the token counter alone.
fn revocations(plan: &Plan) -> Vec<&'static str> {
    let Some(service) = plan.coordinator.lock() else { return Vec::new() };
    let faults = service.system.faults();
    faults
        .filter(|fault| fault.effect == FaultEffect::Notify && !fault.resets_tokens())
        .map(|fault| fault.keyword)
        .collect()
}

/// Returns the name of one attempt of the request that `client`'s first acquire step sends.
pub(super) fn first_lock_request(client: ProcessId, attempt: u16) -> MessageName {
    MessageName { attempt, ..MessageName::new(client, RequestKind::Acquire, 1) }
}

/// Returns the start of a pause after `step`. A scenario places a pause by naming a step, so one
/// that has no name gives way to the last that does.
pub(super) fn start_after(injector: &Injector, client: ProcessId, step: usize) -> Option<Start> {
    let names = step_names(&injector.scenario.clients[client.index()]);
    let last_named = names[..=step].iter().rposition(Option::is_some)?;
    Some(Start::After(StepId(last_named as u16)))
}

/// Returns a move that injects the fault with this keyword, without any downtime.
fn service_fault(injector: &Injector, fault: &'static str, at: Instant) -> Move {
    Move::Service { fault, node: injector.plan.run_info.service(), at, duration: None, by: None }
}

/// Returns the first whole second after `at`.
pub(super) fn next_second(at: Instant) -> Instant {
    Instant::from_micros((at.micros() + 1).next_multiple_of(SECOND.micros()))
}
