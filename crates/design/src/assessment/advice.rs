//! Decides which design changes to simulate, and which of them to offer.
//!
//! The [`Adviser`] works in three steps:
//!
//! - [`Adviser::plan`] turns each of the design's problems into a [`Goal`]. It takes proposals for
//!   that goal from the catalog of remedies, in which each remedy has a [`Role`].
//! - The caller runs a [`Trial`] of each proposal, which searches the changed design for harm.
//! - [`Adviser::advice`] offers the best changes that reached their goals.

use std::collections::BTreeSet;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{
    Conclusion, Explorer, ImpatientWaiter, Options, SearchTask, Trial, Writes,
    covers_each_resource, design_of, finished_work, without_faults,
};
use leaseline_analysis::guarantee::Breach;
use leaseline_engine::scenario::{AvailabilityLimits, Fault, Preset, ProcessName, Scenario};
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::short_duration;
use leaseline_engine::verdict::{FindingId, Rating, Verdict};

use crate::assessment::code::change_code;
use crate::assessment::fix::{Limit, MAX_OFFERED, PROTECTS, new_risk, sentences};
use crate::assessment::{Advice, Detail, Fix};
use crate::availability::{
    Availability, AvailabilityMetric, Design, Figure, FigureValue, Tuning, tune,
};
use crate::questionnaire::Questionnaire;
use crate::remedy::{Outage, Planner, Proposal, READ_FIRST_ID, Role, has_role, weakenings};

/// Opens the limit for a lease that is lost without any fault.
const NO_REPAIR: &str = "No change that we tried lets the holder keep its lease for the whole job.";
/// Opens the limit for a lock that can get stuck.
const NO_UNSTICK: &str = "No change that we tried keeps the lock from getting stuck.";

/// The gain of a change that ends the harm in a run without faults.
const HARMLESS: &str = "A run without faults then does no harm.";
/// The gain of a change that ends the harm in the user's own run.
const RELIEVES: &str = "Your run then does no harm.";
const STILL_BLOCKED: &str = "The design is then Blocked, because the lock can get stuck.";
/// The gain of the checks that a design with a job across resources can still get.
const PROTECTS_RESOURCES: &str = "Protects each resource, but a job can still be left half done.";

/// The purpose of a change, most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Goal {
    /// Keep a client from releasing another client's lock, as it does in the user's own run.
    Release,
    /// Stop harm, or the loss of the lease, that needs no fault.
    Repair,
    /// End an outage that the user entered.
    Recover,
    /// Protect the data.
    Protect,
    /// Undo the setting that the headline of the user's own run blames.
    Undo,
    /// End the harm in the user's own run, even if another run still does harm.
    Relieve,
    /// Keep a waiter from giving up while the holder works.
    Wait,
    /// Keep the lock from getting stuck.
    Unstick,
    /// Let a holder that any outage replaces survive a short one.
    Endure,
    /// Hand the lock over sooner at a clean shutdown.
    HandOver,
    /// Show that a protected design needs one of its safeguards.
    Weaken,
}

/// A change and its simulation.
#[derive(Debug)]
struct Attempt {
    goal: Goal,
    proposal: Proposal,
    /// The effect on availability that the change was proposed for, if it has that effect.
    gain: Option<String>,
    /// Whether less work gets done without faults than before the change.
    breaks_job: bool,
    trial: Trial,
}

/// A change that reaches its goal.
struct Helpful {
    goal: Goal,
    fix: Fix,
    breaks_job: bool,
}

/// The search for fixes to one design.
#[derive(Debug)]
pub(super) struct Adviser {
    scenario: Scenario,
    /// Whether the three questions of *Check my design* can describe the design.
    is_from_questions: bool,
    design: Conclusion,
    /// Whether the user's own faults lead to harm.
    has_incident: bool,
    impatient_waiter: Option<ImpatientWaiter>,
    /// Whether some client never gets the lock, although nobody crashes.
    starves: bool,
    /// Whether some client's writes never take effect, even without a fault.
    drops_writes: bool,
    /// Whether no client gets as far as a write without a fault, which no guard is to blame for.
    never_writes: bool,
    /// The [`finished_work`] of a run without faults.
    calm_work: usize,
    availability: Availability,
    attempts: Vec<Attempt>,
    /// The change for [`Goal::Undo`], which may have been tried for an earlier goal.
    undo: Option<Proposal>,
}

impl Adviser {
    pub(super) fn new(
        scenario: &Scenario,
        is_from_questions: bool,
        explorer: &Explorer,
        availability: &Availability,
        has_incident: bool,
        impatient_waiter: Option<ImpatientWaiter>,
    ) -> Self {
        Self {
            scenario: scenario.clone(),
            is_from_questions,
            design: explorer.conclusion(),
            has_incident,
            impatient_waiter,
            starves: explorer.starvation().is_some(),
            drops_writes: explorer.drops_writes(),
            never_writes: design_of(scenario)
                .run()
                .is_ok_and(|run| run.report.history.writes.is_empty()),
            calm_work: finished_work(&without_faults(scenario)),
            availability: availability.clone(),
            attempts: Vec::new(),
            undo: None,
        }
    }

