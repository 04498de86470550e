//! The keep-alive loop, run by a background thread or by the worker between steps.
//!
//! The loop has at most one outstanding request, and schedules the next when that one is answered
//! or has failed. The caller supplies each payload, so the same loop renews a lease, keeps a queue
//! entry alive, or *reacquires*: it requests a lost lock in the background.

use crate::model::client::context::{Context, MIN_INTERVAL, slot};
use crate::model::client::lease::Lease;
use crate::model::client::program::{Phase, Program};
use crate::model::client::request::Request;
use crate::sim::kernel::{Thread, When};
use crate::sim::protocol::{
    CountedFrom, MessageName, Payload, RenewedBy, RenewsUntil, RequestError, RequestKind,
};
use crate::sim::time::{Duration, LocalTime};

/// The renewal schedule and the outstanding renewal request. Times are on the monotonic clock.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Renewal {
    /// Whether the loop is running.
    is_active: bool,
    /// The request that is waiting for its response or its next attempt.
    request: Option<Request>,
    /// The last renewal that got no response, unless the service has responded since.
    unanswered: Option<Request>,
    /// The time of the last response, from which `renewal_window` counts.
    last_response: LocalTime,
    /// The time of the next renewal, if the worker sends it.
    worker_due_at: Option<LocalTime>,
    /// The number of renewals sent, not counting retries.
    sent_count: u16,
    /// The number of renewals that belong to an earlier process, session or grant.
    disowned_count: u16,
    /// The response to the latest renewal that has had one.
    latest_response: Option<MessageName>,
    reacquisition: Option<Reacquisition>,
}

/// The state of a loop that requests a lost lock instead of renewing it.
#[derive(Clone, Copy, Debug)]
struct Reacquisition {
    /// Whether a request has been sent, so that the service may have queued the client.
    has_requested: bool,
    /// Whether the server has been down since the loss. It then refuses connections, so attempts
    /// fail without a timeout.
    is_refused: bool,
}

impl Renewal {
    /// Starts renewing a new grant or queue entry.
    pub(super) fn start(&mut self, cx: &mut Context<'_>, program: &Program) {
        self.complete(cx);
        self.disown_sent();
        self.is_active = cx.lease().renew_every.is_some();
        self.schedule_next(cx, program);
    }

    /// Replaces renewals with lock requests, the first of which follows after one retry interval.
    pub(super) fn start_reacquiring(
        &mut self,
        cx: &mut Context<'_>,
        program: &Program,
        is_refused: bool,
    ) {
        self.complete(cx);
        self.disown_sent();
        self.is_active = true;
        self.reacquisition = Some(Reacquisition { has_requested: false, is_refused });
        self.schedule_retry(cx, program);
    }

    pub(super) const fn is_reacquiring(&self) -> bool {
        self.reacquisition.is_some()
    }

    /// Stops any background requests for the lock. Returns whether one was sent.
    pub(super) fn stop_reacquiring(&mut self) -> bool {
        let Some(reacquisition) = self.reacquisition else { return false };
        self.clear();
        reacquisition.has_requested
    }

    /// Schedules a request one retry interval from now.
    pub(super) fn schedule_retry(&mut self, cx: &mut Context<'_>, program: &Program) {
        let interval = cx.lease().retry.retry_every.max(MIN_INTERVAL);
        self.schedule(cx, program, cx.now.monotonic + interval);
    }

    /// Returns the delay between an unanswered request and the next one, if the client has one.
    fn resend_interval(&self, cx: &Context<'_>) -> Option<Duration> {
        let retry = &cx.lease().retry;
        let is_refused = self.reacquisition.is_some_and(|state| state.is_refused);
        if is_refused { Some(retry.retry_every) } else { retry.renewal_timeout }
    }

    /// Stops renewing, unless the client is configured to continue past `milestone`.
    pub(super) fn stop_at(&mut self, cx: &mut Context<'_>, milestone: RenewsUntil) {
        // The milestones are ordered from earliest to latest.
        let continues = cx.lease().renewal.renews_until > milestone;
        if self.is_active && !self.is_reacquiring() && !continues {
            self.clear();
            cx.cancel_timer(slot::RENEW);
            cx.cancel_timer(slot::RENEW_TIMEOUT);
        }
    }

    /// Stops renewing unconditionally. Timers that are still set will have no effect.
    pub(super) fn clear(&mut self) {
        self.is_active = false;
        self.request = None;
        self.worker_due_at = None;
        self.unanswered = None;
        self.reacquisition = None;
        self.disown_sent();
    }

    /// Keeps the responses to all renewals so far from counting for a later one.
    pub(super) const fn disown_sent(&mut self) {
        self.disowned_count = self.sent_count;
    }

