//! The search for the smallest change of settings that meets a set of needs.
//!
//! The TTL and the other limits trade tolerance for failover time, so the search moves them only as
//! far as a need demands. Switches and other durations are *aids*, which improve that trade. The
//! search tries ever larger sets of aids, and then moves each setting back as far as it can.
//!
//! Needs that leave little room can defeat that search. A second one starts from the best trade that
//! there is: every aid, the longest TTL that fails over in time, and the longest limits below it.
//!
//! A *knob* is a duration that the search may change, and its [`Role`] says what it does. The
//! *limits* are the knobs that bound how long a holder may stay silent: the TTL and any deadlines.
//! A knob takes only round values, the *rungs* of a [`Ladder`].

use std::ops::Range;

use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::time::Duration;

use crate::availability::search::Runner;
use crate::availability::switch::Switch;
use crate::availability::tune::ladder::{Ladder, first_passing};
use crate::availability::tune::limits::{RENEWALS_PER_TTL, Refusal, Rules};
use crate::availability::tune::settings::{Knob, Role, changes};
use crate::availability::{AvailabilityMetric, Design, Figure, Kind};

/// The longest limit to try, as a multiple of the need plus the job.
const MAX_STRETCH: u64 = 8;
/// The least duration that [`MAX_STRETCH`] multiplies.
const MIN_SCALE: Duration = Duration::from_seconds(10);
/// The work allowed for all tests together, in simulated records.
const BUDGET: u64 = 30_000_000;

/// The lengths to which a search goes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Effort {
    ladder: Ladder,
    /// The shortest interval to try, as a fraction of the shortest need.
    squeeze: u64,
}

/// Ever greater efforts. The first gives the settings that an operator likes best.
pub(super) const EFFORTS: [Effort; 4] = [
    Effort { ladder: Ladder::Round, squeeze: 20 },
    Effort { ladder: Ladder::Fine, squeeze: 20 },
    Effort { ladder: Ladder::Fine, squeeze: 100 },
    Effort { ladder: Ladder::Fine, squeeze: 1000 },
];

/// The direction in which the search moves the TTL and the other limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Direction {
    /// Lengthen the limits, to tolerate more.
    Longer,
    /// Shorten the TTL, to fail over sooner.
    Shorter,
}

/// A maximum failover time or a minimum tolerance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Need {
    pub(super) metric: AvailabilityMetric,
    pub(super) time: Duration,
}

impl Need {
    fn direction(self) -> Direction {
        if self.metric.is_tolerance() { Direction::Longer } else { Direction::Shorter }
    }
}

/// A change that costs none of the figures much.
#[derive(Clone, Copy, Debug)]
enum Aid {
    /// A helpful choice among a library's options.
    Switch(Switch),
    /// A helpful value for a knob, such as a shorter retry interval.
    Set(Knob, Duration),
}

/// A changed scenario and the current values of its knobs.
#[derive(Clone, Debug)]
struct Candidate {
    scenario: Scenario,
    /// The original scenario with the chosen switches, before any knob was changed.
    switched: Scenario,
    knobs: Vec<Knob>,
    /// The value of each knob, or `None` for "never".
    values: Vec<Option<Duration>>,
}

impl Candidate {
    /// Returns the index of the last knob that has `role`.
    fn index(&self, role: Role) -> Option<usize> {
        self.knobs.iter().rposition(|knob| knob.role == role)
    }

    /// Returns the indexes of the knobs that have `role`.
    fn indexes(&self, role: Role) -> Vec<usize> {
        (0..self.knobs.len()).filter(|index| self.knobs[*index].role == role).collect()
    }
}

/// The values to which the rules let the limits move in one direction.
#[derive(Default)]
struct Path {
    /// The values, nearest first.
    steps: Vec<Duration>,
    /// The reason that the next value is not allowed, if there is a next value.
    end: Option<Refusal>,
}

/// The settings that go as far toward some needs as the rules allow.
pub(super) struct Extreme {
    pub(super) scenario: Scenario,
    /// The reason that the settings go no further.
    pub(super) end: Option<Refusal>,
    pub(super) direction: Direction,
}

