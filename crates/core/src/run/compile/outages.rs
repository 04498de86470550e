//! Derives the periods in which a client cannot reach the lock service.

use crate::model::client::ClientSettings;
use crate::run::compile::Compiler;
use crate::sim::id::ProcessId;
use crate::sim::kernel::{FaultKind, Setup};
use crate::sim::protocol::{CountedFrom, LeaseSettings, LossDetection};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::LeaseInfo;

impl Compiler<'_> {
    /// Records what the monitors need in order to tell whether a holder could have kept its lease.
    pub(super) fn compile_outages(&mut self, clients: &[ClientSettings]) {
        for (client, settings) in self.run_info.clients().zip(clients) {
            let ttl = self.service.idle_timeout().or(settings.lease.ttl.duration());
            let renew_every = settings.lease.renew_every;
            let checks_state = !settings.lease.deadline.local_check.reads_clock();
            let renew_deadline_name = self.scenario.service.setting_name("renew_deadline");
            let watches_timestamp = watches_timestamp(&settings.lease)
                && self.scenario.service.features().has_timestamp;
            let lease = LeaseInfo {
                ttl,
                renew_every,
                checks_state,
                watches_timestamp,
                renew_deadline_name,
            };
            self.run_info.leases.push(lease);
            let outages = quorum_outages(&self.kernel, client, settings);
            self.run_info.outages.extend(outages.into_iter().map(|range| (client, range)));
        }
    }
}

/// Returns whether a client's timer fires no later than the expiry that it was told.
fn watches_timestamp(lease: &LeaseSettings) -> bool {
    lease.deadline.counted_from == CountedFrom::Timestamp
        && lease.loss.loss_detection >= LossDetection::Deadline
        && lease.deadline.grace_period == Some(Duration::ZERO)
        && lease.deadline.poll_interval == Duration::ZERO
}

/// Returns the periods in which a client cannot reach a majority of the nodes that it uses.
fn quorum_outages(kernel: &Setup, client: ProcessId, settings: &ClientSettings) -> Vec<TimeRange> {
    let mut changes = Vec::new();
    for offset in 0..settings.fanout {
        let node = ProcessId(settings.node.0 + offset);
        for range in node_outages(kernel, client, node, settings.lease.ttl.duration()) {
            changes.extend([(range.from, offset, 1), (range.to, offset, -1)]);
        }
    }
    changes.sort_compact();
    let mut fault_counts = vec![0; usize::from(settings.fanout)];
    let mut outages = Vec::new();
    for (&(from, offset, change), &(to, ..)) in changes.iter().zip(changes.iter().skip(1)) {
        fault_counts[usize::from(offset)] += change;
        if fault_counts.iter().filter(|count| **count == 0).count() * 2 <= fault_counts.len() {
            outages.push(TimeRange::new(from, to));
        }
    }
    outages
}

/// Returns the periods in which a node is down, paused, cut off from the client, or so slow that a
/// round trip outlasts the TTL.
fn node_outages(
    kernel: &Setup,
    client: ProcessId,
    node: ProcessId,
    ttl: Option<Duration>,
) -> impl Iterator<Item = TimeRange> {
    let has_link = move |links: &[(ProcessId, ProcessId)]| {
        links.contains(&(client, node)) || links.contains(&(node, client))
    };
    let faults = kernel.faults.iter().filter_map(move |fault| {
        let duration = match &fault.kind {
            FaultKind::Partition(links) if has_link(links) => fault.duration,
            FaultKind::Slow(links, delay) if has_link(links) && delay.times(2) >= ttl? => {
                fault.duration
            }
            FaultKind::Stall(process) if *process == node => fault.duration,
            FaultKind::Crash(process, downtime) if *process == node => *downtime,
            _ => return None,
        };
        Some(TimeRange::new(fault.at, duration.map_or(Instant::MAX, |length| fault.at + length)))
    });
    let pauses = kernel.pauses.iter().filter(move |pause| pause.process == node);
    faults.chain(
        pauses.filter_map(|pause| pause.at.map(|at| TimeRange::new(at, at + pause.duration))),
    )
}
