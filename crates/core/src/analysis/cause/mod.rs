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

mod faults;
mod program;
mod settings;

use std::cmp::Reverse;

use crate::check::{FindingId, Monitors, RawFinding};
use crate::report::{Cause, CauseKind, Headline, Topic};
use crate::run::{Run, Simulator, compile};
use crate::scenario::{Errors, Scenario};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant};
use crate::trace::describe;

/// The maximum number of reruns for one run.
const MAX_RERUNS: usize = 48;
/// The number of records and compiled steps after which no further rerun starts. The page finds
/// causes on every frame of a drag, so this budget is a few milliseconds of work.
const MAX_WORK: usize = 60_000;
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
    /// Fills in the report's causes and gives the most telling one as the headline's reason.
    /// `scenario` must be the scenario that produced this run. A run without harm, a long wait or
    /// an overlap due to wrong clocks is returned unchanged.
    #[must_use]
    pub fn with_causes(mut self, scenario: &Scenario) -> Self {
        let Some(problem) = self.report.problem.take() else { return self };
        // Removing a fault must not move the default end of the run.
        let scenario = &Scenario { until: Some(self.plan.until()), ..scenario.clone() };
        let mut reruns = Reruns::new(&self, problem.finding);

        let faults = faults::suspects(scenario, &self);
        // Ignore faults that apply from time zero, such as clock drift: readers do not see them as
        // events.
        let has_timed_faults = faults.iter().any(|fault| fault.at > Instant::ZERO);
        let is_overlap = problem.finding.id == FindingId::Overlap;

        // Whether the problem is known to occur without any of the faults.
        let mut is_fault_free = false;
        let causes = if is_overlap {
            reruns.blame_clocks(scenario, faults)
        } else {
            let Reduction { scenario: reduced, mut causes } =
                reruns.reduce_faults(scenario, faults);
            is_fault_free = causes.is_empty() && !reruns.has_untested_suspects;
            let suspects = settings::suspects(&reduced, &self, &problem.finding, is_fault_free);
            causes.extend(reruns.try_settings(&reduced, suspects));
            causes.extend(program::flaw(&self.plan, &self.report, &problem.finding, &causes));
            causes
        };

        let is_in_headline = self.use_main_cause_as_reason(&causes, problem.reason_topic);
        let headline_says_all = is_in_headline && necessary(&causes).count() == 1;

        let report = &mut self.report;
        report.cause_clause = join_causes(&causes);
        if let Some(clause) = &report.cause_clause
            && !headline_says_all
        {
            let subject = if is_overlap { "The overlap" } else { "This" };
            report.notes.push(format!("{subject} happened because {clause}."));
        }
        if let Some(cause) = causes.iter().find(|cause| cause.kind == CauseKind::Aggravating) {
            report.notes.push(format!("It was worse because {cause}."));
        } else if is_fault_free && has_timed_faults {
            report.notes.push("This happens even without faults.".to_owned());
        }

        report.causes = causes;
        report.has_untested_causes = reruns.has_untested_suspects;
        self
    }

    /// Makes the main cause the headline's reason, if that cause fits and is more telling than the
    /// current reason, whose rank is `reason_topic`. Returns whether it did.
    fn use_main_cause_as_reason(&mut self, causes: &[Cause], reason_topic: Option<Topic>) -> bool {
        let Some(cause) = main_cause(causes) else { return false };
        if reason_topic.is_some_and(|topic| topic >= cause.topic) {
            return false;
        }

        let reason = describe::sentence(&self.plan.run_info, &cause.to_string());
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
}

impl Suspect {
    fn new(cause: Cause, at: Instant, remove: impl Fn(&mut Scenario) + 'static) -> Self {
        Self { cause, at, remove: Box::new(remove) }
    }
}

/// A scenario without its irrelevant faults.
struct Reduction {
    scenario: Scenario,
    /// The faults that the problem depends on, in time order.
    causes: Vec<Cause>,
}

/// Reruns variations of a scenario within a budget, and measures the problem in each.
struct Reruns {
    /// The problem in the original run.
    finding: RawFinding,
    /// The size of the problem with the faults that remain: the number of findings, or the longest
    /// wait in microseconds.
    size: u64,
    simulator: Simulator,
    monitors: Monitors,
    /// The number of reruns so far.
    count: usize,
    /// The work so far, in the units of [`MAX_WORK`].
    work: usize,
    /// Whether a suspect went untested because a limit was reached.
    has_untested_suspects: bool,
}

