//! Searches the schedules of one scenario: races first, then single moves, then pairs.
//!
//! A *move* is one injected fault, and a *schedule* is a list of moves added to a [`Baseline`].
//!
//! 1. *Races* are handcrafted schedules that aim at the design's reads and writes.
//! 2. The single moves are grouped into *families* that differ only in their duration. A *sweep*
//!    visits each duration of a family that changes the order of events.
//! 3. There are too many pairs to try them all. The search keeps one single move for each outcome
//!    as a *seed*, and sweeps a second move after each seed. This stage runs in separate searches
//!    (*shards*), which split the seeds so that they can run in parallel.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::explore::execute::counterexample::{Baseline, Counterexample};
use crate::explore::execute::runner::{RunSummary, Runner};
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::lineup::without_faults;
use crate::explore::schedule::moves::Move;
use crate::explore::schedule::options::{Budget, FaultBounds};
use crate::explore::search::candidates::{Family, families};
use crate::explore::search::durations::{DurationSweep, SweepPoint};
use crate::explore::search::fuzzer::Fuzzer;
use crate::explore::search::liveness::{self, Blocked};
use crate::explore::search::race::Races;
use crate::explore::search::task::SearchTask;
use crate::guarantee::{Assumption, Guarantee};
use leaseline_engine::model::client::OpKind;
use leaseline_engine::scenario::{Errors, Scenario};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::splitmix64;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::verdict::Rating;

/// A fixed seed keeps the order of the search, and so its result, deterministic.
const SHUFFLE_SEED: u64 = 0;

/// A resumable search of one scenario's schedules.
#[derive(Debug)]
pub(crate) struct Search {
    pub(crate) bounds: FaultBounds,
    pub(crate) stats: SearchStats,
    pub(crate) guarantee: Guarantee,
    /// The clients that can never make progress. They are looked for only if neither baseline does
    /// harm.
    pub(crate) blocked: Option<Blocked>,
    /// A clearer version of the nearest counterexample, once the whole search has ended.
    pub(crate) illustration: Option<Counterexample>,
    /// A shorter fault than that of the nearest counterexample, if [`Search::find_shortest`] found one.
    pub(crate) shortest: Option<Counterexample>,
    /// The user's own run, if it does harm with faults that the search of its design leaves out.
    pub(crate) incident: Option<Scenario>,
    /// The races, until they have ended.
    races: Option<Races>,
    /// Whether the first counterexample ends the search.
    stops_at_harm: bool,
    /// The budget for single moves or pairs, in simulated trace records. Races have their own.
    max_records: u64,
    runner: Runner,
    /// Indexed by [`Baseline`].
    baselines: [BaselineRun; 2],
    stage: Stage,
    /// The families left in this stage. The last one is in progress.
    pending: Vec<Family>,
    /// The progress within the current family, if it has a range of durations.
    sweep: Option<DurationSweep>,
    /// The single moves that the search for pairs will extend.
    seeds: Vec<Seed>,
    /// The index in `seeds` of the seed that represents each class.
    seed_indices: BTreeMap<(Baseline, SeedClass), usize>,
}

/// A baseline and the result of running it without moves.
#[derive(Clone, Debug)]
struct BaselineRun {
    injector: Injector,
    summary: RunSummary,
}

impl BaselineRun {
    fn new(mut injector: Injector) -> Self {
        let summary = Runner::default().run(&mut injector, &[]);
        Self { injector, summary }
    }
}

/// The results of a search so far.
#[derive(Debug, Default)]
pub(crate) struct SearchStats {
    /// The number of schedules checked.
    pub(crate) schedules: u64,
    /// The number of schedules that do harm.
    pub(crate) harmful: u64,
    /// The number of schedules that hit the record limit.
    pub(crate) truncated: u64,
    /// The harmful schedule closest to the scenario.
    pub(crate) nearest: Option<Counterexample>,
    /// The search is complete for schedules with up to this many moves.
    pub(crate) depth: u8,
    /// The number of schedules that were races.
    pub(crate) races: u64,
    /// Whether the budget ran out before every race was tried.
    pub(crate) races_cut_short: bool,
    /// The number of schedules with two moves, not counting races.
    pub(crate) pairs: u64,
    /// The number of random schedules with several moves.
    pub(crate) samples: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// Adding one move to this baseline.
    Singles(Baseline),
    /// Adding a second move to the seed at this index.
    Pairs(usize),
    Done,
}

