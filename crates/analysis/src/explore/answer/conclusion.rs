//! Rates a design, and says why.
//!
//! The rating combines the guarantee analysis, which finds either a proof or a *gap* in the
//! design's checks, with the search for harmful schedules of injected faults (*moves*).

use serde::{Deserialize, Serialize};

use crate::explore::answer::assumption::TestedAssumption;
use crate::explore::answer::coverage::Coverage;
use crate::explore::answer::wording::Describer;
use crate::explore::execute::counterexample::{Baseline, Counterexample};
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::moves::Move;
use crate::explore::search::liveness::Blocked;
use crate::explore::search::systematic::Search;
use crate::guarantee::{Breach, Gap};
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe;
use leaseline_engine::verdict::{FindingId, Rating};

/// The weakness of a design that only the scenario's own run has harmed.
const INCIDENT: &str = "The faults in this scenario lead to harm.";

/// The rating of a design, with its reason and its evidence.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Conclusion {
    /// Whether the design can do harm.
    pub rating: Rating,
    /// The rating that the design would have if it blocked no client.
    pub data_rating: Rating,
    /// Whether the design does harm, or drops writes, without any fault.
    pub needs_no_fault: bool,
    /// The reason for the rating, in a few sentences. For [`Rating::Unprotected`], it names the
    /// smallest harmful fault that the search found.
    pub sentence: String,
    /// A run that does harm, if one was found. To be easy to read, its faults may be larger than the
    /// smallest one.
    pub counterexample: Option<Scenario>,
    /// A sentence for a drawing of the counterexample, if its faults are not the smallest.
    pub caption: Option<String>,
    /// A run in which some client never makes progress, if one was found.
    pub blocked_run: Option<Scenario>,
    /// The exact timing of the smallest harmful faults, unless the sentence already has it.
    pub timing: Option<String>,
    /// The run that `timing` describes.
    pub timed_run: Option<Scenario>,
    /// The length of the smallest harmful fault, if that is one pause.
    pub harmful_pause: Option<Duration>,
    /// The harmful run closest to the scenario's own, if [`Explorer::with_attack`] asked for it.
    ///
    /// [`Explorer::with_attack`]: crate::explore::Explorer::with_attack
    pub attack: Option<Attack>,
    /// The assumptions under which the data is protected. Empty if it is not.
    pub assumes: Vec<TestedAssumption>,
    /// The extent of the search.
    pub coverage: Coverage,
}

/// A change to a scenario's pauses and faults that makes its run harmful.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Attack {
    /// The harmful run.
    pub scenario: Scenario,
    /// The change and the harm, in one or two sentences.
    pub sentence: String,
}

impl Conclusion {
    /// Returns whether no run does harm, and every client's writes can take effect.
    pub fn is_sound(&self) -> bool {
        matches!(self.data_rating, Rating::Protected | Rating::NoData) && !self.needs_no_fault
    }

    /// Returns whether the design is sound, and has data to protect.
    pub fn protects_data(&self) -> bool {
        self.is_sound() && self.data_rating == Rating::Protected
    }
}

impl Search {
    /// Returns the rating so far with its explanation, but without counterexamples for the
    /// assumptions.
    pub(crate) fn conclusion(&self) -> Conclusion {
        let rating = self.rating();
        let data_rating = self.data_rating();
        let blocked = self.blocked.as_ref().filter(|_| rating == Rating::Blocked);
        let is_protected = data_rating == Rating::Protected;
        let mut conclusion = Conclusion {
            rating,
            data_rating,
            needs_no_fault: self.fault_free_harm().is_some() || self.dropped_writes().is_some(),
            sentence: String::new(),
            counterexample: None,
            caption: None,
            blocked_run: self.blocked.as_ref().map(|blocked| blocked.schedule.clone()),
            timing: None,
            timed_run: None,
            harmful_pause: None,
            attack: None,
            assumes: if is_protected { self.untested_assumptions() } else { Vec::new() },
            coverage: self.coverage(),
        };
        conclusion.sentence = match data_rating {
            _ if let Some(blocked) = blocked => self.describe_blockage(blocked),
            Rating::Unprotected => self.add_evidence(&mut conclusion),
            Rating::Protected => self.describe_protection(),
            Rating::NoData => "This design has no writes, so only failover matters.".to_owned(),
            Rating::Unknown | Rating::Blocked => self.describe_doubt(),
        };
        if rating == Rating::Unprotected
            && let Some(dropped) = self.dropped_writes()
        {
            conclusion.sentence += &format!(" Also, {}.", self.describer().blockage(dropped));
        }
        conclusion
    }

    /// Adds the runs that show an unprotected design's harm, and returns the reason for its rating.
    fn add_evidence(&self, conclusion: &mut Conclusion) -> String {
        if let Some(run) = self.fault_free_harm() {
            let injector = self.injector(Baseline::FaultFree);
            conclusion.counterexample = Some(run.scenario(injector));
            let headline = injector.report().map(|it| it.headline.to_string()).unwrap_or_default();
            return format!("It does harm even without a pause or a crash. {headline}");
        }
        let Some(nearest) = &self.stats.nearest else {
            conclusion.counterexample.clone_from(&self.incident);
            return self.describe_incident();
        };

        let example = self.shortest.as_ref().unwrap_or(nearest);
        // Harm that needs no fault is shown without one.
        let clearer = self.illustration.as_ref().unwrap_or(nearest);
        let shown = if example.moves.is_empty() { example } else { clearer };
        if shown.moves != example.moves {
            conclusion.caption = Some(self.describer_for(shown).caption(shown));
        }
        conclusion.counterexample = Some(shown.scenario(self.injector_of(shown)));

        // The sentence falls back on the exact timing if the faults have no short description.
        let describer = self.describer_for(example);
        let is_short = describer.short_weakness(example).is_some();
        if is_short || (self.blames_entered_faults() && !example.moves.is_empty()) {
            conclusion.timing = Some(describer.exact().counterexample(example));
            conclusion.timed_run = Some(example.scenario(self.injector_of(example)));
        }
        if let [pause @ (Move::Pause { .. } | Move::Resize { .. })] = &example.moves[..]
            && is_short
            && !self.blames_entered_faults()
        {
            conclusion.harmful_pause = pause.duration();
        }
        self.describe_harm(example)
    }

