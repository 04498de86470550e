//! The report of one run: everything that `run --json` prints and the page shows.

// The fields are the keys of `run --json`; docs/scenario-format.md says what each means.

mod json;
#[cfg(test)]
mod tests;

pub use json::Heading;

use crate::id::{ProcessId, RecordNo};
use crate::property::explain::Facts;
use crate::property::{Found, LeaderChange, Monitors};
use crate::setting::word_enums;
use crate::time::{Duration, Instant, TimeRange};
use crate::trace::history::History;
use crate::trace::{MonitorConfig, RunInfo, Trace};

word_enums! {
    /// What a run amounts to. People read "No harm", "Degraded", "Unsafe".
    #[derive(Default)]
    pub enum Verdict {
        /// Nothing below happened.
        #[default]
        Safe = "safe",
        /// Nobody's data was harmed, but somebody could not work.
        Degraded = "degraded",
        /// Harm was done: see [`FindingId::severity`].
        Violated = "violated",
    }
}

word_enums! {
    /// The kinds of finding, in the order of the format.
    pub enum FindingId {
        Overlap = "overlap",
        StaleWriteAccepted = "stale-write-accepted",
        StaleWriteRejected = "stale-write-rejected",
        LateWriteAccepted = "late-write-accepted",
        WrittenWithoutLock = "written-without-lock",
        LostUpdate = "lost-update",
        DuplicateEffect = "duplicate-effect",
        StaleRead = "stale-read",
        RepeatedWrite = "repeated-write",
        WriteSwallowed = "write-swallowed",
        OwnWritesReordered = "own-writes-reordered",
        Unavailability = "unavailable",
        RightfulWriteRefused = "rightful-write-refused",
        HeldByTheDead = "held-by-the-dead",
        HeldByAStuckWorker = "held-by-a-stuck-worker",
        HeldWithoutKnowing = "held-without-knowing",
        ExpiredLate = "expired-late",
        LockDelay = "lock-delay",
        ThunderingHerd = "thundering-herd",
        NeverSteppedDown = "never-stepped-down",
        DefectiveToken = "defective-token",
        LeaseCameBack = "lease-came-back",
        TwoLeaders = "two-leaders",
        NoLeader = "no-leader",
        RunCutShort = "run-cut-short",
    }
}

word_enums! {
    /// How serious a finding is.
    pub enum Severity {
        /// Data was spoiled, or an effect took place twice: the run is violated.
        Harm = "harm",
        /// Somebody could not work: the run is degraded.
        Hindrance = "hindrance",
        /// Nothing came of it.
        Remark = "remark",
    }
}

impl FindingId {
    /// How serious findings of this kind are.
    pub const fn severity(self) -> Severity {
        match self {
            Self::StaleWriteAccepted
            | Self::WrittenWithoutLock
            | Self::LostUpdate
            | Self::DuplicateEffect
            | Self::StaleRead => Severity::Harm,
            Self::Unavailability
            | Self::RightfulWriteRefused
            | Self::WriteSwallowed
            | Self::HeldByTheDead
            | Self::HeldByAStuckWorker
            | Self::HeldWithoutKnowing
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
            | Self::LeaseCameBack
            | Self::TwoLeaders
            | Self::NoLeader
            | Self::RunCutShort => Severity::Remark,
        }
    }
}

/// One thing found in a run, with the records that prove it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    pub id: FindingId,
    pub at: Instant,
    /// How long it lasted, for findings that last.
    pub lasts: Option<Duration>,
    pub clients: Vec<ProcessId>,
    pub sentence: String,
    pub records: Vec<RecordNo>,
}

/// One sentence of the causal chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChainLink {
    pub at: Instant,
    pub sentence: String,
    pub record: RecordNo,
}

/// An interval in which two or more clients believed at the same time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overlap {
    pub clients: Vec<ProcessId>,
    pub range: TimeRange,
}

/// Every count and duration of the format's `expect`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Metrics {
    pub stale_writes_accepted: u32,
    pub stale_writes_rejected: u32,
    pub late_writes_accepted: u32,
    pub writes_without_lock: u32,
    pub rightful_writes_refused: u32,
    pub lost_updates: u32,
    pub duplicate_effects: u32,
    pub stale_reads: u32,
    pub overlap: Duration,
    pub longest_unavailable: Duration,
    pub believed_after_expiry: Duration,
}

/// Everything said about one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    pub verdict: Verdict,
    /// The verdict in one sentence, without its word: "storage refused A's late write, …".
    pub sentence: String,
    /// Why, in at most seven sentences.
    pub chain: Vec<ChainLink>,
    /// What happened, apart from what is wrong with it.
    pub history: History,
    pub overlaps: Vec<Overlap>,
    pub unavailable: Vec<TimeRange>,
    pub findings: Vec<Finding>,
    pub metrics: Metrics,
    /// Of a group of replicas: how its leader changed.
    pub leader_change: Option<LeaderChange>,
}