/// The first move of a pair.
#[derive(Clone, Copy, Debug)]
struct Seed {
    baseline: Baseline,
    first_move: Move,
    /// The start of the first move. The second move need not start earlier, because that would
    /// give the same pair in the opposite order.
    from: Instant,
}

/// The part that all schedules of a stage have in common.
#[derive(Clone, Copy, Debug)]
struct Prefix {
    baseline: Baseline,
    first_move: Option<Move>,
    /// The earliest time for another move.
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
    pub(crate) fn new(
        scenario: &Scenario,
        bounds: FaultBounds,
        budget: Budget,
    ) -> Result<Self, Errors> {
        let original = Injector::new(scenario.clone())?;
        let fault_free = Injector::new(without_faults(scenario))?;
        let guarantee = Guarantee::new(scenario, &original.plan);
        let baselines = [original, fault_free].map(BaselineRun::new);
        let mut search = Self::idle(baselines, guarantee, bounds, budget.singles);

        // The baselines count as schedules without moves.
        search.record_result(Baseline::Original, &[], search.baseline_run(Baseline::Original));
        if search.has_faults() {
            let summary = search.baseline_run(Baseline::FaultFree);
            search.record_result(Baseline::FaultFree, &[], summary);
        }

        if search.stats.nearest.is_none() {
            search.blocked = liveness::find_blocked(search.original());
            search.races = Some(search.new_races(budget));
        }

        // The experiments above shorten the work, so they miss a job that always outlasts its lease.
        if search.dropped_writes().is_none() {
            let BaselineRun { injector, summary } = &search.baselines[Baseline::FaultFree as usize];
            search.blocked = liveness::all_rejected(injector, summary).or(search.blocked.take());
        }

        // Without faults, the two baselines are the same, so the first can be skipped.
        let baseline = if search.has_faults() { Baseline::Original } else { Baseline::FaultFree };
        search.enter_stage(Stage::Singles(baseline));
        Ok(search)
    }

    /// Counts the run of `scenario` against the design, whatever else the search finds.
    pub(crate) fn witness(&mut self, scenario: &Scenario) {
        let is_incident = *scenario != self.original().scenario && scenario.does_harm();
        self.incident = is_incident.then(|| scenario.clone());
    }

    /// Makes the search stop at its first counterexample instead of looking for the nearest.
    pub(crate) fn stop_at_first_harm(&mut self) {
        self.stops_at_harm = true;
    }

    /// Spends only a third of the budget on single moves if the analysis has ruled out harm.
    pub(crate) fn shorten_cross_check(&mut self) {
        if self.is_proven() {
            self.max_records /= 3;
        }
    }

    /// Returns races that may break the assumptions that the bounds do not protect, and those that
    /// the scenario breaks itself.
    fn new_races(&self, budget: Budget) -> Races {
        let Guarantee { assumptions, broken, .. } = &self.guarantee;
        let breakable = assumptions.iter().filter(|assumed| self.bounds.allows(assumed.breach));
        let breaches = breakable.chain(broken).map(|assumption| assumption.breach).collect();
        // For a proven design, the races are only a cross-check.
        let records = if self.is_proven() { budget.singles / 4 } else { budget.race_records() };
        Races::new(self.original(), &self.guarantee, self.bounds, breaches, records)
    }

    /// Returns the injector that a counterexample's moves and harm refer to.
    pub(crate) fn injector_of<'a>(&'a self, example: &'a Counterexample) -> &'a Injector {
        example.staged.as_deref().unwrap_or(self.injector(example.baseline))
    }

    /// Returns the index of the resource that the nearest counterexample's write harms.
    pub(crate) fn harmed_resource(&self) -> Option<usize> {
        let example = self.stats.nearest.as_ref()?;
        let plan = &self.injector_of(example).plan;
        let request = example.harm.request?;
        let mut program = plan.clients.get(request.client.index())?.program.iter();
        // A write's message carries the number of its step among the client's writes.
        let resource = program.find_map(|op| match &op.kind {
            OpKind::Write(write) if op.n == request.n => Some(write.store.index()),
            _ => None,
        });
        // A Raft group's register is not one of the scenario's resources.
        resource.filter(|index| *index < plan.resources.len())
    }