    /// Returns whether `name` belongs to a renewal of the current process, session and grant.
    fn owns(&self, name: MessageName) -> bool {
        name.kind == RequestKind::Renew && name.n > self.disowned_count
    }

    /// Remembers a message that has been handled, so that a copy of it cannot count again.
    pub(super) fn record_response(&mut self, name: MessageName) {
        if self.owns(name) {
            self.latest_response = self.latest_response.max(Some(name));
        }
    }

    pub(super) const fn is_active(&self) -> bool {
        self.is_active
    }

    /// Returns whether a message is news for the background requests for a lost lock.
    pub(super) fn is_about_reacquisition(&self, name: MessageName) -> bool {
        self.is_reacquiring() && (name.kind == RequestKind::Event || self.owns(name))
    }

    /// Schedules a renewal without a delay.
    pub(super) fn schedule_now(&mut self, cx: &mut Context<'_>, program: &Program) {
        self.schedule(cx, program, cx.now.monotonic);
    }

    /// Schedules a renewal one interval from now.
    pub(super) fn schedule_next(&mut self, cx: &mut Context<'_>, program: &Program) {
        if let Some(interval) = cx.lease().renew_every {
            self.schedule(cx, program, cx.now.monotonic + interval.max(MIN_INTERVAL));
        }
    }

    fn schedule(&mut self, cx: &mut Context<'_>, program: &Program, due_at: LocalTime) {
        if !self.is_active {
            return;
        }
        if renewal_thread(cx) == Thread::Worker {
            self.worker_due_at = Some(due_at);
            if program.phase() == Phase::Running {
                // The worker checks `is_due` before each step, so it needs no timer.
                return;
            }
        }
        cx.set_timer(slot::RENEW, renewal_thread(cx), When::Monotonic(due_at));
    }

    /// Returns whether the worker should renew before its next step.
    pub(super) fn is_due(&self, cx: &Context<'_>) -> bool {
        self.worker_due_at.is_some_and(|due_at| due_at <= cx.now.monotonic)
    }

    /// Sets a timer for the worker's next renewal, since there are no steps left to trigger it.
    pub(super) fn handle_idle(&self, cx: &mut Context<'_>) {
        if let Some(due_at) = self.worker_due_at {
            let when = When::Monotonic(due_at.max(cx.now.monotonic));
            cx.set_timer(slot::RENEW, Thread::Worker, when);
        }
    }

    /// Returns whether the client would renew now, if it were not too late for that.
    pub(super) fn is_past_cutoff(&self, cx: &Context<'_>) -> bool {
        let would_renew = self.is_active && self.request.is_none() && !self.is_reacquiring();
        let cutoff = cx.lease().retry.renewal_cutoff;
        would_renew && cutoff.is_some_and(|cutoff| self.last_response + cutoff < cx.now.monotonic)
    }

    /// Sends a renewal unless one is outstanding. Stops renewing if `payload` is `None`.
    pub(super) fn renew(
        &mut self,
        cx: &mut Context<'_>,
        payload: Option<Payload>,
        lease: &mut Lease,
    ) {
        if !self.is_active || self.request.is_some() {
            return;
        }
        let Some(payload) = payload else { return self.clear() };

        self.worker_due_at = None;
        match &mut self.reacquisition {
            Some(reacquisition) => reacquisition.has_requested = true,
            None => lease.start_renewal(cx),
        }

        self.sent_count = self.sent_count.saturating_add(1);
        let name = MessageName::new(cx.wiring.me, RequestKind::Renew, self.sent_count);
        self.send(cx, Request::new(cx, name), payload);
    }

    /// Sends `payload` as the next attempt of `request`.
    pub(super) fn resend(&mut self, cx: &mut Context<'_>, mut request: Request, payload: Payload) {
        request.name.attempt = request.name.attempt.saturating_add(1);
        request.sent_at = cx.now;
        self.send(cx, request, payload);
    }

    fn send(&mut self, cx: &mut Context<'_>, request: Request, payload: Payload) {
        self.request = Some(request);
        cx.send(cx.wiring.service, renewal_thread(cx), request.name, payload);
        match self.resend_interval(cx) {
            Some(interval) => cx.set_timeout(slot::RENEW_TIMEOUT, renewal_thread(cx), interval),
            None => cx.start_request_timeout(slot::RENEW_TIMEOUT, renewal_thread(cx), request.name),
        }
    }

    /// Returns the outstanding renewal, if `response` counts as its response.
    pub(super) fn request_for(
        &mut self,
        cx: &Context<'_>,
        response: MessageName,
    ) -> Option<&mut Request> {
        let accepts_earlier = self.accepts_earlier(cx, response);
        self.request.as_mut().filter(|request| accepts_earlier || request.is_answered_by(response))
    }

