//! The lease as the client sees it, which may differ from the lock service's view.
//!
//! Some services (Kubernetes, DynamoDB) only store a lock record and leave expiry to their clients.
//! A client takes such a lock over once it has seen the same record for a full TTL.
//!
//! Three states are easy to confuse. The lease is *believed* from its grant until the program
//! releases it, stops or crashes. It is *active* while it is believed and no loss has been
//! detected. It is *held* while it is believed and its deadline has not passed. A client that
//! ignores a loss, or never checks its deadline, keeps believing in a lease that it has lost.

use std::mem;

use crate::model::client::context::{Context, slot};
use crate::model::client::request::Request;
use crate::sim::id::{FencingToken, GrantId};
use crate::sim::kernel::{Label, Readings, Thread};
use crate::sim::protocol::{
    AfterRestart, BeliefEnd, CountedFrom, DoubtCountedFrom, LocalCheck, LockRecord, LossSignal,
    MessageName, Note, Payload, RecordWrite, ReleaseChecks, RenewalMode, Serial, TakeoverTtl, Ttl,
};
use crate::sim::time::LocalTime;

/// The grant and token that the program's reads and writes carry. Empty before the first grant.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Credentials {
    pub(super) grant: Option<GrantId>,
    pub(super) token: Option<FencingToken>,
}

/// The latest grant. It is kept after the client stops believing that it holds the lock, because
/// later requests still carry the grant's id and token.
#[derive(Clone, Copy, Debug)]
struct GrantState {
    grant: GrantId,
    token: Option<FencingToken>,
    /// These can belong to an earlier grant; see [`Lease::adopt_from_renewal`].
    credentials: Credentials,
    /// The end of the lease on the client's deadline clock, or `None` if there is no deadline.
    deadline: Option<LocalTime>,
    /// The deadline that the TTL alone sets, for [`LocalCheck::Ttl`].
    ttl_deadline: Option<LocalTime>,
    /// The time at which the last successful request was sent.
    requested_at: Readings,
    /// Whether the client believes that it holds the lock.
    is_believed: bool,
    /// Whether the service has confirmed the release.
    is_released: bool,
    /// The signal from which the client learned that it lost the lease.
    loss: Option<LossSignal>,
    /// The outstanding request of the release that the client sends at its deadline.
    auto_release: Option<MessageName>,
    /// The monotonic time from which [`LocalCheck::Flag`] shows the loss.
    flag_cleared_at: Option<LocalTime>,
    /// The number of holds beyond the first, for [`LocalCheck::HoldCount`].
    nested_holds: u16,
    /// The version of the lock that the last confirmed request wrote.
    version: Serial,
}

/// The last version of the lock record that the client saw.
#[derive(Clone, Copy, Debug)]
struct ObservedRecord {
    version: Option<Label>,
    /// The time at which this version was first seen.
    since: Readings,
    /// Whether this version names the client as the holder.
    is_own: bool,
}

/// Everything the client knows about the lease.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Lease {
    latest: Option<GrantState>,
    observed: Option<ObservedRecord>,
    /// The TTL that the service chose, if it differs from the requested one.
    negotiated_ttl: Option<Ttl>,
    /// With [`CountedFrom::Renewal`], the deadline of the renewal in progress.
    renewal_deadline: Option<LocalTime>,
    /// Whether a renewal has been sent since the last success.
    is_renewing: bool,
    /// Whether the lease was restored after a crash and no acquire step has used it yet.
    is_restored: bool,
}

impl Lease {
    pub(super) fn grant(&self) -> Option<GrantId> {
        self.latest.map(|latest| latest.grant)
    }

    /// Returns the grant that the client believes it holds.
    pub(super) fn believed_grant(&self) -> Option<GrantId> {
        self.latest.filter(|latest| latest.is_believed).map(|latest| latest.grant)
    }

    /// Returns the grant and token that the program's reads and writes carry.
    pub(super) fn credentials(&self) -> Credentials {
        self.latest.map(|latest| latest.credentials).unwrap_or_default()
    }

    pub(super) fn loss(&self) -> Option<LossSignal> {
        self.latest?.loss
    }