impl Extreme {
    /// Returns whether these settings, whose figure is `best`, have a TTL that is short enough for
    /// `need`, but would miss it even without one. A limit on the TTL is then not the obstacle.
    pub(super) fn is_beyond_ttl(&self, need: Need, best: &Figure) -> bool {
        let wait = Design::of(&self.scenario).ok().and_then(|it| it.expiry_wait(need.metric));
        let times = best.value.duration().zip(wait);
        need.direction() == Direction::Shorter
            && times.is_some_and(|(time, wait)| {
                wait <= need.time && time.saturating_sub(wait) > need.time
            })
    }
}

/// The result of one test, kept because searches often return to a design.
struct Outcome {
    design: Design,
    need: Need,
    /// Whether the need is met, or `None` if the test exceeded a limit of the simulator.
    is_met: Option<bool>,
}

/// The state of the search for one scenario.
pub(super) struct Solver<'a> {
    original: &'a Scenario,
    /// The design of `original`.
    design: Design,
    /// The rules that changed settings must obey.
    pub(super) rules: Rules,
    effort: Effort,
    shortest_need: Duration,
    runner: Runner,
    /// The part of [`BUDGET`] that has been spent.
    work_done: u64,
    outcomes: Vec<Outcome>,
}

impl<'a> Solver<'a> {
    pub(super) fn new(original: &'a Scenario, design: Design, needs: &[Need]) -> Self {
        let times = needs.iter().map(|need| need.time).filter(|time| *time > Duration::ZERO);
        Self {
            original,
            rules: Rules::new(original, &design),
            design,
            effort: EFFORTS[0],
            shortest_need: times.min().unwrap_or(MIN_SCALE),
            runner: Runner::default(),
            work_done: 0,
            outcomes: Vec::new(),
        }
    }

    /// Records a result that is already known for the original design.
    pub(super) fn assume(&mut self, need: Need, is_met: bool) {
        self.outcomes.push(Outcome { design: self.design.clone(), need, is_met: Some(is_met) });
    }

    /// Returns whether a test of `need` has ended without a result.
    pub(super) fn could_not_test(&self, need: Need) -> bool {
        self.outcomes.iter().any(|outcome| outcome.need == need && outcome.is_met.is_none())
    }

    /// Returns the scenario with the fewest changes that meets all `needs`.
    pub(super) fn solve(&mut self, needs: &[Need]) -> Option<Scenario> {
        let aids = self.aids(needs);
        // A switch beats any other single change, because it leaves the timing alone.
        for aid in aids.iter().filter(|aid| matches!(aid, Aid::Switch(_))) {
            let switched = self.with_aids(&[*aid]);
            if self.meets(&switched, needs) && self.rules.keeps_protection(&switched.scenario) {
                return Some(switched.scenario);
            }
        }

        let mut best = None;
        let mut fewest_changes = usize::MAX;
        for chosen in subsets(&aids) {
            // Each aid is a change, so neither this subset nor a larger one can beat the best.
            if chosen.len() >= fewest_changes {
                break;
            }

            let start = self.with_aids(&chosen);
            // Adjusting changes at least one more setting, so skip it if that would only tie with
            // the best.
            let found = if chosen.len() + 1 == fewest_changes {
                self.meets(&start, needs).then_some(start)
            } else {
                self.adjust(start, needs)
            };
            let Some(found) = found else { continue };

            let scenario = self.relax(found, needs).scenario;
            let count = changes(self.original, &scenario).len();
            if count < fewest_changes && self.rules.keeps_protection(&scenario) {
                best = Some(scenario);
                fewest_changes = count;
            }
        }
        best
    }

    /// Returns scenarios that meet all `needs` with any number of changes, best first.
    pub(super) fn solve_tight(&mut self, needs: &[Need], effort: Effort) -> Vec<Scenario> {
        self.effort = effort;
        // A shorter interval never hurts. A switch can, and so can a timeout that delays a retry.
        let is_interval =
            |aid: &Aid| matches!(aid, Aid::Set(knob, _) if knob.role != Role::Timeout);
        let (intervals, options): (Vec<Aid>, Vec<Aid>) =
            self.aids(needs).into_iter().partition(is_interval);
        let mut scenarios = Vec::new();
        for chosen in subsets(&options) {
            let start = self.with_aids(&[chosen, intervals.clone()].concat());
            let Some(found) = self.best_trade(&start, needs) else { continue };
            // A test tries only the needed length of a fault, so measuring the relaxed settings
            // can still find a shorter one that they do not survive.
            let relaxed = self.relax(found.clone(), needs);
            scenarios = vec![relaxed.scenario, found.scenario];
            scenarios.retain(|scenario| self.rules.keeps_protection(scenario));
            if !scenarios.is_empty() {
                break;
            }
        }
        self.effort = EFFORTS[0];
        scenarios
    }

