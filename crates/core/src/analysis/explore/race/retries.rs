//! Races between a client and its own retries, copies and restarts.

use crate::analysis::explore::harness::{Harness, idle_timeout};
use crate::analysis::explore::moves::{Move, Start};
use crate::analysis::explore::race::lock::{LOCK_ATTEMPTS, Target, is_acquire, next_second};
use crate::analysis::explore::race::{CLIENT, FAULT_OFFSET, RIVAL, Races};
use crate::analysis::explore::staging::{Instance, with_lineup};
use crate::analysis::guarantee::Access;
use crate::model::service::FaultEffect;
use crate::scenario::Scenario;
use crate::sim::id::StepId;
use crate::sim::protocol::{MessageName, OnLoss, RequestKind};
use crate::sim::time::{Duration, Instant, Offset};

impl Races {
    /// Cuts the client off until it gives up a lease that it still holds. It then starts over under
    /// the same grant, and its first write lands between its second read and write.
    pub(super) fn try_restart_under_same_grant(
        &mut self,
        harness: &mut Harness,
        target: &Target,
        hold_duration: Duration,
    ) {
        let Some(message) = target.message else { return };
        let late_write = Move::Delay { message, by: hold_duration };
        for faults in ways_to_restart(harness, target).unwrap_or_default() {
            self.try_arrival_times(harness, target, &faults, late_write);
        }
    }

    /// Loses the response to a write, and then has its retry or copy rejected, so that
    /// `else: again` repeats a write that succeeded.
    pub(super) fn try_lost_response(&mut self, design: Scenario, access: &Access) {
        let Some(mut harness) = self.stage(design) else { return };
        let Some(target) = self.locate_access(&mut harness, access, access.client, &[]) else {
            return;
        };
        let Some(write) = target.message else { return };
        let lost_response = Move::Drop { message: write.response() };
        self.try_schedule(&mut harness, &[lost_response]);

        // Without retries, the client must miss the response to the write but not that to its copy.
        let one_way = harness.one_way(target.client, target.resource);
        let applied_at = target.sent_at + one_way + Duration::from_micros(1);
        let outage = one_way + FAULT_OFFSET;
        let between = [target.client, target.resource];
        let cut = Move::Cut { between, at: applied_at, duration: outage };
        let copy = Move::Duplicate { message: write, after: outage.times(2) };
        self.try_schedule(&mut harness, &[cut, copy]);

        // A lease that expires on a wall clock comes back if that clock is set back.
        let mut faults = harness.scenario.service.system.faults();
        let Some(fault) = faults.find(|fault| fault.effect == FaultEffect::StepClock) else {
            return;
        };
        let retry = harness.plan.clients[target.client.index()].lease.retry;
        let Some(timeout) = retry.timeout_for(RequestKind::Write) else { return };
        let rejected_at = applied_at + timeout + retry.retry_backoff;
        let node = harness.plan.run_info.service();
        let clock_step = |at, micros| Move::Service {
            fault: fault.keyword,
            node,
            at,
            duration: None,
            by: Some(Offset::from_micros(micros)),
        };
        let step_micros = self.bounds.max_duration.micros() as i64;
        let forward = clock_step(applied_at, step_micros);
        let back = clock_step(rejected_at, -step_micros);
        self.try_schedule(&mut harness, &[lost_response, forward, back]);

        self.hold_back(harness.scenario, access, access.client, &[]);
    }

    /// Delays a lock request until the client has retried it and the rival is done. The late
    /// request then gives the client's owner ID a second grant, under which its old write is
    /// accepted.
    pub(super) fn try_late_lock_request(
        &mut self,
        design: &Scenario,
        access: &Access,
        rival: usize,
    ) {
        let holder = Instance::new(access.client.index(), Instant::ZERO);
        let expiry = idle_timeout(&self.original.plan);
        let Some(mut solo_harness) = self.stage(with_lineup(design, &[holder])) else { return };
        for attempt in LOCK_ATTEMPTS {
            // A run without the rival shows when the client writes if this attempt gets no answer.
            let request =
                MessageName { attempt, ..MessageName::new(CLIENT, RequestKind::Acquire, 1) };
            let unanswered = Move::Delay { message: request, by: expiry.times(100) };
            let Some(solo) = self.locate_access(&mut solo_harness, access, CLIENT, &[unanswered])
            else {
                continue;
            };

            let lineup = [holder, Instance::new(rival, next_second(solo.sent_at + expiry))];
            let Some(mut harness) = self.stage(with_lineup(design, &lineup)) else { return };
            // Adding the rival has changed the resource's ID.
            let target =
                Target { resource: harness.plan.run_info.resource(access.resource), ..solo };
            let Some(write) = target.message else { return };

            let completion = harness.plan.until();
            let request_delay = self.cap_duration(completion.since(Instant::ZERO));
            let late_request = Move::Delay { message: request, by: request_delay };
            let late_write =
                Move::Delay { message: write, by: self.cap_duration(request_delay.times(2)) };

            // A client that never releases the lock must crash to give it up.
            let crash = |process, at| Move::Crash { process, at, restart_after: None };
            let client_crash = crash(CLIENT, target.sent_at + FAULT_OFFSET);
            let rival_crash = crash(RIVAL, completion - expiry);

            // Try the late request alone, and then add one crash at a time.
            let faults = [late_request, client_crash, rival_crash];
            for count in 1..=faults.len() {
                self.try_arrival_times(&mut harness, &target, &faults[..count], late_write);
            }
        }
    }
}

/// Returns the sets of faults that make a client start over while its grant is still current.
/// Returns `None` unless the client renews its lease and restarts after a loss.
fn ways_to_restart(harness: &Harness, target: &Target) -> Option<Vec<[Move; 3]>> {
    /// The TTL is divided into this many steps, and each outage lasts a whole number of them.
    const OUTAGE_STEPS: u64 = 10;
    let process = target.client;
    let client = &harness.plan.clients[process.index()];
    if client.lease.loss.on_loss != OnLoss::Restart {
        return None;
    }
    let ttl = client.lease.ttl.duration()?;
    let renew_every = client.lease.renew_every?;
    let acquire = client.program[..target.step.index()].iter().rposition(is_acquire)?;
    let pause_after = |step: usize, duration| Move::Pause {
        process,
        start: Start::After(StepId(step as u16)),
        duration,
    };

    // The write waits for the first renewal. That renewal reaches the service, but its response is
    // lost, so the lease outlasts the client's deadline.
    let late_start = pause_after(acquire, renew_every);
    let written_at = target.sent_at + renew_every;
    let round_trip = harness.one_way(client.node, process).times(2);
    let cut_at = target.granted_at? + renew_every + round_trip + Duration::from_micros(1);

    let mut ways = Vec::new();
    for steps in 1..OUTAGE_STEPS {
        let outage = ttl.divided_by(OUTAGE_STEPS).times(steps);
        let healed_at = cut_at + outage;
        if written_at < healed_at {
            let cut = Move::Cut { between: [process, client.node], at: cut_at, duration: outage };
            // The client wakes up and sends its write just before it notices the deadline.
            let before_write = pause_after(target.step.index() - 1, healed_at.since(written_at));
            ways.push([cut, late_start, before_write]);
        }
    }
    Some(ways)
}
