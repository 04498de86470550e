//! Races between a client and its own retries, copies and restarts.

use crate::analysis::explore::harness::{Harness, idle_timeout};
use crate::analysis::explore::moves::{Move, Start};
use crate::analysis::explore::race::lock::{LOCK_ATTEMPTS, Target, is_acquire, next_second};
use crate::analysis::explore::race::{FAULT_OFFSET, Races};
use crate::analysis::explore::staging::with_lineup;
use crate::analysis::guarantee::Access;
use crate::model::service::FaultEffect;
use crate::scenario::Scenario;
use crate::sim::id::{ProcessId, StepId};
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
    ) -> Option<()> {
        /// The number of outage lengths to try, evenly spaced up to the TTL.
        const LENGTHS: u64 = 10;
        let process = target.client;
        let client = &harness.plan.clients[process.index()];
        let lease = Some(client.lease).filter(|lease| lease.loss.on_loss == OnLoss::Restart)?;
        let between = [process, client.node];
        let acquire = client.program[..target.step.index()].iter().rposition(is_acquire)?;
        // The write waits for the first renewal. That renewal reaches the service, but its response
        // is lost, so the lease outlasts the client's deadline.
        let head_start = lease.renew_every?;
        let round_trip = harness.one_way(client.node, process).times(2);
        let at = target.granted_at? + head_start + round_trip + Duration::from_micros(1);
        let late_start = Move::Pause {
            process,
            start: Start::After(StepId(acquire as u16)),
            duration: head_start,
        };
        let late_write = Move::Delay { message: target.message?, by: hold_duration };
        for length in 1..LENGTHS {
            let outage = lease.ttl.duration()?.divided_by(LENGTHS).times(length);
            let cut = Move::Cut { between, at, duration: outage };
            let written_at = target.sent_at + head_start;
            if written_at < at + outage {
                let remaining = (at + outage).since(written_at);
                // The client wakes up and sends its write just before it notices the deadline.
                let pause = Move::Pause {
                    process,
                    start: Start::After(StepId(target.step.0 - 1)),
                    duration: remaining,
                };
                self.try_arrival_times(harness, target, &[cut, late_start, pause], late_write);
            }
        }
        Some(())
    }

    /// Loses the response to a write, and then has its retry or copy rejected, so that
    /// `else: again` repeats a write that succeeded.
    pub(super) fn try_lost_response(&mut self, design: Scenario, access: &Access) -> Option<()> {
        let mut harness = self.stage(design)?;
        let target = self.locate_access(&mut harness, access, access.client, &[])?;
        let lost_response = Move::Drop { message: target.message?.response() };
        self.try_schedule(&mut harness, &[lost_response]);
        // Without retries, the client must miss the response to the write but not that to its copy.
        let one_way = harness.one_way(target.client, target.resource);
        let applied_at = target.sent_at + one_way + Duration::from_micros(1);
        let cut = Move::Cut {
            between: [target.client, target.resource],
            at: applied_at,
            duration: one_way + FAULT_OFFSET,
        };
        let copy =
            Move::Duplicate { message: target.message?, after: (one_way + FAULT_OFFSET).times(2) };
        self.try_schedule(&mut harness, &[cut, copy]);
        // A lease that expires on a wall clock comes back if that clock is set back.
        let mut faults = harness.scenario.service.system.faults();
        let fault = faults.find(|fault| fault.effect == FaultEffect::StepClock)?.keyword;
        let node = harness.plan.run_info.service();
        let clock_step = |at, micros| Move::Service {
            fault,
            node,
            at,
            duration: None,
            by: Some(Offset::from_micros(micros)),
        };

        let retry = harness.plan.clients[target.client.index()].lease.retry;
        let rejected_at = applied_at + retry.timeout_for(RequestKind::Write)? + retry.retry_backoff;
        let size = self.bounds.max_duration.micros() as i64;
        let forward = clock_step(applied_at, size);
        let back = clock_step(rejected_at, -size);
        self.try_schedule(&mut harness, &[lost_response, forward, back]);
        self.hold_back(harness.scenario, access, access.client, &[])
    }

    /// Delays a lock request until the client has retried it and the rival is done. The late
    /// request then gives the client's owner ID a second grant, under which its old write is
    /// accepted.
    pub(super) fn try_late_lock_request(
        &mut self,
        design: &Scenario,
        access: &Access,
        rival: usize,
    ) -> Option<()> {
        let client = ProcessId(0);
        let holder = (access.client.index(), Instant::ZERO);
        let expiry = idle_timeout(&self.original.plan);
        let mut solo_harness = self.stage(with_lineup(design, &[holder]))?;
        for attempt in LOCK_ATTEMPTS {
            let message =
                MessageName { attempt, ..MessageName::new(client, RequestKind::Acquire, 1) };
            let unanswered = Move::Delay { message, by: expiry.times(100) };
            let Some(target) = self.locate_access(&mut solo_harness, access, client, &[unanswered])
            else {
                continue;
            };
            let starts = next_second(target.sent_at + expiry);
            let mut harness = self.stage(with_lineup(design, &[holder, (rival, starts)]))?;
            let completion = harness.plan.until();
            let by = self.cap_duration(completion.since(Instant::ZERO));
            let late_request = Move::Delay { message, by };
            let target =
                Target { resource: harness.plan.run_info.resource(access.resource), ..target };
            let hold = Move::Delay { message: target.message?, by: self.cap_duration(by.times(2)) };
            // A client that never releases the lock must crash to give it up.
            let crashes = [
                Move::Crash {
                    process: client,
                    at: target.sent_at + FAULT_OFFSET,
                    restart_after: None,
                },
                Move::Crash { process: ProcessId(1), at: completion - expiry, restart_after: None },
            ];
            for count in 0..=crashes.len() {
                let faults = [&[late_request], &crashes[..count]].concat();
                self.try_arrival_times(&mut harness, &target, &faults, hold);
            }
        }
        Some(())
    }
}