    /// Returns `start` with the longest TTL that fails over in time, if that meets all `needs`.
    fn best_trade(&mut self, start: &Candidate, needs: &[Need]) -> Option<Candidate> {
        let Some(index) = start.index(Role::Ttl) else {
            return self.meets(start, needs).then(|| start.clone());
        };
        let failovers: Vec<_> =
            needs.iter().copied().filter(|need| !need.metric.is_tolerance()).collect();
        let crash = needs.iter().find(|need| need.metric == AvailabilityMetric::Failover);
        let longest = crash.map_or_else(|| self.longest_limit(needs, None), |need| need.time);

        // The TTLs that the rules allow are contiguous. Find the longest, and go down from there.
        let mut ttls = self.effort.ladder.rungs(start.knobs[index].shortest);
        ttls.retain(|ttl| *ttl <= longest);
        ttls.reverse();
        let first_allowed = ttls.iter().position(|ttl| self.stretched(start, *ttl).is_some())?;
        ttls.drain(..first_allowed);
        ttls.truncate(ttls.partition_point(|ttl| self.stretched(start, *ttl).is_some()));

        let chosen = first_passing(ttls.len(), 0, &mut |index| {
            self.stretched(start, ttls[index]).is_some_and(|it| self.meets(&it, &failovers))
        })?;
        self.stretched(start, ttls[chosen]).filter(|candidate| self.meets(candidate, needs))
    }

    /// Returns `start` with the given TTL and the longest limits that the rules allow for it.
    fn stretched(&self, start: &Candidate, ttl: Duration) -> Option<Candidate> {
        let mut candidate = self.with_value(start, start.index(Role::Ttl)?, Some(ttl));
        if matches!(self.rules.check(&candidate.scenario), Err(Refusal::Limit(_))) {
            candidate = self.with_ceiling(&candidate, ttl)?;
        }
        let is_allowed = |candidate: &Candidate| self.rules.check(&candidate.scenario).is_ok();
        for index in candidate.indexes(Role::Limit) {
            let Some(current) = candidate.values[index] else { continue };
            let mut rungs = self.effort.ladder.rungs(candidate.knobs[index].shortest);
            rungs.retain(|rung| (ttl.divided_by(8)..=ttl.max(current)).contains(rung));
            let with_limit = |rung: &Duration| self.with_value(&candidate, index, Some(*rung));
            let allowed_count = rungs.partition_point(|rung| is_allowed(&with_limit(rung)));
            if let Some(longest) = rungs[..allowed_count].last() {
                candidate = with_limit(longest);
            }
        }
        Some(candidate).filter(is_allowed)
    }

    /// Raises the server's cap on the TTL to `ttl`, if the library has such a setting.
    fn with_ceiling(&self, candidate: &Candidate, ttl: Duration) -> Option<Candidate> {
        Some(self.with_value(candidate, candidate.index(Role::Ceiling)?, Some(ttl)))
    }

    /// Returns the longest limit that is worth trying, given the `current` one.
    fn longest_limit(&self, needs: &[Need], current: Option<Duration>) -> Duration {
        let longest_need = needs.iter().map(|need| need.time).max().unwrap_or_default();
        let scale = longest_need + self.work() + current.unwrap_or_default();
        scale.max(MIN_SCALE).times(MAX_STRETCH)
    }

