//! The program: what each step does when it begins, and what follows when it is over.

use crate::client::state::{Context, Effects, Phase, Place, slot};
use crate::client::{Client, Else, OpKind, RenewedBy, TokenChoice, WriteElse, WriteOp};
use crate::id::{ProcessId, ResourceNo, StepNo};
use crate::kernel::{Effect, Thread, When};
use crate::protocol::{BeliefEnd, ExitCause, Note, Payload, RequestKind, WriteRequest};
use crate::time::{Duration, Instant};

impl Client {
    /// Takes the next step of the program, if it still takes steps.
    pub(crate) fn step(&mut self, ctx: &Context<'_>, due: Instant, out: &mut Effects) {
        if self.phase != Phase::Running || self.is_busy {
            return;
        }
        if self.begin_pinned_pauses(ctx, out) {
            return;
        }
        if ctx.settings.lease.renewal.sender == RenewedBy::Worker {
            self.renew_between_steps(ctx, out);
        }
        let Some(op) = self.op(ctx) else {
            self.end_program(ctx, out);
            return;
        };
        if !matches!(op, OpKind::RoundsBegin { .. } | OpKind::RoundDue { .. }) {
            out.push(Effect::Note(Note::StepBegan { step: StepNo(self.pc), due }));
        }
        self.is_busy = true;
        self.begin_op(ctx, op, out);
    }

    /// Begins the pauses that stand after the step just completed; true if there were any. The
    /// next step is then asked for again, and waits for them.
    fn begin_pinned_pauses(&mut self, ctx: &Context<'_>, out: &mut Effects) -> bool {
        let Some(completed) = self.completed else { return false };
        let mut has_begun = false;
        while let Some(&(after, pause)) = ctx.settings.pins.get(self.next_pin as usize) {
            if after != completed {
                break;
            }
            out.push(Effect::BeginPause { pause });
            self.next_pin += 1;
            has_begun = true;
        }
        if has_begun {
            out.push(Effect::Step);
        }
        has_begun
    }

    fn begin_op(&mut self, ctx: &Context<'_>, op: &OpKind, out: &mut Effects) {
        let now = ctx.now.monotonic;
        match op {
            OpKind::Acquire { .. } | OpKind::TryAcquire { .. }
                if std::mem::take(&mut self.has_saved_lease)
                    && self.holding.is_some_and(|holding| holding.believes) =>
            {
                self.complete(out);
            }
            OpKind::Acquire { give_up_after, .. } => {
                self.waits_for_lock = true;
                self.first_asked = ctx.now;
                out.push(Effect::Note(Note::WaitBegan));
                if let Some(after) = *give_up_after {
                    let when = When::Monotonic(now + after);
                    let thread = Thread::Worker;
                    out.push(Effect::SetTimer { slot: slot::GIVE_UP, thread, when });
                }
                self.ask(ctx, RequestKind::Acquire, out);
            }
            OpKind::TryAcquire { .. } => {
                self.first_asked = ctx.now;
                self.ask(ctx, RequestKind::Acquire, out);
            }
            OpKind::Work(length) => self.wait_for(When::Running(*length), out),
            OpKind::Wait(length) => self.wait_for(When::Monotonic(now + *length), out),
            OpKind::WaitUntil(at) => self.wait_for(When::True(*at), out),
            OpKind::CheckLocal { or } => self.check_local(ctx, *or, out),
            OpKind::CheckService { or } => self.check_service(ctx, *or, out),
            OpKind::Read { from, own_copy: true } => {
                let version = self.known[from.index()].version;
                out.push(Effect::Note(Note::OwnCopyRead { resource: *from, version }));
                self.complete(out);
            }
            OpKind::Read { own_copy: false, .. } => self.ask(ctx, RequestKind::Read, out),
            OpKind::Write(write) if write.token == TokenChoice::Reread => {
                self.ask(ctx, RequestKind::Token, out);
            }
            OpKind::Write(_) => self.ask(ctx, RequestKind::Write, out),
            OpKind::FenceOut { client, from } => self.fence_out(ctx, *client, *from, out),
            OpKind::Release => self.release(ctx, out),
            OpKind::Exit => self.exit(ctx, ExitCause::Step, out),
            OpKind::RoundsBegin { slot } => {
                self.rounds[*slot as usize] = now;
                self.complete(out);
            }
            OpKind::RoundDue { slot, after } => {
                let due = self.rounds[*slot as usize] + *after;
                if due <= now {
                    self.complete(out);
                } else {
                    self.wait_for(When::Monotonic(due), out);
                }
            }
        }
    }

    fn wait_for(&mut self, when: When, out: &mut Effects) {
        out.push(Effect::SetTimer { slot: slot::STEP, thread: Thread::Worker, when });
    }

