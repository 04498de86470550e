//! Assembles the report of one run.

use crate::check::Monitors;
use crate::check::RawFinding;
use crate::report::cause::Cause;
use crate::report::cut_off::CutOff;
use crate::report::facts::Facts;
use crate::report::finding::Finding;
use crate::report::hindrance::{Hindrance, WaitReason};
use crate::report::missing::MissingWrites;
use crate::report::outcome::Outcome;
use crate::report::raft::LeaderChange;
use crate::report::subject::Focus;
use crate::report::summary::Summary;
use crate::report::table::Table;
use crate::report::tally::Tally;
use crate::report::wait::Wait;
use crate::report::wording::{Harm, Headline, harms};
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::time::{Instant, TimeRange};
use crate::trace::history::History;
use crate::trace::{MonitorConfig, Record, RunInfo, Trace, WriteStep};
use crate::verdict::{FindingId, Metrics, Severity, Verdict};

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
    /// Whether the run did harm.
    pub verdict: Verdict,
    /// Whether the clients made progress, which means that no finding is a
    /// [hindrance](Severity::Hindrance), the tally has no failure, and the run is not cut off.
    pub progress: bool,
    /// The state of each piece of work.
    pub tally: Tally,
    /// The outcome and its main reason, without the [title](Self::title).
    pub headline: Headline,
    /// The operations that the headline names.
    pub focus: Focus,
    /// The causes of the harm or wait in the headline. Only the analysis looks for them.
    pub causes: Vec<Cause>,
    /// Whether the scenario was too large to test every possible cause.
    pub has_untested_causes: bool,
    /// What the headline says, as values.
    pub(crate) summary: Summary,
    /// What became of each write, and why.
    pub table: Table,
    /// The events behind the headline, in order. A drawing keeps them in view.
    pub key_records: Vec<Record>,
    /// The writes that no resource handled, in the order of their clients.
    pub missing_writes: Vec<MissingWrites>,
    /// The indexed events of the run.
    pub history: History,
    /// All overlaps, in chronological order.
    pub overlaps: Vec<Overlap>,
    /// All waits, in chronological order. A Raft group has none.
    pub waits: Vec<Wait>,
    /// All findings, in chronological order.
    pub findings: Vec<Finding>,
    /// The operations that did harm, ordered by record.
    pub harms: Vec<Harm>,
    /// Summary counts and durations.
    pub metrics: Metrics,
    /// The decisive change of leader, if the run has a Raft group.
    pub leader_change: Option<LeaderChange>,
    /// The way in which the run ended too soon to be judged, if it did.
    pub cut_off: Option<CutOff>,
}

