//! Sending and delivering messages.
//!
//! A message occupies a slot in [`Kernel::messages`] from when it is sent until it is handled or
//! lost. It can be lost at either end of its trip, because faults start and end on the way.

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::network::{Message, duplicate_delays};
use crate::sim::kernel::queue::{Class, Event, Key};
use crate::sim::kernel::{
    Hop, Kernel, KernelRecordKind, Label, LossCause, Observer, Setup, Thread, Wake,
};
use crate::sim::time::{Duration, Instant};

/// A message that a process is about to send.
#[derive(Clone, Copy)]
pub(super) struct Outgoing<'a, P> {
    pub(super) from: ProcessId,
    pub(super) to: ProcessId,
    pub(super) thread: Thread,
    pub(super) label: Label,
    pub(super) payload: &'a P,
}

impl<P: Copy> Outgoing<'_, P> {
    fn into_message(self, sent: RecordId) -> Message<P> {
        let Self { from, to, thread, label, payload } = self;
        Message {
            sent,
            from,
            to,
            thread,
            label,
            payload: *payload,
            delivery_record: None,
            is_refused: false,
        }
    }
}

impl<P: Copy> Kernel<P> {
    /// Sends a message. Most messages meet no fault, so that case is inlined.
    #[inline(always)]
    pub(super) fn send<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        outgoing: Outgoing<'_, P>,
        observer: &mut O,
    ) {
        let Some(latency) = self.network.fault_free_latency(setup, outgoing.from, outgoing.to)
        else {
            return self.send_with_faults(setup, outgoing, observer);
        };
        let sent = self.record_sent(outgoing, Some(self.now + latency), observer);
        self.schedule_delivery(latency, outgoing.into_message(sent));
    }

    #[inline(always)]
    fn record_sent<N: Copy, O: Observer<P, N>>(
        &mut self,
        outgoing: Outgoing<'_, P>,
        arrives_at: Option<Instant>,
        observer: &mut O,
    ) -> RecordId {
        let Outgoing { from, to, label, payload, .. } = outgoing;
        let kind = || KernelRecordKind::Sent { to, label, payload: *payload, arrives_at };
        self.record_if(observer.wants_message(payload), from, self.cause, kind, observer)
    }

    #[inline(never)]
    fn send_with_faults<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        outgoing: Outgoing<'_, P>,
        observer: &mut O,
    ) {
        let Outgoing { from, to, label, .. } = outgoing;
        let mut delivery = self.network.delivery(setup, from, to, label);
        let loss = if delivery.is_dropped {
            Some(LossCause::Dropped)
        } else if self.network.is_partitioned(from, to) {
            // TCP turns the outage into a delay, unless it gives up first.
            let link = Hop { from, to };
            let resent_at =
                self.network.retransmit(setup, &self.unions, link, label, self.now, self.now);
            delivery.delay += resent_at.unwrap_or(self.now).since(self.now);
            resent_at.is_none().then_some(LossCause::Partition)
        } else {
            // After an outage, a message waits for the retransmission or for a new connection.
            if let Some(stall) = self.network.stall(Hop { from, to }, self.now) {
                delivery.delay += stall.until.since(self.now);
            }
            None
        };

        let arrives_at = loss.is_none().then_some(self.now + delivery.delay);
        let sent = self.record_sent(outgoing, arrives_at, observer);
        if let Some(reason) = loss {
            let kind = KernelRecordKind::Lost { message: sent, from, label, reason };
            self.record_with_cause(to, Some(sent), kind, observer);
            return;
        }

        let message = outgoing.into_message(sent);
        self.schedule_delivery(delivery.delay, message);
        if delivery.is_duplicated {
            for extra_delay in duplicate_delays(setup, label) {
                self.schedule_delivery(delivery.delay + extra_delay, message);
            }
        }
    }

    #[inline(always)]
    fn schedule_delivery(&mut self, delay: Duration, message: Message<P>) {
        let index = if let Some(index) = self.free_slots.pop() {
            self.messages[index as usize] = message;
            index
        } else {
            self.messages.push(message);
            self.messages.len() as u32 - 1
        };
        self.queue.push(self.now + delay, Class::Delivery, Event::Deliver { message: index });
    }

    /// Handles the arrival of the message in slot `index`. It may still be lost or retransmitted.
    pub(super) fn deliver<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        key: Key,
        index: u32,
        observer: &mut O,
    ) -> Option<(ProcessId, Wake<P>)> {
        let Message { sent, to, from, label, .. } = self.messages[index as usize];
        let loss = if self.network.is_partitioned(from, to) {
            Some(LossCause::Partition)
        } else if self.is_down(to) {
            Some(LossCause::ReceiverDown)
        } else {
            None
        };
        if let Some(reason) = loss {
            self.fail_delivery(setup, index, reason, observer);
            return None;
        }

        let kind = || KernelRecordKind::Delivered { message: sent, from, label };
        let number = self.record_if(observer.wants_delivery(label), to, Some(sent), kind, observer);
        self.messages[index as usize].delivery_record = Some(number);
        self.dispatch(key, index)
    }

    /// Refuses, retransmits or loses the message in slot `index`, which cannot be delivered now.
    fn fail_delivery<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        index: u32,
        reason: LossCause,
        observer: &mut O,
    ) {
        let Message { sent, to, from, label, .. } = self.messages[index as usize];
        // A refusal has to travel back to a sender that is still there.
        let is_refused = reason == LossCause::ReceiverDown
            && setup.fails_fast(from, to)
            && !self.is_down(from)
            && !self.network.is_partitioned(to, from);
        let sent_at = self.now - self.network.latency(setup, from, to);
        if !is_refused
            && let Some(arrives_at) = self.network.retransmit(
                setup,
                &self.unions,
                Hop { from, to },
                label,
                sent_at,
                self.now,
            )
        {
            return self.queue.push(arrives_at, Class::Delivery, Event::Deliver { message: index });
        }

        let kind = KernelRecordKind::Lost { message: sent, from, label, reason };
        let lost = self.record_with_cause(to, Some(sent), kind, observer);
        if is_refused {
            self.refuse(setup, index, lost);
        } else {
            self.free_slots.push(index);
        }
    }

    /// Tells the sender of a message that its connection was refused, as a TCP reset does.
    fn refuse(&mut self, setup: &Setup, index: u32, lost: RecordId) {
        let message = &mut self.messages[index as usize];
        // The message itself travels back, so that it keeps its slot and its label.
        std::mem::swap(&mut message.from, &mut message.to);
        message.delivery_record = Some(lost);
        message.is_refused = true;

        let delay = self.network.latency(setup, message.from, message.to);
        let incarnation = self.processes[message.to.index()].incarnation;
        let event = Event::Handle { message: index, incarnation };
        self.queue.push(self.now + delay, Class::Delivery, event);
    }

    /// Passes a delivered message to its process, or defers it while the process is paused.
    #[inline(always)]
    pub(super) fn dispatch(&mut self, key: Key, index: u32) -> Option<(ProcessId, Wake<P>)> {
        let Message { from, to, thread, label, payload, delivery_record, is_refused, .. } =
            self.messages[index as usize];
        let incarnation = self.processes[to.index()].incarnation;
        let event = Event::Handle { message: index, incarnation };
        if self.defer_if_paused(key, to, thread, event) {
            return None;
        }
        self.free_slots.push(index);
        self.cause = delivery_record;
        if is_refused {
            return Some((to, Wake::ConnectionRefused { by: from, label }));
        }
        Some((to, Wake::Message { from, thread, label, payload }))
    }

    /// Returns whether packets get from one process's machine to another's, and back.
    pub(crate) fn is_reachable(&self, from: ProcessId, to: ProcessId) -> bool {
        !self.network.is_partitioned(from, to) && !self.network.is_partitioned(to, from)
    }

    /// Returns whether a process or its host is down.
    pub(super) fn is_down(&self, process: ProcessId) -> bool {
        let state = &self.processes[process.index()];
        state.is_down || state.host.is_some_and(|host| self.processes[host.index()].is_down)
    }
}
