//! Turns the results of a search into an answer.

use crate::analysis::explore::counterexample::Counterexample;
use crate::analysis::explore::describe::Describer;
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
    fn disallowed_assumption(&self) -> Option<&Assumption> {
        self.guarantee.assumptions.iter().find(|assumption| self.bounds.allows(assumption.breach))
    }

    /// Returns whether the analysis rules out harm within the bounds.
    pub(super) fn is_proven(&self) -> bool {
        self.guarantee.is_covered() && self.disallowed_assumption().is_none()
    }

    /// Returns the answer so far.
    pub(super) fn answer(&self) -> Answer {
        if self.original_harm().is_some() {
            Answer::Unsafe
        } else if self.stats.nearest.is_some() {
            Answer::Lucky
        } else if self.blocked.is_some() && (self.is_proven() || self.is_done()) {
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
        let assumptions = self.guarantee.assumptions.iter().filter(|_| answer == Answer::Protected);
        Conclusion {
            answer,
            sentence: self.sentence(answer, example.as_ref()),
            assumes: assumptions
                .map(|assumption| self.describe_assumption(assumption, None))
                .collect(),
            coverage: self.coverage(),
            counterexample: example.map(|example| example.scenario(self.harness_of(&example))),
        }
    }

    pub(super) fn sentence(&self, answer: Answer, example: Option<&Counterexample>) -> String {
        let harness = example.map_or(self.original(), |example| self.harness_of(example));
        let describer = Describer::new(&self.original().scenario, harness);
        let reason = &self.guarantee.reason;
        let broken = &self.guarantee.broken;
        let gap = self.guarantee.gaps().next().map(|(_, gap)| gap);
        match (answer, example, self.blocked) {
            (Answer::Unsafe, Some(example), _) => {
                let cause = describer.harm_source(&self.harm_source(example));
                let clauses: Vec<_> =
                    broken.iter().map(|broken| broken.sentence.as_str()).collect();
                if clauses.is_empty() {
                    return cause;
                }
                format!("{cause} This run breaks the assumption that {}.", describe::list(&clauses))
            }
            (Answer::Lucky, Some(example), _) => {
                let schedule = describer.counterexample(example);
                // A schedule alone does not say why a guard that is present fails.
                match gap {
                    None | Some(Gap::Unchecked | Gap::UnconfirmedRead) => schedule,
                    Some(_) => format!("{schedule} {reason}"),
                }
            }
            (Answer::Blocked, _, Some(blocked))
                if blocked.starved.lock.is_empty()
                    && matches!(gap, Some(Gap::NoLock | Gap::NoToken | Gap::LocksOut)) =>
            {
                format!("{} {reason}", describer.blocked(&blocked))
            }
            (Answer::Blocked, _, Some(blocked)) => describer.blocked(&blocked),
            (Answer::Protected, ..) if self.reorders_own_writes() => {
                format!("{reason} However, one client's own writes land out of order in this run.")
            }
            (Answer::Protected, ..) => {
                let run = self.baseline_run(Baseline::FaultFree);
                let rejected = run.starved.write.difference(run.starved.lock);
                match rejected.iter().next().filter(|_| !run.is_truncated) {
                    Some(client) => format!(
                        "{reason} With this timing, {} gets no write accepted even without faults.",
                        harness.plan.run_info.name(client)
                    ),
                    None => reason.clone(),
                }
            }
            _ => {
                let gap = match self.disallowed_assumption().filter(|_| self.guarantee.is_covered())
                {
                    Some(assumption) => {
                        format!("The design is protected only if {}.", assumption.sentence)
                    }
                    None => reason.clone(),
                };
                format!("{gap} We found no harmful schedule, but there may be one.")
            }
        }
    }

    /// Returns whether the scenario's own run breaks the assumption that writes arrive in order.
    fn reorders_own_writes(&self) -> bool {
        let original = self.original();
        let mut assumptions = self.guarantee.assumptions.iter();
        assumptions.any(|assumed| matches!(assumed.breach, Breach::OwnWritesReordered(_)))
            && original.report(&original.scenario).iter().any(|report| {
                report.findings.iter().any(|finding| finding.id == FindingId::OwnWritesReordered)
            })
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
                Some(Counterexample::new(baseline, &[], harm))
            }
            _ => self.stats.nearest.clone(),
        }
    }

    /// Finds the cause of the harm by running the scenario without some or all of its faults.
    fn harm_source(&self, example: &Counterexample) -> HarmSource {
        let fault_free = self.harness(Baseline::FaultFree);
        let summary = || {
            fault_free
                .report(&fault_free.scenario)
                .map(|report| report.headline.to_string())
                .unwrap_or_default()
        };
        if !self.has_faults() || example.baseline == Baseline::FaultFree {
            return HarmSource::Design(summary());
        }
        if self.baseline_run(Baseline::FaultFree).harm.is_some() {
            return HarmSource::OtherHarm(summary());
        }
        HarmSource::Faults(
            self.original().scenario.explain().ok().and_then(|run| run.report.cause_clause),
        )
    }
}
