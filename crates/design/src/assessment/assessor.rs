//! Builds a report in stages.
//!
//! An [`Assessor`] does its work in small slices, so that the page can show each [`Stage`] as soon
//! as it has ended. *Needs* are the limits that the user sets on the availability figures.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{
    Explorer, ImpatientWaiter, Options, Phase, SearchTask, without_faults,
};
use leaseline_engine::FindingId;
use leaseline_engine::run::compile;
use leaseline_engine::scenario::{AvailabilityLimits, Errors, Scenario};
use leaseline_engine::sim::time::Duration;
use leaseline_engine::verdict::Verdict;

use crate::assessment::advice::Adviser;
use crate::assessment::code::{change_code, design_code};
use crate::assessment::fix::{new_risk, sentences};
use crate::assessment::{Advice, DesignReport, Fact, Fix, Incident, design_facts};
use crate::availability::{
    self, Availability, AvailabilityMetric, Design, Figure, FigureValue, Proposal, Tuning,
    forgotten_release, has_same_settings, missed_rounds, with_omissions,
};
use crate::questionnaire::{Questionnaire, most_instructive};
use crate::remedy::{Planner, Role};

/// The size of a slice of work when nobody waits for partial results, in simulated records.
const RECORDS_PER_STEP: u64 = 1_000_000;

/// Judges the scenario's design, and looks for fixes and for settings that meet its needs.
///
/// The result is deterministic.
///
/// # Errors
///
/// Returns the validation errors of an invalid scenario.
///
/// # Examples
///
/// ```
/// use leaseline_analysis::explore::Options;
/// use leaseline_engine::{Document, Rating};
/// use leaseline_design::assessment::{Detail, assess};
///
/// let scenario = Document::parse(include_str!("../../../../scenarios/two-deposits.json"))?.scenario;
/// let report = assess(&scenario, Options::default().with_moves(1), Detail::Brief)?;
/// assert_eq!(report.conclusion.rating, Rating::Unprotected);
/// let fixes = report.advice.expect("a finished report").protects;
/// assert_eq!(fixes[0].rating, Rating::Protected);
/// # Ok::<(), leaseline_engine::Errors>(())
/// ```
pub fn assess(
    scenario: &Scenario,
    options: Options,
    detail: Detail,
) -> Result<DesignReport, Errors> {
    let mut assessor = Assessor::new(scenario, options, detail)?;
    while assessor.step(RECORDS_PER_STEP) {}
    Ok(assessor.report())
}

/// The amount of evidence to collect for a protected design.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail {
    /// Only list its assumptions.
    Brief,
    /// Also find a counterexample for each assumption, and the safeguards that it depends on.
    Full,
}

/// The stages of an assessment, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// Searching for harm.
    Safety,
    /// Measuring the availability figures. Both answers are final once this stage has ended.
    Figures,
    /// Breaking each assumption of a protected design to find a counterexample.
    Assumptions,
    /// Simulating design changes.
    Fixes,
    /// Searching for settings that meet the needs.
    Needs,
    /// Finished.
    Done,
}

/// A resumable assessment. Its result does not depend on how the work is sliced or distributed.
#[derive(Debug)]
pub struct Assessor {
    /// The scenario without its needs, which can change independently.
    scenario: Scenario,
    needs: AvailabilityLimits,
    /// Whether the three questions of *Check my design* can describe the design.
    is_from_questions: bool,
    facts: Vec<Fact>,
    incident: Option<Incident>,
    impatient_waiter: Option<ImpatientWaiter>,
    missed_rounds: Option<String>,
    forgotten_release: Option<String>,
    options: Options,
    detail: Detail,
    stage: Stage,
    explorer: Explorer,
    design: Design,
    /// The figures that have been measured so far.
    availability: Availability,
    /// The search for fixes, which exists only during [`Stage::Fixes`].
    adviser: Option<Adviser>,
    advice: Option<Advice>,
    tuning: Option<Tuning>,
}