    /// Returns the settings that do the most for `needs`, which must pull in one direction.
    pub(super) fn extreme(&self, needs: &[Need]) -> Extreme {
        let wants_tolerance = needs.iter().any(|need| need.metric.is_tolerance());
        let direction = if wants_tolerance { Direction::Longer } else { Direction::Shorter };
        let mut aids = self.aids(needs);
        let mut start = self.with_aids(&aids);
        let mut path = self.path(&start, needs, direction);

        // A switch can come with a minimum TTL of its own, so the TTL may go lower without it.
        if direction == Direction::Shorter {
            aids.retain(|aid| !matches!(aid, Aid::Switch(_)));
            let unswitched = self.with_aids(&aids);
            let unswitched_path = self.path(&unswitched, needs, direction);
            if let (Some(with), Some(without)) = (path.steps.last(), unswitched_path.steps.last())
                && without < with
            {
                start = unswitched;
                path = unswitched_path;
            }
        }

        let moved = path.steps.last().and_then(|time| self.moved(&start, *time, direction).ok());
        Extreme { scenario: moved.unwrap_or(start).scenario, end: path.end, direction }
    }

    /// Returns the switches and durations that may help with `needs`.
    fn aids(&self, needs: &[Need]) -> Vec<Aid> {
        let helps = |switch: &Switch| needs.iter().any(|need| switch.helps.contains(&need.metric));
        let switches = self.original.service.preset.iter().flat_map(Switch::all).filter(helps);
        let knobs = Knob::all(self.original, &self.design).into_iter();
        let durations = knobs.filter_map(|knob| Some(Aid::Set(knob, self.aid_value(knob, needs)?)));
        switches.map(Aid::Switch).chain(durations).collect()
    }

    /// Returns a value for `knob` that helps with `needs` more than its original value does.
    fn aid_value(&self, knob: Knob, needs: &[Need]) -> Option<Duration> {
        let round_up =
            |time| Ladder::Round.rungs(knob.shortest).into_iter().find(|rung| *rung >= time);
        match knob.role {
            // The successor's waits affect only the failover times.
            Role::Wait if needs.iter().all(|need| need.metric.is_tolerance()) => None,
            Role::Renewal | Role::Wait => {
                let time = round_up(self.shortest_need.divided_by(self.effort.squeeze))?;
                knob.original.is_none_or(|original| time < original).then_some(time)
            }
            Role::Timeout => {
                let outage =
                    needs.iter().find(|need| need.metric == AvailabilityMetric::OutageTolerance)?;
                // TCP's backoff can delay a request for twice the length of the outage.
                let time = round_up(outage.time.times(3))?;
                knob.original.is_some_and(|original| time > original).then_some(time)
            }
            Role::Ttl | Role::Limit | Role::Ceiling => None,
        }
    }

    /// Returns the original scenario with some aids.
    fn with_aids(&self, aids: &[Aid]) -> Candidate {
        let mut scenario = self.original.clone();
        for aid in aids {
            if let Aid::Switch(switch) = aid {
                switch.turn_on(&mut scenario);
            }
        }
        // A switch can decide which setting is the TTL.
        let knobs = Knob::all(&scenario, &self.design);
        let values = knobs.iter().map(|knob| knob.original).collect();
        let mut candidate = Candidate { switched: scenario.clone(), scenario, knobs, values };
        for aid in aids {
            if let Aid::Set(knob, time) = aid
                && let Some(index) = candidate.knobs.iter().position(|other| other == knob)
            {
                candidate = self.with_value(&candidate, index, Some(*time));
            }
        }
        candidate
    }

    /// Returns `candidate` with another value for the knob at `index`.
    fn with_value(
        &self,
        candidate: &Candidate,
        index: usize,
        value: Option<Duration>,
    ) -> Candidate {
        let mut changed = candidate.clone();
        changed.values[index] = value;
        changed.scenario = changed.switched.clone();
        for (knob, value) in changed.knobs.iter().zip(&changed.values) {
            if let Some(time) = value.filter(|time| Some(*time) != knob.original) {
                knob.set(&mut changed.scenario, time);
            }
        }
        changed
    }

