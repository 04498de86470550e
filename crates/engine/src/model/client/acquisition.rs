//! Acquiring the lock: waiting, queueing and backing off.
//!
//! A lock request that times out is *unanswered*: the service may have granted it anyway. Depending
//! on `unknown_acquire`, the client ignores that, *rolls back* the attempt (tells the service to
//! undo it), or *adopts* the lock with its next attempt.

use crate::model::client::context::{Context, MIN_INTERVAL, slot};
use crate::model::client::program::Program;
use crate::model::client::request::Request;
use crate::sim::kernel::{Label, Readings, Thread, When, scramble_seed, splitmix64};
use crate::sim::protocol::{CountedFrom, MessageName, Note, Payload, RequestKind, UnknownAcquire};
use crate::sim::time::Duration;

/// The state of the client's entry in the lock service's queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum QueueEntry {
    Waiting,
    /// The service has told the client to retry.
    Notified,
}

/// The progress of the current or last attempt to acquire the lock.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Acquisition {
    /// The time at which the acquire step sent its first request.
    started_at: Readings,
    /// Whether a blocking acquire is in progress.
    is_waiting: bool,
    /// Whether the last attempt was denied or timed out.
    was_denied: bool,
    /// Whether the acquire timeout or the attempt limit has been reached, so that a denial ends the
    /// wait.
    is_last_attempt: bool,
    /// The number of failed attempts since the blocking acquire started.
    failure_count: u16,
    queue_entry: Option<QueueEntry>,
    /// The holder's remaining TTL, if the service reported it. Replaces the next retry delay.
    retry_after: Option<Duration>,
    /// The last attempt that timed out and may have been granted, unless a later one succeeded.
    unanswered: Option<MessageName>,
    /// The last response that the client answered with a commit.
    pub(super) committed: Option<MessageName>,
}

impl Acquisition {
    pub(super) const fn is_waiting(&self) -> bool {
        self.is_waiting
    }

    pub(super) const fn is_queued(&self) -> bool {
        self.queue_entry.is_some()
    }

    /// Returns whether the last attempt was denied or timed out.
    pub(super) const fn was_denied(&self) -> bool {
        self.was_denied
    }

    pub(super) const fn is_last_attempt(&self) -> bool {
        self.is_last_attempt
    }

    pub(super) fn allow_one_more_attempt(&mut self) {
        self.is_last_attempt = true;
    }

    /// Starts a single attempt.
    pub(super) fn start(&mut self, cx: &Context<'_>) {
        self.started_at = cx.now;
    }

    /// Starts a blocking acquire. `timeout` overrides the client's acquire timeout.
    pub(super) fn start_waiting(&mut self, cx: &mut Context<'_>, timeout: Option<Duration>) {
        self.start(cx);
        self.is_waiting = true;
        self.is_last_attempt = false;
        self.failure_count = 0;
        cx.note(Note::WaitStarted);
        if let Some(timeout) = timeout.or(cx.lease().retry.acquire_timeout) {
            cx.set_timeout(slot::GIVE_UP, Thread::Worker, timeout);
        }
    }

    pub(super) fn stop_waiting(&mut self, cx: &mut Context<'_>) {
        // A single attempt is queued too, if its session was already waiting for the lock.
        self.dequeue();
        if self.is_waiting {
            self.is_waiting = false;
            cx.note(Note::WaitEnded);
            cx.cancel_timer(slot::GIVE_UP);
        }
    }

    /// Returns the send time to count the lease from, given the `request` that was granted.
    pub(super) fn requested_at(&self, cx: &Context<'_>, request: &Request) -> Readings {
        match cx.lease().deadline.counted_from {
            CountedFrom::FirstRequest => self.started_at,
            _ => request.sent_at,
        }
    }

    pub(super) fn record_success(&mut self) {
        self.was_denied = false;
        self.unanswered = None;
    }

    /// Remembers that the outcome of `request` is unknown.
    pub(super) fn record_timeout(&mut self, cx: &Context<'_>, request: &mut Request) {
        // With independent nodes, `record_failure` undoes every failed attempt.
        if cx.needs_client_quorum() {
            return;
        }

        let previous = self.unanswered.replace(request.name);
        // All attempts of one step have the same number `n`.
        let is_first_timeout_of_step = previous.is_none_or(|previous| previous.n != request.name.n);
        if self.adopts(cx) && is_first_timeout_of_step {
            // Only another attempt can adopt the lock that this one may have created.
            request.ensure_retry();
        }
    }

    /// Returns the attempt whose outcome is unknown, and forgets that attempt.
    pub(super) fn take_unanswered(&mut self) -> Option<MessageName> {
        self.unanswered.take()
    }

    /// Returns whether the next attempt takes over a lock that an unanswered attempt created.
    pub(super) fn adopts(&self, cx: &Context<'_>) -> bool {
        self.unanswered.is_some() && cx.lease().ownership.unknown_acquire == UnknownAcquire::Adopt
    }

