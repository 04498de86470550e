//! The search: first what is near, then what is farther.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::explore::base::Base;
use crate::explore::families::{Family, families};
use crate::explore::nearest::Nearest;
use crate::explore::runner::{Missing, Ran, Runner};
use crate::explore::sweep::Sweep;
use crate::explore::{Bounds, GroupMove, Move};
use crate::id::ProcessId;
use crate::property::ClientSet;
use crate::scenario::{Errors, Scenario};
use crate::time::Instant;

/// Which scenario is disturbed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Around {
    /// As it is shown, with its own pauses and faults.
    Shown = 0,
    /// Without them: they can hide the weak point.
    Design = 1,
}

/// Tries the schedules of a scenario, in slices.
#[derive(Debug)]
pub struct Exploration {
    pub(super) bounds: Bounds,
    pub(super) runner: Runner,
    /// By [`Around`].
    pub(super) bases: [Base; 2],
    /// What comes of them without any move.
    pub(super) undisturbed: [Ran; 2],
    /// What is left of the present part.
    open: Vec<Family>,
    sweep: Option<Sweep>,
    part: Part,
    seeds: Vec<Seed>,
    /// The seed of each outcome.
    seen: BTreeMap<(Around, u64), usize>,
    /// The seed of each link whose cut changes nothing by itself.
    cuts: BTreeMap<(Around, [ProcessId; 2]), usize>,
    pub(super) known: Known,
}

/// What is known so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Known {
    /// How many schedules were tried, and how many did harm.
    pub(super) n_schedules: u64,
    pub(super) n_harmful: u64,
    /// How many runs were too long to be finished.
    pub(super) n_cut: u64,
    pub(super) nearest: Option<Nearest>,
    /// All schedules with so many moves were tried.
    pub(super) complete: u8,
    /// Whether there was a schedule in which everybody could work.
    pub(super) all_worked: bool,
    /// Who missed what after another client had crashed for good, and who that was.
    pub(super) stuck: Option<(Missing, ProcessId)>,
}

/// What is being tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Part {
    /// One move.
    Single(Around),
    /// A second move after that of a seed.
    Pair(usize),
    Done,
}

/// A schedule with one move that changes the order of events: where a second one may do harm.
#[derive(Clone, Copy, Debug)]
struct Seed {
    around: Around,
    first: Move,
    /// When it begins. The second move begins no earlier, as it would be the first one then.
    from: Instant,
}

impl Exploration {
    /// Begins to explore a scenario.
    pub fn new(scenario: &Scenario, bounds: Bounds) -> Result<Self, Errors> {
        let mut bases = [Base::new(scenario.clone())?, Base::new(undisturbed(scenario))?];
        let mut runner = Runner::default();
        let undisturbed = [0, 1].map(|place| runner.run(&mut bases[place], &[]));
        let mut exploration = Self {
            bounds,
            runner,
            bases,
            undisturbed,
            open: Vec::new(),
            sweep: None,
            part: Part::Done,
            seeds: Vec::new(),
            seen: BTreeMap::new(),
            cuts: BTreeMap::new(),
            known: Known::default(),
        };
        exploration.judge(Around::Shown, &[], undisturbed[0]);
        if exploration.is_disturbed() {
            exploration.judge(Around::Design, &[], undisturbed[1]);
        }
        exploration.begin(Part::Single(Around::Design));
        Ok(exploration)
    }

    /// Goes on for about so many records: of these a slice has the same number in the same time,
    /// however long the runs are. Returns whether there is more to try.
    pub fn step(&mut self, n_records: u64) -> bool {
        let end = self.runner.n_records.saturating_add(n_records);
        while self.part != Part::Done && self.runner.n_records < end {
            self.advance();
        }
        self.part != Part::Done
    }