    /// The step's own timer fired: work or a wait is over, or the next attempt is due.
    pub(crate) fn waited(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        match self.op(ctx) {
            Some(OpKind::Acquire { .. }) => self.ask(ctx, RequestKind::Acquire, out),
            Some(_) => self.complete(out),
            None => {}
        }
    }

    /// What the operation under way asks in a request of that kind, and whom.
    pub(crate) fn request_of(
        &self,
        ctx: &Context<'_>,
        kind: RequestKind,
    ) -> Option<(ProcessId, Payload)> {
        let (identity, lease) = (ctx.identity, &ctx.settings.lease);
        let holding = self.holding.as_ref();
        let grant = holding.map(|holding| holding.grant);
        let token = holding.and_then(|holding| holding.token);
        let payload = match (kind, self.op(ctx)?) {
            (RequestKind::Read, OpKind::Read { from, .. }) => {
                return Some((ctx.wiring.resource(*from), Payload::Read { grant, token }));
            }
            (RequestKind::Write, OpKind::Write(write)) => {
                let known = self.known[write.to.index()];
                let request = WriteRequest {
                    grant,
                    token: match write.token {
                        TokenChoice::Own => token,
                        TokenChoice::Reread => self.reread.or(token),
                        TokenChoice::Absent => None,
                    },
                    value: write.value,
                    version: known.version,
                    key: write.key,
                    lock_refused: self.lock_refused,
                    computed_from: write.depends_on_read.then_some(known.read),
                };
                return Some((ctx.wiring.resource(write.to), Payload::Write(request)));
            }
            (RequestKind::Acquire, op) => Payload::Acquire {
                identity,
                ttl: lease.ttl,
                watch: ctx.watches(),
                // Only a client that is willing to wait is put in a queue.
                waits: matches!(op, OpKind::Acquire { .. }),
                wall: ctx.now.wall,
            },
            (RequestKind::Token, _) => Payload::AskNewestToken,
            (RequestKind::Check, _) => Payload::Check { identity, grant: grant? },
            (RequestKind::Release, _) => {
                Payload::Release { identity, grant: grant?, checks: lease.ownership.release_checks }
            }
            _ => return None,
        };
        Some((ctx.wiring.service, payload))
    }

    /// The lock service says that the lock may be free: a client asks now that is between two
    /// attempts or was told to wait for this.
    pub(crate) fn hear_lock_free(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        if self.waits_for_lock && (self.request.is_none() || self.place == Place::Queued) {
            self.place = if self.place == Place::None { Place::None } else { Place::Called };
            out.push(Effect::CancelTimer { slot: slot::STEP });
            self.ask(ctx, RequestKind::Acquire, out);
        }
    }

    /// Gives up its place in the queue. It does not wait for an answer.
    pub(crate) fn withdraw(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        if self.place != Place::None {
            let label = self.next_name(ctx, RequestKind::Acquire).label();
            let payload = Payload::Withdraw { identity: ctx.identity };
            let thread = Thread::Worker;
            out.push(Effect::Send { to: ctx.wiring.service, thread, label, payload });
        }
    }

    /// Asks again when that is allowed: not before `retry_every` since the last sending.
    pub(crate) fn ask_again_later(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        let Some(OpKind::Acquire { retry_every, .. }) = self.op(ctx) else { return };
        let every = retry_every.unwrap_or(ctx.settings.lease.retry.interval);
        let every = self.held_for.take().unwrap_or(every);
        let asked = self.request.take().map_or(ctx.now, |pending| pending.sent);
        // Who judges the lock's record itself sleeps once it has done so.
        let sent = if self.sighting.is_some() { ctx.now } else { asked };
        // A retry in no time at all would ask for ever within one instant.
        let every = every.max(Duration::from_micros(1)) + self.jitter(ctx);
        self.wait_for(When::Monotonic((sent.monotonic + every).max(ctx.now.monotonic)), out);
    }

