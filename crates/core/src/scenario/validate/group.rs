//! Rules for the group of replicas that keep a register.

use crate::codec::listed;
use crate::scenario::compile::defaults;
use crate::scenario::error::Place;
use crate::scenario::validate::{MAX_RATE_PPM, Rules, too_large};
use crate::scenario::{Group, Scenario, Service, quoted};

/// How many replicas a group may have. With fewer than three, none may fail.
pub(crate) const REPLICAS: std::ops::RangeInclusive<usize> = 3..=7;
/// The highest term that a run may begin with: there must be room for elections.
pub(crate) const MAX_TERM: u32 = 1_000_000;

impl Rules<'_> {
    pub(super) fn group(&mut self, place: &Place<'_>, group: &Group, scenario: &Scenario) {
        if scenario.service != Service::default() {
            let message = "cannot stand beside a group of replicas: there is no lock service then";
            self.errors.add(Place::Root.key("service"), message);
        }
        let n = group.replicas.len();
        if !REPLICAS.contains(&n) {
            let (least, most) = (REPLICAS.start(), REPLICAS.end());
            let message = format!("must be {least} to {most} replicas (found {n})");
            self.errors.add(place.key("replicas"), message);
        }
        self.each_node(&place.key("replicas"), &group.replicas);
        self.text(&place.key("value"), group.value.as_deref().unwrap_or_default());
        self.positive(&place.key("election_timeout"), group.election_timeout);
        self.positive(&place.key("heartbeat"), group.heartbeat);
        self.positive(&place.key("answers_in"), group.answers_in);
        let timeout = group.election_timeout.unwrap_or(defaults::ELECTION_TIMEOUT);
        let heartbeat = group.heartbeat.unwrap_or(defaults::HEARTBEAT);
        if heartbeat >= timeout {
            let message = format!(
                "must be shorter than the election timeout, {timeout} (found \"{heartbeat}\")"
            );
            self.errors.add(place.key("heartbeat"), message);
        }
        let most = MAX_RATE_PPM.unsigned_abs();
        if let Some(found) = group.drift_allowance_ppm.filter(|it| *it > most) {
            let message = too_large(most.into(), found.into());
            self.errors.add(place.key("drift_allowance_ppm"), message);
        }
        if let Some(name) = &group.writes_to {
            let known: Vec<&str> = self.names.resources().collect();
            if !known.contains(&name.as_str()) {
                self.unknown(&place.key("writes_to"), name, "resource", &known);
            }
        }
        self.start(&place.key("start"), group);
        self.transfers(&place.key("transfers"), group);
    }

    fn start(&mut self, place: &Place<'_>, group: &Group) {
        let start = &group.start;
        self.node(&place.key("leader"), start.leader.as_deref());
        match start.term {
            Some(term) if term > MAX_TERM => {
                let message = too_large(MAX_TERM.into(), term.into());
                self.errors.add(place.key("term"), message);
            }
            Some(0) if start.leader.is_some() => {
                let message = "must be at least 1 where there is a leader (found 0)";
                self.errors.add(place.key("term"), message);
            }
            _ => {}
        }
        let list = place.key("followers");
        for (i, follower) in start.followers.iter().enumerate() {
            let place = list.item(i);
            let key = place.key("name");
            self.node(&key, Some(&follower.name));
            let found = quoted(&follower.name);
            if start.leader.as_ref() == Some(&follower.name) {
                self.errors.add(key, format!("must not be the leader (found {found})"));
            } else if start.followers[..i].iter().any(|it| it.name == follower.name) {
                self.errors.add(key, format!("must be named once (found {found} a second time)"));
            }
            self.length(&place.key("heard"), follower.heard);
            self.length(&place.key("first_timeout"), follower.first_timeout);
            let timeout = group.election_timeout.unwrap_or(defaults::ELECTION_TIMEOUT);
            if let Some(first) = follower.first_timeout.filter(|first| *first < timeout) {
                let message =
                    format!("must be at least the election timeout, {timeout} (found \"{first}\")");
                self.errors.add(place.key("first_timeout"), message);
            }
        }
    }

    fn transfers(&mut self, place: &Place<'_>, group: &Group) {
        for (i, transfer) in group.transfers.iter().enumerate() {
            let place = place.item(i);
            self.instant(&place.key("at"), Some(transfer.at));
            self.node(&place.key("from"), Some(&transfer.from));
            self.node(&place.key("to"), Some(&transfer.to));
            let found = quoted(&transfer.from);
            if transfer.from == transfer.to {
                let others: Vec<&str> =
                    self.names.nodes().filter(|name| transfer.from != *name).collect();
                let message = format!("must be {} (found {found})", listed(&others, "or"));
                self.errors.add(place.key("to"), message);
            }
            if group.transfers[..i].iter().any(|it| it.from == transfer.from) {
                let message = format!("may hand over once (found {found} a second time)");
                self.errors.add(place.key("from"), message);
            }
        }
    }
}
