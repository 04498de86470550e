//! A lease: [acquire](LeaseServer::acquire), [renew](LeaseServer::renew),
//! [release](LeaseServer::release) and [expiry](LeaseServer::note_expiry).
//!
//! The server stores a holder, an expiry and a token counter, as a database row or a key would.
//! Expiry is lazy: the server notices it on the next request. An alarm puts its true time into the
//! trace.
//!
//! A lease is *live* until it expires or is ended otherwise. An expired one stays in its *row*, where
//! a renewal, a clock step or a failover may *revive* it.

mod exceptions;
pub(super) mod faults;
mod requests;
pub(super) mod rules;

use crate::model::service::promises::Credentials;
use crate::model::service::{Effects, Node, Requester, ServiceSettings};
use crate::sim::id::{FencingToken, GrantId, IdentityId, ProcessId};
use crate::sim::kernel::{Effect, Label, Readings};
use crate::sim::protocol::{GrantEnd, Note, Payload, RequestKind, Serial, Ttl};
use crate::sim::time::LocalTime;

use faults::Snapshot;
use requests::notify_loss;
use rules::{AtExpiry, Rules};

/// The state machine of a node that keeps one lease.
#[derive(Clone, Debug)]
pub(super) struct LeaseServer {
    /// Derives `rules` from the settings at the start of each run.
    make_rules: fn(&ServiceSettings) -> Rules,
    rules: Rules,
    /// The latest lease, even if it has expired, unless its row was deleted.
    pub(super) lease: Option<Lease>,
    next_token: FencingToken,
    latest_token: Option<FencingToken>,
    /// The time until which a released lock stays taken, because of its minimum hold time or its
    /// last holder's clock.
    kept_until: Option<LocalTime>,
    /// The clients to notify of a release.
    pub(super) subscribers: Vec<ProcessId>,
    /// The state before the last write, which a failover restores.
    replica: Snapshot,
    /// The time of the last clean shutdown, which saves the row to disk.
    saved_at: Option<LocalTime>,
    credentials: Credentials,
    /// The node that handled the last request. Its clock decides when the trace shows the expiry.
    host: Option<ProcessId>,
}

impl LeaseServer {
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

    /// Grants a new lease, with the next fencing token.
    fn grant(&mut self, node: &Node<'_>, request: Request, hold_count: u32, out: &mut Effects) {
        let token = self.rules.has_tokens.then_some(self.next_token);
        self.latest_token = token;
        self.next_token = FencingToken(self.next_token.0.saturating_add(1));
        self.credentials.push(request.identity, token);

        let grant = node.next_grant();
        let expiry = self.expiry(node.now, &request);
        let min_hold_end = self.min_hold_end(node, request);
        self.lease = Some(Lease { hold_count, min_hold_end, ..Lease::new(grant, request, expiry) });
        // The previous lease's minimum hold time no longer matters.
        self.kept_until = None;

        let client = request.requester.client;
        self.note_until(Note::Granted { grant, client, token }, expiry.expires, out);
        let stamped_at = self.stamped_at(node.now, &request);
        request.requester.respond(Payload::Granted { grant, token, stamped_at }, out);
    }

    /// Returns the end of the minimum hold time, such as ShedLock's `lockAtLeastFor`, if there is one.
    fn min_hold_end(&self, node: &Node<'_>, request: Request) -> Option<LocalTime> {
        let ttl = Ttl::After(node.settings.min_hold()?);
        self.expiry(node.now, &Request { ttl, ..request }).stamp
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

    /// Ends a valid lease at the request of a client, which need not be its holder.
    fn release(&mut self, lease: Lease, requester: Requester, out: &mut Effects) {
        self.end_grant(GrantEnd::Release, out);
        // Delete the row. Otherwise the next `acquire` would tell this holder that it has lost
        // the lease.
        self.lease = None;
        self.notify_subscribers(lease.grant, out);
        if lease.client != requester.client {
            notify_loss(&lease, out);
        }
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

    /// Returns the lease if it is still valid.
    pub(super) fn live_lease(&self, now: Readings) -> Option<&Lease> {
        let outlives_ttl = self.rules.at_expiry == AtExpiry::Preemptible;
        self.lease
            .as_ref()
            .filter(|lease| !lease.has_ended && (outlives_ttl || self.is_unexpired(now, lease)))
    }

    /// Compares a lease's expiry with the server's clock. Nobody asks the holder.
    fn is_unexpired(&self, now: Readings, lease: &Lease) -> bool {
        lease.expires.is_none_or(|expires| self.rules.clock.read(now) < expires)
    }

    /// Notes the end of an expired lease in the trace, unless it has already been noted.
    pub(super) fn note_expiry(&mut self, now: Readings, out: &mut Effects) {
        if self.live_lease(now).is_none() {
            let is_broken = self.lease.is_some_and(|lease| lease.is_broken);
            self.end_grant(if is_broken { GrantEnd::AdminRelease } else { GrantEnd::Expiry }, out);
        }
    }

    /// Ends the lease but keeps its row.
    fn end_grant(&mut self, by: GrantEnd, out: &mut Effects) {
        if let Some(lease) = self.lease.as_mut().filter(|lease| !lease.has_ended) {
            lease.has_ended = true;
            out.push(Effect::Note(Note::GrantEnded { grant: lease.grant, by }));
            out.push(Effect::CancelAlarm);
        }
    }
}

/// One grant of the lock, as the server stores it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Lease {
    grant: GrantId,
    identity: IdentityId,
    client: ProcessId,
    /// The request that created the lease. Real clients put a random value in the row.
    request: Label,
    ttl: Ttl,
    /// The expiry time on [`Rules::clock`], or `None` if the lease never expires.
    pub(super) expires: Option<LocalTime>,
    /// The reentrancy count.
    hold_count: u32,
    /// The expiry as written in the row. If clients compare it with their own clocks, it is a
    /// time of day, and `expires` serves only the trace. Otherwise the two are equal.
    stamp: Option<LocalTime>,
    version: Serial,
    /// The time before which a release does not free the lock, on the same clock as `stamp`.
    min_hold_end: Option<LocalTime>,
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
            min_hold_end: None,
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
