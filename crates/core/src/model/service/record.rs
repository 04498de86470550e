//! The state machine for a single lease record with a holder, an expiry and a token counter.
//!
//! This models a database row or a key in a store. Expiry is lazy: the server notices it on the
//! next request. An alarm records the true time of expiry in the trace.
//!
//! The record can outlast its lease. A lease is *live* until it expires or is ended otherwise, but
//! an expired one stays in the record, where a renewal, a clock step or a failover may *revive* it.

use std::fmt;

use crate::model::service::description::RESTART;
use crate::model::service::promises::{Credentials, TokenReset};
use crate::model::service::{
    Effects, FaultEffect, Features, Machine, Node, Requester, ServiceFault, ServiceSettings,
    note_until, notify_about_grant,
};
use crate::sim::id::{FencingToken, GrantId, IdentityId, ProcessId};
use crate::sim::kernel::{Effect, Label, Readings, Wake};
use crate::sim::protocol::{
    ClockKind, DenialReason, GrantEnd, MessageName, Note, Payload, ReleaseChecks, RenewalMode,
    RequestKind, Serial, Ttl,
};
use crate::sim::time::LocalTime;

pub(super) const RESTART_WITHOUT_STATE: ServiceFault = ServiceFault {
    keyword: "restart-without-state",
    predicate: "lost its state in a restart",
    title: "lock service restart with data loss",
    short_title: Some("restart with data loss"),
    description: "the service restarts and loses the holder and the token counter; `for` sets the \
        downtime",
    effect: FaultEffect::Restart,
    token_reset: TokenReset::Exceptional("the lock service never loses its token counter"),
};
pub(super) const EVICT: ServiceFault = ServiceFault {
    keyword: "evict",
    predicate: "dropped the lease",
    title: "loss of the lease record",
    short_title: None,
    description: "the service silently loses the lease record but keeps the token counter",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Never,
};
pub(super) const ADMIN_RELEASE: ServiceFault = ServiceFault {
    keyword: "admin-release",
    predicate: "revoked the lease early",
    title: "release by an administrator",
    short_title: None,
    description: "an administrator ends the lease; the token counter is kept",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Never,
};
pub(super) const DELETE_RECORD: ServiceFault = ServiceFault {
    keyword: "delete-record",
    predicate: "had its lease record deleted",
    title: "deletion of the lease record",
    short_title: None,
    description: "the lease record is deleted, which resets the token counter",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Exceptional("nobody deletes the lease record"),
};

pub(super) const FAILOVER: ServiceFault = ServiceFault {
    keyword: "failover",
    predicate: "failed over to a lagging replica",
    title: "failover to a replica",
    short_title: None,
    description: "the primary fails, and a replica that missed the last write takes over \
        immediately",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Exceptional("no failover promotes a replica that lags behind"),
};

/// The parameters of one system.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rules {
    /// The server clock that expiry times are compared with.
    pub(super) clock: ClockKind,
    /// Whether the response to a grant or renewal includes its wall clock timestamp.
    pub(super) has_timestamp: bool,
    /// Whether a TTL counts from the client's wall clock instead.
    pub(super) is_stamped_by_client: bool,
    /// Whether lock requests and renewals compare the expiry with the client's wall clock instead.
    /// The server's clock then decides nothing, and the trace shows the expiry one TTL after the
    /// request.
    pub(super) is_compared_by_client: bool,
    /// Whether the record identifies the grant, by a random value, instead of the holder.
    pub(super) identifies_grant: bool,
    /// Whether each renewal changes a version that the next request must present, such as an ETag.
    pub(super) has_versions: bool,
    /// Whether grants carry a fencing token.
    pub(super) has_tokens: bool,
    /// Whether the server can notify a holder of a lost lock.
    pub(super) has_events: bool,
    pub(super) at_expiry: AtExpiry,
    /// Whether a crash loses the record.
    pub(super) is_in_memory: bool,
    /// Whether the system can fail over to an asynchronous replica.
    pub(super) has_replica: bool,
    /// Whether all nodes use one record, each with its own clock.
    pub(super) is_shared: bool,
    /// Whether the system's own store accepts a write without a lease while the lock is free. Such
    /// a write prevents the renewal of an expired lease.
    pub(super) is_writable_when_free: bool,
    pub(super) hooks: &'static dyn Hooks,
}

