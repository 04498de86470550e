//! The limit on the time that a holder may work without polling its library.

use crate::client::context::{Context, slot};
use crate::client::program::Phase;
use crate::client::{Client, OpKind};
use crate::id::GrantId;
use crate::kernel::Thread;
use crate::protocol::{LossSignal, MessageName, Note, OnLoss, Payload, ReleaseChecks, RequestKind};

/// The program's activity since its last poll.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Polling {
    #[default]
    Idle,
    /// The program is working, and the timer is set.
    Working,
    /// The library has released this grant, but has not told the program yet.
    Exceeded(GrantId),
}

impl Client {
    /// Polls if the next step waits, and otherwise starts the timer. Returns `false` if the step
    /// must not start, because the poll revealed a loss that stops or restarts the program.
    pub(super) fn poll(&mut self, cx: &mut Context<'_>) -> bool {
        let Some(limit) = cx.lease().renewal.work_limit else { return true };
        if self.program.op(cx).is_some_and(|op| !op.polls()) {
            if self.polling == Polling::Idle {
                self.polling = Polling::Working;
                cx.set_timeout(slot::WORK_LIMIT, Thread::Renewer, limit);
            }
            return true;
        }
        cx.cancel_timer(slot::WORK_LIMIT);
        let Polling::Exceeded(grant) = std::mem::take(&mut self.polling) else { return true };
        if self.lease.believed_grant() != Some(grant) || self.lease.loss().is_some() {
            return true;
        }
        self.handle_reported_loss(cx, LossSignal::WorkLimit);
        let restarts = self.lease.loss().is_some() && cx.lease().loss.action == OnLoss::Restart;
        self.program.phase() == Phase::Running && !restarts
    }

    /// Releases the lock from the background thread, while the program keeps working.
    pub(super) fn exceed_work_limit(&mut self, cx: &mut Context<'_>) {
        let Some(grant) = self.lease.believed_grant() else { return };
        self.polling = Polling::Exceeded(grant);
        self.renewal.clear();
        cx.note(Note::WorkLimitExceeded { grant });
        self.event_count = self.event_count.saturating_add(1);
        let name = MessageName::new(cx.wiring.me, RequestKind::Event, self.event_count);
        let release =
            Payload::Release { identity: cx.identity, grant, checks: ReleaseChecks::Grant };
        cx.send(cx.wiring.service, Thread::Renewer, name, release);
    }
}

impl OpKind {
    /// Returns whether the program polls its library during this operation.
    pub(crate) const fn polls(&self) -> bool {
        matches!(
            self,
            Self::Acquire { .. }
                | Self::TryAcquire { .. }
                | Self::Wait(_)
                | Self::WaitUntil(_)
                | Self::AwaitIteration { .. }
        )
    }
}
