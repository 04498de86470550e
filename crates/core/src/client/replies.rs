//! What a client does with answers, with their absence, and with events.

use crate::client::program::KeepAliveEnd;
use crate::client::quorum::Votes;
use crate::client::state::{Context, Effects, Known, Pending, Phase, Place, slot};
use crate::client::{Client, CountedFrom, Else, OpKind};
use crate::kernel::Effect;
use crate::protocol::{
    ExitCause, LossSign, MessageName, Note, Outcome, Payload, Reason, RequestKind,
};

impl Client {
    /// Hears a message. An answer to what it no longer waits for is ignored, a late grant too.
    pub(crate) fn hear(
        &mut self,
        ctx: &Context<'_>,
        name: MessageName,
        payload: Payload,
        out: &mut Effects,
    ) {
        match payload {
            Payload::LeaseLost { grant } | Payload::WatchFailed { grant } => {
                if ctx.watches() && self.holding.is_some_and(|holding| holding.grant == grant) {
                    let is_sure = matches!(payload, Payload::LeaseLost { .. });
                    let how = if is_sure { LossSign::Event } else { LossSign::WatchFailed };
                    self.lose(ctx, how, out);
                }
                return;
            }
            Payload::LockFree if name.kind == RequestKind::Event => {
                self.hear_lock_free(ctx, out);
                return;
            }
            Payload::TtlGiven { ttl } => {
                self.ttl_given = Some(ttl);
                return;
            }
            _ => {}
        }
        let is_answer = |pending: &Pending| pending.name.answer() == name;
        // Who renews again without waiting for the answer is content with an earlier one, unless the
        // deadline counts from the request.
        let lease = &ctx.settings.lease;
        let is_any = name.kind == RequestKind::Renew
            && lease.retry.renewal_timeout.is_some()
            && lease.deadline.counted_from == CountedFrom::Reply;
        if let Some(pending) = self.renewal.as_mut().filter(|it| is_any || is_answer(it)) {
            if let Some(payload) = ctx.count(pending, payload) {
                let pending = *pending;
                self.hear_renewal(ctx, pending, payload, out);
            }
        } else if let Some(pending) = self.request.as_mut().filter(|it| is_answer(it)) {
            if matches!(payload, Payload::Queued) {
                // It was heard: from here on, waiting is not silence.
                out.push(Effect::CancelTimer { slot: slot::TIMEOUT });
                if self.place == Place::None {
                    self.keep_alive(ctx, out);
                }
                self.place = Place::Queued;
                return;
            }
            if let Payload::AskInstead { node } = payload {
                let asked = *pending;
                let name = self.next_name(ctx, asked.name.kind);
                self.request = Some(Pending { name, ..asked });
                if let Some((_, payload)) = self.request_of(ctx, name.kind) {
                    ctx.send_request(node, name, payload, out);
                }
                return;
            }
            let Some(payload) = ctx.count(pending, payload) else { return };
            pending.answers_left -= 1;
            if pending.answers_left == 0 {
                let pending = *pending;
                out.push(Effect::CancelTimer { slot: slot::TIMEOUT });
                self.hear_answer(ctx, pending, payload, out);
            }
        }
    }

    pub(crate) fn hear_answer(
        &mut self,
        ctx: &Context<'_>,
        pending: Pending,
        payload: Payload,
        out: &mut Effects,
    ) {
        match payload {
            Payload::Record(record) => self.hear_record(ctx, pending, record, out),
            Payload::Granted { grant, token } | Payload::StillHeld { grant, token } => {
                self.remember_write(ctx, pending);
                self.end_waiting(out);
                let counts_first =
                    ctx.settings.lease.deadline.counted_from == CountedFrom::FirstRequest;
                let sent = if counts_first { self.first_asked } else { pending.sent };
                self.believe(ctx, sent, grant, token, out);
                self.keep_alive(ctx, out);
                self.complete(out);
            }
            Payload::CheckAnswer { holds } => self.hear_check(ctx, holds, out),
            Payload::NewestToken { token } => {
                self.reread = token;
                self.ask(ctx, RequestKind::Write, out);
            }
            Payload::Released { .. } => {
                if let Some(holding) = &mut self.holding {
                    holding.is_released = true;
                }
                self.stop_keeping_alive(ctx, KeepAliveEnd::ReleaseOver, out);
                self.complete(out);
            }
            Payload::ReadAnswer { refused, version } => {
                if refused.is_none() {
                    self.learn_version(ctx, version);
                }
                self.hear_refusal(ctx, refused, out);
                self.complete_unless_stopped(out);
            }
            Payload::WriteAnswer { outcome, reason, version } => {
                self.hear_write(ctx, outcome, reason, version, out);
            }
            Payload::FencedOut { .. } => self.complete(out),
            Payload::HeldFor { left } => {
                self.held_for = Some(left);
                self.not_granted(ctx, out);
            }
            _ => self.hear_no(ctx, pending.name.kind, out),
        }
    }