    /// As [`Exploration::step`], and stops when all schedules with one move were tried.
    pub fn single_moves(&mut self, n_records: u64) -> bool {
        let end = self.runner.n_records.saturating_add(n_records);
        while matches!(self.part, Part::Single(_)) && self.runner.n_records < end {
            self.advance();
        }
        matches!(self.part, Part::Single(_))
    }

    /// Divides what is left into so many parts, which can be explored at the same time. None as long
    /// as there are schedules with one move to try, or where no others are to be tried.
    pub fn split(&self, n_parts: usize) -> Option<Vec<Self>> {
        let Part::Pair(first) = self.part else { return None };
        let part = |part| {
            let seeds = self.seeds.iter().skip(first).skip(part).step_by(n_parts);
            let mut exploration = Self {
                bounds: self.bounds,
                runner: Runner::default(),
                bases: self.bases.clone(),
                undisturbed: self.undisturbed,
                open: Vec::new(),
                sweep: None,
                part: Part::Done,
                seeds: seeds.copied().collect(),
                seen: BTreeMap::new(),
                cuts: BTreeMap::new(),
                known: Known::default(),
            };
            exploration.begin(Part::Pair(0));
            exploration
        };
        Some((0..n_parts).map(part).collect())
    }

    /// Takes over what the parts have found out.
    pub fn join(&mut self, parts: impl IntoIterator<Item = Self>) {
        self.part = Part::Done;
        let mut complete = 2;
        for part in parts {
            self.runner.n_runs += part.runner.n_runs;
            self.runner.n_records += part.runner.n_records;
            complete = complete.min(part.known.complete.max(1));
            self.known.add(part.known);
        }
        self.known.complete = complete;
    }

    /// How many runs it has made.
    pub fn n_runs(&self) -> u64 {
        self.runner.n_runs
    }

    /// Tries the next schedule, or finds out what comes next.
    fn advance(&mut self) {
        let (around, first) = match self.part {
            Part::Single(around) => (around, None),
            Part::Pair(seed) => (self.seeds[seed].around, Some(self.seeds[seed].first)),
            Part::Done => return,
        };
        let Some(family) = self.open.last().copied() else {
            self.end_part();
            return;
        };
        let base = &mut self.bases[around as usize];
        let tried = if family.longest.is_some() {
            let sweep = self.sweep.get_or_insert_with(|| Sweep::new(family));
            sweep.next(&mut self.runner, base, first.as_slice())
        } else {
            self.open.pop();
            let moves: Vec<Move> = first.into_iter().chain([family.first]).collect();
            Some((family.first, self.runner.run(base, &moves)))
        };
        let Some((one, ran)) = tried else {
            self.sweep = None;
            self.runner.forget_beginning();
            self.open.pop();
            return;
        };
        let moves: Vec<Move> = first.into_iter().chain([one]).collect();
        self.judge(around, &moves, ran);
        if first.is_none() {
            self.keep_seed((around, ran.outcome), Seed { around, first: one, from: family.from });
        }
    }

    /// Of schedules with the same outcome one is enough: that which begins first, or last in a group.
    fn keep_seed(&mut self, outcome: (Around, u64), seed: Seed) {
        if let Move::Group(GroupMove::Drift { .. }) = seed.first {
            // A clock that runs wrong does nothing by itself.
            self.seeds.push(seed);
            return;
        }
        if outcome.1 == self.undisturbed[outcome.0 as usize].outcome {
            if let Move::Group(GroupMove::Cut { between, .. }) = seed.first {
                self.keep_cut(between, seed);
            }
            return;
        }
        let n_seeds = self.seeds.len();
        let place = *self.seen.entry(outcome).or_insert(n_seeds);
        // In a group, what happened just before a client asks does more harm than what is long over.
        let is_group = self.bases[0].plan.coordinator.raft().is_some();
        match self.seeds.get_mut(place) {
            Some(known) if is_group && seed.from > known.from => *known = seed,
            Some(known) if !is_group && seed.from < known.from => *known = seed,
            Some(_) => {}
            None => self.seeds.push(seed),
        }
    }

