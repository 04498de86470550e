//! Finds the faults and settings that cause a run's harm or long wait, by rerunning the scenario
//! without them.
//!
//! Faults are removed one by one, latest first, and a fault stays removed if the outcome persists.
//! The remaining faults are enough to produce the outcome, even if the scenario has several faults
//! that could each produce it. Then each risky setting is replaced with a safer value, one at a
//! time.
//!
//! The *problem* is the finding in the headline, and a *suspect* is a fault or setting that may
//! have caused it. An overlap that did no harm is explained only if wrong clocks caused it.
//!
//! Whether or not the run has a problem, `effects` then accounts for each fault by itself.

mod circumstance;
mod effects;
mod faults;
mod program;
mod rerun;
mod settings;
mod wording;

use std::cmp::Reverse;

use crate::analysis::cause::circumstance::Incident;
use crate::analysis::cause::rerun::{RerunError, Reruns};
use crate::check::{FindingId, RawFinding};
use crate::report::evidence::Proof;
use crate::report::{Cause, CauseKind, Lead, Problem, Topic};
use crate::run::{Contrast, Run};
use crate::scenario::{Errors, Scenario};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant};
use crate::trace::describe;

/// The length in bytes beyond which a clause names no further causes.
const MAX_CLAUSE_LENGTH: usize = 125;

impl Scenario {
    /// Like [`Scenario::run`], but also finds the causes of any harm or long wait.
    ///
    /// # Errors
    ///
    /// Fails if [`Scenario::run`] does.
    #[doc(hidden)]
    pub fn explain(&self) -> Result<Run, Errors> {
        Ok(self.run()?.with_causes(self))
    }
}

impl Run {
    /// Fills in the report's causes and the effect of each fault, and gives the most telling of them
    /// as the headline's reason. `scenario` must be the scenario that produced this run.
    #[must_use]
    pub fn with_causes(mut self, scenario: &Scenario) -> Self {
        // Removing a fault must not move the default end of the run.
        let scenario = &Scenario { until: Some(self.plan.until()), ..scenario.clone() };
        let faults = faults::suspects(scenario, &self);
        let reruns = &mut Reruns::default();
        let problem = self.report.problem.take();
        let names_fault = problem.is_some_and(|it| self.add_causes(scenario, &faults, &it, reruns));
        self.add_fault_impacts(scenario, &faults, reruns, names_fault);
        self
    }

    /// Finds the causes of a harm, a long wait, or an overlap due to wrong clocks. Returns whether
    /// the headline then names a fault.
    fn add_causes(
        &mut self,
        scenario: &Scenario,
        faults: &[Suspect],
        problem: &Problem,
        reruns: &mut Reruns,
    ) -> bool {
        let mut search = Search::new(self, problem.finding, reruns);
        let told_fault = faults.iter().find(|fault| {
            fault
                .incident
                .as_ref()
                .zip(problem.stopped)
                .is_some_and(|(it, client)| it.is_self_evident_for(client))
        });
        let faults: Vec<_> = faults.iter().filter(|fault| fault.has_started()).collect();
        // Ignore faults that apply from time zero, such as clock drift: readers do not see them as
        // events.
        let has_timed_faults = faults.iter().any(|fault| fault.at > Instant::ZERO);
        let is_overlap = problem.finding.id == FindingId::Overlap;

        // Whether the problem is known to occur without any of the faults.
        let mut is_fault_free = false;
        let causes = if is_overlap {
            search.blame_clocks(scenario, faults)
        } else {
            let mut causes = search.reduce_faults(scenario, &faults);
            is_fault_free = causes.is_empty() && !search.has_untested_suspects;
            let suspects = settings::suspects(scenario, self, &problem.finding, is_fault_free);
            causes.extend(search.try_settings(scenario, suspects));
            causes.extend(search.blame_programs(scenario, self, &causes));
            causes
        };

        // "A crashed and never wrote" has named its cause already.
        let is_told = told_fault
            .zip(main_cause(&causes))
            .is_some_and(|(told, main)| told.cause.path == main.path);
        let is_in_headline = is_told || self.use_main_cause_as_reason(&causes, problem);
        let headline_says_all = is_in_headline && necessary(&causes).count() == 1;

        let report = &mut self.report;
        report.cause_clause = join_causes(&causes);
        if let Some(clause) = &report.cause_clause
            && !headline_says_all
        {
            let subject = match report.lead {
                _ if is_overlap => "The overlap",
                Lead::WriteAndWait => "The wait",
                _ => "This",
            };
            report.notes.push(format!("{subject} happened because {clause}."));
        }
        if let Some(cause) = causes.iter().find(|cause| cause.kind == CauseKind::Aggravating) {
            report.notes.push(format!("It was worse because {cause}."));
        } else if is_fault_free && has_timed_faults {
            report.notes.push("The problem occurs even without faults.".to_owned());
        }

        let names_fault = is_in_headline && main_cause(&causes).is_some_and(Cause::is_fault);
        report.causes = causes;
        report.has_untested_causes = search.has_untested_suspects;
        self.contrasts = search.contrasts;
        names_fault
    }

