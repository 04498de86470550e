//! Judges a design, as opposed to one of its runs.
//!
//! The rating combines the guarantee analysis, which finds either a proof or a *gap* in the
//! design's guards, with the search for harmful schedules of injected faults (*moves*).

use serde::{Deserialize, Serialize};

use crate::analysis::explore::TestedAssumption;
use crate::analysis::explore::counterexample::Counterexample;
use crate::analysis::explore::harness::Harness;
use crate::analysis::explore::moves::Move;
use crate::analysis::explore::progress::Blocked;
use crate::analysis::explore::search::{Baseline, Search};
use crate::analysis::guarantee::Gap;
use crate::check::FindingId;
use crate::scenario::Scenario;
use crate::sim::setting::keyword_enums;
use crate::sim::time::Duration;
use crate::trace::describe;

/// The weakness of a design that only the scenario's own run has harmed.
const INCIDENT: &str = "The faults in this scenario lead to harm.";

keyword_enums! {
    /// Whether a design keeps its data safe. Unlike an [`Answer`](super::Answer), a rating says
    /// nothing about the scenario's own run, or about a lock that can get stuck.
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
            Self::Lucky => "Not protected",
            Self::Broken => "Fails in normal operation",
        }
    }

    /// Returns whether no schedule can do harm.
    pub const fn is_safe(self) -> bool {
        matches!(self, Self::Protected | Self::NoData)
    }
}

/// The answer to "Is the data safe?".
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Safety {
    /// The rating of the design.
    pub rating: Rating,
    /// The reason for the rating, in one or two sentences. For [`Rating::Lucky`], it names the
    /// smallest harmful fault that the search found.
    pub sentence: String,
    /// A run that does harm, if one was found. To be easy to read, its faults may be larger than the
    /// smallest one.
    pub counterexample: Option<Scenario>,
    /// A sentence for a drawing of the counterexample, if its faults are not the smallest.
    pub caption: Option<String>,
    /// A run in which some client's write never takes effect, if that is the reason for
    /// [`Rating::Broken`].
    pub dropped_writes: Option<Scenario>,
    /// The exact timing of the smallest harmful faults, unless the sentence already has it.
    pub timing: Option<String>,
    /// The run that `timing` describes.
    #[doc(hidden)]
    pub timed_run: Option<Scenario>,
    /// The length of the smallest harmful fault, if that is one pause.
    #[doc(hidden)]
    pub harmful_pause: Option<Duration>,
    /// The assumptions of a protected design. Empty for every other rating.
    pub assumes: Vec<TestedAssumption>,
}

impl Search {
    /// Returns the rating so far.
    pub(super) fn rating(&self) -> Rating {
        if self.fault_free_harm().is_some() || self.dropped_writes().is_some() {
            Rating::Broken
        } else if self.stats.nearest.is_some() || self.incident.is_some() {
            Rating::Lucky
        } else if !self.is_proven() {
            Rating::NotKnown
        } else if self.guarantee.has_writes() {
            Rating::Protected
        } else {
            Rating::NoData
        }
    }

    /// Returns the rating so far with its explanation, but without counterexamples for the
    /// assumptions.
    pub(super) fn safety(&self) -> Safety {
        let rating = self.rating();
        let mut safety = Safety {
            rating,
            sentence: String::new(),
            counterexample: None,
            caption: None,
            dropped_writes: None,
            timing: None,
            timed_run: None,
            harmful_pause: None,
            assumes: Vec::new(),
        };
        match (rating, &self.stats.nearest, self.dropped_writes()) {
            (Rating::Broken, _, Some(blocked)) => {
                safety.sentence = self.describe_drop(blocked);
                safety.dropped_writes = Some(blocked.schedule.clone());
            }
            // A design that drops no writes is broken because it does harm.
            (Rating::Broken, ..) => {
                safety.sentence = self.fault_free_headline();
                let harness = self.harness(Baseline::FaultFree);
                safety.counterexample = self.fault_free_harm().map(|run| run.scenario(harness));
            }
            (Rating::Lucky, Some(nearest), _) => {
                let example = self.shortest.as_ref().unwrap_or(nearest);
                safety.sentence = self.describe_luck(example);
                let shown = self.illustration.as_ref().unwrap_or(nearest);
                if shown.moves != example.moves {
                    safety.caption = Some(self.describer_for(shown).caption(shown));
                }
                safety.counterexample = Some(shown.scenario(self.harness_of(shown)));
                let describer = self.describer_for(example);
                // The sentence falls back on the exact timing if the faults have no short
                // description.
                let is_short = describer.short_weakness(example).is_some();
                if is_short || (self.blames_entered_faults() && !example.moves.is_empty()) {
                    safety.timing = Some(describer.exact().counterexample(example));
                    safety.timed_run = Some(example.scenario(self.harness_of(example)));
                }
                if let [pause @ (Move::Pause { .. } | Move::Resize { .. })] = &example.moves[..]
                    && is_short
                    && !self.blames_entered_faults()
                {
                    safety.harmful_pause = pause.duration();
                }
            }
            (Rating::Lucky, None, _) => {
                safety.sentence = format!("{INCIDENT} {}", self.guarantee.reason);
                safety.counterexample.clone_from(&self.incident);
            }
            (Rating::Protected, ..) => {
                safety.sentence = self.describe_protection();
                safety.assumes = self.untested_assumptions();
            }
            (Rating::NoData, ..) => {
                safety.sentence = "This design has no writes, so only failover matters.".to_owned();
            }
            _ => safety.sentence = self.explain_not_known(),
        }
        safety
    }

