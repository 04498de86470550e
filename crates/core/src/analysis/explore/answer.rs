//! Turns the results of a search into an answer.
//!
//! An answer combines two sources. The guarantee analysis reports either a proof or a *gap*, which
//! is the reason that some read or write is unguarded. The search reports harmful schedules. It
//! starts from two *baselines*: the scenario as written, and the scenario without its own faults.

use crate::analysis::explore::counterexample::Counterexample;
use crate::analysis::explore::describe::Describer;
use crate::analysis::explore::progress::Blocked;
use crate::analysis::explore::search::{Baseline, Search};
use crate::analysis::explore::{Coverage, SearchTask as _, TestedAssumption};
use crate::analysis::guarantee::{Assumption, Breach, Gap};
use crate::check::{FindingId, RawFinding};
use crate::report::Answer;
use crate::scenario::Scenario;
use crate::trace::describe;

/// The result of exploring a scenario.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Conclusion {
    /// Whether the design is protected.
    pub answer: Answer,
    /// The reason for the answer, in one or two sentences.
    pub sentence: String,
    /// The assumptions of a protected design. Empty for every other answer.
    pub assumes: Vec<TestedAssumption>,
    /// The extent of the search.
    pub coverage: Coverage,
    /// The harmful schedule closest to the scenario, as a scenario of its own.
    pub counterexample: Option<Scenario>,
    /// A schedule that does the same harm, chosen to be read from a drawing: it has round numbers, and
    /// its decisive events are apart where the design allows that. `None` until the search has ended.
    pub illustration: Option<Scenario>,
    /// Whether the answer is Blocked because of a client that gets the lock, but no write accepted.
    #[doc(hidden)]
    pub blocks_writes: bool,
}

/// The role that a scenario's own pauses and faults play in its harm.
pub(super) enum HarmSource {
    /// The fault-free run does the same harm. Contains that run's headline.
    Design(String),
    /// The fault-free run does a different harm. Contains that run's headline.
    OtherHarm(String),
    /// The harm needs the scenario's pauses or faults. Contains its causes as a clause, if known.
    Faults(Option<String>),
}

impl Search {
    pub(super) fn coverage(&self) -> Coverage {
        Coverage {
            schedules: self.stats.schedules,
            harmful: self.stats.harmful,
            moves: self.stats.depth,
            truncated: self.stats.truncated,
            bounds: self.bounds,
            races: self.stats.races,
            races_cut_short: self.stats.races_cut_short,
            pairs: self.stats.pairs,
            samples: self.stats.samples,
            is_raft: self.original().scenario.group.is_some(),
        }
    }

    /// Returns an assumption of the design that the search is allowed to break.
    fn breakable_assumption(&self) -> Option<&Assumption> {
        self.guarantee.assumptions.iter().find(|assumption| self.bounds.allows(assumption.breach))
    }

    /// Returns whether the analysis rules out harm within the bounds.
    pub(super) fn is_proven(&self) -> bool {
        self.guarantee.is_covered() && self.breakable_assumption().is_none()
    }

    /// Returns the answer so far.
    pub(super) fn answer(&self) -> Answer {
        // Harm outranks a blocked client, so Blocked must wait until no more harm can turn up.
        let is_harm_settled = || self.is_proven() || self.is_done();
        if self.original_harm().is_some() {
            Answer::Unsafe
        } else if self.stats.nearest.is_some() {
            Answer::Lucky
        } else if self.blocked.is_some() && is_harm_settled() {
            Answer::Blocked
        } else if self.is_proven() {
            Answer::Protected
        } else {
            Answer::NotKnown
        }
    }

    /// Returns the answer so far with its explanation, but without counterexamples for the
    /// assumptions.
    pub(super) fn conclusion(&self) -> Conclusion {
        let answer = self.answer();
        let example = self.counterexample();
        let assumes =
            if answer == Answer::Protected { self.untested_assumptions() } else { Vec::new() };
        let blocks_writes = self.blocked.as_ref().is_some_and(|blocked| {
            blocked.starved.lock.is_empty() && blocked.starved.swallowed.is_empty()
        });
        Conclusion {
            answer,
            blocks_writes: answer == Answer::Blocked && blocks_writes,
            sentence: self.sentence(answer, example.as_ref()),
            assumes,
            coverage: self.coverage(),
            counterexample: example.map(|example| example.scenario(self.harness_of(&example))),
            illustration: self.illustration.as_ref().map(|it| it.scenario(self.harness_of(it))),
        }
    }

    /// Returns the reason for an answer.
    fn sentence(&self, answer: Answer, example: Option<&Counterexample>) -> String {
        match (answer, example, &self.blocked) {
            (Answer::Unsafe, Some(example), _) => self.explain_unsafe(example),
            (Answer::Lucky, Some(example), _) => self.explain_lucky(example),
            (Answer::Blocked, _, Some(blocked)) => self.explain_blocked(blocked),
            (Answer::Protected, ..) => self.explain_protected(),
            _ => self.explain_not_known(),
        }
    }

    fn explain_unsafe(&self, example: &Counterexample) -> String {
        let cause = self.describer_for(example).harm_source(&self.harm_source(example));
        if example.harm.id == FindingId::HalfDone && self.first_gap().is_none() {
            return format!("{cause} {}", self.guarantee.reason);
        }
        let broken = self.broken_assumption_clauses();
        if broken.is_empty() {
            return cause;
        }
        format!("{cause} This run breaks the assumption that {}.", describe::list(&broken))
    }

