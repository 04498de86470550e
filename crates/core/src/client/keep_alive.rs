//! Keeping the lease alive: a thread of its own, or the worker between its steps.

use crate::client::program::KeepAliveEnd;
use crate::client::quorum::Votes;
use crate::client::state::{Context, Effects, Pending, Phase, Place, slot};
use crate::client::{Client, CountedFrom, RenewedBy, RenewsUntil};
use crate::kernel::{Effect, Thread, When};
use crate::protocol::{LossSign, MessageName, Note, Payload, RequestKind};
use crate::time::{Duration, LocalTime};

impl Context<'_> {
    fn renewing_thread(&self) -> Thread {
        match self.settings.lease.renewal.sender {
            RenewedBy::Thread => Thread::Renewer,
            RenewedBy::Worker => Thread::Worker,
        }
    }

    /// Sends one attempt to renew.
    pub(crate) fn send_renewal(&self, name: MessageName, payload: Payload, out: &mut Effects) {
        let thread = self.renewing_thread();
        for to in self.receivers(self.wiring.service) {
            out.push(Effect::Send { to, thread, label: name.label(), payload });
        }
        let lease = &self.settings.lease;
        let patience = lease.retry.renewal_timeout.unwrap_or(lease.retry.timeout);
        let when = When::Monotonic(self.now.monotonic + patience);
        out.push(Effect::SetTimer { slot: slot::RENEW_TIMEOUT, thread, when });
    }
}

impl Client {
    /// Begins to keep a fresh grant alive.
    pub(crate) fn keep_alive(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        self.renewal = None;
        self.renewed = ctx.now.monotonic;
        out.push(Effect::CancelTimer { slot: slot::RENEW_TIMEOUT });
        self.keeps_alive = ctx.settings.lease.renew_every.is_some();
        self.renew_after_answer(ctx, out);
    }

    /// The next renewal is due so long after an answer was heard.
    fn renew_after_answer(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        if let Some(every) = ctx.settings.lease.renew_every {
            let every = every.max(Duration::from_micros(1));
            self.renew_at(ctx, ctx.now.monotonic + every, out);
        }
    }

    fn renew_at(&mut self, ctx: &Context<'_>, due: LocalTime, out: &mut Effects) {
        if !self.keeps_alive {
            return;
        }
        if ctx.settings.lease.renewal.sender == RenewedBy::Worker {
            self.next_renewal = Some(due);
            if self.phase == Phase::Running {
                return;
            }
        }
        let thread = ctx.renewing_thread();
        out.push(Effect::SetTimer { slot: slot::RENEW, thread, when: When::Monotonic(due) });
    }

    /// A worker renews between its steps, when a renewal is due; it does not wait for the answer.
    pub(crate) fn renew_between_steps(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        if self.next_renewal.is_some_and(|due| due <= ctx.now.monotonic) {
            self.renew(ctx, out);
        }
    }

    /// Sends a renewal of the grant it holds.
    pub(crate) fn renew(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        if !self.keeps_alive || self.renewal.is_some() {
            return;
        }
        self.next_renewal = None;
        let Some(payload) = self.renewal_payload(ctx) else {
            self.keeps_alive = false;
            return;
        };
        self.begin_renewing(ctx, out);
        self.n_renewals = self.n_renewals.saturating_add(1);
        let name = MessageName {
            client: ctx.wiring.me,
            kind: RequestKind::Renew,
            n: self.n_renewals,
            attempt: 1,
            reply: false,
        };
        self.renewal = Some(ctx.pending(name, 1));
        ctx.send_renewal(name, payload, out);
    }

    /// What a renewal says now; none: there is nothing left to renew.
    fn renewal_payload(&self, ctx: &Context<'_>) -> Option<Payload> {
        let identity = ctx.identity;
        if self.place != Place::None {
            return Some(Payload::KeepPlace { identity });
        }
        let holding = self.holding?;
        if self.sighting.is_some() {
            return self.record_renewal(ctx, &holding);
        }
        Some(Payload::Renew {
            identity,
            grant: holding.grant,
            renew_as: ctx.settings.lease.renewal.mode,
            ttl: ctx.settings.lease.ttl,
            watch: ctx.watches(),
            wall: ctx.now.wall,
        })
    }