    /// Returns whether there is a grant whose deadline has not passed.
    pub(super) fn is_unexpired(&self, cx: &Context<'_>) -> bool {
        self.latest.is_some_and(|latest| cx.is_before(latest.deadline))
    }

    /// Returns whether the client believes that it holds a lease whose deadline has not passed.
    pub(super) fn is_held(&self, cx: &Context<'_>) -> bool {
        self.is_unexpired(cx) && self.is_believed()
    }

    pub(super) fn is_believed(&self) -> bool {
        self.latest.is_some_and(|latest| latest.is_believed)
    }

    /// Returns the result of a local check.
    pub(super) fn passes_local_check(&self, cx: &Context<'_>) -> bool {
        self.latest.is_some_and(|latest| match cx.lease().deadline.local_check {
            LocalCheck::Deadline => cx.is_before(latest.deadline),
            LocalCheck::Ttl => cx.is_before(latest.ttl_deadline),
            LocalCheck::Flag => {
                latest.is_believed && latest.flag_cleared_at.is_none_or(|at| cx.now.monotonic < at)
            }
            LocalCheck::HoldCount => latest.is_believed,
        })
    }

    /// Adds a hold without asking the service, if the client counts holds and already has one.
    /// Returns whether it did.
    pub(super) fn reenter(&mut self, cx: &mut Context<'_>) -> bool {
        let counts_holds = cx.lease().counts_holds();
        let Some(latest) = &mut self.latest else { return false };
        if !counts_holds || !latest.is_believed {
            return false;
        }

        latest.nested_holds = latest.nested_holds.saturating_add(1);
        // The trace shows the same notes as when the service grants the lock again.
        cx.note(Note::BeliefEnded { grant: latest.grant, reason: BeliefEnd::Replaced });
        cx.note(Note::BeliefStarted { grant: latest.grant, token: latest.token });
        true
    }

    /// Removes a hold that [`Self::reenter`] added. Returns `false` if there is none.
    pub(super) fn release_nested_hold(&mut self) -> bool {
        match &mut self.latest {
            Some(latest) if latest.nested_holds > 0 => {
                latest.nested_holds -= 1;
                true
            }
            _ => false,
        }
    }

    pub(super) fn set_ttl(&mut self, ttl: Ttl) {
        self.negotiated_ttl = Some(ttl);
    }

    /// Adopts a grant that was requested at `sent_at`.
    pub(super) fn adopt(
        &mut self,
        cx: &mut Context<'_>,
        sent_at: Readings,
        grant: GrantId,
        token: Option<FencingToken>,
    ) {
        self.end_belief(cx, BeliefEnd::Replaced);
        if self.loss().is_some() {
            // The program has the lock again, so the earlier loss no longer stops it.
            cx.cancel_timer(slot::STOP);
        }

        let deadline = deadline(cx, self.negotiated_ttl, sent_at);
        self.latest = Some(GrantState {
            grant,
            token,
            credentials: Credentials { grant: Some(grant), token },
            deadline,
            ttl_deadline: ttl_deadline(cx, self.negotiated_ttl, sent_at),
            requested_at: sent_at,
            is_believed: true,
            is_released: false,
            loss: None,
            auto_release: None,
            flag_cleared_at: None,
            nested_holds: 0,
            version: Serial::FIRST,
        });
        cx.note(Note::BeliefStarted { grant, token });
        self.reset_timers(cx, deadline);
    }

    /// Adopts a grant that a renewal obtained. The program keeps its earlier token, unless it
    /// renews by acquiring the lock again. A library that retakes a lock record or reacquires a
    /// lost lock in the background does not hand the new token to work in progress.
    pub(super) fn adopt_from_renewal(
        &mut self,
        cx: &mut Context<'_>,
        sent_at: Readings,
        grant: GrantId,
        token: Option<FencingToken>,
    ) {
        let acquires_again =
            cx.lease().renewal.renewal_mode == RenewalMode::Reacquire && !self.uses_record();
        let reacquired_in_background = self.loss().is_some() && cx.reacquires();
        let keeps_credentials = !acquires_again || reacquired_in_background;
        let previous = self.latest;

        self.adopt(cx, sent_at, grant, token);
        if keeps_credentials && let Some(previous) = previous {
            self.restore_credentials(previous.credentials);
        }
    }

