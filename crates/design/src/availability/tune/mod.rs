//! Answers "I need…": finds settings under which a design meets limits on its availability.
//!
//! A *need* is a maximum failover time or a minimum tolerance. The [`Solver`] searches for
//! settings. This module confirms them by measuring, and explains a conflict if there are none.

mod ladder;
mod limits;
mod settings;
mod solver;
mod wording;

use leaseline_engine::scenario::{AvailabilityLimits, CodeBlock, Errors, Scenario};
use leaseline_engine::sim::time::Duration;
use serde::{Deserialize, Serialize};

use crate::availability;
use crate::availability::{Availability, AvailabilityMetric, Design, Figure, FigureValue};

use ladder::Ladder;
use solver::{EFFORTS, Need, Solver};

/// The answer to a set of needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::large_enum_variant, reason = "a report has only one")]
pub enum Tuning {
    /// The design already meets every need.
    Met,
    /// A change of settings meets every need.
    Found(Proposal),
    /// No change was found that meets every need.
    Conflict {
        /// The needs that conflict, or the limit that stands in the way, in Markdown.
        sentence: String,
        /// Up to two changes that come closest: one for failover times and one for tolerances.
        closest: Vec<Proposal>,
    },
}

/// A change of settings, confirmed by measuring the changed scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    /// The change in Markdown, such as "Set `LeaseDuration=40s` and `RenewDeadline=35s`".
    pub title: String,
    /// Sentences about the figures that were needed, and about those that get worse.
    pub effect: String,
    /// The library's configuration with the new values. Empty until a report fills it in.
    pub code: Vec<CodeBlock>,
    /// The changed scenario.
    pub scenario: Scenario,
    /// The figures of the changed scenario, without their schedules.
    pub figures: Availability,
}

/// Finds the smallest change of the library's own settings that meets `needs`.
///
/// `figures` are the scenario's own figures. Without a preset, the change is to the TTL and
/// the renewal interval, or to the election timeout.
///
/// # Errors
///
/// Fails if the scenario is invalid.
pub fn tune(
    scenario: &Scenario,
    needs: &AvailabilityLimits,
    figures: &Availability,
) -> Result<Tuning, Errors> {
    tune_with_baseline(scenario, needs, figures, figures)
}

/// Returns whether `changed` has the same library settings, or else the same TTL and intervals.
pub(crate) fn has_same_settings(scenario: &Scenario, changed: &Scenario) -> bool {
    settings::changes(scenario, changed).is_empty()
}

/// Like [`tune`], but every proposal starts with the change `first`.
pub(crate) fn tune_after(
    first: &Proposal,
    needs: &AvailabilityLimits,
    figures: &Availability,
) -> Option<Tuning> {
    let mut tuning = tune_with_baseline(&first.scenario, needs, &first.figures, figures).ok()?;
    for proposal in tuning.proposals_mut() {
        proposal.title = format!("{}. {}", first.title, proposal.title);
    }
    Some(tuning)
}

/// Searches from `scenario`, which has `figures`, and compares proposals with `baseline`.
fn tune_with_baseline(
    scenario: &Scenario,
    needs: &AvailabilityLimits,
    figures: &Availability,
    baseline: &Availability,
) -> Result<Tuning, Errors> {
    let design = Design::of(scenario)?;
    let expects_stuck_lock = needs.stuck_lock == Some(true);
    if expects_stuck_lock && figures.value(AvailabilityMetric::StuckLock) != FigureValue::Yes {
        let sentence = "The file expects a lock that can get stuck, but found none.".to_owned();
        return Ok(Tuning::Conflict { sentence, closest: Vec::new() });
    }

    let needs = Need::all(needs);
    let mut solver = Solver::new(scenario, design, &needs);
    for &need in &needs {
        solver.assume(need, need.is_met_by(figures));
    }
    let mut tuner = Tuner { original: scenario, figures, baseline, solver };
    Ok(tuner.answer(&needs))
}

impl Tuning {
    /// Returns the change that meets the needs, or those that come closest.
    pub(crate) fn proposals(&self) -> &[Proposal] {
        match self {
            Self::Met => &[],
            Self::Found(proposal) => std::slice::from_ref(proposal),
            Self::Conflict { closest, .. } => closest,
        }
    }

    pub(crate) fn proposals_mut(&mut self) -> &mut [Proposal] {
        match self {
            Self::Met => &mut [],
            Self::Found(proposal) => std::slice::from_mut(proposal),
            Self::Conflict { closest, .. } => closest,
        }
    }
}

