//! Handling responses and notifications.
//!
//! A client has up to three outstanding requests: one from the current step, one from the renewal
//! loop, and an automatic release. A response is matched to one of them by its name.
//!
//! Some services only store a *lock record*. They respond to a lock request with that record, and
//! the client then decides whether to overwrite it with a compare-and-swap.

use crate::model::client::acquisition::roll_back;
use crate::model::client::context::{Context, slot};
use crate::model::client::lease::{presumed_start, record_read_payload};
use crate::model::client::request::Request;
use crate::model::client::{Client, Else, OpKind, WriteElse};
use crate::sim::id::{FencingToken, GrantId, ProcessId};
use crate::sim::kernel::Readings;
use crate::sim::protocol::{
    DenialReason, ExitCause, LossSignal, Membership, MessageName, Note, OnLoss, OnRejection,
    Outcome, Payload, Reason, RenewsUntil, RequestKind,
};

/// The result of a step that sent a request.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StepResult {
    Succeeded,
    Failed,
}

impl Client {
    /// Handles a notification, or passes a response on to the request that it answers.
    pub(super) fn handle_message(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        name: MessageName,
        payload: Payload,
    ) {
        let is_watched = |grant| cx.watches_lock() && self.lease.grant() == Some(grant);
        match payload {
            Payload::LeaseLost { grant } if is_watched(grant) => {
                self.handle_loss(cx, LossSignal::Event)
            }
            Payload::WatchFailed { grant } if is_watched(grant) => {
                self.handle_loss(cx, LossSignal::WatchFailed)
            }
            Payload::Disconnected if self.acquisition.is_queued() && cx.fails_on_error() => {
                self.exit(cx, ExitCause::NotGranted)
            }
            // A closed connection puts the lease in doubt without waiting for the timeout.
            Payload::Disconnected if cx.lease().deadline.doubt_timeout.is_some() => {
                cx.cancel_timer(slot::DOUBT);
                self.handle_doubt(cx, LossSignal::Disconnected)
            }
            // A background request is next in line. Confirm this with a new request.
            Payload::LockAvailable | Payload::Granted { .. }
                if self.renewal.is_about_reacquisition(name)
                    && self.renewal.request_for(cx, name).is_none() =>
            {
                self.renew(cx)
            }
            // Unless it is a notification, this answers a waiter's keep-alive, and is routed below.
            Payload::LockAvailable if name.kind == RequestKind::Event => {
                self.handle_lock_available(cx)
            }
            Payload::Uncommitted { connection } if connection == cx.connection => {
                self.commit(cx, name)
            }
            Payload::Revoke { grant } => self.handle_revoke(cx, grant),
            Payload::TtlAdjusted { ttl } => self.lease.set_ttl(ttl),
            _ if self.lease.auto_release().is_some_and(|request| request.response() == name) => {
                self.handle_auto_release_response(cx, payload)
            }
            // The response is too late. The deadline timer is about to report the loss.
            _ if name.kind == RequestKind::Renew && self.lease.is_renewal_overdue(cx) => {}
            _ => self.route_response(cx, from, name, payload),
        }
        self.renewal.record_response(name);
    }

    /// Commits the transaction that sent `response`, or rolls it back if its request was abandoned.
    /// A copy of the response must not roll back a transaction whose commit is on its way.
    fn commit(&mut self, cx: &mut Context<'_>, response: MessageName) {
        if let Some(mut request) = self.program.request().copied()
            && request.is_answered_by(response)
        {
            request.name = self.program.next_message_name(cx, RequestKind::Acquire);
            let commit = Payload::Commit { connection: cx.connection };
            self.program.send(cx, cx.wiring.service, request, commit);
            self.acquisition.committed = Some(response);
        } else if self.acquisition.committed != Some(response) || !self.program.is_acquiring(cx) {
            let attempt = MessageName { reply: false, ..response };
            let name = self.next_event_name(cx);
            roll_back(cx, name, attempt);
        }
    }

    /// Matches a response to its request. Late responses are dropped, even grants.
    fn route_response(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        name: MessageName,
        response: Payload,
    ) {
        if let Some(request) = self.renewal.request_for(cx, name) {
            let Some(response) = request.tally(cx, from, response) else { return };
            let request = *request;
            self.route_renewal_response(cx, request, response);
        } else if let Some(request) = self.program.request()
            && request.is_answered_by(name)
        {
            let Some(response) = request.tally(cx, from, response) else { return };
            match response {
                Payload::Queued => self.handle_queued(cx),
                Payload::Redirect { node } => {
                    let request = *request;
                    self.follow_redirect(cx, request, node);
                }
                _ => {
                    let request = *request;
                    self.handle_response(cx, request, response);
                }
            }
        }
    }

