//! The report of one run: everything that `run --json` prints and the page shows.
//!
//! A [`Report`] puts the findings of the monitors into words, and [`compare`] checks it against an
//! [`Expectation`].

mod answer;
mod cause;
#[doc(hidden)]
pub mod evidence;
mod expectation;
mod explain;
mod harm;
mod headline;
mod impact;
mod json;
mod missing;
#[cfg(test)]
mod parity_tests;
#[doc(hidden)]
pub mod table;
#[cfg(test)]
mod tests;
mod warning;

pub use answer::Answer;
pub use cause::{Blame, Cause, CauseKind};
pub(crate) use cause::{Problem, Topic};
pub use expectation::{
    AvailabilityLimits, Bounds, Expectation, ExpectedFindings, ExpectedGrant, ExpectedLeader,
    ExpectedRead, ExpectedWrite, Mismatch, Protection, compare,
};
pub use explain::LeaderChange;
pub use harm::Harm;

pub use headline::{Focus, Headline};
pub use impact::{FaultEvent, FaultImpact};
pub use json::ReportHeader;
pub use missing::{Fate, MissingWrites};
pub use warning::Warning;

use std::cell::OnceCell;

use crate::check::{FindingId, Metrics, Monitors, Verdict};
use crate::report::explain::{Explanation, Facts};
use crate::report::table::Table;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::{Note, Outcome};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::history::{History, Operation};
use crate::trace::{MonitorConfig, RunInfo, Trace, describe};

/// A finding, with its explanation and evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Finding {
    /// The kind of finding.
    pub id: FindingId,
    /// The time at which it occurred or started.
    pub at: Instant,
    /// The duration; `None` if it is instantaneous.
    pub duration: Option<Duration>,
    /// The clients involved.
    pub clients: Vec<ProcessId>,
    /// The explanation, as a full sentence.
    pub sentence: String,
    /// The records that prove it.
    pub records: Vec<RecordId>,
}

/// One sentence of the causal chain.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ChainLink {
    /// The time of the event.
    pub at: Instant,
    /// `at`, formatted with the precision that the run calls for: "4.2 s".
    pub time: String,
    /// The event as a full sentence, without its time: "A's lease expired."
    pub text: String,
    /// The event as a full sentence that starts with its time: "At 4.2 s A's lease expired."
    pub sentence: String,
    /// The record of the event.
    pub record: RecordId,
}

impl ChainLink {
    /// Creates the link that says "At 4.2 s {clause}."
    pub(crate) fn new(run_info: &RunInfo, at: Instant, record: RecordId, clause: &str) -> Self {
        let time = describe::instant(run_info, at);
        let text = describe::sentence(run_info, clause);
        let sentence = format!("At {time} {clause}.");
        Self { at, time, text, sentence, record }
    }
}

/// An interval in which two or more clients believed they held the lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overlap {
    /// The clients involved at any point.
    pub clients: Vec<ProcessId>,
    /// The interval.
    pub range: TimeRange,
}

/// The result of checking and explaining one run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Report {
    /// The overall result.
    pub verdict: Verdict,
    /// The outcome and its main reason, without the verdict's title.
    pub headline: Headline,
    /// The operations that the headline names.
    #[doc(hidden)]
    pub focus: Focus,
    /// The causes of the harm or wait in the headline. Only
    /// [`Run::with_causes`](crate::Run::with_causes) looks for them.
    pub causes: Vec<Cause>,
    /// The one of `causes` that the headline names on its own, if any.
    #[doc(hidden)]
    pub blame: Option<Blame>,
    /// The main causes as one clause that can follow "because".
    pub(crate) cause_clause: Option<String>,
    /// Whether the scenario was too large to test every possible cause.
    pub has_untested_causes: bool,
    /// What the headline complains of. The search for causes consumes it.
    pub(crate) problem: Option<Problem>,
    /// What the run reports, as clauses: the headline's outcome, and how the work was held up if it
    /// was. A fault is a cause only if a rerun without it reports something else.
    #[doc(hidden)]
    pub claims: Vec<String>,
    /// What became of each write, and why.
    #[doc(hidden)]
    pub table: Table,
    /// The events that led to the verdict, in at most seven sentences.
    pub chain: Vec<ChainLink>,
    /// The writes that no resource handled, in the order of their clients.
    pub missing_writes: Vec<MissingWrites>,
    /// The pauses and faults that happened, in chronological order. Only
    /// [`Run::with_causes`](crate::Run::with_causes) lists them.
    pub faults: Vec<FaultEvent>,
    /// Sentences that conclude the chain with what the headline leaves out, such as repetitions and
    /// a wrong balance.
    pub notes: Vec<String>,
    /// The indexed events of the run.
    #[doc(hidden)]
    pub history: History,
    /// All overlaps, in chronological order.
    pub overlaps: Vec<Overlap>,
    /// The periods in which clients waited and no holder could work.
    pub unavailable: Vec<TimeRange>,
    /// All findings, in chronological order.
    pub findings: Vec<Finding>,
    /// The operations that did harm, ordered by record.
    #[doc(hidden)]
    pub harms: Vec<Harm>,
    /// Summary counts and durations.
    pub metrics: Metrics,
    /// The decisive change of leader, if the run has a Raft group.
    #[doc(hidden)]
    pub leader_change: Option<LeaderChange>,
    /// A clause that names the unfinished clients, if the run ended before their last read or
    /// write. A run that reaches the record limit has a [`FindingId::RunTruncated`] finding
    /// instead.
    pub cut_off_clause: Option<String>,
}

