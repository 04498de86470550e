//! Runs experiments within a budget, and searches for their worst timing.

use leaseline_engine::run::{Simulator, compile};
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::time::{Duration, Instant};

use crate::availability::MICROS_PER_MILLI;
use crate::availability::watch::Watch;

/// The distance at which a fault is placed just before or just after an event.
pub(super) const GRAIN: Duration = Duration::from_micros(100);

/// The time that an experiment continues after its outcome, for the messages in flight.
const AFTERMATH: Duration = Duration::from_millis(100);

/// The work allowed for one figure, in simulated records.
const BUDGET: u64 = 1_000_000;
/// The work of compiling an experiment, in simulated records.
const COMPILE_COST: u64 = 100;

/// The reason that a figure could not be measured, as a sentence.
#[derive(Clone, Copy, Debug)]
pub(super) struct Unknown(pub(super) &'static str);

pub(super) type Result<T> = std::result::Result<T, Unknown>;

/// Runs the experiments for one figure.
#[derive(Debug, Default)]
pub(super) struct Runner {
    simulator: Simulator,
    /// The part of [`BUDGET`] that has been spent.
    work: u64,
}

impl Runner {
    /// Starts a new budget. Returns the work that was spent of the last one, in simulated records.
    pub(super) fn renew_budget(&mut self) -> u64 {
        std::mem::take(&mut self.work)
    }

    /// Runs an experiment to its end, or until shortly after `is_done` holds.
    pub(super) fn run(
        &mut self,
        scenario: &Scenario,
        is_done: &dyn Fn(&Watch) -> bool,
    ) -> Result<Watch> {
        let invalid = Unknown("Measuring this design would exceed the limits of a scenario.");
        let plan = compile(scenario).map_err(|_| invalid)?.plan;
        let mut watch = Watch::new(&plan);
        self.simulator.reset(&plan, &mut watch);

        let done_at = self.simulator.run_until_done(&plan, &mut watch, is_done);
        watch.now = done_at.map_or(plan.until(), |at| (at + AFTERMATH).min(plan.until()));
        let records = self.simulator.run_until(&plan, watch.now, None, &mut watch);

        self.work += COMPILE_COST + u64::from(records);
        // A run that hit the record limit is still valid if its outcome was known by then.
        let was_cut_short = watch.is_truncated && !is_done(&watch);
        if self.work > BUDGET || was_cut_short {
            return Err(Unknown("Measuring this design would take too many simulated events."));
        }
        Ok(watch)
    }

    /// Runs an experiment to its end.
    pub(super) fn run_to_end(&mut self, scenario: &Scenario) -> Result<Watch> {
        self.run(scenario, &|_| false)
    }

    /// Runs an experiment until a successor takes over, and returns the time of that takeover.
    pub(super) fn takeover(&mut self, scenario: &Scenario) -> Result<Option<Instant>> {
        Ok(self.run(scenario, &|watch| watch.takeover_at.is_some())?.takeover_at)
    }
}

/// Finds the peak of a sawtooth: a `score` that rises with its argument, drops, and rises again.
///
/// Waits have this shape. The later a client asks, the later it gets the lock, until its request
/// comes late enough to find the lock free.
///
/// Returns the best argument from zero to `range`, as a multiple of `grain`.
pub(super) fn peak(
    range: Duration,
    grain: Duration,
    score: &mut dyn FnMut(Duration) -> Result<u64>,
) -> Result<Duration> {
    let Some(highest_bit) = (range.micros() / grain.micros()).checked_ilog2() else {
        return Ok(Duration::ZERO);
    };
    let mut best = Duration::ZERO;
    let mut best_score = score(Duration::ZERO)?;
    // Decide one bit of the multiple at a time. A step past the drop lowers the score.
    for bit in (0..=highest_bit).rev() {
        let candidate = best + grain.times(1 << bit);
        if candidate <= range {
            let candidate_score = score(candidate)?;
            if candidate_score > best_score {
                best = candidate;
                best_score = candidate_score;
            }
        }
    }
    Ok(best)
}

/// Returns the instants just before and just after each of `events`.
pub(super) fn around(events: Vec<Instant>) -> impl Iterator<Item = Instant> {
    events.into_iter().flat_map(|at| [at - GRAIN, at + GRAIN])
}

/// Rounds a failover time up to whole milliseconds, which covers the error due to [`GRAIN`].
pub(super) const fn upper_bound(time: Duration) -> Duration {
    Duration::from_millis(time.micros().div_ceil(MICROS_PER_MILLI))
}

/// The search for the shortest fault that costs the lease, over several start times.
#[derive(Clone, Copy, Debug)]
pub(super) struct Threshold {
    /// The shortest fatal duration so far, or else the longest duration to try, in milliseconds.
    millis: u64,
}

impl Threshold {
    pub(super) const fn new(longest: Duration) -> Self {
        Self { millis: longest.micros() / MICROS_PER_MILLI + 1 }
    }

    /// Adds half a millisecond, which covers the error due to [`GRAIN`].
    const fn padded(millis: u64) -> Duration {
        Duration::from_micros(millis * MICROS_PER_MILLI + MICROS_PER_MILLI / 2)
    }

    /// Returns the duration that a holder must survive to have a tolerance of `tolerance`.
    pub(super) const fn shortest_beyond(tolerance: Duration) -> Duration {
        Self::padded(tolerance.micros().div_ceil(MICROS_PER_MILLI))
    }

    /// Returns the shortest fatal duration.
    pub(super) const fn fatal(self) -> Duration {
        Self::padded(self.millis)
    }

    /// Returns the longest duration that was always survived, or zero if there is none.
    pub(super) const fn tolerance(self) -> Duration {
        Duration::from_millis(self.millis.saturating_sub(1))
    }

    /// Lowers the threshold by bisection if a shorter fault is fatal. Returns whether it changed.
    pub(super) fn lower(
        &mut self,
        is_fatal: &mut dyn FnMut(Duration) -> Result<bool>,
    ) -> Result<bool> {
        let before = self.millis;
        // Every duration below `low` is survived.
        let mut low = 0;
        // Most start times are no worse than the worst so far, or worse by only a message delay.
        // So try just below the threshold before bisecting.
        let mut first_steps_millis = [1, 4].into_iter();
        while low < self.millis {
            let guess = match first_steps_millis.next() {
                Some(step) => self.millis.saturating_sub(step),
                None => low.midpoint(self.millis),
            };
            if is_fatal(Self::padded(guess))? {
                self.millis = guess;
            } else {
                low = guess + 1;
            }
        }
        Ok(self.millis < before)
    }
}
