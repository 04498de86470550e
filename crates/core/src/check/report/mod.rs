//! The report of one run: everything that `run --json` prints and the page shows.

// docs/reference/scenario-format.md defines the findings and metrics in full.

mod cause;
mod harm;
mod headline;
mod json;
#[cfg(test)]
mod tests;

pub use cause::{Cause, CauseKind};
pub(crate) use cause::{Problem, Topic};
pub use harm::Harm;
pub use headline::Headline;
pub use json::ReportHeader;

use std::collections::BTreeMap;

use crate::check::explain::{Explanation, Facts};
use crate::check::{LeaderChange, Monitors, RawFinding};
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::setting::keyword_enums;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::history::History;
use crate::trace::{MonitorConfig, RunInfo, Trace, describe};

keyword_enums! {
    /// The overall result of a run, displayed as "No harm", "Degraded" or "Unsafe".
    #[derive(Default)]
    pub enum Verdict {
        /// Neither safety nor availability was affected.
        #[default]
        Safe = "safe",
        /// No data was harmed, but a client could not make progress.
        Degraded = "degraded",
        /// Harm was done: see [`FindingId::severity`].
        Violated = "violated",
    }
}

keyword_enums! {
    /// The kind of a finding.
    pub enum FindingId {
        /// Several clients believed they held the lease at the same time.
        Overlap = "overlap",
        /// A resource accepted a write after a later holder's write.
        StaleWriteAccepted = "stale-write-accepted",
        /// A resource rejected a write after a later holder's operation.
        StaleWriteRejected = "stale-write-rejected",
        /// A resource accepted a write after the writer's lease or term ended.
        LateWriteAccepted = "late-write-accepted",
        /// A client that was denied the lock wrote while another client held it.
        WrittenWithoutLock = "written-without-lock",
        /// A write based on an outdated read overwrote another client's update.
        LostUpdate = "lost-update",
        /// The same side effect happened twice, or the same addition was counted twice.
        DuplicateEffect = "duplicate-effect",
        /// A read missed a confirmed write.
        StaleRead = "stale-read",
        /// A resource accepted what may be the same write twice.
        RepeatedWrite = "repeated-write",
        /// A write was dropped because its idempotency key had been used for another operation.
        KeyCollision = "key-collision",
        /// A client's writes were applied out of order.
        OwnWritesReordered = "own-writes-reordered",
        /// No work was possible for more than one TTL or two election timeouts.
        Unavailability = "unavailable",
        /// A resource rejected a write by the current holder or leader.
        ValidWriteRejected = "valid-write-rejected",
        /// A crashed or exited holder kept others waiting.
        OrphanedLock = "orphaned-lock",
        /// A holder with a paused worker kept others waiting.
        StuckHolder = "stuck-holder",
        /// A holder that was unaware of its lease kept clients waiting.
        UnawareHolder = "unaware-holder",
        /// A running holder gave up or lost its lease, although the lock service was reachable
        /// before the lease would have expired.
        NeedlessStepDown = "needless-step-down",
        /// A holder stopped because an outage cost it its lease, and nobody took over.
        WorkStopped = "work-stopped",
        /// A lease lasted more than half a TTL past its expiry while clients waited.
        ExpiredLate = "expired-late",
        /// Clients waited during a lock-delay.
        LockDelay = "lock-delay",
        /// Three or more clients were woken for one lock.
        ThunderingHerd = "thundering-herd",
        /// A replaced holder still believed it held the lease at the end of the run.
        NeverSteppedDown = "never-stepped-down",
        /// A grant's token was not greater than all earlier ones.
        DefectiveToken = "defective-token",
        /// An ended grant became active again.
        LeaseResurrected = "lease-resurrected",
        /// Two Raft leaders would both have acted without a quorum.
        TwoLeaders = "two-leaders",
        /// A Raft group briefly had no leader with a quorum.
        NoLeader = "no-leader",
        /// The run reached the record limit.
        RunTruncated = "run-truncated",
    }
}

keyword_enums! {
    /// The severity of a finding.
    pub enum Severity {
        /// A safety violation, such as corrupted data or a duplicate effect.
        Harm = "harm",
        /// A client could not make progress, so the run is degraded.
        Hindrance = "hindrance",
        /// Information that does not affect the verdict.
        Remark = "remark",
    }
}

impl FindingId {
    /// Returns the severity of this kind of finding.
    pub const fn severity(self) -> Severity {
        match self {
            Self::StaleWriteAccepted
            | Self::WrittenWithoutLock
            | Self::LostUpdate
            | Self::DuplicateEffect
            | Self::StaleRead => Severity::Harm,
            Self::Unavailability
            | Self::ValidWriteRejected
            | Self::KeyCollision
            | Self::OrphanedLock
            | Self::StuckHolder
            | Self::UnawareHolder
            | Self::NeedlessStepDown
            | Self::WorkStopped
            | Self::ExpiredLate
            | Self::LockDelay => Severity::Hindrance,
            Self::Overlap
            | Self::StaleWriteRejected
            | Self::LateWriteAccepted
            | Self::RepeatedWrite
            | Self::OwnWritesReordered
            | Self::ThunderingHerd
            | Self::NeverSteppedDown
            | Self::DefectiveToken
            | Self::LeaseResurrected
            | Self::TwoLeaders
            | Self::NoLeader
            | Self::RunTruncated => Severity::Remark,
        }
    }
}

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

