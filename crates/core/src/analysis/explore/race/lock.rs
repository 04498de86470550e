//! Races between two clients for one resource.

use crate::analysis::explore::harness::{Harness, idle_timeout};
use crate::analysis::explore::moves::{Move, Start};
use crate::analysis::explore::race::{FAULT_OFFSET, Race, Races};
use crate::analysis::explore::staging::{apply_change, with_lineup, without_faults};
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
    pub(super) message: Option<MessageName>,
    pub(super) resource: ProcessId,
    /// The time at which the client starts the access.
    pub(super) sent_at: Instant,
    /// The time of the client's latest grant before the access.
    pub(super) granted_at: Option<Instant>,
    /// Whether the access is a blind write whose only guard is a version check.
    pub(super) is_blind: bool,
}

impl Races {
    /// Tries the race with several start times for the rival. Returns `None` if it ends early.
    pub(super) fn race_holders(&mut self, Race { access, rival }: &Race) -> Option<()> {
        let is_external = access.resource.index() < self.original.plan.resources.len();
        if access.pattern == Pattern::Read || !is_external {
            return None;
        }
        let design = self.base_scenario();
        let Some(rival) = *rival else {
            return match access.cover {
                Err(Gap::CountedTwice) => self.try_lost_response(design, access),
                _ if self.breaches.contains(&Breach::WriteDuplicated) => {
                    self.try_lost_response(design, access)
                }
                // Leave this gap to the races with a rival, which need nothing but delays.
                Err(Gap::ComparesIdentity) => None,
                _ => self.hold_back(design, access, access.client, &[]),
            };
        };
        if access.cover == Err(Gap::ComparesIdentity) {
            self.try_late_lock_request(&design, access, rival);
        }
        let holder = (access.client.index(), Instant::ZERO);
        let holder_id = ProcessId(0);
        let mut solo_harness = self.stage(with_lineup(&design, &[holder]))?;
        let Target { sent_at, granted_at, .. } =
            self.locate_access(&mut solo_harness, access, holder_id, &[])?;
        let expiry = idle_timeout(&self.original.plan);
        // The rival waits for the lock, arrives after the lease expires, or starts simultaneously.
        let mut start_times = [next_second(sent_at), next_second(sent_at + expiry), Instant::ZERO];
        let program = &self.original.plan.clients[rival].program;
        // A waiting rival would prevent a reset that needs an idle lock.
        let needs_idle_lock = design.service.system.faults().any(|fault| {
            fault.token_reset == TokenReset::WhenIdle
                && access.cover == Err(Gap::TokensReset(fault.keyword))
        });
        if needs_idle_lock || program.iter().any(|op| matches!(op.kind, OpKind::TryAcquire { .. }))
        {
            start_times.swap(0, 1);
        }
        for starts in start_times {
            self.hold_back(
                with_lineup(&design, &[holder, (rival, starts)]),
                access,
                holder_id,
                &[],
            );
        }

        // A reset counter issues a lower token only if the holder's token was not the first, so
        // another instance takes the first token and crashes.
        self.token_resets(access).first()?;
        let crash = Move::Crash {
            process: ProcessId(2),
            at: granted_at? + FAULT_OFFSET,
            restart_after: None,
        };
        let second = (holder.0, next_second(granted_at? + expiry));
        let third = (rival, next_second(sent_at + second.1.since(Instant::ZERO) + expiry.times(2)));
        self.hold_back(with_lineup(&design, &[second, third, holder]), access, holder_id, &[crash])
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
        let is_relevant = matches!(access.cover, Ok(_) | Err(Gap::TokensReset(_)));
        let service = self.original.plan.coordinator.lock().filter(|_| is_relevant);
        let faults = service.into_iter().flat_map(|service| service.system.faults());
        let allowed = faults.filter(|fault| {
            (fault.resets_tokens() && service.is_some_and(|service| service.is_ordinary(fault)))
                || self.breaches.contains(&Breach::ServiceFault(fault.keyword))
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
                Note::StepStarted { step, .. } if (process, step) == (client, access.step) => {
                    let message = access.message.map(|message| MessageName { client, ..message });
                    let resource = harness.plan.run_info.resource(access.resource);
                    let is_blind = access.cover == Err(Gap::BlindVersion);
                    return Some(Target {
                        client,
                        step,
                        message,
                        resource,
                        sent_at: at,
                        granted_at,
                        is_blind,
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
    ) -> Option<()> {
        let mut harness = self.stage(scenario)?;
        let last_start = harness.plan.clients.iter().map(|client| client.starts_at).max()?;
        let completion = harness.plan.until().since(Instant::ZERO);
        let hold_duration = self.cap_duration(completion.max(self.bounds.max_duration));
        let target = self.locate_access(&mut harness, access, client, setup)?;
        let mut resets = vec![None];
        for fault in self.token_resets(access) {
            let before_rival =
                (last_start > target.sent_at + FAULT_OFFSET).then(|| last_start - FAULT_OFFSET);
            let midway = target.granted_at.map(|at| at + target.sent_at.since(at).divided_by(2));
            let times = [midway, target.granted_at.map(|at| at + FAULT_OFFSET), before_rival]
                .into_iter()
                .flatten();
            resets.extend(times.map(|at| Some(service_fault(&harness, fault, at))));
        }
        for (lease_loss, hold) in ways_to_hold_back(&harness, &target, hold_duration) {
            for reset in &resets {
                let faults: Vec<_> =
                    setup.iter().copied().chain(*reset).chain(lease_loss).collect();
                self.try_arrival_times(&mut harness, &target, &faults, hold);
            }
        }
        if access.cover == Err(Gap::OwnWritesUnordered)
            || self.breaches.contains(&Breach::OwnWritesReordered(access.resource))
        {
            // A session whose release is lost keeps its grant for the next round of writes.
            let release = Move::Drop { message: MessageName::new(client, RequestKind::Release, 1) };
            let delay = Move::Delay { message: target.message?, by: hold_duration };
            self.try_arrival_times(&mut harness, &target, &[release], delay);
        }
        if access.cover == Err(Gap::OwnWritesUnordered) {
            self.try_restart_under_same_grant(&mut harness, &target, hold_duration);
        }
        let compares_identity = matches!(
            access.cover,
            Ok(Guard::Transaction) | Err(Gap::ComparesIdentity | Gap::TokensRepeat)
        );
        if compares_identity {
            self.try_reacquiring(&mut harness, &target, last_start, hold_duration);
        }
        Some(())
    }

    /// Restarts the client after its rivals are done, so that the client holds the lock again when
    /// its old write arrives. That defeats a check of the holder's identity.
    fn try_reacquiring(
        &mut self,
        harness: &mut Harness,
        target: &Target,
        last_start: Instant,
        hold_duration: Duration,
    ) -> Option<()> {
        let at = target.sent_at + FAULT_OFFSET;
        target.granted_at?;
        let crash = |process| match process == target.client {
            true => Move::Crash { process, at, restart_after: Some(hold_duration) },
            false => Move::Crash {
                process,
                at: (at + hold_duration).max(last_start),
                restart_after: None,
            },
        };
        let faults: Vec<_> = harness.plan.run_info.clients().map(crash).collect();
        let hold =
            Move::Delay { message: target.message?, by: self.cap_duration(hold_duration.times(3)) };
        self.try_arrival_times(harness, target, &faults, hold);
        // A restart may change the client's identity, but a repeated lock request does not.
        for attempt in LOCK_ATTEMPTS {
            let message =
                MessageName { kind: RequestKind::Acquire, n: 1, attempt, ..target.message? };
            self.try_arrival_times(
                harness,
                target,
                &[Move::Duplicate { message, after: hold_duration }],
                hold,
            );
        }
        Some(())
    }

    /// Shortens `hold` so that the access lands soon after each event that it could conflict with.
    pub(super) fn try_arrival_times(
        &mut self,
        harness: &mut Harness,
        target: &Target,
        faults: &[Move],
        hold: Move,
    ) {
        if self.should_stop() {
            return;
        }
        let longest_schedule = [faults, &[hold]].concat();
        let arrival = target.sent_at + harness.one_way(target.client, target.resource);
        let window = arrival..arrival + hold.duration().unwrap_or_default();
        let is_conflict = |record: &Record| match record.kind {
            RecordKind::Note { note: Note::Decided(_), .. } => record.process == target.resource,
            RecordKind::Note { note: Note::Granted { client, .. }, .. } => client == target.client,
            _ => false,
        };
        let conflicts =
            self.runner.trace(harness, &longest_schedule).into_iter().filter(is_conflict);
        let mut times: Vec<_> =
            conflicts.map(|record| record.at).filter(|at| window.contains(at)).collect();
        if times.len() > MAX_CONFLICTS {
            times.drain(MAX_CONFLICTS..times.len() - 1);
        }
        // A client that pauses before its read needs longer to fall behind the rival.
        if let Some(granted_at) = target.granted_at.filter(|_| target.is_blind) {
            times = times.into_iter().flat_map(|at| [at, at + arrival.since(granted_at)]).collect();
            times.sort_unstable();
        }
        // Leave room between the events, so that a drawing of the schedule is readable.
        let max_margin = harness.strategy.time_scale.map_or(SECOND, |scale| scale.divided_by(5));
        for (index, &at) in times.iter().enumerate() {
            let gap = times.get(index + 1).map(|next| next.since(at).divided_by(2));
            for margin in [gap.unwrap_or(max_margin).min(max_margin), Duration::from_micros(2)] {
                let hold = hold.with_duration((at + margin).since(arrival).micros().max(1));
                self.try_schedule(harness, &[faults, &[hold]].concat());
                if self.may_erase_fence(harness, target.resource) {
                    let restart = Move::ForgetFence {
                        resource: target.resource,
                        at: at + margin.divided_by(2),
                    };
                    self.try_schedule(harness, &[faults, &[hold, restart]].concat());
                }
            }
        }
        self.try_schedule(harness, &longest_schedule);
    }
}

/// Returns the ways to hold an access back, simplest first. A delayed message does not stop its
/// sender from renewing, so some ways include a move that costs the sender its lease.
fn ways_to_hold_back(
    harness: &Harness,
    target: &Target,
    hold_duration: Duration,
) -> Vec<(Option<Move>, Move)> {
    let Target { client: process, sent_at, .. } = *target;
    let names = step_names(&harness.scenario.clients[process.index()]);
    let pause_before = |step: usize| {
        let previous = StepId(names[..step].iter().rposition(Option::is_some)? as u16);
        Some((
            None,
            Move::Pause { process, start: Start::After(previous), duration: hold_duration },
        ))
    };
    // An old holder that pauses before its read gets a current version for its write.
    let earlier_ops = &harness.plan.clients[process.index()].program[..target.step.index()];
    let read = earlier_ops.iter().rposition(|op| {
        matches!(op.kind, OpKind::Read { from, .. }
            if harness.plan.run_info.resource(from) == target.resource)
    });
    let mut holds: Vec<_> =
        [earlier_ops.len()].into_iter().chain(read).filter_map(pause_before).collect();
    // A client that pauses right after its grant has time to rejoin its group before the write.
    let service = harness.plan.coordinator.lock();
    let compares_membership = service.is_some_and(|service| {
        matches!(service.promises().lock_key, ComparedValue::Membership { .. })
    });

    let acquire = earlier_ops.iter().rposition(is_acquire).filter(|_| compares_membership);
    holds.extend(acquire.and_then(|step| pause_before(step + 1)));
    let Some(message) = target.message else { return holds };
    let delay = Move::Delay { message, by: hold_duration };
    let crash = Move::Crash { process, at: sent_at + FAULT_OFFSET, restart_after: None };
    holds.extend([(None, delay), (Some(crash), delay)]);
    holds.push((None, Move::Duplicate { message, after: hold_duration }));
    let faults = service.into_iter().flat_map(|service| service.system.faults());
    for fault in
        faults.filter(|fault| fault.effect == FaultEffect::Notify && !fault.resets_tokens())
    {
        // The service can end a lease that never expires, or end a lease before its holder's
        // deadline.
        let revoke =
            target.granted_at.map(|at| service_fault(harness, fault.keyword, at + FAULT_OFFSET));
        holds.extend(harness.plan.ttl.is_none().then_some((revoke, delay)));
        let early_pause = read.filter(|_| target.is_blind).and_then(pause_before);
        holds.extend(early_pause.map(|(_, pause)| (revoke, pause)));
    }
    // A paused client that is also cut off does not hear of its loss when it wakes up.
    if let Some(granted_at) = target.granted_at
        && let Some((_, pause)) = read.filter(|_| target.is_blind).and_then(pause_before)
    {
        let between = [process, harness.plan.clients[process.index()].node];
        let at = granted_at + harness.one_way(between[1], process) + FAULT_OFFSET;
        let cut = Move::Cut { between, at, duration: hold_duration };
        holds.push((Some(cut), pause));
    }
    holds
}

pub(super) const fn is_acquire(op: &Op) -> bool {
    matches!(op.kind, OpKind::Acquire { .. } | OpKind::TryAcquire { .. })
}

fn service_fault(harness: &Harness, fault: &'static str, at: Instant) -> Move {
    Move::Service { fault, node: harness.plan.run_info.service(), at, duration: None, by: None }
}

pub(super) fn next_second(at: Instant) -> Instant {
    Instant::from_micros((at.micros() + 1).next_multiple_of(SECOND.micros()))
}