impl Rules {
    /// A durable record with a token counter, checked against the monotonic clock.
    pub(super) const DEFAULT: Self = Self {
        clock: ClockKind::Monotonic,
        has_timestamp: false,
        is_stamped_by_client: false,
        is_compared_by_client: false,
        identifies_grant: false,
        has_versions: false,
        has_tokens: true,
        has_events: true,
        at_expiry: AtExpiry::Ends,
        is_in_memory: false,
        has_replica: false,
        is_shared: false,
        is_writable_when_free: false,
        hooks: &(),
    };
}

/// System-specific behavior. A system that needs only the defaults uses `()`.
pub(super) trait Hooks: fmt::Debug + Sync {
    /// Returns the new hold count when the holder acquires again, or `None` to deny the request.
    /// By default, the new grant replaces the old one, so one release frees the lock.
    fn on_reentry(&self, _hold_count: u32) -> Option<u32> {
        Some(1)
    }

    /// Returns the response to a client that finds the lock held.
    fn on_contention(&self, _: &mut Record, _now: Readings, _client: ProcessId) -> Payload {
        Payload::Denied { reason: DenialReason::Held }
    }

    /// Returns whether [`Self::on_contention`] tells the client when to retry.
    fn reports_remaining_ttl(&self) -> bool {
        false
    }

    /// Called for a fault that the shared state machine does not handle.
    fn on_fault(&self, _: &mut Record, _: &Node<'_>, _fault: &str, _: &mut Effects) {}
}

impl Hooks for () {}

/// A lock that denies even its holder's requests.
#[derive(Debug)]
pub(super) struct NotReentrant;

impl Hooks for NotReentrant {
    fn on_reentry(&self, _hold_count: u32) -> Option<u32> {
        None
    }
}

/// The behavior of a lease at its expiry time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AtExpiry {
    /// The lease ends but its record remains, so setting the clock back revives it.
    Ends,
    /// The lease ends and its record is deleted.
    Deleted,
    /// The lease ends, but its holder can renew it until another client acquires it.
    Revivable,
    /// The lease remains valid until another client takes it over.
    Preemptible,
}

/// The contents of the record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Lease {
    grant: GrantId,
    identity: IdentityId,
    client: ProcessId,
    /// The request that created the lease. Real clients put a random value in the record.
    request: Label,
    ttl: Ttl,
    /// The expiry time on [`Rules::clock`], or `None` if the lease never expires.
    pub(super) expires: Option<LocalTime>,
    /// The reentrancy count.
    hold_count: u32,
    /// The expiry as written in the record. If clients compare it with their own clocks, it is a
    /// time of day, and `expires` serves only the trace. Otherwise the two are equal.
    stamp: Option<LocalTime>,
    version: Serial,
    /// The time before which a release does not free the lock, on the same clock as `stamp`.
    kept_until: Option<LocalTime>,
    /// Whether the holder subscribes to loss events.
    watch: bool,
    /// Whether the end of the lease has been recorded in the trace.
    has_ended: bool,
    /// Whether an administrator or a write has broken the lease, which prevents renewal.
    pub(super) is_broken: bool,
}

impl Lease {
    fn new(grant: GrantId, request: Request, expiry: Expiry) -> Self {
        let Request { requester, identity, ttl, watch, .. } = request;
        let Expiry { expires, stamp } = expiry;
        Self {
            grant,
            identity,
            client: requester.client,
            request: requester.label,
            ttl,
            expires,
            stamp,
            hold_count: 1,
            version: Serial::FIRST,
            kept_until: None,
            watch,
            has_ended: false,
            is_broken: false,
        }
    }

    /// Returns whether a request that presents `grant` and `version` is for this lease. A client
    /// that missed the response to a renewal presents an old version.
    fn is_grant(&self, grant: GrantId, version: Serial) -> bool {
        self.grant == grant && [Serial::NONE, self.version].contains(&version)
    }
}

/// The state that is replicated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Snapshot {
    lease: Option<Lease>,
    next_token: FencingToken,
    latest_token: Option<FencingToken>,
}

