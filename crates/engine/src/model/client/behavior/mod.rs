//! What a client does, given its settings, its program and its lock service.
//!
//! A setting rarely acts alone: a safety margin means nothing to a client that never looks at its
//! deadline. Code that reasons about a client asks its [`Behavior`] instead of combining settings
//! itself. The questions that need no program are methods of [`LeaseSettings`], which the client's
//! own state machine asks too.

mod background;

pub use background::Background;

use crate::model::client::{Else, Op, OpKind, reachable, scheduled_round};
use crate::sim::protocol::{
    AfterRestart, AutoRelease, ClockKind, CountedFrom, DoubtCountedFrom, InFlight, LeaseOverrides,
    LeaseSettings, LocalCheck, LossDetection, OnDoubt, OnLoss, UnknownAcquire,
};
use crate::sim::time::Duration;

/// The properties of a lock service that change what its clients do. A Raft group has none.
#[derive(Clone, Copy, Debug, Default)]
pub struct Surroundings {
    /// Whether each request goes to several nodes, of which a majority decides.
    pub(crate) needs_quorum: bool,
    /// Whether the lock is only a record, which clients read and overwrite.
    pub(crate) clients_decide_expiry: bool,
    /// Whether the lock belongs to a session or a connection.
    pub(crate) is_owned_by_session: bool,
    /// Whether the service tells a holder that its grant has ended only if it has.
    pub(crate) reports_only_real_losses: bool,
    /// Whether a release marks the work as done.
    pub(crate) release_completes_job: bool,
    /// Whether a restarted client presents its old owner ID.
    pub(crate) keeps_identity: bool,
}

/// The answers to questions about one client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Behavior {
    /// Whether the program requests the lock.
    pub acquires: bool,
    /// Whether the program has more than one step that requests the lock.
    pub acquires_twice: bool,
    /// Whether a step, or the library by itself, ever releases the lock.
    pub releases: bool,
    /// Whether the client releases the lock at a clean shutdown.
    pub releases_at_shutdown: bool,
    /// Whether the client ever sends a request again after it fails.
    pub retries: bool,
    /// Whether the program has a local check, whatever that check reads.
    pub checks_locally: bool,
    /// Whether the program has a local check that reads the clock.
    pub checks_clock: bool,
    /// Whether anything that the client does depends on its deadline.
    pub consults_deadline: bool,
    /// Whether the deadline is what makes a silent lock service count as a loss.
    pub notices_deadline: bool,
    /// Whether the client stops or starts over when it detects a loss, and can detect one.
    pub stops_on_loss: bool,
    /// Whether a lost lease or a failed check can start the program over, or end its round.
    pub restarts: bool,
    /// Whether the client has `on_loss: restart`, and that can do more than end a scheduled round.
    pub(crate) may_start_over: bool,
    /// Whether the client also abandons the step in progress at that moment.
    pub cancels_work: bool,
    /// Whether the client stops working before its lease expires, by a clock that cannot jump. A
    /// pause or a slow request can still make a write late.
    pub stops_before_expiry: bool,
    /// The index of the program's last write.
    pub(crate) last_write: Option<u16>,
    /// For a leader, the index of the step at which it campaigns. A *leader* is a client that means
    /// to keep the lock after its last step.
    pub(crate) campaign: Option<u16>,
    /// The things that the library does without a step that asks for them.
    pub background: Background,
}

