//! Options and limits of a search.
//!
//! A *move* is one injected fault, and a *race* is a schedule that holds a request back while a
//! rival client takes over. [`Options`] are what the caller asks for. [`FaultBounds`] are the same
//! limits with the defaults filled in for one scenario.

use crate::explore::schedule::injector::takeover_time;
use crate::explore::schedule::strategy::Strategy;
use crate::guarantee::{Breach, MILLION, clock_speed, stops_replica_clock};
use leaseline_engine::run::{Plan, compile};
use leaseline_engine::scenario::{Errors, Fault, Scenario};
use leaseline_engine::sim::time::{Duration, HORIZON};

/// Options for an exploration. The defaults are those of the page and the command line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Options {
    /// The longest pause or delay to inject. Defaults to three TTLs or election timeouts, or more
    /// if the scenario itself has longer pauses, delays or work.
    pub max_duration: Option<Duration>,
    /// The maximum number of moves per schedule in the unguided search: 1 or 2 (the default). The
    /// guided search, which stages races, uses as many moves as it needs.
    pub moves: u8,
    /// Whether to inject the token-resetting faults that are normally assumed not to happen.
    pub resets_tokens: bool,
    /// The clock faults to inject into Raft replicas. Defaults to the drift that the lease allows
    /// for, or to the scenario's own clock faults if they are worse.
    pub clocks: Option<Clocks>,
    /// The limit on the work done.
    pub budget: Budget,
}

/// A limit on the work of a search. It applies to the scenario and to each remedy separately.
///
/// Work is measured in simulated records rather than time, so every machine gives the same answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// Records for schedules with one move. Races get a multiple of this.
    pub singles: u64,
    /// Records for schedules with two moves.
    pub pairs: u64,
    /// The number of independent tasks that share `pairs` equally.
    pub shards: usize,
}

/// The limits on injected faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub struct FaultBounds {
    /// The longest pause or delay.
    pub max_duration: Duration,
    /// The maximum number of moves per schedule.
    pub moves: u8,
    /// Whether token-resetting faults are injected even if normal operation excludes them.
    pub resets_tokens: bool,
    /// The clock faults of Raft replicas.
    pub clocks: Clocks,
    /// The longest pause or delay in a race, which is unlimited unless the user sets a limit.
    pub(crate) max_race_duration: Duration,
}

/// Limits on clock faults, which leader leases depend on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Clocks {
    /// The maximum drift between two clocks, in parts per million.
    pub drift_ppm: u32,
    /// Whether a clock may stop during a pause, as in a suspended virtual machine.
    pub may_stop: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            max_duration: None,
            moves: 2,
            resets_tokens: false,
            clocks: None,
            budget: Budget::QUICK,
        }
    }
}

impl Budget {
    /// The default, which is small enough to search again after every edit.
    pub const QUICK: Self = Self { singles: 400_000, pairs: 100_000, shards: 1 };
    /// A budget that covers every single move and many pairs, but may take minutes.
    pub const THOROUGH: Self = Self { singles: 200_000_000, pairs: 16 * 13_000_000, shards: 16 };

    /// Returns a fraction of the budget.
    ///
    /// # Panics
    ///
    /// Panics if `divisor` is zero.
    #[must_use]
    pub const fn divided_by(self, divisor: u64) -> Self {
        Self { singles: self.singles / divisor, pairs: self.pairs / divisor, ..self }
    }

    /// Returns the record budget for races that are expected to find harm. It is rarely used up.
    pub(crate) const fn race_records(self) -> u64 {
        self.singles.saturating_mul(5)
    }
}

impl Options {
    /// Sets [`Options::max_duration`].
    #[must_use]
    pub const fn with_max_duration(self, max_duration: Option<Duration>) -> Self {
        Self { max_duration, ..self }
    }

    /// Sets [`Options::moves`].
    #[must_use]
    pub const fn with_moves(self, moves: u8) -> Self {
        Self { moves, ..self }
    }