/// The state machine of a node that keeps one record.
#[derive(Clone, Debug)]
pub(super) struct Record {
    /// Derives `rules` from the settings at the start of each run.
    make_rules: fn(&ServiceSettings) -> Rules,
    rules: Rules,
    /// The latest lease, even if it has expired, unless its record was deleted.
    pub(super) lease: Option<Lease>,
    next_token: FencingToken,
    latest_token: Option<FencingToken>,
    /// The `kept_until` of a lease that was released before that time.
    kept_until: Option<LocalTime>,
    /// The clients to notify of a release.
    pub(super) subscribers: Vec<ProcessId>,
    /// The state before the last write, which a failover restores.
    replica: Snapshot,
    /// The time of the last clean shutdown, which saves the record to disk.
    saved_at: Option<LocalTime>,
    credentials: Credentials,
    /// The node that handled the last request. Its clock decides when the trace shows the expiry.
    host: Option<ProcessId>,
}

/// An acquire or renew request.
#[derive(Clone, Copy)]
struct Request {
    requester: Requester,
    kind: RequestKind,
    identity: IdentityId,
    /// The version that a renewal presents.
    version: Serial,
    ttl: Ttl,
    /// The client's wall clock when it sent the request.
    wall: LocalTime,
    /// Whether the client subscribes to loss events, and the server has them.
    watch: bool,
}

/// The end of a lease. See the fields of [`Lease`] with the same names.
#[derive(Clone, Copy)]
struct Expiry {
    expires: Option<LocalTime>,
    stamp: Option<LocalTime>,
}

impl Machine for Record {
    fn features(&self, settings: &ServiceSettings) -> Features {
        let rules = (self.make_rules)(settings);
        let hold_count = 1;
        Features {
            has_ttl: true,
            has_tokens: rules.has_tokens,
            recognizes_holder: rules.hooks.on_reentry(hold_count).is_some(),
            checks_identity: !rules.identifies_grant,
            has_events: rules.has_events,
            is_shared: rules.is_shared,
            has_versions: rules.has_versions,
            has_timestamp: rules.has_timestamp,
            stores_client_clocks: rules.is_stamped_by_client,
            compares_client_clocks: rules.is_compared_by_client,
            reports_remaining_ttl: rules.hooks.reports_remaining_ttl(),
            renewal_modes: &RenewalMode::ALL,
            release_checks: &[ReleaseChecks::Nothing, ReleaseChecks::Owner, ReleaseChecks::Grant],
            tracks_requests: true,
            ..Features::default()
        }
    }

    fn reset(&mut self, node: &Node<'_>, _: &mut Effects) {
        self.rules = (self.make_rules)(node.settings);
        self.lease = None;
        self.next_token = node.settings.first_token;
        self.latest_token = None;
        self.kept_until = None;
        self.subscribers.clear();
        self.replica = self.snapshot();
        self.saved_at = None;
        self.host = None;
        self.credentials.clear();
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Message { from, thread, label, payload } => {
                self.handle_message(node, Requester { client: from, thread, label }, payload, out);
            }
            // Only the current host's clock decides when the lease ends.
            Wake::Alarm | Wake::ClockStepped if self.host != Some(node.me) => {}
            Wake::Alarm => self.note_expiry(node.now, out),
            Wake::ClockStepped => self.handle_clock_step(node.now, out),
            Wake::Fault { fault } => self.apply_fault(node, fault, out),
            Wake::Crashed => {
                // A `restart` fault saves the record and takes the node down at the same instant.
                let is_saved = self.saved_at == Some(node.now.monotonic);
                if self.rules.is_in_memory && !is_saved {
                    self.delete(node.settings, GrantEnd::StateLost, out);
                }
            }
            Wake::Restarted
            | Wake::Timer { .. }
            | Wake::Step { .. }
            | Wake::Shutdown
            | Wake::ConnectionRefused { .. } => {}
        }
    }

    fn holds(&self, node: &Node<'_>, grant: GrantId) -> bool {
        self.live_lease(node.now)
            .is_some_and(|lease| self.credentials.matches(node.settings, grant, lease.grant))
    }

    fn is_shared(&self) -> bool {
        self.rules.is_shared
    }

    fn accepts_write_without_grant(&self, now: Readings) -> bool {
        self.rules.is_writable_when_free && self.live_lease(now).is_none()
    }

    fn store_changed(&mut self, now: Readings) {
        if self.accepts_write_without_grant(now) {
            // A write while the lock is free keeps an expired lease from being renewed. The lease
            // stays in the record, so that its expiry is still noted.
            self.lease = self.lease.map(|lease| Lease { is_broken: true, ..lease });
        }
        // A failover keeps the simulated data. Replication is in order, so the replica must then
        // also have every earlier write to the record.
        self.replica = self.snapshot();
    }
}