    /// Lets the program go on with the grant and token that it had before the latest grant.
    pub(super) fn restore_credentials(&mut self, credentials: Credentials) {
        if let Some(latest) = &mut self.latest {
            latest.credentials = credentials;
        }
    }

    /// Extends the deadline after a renewal that was requested at `sent_at`.
    pub(super) fn extend(&mut self, cx: &mut Context<'_>, sent_at: Readings) {
        let Some(latest) = &mut self.latest else { return };
        let deadline = deadline(cx, self.negotiated_ttl, sent_at);
        latest.deadline = deadline;
        latest.requested_at = sent_at;
        latest.version = latest.version.next();
        latest.ttl_deadline = ttl_deadline(cx, self.negotiated_ttl, sent_at);
        cx.note(Note::RenewalConfirmed { grant: latest.grant });
        if latest.is_believed {
            self.reset_timers(cx, deadline);
        }
    }

    /// Restarts the timers that a grant or a successful renewal pushes back.
    fn reset_timers(&mut self, cx: &mut Context<'_>, deadline: Option<LocalTime>) {
        self.renewal_deadline = None;
        self.is_renewing = false;
        if let Some(timeout) = cx.lease().deadline.doubt_timeout {
            match cx.lease().deadline.doubt_counted_from {
                DoubtCountedFrom::Response => cx.set_timeout(slot::DOUBT, Thread::Any, timeout),
                DoubtCountedFrom::Request => cx.cancel_timer(slot::DOUBT),
            }
        }
        match cx.lease().deadline.counted_from {
            // `start_renewal` sets the timer when the next renewal begins.
            CountedFrom::Renewal => cx.cancel_timer(slot::DEADLINE),
            _ => set_deadline_timer(cx, deadline),
        }
    }

    /// Marks the start of a renewal. The first attempt since the last success starts the timers
    /// that count from there.
    pub(super) fn start_renewal(&mut self, cx: &mut Context<'_>) {
        let settings = &cx.lease().deadline;
        if !mem::replace(&mut self.is_renewing, true)
            && settings.doubt_counted_from == DoubtCountedFrom::Request
            && let Some(timeout) = settings.doubt_timeout
        {
            cx.set_timeout(slot::DOUBT, Thread::Any, timeout);
        }
        if self.renewal_deadline.is_none() && settings.counted_from == CountedFrom::Renewal {
            let duration = settings.renew_deadline.or(cx.lease().ttl.duration());
            self.renewal_deadline =
                duration.map(|duration| settings.deadline_clock.read(cx.now) + duration);
            set_deadline_timer(cx, self.renewal_deadline);
        }
    }

    /// Returns whether the renewal in progress has missed its deadline, and the timer has yet to
    /// fire. After a pause, the timer and a response can both be waiting.
    pub(super) fn is_renewal_overdue(&self, cx: &Context<'_>) -> bool {
        !cx.is_before(self.renewal_deadline) && cx.lease().has_deadline_timer() && self.is_active()
    }

    /// Returns whether the client believes that it holds the lock and has detected no loss.
    pub(super) fn is_active(&self) -> bool {
        self.latest.is_some_and(|latest| latest.is_believed && latest.loss.is_none())
    }

    /// Returns the outstanding request of an automatic release.
    pub(super) fn auto_release(&self) -> Option<MessageName> {
        self.latest?.auto_release.filter(|_| self.is_active())
    }

    pub(super) fn set_auto_release(&mut self, request: MessageName) {
        if let Some(latest) = &mut self.latest {
            latest.auto_release = Some(request);
        }
    }

    /// Records that the lease is in doubt. Returns `false` if the client has no active lease.
    pub(super) fn note_doubt(&self, cx: &mut Context<'_>) -> bool {
        let Some(GrantState { grant, is_believed: true, loss: None, .. }) = self.latest else {
            return false;
        };
        cx.note(Note::InDoubt { grant });
        true
    }