    /// Starts a trial for each change that may solve one of the design's problems.
    pub(super) fn plan(&mut self, explorer: &Explorer, options: Options, detail: Detail) {
        let scenario = self.scenario.clone();
        let planner = Planner::new(&scenario, explorer);

        let repairs: &[Role] = match self.design.needs_no_fault {
            // Other timing would only hide that a check locks some client out.
            true if self.drops_writes && !self.loses_lease_without_fault() => &[Role::Support],
            true => &[Role::Support, Role::Mitigation],
            _ if self.loses_lease_without_fault() => &[Role::Mitigation],
            _ => &[],
        };
        self.try_all(Goal::Repair, planner.single_changes(repairs), options);

        // Prefer settings that were tuned for the outage to the general remedies.
        if let Some(outage) = self.entered_outage() {
            let mut proposals = self.tuned_for_entered_faults();
            proposals.retain(|proposal| outage.improvement(&proposal.scenario).is_some());
            if proposals.is_empty() {
                proposals = planner.single_changes(&[Role::Availability]);
            }
            self.try_all(Goal::Recover, proposals, options);
        }

        // A guarded design that rejects every write needs a repair, and not another guard.
        let needs_only_repair =
            is_guarded(&scenario) && self.drops_writes && self.loses_lease_without_fault();
        let needs_guard = !self.design.is_sound() && !needs_only_repair;
        if needs_guard {
            let guards = planner.combinations(&[Role::Guard, Role::Support]);
            self.try_all(Goal::Protect, guards, options);
        }

        if self.has_incident || self.design.needs_no_fault || self.entered_outage().is_some() {
            self.try_undo(&planner, options);
        }

        if needs_guard {
            if self.has_incident {
                let planner =
                    Planner::new(&scenario, explorer).outlasting(longest_fault(&scenario));
                self.try_all(Goal::Relieve, planner.single_changes(&[Role::Mitigation]), options);
            }
            self.try_all(Goal::Protect, planner.single_changes(&[Role::Mitigation]), options);
        }

        if releases_foreign_lock(&scenario) {
            self.try_all(Goal::Release, planner.single_changes(&[Role::Support]), options);
        }

        if self.impatient_waiter.is_some() {
            self.try_all(Goal::Wait, planner.single_changes(&[Role::Patience]), options);
        }

        if self.can_stick() {
            // A lock that starts to expire must not cost a protected design its protection.
            let proposals = if self.design.protects_data() {
                planner.combinations(&[Role::Progress])
            } else {
                planner.single_changes(&[Role::Progress])
            };
            self.try_all(Goal::Unstick, proposals, options);
        }

        let outage_tolerance = self.availability.value(AvailabilityMetric::OutageTolerance);
        // Advice to work through an outage would contradict a fix that stops the holder sooner.
        let undoes_harm = self.has_incident && self.undo.is_some();
        if outage_tolerance == FigureValue::Time(Duration::ZERO) && !undoes_harm {
            self.try_all(Goal::Endure, planner.single_changes(&[Role::Tolerance]), options);
        }

        if self.shutdown_is_slow() {
            self.try_all(Goal::HandOver, planner.single_changes(&[Role::Handover]), options);
        }

        if self.design.protects_data() && detail == Detail::Full {
            self.try_all(Goal::Weaken, weakenings(&scenario), options);
        }
    }

    /// Tries undoing the setting that the headline blames, unless that already serves another goal.
    fn try_undo(&mut self, planner: &Planner<'_>, options: Options) {
        self.undo = planner.undo().and_then(|undo| self.refitted(undo));
        let Some(undo) = self.undo.clone() else { return };
        self.attempts.retain(|attempt| {
            let changed = &attempt.proposal.scenario;
            *changed != undo.scenario || attempt.gain.is_some() || is_guarded(changed)
        });
        self.try_all(Goal::Undo, vec![undo], options);
    }

    pub(super) fn unfinished_trials(&mut self) -> Vec<&mut dyn SearchTask> {
        let trials =
            self.attempts.iter_mut().map(|attempt| &mut attempt.trial as &mut dyn SearchTask);
        trials.filter(|trial| !trial.is_done()).collect()
    }

