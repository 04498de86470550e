//! The conditions under which the offset of a wall clock takes effect.
//!
//! An offset cancels out of every duration that a process measures. It matters only where a reading
//! of one clock is compared with a reading of another, or decides when a cron job ticks.
//!
//! Some locks store a *timestamp*. One clock *stamps* the expiry when the lock is taken, and one
//! clock is *compared* with it later. Each of them can be the server's or a client's.

use crate::model::client::ClientSettings;
use crate::model::service::{Features, KeywordSetting};
use crate::run::compile::Compiler;
use crate::run::compile::ignored::lease::{LeaseUsage, NEVER_ACQUIRES, NO_TTL};
use crate::scenario::error::Path;
use crate::scenario::{Clock, Group};
use crate::sim::kernel::FaultKind;
use crate::sim::protocol::{ClockKind, CountedFrom};
use crate::sim::setting::SettingValue;
use crate::sim::time::{Duration, Offset};

const NO_TIMESTAMP: &str = "this lock never compares one machine's clock with another's";

impl Compiler<'_> {
    /// Warns about each offset of a clock that is never compared with another clock, and about the
    /// jumps of a client's clock that is never read. All others count as the error of the clocks.
    pub(super) fn check_clocks(&mut self, clients: &[ClientSettings], features: Features) {
        let usage = ClockUsage { clients, features, node_count: self.run_info.node_count };
        self.check_client_clocks(&usage);
        match &self.scenario.group {
            Some(group) => self.check_replica_clocks(group),
            None => self.check_server_clocks(&usage),
        }

        let servers = self.scenario.nodes().iter().map(|node| &node.clock);
        for clock in servers.chain([&self.scenario.service.clock]) {
            self.add_steps_to_error(clock);
        }
        for fault in &self.kernel.faults {
            if let FaultKind::ClockStep(_, by) = fault.kind {
                self.clock_error += magnitude(by);
            }
        }
    }

    fn check_client_clocks(&mut self, usage: &ClockUsage<'_>) {
        let list = Path::Root.key("clients");
        let clients = self.scenario.clients.iter().zip(usage.clients);
        for (index, (client, settings)) in clients.enumerate() {
            let path = list.item(index);
            let why_unused = usage.why_client_offset_is_unused(settings);
            self.check_offset(&path, &client.clock, why_unused);

            // Unlike an offset, a jump also changes a duration that is measured on the wall clock.
            let deadline = &settings.lease.deadline;
            let reads_wall_clock = why_unused.is_none()
                || deadline.deadline_clock == ClockKind::Wall
                || deadline.counted_from == CountedFrom::Timestamp;
            if reads_wall_clock {
                self.add_steps_to_error(&client.clock);
            } else if !client.clock.steps.is_empty() {
                let reason = "only the wall clock jumps, and this client times its lease with its \
                    monotonic clock";
                self.warn_no_effect(path.key("clock").key("steps"), reason);
            }
        }
    }

    fn check_replica_clocks(&mut self, group: &Group) {
        let path = Path::Root.key("group");
        let reason = "a replica never compares its clock with another's";
        for (index, replica) in group.replicas.iter().enumerate() {
            self.check_offset(&path.key("replicas").item(index), &replica.clock, Some(reason));
        }
    }

    fn check_server_clocks(&mut self, usage: &ClockUsage<'_>) {
        let service = &self.scenario.service;
        let path = Path::Root.key("service");
        let why_unused = usage.why_server_offset_is_unused();
        self.check_offset(&path, &service.clock, why_unused);

        // A node's offset keeps the node from inheriting the service's clock settings. If there are
        // any, even an unused offset therefore has an effect.
        let why_unused_at_node = why_unused.filter(|_| service.clock == Clock::default());
        for (index, node) in service.nodes.iter().enumerate() {
            self.check_offset(&path.key("nodes").item(index), &node.clock, why_unused_at_node);
        }

        // These settings choose the clock that stamps or compares the expiry.
        let clock_settings = service.system.vocabulary.server_clock_settings;
        for &KeywordSetting { key, keyword: default } in clock_settings {
            let is_changed =
                service.explicit(key).is_some_and(|value| value != SettingValue::Keyword(default));
            if is_changed && !usage.has_expiry() && !usage.holder_reads_timestamp() {
                self.warn_no_effect(path.key(key), NO_TTL);
            }
        }
    }

    /// Warns about the offset of the process at `path`, if there is a `reason` that it is unused.
    /// Otherwise adds it to the error of the clocks.
    fn check_offset(&mut self, path: &Path<'_>, clock: &Clock, reason: Option<&str>) {
        let error = magnitude(clock.offset.unwrap_or_default());
        match reason {
            None => self.clock_error += error,
            Some(_) if error == Duration::ZERO => {}
            Some(reason) => self.warn_no_effect(path.key("clock").key("offset"), reason),
        }
    }

    fn add_steps_to_error(&mut self, clock: &Clock) {
        for step in &clock.steps {
            self.clock_error += magnitude(step.by);
        }
    }
}