impl Report {
    /// Returns the words before the headline, such as "Harmless, but unfinished".
    pub fn title(&self) -> &'static str {
        match self.verdict {
            Verdict::Harmful => "Harmful",
            Verdict::Harmless if self.is_unfinished() => "Harmless, but unfinished",
            Verdict::Harmless if self.is_held_up() => "Harmless, but held up",
            Verdict::Harmless if self.cut_off.is_some() => "Harmless so far",
            Verdict::Harmless => "Harmless",
        }
    }

    /// Returns the harm, hindrance or overlap that the headline complains of, if any.
    pub fn problem(&self) -> Option<RawFinding> {
        self.summary.problem
    }

    /// Returns the writes whose absence the headline explains: one of each piece that is not done,
    /// or else the first that it says never arrived.
    pub fn missed_writes(&self) -> Vec<WriteStep> {
        match &self.summary.outcome {
            _ if self.is_unfinished() => self.tally.failures().map(|it| it.write).collect(),
            Outcome::Missing { writes, .. } if self.problem().is_none() => {
                vec![WriteStep { client: writes.client, n: writes.numbers[0] }]
            }
            _ => Vec::new(),
        }
    }

    /// Returns whether `rerun` misses one of this run's [`Self::missed_writes`] as well.
    pub fn is_missed_in(&self, rerun: &Self, write: WriteStep) -> bool {
        if self.is_unfinished() {
            return rerun.tally.piece(write).is_some_and(|piece| piece.failure().is_some());
        }
        let end = |report: &Self| {
            let writes = report.missing_writes.iter().find(|it| it.includes(write))?;
            Some((writes.fate, writes.stop))
        };
        end(rerun) == end(self)
    }

    /// Returns the records behind the wait in the headline, if they explain it without a rerun.
    pub fn recorded_causes(&self) -> Option<&[RecordId]> {
        let hindrance = self.summary.hindrance.as_ref().filter(|it| it.kind.is_explained())?;
        Some(&hindrance.records)
    }

    /// Returns whether `rerun` has the same kind of wait as this run, or else the same outcome.
    pub fn has_same_outcome(&self, rerun: &Self) -> bool {
        match &self.summary.hindrance {
            Some(own) => rerun.summary.hindrance.as_ref().is_some_and(|it| it.kind == own.kind),
            None => rerun.summary.outcome == self.summary.outcome,
        }
    }

    /// Records the causes of the problem, and gives the most telling one as the headline's reason.
    pub fn set_causes(&mut self, run_info: &RunInfo, causes: Vec<Cause>) {
        self.headline = Headline::new(run_info, &self.history, &self.summary, &causes);
        self.causes = causes;
    }

    /// Returns whether the run has a finding of this kind.
    pub fn has_finding(&self, id: FindingId) -> bool {
        self.findings.iter().any(|finding| finding.id == id)
    }

    /// Returns the wait whose length the headline gives, if it gives one.
    pub fn reported_wait(&self) -> Option<TimeRange> {
        let hindrance = self.summary.hindrance.as_ref()?;
        matches!(hindrance.kind, Hindrance::Wait(WaitReason { duration: Some(_), .. }))
            .then_some(hindrance.range)
    }

    /// Checks and explains a stored run that may go on after its last record.
    pub fn new(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        Self::with_lookahead(run_info, config, trace, None)
    }

    /// Like [`Self::new`]. `continuing` lists the clients that would still read or write if the run
    /// went on, if that is known.
    pub(crate) fn with_lookahead(
        run_info: &RunInfo,
        config: &MonitorConfig,
        trace: &Trace,
        continuing: Option<&[ProcessId]>,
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

        let facts = Facts { run_info, config, trace, history: &history, monitors, continuing };
        let verdict = monitors.verdict();
        let missing_writes = facts.missing_writes();
        let table = Table::new(facts, &missing_writes);
        let waits = facts.waits();
        let tally = facts.tally(&missing_writes);
        let cut_off = facts.cut_off(&missing_writes, &waits);
        let progress =
            !monitors.has_hindrance() && tally.main_failure().is_none() && cut_off.is_none();
        let is_held_up = verdict == Verdict::Harmless && monitors.has_hindrance();
        let hindrance = is_held_up.then(|| facts.main_hindrance(&waits)).flatten();
        let hindrance = hindrance.as_ref();
        let subject = facts.select_subject(hindrance, &missing_writes, &table, &tally);
        let summary = Summary::new(
            facts,
            subject,
            hindrance,
            &missing_writes,
            &table,
            &tally,
            cut_off.as_ref(),
        );
        let overlaps = monitors
            .overlaps()
            .iter()
            .map(|span| Overlap { clients: span.clients.iter().collect(), range: span.range });

        Self {
            verdict,
            progress,
            headline: Headline::new(run_info, &history, &summary, &[]),
            summary,
            focus: facts.focus(subject),
            key_records: facts.key_records(subject, hindrance.map(|it| it.range)),
            harms: harms(run_info, &history, monitors, &table),
            causes: Vec::new(),
            has_untested_causes: false,
            table,
            missing_writes,
            tally,
            findings: monitors.findings().iter().map(Finding::new).collect(),
            overlaps: overlaps.collect(),
            waits,
            metrics: *monitors.metrics(),
            leader_change: facts.raft().and_then(|raft| raft.leader_change()),
            cut_off,
            history,
        }
    }

    /// Returns the harm done by the operation with the given record, if it did any.
    pub fn harm(&self, record: RecordId) -> Option<&Harm> {
        let index = self.harms.binary_search_by_key(&record, |harm| harm.record).ok()?;
        self.harms.get(index)
    }

    /// Returns whether `record` is a late write that landed between a newer holder's read and write.
    pub fn is_intrusion(&self, record: RecordId) -> bool {
        self.table.intrusions.binary_search(&record).is_ok()
    }

    /// Returns whether the run was harmless and made progress.
    pub fn is_clean(&self) -> bool {
        self.verdict == Verdict::Harmless && self.progress
    }

    /// Returns whether the run was harmless, but had a [hindrance](Severity::Hindrance).
    pub fn is_held_up(&self) -> bool {
        let is_hindrance = |finding: &Finding| finding.id.severity() == Severity::Hindrance;
        self.verdict == Verdict::Harmless && self.findings.iter().any(is_hindrance)
    }

    /// Returns whether the run was harmless, but some piece of its work will never be done.
    pub const fn is_unfinished(&self) -> bool {
        self.summary.count.is_some()
    }

    /// Returns whether the pause or fault that starts with `record` is one of the causes.
    pub fn blames(&self, record: RecordId) -> bool {
        self.causes.iter().any(|cause| cause.records.contains(&record))
    }

    /// Returns the instant that the drawing initially shows: that of the last key record.
    ///
    /// For a Raft group, returns the end of the run instead. The drawing dims everything after the
    /// instant shown, and a read's result is drawn after its response.
    pub fn initial_instant(&self) -> Instant {
        let last = self.key_records.last().filter(|_| self.history.group.is_none());
        last.map_or(self.history.end, |record| record.at)
    }
}