impl Availability {
    /// Names the needs that these figures miss, among the figures that were met `before` or
    /// visibly differ from it.
    pub(crate) fn missed_since(&self, before: &Self, needs: &AvailabilityLimits) -> Option<String> {
        let mut missed = Need::all(needs);
        missed.retain(|need| {
            let differs = |(new, old): (&Figure, &Figure)| {
                new.metric == need.metric && new.text() != old.text()
            };
            let is_affected =
                need.is_met_by(before) || self.figures.iter().zip(&before.figures).any(differs);
            is_affected && !need.is_met_by(self)
        });
        // A failover can be quick enough, and still come after the waiter has left.
        let mut abandoned = self.figures.iter().filter(|figure| figure.outlasts_waiter());
        let is_waiter_gone = abandoned.any(|it| missed.iter().any(|need| need.metric == it.metric));
        let reason = if is_waiter_gone { "A waiter gives up too soon. " } else { "" };
        (!missed.is_empty()).then(|| format!("{reason}{}", wording::missed(&missed)))
    }
}

impl Need {
    /// Lists the needs. Tolerances come before failover times, because testing them is cheaper.
    fn all(needs: &AvailabilityLimits) -> Vec<Self> {
        let need = |metric: AvailabilityMetric| match metric {
            AvailabilityMetric::StuckLock => {
                (needs.stuck_lock == Some(false)).then_some(Self { metric, time: Duration::ZERO })
            }
            _ => Some(Self { metric, time: metric.need(needs)? }),
        };
        AvailabilityMetric::ALL.into_iter().rev().filter_map(need).collect()
    }

    fn is_met_by(self, figures: &Availability) -> bool {
        figures
            .figures
            .iter()
            .any(|figure| figure.metric == self.metric && figure.reaches(self.time))
    }
}

/// Turns the solver's results into proposals, or into the explanation of a conflict.
struct Tuner<'a> {
    original: &'a Scenario,
    /// The figures of the original scenario.
    figures: &'a Availability,
    /// The figures that the user has now, with which a proposal is compared.
    baseline: &'a Availability,
    solver: Solver<'a>,
}

/// The explanation for needs that the search could not meet.
struct Shortfall {
    sentence: String,
    /// The change that comes closest, if any is an improvement.
    nearest: Option<Proposal>,
}

