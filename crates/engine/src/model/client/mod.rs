//! The client: a program that acquires a lease, works under it, and may lose it.
//!
//! A client is a state machine that sees only its messages and its own clocks. It has four parts,
//! each with private state: the `program`, the `acquisition` of the lock, the `lease` as the client
//! sees it, and its `renewal`. This module, `steps`, `responses`, `retries`, `auto_release`,
//! `ending` and `polling` route events between them.
//!
//! The *program* stands for the application's code, and runs on the worker thread. The *library*
//! stands for the lock client that it calls, which renews the lease and watches for its loss.

mod acquisition;
mod auto_release;
mod behavior;
mod condition;
mod context;
mod ending;
mod job;
mod lease;
mod polling;
mod program;
mod renewal;
mod request;
mod responses;
mod retries;
mod rounds;
mod settings;
mod steps;

pub use behavior::Behavior;
pub use behavior::{Background, Surroundings};
pub(crate) use context::Wiring;
pub use settings::{
    ClientSettings, Condition, Else, OnDenial, Op, OpKind, PinnedPause, TimedRound, TokenChoice,
    WallTick, WriteElse, WriteOp, reachable, scheduled_round,
};

use crate::sim::copy::clone_in_place;
use crate::sim::id::IdentityId;
use crate::sim::kernel::{Effect, Readings, Thread, Wake};
use crate::sim::protocol::{
    BeliefEnd, Effects, ExitCause, LossSignal, MessageName, OnDeniedRenewal, OnDoubt, OnLoss,
    Payload, RenewsUntil, RequestKind, Serial,
};
use crate::sim::time::Duration;

use acquisition::Acquisition;
use condition::Conditions;
use context::{ConditionTest, Context, slot};
use lease::Lease;
use polling::Polling;
use program::{Phase, Program};
use renewal::Renewal;

/// The state machine of one client.
#[derive(Debug, Default)]
pub(crate) struct Client {
    program: Program,
    conditions: Conditions,
    acquisition: Acquisition,
    lease: Lease,
    renewal: Renewal,
    polling: Polling,
    /// Whether the current release step is waiting for the end of a renewal.
    is_release_blocked: bool,
    restart_count: u16,
    /// The number of messages sent outside of steps and renewals, except disconnects.
    event_count: u16,
    /// The number of releases that were not steps of the program.
    auto_release_count: u16,
}

clone_in_place!(Client {
    program,
    conditions,
    acquisition,
    lease,
    renewal,
    polling,
    is_release_blocked,
    restart_count,
    event_count,
    auto_release_count
});

impl Client {
    /// Resets the client for a new run, keeping its buffers.
    pub(crate) fn reset(&mut self, settings: &ClientSettings, resource_count: usize) {
        self.program.reset(settings, resource_count);
        self.conditions.clear();
        self.acquisition = Acquisition::default();
        self.lease = Lease::default();
        self.renewal = Renewal::default();
        self.polling = Polling::default();
        self.is_release_blocked = false;
        self.restart_count = 0;
        self.event_count = 0;
        self.auto_release_count = 0;
    }

    /// Handles one event.
    pub(crate) fn wake(
        &mut self,
        settings: &ClientSettings,
        wiring: Wiring,
        now: Readings,
        wake: Wake<Payload>,
        test: ConditionTest<'_>,
        out: &mut Effects,
    ) {
        let incarnation = if settings.new_identity_on_restart { self.restart_count } else { 0 };
        let identity = IdentityId { incarnation, ..settings.identity };
        let connection = Serial(if settings.reports_disconnect { self.restart_count } else { 0 });
        let cx = &mut Context { settings, wiring, now, identity, connection, test, out };
        let was_alive = self.program.is_alive();

        match wake {
            Wake::Step { scheduled_at } => self.step(cx, scheduled_at),
            Wake::Message { from, label, payload, .. } => {
                self.handle_message(cx, from, MessageName::from_label(label), payload)
            }
            Wake::ConnectionRefused { by, label } => {
                self.handle_refusal(cx, by, MessageName::from_label(label))
            }
            Wake::Timer { slot } => self.handle_timer(cx, slot),
            Wake::Crashed => self.crash(cx),
            Wake::Shutdown => self.start_shutdown(cx),
            Wake::Restarted => self.recover(cx),
            Wake::Alarm | Wake::ClockStepped | Wake::Fault { .. } => {}
        }

        // Many kinds of event can end a renewal, a release or the program, so check after each.
        self.unblock_release(cx);
        if let Phase::Ending(ending) = self.program.phase() {
            self.continue_ending(cx, ending);
        }
        if !self.program.is_alive() {
            self.renewal.stop_reacquiring();
            if was_alive && settings.reports_disconnect {
                // The operating system closes the connections of a dead process.
                self.send_disconnect(cx);
            }
        }
        // A renewal thread that outlives the program keeps the process alive.
        if self.program.phase() == Phase::Exited && !self.renewal.is_active() {
            cx.out.push(Effect::Halt);
        }
    }

