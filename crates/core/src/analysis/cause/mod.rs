//! Finds the faults and settings that cause a run's harm or long wait, by rerunning the scenario
//! without them.
//!
//! The *problem* is the finding in the headline, and its *claim* is what the headline reports of it.
//! A *suspect* is a fault or setting that may have caused it.
//!
//! Faults are removed one by one, latest first, and a fault stays removed if the problem persists.
//! The remaining faults are enough to produce the outcome, even if the scenario has several faults
//! that could each produce it. Then each risky setting is replaced with a safer value, one at a
//! time.
//!
//! A headline has room for one cause, so it asks more of a fault: see [`Search::is_to_blame`].

mod effects;
mod faults;
mod program;
mod rerun;
mod settings;
mod wording;

use std::cmp::Reverse;

use crate::analysis::cause::faults::{Incident, IncidentKind};
use crate::analysis::cause::rerun::{RerunError, Reruns};
use crate::check::{FindingId, RawFinding, Severity};
use crate::report::evidence::Proof;
use crate::report::{Blame, Cause, CauseKind, FaultEvent, Headline, Problem, Topic, Warning};
use crate::run::{Contrast, Run};
use crate::scenario::{Errors, Scenario};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant};
use crate::trace::{Role, RunInfo, describe};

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
    /// Fills in the report's faults and causes, and gives the most telling cause as the headline's
    /// reason. Warns about each fault that never happened. `scenario` must be the scenario that
    /// produced this run.
    #[must_use]
    pub fn with_causes(mut self, scenario: &Scenario) -> Self {
        // Removing a fault must not move the default end of the run.
        let scenario = &Scenario { until: Some(self.plan.until()), ..scenario.clone() };
        let (faults, unused): (Vec<_>, Vec<_>) =
            faults::suspects(scenario, &self).into_iter().partition(Suspect::has_started);
        self.warnings.extend(unused.iter().filter_map(Suspect::warning));

        let mut in_order: Vec<_> = faults.iter().collect();
        in_order.sort_compact_by_key(|fault| fault.order());
        self.report.faults = in_order.iter().filter_map(|fault| fault.event(&self)).collect();
        if let Some(problem) = self.report.problem.take() {
            self.add_causes(scenario, &faults, &problem);
        }
        self
    }

    /// Finds the causes of a harm, a long wait, an overlap or a missing write.
    fn add_causes(&mut self, scenario: &Scenario, faults: &[Suspect], problem: &Problem) {
        let mut search = Search::new(self, problem);
        let run_info = &self.plan.run_info;
        let mut causes = match problem.finding {
            Some(_) => search.blame_faults(scenario, faults, run_info),
            None => Vec::from_iter(search.blame_one_fault(scenario, faults)),
        };
        // Almost any setting can shift an overlap that does no harm.
        if let Some(finding) = problem.finding.filter(|it| it.id != FindingId::Overlap) {
            let suspects = settings::suspects(scenario, self, &finding, search.is_fault_free);
            causes.extend(search.try_settings(scenario, suspects));
            causes.extend(search.blame_programs(scenario, self, &causes));
        }

        // "A crashed and never wrote" has named its cause already.
        let main_fault = main_cause(&causes)
            .and_then(|main| faults.iter().find(|fault| fault.cause.path == main.path));
        let is_told = main_fault.and_then(|fault| fault.incident.as_ref()).is_some_and(|it| {
            matches!(it.kind, IncidentKind::Termination | IncidentKind::Drop)
                && it.process.is_some()
                && it.process == problem.stopped
        });
        if !is_told && self.use_main_cause_as_reason(&causes, problem) {
            let lone_cause = main_cause(&causes).filter(|it| joint_clauses(&causes, it).is_none());
            self.report.blame = lone_cause.map(|cause| Blame {
                path: cause.path.clone(),
                is_about_wait: problem.wait_clause.is_some(),
            });
        }
        causes.retain(|cause| !(cause.is_misleading && search.is_other_problem));
        self.report.cause_clause = join_causes(&causes);
        self.report.causes = causes;
        self.report.has_untested_causes = search.has_untested_suspects;
        self.contrasts = search.contrasts;
    }

    /// Makes the main cause the headline's reason, if that cause fits and is more telling than the
    /// current reason. Returns whether it did.
    fn use_main_cause_as_reason(&mut self, causes: &[Cause], problem: &Problem) -> bool {
        let Some(cause) = main_cause(causes) else { return false };
        // One of several clocks or programs would not have been enough, so it must not stand alone.
        let clauses = joint_clauses(causes, cause).unwrap_or_else(|| vec![cause.to_string()]);

        let Some(wait) = &problem.wait_clause else {
            let is_more_telling = problem.reason_topic.is_none_or(|topic| topic < cause.topic);
            return is_more_telling && clauses.iter().any(|clause| self.try_reason(clause));
        };

        // Name the fault behind a wait, so that nobody blames the check that rejected the write.
        if problem.finding.is_some_and(|finding| finding.id == FindingId::WorkStopped) {
            // A fault of the lock service stops the holder, but is not why nobody takes over.
            return cause.topic == Topic::Surprise
                && self.try_reason(&format!("{cause}, and {wait}"));
        }
        cause.is_fault()
            && clauses.iter().any(|it| self.try_reason(&format!("{wait}, because {it}")))
    }

    /// Makes a clause the headline's reason if it fits. Returns whether it did.
    fn try_reason(&mut self, clause: &str) -> bool {
        let reason = describe::sentence(&self.plan.run_info, clause);
        let outcome = self.report.headline.outcome.clone();
        let headline = Headline { outcome, reason: Some(reason) };
        let fits = headline.word_count() <= Headline::MAX_WORDS;
        if fits {
            self.report.headline = headline;
        }
        fits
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
        (self.at, self.cause.topic, self.cause.to_string())
    }

    fn has_started(&self) -> bool {
        self.incident.as_ref().is_none_or(|incident| incident.has_started)
    }

    /// Returns the warning about a pause that never started. Other faults have one from the
    /// compiler, or from [`unmatched_faults`](crate::run::unmatched_faults).
    fn warning(&self) -> Option<Warning> {
        self.incident.as_ref().filter(|incident| incident.kind == IncidentKind::Pause)?;
        let message = "has no effect: the pause does not happen in this run".to_owned();
        Some(Warning { path: self.cause.path.clone(), message })
    }

    /// Returns the fault as an event of the story. A clock that is wrong throughout is none.
    fn event(&self, run: &Run) -> Option<FaultEvent> {
        let incident = self.incident.as_ref()?;
        let records = &run.trace.records;
        let earlier = &records[..records.partition_point(|it| it.at <= self.at)];
        let nearest = earlier.last().or(records.first()).map(|record| record.number);
        Some(FaultEvent {
            path: self.cause.path.clone(),
            at: self.at,
            event: self.cause.to_string(),
            record: incident.records.first().copied().or(nearest)?,
            records: incident.records.clone(),
        })
    }

    /// Returns whether it happens to a client or to the network, rather than to a clock, the lock
    /// service or a resource.
    fn is_ordinary(&self, run_info: &RunInfo) -> bool {
        self.incident.as_ref().is_some_and(|incident| match incident.kind {
            IncidentKind::Pause | IncidentKind::Termination => {
                incident.process.is_some_and(|it| run_info.role(it) == Role::Client)
            }
            IncidentKind::Drop | IncidentKind::Network => true,
            IncidentKind::Other => false,
        })
    }
}

