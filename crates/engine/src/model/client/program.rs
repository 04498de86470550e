//! The execution state of a client's program.

use std::mem::take;

use crate::model::client::context::{Context, slot};
use crate::model::client::job::Job;
use crate::model::client::request::Request;
use crate::model::client::rounds::{Rounds, Turn};
use crate::model::client::{
    ClientSettings, OpKind, PinnedPause, TimedRound, TokenChoice, WriteOp, scheduled_round,
};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{FencingToken, ProcessId, ResourceId, StepId};
use crate::sim::kernel::{Effect, Thread};
use crate::sim::protocol::{
    ExitCause, InFlight, MessageName, Note, Payload, RequestKind, RoundSkip,
};
use crate::sim::time::Instant;

/// The stage that a program has reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Phase {
    #[default]
    Running,
    /// The lease was lost, and the program exits after the current step.
    Stopping,
    /// The program takes no more steps, and ends after any release.
    Ending(Ending),
    /// All steps are done, but the process is alive and may still renew.
    Idle,
    Exited,
    Crashed,
}

/// An orderly end of the program, at which the client may release the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    ExitStep,
    Shutdown,
}

/// The versions of a resource that the program has seen; 0 until it sees one.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Versions {
    /// The result of the last read.
    pub(super) last_read: u32,
    /// The result of the last read or accepted write.
    pub(super) latest: u32,
    /// Whether the last read has no result: it was rejected, timed out or is still in progress.
    pub(super) lacks_read_result: bool,
}

/// The state of the worker thread, which runs one step and one request at a time.
#[derive(Debug, Default)]
pub(super) struct Program {
    phase: Phase,
    job: Job,
    /// The index of the current step, or of the next one if none is in progress.
    pc: u16,
    /// The index of the step that completed last.
    last_completed: Option<u16>,
    /// Whether a step is in progress.
    is_busy: bool,
    /// Whether the lease was lost, and the program starts over after the current step.
    restarts_after_step: bool,
    /// The outstanding request of the current step.
    request: Option<Request>,
    /// The last message of the final release, which runs like a step but is not in the program.
    final_release: Option<MessageName>,
    /// The index in [`ClientSettings::pinned_pauses`] of the next pause to start.
    next_pinned_pause: u16,
    /// The number of attempts so far, by step.
    attempts: Vec<u16>,
    /// The versions seen so far, by resource.
    versions: Vec<Versions>,
    /// The token fetched for [`TokenChoice::Reread`].
    fetched_token: Option<FencingToken>,
    rounds: Rounds,
}

clone_in_place!(Program {
    phase,
    job,
    pc,
    last_completed,
    is_busy,
    restarts_after_step,
    request,
    final_release,
    next_pinned_pause,
    attempts,
    versions,
    fetched_token,
    rounds
});

impl Program {
    /// Resets the program for a new run, keeping its buffers.
    pub(super) fn reset(&mut self, settings: &ClientSettings, resource_count: usize) {
        let mut attempts = take(&mut self.attempts);
        attempts.clear();
        attempts.resize(settings.program.len(), 0);

        let mut versions = take(&mut self.versions);
        versions.clear();
        // The extra entry is for the Raft register.
        versions.resize(resource_count + 1, Versions::default());

        let mut rounds = take(&mut self.rounds);
        rounds.clear();

        *self = Self { attempts, versions, rounds, ..Self::default() };
    }

    pub(super) const fn phase(&self) -> Phase {
        self.phase
    }

    pub(super) const fn is_alive(&self) -> bool {
        !matches!(self.phase, Phase::Exited | Phase::Crashed)
    }

    /// Returns the index of the current step, or of the next step if none is in progress.
    pub(super) const fn position(&self) -> usize {
        self.pc as usize
    }

    /// Returns whether a step is in progress.
    pub(super) const fn is_busy(&self) -> bool {
        self.is_busy
    }

    /// Returns whether losing the lease will stop or restart the program after the current step.
    pub(super) fn is_interrupted(&self) -> bool {
        self.phase == Phase::Stopping || self.restarts_after_step
    }

