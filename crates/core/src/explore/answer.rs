//! Turns the results of a search into an answer.

use serde::{Deserialize, Serialize};

use crate::explore::counterexample::Counterexample;
use crate::explore::describe::Describer;
use crate::explore::runner::Starved;
use crate::explore::search::{Baseline, Search};
use crate::explore::{Bounds, Remedy};
use crate::id::ProcessId;
use crate::property::{RawFinding, Verdict};
use crate::scenario::Scenario;
use crate::setting::keyword_enums;

keyword_enums! {
    /// Whether a design is protected.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum Answer {
        /// No schedule within the bounds does harm.
        Protected = "protected",
        /// The scenario does no harm, but a similar schedule does.
        Lucky = "lucky",
        /// The scenario does harm.
        Unsafe = "unsafe",
        /// No schedule does harm, but some client can never make progress.
        Blocked = "blocked",
        /// The search is incomplete and has found no harm.
        NotKnown = "not-known",
    }
}

/// The result of exploring a scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct Conclusion {
    /// Whether the design is protected.
    pub answer: Answer,
    /// The reason for the answer, in one or two sentences.
    pub sentence: String,
    /// The extent of the search.
    pub coverage: Coverage,
    /// The harmful schedule closest to the scenario, as a scenario of its own.
    pub counterexample: Option<Scenario>,
    /// The design changes that were evaluated, most effective first.
    pub remedies: Vec<Remedy>,
}

/// The extent of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Coverage {
    /// The number of schedules checked.
    pub schedules: u64,
    /// The number of schedules that do harm.
    pub harmful: u64,
    /// The search is complete for schedules with up to this many moves.
    pub moves: u8,
    /// The number of schedules that hit the simulator's record limit.
    pub truncated: u64,
    /// The limits on the injected faults.
    pub bounds: Bounds,
    pub(super) is_raft: bool,
}

/// Clients that can never make progress.
#[derive(Clone, Copy, Debug)]
pub(super) struct Blocked {
    pub(super) starved: Starved,
    /// The client whose crash blocks them, or `None` if they are blocked regardless.
    pub(super) after_crash_of: Option<ProcessId>,
}

/// The role that a scenario's own pauses and faults play in its harm.
pub(super) enum Cause {
    /// The fault-free run does the same harm. Contains that run's summary.
    Design(String),
    /// The fault-free run does a different harm. Contains that run's summary.
    OtherHarm(String),
    /// The harm needs both the scenario's faults and the clock drift of the named replicas.
    FaultsAndDrift(Vec<String>),
    /// The scenario's pauses and faults alone cause the harm.
    Faults,
}

impl Answer {
    /// Returns whether some schedule is known to do harm.
    pub const fn is_harmful(self) -> bool {
        matches!(self, Self::Lucky | Self::Unsafe)
    }

    /// Returns the display name.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Protected => "Protected",
            Self::Lucky => "Lucky",
            Self::Unsafe => "Unsafe",
            Self::Blocked => "Blocked",
            Self::NotKnown => "Not known",
        }
    }
}

impl Search {
    pub(super) fn coverage(&self) -> Coverage {
        Coverage {
            schedules: self.stats.schedules,
            harmful: self.stats.harmful,
            moves: self.stats.depth,
            truncated: self.stats.truncated,
            bounds: self.bounds,
            is_raft: self.original().scenario.group.is_some(),
        }
    }

    /// Returns the answer so far.
    pub(super) fn answer(&self) -> Answer {
        // If the injected pauses barely outlast the lease, finding no harm proves little.
        let is_too_short = self
            .original()
            .strategy
            .time_scale
            .is_some_and(|scale| self.bounds.max_duration < scale.times(2));
        if self.original_harm().is_some() {
            Answer::Unsafe
        } else if self.stats.nearest.is_some() {
            Answer::Lucky
        } else if self.stats.depth < self.bounds.moves || self.stats.truncated > 0 {
            Answer::NotKnown
        } else if self.blocked().is_some() {
            Answer::Blocked
        } else if is_too_short {
            Answer::NotKnown
        } else {
            Answer::Protected
        }
    }

    /// Returns the answer so far with its explanation, but without remedies.
    pub(super) fn conclusion(&self) -> Conclusion {
        let (answer, coverage) = (self.answer(), self.coverage());
        let example = self.counterexample();
        let original = self.original();
        let describer = Describer { scenario: &original.scenario, plan: &original.plan, coverage };
        let sentence = match (answer, &example, self.blocked()) {
            (Answer::Unsafe, Some(example), _) => describer.cause(&self.cause(example)),
            (Answer::Lucky, Some(example), _) => describer.counterexample(example),
            (Answer::Blocked, _, Some(blocked)) => describer.blocked(&blocked),
            (Answer::Protected, ..) => describer.protected(),
            _ => describer.not_known(),
        };
        let counterexample =
            example.map(|example| example.scenario(self.harness(example.baseline)));
        Conclusion { answer, sentence, coverage, counterexample, remedies: Vec::new() }
    }

    /// Returns the harm that the unmodified scenario does before it ends.
    fn original_harm(&self) -> Option<RawFinding> {
        self.baseline_run(Baseline::Original).harm.filter(|harm| harm.at <= self.original().end)
    }

    /// Returns the clearest counterexample: the fault-free run if it does the same harm as the
    /// scenario, otherwise the nearest one.
    fn counterexample(&self) -> Option<Counterexample> {
        let baseline = Baseline::FaultFree;
        match (self.original_harm(), self.baseline_run(baseline).harm) {
            (Some(original), Some(harm)) if original.id == harm.id && self.has_faults() => {
                Some(Counterexample { baseline, moves: Vec::new(), harm })
            }
            _ => self.stats.nearest.clone(),
        }
    }

    /// Finds the cause of the harm by running the scenario without its faults, then without drift.
    fn cause(&self, example: &Counterexample) -> Cause {
        let fault_free = self.harness(Baseline::FaultFree);
        let summary = || {
            fault_free
                .report(&fault_free.scenario)
                .map(|report| report.sentence)
                .unwrap_or_default()
        };
        if !self.has_faults() || example.baseline == Baseline::FaultFree {
            return Cause::Design(summary());
        }
        if self.baseline_run(Baseline::FaultFree).harm.is_some() {
            return Cause::OtherHarm(summary());
        }
        let mut without_drift = self.original().scenario.clone();
        let mut drifting = Vec::new();
        for replica in without_drift.group.iter_mut().flat_map(|group| &mut group.replicas) {
            if replica.clock.rate_ppm.take().is_some_and(|rate| rate != 0) {
                drifting.push(replica.name.to_string());
            }
        }
        let needs_drift = !drifting.is_empty()
            && self
                .original()
                .report(&without_drift)
                .is_some_and(|report| report.verdict != Verdict::Violated);
        if needs_drift { Cause::FaultsAndDrift(drifting) } else { Cause::Faults }
    }

    fn blocked(&self) -> Option<Blocked> {
        let starved = self.baseline_run(Baseline::FaultFree).starved;
        if !self.stats.all_progressed && !starved.clients().is_empty() {
            return Some(Blocked { starved, after_crash_of: None });
        }
        self.stats.blocked_by_crash
    }
}
