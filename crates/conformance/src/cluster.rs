//! The servers of a running lock service, and the faults that can be injected into them.

use anyhow::{Context as _, Error, Result, bail};
use leaseline_engine::scenario::parse_duration;
use tempfile::TempDir;

use crate::script::{Cut, Fault, FaultKind, Service};
use crate::server::{Node, free_port, retry};
use crate::systems::{System, database};

/// A running lock service. Dropping it kills the servers and deletes their data.
pub struct Cluster {
    system: &'static System,
    nodes: Vec<Node>,
    /// The directory of the servers' data, which is kept only to delete it on drop.
    _data: TempDir,
}

impl Cluster {
    /// Starts `size` servers and waits until they are ready.
    pub fn start(system: &'static System, size: usize, service: &Service) -> Result<Self> {
        let data = TempDir::with_prefix("leaseline-conformance-")?;
        let nodes = (system.nodes)(data.path(), size, service)?;
        let mut cluster = Self { system, nodes, _data: data };
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        cluster.wait_until_ready()?;
        Ok(cluster)
    }

    /// Starts the database that serves as the protected resource.
    pub fn start_storage() -> Result<Self> {
        Self::start(&database::SYSTEM, 1, &Service::default())
    }

    /// Returns the addresses in the order of the nodes.
    fn node_addresses(&self) -> Vec<String> {
        self.nodes.iter().map(|node| node.address.clone()).collect()
    }

    /// Returns the index of the leader.
    fn leader(&self) -> Result<usize> {
        (self.system.leader)(&self.node_addresses())
    }

    /// Returns the addresses that clients connect to. The leader comes last, so that clients prefer
    /// a follower and keep their connections if the leader crashes.
    pub fn addresses(&self) -> Vec<String> {
        // A single server may not call itself a leader, and a cluster may be between leaders.
        let leader = self.leader().unwrap_or(0);
        let mut addresses = self.node_addresses();
        addresses.rotate_left(leader + 1);
        addresses
    }

    /// Returns the addresses for one client. A node that a partition hides from the client is
    /// replaced with a closed port, so such a partition lasts for the whole run.
    pub fn addresses_for(&self, client: &str, faults: &[Fault]) -> Vec<String> {
        let mut addresses = self.addresses();
        for fault in faults {
            if let FaultKind::Partition(Cut::Between { between: [from, to] }) = &fault.kind
                && from == client
                && let Some(node) = self.index_of(to).map(|index| &self.nodes[index])
                && let Some(address) =
                    addresses.iter_mut().find(|address| **address == node.address)
            {
                *address = format!("127.0.0.1:{}", free_port());
            }
        }
        addresses
    }

    /// Returns the index of a node such as `node-1`.
    fn index_of(&self, name: &str) -> Option<usize> {
        (1..=self.nodes.len()).position(|number| name == format!("node-{number}"))
    }

    /// Returns the node that a fault names, or else all nodes.
    fn targets(&mut self, fault: &Fault) -> std::slice::IterMut<'_, Node> {
        match fault.target().and_then(|name| self.index_of(name)) {
            Some(index) => self.nodes[index..=index].iter_mut(),
            None => self.nodes.iter_mut(),
        }
    }

    fn wait_until_ready(&self) -> Result<()> {
        for node in self.nodes.iter().filter(|node| node.is_started()) {
            retry(self.system.name, || (self.system.is_ready)(&node.address))?;
        }
        Ok(())
    }

    pub fn pause_followers(&self) -> Result<()> {
        let leader = self.leader()?;
        let mut followers = self.nodes.iter().enumerate().filter(|(index, _)| *index != leader);
        followers.try_for_each(|(_, node)| node.signal("STOP"))
    }

    pub fn resume_all(&self) -> Result<()> {
        self.nodes.iter().try_for_each(|node| node.signal("CONT"))
    }

    /// Injects a fault into the servers. The caller handles the crash of a client.
    pub fn start_fault(&mut self, fault: &Fault) -> Result<()> {
        match &fault.kind {
            FaultKind::Crash { .. } => self.targets(fault).for_each(Node::kill),
            // Partitions last for the whole run; see `addresses_for`.
            FaultKind::Partition(_) => {}
            FaultKind::Drop { .. } | FaultKind::Delay { .. } => {
                bail!("only the suites in `libraries/` support message faults")
            }
            FaultKind::Service(name) => match name.as_str() {
                "restart" => self.targets(fault).try_for_each(Node::stop)?,
                "stall" => self.targets(fault).try_for_each(|node| node.signal("STOP"))?,
                "clock-step" => {
                    let by = fault.by.as_deref().context("a clock step needs `by`")?;
                    let seconds = parse_whole_seconds(by)?;
                    self.targets(fault).try_for_each(|node| node.set_clock(seconds))?;
                }
                "admin-release" | "evict" | "delete-record" | "delete-parent" => {
                    (self.system.inject)(&self.addresses(), name)?;
                }
                "leader-change" | "failover" => {
                    let leader = self.leader()?;
                    self.nodes[leader].kill();
                    // A cluster elects a new leader by itself, but a replica has to be promoted.
                    if name == "failover" {
                        (self.system.inject)(&self.addresses(), name)?;
                    }
                }
                _ => bail!("cannot inject `{name}` into a real server"),
            },
        }
        Ok(())
    }

    /// Ends a fault that has a duration, and waits until the service has recovered.
    pub fn end_fault(&mut self, fault: &Fault) -> Result<()> {
        match &fault.kind {
            // The old leader stays down.
            FaultKind::Service(name) if name == "leader-change" => {
                retry("a new leader", || self.leader().map(drop))
            }
            FaultKind::Service(name) if name == "stall" => {
                self.targets(fault).try_for_each(|node| node.signal("CONT"))
            }
            // The servers crashed or were stopped for a restart.
            _ => {
                self.targets(fault).try_for_each(Node::start)?;
                self.wait_until_ready()
            }
        }
    }
}

/// Parses a duration that may be negative, and drops any fraction of a second.
fn parse_whole_seconds(text: &str) -> Result<i32> {
    let magnitude = parse_duration(text.trim_start_matches('-')).map_err(Error::msg)?;
    let seconds = magnitude.seconds() as i32;
    Ok(if text.starts_with('-') { -seconds } else { seconds })
}
