//! Races between a client and its own retries, copies and restarts.
//!
//! These races aim at checks that stop other clients but cannot tell one client's requests apart.
//! Each race builds a few schedules (lists of faults, called *moves*) around one write, the
//! [`Target`].

use crate::explore::schedule::injector::{Injector, max_lock_wait};
use crate::explore::schedule::lineup::{Instance, with_lineup};
use crate::explore::schedule::moves::{Move, Start};
use crate::explore::search::race::lock::{
    LOCK_ATTEMPTS, Target, first_lock_request, next_second, start_after,
};
use crate::explore::search::race::{CLIENT, FAULT_OFFSET, RIVAL, Races};
use crate::guarantee::{Access, Breach};
use leaseline_engine::model::service::FaultEffect;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::protocol::{MessageName, Note, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant, Offset};
use leaseline_engine::trace::RecordKind;

/// The time between an event and a fault that must come after it, but before anything else.
const TICK: Duration = Duration::from_micros(1);

impl Races {
    /// Lets an addition land, and then has its job run again.
    pub(super) fn try_redoing_addition(
        &mut self,
        injector: &mut Injector,
        access: &Access,
        target: &Target,
        hold_duration: Duration,
    ) {
        let client = target.client;
        let is_addition = |name: &MessageName| {
            name.kind == RequestKind::Write
                && injector.plan.run_info.addition(client, name.n).is_some()
        };
        let Some(write) = target.message.filter(is_addition) else { return };
        let lands_at = target.normal_arrival(injector);

        // The client crashes before the response arrives. Keys take time to expire.
        let downtime = self.breaches.iter().find_map(|breach| match breach {
            Breach::Rerun => Some(Duration::from_seconds(1)),
            Breach::KeysExpire(resource) => injector.plan.resources[resource.index()].retention,
            _ => None,
        });
        if downtime.is_some() {
            let crash = Move::Crash { process: client, at: lands_at, restart_after: downtime };
            self.try_schedule(injector, &[crash]);
        }

        // In the remaining schedules, the client loses its lease during a pause.
        let pause = |start| Move::Pause { process: client, start, duration: hold_duration };
        let pause_before_response = pause(Start::At(lands_at));
        if access.may_repeat {
            if let Some(start) = start_after(injector, client, target.step.index()) {
                self.try_schedule(injector, &[pause(start)]);
            }
            let lost_response = Move::Drop { message: write.response() };
            self.try_schedule(injector, &[lost_response, pause_before_response]);
        }
        if self.breaches.contains(&Breach::WriteDuplicated) {
            self.try_late_rejected_copy(injector, target, write, hold_duration);
        }
    }

    /// Has a write land just before a rival takes over, and its copy just after. A partition swallows
    /// the first response, so the client hears only of the rejection.
    fn try_late_rejected_copy(
        &mut self,
        injector: &mut Injector,
        target: &Target,
        write: MessageName,
        hold_duration: Duration,
    ) {
        let Some(step_before) = target.step.index().checked_sub(1) else { return };
        let Some(start) = start_after(injector, target.client, step_before) else { return };
        let pause = |duration| Move::Pause { process: target.client, start, duration };
        let arrival = target.normal_arrival(injector);
        let latency = injector.one_way(target.client, target.resource);

        // A fence starts to reject at the rival's first request, and a check of the lock at expiry.
        let trace = self.runner.trace(injector, &[pause(hold_duration)]);
        let turning_points = trace.iter().filter(|record| {
            record.at > arrival + FAULT_OFFSET
                && matches!(
                    record.kind,
                    RecordKind::Note { note: Note::Decided(_) | Note::GrantEnded { .. }, .. }
                )
        });
        for record in turning_points.take(2) {
            let lands_at = record.at - FAULT_OFFSET;
            let outage = latency + FAULT_OFFSET;
            let between = [target.client, target.resource];
            let cut = Move::Cut { between, at: lands_at + TICK, duration: outage };
            let copy = Move::Duplicate { message: write, after: outage.times(2) };
            self.try_schedule(injector, &[pause(lands_at.since(arrival)), cut, copy]);
        }
    }

    /// Tries to make a client repeat a write that has succeeded.
    ///
    /// A write with `else: again` runs again after a rejection. Each of these schedules therefore
    /// hides the write's success from the client, which then sees a retry or a copy rejected.
    /// `design` keeps its own clients, so `access.client` is valid in it.
    pub(super) fn race_repeated_write(&mut self, design: Scenario, access: &Access) {
        let Some(mut injector) = self.stage(design) else { return };
        let Some(target) = self.locate_access(&mut injector, access, access.client, &[]) else {
            return;
        };
        let Some(write) = target.message else { return };

        // A version check rejects the retry, because the first attempt has changed the version.
        self.try_schedule(&mut injector, &[Move::Drop { message: write.response() }]);
        self.try_rejected_copy(&mut injector, &target, write);

        // The remaining schedules are only for lock services whose wall clock can jump.
        let mut faults = injector.scenario.service.system.faults();
        if let Some(clock_fault) = faults.find(|fault| fault.effect == FaultEffect::StepClock) {
            self.try_revived_lease(&mut injector, &target, write, clock_fault.keyword);
        }
    }

