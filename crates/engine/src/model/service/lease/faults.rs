//! What can happen to the server: restarts, deletions, failovers and clock steps.

use super::requests::notify_loss;
use super::rules::AtExpiry;
use super::{Lease, LeaseServer};
use crate::model::service::description::RESTART;
use crate::model::service::promises::TokenReset;
use crate::model::service::{Effects, FaultEffect, Node, ServiceFault, ServiceSettings};
use crate::sim::id::FencingToken;
use crate::sim::kernel::Readings;
use crate::sim::protocol::{ClockKind, GrantEnd, Note};

pub(crate) const RESTART_WITHOUT_STATE: ServiceFault = ServiceFault {
    keyword: "restart-without-state",
    predicate: "lost its state in a restart",
    title: "lock service restart with data loss",
    short_title: Some("restart with data loss"),
    description: "the service restarts and loses the holder and the token counter",
    effect: FaultEffect::Restart,
    token_reset: TokenReset::Exceptional("the lock service never loses its token counter"),
};

pub(crate) const EVICT: ServiceFault = ServiceFault {
    keyword: "evict",
    predicate: "dropped the lease",
    title: "loss of the lease record",
    short_title: None,
    description: "the service silently loses the lease record but keeps the token counter",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Never,
};

pub(crate) const ADMIN_RELEASE: ServiceFault = ServiceFault {
    keyword: "admin-release",
    predicate: "revoked the lease early",
    title: "release by an administrator",
    short_title: None,
    description: "an administrator ends the lease; the token counter is kept",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Never,
};

pub(crate) const DELETE_RECORD: ServiceFault = ServiceFault {
    keyword: "delete-record",
    predicate: "had its lease record deleted",
    title: "deletion of the lease record",
    short_title: None,
    description: "the lease record is deleted, which resets the token counter",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Exceptional("nobody deletes the lease record"),
};

pub(crate) const FAILOVER: ServiceFault = ServiceFault {
    keyword: "failover",
    predicate: "failed over to a lagging replica",
    title: "failover to a replica",
    short_title: None,
    description: "the primary fails, and a replica that missed the last write takes over \
        immediately",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Exceptional("no failover promotes a replica that lags behind"),
};

/// The state that is replicated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Snapshot {
    lease: Option<Lease>,
    next_token: FencingToken,
    latest_token: Option<FencingToken>,
}

impl LeaseServer {
    pub(super) fn apply_fault(&mut self, node: &Node<'_>, fault: u16, out: &mut Effects) {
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

    /// Deletes the row and, depending on the cause, resets the token counter.
    pub(super) fn delete(&mut self, settings: &ServiceSettings, by: GrantEnd, out: &mut Effects) {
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

    /// Returns the replicated state. `has_ended` is cleared, because expiring is not a write.
    pub(super) fn snapshot(&self) -> Snapshot {
        let lease = self.lease.map(|lease| Lease { has_ended: false, ..lease });
        Snapshot { lease, next_token: self.next_token, latest_token: self.latest_token }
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

    /// Reevaluates the lease, which a clock step can expire early or revive.
    pub(super) fn handle_clock_step(&mut self, now: Readings, out: &mut Effects) {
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
}