    /// Sets [`Options::resets_tokens`].
    #[must_use]
    pub const fn with_token_resets(self, resets_tokens: bool) -> Self {
        Self { resets_tokens, ..self }
    }

    /// Sets [`Options::clocks`].
    #[must_use]
    pub const fn with_clocks(self, clocks: Option<Clocks>) -> Self {
        Self { clocks, ..self }
    }

    /// Sets [`Options::budget`].
    #[must_use]
    pub const fn with_budget(self, budget: Budget) -> Self {
        Self { budget, ..self }
    }

    /// Fills in the defaults that depend on the scenario.
    pub(crate) fn bounds(&self, scenario: &Scenario) -> Result<FaultBounds, Errors> {
        let plan = compile(scenario)?.plan;
        Ok(FaultBounds {
            max_duration: self
                .max_duration
                .unwrap_or_else(|| default_max_duration(scenario, &plan)),
            max_race_duration: self.max_duration.unwrap_or(HORIZON),
            moves: self.moves.clamp(1, 2),
            resets_tokens: self.resets_tokens,
            clocks: self.clocks.unwrap_or_else(|| Clocks::from_plan(&plan)),
        })
    }
}

/// Returns a duration that outlasts the scenario's leases, pauses, delays and retention times.
fn default_max_duration(scenario: &Scenario, plan: &Plan) -> Duration {
    /// Stands in for the time scale if leases never expire.
    const WITHOUT_TTL: Duration = Duration::from_seconds(30);
    const MICROS_PER_SECOND: u64 = 1_000_000;

    // The time scale is the TTL, or a Raft group's election timeout.
    let Strategy { time_scale, checks_progress, .. } = Strategy::from_plan(plan);
    let mut max_duration = time_scale.map_or(WITHOUT_TTL, |scale| scale.times(3));

    // Outlast each of the scenario's own durations by one more time scale.
    let retentions = scenario.resources.iter().filter_map(|resource| resource.retention);
    let pauses = plan.kernel.pauses.iter().map(|pause| pause.duration);
    let delays = scenario.faults.iter().filter_map(|fault| match fault {
        Fault::Delay { by, .. } => Some(*by),
        _ => None,
    });
    let margin = time_scale.unwrap_or(WITHOUT_TTL);
    for duration in retentions.chain(pauses).chain(delays) {
        max_duration = max_duration.max(duration + margin);
    }

    // With a lock service, a pause must be able to last until the holder's successor has finished.
    let takeover = takeover_time(plan);
    if checks_progress && takeover > max_duration {
        max_duration = Duration::from_seconds(takeover.micros().div_ceil(MICROS_PER_SECOND));
    }
    max_duration.min(HORIZON)
}

impl Clocks {
    /// Clock faults that defeat every leader lease.
    pub const BAD: Self = Self { drift_ppm: 500_000, may_stop: true };

    /// Returns the lease's drift allowance, widened to cover the scenario's own clocks.
    fn from_plan(plan: &Plan) -> Self {
        let Some(group) = plan.coordinator.raft() else { return Self::default() };
        let speeds = || plan.run_info.nodes().map(|node| clock_speed(plan, node));
        let slowest = speeds().min().unwrap_or(MILLION);
        let fastest = speeds().max().unwrap_or(MILLION);
        // The lead of the fastest clock as a fraction of the slowest, rounded up.
        let actual_drift_ppm = ((fastest - slowest) * MILLION + slowest - 1) / slowest;
        Self {
            drift_ppm: group.drift_allowance_ppm.max(actual_drift_ppm as u32),
            may_stop: stops_replica_clock(plan),
        }
    }
}

impl FaultBounds {
    /// Returns whether the bounds include the faults that break an assumption.
    pub(crate) fn allows(&self, breach: Breach) -> bool {
        match breach {
            Breach::ServiceFault(_) => self.resets_tokens,
            Breach::ClockDrift { allowance_ppm } => self.clocks.drift_ppm > allowance_ppm,
            Breach::ClockStops => self.clocks.may_stop,
            _ => false,
        }
    }
}
