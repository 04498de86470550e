//! Finds the faults and settings that cause a run's problem, by rerunning the scenario without them.
//! The faults behind a wait are read from the record instead.
//!
//! The *problem* is what the headline complains of. A *suspect* is a fault or setting that may have
//! caused it. `CauseSearch::is_to_blame` has the rule for a fault. Each risky setting is replaced with a
//! safer value, one at a time.

mod effects;
mod faults;
mod program;
mod rerun;
mod settings;

pub use effects::fault_impact;

use crate::cause::faults::{Occurrence, OccurrenceKind};
use crate::cause::rerun::Reruns;
use leaseline_engine::check::RawFinding;
use leaseline_engine::report::evidence::Proof;
use leaseline_engine::report::{Cause, CauseKind, main_causes};
use leaseline_engine::run::Run;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::protocol::GrantEnd;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::history::Operation;
use leaseline_engine::trace::{Role, RunInfo};
use leaseline_engine::verdict::{FindingId, Severity, Verdict};

/// A setting that a headline blames.
#[derive(Clone, Debug)]
pub struct BlamedSetting {
    /// Its key in the scenario, such as `grace_period`.
    pub key: &'static str,
    /// The scenario with a safer value, in which the problem is gone.
    pub repaired: Scenario,
}

/// Returns the key of the setting that the headline blames, or `clock` for a wrong clock.
pub fn blamed_key(run: &Run) -> Option<&'static str> {
    main_causes(&run.report.causes).pop()?.key
}

/// Returns the run's main cause, if [`with_causes`] has found that to be a setting.
pub fn blamed_setting(run: &Run) -> Option<BlamedSetting> {
    let cause = main_causes(&run.report.causes).pop()?;
    let Some(Proof::Setting { repair, .. }) = cause.proof else { return None };
    Some(BlamedSetting { key: cause.key?, repaired: run.repairs[repair].clone() })
}

/// Fills in the report's causes, and gives the most telling cause as the headline's
/// reason. `scenario` must be the scenario that produced `run`.
#[must_use]
pub fn with_causes(mut run: Run, scenario: &Scenario) -> Run {
    // Removing a fault must not move the default end of the run.
    let scenario = &Scenario { until: Some(run.plan.until()), ..scenario.clone() };
    let faults = faults::suspects(scenario, &run);
    let problem = run.report.problem();
    let misses_writes = !run.report.missed_writes().is_empty();
    if problem.is_none() && !misses_writes {
        return run;
    }
    let faults = faults::join_pauses(faults);
    let mut search = CauseSearch::new(&run, problem);
    let explained = run.report.recorded_causes();
    let mut causes = Vec::new();
    if explained.is_none() || misses_writes {
        causes = search.blame_faults(scenario, &faults);
    }
    for cause in recorded_faults(&faults, explained.unwrap_or_default()) {
        if causes.iter().all(|known| known.path != cause.path) {
            causes.push(cause);
        }
    }

    // Almost any setting can shift an overlap that does no harm.
    if let Some(finding) = search.finding.filter(|it| it.id != FindingId::Overlap) {
        let is_fault_free = explained.is_none() && search.is_fault_free(scenario, &faults, &causes);
        let suspects = settings::suspects(scenario, &run, &finding, is_fault_free);
        causes.extend(search.try_settings(scenario, suspects));
        let is_unexplained = is_fault_free && !causes.iter().any(Cause::is_necessary);
        causes.extend(search.blame_programs(scenario, is_unexplained));
    }

    let CauseSearch { reruns, repairs, .. } = search;
    run.report.set_causes(&run.plan.run_info, causes);
    run.report.has_untested_causes = reruns.has_reached_limit;
    run.repairs = repairs;
    run
}

/// A possible cause, with the edit that takes it out of the scenario.
struct Suspect {
    cause: Cause,
    /// The start of a fault. Settings apply from time zero.
    at: Instant,
    remove: Box<dyn Fn(&mut Scenario)>,
    /// `None` for a setting, and for a clock that is wrong throughout the run.
    occurrence: Option<Occurrence>,
    /// The index of the suspect that stands for this pause, because they touch or overlap.
    continues: Option<usize>,
}

impl Suspect {
    fn new(cause: Cause, at: Instant, remove: impl Fn(&mut Scenario) + 'static) -> Self {
        Self { cause, at, remove: Box::new(remove), occurrence: None, continues: None }
    }

    fn with_occurrence(self, occurrence: Occurrence) -> Self {
        Self { occurrence: Some(occurrence), ..self }
    }