impl Record {
    pub(super) fn machine(make_rules: fn(&ServiceSettings) -> Rules) -> Box<dyn Machine> {
        Box::new(Self::new(make_rules))
    }

    pub(super) fn new(make_rules: fn(&ServiceSettings) -> Rules) -> Self {
        Self {
            make_rules,
            rules: Rules::DEFAULT,
            lease: None,
            next_token: FencingToken::default(),
            latest_token: None,
            kept_until: None,
            subscribers: Vec::new(),
            replica: Snapshot::default(),
            saved_at: None,
            host: None,
            credentials: Credentials::default(),
        }
    }

    /// Returns the replicated state. `has_ended` is cleared, because expiring is not a write.
    fn snapshot(&self) -> Snapshot {
        let lease = self.lease.map(|lease| Lease { has_ended: false, ..lease });
        Snapshot { lease, next_token: self.next_token, latest_token: self.latest_token }
    }

    /// Returns the lease if it is still valid.
    pub(super) fn live_lease(&self, now: Readings) -> Option<&Lease> {
        let outlives_ttl = self.rules.at_expiry == AtExpiry::Preemptible;
        self.lease
            .as_ref()
            .filter(|lease| !lease.has_ended && (outlives_ttl || self.is_unexpired(now, lease)))
    }

    /// Returns the lease if it is valid for a request that was sent at the client's `wall` time.
    fn lease_seen_by(&self, now: Readings, wall: LocalTime) -> Option<Lease> {
        if self.rules.is_compared_by_client {
            self.lease.filter(|lease| lease.stamp.is_none_or(|expires| wall < expires))
        } else {
            self.live_lease(now).copied()
        }
    }

    /// Returns whether a request that was sent at the client's `wall` time finds no valid lease.
    pub(super) fn is_free(&self, now: Readings, wall: LocalTime) -> bool {
        self.lease_seen_by(now, wall).is_none() && !self.is_kept(now, wall)
    }

    /// Returns whether a released lock still looks taken to a request sent at the client's `wall`
    /// time, because it was granted so recently.
    fn is_kept(&self, now: Readings, wall: LocalTime) -> bool {
        let time = if self.rules.is_compared_by_client { wall } else { self.rules.clock.read(now) };
        self.kept_until.is_some_and(|until| time < until)
    }

    /// Returns the valid lease if `attempt` or an earlier attempt of that request created it.
    fn lease_created_by(&self, now: Readings, attempt: Label) -> Option<Lease> {
        let lease = self.live_lease(now).copied();
        lease.filter(|lease| MessageName::is_attempt_up_to(lease.request, attempt))
    }

    fn is_unexpired(&self, now: Readings, lease: &Lease) -> bool {
        lease.expires.is_none_or(|expires| self.rules.clock.read(now) < expires)
    }

    /// Returns the end of the lease that `request` would start now.
    fn expiry(&self, now: Readings, request: &Request) -> Expiry {
        let Some(ttl) = request.ttl.duration() else {
            return Expiry { expires: None, stamp: None };
        };
        let by_server = self.rules.clock.read(now) + ttl;
        let stamp = if self.rules.is_stamped_by_client {
            request.wall + ttl
        } else if self.rules.is_compared_by_client {
            now.wall + ttl
        } else {
            by_server
        };
        // If clients compare the stamp, the server's own expiry serves only the trace.
        let expires = if self.rules.is_compared_by_client { by_server } else { stamp };
        Expiry { expires: Some(expires), stamp: Some(stamp) }
    }

    /// Returns the timestamp that the response to `request` reports.
    fn stamped_at(&self, now: Readings, request: &Request) -> Option<LocalTime> {
        let wall = if self.rules.is_stamped_by_client { request.wall } else { now.wall };
        self.rules.has_timestamp.then_some(wall)
    }

