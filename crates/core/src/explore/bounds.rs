//! How far an exploration goes.

use crate::explore::base::turn_after_freezing;
use crate::scenario::{Errors, Fault, Plan, Scenario, compile};
use crate::time::{Duration, HORIZON};

/// What is tried. What lies beyond, an answer says nothing about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// The longest pause or delay.
    pub longest: Duration,
    /// How many moves one schedule has at most: 1 or 2.
    pub moves: u8,
    /// Whether the lock service may forget which tokens it has handed out. That breaks every fence.
    pub resets_tokens: bool,
    /// What the clocks of a group's replicas may do.
    pub clocks: Clocks,
}

/// What clocks may do. Leases of leaders rest on this.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Clocks {
    /// How much one may gain on another, in parts per million.
    pub drift_ppm: u32,
    /// Whether one may stand still while its replica is paused, as that of a virtual machine does.
    pub may_stop: bool,
}

/// Without a TTL nothing says how long a pause is long.
const WITHOUT_TTL: Duration = Duration::from_seconds(30);

impl Bounds {
    /// Three times the longest TTL (in a group, three election timeouts), and longer where the scenario
    /// names a longer time: somebody who sleeps through that, too, must do no harm either.
    pub fn usual(scenario: &Scenario) -> Result<Self, Errors> {
        let plan = compile(scenario)?.plan;
        let ttl = yardstick(&plan);
        let mut longest = ttl.map_or(WITHOUT_TTL, |ttl| ttl.times(3));
        let beyond = |length: Duration| length + ttl.unwrap_or(WITHOUT_TTL);
        let retentions = scenario.resources.iter().filter_map(|resource| resource.retention);
        let pauses = plan.kernel.pauses.iter().map(|pause| pause.length);
        let delays = scenario.faults.iter().filter_map(|fault| match fault {
            Fault::Delay { by, .. } => Some(*by),
            _ => None,
        });
        for length in retentions.chain(pauses).chain(delays) {
            longest = longest.max(beyond(length));
        }
        let turn = turn_after_freezing(&plan);
        if plan.coordinator.lock().is_some() && turn > longest {
            longest = Duration::from_seconds(turn.micros().div_ceil(1_000_000));
        }
        Ok(Self {
            longest: longest.min(HORIZON),
            moves: 2,
            resets_tokens: false,
            clocks: Clocks::of(&plan),
        })
    }
}

impl Clocks {
    /// Clocks that nothing can rest on.
    pub const BAD: Self = Self { drift_ppm: 500_000, may_stop: true };

    /// What leases allow for, and whatever else the clocks of the scenario do.
    fn of(plan: &Plan) -> Self {
        const MILLION: i64 = 1_000_000;
        let Some(group) = plan.coordinator.raft() else { return Self::default() };
        let nodes = || plan.run_info.nodes();
        let rates = || nodes().map(|it| i64::from(plan.kernel.processes[it.index()].rate_ppm));
        let (slowest, fastest) = (rates().min().unwrap_or(0), rates().max().unwrap_or(0));
        let slowest = MILLION + slowest;
        let gains = ((MILLION + fastest - slowest) * MILLION + slowest - 1) / slowest;
        let mut pauses = plan.kernel.pauses.iter();
        Self {
            drift_ppm: group.drift_allowance_ppm.max(gains as u32),
            may_stop: pauses.any(|it| it.stops_clock && nodes().any(|node| node == it.process)),
        }
    }
}

/// By which time one tells whether a pause is long: a TTL, or a group's election timeout.
pub(super) fn yardstick(plan: &Plan) -> Option<Duration> {
    plan.ttl.or(plan.coordinator.raft().map(|group| group.election_timeout))
}
