//! What a client believes about its lease, and what it does when it learns of a loss.

use crate::client::program::KeepAliveEnd;
use crate::client::state::{Context, Effects, Holding, Phase, slot};
use crate::client::{
    Client, ClockKind, CountedFrom, InFlight, LearnsOfLoss, OnDoubt, OnLoss, OpKind,
};
use crate::id::{FencingToken, GrantNo};
use crate::kernel::{Effect, Readings, Thread, When};
use crate::protocol::{AfterRestart, BeliefEnd, ExitCause, LossSign, Note, Ttl};
use crate::time::{Duration, LocalTime};

impl Context<'_> {
    /// Whether it wants to be told of a loss.
    pub(crate) fn watches(&self) -> bool {
        self.settings.lease.loss.detection == LearnsOfLoss::Event
    }

    /// The deadline of a lease that was asked for at `sent` and whose answer is handled now.
    pub(crate) fn deadline(&self, ttl: Option<Ttl>, sent: Readings) -> Option<LocalTime> {
        let lease = &self.settings.lease;
        let ttl = ttl.unwrap_or(lease.ttl).length();
        let ttl = ttl.zip(lease.deadline.grace_period);
        let ttl = ttl.map(|(ttl, over)| ttl.saturating_sub(lease.deadline.safety_margin) + over);
        // Where the deadline is not set before the next renewal, this is only what a check goes by.
        let is_set_later = lease.deadline.counted_from == CountedFrom::Renewal;
        let length = match (ttl, lease.deadline.limit.filter(|_| !is_set_later)) {
            (Some(ttl), Some(renew_deadline)) => Some(ttl.min(renew_deadline)),
            (ttl, renew_deadline) => ttl.or(renew_deadline),
        };
        let start = match lease.deadline.counted_from {
            CountedFrom::Request | CountedFrom::FirstRequest => self.deadline_clock(sent),
            CountedFrom::Reply | CountedFrom::Renewal => self.deadline_clock(self.now),
        };
        length.map(|length| start + length)
    }
}

impl Client {
    /// Hears of a grant: belief begins.
    pub(crate) fn believe(
        &mut self,
        ctx: &Context<'_>,
        sent: Readings,
        grant: GrantNo,
        token: Option<FencingToken>,
        out: &mut Effects,
    ) {
        self.end_belief(BeliefEnd::Replaced, out);
        if self.holding.is_some_and(|holding| holding.loss.is_some()) {
            out.push(Effect::CancelTimer { slot: slot::STOP_AFTER });
        }
        self.lock_refused = false;
        let deadline = ctx.deadline(self.ttl_given, sent);
        self.holding = Some(Holding {
            grant,
            token,
            deadline,
            believes: true,
            loss: None,
            is_released: false,
        });
        out.push(Effect::Note(Note::Believed { grant, token }));
        self.move_deadline(ctx, deadline, out);
    }

    /// The lease that it had before its process ended, if it has saved it and its deadline is still to
    /// come.
    pub(crate) fn saved_lease(&self, ctx: &Context<'_>) -> Option<Holding> {
        let saves = ctx.settings.lease.loss.after_restart == AfterRestart::Believe;
        let holding = self.holding.filter(|it| saves && !it.is_released && it.loss.is_none())?;
        (ctx.deadline_clock(ctx.now) < holding.deadline?).then_some(holding)
    }

    /// Believes in the lease that it has saved.
    pub(crate) fn believe_again(&mut self, ctx: &Context<'_>, saved: Holding, out: &mut Effects) {
        self.holding = Some(Holding { believes: true, ..saved });
        out.push(Effect::Note(Note::Believed { grant: saved.grant, token: saved.token }));
        self.set_deadline(ctx, saved.deadline, out);
        self.keep_alive(ctx, out);
    }

    /// Hears of a renewal: the deadline moves.
    pub(crate) fn prolong(&mut self, ctx: &Context<'_>, sent: Readings, out: &mut Effects) {
        let Some(holding) = &mut self.holding else { return };
        let deadline = ctx.deadline(self.ttl_given, sent);
        holding.deadline = deadline;
        let (grant, believes) = (holding.grant, holding.believes);
        out.push(Effect::Note(Note::RenewalHeard { grant }));
        if believes {
            self.move_deadline(ctx, deadline, out);
        }
    }

    /// The lease is good again: its deadline is later, or is not set before the next renewal.
    fn move_deadline(&mut self, ctx: &Context<'_>, deadline: Option<LocalTime>, out: &mut Effects) {
        self.is_renewing = false;
        if let Some(after) = ctx.settings.lease.deadline.doubt_timeout {
            let when = When::Monotonic(ctx.now.monotonic + after);
            out.push(Effect::SetTimer { slot: slot::DOUBT, thread: Thread::Any, when });
        }
        if ctx.settings.lease.deadline.counted_from == CountedFrom::Renewal {
            out.push(Effect::CancelTimer { slot: slot::DEADLINE });
        } else {
            self.set_deadline(ctx, deadline, out);
        }
    }

