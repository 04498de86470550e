//! Searches the schedules of one scenario: single moves first, then pairs.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::explore::answer::Blocked;
use crate::explore::counterexample::Counterexample;
use crate::explore::families::{Family, families};
use crate::explore::harness::Harness;
use crate::explore::moves::Move;
use crate::explore::runner::{RunSummary, Runner};
use crate::explore::sweep::Sweep;
use crate::explore::{Bounds, Budget, Task};
use crate::id::ProcessId;
use crate::property::ClientSet;
use crate::scenario::{Errors, Scenario};
use crate::time::{Duration, Instant};

/// The version of the scenario that moves are added to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Baseline {
    /// The scenario as written.
    Original = 0,
    /// The scenario without its own pauses and faults, since they can mask a weakness.
    FaultFree = 1,
}

/// A resumable search of one scenario's schedules.
#[derive(Debug)]
pub(super) struct Search {
    pub(super) bounds: Bounds,
    pub(super) stats: SearchStats,
    max_records: u64,
    runner: Runner,
    /// Each [`Baseline`] with the result of running it without moves.
    baselines: [(Harness, RunSummary); 2],
    stage: Stage,
    /// The families left in this stage. The last one is in progress.
    pending: Vec<Family>,
    sweep: Option<Sweep>,
    seeds: Vec<Seed>,
    seed_indices: BTreeMap<(Baseline, SeedClass), usize>,
}

/// The results of a search so far.
#[derive(Debug, Default)]
pub(super) struct SearchStats {
    pub(super) schedules: u64,
    pub(super) harmful: u64,
    /// The number of schedules that hit the record limit.
    pub(super) truncated: u64,
    pub(super) nearest: Option<Counterexample>,
    /// The search is complete for schedules with up to this many moves.
    pub(super) depth: u8,
    /// Whether some schedule let every client make progress.
    pub(super) all_progressed: bool,
    pub(super) blocked_by_crash: Option<Blocked>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Singles(Baseline),
    /// Adding a second move to the seed at this index.
    Pairs(usize),
    Done,
}

/// The first move of a pair.
#[derive(Clone, Copy, Debug)]
struct Seed {
    baseline: Baseline,
    first: Move,
    /// The start of the first move. The second move need not start earlier, because that would
    /// give the same pair in the opposite order.
    from: Instant,
}

/// An equivalence class of single moves. One seed represents each class.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum SeedClass {
    /// Moves that lead to the same outcome.
    Outcome(u64),
    /// Cuts of one link that have no effect alone. A second cut may cost the leader its quorum.
    Cut([ProcessId; 2]),
    /// Clock drift, which matters only together with another move.
    Drift(Move),
}

impl Search {
    pub(super) fn new(scenario: &Scenario, bounds: Bounds, budget: Budget) -> Result<Self, Errors> {
        let harnesses = [Harness::new(scenario.clone())?, Harness::new(without_faults(scenario))?];
        let baselines = harnesses.map(|mut harness| {
            let summary = Runner::default().run(&mut harness, &[]);
            (harness, summary)
        });
        let max_records = if bounds.moves > 1 { budget.pairs } else { budget.singles };
        let mut search = Self::idle(baselines, bounds, max_records);
        search.record(Baseline::Original, &[], search.baseline_run(Baseline::Original));
        if search.has_faults() {
            search.record(Baseline::FaultFree, &[], search.baseline_run(Baseline::FaultFree));
        }
        search.enter(Stage::Singles(Baseline::FaultFree));
        Ok(search)
    }

    fn idle(baselines: [(Harness, RunSummary); 2], bounds: Bounds, max_records: u64) -> Self {
        Self {
            bounds,
            stats: SearchStats::default(),
            max_records,
            runner: Runner::default(),
            baselines,
            stage: Stage::Done,
            pending: Vec::new(),
            sweep: None,
            seeds: Vec::new(),
            seed_indices: BTreeMap::new(),
        }
    }

    pub(super) fn harness(&self, baseline: Baseline) -> &Harness {
        &self.baselines[baseline as usize].0
    }

    pub(super) fn original(&self) -> &Harness {
        self.harness(Baseline::Original)
    }

    pub(super) fn baseline_run(&self, baseline: Baseline) -> RunSummary {
        self.baselines[baseline as usize].1
    }

    /// Returns whether the scenario has pauses or faults of its own.
    pub(super) fn has_faults(&self) -> bool {
        self.original().scenario != self.harness(Baseline::FaultFree).scenario
    }