word_enums! {
    /// One of the [`Metrics`], by name.
    pub enum Metric {
        StaleWritesAccepted = "stale_writes_accepted",
        StaleWritesRejected = "stale_writes_rejected",
        LateWritesAccepted = "late_writes_accepted",
        WritesWithoutLock = "writes_without_lock",
        RightfulWritesRefused = "rightful_writes_refused",
        LostUpdates = "lost_updates",
        DuplicateEffects = "duplicate_effects",
        StaleReads = "stale_reads",
        Overlap = "overlap",
        LongestUnavailable = "longest_unavailable",
        BelievedAfterExpiry = "believed_after_expiry",
    }
}

impl Metric {
    /// Whether it is a length of time, or else a count.
    pub const fn is_duration(self) -> bool {
        matches!(self, Self::Overlap | Self::LongestUnavailable | Self::BelievedAfterExpiry)
    }

    /// Whether it counts findings that are harm.
    pub fn is_harm(self) -> bool {
        let counts = |id: &FindingId| {
            let mut metrics = Metrics::default();
            metrics.count(*id);
            metrics.get(self) > 0
        };
        FindingId::ALL.iter().filter(|id| id.severity() == Severity::Harm).any(counts)
    }
}

impl Metrics {
    /// Counts a finding, if its kind is counted.
    pub(crate) const fn count(&mut self, id: FindingId) {
        let counter = match id {
            FindingId::StaleWriteAccepted => &mut self.stale_writes_accepted,
            FindingId::StaleWriteRejected => &mut self.stale_writes_rejected,
            FindingId::LateWriteAccepted => &mut self.late_writes_accepted,
            FindingId::WrittenWithoutLock => &mut self.writes_without_lock,
            FindingId::RightfulWriteRefused => &mut self.rightful_writes_refused,
            FindingId::LostUpdate => &mut self.lost_updates,
            FindingId::DuplicateEffect => &mut self.duplicate_effects,
            FindingId::StaleRead => &mut self.stale_reads,
            _ => return,
        };
        *counter += 1;
    }

    /// The value of one of them: a count, or a duration in microseconds.
    pub const fn get(&self, metric: Metric) -> u64 {
        match metric {
            Metric::StaleWritesAccepted => self.stale_writes_accepted as u64,
            Metric::StaleWritesRejected => self.stale_writes_rejected as u64,
            Metric::LateWritesAccepted => self.late_writes_accepted as u64,
            Metric::WritesWithoutLock => self.writes_without_lock as u64,
            Metric::RightfulWritesRefused => self.rightful_writes_refused as u64,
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
    /// Judges and explains a stored run.
    pub fn new(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        let monitors = &Monitors::replay(run_info, config, trace);
        let mut history = History::new(run_info, config, trace);
        for judged in monitors.operations() {
            history.judge(judged.record, judged.stale, judged.late);
        }
        let counterexample = &Default::default();
        let facts = Facts { run_info, config, trace, history: &history, monitors, counterexample };
        let (sentence, chain) = facts.explain_verdict();
        let finding = |found: &Found| Finding {
            id: found.id,
            at: found.at,
            lasts: found.lasts,
            clients: found.clients.iter().collect(),
            sentence: facts.explain_finding(found),
            records: found.records.into_iter().flatten().collect(),
        };
        Self {
            verdict: monitors.verdict(),
            sentence,
            chain,
            findings: monitors.findings().iter().map(finding).collect(),
            overlaps: (monitors.overlaps().iter())
                .map(|span| Overlap { clients: span.clients.iter().collect(), range: span.range })
                .collect(),
            unavailable: monitors.unavailable().iter().map(|span| span.range).collect(),
            metrics: *monitors.metrics(),
            leader_change: facts.raft().and_then(|raft| raft.leader_change()),
            history,
        }
    }

    /// The instant that a drawing opens at: what decides the verdict has just happened. What a group's
    /// reads came to is drawn behind the answer, and must not be dimmed; so there it is the end.
    pub fn opens_at(&self) -> Instant {
        let last = self.chain.last().filter(|_| self.history.group.is_none());
        last.map_or(self.history.end, |link| link.at)
    }

    /// The whole story in one paragraph, for those who do not see the picture.
    pub fn description(&self) -> String {
        let mut text = format!("{}: {}", self.verdict.title(), self.sentence);
        for link in &self.chain {
            text.push(' ');
            text.push_str(&link.sentence);
        }
        text
    }
}

impl Verdict {
    /// What people read.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Safe => "No harm",
            Self::Degraded => "Degraded",
            Self::Violated => "Unsafe",
        }
    }
}