impl Report {
    /// Returns whether the run has a finding of this kind.
    pub fn has_finding(&self, id: FindingId) -> bool {
        self.findings.iter().any(|finding| finding.id == id)
    }

    /// Returns whether a resource skipped a write because a different write had used its key.
    pub fn is_key_collision(&self, write: RecordId) -> bool {
        let mut collisions = self.findings.iter().filter(|it| it.id == FindingId::KeyCollision);
        collisions.any(|finding| finding.records.last() == Some(&write))
    }

    /// Checks and explains a stored run that may go on after its last record.
    #[doc(hidden)]
    pub fn new(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        Self::with_cut_off(run_info, config, trace, None)
    }

    /// Like [`Self::new`]. `cut_off` lists the clients that would still read or write if the run
    /// went on, if that is known.
    pub(crate) fn with_cut_off(
        run_info: &RunInfo,
        config: &MonitorConfig,
        trace: &Trace,
        cut_off: Option<&[ProcessId]>,
    ) -> Self {
        let monitors = &Monitors::replay(run_info, config, trace);
        let mut history = History::new(run_info, config, trace);
        // The history only indexes the trace. Copy in what the monitors decided about each
        // operation.
        for operation in monitors.classifications() {
            if let Some(classified) = history.operation_mut(operation.record) {
                classified.stale = operation.stale;
                classified.late = operation.late;
                classified.is_redundant = operation.is_redundant;
            }
        }

        let counterexample = &OnceCell::new();
        let facts =
            Facts { run_info, config, trace, history: &history, monitors, cut_off, counterexample };
        let missing_writes = facts.missing_writes();
        let table = Table::new(facts, &missing_writes);
        let Explanation { headline, focus, chain, mut notes, problem, claims } =
            facts.explain_verdict(&missing_writes, &table);
        notes.extend(harm::describe_wrong_balances(run_info, &history));
        notes.retain(|note| *note != headline.outcome && Some(note) != headline.reason.as_ref());
        let overlaps = monitors
            .overlaps()
            .iter()
            .map(|span| Overlap { clients: span.clients.iter().collect(), range: span.range });

        let mut report = Self {
            verdict: monitors.verdict(),
            headline,
            focus,
            harms: harm::harms(run_info, &history, monitors, &table),
            causes: Vec::new(),
            cause_clause: None,
            has_untested_causes: false,
            blame: None,
            problem,
            claims,
            table,
            chain,
            missing_writes,
            faults: Vec::new(),
            notes,
            findings: facts.explain_findings(),
            overlaps: overlaps.collect(),
            unavailable: monitors.unavailable().iter().map(|span| span.range).collect(),
            metrics: *monitors.metrics(),
            leader_change: facts.raft().and_then(|raft| raft.leader_change()),
            cut_off_clause: None,
            history,
        };
        if report.history.is_truncated {
            let end = run_info.time.instant(report.history.end);
            report.qualify("The run was too long to finish.".to_owned());
            report.notes.push(format!("The run was cut short at {end}; the rest is unknown."));
        }
        report.note_cut_off(run_info, cut_off.unwrap_or_default());
        report
    }

    /// Notes that the run was cut off, unless `unfinished` is empty.
    fn note_cut_off(&mut self, run_info: &RunInfo, unfinished: &[ProcessId]) {
        const MAX_NAMES: usize = 4;
        let names: Vec<_> = unfinished.iter().map(|client| run_info.name(*client)).collect();
        let all = match names[..] {
            [] => return,
            [first, ..] if names.len() > MAX_NAMES => {
                format!("{first} and {} others", names.len() - 1)
            }
            _ => describe::list(&names),
        };
        let end = run_info.time.instant(self.history.end);
        let clause = format!("the run was cut off at {end}, before {all} had finished");
        self.qualify(format!("The run ended before {} finished.", describe::clients(&names)));
        self.notes.push(describe::capitalized(&clause) + ".");
        self.cut_off_clause = Some(clause);
    }