    /// Reports a closed connection. These reports are numbered apart from other events, so that the
    /// number tells the service which connection closed, even if an earlier report was lost.
    fn send_disconnect(&self, cx: &mut Context<'_>) {
        let closed_count = self.restart_count.saturating_add(1);
        let name = MessageName::new(cx.wiring.me, RequestKind::Event, closed_count);
        cx.send(cx.wiring.service, Thread::Any, name, Payload::Disconnected);
    }

    /// Sends the lock service a message that belongs to no step and expects no response.
    fn send_event(&mut self, cx: &mut Context<'_>, thread: Thread, payload: Payload) {
        let name = self.next_event_name(cx);
        cx.send(cx.wiring.service, thread, name, payload);
    }

    fn next_event_name(&mut self, cx: &Context<'_>) -> MessageName {
        self.event_count = self.event_count.saturating_add(1);
        MessageName::new(cx.wiring.me, RequestKind::Event, self.event_count)
    }

    /// Returns whether the client will take no more steps, unless a fault restarts it.
    pub(crate) fn is_finished(&self, settings: &ClientSettings) -> bool {
        match self.program.phase() {
            Phase::Running | Phase::Stopping | Phase::Ending(_) => false,
            Phase::Exited | Phase::Crashed => true,
            // A lost lease can still start a completed program over.
            Phase::Idle => !settings.behavior.may_start_over,
        }
    }