    /// Sorts the changes into the two lists, insufficient changes and safeguards. All trials
    /// must have finished.
    pub(super) fn advice(&self) -> Advice {
        let mut advice = Advice::default();
        let mut helpful = Vec::new();
        let broken = self.scenario.guarantee().map(|it| it.broken).unwrap_or_default();
        let rerun = broken.iter().find(|assumption| assumption.breach == Breach::Rerun);
        for attempt in &self.attempts {
            let changed = attempt.trial.conclusion();
            // A change that only shifts the write away from the user's crash has fixed nothing.
            let dodges_crash =
                rerun.is_some_and(|it| changed.assumes.iter().any(|assumed| assumed.id == it.id));
            if dodges_crash && matches!(attempt.goal, Goal::Protect | Goal::Relieve) {
                continue;
            }
            if attempt.goal == Goal::Weaken {
                advice.safeguards.extend(self.safeguard(attempt, &changed));
            } else if let Some(effect) = self.benefit(attempt, &changed) {
                let warnings = sentences([attempt.trial.store_caveat(), self.lost_work(attempt)]);
                let cost = Some(warnings).filter(|warnings| !warnings.is_empty());
                let fix = Fix { cost, ..self.fix(attempt, &changed, effect) };
                helpful.push(Helpful { goal: attempt.goal, fix, breaks_job: attempt.breaks_job });
            } else if matches!(attempt.goal, Goal::Repair | Goal::Protect)
                && !self.design.is_sound()
            {
                let effect = self.shortcoming(attempt, &changed);
                // After the shortcoming, a note on how to make the change would read as its remedy.
                let fix = Fix { note: None, ..self.fix(attempt, &changed, effect) };
                let adds_protection = changed.data_rating == Rating::Protected;
                advice.insufficient.push(Fix { adds_protection, ..fix });
            }
        }

        // A change can be tried in two sizes, and is not "not enough" if one of them helps.
        advice.insufficient.retain(|fix| helpful.iter().all(|other| other.fix.id != fix.id));

        advice.insufficient.sort_by_key(|fix| !fix.adds_protection);

        let solved = self.solved_goals(&helpful);
        advice.limits = self.limits(&solved, &advice.insufficient);
        advice.is_optional = self.design.is_sound()
            && advice.limits.is_empty()
            && solved.iter().all(|goal| *goal == Goal::HandOver);

        // The figure's row mentions a quicker handover, so it must not displace a real fix.
        let has_room = self.design.is_sound() && advice.limits.is_empty();
        helpful.retain(|change| change.goal != Goal::HandOver || has_room);
        helpful.sort_by_key(|it| (it.breaks_job, !self.removes_blame(&it.fix), it.goal));

        // A change that was tried in two sizes is offered in the one that ranks higher.
        let mut offered = BTreeSet::new();
        helpful.retain(|it| it.fix.adds_protection || offered.insert(it.fix.id.clone()));
        for Helpful { mut fix, .. } in helpful {
            let list = if fix.adds_protection { &mut advice.protects } else { &mut advice.helps };
            if list.len() < MAX_OFFERED {
                self.add_costs(&mut fix);
            }
            list.push(fix);
        }
        advice
    }

    /// Returns whether a change removes what the headline of the user's own run blames.
    fn removes_blame(&self, fix: &Fix) -> bool {
        self.undo.as_ref().is_some_and(|undo| undo.id == fix.id || undo.scenario == fix.scenario)
    }

    /// Returns the goals that the `helpful` changes reach.
    fn solved_goals(&self, helpful: &[Helpful]) -> Vec<Goal> {
        let mut solved: Vec<_> = helpful.iter().map(|change| change.goal).collect();
        // A change is tried for only one goal, but may also free the lock.
        let mut others =
            helpful.iter().filter(|change| matches!(change.goal, Goal::Recover | Goal::Wait));
        if self.can_stick() && others.any(|change| cannot_stick(&change.fix.scenario)) {
            solved.push(Goal::Unstick);
        }
        solved
    }

    /// Explains a slow failover after a shutdown, if a change would speed it up.
    pub(super) fn handover_hint(&self) -> Option<String> {
        let attempt = self.attempts.iter().find(|attempt| attempt.goal == Goal::HandOver)?;
        let entry = self.preset().and_then(|preset| preset.remedy(attempt.proposal.id));
        let change = match entry.and_then(|entry| entry.sets.first()) {
            Some((name, _)) => format!("`{name}`"),
            None => "Releasing it".to_owned(),
        };
        let time =
            measure(&attempt.proposal.scenario, AvailabilityMetric::CleanFailover)?.short_text();
        Some(format!("The lock is not released. {change} cuts this to {time}."))
    }