    /// Lengthens the limits until the tolerances are met, then shortens the TTL until the failover
    /// times are met.
    fn adjust(&mut self, mut candidate: Candidate, needs: &[Need]) -> Option<Candidate> {
        for direction in [Direction::Longer, Direction::Shorter] {
            let side: Vec<_> =
                needs.iter().copied().filter(|need| need.direction() == direction).collect();
            if side.is_empty() || self.meets(&candidate, &side) {
                continue;
            }

            // Each test runs experiments, so search for the nearest value from a good guess.
            let steps = self.path(&candidate, &side, direction).steps;
            let guess = match direction {
                Direction::Longer => self.guess_longer(&steps, &side),
                Direction::Shorter => self.guess_shorter(&candidate, &steps, &side),
            };
            let index = first_passing(steps.len(), guess, &mut |index| {
                let moved = self.moved(&candidate, steps[index], direction);
                moved.is_ok_and(|moved| self.meets(&moved, &side))
            })?;
            candidate = self.moved(&candidate, steps[index], direction).ok()?;
        }
        self.meets(&candidate, needs).then_some(candidate)
    }

    /// Guesses the index of the first of `steps` that meets some tolerances: it covers the work
    /// and the longest fault, with a third of that fault to spare.
    fn guess_longer(&self, steps: &[Duration], needs: &[Need]) -> usize {
        let longest_fault = needs.iter().map(|need| need.time).max().unwrap_or_default();
        let target = longest_fault.times(4).divided_by(3) + self.work();
        steps.partition_point(|step| *step < target)
    }

    /// Guesses the index of the first of `steps` that meets some failover times: its lease expires
    /// within all of them.
    fn guess_shorter(&self, candidate: &Candidate, steps: &[Duration], needs: &[Need]) -> usize {
        let expires_too_late = |design: Design| {
            needs.iter().any(|need| design.expiry_wait(need.metric) >= Some(need.time))
        };
        steps.partition_point(|step| {
            let moved = self.moved(candidate, *step, Direction::Shorter);
            moved.and_then(|moved| self.rules.check(&moved.scenario)).is_ok_and(expires_too_late)
        })
    }

    /// Returns the longest work that counts against a limit.
    fn work(&self) -> Duration {
        match &self.design.kind {
            Kind::Lock(design)
                if design.leases().any(|lease| lease.renewal.work_limit.is_some()) =>
            {
                design.unpolled_work()
            }
            Kind::Lock(design) => design.unrenewed_work(),
            Kind::Raft(_) => Duration::ZERO,
        }
    }

    /// Returns the times to which the limits may be lengthened, or the TTL shortened.
    fn path(&self, candidate: &Candidate, needs: &[Need], direction: Direction) -> Path {
        // The TTL plays no part in a handover after a release.
        let is_released = |design: Design| {
            needs.iter().all(|need| need.metric == AvailabilityMetric::CleanFailover)
                && design.ttl().is_some()
                && design.expiry_wait(AvailabilityMetric::CleanFailover).is_none()
        };
        if Design::of(&candidate.scenario).is_ok_and(is_released) {
            return Path::default();
        }

        // The allowed steps are contiguous, but the nearest steps need not be among them. Drop the
        // refused steps at the front, and then find the end of the allowed ones by bisection.
        let mut steps = self.steps(candidate, needs, direction);
        let refusal = |step: &Duration| self.moved(candidate, *step, direction).err();
        let is_allowed = |step: &Duration| refusal(step).is_none();
        let Some(first_allowed) = steps.iter().position(is_allowed) else {
            return Path { steps: Vec::new(), end: steps.first().and_then(refusal) };
        };
        steps.drain(..first_allowed);

        let allowed_count = steps.partition_point(is_allowed);
        let end = steps.get(allowed_count).and_then(refusal);
        steps.truncate(allowed_count);
        Path { steps, end }
    }

    /// Returns the round times beyond the candidate's limits, nearest first, allowed or not.
    fn steps(&self, candidate: &Candidate, needs: &[Need], direction: Direction) -> Vec<Duration> {
        let mut movable = candidate.indexes(Role::Ttl);
        if direction == Direction::Longer {
            movable.extend(candidate.indexes(Role::Limit));
        }
        let lower_bounds = movable.iter().map(|index| candidate.knobs[*index].shortest);
        let Some(shortest) = lower_bounds.max() else { return Vec::new() };
        let current = movable.iter().filter_map(|index| candidate.values[*index]).min();

        let longest = self.longest_limit(needs, current);

        // `current` is `None` if every limit is "never", which can only be shortened.
        let mut steps = self.effort.ladder.rungs(shortest);
        steps.retain(|step| *step <= longest);
        match direction {
            Direction::Longer => {
                steps.retain(|step| current.is_some_and(|current| *step > current));
            }
            Direction::Shorter => {
                steps.retain(|step| current.is_none_or(|current| *step < current));
                steps.reverse();
            }
        }
        steps
    }

