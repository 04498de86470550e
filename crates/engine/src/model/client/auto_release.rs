//! The release that a client attempts when its deadline passes, before it reports the loss.
//!
//! The program keeps working in the meantime, so a slow release lets it overlap with a successor.

use crate::model::client::context::{Context, slot};
use crate::model::client::{Client, OpKind};
use crate::sim::kernel::Thread;
use crate::sim::protocol::{AutoRelease, LossSignal, MessageName, Note, Payload, RequestKind};

impl Client {
    /// Handles the deadline timer, which also serves as the timeout of the release. It therefore
    /// starts the release when it first fires, and reports the loss if it fires again.
    pub(super) fn handle_deadline(&mut self, cx: &mut Context<'_>) {
        let should_release = cx.lease().ownership.auto_release == AutoRelease::OnStop
            && self.lease.is_active()
            && self.lease.auto_release().is_none();
        if should_release
            && let Some(grant) = self.lease.grant()
            && let Some(payload) = self.lease.release_payload(cx)
        {
            cx.note(Note::AutoReleaseStarted { grant });
            self.renewal.clear();
            let name = self.next_auto_release_name(cx);
            self.send_auto_release(cx, name, payload);
        } else {
            self.handle_loss(cx, LossSignal::Deadline);
        }
    }

    /// Names a release that is not a step. The numbers continue after those of the release steps.
    pub(super) fn next_auto_release_name(&mut self, cx: &Context<'_>) -> MessageName {
        self.auto_release_count = self.auto_release_count.saturating_add(1);
        let release_steps = cx.settings.program.iter().filter(|op| op.kind == OpKind::Release);
        let last_step_number = release_steps.map(|op| op.n).max().unwrap_or(0);
        let n = last_step_number.saturating_add(self.auto_release_count);
        MessageName::new(cx.wiring.me, RequestKind::Release, n)
    }

    pub(super) fn handle_auto_release_response(&mut self, cx: &mut Context<'_>, response: Payload) {
        // If the first request only read the lock record, a second one releases the lock.
        if let Payload::Record(record) = response
            && let Some(payload) = self.lease.record_release_payload(record, cx.now.wall)
            && let Some(first_request) = self.lease.auto_release()
        {
            let name = MessageName { attempt: 2, ..first_request };
            return self.send_auto_release(cx, name, payload);
        }
        self.end_auto_release(cx);
    }

    /// Reports the loss, whether or not the release succeeded.
    pub(super) fn end_auto_release(&mut self, cx: &mut Context<'_>) {
        cx.cancel_timer(slot::DEADLINE);
        self.handle_loss(cx, LossSignal::Deadline);
    }

    fn send_auto_release(&mut self, cx: &mut Context<'_>, name: MessageName, payload: Payload) {
        self.lease.set_auto_release(name);
        cx.send(cx.wiring.service, Thread::Any, name, payload);
        cx.start_request_timeout(slot::DEADLINE, Thread::Any, name);
    }
}
