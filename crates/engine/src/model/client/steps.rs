//! Starting each kind of step and building its requests.

use crate::model::client::acquisition::roll_back;
use crate::model::client::condition::Skip;
use crate::model::client::context::Context;
use crate::model::client::lease::Credentials;
use crate::model::client::program::{Ending, Phase};
use crate::model::client::request::Request;
use crate::model::client::{Client, Else, OnDenial, OpKind, TokenChoice, WriteElse, WriteOp};
use crate::sim::id::{ProcessId, ResourceId};
use crate::sim::kernel::{Thread, When};
use crate::sim::protocol::{
    BeliefEnd, ExitCause, LossSignal, Membership, Note, OnReentry, Payload, RenewsUntil,
    RequestKind, RoundSkip, WriteRequest,
};
use crate::sim::time::{Duration, Instant};

impl Client {
    /// Starts the next step. Without pauses, the step would have started at `scheduled_at`.
    pub(super) fn step(&mut self, cx: &mut Context<'_>, scheduled_at: Instant) {
        if !self.program.prepare_step(cx) || !self.poll(cx) {
            return;
        }
        if self.renewal.is_due(cx) {
            self.renew(cx);
        }
        match self.program.start_step(cx, scheduled_at) {
            Some(op) => self.execute(cx, op),
            None => self.renewal.handle_idle(cx),
        }
    }

    /// Starts `op`. It completes either now, or when its timer fires or its response arrives.
    fn execute(&mut self, cx: &mut Context<'_>, op: &OpKind) {
        if self.program.is_acquiring(cx) {
            // The step takes over from any background requests for the lock.
            self.renewal.stop_reacquiring();
        }
        match *op {
            OpKind::Acquire { give_up_after, .. } => self.acquire(cx, give_up_after),
            OpKind::TryAcquire { on_failure } => self.try_acquire(cx, on_failure),
            OpKind::Work(duration) => cx.sleep_until(When::CpuTime(duration)),
            OpKind::Wait(duration) => cx.sleep_until(When::Monotonic(cx.now.monotonic + duration)),
            OpKind::WaitUntil(at) => cx.sleep_until(When::TrueTime(at)),
            OpKind::CheckService { .. } if self.lease.grant().is_some() => {
                self.send_request(cx, RequestKind::Check);
            }
            // Without a grant to ask about, a check at the service is a local one too.
            OpKind::CheckLocal { on_failure } | OpKind::CheckService { on_failure } => {
                self.check_locally(cx, on_failure)
            }
            OpKind::Read { from, cached: true } => {
                let version = self.program.versions(from).latest;
                cx.note(Note::CacheRead { resource: from, version });
                self.program.complete_step(cx);
            }
            OpKind::Read { from, cached: false } => {
                self.program.start_read(from);
                self.send_request(cx, RequestKind::Read);
            }
            OpKind::Write(ref write) => self.write(cx, write),
            OpKind::FenceOut { client, from } => {
                let name = self.program.next_message_name(cx, RequestKind::FenceOut);
                self.fence_out(cx, Request::new(cx, name), client, from);
            }
            OpKind::Release => self.release(cx),
            OpKind::Exit => {
                self.program.start_ending(Ending::ExitStep);
                self.program.complete_step(cx);
            }
            OpKind::AwaitRound(round) => self.program.await_round(cx, round),
        }
    }

    /// Starts to request the lock until it is granted.
    fn acquire(&mut self, cx: &mut Context<'_>, give_up_after: Option<Duration>) {
        if self.acquire_without_request(cx) {
            return;
        }
        if self.denies_reentry(cx) {
            return self.exit(cx, ExitCause::NotGranted);
        }

        self.acquisition.start_waiting(cx, give_up_after);
        if self.renews_session_only(cx) {
            self.renewal.start(cx, &self.program);
        }
        self.send_request(cx, RequestKind::Acquire);
    }

    /// Requests the lock once.
    fn try_acquire(&mut self, cx: &mut Context<'_>, on_failure: OnDenial) {
        if self.acquire_without_request(cx) {
            return;
        }
        if self.denies_reentry(cx) {
            return self.fail_try_acquire(cx, on_failure, ExitCause::NotGranted);
        }

        self.acquisition.start(cx);
        self.send_request(cx, RequestKind::Acquire);
    }

    /// Completes an acquire step if the client has restored its lease after a crash, or can add a
    /// hold by itself. Returns whether it did.
    fn acquire_without_request(&mut self, cx: &mut Context<'_>) -> bool {
        let is_acquired = self.lease.take_restored() || self.lease.reenter(cx);
        if is_acquired {
            self.acquisition.record_success();
            self.polling.membership = Membership::Original;
            self.program.complete_step(cx);
        }
        is_acquired
    }

    /// Returns whether the library refuses to acquire a lock that it believes it already holds.
    fn denies_reentry(&self, cx: &Context<'_>) -> bool {
        cx.lease().ownership.on_reentry == OnReentry::Fail && self.lease.is_believed()
    }

