//! The compiled form of a scenario.

use crate::model::client::{ClientSettings, OpKind};
use crate::model::resource::ResourceSettings;
use crate::run::Coordinator;
use crate::sim::id::ProcessId;
use crate::sim::kernel;
use crate::sim::time::{Duration, Instant};
use crate::trace::{MonitorConfig, RunInfo};

/// The input of one run, with names resolved to ids and all defaults filled in.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The names and roles of the processes.
    pub run_info: RunInfo,
    /// The processes, links, pauses, faults and end time.
    pub kernel: kernel::Setup,
    /// The lock service or Raft group.
    pub coordinator: Coordinator,
    /// The resources, indexed by [`ResourceId`](crate::sim::id::ResourceId).
    pub resources: Vec<ResourceSettings>,
    /// The clients, indexed by [`ProcessId`](crate::sim::id::ProcessId).
    pub clients: Vec<ClientSettings>,
    /// The longest TTL that any client requests, or `None` if no lease expires.
    pub ttl: Option<Duration>,
    /// The sum of the magnitudes of the wall clock offsets and steps that the run can depend on.
    pub(crate) clock_error: Duration,
    /// Whether the end of the run is an estimate, because the scenario has no `until`.
    pub has_default_end: bool,
}

impl Plan {
    /// Returns the end of the run.
    pub fn until(&self) -> Instant {
        self.kernel.until
    }

    /// Returns whether some client's program reads or writes a resource.
    pub fn is_accessed(&self, resource: ProcessId) -> bool {
        let index = self.run_info.resource_index(resource);
        let mut ops = self.clients.iter().flat_map(|client| client.program.iter());
        ops.any(|op| match &op.kind {
            OpKind::Read { from, .. } => from.index() == index,
            OpKind::Write(write) => write.store.index() == index,
            _ => false,
        })
    }

    /// Returns the configuration for the run's monitors.
    pub fn config(&self) -> MonitorConfig {
        MonitorConfig { ttl: self.ttl, until: self.until() }
    }
}