    /// Returns whether `response` counts even if a newer renewal has been sent. With a renewal
    /// timeout, several renewals can be in flight.
    fn accepts_earlier(&self, cx: &Context<'_>, response: MessageName) -> bool {
        let retry = &cx.lease().retry;
        let is_new = self.owns(response) && Some(response) > self.latest_response;
        // Votes add up to a quorum only if they are about the same request.
        if !is_new || retry.renewal_timeout.is_none() || cx.needs_client_quorum() {
            return false;
        }
        match cx.lease().deadline.counted_from {
            // The deadline depends on the request that was answered.
            CountedFrom::Request | CountedFrom::FirstRequest | CountedFrom::Timestamp => false,
            CountedFrom::Reply => true,
            // Only the last unanswered renewal counts, and only until its request timeout.
            CountedFrom::Renewal => self.unanswered.is_some_and(|earlier| {
                let times_out_at =
                    retry.request_timeout.map(|timeout| earlier.sent_at.monotonic + timeout);
                earlier.is_answered_by(response)
                    && times_out_at.is_none_or(|at| cx.now.monotonic < at)
            }),
        }
    }

    /// Returns whether a renewal is waiting for its response or its next attempt.
    pub(super) const fn is_outstanding(&self) -> bool {
        self.request.is_some()
    }

    /// Returns whether `attempt` is the outstanding renewal.
    pub(super) fn awaits(&self, attempt: MessageName) -> bool {
        self.request.is_some_and(|request| request.is_answered_by(attempt.response()))
    }

    /// Returns the outstanding renewal.
    pub(super) const fn request(&mut self) -> Option<&mut Request> {
        self.request.as_mut()
    }

    /// Stops waiting for a response, because the service has been heard from.
    pub(super) fn complete(&mut self, cx: &mut Context<'_>) {
        self.request = None;
        self.unanswered = None;
        self.last_response = cx.now.monotonic;
        if let Some(reacquisition) = &mut self.reacquisition {
            reacquisition.is_refused = false;
        }
        cx.cancel_timer(slot::RENEW_TIMEOUT);
    }

    /// Handles the end of a renewal's timeout or backoff.
    pub(super) fn handle_timer(
        &mut self,
        cx: &mut Context<'_>,
        payload: Option<Payload>,
        program: &Program,
    ) {
        let Some(mut request) = self.request else { return };
        let was_backing_off = request.end_backoff(cx);
        if !was_backing_off {
            return self.handle_error(cx, RequestError::TimedOut, payload, program);
        }
        match payload {
            Some(payload) => self.resend(cx, request, payload),
            None => self.clear(),
        }
    }

    /// Retries with `payload`, schedules a new renewal, or gives up.
    pub(super) fn handle_error(
        &mut self,
        cx: &mut Context<'_>,
        error: RequestError,
        payload: Option<Payload>,
        program: &Program,
    ) {
        let Some(mut request) = self.request.take() else { return };
        if let Some(backoff) = request.take_retry(cx, error)
            && payload.is_some()
        {
            self.request = Some(request);
            // The end of the backoff sends the retry.
            return match backoff {
                Duration::ZERO => self.handle_timer(cx, payload, program),
                _ => cx.set_timeout(slot::RENEW_TIMEOUT, renewal_thread(cx), backoff),
            };
        }

        self.replace_failed(cx, request, error, program);
    }

    /// Schedules a new renewal after one that has no retries left, unless the service has been
    /// silent for too long.
    fn replace_failed(
        &mut self,
        cx: &mut Context<'_>,
        request: Request,
        error: RequestError,
        program: &Program,
    ) {
        self.unanswered = Some(request);
        let retry = &cx.lease().retry;
        let now = cx.now.monotonic;
        if retry.renewal_window.is_some_and(|window| self.last_response + window < now) {
            return self.clear();
        }

        let interval = match (self.resend_interval(cx), cx.lease().renew_every) {
            // The resend interval may include a timeout, which a refused renewal does not wait for.
            (Some(interval), Some(usual)) if error == RequestError::ConnectionRefused => {
                interval.min(usual)
            }
            (interval, _) => interval.unwrap_or(retry.retry_every),
        };
        let due_at = request.sent_at.monotonic + interval.max(MIN_INTERVAL);
        self.schedule(cx, program, due_at.max(now));
    }
}

fn renewal_thread(cx: &Context<'_>) -> Thread {
    match cx.lease().renewal.renewed_by {
        RenewedBy::Thread => Thread::Renewer,
        RenewedBy::Worker => Thread::Worker,
    }
}