    /// Makes the main cause the headline's reason, if that cause fits and is more telling than the
    /// current reason. Returns whether it did.
    fn use_main_cause_as_reason(&mut self, causes: &[Cause], problem: &Problem) -> bool {
        let Some(cause) = main_cause(causes) else { return false };
        // One of several pauses would not have been enough, so it must not stand alone.
        let clauses = joint_clauses(causes, cause).unwrap_or_else(|| vec![cause.to_string()]);

        let Some(wait) = &problem.wait_clause else {
            let is_more_telling = problem.reason_topic.is_none_or(|topic| topic < cause.topic);
            return is_more_telling && clauses.iter().any(|clause| self.try_reason(clause));
        };

        // Name the fault behind a wait, so that nobody blames the check that rejected the write.
        if problem.finding.id == FindingId::WorkStopped {
            // A fault of the lock service stops the holder, but is not why nobody takes over.
            return cause.topic == Topic::Surprise
                && self.try_reason(&format!("{cause}, and {wait}"));
        }
        cause.is_fault()
            && clauses.iter().any(|it| self.try_reason(&format!("{wait}, because {it}")))
    }
}

/// A possible cause, with the edit that takes it out of the scenario.
struct Suspect {
    cause: Cause,
    /// The start of a fault. Settings apply from time zero.
    at: Instant,
    remove: Box<dyn Fn(&mut Scenario)>,
    /// `None` for a setting, and for a clock that is wrong throughout the run.
    incident: Option<Incident>,
}

impl Suspect {
    fn new(cause: Cause, at: Instant, remove: impl Fn(&mut Scenario) + 'static) -> Self {
        Self { cause, at, remove: Box::new(remove), incident: None }
    }

    fn with_incident(self, incident: Incident) -> Self {
        Self { incident: Some(incident), ..self }
    }

    /// Returns a key for sorting by time, in which the order of the file does not matter.
    fn order(&self) -> impl Ord + use<> {
        (self.at, self.cause.topic, self.incident.as_ref().map(|it| (it.process, it.range.to)))
    }

    fn has_started(&self) -> bool {
        self.incident.as_ref().is_none_or(Incident::has_started)
    }
}

/// Measures the problem in variations of a scenario.
struct Search<'a> {
    /// The problem in the original run.
    finding: RawFinding,
    /// The size of the problem with the faults that remain: the number of findings, or the longest
    /// wait in microseconds.
    size: u64,
    reruns: &'a mut Reruns,
    /// Whether a suspect went untested because a limit was reached.
    has_untested_suspects: bool,
    contrasts: Vec<Contrast>,
}

impl<'a> Search<'a> {
    fn new(run: &Run, finding: RawFinding, reruns: &'a mut Reruns) -> Self {
        reruns.renew_budget(run);
        let similar = run.report.findings.iter().filter(|other| {
            other.id == finding.id
                && (!is_client_specific(&finding)
                    || finding.clients.iter().eq(other.clients.clone()))
        });
        Self {
            finding,
            size: problem_size(similar.map(|other| other.duration)),
            reruns,
            has_untested_suspects: false,
            contrasts: Vec::new(),
        }
    }

    /// Returns the size of the problem in `scenario`, or `None` if the scenario is invalid or
    /// cannot be run to its end within the limits.
    fn measure(&mut self, scenario: &Scenario) -> Option<u64> {
        let rerun = self.reruns.run(scenario).inspect_err(|error| {
            self.has_untested_suspects |= *error == RerunError::TooLarge;
        });
        let rerun = rerun.ok()?;
        let finding = &self.finding;
        let similar = rerun.findings.iter().filter(|other| {
            other.id == finding.id
                && (!is_client_specific(finding) || other.clients == finding.clients)
        });
        Some(problem_size(similar.map(|other| other.duration)))
    }