    fn records(&self) -> &[RecordId] {
        self.occurrence.as_ref().map_or(&[], |occurrence| &occurrence.records)
    }

    fn has_started(&self) -> bool {
        self.occurrence.as_ref().is_none_or(|occurrence| occurrence.has_started)
    }

    /// Returns whether it is a pause, a crash or a shutdown of one of `clients`.
    fn interrupts_one_of(&self, clients: &[ProcessId]) -> bool {
        self.occurrence.as_ref().is_some_and(|occurrence| {
            matches!(occurrence.kind, OccurrenceKind::Pause | OccurrenceKind::Termination)
                && occurrence.process.is_some_and(|process| clients.contains(&process))
        })
    }

    /// Returns whether it happens to a client or to the network, rather than to a clock, the lock
    /// service or a resource.
    fn is_ordinary(&self, run_info: &RunInfo) -> bool {
        self.occurrence.as_ref().is_some_and(|occurrence| match occurrence.kind {
            OccurrenceKind::Pause | OccurrenceKind::Termination => {
                occurrence.process.is_some_and(|it| run_info.role(it) == Role::Client)
            }
            OccurrenceKind::Network => true,
            OccurrenceKind::Other => false,
        })
    }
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
struct CauseSearch<'a> {
    run: &'a Run,
    /// The problem in the original run, apart from work that is not done.
    finding: Option<RawFinding>,
    /// The size of the problem: the number of findings, or the longest wait in microseconds.
    size: u64,
    reruns: Reruns,
    repairs: Vec<Scenario>,
}