const fn magnitude(offset: Offset) -> Duration {
    Duration::from_micros(offset.micros().unsigned_abs())
}

/// The way a lock and its clients use wall clocks.
struct ClockUsage<'a> {
    clients: &'a [ClientSettings],
    features: Features,
    node_count: usize,
}

impl ClockUsage<'_> {
    /// Returns whether any client requests a lease that expires.
    fn has_expiry(&self) -> bool {
        let mut holders = self.clients.iter().filter(|client| client.behavior.acquires);
        holders.any(|client| client.lease.ttl.duration().is_some())
    }

    /// Returns the reason that the start of a client's deadline does not matter, if there is one.
    fn why_deadline_start_is_unused(&self, client: &ClientSettings) -> Option<&'static str> {
        LeaseUsage::new(client, self.features).why_deadline_is_unused("counted_from")
    }

    /// Returns whether the client checks a deadline that it computes from the lease's timestamp.
    fn reads_timestamp(&self, client: &ClientSettings) -> bool {
        client.lease.deadline.counted_from == CountedFrom::Timestamp
            && client.behavior.acquires
            && self.why_deadline_start_is_unused(client).is_none()
    }

    fn holder_reads_timestamp(&self) -> bool {
        self.clients.iter().any(|client| self.reads_timestamp(client))
    }

    /// Returns the reason that a client's offset has no effect, or `None` if it may have one.
    fn why_client_offset_is_unused(&self, client: &ClientSettings) -> Option<&'static str> {
        let features = self.features;
        let deadline = &client.lease.deadline;
        if !client.behavior.acquires {
            return Some(NEVER_ACQUIRES);
        }
        if client.ticks().next().is_some() {
            return None;
        }
        // Periodic checks fall on multiples of their interval, so an offset moves them.
        if deadline.deadline_clock == ClockKind::Wall && deadline.poll_interval > Duration::ZERO {
            return None;
        }

        if !features.has_timestamp {
            return Some(NO_TIMESTAMP);
        }

        // The client compares its own clock with the lock's timestamp.
        if self.reads_timestamp(client) {
            return None;
        }
        if !self.has_expiry() {
            return Some(NO_TTL);
        }
        // The lock service stamps or compares the expiry with the client's clock.
        if features.stores_client_clocks || features.compares_client_clocks {
            return None;
        }

        // The offset is unused. Name the reason that is easiest to change.
        let why_unused = self.why_deadline_start_is_unused(client);
        if deadline.counted_from == CountedFrom::Timestamp {
            why_unused
        } else if why_unused.is_none() {
            Some("the client only measures durations")
        } else {
            Some("only the lock service reads a clock")
        }
    }

    /// Returns the reason that a server's offset has no effect, or `None` if it may have one.
    fn why_server_offset_is_unused(&self) -> Option<&'static str> {
        let features = self.features;
        if !features.has_timestamp {
            return Some(NO_TIMESTAMP);
        }

        let server_stamps = !features.stores_client_clocks;
        let server_compares = !features.compares_client_clocks;
        if !server_stamps && !server_compares {
            return Some("the clients stamp and compare the expiry with their own clocks");
        }
        // A holder compares its own clock with the server's timestamp.
        if server_stamps && self.holder_reads_timestamp() {
            return None;
        }
        if !self.has_expiry() {
            return Some(NO_TTL);
        }

        // If several nodes share the record, one can stamp it and another compare it.
        let has_several_clocks = features.is_shared && self.node_count > 1;
        let uses_one_clock = server_stamps && server_compares && !has_several_clocks;
        uses_one_clock.then_some(
            "the same clock stamps and compares the expiry; set stamped_by or compared_by to \
             \"client\"",
        )
    }
}
