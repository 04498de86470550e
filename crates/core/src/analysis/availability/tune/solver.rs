//! The search for the smallest change of settings that meets a set of needs.
//!
//! The TTL and the other limits trade tolerance for failover time, so the search moves them only as
//! far as a need demands. Switches and other durations are *aids*, which improve that trade. The
//! search tries ever larger sets of aids, and then moves each setting back as far as it can.

use crate::analysis::availability::search::Runner;
use crate::analysis::availability::switch::Switch;
use crate::analysis::availability::tune::ladder::{Ladder, first_passing};
use crate::analysis::availability::tune::limits::{Limits, RENEWALS_PER_TTL, Refusal};
use crate::analysis::availability::tune::settings::{Knob, Role, changes};
use crate::analysis::availability::{AvailabilityMetric, Design, Kind};
use crate::scenario::Scenario;
use crate::sim::time::Duration;

/// The longest limit to try, as a multiple of the need plus the job.
const MAX_STRETCH: u64 = 8;
/// The shortest interval to try, as a fraction of the shortest need. Shorter ones gain little.
const MAX_SQUEEZE: u64 = 20;

/// A maximum failover time or a minimum tolerance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Need {
    pub(super) metric: AvailabilityMetric,
    pub(super) time: Duration,
}

/// A change that costs none of the figures much.
#[derive(Clone, Copy, Debug)]
enum Aid {
    Switch(Switch),
    Set(Knob, Duration),
}

/// A changed scenario and the current values of its knobs.
#[derive(Clone, Debug)]
struct Candidate {
    scenario: Scenario,
    knobs: Vec<Knob>,
    /// The value of each knob, or `None` for "never".
    values: Vec<Option<Duration>>,
}

impl Candidate {
    fn indexes(&self, role: Role) -> Vec<usize> {
        (0..self.knobs.len()).filter(|index| self.knobs[*index].role == role).collect()
    }
}

/// The allowed candidates in one direction, nearest first, and the reason that they end.
#[derive(Default)]
struct Path {
    steps: Vec<Duration>,
    end: Option<Refusal>,
}

/// The settings that go as far toward some needs as the rules allow.
pub(super) struct Extreme {
    pub(super) scenario: Scenario,
    /// The reason that the settings go no further.
    pub(super) end: Option<Refusal>,
    /// Whether the limits were lengthened, rather than the TTL shortened.
    pub(super) is_longer: bool,
}

/// The result of one test, kept because searches often return to a design.
struct Outcome {
    design: Design,
    need: Need,
    /// Whether the need is met, or `None` if the test exceeded a limit of the simulator.
    is_met: Option<bool>,
}

pub(super) struct Solver<'a> {
    original: &'a Scenario,
    design: Design,
    pub(super) limits: Limits,
    pub(super) ladder: Ladder,
    shortest_need: Duration,
    /// All tests share one budget.
    runner: Runner,
    outcomes: Vec<Outcome>,
}

impl<'a> Solver<'a> {
    pub(super) fn new(original: &'a Scenario, design: Design, needs: &[Need]) -> Self {
        Self {
            original,
            limits: Limits::new(original, &design),
            design,
            ladder: Ladder::Round,
            shortest_need: needs.iter().map(|need| need.time).min().unwrap_or_default(),
            runner: Runner::default(),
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
            let switched = self.start(&[*aid]);
            if self.meets(&switched, needs) && self.limits.keeps_protection(&switched.scenario) {
                return Some(switched.scenario);
            }
        }
        let mut subsets: Vec<usize> = (0..1 << aids.len()).collect();
        subsets.sort_by_key(|subset| subset.count_ones());
        let mut best = None;
        let mut fewest = usize::MAX;
        for subset in subsets {
            let bits = (0..aids.len()).filter(|bit| (subset >> bit) & 1 == 1);
            let chosen: Vec<_> = bits.map(|bit| aids[bit]).collect();
            if chosen.len() >= fewest {
                break;
            }
            let start = self.start(&chosen);
            // Adjusting would change at least one more setting.
            let found = if chosen.len() + 1 == fewest {
                self.meets(&start, needs).then_some(start)
            } else {
                self.adjust(start, needs)
            };
            let Some(found) = found else { continue };
            let scenario = self.relax(found, needs).scenario;
            let count = changes(self.original, &scenario).len();
            if count < fewest && self.limits.keeps_protection(&scenario) {
                best = Some(scenario);
                fewest = count;
            }
        }
        best
    }