/// Returns the indexes of the faults, latest first.
fn latest_first(faults: &[Suspect]) -> Vec<usize> {
    let mut indexes: Vec<usize> = (0..faults.len()).collect();
    indexes.sort_compact_by_key(|index| Reverse(faults[*index].order()));
    indexes
}

/// Returns a scenario without the `faults` whose index `is_removed` accepts.
fn without(
    scenario: &Scenario,
    faults: &[Suspect],
    is_removed: impl Fn(usize) -> bool,
) -> Scenario {
    let mut trial = scenario.clone();
    // Remove from the back, so that the indexes of the other faults stay valid.
    for (_, fault) in faults.iter().enumerate().rev().filter(|(index, _)| is_removed(*index)) {
        (fault.remove)(&mut trial);
    }
    trial
}

/// Measures the problem in variations of a scenario.
struct Search<'a> {
    /// The problem in the original run, unless it is a missing write.
    finding: Option<RawFinding>,
    claim: &'a str,
    /// The size of the problem: the number of findings, or the longest wait in microseconds.
    size: u64,
    reruns: Reruns,
    /// Whether a suspect went untested because a limit was reached.
    has_untested_suspects: bool,
    /// Whether the problem is known to occur without any of the faults.
    is_fault_free: bool,
    /// Whether the faults that the problem depends on give a different claim by themselves.
    is_other_problem: bool,
    contrasts: Vec<Contrast>,
}