    /// Returns independent searches that together extend a finished single-move search to pairs.
    pub(super) fn shards(&self, budget: Budget) -> Vec<Self> {
        let count = budget.shards.max(1);
        let shard = |index| {
            let mut shard =
                Self::idle(self.baselines.clone(), self.bounds, budget.pairs / count as u64);
            shard.stats.depth = 1;
            shard.seeds = self.seeds.iter().skip(index).step_by(count).copied().collect();
            shard.enter(Stage::Pairs(0));
            shard
        };
        (0..count).map(shard).collect()
    }

    /// Merges the results of [`Search::shards`].
    pub(super) fn merge(&mut self, shards: Vec<Self>) {
        self.bounds.moves = 2;
        let total = &mut self.stats;
        total.depth = 2;
        for Self { stats, .. } in shards {
            total.depth = total.depth.min(stats.depth);
            total.schedules += stats.schedules;
            total.harmful += stats.harmful;
            total.truncated += stats.truncated;
            total.all_progressed |= stats.all_progressed;
            if let Some(nearest) = stats.nearest.filter(|new| total.is_nearer(new)) {
                total.nearest = Some(nearest);
            }
        }
    }

    /// Returns the shortest harmful duration of the scenario's only pause, provided that a shorter
    /// pause is harmless and the budget suffices to find it.
    pub(super) fn pause_limit(&self) -> Option<Duration> {
        let Harness { scenario, plan, strategy, .. } = self.original();
        let processes = plan.run_info.clients().chain(plan.run_info.nodes());
        let mut pauses = processes.flat_map(|process| {
            scenario.pauses(process.index()).iter().map(move |pause| (process, pause.duration))
        });
        let (process, original) = pauses.next().filter(|_| pauses.next().is_none())?;
        let max_duration = Some(self.bounds.max_duration.micros());
        let first = Move::Resize { process, index: 0, original, duration: original };
        let mut sweep =
            Sweep::new(Family { from: Instant::ZERO, last: Instant::ZERO, first, max_duration });
        let (mut runner, mut harness) = (Runner::default(), self.original().clone());
        while runner.record_count < self.max_records {
            let (resize, summary) = sweep.next(&mut runner, &mut harness, &[])?;
            if summary.harm.is_some() {
                return resize
                    .duration()
                    .filter(|duration| duration.micros() > strategy.min_duration);
            }
        }
        None
    }

    /// Returns the current stage's baseline, first move and earliest time for another move.
    fn prefix(&self) -> Option<(Baseline, Option<Move>, Instant)> {
        match self.stage {
            Stage::Singles(baseline) => Some((baseline, None, Instant::ZERO)),
            Stage::Pairs(index) => {
                self.seeds.get(index).map(|seed| (seed.baseline, Some(seed.first), seed.from))
            }
            Stage::Done => None,
        }
    }

    /// Runs the next schedule, or advances to the next family or stage.
    fn advance(&mut self) {
        let (Some((baseline, first, _)), Some(&family)) = (self.prefix(), self.pending.last())
        else {
            return self.finish_stage();
        };
        let (harness, _) = &mut self.baselines[baseline as usize];
        let schedule = |last| first.into_iter().chain([last]).collect::<Vec<_>>();
        let next = if family.max_duration.is_some() {
            let sweep = self.sweep.get_or_insert_with(|| Sweep::new(family));
            sweep.next(&mut self.runner, harness, first.as_slice())
        } else {
            self.pending.pop();
            Some((family.first, self.runner.run(harness, &schedule(family.first))))
        };
        let Some((last, summary)) = next else {
            self.sweep = None;
            self.runner.clear_checkpoint();
            self.pending.pop();
            return;
        };
        self.record(baseline, &schedule(last), summary);
        if first.is_none() {
            self.keep_seed(Seed { baseline, first: last, from: family.from }, summary.outcome);
        }
    }

    /// Keeps `seed` if it is the best of its class so far.
    fn keep_seed(&mut self, seed: Seed, outcome: u64) {
        let class = match seed.first {
            Move::Drift { .. } => SeedClass::Drift(seed.first),
            _ if outcome != self.baseline_run(seed.baseline).outcome => SeedClass::Outcome(outcome),
            Move::Cut { between, .. } => SeedClass::Cut(between),
            _ => return,
        };
        let index = *self.seed_indices.entry((seed.baseline, class)).or_insert(self.seeds.len());
        let Some(old) = self.seeds.get(index) else { return self.seeds.push(seed) };
        let extent = |seed: &Seed| (Reverse(seed.from), seed.first.duration());
        let is_better = match class {
            SeedClass::Cut(_) => extent(&seed) > extent(old),
            _ if self.original().strategy.prefers_late_seeds => seed.from > old.from,
            _ => seed.from < old.from,
        };
        if is_better {
            self.seeds[index] = seed;
        }
    }

