//! Handling requests that time out or whose connection is refused.

use crate::model::client::Client;
use crate::model::client::context::{Context, slot};
use crate::model::client::request::Request;
use crate::model::client::responses::StepResult;
use crate::sim::id::ProcessId;
use crate::sim::kernel::Thread;
use crate::sim::protocol::{
    DenialReason, ExitCause, MessageName, Note, Payload, RenewsUntil, RequestError, RequestKind,
};
use crate::sim::time::Duration;

impl Client {
    /// Handles the end of the timeout or backoff of the current step's request.
    pub(super) fn handle_request_timer(&mut self, cx: &mut Context<'_>) {
        let Some(mut request) = self.program.request().copied() else { return };
        if request.end_backoff(cx) {
            self.resend(cx, request);
        } else {
            self.handle_error(cx, request, RequestError::TimedOut);
        }
    }

    /// Handles a refused connection, unless the client has stopped waiting for `attempt`.
    pub(super) fn handle_refusal(
        &mut self,
        cx: &mut Context<'_>,
        by: ProcessId,
        attempt: MessageName,
    ) {
        let error = RequestError::ConnectionRefused;
        if cx.needs_client_quorum() {
            // An independent node that is down counts as a vote against the request.
            let denial = Payload::Denied { reason: DenialReason::Disconnected };
            self.handle_message(cx, by, attempt.response(), denial);
        } else if self.lease.auto_release() == Some(attempt) {
            cx.note(Note::RequestFailed { request: attempt, error, is_final: true });
            self.end_auto_release(cx);
        } else if self.renewal.awaits(attempt) {
            cx.cancel_timer(slot::RENEW_TIMEOUT);
            self.renewal.handle_error(cx, error, self.renewal_payload(cx), &self.program);
        } else if let Some(request) = self.program.request().copied()
            && request.is_answered_by(attempt.response())
        {
            cx.cancel_timer(slot::REQUEST_TIMEOUT);
            self.handle_error(cx, request, error);
        }
    }

    /// Retries the current step's request, or continues without a response.
    fn handle_error(&mut self, cx: &mut Context<'_>, mut request: Request, error: RequestError) {
        // A holder that acquires again must not roll back the lock that it already holds.
        let may_be_granted = error == RequestError::TimedOut
            && request.name.kind == RequestKind::Acquire
            && !self.lease.is_held(cx);
        if may_be_granted {
            self.acquisition.record_timeout(cx, &mut request);
        }

        let Some(backoff) = request.take_retry(cx, error) else {
            return self.abandon_request(cx, request);
        };
        if may_be_granted {
            self.acquisition.release_unanswered(cx, &request);
        }
        self.program.store_request(request);
        match backoff {
            Duration::ZERO => self.handle_request_timer(cx),
            _ => cx.set_timeout(slot::REQUEST_TIMEOUT, Thread::Worker, backoff),
        }
    }

    /// Handles a lock request that ended with an error instead of a grant or a denial.
    pub(super) fn handle_failed_acquire(&mut self, cx: &mut Context<'_>, request: Request) {
        if cx.fails_on_error() && self.acquisition.is_waiting() {
            self.acquisition.record_failure(cx, &request);
            self.exit(cx, ExitCause::GaveUp);
        } else {
            self.handle_denial(cx, request);
        }
    }

    /// Continues the current step without a response, because `request` has no retries left.
    fn abandon_request(&mut self, cx: &mut Context<'_>, request: Request) {
        match request.name.kind {
            RequestKind::Acquire => self.handle_failed_acquire(cx, request),
            // A check without a response counts as failed.
            RequestKind::Check => {
                cx.note(Note::Checked { at_service: true, holds: false });
                self.program.forget_request();
                self.finish_step(cx, StepResult::Failed);
            }
            // The write goes ahead without a newly fetched token.
            RequestKind::Token => self.send_request(cx, RequestKind::Write),
            RequestKind::Release => {
                self.renewal.stop_at(cx, RenewsUntil::Exit);
                self.program.complete_step(cx);
            }
            _ => self.program.complete_step(cx),
        }
    }
}