impl<'a> Search<'a> {
    fn new(run: &Run, problem: &'a Problem) -> Self {
        let finding = problem.finding;
        let similar = run.report.findings.iter().filter(|other| {
            finding.is_some_and(|finding| {
                other.id == finding.id
                    && (!is_client_specific(&finding)
                        || finding.clients.iter().eq(other.clients.clone()))
            })
        });
        Self {
            finding,
            size: problem_size(similar.map(|other| other.duration)),
            claim: &problem.claim,
            reruns: Reruns::new(run),
            has_untested_suspects: false,
            is_fault_free: false,
            is_other_problem: false,
            contrasts: Vec::new(),
        }
    }

    /// Returns the size of the problem in `scenario`, or `None` if the scenario is invalid or
    /// cannot be run to its end within the limits.
    fn measure(&mut self, scenario: &Scenario) -> Option<u64> {
        let finding = &self.finding?;
        let findings = self.reruns.findings(scenario).inspect_err(|error| {
            self.has_untested_suspects |= *error == RerunError::TooLarge;
        });

        let similar = findings.ok()?.iter().filter(|other| {
            other.id == finding.id
                && (!is_client_specific(finding) || other.clients == finding.clients)
        });
        Some(problem_size(similar.map(|other| other.duration)))
    }

    /// Returns whether a rerun's `size` means that the problem is gone. A wait counts as gone if it
    /// is at least a quarter shorter, because the headline explains the length of the wait.
    fn is_resolved(&self, size: u64) -> bool {
        size == 0 || (self.is_about_wait() && size <= self.size / 4 * 3)
    }

    fn is_about_wait(&self) -> bool {
        self.finding.as_ref().is_some_and(is_wait)
    }

    /// Returns whether `scenario` gives the problem's claim too, or `None` if that is not known.
    fn repeats_claim(&mut self, scenario: &Scenario) -> Option<bool> {
        let run = self.reruns.run(scenario).inspect_err(|error| {
            self.has_untested_suspects |= *error == RerunError::TooLarge;
        });
        Some(run.ok()?.report.claims.iter().any(|claim| claim == self.claim))
    }

    /// Removes each fault that the problem does not depend on, latest first, and returns the others.
    fn blame_faults(
        &mut self,
        scenario: &Scenario,
        faults: &[Suspect],
        run_info: &RunInfo,
    ) -> Vec<Cause> {
        let calm = without(scenario, faults, |_| true);
        let Some(calm_size) = self.measure(&calm) else { return Vec::new() };
        self.is_fault_free = !self.is_resolved(calm_size);
        if self.is_fault_free {
            return Vec::new();
        }

        let mut is_removed = vec![false; faults.len()];
        let mut reduced = scenario.clone();
        let mut needed = Vec::new();
        for tested in latest_first(faults) {
            let trial = without(scenario, faults, |index| index == tested || is_removed[index]);
            let size = if trial == calm { Some(calm_size) } else { self.measure(&trial) };
            let Some(size) = size else { continue };
            if self.is_resolved(size) || (!self.is_about_wait() && size < self.size) {
                needed.insert(0, (tested, self.proven(&faults[tested].cause, &reduced, trial)));
            } else {
                is_removed[tested] = true;
                reduced = trial;
            }
        }

        // The faults that are left may do as much harm, but to other writes.
        self.is_other_problem = !needed.is_empty()
            && reduced != *scenario
            && self.repeats_claim(&reduced) != Some(true);

        let severity = self.finding.map(|finding| finding.id.severity());
        let incident_count =
            needed.iter().filter(|(index, _)| faults[*index].incident.is_some()).count();
        let mut causes = Vec::new();
        for (index, cause) in needed {
            let fault = &faults[index];
            let must_suffice = severity == Some(Severity::Hindrance) || fault.is_ordinary(run_info);
            let needs_company = incident_count > usize::from(fault.incident.is_some());
            // The usual run has one fault, and no trace of the problem without it. That settles it.
            let is_evident = faults.len() == 1 && calm_size == 0 && !self.is_about_wait();
            let is_to_blame = if is_evident {
                !cause.is_misleading
            } else {
                !(must_suffice && (needs_company || self.is_other_problem))
                    && self.is_to_blame(scenario, faults, index, must_suffice)
            };
            // Nearly every fault shifts a wait, so one that only has a share in it is no cause.
            if is_to_blame || severity == Some(Severity::Harm) {
                causes.push(Cause { is_misleading: !is_to_blame, ..cause });
            }
        }
        causes
    }

