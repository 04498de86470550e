//! Network links: latency, partitions and message faults.
//!
//! A link carries messages in one direction. On a link that uses TCP, an outage causes a *stall*:
//! messages are held up until a retransmission gets through, instead of being lost.

use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::retransmission::Stall;
use crate::sim::kernel::union::FaultUnion;
use crate::sim::kernel::{FaultKind, Hop, Label, MessageFault, Setup, Thread};
use crate::sim::time::{Duration, Instant};

/// A message that is in flight or waiting for a paused process.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Message<P> {
    /// The `Sent` record, which identifies the message.
    pub(crate) sent: RecordId,
    pub(crate) from: ProcessId,
    pub(crate) to: ProcessId,
    pub(crate) thread: Thread,
    pub(crate) label: Label,
    pub(crate) payload: P,
    /// The record of its arrival, once it has arrived.
    pub(crate) delivery_record: Option<RecordId>,
    /// Whether the connection was refused. If so, `from` and `to` have been swapped.
    pub(crate) is_refused: bool,
}

/// The combined effect of latency and faults on one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Delivery {
    pub(crate) is_dropped: bool,
    pub(crate) delay: Duration,
    pub(crate) is_duplicated: bool,
}

/// A latency that overrides the configured one while a fault lasts.
#[derive(Clone, Copy, Debug)]
struct Slowdown {
    link: Hop,
    latency: Duration,
    /// An index into [`Setup::faults`].
    fault: u16,
}

/// The state of all links.
#[derive(Debug, Default)]
pub(crate) struct Network {
    process_count: usize,
    /// The number of active partitions on each link. Empty until the first partition.
    partitions: Vec<u16>,
    /// Active slowdowns. The latest one for a link wins.
    slowdowns: Vec<Slowdown>,
    /// The latest stall of each persistent connection that has had one.
    stalls: Vec<Stall>,
}

clone_in_place!(Network { process_count, partitions, slowdowns, stalls });

impl Network {
    pub(crate) fn reset(&mut self, process_count: usize) {
        self.process_count = process_count;
        self.partitions.clear();
        self.slowdowns.clear();
        self.stalls.clear();
    }

    /// Returns the stall that holds up new messages on a link.
    #[inline]
    pub(crate) fn stall(&self, link: Hop, now: Instant) -> Option<Stall> {
        self.stalls.iter().copied().find(|stall| stall.link == link && now < stall.until)
    }

    /// Handles a message that cannot get through at `now`. Returns the time of its successful
    /// retransmission, if there will be one.
    pub(crate) fn retransmit(
        &mut self,
        setup: &Setup,
        faults: &[FaultUnion],
        link: Hop,
        label: Label,
        sent_at: Instant,
        now: Instant,
    ) -> Option<Instant> {
        let stall = self
            .stall(link, now)
            .or_else(|| Stall::begin(setup, faults, link, label, sent_at, now))?;
        if stall.is_shared {
            // Later messages on the connection have to wait for the same retransmission.
            self.stalls.retain(|other| other.link != link);
            self.stalls.push(stall);
        }
        stall.recovers.then_some(stall.until)
    }

    /// Resets the connections of a process that has crashed.
    pub(crate) fn disconnect(&mut self, process: ProcessId) {
        self.stalls.retain(|Stall { link, .. }| link.from != process && link.to != process);
    }

    fn link_index(&self, from: ProcessId, to: ProcessId) -> usize {
        from.index() * self.process_count + to.index()
    }

    /// Returns whether the link is partitioned in this direction.
    pub(crate) fn is_partitioned(&self, from: ProcessId, to: ProcessId) -> bool {
        self.partitions.get(self.link_index(from, to)).is_some_and(|&partitions| partitions > 0)
    }

    /// Applies a link fault. `fault` is its index in [`Setup::faults`].
    pub(crate) fn apply(&mut self, fault: u16, kind: &FaultKind) {
        match kind {
            FaultKind::Partition(links) => {
                self.partitions.resize(self.process_count * self.process_count, 0);
                for &Hop { from, to } in links {
                    let link = self.link_index(from, to);
                    self.partitions[link] += 1;
                }
            }
            FaultKind::Slow(links, latency) => {
                for &link in links {
                    self.slowdowns.push(Slowdown { link, latency: *latency, fault });
                }
            }
            _ => {}
        }
    }

    /// Reverts a link fault.
    pub(crate) fn revert(&mut self, fault: u16, kind: &FaultKind) {
        match kind {
            FaultKind::Partition(links) => {
                for &Hop { from, to } in links {
                    let link = self.link_index(from, to);
                    self.partitions[link] -= 1;
                }
            }
            FaultKind::Slow(..) => self.slowdowns.retain(|slowdown| slowdown.fault != fault),
            _ => {}
        }
    }