    /// Explains harm that only the scenario's own run has shown.
    fn describe_incident(&self) -> String {
        let run = self.incident.as_ref().and_then(|scenario| scenario.run().ok());
        let is_reordered =
            run.is_some_and(|it| it.report.has_finding(FindingId::OwnWritesReordered));
        let mut assumptions = self.guarantee.assumptions.iter();
        match assumptions
            .find(|it| is_reordered && matches!(it.breach, Breach::OwnWritesReordered(_)))
        {
            Some(broken) => describe_breach(&[&broken.sentence]),
            None => format!("{INCIDENT} {}", self.guarantee.reason),
        }
    }

    /// Returns the clearest harmful run that is close to the scenario, if the search has found one.
    pub(crate) fn attack(&self) -> Option<Attack> {
        let example = self.illustration.as_ref().or(self.stats.nearest.as_ref())?;
        let mut sentence = self.describer_for(example).counterexample(example);
        // A schedule alone does not say why a check that is present fails.
        let needs_reason = match self.first_gap() {
            None => example.harm.id == FindingId::HalfDone,
            Some(gap) => !matches!(gap, Gap::Unchecked | Gap::UnconfirmedRead),
        };
        if needs_reason {
            sentence += &format!(" {}", self.guarantee.reason);
        }
        Some(Attack { scenario: example.scenario(self.injector_of(example)), sentence })
    }

    pub(crate) fn coverage(&self) -> Coverage {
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

    /// Returns the gap that the analysis gives as its reason.
    pub(crate) fn first_gap(&self) -> Option<Gap> {
        self.guarantee.gaps().next().map(|(_, gap)| gap)
    }

    /// Returns a describer for the scenario as written.
    pub(crate) fn describer(&self) -> Describer<'_> {
        Describer::new(&self.original().scenario, self.original())
    }

    /// Returns a describer for the version of the scenario that `example` starts from.
    pub(crate) fn describer_for<'a>(&'a self, example: &'a Counterexample) -> Describer<'a> {
        Describer::new(&self.original().scenario, self.injector_of(example))
    }

    fn describe_doubt(&self) -> String {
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

    /// Names the smallest harmful fault found, without the reason that a check fails to stop it.
    pub(crate) fn weakness(&self) -> Option<String> {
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
    pub(crate) fn starvation(&self) -> Option<String> {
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

    fn describe_blockage(&self, blocked: &Blocked) -> String {
        let data = match self.data_rating() {
            Rating::Protected => "The data is safe",
            Rating::NoData => "There is no data to harm",
            _ => "No harm was found",
        };
        let sentence = format!("{data}, but {}.", self.describer().blockage(blocked));
        let is_rejected_by_gap = matches!(
            self.first_gap(),
            Some(Gap::NoLock | Gap::NoToken | Gap::LocksOut | Gap::TokensReset(_))
        );
        if blocked.starved.lock.is_empty() && is_rejected_by_gap {
            format!("{sentence} {}", self.guarantee.reason)
        } else {
            sentence
        }
    }

    /// Returns whether the scenario's own faults break an assumption of its guarantee.
    fn blames_entered_faults(&self) -> bool {
        self.has_faults() && !self.guarantee.broken.is_empty()
    }

    fn describe_harm(&self, example: &Counterexample) -> String {
        if self.blames_entered_faults() {
            let broken = self.guarantee.broken.iter().map(|assumed| assumed.sentence.as_str());
            return describe_breach(&Vec::from_iter(broken));
        }

        let weakness = self.describe_weakness(example);
        if example.repeats_write() {
            return weakness;
        }
        // A fault alone does not say why a check that is present fails. The gaps listed here mean
        // that there is no check, which needs no explanation.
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
        let Injector { scenario, plan, .. } = self.original();
        let job = Some(scenario.longest_job());
        let applies = matches!(example.moves[..], [Move::Pause { .. }])
            && scenario.service.features().has_sessions
            && plan.clients.iter().all(|client| client.lease.renew_every > job);
        if applies { " Queuing for the lock may shorten that." } else { "" }
    }

    /// Returns whether each grant in the run of `example` has a higher token than the one before.
    fn tokens_increase(&self, example: &Counterexample) -> bool {
        example.scenario(self.injector_of(example)).run().is_ok_and(|run| {
            let tokens = run.report.history.grants.iter().map(|grant| grant.token);
            tokens.is_sorted_by(|earlier, later| earlier < later)
        })
    }

    fn describe_protection(&self) -> String {
        let count = self.guarantee.assumptions.len();
        match &self.guarantee.mechanism {
            Some(mechanism) if count == 1 => {
                format!("{mechanism} The protection rests on one assumption.")
            }
            Some(mechanism) if count > 1 => {
                format!("{mechanism} The protection rests on {count} assumptions.")
            }
            _ => self.guarantee.reason.clone(),
        }
    }
}

/// Says that the scenario breaks these assumptions.
fn describe_breach(clauses: &[&str]) -> String {
    format!(
        "The design is protected only if {}. The faults that you entered break that assumption.",
        describe::clauses(clauses)
    )
}