impl Behavior {
    pub(crate) fn new(lease: &LeaseSettings, program: &[Op], service: Surroundings) -> Self {
        let LeaseSettings { retry, deadline, loss, ownership, .. } = lease;
        let count =
            |is_match: fn(&OpKind) -> bool| program.iter().filter(|op| is_match(&op.kind)).count();
        let acquire_count = count(OpKind::is_acquire);
        let acquires_twice = acquire_count > 1;
        let releases =
            ownership.auto_release == AutoRelease::OnStop || count(|op| *op == OpKind::Release) > 0;

        let checks_locally = count(|op| matches!(op, OpKind::CheckLocal { .. })) > 0;
        let checks_clock = checks_locally && deadline.local_check.reads_clock();
        let consults_deadline = lease.has_deadline_timer()
            || checks_clock
            // A restart restores only an unexpired lease.
            || loss.after_restart == AfterRestart::Believe
            // A majority counts only if it answers in time.
            || service.needs_quorum
            // After its deadline, a holder must not simply overwrite the lock record.
            || (service.clients_decide_expiry && lease.renew_every.is_some())
            // A holder whose next lock request times out must know whether it has the lock.
            || acquires_twice;
        let notices_deadline =
            lease.has_deadline_timer() && lease.has_deadline() && !lease.gives_up_before_deadline();

        let stops_on_loss = lease.detects_loss() && loss.on_loss != OnLoss::Ignore;
        let restarts_at_check = (0..program.len()).any(|step| lease.restarts_at(program, step));
        let restarts = restarts_at_check
            || (acquire_count > 0 && stops_on_loss && loss.on_loss == OnLoss::Restart);
        let delay = if loss.on_loss == OnLoss::Stop { loss.stop_delay } else { Duration::ZERO };
        let stops_before_expiry = stops_on_loss
            && lease.has_deadline_timer()
            && deadline.deadline_clock == ClockKind::Monotonic
            && lease.margin() > delay + deadline.poll_interval;

        let reachable = reachable(program);
        let last = |is_match: fn(&OpKind) -> bool| {
            reachable.iter().rposition(|op| is_match(&op.kind)).map(|index| index as u16)
        };
        let last_write = last(|op| matches!(op, OpKind::Write(_)));
        let last_acquire = last(OpKind::is_acquire);
        // A job that ends with its write may leave the lease to expire instead of releasing it.
        let lets_lease_expire = loss.on_loss != OnLoss::Restart
            && lease.renew_every.is_none()
            && lease.ttl.duration().is_some()
            && last_write == last(|_| true);
        let is_unscheduled = |index| scheduled_round(program, index).is_none();
        let is_leader = count(|op| *op == OpKind::Exit) == 0
            && last_acquire > last(|op| *op == OpKind::Release)
            && last_acquire.is_some_and(|index| is_unscheduled(index.into()))
            && !lets_lease_expire;
        let has_unscheduled_lease = (0..program.len()).any(|index| {
            (program[index].kind.is_acquire() || lease.restarts_at(program, index))
                && is_unscheduled(index)
        });

        Self {
            acquires: acquire_count > 0,
            acquires_twice,
            releases,
            // A worker does not acknowledge a job that it abandons.
            releases_at_shutdown: releases && !service.release_completes_job,
            retries: retry.retries > 0
                || (retry.connect_attempts > 1 && !service.needs_quorum)
                || ownership.unknown_acquire == UnknownAcquire::Adopt,
            checks_locally,
            checks_clock,
            consults_deadline,
            notices_deadline,
            stops_on_loss,
            restarts,
            may_start_over: loss.on_loss == OnLoss::Restart && has_unscheduled_lease,
            cancels_work: stops_on_loss && loss.in_flight == InFlight::Cancel,
            stops_before_expiry,
            last_write,
            campaign: last_acquire.filter(|_| is_leader),
            background: Background::new(lease, service, restarts_at_check),
        }
    }
}

// Each level of `loss_detection` includes the ones below it: never, reply, deadline, event.
impl LeaseSettings {
    /// Returns whether `program[step]` is a check that starts the program over, or ends its round,
    /// if it fails. Before the first lock request, it would only fail again, forever.
    pub fn restarts_at(&self, program: &[Op], step: usize) -> bool {
        let (OpKind::CheckLocal { on_failure } | OpKind::CheckService { on_failure }) =
            program[step].kind
        else {
            return false;
        };
        let goes_on = match self.loss.on_loss {
            OnLoss::Restart => true,
            // The check is the program's own, so it ends the round although the library does nothing.
            OnLoss::Ignore => scheduled_round(program, step).is_some(),
            OnLoss::Stop => false,
        };
        on_failure == Else::Exit && goes_on && program[..step].iter().any(|op| op.kind.is_acquire())
    }

    /// Returns whether a denial or a rejection can tell the client that it has lost its lease.
    pub fn heeds_responses(&self) -> bool {
        self.loss.loss_detection >= LossDetection::Reply
    }

    /// Returns whether the client sets a timer that detects a loss when its deadline passes.
    pub fn has_deadline_timer(&self) -> bool {
        self.loss.loss_detection >= LossDetection::Deadline
    }

    /// Returns whether the client subscribes to loss events.
    pub(crate) fn watches_lock(&self) -> bool {
        self.loss.loss_detection == LossDetection::Event
    }

    /// Returns whether the client treats a silent lock service as a loss.
    pub(crate) fn detects_silence(&self) -> bool {
        self.deadline.on_doubt == OnDoubt::Loss && self.deadline.doubt_timeout.is_some()
    }

    /// Returns whether the client has any way to detect a loss.
    pub fn detects_loss(&self) -> bool {
        self.heeds_responses() || self.detects_silence()
    }

    /// Returns whether the client derives a deadline from its TTL. A `grace_period` of `never`,
    /// which is stored as `None`, turns that off.
    pub(crate) const fn ttl_sets_deadline(&self) -> bool {
        self.ttl.duration().is_some() && self.deadline.grace_period.is_some()
    }

    /// Returns whether the client has a time after which it considers its lease expired.
    pub(crate) fn has_deadline(&self) -> bool {
        let counts_from_renewal =
            self.deadline.counted_from == CountedFrom::Renewal && self.ttl.duration().is_some();
        self.ttl_sets_deadline() || self.deadline.renew_deadline.is_some() || counts_from_renewal
    }