    /// Lengthens all shorter limits to `time`, or shortens the TTL to `time`. Other settings follow
    /// as far as the rules demand.
    fn moved(
        &self,
        candidate: &Candidate,
        time: Duration,
        direction: Direction,
    ) -> Result<Candidate, Refusal> {
        let mut moved = candidate.clone();
        for (index, knob) in candidate.knobs.iter().enumerate() {
            let is_below_time = candidate.values[index].is_some_and(|value| value < time);
            let moves = match direction {
                Direction::Longer => matches!(knob.role, Role::Ttl | Role::Limit) && is_below_time,
                Direction::Shorter => knob.role == Role::Ttl,
            };
            if moves {
                moved = self.with_value(&moved, index, Some(time));
            }
        }

        // If the rules reject the move, another knob may make room for it.
        let Err(refusal) = self.rules.check(&moved.scenario) else { return Ok(moved) };
        let repaired = match (direction, &refusal) {
            (Direction::Longer, Refusal::Limit(_)) => self
                .with_ceiling(&moved, time)
                .filter(|raised| self.rules.check(&raised.scenario).is_ok()),
            // The TTL may have to be longer than the limit that was just raised.
            (Direction::Longer, _) if moved.index(Role::Limit).is_some() => {
                self.repair(&moved, Role::Ttl, time..time.times(4))
            }
            (Direction::Longer, _) | (Direction::Shorter, Refusal::Limit(_)) => None,
            (Direction::Shorter, _) => self.repair_shorter(moved, time),
        };
        repaired.ok_or(refusal)
    }

    /// Makes a deadline and a renewal interval fit into the shortened TTL.
    fn repair_shorter(&self, mut candidate: Candidate, ttl: Duration) -> Option<Candidate> {
        // The values to try for the deadline, which must pass before the lease expires.
        let deadlines = ttl.divided_by(8)..ttl;
        let repaired = self.repair(&candidate, Role::Limit, deadlines.clone());
        if repaired.is_some() {
            return repaired;
        }

        // A shorter deadline was not enough, so renew more often as well.
        let index = candidate.index(Role::Renewal)?;
        let rungs = self.effort.ladder.rungs(candidate.knobs[index].shortest);
        let interval = rungs.into_iter().rfind(|rung| rung.times(RENEWALS_PER_TTL) <= ttl)?;
        let interval = interval.min(candidate.values[index]?);
        candidate = self.with_value(&candidate, index, Some(interval));
        if self.rules.check(&candidate.scenario).is_ok() {
            return Some(candidate);
        }
        self.repair(&candidate, Role::Limit, deadlines)
    }

    /// Gives a knob with `role` the nearest value within `range` that the rules allow.
    fn repair(
        &self,
        candidate: &Candidate,
        role: Role,
        range: Range<Duration>,
    ) -> Option<Candidate> {
        let index = candidate.index(role)?;
        let current = candidate.values[index]?;
        let mut rungs = self.effort.ladder.rungs(candidate.knobs[index].shortest);
        rungs.retain(|rung| range.contains(rung));
        rungs.sort_by_key(|rung| rung.micros().abs_diff(current.micros()));
        let mut repairs =
            rungs.into_iter().map(|rung| self.with_value(candidate, index, Some(rung)));
        repairs.find(|repaired| self.rules.check(&repaired.scenario).is_ok())
    }

