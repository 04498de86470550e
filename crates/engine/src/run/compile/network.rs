//! Links and their delays.
//!
//! A resource is *hosted* if it lives in the lock service's own store, which is what lets it check
//! the lock and write in one transaction. It shares the service's links and their faults.

use crate::model::client::ClientSettings;
use crate::model::resource::Check;
use crate::run::compile::Compiler;
use crate::scenario::names::SERVICE;
use crate::scenario::{Link, Resource};
use crate::sim::id::ProcessId;
use crate::sim::kernel::{Connections, Hop};
use crate::sim::protocol::{MessageName, RequestKind, Transport};
use crate::sim::time::Duration;

/// Returns whether a resource lives in the lock service's own store.
pub(super) fn is_hosted(resource: &Resource) -> bool {
    resource.check.as_ref().is_some_and(|checks| checks.contains(Check::LockKey))
}

impl Compiler<'_> {
    /// Fills in the delay of every link.
    ///
    /// A resource inside the lock service's store is reached over the lock service's link, unless
    /// the scenario declares a link to the resource itself.
    pub(super) fn compile_network(&mut self) {
        let process_count = self.run_info.names.len();
        let network = &self.scenario.network;
        // The delays form a square matrix, with one row for each sender.
        self.kernel.one_way = vec![network.default_one_way(); process_count * process_count];

        for Link { between: [a, b], one_way } in &network.links {
            self.set_delay(&self.resolve_with_hosted(a), &self.resolve_with_hosted(b), *one_way);
        }
        // The second pass lets a hosted resource's own link override the inherited one.
        for Link { between: [a, b], one_way } in &network.links {
            self.set_delay(&self.resolve(a), &self.resolve(b), *one_way);
        }
    }

    /// Sets the delay between two groups of processes, in both directions.
    fn set_delay(&mut self, left: &[ProcessId], right: &[ProcessId], one_way: Duration) {
        let process_count = self.run_info.names.len();
        for Hop { from, to } in pairs(left, right).flat_map(Hop::both_ways) {
            self.kernel.one_way[from.index() * process_count + to.index()] = one_way;
        }
    }

    /// Connects the clients that use TCP to the lock service.
    pub(super) fn compile_connections(&mut self, clients: &[ClientSettings]) {
        for (id, client) in self.run_info.clients().zip(clients) {
            let retry = client.lease.retry;
            // A client gives up on a connection once its lease is in doubt.
            let silence_left = client.lease.silence_after_renewal();
            // Only persistent TCP sends all messages over one shared connection.
            let shared_timeout = match retry.transport {
                Transport::Datagram => continue,
                Transport::Tcp => None,
                Transport::PersistentTcp => {
                    let limit = silence_left.into_iter().chain(retry.reconnect_timeout).min();
                    Some(limit.unwrap_or(Connections::KERNEL_TIMEOUT))
                }
            };

            let last_node = ProcessId(client.node.0 + client.fanout - 1);
            let event = |n| MessageName::new(id, RequestKind::Event, n).label();
            self.kernel.processes[id.index()].connections = Some(Connections {
                servers: client.node..=last_node,
                timeout: retry.request_timeout.unwrap_or(Connections::KERNEL_TIMEOUT),
                shared_timeout,
                notifications: event(0)..=event(u16::MAX),
                fails_fast: retry.connect_attempts > 0 && client.waits_for_every_node(),
            });
        }
    }

    /// Resolves a name to processes. `service` expands to all nodes of the lock service.
    fn resolve(&self, name: &str) -> Vec<ProcessId> {
        if name == SERVICE {
            return self.run_info.nodes().collect();
        }
        self.names.process(name).into_iter().collect()
    }

    /// Like [`Self::resolve`], but includes the resources that those processes host.
    pub(super) fn resolve_with_hosted(&self, name: &str) -> Vec<ProcessId> {
        let mut processes = self.resolve(name);
        // Only the first node of the lock service hosts resources.
        if processes.contains(&self.run_info.service()) {
            for (process, resource) in self.run_info.resources().zip(&self.scenario.resources) {
                if is_hosted(resource) {
                    processes.push(process);
                }
            }
        }
        processes
    }

    /// Returns the directed links from `from` to `to`, including those of hosted resources.
    pub(super) fn links(&self, from: &str, to: &str) -> Vec<Hop> {
        pairs(&self.resolve_with_hosted(from), &self.resolve_with_hosted(to)).collect()
    }
}

/// Pairs each process in `from` with each other process in `to`.
fn pairs<'a>(from: &'a [ProcessId], to: &'a [ProcessId]) -> impl Iterator<Item = Hop> + 'a {
    let hops = from.iter().flat_map(move |&from| to.iter().map(move |&to| Hop { from, to }));
    hops.filter(|hop| hop.from != hop.to)
}
