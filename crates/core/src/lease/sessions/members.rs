//! Duplicate identities and rejoining members in session-based locks.

use super::{Sessions, Status};
use crate::id::IdentityId;
use crate::kernel::Effect;
use crate::lease::{Effects, Node, Requester};
use crate::protocol::{DenialReason, GrantEnd, Note, Payload, RequestKind};
use crate::time::Duration;

/// The handling of a lock request whose identity already has a session with another client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::lease) enum SharedIdentity {
    /// Both clients use the session.
    SharesSession,
    /// The newcomer takes over the session, including its token.
    TakesOver,
    /// The request is denied.
    Denied,
}

impl Sessions {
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
                (session.requester, session.status) = (requester, Status::Idle);
                session.extend(&self.rules, node.now, Duration::ZERO);
                self.grant(node, index, out);
            }
            _ => requester.deny(RequestKind::Acquire, DenialReason::Held, out),
        }
    }

    /// Makes a former holder a member again when it sends a heartbeat or a lock request.
    pub(super) fn rejoin(&mut self, request: &Payload) {
        if !self.members.is_empty()
            && (self.rules.rejoins_on_renewal || matches!(request, Payload::Acquire { .. }))
            && let Payload::Acquire { identity, .. } | Payload::Renew { identity, .. } = *request
            && self.holder().is_none_or(|index| self.sessions[index].identity != identity)
        {
            for (owner, has_rejoined) in &mut self.members {
                *has_rejoined |= *owner == identity;
            }
        }
    }
}