    fn finish_stage(&mut self) {
        let is_harmless = self.stats.nearest.is_none();
        let next = match self.stage {
            Stage::Singles(Baseline::FaultFree) if self.has_faults() => {
                Stage::Singles(Baseline::Original)
            }
            Stage::Singles(_) => {
                self.stats.depth = 1;
                if is_harmless && self.bounds.moves > 1 { Stage::Pairs(0) } else { Stage::Done }
            }
            Stage::Pairs(index) if index == self.seeds.len() => {
                self.stats.depth = 2;
                Stage::Done
            }
            Stage::Pairs(index) if is_harmless => Stage::Pairs(index + 1),
            Stage::Pairs(_) | Stage::Done => Stage::Done,
        };
        self.enter(next);
    }

    fn enter(&mut self, stage: Stage) {
        self.stage = stage;
        if let Some((baseline, first, from)) = self.prefix() {
            let (harness, _) = &mut self.baselines[baseline as usize];
            self.pending =
                families(&mut self.runner, harness, first.as_slice(), from, &self.bounds);
        }
    }

    /// Adds the result of one schedule to the statistics.
    fn record(&mut self, baseline: Baseline, moves: &[Move], summary: RunSummary) {
        let (harness, baseline_run) = &mut self.baselines[baseline as usize];
        let stats = &mut self.stats;
        stats.schedules += 1;
        stats.truncated += u64::from(summary.is_truncated);
        stats.all_progressed |= summary.starved.clients().is_empty();
        // The design is not to blame if the scenario's own faults block a client.
        if baseline == Baseline::FaultFree
            && harness.strategy.checks_progress
            && let [Move::Crash { process, restart_after: None, .. }] = *moves
        {
            let exempt_clients = ClientSet::only(process).union(baseline_run.starved.clients());
            let starved = summary.starved.without(exempt_clients);
            if !starved.clients().is_empty() {
                stats
                    .blocked_by_crash
                    .get_or_insert(Blocked { starved, after_crash_of: Some(process) });
            }
        }
        let Some(harm) = summary.harm else { return };
        stats.harmful += 1;
        let mut example = Counterexample { baseline, moves: moves.to_vec(), harm };
        if example.shortens_pause() {
            example.shrink(&mut self.runner, harness);
        }
        if stats.is_nearer(&example) {
            example.shrink(&mut self.runner, harness);
            stats.nearest = Some(example);
        }
    }
}

impl Task for Search {
    fn step(&mut self, records: u64) {
        let end = self.runner.record_count.saturating_add(records);
        while !self.is_done() && self.runner.record_count < end {
            self.advance();
        }
    }

    fn is_done(&self) -> bool {
        self.stage == Stage::Done || self.runner.record_count >= self.max_records
    }

    fn schedules(&self) -> u64 {
        self.stats.schedules
    }
}

impl SearchStats {
    fn is_nearer(&self, new: &Counterexample) -> bool {
        self.nearest.as_ref().is_none_or(|old| new.distance() < old.distance())
    }
}

fn without_faults(scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    scenario.faults.clear();
    scenario.clients.iter_mut().for_each(|client| client.pauses.clear());
    scenario.service.nodes.iter_mut().for_each(|node| node.pauses.clear());
    if let Some(group) = &mut scenario.group {
        group.replicas.iter_mut().for_each(|replica| replica.pauses.clear());
        group.transfers.clear();
    }
    scenario
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::Options;
    use crate::scenario::{DEFAULT_SCENARIO, Document, gallery_entry};

    #[test]
    fn pause_limit_respects_the_budget() {
        let json = gallery_entry(DEFAULT_SCENARIO).unwrap().json;
        let mut scenario = Document::parse(json).unwrap().scenario;
        scenario.resources[0].check = None;
        let bounds = Options::default().bounds(&scenario).unwrap();
        let limit = |records| {
            let budget = Budget { singles: records, pairs: records, shards: 1 };
            Search::new(&scenario, bounds, budget).unwrap().pause_limit()
        };
        assert!(limit(1_000_000).is_some());
        assert_eq!(limit(1), None);
    }
}