    /// Handles a response to the renewal loop, according to what the loop is keeping alive.
    fn route_renewal_response(
        &mut self,
        cx: &mut Context<'_>,
        request: Request,
        response: Payload,
    ) {
        self.renewal.complete(cx);
        if self.renewal.is_reacquiring() {
            self.handle_reacquire_response(cx, request, response);
        } else if self.acquisition.is_queued() {
            self.handle_queue_response(cx, request, response);
        } else if self.renews_session_only(cx) {
            self.renewal.schedule_next(cx, &self.program);
        } else {
            self.handle_renewal_response(cx, request, response);
        }
    }

    /// Handles the news that the current step's lock request is in the service's queue.
    fn handle_queued(&mut self, cx: &mut Context<'_>) {
        // The request stays open until it is granted, without a timeout.
        cx.cancel_timer(slot::REQUEST_TIMEOUT);
        if !self.acquisition.is_queued() {
            self.renewal.start(cx, &self.program);
        }
        self.acquisition.enqueue();
        if self.acquisition.is_last_attempt() {
            self.give_up(cx);
        }
    }

    /// Completes a request that timed out while waiting for all nodes, if a majority has responded.
    /// `timer` is the slot of the timeout. Returns whether the request was completed.
    pub(super) fn try_close_vote(&mut self, cx: &mut Context<'_>, timer: u8) -> bool {
        let is_renewal = timer == slot::RENEW_TIMEOUT;
        let request = if is_renewal { self.renewal.request() } else { self.program.request() };
        let Some(request) = request else { return false };

        let name = request.name.response();
        let Some(response) = request.close_vote(cx) else { return false };
        self.route_response(cx, cx.wiring.service, name, response);
        true
    }

    /// Handles the final response to the current step's request.
    fn handle_response(&mut self, cx: &mut Context<'_>, request: Request, response: Payload) {
        cx.cancel_timer(slot::REQUEST_TIMEOUT);
        match response {
            // The release has read the lock record, and now clears it.
            Payload::Record(record)
                if request.name.kind == RequestKind::Release
                    && let Some(payload) =
                        self.lease.record_release_payload(record, cx.now.wall) =>
            {
                let name = self.program.next_message_name(cx, RequestKind::Release);
                self.program.send(cx, cx.wiring.service, Request::new(cx, name), payload);
            }
            // The lock request has read a record that the client may overwrite.
            Payload::Record(record)
                if request.name.kind == RequestKind::Acquire
                    && (self.lease.observe(cx, &request, record)
                        || self.acquisition.adopts_record(cx, record.version)) =>
            {
                let name = self.program.next_message_name(cx, RequestKind::Acquire);
                let payload = self.lease.record_write_payload(cx, None);
                self.program.send(cx, cx.wiring.service, Request::new(cx, name), payload);
            }
            // A release that leaves other holds restores the client's belief, as a grant does.
            Payload::Granted { grant, token, .. } | Payload::StillHeld { grant, token } => {
                let requested_at = self.acquisition.requested_at(cx, &request);
                let start = presumed_start(cx, requested_at, response);
                self.handle_grant(cx, &request, start, grant, token)
            }
            Payload::CheckResponse { holds } => {
                cx.note(Note::Checked { at_service: true, holds });
                // A check that is told to carry on overrides the client's reaction to a loss.
                let is_overridden = cx.lease().loss.on_loss != OnLoss::Ignore
                    && self.program.op(cx)
                        == Some(&OpKind::CheckService { on_failure: Else::Continue });
                if !holds && !is_overridden {
                    self.handle_reported_loss(cx, LossSignal::CheckFailed);
                }
                let result = if holds { StepResult::Succeeded } else { StepResult::Failed };
                self.finish_step(cx, result);
            }
            Payload::LatestToken { token } => {
                self.program.store_token(token);
                self.send_request(cx, RequestKind::Write);
            }
            Payload::Released { .. } => {
                self.lease.mark_released();
                self.renewal.stop_at(cx, RenewsUntil::Exit);
                self.program.complete_step(cx);
            }
            Payload::ReadResponse { rejection: None, version }
            | Payload::WriteResponse { outcome: Outcome::Accepted, version, .. } => {
                self.program.store_version(cx, version);
                if let Some(OpKind::Write(write)) = self.program.op(cx) {
                    self.conditions.record_accepted(write);
                }
                self.finish_step(cx, StepResult::Succeeded);
            }
            Payload::ReadResponse { rejection: Some(reason), .. }
            | Payload::WriteResponse { reason: Some(reason), .. } => {
                self.handle_rejection(cx, reason)
            }
            // The write was deduplicated, which counts as a success.
            Payload::WriteResponse { reason: None, .. } => {
                self.finish_step(cx, StepResult::Succeeded)
            }
            Payload::FencedOut { .. } => self.program.complete_step(cx),
            _ => self.handle_negative_response(cx, request, response),
        }
    }