    /// Returns a search that has not entered any stage.
    fn idle(
        baselines: [BaselineRun; 2],
        guarantee: Guarantee,
        bounds: FaultBounds,
        max_records: u64,
    ) -> Self {
        Self {
            bounds,
            stats: SearchStats::default(),
            runner: Runner::new(&guarantee, &[]),
            guarantee,
            blocked: None,
            illustration: None,
            shortest: None,
            incident: None,
            races: None,
            stops_at_harm: false,
            max_records,
            baselines,
            stage: Stage::Done,
            pending: Vec::new(),
            sweep: None,
            seeds: Vec::new(),
            seed_indices: BTreeMap::new(),
        }
    }

    pub(crate) fn injector(&self, baseline: Baseline) -> &Injector {
        &self.baselines[baseline as usize].injector
    }

    /// Returns the injector of the scenario as written.
    pub(crate) fn original(&self) -> &Injector {
        self.injector(Baseline::Original)
    }

    /// Returns the result of running a baseline without moves.
    pub(crate) fn baseline_run(&self, baseline: Baseline) -> RunSummary {
        self.baselines[baseline as usize].summary
    }

    /// Returns whether the scenario has pauses or faults of its own.
    pub(crate) fn has_faults(&self) -> bool {
        self.original().scenario != self.injector(Baseline::FaultFree).scenario
    }

    /// Returns independent searches that together extend a finished single-move search to pairs.
    pub(crate) fn shards(&self, budget: Budget) -> Vec<Self> {
        let count = budget.shards.max(1);
        let shard = |index| {
            let mut shard = Self::idle(
                self.baselines.clone(),
                self.guarantee.clone(),
                self.bounds,
                budget.pairs / count as u64,
            );
            // The single moves are already done. The seeds are dealt out like cards.
            shard.stats.depth = 1;
            shard.seeds = self.seeds.iter().skip(index).step_by(count).copied().collect();
            shard.enter_stage(Stage::Pairs(0));
            shard
        };
        (0..count).map(shard).collect()
    }

    /// Merges the results of [`Search::shards`].
    pub(crate) fn merge(&mut self, shards: Vec<Self>) {
        let total = &mut self.stats;
        // The pairs are complete only if every shard has finished.
        total.depth = 2;
        for Self { stats, .. } in shards {
            total.depth = total.depth.min(stats.depth);
            total.schedules += stats.schedules;
            total.pairs += stats.schedules;
            total.harmful += stats.harmful;
            total.truncated += stats.truncated;
            if let Some(nearest) = stats.nearest.filter(|new| total.is_nearer(new)) {
                total.nearest = Some(nearest);
            }
        }
    }

    /// Returns a random search, if the design has a lock service and its answer is still open.
    pub(crate) fn fuzzer(&self, budget: Budget) -> Option<Fuzzer> {
        let fault_free = self.injector(Baseline::FaultFree);
        let (uncovered, _gap) = self.guarantee.gaps().next()?;
        let is_open = self.data_rating() == Rating::Unknown
            && self.dropped_writes().is_none()
            && fault_free.plan.coordinator.lock().is_some();
        let records = budget.race_records();
        let runner = Runner::new(&self.guarantee, &[]);
        is_open.then(|| Fuzzer::new(fault_free, uncovered.client, self.bounds, runner, records))
    }

    /// Merges the results of [`Search::fuzzer`].
    pub(crate) fn merge_samples(&mut self, fuzzer: Fuzzer) {
        self.stats.samples = fuzzer.schedules();
        self.stats.schedules += fuzzer.schedules();
        self.stats.harmful += u64::from(fuzzer.counterexample.is_some());
        // The fuzzer runs only if nothing else has found harm, so this overwrites nothing.
        self.stats.nearest = fuzzer.counterexample;
    }

    /// Returns the prefix of the current stage, or `None` if the stage has no schedules.
    fn prefix(&self) -> Option<Prefix> {
        match self.stage {
            Stage::Singles(baseline) => {
                Some(Prefix { baseline, first_move: None, from: Instant::ZERO })
            }
            Stage::Pairs(index) => {
                let Seed { baseline, first_move, from } = *self.seeds.get(index)?;
                Some(Prefix { baseline, first_move: Some(first_move), from })
            }
            Stage::Done => None,
        }
    }

