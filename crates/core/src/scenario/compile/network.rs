//! Links and their delays.

use crate::id::ProcessId;
use crate::resource::Check;
use crate::scenario::Resource;
use crate::scenario::compile::{Compiler, defaults};
use crate::scenario::names::SERVICE;

/// Returns whether a resource lives in the lock service's own store.
pub(super) fn is_hosted(resource: &Resource) -> bool {
    resource.check.as_ref().is_some_and(|checks| checks.contains(Check::LockKey))
}

impl Compiler<'_> {
    /// Fills in the delay of every link.
    ///
    /// A resource inside the lock service's store is reached over the lock service's link, unless
    /// it has one of its own.
    pub(super) fn network(&mut self) {
        let n = self.run_info.names.len();
        let network = &self.scenario.network;
        self.kernel.one_way = vec![network.one_way.unwrap_or(defaults::ONE_WAY); n * n];
        // The second pass lets a hosted resource's own link override the inherited one.
        for include_hosted in [true, false] {
            for link in &network.links {
                let [one, other] = [&link.between[0], &link.between[1]].map(|name| {
                    if include_hosted { self.with_hosted(name) } else { self.named(name) }
                });
                for (a, b) in pairs(&one, &other) {
                    self.kernel.one_way[a.index() * n + b.index()] = link.one_way;
                    self.kernel.one_way[b.index() * n + a.index()] = link.one_way;
                }
            }
        }
    }

    /// Resolves a name to processes. `service` expands to all nodes of the lock service.
    fn named(&self, name: &str) -> Vec<ProcessId> {
        if name == SERVICE {
            return self.run_info.nodes().collect();
        }
        self.names.process(name).into_iter().collect()
    }

    /// Like [`Self::named`], but includes the resources that those processes host.
    pub(super) fn with_hosted(&self, name: &str) -> Vec<ProcessId> {
        let named = self.named(name);
        let hosted = self.run_info.resources().filter(|_| named.contains(&self.run_info.service()));
        let hosted = hosted.zip(&self.scenario.resources);
        let hosted = hosted.filter(|(_, resource)| is_hosted(resource));
        let hosted: Vec<_> = hosted.map(|(process, _)| process).collect();
        named.into_iter().chain(hosted).collect()
    }

    /// Returns the directed links from `one` to `other`, including those of hosted resources.
    pub(super) fn links(&self, one: &str, other: &str) -> Vec<(ProcessId, ProcessId)> {
        pairs(&self.with_hosted(one), &self.with_hosted(other)).collect()
    }
}

fn pairs<'a>(
    one: &'a [ProcessId],
    other: &'a [ProcessId],
) -> impl Iterator<Item = (ProcessId, ProcessId)> + 'a {
    one.iter().flat_map(move |a| other.iter().map(move |b| (*a, *b))).filter(|(a, b)| a != b)
}