impl Tuner<'_> {
    fn answer(&mut self, needs: &[Need]) -> Tuning {
        if needs.iter().all(|need| need.is_met_by(self.figures)) {
            return Tuning::Met;
        }
        // No setting helps with a figure that does not apply to this design.
        let is_moot = |figure: &&Figure| {
            matches!(figure.value, FigureValue::NotApplicable)
                && needs.iter().any(|need| need.metric == figure.metric)
        };
        if let Some(figure) = self.figures.figures.iter().find(is_moot) {
            return Tuning::Conflict { sentence: figure.consequence.clone(), closest: Vec::new() };
        }
        if let Some(proposal) = self.meet(needs) {
            return Tuning::Found(proposal);
        }

        // Tolerances and failover times pull the TTL in opposite directions. Try each side alone.
        let (tolerances, failovers): (Vec<Need>, Vec<Need>) =
            needs.iter().partition(|need| need.metric.is_tolerance());
        let mut closest = Vec::new();
        // The reasons that a side is out of reach even by itself.
        let mut obstacles = Vec::new();
        for side in [&failovers, &tolerances] {
            if side.iter().all(|need| need.is_met_by(self.figures)) {
                continue;
            }
            // A side that has all the needs has just been tried.
            let alone = if side.len() < needs.len() { self.meet(side) } else { None };
            if alone.is_some() {
                closest.extend(alone);
            } else {
                let shortfall = self.approach(side);
                obstacles.push(shortfall.sentence);
                closest.extend(shortfall.nearest);
            }
        }

        for option in &mut closest {
            let is_lost =
                |need: &Need| need.is_met_by(self.baseline) && !need.is_met_by(&option.figures);
            let lost: Vec<_> = needs.iter().copied().filter(is_lost).collect();
            if !lost.is_empty() {
                option.effect += &format!(" {}", wording::no_longer_met(&lost));
            }
        }

        let sentence = if obstacles.is_empty() {
            wording::conflict(self.original, &failovers, &tolerances)
        } else {
            obstacles.join(" ")
        };
        Tuning::Conflict { sentence, closest }
    }

    /// Searches for any settings that meet `needs`.
    fn meet(&mut self, needs: &[Need]) -> Option<Proposal> {
        self.propose(needs).or_else(|| self.propose_tight(needs))
    }

    /// Searches for the fewest changes that meet `needs`.
    fn propose(&mut self, needs: &[Need]) -> Option<Proposal> {
        let scenario = self.solver.solve(needs)?;
        self.confirm(scenario, needs)
    }

    /// Searches for settings that meet `needs` with little room to spare, however many must change.
    fn propose_tight(&mut self, needs: &[Need]) -> Option<Proposal> {
        EFFORTS.into_iter().find_map(|effort| {
            let scenarios = self.solver.solve_tight(needs, effort);
            scenarios.into_iter().find_map(|scenario| self.confirm(scenario, needs))
        })
    }

    /// Measures every figure of changed settings, and returns a proposal if they meet `needs`.
    fn confirm(&self, scenario: Scenario, needs: &[Need]) -> Option<Proposal> {
        let mut figures = availability::measure(&scenario).ok()?;
        for figure in &mut figures.figures {
            figure.schedule = None;
        }

        // A change must not meet the needs at the price of a figure that was fine before.
        let breaks = |figure: &Figure| {
            matches!(figure.value, FigureValue::Never | FigureValue::Yes | FigureValue::Unknown)
                && figure.value != self.figures.value(figure.metric)
        };
        let changes = settings::changes(self.original, &scenario);
        if changes.is_empty()
            || figures.figures.iter().any(breaks)
            || !needs.iter().all(|need| need.is_met_by(&figures))
        {
            return None;
        }

        let effect = wording::effect(needs, self.baseline, &figures);
        let scales_clients = settings::scales_deadlines(self.original, &scenario);
        let title = wording::title(&changes, scales_clients);
        Some(Proposal { title, effect, code: Vec::new(), scenario, figures })
    }

    /// Explains why no settings meet `needs`, which pull in one direction, and returns the change
    /// that comes closest.
    fn approach(&mut self, needs: &[Need]) -> Shortfall {
        let extreme = self.solver.extreme(needs);
        let is_changed = extreme.scenario != *self.original;
        let extreme_design = self.solver.rules.check(&extreme.scenario).ok().filter(|_| is_changed);

        // Lower each need to what the extreme settings achieve. The first need that they miss gives
        // the sentence, and reversing `needs` puts the failover times first.
        let mut reachable = Vec::new();
        let mut sentence = None;
        for &need in needs.iter().rev() {
            let before = self.figures.figures.iter().find(|figure| figure.metric == need.metric);
            let Some(before) = before else { continue };
            if self.solver.could_not_test(need) {
                return Shortfall { sentence: wording::not_measurable(need), nearest: None };
            }
            let best = match &extreme_design {
                Some(design) => design.figure(need.metric),
                None => before.clone(),
            };
            if best.reaches(need.time) {
                reachable.push(need);
                continue;
            }
            // Nobody would choose the shortest possible TTL for a need that it cannot meet anyway.
            if let Some(time) = best.value.duration()
                && best.is_visibly_better_than(before)
                && !extreme.is_beyond_ttl(need, &best)
            {
                reachable.push(Need { time: modest_goal(time, before), ..need });
            }
            sentence.get_or_insert_with(|| wording::out_of_reach(need, &extreme, &best));
        }

        let is_progress = reachable.iter().any(|need| !need.is_met_by(self.figures));
        let nearest = if is_progress { self.propose(&reachable) } else { None };
        Shortfall { sentence: sentence.unwrap_or_else(|| wording::harmful(needs)), nearest }
    }
}

/// Returns the value to aim for if extreme settings improve the figure `before` to `best`.
///
/// The last seconds of a tolerance take absurdly frequent renewals, so it is rounded down.
fn modest_goal(best: Duration, before: &Figure) -> Duration {
    let mut rungs = Ladder::Round.rungs(Duration::ZERO).into_iter();
    let below = rungs.rfind(|rung| *rung <= best);
    let is_gain = |rung: &Duration| Some(*rung) > before.value.duration();
    let modest = below.filter(|rung| before.metric.is_tolerance() && is_gain(rung));
    modest.unwrap_or_else(|| before.metric.round(best))
}