    /// Names the smallest harmful fault found, without the reason that a guard fails to stop it.
    pub(super) fn weakness(&self) -> Option<String> {
        let example = self.shortest.as_ref().or(self.stats.nearest.as_ref());
        let incident = self.incident.as_ref().map(|_| INCIDENT.to_owned());
        example.map(|example| self.describe_weakness(example)).or(incident)
    }

    fn describe_weakness(&self, example: &Counterexample) -> String {
        let weakness = self.describer_for(example).weakness(example);
        let remark = match example.harm.id {
            _ if !example.repeats_write() => "",
            FindingId::StaleWriteAccepted | FindingId::LostUpdate => {
                " That has nothing to do with the lock being lost: the copy arrives after the next \
                 holder's write."
            }
            _ => " That has nothing to do with the lock.",
        };
        weakness + remark
    }

    /// Returns a sentence about clients that never get the lock, although nobody crashes.
    pub(super) fn starvation(&self) -> Option<String> {
        let blocked = self.blocked.as_ref()?;
        if blocked.after_crash_of.is_some() || blocked.starved.lock.is_empty() {
            return None;
        }
        Some(format!("Even without a fault, {}.", self.describer().blockage(blocked)))
    }

    /// Returns the run without faults if it does harm, even after the scenario's own end.
    fn fault_free_harm(&self) -> Option<Counterexample> {
        let harm = self.baseline_run(Baseline::FaultFree).harm?;
        Some(Counterexample::new(Baseline::FaultFree, &[], harm))
    }

    /// Returns the clients that get the lock, but whose writes never take effect.
    pub(super) fn dropped_writes(&self) -> Option<&Blocked> {
        self.blocked.as_ref().filter(|blocked| blocked.starved.lock.is_empty())
    }

    fn describe_drop(&self, blocked: &Blocked) -> String {
        let clause = self.describer().blockage(blocked);
        let sentence = describe::sentence(&self.original().plan.run_info, &clause);
        if self.gap_explains_dropped_writes() {
            format!("{sentence} {}", self.guarantee.reason)
        } else {
            sentence
        }
    }

    /// Returns whether the scenario's own faults break an assumption of its guarantee.
    fn blames_entered_faults(&self) -> bool {
        self.has_faults() && !self.broken_assumption_clauses().is_empty()
    }

    fn describe_luck(&self, example: &Counterexample) -> String {
        if self.blames_entered_faults() {
            return format!(
                "The design is protected only if {}. The faults that you entered break that assumption.",
                describe::clauses(&self.broken_assumption_clauses())
            );
        }

        let weakness = self.describe_weakness(example);
        if example.repeats_write() {
            return weakness;
        }
        // A fault alone does not say why a guard that is present fails. The gaps listed here mean
        // that there is no guard, which needs no explanation.
        match self.first_gap() {
            None if example.harm.id == FindingId::HalfDone => {
                format!("{weakness} {}", self.guarantee.reason)
            }
            None | Some(Gap::Unchecked | Gap::NotDeduplicated | Gap::UnconfirmedRead) => {
                weakness + self.session_remark(example)
            }
            Some(Gap::OwnWritesUnordered | Gap::ReadNotFenced)
                if example.harm.id == FindingId::DuplicateEffect =>
            {
                weakness
            }
            Some(_) if example.harm.id == FindingId::HalfDone => weakness,
            Some(Gap::TokensRepeat | Gap::TokensReset(_)) if self.tokens_increase(example) => {
                format!("{weakness} There is a second flaw. {}", self.guarantee.reason)
            }
            Some(_) => format!("{weakness} {}", self.guarantee.reason),
        }
    }

    /// A session is renewed from the start of the wait for the lock, so even a short job can meet its
    /// worst moment. The search never lets the holder wait.
    fn session_remark(&self, example: &Counterexample) -> &'static str {
        let Harness { scenario, plan, .. } = self.original();
        let job = Some(scenario.longest_job());
        let applies = matches!(example.moves[..], [Move::Pause { .. }])
            && scenario.service.features().has_sessions
            && plan.clients.iter().all(|client| client.lease.renew_every > job);
        if applies { " Queuing for the lock may shorten that." } else { "" }
    }

    /// Returns whether each grant in the run of `example` has a higher token than the one before.
    fn tokens_increase(&self, example: &Counterexample) -> bool {
        example.scenario(self.harness_of(example)).run().is_ok_and(|run| {
            let tokens = run.report.history.grants.iter().map(|grant| grant.token);
            tokens.is_sorted_by(|earlier, later| earlier < later)
        })
    }

    fn describe_protection(&self) -> String {
        let assumptions = self.guarantee.assumptions.iter();
        let clauses: Vec<_> = assumptions.map(|assumed| assumed.sentence.as_str()).collect();
        let is_separate = self.original().plan.run_info.writes_to_several_resources();
        match &self.guarantee.mechanism {
            Some(mechanism) if is_separate && !clauses.is_empty() => {
                format!(
                    "{mechanism} The protection lasts as long as {}.",
                    describe::clauses(&clauses)
                )
            }
            Some(mechanism) if !clauses.is_empty() => {
                format!("The data is safe as long as {}. {mechanism}", describe::clauses(&clauses))
            }
            _ => self.guarantee.reason.clone(),
        }
    }
}
