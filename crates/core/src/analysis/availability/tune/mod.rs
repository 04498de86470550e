//! Answers "I need…": finds settings under which a design meets limits on its availability.
//!
//! A *need* is a maximum failover time or a minimum tolerance. The [`Solver`] searches for
//! settings. This module confirms them by measuring, and explains a conflict if there are none.

mod ladder;
mod limits;
mod settings;
mod solver;
mod wording;

use serde::{Deserialize, Serialize};

use crate::analysis::availability::{
    Availability, AvailabilityMetric, Design, Figure, FigureValue,
};
use crate::report::AvailabilityLimits;
use crate::scenario::{Errors, Scenario};

use ladder::Ladder;
use solver::{Need, Solver};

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
    /// The changed scenario.
    pub scenario: Scenario,
    /// The figures of the changed scenario, without their schedules.
    pub figures: Availability,
}

impl Scenario {
    /// Finds the smallest change of the library's own settings that meets `needs`.
    ///
    /// `figures` are the scenario's own figures. A limit on `stuck_lock` is ignored. Without a
    /// preset, the change is to the TTL or the election timeout.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid.
    #[doc(hidden)]
    pub fn tune(
        &self,
        needs: &AvailabilityLimits,
        figures: &Availability,
    ) -> Result<Tuning, Errors> {
        let design = Design::of(self)?;
        // Tolerances come first, because testing them is cheaper.
        let need = |metric: AvailabilityMetric| Some(Need { metric, time: metric.need(needs)? });
        let needs: Vec<_> = AvailabilityMetric::ALL.into_iter().rev().filter_map(need).collect();

        let mut solver = Solver::new(self, design, &needs);
        for &need in &needs {
            solver.assume(need, need.is_met_by(figures));
        }
        let mut tuner = Tuner { original: self, figures, solver };
        Ok(tuner.answer(&needs))
    }
}

impl Need {
    /// Returns a need that is easier by about the distance between two round values.
    fn loosened(self) -> Self {
        let slack = self.time.divided_by(4);
        let time = if self.metric.is_tolerance() {
            self.time.saturating_sub(slack)
        } else {
            self.time + slack
        };
        Self { time, ..self }
    }

    fn is_met_by(self, figures: &Availability) -> bool {
        self.metric.is_met(figures.value(self.metric), self.time)
    }
}

/// Turns the solver's results into proposals, or into the explanation of a conflict.
struct Tuner<'a> {
    original: &'a Scenario,
    /// The figures of the original scenario.
    figures: &'a Availability,
    solver: Solver<'a>,
}

/// The explanation for needs that no settings meet.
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
        if let Some(proposal) = self.propose(needs) {
            return Tuning::Found(proposal);
        }

        // Tolerances and failover times pull the TTL in opposite directions. Try each side alone.
        let (tolerances, failovers): (Vec<Need>, Vec<Need>) =
            needs.iter().partition(|need| need.metric.is_tolerance());
        let mut closest = Vec::new();
        // The reason that one side is out of reach even by itself.
        let mut obstacle = None;
        for side in [&failovers, &tolerances] {
            if side.iter().all(|need| need.is_met_by(self.figures)) {
                continue;
            }
            // A side that has all the needs has just been tried.
            let alone = if side.len() < needs.len() { self.propose(side) } else { None };
            if alone.is_some() {
                closest.extend(alone);
            } else {
                let shortfall = self.approach(side);
                obstacle.get_or_insert(shortfall.sentence);
                closest.extend(shortfall.nearest);
            }
        }

        // Each side can be met alone. If some settings almost meet both, round values may be all
        // that stands between them, so search again with finer ones.
        let is_near_miss =
            |figures: &Availability| needs.iter().all(|need| need.loosened().is_met_by(figures));
        let has_near_miss = is_near_miss(self.figures)
            || closest.iter().any(|proposal| is_near_miss(&proposal.figures));
        if obstacle.is_none() && has_near_miss {
            self.solver.ladder = Ladder::Fine;
            if let Some(proposal) = self.propose(needs) {
                return Tuning::Found(proposal);
            }
        }

        let sentence =
            obstacle.unwrap_or_else(|| wording::conflict(self.original, &failovers, &tolerances));
        Tuning::Conflict { sentence, closest }
    }

    /// Searches for settings that meet `needs`, and confirms them by measuring every figure.
    fn propose(&mut self, needs: &[Need]) -> Option<Proposal> {
        let scenario = self.solver.solve(needs)?;
        let mut figures = scenario.availability().ok()?;
        for figure in &mut figures.figures {
            figure.schedule = None;
        }

        // A change must not meet the needs at the price of a figure that was fine before.
        let breaks = |figure: &Figure| {
            matches!(figure.value, FigureValue::Never | FigureValue::Yes | FigureValue::NotKnown)
                && figure.value != self.figures.value(figure.metric)
        };
        let changes = settings::changes(self.original, &scenario);
        if changes.is_empty()
            || figures.figures.iter().any(breaks)
            || !needs.iter().all(|need| need.is_met_by(&figures))
        {
            return None;
        }

        let effect = wording::effect(needs, self.figures, &figures);
        let scales_clients = scenario.clients != self.original.clients;
        let title = wording::title(&changes, scales_clients);
        Some(Proposal { title, effect, scenario, figures })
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
            if need.metric.is_met(best.value, need.time) {
                reachable.push(need);
                continue;
            }
            if let Some(time) = best.value.duration()
                && best.is_visibly_better_than(before)
            {
                reachable.push(Need { time: need.metric.round(time), ..need });
            }
            sentence.get_or_insert_with(|| wording::out_of_reach(need, &extreme, &best));
        }

        let is_progress = reachable.iter().any(|need| !need.is_met_by(self.figures));
        let nearest = if is_progress { self.propose(&reachable) } else { None };
        Shortfall { sentence: sentence.unwrap_or_else(|| wording::harmful(needs)), nearest }
    }
}
