//! Finds the outcome of a run for every position of one value on the time axis.
//!
//! A sweep first samples the axis at intervals of under 1% of its length, starting next to the
//! value's current position. It then bisects between neighbors whose outcomes differ, down to the
//! finest step by which a drag can move the value. So it can miss an outcome only if that outcome
//! lies entirely between two samples. If fencing is on, the sweep is then repeated without it.

mod outcome;
mod parameter;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use leaseline_engine::run::Extent;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::protocol::ReadMode;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};

pub use outcome::{OutcomeClass, RunOutcome};
pub use parameter::{Edge, Parameter};

/// The number of records and compiled steps after which a sweep starts no further run.
const MAX_WORK: u64 = 1_000_000;

/// The work that a run costs apart from its records, for cloning and compiling its scenario.
const WORK_PER_RUN: u64 = 200;

/// The definition of a sweep.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sweep {
    /// The scenario, with its own seed.
    pub scenario: Scenario,
    /// The value to vary.
    pub parameter: Parameter,
    /// The start and the end of the span that the value belongs to, such as a pause.
    pub span: [Instant; 2],
    /// The end of the time axis.
    pub axis_end: Instant,
    /// The finest distance between two positions.
    pub step: Duration,
    /// The run against which each position's run is extended. `None` keeps the scenario's end.
    pub extent: Option<Extent>,
    /// The read mode that ReadIndex has replaced, for the second row, if it is known.
    pub uncured_reads: Option<ReadMode>,
}

/// Adjacent positions with the same outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stretch {
    /// The first position.
    pub from: Instant,
    /// The first position of the next stretch, or one step past the last position.
    pub to: Instant,
    /// The outcome, or `None` if it was not computed, or if the value is not valid there.
    pub outcome: Option<RunOutcome>,
}

/// The result of a sweep. Each row covers all positions, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rows {
    /// The outcomes of the scenario as it is.
    pub actual: Vec<Stretch>,
    /// Its outcomes without the design's cure. Empty unless that is on.
    pub uncured: Vec<Stretch>,
}

impl Rows {
    /// Returns whether the class of the outcome depends on the position, in either row.
    pub fn vary(&self) -> bool {
        [&self.actual, &self.uncured].into_iter().any(|row| {
            let mut classes = row.iter().filter_map(|it| Some(it.outcome.as_ref()?.class));
            classes.next().is_some_and(|first| classes.any(|class| class != first))
        })
    }
}

/// A sweep in progress.
#[derive(Debug)]
pub struct Sweeper {
    actual: RowSweeper,
    uncured: Option<RowSweeper>,
}

/// One row of a sweep in progress. Positions are numbered from the first one, in steps.
#[derive(Debug)]
struct RowSweeper {
    sweep: Sweep,
    /// The first position, or `None` if the axis has no room for any.
    first: Option<Instant>,
    /// The greatest number of steps between two of the first samples.
    stride: u64,
    /// The first samples that are still to run, with the next one last.
    pending: Vec<u64>,
    /// The number of the last position.
    last: u64,
    outcomes: BTreeMap<u64, Option<RunOutcome>>,
    work: u64,
}

impl Sweep {
    /// Returns the position that the swept value has in a scenario, such as the one being edited.
    pub fn position_in(&self, scenario: &Scenario) -> Option<Instant> {
        self.parameter.position(scenario, self.span[0])
    }

    /// Returns the first and the last position, or `None` if there is none.
    pub fn positions(&self) -> Option<TimeRange> {
        let [start, end] = self.span;
        let step = self.step.micros().max(1);
        // A drag snaps the durations of delays and leases, and the instants of everything else.
        let after_start = Instant::from_micros((start.micros() / step + 1) * step);
        let (first, limit) = match self.parameter {
            Parameter::Delay { .. } => (start, self.axis_end),
            Parameter::Ttl { .. } => (start + self.step, self.axis_end),
            Parameter::Start { .. } => (Instant::ZERO, self.axis_end),
            Parameter::Pause { edge, .. } | Parameter::Fault { edge, .. } => match edge {
                Edge::Start => (Instant::ZERO, self.axis_end.min(end - self.step)),
                Edge::End => (after_start, self.axis_end),
                Edge::Both => (Instant::ZERO, self.axis_end),
            },
        };
        let step_count = limit.since(first).micros() / step;
        (first <= limit).then(|| TimeRange::new(first, first + self.step.times(step_count)))
    }