    /// Returns whether a rerun's `size` means that the problem is gone. A wait counts as gone if it
    /// is at least a quarter shorter, because the headline explains the length of the wait.
    fn is_resolved(&self, size: u64) -> bool {
        size == 0 || (is_wait(&self.finding) && size <= self.size / 4 * 3)
    }

    /// Removes each fault that the problem does not depend on, latest first, and returns the others.
    fn reduce_faults(&mut self, scenario: &Scenario, faults: &[&Suspect]) -> Vec<Cause> {
        let mut latest_first: Vec<usize> = (0..faults.len()).collect();
        latest_first.sort_compact_by_key(|index| Reverse(faults[*index].order()));

        let mut is_removed = vec![false; faults.len()];
        let original_size = self.size;
        let mut reduced = scenario.clone();
        let mut causes = Vec::new();
        for tested in latest_first {
            let mut trial = scenario.clone();
            // Remove from the back, so that the indexes of the other faults stay valid.
            for (index, fault) in faults.iter().enumerate().rev() {
                if index == tested || is_removed[index] {
                    (fault.remove)(&mut trial);
                }
            }

            let Some(size) = self.measure(&trial) else { continue };
            if self.is_resolved(size) {
                causes.insert(0, self.proven(&faults[tested].cause, &reduced, trial));
            } else {
                is_removed[tested] = true;
                reduced = trial;
                self.size = size;
            }
        }
        self.size = original_size;
        causes
    }

    /// Adds the two runs that confirm a suspect to its cause.
    fn proven(&mut self, cause: &Cause, with: &Scenario, without: Scenario) -> Cause {
        let client =
            self.finding.clients.iter().next().filter(|_| is_client_specific(&self.finding));
        let proof =
            Proof::Rerun { finding: self.finding.id, client, contrast: self.contrasts.len() };
        self.contrasts.push(Contrast { with: with.clone(), without });
        Cause { proof: Some(proof), ..cause.clone() }
    }

    /// Returns the clock errors among `faults` that the problem depends on. There are none unless
    /// correct clocks would at least halve the problem.
    fn blame_clocks(&mut self, scenario: &Scenario, mut faults: Vec<&Suspect>) -> Vec<Cause> {
        faults.retain(|fault| fault.cause.topic == Topic::Clock);
        if faults.is_empty() {
            return Vec::new();
        }
        let mut trial = scenario.clone();
        for fault in faults.iter().rev() {
            (fault.remove)(&mut trial);
        }
        match self.measure(&trial) {
            Some(size) if size <= self.size / 2 => self.reduce_faults(scenario, &faults),
            _ => Vec::new(),
        }
    }

    /// Returns the settings without which the problem disappears or happens at most half as often.
    fn try_settings(&mut self, scenario: &Scenario, settings: Vec<Suspect>) -> Vec<Cause> {
        let confirm = |Suspect { cause, remove, .. }| {
            let mut trial = scenario.clone();
            remove(&mut trial);
            match self.measure(&trial)? {
                size if self.is_resolved(size) => Some(self.proven(&cause, scenario, trial)),
                size if size <= self.size / 2 => Some(Cause {
                    kind: CauseKind::Aggravating,
                    ..self.proven(&cause, scenario, trial)
                }),
                _ => None,
            }
        };
        settings.into_iter().filter_map(confirm).collect()
    }
}

/// Returns whether a finding lasts for some time. Harm happens at one instant instead.
fn is_wait(finding: &RawFinding) -> bool {
    finding.duration.is_some()
}

/// Returns whether the same kind of finding about another client is a different problem. A lost
/// update or a duplicate is the same problem whichever client comes second.
fn is_client_specific(finding: &RawFinding) -> bool {
    finding.id == FindingId::StaleWriteAccepted
}

/// Returns the longest of the findings' durations in microseconds, or the number of findings if
/// they are instantaneous.
fn problem_size(durations: impl Iterator<Item = Option<Duration>>) -> u64 {
    let mut size = 0;
    for duration in durations {
        match duration {
            Some(wait) => size = wait.micros().max(size),
            None => size += 1,
        }
    }
    size
}

/// Returns the causes without which the problem disappears.
fn necessary(causes: &[Cause]) -> impl Iterator<Item = &Cause> {
    causes.iter().filter(|cause| cause.kind != CauseKind::Aggravating)
}

