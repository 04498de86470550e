//! What only some products do: trust a client's clock, keep a released lock for a while, count
//! reentries, or write without a condition.

use super::requests::notify_loss;
use super::rules::AtExpiry;
use super::{Lease, LeaseServer, Request};
use crate::model::service::{Effects, Requester};
use crate::sim::id::GrantId;
use crate::sim::kernel::{Label, Readings};
use crate::sim::protocol::{GrantEnd, MessageName, Note, Payload, ReleaseChecks, RequestKind};
use crate::sim::time::LocalTime;

impl LeaseServer {
    /// Returns the lease if it is valid for a request that was sent at the client's `wall` time.
    pub(super) fn lease_seen_by(&self, now: Readings, wall: LocalTime) -> Option<Lease> {
        if self.rules.is_compared_by_client {
            self.lease.filter(|lease| lease.stamp.is_none_or(|expires| wall < expires))
        } else {
            self.live_lease(now).copied()
        }
    }

    /// Returns the timestamp that the response to `request` reports.
    pub(super) fn stamped_at(&self, now: Readings, request: &Request) -> Option<LocalTime> {
        let wall = if self.rules.is_stamped_by_client { request.wall } else { now.wall };
        self.rules.has_timestamp.then_some(wall)
    }

    /// Returns whether a request that was sent at the client's `wall` time finds no valid lease.
    pub(in crate::model::service) fn is_free(&self, now: Readings, wall: LocalTime) -> bool {
        self.lease_seen_by(now, wall).is_none() && !self.is_kept(now, wall)
    }

    /// Returns whether a released lock still looks taken to a request sent at the client's `wall`
    /// time, because it was granted or released so recently.
    pub(super) fn is_kept(&self, now: Readings, wall: LocalTime) -> bool {
        let time = if self.rules.is_compared_by_client { wall } else { self.rules.clock.read(now) };
        self.kept_until.is_some_and(|until| time < until)
    }

    /// Returns the valid lease if `attempt` or an earlier attempt of that request created it.
    pub(super) fn lease_created_by(&self, now: Readings, attempt: Label) -> Option<Lease> {
        let lease = self.live_lease(now).copied();
        lease.filter(|lease| MessageName::is_attempt_up_to(lease.request, attempt))
    }

    /// Ends a lease that an earlier attempt of the same request created, so that `attempt` gets a
    /// new grant.
    pub(super) fn drop_lease_of_earlier_attempt(
        &mut self,
        now: Readings,
        attempt: Label,
        out: &mut Effects,
    ) {
        if self.lease_created_by(now, attempt).is_some_and(|lease| lease.request != attempt) {
            self.end_grant(GrantEnd::Reacquired, out);
            // Otherwise the lease would still look valid by the client's clock.
            self.lease = None;
        }
    }

    /// Writes the row unconditionally. If `grant` has already ended, the write revives it.
    pub(super) fn overwrite(
        &mut self,
        now: Readings,
        request: Request,
        grant: GrantId,
        out: &mut Effects,
    ) {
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
    pub(super) fn release_one_hold(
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

    /// Responds to a release that matches no valid lease.
    pub(super) fn release_without_lease(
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
}