    /// Fails a read or write that the resource rejected.
    fn handle_rejection(&mut self, cx: &mut Context<'_>, reason: Reason) {
        if matches!(self.program.op(cx), Some(OpKind::Write(_))) {
            self.program.record_rejection();
        }
        if reason.implies_loss() && cx.lease().loss.on_rejection == OnRejection::Loss {
            self.handle_reported_loss(cx, LossSignal::WriteRejected);
        }
        self.finish_step(cx, StepResult::Failed);
    }

    /// Handles a response that neither grants nor releases the lock.
    fn handle_negative_response(
        &mut self,
        cx: &mut Context<'_>,
        request: Request,
        response: Payload,
    ) {
        match response {
            // The lock will never be granted again, so there is no point in retrying.
            Payload::Denied { reason: DenialReason::Done } => {
                self.acquisition.record_failure(cx, &request);
                match self.program.op(cx) {
                    Some(OpKind::TryAcquire { on_failure }) => {
                        self.fail_try_acquire(cx, *on_failure, ExitCause::NoWork)
                    }
                    _ => self.exit(cx, ExitCause::NoWork),
                }
            }
            Payload::Denied { reason: DenialReason::Disconnected }
                if self.acquisition.is_waiting() =>
            {
                self.handle_failed_acquire(cx, request)
            }
            // The session expired while the client was waiting.
            Payload::Denied { reason: DenialReason::Expired }
                if cx.settings.opens_session && self.acquisition.is_waiting() =>
            {
                if cx.fails_on_error() {
                    self.exit(cx, ExitCause::NotGranted);
                } else {
                    // The next request opens a new session, which needs keep-alives of its own.
                    self.acquisition.dequeue();
                    if self.renews_session_only(cx) {
                        self.renewal.start(cx, &self.program);
                    }
                    self.retry_acquire_now(cx);
                }
            }
            Payload::HeldFor { remaining } => {
                self.acquisition.set_retry_after(remaining);
                self.handle_denial(cx, request);
            }
            _ if request.name.kind == RequestKind::Release => {
                self.renewal.stop_at(cx, RenewsUntil::Exit);
                self.handle_reported_loss(cx, LossSignal::ReleaseDenied);
                self.finish_step(cx, StepResult::Failed);
            }
            _ => self.handle_denial(cx, request),
        }
    }

    /// Adopts a grant whose deadline counts from `start`.
    fn handle_grant(
        &mut self,
        cx: &mut Context<'_>,
        request: &Request,
        start: Readings,
        grant: GrantId,
        token: Option<FencingToken>,
    ) {
        self.acquisition.stop_waiting(cx);
        self.acquisition.record_success();
        self.polling.membership = Membership::Original;
        self.lease.observe_write(cx, request);

        let is_regained = self.lease.has_lost(grant);
        let credentials = self.lease.credentials();
        self.lease.adopt(cx, start, grant, token);
        // After a failover, the hold that a release leaves can be older than the program's latest.
        if request.name.kind == RequestKind::Release && credentials.grant > Some(grant) {
            self.lease.restore_credentials(credentials);
        }
        self.renewal.start(cx, &self.program);
        if is_regained {
            // The lock was still the client's own, so the request did not restart its TTL.
            self.renewal.schedule_now(cx, &self.program);
        }

        self.program.complete_step(cx);
    }

    /// Completes the current step, or takes its `else` branch if the step failed.
    pub(super) fn finish_step(&mut self, cx: &mut Context<'_>, result: StepResult) {
        if !self.program.is_busy() {
            // The response revealed a loss, which canceled the step.
            return;
        }

        let has_failed = result == StepResult::Failed;
        match self.program.op(cx) {
            // If the loss that the check revealed stops or restarts the program, that takes
            // precedence over the `else` branch.
            Some(OpKind::CheckService { on_failure })
                if has_failed && !self.program.is_interrupted() =>
            {
                self.fail_check(cx, *on_failure);
            }
            Some(OpKind::Write(write)) if has_failed => match write.on_failure {
                WriteElse::Continue => self.program.complete_step(cx),
                WriteElse::Exit => self.exit(cx, ExitCause::WriteRejected),
                WriteElse::Again => self.program.jump(cx, write.retry_from),
            },
            _ => self.program.complete_step(cx),
        }
    }