impl Reruns {
    fn new(run: &Run, finding: RawFinding) -> Self {
        let similar = run.report.findings.iter().filter(|other| {
            other.id == finding.id
                && (!is_client_specific(&finding)
                    || finding.clients.iter().eq(other.clients.clone()))
        });
        Self {
            finding,
            size: problem_size(similar.map(|other| other.duration)),
            simulator: Simulator::default(),
            monitors: Monitors::default(),
            count: 0,
            work: run.trace.records.len(),
            has_untested_suspects: false,
        }
    }

    /// Returns the size of the problem in `scenario`, or `None` if the scenario is invalid or
    /// cannot be run to its end within the limits.
    fn measure(&mut self, scenario: &Scenario) -> Option<u64> {
        if self.count == MAX_RERUNS || self.work > MAX_WORK {
            self.has_untested_suspects = true;
            return None;
        }

        self.count += 1;
        let plan = compile(scenario).ok()?.plan;
        self.monitors.reset(&plan.run_info, &plan.config());
        self.work += self.simulator.run(&plan, &mut self.monitors) as usize;
        self.work += plan.clients.iter().map(|client| client.program.len()).sum::<usize>();
        self.monitors.finish();

        if self.monitors.findings().iter().any(|other| other.id == FindingId::RunTruncated) {
            self.has_untested_suspects = true;
            return None;
        }
        let finding = &self.finding;
        let similar = self.monitors.findings().iter().filter(|other| {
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

    /// Removes each fault that the problem does not depend on, latest first.
    fn reduce_faults(&mut self, scenario: &Scenario, faults: Vec<Suspect>) -> Reduction {
        let mut latest_first: Vec<usize> = (0..faults.len()).collect();
        latest_first.sort_compact_by_key(|index| Reverse((faults[*index].at, *index)));

        let mut is_removed = vec![false; faults.len()];
        let mut reduction = Reduction { scenario: scenario.clone(), causes: Vec::new() };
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
                reduction.causes.insert(0, faults[tested].cause.clone());
            } else {
                is_removed[tested] = true;
                reduction.scenario = trial;
                self.size = size;
            }
        }
        reduction
    }

    /// Returns the clock errors among `faults` that the problem depends on. There are none unless
    /// correct clocks would at least halve the problem.
    fn blame_clocks(&mut self, scenario: &Scenario, mut faults: Vec<Suspect>) -> Vec<Cause> {
        faults.retain(|fault| fault.cause.topic == Topic::Clock);
        if faults.is_empty() {
            return Vec::new();
        }
        let mut trial = scenario.clone();
        for fault in faults.iter().rev() {
            (fault.remove)(&mut trial);
        }
        match self.measure(&trial) {
            Some(size) if size <= self.size / 2 => self.reduce_faults(scenario, faults).causes,
            _ => Vec::new(),
        }
    }

    /// Returns the settings without which the problem disappears or happens at most half as often.
    fn try_settings(&mut self, scenario: &Scenario, settings: Vec<Suspect>) -> Vec<Cause> {
        let confirm = |Suspect { cause, remove, .. }| {
            let mut trial = scenario.clone();
            remove(&mut trial);
            match self.measure(&trial)? {
                size if self.is_resolved(size) => Some(cause),
                size if size <= self.size / 2 => {
                    Some(Cause { kind: CauseKind::Aggravating, ..cause })
                }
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
    let has_pause = causes.iter().any(|cause| cause.topic == Topic::Pause);
    let topics = necessary(causes).map(|cause| cause.topic);
    let topic = topics.filter(|topic| !has_pause || *topic != Topic::LeaseSetting).max()?;
    let mut candidates = necessary(causes).filter(|cause| cause.topic == topic);
    // Lease settings are listed by importance. Otherwise, the last cause is closest to the outcome.
    if topic == Topic::LeaseSetting { candidates.next() } else { candidates.last() }
}

/// Joins the causes into one clause that is short enough for a sentence.
fn join_causes(causes: &[Cause]) -> Option<String> {
    /// The causes that share a subject, so that the subject is named once.
    struct Group<'a> {
        subject: &'a str,
        predicates: Vec<&'a str>,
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
        if position.is_some_and(|index| groups[index].predicates.contains(&predicate)) {
            continue;
        }

        length += subject.len() + predicate.len();
        if length > MAX_CLAUSE_LENGTH && !groups.is_empty() {
            suffix = " (among other causes)";
        } else if let Some(index) = position {
            groups[index].predicates.push(predicate);
        } else {
            groups.push(Group { subject, predicates: vec![predicate] });
        }
    }

    let clause = |group: &Group| format!("{} {}", group.subject, describe::list(&group.predicates));
    let clauses: Vec<String> = groups.iter().map(clause).collect();
    let (last, others) = clauses.split_last()?;
    Some(match others {
        [] => format!("{last}{suffix}"),
        _ => format!("{}, and {last}{suffix}", others.join(", ")),
    })
}