    /// Returns the settings that do the most for `needs`, which must pull in one direction.
    pub(super) fn extreme(&self, needs: &[Need]) -> Extreme {
        let is_longer = needs.iter().any(|need| need.metric.is_tolerance());
        let mut aids = self.aids(needs);
        let mut start = self.start(&aids);
        let mut path = self.path(&start, needs, is_longer);
        // A switch can come with a minimum TTL of its own.
        aids.retain(|aid| !matches!(aid, Aid::Switch(_)));
        let unswitched = self.start(&aids);
        let other = self.path(&unswitched, needs, is_longer);
        if !is_longer
            && path.steps.last().zip(other.steps.last()).is_some_and(|(own, other)| other < own)
        {
            start = unswitched;
            path = other;
        }
        let Path { steps, end } = path;
        let moved = steps.last().and_then(|time| self.moved(&start, *time, is_longer).ok());
        Extreme { scenario: moved.unwrap_or(start).scenario, end, is_longer }
    }

    fn aids(&self, needs: &[Need]) -> Vec<Aid> {
        let helps = |switch: &Switch| needs.iter().any(|need| switch.helps.contains(&need.metric));
        let switches = self.original.service.preset.iter().flat_map(Switch::all).filter(helps);

        let wants_failover = needs.iter().any(|need| !need.metric.is_tolerance());
        let outage = needs.iter().find(|need| need.metric == AvailabilityMetric::OutageTolerance);
        let set = |knob: Knob| {
            let at_least =
                |time| Ladder::Round.rungs(knob.shortest).into_iter().find(|rung| *rung >= time);
            let time = match knob.role {
                Role::Wait if !wants_failover => return None,
                Role::Renewal | Role::Wait => at_least(self.shortest_need.divided_by(MAX_SQUEEZE))
                    .filter(|time| knob.original.is_none_or(|original| *time < original)),
                // TCP's backoff can delay a request for twice the length of the outage.
                Role::Timeout => at_least(outage?.time.times(3))
                    .filter(|time| knob.original.is_some_and(|original| *time > original)),
                Role::Ttl | Role::Limit | Role::Ceiling => None,
            };
            Some(Aid::Set(knob, time?))
        };
        let durations = Knob::all(self.original, &self.design).into_iter().filter_map(set);
        switches.map(Aid::Switch).chain(durations).collect()
    }

    /// Returns the original scenario with some aids.
    fn start(&self, aids: &[Aid]) -> Candidate {
        let mut scenario = self.original.clone();
        for aid in aids {
            if let Aid::Switch(switch) = aid {
                switch.turn_on(&mut scenario);
            }
        }
        // A switch can decide which setting is the TTL.
        let knobs = Knob::all(&scenario, &self.design);
        let values = knobs.iter().map(|knob| knob.original).collect();
        let mut candidate = Candidate { scenario, knobs, values };
        for aid in aids {
            if let Aid::Set(knob, time) = aid
                && let Some(index) = candidate.knobs.iter().position(|other| other == knob)
            {
                candidate = self.with(&candidate, index, Some(*time));
            }
        }
        candidate
    }

    fn with(&self, candidate: &Candidate, index: usize, value: Option<Duration>) -> Candidate {
        let scenario = candidate.knobs[index].set(&candidate.scenario, value, self.original);
        let mut values = candidate.values.clone();
        values[index] = value;
        Candidate { scenario, knobs: candidate.knobs.clone(), values }
    }