impl Assessor {
    /// Starts assessing a scenario.
    ///
    /// # Errors
    ///
    /// Returns the validation errors of an invalid scenario.
    pub fn new(scenario: &Scenario, options: Options, detail: Detail) -> Result<Self, Errors> {
        let facts = design_facts(scenario, &compile(scenario)?.plan);
        let needs = scenario.needs;
        let scenario = Scenario { needs: AvailabilityLimits::default(), ..scenario.clone() };
        let is_from_questions = Questionnaire::describing(&scenario).is_some();
        Ok(Self {
            needs,
            incident: incident(&scenario, is_from_questions),
            impatient_waiter: ImpatientWaiter::find(&scenario),
            missed_rounds: missed_rounds(&scenario),
            forgotten_release: forgotten_release(&scenario),
            is_from_questions,
            facts,
            options,
            detail,
            stage: Stage::Safety,
            explorer: Explorer::new(&scenario, options)?,
            design: Design::of(&scenario)?,
            availability: Availability { figures: Vec::new() },
            adviser: None,
            advice: None,
            tuning: None,
            scenario,
        })
    }

    /// Continues with `scenario` if it differs from the assessed scenario in nothing but its needs.
    /// Returns whether it does.
    pub fn reuse_for(&mut self, scenario: &Scenario) -> bool {
        let is_same = *scenario == Scenario { needs: scenario.needs, ..self.scenario.clone() };
        if is_same && scenario.needs != self.needs {
            self.needs = scenario.needs;
            self.tuning = None;
            self.stage = self.stage.min(Stage::Needs);
        }
        is_same
    }

    /// Returns the current stage.
    pub fn stage(&self) -> Stage {
        self.stage
    }

    /// Does a slice of work on this thread: about `records` simulated records of a search, or one
    /// measurement. Returns whether work remains.
    pub fn step(&mut self, records: u64) -> bool {
        // `execute` is called only while at least one search is unfinished.
        self.step_with(|tasks| tasks[0].step(records))
    }

    /// Does a slice of work. Unfinished searches go to `execute`, which may advance them in any
    /// order or in parallel. Returns whether work remains.
    pub fn step_with(&mut self, execute: impl FnOnce(&mut [&mut dyn SearchTask])) -> bool {
        self.stage = match self.stage {
            Stage::Safety => {
                self.explorer.step_with(execute);
                if self.explorer.phase() == Phase::Search { Stage::Safety } else { Stage::Figures }
            }
            Stage::Figures => self.measure(),
            Stage::Assumptions => {
                let has_more = self.detail == Detail::Full && self.explorer.step_with(execute);
                if has_more { Stage::Assumptions } else { Stage::Fixes }
            }
            Stage::Fixes => self.advise(execute),
            Stage::Needs => {
                self.tuning = self.tune();
                for proposal in self.tuning.iter_mut().flat_map(Tuning::proposals_mut) {
                    let figures = &proposal.figures.figures;
                    proposal.effect = with_omissions(&proposal.effect, figures, &self.needs);
                }
                Stage::Done
            }
            Stage::Done => Stage::Done,
        };
        self.stage != Stage::Done
    }

    /// Returns the results so far. The two answers are valid once [`Stage::Figures`] has ended.
    pub fn report(&self) -> DesignReport {
        let library = self.scenario.service.preset.as_ref();
        DesignReport {
            title: self.scenario.title.clone(),
            facts: self.facts.clone(),
            conclusion: self.explorer.conclusion(),
            incident: self.incident.clone(),
            figures: self.availability.figures.clone(),
            ends_with_connection: self.scenario.service.system.releases_on_disconnect,
            starvation: self.explorer.starvation().or_else(|| self.forgotten_release.clone()),
            missed_rounds: self.missed_rounds.clone(),
            impatience: self.impatient_waiter.map(ImpatientWaiter::sentence),
            code: design_code(&self.scenario),
            advice: self.advice.clone().map(|advice| self.in_view_of_needs(advice)),
            needs: self.needs,
            tuning: self.tuning.clone(),
            not_modeled: library.map(|library| library.preset.not_modeled.clone()),
        }
    }