    /// Advances the races, and takes over their result once they have ended.
    fn step_races(&mut self, records: u64) {
        let Some(races) = &mut self.races else { return };
        let schedules_before = races.schedules();
        races.step(records);
        self.stats.schedules += races.schedules() - schedules_before;
        self.stats.races = races.schedules();
        self.stats.races_cut_short = races.is_cut_short();

        if let Some(finished) = self.races.take_if(|races| races.is_done()) {
            self.stats.harmful += u64::from(finished.counterexample.is_some());
            // Races run first, and only if the baselines are harmless, so this overwrites nothing.
            self.stats.nearest = finished.counterexample;
        }
    }

    /// Runs the next schedule, or advances to the next family or stage.
    fn advance(&mut self) {
        let (Some(prefix), Some(&family)) = (self.prefix(), self.pending.last()) else {
            self.finish_stage();
            return;
        };
        let Prefix { baseline, first_move, .. } = prefix;
        let injector = &mut self.baselines[baseline as usize].injector;
        let schedule = |last| first_move.into_iter().chain([last]).collect::<Vec<_>>();

        let SweepPoint { last_move, summary } = if family.max_duration.is_some() {
            let sweep = self.sweep.get_or_insert_with(|| DurationSweep::new(family));
            let Some(point) = sweep.next(&mut self.runner, injector, first_move.as_slice()) else {
                self.finish_sweep();
                return;
            };
            point
        } else {
            // This family has only one move, so a single run finishes it.
            self.pending.pop();
            let summary = self.runner.run(injector, &schedule(family.shortest_move));
            SweepPoint { last_move: family.shortest_move, summary }
        };

        self.record_result(baseline, &schedule(last_move), summary);
        if first_move.is_none() {
            let seed = Seed { baseline, first_move: last_move, from: family.from };
            self.keep_seed(seed, summary.outcome);
        }
    }

    fn finish_sweep(&mut self) {
        self.sweep = None;
        self.runner.clear_checkpoint();
        self.pending.pop();
    }

    /// Keeps `seed` if it is the best of its class so far.
    fn keep_seed(&mut self, seed: Seed, outcome: u64) {
        let changes_outcome = outcome != self.baseline_run(seed.baseline).outcome;
        let class = match seed.first_move {
            Move::Drift { .. } => SeedClass::Drift(seed.first_move),
            _ if changes_outcome => SeedClass::Outcome(outcome),
            Move::Cut { between, .. } => SeedClass::Cut(between),
            // Any other move that changes nothing is not worth extending.
            _ => return,
        };

        let key = (seed.baseline, class);
        let Some(&index) = self.seed_indices.get(&key) else {
            self.seed_indices.insert(key, self.seeds.len());
            self.seeds.push(seed);
            return;
        };
        let old = &self.seeds[index];

        // The best cut is the earliest, and of those the longest.
        let extent = |seed: &Seed| (Reverse(seed.from), seed.first_move.duration());
        let is_better = match class {
            SeedClass::Cut(_) => extent(&seed) > extent(old),
            _ if self.original().strategy.prefers_late_seeds => seed.from > old.from,
            _ => seed.from < old.from,
        };
        if is_better {
            self.seeds[index] = seed;
        }
    }

    /// Moves on once the current stage has no families left.
    fn finish_stage(&mut self) {
        let is_harmless = self.stats.nearest.is_none();
        let next = match self.stage {
            Stage::Singles(Baseline::Original) => Stage::Singles(Baseline::FaultFree),
            Stage::Singles(Baseline::FaultFree) => {
                // Pairs are left to the shards, which start in that stage.
                self.stats.depth = 1;
                Stage::Done
            }
            // The index past the last seed is an empty stage, which marks the end.
            Stage::Pairs(index) if index == self.seeds.len() => {
                self.stats.depth = 2;
                Stage::Done
            }
            Stage::Pairs(index) if is_harmless => Stage::Pairs(index + 1),
            // The first seed that leads to harm ends the search for pairs.
            Stage::Pairs(_) | Stage::Done => Stage::Done,
        };
        self.enter_stage(next);
    }