    /// Has the network deliver `write` twice, which also affects a client that never retries. A
    /// short partition swallows the response to the original, and heals before the copy arrives.
    fn try_rejected_copy(&mut self, injector: &mut Injector, target: &Target, write: MessageName) {
        let outage = injector.one_way(target.client, target.resource) + FAULT_OFFSET;
        let cut = Move::Cut {
            between: [target.client, target.resource],
            at: target.normal_arrival(injector) + TICK,
            duration: outage,
        };
        let copy = Move::Duplicate { message: write, after: outage.times(2) };
        self.try_schedule(injector, &[cut, copy]);
    }

    /// Loses the response to `write`, and lets the lease expire only while the retry is under way.
    ///
    /// The service's clock jumps forward after the write is applied, so the retry is rejected. The
    /// clock then jumps back, which revives the lease, so the repeated write is accepted.
    fn try_revived_lease(
        &mut self,
        injector: &mut Injector,
        target: &Target,
        write: MessageName,
        clock_fault: &'static str,
    ) {
        let retry = injector.plan.clients[target.client.index()].lease.retry;
        let Some(timeout) = retry.timeout_for(RequestKind::Write) else { return };
        let after_write = target.normal_arrival(injector) + TICK;
        let after_retry = after_write + timeout + retry.retry_backoff;

        let node = injector.plan.run_info.service();
        let clock_jump = |at, micros| Move::Service {
            fault: clock_fault,
            node,
            at,
            duration: None,
            by: Some(Offset::from_micros(micros)),
        };
        let jump_micros = self.bounds.max_duration.micros() as i64;
        let moves = [
            Move::Drop { message: write.response() },
            clock_jump(after_write, jump_micros),
            clock_jump(after_retry, -jump_micros),
        ];
        self.try_schedule(injector, &moves);
    }

    /// Delays a lock request until the client has retried it and the rival is done. The late
    /// request then gives the client's owner ID a second grant, under which its old write is
    /// accepted.
    ///
    /// `access.client` and `rival` index the clients of `design`. `with_lineup` renumbers them, so
    /// the moves refer to them as [`CLIENT`] and [`RIVAL`].
    pub(super) fn try_late_lock_request(
        &mut self,
        design: &Scenario,
        access: &Access,
        rival: usize,
    ) {
        let holder = Instance::new(access.client.index(), Instant::ZERO);
        let lock_wait = max_lock_wait(&self.original.plan);
        // A request that is this late plays no part in the client's attempts to get the lock.
        let practically_forever = lock_wait.times(100);
        let Some(mut solo_injector) = self.stage(with_lineup(design, &[holder])) else { return };

        for attempt in LOCK_ATTEMPTS {
            // A run without the rival shows when the client writes if this attempt gets no answer.
            let request = first_lock_request(CLIENT, attempt);
            let unanswered = Move::Delay { message: request, by: practically_forever };
            let Some(solo) = self.locate_access(&mut solo_injector, access, CLIENT, &[unanswered])
            else {
                continue;
            };

            // The rival starts once the client's first lease has had time to expire.
            let lineup = [holder, Instance::new(rival, next_second(solo.sent_at + lock_wait))];
            let Some(mut injector) = self.stage(with_lineup(design, &lineup)) else { return };
            // Resources are numbered after clients, so adding the rival has changed this ID.
            let resource = injector.plan.run_info.resource(access.resource);
            let target = Target { resource, ..solo };
            let Some(write) = target.message else { return };

            // The request arrives after both clients could have finished, and the write later yet.
            let finished_at = injector.plan.until();
            let request_delay = self.cap_duration(finished_at.since(Instant::ZERO));
            let write_delay = self.cap_duration(request_delay.times(2));
            let late_request = Move::Delay { message: request, by: request_delay };
            let late_write = Move::Delay { message: write, by: write_delay };

            // A client that never releases the lock must crash to give it up.
            let crash = |process, at| Move::Crash { process, at, restart_after: None };
            let client_crash = crash(CLIENT, target.sent_at + FAULT_OFFSET);
            let rival_crash = crash(RIVAL, finished_at - lock_wait);

            // Try the late request alone, and then add one crash at a time.
            let faults = [late_request, client_crash, rival_crash];
            for count in 1..=faults.len() {
                self.try_arrival_times(&mut injector, &target, &faults[..count], late_write);
            }
        }
    }
}
