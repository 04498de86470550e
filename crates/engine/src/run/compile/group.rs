//! Compiles a Raft group.

use crate::model::client::{ClientSettings, Op, OpKind, TokenChoice};
use crate::model::raft::{GroupSettings, ReplicaSettings, ScheduledTransfer};
use crate::model::resource::{Check, ResourceSettings};
use crate::report::WarningKind;
use crate::run::compile::{Compiler, validated};
use crate::scenario::{Group, defaults};
use crate::sim::protocol::SafetyRule;
use crate::trace::GroupInfo;

impl Compiler<'_> {
    /// Warns about settings that cannot work without a lock service.
    pub(super) fn warn_about_lock_settings(
        &mut self,
        clients: &[ClientSettings],
        resources: &[ResourceSettings],
    ) {
        let rereads = |op: &Op| match &op.kind {
            OpKind::Write(write) => write.token == TokenChoice::Reread,
            _ => false,
        };
        for (index, client) in clients.iter().enumerate() {
            if client.program.iter().any(rereads) {
                let message = "\"reread\" always times out in a Raft group, which has no lock";
                self.warn(WarningKind::Caveat, format!("clients[{index}].steps"), message);
            }
        }

        for (index, resource) in resources.iter().enumerate() {
            if resource.checks.contains(Check::LockKey) {
                let message = "\"lock-key\" rejects every write in a Raft group, which has no lock";
                self.warn(WarningKind::Caveat, format!("resources[{index}].check"), message);
            }
        }
    }

    /// Compiles the group's settings, and describes the group in the run's info.
    pub(super) fn compile_group(&mut self, group: &Group) -> GroupSettings {
        let leader = group.start.leader.as_deref().and_then(|name| self.names.node(name));
        let forwards_to = group.writes_to.as_deref().and_then(|name| self.names.resource(name));
        let heartbeat = group.heartbeat.unwrap_or(defaults::HEARTBEAT);
        // An initial leader counts as having won the first election.
        let default_term = if leader.is_some() { 1 } else { 0 };

        let settings = GroupSettings {
            first_replica: self.run_info.service(),
            election_timeout: group.election_timeout.unwrap_or(defaults::ELECTION_TIMEOUT),
            heartbeat,
            drift_allowance_ppm: group.drift_allowance_ppm.unwrap_or(defaults::DRIFT_ALLOWANCE_PPM),
            read_time: group.read_time.unwrap_or(defaults::READ_TIME),
            reads: group.reads.unwrap_or_default(),
            disabled_rules: group.disabled_rules.clone(),
            writes_to: forwards_to.map(|resource| self.run_info.resource(resource)),
            leader,
            term: group.start.term.unwrap_or(default_term),
            seed: self.scenario.seed.unwrap_or_default(),
            replicas: group
                .replicas
                .iter()
                .map(|replica| self.replica_settings(group, &replica.name))
                .collect(),
        };

        let rates_ppm =
            self.run_info.nodes().map(|node| self.kernel.processes[node.index()].rate_ppm);
        self.run_info.group = Some(GroupInfo {
            election_timeout: settings.election_timeout,
            heartbeat,
            lease: settings.lease_duration(),
            drift_allowance_ppm: settings.drift_allowance_ppm,
            reads: settings.reads,
            value: group.value.clone().unwrap_or_default(),
            writes_externally: forwards_to.is_some(),
            forgets_promises: !settings.enforces(SafetyRule::QuietRestart),
            leases_by_wall_clock: !settings.enforces(SafetyRule::MonotonicClock),
            rates_ppm: rates_ppm.collect(),
            transfers: group
                .transfers
                .iter()
                .filter_map(|transfer| self.names.node(&transfer.from))
                .collect(),
        });
        settings
    }

    fn replica_settings(&self, group: &Group, name: &str) -> ReplicaSettings {
        let start = group.start.followers.iter().find(|follower| follower.name == name);
        let transfer = group.transfers.iter().find(|transfer| transfer.from == name);
        ReplicaSettings {
            since_heartbeat: start
                .and_then(|start| start.since_heartbeat)
                .unwrap_or(group.heartbeat.unwrap_or(defaults::HEARTBEAT)),
            first_timeout: start.and_then(|start| start.first_timeout),
            transfer: transfer.map(|transfer| ScheduledTransfer {
                at: transfer.at,
                to: validated(self.names.node(&transfer.to)),
            }),
        }
    }
}