    /// Runs the whole sweep.
    pub fn run(self) -> Rows {
        let mut sweeper = Sweeper::new(self);
        while sweeper.step() {}
        sweeper.rows()
    }
}

impl Sweeper {
    /// Starts a sweep.
    pub fn new(sweep: Sweep) -> Self {
        let uncured = sweep.scenario.active_cure().map(|_| {
            let mut uncured = sweep.clone();
            uncured.scenario.remove_cure();
            if sweep.uncured_reads.is_some() {
                uncured.scenario.set_read_mode(sweep.uncured_reads);
            }
            RowSweeper::new(uncured)
        });
        Self { actual: RowSweeper::new(sweep), uncured }
    }

    /// Simulates one more position. Returns `false` once the sweep has ended.
    pub fn step(&mut self) -> bool {
        self.actual.step() || self.uncured.as_mut().is_some_and(RowSweeper::step)
    }

    /// Returns what is known so far.
    pub fn rows(&self) -> Rows {
        let uncured = self.uncured.as_ref().map(RowSweeper::stretches);
        Rows { actual: self.actual.stretches(), uncured: uncured.unwrap_or_default() }
    }
}

impl RowSweeper {
    fn new(sweep: Sweep) -> Self {
        let step = sweep.step.micros().max(1);
        let positions = sweep.positions();
        let first = positions.map(|range| range.from);
        let last = positions.map_or(0, |range| range.duration().micros() / step);
        let stride = (sweep.axis_end.micros() / 101 / step).max(1);

        // If the budget runs out, the part that the user is looking at matters most.
        let current = sweep.position_in(&sweep.scenario).unwrap_or_default();
        let current = current.since(first.unwrap_or_default()).micros() / step;
        let mut pending: Vec<_> = (0..=last / stride).map(|index| index * stride).collect();
        pending.extend(Some(last).filter(|last| last % stride != 0));
        pending.sort_compact_by_key(|index| std::cmp::Reverse(index.abs_diff(current)));
        Self { sweep, first, stride, pending, last, outcomes: BTreeMap::new(), work: 0 }
    }

    fn step(&mut self) -> bool {
        let Some(first) = self.first.filter(|_| self.work < MAX_WORK) else { return false };
        let Some(index) = self.pending.pop().or_else(|| self.next_bisection()) else {
            return false;
        };
        let outcome = self.outcome_at(first + self.sweep.step.times(index));
        self.outcomes.insert(index, outcome);
        true
    }

    /// Returns the middle of the widest gap between two different outcomes.
    fn next_bisection(&self) -> Option<u64> {
        let neighbors = self.outcomes.iter().zip(self.outcomes.iter().skip(1));
        let gaps = neighbors
            .filter(|((low, one), (high, other))| one != other && **high - **low > 1)
            .map(|((low, _), (high, _))| *low..*high);
        gaps.max_by_key(|gap| gap.end - gap.start).map(|gap| gap.start.midpoint(gap.end))
    }

    fn outcome_at(&mut self, position: Instant) -> Option<RunOutcome> {
        let Sweep { scenario, parameter, span: [from, to], extent, .. } = &self.sweep;
        self.work += WORK_PER_RUN;
        let edited = parameter.set(scenario, TimeRange::new(*from, *to), position)?;

        let mut run_and_count = |scenario: &Scenario| {
            let run = scenario.run().ok()?;
            let step_count: usize = run.plan.clients.iter().map(|it| it.program.len()).sum();
            self.work += u64::from(run.simulated_records) + step_count as u64;
            Some(run)
        };
        let mut run = run_and_count(&edited)?;
        if let Some(longer) = extent.and_then(|extent| extent.extend(&edited, &run)) {
            run = run_and_count(&longer)?;
        }
        RunOutcome::of(&run, parameter.subject(&run.plan.run_info))
    }