    /// Drops each fix that the settings for the needs replace, and each limit that they overcome.
    /// Adds a warning to each fix that changes a figure without making it meet its need.
    fn in_view_of_needs(&self, mut advice: Advice) -> Advice {
        if let Some(Tuning::Found(proposal)) = &self.tuning {
            advice.helps.retain(|fix| !self.replaces(proposal, fix));
        }
        for Proposal { figures, .. } in self.tuning.iter().flat_map(Tuning::proposals) {
            if figures.value(AvailabilityMetric::StuckLock) == FigureValue::No {
                advice.limits.retain(|limit| limit.metric != Some(AvailabilityMetric::StuckLock));
            }
            if figures.value(AvailabilityMetric::PauseTolerance) != FigureValue::Never {
                advice
                    .limits
                    .retain(|limit| limit.metric != Some(AvailabilityMetric::PauseTolerance));
            }
        }
        for fix in advice
            .protects
            .iter_mut()
            .chain(&mut advice.helps)
            .filter(|fix| !fix.figures.is_empty())
        {
            let figures = Availability { figures: fix.figures.clone() };
            if let Some(warning) = figures.missed_since(&self.availability, &self.needs) {
                fix.cost = Some(sentences([fix.cost.take(), Some(warning)]));
            }
        }
        advice
    }

    /// Returns whether `proposal` solves every problem that a different change of settings solves.
    fn replaces(&self, proposal: &Proposal, fix: &Fix) -> bool {
        let is_solved = |figure: &&Figure| {
            let mut old = self.availability.figures.iter();
            !figure.is_bad() && old.any(|old| old.metric == figure.metric && old.is_bad())
        };
        let mut solved = fix.figures.iter().filter(is_solved).peekable();
        let is_also_solved = |figure: &Figure| {
            let mut figures = proposal.figures.figures.iter();
            figures.any(|other| other.metric == figure.metric && !other.is_bad())
        };
        fix.scenario != proposal.scenario
            && self.changes_only_settings(fix)
            && solved.peek().is_some()
            && solved.all(is_also_solved)
    }

    /// Returns whether a fix leaves the resources and the rating as they are, as far as faults go.
    fn changes_only_settings(&self, fix: &Fix) -> bool {
        fix.scenario.resources == self.scenario.resources && !fix.adds_protection
    }

    /// Returns the offered fixes that change only settings, and meet a need that the design misses.
    fn fixes_for_needs(&self) -> Vec<Proposal> {
        let is_measured = |fix: &Fix| {
            let is_known = |figure: &Figure| figure.value != FigureValue::Unknown;
            !fix.figures.is_empty() && fix.figures.iter().all(is_known)
        };
        let meets_new_need = |fix: &Fix| {
            fix.figures.iter().zip(&self.availability.figures).any(|(new, old)| {
                new.meets(&self.needs) == Some(true) && old.meets(&self.needs) == Some(false)
            })
        };
        let fixes = self.advice.iter().flat_map(Advice::offered);
        fixes
            .filter(|fix| {
                is_measured(fix) && self.changes_only_settings(fix) && meets_new_need(fix)
            })
            .map(|fix| Proposal {
                title: fix.title.clone(),
                effect: fix.summary(),
                code: fix.code.clone(),
                scenario: fix.scenario.clone(),
                figures: Availability { figures: fix.figures.clone() },
            })
            .collect()
    }

    /// Returns the change that keeps a waiter trying until a failover that the user needs.
    fn longer_wait(&self) -> Option<Proposal> {
        let mut figures = self.availability.figures.iter();
        let failover = figures
            .find(|figure| figure.outlasts_waiter() && figure.metric.need(&self.needs).is_some())?;
        self.wait_through(failover.value.duration()?)
    }

    /// Returns the change that keeps a waiter trying during a failover of the given length.
    fn wait_through(&self, failover: Duration) -> Option<Proposal> {
        let planner = Planner::new(&self.scenario, &self.explorer).outlasting(failover);
        let change = planner.single_changes(&[Role::Patience]).pop()?;
        let scenario = if self.is_from_questions {
            Questionnaire::refit(&change.scenario)?
        } else {
            change.scenario
        };
        let figures = availability::measure(&scenario).ok()?;
        let is_patient = !figures.figures.iter().any(Figure::outlasts_waiter);
        is_patient.then(|| Proposal {
            title: change.title,
            effect: "A waiter then stays until it can take over.".to_owned(),
            code: change_code(&self.scenario, &scenario),
            scenario,
            figures,
        })
    }

    /// Measures the next figure, and returns the stage that follows.
    fn measure(&mut self) -> Stage {
        let figures = &mut self.availability.figures;
        let next_metric = AvailabilityMetric::ALL[figures.len()];
        figures.push(self.design.figure(next_metric));
        if figures.len() < AvailabilityMetric::ALL.len() {
            Stage::Figures
        } else {
            Stage::Assumptions
        }
    }