    fn preset(&self) -> Option<&'static Preset> {
        self.scenario.service.preset.as_ref().map(|library| library.preset)
    }

    /// Returns whether the holder loses its lease without any fault.
    fn loses_lease_without_fault(&self) -> bool {
        self.availability.value(AvailabilityMetric::PauseTolerance) == FigureValue::Never
    }

    fn can_stick(&self) -> bool {
        self.starves || self.availability.value(AvailabilityMetric::StuckLock) == FigureValue::Yes
    }

    /// Returns whether a clean shutdown saves less than half of the failover time.
    fn shutdown_is_slow(&self) -> bool {
        let crash = self.availability.value(AvailabilityMetric::Failover).duration();
        let shutdown = self.availability.value(AvailabilityMetric::CleanFailover).duration();
        crash.zip(shutdown).is_some_and(|(crash, shutdown)| shutdown.times(2) > crash)
    }

    /// Returns the outage in the scenario's own run, if the user wrote that run.
    fn entered_outage(&self) -> Option<Outage> {
        // The three questions come with a pause or a crash that the user never entered.
        let is_generated = self.is_from_questions
            && self.scenario.faults.iter().all(|fault| matches!(fault, Fault::Crash { .. }));
        if is_generated || !self.scenario.run().ok()?.report.is_held_up() {
            return None;
        }
        Outage::of(&self.scenario).filter(|outage| !outage.is_empty())
    }

    /// Returns the change of a library's settings, if any, that copes best with the scenario's own
    /// faults.
    fn tuned_for_entered_faults(&self) -> Vec<Proposal> {
        if self.preset().is_none() {
            return Vec::new();
        }
        let needs = self.needs_from_faults();
        let best = match tune(&self.scenario, &needs, &self.availability) {
            Ok(Tuning::Found(option)) => Some(option),
            Ok(Tuning::Conflict { closest, .. }) => closest.into_iter().next(),
            Ok(Tuning::Met) | Err(_) => None,
        };
        Vec::from_iter(best.map(|best| Proposal::new("settings", best.title, best.scenario)))
    }

    /// Treats the scenario's own faults as needs: its holder must survive the longest outage, or
    /// else failover after its crash or shutdown must take half as long.
    fn needs_from_faults(&self) -> AvailabilityLimits {
        let is_client =
            |name: &ProcessName| self.scenario.clients.iter().any(|client| client.name == *name);

        let mut longest_outage = None;
        let mut failover_metric = None;
        for fault in &self.scenario.faults {
            match fault {
                Fault::Crash { process, .. } if is_client(process) => {
                    failover_metric = Some(AvailabilityMetric::Failover);
                }
                Fault::Shutdown { .. } => failover_metric = Some(AvailabilityMetric::CleanFailover),
                Fault::Crash { restart_after: duration, .. }
                | Fault::Partition { duration, .. }
                | Fault::Service { duration, .. } => longest_outage = longest_outage.max(*duration),
                _ => {}
            }
        }

        let mut needs = AvailabilityLimits {
            outage_tolerance: longest_outage,
            ..AvailabilityLimits::default()
        };
        if longest_outage.is_none()
            && let Some(metric) = failover_metric
        {
            let time = self.availability.value(metric).duration();
            metric.set_need(&mut needs, time.map(|time| time.divided_by(2)));
        }
        needs
    }

    /// Starts a trial for each of `proposals` that is worth one.
    fn try_all(&mut self, goal: Goal, proposals: Vec<Proposal>, options: Options) {
        for proposal in proposals {
            let attempt = self.attempt(goal, proposal, options);
            self.attempts.extend(attempt);
        }
    }

    /// Starts a trial, unless the change is a repeat, is invalid, or was proposed only for an
    /// effect on availability that it does not have.
    fn attempt(&self, mut goal: Goal, proposal: Proposal, options: Options) -> Option<Attempt> {
        let mut proposal = self.refitted(proposal)?;
        let mut breaks_job = goal != Goal::Weaken && self.breaks_job(&proposal.scenario);
        // Where the lease itself is the problem, a longer one would take the credit for any other change.
        let has_own_merit = match goal {
            Goal::Repair => !self.loses_lease_without_fault() || keeps_lease(&proposal.scenario),
            Goal::Protect => is_guarded(&proposal.scenario),
            _ => true,
        };
        if (breaks_job || self.fails_waiter(goal, &proposal.scenario))
            && has_own_merit
            && let Some(completed) = self.completed(goal, &proposal)
        {
            proposal = completed;
            breaks_job = false;
        }

        let changed = &proposal.scenario;
        let mut tried = self.attempts.iter().map(|attempt| &attempt.proposal.scenario);
        if *changed == self.scenario || tried.any(|other| other == changed) {
            return None;
        }

        // Mending the flaw that the user ran into helps, even if it does not protect the data.
        let mends_flaw = has_role(proposal.id, Role::Support) && !is_guarded(changed);
        let is_partial_guard = has_role(proposal.id, Role::Guard) && !covers_each_resource(changed);
        if goal == Goal::Protect
            && self.has_incident
            && (mends_flaw || is_partial_guard)
            && self.relieves(&proposal)
        {
            goal = Goal::Relieve;
        }

        let gain = match goal {
            Goal::Repair if mends_flaw && !self.drops_writes => {
                is_harmless(&without_faults(changed)).then(|| HARMLESS.to_owned())
            }
            Goal::Repair if self.loses_lease_without_fault() => {
                let mut figures = self.availability.figures.iter();
                let fits = figures.any(Figure::needs_longer_job);
                let job = if fits { "a longer job too" } else { "the whole job" };
                keeps_lease(changed).then(|| format!("The lease then lasts for {job}."))
            }
            Goal::Repair if self.drops_writes => Some("Every client can then write.".to_owned()),
            Goal::Repair => Some(HARMLESS.to_owned()),
            // A change for one of these goals is pointless without its gain.
            Goal::Recover => Some(Outage::of(&self.scenario)?.improvement(changed)?),
            Goal::Relieve => Some(self.relieves(&proposal).then(|| RELIEVES.to_owned())?),
            Goal::Undo => Some(match self.entered_outage() {
                Some(outage) => outage.improvement(changed)?,
                None if is_harmless(changed) => RELIEVES.to_owned(),
                None => "That removes one cause, but your run still does harm.".to_owned(),
            }),
            Goal::Release if releases_foreign_lock(changed) || proposal.id != "release-own" => {
                return None;
            }
            Goal::Release => Some("No client then releases another client's lock.".to_owned()),
            Goal::Wait => {
                let gain = self.patience_gain(changed)?;
                let unsticks = self.can_stick().then(|| self.unstick_gain(changed)).flatten();
                Some(sentences([Some(gain), unsticks]))
            }
            Goal::Unstick => Some(self.unstick_gain(changed)?),
            Goal::Endure => Some(endurance_gain(changed)?),
            Goal::HandOver => Some(self.handover_gain(changed)?),
            Goal::Protect | Goal::Weaken => None,
        };
        // A change that protects the data is a fix, even if the holder still loses its lease.
        let adds_guard = || is_guarded(changed) && !is_guarded(&self.scenario);
        if goal == Goal::Repair && gain.is_none() && adds_guard() {
            goal = Goal::Protect;
        }
        let trial = Trial::new(changed, options)?;
        Some(Attempt { goal, proposal, gain, breaks_job, trial })
    }

    /// Rebuilds a changed design from the three questions, if the original came from them.
    fn refitted(&self, proposal: Proposal) -> Option<Proposal> {
        if !self.is_from_questions {
            return Some(proposal);
        }
        let refit =
            |it: Proposal| Some(Proposal { scenario: Questionnaire::refit(&it.scenario)?, ..it });
        let was_guarded = is_guarded(&proposal.scenario);
        let refitted = refit(proposal)?;
        if !was_guarded || is_guarded(&refitted.scenario) {
            return Some(refitted);
        }

        // A write that is now computed from a read must not count twice if its job is redelivered.
        let mut extended = refitted.extensions(Role::Guard).into_iter().filter_map(refit);
        extended.find(|it| is_guarded(&it.scenario)).or(Some(refitted))
    }

    /// Returns whether, without any fault, `changed` finishes less work, newly outlasts a waiter's
    /// patience, or newly loses its lease.
    fn breaks_job(&self, changed: &Scenario) -> bool {
        let has_other_lock = changed.service != self.scenario.service;
        let loses_lease = || {
            measure(changed, AvailabilityMetric::PauseTolerance)
                .is_some_and(|figure| figure.value == FigureValue::Never)
        };
        finished_work(&without_faults(changed)) < self.calm_work
            || (self.impatient_waiter.is_none() && self.starves_waiter(changed))
            || (has_other_lock && !self.loses_lease_without_fault() && loses_lease())
    }

    /// Returns whether a waiter gives up in `changed`, where the lease no longer ends during the job.
    fn starves_waiter(&self, changed: &Scenario) -> bool {
        self.loses_lease_without_fault()
            && ImpatientWaiter::find(changed).is_some()
            && keeps_lease(changed)
    }

    /// Returns whether a waiter gives up in `changed`, which defeats the purpose of the change.
    fn fails_waiter(&self, goal: Goal, changed: &Scenario) -> bool {
        self.starves_waiter(changed)
            || (goal == Goal::Unstick && ImpatientWaiter::find(changed).is_some())
    }

    /// Adds one or two changes to `proposal` so that it no longer breaks the job, if that is possible.
    fn completed(&self, goal: Goal, proposal: &Proposal) -> Option<Proposal> {
        let with_one = proposal.extensions(Role::Completion);
        let with_two = with_one.iter().flat_map(|it| it.extensions(Role::Completion));
        let candidates = with_one.iter().cloned().chain(with_two);
        candidates.filter_map(|candidate| self.refitted(candidate)).find(|candidate| {
            !self.breaks_job(&candidate.scenario) && !self.fails_waiter(goal, &candidate.scenario)
        })
    }

    /// Returns whether a change ends the harm in the user's own run, and not by leaving work undone.
    /// Mending a flaw may cost the work that only the flaw allowed.
    fn relieves(&self, proposal: &Proposal) -> bool {
        let work = finished_work(&proposal.scenario);
        let mends_flaw = has_role(proposal.id, Role::Support) && work > 0;
        is_harmless(&proposal.scenario) && (mends_flaw || work >= finished_work(&self.scenario))
    }

    /// Describes a change after which no waiter gives up while the holder works.
    fn patience_gain(&self, changed: &Scenario) -> Option<String> {
        let patience = short_duration(self.impatient_waiter?.patience());
        let is_fixed = ImpatientWaiter::find(changed).is_none();
        is_fixed.then(|| {
            format!("A waiter then outlasts the job, instead of giving up after {patience}.")
        })
    }

    /// Describes a change that keeps the lock from getting stuck, without newly costing the holder
    /// its lease.
    fn unstick_gain(&self, changed: &Scenario) -> Option<String> {
        let is_fixed =
            cannot_stick(changed) && (self.loses_lease_without_fault() || keeps_lease(changed));
        if !is_fixed {
            return None;
        }
        if self.availability.value(AvailabilityMetric::Failover) != FigureValue::Never {
            return Some("The lock cannot get stuck.".to_owned());
        }
        let failover = measure(changed, AvailabilityMetric::Failover)?.text();
        Some(format!("The lock cannot get stuck, and failover takes {failover}."))
    }

    /// Describes a change that at least halves the failover time after a shutdown.
    fn handover_gain(&self, changed: &Scenario) -> Option<String> {
        let old = self.availability.value(AvailabilityMetric::CleanFailover).duration()?;
        let figure = measure(changed, AvailabilityMetric::CleanFailover)?;
        let new = figure.value.duration()?;
        (new.times(2) <= old)
            .then(|| format!("Failover after a shutdown then takes {}.", figure.text()))
    }

    /// Returns the fate of the changed design's writes, without blaming the change for writes that
    /// the original never makes either.
    fn writes(&self, attempt: &Attempt) -> Writes {
        match attempt.trial.writes() {
            Writes::AllFail if self.never_writes && !self.loses_lease_without_fault() => {
                Writes::Succeed
            }
            writes => writes,
        }
    }

    /// Says that the changed design is Unprotected.
    fn unprotected(&self) -> String {
        let verb = if self.design.rating == Rating::Unprotected { "stays" } else { "is then" };
        format!("The design {verb} Unprotected.")
    }

    /// Describes what a change achieves, or returns `None` if it is not a fix.
    fn benefit(&self, attempt: &Attempt, changed: &Conclusion) -> Option<String> {
        let writes = self.writes(attempt);
        let loses_safety = self.design.is_sound() && !changed.is_sound();
        let breaks = changed.needs_no_fault && !self.design.needs_no_fault;
        // Starvation is tolerated only if it is not new, and the change is not meant to end it.
        let starves = attempt.trial.starves() && (!self.starves || attempt.goal == Goal::Unstick);
        if loses_safety || breaks || starves || writes == Writes::AllFail {
            return None;
        }

        let protects = changed.protects_data() && !self.design.protects_data();
        let is_blocked = changed.rating == Rating::Blocked;
        let protection =
            sentences([Some(PROTECTS.to_owned()), is_blocked.then(|| STILL_BLOCKED.to_owned())]);
        let needs_fault = changed.rating == Rating::Unprotected && !changed.needs_no_fault;
        if attempt.goal == Goal::Protect {
            let guards_resources = needs_fault
                && covers_each_resource(&attempt.proposal.scenario)
                && !covers_each_resource(&self.scenario);
            if guards_resources {
                return Some(PROTECTS_RESOURCES.to_owned());
            }
            return protects.then_some(protection);
        }
        if attempt.goal == Goal::Repair {
            let is_repaired = !changed.needs_no_fault && writes == Writes::Succeed;
            // Keeping the lease is a gain even if the design has a second flaw.
            let mends_one_flaw = changed.needs_no_fault && self.loses_lease_without_fault();
            if !is_repaired && !mends_one_flaw {
                return None;
            }
            if protects && !self.loses_lease_without_fault() {
                return Some(protection);
            }
        }

        // The change was proposed for another gain, so also say what it means for the data.
        let is_about_harm = matches!(attempt.goal, Goal::Repair | Goal::Undo | Goal::Relieve);
        let data = match changed.data_rating {
            _ if protects => Some(protection),
            _ if changed.is_sound() => None,
            // The full sentence says why the new check can fail.
            _ if needs_fault
                && attempt.goal == Goal::Relieve
                && has_role(attempt.proposal.id, Role::Guard) =>
            {
                Some(format!("{} {}", self.unprotected(), changed.sentence))
            }
            _ if needs_fault && is_about_harm => {
                Some(format!("{} {}", self.unprotected(), attempt.trial.weakness()?))
            }
            Rating::Unknown if !changed.needs_no_fault => {
                Some("Whether it protects the data is unknown.".to_owned())
            }
            _ => Some("It does not protect the data.".to_owned()),
        };
        Some(sentences([Some(attempt.gain.clone()?), data]))
    }

    /// Returns a warning if a change costs some client its work even without a fault.
    fn lost_work(&self, attempt: &Attempt) -> Option<String> {
        if attempt.goal != Goal::Protect || self.writes(attempt) != Writes::SomeFail {
            return attempt
                .breaks_job
                .then(|| "Fewer jobs then finish, even without a fault.".to_owned());
        }
        let warning = if self.loses_lease_without_fault() {
            "A job that outlasts its lease can still lose its work."
        } else {
            "A client whose write is rejected must redo its work."
        };
        Some(warning.to_owned())
    }

    /// Explains why a change does not improve the answer.
    fn shortcoming(&self, attempt: &Attempt, changed: &Conclusion) -> String {
        match changed.data_rating {
            _ if self.writes(attempt) == Writes::AllFail => "No write succeeds.".to_owned(),
            _ if attempt.trial.starves() => "Some client never gets the lock.".to_owned(),
            _ if changed.needs_no_fault => {
                let adverb = if self.design.needs_no_fault { "still" } else { "then" };
                format!("The design {adverb} fails without any fault.")
            }
            _ if attempt.goal == Goal::Repair && self.loses_lease_without_fault() => {
                "The holder still loses its lease without any fault.".to_owned()
            }
            Rating::Unprotected => format!("{} {}", self.unprotected(), changed.sentence),
            Rating::Unknown => "No simulated run did harm, but a real one may.".to_owned(),
            _ => "Some client's work is lost.".to_owned(),
        }
    }

    /// Describes a safeguard, or returns `None` if the design is protected without it.
    fn safeguard(&self, attempt: &Attempt, changed: &Conclusion) -> Option<Fix> {
        let condition =
            if attempt.proposal.id == READ_FIRST_ID { "If they read first" } else { "Without it" };
        let rating = changed.rating.title();
        let effect = format!("{condition}, the design is {rating}.");
        (!changed.is_sound()).then(|| self.fix(attempt, changed, effect))
    }

    /// Presents a change for the report, without its cost. `changed` is the result of its trial.
    fn fix(&self, attempt: &Attempt, changed: &Conclusion, effect: String) -> Fix {
        let Proposal { id, title, label, note, scenario } = attempt.proposal.clone();
        let code = match attempt.goal {
            Goal::Weaken => Vec::new(),
            _ => change_code(&self.scenario, &scenario),
        };
        // The report already lists the assumptions of a design that is protected.
        let listed = &self.design.assumes;
        let assumes =
            changed.assumes.iter().filter(|new| listed.iter().all(|old| old.id != new.id));

        Fix {
            id: id.to_owned(),
            title,
            label,
            rating: changed.rating,
            adds_protection: changed.protects_data() && !self.design.protects_data(),
            effect,
            cost: None,
            figures: Vec::new(),
            note,
            assumes: assumes.map(|assumed| assumed.sentence.clone()).collect(),
            code,
            scenario,
        }
    }

    /// Measures a fix that is going to be offered, and describes what it makes worse.
    fn add_costs(&self, fix: &mut Fix) {
        // A fix that only changes a resource has the same design, and thus the same figures.
        let old = Design::of(&self.scenario).ok();
        let design = Design::of(&fix.scenario).ok().filter(|new| Some(new) != old.as_ref());
        let availability = design.map(|design| design.measure());

        let slower = availability.as_ref().and_then(|new| new.cost_since(&self.availability));
        let costs = sentences([fix.cost.take(), slower, new_risk(&self.scenario, &fix.scenario)]);
        fix.cost = Some(costs).filter(|costs| !costs.is_empty());

        let figures = availability.into_iter().flat_map(|availability| availability.figures);
        fix.figures = figures.map(|figure| Figure { schedule: None, ..figure }).collect();
    }

    /// Returns the library's rule that limits the TTL, as a sentence.
    fn ttl_cap(&self) -> Option<String> {
        // A rule is a formula, such as `VisibilityTimeout <= 12h`.
        let cap = format!("{} <", self.scenario.service.setting_name("ttl")?);
        let rule = self.preset()?.rules.iter().find(|rule| rule.requires.starts_with(&cap))?;
        Some(format!("The library requires `{}`.", rule.requires))
    }

    /// Explains each problem for which no change has reached its goal.
    fn limits(&self, solved: &[Goal], insufficient: &[Fix]) -> Vec<Limit> {
        // The preset may say why its library cannot help.
        let preset_limit = |role| {
            let entries = self.preset().into_iter().flat_map(|preset| &preset.remedies);
            entries.filter(|entry| has_role(&entry.id, role)).find_map(|entry| entry.limit.clone())
        };
        let mut limits = Vec::new();
        let mut explain = |role, general: &str| {
            let metric = match role {
                Role::Mitigation => Some(AvailabilityMetric::PauseTolerance),
                Role::Progress => Some(AvailabilityMetric::StuckLock),
                _ => None,
            };
            limits.push(Limit {
                text: sentences([Some(general.to_owned()), preset_limit(role)]),
                is_about_data: role == Role::Guard,
                metric,
            });
        };

        if self.loses_lease_without_fault() && !solved.contains(&Goal::Repair) {
            explain(Role::Mitigation, &sentences([Some(NO_REPAIR.to_owned()), self.ttl_cap()]));
        }
        if !self.design.is_sound() {
            let protects = |it: &Attempt| it.trial.conclusion().data_rating == Rating::Protected;
            if !self.attempts.iter().any(protects) {
                explain(Role::Guard, "No change that we tried protects the data.");
            } else if solved.is_empty() && !insufficient.is_empty() {
                explain(
                    Role::Guard,
                    "Every change that protects the data also rejects all writes.",
                );
            }
        }
        // A longer wait can expose a flaw that the waiter's impatience has hidden so far.
        let longer_wait = self.attempts.iter().find(|attempt| attempt.goal == Goal::Wait);
        if let Some(waiter) = self.impatient_waiter.filter(|_| !solved.contains(&Goal::Wait)) {
            // The answers above may be about a more urgent problem, so name this one.
            let patience = short_duration(waiter.patience());
            let general = match longer_wait {
                Some(attempt) => format!(
                    "A waiter gives up after {patience}, but waiting longer is not enough. {}",
                    self.shortcoming(attempt, &attempt.trial.conclusion())
                ),
                None => format!(
                    "A waiter gives up after {patience}, and no change that we tried lets it \
                     outlast the job."
                ),
            };
            explain(Role::Patience, &general);
        }
        let wait_unsticks =
            longer_wait.is_some_and(|attempt| cannot_stick(&attempt.proposal.scenario));
        if self.can_stick() && !solved.contains(&Goal::Unstick) && !wait_unsticks {
            explain(Role::Progress, NO_UNSTICK);
        }
        limits
    }
}