    /// Handles a request, and keeps the host and the replica up to date.
    fn handle_message(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        // Changing to another host's clock has the same effect as a clock step.
        let previous_host = self.host.replace(node.me);
        if previous_host.is_some_and(|host| host != node.me) {
            self.handle_clock_step(node.now, out);
        }

        let before = self.rules.has_replica.then(|| self.snapshot());
        self.handle_request(node, requester, payload, out);
        // The replica lags one write behind.
        if let Some(before) = before
            && before != self.snapshot()
        {
            self.replica = before;
        }
    }

    fn handle_request(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        let now = node.now;
        match payload {
            Payload::Acquire { waits, wall, .. } if self.is_kept(now, wall) => {
                // To a client that asks only once, this means that the job has just run.
                let reason = if waits { DenialReason::Held } else { DenialReason::Done };
                requester.deny(RequestKind::Acquire, reason, out);
            }
            Payload::Acquire { identity, ttl, watch, adopts, wall, .. } => {
                if adopts {
                    self.drop_lease_of_earlier_attempt(now, requester.label, out);
                }
                let kind = RequestKind::Acquire;
                let watch = watch && self.rules.has_events;
                let version = Serial::NONE;
                let request = Request { requester, kind, identity, version, ttl, wall, watch };
                self.acquire(node, request, out);
            }
            Payload::Renew { identity, grant, version, renewal_mode, ttl, watch, wall } => {
                let kind = RequestKind::Renew;
                let watch = watch && self.rules.has_events;
                let request = Request { requester, kind, identity, version, ttl, wall, watch };
                match renewal_mode {
                    RenewalMode::Reacquire => self.acquire(node, request, out),
                    RenewalMode::Overwrite => self.overwrite(now, request, grant, out),
                    RenewalMode::Grant => {
                        self.renew(now, request, |lease| lease.is_grant(grant, version), out)
                    }
                    RenewalMode::Owner => {
                        self.renew(now, request, |lease| lease.identity == identity, out)
                    }
                }
            }
            Payload::Release { identity, grant, version, checks } => {
                let is_match = |lease: &Lease| {
                    checks.allow(lease.identity == identity, lease.is_grant(grant, version))
                };
                match self.live_lease(now).copied().filter(is_match) {
                    Some(lease) if lease.hold_count > 1 => {
                        self.release_one_hold(now, lease, requester, out)
                    }
                    Some(lease) => {
                        self.release(lease, requester, out);
                        self.kept_until = lease.kept_until;
                        requester.respond(Payload::Released { grant }, out);
                    }
                    None => self.release_without_lease(requester, grant, checks, is_match, out),
                }
            }
            Payload::Rollback { attempt } => {
                if let Some(lease) = self.lease_created_by(now, attempt) {
                    self.release(lease, requester, out);
                }
            }
            Payload::Check { identity, grant } => {
                let holds = self.live_lease(now).is_some_and(|lease| {
                    if self.rules.identifies_grant {
                        lease.grant == grant
                    } else {
                        lease.identity == identity
                    }
                });
                requester.respond_to_check(holds, out);
            }
            Payload::GetLatestToken => {
                requester.respond(Payload::LatestToken { token: self.latest_token }, out);
            }
            _ => {}
        }
    }

    /// Ends a lease that an earlier attempt of the same request created, so that `attempt` gets a
    /// new grant.
    fn drop_lease_of_earlier_attempt(&mut self, now: Readings, attempt: Label, out: &mut Effects) {
        if self.lease_created_by(now, attempt).is_some_and(|lease| lease.request != attempt) {
            self.end_grant(GrantEnd::Reacquired, out);
            // Otherwise the lease would still look valid by the client's clock.
            self.lease = None;
        }
    }

