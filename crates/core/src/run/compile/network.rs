//! Links and their delays.

use crate::model::client::ClientSettings;
use crate::model::resource::Check;
use crate::run::compile::Compiler;
use crate::scenario::Resource;
use crate::scenario::names::SERVICE;
use crate::sim::id::ProcessId;
use crate::sim::kernel::Connections;
use crate::sim::protocol::{LeaseSettings, MessageName, RequestKind, Transport};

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
        let n = self.run_info.names.len();
        let network = &self.scenario.network;
        self.kernel.one_way = vec![network.default_one_way(); n * n];
        // The second pass lets a hosted resource's own link override the inherited one.
        for include_hosted in [true, false] {
            for link in &network.links {
                let [from, to] = [&link.between[0], &link.between[1]].map(|name| {
                    if include_hosted { self.resolve_with_hosted(name) } else { self.resolve(name) }
                });
                for (a, b) in pairs(&from, &to) {
                    self.kernel.one_way[a.index() * n + b.index()] = link.one_way;
                    self.kernel.one_way[b.index() * n + a.index()] = link.one_way;
                }
            }
        }
    }

    /// Connects the clients that use TCP to the lock service.
    pub(super) fn compile_connections(&mut self, clients: &[ClientSettings]) {
        for (id, client) in self.run_info.clients().zip(clients) {
            let LeaseSettings { retry, deadline, renew_every, .. } = client.lease;
            // The silence began one renewal interval before the first renewal was lost.
            let silence_left = deadline.doubt_timeout.map(|limit| {
                limit.saturating_sub(renew_every.filter(|every| *every < limit).unwrap_or_default())
            });
            let shared_timeout = match retry.transport {
                Transport::Datagram => continue,
                Transport::Tcp => None,
                Transport::PersistentTcp => {
                    let limit = silence_left.into_iter().chain(retry.reconnect_timeout).min();
                    Some(limit.unwrap_or(Connections::KERNEL_TIMEOUT))
                }
            };
            let event = |n| MessageName::new(id, RequestKind::Event, n).label();
            self.kernel.processes[id.index()].connections = Some(Connections {
                servers: client.node..=ProcessId(client.node.0 + client.fanout - 1),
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
        let processes = self.resolve(name);
        let hosted =
            self.run_info.resources().filter(|_| processes.contains(&self.run_info.service()));
        let hosted = hosted.zip(&self.scenario.resources);
        let hosted = hosted.filter(|(_, resource)| is_hosted(resource));
        let hosted: Vec<_> = hosted.map(|(process, _)| process).collect();
        processes.into_iter().chain(hosted).collect()
    }

    /// Returns the directed links from `from` to `to`, including those of hosted resources.
    pub(super) fn links(&self, from: &str, to: &str) -> Vec<(ProcessId, ProcessId)> {
        pairs(&self.resolve_with_hosted(from), &self.resolve_with_hosted(to)).collect()
    }
}

fn pairs<'a>(
    from: &'a [ProcessId],
    to: &'a [ProcessId],
) -> impl Iterator<Item = (ProcessId, ProcessId)> + 'a {
    from.iter().flat_map(move |a| to.iter().map(move |b| (*a, *b))).filter(|(a, b)| a != b)
}