    /// Replaces the reason of a harmless run with a caveat, because the harm may be yet to come.
    fn qualify(&mut self, caveat: String) {
        if self.verdict == Verdict::Safe {
            let old_reason = self.headline.reason.replace(caveat);
            self.notes.extend(old_reason);
            self.problem = None;
        }
    }

    /// Returns the verdict's display name, or "Out of order" if the only blemish of a safe run is
    /// that a client's own writes were applied in the wrong order.
    pub fn title(&self) -> &'static str {
        let is_reordered = self.has_finding(FindingId::OwnWritesReordered);
        if self.verdict == Verdict::Safe && is_reordered {
            "Out of order"
        } else {
            self.verdict.title()
        }
    }

    /// Returns the whole story in chronological order: the causal chain, together with the faults
    /// and the writes that the chain leaves out.
    #[doc(hidden)]
    pub fn story(&self, run_info: &RunInfo) -> Vec<ChainLink> {
        let mut links = self.chain.clone();
        for fault in &self.faults {
            let position = self.chain.iter().position(|link| fault.records.contains(&link.record));
            let own_link = ChainLink::new(run_info, fault.at, fault.record, &fault.event);
            match position.map(|index| &mut links[index]) {
                None => links.push(own_link),
                // The chain of a lock only has the title of a fault.
                Some(link) if run_info.group.is_none() && self.starts_fault(link.record) => {
                    *link = own_link;
                }
                Some(_) => {}
            }
        }
        // The writes of a loop would bury the story.
        const MAX_WRITES: usize = 8;
        let writes = &self.history.writes;
        for write in writes.iter().filter(|_| writes.len() <= MAX_WRITES) {
            if links.iter().all(|link| link.record != write.record) {
                let clause = Self::decision_clause(run_info, write);
                links.push(ChainLink::new(run_info, write.decided_at, write.record, &clause));
            }
        }
        for (client, history) in run_info.clients().zip(&self.history.clients) {
            links.extend(history.notes.iter().find_map(|entry| {
                let Note::WriteNotNeeded { cause, .. } = entry.note else { return None };
                let clause = format!(
                    "{} saw that {}, and did not write",
                    run_info.name(client),
                    cause.clause()
                );
                Some(ChainLink::new(run_info, entry.at, entry.record, &clause))
            }));
        }
        for writes in self.missing_writes.iter().filter(|writes| writes.fate.is_failure()) {
            let clause = format!("{}: {}", writes.clause(), writes.reason);
            // The fault that dropped a write tells of the same event.
            if writes.fate == Fate::Lost {
                links.retain(|link| link.record != writes.record);
            }
            links.push(ChainLink::new(run_info, writes.at, writes.record, &clause));
        }
        links.sort_compact_by_key(|link| (link.at, link.record));
        links
    }

    /// Returns "storage accepted C's stale write".
    fn decision_clause(run_info: &RunInfo, write: &Operation) -> String {
        let verb = match write.outcome {
            Outcome::Accepted => "accepted",
            Outcome::Rejected => "rejected",
            Outcome::Deduplicated => "skipped",
        };
        let resource = run_info.name(write.resource);
        let client = run_info.name(write.client);
        let timing = write.timing().map_or(String::new(), |timing| format!("{timing} "));
        format!("{resource} {verb} {client}'s {timing}write")
    }

    /// Returns whether the pause or fault that starts with `record` is one of the causes.
    #[doc(hidden)]
    pub fn blames(&self, record: RecordId) -> bool {
        let fault = self.faults.iter().find(|fault| fault.records.contains(&record));
        fault.is_some_and(|fault| self.causes.iter().any(|cause| cause.path == fault.path))
    }

    fn starts_fault(&self, record: RecordId) -> bool {
        self.history.faults.iter().any(|fault| fault.start_record == record)
    }

    /// Returns the instant that the drawing initially shows: the last event of the causal chain.
    ///
    /// For a Raft group, returns the end of the run instead. The drawing dims everything after the
    /// instant shown, and a read's result is drawn after its response.
    #[doc(hidden)]
    pub fn initial_instant(&self) -> Instant {
        let last = self.chain.last().filter(|_| self.history.group.is_none());
        last.map_or(self.history.end, |link| link.at)
    }

    /// Returns the headline, chain and notes as one paragraph, the drawing's text alternative.
    #[doc(hidden)]
    pub fn description(&self) -> String {
        let mut text = format!("{}: {}", self.title(), self.headline);
        for sentence in self.chain.iter().map(|link| &link.sentence).chain(&self.notes) {
            text.push(' ');
            text.push_str(sentence);
        }
        text
    }
}