    /// Lengthens the limits until the tolerances are met, then shortens the TTL until the failover
    /// times are met.
    fn adjust(&mut self, mut candidate: Candidate, needs: &[Need]) -> Option<Candidate> {
        for is_longer in [true, false] {
            let side: Vec<_> = needs
                .iter()
                .copied()
                .filter(|need| need.metric.is_tolerance() == is_longer)
                .collect();
            if side.is_empty() || self.meets(&candidate, &side) {
                continue;
            }
            let steps = self.path(&candidate, &side, is_longer).steps;
            let guess = if is_longer {
                let longest = side.iter().map(|need| need.time).max()?;
                let target = longest.times(4).divided_by(3) + self.work();
                steps.partition_point(|step| *step < target)
            } else {
                steps.partition_point(|step| {
                    let design = self
                        .moved(&candidate, *step, false)
                        .and_then(|moved| self.limits.check(&moved.scenario));
                    design.is_ok_and(|design| {
                        side.iter().any(|need| design.expiry_wait(need.metric) >= Some(need.time))
                    })
                })
            };
            let index = first_passing(steps.len(), guess, &mut |index| {
                self.moved(&candidate, steps[index], is_longer)
                    .is_ok_and(|moved| self.meets(&moved, &side))
            })?;
            candidate = self.moved(&candidate, steps[index], is_longer).ok()?;
        }
        self.meets(&candidate, needs).then_some(candidate)
    }