    /// A follower that misses its leader does nothing as long as others hear it. But it is free to vote
    /// once they do not. Of the cuts of a link that is kept which begins first and lasts longest.
    fn keep_cut(&mut self, between: [ProcessId; 2], seed: Seed) {
        let n_seeds = self.seeds.len();
        let place = *self.cuts.entry((seed.around, between)).or_insert(n_seeds);
        let extent = |seed: &Seed| (Reverse(seed.from), seed.first.length());
        match self.seeds.get_mut(place) {
            Some(known) if extent(known) < extent(&seed) => *known = seed,
            Some(_) => {}
            None => self.seeds.push(seed),
        }
    }

    fn end_part(&mut self) {
        let next = match self.part {
            Part::Single(Around::Design) if self.is_disturbed() => Part::Single(Around::Shown),
            Part::Single(_) => {
                self.known.complete = 1;
                // What one move can do need not be done with two.
                let goes_on = self.bounds.moves > 1 && self.known.nearest.is_none();
                if goes_on { Part::Pair(0) } else { Part::Done }
            }
            Part::Pair(seed) if self.known.nearest.is_none() => Part::Pair(seed + 1),
            Part::Pair(_) | Part::Done => Part::Done,
        };
        self.begin(next);
    }

    fn begin(&mut self, part: Part) {
        self.part = part;
        let (around, before, from) = match part {
            Part::Single(around) => (around, None, Instant::ZERO),
            Part::Pair(seed) => match self.seeds.get(seed) {
                Some(seed) => (seed.around, Some(seed.first), seed.from),
                None => {
                    self.known.complete = 2;
                    self.part = Part::Done;
                    return;
                }
            },
            Part::Done => return,
        };
        let base = &mut self.bases[around as usize];
        self.open = families(&mut self.runner, base, before.as_slice(), from, &self.bounds);
    }

    /// Whether the scenario has pauses or faults of its own.
    pub(super) fn is_disturbed(&self) -> bool {
        self.bases[0].scenario != self.bases[1].scenario
    }

    fn judge(&mut self, around: Around, moves: &[Move], ran: Ran) {
        let known = &mut self.known;
        known.n_schedules += 1;
        known.n_cut += u64::from(ran.is_cut);
        known.all_worked |= ran.missing.anything().is_empty();
        // What the scenario's own pauses do to somebody is not the design's fault.
        let is_client = |it: ProcessId| it.index() < self.bases[0].plan.run_info.n_clients;
        if let (Around::Design, [Move::Crash { process: client, restart_after: None, .. }]) =
            (around, moves)
            && is_client(*client)
        {
            let others = self.undisturbed[1].missing.anything();
            let missing = ran.missing.without(ClientSet::only(*client)).without(others);
            if known.stuck.is_none() && !missing.anything().is_empty() {
                known.stuck = Some((missing, *client));
            }
        }
        let Some(harm) = ran.harm else { return };
        known.n_harmful += 1;
        let mut new = Nearest { around, moves: moves.to_vec(), harm };
        let base = &mut self.bases[around as usize];
        if new.is_shorter() {
            new.shrink(&mut self.runner, base);
        }
        if known.is_nearer(&new) {
            new.shrink(&mut self.runner, base);
            known.nearest = Some(new);
        }
    }
}

/// The scenario without its own pauses and faults.
fn undisturbed(scenario: &Scenario) -> Scenario {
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

impl Known {
    fn is_nearer(&self, new: &Nearest) -> bool {
        self.nearest.as_ref().is_none_or(|old| new.distance() < old.distance())
    }

    fn add(&mut self, other: Self) {
        self.n_schedules += other.n_schedules;
        self.n_harmful += other.n_harmful;
        self.n_cut += other.n_cut;
        self.all_worked |= other.all_worked;
        if let Some(nearest) = other.nearest.filter(|new| self.is_nearer(new)) {
            self.nearest = Some(nearest);
        }
    }
}