    fn stretches(&self) -> Vec<Stretch> {
        let Some(first) = self.first else { return Vec::new() };
        let position = |index: u64| first + self.sweep.step.times(index);
        let mut stretches = Vec::<Stretch>::new();
        let mut extend_to = |end: u64, outcome: Option<&RunOutcome>| {
            let to = position(end);
            match stretches.last_mut() {
                Some(last) if last.outcome.as_ref() == outcome => last.to = to,
                last => {
                    let from = last.map_or(first, |last| last.to);
                    stretches.extend((from < to).then(|| Stretch {
                        from,
                        to,
                        outcome: outcome.cloned(),
                    }));
                }
            }
        };

        let mut previous = None;
        for (&index, outcome) in &self.outcomes {
            // The positions between two samples are known only if those samples agree.
            let is_bridged =
                previous.is_some_and(|(low, other)| other == outcome && index - low <= self.stride);
            if !is_bridged {
                extend_to(index, None);
            }
            extend_to(index + 1, outcome.as_ref());
            previous = Some((index, outcome));
        }
        extend_to(self.last + 1, None);
        stretches
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures;

    fn millis(count: u64) -> Instant {
        Instant::ZERO + Duration::from_millis(count)
    }

    /// Returns the sweep of the end of A's pause in a variant of the bank account.
    fn pause_end(variant: Option<&str>) -> Sweep {
        let document = fixtures::document("two-deposits");
        let variant = variant.map(|name| document.variant(name).unwrap().scenario);
        let scenario = variant.unwrap_or(document.scenario);
        Sweep {
            uncured_reads: None,
            extent: Some(Extent::of(&scenario, &scenario.run().unwrap())),
            span: [millis(2900), millis(2900) + scenario.clients[0].pauses[0].duration],
            scenario,
            parameter: Parameter::Pause { process: 0, index: 0, edge: Edge::End },
            axis_end: millis(24_000),
            step: Duration::from_millis(10),
        }
    }

    fn classes(stretches: &[Stretch]) -> Vec<Option<OutcomeClass>> {
        stretches.iter().map(|stretch| Some(stretch.outcome.as_ref()?.class)).collect()
    }

    #[test]
    fn fencing_turns_harm_into_rejections_except_before_the_fence_rises() {
        use OutcomeClass::{Fine, Harm, Late};
        let sweep = |variant| classes(&pause_end(variant).run().actual);
        assert_eq!(sweep(None), [Fine, Late, Harm].map(Some));
        assert_eq!(sweep(Some("fenced writes")), [Fine, Late, Harm, Fine].map(Some));
        assert_eq!(sweep(Some("fenced reads")), [Fine, Late, Fine].map(Some));
    }

    #[test]
    fn the_second_row_is_the_sweep_with_fencing_off() {
        let off = pause_end(None).run();
        assert_eq!(off.uncured, []);
        assert_eq!(pause_end(Some("fenced")).run().uncured, off.actual);
    }

    #[test]
    fn a_write_that_a_fixed_end_cuts_off_is_not_fine() {
        let stretches = Sweep { extent: None, ..pause_end(None) }.run().actual;
        assert!(
            classes(&stretches).ends_with(&[Some(OutcomeClass::Harm), Some(OutcomeClass::CutOff)])
        );
    }

    #[test]
    fn an_unfinished_sweep_knows_only_the_positions_around_the_current_one() {
        let mut sweeper = Sweeper::new(pause_end(None));
        for _ in 0..10 {
            assert!(sweeper.step());
        }
        let stretches = sweeper.rows().actual;
        assert_eq!(classes(&stretches), [None, Some(OutcomeClass::Harm), None]);
        assert!((stretches[1].from..stretches[1].to).contains(&millis(16_900)));
    }
}
