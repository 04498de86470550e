//! Judges a design, as opposed to one of its runs.

use serde::{Deserialize, Serialize};

use crate::analysis::explore::counterexample::Counterexample;
use crate::analysis::explore::describe::Describer;
use crate::analysis::explore::moves::Move;
use crate::analysis::explore::progress::Blocked;
use crate::analysis::explore::runner::Runner;
use crate::analysis::explore::search::{Baseline, Search};
use crate::analysis::explore::{Answer, TestedAssumption};
use crate::analysis::guarantee::Gap;
use crate::scenario::Scenario;
use crate::sim::setting::keyword_enums;
use crate::trace::describe;

keyword_enums! {
    /// Whether a design keeps its data safe. Unlike an [`Answer`], a rating says nothing about the
    /// scenario's own run, or about a lock that can get stuck.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum Rating {
        /// The analysis covers every access, so no schedule within the assumptions does harm.
        Protected = "protected",
        /// No client writes, so there is nothing to protect.
        NoData = "no-data",
        /// The analysis does not cover some access, but the search has found no harm.
        NotKnown = "not-known",
        /// Some fault leads to harm.
        Lucky = "lucky",
        /// The design does harm, or drops writes, without any fault.
        Broken = "broken",
    }
}

impl Rating {
    /// Returns the answer to "Is the data safe?".
    pub const fn title(self) -> &'static str {
        match self {
            Self::Protected => "Protected",
            Self::NoData => "No data to protect",
            Self::NotKnown => "Not known",
            Self::Lucky => "Lucky, not protected",
            Self::Broken => "Broken without any fault",
        }
    }

    /// Returns whether no schedule can do harm.
    pub const fn is_safe(self) -> bool {
        matches!(self, Self::Protected | Self::NoData)
    }
}

/// The answer to "Is the data safe?".
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Safety {
    /// The rating of the design.
    pub rating: Rating,
    /// The reason for the rating, in one or two sentences. For [`Rating::Lucky`], it names the
    /// smallest harmful fault that the search found.
    pub sentence: String,
    /// A run that does harm, if one was found.
    pub counterexample: Option<Scenario>,
    /// The counterexample with a slightly longer pause or delay, which is easier to read. At the
    /// smallest harmful length, the events that race happen at almost the same time.
    pub illustration: Option<Scenario>,
    /// The exact timing of the faults in the counterexample, as a sentence, if it has any.
    pub timing: Option<String>,
    /// The assumptions of a protected design. Empty for every other rating.
    pub assumes: Vec<TestedAssumption>,
}

impl Search {
    /// Returns the rating so far.
    pub(super) fn rating(&self) -> Rating {
        if self.harms_without_faults() || self.dropped_writes().is_some() {
            Rating::Broken
        } else if self.stats.nearest.is_some() {
            Rating::Lucky
        } else if !self.is_proven() {
            Rating::NotKnown
        } else if self.guarantee.has_writes() {
            Rating::Protected
        } else {
            Rating::NoData
        }
    }

    /// Returns the rating so far with its explanation, but without an illustration, and without
    /// counterexamples for the assumptions.
    pub(super) fn safety(&self) -> Safety {
        let rating = self.rating();
        let mut safety = Safety {
            rating,
            sentence: String::new(),
            counterexample: None,
            illustration: None,
            timing: None,
            assumes: Vec::new(),
        };
        match (rating, &self.stats.nearest, self.dropped_writes()) {
            (Rating::Broken, _, Some(blocked)) => safety.sentence = self.describe_drop(&blocked),
            (Rating::Broken, ..) => {
                let fault_free = self.harness(Baseline::FaultFree);
                let report = fault_free.report(&fault_free.scenario);
                safety.sentence = report.map(|run| run.headline.to_string()).unwrap_or_default();
                safety.counterexample = Some(fault_free.scenario.clone());
            }
            (Rating::Lucky, Some(example), _) => {
                let harness = self.harness_of(example);
                let describer = Describer::new(&self.original().scenario, harness);
                safety.sentence = self.describe_luck(example, &describer);
                safety.counterexample = Some(example.scenario(harness));
                safety.timing = Some(describer.counterexample(example)).filter(|timing| {
                    !example.moves.is_empty() && !safety.sentence.contains(timing)
                });
            }
            (Rating::Protected, ..) => {
                let assumptions = self.guarantee.assumptions.iter();
                safety.sentence = self.describe_protection();
                safety.assumes =
                    assumptions.map(|assumed| self.describe_assumption(assumed, None)).collect();
            }
            (Rating::NoData, ..) => {
                safety.sentence = "This design has no writes, so only failover matters.".to_owned();
            }
            _ => safety.sentence = self.sentence(Answer::NotKnown, None),
        }
        safety
    }