    fn explain_lucky(&self, example: &Counterexample) -> String {
        let schedule = self.describer_for(example).counterexample(example);
        // A schedule alone does not say why a guard that is present fails. The gaps listed here
        // mean that there is no guard, which needs no explanation.
        match self.first_gap() {
            None if example.harm.id == FindingId::HalfDone => {
                format!("{schedule} {}", self.guarantee.reason)
            }
            None | Some(Gap::Unchecked | Gap::UnconfirmedRead) => schedule,
            Some(_) => format!("{schedule} {}", self.guarantee.reason),
        }
    }

    fn explain_blocked(&self, blocked: &Blocked) -> String {
        let sentence = format!("No harm found, but {}.", self.describer().blockage(blocked));
        let only_writes_fail = blocked.starved.lock.is_empty();
        if only_writes_fail && self.gap_explains_dropped_writes() {
            format!("{sentence} {}", self.guarantee.reason)
        } else {
            sentence
        }
    }

    fn explain_protected(&self) -> String {
        let reason = &self.guarantee.reason;
        if self.reorders_own_writes() {
            return format!(
                "{reason} However, one client's own writes land out of order in this run."
            );
        }

        // Mention a client whose writes are all rejected, which is safe but hardly intended. A run
        // that was cut short does not show it.
        let run = self.baseline_run(Baseline::FaultFree);
        match run.starved.failed_writers().iter().next() {
            Some(client) if !run.is_truncated => format!(
                "{reason} With this timing, {} gets no write accepted even without faults.",
                self.original().plan.run_info.name(client)
            ),
            _ => reason.clone(),
        }
    }

    pub(super) fn explain_not_known(&self) -> String {
        let doubt = match self.breakable_assumption() {
            Some(assumption) if self.guarantee.is_covered() => {
                format!("The design is protected only if {}.", assumption.sentence)
            }
            _ => self.guarantee.reason.clone(),
        };
        if self.first_gap() == Some(Gap::OffsetUncommitted) {
            return format!("{doubt} We cannot show this, because we do not simulate records.");
        }
        format!("{doubt} We found no harmful schedule, but there may be one.")
    }

    /// Returns the gap that the analysis gives as its reason.
    pub(super) fn first_gap(&self) -> Option<Gap> {
        self.guarantee.gaps().next().map(|(_, gap)| gap)
    }

    /// Returns whether the first gap is one that makes a resource reject a client's writes.
    pub(super) fn gap_explains_dropped_writes(&self) -> bool {
        matches!(
            self.first_gap(),
            Some(Gap::NoLock | Gap::NoToken | Gap::LocksOut | Gap::TokensReset(_))
        )
    }

    /// Returns a clause for each assumption that the scenario itself contradicts.
    pub(super) fn broken_assumption_clauses(&self) -> Vec<&str> {
        self.guarantee.broken.iter().map(|assumption| assumption.sentence.as_str()).collect()
    }

    /// Returns a describer for the scenario as written.
    pub(super) fn describer(&self) -> Describer<'_> {
        Describer::new(&self.original().scenario, self.original())
    }

    /// Returns a describer for the version of the scenario that `example` starts from.
    pub(super) fn describer_for<'a>(&'a self, example: &'a Counterexample) -> Describer<'a> {
        Describer::new(&self.original().scenario, self.harness_of(example))
    }

    /// Returns whether the scenario's own run breaks the assumption that writes arrive in order.
    fn reorders_own_writes(&self) -> bool {
        let assumes_order =
            |assumed: &Assumption| matches!(assumed.breach, Breach::OwnWritesReordered(_));
        if !self.guarantee.assumptions.iter().any(assumes_order) {
            return false;
        }
        self.original().report().is_some_and(|report| {
            report.findings.iter().any(|finding| finding.id == FindingId::OwnWritesReordered)
        })
    }

    /// Returns the harm that the unmodified scenario does before it ends. The search runs past
    /// that end, and harm after it counts only against the design.
    fn original_harm(&self) -> Option<RawFinding> {
        self.baseline_run(Baseline::Original).harm.filter(|harm| harm.at <= self.original().end)
    }

    /// Returns the clearest counterexample: the fault-free run if it does the same harm as the
    /// scenario, otherwise the nearest one.
    fn counterexample(&self) -> Option<Counterexample> {
        let baseline = Baseline::FaultFree;
        match (self.original_harm(), self.baseline_run(baseline).harm) {
            (Some(original), Some(harm)) if original.id == harm.id && self.has_faults() => {
                Some(Counterexample::new(baseline, &[], harm))
            }
            _ => self.stats.nearest.clone(),
        }
    }

    /// Finds the cause of the harm by running the scenario without some or all of its faults.
    fn harm_source(&self, example: &Counterexample) -> HarmSource {
        if !self.has_faults() || example.baseline == Baseline::FaultFree {
            return HarmSource::Design(self.fault_free_headline());
        }
        if self.baseline_run(Baseline::FaultFree).harm.is_some() {
            return HarmSource::OtherHarm(self.fault_free_headline());
        }
        // This cannot fail, because the harness has already compiled the scenario.
        let causes = self.original().scenario.explain().map(|run| run.report.causes);
        let necessary = causes.iter().flatten().filter(|cause| cause.is_necessary());
        // More would not fit into one sentence.
        let clauses: Vec<_> = necessary.take(3).map(ToString::to_string).collect();
        HarmSource::Faults((!clauses.is_empty()).then(|| crate::trace::describe::clauses(&clauses)))
    }

    /// Returns the one-sentence summary of the run without the scenario's own faults.
    pub(super) fn fault_free_headline(&self) -> String {
        let report = self.harness(Baseline::FaultFree).report();
        report.map(|report| report.headline.to_string()).unwrap_or_default()
    }
}