    /// Moves each changed setting back toward its original value while the needs stay met.
    fn relax(&mut self, mut candidate: Candidate, needs: &[Need]) -> Candidate {
        for index in 0..candidate.knobs.len() {
            // A ceiling that the TTL needs has no better value than the TTL.
            if candidate.knobs[index].role == Role::Ceiling {
                candidate = self.lower_ceiling(candidate, index);
                continue;
            }
            let Some(options) = self.way_back(&candidate, index) else { continue };
            let current = options.len() - 1;
            let mut passes = |option: usize| {
                let relaxed = self.with_value(&candidate, index, Some(options[option]));
                self.meets(&relaxed, needs)
            };
            // A setting tends to be either unnecessary or close to its current value, so try the
            // first option, and then search from the last.
            let chosen = if passes(0) {
                0
            } else {
                first_passing(options.len(), current, &mut passes).unwrap_or(current)
            };
            candidate = self.with_value(&candidate, index, Some(options[chosen]));
        }
        candidate
    }

    /// Restores the ceiling at `index` if the TTL fits below it, or else lowers it to the TTL.
    fn lower_ceiling(&self, candidate: Candidate, index: usize) -> Candidate {
        let ttl = candidate.index(Role::Ttl).and_then(|ttl| candidate.values[ttl]);
        let values = [candidate.knobs[index].original, ttl].into_iter();
        let mut lowered = values.map(|value| self.with_value(&candidate, index, value));
        // The rules accept the original TTL even if the server shortens it.
        let granted = |it: &Candidate| {
            let service = &it.scenario.service;
            service.granted_ttl(service.effective_ttl())
        };
        let keeps_ttl = |it: &Candidate| granted(it) == granted(&candidate);
        let found = lowered.find(|it| keeps_ttl(it) && self.rules.check(&it.scenario).is_ok());
        found.unwrap_or_else(|| candidate.clone())
    }

    /// Returns the values that lead from the original value of the knob at `index` to its current
    /// value, which is always the last. Returns `None` if the knob has nowhere to go back to.
    fn way_back(&self, candidate: &Candidate, index: usize) -> Option<Vec<Duration>> {
        let knob = candidate.knobs[index];
        let current = candidate.values[index].filter(|value| Some(*value) != knob.original)?;
        // A setting that was "never" moves toward the TTL instead.
        let ttl = candidate.index(Role::Ttl).and_then(|ttl| candidate.values[ttl]);
        let target = knob.original.or(ttl)?;

        let mut between = Ladder::Round.rungs(knob.shortest);
        between.retain(|step| target.min(current) < *step && *step < target.max(current));
        if current < target {
            between.reverse();
        }
        Some(knob.original.into_iter().chain(between).chain([current]).collect())
    }

    /// Returns whether the candidate is allowed and meets all `needs`.
    fn meets(&mut self, candidate: &Candidate, needs: &[Need]) -> bool {
        let Ok(design) = self.rules.check(&candidate.scenario) else { return false };
        // A known failure saves the tests of the other needs.
        if needs.iter().any(|need| self.known_result(&design, *need) == Some(false)) {
            return false;
        }
        needs.iter().all(|need| self.test(&design, *need))
    }

    /// Returns whether `design` meets `need`. A test that ends without a result counts as failed.
    fn test(&mut self, design: &Design, need: Need) -> bool {
        if let Some(is_met) = self.known_result(design, need) {
            return is_met;
        }
        let mut is_met = None;
        if self.work_done < BUDGET {
            is_met = design.meets(need.metric, need.time, &mut self.runner).ok();
            self.work_done += self.runner.renew_budget();
        }
        self.outcomes.push(Outcome { design: design.clone(), need, is_met });
        is_met == Some(true)
    }

    /// Returns the result of an earlier [`Self::test`], if there was one.
    fn known_result(&self, design: &Design, need: Need) -> Option<bool> {
        let mut outcomes = self.outcomes.iter();
        let outcome = outcomes.find(|outcome| outcome.need == need && outcome.design == *design)?;
        Some(outcome.is_met == Some(true))
    }
}

/// Returns every subset of `aids`, smallest first.
fn subsets(aids: &[Aid]) -> impl Iterator<Item = Vec<Aid>> {
    // Bit `i` of a mask says whether the subset contains `aids[i]`.
    let mut masks: Vec<usize> = (0..1 << aids.len()).collect();
    masks.sort_by_key(|mask| mask.count_ones());
    masks.into_iter().map(move |mask| {
        let bits = (0..aids.len()).filter(|bit| (mask >> bit) & 1 == 1);
        bits.map(|bit| aids[bit]).collect()
    })
}