/// An interval in which two or more clients believed they held the lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overlap {
    /// The clients involved at any point.
    pub clients: Vec<ProcessId>,
    /// The interval.
    pub range: TimeRange,
}

/// The counts and durations that an `expect` block can check.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Metrics {
    /// The number of `stale-write-accepted` findings.
    pub stale_writes_accepted: u32,
    /// The number of `stale-write-rejected` findings.
    pub stale_writes_rejected: u32,
    /// The number of `late-write-accepted` findings.
    pub late_writes_accepted: u32,
    /// The number of `written-without-lock` findings.
    pub writes_without_lock: u32,
    /// The number of `valid-write-rejected` findings.
    pub valid_writes_rejected: u32,
    /// The number of `lost-update` findings.
    pub lost_updates: u32,
    /// The number of `duplicate-effect` findings.
    pub duplicate_effects: u32,
    /// The number of `stale-read` findings.
    pub stale_reads: u32,
    /// The total duration of all overlaps.
    pub overlap: Duration,
    /// The longest period of unavailability.
    pub longest_unavailable: Duration,
    /// The time that clients believed they held a lease that had ended, summed over clients.
    pub believed_after_expiry: Duration,
}

/// The result of checking and explaining one run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Report {
    /// The overall result.
    pub verdict: Verdict,
    /// The outcome and its main reason, without the verdict's title.
    pub headline: Headline,
    /// The causes of the harm or wait in the headline. Only
    /// [`Run::with_causes`](crate::Run::with_causes) looks for them.
    pub causes: Vec<Cause>,
    /// The main causes as one clause that can follow "because".
    pub(crate) cause_clause: Option<String>,
    /// Whether the scenario was too large to test every possible cause.
    pub has_untested_causes: bool,
    /// The headline's harm or hindrance, or else an overlap. The search for causes consumes it.
    pub(crate) problem: Option<Problem>,
    /// The events that led to the verdict, in at most seven sentences.
    pub chain: Vec<ChainLink>,
    /// Sentences that conclude the chain with what the headline leaves out, such as further
    /// causes, repetitions and a wrong balance.
    pub notes: Vec<String>,
    /// The indexed events of the run.
    pub history: History,
    /// All overlaps, in chronological order.
    pub overlaps: Vec<Overlap>,
    /// The periods in which clients waited and no holder could work.
    pub unavailable: Vec<TimeRange>,
    /// All findings, in chronological order.
    pub findings: Vec<Finding>,
    /// The operations that did harm, ordered by record.
    pub harms: Vec<Harm>,
    /// Summary counts and durations.
    pub metrics: Metrics,
    /// The decisive change of leader, if the run has a Raft group.
    pub leader_change: Option<LeaderChange>,
    /// A clause that names the unfinished clients, if the run ended before their last read or
    /// write. A run that reaches the record limit has a [`FindingId::RunTruncated`] finding instead.
    pub cut_off_clause: Option<String>,
}

keyword_enums! {
    /// One of the [`Metrics`], by name.
    pub enum Metric {
        /// The number of `stale-write-accepted` findings.
        StaleWritesAccepted = "stale_writes_accepted",
        /// The number of `stale-write-rejected` findings.
        StaleWritesRejected = "stale_writes_rejected",
        /// The number of `late-write-accepted` findings.
        LateWritesAccepted = "late_writes_accepted",
        /// The number of `written-without-lock` findings.
        WritesWithoutLock = "writes_without_lock",
        /// The number of `valid-write-rejected` findings.
        ValidWritesRejected = "valid_writes_rejected",
        /// The number of `lost-update` findings.
        LostUpdates = "lost_updates",
        /// The number of `duplicate-effect` findings.
        DuplicateEffects = "duplicate_effects",
        /// The number of `stale-read` findings.
        StaleReads = "stale_reads",
        /// The total duration of all overlaps.
        Overlap = "overlap",
        /// The longest period of unavailability.
        LongestUnavailable = "longest_unavailable",
        /// The time spent believing in an ended lease, summed over clients.
        BelievedAfterExpiry = "believed_after_expiry",
    }
}

impl Metric {
    /// Returns whether the metric is a duration rather than a count.
    pub const fn is_duration(self) -> bool {
        matches!(self, Self::Overlap | Self::LongestUnavailable | Self::BelievedAfterExpiry)
    }

    /// Returns whether the metric counts findings with [`Severity::Harm`].
    pub(crate) fn is_harm(self) -> bool {
        let counts = |id: &FindingId| {
            let mut metrics = Metrics::default();
            metrics.increment(*id);
            metrics.get(self) > 0
        };
        FindingId::ALL.iter().filter(|id| id.severity() == Severity::Harm).any(counts)
    }
}