    /// Returns the longest work that counts against a limit.
    fn work(&self) -> Duration {
        match &self.design.0 {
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
    fn path(&self, candidate: &Candidate, needs: &[Need], is_longer: bool) -> Path {
        // The TTL plays no part in a handover after a release.
        let is_released = |design: Design| {
            needs.iter().all(|need| need.metric == AvailabilityMetric::CleanFailover)
                && design.ttl().is_some()
                && design.expiry_wait(AvailabilityMetric::CleanFailover).is_none()
        };
        if Design::of(&candidate.scenario).is_ok_and(is_released) {
            return Path::default();
        }
        let mut indexes = candidate.indexes(Role::Ttl);
        if is_longer {
            indexes.extend(candidate.indexes(Role::Limit));
        }
        let Some(shortest) = indexes.iter().map(|index| candidate.knobs[*index].shortest).max()
        else {
            return Path::default();
        };
        let current = indexes.iter().filter_map(|index| candidate.values[*index]).min();
        let longest_need = needs.iter().map(|need| need.time).max().unwrap_or_default();
        let reach = (longest_need + self.work() + current.unwrap_or_default())
            .max(Duration::from_seconds(10))
            .times(MAX_STRETCH);
        let mut steps = self.ladder.rungs(shortest);
        steps.retain(|step| *step <= reach);
        if is_longer {
            steps.retain(|step| current.is_some_and(|current| *step > current));
        } else {
            steps.retain(|step| current.is_none_or(|current| *step < current));
            steps.reverse();
        }
        // The allowed steps are contiguous, but the nearest steps need not be among them.
        let refusal = |step: &Duration| self.moved(candidate, *step, is_longer).err();
        let Some(first) = steps.iter().position(|step| refusal(step).is_none()) else {
            return Path { steps: Vec::new(), end: steps.first().and_then(refusal) };
        };
        steps.drain(..first);
        let count = steps.partition_point(|step| refusal(step).is_none());
        let end = steps.get(count).and_then(refusal);
        steps.truncate(count);
        Path { steps, end }
    }

    /// Lengthens all shorter limits to `time`, or shortens the TTL to `time`. Other settings follow
    /// as far as the rules demand.
    fn moved(
        &self,
        candidate: &Candidate,
        time: Duration,
        is_longer: bool,
    ) -> Result<Candidate, Refusal> {
        let mut moved = candidate.clone();
        for (index, knob) in candidate.knobs.iter().enumerate() {
            let is_shorter = candidate.values[index].is_some_and(|value| value < time);
            let moves = match knob.role {
                Role::Ttl => !is_longer || is_shorter,
                Role::Limit => is_longer && is_shorter,
                Role::Renewal | Role::Wait | Role::Ceiling | Role::Timeout => false,
            };
            if moves {
                moved = self.with(&moved, index, Some(time));
            }
        }
        let refusal = match self.limits.check(&moved.scenario) {
            Ok(_) => return Ok(moved),
            Err(refusal @ Refusal::Limit(_)) if is_longer => {
                return self
                    .repair(&moved, Role::Ceiling, time.divided_by(40)..time.divided_by(10))
                    .ok_or(refusal);
            }
            Err(refusal @ Refusal::Limit(_)) => return Err(refusal),
            Err(refusal) => refusal,
        };
        let repaired = if is_longer {
            let has_limit = !moved.indexes(Role::Limit).is_empty();
            self.repair(&moved, Role::Ttl, time..time.times(4)).filter(|_| has_limit)
        } else {
            self.repair_shorter(moved, time)
        };
        repaired.ok_or(refusal)
    }

    /// Makes a deadline and a renewal interval fit into the shortened TTL.
    fn repair_shorter(&self, mut candidate: Candidate, ttl: Duration) -> Option<Candidate> {
        let range = ttl.divided_by(8)..ttl;
        let repaired = self.repair(&candidate, Role::Limit, range.clone());
        if repaired.is_some() {
            return repaired;
        }
        let index = candidate.indexes(Role::Renewal).pop()?;
        let rungs = self.ladder.rungs(candidate.knobs[index].shortest);
        let interval = rungs.into_iter().rfind(|rung| rung.times(RENEWALS_PER_TTL) <= ttl)?;
        candidate = self.with(&candidate, index, Some(candidate.values[index]?.min(interval)));
        if self.limits.check(&candidate.scenario).is_ok() {
            return Some(candidate);
        }
        self.repair(&candidate, Role::Limit, range)
    }

    /// Gives a knob with `role` the nearest value within `range` that the rules allow.
    fn repair(
        &self,
        candidate: &Candidate,
        role: Role,
        range: std::ops::Range<Duration>,
    ) -> Option<Candidate> {
        let index = candidate.indexes(role).pop()?;
        let current = candidate.values[index]?;
        let mut rungs = self.ladder.rungs(candidate.knobs[index].shortest);
        rungs.retain(|rung| range.contains(rung));
        rungs.sort_by_key(|rung| rung.micros().abs_diff(current.micros()));
        let mut repairs = rungs.into_iter().map(|rung| self.with(candidate, index, Some(rung)));
        repairs.find(|repaired| self.limits.check(&repaired.scenario).is_ok())
    }

    /// Moves each changed setting back toward its original value while the needs stay met.
    fn relax(&mut self, mut candidate: Candidate, needs: &[Need]) -> Candidate {
        for index in 0..candidate.knobs.len() {
            let knob = candidate.knobs[index];
            let Some(value) = candidate.values[index].filter(|value| Some(*value) != knob.original)
            else {
                continue;
            };
            let ttl = candidate.indexes(Role::Ttl).pop().and_then(|ttl| candidate.values[ttl]);
            let Some(original) = knob.original.or(ttl) else { continue };
            let mut steps = self.ladder.rungs(knob.shortest);
            steps.retain(|step| original.min(value) < *step && *step < original.max(value));
            if value < original {
                steps.reverse();
            }
            let mut options: Vec<_> = knob.original.into_iter().chain(steps).collect();
            options.push(value);
            let mut passes = |option: usize| {
                let relaxed = self.with(&candidate, index, Some(options[option]));
                self.meets(&relaxed, needs)
            };
            // A setting tends to be either unnecessary or close to its final value.
            let nearest = if passes(0) {
                Some(0)
            } else {
                first_passing(options.len(), options.len(), &mut passes)
            };
            candidate =
                self.with(&candidate, index, Some(nearest.map_or(value, |option| options[option])));
        }
        candidate
    }

    /// Returns whether the candidate is allowed and meets all `needs`.
    fn meets(&mut self, candidate: &Candidate, needs: &[Need]) -> bool {
        let Ok(design) = self.limits.check(&candidate.scenario) else { return false };
        let known = |outcomes: &[Outcome], need: Need| {
            let outcome =
                outcomes.iter().find(|outcome| outcome.need == need && outcome.design == design);
            outcome.map(|outcome| outcome.is_met == Some(true))
        };
        if needs.iter().any(|need| known(&self.outcomes, *need) == Some(false)) {
            return false;
        }
        needs.iter().all(|&need| {
            known(&self.outcomes, need).unwrap_or_else(|| {
                let is_met = design.meets(need.metric, need.time, &mut self.runner).ok();
                self.outcomes.push(Outcome { design: design.clone(), need, is_met });
                is_met == Some(true)
            })
        })
    }
}