    /// Handles a failed lock request: backs off, or fails the step if no attempt is left.
    pub(super) fn handle_denial(&mut self, cx: &mut Context<'_>, request: Request) {
        self.acquisition.record_failure(cx, &request);
        self.lose_membership(cx);
        match self.program.op(cx) {
            Some(OpKind::TryAcquire { on_failure }) => {
                self.fail_try_acquire(cx, *on_failure, ExitCause::NotGranted)
            }
            Some(OpKind::Acquire { .. }) if self.acquisition.is_last_attempt() => {
                self.exit(cx, ExitCause::GaveUp)
            }
            Some(OpKind::Acquire { retry_every, .. }) => {
                self.program.forget_request();
                // Clients that poll a lock record sleep for a full interval after each response.
                let since = if self.lease.uses_record() { cx.now } else { request.sent_at };
                self.acquisition.back_off(cx, &self.program, since, *retry_every);
            }
            _ => {}
        }
    }

    fn handle_lock_available(&mut self, cx: &mut Context<'_>) {
        let is_backing_off = self.program.request().is_none();
        if self.acquisition.handle_lock_available(is_backing_off) {
            self.retry_acquire_now(cx);
        }
    }

    fn retry_acquire_now(&mut self, cx: &mut Context<'_>) {
        cx.cancel_timer(slot::STEP);
        self.send_request(cx, RequestKind::Acquire);
    }

    /// Handles the response to a keep-alive for the client's queue entry.
    fn handle_queue_response(&mut self, cx: &mut Context<'_>, request: Request, response: Payload) {
        match response {
            Payload::Queued => {}
            Payload::LockAvailable => self.handle_lock_available(cx),
            // The original grant message was lost.
            Payload::Granted { .. } => return self.handle_response(cx, request, response),
            // The queue entry has expired.
            _ => {
                self.acquisition.dequeue();
                self.renewal.clear();
                self.retry_acquire_now(cx);
            }
        }
        self.renewal.schedule_next(cx, &self.program);
    }

    /// Handles the response to a background request for a lost lock.
    fn handle_reacquire_response(
        &mut self,
        cx: &mut Context<'_>,
        request: Request,
        response: Payload,
    ) {
        match response {
            Payload::Granted { grant, token, .. } => {
                self.renewal.stop_reacquiring();
                self.lease.adopt_from_renewal(cx, request.sent_at, grant, token);
                self.renewal.start(cx, &self.program);
                self.program.cancel_stop();
            }
            Payload::Queued => self.renewal.schedule_next(cx, &self.program),
            _ => self.renewal.schedule_retry(cx, &self.program),
        }
    }

    /// Handles the response to a renewal of the lease, and schedules the next renewal unless this
    /// one needs another request.
    fn handle_renewal_response(
        &mut self,
        cx: &mut Context<'_>,
        request: Request,
        response: Payload,
    ) {
        let start = presumed_start(cx, request.sent_at, response);
        match response {
            Payload::Renewed { .. } => {
                self.lease.observe_write(cx, &request);
                self.lease.extend(cx, start);
            }
            // The renewal reacquired the lock.
            Payload::Granted { grant, token, .. } => {
                self.acquisition.record_success();
                self.lease.observe_write(cx, &request);
                self.lease.adopt_from_renewal(cx, start, grant, token);
                self.renewal.disown_sent();
            }
            // A service that decides expiry itself has denied the renewal.
            _ if !self.lease.uses_record() => {
                self.lose_membership(cx);
                self.handle_reported_loss(cx, LossSignal::RenewalDenied)
            }
            // The renewal has read the lock record, and writes it next if it may.
            Payload::Record(record) => {
                let may_overwrite = self.lease.observe(cx, &request, record);
                if may_overwrite {
                    let is_own = record.identity == Some(cx.identity);
                    let is_deleted = record.version.is_none();
                    // Overwriting any other record starts a new grant.
                    let renews = if is_own || is_deleted { self.lease.grant() } else { None };
                    let write = self.lease.record_write_payload(cx, renews);
                    return self.renewal.resend(cx, request, write);
                }
            }
            // The compare-and-swap failed. A client that recognizes its own record reads it again.
            _ => {
                if let Some(read) = record_read_payload(cx) {
                    return self.renewal.resend(cx, request, read);
                }
                self.renewal.clear();
                self.handle_reported_loss(cx, LossSignal::RenewalDenied);
            }
        }
        self.renewal.schedule_next(cx, &self.program);
    }
}