    /// Starts, advances or finishes the search for fixes, and returns the stage that follows.
    fn advise(&mut self, execute: impl FnOnce(&mut [&mut dyn SearchTask])) -> Stage {
        let Some(adviser) = &mut self.adviser else {
            let mut adviser = Adviser::new(
                &self.scenario,
                self.is_from_questions,
                &self.explorer,
                &self.availability,
                self.incident.is_some(),
                self.impatient_waiter,
            );
            adviser.plan(&self.explorer, self.options, self.detail);
            self.adviser = Some(adviser);
            return Stage::Fixes;
        };

        let mut trials = adviser.unfinished_trials();
        if !trials.is_empty() {
            execute(&mut trials);
            return Stage::Fixes;
        }

        self.advice = Some(adviser.advice());
        // The row of a figure mentions a switch that would improve it.
        let mut figures = self.availability.figures.iter_mut();
        let shutdown = figures.find(|figure| figure.metric == AvailabilityMetric::CleanFailover);
        if let Some(figure) = shutdown
            && let Some(hint) = adviser.handover_hint()
        {
            figure.sentence = hint;
        }
        self.adviser = None;
        if self.needs.is_empty() { Stage::Done } else { Stage::Needs }
    }

    /// Searches for settings that meet the needs. Returns `None` if there are no needs, or if the
    /// changed scenario would be invalid.
    fn tune(&self) -> Option<Tuning> {
        if self.needs.is_empty() {
            return None;
        }
        // Two different values for one setting would leave the user guessing.
        let mut fixes = self.fixes_for_needs();
        let longer_wait = self.longer_wait();
        fixes.extend(longer_wait.clone());
        let meets_needs = |fix: &&Proposal| {
            fix.figures.figures.iter().all(|figure| figure.meets(&self.needs) != Some(false))
        };
        if let Some(fix) = fixes.iter().find(meets_needs) {
            return Some(Tuning::Found(fix.clone()));
        }

        // The search could contradict a fix that changes settings.
        let tune_after = |fix: &Proposal| {
            if !has_same_settings(&self.scenario, &fix.scenario) {
                return None;
            }
            availability::tune_after(fix, &self.needs, &self.availability)
        };
        // Without the longer wait, the lease would have to be shorter than the waiter's patience.
        let mut tuning = longer_wait
            .as_ref()
            .and_then(tune_after)
            .or_else(|| availability::tune(&self.scenario, &self.needs, &self.availability).ok())?;
        // A fix may remove an obstacle that no duration does.
        if matches!(tuning, Tuning::Conflict { .. }) {
            tuning = fixes.iter().find_map(tune_after).unwrap_or(tuning);
        }
        // A lease that is long enough for a tolerance may outlast the waiter.
        if matches!(tuning, Tuning::Conflict { .. })
            && let Some(need) = AvailabilityMetric::Failover.need(&self.needs)
            && let Some(wait) = self.wait_through(need)
            && let Some(found @ Tuning::Found(_)) =
                availability::tune_after(&wait, &self.needs, &self.availability)
        {
            tuning = found;
        }
        for proposal in tuning.proposals_mut() {
            let risk = new_risk(&self.scenario, &proposal.scenario);
            proposal.effect = sentences([Some(proposal.effect.clone()), risk]);
            if self.is_from_questions {
                proposal.scenario = Questionnaire::refit(&proposal.scenario)?;
            }
            proposal.code = change_code(&self.scenario, &proposal.scenario);
        }
        Some(tuning)
    }
}

/// Returns the scenario's own run, if the user entered pauses or faults and the run does harm.
fn incident(scenario: &Scenario, is_from_questions: bool) -> Option<Incident> {
    let design = without_faults(scenario);
    if design == *scenario {
        return None;
    }
    let report = scenario.explain().ok()?.report;
    if report.verdict != Verdict::Harmful {
        return None;
    }
    // The three questions come with a pause or a crash that the user never entered.
    let is_generated = is_from_questions && {
        let generated = most_instructive(&Scenario { until: None, ..design });
        generated.clients == scenario.clients && generated.faults == scenario.faults
    };
    let mut headline = report.headline.to_string();
    if report.has_finding(FindingId::HalfDone) {
        headline += " A lock is not a transaction, and neither is fencing.";
    }
    (!is_generated).then(|| Incident { headline, scenario: scenario.clone() })
}