    /// Ends the previous lease and grants a new one, or denies the request.
    fn acquire(&mut self, node: &Node<'_>, request: Request, out: &mut Effects) {
        let mut hold_count = 1;
        if let Some(lease) = self.lease_seen_by(node.now, request.wall) {
            // If clients compare the expiry, `lease_seen_by` has already done so.
            let is_unexpired =
                self.rules.is_compared_by_client || self.is_unexpired(node.now, &lease);
            let is_own = lease.identity == request.identity && !lease.is_broken;
            if is_own && let Some(count) = self.rules.hooks.on_reentry(lease.hold_count) {
                hold_count = count;
                self.end_grant(GrantEnd::Reacquired, out);
            } else if is_unexpired {
                return self.deny_contender(node.now, request, out);
            } else {
                // Only a preemptible lease is still valid after its expiry.
                self.end_grant(GrantEnd::Takeover, out);
            }
        } else {
            self.note_expiry(node.now, out);
            // The lease may have expired only by the client's clock.
            self.end_grant(GrantEnd::Takeover, out);
        }

        if let Some(previous) = &self.lease
            && previous.client != request.requester.client
        {
            notify_loss(previous, out);
        }
        self.grant(node, request, hold_count, out);
    }

    /// Denies a request because the lock is held.
    fn deny_contender(&mut self, now: Readings, request: Request, out: &mut Effects) {
        let Request { requester, kind, .. } = request;
        let client = requester.client;
        out.push(Effect::Note(Note::Denied { client, request: kind, reason: DenialReason::Held }));
        requester.respond(self.rules.hooks.on_contention(self, now, client), out);
    }

    fn grant(&mut self, node: &Node<'_>, request: Request, hold_count: u32, out: &mut Effects) {
        let token = self.rules.has_tokens.then_some(self.next_token);
        self.latest_token = token;
        self.next_token = FencingToken(self.next_token.0.saturating_add(1));
        self.credentials.push(request.identity, token);

        let grant = node.next_grant();
        let expiry = self.expiry(node.now, &request);
        let kept_until = node.settings.min_hold().and_then(|min_hold| {
            self.expiry(node.now, &Request { ttl: Ttl::After(min_hold), ..request }).stamp
        });
        self.kept_until = None;
        self.lease = Some(Lease { hold_count, kept_until, ..Lease::new(grant, request, expiry) });

        let client = request.requester.client;
        self.note_until(Note::Granted { grant, client, token }, expiry.expires, out);
        let stamped_at = self.stamped_at(node.now, &request);
        request.requester.respond(Payload::Granted { grant, token, stamped_at }, out);
    }

    /// Extends the lease if `is_match` accepts it and it can still be renewed.
    fn renew(
        &mut self,
        now: Readings,
        request: Request,
        is_match: impl Fn(&Lease) -> bool,
        out: &mut Effects,
    ) {
        let is_revivable = self.rules.at_expiry == AtExpiry::Revivable;
        // These two differ only if clients compare the expiry. The server's view decides what the
        // trace shows, and the client's view decides whether the renewal succeeds.
        let was_live = self.live_lease(now).is_some();
        let is_valid = self.lease_seen_by(now, request.wall).is_some();
        let is_renewable =
            |lease: &Lease| is_match(lease) && !lease.is_broken && (is_valid || is_revivable);
        let Some(lease) = self.lease.filter(is_renewable) else {
            request.requester.deny(request.kind, self.denial_reason(is_match), out);
            return;
        };

        // The trace must show the expiry before the revival.
        self.note_expiry(now, out);
        let Expiry { expires, stamp } = self.expiry(now, &request);
        let version = request.version.next();
        self.lease = Some(Lease { expires, stamp, version, has_ended: false, ..lease });

        let grant = lease.grant;
        let note = if was_live { Note::Renewed { grant } } else { Note::GrantRevived { grant } };
        self.note_until(note, expires, out);
        let stamped_at = self.stamped_at(now, &request);
        request.requester.respond(Payload::Renewed { grant, stamped_at }, out);
    }

    /// Writes the record unconditionally. If `grant` has already ended, the write revives it.
    fn overwrite(&mut self, now: Readings, request: Request, grant: GrantId, out: &mut Effects) {
        let note = match self.live_lease(now).copied() {
            Some(current) if current.grant == grant => Note::Renewed { grant },
            Some(current) => {
                self.end_grant(GrantEnd::Takeover, out);
                notify_loss(&current, out);
                Note::GrantRevived { grant }
            }
            None => {
                self.note_expiry(now, out);
                Note::GrantRevived { grant }
            }
        };

        let expiry = self.expiry(now, &request);
        let version = request.version.next();
        self.lease = Some(Lease { version, ..Lease::new(grant, request, expiry) });
        self.note_until(note, expiry.expires, out);
        let stamped_at = self.stamped_at(now, &request);
        request.requester.respond(Payload::Renewed { grant, stamped_at }, out);
    }