    /// Returns whether the client takes over the lock record with this version as its own.
    pub(super) fn adopts_record(&self, cx: &Context<'_>, version: Option<Label>) -> bool {
        let Some(version) = version else { return false };
        let Some(unanswered) = self.unanswered else { return false };
        // A record's version is the label of the request that wrote it.
        self.adopts(cx) && MessageName::is_attempt_up_to(version, unanswered.label())
    }

    /// Undoes the unanswered attempts, if the client is configured to. The rollback may be lost, so
    /// the client repeats it whenever another `request` fails.
    pub(super) fn release_unanswered(&self, cx: &mut Context<'_>, request: &Request) {
        if let Some(attempt) = self.unanswered
            && cx.lease().ownership.unknown_acquire == UnknownAcquire::Release
        {
            roll_back(cx, MessageName { kind: RequestKind::Event, ..request.name }, attempt);
        }
    }

    /// Records a failed attempt. If the service has independent nodes, as in Redlock, tells them
    /// to undo the attempt, because some may have accepted it.
    pub(super) fn record_failure(&mut self, cx: &mut Context<'_>, request: &Request) {
        self.was_denied = true;
        self.failure_count = self.failure_count.saturating_add(1);
        // A limit of 0 means "no limit", and never equals the count.
        self.is_last_attempt |= self.failure_count == cx.lease().retry.acquire_attempts;

        if cx.needs_client_quorum() {
            roll_back(cx, MessageName { kind: RequestKind::Event, ..request.name }, request.name);
        }
        self.release_unanswered(cx, request);
    }

    pub(super) fn set_retry_after(&mut self, delay: Duration) {
        self.retry_after = Some(delay);
    }

    /// Sleeps until one retry interval, plus jitter, after `since`. `interval` overrides the
    /// client's `retry_every`, and a remaining TTL that the service reported overrides both.
    pub(super) fn back_off(
        &mut self,
        cx: &mut Context<'_>,
        program: &Program,
        since: Readings,
        interval: Option<Duration>,
    ) {
        let interval = interval.unwrap_or(cx.lease().retry.retry_every).max(MIN_INTERVAL);
        let delay = self.retry_after.take().unwrap_or_else(|| interval + jitter(cx, program));
        let due_at = since.monotonic + delay.max(MIN_INTERVAL);
        cx.sleep_until(When::Monotonic(due_at.max(cx.now.monotonic)));
    }

    pub(super) fn enqueue(&mut self) {
        self.queue_entry = Some(QueueEntry::Waiting);
    }

    pub(super) fn dequeue(&mut self) {
        self.queue_entry = None;
    }

    /// Handles a hint that the lock is free, and returns whether to retry immediately.
    pub(super) fn handle_lock_available(&mut self, is_backing_off: bool) -> bool {
        let should_retry =
            self.is_waiting && (is_backing_off || self.queue_entry == Some(QueueEntry::Waiting));
        if should_retry && self.is_queued() {
            self.queue_entry = Some(QueueEntry::Notified);
        }
        should_retry
    }

    /// Leaves the queue or abandons the outstanding request, without waiting for a response.
    pub(super) fn withdraw(&mut self, cx: &mut Context<'_>, program: &mut Program) {
        if self.is_queued() {
            let name = program.next_message_name(cx, RequestKind::Acquire);
            let payload = Payload::Withdraw { identity: cx.identity };
            cx.send(cx.wiring.service, Thread::Worker, name, payload);
        } else if let Some(request) = program.request() {
            // As after a timeout, the service may yet grant the request.
            self.record_timeout(cx, request);
            self.release_unanswered(cx, request);
        }
    }
}

/// Tells the lock service to undo `attempt`, in a message called `name`.
pub(super) fn roll_back(cx: &mut Context<'_>, name: MessageName, attempt: MessageName) {
    let payload = Payload::Rollback { attempt: attempt.label() };
    cx.send(cx.wiring.service, Thread::Worker, name, payload);
}

/// Returns a delay below the configured jitter, determined by the seed, client and attempt.
fn jitter(cx: &Context<'_>, program: &Program) -> Duration {
    let max = cx.lease().retry.retry_jitter;
    if max == Duration::ZERO {
        return max;
    }

    // `attempt_id` fits in the low 48 bits, so each client and attempt has its own key.
    let key = u64::from(cx.wiring.me.0) << 48 | program.attempt_id();
    let random = splitmix64(scramble_seed(cx.settings.seed) ^ key, 0);

    // Scale `max` by a fixed-point fraction in [0, 1), because the simulator uses no floats.
    const FRACTION_BITS: u32 = 32;
    let fraction = random >> (u64::BITS - FRACTION_BITS);
    let micros = (u128::from(max.micros()) * u128::from(fraction)) >> FRACTION_BITS;
    Duration::from_micros(micros as u64)
}
