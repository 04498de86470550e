//! The lock service of a scenario that is played for real, and what happens to it.

use std::io::{Error, Result};
use std::path::Path;

use serde_json::Value;

use crate::server::{Node, free_port, wait_until};
use crate::systems::System;
use crate::time;

/// A running lock service.
pub struct Stage {
    system: &'static System,
    nodes: Vec<Node>,
}

impl Stage {
    /// Starts the lock service and waits until it works.
    pub fn open(
        system: &'static System,
        n_nodes: usize,
        folder: &Path,
        scenario: &Value,
    ) -> Result<Self> {
        let nodes = (system.nodes)(folder, n_nodes, &scenario["service"])?;
        let mut stage = Self { system, nodes };
        for node in &mut stage.nodes {
            node.start()?;
        }
        stage.wait_until_ready()?;
        Ok(stage)
    }

    /// Where clients ask. The leader comes last: they should outlive it.
    pub fn addresses(&self) -> Vec<String> {
        let mut addresses: Vec<_> = self.nodes.iter().map(|node| node.address.clone()).collect();
        // While there is none, any order will do.
        let leader = (self.system.leader)(&addresses).unwrap_or_default();
        addresses.rotate_left(leader + 1);
        addresses
    }

    /// Where a client asks that cannot reach some of the nodes: it knows wrong addresses of those.
    pub fn addresses_for(&self, client: &Value, scenario: &Value) -> Vec<String> {
        let mut addresses = self.addresses();
        for fault in scenario["faults"].as_array().into_iter().flatten() {
            let [one, other] = [0, 1].map(|place| &fault["partition"]["between"][place]);
            if *one == client["name"]
                && let Some(node) = self.place(other)
            {
                let nobody = format!("127.0.0.1:{}", free_port());
                let cut = addresses.iter_mut().find(|it| **it == self.nodes[node].address);
                cut.into_iter().for_each(|address| address.clone_from(&nobody));
            }
        }
        addresses
    }

    /// The node of that name.
    fn place(&self, name: &Value) -> Option<usize> {
        let number: usize = name.as_str()?.strip_prefix("node-")?.parse().ok()?;
        (1..=self.nodes.len()).contains(&number).then(|| number - 1)
    }

    /// The nodes that a fault happens to: the one that it names, or all.
    fn nodes_of(&mut self, fault: &Value) -> &mut [Node] {
        let named = self.place(&fault["node"]).or(self.place(&fault["crash"]["process"]));
        match named {
            Some(place) => &mut self.nodes[place..=place],
            None => &mut self.nodes,
        }
    }

    fn wait_until_ready(&self) -> Result<()> {
        for node in self.nodes.iter().filter(|node| node.is_started()) {
            wait_until(self.system.name, || (self.system.is_ready)(&node.address))?;
        }
        Ok(())
    }

    pub fn freeze_followers(&self) -> Result<()> {
        let addresses: Vec<_> = self.nodes.iter().map(|node| node.address.clone()).collect();
        let leader = (self.system.leader)(&addresses)?;
        let followers = self.nodes.iter().enumerate().filter(|(place, _)| *place != leader);
        followers.map(|(_, node)| node).try_for_each(|node| node.signal("STOP"))
    }

    pub fn wake_followers(&self) -> Result<()> {
        self.nodes.iter().try_for_each(|node| node.signal("CONT"))
    }

    pub fn begin_fault(&mut self, fault: &Value) -> Result<()> {
        if fault["crash"].is_object() {
            self.nodes_of(fault).iter_mut().for_each(Node::kill);
            return Ok(());
        }
        // Clients have known it from the beginning.
        if fault["partition"].is_object() {
            return Ok(());
        }
        match fault["service"].as_str().unwrap_or_default() {
            "restart" => self.nodes_of(fault).iter_mut().try_for_each(Node::stop)?,
            "stall" => self.nodes_of(fault).iter().try_for_each(|node| node.signal("STOP"))?,
            "clock-step" => {
                let by = fault["by"].as_str().unwrap_or_default();
                let seconds = time(&by.trim_start_matches('-').into())?.as_secs() as i32;
                let seconds = if by.starts_with('-') { -seconds } else { seconds };
                self.nodes_of(fault).iter().try_for_each(|node| node.set_clock(seconds))?;
            }
            what @ ("admin-release" | "evict" | "delete-record" | "delete-parent") => {
                (self.system.delete)(&self.addresses(), what)?;
            }
            what @ ("leader-change" | "failover") => {
                let leader = self.addresses().pop();
                let mut nodes = self.nodes.iter_mut();
                nodes.find(|node| Some(&node.address) == leader.as_ref()).map(Node::kill);
                if what == "failover" {
                    (self.system.delete)(&self.addresses(), what)?;
                }
            }
            other => return Err(Error::other(format!("there is no way to do `{other}` for real"))),
        }
        Ok(())
    }

    pub fn end_fault(&mut self, fault: &Value) -> Result<()> {
        if fault["service"] == "leader-change" {
            // The one that was killed stays away.
            let leader = || (self.system.leader)(&self.addresses());
            return wait_until("a new leader", leader).map(|_| ());
        }
        if fault["service"] == "stall" {
            return self.nodes_of(fault).iter().try_for_each(|node| node.signal("CONT"));
        }
        for node in self.nodes_of(fault) {
            node.start()?;
        }
        self.wait_until_ready()
    }
}