    /// Decrements the reentrancy count, which also renews the lease.
    fn release_one_hold(
        &mut self,
        now: Readings,
        lease: Lease,
        requester: Requester,
        out: &mut Effects,
    ) {
        let grant = lease.grant;
        let token = self.latest_token;
        let expires = lease.ttl.duration().map(|ttl| self.rules.clock.read(now) + ttl);
        self.lease = Some(Lease { expires, hold_count: lease.hold_count - 1, ..lease });
        self.note_until(Note::Renewed { grant }, expires, out);
        requester.respond(Payload::StillHeld { grant, token }, out);
    }

    /// Ends a valid lease at the request of a client, which need not be its holder.
    fn release(&mut self, lease: Lease, requester: Requester, out: &mut Effects) {
        self.end_grant(GrantEnd::Release, out);
        // Delete the record. Otherwise the next `acquire` would tell this holder that it has lost
        // the lease.
        self.lease = None;
        self.notify_subscribers(lease.grant, out);
        if lease.client != requester.client {
            notify_loss(&lease, out);
        }
    }

    /// Responds to a release that matches no valid lease.
    fn release_without_lease(
        &mut self,
        requester: Requester,
        grant: GrantId,
        checks: ReleaseChecks,
        is_match: impl Fn(&Lease) -> bool,
        out: &mut Effects,
    ) {
        // An expired lease may still be revived, or look valid to a client whose clock is behind.
        let expired_lease_matters =
            self.rules.at_expiry == AtExpiry::Revivable || self.rules.is_compared_by_client;
        if expired_lease_matters && self.lease.as_ref().is_some_and(&is_match) {
            self.lease = None;
        } else if checks != ReleaseChecks::Nothing {
            return requester.deny(RequestKind::Release, self.denial_reason(is_match), out);
        }
        // An unconditional release succeeds even if the lock is free.
        requester.respond(Payload::Released { grant }, out);
    }

    /// Returns the reason for denying a request that does not match a valid lease.
    fn denial_reason(&self, is_match: impl Fn(&Lease) -> bool) -> DenialReason {
        let is_expired = self.lease.as_ref().is_some_and(is_match);
        if is_expired { DenialReason::Expired } else { DenialReason::NotHolder }
    }

    /// Notes the end of an expired lease in the trace, unless it has already been noted.
    pub(super) fn note_expiry(&mut self, now: Readings, out: &mut Effects) {
        if self.live_lease(now).is_none() {
            let is_broken = self.lease.is_some_and(|lease| lease.is_broken);
            self.end_grant(if is_broken { GrantEnd::AdminRelease } else { GrantEnd::Expiry }, out);
        }
    }

    /// Reevaluates the lease, which a clock step can expire early or revive.
    fn handle_clock_step(&mut self, now: Readings, out: &mut Effects) {
        if self.rules.clock != ClockKind::Wall {
            return;
        }
        let Some(lease) = self.lease else { return };

        let is_unexpired = self.is_unexpired(now, &lease);
        if lease.has_ended {
            if is_unexpired && self.rules.at_expiry != AtExpiry::Deleted {
                self.revive(lease, out);
            }
        } else if is_unexpired {
            // The step has moved the true time of the expiry.
            self.set_alarm(lease.expires, out);
        } else {
            self.end_grant(GrantEnd::Expiry, out);
        }
    }

    /// Makes a lease that had ended valid again, with its old expiry.
    fn revive(&mut self, lease: Lease, out: &mut Effects) {
        self.lease = Some(Lease { has_ended: false, ..lease });
        self.note_until(Note::GrantRevived { grant: lease.grant }, lease.expires, out);
    }

    /// Ends the lease but keeps its record.
    fn end_grant(&mut self, by: GrantEnd, out: &mut Effects) {
        if let Some(lease) = self.lease.as_mut().filter(|lease| !lease.has_ended) {
            lease.has_ended = true;
            out.push(Effect::Note(Note::GrantEnded { grant: lease.grant, by }));
            out.push(Effect::CancelAlarm);
        }
    }

