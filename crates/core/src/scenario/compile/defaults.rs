//! What an omitted setting means, system by system.

use crate::id::{FencingToken, ProcessId};
use crate::lease;
use crate::protocol::{LearnsOfLoss, LeaseChoices, LeaseSettings, Ttl};
use crate::scenario::{Pause, PauseCause, Scenario, Service};
use crate::setting::{Setting, Value};
use crate::time::Duration;

/// How long a follower waits for its leader, and how often a leader calls.
pub(in crate::scenario) const ELECTION_TIMEOUT: Duration = Duration::from_seconds(1);
pub(in crate::scenario) const HEARTBEAT: Duration = Duration::from_millis(100);
/// How much faster another replica's clock may run, in parts per million.
pub(super) const DRIFT_ALLOWANCE_PPM: u32 = 100_000;
/// How long a replica works on an answer.
pub(super) const ANSWERS_IN: Duration = Duration::from_millis(1);

/// How long a message takes one way.
pub(super) const ONE_WAY: Duration = Duration::from_millis(1);
/// The slices of a throttled process.
const RUN: Duration = Duration::from_millis(10);
const STALL: Duration = Duration::from_millis(90);

/// How long a process runs and how long it stalls in turn, in a pause that throttles it.
pub(in crate::scenario) fn slices(pause: &Pause) -> Option<(Duration, Duration)> {
    let slices = (pause.run.unwrap_or(RUN), pause.stall.unwrap_or(STALL));
    (pause.cause == Some(PauseCause::CpuThrottle)).then_some(slices)
}

/// The TTL of clients that name none.
pub(super) fn service_ttl(scenario: &Scenario) -> Ttl {
    scenario.service.ttl.unwrap_or(scenario.service.system.ttl)
}

/// The lock service's settings with nothing omitted.
pub(super) fn service(service: &Service, first_node: ProcessId, n_nodes: u8) -> lease::Settings {
    let value = |(setting, default): &(Setting, Value)| {
        let chosen = service.settings.iter().find(|(key, _)| *key == setting.key);
        chosen.map_or(*default, |(_, value)| *value)
    };
    lease::Settings {
        system: service.system,
        first_token: FencingToken(service.first_token.unwrap_or(service.system.first_token)),
        first_node,
        n_nodes,
        values: service.system.settings.iter().map(value).collect(),
        faults: Vec::new(),
    }
}

impl Service {
    /// What its usual client does that asks for this TTL. The client's times follow from the TTL that it
    /// gets, and that may depend on the lock service's own settings.
    pub fn usual_client(&self, ttl: Ttl) -> LeaseSettings {
        // Which processes its nodes are does not matter for that.
        let settings = service(self, ProcessId(0), 1);
        let given = (self.system.machine)().granted_ttl(&settings, ttl);
        LeaseSettings { ttl, ..(self.system.usual_client)(given) }
    }
}

/// A client's settings with nothing omitted.
pub fn lease(scenario: &Scenario, chosen: &LeaseChoices) -> LeaseSettings {
    let ttl = chosen.ttl.unwrap_or(service_ttl(scenario));
    let mut lease = chosen.or(&scenario.service.usual_client(ttl));
    // Whoever sets a deadline wants it to be kept.
    if chosen.learns_of_loss.is_none() && sets_deadline(chosen) {
        lease.loss.detection = lease.loss.detection.max(LearnsOfLoss::Deadline);
    }
    lease
}

/// Whether a scenario says when a client's own deadline is.
pub(super) fn sets_deadline(chosen: &LeaseChoices) -> bool {
    let margin = chosen.safety_margin.unwrap_or_default();
    chosen.renew_deadline.flatten().is_some() || margin > Duration::ZERO
}
