//! The events that wait for the program to poll its library: the report of an exceeded work limit,
//! the revocation of a grant, and rejoining a group.
//!
//! This models a Kafka consumer, whose library reports events only when the program calls `poll`.
//! A program polls during acquire and wait steps, and once it has completed its last step.

use std::mem;

use crate::model::client::context::{Context, slot};
use crate::model::client::program::Phase;
use crate::model::client::{Client, OpKind, TimedRound};
use crate::sim::id::GrantId;
use crate::sim::kernel::Thread;
use crate::sim::protocol::{LossSignal, Membership, Note, OnLoss, Payload, ReleaseChecks};

/// The events since the program's last poll.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Polling {
    /// Whether the timer for the work limit is set.
    is_working: bool,
    /// The grant that the library released at the work limit. The program does not know yet.
    exceeded: Option<GrantId>,
    /// The grant that the lock service has revoked.
    revoked: Option<GrantId>,
    /// Whether the client has left or rejoined its group since its latest grant.
    pub(super) membership: Membership,
}

impl Client {
    /// Polls if the next step waits, and otherwise starts the work limit's timer. Returns `false`
    /// if the step must not start, because the poll revealed a loss that stops or restarts the
    /// program.
    #[inline]
    pub(super) fn poll(&mut self, cx: &mut Context<'_>) -> bool {
        if self.program.op(cx).is_some_and(|op| !op.polls()) {
            self.start_work_timer(cx);
            return true;
        }

        // A poll consumes every pending event.
        let Polling { is_working, exceeded, revoked, membership } = mem::take(&mut self.polling);
        if is_working {
            cx.cancel_timer(slot::WORK_LIMIT);
        }

        // An event about any grant but the current one is out of date.
        let ended_grant =
            exceeded.or(revoked).filter(|grant| self.lease.believed_grant() == Some(*grant));
        // A client that has left its group, now or earlier, rejoins by polling.
        if ended_grant.is_some() || membership != Membership::Original {
            self.polling.membership = Membership::Rejoined;
        }
        let Some(grant) = ended_grant else { return true };

        // `exceed_work_limit` has already given up a grant that exceeded the limit.
        if exceeded.is_none() {
            self.give_up_grant(cx, Thread::Worker, Payload::Revoked { grant });
        }
        if self.lease.loss().is_some() {
            // The client has already detected this loss.
            return true;
        }

        let signal = if exceeded.is_some() { LossSignal::WorkLimit } else { LossSignal::Revoked };
        let would_restart =
            cx.lease().loss.on_loss == OnLoss::Restart && !self.program.is_between_rounds(cx);
        self.handle_reported_loss(cx, signal);

        // A restarted program is running too, but has already scheduled its own first step.
        let restarts = would_restart && self.lease.loss().is_some();
        self.program.phase() == Phase::Running && !restarts
    }

    /// Starts the timer for the work limit, unless it has been running since an earlier step.
    fn start_work_timer(&mut self, cx: &mut Context<'_>) {
        if let Some(limit) = cx.lease().renewal.work_limit
            && !self.polling.is_working
        {
            self.polling.is_working = true;
            cx.set_timeout(slot::WORK_LIMIT, Thread::Renewer, limit);
        }
    }

    /// Returns whether the program is in a step that polls, or has ended without exiting.
    fn is_polling(&self, cx: &Context<'_>) -> bool {
        self.program.phase() == Phase::Idle
            || (self.program.is_busy() && self.program.op(cx).is_some_and(OpKind::polls))
    }

    /// Gives up `grant` at the next poll.
    pub(super) fn handle_revoke(&mut self, cx: &mut Context<'_>, grant: GrantId) {
        self.polling.revoked = Some(grant);
        // During an acquire step, polling would stop the renewals that its request still needs.
        if self.is_polling(cx) && !self.program.is_acquiring(cx) {
            self.poll(cx);
        }
    }

    /// Records that a renewal or a lock request failed, so that the client is no longer in its
    /// group. A program that is polling rejoins immediately.
    pub(super) fn lose_membership(&mut self, cx: &Context<'_>) {
        if self.is_polling(cx) {
            self.polling.membership = Membership::Rejoined;
        } else if self.polling.membership == Membership::Original {
            self.polling.membership = Membership::Removed;
        }
    }

    /// Releases the lock from the background thread, while the program keeps working.
    pub(super) fn exceed_work_limit(&mut self, cx: &mut Context<'_>) {
        let Some(grant) = self.lease.believed_grant() else { return };
        self.polling.exceeded = Some(grant);
        cx.note(Note::WorkLimitExceeded { grant });
        let release = self.lease.direct_release(cx, grant, ReleaseChecks::Grant);
        self.give_up_grant(cx, Thread::Renewer, release);
    }

    /// Stops renewing and sends `payload`, without waiting for a response.
    fn give_up_grant(&mut self, cx: &mut Context<'_>, thread: Thread, payload: Payload) {
        self.renewal.clear();
        self.send_event(cx, thread, payload);
    }
}

impl OpKind {
    /// Returns whether the program polls its library during this operation.
    pub const fn polls(&self) -> bool {
        matches!(
            self,
            Self::Acquire { .. }
                | Self::TryAcquire { .. }
                | Self::Wait(_)
                | Self::WaitUntil(_)
                | Self::AwaitRound(TimedRound { index: 1.., .. })
        )
    }
}