    /// Returns the operations that the client may still run, unless a fault restarts it.
    pub(crate) fn remaining_ops<'a>(&self, settings: &'a ClientSettings) -> &'a [Op] {
        if self.is_finished(settings) {
            return &[];
        }
        let first = if settings.behavior.may_start_over { 0 } else { self.program.position() };
        &settings.program[first..]
    }

    /// Returns whether the program will advance no matter what the other processes do.
    pub(crate) fn is_advancing(&self, settings: &ClientSettings) -> bool {
        matches!(self.program.phase(), Phase::Running | Phase::Stopping | Phase::Ending(_))
            && !self.is_waiting()
            && !self.is_release_blocked
            && !self.program.may_hang(settings)
    }

    /// Returns the number of the connection that the process has open, unless it has ended.
    pub(crate) fn open_connection(&self) -> Option<Serial> {
        self.program.is_alive().then_some(Serial(self.restart_count))
    }

    /// Returns whether a crash or a shutdown has made the client rerun its program after it had sent
    /// an addition.
    pub(crate) const fn has_rerun_addition(&self) -> bool {
        self.program.job().has_rerun_addition
    }

    /// Returns whether the client is blocked on the lock.
    pub(crate) const fn is_waiting(&self) -> bool {
        self.acquisition.is_waiting()
    }

    fn handle_timer(&mut self, cx: &mut Context<'_>, slot: u8) {
        match slot {
            slot::STEP => self.resume_step(cx),
            // If the votes received so far decide the request, it completes instead of timing out.
            slot::REQUEST_TIMEOUT | slot::RENEW_TIMEOUT if self.try_close_vote(cx, slot) => {}
            slot::REQUEST_TIMEOUT => self.handle_request_timer(cx),
            slot::GIVE_UP => self.handle_acquire_timeout(cx),
            slot::RENEW => self.renew(cx),
            slot::RENEW_TIMEOUT => {
                self.renewal.handle_timer(cx, self.renewal_payload(cx), &self.program)
            }
            slot::DEADLINE => self.handle_deadline(cx),
            slot::WORK_LIMIT => self.exceed_work_limit(cx),
            slot::STOP => {
                if let Some(signal) = self.lease.loss() {
                    self.stop(cx, signal);
                }
            }
            slot::DOUBT => self.handle_doubt(cx, LossSignal::Silence),
            _ => {}
        }
    }

    /// Handles the timeout of a blocking acquire. A step's own `give_up_after` ends the wait
    /// immediately. The library's timeout first lets a client that is not queued finish an attempt.
    fn handle_acquire_timeout(&mut self, cx: &mut Context<'_>) {
        let is_library_timeout =
            matches!(self.program.op(cx), Some(OpKind::Acquire { give_up_after: None, .. }));
        if is_library_timeout && !self.acquisition.is_queued() {
            self.acquisition.allow_one_more_attempt();
        } else {
            self.give_up(cx);
        }
    }

    /// Stops waiting for the lock, and ends the program.
    fn give_up(&mut self, cx: &mut Context<'_>) {
        self.acquisition.withdraw(cx, &mut self.program);
        self.exit(cx, ExitCause::GaveUp);
    }

    fn handle_doubt(&mut self, cx: &mut Context<'_>, signal: LossSignal) {
        let is_in_doubt = self.lease.note_doubt(cx);
        if is_in_doubt && cx.lease().deadline.on_doubt == OnDoubt::Loss {
            self.handle_loss(cx, signal);
        }
    }

    fn renew(&mut self, cx: &mut Context<'_>) {
        if self.renewal.is_past_cutoff(cx) {
            self.renewal.clear();
            return self.handle_loss(cx, LossSignal::Deadline);
        }
        self.renewal.renew(cx, self.renewal_payload(cx), &mut self.lease);
    }

    /// Returns the next request of the renewal loop, if it has one: a request for a lost lock, a
    /// keep-alive for a waiter, or a renewal of the lease.
    fn renewal_payload(&self, cx: &Context<'_>) -> Option<Payload> {
        if self.renewal.is_reacquiring() {
            return Some(Payload::Acquire {
                identity: cx.identity,
                connection: cx.connection,
                ttl: cx.lease().ttl,
                watch: cx.watches_lock(),
                waits: true,
                adopts: false,
                wall: cx.now.wall,
            });
        }
        if self.acquisition.is_queued() || self.renews_session_only(cx) {
            return Some(Payload::KeepWaiting { identity: cx.identity });
        }
        self.lease.renewal_payload(cx)
    }

    /// Returns whether the client is waiting for the lock in a session that it must keep alive.
    fn renews_session_only(&self, cx: &Context<'_>) -> bool {
        // After a loss, a renewal would keep the abandoned session alive instead.
        let is_new_session = !self.lease.is_believed() && self.lease.loss().is_none();
        cx.settings.opens_session && self.acquisition.is_waiting() && is_new_session
    }

    /// Handles a response that implies a lost lease, unless the client ignores such responses.
    fn handle_reported_loss(&mut self, cx: &mut Context<'_>, signal: LossSignal) {
        let is_hidden = signal == LossSignal::RenewalDenied
            && cx.lease().loss.on_denied_renewal == OnDeniedRenewal::Ignore;
        if cx.lease().heeds_responses() && !is_hidden {
            self.handle_loss(cx, signal);
        }
    }

    /// Records that the lease is lost, and reacts as the client's `on_loss` setting says.
    fn handle_loss(&mut self, cx: &mut Context<'_>, signal: LossSignal) {
        let is_new = self.lease.mark_lost(cx, signal);
        if !is_new || !matches!(self.program.phase(), Phase::Running | Phase::Idle) {
            return;
        }

        if self.should_reacquire(cx, signal) {
            let is_refused = signal == LossSignal::Disconnected;
            self.renewal.start_reacquiring(cx, &self.program, is_refused);
        }

        let loss = &cx.lease().loss;
        match loss.on_loss {
            OnLoss::Ignore => {}
            OnLoss::Stop if loss.stop_delay == Duration::ZERO => self.stop(cx, signal),
            OnLoss::Stop => {
                cx.set_timeout(slot::STOP, Thread::Any, loss.stop_delay);
                self.renewal.stop_at(cx, RenewsUntil::Exit);
            }
            // The lease belongs to an earlier round, so its loss must not cost the next one.
            OnLoss::Restart if self.program.is_between_rounds(cx) => {
                self.lease.end_belief(cx, BeliefEnd::Lost(signal));
                // The renewals of a queued client keep its place.
                if !self.acquisition.is_queued() {
                    self.renewal.stop_at(cx, RenewsUntil::Exit);
                }
            }
            OnLoss::Restart => {
                self.abandon_lease(cx, BeliefEnd::Lost(signal));
                // Canceling the release of a finished job would only send it again.
                let is_over = self.program.job().is_done() || self.program.round(cx).is_some();
                let is_wrapping_up = is_over && self.program.is_releasing(cx);
                if is_wrapping_up || self.program.must_finish_step(cx) {
                    self.program.restart_after_step();
                } else if signal != LossSignal::WriteRejected
                    && self.program.round(cx).is_none()
                    && let Some(write) = self.program.request().filter(|it| it.is_write_in_flight())
                {
                    // Only the answer can tell whether the job must be done again.
                    write.forgo_retries();
                    self.program.restart_after_step();
                } else {
                    self.cancel_step(cx);
                    self.program.restart(cx);
                }
            }
        }
    }

    /// Returns whether the library requests the lock in the background after this loss.
    fn should_reacquire(&self, cx: &Context<'_>, signal: LossSignal) -> bool {
        // The library does not see the responses from which the program itself infers a loss.
        let is_seen_by_library = !matches!(
            signal,
            LossSignal::WriteRejected | LossSignal::CheckFailed | LossSignal::ReleaseDenied
        );
        is_seen_by_library
            && cx.reacquires()
            && self.lease.is_believed()
            && !self.program.is_acquiring(cx)
    }

    /// Stops the program because the lease was lost.
    fn stop(&mut self, cx: &mut Context<'_>, signal: LossSignal) {
        self.abandon_lease(cx, BeliefEnd::Lost(signal));
        match self.program.phase() {
            Phase::Running if self.program.must_finish_step(cx) => self.program.stop_after_step(),
            Phase::Running | Phase::Idle => {
                self.cancel_step(cx);
                self.program.exit(cx, ExitCause::Loss);
            }
            Phase::Stopping | Phase::Ending(_) | Phase::Exited | Phase::Crashed => {}
        }
    }

    /// Ends the program early, without releasing the lock.
    fn exit(&mut self, cx: &mut Context<'_>, cause: ExitCause) {
        self.cancel_step(cx);
        self.abandon_lease(cx, BeliefEnd::Exited);
        self.program.exit(cx, cause);
    }

    fn cancel_step(&mut self, cx: &mut Context<'_>) {
        self.program.cancel_step(cx);
        self.is_release_blocked = false;
        self.acquisition.stop_waiting(cx);
    }

    fn abandon_lease(&mut self, cx: &mut Context<'_>, reason: BeliefEnd) {
        self.renewal.stop_at(cx, RenewsUntil::Exit);
        self.lease.end_belief(cx, reason);
    }

    fn crash(&mut self, cx: &mut Context<'_>) {
        self.acquisition.stop_waiting(cx);
        self.lease.end_belief(cx, BeliefEnd::Crashed);
        self.program.crash();
        self.forget_process();
    }

    /// Drops the state that does not outlive the process.
    fn forget_process(&mut self) {
        self.conditions.clear();
        self.acquisition.take_unanswered();
        self.is_release_blocked = false;
        self.polling = Polling::default();
        self.renewal.clear();
    }

    /// Comes back after a crash or a shutdown. Message counters continue, to keep names unique.
    fn recover(&mut self, cx: &mut Context<'_>) {
        self.restart_count = self.restart_count.saturating_add(1);
        self.program.recover(cx);
        if self.lease.recover(cx) {
            self.renewal.start(cx, &self.program);
        }
    }
}