    /// By how much more it puts off its next attempt: any length up to the one set, from a hash of
    /// the scenario's seed and of which attempt it is.
    fn jitter(&self, ctx: &Context<'_>) -> Duration {
        let most = ctx.settings.lease.retry.jitter;
        if most == Duration::ZERO {
            return most;
        }
        let attempt = u64::from(self.attempts[usize::from(self.pc)]);
        let which = u64::from(ctx.wiring.me.0) << 48 | u64::from(self.pc) << 24 | attempt;
        // The finalizer of splitmix64.
        let mut hash = (ctx.settings.seed ^ which).wrapping_add(0x9e37_79b9_7f4a_7c15);
        hash = (hash ^ (hash >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        hash = (hash ^ (hash >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        let share = (hash ^ (hash >> 31)) >> 32;
        Duration::from_micros(((u128::from(most.micros()) * u128::from(share)) >> 32) as u64)
    }

    fn check_local(&mut self, ctx: &Context<'_>, or: Else, out: &mut Effects) {
        let clock = ctx.deadline_clock(ctx.now);
        let holds = self
            .holding
            .is_some_and(|holding| holding.deadline.is_none_or(|deadline| clock < deadline));
        out.push(Effect::Note(Note::Checked { at_service: false, holds }));
        self.go_on_if(ctx, holds, or, ExitCause::CheckFailed, out);
    }

    fn check_service(&mut self, ctx: &Context<'_>, or: Else, out: &mut Effects) {
        if self.holding.is_some() {
            self.ask(ctx, RequestKind::Check, out);
            return;
        }
        // It was never granted anything: it need not ask.
        out.push(Effect::Note(Note::Checked { at_service: false, holds: false }));
        self.go_on_if(ctx, false, or, ExitCause::CheckFailed, out);
    }

    /// Has one resource, or all of them, refuse a client, and waits for every answer.
    pub(crate) fn fence_out(
        &mut self,
        ctx: &Context<'_>,
        client: ProcessId,
        only: Option<ResourceNo>,
        out: &mut Effects,
    ) {
        let name = self.next_name(ctx, RequestKind::FenceOut);
        let range = only.map_or(0..ctx.wiring.n_resources, |only| only.0..only.0 + 1);
        let n_told = range.len() as u8;
        if n_told == 0 {
            self.complete(out);
            return;
        }
        for resource in range {
            let to = ctx.wiring.resource(ResourceNo(resource));
            ctx.send_request(to, name, Payload::FenceOut { client }, out);
        }
        self.request = Some(ctx.pending(name, n_told));
    }

    /// Gives the lease back. Belief ends with the sending: from here on it does not act on it.
    fn release(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        if self.holding.is_none() {
            self.complete(out);
            return;
        }
        self.stop_keeping_alive(ctx, KeepAliveEnd::ReleaseSent, out);
        self.end_belief(BeliefEnd::Released, out);
        self.ask(ctx, RequestKind::Release, out);
    }

    /// The operation under way is over; the next step is due now.
    pub(crate) fn complete(&mut self, out: &mut Effects) {
        self.is_busy = false;
        self.request = None;
        match self.phase {
            Phase::Stopping => {
                self.phase = Phase::Exited;
                out.push(Effect::Note(Note::Exited { why: ExitCause::Loss }));
            }
            Phase::Running if self.restarts_next => self.restart_program(out),
            Phase::Running => {
                self.completed = Some(self.pc);
                self.pc += 1;
                out.push(Effect::Step);
            }
            _ => {}
        }
    }

    /// Goes on after a yes; after a no, ends the program or goes on anyway.
    pub(crate) fn go_on_if(
        &mut self,
        ctx: &Context<'_>,
        yes: bool,
        or: Else,
        why: ExitCause,
        out: &mut Effects,
    ) {
        if yes || or == Else::Continue {
            self.complete(out);
        } else {
            self.exit(ctx, why, out);
        }
    }

    /// Goes on after a write was refused.
    pub(crate) fn after_refused_write(
        &mut self,
        ctx: &Context<'_>,
        write: &WriteOp,
        out: &mut Effects,
    ) {
        match write.or {
            WriteElse::Continue => self.complete(out),
            WriteElse::Exit => self.exit(ctx, ExitCause::WriteRefused, out),
            WriteElse::Again => {
                let again_from = write.again_from;
                self.complete(out);
                if self.phase == Phase::Running {
                    self.pc = again_from;
                }
            }
        }
    }

    /// Ends the program early: nothing is released, and nothing that is still to come is heard.
    pub(crate) fn exit(&mut self, ctx: &Context<'_>, why: ExitCause, out: &mut Effects) {
        self.stop_worker(out);
        self.end_waiting(out);
        self.stop_keeping_alive(ctx, KeepAliveEnd::Exit, out);
        self.end_belief(BeliefEnd::Exited, out);
        self.phase = Phase::Exited;
        out.push(Effect::Note(Note::Exited { why }));
    }

    /// Gives up the operation under way.
    pub(crate) fn stop_worker(&mut self, out: &mut Effects) {
        self.is_busy = false;
        if self.request.take().is_some() {
            out.push(Effect::CancelTimer { slot: slot::TIMEOUT });
        }
        out.push(Effect::CancelTimer { slot: slot::STEP });
    }

    fn end_program(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        self.phase = Phase::Ended;
        out.push(Effect::Note(Note::ProgramEnded));
        if let Some(due) = self.next_renewal {
            // An idle worker has nothing between which to renew: from now on a timer wakes it.
            let when = When::Monotonic(due.max(ctx.now.monotonic));
            out.push(Effect::SetTimer { slot: slot::RENEW, thread: Thread::Worker, when });
        }
    }
}

/// What may end keep-alive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum KeepAliveEnd {
    /// The release was sent.
    ReleaseSent,
    /// The release was answered, or nobody answers.
    ReleaseOver,
    /// The program exits.
    Exit,
}