    fn check_locally(&mut self, cx: &mut Context<'_>, on_failure: Else) {
        let holds = self.lease.passes_local_check(cx);
        cx.note(Note::Checked { at_service: false, holds });
        if holds {
            self.program.complete_step(cx);
        } else {
            self.fail_check(cx, on_failure);
        }
    }

    /// Carries on, starts over or quits after a failed check of either kind.
    pub(super) fn fail_check(&mut self, cx: &mut Context<'_>, on_failure: Else) {
        if !cx.settings.lease.restarts_at(&cx.settings.program, self.program.position()) {
            return match on_failure {
                Else::Continue => self.program.complete_step(cx),
                Else::Exit => self.exit(cx, ExitCause::CheckFailed),
            };
        }
        self.lease.mark_lost(cx, LossSignal::CheckFailed);
        self.abandon_lease(cx, BeliefEnd::Lost(LossSignal::CheckFailed));
        self.cancel_step(cx);
        self.program.restart(cx);
    }

    fn write(&mut self, cx: &mut Context<'_>, write: &WriteOp) {
        let n = cx.settings.program[self.program.position()].n;
        match self.conditions.decide(cx, n, write, self.program.versions(write.store)) {
            Some(Skip { last, cause: Some(cause), .. }) => {
                cx.note(Note::WriteNotNeeded { first: n, last, cause });
                self.program.pass_write(cx);
                self.program.complete_step(cx);
            }
            Some(Skip { first, .. }) if first == n => self.skip_write(cx, write),
            // The failed read was that of an earlier write, which has taken its `else` branch.
            Some(_) => {
                cx.note(Note::WriteSkipped);
                self.program.complete_step(cx);
            }
            // The write follows when the token arrives.
            None if write.token == TokenChoice::Reread => self.send_request(cx, RequestKind::Token),
            None => self.send_request(cx, RequestKind::Write),
        }
    }

    /// Releases the client's grant, and any lock that an unanswered request may have created.
    pub(super) fn release(&mut self, cx: &mut Context<'_>) {
        if self.lease.release_nested_hold() {
            return self.program.complete_step(cx);
        }

        let may_be_queued = self.renewal.stop_reacquiring();
        if may_be_queued {
            let name = self.program.next_message_name(cx, RequestKind::Release);
            let payload = Payload::Withdraw { identity: cx.identity };
            cx.send(cx.wiring.service, Thread::Worker, name, payload);
        }
        if let Some(attempt) = self.acquisition.take_unanswered() {
            let name = self.program.next_message_name(cx, RequestKind::Release);
            roll_back(cx, name, attempt);
        }

        if self.lease.grant().is_none() {
            return self.program.complete_step(cx);
        }
        // A release that compares the lock record's version must wait for an outstanding renewal,
        // which changes that version. `unblock_release` continues from here.
        if self.renewal.is_outstanding() && self.lease.release_compares_version(cx) {
            self.lease.end_belief(cx, BeliefEnd::Released);
            self.is_release_blocked = true;
        } else {
            self.send_release(cx);
        }
    }

    /// Wakes a release step that is waiting for a renewal, if that renewal has ended.
    pub(super) fn unblock_release(&mut self, cx: &mut Context<'_>) {
        if self.is_release_blocked && !self.renewal.is_outstanding() {
            self.is_release_blocked = false;
            self.renewal.stop_at(cx, RenewsUntil::Release);
            // The worker sends the release, and it may be paused.
            cx.sleep_until(When::Monotonic(cx.now.monotonic));
        }
    }

    fn send_release(&mut self, cx: &mut Context<'_>) {
        self.renewal.stop_at(cx, RenewsUntil::Release);
        if matches!(self.program.phase(), Phase::Ending(_)) {
            // A renewal could acquire the lock again, which would call for another release.
            self.renewal.clear();
        }
        self.lease.end_belief(cx, BeliefEnd::Released);
        self.send_request(cx, RequestKind::Release);
    }

    /// Takes the `else` branch of a write whose value cannot be computed because its read failed.
    fn skip_write(&mut self, cx: &mut Context<'_>, write: &WriteOp) {
        cx.note(Note::WriteSkipped);
        let retry_op = &cx.settings.program[usize::from(write.retry_from)].kind;
        // Without a new request to the resource, trying again would loop forever.
        let can_reread = matches!(retry_op, OpKind::Read { cached: false, .. });
        match write.on_failure {
            WriteElse::Again if can_reread => self.program.jump(cx, write.retry_from),
            WriteElse::Again | WriteElse::Continue => self.program.complete_step(cx),
            WriteElse::Exit => self.exit(cx, ExitCause::ReadFailed),
        }
    }

    /// Continues the current step after a sleep: an acquire step has backed off, a release step
    /// has waited for a renewal, a round is due, and any other step is done.
    pub(super) fn resume_step(&mut self, cx: &mut Context<'_>) {
        match self.program.op(cx) {
            Some(OpKind::Acquire { .. }) => self.send_request(cx, RequestKind::Acquire),
            Some(OpKind::Release) => self.send_release(cx),
            Some(OpKind::AwaitRound(round)) => self.program.await_round(cx, *round),
            Some(_) => self.program.complete_step(cx),
            None => {}
        }
    }

