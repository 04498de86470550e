//! Rules for Raft groups.

use crate::codec::quoted_list;
use crate::scenario::error::Path;
use crate::scenario::validate::{MAX_RATE_PPM, Validator, too_large};
use crate::scenario::{Group, Service, defaults, quoted};

/// The allowed group sizes. Fewer than three replicas cannot tolerate a failure.
pub(crate) const GROUP_SIZES: std::ops::RangeInclusive<usize> = 3..=7;
/// The maximum initial term, low enough that elections cannot overflow it.
pub(crate) const MAX_TERM: u32 = 1_000_000;

impl Validator<'_> {
    pub(super) fn check_group(&mut self, path: &Path<'_>, group: &Group) {
        if self.scenario.service != Service::default() {
            let message = "is not allowed with a Raft group, which replaces the lock service";
            self.errors.add(Path::Root.key("service"), message);
        }

        let count = group.replicas.len();
        if !GROUP_SIZES.contains(&count) {
            let min = GROUP_SIZES.start();
            let max = GROUP_SIZES.end();
            let message = format!("must have {min} to {max} replicas (found {count})");
            self.errors.add(path.key("replicas"), message);
        }
        self.check_nodes(&path.key("replicas"), &group.replicas);
        self.check_text(&path.key("value"), group.value.as_deref().unwrap_or_default());

        self.check_positive(&path.key("election_timeout"), group.election_timeout);
        self.check_positive(&path.key("heartbeat"), group.heartbeat);
        self.check_positive(&path.key("answers_in"), group.read_time);
        let timeout = group.election_timeout.unwrap_or(defaults::ELECTION_TIMEOUT);
        let heartbeat = group.heartbeat.unwrap_or(defaults::HEARTBEAT);
        if heartbeat >= timeout {
            let message = format!(
                "must be shorter than the election timeout, {timeout} (found \"{heartbeat}\")"
            );
            self.errors.add(path.key("heartbeat"), message);
        }

        let max = MAX_RATE_PPM.unsigned_abs();
        if let Some(found) = group.drift_allowance_ppm.filter(|ppm| *ppm > max) {
            let message = too_large(max.into(), found.into());
            self.errors.add(path.key("drift_allowance_ppm"), message);
        }
        if let Some(name) = &group.writes_to {
            let known: Vec<&str> = self.names.resources().collect();
            if !known.contains(&name.as_str()) {
                self.report_unknown(&path.key("writes_to"), name, "resource", &known);
            }
        }

        self.check_start(&path.key("start"), group);
        self.check_transfers(&path.key("transfers"), group);
    }

    fn check_start(&mut self, path: &Path<'_>, group: &Group) {
        let start = &group.start;
        self.check_node_name(&path.key("leader"), start.leader.as_deref());
        match start.term {
            Some(term) if term > MAX_TERM => {
                let message = too_large(MAX_TERM.into(), term.into());
                self.errors.add(path.key("term"), message);
            }
            Some(0) if start.leader.is_some() => {
                let message = "must be at least 1 if there is a leader (found 0)";
                self.errors.add(path.key("term"), message);
            }
            _ => {}
        }

        let list = path.key("followers");
        for (i, follower) in start.followers.iter().enumerate() {
            let path = list.item(i);
            let name_path = path.key("name");
            self.check_node_name(&name_path, Some(&follower.name));
            let name = quoted(&follower.name);
            if start.leader.as_ref() == Some(&follower.name) {
                self.errors.add(name_path, format!("must not be the leader (found {name})"));
            } else if start.followers[..i].iter().any(|other| other.name == follower.name) {
                self.errors.add(name_path, format!("duplicate follower {name}"));
            }

            self.check_duration(&path.key("heard"), follower.since_heartbeat);
            self.check_duration(&path.key("first_timeout"), follower.first_timeout);
            let timeout = group.election_timeout.unwrap_or(defaults::ELECTION_TIMEOUT);
            if let Some(first) = follower.first_timeout.filter(|first| *first < timeout) {
                let message =
                    format!("must be at least the election timeout, {timeout} (found \"{first}\")");
                self.errors.add(path.key("first_timeout"), message);
            }
        }
    }

    fn check_transfers(&mut self, path: &Path<'_>, group: &Group) {
        for (i, transfer) in group.transfers.iter().enumerate() {
            let path = path.item(i);
            self.check_instant(&path.key("at"), Some(transfer.at));
            self.check_node_name(&path.key("from"), Some(&transfer.from));
            self.check_node_name(&path.key("to"), Some(&transfer.to));

            let leader = quoted(&transfer.from);
            if transfer.from == transfer.to {
                let others: Vec<&str> =
                    self.names.nodes().filter(|name| transfer.from != *name).collect();
                let message = format!("must be {} (found {leader})", quoted_list(&others, "or"));
                self.errors.add(path.key("to"), message);
            }
            if group.transfers[..i].iter().any(|other| other.from == transfer.from) {
                let message = format!("can transfer leadership only once (found {leader} again)");
                self.errors.add(path.key("from"), message);
            }
        }
    }
}