    /// Records a loss. Returns `false` if there is no grant or it was already released or lost.
    pub(super) fn mark_lost(&mut self, cx: &mut Context<'_>, signal: LossSignal) -> bool {
        let Some(latest @ GrantState { is_released: false, loss: None, .. }) = &mut self.latest
        else {
            return false;
        };
        latest.loss = Some(signal);
        latest.flag_cleared_at = Some(cx.now.monotonic + cx.lease().loss.stop_delay);
        cx.note(Note::LossDetected { grant: latest.grant, signal });
        true
    }

    pub(super) fn mark_released(&mut self) {
        if let Some(latest) = &mut self.latest {
            latest.is_released = true;
        }
        if let Some(observed) = &mut self.observed {
            observed.is_own = false;
        }
    }

    pub(super) fn end_belief(&mut self, cx: &mut Context<'_>, reason: BeliefEnd) {
        if let Some(latest) = self.latest.as_mut().filter(|latest| latest.is_believed) {
            latest.is_believed = false;
            latest.nested_holds = 0;
            cx.note(Note::BeliefEnded { grant: latest.grant, reason });
            cx.cancel_timer(slot::DEADLINE);
        }
    }

    /// Forgets everything after a crash, except a persisted, unexpired lease. Returns whether a
    /// lease was restored.
    pub(super) fn recover(&mut self, cx: &mut Context<'_>) -> bool {
        let is_persisted = cx.lease().loss.after_restart == AfterRestart::Believe;
        self.latest = self.latest.filter(|latest| {
            let is_unexpired = latest.deadline.is_some() && cx.is_before(latest.deadline);
            is_persisted && is_unexpired && !latest.is_released && latest.loss.is_none()
        });
        self.observed = None;
        self.negotiated_ttl = None;
        self.is_renewing = false;

        if let Some(latest) = &mut self.latest {
            latest.is_believed = true;
            latest.auto_release = None;
            cx.note(Note::BeliefStarted { grant: latest.grant, token: latest.token });
            set_deadline_timer(cx, latest.deadline);
        }
        self.is_restored = self.latest.is_some();
        self.is_restored
    }

    /// Returns whether a restored lease makes an acquire step unnecessary. Only the first call
    /// after a restart can return `true`.
    pub(super) fn take_restored(&mut self) -> bool {
        mem::take(&mut self.is_restored) && self.is_believed()
    }

    /// Returns the request that renews the lease, or `None` if it cannot be renewed.
    pub(super) fn renewal_payload(&self, cx: &Context<'_>) -> Option<Payload> {
        let grant = self.grant()?;
        if !self.uses_record() {
            return Some(Payload::Renew {
                identity: cx.identity,
                grant,
                version: self.presented_version(cx),
                renewal_mode: cx.lease().renewal.renewal_mode,
                ttl: cx.lease().ttl,
                watch: cx.watches_lock(),
                wall: cx.now.wall,
            });
        }

        // A write against the version of a successor's record would succeed, and steal its lease.
        if !self.last_saw_itself() {
            return record_read_payload(cx);
        }
        let write = self.record_write_payload(cx, Some(grant));
        if self.is_unexpired(cx) {
            return Some(write);
        }
        // Another client may have taken over by now. A client that recognizes its own record
        // reads it first. Any other keeps writing until the TTL ends, even if its deadline was
        // earlier than that.
        record_read_payload(cx).or_else(|| self.is_within_ttl(cx).then_some(write))
    }

    /// Returns whether less than one TTL has passed since the last successful request was sent.
    fn is_within_ttl(&self, cx: &Context<'_>) -> bool {
        let ttl = cx.lease().ttl.duration();
        let clock = cx.lease().deadline.deadline_clock;
        self.latest.is_some_and(|latest| {
            cx.is_before(ttl.map(|ttl| clock.read(latest.requested_at) + ttl))
        })
    }

    /// Returns whether the service has responded with a lock record, leaving expiry to its clients.
    pub(super) const fn uses_record(&self) -> bool {
        self.observed.is_some()
    }

    /// Returns whether the last record that the client read or wrote names it as the holder.
    fn last_saw_itself(&self) -> bool {
        self.observed.is_some_and(|observed| observed.is_own)
    }