    /// Reacts to a `try_acquire` that has failed. `cause` is recorded if that ends the program.
    pub(super) fn fail_try_acquire(
        &mut self,
        cx: &mut Context<'_>,
        action: OnDenial,
        cause: ExitCause,
    ) {
        self.acquisition.dequeue();
        match action {
            OnDenial::Continue => self.program.complete_step(cx),
            OnDenial::SkipRound(round) => self.program.skip_round(cx, round, RoundSkip::Denied),
            OnDenial::Exit => self.exit(cx, cause),
        }
    }

    /// Sends a new request for the current step.
    pub(super) fn send_request(&mut self, cx: &mut Context<'_>, kind: RequestKind) {
        if kind == RequestKind::Write
            && let Some(OpKind::Write(write)) = self.program.op(cx)
        {
            self.program.record_write(cx, write);
        }
        let name = self.program.next_message_name(cx, kind);
        if let Some((to, payload)) = self.build_request(cx, kind) {
            self.program.send(cx, to, Request::new(cx, name), payload);
        }
    }

    /// Sends another attempt of `request`.
    pub(super) fn resend(&mut self, cx: &mut Context<'_>, mut request: Request) {
        let kind = request.name.kind;
        request.name = self.program.next_message_name(cx, kind);
        if let Some(&OpKind::FenceOut { client, from }) = self.program.op(cx) {
            self.fence_out(cx, request, client, from);
        } else if let Some((to, payload)) = self.build_request(cx, kind) {
            self.program.send(cx, to, request, payload);
        }
    }

    /// Sends another attempt of a read or write to the replica that is said to lead its Raft group.
    pub(super) fn follow_redirect(
        &mut self,
        cx: &mut Context<'_>,
        mut request: Request,
        leader: ProcessId,
    ) {
        let kind = request.name.kind;
        request.name = self.program.next_message_name(cx, kind);
        if let Some((_, payload)) = self.build_request(cx, kind) {
            self.program.send(cx, leader, request, payload);
        }
    }

    /// Returns the destination and payload of the current step's request, or `None` if the step
    /// has no request of this kind, or lacks the grant that the request must name.
    fn build_request(&self, cx: &Context<'_>, kind: RequestKind) -> Option<(ProcessId, Payload)> {
        let identity = cx.identity;
        let payload = match (kind, self.program.op(cx)?) {
            (RequestKind::Read, OpKind::Read { from, .. }) => {
                let Credentials { grant, token } = self.lease.credentials();
                return Some((cx.wiring.resource(*from), Payload::Read { grant, token }));
            }
            (RequestKind::Write, OpKind::Write(write)) => {
                let request = self.write_request(write);
                return Some((cx.wiring.resource(write.to), Payload::Write(request)));
            }
            (RequestKind::Acquire, op) => Payload::Acquire {
                identity,
                connection: cx.connection,
                ttl: cx.lease().ttl,
                watch: cx.watches_lock(),
                waits: matches!(op, OpKind::Acquire { .. }),
                adopts: self.acquisition.adopts(cx),
                wall: cx.now.wall,
            },
            (RequestKind::Token, _) => Payload::GetLatestToken,
            (RequestKind::Check, _) => Payload::Check { identity, grant: self.lease.grant()? },
            (RequestKind::Release, _) => self.lease.release_payload(cx)?,
            _ => return None,
        };
        Some((cx.wiring.service, payload))
    }

    /// Builds a write. Its token is the one that the client remembers from its grant, however long ago
    /// that was: nothing here asks whether the lease is still valid.
    fn write_request(&self, write: &WriteOp) -> WriteRequest {
        let Credentials { grant, token } = self.lease.credentials();
        let versions = self.program.versions(write.store);
        // Successive additions build on each other, like updates to a local variable.
        let base = if write.add.is_some() { versions.latest } else { versions.last_read };
        WriteRequest {
            grant,
            token: self.program.token(write.token, token),
            value: write.value,
            version: versions.latest,
            key: write.key,
            lock_denied: self.acquisition.was_denied(),
            computed_from: write.depends_on_read.then_some(base),
            membership: self.polling.membership,
        }
    }

    /// Tells one resource, or all of them, to reject `client`, and waits for every response.
    fn fence_out(
        &mut self,
        cx: &mut Context<'_>,
        mut request: Request,
        client: ProcessId,
        target: Option<ResourceId>,
    ) {
        let resources = match target {
            Some(ResourceId(index)) => index..index + 1,
            None => 0..cx.wiring.resource_count,
        };
        if resources.is_empty() {
            return self.program.complete_step(cx);
        }

        request.recipient_count = resources.len() as u8;
        for resource in resources {
            let to = cx.wiring.resource(ResourceId(resource));
            self.program.send(cx, to, request, Payload::FenceOut { client });
        }
    }
}