    /// Returns the current or next operation, or `None` after the last one.
    pub(super) fn op<'a>(&self, cx: &Context<'a>) -> Option<&'a OpKind> {
        if self.final_release.is_some() {
            return Some(&OpKind::Release);
        }
        cx.settings.program.get(usize::from(self.pc)).map(|op| &op.kind)
    }

    /// Starts the pauses pinned to the step that just completed, and returns whether the next step
    /// can start now.
    pub(super) fn prepare_step(&mut self, cx: &mut Context<'_>) -> bool {
        if self.phase != Phase::Running || self.is_busy {
            return false;
        }

        let mut is_paused = false;
        while let Some(&PinnedPause { after_step, pause }) =
            cx.settings.pinned_pauses.get(usize::from(self.next_pinned_pause))
            && Some(after_step) <= self.last_completed
        {
            self.next_pinned_pause += 1;
            // A pause after a step that was skipped never starts.
            if Some(after_step) == self.last_completed {
                cx.out.push(Effect::StartPause { pause });
                is_paused = true;
            }
        }
        if is_paused {
            // Try again once the pause is over.
            cx.out.push(Effect::Step);
        }
        !is_paused
    }

    /// Starts the next step and returns its operation, or `None` at the end of the program.
    pub(super) fn start_step<'a>(
        &mut self,
        cx: &mut Context<'a>,
        scheduled_at: Instant,
    ) -> Option<&'a OpKind> {
        let op = self.op(cx);
        match op {
            // This only times a repeat, and is not a step of the scenario.
            Some(OpKind::AwaitRound(_)) => {}
            Some(_) => cx.note(Note::StepStarted { step: StepId(self.pc), scheduled_at }),
            None => {
                self.phase = Phase::Idle;
                self.job.has_finished = true;
                cx.note(Note::ProgramEnded);
            }
        }
        self.is_busy = op.is_some();
        op
    }

    /// Ends the current step, and schedules the next one unless the program is ending.
    pub(super) fn complete_step(&mut self, cx: &mut Context<'_>) {
        self.is_busy = false;
        self.request = None;
        self.final_release = None;
        match self.phase {
            Phase::Stopping => self.exit(cx, ExitCause::Loss),
            Phase::Running if self.restarts_after_step => {
                let round = self.round(cx);
                self.pc += 1;
                self.cancel_step(cx);
                self.restart_in(cx, round);
            }
            Phase::Running => {
                self.last_completed = Some(self.pc);
                self.pc += 1;
                // A leader that has campaigned again continues after its job.
                if self.job.is_done()
                    && let Some(last_write) = cx.settings.behavior.last_write
                {
                    self.pc = self.pc.max(last_write + 1);
                }
                cx.out.push(Effect::Step);
            }
            Phase::Ending(_) | Phase::Idle | Phase::Exited | Phase::Crashed => {}
        }
    }

    /// Completes the current step and continues at `target`, unless a lost lease stops or restarts
    /// the program.
    pub(super) fn jump(&mut self, cx: &mut Context<'_>, target: u16) {
        let is_interrupted = self.is_interrupted();
        self.complete_step(cx);
        if !is_interrupted {
            self.pc = target;
            self.job.rewind(target);
        }
    }

    pub(super) fn cancel_step(&mut self, cx: &mut Context<'_>) {
        self.is_busy = false;
        self.final_release = None;
        if self.request.take().is_some() {
            cx.cancel_timer(slot::REQUEST_TIMEOUT);
        }
        cx.cancel_timer(slot::STEP);
    }

    /// Returns whether the current step must run to completion after the client loses its lease.
    /// An acquire step is always canceled instead.
    pub(super) fn must_finish_step(&self, cx: &Context<'_>) -> bool {
        self.is_busy && !self.is_acquiring(cx) && cx.lease().loss.in_flight == InFlight::Finish
    }

    /// Returns whether an acquire step is in progress.
    pub(super) fn is_acquiring(&self, cx: &Context<'_>) -> bool {
        self.is_busy
            && matches!(self.op(cx), Some(OpKind::Acquire { .. } | OpKind::TryAcquire { .. }))
    }

    /// Returns whether a release step or the final release is in progress.
    pub(super) fn is_releasing(&self, cx: &Context<'_>) -> bool {
        self.is_busy && self.op(cx) == Some(&OpKind::Release)
    }

    pub(super) fn start_ending(&mut self, ending: Ending) {
        self.phase = Phase::Ending(ending);
        self.job.has_finished |= ending == Ending::ExitStep;
    }

    /// Makes a release the current step. Its first message is called `name`.
    pub(super) fn start_final_release(&mut self, name: MessageName) {
        self.is_busy = true;
        // `next_message_name` increments the attempt before it uses the name.
        self.final_release = Some(MessageName { attempt: 0, ..name });
    }

    pub(super) fn stop_after_step(&mut self) {
        self.phase = Phase::Stopping;
    }

    /// Undoes [`Self::stop_after_step`].
    pub(super) fn cancel_stop(&mut self) {
        if self.phase == Phase::Stopping {
            self.phase = Phase::Running;
        }
    }

    pub(super) fn restart_after_step(&mut self) {
        self.restarts_after_step = true;
    }

    /// Schedules the step with index `step`.
    fn start_at(&mut self, cx: &mut Context<'_>, step: u16) {
        self.phase = Phase::Running;
        self.pc = step;
        self.last_completed = None;
        self.is_busy = false;
        self.restarts_after_step = false;
        self.fetched_token = None;
        cx.out.push(Effect::Step);
    }

    /// Returns the round of a scheduled job that the current step is part of.
    pub(super) fn round(&self, cx: &Context<'_>) -> Option<TimedRound> {
        scheduled_round(&cx.settings.program, self.position())
    }

    /// Returns whether the last lock request was part of a scheduled round that is over.
    pub(super) fn is_between_rounds(&self, cx: &Context<'_>) -> bool {
        let program = &cx.settings.program;
        let request = program[..self.position()].iter().rposition(|op| op.kind.is_acquire());
        request
            .and_then(|index| scheduled_round(program, index))
            .is_some_and(|round| round.end <= self.pc)
    }

    /// Reacts to a lost lease under `on_loss: restart`.
    ///
    /// A scheduled job ends its round, and any other unfinished job starts over. Otherwise a leader
    /// only campaigns again, and any other client skips ahead to its release.
    pub(super) fn restart(&mut self, cx: &mut Context<'_>) {
        self.restart_in(cx, self.round(cx));
    }

    fn restart_in(&mut self, cx: &mut Context<'_>, round: Option<TimedRound>) {
        if let Some(round) = round {
            if self.pc < round.end {
                self.note_skip(cx, round, RoundSkip::LeaseLost);
            }
            self.start_at(cx, round.end);
        } else if !self.job.is_done() {
            self.job.rewind(0);
            cx.note(Note::ProgramRestarted);
            self.start_at(cx, 0);
        } else if let Some(campaign) = cx.settings.behavior.campaign {
            cx.note(Note::ProgramRestarted);
            self.start_at(cx, campaign);
        } else if self.phase != Phase::Idle {
            let remaining = cx.settings.program[self.position()..].iter();
            let skipped =
                remaining.take_while(|op| !matches!(op.kind, OpKind::Release | OpKind::Exit));
            self.start_at(cx, self.pc + skipped.count() as u16);
        }
    }

    pub(super) const fn job(&self) -> Job {
        self.job
    }

    /// Records that the current step is sending `write`.
    pub(super) fn record_write(&mut self, cx: &Context<'_>, write: &WriteOp) {
        self.pass_write(cx);
        self.job.has_sent_addition |= write.add.is_some() && self.round(cx).is_none();
    }

    /// Records that the current step's write is being sent, or is not needed.
    pub(super) fn pass_write(&mut self, cx: &Context<'_>) {
        self.job.has_sent_last_write = cx.settings.behavior.last_write == Some(self.pc);
    }

    /// Records that the current step's write was rejected.
    pub(super) fn record_rejection(&mut self) {
        self.job.rejected_step.get_or_insert(self.pc);
    }

    pub(super) fn exit(&mut self, cx: &mut Context<'_>, reason: ExitCause) {
        // A loss that only interrupts the last step leaves nothing to do.
        let is_last_step = self.position() + 1 == cx.settings.program.len();
        self.job.has_finished |= reason == ExitCause::Loss && is_last_step && self.job.is_done();
        self.phase = Phase::Exited;
        cx.note(Note::Exited { reason });
    }

    pub(super) fn crash(&mut self) {
        self.phase = Phase::Crashed;
        self.request = None;
        self.final_release = None;
    }

    /// Returns the step at which a restarted process begins, or `None` if it has nothing to do.
    const fn recovery_step(&self, cx: &Context<'_>) -> Option<u16> {
        match cx.settings.behavior.campaign {
            _ if !self.job.has_finished => Some(0),
            // Without writes, there is nothing to do twice.
            Some(_) if cx.settings.behavior.last_write.is_none() => Some(0),
            campaign => campaign,
        }
    }

    /// Starts a new process after a crash or a shutdown.
    pub(super) fn recover(&mut self, cx: &mut Context<'_>) {
        self.versions.fill(Versions::default());
        self.rounds.recover();
        let step = self.recovery_step(cx).unwrap_or(cx.settings.program.len() as u16);
        if self.job.has_finished {
            // The new process knows only that the job is over.
            self.job.has_sent_last_write = cx.settings.behavior.last_write.is_some();
            self.job.rejected_step = None;
        } else {
            self.job.has_rerun_addition |= self.job.has_sent_addition;
            self.job.rewind(0);
        }
        self.start_at(cx, step);
    }

    /// Starts or skips `round` if it is due, and otherwise sleeps until it is.
    pub(super) fn await_round(&mut self, cx: &mut Context<'_>, round: TimedRound) {
        match self.rounds.turn(round, cx.now) {
            Turn::Start => self.complete_step(cx),
            Turn::WaitUntil(when) => cx.sleep_until(when),
            Turn::Skip(cause) => self.skip_round(cx, round, cause),
            Turn::Pass => self.leave_round(cx, round),
        }
    }

    /// Completes the current step, and leaves out the rest of `round`.
    pub(super) fn skip_round(&mut self, cx: &mut Context<'_>, round: TimedRound, cause: RoundSkip) {
        self.note_skip(cx, round, cause);
        self.leave_round(cx, round);
    }

    fn note_skip(&self, cx: &mut Context<'_>, round: TimedRound, cause: RoundSkip) {
        let from = StepId(self.pc);
        cx.note(Note::RoundSkipped { round: round.number(), from, to: StepId(round.end), cause });
    }

    fn leave_round(&mut self, cx: &mut Context<'_>, round: TimedRound) {
        let is_interrupted = self.is_interrupted();
        self.complete_step(cx);
        if !is_interrupted {
            self.pc = self.pc.max(round.end);
        }
    }

    pub(super) fn versions(&self, resource: ResourceId) -> Versions {
        self.versions[resource.index()]
    }

    /// Marks `resource` as having no read result until the new read succeeds.
    pub(super) fn start_read(&mut self, resource: ResourceId) {
        self.versions[resource.index()].lacks_read_result = true;
    }

    /// Stores the version returned by the current read or write.
    pub(super) fn store_version(&mut self, cx: &Context<'_>, version: u32) {
        match self.op(cx) {
            Some(OpKind::Write(write)) => self.versions[write.store.index()].latest = version,
            Some(OpKind::Read { from, .. }) => {
                self.versions[from.index()] =
                    Versions { last_read: version, latest: version, lacks_read_result: false };
            }
            _ => {}
        }
    }

    pub(super) fn store_token(&mut self, token: Option<FencingToken>) {
        self.fetched_token = token;
    }

    /// Returns the token to send with a write, given the token of the client's own grant.
    pub(super) fn token(
        &self,
        choice: TokenChoice,
        own_token: Option<FencingToken>,
    ) -> Option<FencingToken> {
        match choice {
            TokenChoice::Own => own_token,
            TokenChoice::Reread => self.fetched_token.or(own_token),
            TokenChoice::Absent => None,
        }
    }

    /// Names the next attempt of the current step. Fetching a token does not count as an attempt.
    pub(super) fn next_message_name(&mut self, cx: &Context<'_>, kind: RequestKind) -> MessageName {
        if let Some(name) = &mut self.final_release {
            name.attempt = name.attempt.saturating_add(1);
            return *name;
        }

        let pc = usize::from(self.pc);
        if kind != RequestKind::Token {
            self.attempts[pc] = self.attempts[pc].saturating_add(1);
        }
        let first = MessageName::new(cx.wiring.me, kind, cx.settings.program[pc].n);
        MessageName { attempt: self.attempts[pc], ..first }
    }

    /// Returns a number that identifies the current step and attempt.
    pub(super) fn attempt_id(&self) -> u64 {
        // The step and the attempt occupy separate bits. The layout determines the retry jitter.
        u64::from(self.pc) << 24 | u64::from(self.attempts[usize::from(self.pc)])
    }

    /// Sends an attempt of `request` and waits for the response.
    #[inline]
    pub(super) fn send(
        &mut self,
        cx: &mut Context<'_>,
        to: ProcessId,
        request: Request,
        payload: Payload,
    ) {
        self.request = Some(request);
        cx.send(to, Thread::Worker, request.name, payload);
        cx.start_request_timeout(slot::REQUEST_TIMEOUT, Thread::Worker, request.name);
    }

    /// Returns the outstanding request.
    pub(super) fn request(&mut self) -> Option<&mut Request> {
        self.request.as_mut()
    }

    /// Returns whether the outstanding request has no timeout.
    pub(super) fn may_hang(&self, settings: &ClientSettings) -> bool {
        self.request
            .is_some_and(|request| settings.lease.retry.timeout_for(request.name.kind).is_none())
    }

    pub(super) fn store_request(&mut self, request: Request) {
        self.request = Some(request);
    }

    pub(super) fn forget_request(&mut self) {
        self.request = None;
    }
}