    /// Remembers the record that `request` read, and returns whether the client may overwrite it.
    pub(super) fn observe(
        &mut self,
        cx: &Context<'_>,
        request: &Request,
        record: LockRecord,
    ) -> bool {
        let unchanged = self.observed.filter(|observed| observed.version == record.version);
        let since = unchanged.map_or(cx.now, |observed| observed.since);
        let is_own = record.identity == Some(cx.identity);
        self.observed = Some(ObservedRecord { version: record.version, since, is_own });

        let ttl = match cx.lease().ownership.takeover_ttl {
            TakeoverTtl::Own => cx.lease().ttl,
            TakeoverTtl::Record => record.ttl,
        };
        let clock = cx.lease().deadline.deadline_clock;
        // The response proves only that the record was unchanged when the request was sent.
        let unchanged_until = clock.read(request.sent_at);
        let is_expired =
            ttl.duration().is_some_and(|ttl| clock.read(since) + ttl <= unchanged_until);

        let is_free = record.identity.is_none();
        let recognizes_itself = is_own && cx.lease().renewal.renewal_mode == RenewalMode::Owner;
        is_free || is_expired || recognizes_itself
    }

    /// Remembers the version of the record that `request` wrote.
    pub(super) fn observe_write(&mut self, cx: &Context<'_>, request: &Request) {
        if let Some(observed) = &mut self.observed {
            // The service uses the label of a write as the record's new version.
            let version = Some(request.name.label());
            *observed = ObservedRecord { version, since: cx.now, is_own: true };
        }
    }

    /// Returns a compare-and-swap against the last observed version. `renews` is the grant to
    /// renew, or `None` to acquire the lock.
    pub(super) fn record_write_payload(
        &self,
        cx: &Context<'_>,
        renews: Option<GrantId>,
    ) -> Payload {
        Payload::WriteRecord(RecordWrite {
            identity: cx.identity,
            replaces: self.observed.and_then(|observed| observed.version),
            renews,
            is_expired: !self.is_unexpired(cx),
            ttl: cx.lease().ttl,
        })
    }

    /// Returns the first request of a release, or `None` if there is no grant.
    pub(super) fn release_payload(&self, cx: &Context<'_>) -> Option<Payload> {
        let grant = self.grant()?;
        let checks = cx.lease().ownership.release_checks;
        if checks == ReleaseChecks::Cached && self.uses_record() {
            return Some(read_payload(cx));
        }
        Some(match self.release_version(cx) {
            Some(version) => Payload::ReleaseRecord { grant, version },
            None => self.direct_release(cx, grant, checks),
        })
    }

    /// Returns a release that the service decides without the client reading anything first.
    pub(super) fn direct_release(
        &self,
        cx: &Context<'_>,
        grant: GrantId,
        checks: ReleaseChecks,
    ) -> Payload {
        let version = self.presented_version(cx);
        Payload::Release { identity: cx.identity, grant, version, checks, wall: cx.now.wall }
    }

    /// Returns the version that the client expects the lock to have, if its requests depend on one.
    /// A client that recognizes its lock by the owner has no use for versions.
    fn presented_version(&self, cx: &Context<'_>) -> Serial {
        let is_used = cx.settings.tracks_version
            && cx.lease().ownership.release_checks == ReleaseChecks::Grant;
        self.latest.filter(|_| is_used).map_or(Serial::NONE, |latest| latest.version)
    }

    /// Returns whether a release fails if a renewal has changed the lock without the client knowing.
    pub(super) fn release_compares_version(&self, cx: &Context<'_>) -> bool {
        self.release_version(cx).is_some() || self.presented_version(cx) != Serial::NONE
    }

    /// Returns the version that a release must find. A lock record does not name its grant, so a
    /// client can recognize its own grant only by the version that it last saw.
    fn release_version(&self, cx: &Context<'_>) -> Option<Label> {
        let checks_grant = cx.lease().ownership.release_checks == ReleaseChecks::Grant;
        self.observed?.version.filter(|_| checks_grant)
    }

    /// Returns whether `grant` is the latest grant and the client has given it up as lost.
    pub(super) fn has_lost(&self, grant: GrantId) -> bool {
        self.grant() == Some(grant) && self.loss().is_some()
    }

