//! TCP retransmission, which turns a short outage into a delay.
//!
//! The backoff is that of Linux on a fast network. Measured on loopback, a lost segment is resent
//! after 0.21, 0.42, 0.85, 1.7, 3.3, 6.8 and 13.4 s. The first attempt is a tail loss probe, which
//! does not double the timeout.

use crate::sim::kernel::union::FaultUnion;
use crate::sim::kernel::{Connections, FaultKind, Hop, Label, Setup};
use crate::sim::time::{Duration, Instant};

const MIN_BACKOFF: Duration = Duration::from_millis(210);
pub(crate) const MAX_BACKOFF: Duration = Duration::from_seconds(120);
/// The time that Linux keeps retransmitting after a process has exited (`tcp_orphan_retries`).
const ORPHAN_TIMEOUT: Duration = Duration::from_seconds(100);

/// A period in which one direction of a connection delivers nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stall {
    pub(crate) link: Hop,
    /// The first retransmission after the outage, or the time at which the connection is abandoned.
    pub(crate) until: Instant,
    /// Whether the stall ends with a retransmission.
    pub(crate) recovers: bool,
    /// Whether later messages on the link have to wait too.
    pub(crate) is_shared: bool,
}

impl Stall {
    /// Returns the stall that begins when a message is lost at `now`, or `None` if the message is
    /// not retransmitted. The sender's timeout counts from `sent_at`.
    /// `faults` are those that have started.
    pub(crate) fn begin(
        setup: &Setup,
        faults: &[FaultUnion],
        link: Hop,
        label: Label,
        sent_at: Instant,
        now: Instant,
    ) -> Option<Self> {
        let connections = setup.connections(link.from, link.to)?;
        let outages =
            faults.iter().filter_map(|fault| Outage::of(*fault, setup, connections, link));
        // The link reopens when the last of its current outages ends.
        let Outage { reopens_at, shared_timeout } =
            outages.filter(|outage| now < outage.reopens_at).max()?;

        let mut timeout = shared_timeout.unwrap_or_else(|| own_timeout(connections, link, label));
        if faults.iter().any(|fault| fault.keeps_down(setup, link.from, now)) {
            // The operating system of a crashed sender keeps retransmitting, but not for as long.
            timeout = timeout.min(ORPHAN_TIMEOUT);
        }
        let abandoned_at = sent_at + timeout;

        // Waiting as long as has already passed doubles the backoff each time.
        let mut retry_at = now;
        while retry_at < reopens_at.min(abandoned_at) {
            retry_at += retry_at.since(now).clamp(MIN_BACKOFF, MAX_BACKOFF);
        }
        let until = retry_at.min(abandoned_at);
        let recovers = retry_at < abandoned_at;
        Some(Self { link, until, recovers, is_shared: shared_timeout.is_some() })
    }
}

/// Returns the time for which a message is retransmitted if it has a connection of its own.
fn own_timeout(connections: &Connections, link: Hop, label: Label) -> Duration {
    let is_notification =
        connections.servers.contains(&link.from) && connections.notifications.contains(&label);
    // No client is waiting for a notification, so only the operating system gives up on it.
    if is_notification { Connections::KERNEL_TIMEOUT } else { connections.timeout }
}

/// A fault's effect on one link. Outages sort by their end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Outage {
    reopens_at: Instant,
    /// The timeout of the connection that all messages share, if it survives the fault.
    shared_timeout: Option<Duration>,
}

impl Outage {
    /// Returns the outage that `fault` causes on `link`, if any.
    fn of(fault: FaultUnion, setup: &Setup, connections: &Connections, link: Hop) -> Option<Self> {
        let receiver = setup.processes[link.to.index()].hosted_by.unwrap_or(link.to);
        match fault.kind(setup) {
            FaultKind::Partition(links) if links.contains(&link) => {
                Some(Self { reopens_at: fault.until, shared_timeout: connections.shared_timeout })
            }
            // A crash resets every connection, and each request then tries to open a new one.
            FaultKind::Crash(process, _)
                if *process == receiver && connections.servers.contains(process) =>
            {
                Some(Self { reopens_at: fault.until, shared_timeout: None })
            }
            _ => None,
        }
    }
}
