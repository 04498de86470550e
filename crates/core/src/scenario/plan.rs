//! A scenario made ready to run: every name a number, every default filled in.

use crate::time::{Duration, Instant};
use crate::trace::{MonitorConfig, RunInfo};
use crate::{client, kernel, lease, raft, resource};

/// Everything one run needs.
#[derive(Clone, Debug)]
pub struct Plan {
    /// Who takes part.
    pub run_info: RunInfo,
    /// Processes, links, pauses, faults, and when the run ends.
    pub kernel: kernel::Setup,
    /// The lock service, where nodes are not the replicas of a group.
    pub service: lease::Settings,
    /// The group of replicas that keep a register, if there is one.
    pub group: Option<raft::Settings>,
    /// The resources, by number.
    pub resources: Vec<resource::Settings>,
    /// The clients, by process number.
    pub clients: Vec<client::Settings>,
    /// One TTL, the yardstick for "too long"; none where leases never expire.
    pub ttl: Option<Duration>,
}

impl Plan {
    /// When the run ends.
    pub fn until(&self) -> Instant {
        self.kernel.until
    }

    /// What observers of the run need to know.
    pub fn config(&self) -> MonitorConfig {
        MonitorConfig { ttl: self.ttl, until: self.kernel.until }
    }
}