    /// Returns the latency of a link, or `None` if a fault may affect a message that is sent now.
    #[inline]
    pub(crate) fn fault_free_latency(
        &self,
        setup: &Setup,
        from: ProcessId,
        to: ProcessId,
    ) -> Option<Duration> {
        let is_fault_free = self.partitions.is_empty()
            && self.slowdowns.is_empty()
            && self.stalls.is_empty()
            && setup.message_faults.is_empty();
        is_fault_free.then(|| setup.one_way[self.link_index(from, to)])
    }

    /// Returns the current latency of a link.
    #[inline]
    pub(crate) fn latency(&self, setup: &Setup, from: ProcessId, to: ProcessId) -> Duration {
        match self.slowdowns.iter().rfind(|slowdown| slowdown.link == Hop { from, to }) {
            Some(slowdown) => slowdown.latency,
            None => setup.one_way[self.link_index(from, to)],
        }
    }

    /// Computes the latency and faults of a message that is sent now.
    #[inline]
    pub(crate) fn delivery(
        &self,
        setup: &Setup,
        from: ProcessId,
        to: ProcessId,
        label: Label,
    ) -> Delivery {
        let delay = self.latency(setup, from, to);
        let mut delivery = Delivery { is_dropped: false, delay, is_duplicated: false };
        if setup.message_faults.is_empty() {
            return delivery;
        }
        let applies = |fault: &MessageFault| setup.fault_applies(label, *fault, Hop { from, to });
        for fault in message_faults_for(setup, label).filter(applies) {
            match fault {
                MessageFault::Delay(by) => delivery.delay += by,
                MessageFault::Drop => delivery.is_dropped = true,
                MessageFault::Duplicate(_) => delivery.is_duplicated = true,
            }
        }
        delivery
    }
}

/// Returns the delay of each duplicate, relative to the original.
pub(crate) fn duplicate_delays(setup: &Setup, label: Label) -> impl Iterator<Item = Duration> {
    message_faults_for(setup, label).filter_map(|fault| match fault {
        MessageFault::Duplicate(after) => Some(after),
        MessageFault::Delay(_) | MessageFault::Drop => None,
    })
}

/// Finds the faults of a message by binary search.
fn message_faults_for(setup: &Setup, label: Label) -> impl Iterator<Item = MessageFault> {
    let first = setup.message_faults.partition_point(|entry| entry.label < label);
    let rest = setup.message_faults[first..].iter();
    rest.take_while(move |entry| entry.label == label).map(|entry| entry.fault)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::kernel::MessageFaultSetup;

    const A: ProcessId = ProcessId(0);
    const B: ProcessId = ProcessId(1);
    const PROCESS_COUNT: usize = 2;
    const FIRST_FAULT: u16 = 0;
    const SECOND_FAULT: u16 = 1;

    /// Returns a setup in which every link takes 1 ms.
    fn setup(message_faults: Vec<MessageFaultSetup>) -> Setup {
        let one_way = vec![Duration::from_millis(1); PROCESS_COUNT * PROCESS_COUNT];
        Setup { one_way, message_faults, ..Setup::default() }
    }

    #[test]
    fn overlapping_partitions_heal_one_by_one() {
        let mut network = Network::default();
        network.reset(PROCESS_COUNT);
        let partition = FaultKind::Partition(vec![Hop { from: A, to: B }]);
        network.apply(FIRST_FAULT, &partition);
        network.apply(SECOND_FAULT, &partition);

        network.revert(FIRST_FAULT, &partition);
        assert!(network.is_partitioned(A, B));
        assert!(!network.is_partitioned(B, A));

        network.revert(SECOND_FAULT, &partition);
        assert!(!network.is_partitioned(A, B));
    }

    #[test]
    fn message_delay_adds_to_link_latency() {
        let mut network = Network::default();
        network.reset(PROCESS_COUNT);
        let slow_link = FaultKind::Slow(vec![Hop { from: A, to: B }], Duration::from_millis(300));
        network.apply(FIRST_FAULT, &slow_link);

        let dropped = Label(4);
        let delayed = Label(5);
        let unaffected = Label(6);
        let duplicate_after = Duration::from_millis(7);
        let setup = setup(vec![
            MessageFaultSetup { label: dropped, fault: MessageFault::Drop },
            MessageFaultSetup {
                label: delayed,
                fault: MessageFault::Delay(Duration::from_millis(20)),
            },
            MessageFaultSetup { label: delayed, fault: MessageFault::Duplicate(duplicate_after) },
        ]);

        let delivery = network.delivery(&setup, A, B, delayed);
        assert_eq!(delivery.delay, Duration::from_millis(320));
        assert!(delivery.is_duplicated);
        assert!(duplicate_delays(&setup, delayed).eq([duplicate_after]));
        assert!(!delivery.is_dropped);

        assert!(network.delivery(&setup, A, B, dropped).is_dropped);
        assert_eq!(network.delivery(&setup, B, A, unaffected).delay, Duration::from_millis(1));
    }
}