    /// Sets the deadline of a client that counts it from the first attempt to renew.
    fn begin_renewing(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        let lease = &ctx.settings.lease;
        let is_first = !std::mem::replace(&mut self.is_renewing, true);
        if is_first && lease.deadline.counted_from == CountedFrom::Renewal {
            let length = lease.deadline.limit.or(lease.ttl.length());
            let deadline = length.map(|length| ctx.deadline_clock(ctx.now) + length);
            self.set_deadline(ctx, deadline, out);
        }
    }

    /// Hears the answer to its renewal.
    pub(crate) fn hear_renewal(
        &mut self,
        ctx: &Context<'_>,
        pending: Pending,
        payload: Payload,
        out: &mut Effects,
    ) {
        self.renewal = None;
        self.renewed = ctx.now.monotonic;
        out.push(Effect::CancelTimer { slot: slot::RENEW_TIMEOUT });
        if self.place != Place::None {
            self.hear_of_place(ctx, pending, payload, out);
            return;
        }
        match payload {
            Payload::Renewed { .. } => {
                self.remember_write(ctx, pending);
                self.prolong(ctx, pending.sent, out);
            }
            // A renewal that acquires anew brings a new grant.
            Payload::Granted { grant, token } => {
                self.remember_write(ctx, pending);
                self.believe(ctx, pending.sent, grant, token, out);
            }
            answer if self.sighting.is_some() => {
                if self.renews_on(ctx, pending, answer, out) {
                    return;
                }
            }
            _ => self.lose_by_reply(ctx, LossSign::RenewalRefused, out),
        }
        self.renew_after_answer(ctx, out);
    }

    /// Hears what became of its place in the queue.
    fn hear_of_place(
        &mut self,
        ctx: &Context<'_>,
        pending: Pending,
        payload: Payload,
        out: &mut Effects,
    ) {
        match payload {
            Payload::Queued => {}
            Payload::LockFree => self.hear_lock_free(ctx, out),
            // It was its turn, and the word of it was lost.
            Payload::Granted { .. } => {
                out.push(Effect::CancelTimer { slot: slot::TIMEOUT });
                self.hear_answer(ctx, pending, payload, out);
                return;
            }
            // Its place is gone: it takes a new one.
            _ => {
                self.place = Place::None;
                self.keeps_alive = false;
                out.push(Effect::CancelTimer { slot: slot::STEP });
                self.ask(ctx, RequestKind::Acquire, out);
            }
        }
        self.renew_after_answer(ctx, out);
    }

    /// No answer in time: tries again, or renews anew when that is allowed.
    pub(crate) fn renewal_timed_out(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        let Some(mut pending) = self.renewal else { return };
        let last = pending.retries_left == 0;
        out.push(Effect::Note(Note::TimedOut { request: pending.name, last }));
        if !last {
            pending.retries_left -= 1;
            pending.name.attempt += 1;
            pending.sent = ctx.now;
            pending.votes = Votes::default();
            if let Some(payload) = self.renewal_payload(ctx) {
                self.renewal = Some(pending);
                ctx.send_renewal(pending.name, payload, out);
                return;
            }
        }
        self.renewal = None;
        let lease = &ctx.settings.lease;
        if lease.retry.renewal_window.is_some_and(|most| self.renewed + most < ctx.now.monotonic) {
            self.keeps_alive = false;
            return;
        }
        let every = lease
            .retry
            .renewal_timeout
            .unwrap_or(lease.retry.interval)
            .max(Duration::from_micros(1));
        let due = (pending.sent.monotonic + every).max(ctx.now.monotonic);
        self.renew_at(ctx, due, out);
    }

    /// Stops renewing, if what happened is what it renews until.
    pub(crate) fn stop_keeping_alive(
        &mut self,
        ctx: &Context<'_>,
        what_happened: KeepAliveEnd,
        out: &mut Effects,
    ) {
        let goes_on = match ctx.settings.lease.renewal.until {
            RenewsUntil::Release => false,
            RenewsUntil::Exit => what_happened < KeepAliveEnd::ReleaseOver,
            RenewsUntil::ForEver => true,
        };
        if goes_on || !self.keeps_alive {
            return;
        }
        self.keeps_alive = false;
        self.renewal = None;
        self.next_renewal = None;
        out.push(Effect::CancelTimer { slot: slot::RENEW });
        out.push(Effect::CancelTimer { slot: slot::RENEW_TIMEOUT });
    }
}