    /// Names the smallest harmful fault found, without the reason that a guard fails to stop it.
    pub(super) fn weakness(&self) -> Option<String> {
        let example = self.stats.nearest.as_ref()?;
        Some(Describer::new(&self.original().scenario, self.harness_of(example)).weakness(example))
    }

    /// Returns [`Safety::illustration`], if the same harm results.
    pub(super) fn illustration(&self) -> Option<Scenario> {
        const SECOND: u64 = 1_000_000;
        let mut example = self.stats.nearest.clone().filter(|_| self.rating() == Rating::Lucky)?;
        let [only_move @ (Move::Pause { .. } | Move::Delay { .. })] = example.moves[..] else {
            return None;
        };
        let smallest = only_move.duration()?.micros();
        let longer = smallest + smallest / 3;
        let rounded = if longer > 2 * SECOND { longer.next_multiple_of(SECOND) } else { longer };
        let mut harness = self.harness_of(&example).clone();
        let mut runner = Runner::new(&self.guarantee, &[]);
        example
            .try_duration(&mut runner, &mut harness, 0, rounded)
            .then(|| example.scenario(&harness))
    }

    /// Returns a sentence about clients that never get the lock, although nobody crashes.
    pub(super) fn starvation(&self) -> Option<String> {
        let blocked = self.blocked.filter(|blocked| blocked.after_crash_of.is_none())?;
        let original = self.original();
        let clause = Describer::new(&original.scenario, original).blockage(&blocked);
        (!blocked.starved.lock.is_empty()).then(|| format!("Even without a fault, {clause}."))
    }

    fn harms_without_faults(&self) -> bool {
        let end = self.harness(Baseline::FaultFree).end;
        self.baseline_run(Baseline::FaultFree).harm.is_some_and(|harm| harm.at <= end)
    }

    /// Returns the clients that get the lock, but whose writes never take effect.
    pub(super) fn dropped_writes(&self) -> Option<Blocked> {
        self.blocked.filter(|blocked| blocked.starved.lock.is_empty())
    }

    fn describe_drop(&self, blocked: &Blocked) -> String {
        let original = self.original();
        let clause = Describer::new(&original.scenario, original).blockage(blocked);
        let sentence = describe::sentence(&original.plan.run_info, &clause);
        match self.guarantee.gaps().next() {
            Some((_, Gap::NoLock | Gap::NoToken | Gap::LocksOut)) => {
                format!("{sentence} {}", self.guarantee.reason)
            }
            _ => sentence,
        }
    }

    fn describe_luck(&self, example: &Counterexample, describer: &Describer<'_>) -> String {
        let broken = self.guarantee.broken.iter();
        let clauses: Vec<_> = broken.map(|broken| broken.sentence.as_str()).collect();
        if !clauses.is_empty() && self.has_faults() {
            return format!(
                "The data is safe only if {}. The faults that you entered break that assumption.",
                describe::clauses(&clauses)
            );
        }
        let weakness = describer.weakness(example);
        // A fault alone does not say why a guard that is present fails.
        match self.guarantee.gaps().next() {
            None | Some((_, Gap::Unchecked | Gap::NotDeduplicated | Gap::UnconfirmedRead)) => {
                weakness
            }
            Some(_) => format!("{weakness} {}", self.guarantee.reason),
        }
    }

    fn describe_protection(&self) -> String {
        let assumptions = self.guarantee.assumptions.iter();
        let clauses: Vec<_> = assumptions.map(|assumed| assumed.sentence.as_str()).collect();
        match &self.guarantee.mechanism {
            Some(mechanism) if !clauses.is_empty() => {
                format!("The data is safe as long as {}. {mechanism}", describe::clauses(&clauses))
            }
            _ => self.guarantee.reason.clone(),
        }
    }
}
