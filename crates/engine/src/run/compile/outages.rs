//! Derives the periods in which a client cannot reach the lock service.

use crate::model::client::ClientSettings;
use crate::run::compile::Compiler;
use crate::sim::id::ProcessId;
use crate::sim::kernel::{FaultKind, Hop, Setup};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::{LeaseInfo, ServiceOutage};

impl Compiler<'_> {
    /// Records what the monitors need in order to tell whether a holder could have kept its lease.
    pub(super) fn compile_outages(&mut self, clients: &[ClientSettings]) {
        for (client, settings) in self.run_info.clients().zip(clients) {
            let lease = &settings.lease;
            let service = &self.scenario.service;
            self.run_info.leases.push(LeaseInfo {
                ttl: self.service.idle_timeout().or(lease.ttl.duration()),
                renew_every: lease.renew_every,
                has_client_side_expiry: service.features().has_client_side_expiry,
                checks_state: !lease.deadline.local_check.reads_clock(),
                renew_deadline_name: service.setting_name("renew_deadline"),
            });

            let outages = quorum_outages(&self.kernel, client, settings);
            self.run_info
                .outages
                .extend(outages.into_iter().map(|range| ServiceOutage { client, range }));
        }
    }
}

/// The start or the end of one node's outage. Edges sort by time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct OutageEdge {
    at: Instant,
    /// The node's index among the nodes that the client uses.
    node_index: u8,
    /// The change in the number of the node's ongoing outages: 1 at a start, -1 at an end.
    change: i32,
}

/// Returns the periods in which a client cannot reach a majority of the nodes that it uses.
fn quorum_outages(kernel: &Setup, client: ProcessId, settings: &ClientSettings) -> Vec<TimeRange> {
    // The client uses `fanout` consecutive nodes, starting with `settings.node`.
    let mut edges = Vec::new();
    for node_index in 0..settings.fanout {
        let node = ProcessId(settings.node.0 + node_index);
        for range in node_outages(kernel, client, node, settings.lease.ttl.duration()) {
            edges.push(OutageEdge { at: range.from, node_index, change: 1 });
            edges.push(OutageEdge { at: range.to, node_index, change: -1 });
        }
    }
    edges.sort_compact();

    // The outages of one node can overlap, so count them. Nothing changes between two edges.
    let node_count = usize::from(settings.fanout);
    let mut ongoing = vec![0; node_count];
    let mut outages = Vec::new();
    for (edge, next) in edges.iter().zip(edges.iter().skip(1)) {
        ongoing[usize::from(edge.node_index)] += edge.change;
        let reachable = ongoing.iter().filter(|count| **count == 0).count();
        let has_majority = reachable * 2 > node_count;
        if !has_majority {
            outages.push(TimeRange::new(edge.at, next.at));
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
    let link = Hop { from: client, to: node };
    let has_link = move |links: &[Hop]| links.contains(&link) || links.contains(&link.reversed());
    let outlasts_ttl = move |one_way: Duration| ttl.is_some_and(|ttl| one_way.times(2) >= ttl);

    let faults = kernel.faults.iter().filter_map(move |fault| {
        let duration = match &fault.kind {
            FaultKind::Partition(links) if has_link(links) => fault.duration,
            FaultKind::Slow(links, delay) if has_link(links) && outlasts_ttl(*delay) => {
                fault.duration
            }
            FaultKind::Stall(process) if *process == node => fault.duration,
            FaultKind::Crash(process, downtime) if *process == node => *downtime,
            _ => return None,
        };
        let end = duration.map_or(Instant::MAX, |duration| fault.at + duration);
        Some(TimeRange::new(fault.at, end))
    });

    let pauses = kernel
        .pauses
        .iter()
        .filter(move |pause| pause.process == node)
        .filter_map(|pause| pause.at.map(|at| TimeRange::new(at, at + pause.duration)));
    faults.chain(pauses)
}