    pub(crate) fn set_deadline(
        &self,
        ctx: &Context<'_>,
        deadline: Option<LocalTime>,
        out: &mut Effects,
    ) {
        let lease = &ctx.settings.lease;
        let Some(at) = deadline.filter(|_| lease.loss.detection >= LearnsOfLoss::Deadline) else {
            return;
        };
        let at = at.next_multiple(lease.deadline.poll_interval);
        let when = match lease.deadline.clock {
            ClockKind::Monotonic => When::Monotonic(at),
            ClockKind::Wall => When::Wall(at),
        };
        out.push(Effect::SetTimer { slot: slot::DEADLINE, thread: Thread::Any, when });
    }

    /// Has heard nothing for too long to be sure of its lease.
    pub(crate) fn doubt(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        let Some(holding) = self.holding.filter(|it| it.believes && it.loss.is_none()) else {
            return;
        };
        out.push(Effect::Note(Note::Doubted { grant: holding.grant }));
        if ctx.settings.lease.deadline.on_doubt == OnDoubt::Loss {
            self.lose(ctx, LossSign::Silence, out);
        }
    }

    /// Stops believing, if it did.
    pub(crate) fn end_belief(&mut self, why: BeliefEnd, out: &mut Effects) {
        if let Some(holding) = self.holding.as_mut().filter(|holding| holding.believes) {
            holding.believes = false;
            let grant = holding.grant;
            out.push(Effect::Note(Note::BeliefEnded { grant, why }));
            out.push(Effect::CancelTimer { slot: slot::DEADLINE });
        }
    }

    /// Learns from a reply that the lease is gone, if it learns from replies.
    pub(crate) fn lose_by_reply(&mut self, ctx: &Context<'_>, how: LossSign, out: &mut Effects) {
        if ctx.settings.lease.loss.detection >= LearnsOfLoss::Reply {
            self.lose(ctx, how, out);
        }
    }

    /// Learns that the lease is gone, and does what it was told to do then.
    pub(crate) fn lose(&mut self, ctx: &Context<'_>, how: LossSign, out: &mut Effects) {
        let Some(holding) = &mut self.holding else { return };
        if holding.loss.is_some() || holding.is_released {
            return;
        }
        holding.loss = Some(how);
        let grant = holding.grant;
        out.push(Effect::Note(Note::LossLearned { grant, how }));
        if !matches!(self.phase, Phase::Running | Phase::Ended) {
            return;
        }
        let lease = &ctx.settings.lease;
        match lease.loss.action {
            OnLoss::Ignore => {}
            OnLoss::Stop if lease.loss.stop_delay == Duration::ZERO => {
                self.stop_because(ctx, how, out)
            }
            OnLoss::Stop => {
                let when = When::Monotonic(ctx.now.monotonic + lease.loss.stop_delay);
                let thread = Thread::Any;
                out.push(Effect::SetTimer { slot: slot::STOP_AFTER, thread, when });
                self.stop_keeping_alive(ctx, KeepAliveEnd::Exit, out);
            }
            OnLoss::Restart => {
                self.stop_keeping_alive(ctx, KeepAliveEnd::Exit, out);
                self.end_belief(BeliefEnd::Lost(how), out);
                if self.finishes_step(ctx) {
                    self.restarts_next = true;
                } else {
                    self.restart_program(out);
                }
            }
        }
    }

    /// Stops after having worked on for a while.
    pub(crate) fn stop(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        if let Some(how) = self.holding.and_then(|holding| holding.loss) {
            self.stop_because(ctx, how, out);
        }
    }

    fn stop_because(&mut self, ctx: &Context<'_>, how: LossSign, out: &mut Effects) {
        self.stop_keeping_alive(ctx, KeepAliveEnd::Exit, out);
        self.end_belief(BeliefEnd::Lost(how), out);
        match self.phase {
            Phase::Running if self.finishes_step(ctx) => self.phase = Phase::Stopping,
            Phase::Running | Phase::Ended => {
                self.stop_worker(out);
                self.end_waiting(out);
                self.phase = Phase::Exited;
                out.push(Effect::Note(Note::Exited { why: ExitCause::Loss }));
            }
            _ => {}
        }
    }

    /// Whether there is a step under way that is to be finished. Asking for the lock is not: a
    /// client that stops does not want it any more.
    fn finishes_step(&self, ctx: &Context<'_>) -> bool {
        let asks_for_lock =
            matches!(self.op(ctx), Some(OpKind::Acquire { .. } | OpKind::TryAcquire { .. }));
        self.is_busy && !asks_for_lock && ctx.settings.lease.loss.in_flight == InFlight::Finish
    }

    /// Begins the program again after a loss.
    pub(crate) fn restart_program(&mut self, out: &mut Effects) {
        self.stop_worker(out);
        self.end_waiting(out);
        self.phase = Phase::Running;
        out.push(Effect::Note(Note::ProgramRestarted));
        self.begin_program(out);
    }
}
