//! Duplicate identities, expired waiters, rebalances and rejoining members in session-based locks.
//!
//! The last two model a Kafka consumer group. In a *rebalance*, the service asks a healthy holder
//! to hand the lock to a waiter. A former holder that *rejoins* the group passes the `lock-key`
//! check again if that check compares only membership.

use super::{Session, Sessions, Status};
use crate::model::service::{ComparedValue, Effects, Node, Requester};
use crate::sim::id::{GrantId, IdentityId, ProcessId};
use crate::sim::kernel::{Effect, Thread};
use crate::sim::protocol::{
    DenialReason, GrantEnd, Membership, MessageName, Note, Payload, RequestKind,
};
use crate::sim::time::Duration;

/// The handling of a lock request whose identity already has a session with another client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::model::service) enum SharedIdentity {
    /// Both clients use the session.
    SharesSession,
    /// The newcomer takes over the session, including its token.
    TakesOver,
    /// The request is denied.
    Denied,
}

/// The treatment of a waiter whose session has expired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::model::service) enum ExpiredWaiter {
    /// The waiter's next request opens a new session.
    Forgotten,
    /// The waiter is still notified when its turn comes.
    Granted,
    /// The waiter's next attempt is denied, because it names the expired session.
    Denied,
}

impl Sessions {
    /// Keeps an expired session, if it belonged to a waiter and still has an effect.
    pub(super) fn remember_expired_waiter(&mut self, session: Session) {
        let is_kept = match self.rules.expired_waiter {
            ExpiredWaiter::Forgotten => false,
            ExpiredWaiter::Granted => matches!(session.status, Status::Waiting | Status::Notified),
            ExpiredWaiter::Denied => session.grant.is_none(),
        };
        if is_kept {
            self.expired_waiters.push(session);
        }
    }

    /// Drops the expired session of an identity that requests the lock. Returns whether the request
    /// must be denied because it continues that session's wait.
    pub(super) fn forget_expired_waiter(
        &mut self,
        requester: Requester,
        identity: IdentityId,
    ) -> bool {
        let is_continued = self.expired_waiters.iter().any(|session| {
            session.identity == identity
                && MessageName::is_attempt_up_to(session.requester.label, requester.label)
        });
        self.expired_waiters.retain(|session| session.identity != identity);
        is_continued && self.rules.expired_waiter == ExpiredWaiter::Denied
    }

    /// Tells the waiters whose sessions have expired to retry, if their watch outlives the session.
    pub(super) fn notify_expired_waiters(&mut self, out: &mut Effects) {
        if self.rules.expired_waiter != ExpiredWaiter::Denied {
            return;
        }
        for index in 0..self.expired_waiters.len() {
            if self.expired_waiters[index].status == Status::Waiting {
                self.expired_waiters[index].status = Status::Notified;
                self.notify(self.expired_waiters[index].requester, Payload::LockAvailable, out);
            }
        }
    }

    /// Tells the waiters that their connections have closed.
    pub(in crate::model::service) fn disconnect_waiters(&mut self, out: &mut Effects) {
        for index in 0..self.sessions.len() {
            if self.sessions[index].status == Status::Waiting {
                self.notify(self.sessions[index].requester, Payload::Disconnected, out);
            }
        }
    }

    /// Returns another client's session with this identity, unless clients can share a session.
    pub(super) fn contested_session(
        &self,
        requester: Requester,
        identity: IdentityId,
    ) -> Option<usize> {
        self.sessions.iter().position(|session| {
            let is_contested = match self.rules.shared_identity {
                SharedIdentity::SharesSession => false,
                SharedIdentity::TakesOver => session.status == Status::Holding,
                SharedIdentity::Denied => true,
            };
            is_contested
                && session.identity == identity
                && session.requester.client != requester.client
        })
    }

    /// Hands the session at `index` over to `requester`, or denies its lock request.
    pub(super) fn contest_session(
        &mut self,
        node: &Node<'_>,
        index: usize,
        requester: Requester,
        out: &mut Effects,
    ) {
        let session = &mut self.sessions[index];
        match (self.rules.shared_identity, session.grant) {
            (SharedIdentity::TakesOver, Some(grant)) => {
                out.push(Effect::Note(Note::GrantEnded { grant, by: GrantEnd::Takeover }));
                session.requester = requester;
                session.status = Status::Idle;
                session.extend(&self.rules, node.now, Duration::ZERO);
                self.grant(node, index, out);
            }
            _ => requester.deny(RequestKind::Acquire, DenialReason::Held, out),
        }
    }

    /// Returns whether the former holder of `grant` passes a check of group membership.
    pub(super) fn has_rejoined(
        &self,
        node: &Node<'_>,
        grant: GrantId,
        membership: Membership,
    ) -> bool {
        // `owners` is empty unless the check compares membership.
        let Some(&owner) = self.owners.get(grant.index()) else { return false };
        // A client cannot rejoin while its successor uses the same identity.
        let is_replaced = self.holder().is_some_and(|index| self.sessions[index].identity == owner);
        let needs_poll =
            node.settings.promises().lock_key == ComparedValue::Membership { needs_poll: true };
        match membership {
            Membership::Original => false,
            Membership::Removed => !is_replaced && !needs_poll,
            Membership::Rejoined => !is_replaced,
        }
    }

    /// Starts to move the lock to a waiter, if there is one.
    pub(in crate::model::service) fn start_rebalance(&mut self) {
        self.revoked_grant = if self.has_waiter() { self.held_grant() } else { None };
    }

    /// Asks the holder of a revoked grant to give it up. Called after each renewal.
    pub(super) fn request_revocation(
        &mut self,
        grant: GrantId,
        client: ProcessId,
        out: &mut Effects,
    ) {
        if self.revoked_grant == Some(grant)
            && self.session_of(grant).is_some()
            && self.has_waiter()
        {
            self.event_count = self.event_count.wrapping_add(1);
            let label = MessageName::new(client, RequestKind::Event, self.event_count).label();
            // Only the worker can poll, so a pause of that thread holds up the rebalance.
            let payload = Payload::Revoke { grant };
            out.push(Effect::Send { to: client, thread: Thread::Worker, label, payload });
        }
    }

    /// Closes the session of a holder that has given up `grant`.
    pub(super) fn complete_rebalance(
        &mut self,
        node: &Node<'_>,
        grant: GrantId,
        out: &mut Effects,
    ) {
        if let Some(index) = self.session_of(grant) {
            self.close(node, index, GrantEnd::Rebalance, out);
        }
    }

    fn has_waiter(&self) -> bool {
        self.sessions.iter().any(|session| session.status == Status::Waiting)
    }
}