    /// Starts a stage by listing its families.
    fn enter_stage(&mut self, stage: Stage) {
        self.stage = stage;
        let Some(Prefix { baseline, first_move, from }) = self.prefix() else { return };
        let injector = &mut self.baselines[baseline as usize].injector;
        self.pending =
            families(&mut self.runner, injector, first_move.as_slice(), from, &self.bounds);

        // The budget may end the stage early, so shuffle the families to get a fair sample. The
        // scenario's own pauses give the nearest counterexamples, so they go to the end of the
        // list, where the search starts.
        let mut random_numbers = (0..).map(|index| splitmix64(SHUFFLE_SEED, index));
        self.pending.sort_by_cached_key(|family| {
            let is_own_pause = matches!(family.shortest_move, Move::Resize { .. });
            (is_own_pause, random_numbers.next())
        });
    }

    /// Adds the result of one schedule to the statistics.
    fn record_result(&mut self, baseline: Baseline, moves: &[Move], summary: RunSummary) {
        let injector = &mut self.baselines[baseline as usize].injector;
        let stats = &mut self.stats;
        stats.schedules += 1;
        stats.truncated += u64::from(summary.is_truncated);
        let Some(mut example) = Counterexample::from_run(baseline, moves, summary) else { return };
        stats.harmful += 1;

        // Shrinking takes many runs, so it is normally reserved for a new best example. An example
        // that shortens a pause cannot be ranked fairly until it has been shrunk.
        if example.shortens_pause() {
            example.shrink(&mut self.runner, injector);
        }
        if stats.is_nearer(&example) {
            example.shrink(&mut self.runner, injector);
            // A baseline is an ordinary scenario already.
            if moves.is_empty() || example.replays(injector) {
                stats.nearest = Some(example);
            }
        }
    }
}

impl SearchTask for Search {
    fn step(&mut self, records: u64) {
        if self.races.is_some() {
            self.step_races(records);
            return;
        }
        let end = self.runner.record_count.saturating_add(records);
        while !self.is_done() && self.runner.record_count < end {
            self.advance();
        }
    }

    fn is_done(&self) -> bool {
        let is_settled = self.stops_at_harm && self.stats.nearest.is_some();
        let is_exhausted =
            self.stage == Stage::Done || self.runner.record_count >= self.max_records;
        self.races.is_none() && (is_settled || is_exhausted)
    }

    fn schedules(&self) -> u64 {
        self.stats.schedules
    }
}

impl SearchStats {
    /// Returns whether `new` is closer to the scenario than the best counterexample so far.
    fn is_nearer(&self, new: &Counterexample) -> bool {
        self.nearest.as_ref().is_none_or(|old| new.distance() < old.distance())
    }
}

impl Search {
    /// Returns the rating so far.
    pub(crate) fn rating(&self) -> Rating {
        match self.data_rating() {
            Rating::Unprotected => Rating::Unprotected,
            _ if self.blocked.is_some() => Rating::Blocked,
            rating => rating,
        }
    }

    /// Returns the rating so far, as if no client were blocked.
    pub(crate) fn data_rating(&self) -> Rating {
        // A replica can serve a stale read of a value that was there from the start.
        let has_data = self.guarantee.has_writes()
            || (self.original().scenario.group.is_some() && self.guarantee.has_accesses());
        if self.stats.nearest.is_some() || self.incident.is_some() {
            Rating::Unprotected
        } else if !self.is_proven() {
            Rating::Unknown
        } else if has_data {
            Rating::Protected
        } else {
            Rating::NoData
        }
    }

    /// Returns whether the analysis rules out harm within the bounds.
    pub(crate) fn is_proven(&self) -> bool {
        self.guarantee.is_covered() && self.breakable_assumption().is_none()
    }

    /// Returns an assumption of the design that the search is allowed to break.
    pub(crate) fn breakable_assumption(&self) -> Option<&Assumption> {
        self.guarantee.assumptions.iter().find(|assumption| self.bounds.allows(assumption.breach))
    }

    /// Returns the clients that get the lock, but whose writes never take effect.
    pub(crate) fn dropped_writes(&self) -> Option<&Blocked> {
        self.blocked.as_ref().filter(|blocked| blocked.starved.lock.is_empty())
    }
}