/// Returns the length of the longest pause, delay or outage in a scenario.
fn longest_fault(scenario: &Scenario) -> Duration {
    let pauses = scenario.clients.iter().flat_map(|client| &client.pauses);
    let faults = scenario.faults.iter().filter_map(|fault| match fault {
        Fault::Delay { by, .. } => Some(*by),
        Fault::Crash { restart_after: duration, .. }
        | Fault::Partition { duration, .. }
        | Fault::Service { duration, .. } => *duration,
        _ => None,
    });
    pauses.map(|pause| pause.duration).chain(faults).max().unwrap_or_default()
}

/// Returns whether a scenario's own run does no harm, not even after its end.
fn is_harmless(scenario: &Scenario) -> bool {
    let open_ended = Scenario { until: None, ..scenario.clone() };
    open_ended.run().is_ok_and(|run| {
        let is_complete = run.report.findings.iter().all(|it| it.id != FindingId::RunTruncated);
        is_complete && run.report.verdict != Verdict::Harmful
    })
}

fn releases_foreign_lock(scenario: &Scenario) -> bool {
    scenario.run().is_ok_and(|run| {
        let mut grants = run.report.history.grants.iter();
        grants.any(|grant| grant.foreign_release(&run.trace).is_some())
    })
}

/// Describes a change that gives the holder a finite outage tolerance above zero.
fn endurance_gain(changed: &Scenario) -> Option<String> {
    let figure = measure(changed, AvailabilityMetric::OutageTolerance)?;
    (figure.value.duration()? > Duration::ZERO)
        .then(|| format!("The holder then survives an outage of {}.", figure.text()))
}

/// Measures one figure of a changed design. Returns `None` if the change is invalid.
fn measure(scenario: &Scenario, metric: AvailabilityMetric) -> Option<Figure> {
    Some(Design::of(scenario).ok()?.figure(metric))
}

fn is_guarded(scenario: &Scenario) -> bool {
    scenario.guarantee().is_ok_and(|guarantee| guarantee.is_covered())
}

fn cannot_stick(scenario: &Scenario) -> bool {
    measure(scenario, AvailabilityMetric::StuckLock)
        .is_some_and(|figure| figure.value == FigureValue::No)
}

/// Returns whether the holder keeps its lease as long as there is no fault.
fn keeps_lease(scenario: &Scenario) -> bool {
    measure(scenario, AvailabilityMetric::PauseTolerance).is_some_and(|figure| {
        matches!(figure.value, FigureValue::Unlimited)
            || figure.value.duration() > Some(Duration::ZERO)
    })
}