    /// The lock service said no to an acquire or a release.
    fn hear_no(&mut self, ctx: &Context<'_>, kind: RequestKind, out: &mut Effects) {
        if kind == RequestKind::Release {
            self.stop_keeping_alive(ctx, KeepAliveEnd::ReleaseOver, out);
            self.lose_by_reply(ctx, LossSign::ReleaseRefused, out);
            self.complete_unless_stopped(out);
        } else {
            self.not_granted(ctx, out);
        }
    }

    pub(crate) fn not_granted(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        self.lock_refused = true;
        self.take_back(ctx, out);
        match self.op(ctx) {
            Some(OpKind::TryAcquire { or }) => {
                self.go_on_if(ctx, false, *or, ExitCause::NotGranted, out);
            }
            _ => self.ask_again_later(ctx, out),
        }
    }

    fn hear_check(&mut self, ctx: &Context<'_>, holds: bool, out: &mut Effects) {
        out.push(Effect::Note(Note::Checked { at_service: true, holds }));
        if !holds {
            self.lose_by_reply(ctx, LossSign::CheckFailed, out);
        }
        self.after_check(ctx, holds, out);
    }

    /// Goes on after a check, unless the loss it told of has ended or restarted the program.
    fn after_check(&mut self, ctx: &Context<'_>, holds: bool, out: &mut Effects) {
        if !self.is_busy {
            return;
        }
        if self.phase == Phase::Stopping || self.restarts_next {
            self.complete(out);
            return;
        }
        let or = match self.op(ctx) {
            Some(OpKind::CheckService { or }) => *or,
            _ => Else::Exit,
        };
        self.go_on_if(ctx, holds, or, ExitCause::CheckFailed, out);
    }

    fn hear_refusal(&mut self, ctx: &Context<'_>, refused: Option<Reason>, out: &mut Effects) {
        if refused.is_some_and(Reason::tells_of_loss) {
            self.lose_by_reply(ctx, LossSign::WriteRefused, out);
        }
    }

    fn complete_unless_stopped(&mut self, out: &mut Effects) {
        if self.is_busy {
            self.complete(out);
        }
    }

    fn hear_write(
        &mut self,
        ctx: &Context<'_>,
        outcome: Outcome,
        reason: Option<Reason>,
        version: u32,
        out: &mut Effects,
    ) {
        if outcome == Outcome::Accepted {
            self.learn_version(ctx, version);
        }
        self.hear_refusal(ctx, reason, out);
        if !self.is_busy {
            return;
        }
        match self.op(ctx) {
            Some(OpKind::Write(write)) if outcome == Outcome::Rejected => {
                self.after_refused_write(ctx, write, out);
            }
            _ => self.complete(out),
        }
    }

    fn learn_version(&mut self, ctx: &Context<'_>, version: u32) {
        match self.op(ctx) {
            Some(OpKind::Write(write)) => self.known[write.to.index()].version = version,
            Some(OpKind::Read { from, .. }) => {
                self.known[from.index()] = Known { read: version, version };
            }
            _ => {}
        }
    }

    /// No answer in time: tries again, or takes it for what the format says.
    pub(crate) fn request_timed_out(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        let Some(mut pending) = self.request else { return };
        let last = pending.retries_left == 0;
        out.push(Effect::Note(Note::TimedOut { request: pending.name, last }));
        if !last {
            pending.retries_left -= 1;
            pending.name = self.next_name(ctx, pending.name.kind);
            pending.sent = ctx.now;
            pending.votes = Votes::default();
            self.try_again(ctx, pending, out);
            return;
        }
        match pending.name.kind {
            RequestKind::Acquire => self.not_granted(ctx, out),
            RequestKind::Check => {
                out.push(Effect::Note(Note::Checked { at_service: true, holds: false }));
                self.request = None;
                self.after_check(ctx, false, out);
            }
            RequestKind::Token => self.ask(ctx, RequestKind::Write, out),
            RequestKind::Release => {
                self.stop_keeping_alive(ctx, KeepAliveEnd::ReleaseOver, out);
                self.complete(out);
            }
            _ => self.complete(out),
        }
    }

    fn try_again(&mut self, ctx: &Context<'_>, pending: Pending, out: &mut Effects) {
        self.request = Some(pending);
        if let Some(OpKind::FenceOut { client, from }) = self.op(ctx) {
            self.fence_out(ctx, *client, *from, out);
            if let Some(request) = &mut self.request {
                request.retries_left = pending.retries_left;
            }
        } else if let Some((to, payload)) = self.request_of(ctx, pending.name.kind) {
            ctx.send_request(to, pending.name, payload, out);
        }
    }
}
