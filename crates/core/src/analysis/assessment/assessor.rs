//! Builds a report in stages.
//!
//! An [`Assessor`] does its work in small slices, so that the page can show each [`Stage`] as soon
//! as it has ended. *Needs* are the limits that the user sets on the availability figures.

use crate::analysis::assessment::advice::Adviser;
use crate::analysis::assessment::fix::{new_risk, sentences};
use crate::analysis::assessment::{Advice, DesignReport, Fact, design_facts};
use crate::analysis::availability::{Availability, AvailabilityMetric, Design, Tuning};
use crate::analysis::explore::{Explorer, Options, Phase, SearchTask};
use crate::analysis::questionnaire::Questionnaire;
use crate::report::AvailabilityLimits;
use crate::run::compile;
use crate::scenario::{Errors, Scenario};

/// The size of a slice of work when nobody waits for partial results, in simulated records.
const RECORDS_PER_STEP: u64 = 1_000_000;

impl Scenario {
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
    /// use leaseline::{Detail, Document, Options, Rating, gallery_entry};
    ///
    /// let entry = gallery_entry("two-deposits").expect("a built-in scenario");
    /// let scenario = Document::parse(entry.json)?.scenario;
    /// let report = scenario.assess(Options::default().with_moves(1), Detail::Brief)?;
    /// assert_eq!(report.safety.rating, Rating::Lucky);
    /// let fixes = report.advice.expect("a finished report").fixes;
    /// assert_eq!(fixes[0].rating, Rating::Protected);
    /// # Ok::<(), leaseline::Errors>(())
    /// ```
    pub fn assess(&self, options: Options, detail: Detail) -> Result<DesignReport, Errors> {
        let mut assessor = Assessor::new(self, options, detail)?;
        while assessor.step(RECORDS_PER_STEP) {}
        Ok(assessor.report())
    }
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
    /// The answers to the three questions of *Check my design*, if they can describe the design.
    answers: Option<Questionnaire>,
    facts: Vec<Fact>,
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
        Ok(Self {
            needs,
            answers: Questionnaire::describing(&scenario),
            facts,
            options,
            detail,
            stage: Stage::Safety,
            explorer: Explorer::for_design(&scenario, options)?,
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
            safety: self.explorer.safety(),
            figures: self.availability.figures.clone(),
            starvation: self.explorer.starvation(),
            advice: self.advice.clone().map(|advice| self.with_missed_needs(advice)),
            needs: self.needs,
            tuning: self.tuning.clone(),
            coverage: self.explorer.coverage().lines(),
            not_modeled: library.map(|library| library.preset.not_modeled.clone()),
        }
    }

    /// Returns the search for harm in the design.
    pub fn explorer(&self) -> &Explorer {
        &self.explorer
    }

    /// Adds a warning to each fix that changes a figure without making it meet its need.
    fn with_missed_needs(&self, mut advice: Advice) -> Advice {
        for fix in &mut advice.fixes {
            let mut changed =
                fix.figures.iter().filter(|new| new.value != self.availability.value(new.metric));
            if changed.any(|figure| figure.meets(&self.needs) == Some(false)) {
                let warning = "That does not meet your needs.".to_owned();
                fix.cost = Some(sentences([fix.cost.take(), Some(warning)]));
            }
        }
        advice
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
                self.answers.clone(),
                &self.explorer,
                &self.availability,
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
        let mut tuning = self.scenario.tune(&self.needs, &self.availability).ok()?;
        let proposals = match &mut tuning {
            Tuning::Met => &mut [],
            Tuning::Found(proposal) => std::slice::from_mut(proposal),
            Tuning::Conflict { closest, .. } => &mut closest[..],
        };
        for proposal in proposals {
            let risk = new_risk(&self.scenario, &proposal.scenario);
            proposal.effect = sentences([Some(proposal.effect.clone()), risk]);
            if let Some(answers) = &self.answers {
                proposal.scenario = answers.refit(proposal.scenario.clone()).ok()?;
            }
        }
        Some(tuning)
    }
}
