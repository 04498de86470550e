//! The faults of session-based lock services.

use super::{Sessions, Status, slot, timer};
use crate::model::service::description::RESTART;
use crate::model::service::lease::faults::{ADMIN_RELEASE, DELETE_RECORD, EVICT};
use crate::model::service::promises::TokenReset;
use crate::model::service::{Effects, FaultEffect, Node, ServiceFault};
use crate::sim::protocol::{GrantEnd, Note};
use crate::sim::time::Duration;

pub(in crate::model::service) const LEADER_CHANGE: ServiceFault = ServiceFault {
    keyword: "leader-change",
    predicate: "elected a new leader (which resets TTLs)",
    title: "lock service leader change",
    short_title: Some("leader change"),
    description: "another server becomes the leader and resets the TTL of every session",
    effect: FaultEffect::Restart,
    token_reset: TokenReset::Never,
};

pub(in crate::model::service) const OLD_LEADER: ServiceFault = ServiceFault {
    keyword: "old-leader",
    predicate: "let a deposed leader acknowledge renewals",
    title: "deposed leader that still responds",
    short_title: None,
    description: "another server becomes the leader, but the old one does not notice: it keeps \
        acknowledging the holder's renewals, which have no effect, until the next `leader-change` \
        or `restart`",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Never,
};

impl Sessions {
    /// Gives every session a full TTL, because a new leader does not know when each was renewed.
    pub(super) fn become_leader(&mut self, node: &Node<'_>, out: &mut Effects) {
        for session in &mut self.sessions {
            session.extend(&self.rules, node.now, self.rules.failover_grace);
            if let (Status::Holding, Some(grant)) = (session.status, session.grant) {
                session.note(Note::TtlReset { grant }, out);
            }
        }
        self.rules.hooks.on_new_leader(self, node, out);
        // Unless a fault says otherwise, the next change of leader is a restart after a crash.
        self.replays_log = true;
    }

    /// Applies the service fault with the keyword `fault`.
    pub(super) fn apply_fault(&mut self, node: &Node<'_>, fault: &str, out: &mut Effects) {
        let is_restart = fault == RESTART.keyword;
        let keeps_old_leader = fault == OLD_LEADER.keyword;
        if is_restart || keeps_old_leader || fault == LEADER_CHANGE.keyword {
            self.replays_log = is_restart;
            self.grant_at_old_leader = if keeps_old_leader { self.held_grant() } else { None };
            // If the fault includes downtime, the crash cancels this timer, and `Wake::Restarted`
            // calls `become_leader` instead.
            out.push(timer(slot::NEW_LEADER, node.now.monotonic + Duration::from_micros(1)));
        } else if fault == ADMIN_RELEASE.keyword
            && let Some(holder) = self.holder()
        {
            self.close(node, holder, GrantEnd::AdminRelease, out);
        } else if fault == EVICT.keyword
            && let Some(holder) = self.holder()
        {
            self.delete_entry(node, holder, GrantEnd::Evicted, out);
        } else if fault == DELETE_RECORD.keyword {
            self.delete_lock(node, out);
        } else {
            self.rules.hooks.on_fault(self, node, fault, out);
        }
    }
}