    /// Returns the latest fault that is needed and enough for the claim. Without a finding, there is
    /// no size that several faults could share in.
    fn blame_one_fault(&mut self, scenario: &Scenario, faults: &[Suspect]) -> Option<Cause> {
        let mut candidates = latest_first(faults).into_iter();
        let blamed = candidates.find(|index| self.is_to_blame(scenario, faults, *index, true))?;
        let claim = self.claim.to_owned();
        let proof = Some(Proof::Claim { claim, contrast: self.contrasts.len() });
        let without = without(scenario, faults, |index| index == blamed);
        self.contrasts.push(Contrast { with: scenario.clone(), without });
        Some(Cause { proof, ..faults[blamed].cause.clone() })
    }

    /// Returns whether a headline may name the fault at `index`. The claim must change without it.
    /// With `must_suffice`, the claim must also hold with no other fault, apart from wrong clocks.
    /// Otherwise, no part of the problem may be left without it.
    fn is_to_blame(
        &mut self,
        scenario: &Scenario,
        faults: &[Suspect],
        index: usize,
        must_suffice: bool,
    ) -> bool {
        if faults[index].cause.is_misleading {
            return false;
        }
        // Few faults are enough alone, and such a run is short, so this test comes first.
        let is_other = |other: usize| other != index && faults[other].incident.is_some();
        if must_suffice
            && (0..faults.len()).any(is_other)
            && self.repeats_claim(&without(scenario, faults, is_other)) != Some(true)
        {
            return false;
        }
        let rest = without(scenario, faults, |other| other == index);
        let may_remain = must_suffice && !self.is_about_wait();
        let is_decisive = may_remain || self.measure(&rest).is_some_and(|it| self.is_resolved(it));
        is_decisive && self.repeats_claim(&rest) == Some(false)
    }

    /// Adds the two runs that confirm a suspect to its cause.
    fn proven(&mut self, cause: &Cause, with: &Scenario, without: Scenario) -> Cause {
        let proof = self.finding.map(|finding| Proof::Rerun {
            finding: finding.id,
            client: finding.clients.iter().next().filter(|_| is_client_specific(&finding)),
            contrast: self.contrasts.len(),
        });
        self.contrasts.push(Contrast { with: with.clone(), without });
        Cause { proof, ..cause.clone() }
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
    let fitting = || necessary(causes).filter(|cause| !cause.is_misleading);
    let topics = fitting().map(|cause| cause.topic);
    let topic = topics.filter(|topic| !has_pause || *topic != Topic::LeaseSetting).max()?;
    let mut candidates = fitting().filter(|cause| cause.topic == topic);
    // Lease settings are listed by importance. Otherwise, the last cause is closest to the outcome.
    if topic == Topic::LeaseSetting { candidates.next() } else { candidates.last() }
}

/// Returns a long and a short clause for all necessary clocks or programs, if `main` is one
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
    let clocks: Vec<_> = necessary(causes).filter(|it| it.topic == Topic::Clock).cloned().collect();
    (main.topic == Topic::Clock && clocks.len() > 1).then(|| {
        join_causes(&clocks).into_iter().chain(["the clocks disagreed".to_owned()]).collect()
    })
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