    /// Returns the second request of a release with [`ReleaseChecks::Cached`], after the first one
    /// read `record`. Returns `None` if there is nothing to release.
    pub(super) fn record_release_payload(
        &self,
        record: LockRecord,
        wall: LocalTime,
    ) -> Option<Payload> {
        if !self.last_saw_itself() {
            return None;
        }
        // The release names whoever holds the lock now, which may no longer be this client.
        let identity = record.identity?;
        let grant = self.grant()?;
        Some(Payload::Release {
            identity,
            grant,
            version: Serial::NONE,
            checks: ReleaseChecks::Cached,
            wall,
        })
    }
}

/// Returns a request to read the lock record, if the client renews with [`RenewalMode::Owner`].
pub(super) fn record_read_payload(cx: &Context<'_>) -> Option<Payload> {
    (cx.lease().renewal.renewal_mode == RenewalMode::Owner).then(|| read_payload(cx))
}

/// Returns a request to read the lock record. A service that only stores a record responds to
/// `Acquire` with that record.
fn read_payload(cx: &Context<'_>) -> Payload {
    Payload::Acquire {
        identity: cx.identity,
        connection: cx.connection,
        ttl: cx.lease().ttl,
        watch: false,
        waits: false,
        adopts: false,
        wall: cx.now.wall,
    }
}

/// Returns the time at which the client thinks that it made the request that `response` confirms.
/// This is `sent_at`, unless the client trusts the response's timestamp.
pub(super) fn presumed_start(cx: &Context<'_>, sent_at: Readings, response: Payload) -> Readings {
    let trusts_timestamp = cx.lease().deadline.counted_from == CountedFrom::Timestamp;
    let Some(wall) = response.stamped_at().filter(|_| trusts_timestamp) else { return sent_at };
    // A monotonic deadline reads the wall clock only now. The age is negative if that clock is
    // behind the one that stamped the lease.
    let age = cx.now.wall.micros() - wall.micros();
    Readings { wall, monotonic: LocalTime::from_micros(cx.now.monotonic.micros() - age) }
}

/// Returns the deadline of a lease that was requested at `sent_at` and is confirmed now: the
/// earlier of those that the TTL and `renew_deadline` set, if either does.
pub(super) fn deadline(
    cx: &Context<'_>,
    negotiated_ttl: Option<Ttl>,
    sent_at: Readings,
) -> Option<LocalTime> {
    let settings = &cx.lease().deadline;
    // A limit that counts from the next renewal is applied by `Lease::start_renewal`.
    let renew_deadline = settings
        .renew_deadline
        .filter(|_| settings.counted_from != CountedFrom::Renewal)
        .map(|limit| lease_start(cx, sent_at) + limit);
    [ttl_deadline(cx, negotiated_ttl, sent_at), renew_deadline].into_iter().flatten().min()
}

/// Like [`deadline`], but ignores `renew_deadline`.
fn ttl_deadline(
    cx: &Context<'_>,
    negotiated_ttl: Option<Ttl>,
    sent_at: Readings,
) -> Option<LocalTime> {
    let ttl = negotiated_ttl.unwrap_or(cx.lease().ttl).duration()?;
    let validity = cx.lease().validity_of(ttl)?;
    Some(lease_start(cx, sent_at) + validity)
}

/// Returns the reading of the deadline clock from which the client counts its lease.
fn lease_start(cx: &Context<'_>, sent_at: Readings) -> LocalTime {
    let settings = &cx.lease().deadline;
    settings.deadline_clock.read(match settings.counted_from {
        CountedFrom::Request | CountedFrom::FirstRequest | CountedFrom::Timestamp => sent_at,
        CountedFrom::Reply | CountedFrom::Renewal => cx.now,
    })
}

fn set_deadline_timer(cx: &mut Context<'_>, deadline: Option<LocalTime>) {
    let settings = cx.lease();
    if let Some(deadline) = deadline
        && settings.has_deadline_timer()
    {
        // A client that polls notices the deadline only at its next check.
        let noticed_at = deadline.next_multiple(settings.deadline.poll_interval);
        cx.set_timer(slot::DEADLINE, Thread::Any, settings.deadline.deadline_clock.at(noticed_at));
    }
}