impl Metrics {
    /// Increments the counter for this kind of finding. Some kinds have no counter.
    pub(crate) const fn increment(&mut self, id: FindingId) {
        let counter = match id {
            FindingId::StaleWriteAccepted => &mut self.stale_writes_accepted,
            FindingId::StaleWriteRejected => &mut self.stale_writes_rejected,
            FindingId::LateWriteAccepted => &mut self.late_writes_accepted,
            FindingId::WrittenWithoutLock => &mut self.writes_without_lock,
            FindingId::ValidWriteRejected => &mut self.valid_writes_rejected,
            FindingId::LostUpdate => &mut self.lost_updates,
            FindingId::DuplicateEffect => &mut self.duplicate_effects,
            FindingId::StaleRead => &mut self.stale_reads,
            _ => return,
        };
        *counter += 1;
    }

    /// Returns a metric's value: a count, or a duration in microseconds.
    pub const fn get(&self, metric: Metric) -> u64 {
        match metric {
            Metric::StaleWritesAccepted => self.stale_writes_accepted as u64,
            Metric::StaleWritesRejected => self.stale_writes_rejected as u64,
            Metric::LateWritesAccepted => self.late_writes_accepted as u64,
            Metric::WritesWithoutLock => self.writes_without_lock as u64,
            Metric::ValidWritesRejected => self.valid_writes_rejected as u64,
            Metric::LostUpdates => self.lost_updates as u64,
            Metric::DuplicateEffects => self.duplicate_effects as u64,
            Metric::StaleReads => self.stale_reads as u64,
            Metric::Overlap => self.overlap.micros(),
            Metric::LongestUnavailable => self.longest_unavailable.micros(),
            Metric::BelievedAfterExpiry => self.believed_after_expiry.micros(),
        }
    }
}

impl Report {
    /// Checks and explains a stored run.
    pub fn new(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        let monitors = &Monitors::replay(run_info, config, trace);
        let mut history = History::new(run_info, config, trace);
        for operation in monitors.classifications() {
            if let Some(classified) = history.operation_mut(operation.record) {
                classified.stale = operation.stale;
                classified.late = operation.late;
                classified.is_redundant = operation.is_redundant;
            }
        }
        let counterexample = &Default::default();
        let facts = Facts { run_info, config, trace, history: &history, monitors, counterexample };
        let Explanation { headline, chain, mut notes, problem } = facts.explain_verdict();
        notes.extend(harm::describe_wrong_balances(run_info, &history));
        let mut counts = BTreeMap::new();
        let mut ordinal = |id| *counts.entry(id).and_modify(|count| *count += 1).or_insert(1);
        let finding = |raw: &RawFinding| Finding {
            id: raw.id,
            at: raw.at,
            duration: raw.duration,
            clients: raw.clients.iter().collect(),
            sentence: facts.explain_finding(raw, ordinal(raw.id)),
            records: raw.records.into_iter().flatten().collect(),
        };
        let mut report = Self {
            verdict: monitors.verdict(),
            headline,
            harms: harm::harms(run_info, &history, monitors),
            causes: Vec::new(),
            cause_clause: None,
            has_untested_causes: false,
            problem,
            chain,
            notes,
            findings: monitors.findings().iter().map(finding).collect(),
            overlaps: (monitors.overlaps().iter())
                .map(|span| Overlap { clients: span.clients.iter().collect(), range: span.range })
                .collect(),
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
        report
    }

    /// Notes that the run was cut off, unless `unfinished` is empty.
    pub(crate) fn note_cut_off(&mut self, run_info: &RunInfo, unfinished: &[ProcessId]) {
        let names: Vec<_> = unfinished.iter().map(|client| run_info.name(*client)).collect();
        let all = match names[..] {
            [] => return,
            [first, ..] if names.len() > 4 => format!("{first} and {} others", names.len() - 1),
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
            self.notes.extend(self.headline.reason.replace(caveat));
        }
    }

    /// Returns the instant that the drawing initially shows: the last event of the causal chain.
    ///
    /// For a Raft group, returns the end of the run instead. The drawing dims everything after the
    /// instant shown, and a read's result is drawn after its response.
    pub fn initial_instant(&self) -> Instant {
        let last = self.chain.last().filter(|_| self.history.group.is_none());
        last.map_or(self.history.end, |link| link.at)
    }

    /// Returns the headline, chain and notes as one paragraph, the drawing's text alternative.
    pub fn description(&self) -> String {
        let mut text = format!("{}: {}", self.verdict.title(), self.headline);
        for sentence in self.chain.iter().map(|link| &link.sentence).chain(&self.notes) {
            text.push(' ');
            text.push_str(sentence);
        }
        text
    }
}

impl Verdict {
    /// Returns the display name.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Safe => "No harm",
            Self::Degraded => "Degraded",
            Self::Violated => "Unsafe",
        }
    }
}