/// Returns the cause that best explains the problem on its own.
fn main_cause(causes: &[Cause]) -> Option<&Cause> {
    // No lease setting protects a paused client, so blaming one would suggest a false fix.
    let has_pause =
        causes.iter().any(|cause| matches!(cause.topic, Topic::Pause | Topic::LabeledPause));
    let topics = necessary(causes).map(|cause| cause.topic);
    let topic = topics.filter(|topic| !has_pause || *topic != Topic::LeaseSetting).max()?;
    let mut candidates = necessary(causes).filter(|cause| cause.topic == topic);
    // Lease settings are listed by importance. Otherwise, the last cause is closest to the outcome.
    if topic == Topic::LeaseSetting { candidates.next() } else { candidates.last() }
}

/// Returns a long and a short clause for all necessary pauses, clocks or programs, if `main` is one
/// of several.
fn joint_clauses(causes: &[Cause], main: &Cause) -> Option<Vec<String>> {
    if main.kind == CauseKind::Program {
        let flaws: Vec<_> = causes.iter().filter(|it| it.kind == main.kind).cloned().collect();
        if flaws.iter().any(|flaw| flaw.predicate != main.predicate) {
            return Some(Vec::from_iter(join_causes(&flaws)));
        }
        let names: Vec<_> = flaws.iter().map(|flaw| flaw.subject.as_str()).collect();
        return (names.len() > 1)
            .then(|| vec![format!("{} each {}", describe::clients(&names), main.predicate)]);
    }
    if main.topic == Topic::Clock {
        let clocks: Vec<_> =
            necessary(causes).filter(|it| it.topic == Topic::Clock).cloned().collect();
        let summary = (clocks.len() > 1).then(|| "the clocks disagreed".to_owned())?;
        return Some(join_causes(&clocks).into_iter().chain([summary]).collect());
    }
    let pauses: Vec<_> = necessary(causes).filter(|it| it.topic == Topic::Pause).cloned().collect();
    if main.topic != Topic::Pause || pauses.len() < 2 {
        return None;
    }
    let mut subjects: Vec<_> = pauses.iter().map(|pause| pause.subject.as_str()).collect();
    subjects.sort_compact_by_key(|subject| *subject);
    subjects.dedup();
    let short = match subjects[..] {
        [only] if pauses.len() == 2 => format!("{only} was paused twice"),
        [only] => format!("{only} was paused {} times", describe::count(pauses.len())),
        _ => format!("{} were paused", describe::clients(&subjects)),
    };
    Some(join_causes(&pauses).into_iter().chain([short]).collect())
}

/// Joins the causes into one clause that is short enough for a sentence.
fn join_causes(causes: &[Cause]) -> Option<String> {
    /// The causes that share a subject, so that the subject is named once.
    struct Group<'a> {
        subject: &'a str,
        predicates: Vec<String>,
        ends_with_pause: bool,
    }

    // Several partitions are summed up as one, because listing them would fill the clause.
    let partitions = causes.iter().filter(|cause| cause.topic == Topic::Partition).count();
    let mut groups: Vec<Group> = Vec::new();
    let mut length = 0;
    let mut suffix = "";
    for cause in necessary(causes) {
        let (subject, predicate) = match cause.topic {
            Topic::Partition if partitions > 1 => ("the network", "was partitioned"),
            _ => (cause.subject.as_str(), cause.predicate.as_str()),
        };
        let position = groups.iter().position(|group| group.subject == subject);
        if position.is_some_and(|index| groups[index].predicates.iter().any(|it| it == predicate)) {
            continue;
        }

        length += subject.len() + predicate.len();
        if length > MAX_CLAUSE_LENGTH && !groups.is_empty() {
            suffix = " (among other causes)";
        } else if let Some(index) = position {
            // "A was paused for 3 s and for 6 s" names the verb once.
            let group = &mut groups[index];
            let length =
                cause.pause_length.filter(|_| group.ends_with_pause).map(describe::short_duration);
            group.predicates.push(length.map_or(predicate.to_owned(), |it| format!("for {it}")));
            group.ends_with_pause = cause.pause_length.is_some();
        } else {
            groups.push(Group {
                subject,
                predicates: vec![predicate.to_owned()],
                ends_with_pause: cause.pause_length.is_some(),
            });
        }
    }

    let clause = |group: &Group| {
        let clause = format!("{} {}", group.subject, describe::list(&group.predicates));
        clause.trim_start().to_owned()
    };
    let clauses: Vec<String> = groups.iter().map(clause).collect();
    let (last, others) = clauses.split_last()?;
    Some(match others {
        [] => format!("{last}{suffix}"),
        _ => format!("{}, and {last}{suffix}", others.join(", ")),
    })
}
