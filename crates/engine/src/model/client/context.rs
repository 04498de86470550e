//! A client's view of the outside world while it handles one event.

use crate::model::client::{ClientSettings, WriteOp};
use crate::sim::id::{IdentityId, ProcessId, ResourceId};
use crate::sim::kernel::{Effect, Readings, Thread, When};
use crate::sim::protocol::{
    AfterLoss, Effects, LeaseSettings, MessageName, Note, OnLoss, OnUnansweredAcquire, Payload,
    Serial, SkipCause,
};
use crate::sim::time::{Duration, LocalTime};

/// The shortest interval between attempts. With zero, simulated time would stop advancing.
pub(super) const MIN_INTERVAL: Duration = Duration::from_micros(1);

/// The kernel timer slots of a client.
pub(super) mod slot {
    /// The end of work, a wait or a retry delay.
    pub(crate) const STEP: u8 = 0;
    /// The timeout of the current step's request, or the backoff before its retry.
    pub(crate) const REQUEST_TIMEOUT: u8 = 1;
    /// The timeout of a blocking acquire.
    pub(crate) const GIVE_UP: u8 = 2;
    /// The start of the next renewal.
    pub(crate) const RENEW: u8 = 3;
    /// The timeout of the outstanding renewal, or the backoff before its retry.
    pub(crate) const RENEW_TIMEOUT: u8 = 4;
    /// The end of the lease as the client sees it, and then the timeout of an automatic release.
    pub(crate) const DEADLINE: u8 = 5;
    /// The end of the delay between detecting a loss and stopping.
    pub(crate) const STOP: u8 = 6;
    /// The end of the time for which the client tolerates silence from the lock service.
    pub(crate) const DOUBT: u8 = 7;
    /// The end of the time for which the program may work without polling its library.
    pub(crate) const WORK_LIMIT: u8 = 8;
}

/// The addresses that a client needs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Wiring {
    pub(crate) me: ProcessId,
    /// The lock service node or Raft replica that the client connects to.
    pub(crate) service: ProcessId,
    /// The address of the first resource. The other resources have consecutive ids.
    pub(crate) first_resource: ProcessId,
    pub(crate) resource_count: u8,
}

impl Wiring {
    /// Returns the address of a resource. The id `resource_count` denotes the Raft register.
    pub(super) fn resource(&self, resource: ResourceId) -> ProcessId {
        if resource.0 == self.resource_count {
            return self.service;
        }
        ProcessId(self.first_resource.0 + resource.0)
    }
}

/// Returns why the condition of a write is false for a version of its resource, if it is.
pub(crate) type ConditionTest<'a> = &'a dyn Fn(&WriteOp, u32) -> Option<SkipCause>;

/// The inputs and the effect buffer for handling one event.
pub(super) struct Context<'a> {
    pub(super) settings: &'a ClientSettings,
    pub(super) wiring: Wiring,
    pub(super) now: Readings,
    pub(super) identity: IdentityId,
    /// The number of the process's connection, if the lock service keeps track of connections.
    pub(super) connection: Serial,
    pub(super) test: ConditionTest<'a>,
    pub(super) out: &'a mut Effects,
}

impl<'a> Context<'a> {
    pub(super) const fn lease(&self) -> &'a LeaseSettings {
        &self.settings.lease
    }

    /// Returns whether each request goes to several nodes, which vote on it, as in Redlock.
    pub(super) const fn needs_client_quorum(&self) -> bool {
        self.settings.fanout > 1
    }

    /// Returns whether the client subscribes to loss events.
    pub(super) fn watches_lock(&self) -> bool {
        self.lease().watches_lock()
    }

    /// Returns whether a blocking acquire ends at its first error, instead of retrying.
    pub(super) fn fails_on_error(&self) -> bool {
        self.lease().ownership.on_unanswered_acquire == OnUnansweredAcquire::Fail
    }

    /// Returns whether the client requests a lost lock again in the background.
    pub(super) fn reacquires(&self) -> bool {
        let LeaseSettings { loss, renew_every, .. } = self.lease();
        loss.after_loss == AfterLoss::Reacquire
            && loss.on_loss != OnLoss::Ignore
            && renew_every.is_some()
            && self.settings.opens_session
    }

    /// Returns whether the deadline clock has yet to reach `deadline`. `None` is never reached.
    pub(super) fn is_before(&self, deadline: Option<LocalTime>) -> bool {
        let now = self.lease().deadline.deadline_clock.read(self.now);
        deadline.is_none_or(|deadline| now < deadline)
    }

    #[inline]
    pub(super) fn note(&mut self, note: Note) {
        self.out.push(Effect::Note(note));
    }

    /// Sends a message. A message to a lock service with independent nodes goes to every node.
    #[inline]
    pub(super) fn send(
        &mut self,
        to: ProcessId,
        thread: Thread,
        name: MessageName,
        payload: Payload,
    ) {
        let recipient_count = if to == self.wiring.service { self.settings.fanout } else { 1 };
        // The nodes have consecutive ids.
        for to in (to.0..to.0 + recipient_count).map(ProcessId) {
            self.out.push(Effect::Send { to, thread, label: name.label(), payload });
        }
    }

    #[inline]
    pub(super) fn set_timer(&mut self, slot: u8, thread: Thread, when: When) {
        self.out.push(Effect::SetTimer { slot, thread, when });
    }

    /// Sets a timer that fires after `delay` on the monotonic clock.
    #[inline]
    pub(super) fn set_timeout(&mut self, slot: u8, thread: Thread, delay: Duration) {
        self.set_timer(slot, thread, When::Monotonic(self.now.monotonic + delay));
    }

    /// Starts the timeout of a request that is sent now, replacing any timer in `slot`.
    #[inline]
    pub(super) fn start_request_timeout(&mut self, slot: u8, thread: Thread, request: MessageName) {
        match self.lease().retry.timeout_for(request.kind) {
            Some(timeout) => self.set_timeout(slot, thread, timeout),
            None => self.cancel_timer(slot),
        }
    }

    /// Blocks the current step until `when`.
    pub(super) fn sleep_until(&mut self, when: When) {
        self.set_timer(slot::STEP, Thread::Worker, when);
    }

    #[inline]
    pub(super) fn cancel_timer(&mut self, slot: u8) {
        self.out.push(Effect::CancelTimer { slot });
    }
}