impl<'a> CauseSearch<'a> {
    fn new(run: &'a Run, finding: Option<RawFinding>) -> Self {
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
            run,
            reruns: Reruns::new(run),
            repairs: Vec::new(),
        }
    }

    /// Returns the size of the problem in `scenario`, or `None` if the scenario is invalid or
    /// cannot be run to its end within the limits.
    fn measure(&mut self, scenario: &Scenario) -> Option<u64> {
        let finding = &self.finding?;
        let similar = self.reruns.findings(scenario)?.iter().filter(|other| {
            other.id == finding.id
                && (!is_client_specific(finding) || other.clients == finding.clients)
        });
        Some(problem_size(similar.map(|other| other.duration)))
    }

    /// Returns whether a rerun's `size` means that a setting fixes the problem. A wait has to be at
    /// least a quarter shorter.
    fn is_resolved(&self, size: u64) -> bool {
        size == 0 || (self.finding.as_ref().is_some_and(is_wait) && size <= self.size / 4 * 3)
    }

    /// Returns whether the problem is gone in `scenario`, or `None` if that is not known.
    fn is_gone(&mut self, scenario: &Scenario) -> Option<bool> {
        Some(self.measure(scenario)? == 0)
    }

    /// Returns whether `scenario` has the same outcome, or `None` if that is not known.
    fn recurs(&mut self, scenario: &Scenario) -> Option<bool> {
        let original = &self.run.report;
        let rerun = self.reruns.run(scenario)?.report;
        Some(original.has_same_outcome(&rerun))
    }

    fn does_harm(&mut self, scenario: &Scenario) -> Option<bool> {
        Some(self.reruns.findings(scenario)?.iter().any(|it| it.id.severity() == Severity::Harm))
    }

    /// Returns whether the fault at `index` is a cause, or `None` if that is not known.
    ///
    /// Any fault must be necessary. A fault of a client or the network must also be enough on its
    /// own, because nearly every one shifts the rest of a run. Harm counts whoever the victim is.
    /// In an unfinished run, a fault must be necessary and enough for some piece to be not done.
    fn is_to_blame(
        &mut self,
        scenario: &Scenario,
        faults: &[Suspect],
        index: usize,
    ) -> Option<bool> {
        let is_own = |other: usize| other == index || faults[other].continues == Some(index);
        let rest = without(scenario, faults, is_own);
        // A clock that is wrong throughout the run belongs to its setting.
        let is_other = |other: usize| !is_own(other) && faults[other].occurrence.is_some();
        let is_alone = !(0..faults.len()).any(is_other);
        let alone = || without(scenario, faults, is_other);
        let report = &self.run.report;
        let mut missed = report.missed_writes();
        Some(if !missed.is_empty() {
            let rerun = self.reruns.run(&rest)?.report;
            missed.retain(|write| !report.is_missed_in(&rerun, *write));
            if !is_alone && !missed.is_empty() {
                let rerun = self.reruns.run(&alone())?.report;
                missed.retain(|write| report.is_missed_in(&rerun, *write));
            }
            !missed.is_empty()
        } else if !faults[index].is_ordinary(&self.run.plan.run_info) {
            self.is_gone(&rest)?
        } else if report.verdict == Verdict::Harmful {
            !self.does_harm(&rest)? && (is_alone || self.does_harm(&alone())?)
        } else {
            self.is_gone(&rest)? && (is_alone || self.recurs(&alone())?)
        })
    }

    /// Returns the clients that made none of the late writes behind the harm, if those writes' leases
    /// simply ran out. What happens to such a client can only shift the run.
    fn bystanders(&self) -> Vec<ProcessId> {
        let Run { plan, report, .. } = self.run;
        let is_about_order =
            |id| matches!(id, FindingId::LostUpdate | FindingId::StaleWriteAccepted);
        if !self.finding.is_some_and(|finding| is_about_order(finding.id)) {
            return Vec::new();
        }
        let is_culprit = |write: &&Operation| {
            let harm = report.harm(write.record).filter(|harm| is_about_order(harm.finding));
            write.late && (harm.is_some() || report.is_intrusion(write.record))
        };
        let culprits: Vec<_> = report.history.writes.iter().filter(is_culprit).collect();
        let ran_out = |write: &&Operation| {
            let end = write.grant.and_then(|grant| report.history.grant(grant)?.end_cause());
            matches!(end, Some(GrantEnd::Expiry | GrantEnd::Takeover))
        };
        if culprits.is_empty() || !culprits.iter().all(ran_out) {
            return Vec::new();
        }
        plan.run_info
            .clients()
            .filter(|client| culprits.iter().all(|it| it.client != *client))
            .collect()
    }

    /// Returns the faults that are causes, in chronological order.
    fn blame_faults(&mut self, scenario: &Scenario, faults: &[Suspect]) -> Vec<Cause> {
        let started = (0..faults.len())
            .filter(|index| faults[*index].has_started() && faults[*index].continues.is_none());
        let bystanders = self.bystanders();
        let involved = started.filter(|index| !faults[*index].interrupts_one_of(&bystanders));
        let indexes =
            involved.filter(|index| self.is_to_blame(scenario, faults, *index) == Some(true));
        let blamed = indexes.map(|index| &faults[index]).collect();
        confirm(blamed, &Proof::Fault)
    }

    /// Returns whether the problem occurs without any of the faults, of which none is `blamed`.
    fn is_fault_free(&mut self, scenario: &Scenario, faults: &[Suspect], blamed: &[Cause]) -> bool {
        blamed.is_empty() && self.is_gone(&without(scenario, faults, |_| true)) == Some(false)
    }

    /// Returns the settings without which the problem disappears or happens at most half as often.
    fn try_settings(&mut self, scenario: &Scenario, settings: Vec<Suspect>) -> Vec<Cause> {
        let confirm = |Suspect { cause, remove, .. }| {
            let finding = self.finding?;
            let mut trial = scenario.clone();
            remove(&mut trial);
            let kind = match self.measure(&trial)? {
                size if self.is_resolved(size) => cause.kind,
                size if size <= self.size / 2 => CauseKind::Aggravating,
                _ => return None,
            };
            let proof = Proof::Setting {
                finding: finding.id,
                client: finding.clients.iter().next().filter(|_| is_client_specific(&finding)),
                repair: self.repairs.len(),
            };
            self.repairs.push(trial);
            Some(Cause { kind, proof: Some(proof), ..cause })
        };
        settings.into_iter().filter_map(confirm).collect()
    }
}

/// Returns the faults that begin with one of these `records`, in chronological order.
fn recorded_faults(faults: &[Suspect], records: &[RecordId]) -> Vec<Cause> {
    let is_recorded = |fault: &&Suspect| fault.records().iter().any(|it| records.contains(it));
    confirm(faults.iter().filter(is_recorded).collect(), &Proof::Recorded)
}

fn confirm(mut faults: Vec<&Suspect>, proof: &Proof) -> Vec<Cause> {
    faults.sort_compact_by_key(|fault| fault.at);
    let confirm = |fault: &Suspect| Cause {
        proof: Some(proof.clone()),
        process: fault.occurrence.as_ref().and_then(|occurrence| occurrence.process),
        records: fault.records().to_vec(),
        ..fault.cause.clone()
    };
    faults.into_iter().map(confirm).collect()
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