    fn apply_fault(&mut self, node: &Node<'_>, fault: u16, out: &mut Effects) {
        let by = match node.settings.fault_keyword(fault) {
            keyword if keyword == RESTART_WITHOUT_STATE.keyword => GrantEnd::StateLost,
            keyword if keyword == EVICT.keyword => GrantEnd::Evicted,
            keyword if keyword == ADMIN_RELEASE.keyword => GrantEnd::AdminRelease,
            keyword if keyword == DELETE_RECORD.keyword => GrantEnd::RecordDeleted,
            keyword if keyword == FAILOVER.keyword => return self.fail_over(node.now, out),
            keyword if keyword == RESTART.keyword => {
                self.saved_at = Some(node.now.monotonic);
                return;
            }
            keyword => return self.rules.hooks.on_fault(self, node, keyword, out),
        };
        self.delete(node.settings, by, out);
    }

    /// Deletes the record and, depending on the cause, resets the token counter.
    fn delete(&mut self, settings: &ServiceSettings, by: GrantEnd, out: &mut Effects) {
        let unended_lease = self.lease.filter(|lease| !lease.has_ended);
        self.end_grant(by, out);
        self.lease = None;
        self.kept_until = None;
        if matches!(by, GrantEnd::StateLost | GrantEnd::RecordDeleted) {
            self.next_token = settings.first_token;
            self.latest_token = None;
        }

        // Only deliberate deletions trigger a notification.
        if matches!(by, GrantEnd::AdminRelease | GrantEnd::RecordDeleted)
            && let Some(lease) = unended_lease
        {
            notify_loss(&lease, out);
            if by == GrantEnd::AdminRelease {
                self.notify_subscribers(lease.grant, out);
            }
        }
    }

    /// Tells the waiting clients that `grant` has been released.
    fn notify_subscribers(&mut self, grant: GrantId, out: &mut Effects) {
        for client in self.subscribers.drain(..) {
            notify_about_grant(client, grant, Payload::LockAvailable, out);
        }
    }

    /// Promotes a replica that missed the last write.
    fn fail_over(&mut self, now: Readings, out: &mut Effects) {
        self.note_expiry(now, out);
        let Snapshot { lease: replica_lease, next_token, latest_token } = self.replica;
        self.kept_until = None;
        self.next_token = next_token;
        self.latest_token = latest_token;

        // The current grant survives only if the replica has it too.
        let current_grant = self.live_lease(now).map(|lease| lease.grant);
        if let Some(lease) = replica_lease
            && current_grant == Some(lease.grant)
        {
            // The replica may have missed a renewal, and so have an earlier expiry.
            self.lease = Some(lease);
            if self.is_unexpired(now, &lease) {
                self.set_alarm(lease.expires, out);
            } else {
                self.end_grant(GrantEnd::Expiry, out);
            }
            return;
        }

        self.end_grant(GrantEnd::StateLost, out);
        match replica_lease {
            // The write that ended this earlier lease was lost.
            Some(lease) if self.is_unexpired(now, &lease) => self.revive(lease, out),
            // The trace already shows the end of this lease, and must not show it twice.
            Some(lease) => self.lease = Some(Lease { has_ended: true, ..lease }),
            None => self.lease = None,
        }
    }

    /// Adds `note` to the trace along with the expiry time, and sets the alarm for that time.
    fn note_until(&self, note: Note, expires: Option<LocalTime>, out: &mut Effects) {
        // Nothing happens to a preemptible lease at its expiry time.
        let expires = expires.filter(|_| self.rules.at_expiry != AtExpiry::Preemptible);
        note_until(note, expires.map(|at| self.rules.clock.at(at)), out);
        self.set_alarm(expires, out);
    }

    pub(super) fn set_alarm(&self, expires: Option<LocalTime>, out: &mut Effects) {
        out.push(match expires {
            Some(at) => Effect::SetAlarm { when: self.rules.clock.at(at) },
            None => Effect::CancelAlarm,
        });
    }
}

/// Tells the holder that it has lost the lease, if the holder is watching the lock.
fn notify_loss(lease: &Lease, out: &mut Effects) {
    if lease.watch {
        let grant = lease.grant;
        notify_about_grant(lease.client, grant, Payload::LeaseLost { grant }, out);
    }
}