    /// Returns whether the client always treats silence as a loss before its deadline passes.
    pub(crate) fn gives_up_before_deadline(&self) -> bool {
        let deadline = &self.deadline;
        let Some(silence) = self.longest_silence() else { return false };
        deadline.on_doubt == OnDoubt::Loss
            && self.validity().is_none_or(|end| silence < end)
            && deadline.renew_deadline.is_none_or(|end| silence < end)
    }

    /// Returns whether the client always treats silence as a loss before its TTL has passed.
    pub fn gives_up_before_expiry(&self) -> bool {
        self.deadline.on_doubt == OnDoubt::Loss
            && self.longest_silence().is_some_and(|silence| Some(silence) < self.ttl.duration())
    }

    /// Returns the time from the last response until the lease is in doubt, if it ever is.
    fn longest_silence(&self) -> Option<Duration> {
        let timeout = self.deadline.doubt_timeout?;
        match self.deadline.doubt_counted_from {
            DoubtCountedFrom::Response => Some(timeout),
            DoubtCountedFrom::Request => Some(self.renew_every? + timeout),
        }
    }

    /// Returns the time from a renewal that gets no response until the lease is in doubt.
    pub(crate) fn silence_after_renewal(&self) -> Option<Duration> {
        let silence = self.longest_silence()?;
        Some(match self.renew_every {
            Some(interval) if interval < silence => silence.saturating_sub(interval),
            _ => silence,
        })
    }

    /// Returns the time for which the client trusts a lease with its own TTL.
    fn validity(&self) -> Option<Duration> {
        self.validity_of(self.ttl.duration()?)
    }

    /// Returns the time for which the client trusts a lease of `ttl`, or `None` if the TTL sets no
    /// deadline.
    pub(super) fn validity_of(&self, ttl: Duration) -> Option<Duration> {
        Some(ttl.saturating_sub(self.deadline.safety_margin) + self.deadline.grace_period?)
    }

    /// Returns the time by which the deadline timer precedes the end of the TTL.
    fn margin(&self) -> Duration {
        let Some(ttl) = self.ttl.duration() else { return Duration::ZERO };
        let renew_deadline = self.deadline.renew_deadline;
        let fires_after = if self.deadline.counted_from == CountedFrom::Renewal {
            self.renew_every.map(|interval| interval + renew_deadline.unwrap_or(ttl))
        } else {
            self.validity().into_iter().chain(renew_deadline).min()
        };
        ttl.saturating_sub(fires_after.unwrap_or(ttl))
    }

    /// Returns whether a holder acquires the lock again without asking the lock service.
    pub(crate) fn counts_holds(&self) -> bool {
        self.deadline.local_check == LocalCheck::HoldCount
    }
}

impl LeaseOverrides {
    /// Makes a client whose settings are `current` detect a loss at least by `level`, and keeps its
    /// other overrides from changing that.
    pub fn detect_at_least(&mut self, current: &LeaseSettings, level: LossDetection) {
        self.loss_detection = Some(current.loss.loss_detection.max(level));
    }

    /// Makes a client detect a loss by `level`, unless it has its own way.
    pub fn detect_by_default(&mut self, level: LossDetection) {
        self.loss_detection.get_or_insert(level);
    }

    /// Removes what [`Self::detect_by_default`] has added.
    pub fn forget_detection(&mut self, level: LossDetection) {
        self.loss_detection.take_if(|own| *own == level);
    }

    /// Keeps a client's way of detecting a loss, which an explicit deadline would change.
    pub fn keep_detection(&mut self, current: &LeaseSettings) {
        self.detect_at_least(current, LossDetection::Never);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::run::compile;
    use crate::scenario::Document;

    fn behavior(lease: Value) -> Behavior {
        let client = json!({ "name": "A", "lease": lease, "steps": [{ "acquire": {} }] });
        let document = Document::from_value(json!({ "leaseline": 1, "clients": [client] }));
        compile(&document.unwrap().scenario).unwrap().plan.clients[0].behavior
    }

    #[test]
    fn a_margin_stops_only_a_client_that_acts_on_it_in_time() {
        let stops = |lease| behavior(lease).stops_before_expiry;
        assert!(stops(json!({ "safety_margin": "2s" })));
        assert!(stops(json!({ "renew_deadline": "7s" })));
        assert!(!stops(json!({ "safety_margin": "2s", "on_loss": "ignore" })));
        assert!(!stops(json!({ "safety_margin": "2s", "loss_detection": "reply" })));
        assert!(!stops(json!({ "safety_margin": "2s", "grace_period": "5s" })));
        assert!(!stops(json!({ "safety_margin": "2s", "stop_delay": "3s" })));
        assert!(!stops(json!({ "safety_margin": "2s", "deadline_clock": "wall" })));
    }

    #[test]
    fn a_client_that_never_detects_a_loss_cancels_nothing() {
        assert!(behavior(json!({ "in_flight": "cancel" })).cancels_work);
        assert!(
            !behavior(json!({ "in_flight": "cancel", "loss_detection": "never" })).cancels_work
        );
    }
}
