//! Finds out what each pause and fault did, by rerunning the scenario without it.
//!
//! An effect has up to two sentences. The *circumstance* comes from the trace, and says what the
//! fault met: "B had already finished". The *consequence* is the difference that the rerun shows.

use crate::analysis::cause::Suspect;
use crate::analysis::cause::circumstance::Incident;
use crate::analysis::cause::rerun::{Outcomes, Reruns};
use crate::check::Verdict;
use crate::report::evidence::{Circumstance, Consequence, HolderFate, IdleState, WriteStatus};
use crate::report::{FaultImpact, Headline, Lead};
use crate::run::Run;
use crate::scenario::Scenario;
use crate::sim::id::ProcessId;
use crate::sim::sort::SortCompact as _;
use crate::sim::time::Duration;
use crate::trace::describe::{self};
use crate::trace::{RunInfo, WriteStep};

/// A fault with all that is known about its effect.
struct Account<'a> {
    suspect: &'a Suspect,
    incident: &'a Incident,
    circumstance: Option<Circumstance>,
    /// `None` if the rerun did not fit in the budget.
    consequence: Option<Consequence>,
}

impl Run {
    /// Fills in the report's fault effects, and lets them improve the headline's reason.
    ///
    /// `scenario` must have an `until`, and `suspects` must be all of its faults. `names_fault`
    /// says whether the headline already has a fault as its reason.
    pub(super) fn add_fault_impacts(
        &mut self,
        scenario: &Scenario,
        suspects: &[Suspect],
        reruns: &mut Reruns,
        names_fault: bool,
    ) {
        let incidents: Vec<_> =
            suspects.iter().filter_map(|it| Some((it, it.incident.as_ref()?))).collect();
        if incidents.is_empty() {
            return;
        }

        reruns.renew_budget(self);
        let actual = reruns.replay(self);
        let mut accounts = Vec::new();
        for (suspect, incident) in incidents {
            let mut trial = scenario.clone();
            (suspect.remove)(&mut trial);
            let rerun = reruns.run(&trial).ok().filter(|_| !actual.is_truncated());
            let consequence = rerun.map(|rerun| Consequence::between(&actual, &rerun, incident));
            let is_harmless = consequence == Some(Consequence::Nothing);
            let circumstance = incident.circumstance(self, is_harmless);
            accounts.push(Account { suspect, incident, circumstance, consequence });
        }
        accounts.sort_compact_by_key(|account| account.suspect.order());
        let effects = accounts.iter().filter_map(|account| account.effect(self)).collect();
        self.report.fault_impacts = effects;

        let run_info = &self.plan.run_info;
        let reasons = match self.report.lead {
            // Wrong clocks that caused an overlap are already the reason.
            Lead::Nothing if self.report.causes.is_empty() => {
                let closest = accounts.iter().min_by_key(|account| account.distance());
                // After an overlap, "no write was late" says more than that one came later.
                let closest = closest.filter(|it| {
                    self.report.overlaps.is_empty() || it.distance() != Distance::Timing
                });
                closest.map(|account| account.close_call(run_info)).unwrap_or_default()
            }
            Lead::Missing(client) => {
                let changed = || accounts.iter().filter(|it| it.kept_from_writing(client));
                // The headline already names the client's own crash, or the loss of its message.
                let is_told = changed().any(|it| it.incident.is_self_evident_for(client));
                let cause = changed().next_back().filter(|_| !is_told);
                Vec::from_iter(cause.map(|account| account.suspect.cause.to_string()))
            }
            _ => Vec::new(),
        };
        for reason in reasons {
            if self.try_reason(&reason) {
                break;
            }
        }
        if self.report.lead != Lead::Nothing
            && !names_fault
            && let Some(difference) = self.untold_difference(scenario, suspects, &actual, reruns)
        {
            self.add_to_headline(difference, &accounts);
        }
    }

    /// Returns the difference that the faults make together, if they change a write or the verdict
    /// and the run would have the same headline without them.
    fn untold_difference(
        &self,
        scenario: &Scenario,
        suspects: &[Suspect],
        actual: &Outcomes,
        reruns: &mut Reruns,
    ) -> Option<Consequence> {
        let mut calm = scenario.clone();
        // Remove from the back, so that the indexes of the other faults stay valid.
        for suspect in suspects.iter().rev().filter(|suspect| suspect.incident.is_some()) {
            (suspect.remove)(&mut calm);
        }
        let rerun = reruns.run(&calm).ok()?;
        if rerun.is_uneventful() || rerun.has_same_decisions(actual) {
            return None;
        }
        let difference = Consequence::decisive(actual, &rerun, None)?;
        (calm.explain().ok()?.report.headline == self.report.headline).then_some(difference)
    }

    /// Adds a sentence about `difference` to the headline, or else replaces the reason with it.
    fn add_to_headline(&mut self, difference: Consequence, accounts: &[Account<'_>]) {
        let run_info = &self.plan.run_info;
        let account = accounts.iter().find(|account| account.consequence == Some(difference));
        let noun = account.map_or("the faults".to_owned(), |it| it.incident.noun.full());
        let clause = difference.clause(run_info, &noun);
        let sentence = describe::sentence_case(run_info, &clause);
        let reason = self.report.headline.reason.as_ref();
        let both = reason.map(|reason| format!("{reason} {sentence}"));
        if !both.is_some_and(|both| self.try_reason(&both)) {
            self.try_reason(&clause);
        }
    }

    /// Makes a clause the headline's reason if it fits. Returns whether it did.
    pub(super) fn try_reason(&mut self, clause: &str) -> bool {
        let reason = describe::sentence(&self.plan.run_info, clause);
        let outcome = self.report.headline.outcome.clone();
        let headline = Headline { outcome, reason: Some(reason) };
        let fits = headline.word_count() <= Headline::MAX_WORDS;
        if fits {
            self.report.headline = headline;
        }
        fits
    }
}

impl Consequence {
    /// Compares a run with its rerun without `incident`.
    fn between(actual: &Outcomes, rerun: &Outcomes, incident: &Incident) -> Self {
        if let Some(consequence) = Self::decisive(actual, rerun, Some(incident)) {
            return consequence;
        }
        let shifts = actual.writes.iter().filter_map(|(write, outcome)| {
            let otherwise = rerun.writes.get(write)?.at;
            let by = outcome.at.since(otherwise).max(otherwise.since(outcome.at));
            (by > Duration::ZERO).then_some((*write, by, outcome.at > otherwise))
        });
        let is_own = |write: WriteStep| incident.process == Some(write.client);
        match shifts.max_by_key(|(write, by, _)| (is_own(*write), *by)) {
            Some((write, by, is_later)) => Self::Timing { write, by, is_later },
            None if actual.verdict != rerun.verdict => Self::OtherVerdict(rerun.verdict),
            None => Self::Nothing,
        }
    }

    /// Returns a difference in the verdict or in the outcome of a write. A write of the client that
    /// `incident` affects comes first.
    fn decisive(actual: &Outcomes, rerun: &Outcomes, incident: Option<&Incident>) -> Option<Self> {
        match (actual.damage, rerun.damage) {
            (Some(harm), None) => return Some(Self::CausedHarm(harm)),
            (None, Some(harm)) => return Some(Self::PreventedHarm(harm)),
            (one, other) if one != other => return Some(Self::OtherHarm),
            _ => {}
        }

        let affected = incident.and_then(|incident| incident.process);
        let writes = actual.writes.keys().chain(rerun.writes.keys());
        let changed = writes.filter(|write| actual.status(**write) != rerun.status(**write));
        if let Some(&write) = changed.min_by_key(|write| (Some(write.client) != affected, **write))
        {
            let otherwise = rerun.status(write);
            if actual.status(write) == WriteStatus::Harmful && otherwise == WriteStatus::InTime {
                return Some(Self::OtherHarm);
            }
            return Some(Self::Write { write, actual: actual.status(write), otherwise });
        }
        if actual.verdict == Verdict::Degraded
            && rerun.verdict == Verdict::Safe
            && let Some(finding) = actual.hindrance()
        {
            return Some(Self::Hindrance(finding));
        }
        actual.writes.keys().find_map(|&write| {
            let count = actual.accepted_count(write);
            let otherwise = rerun.accepted_count(write);
            (count != otherwise).then_some(Self::Repeat { write, is_caused: count > otherwise })
        })
    }

    /// Returns whether this is more than a matter of timing.
    const fn is_decisive(self) -> bool {
        !matches!(self, Self::Timing { .. } | Self::OtherVerdict(_) | Self::Nothing)
    }
}

/// How far a fault was from changing a write, nearest first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Distance {
    /// It did change one, for example by preventing harm.
    None,
    /// It held up a holder, which had this much of its lease left when its write arrived.
    Margin(Duration),
    /// It changed when a write arrived.
    Timing,
    /// It met a holder or a message.
    Holder,
    Far,
}

impl Account<'_> {
    /// Returns `None` only if the trace is empty.
    fn effect(&self, run: &Run) -> Option<FaultImpact> {
        let run_info = &run.plan.run_info;
        let cause = &self.suspect.cause;
        let is_blamed = run.report.causes.iter().any(|other| other.path == cause.path);
        let noun = self.incident.noun.short();
        let consequence = match self.consequence {
            _ if !self.incident.has_started() && self.circumstance.is_some() => None,
            None => Some(format!("the run is too large to test it without {noun}")),
            // The search for causes has removed the other faults first, and found this one enough.
            Some(consequence) if is_blamed && !consequence.is_decisive() => {
                Some(format!("{noun} is one of several causes"))
            }
            Some(consequence) => Some(consequence.clause(run_info, &noun)),
        };
        let circumstance = self.circumstance.as_ref().map(|it| it.clause(run_info));
        let clauses = circumstance.into_iter().chain(consequence);
        let sentences: Vec<_> = clauses.map(|it| describe::sentence(run_info, &it)).collect();

        let at = self.suspect.at.min(run.report.history.end);
        let records = &run.trace.records;
        let nearest =
            records[..records.partition_point(|it| it.at <= at)].last().or(records.first());
        Some(FaultImpact {
            path: cause.path.clone(),
            at,
            event: match self.circumstance {
                // A pause after a step that never ran has no time of its own.
                Some(Circumstance::Idle { state: IdleState::Down, .. })
                    if at < run.report.history.end =>
                {
                    format!("{} was due", self.incident.noun.full())
                }
                _ => self.incident.event.clone().unwrap_or_else(|| cause.to_string()),
            },
            effect: sentences.join(" "),
            period: self.incident.range,
            circumstance: self.circumstance.clone(),
            consequence: self.consequence,
            record: self.incident.records.first().copied().or(nearest.map(|it| it.number))?,
            records: self.incident.records.clone(),
        })
    }

    fn distance(&self) -> Distance {
        let fate = match self.circumstance {
            Some(Circumstance::Holder { fate, .. }) => Some(fate),
            _ => None,
        };
        let met_message = matches!(self.circumstance, Some(Circumstance::Lost { .. }));
        match (self.consequence, fate) {
            (Some(consequence), _) if consequence.is_decisive() => Distance::None,
            (Some(Consequence::Timing { .. }), Some(HolderFate::TimelyWrite { write, expiry })) => {
                Distance::Margin(expiry.since(write.at))
            }
            (Some(Consequence::Timing { .. }), Some(HolderFate::OutlivedTtl { .. })) => {
                Distance::Margin(Duration::ZERO)
            }
            (Some(Consequence::Timing { .. }), _) => Distance::Timing,
            _ if fate.is_some() || met_message => Distance::Holder,
            _ => Distance::Far,
        }
    }

    /// Describes the fault for the headline of a run in which nothing went wrong. Returns several
    /// clauses to choose from, longest first.
    fn close_call(&self, run_info: &RunInfo) -> Vec<String> {
        let noun = &self.incident.noun.full();
        let circumstance = self.circumstance.as_ref().map(|it| it.clause(run_info));
        let Some(consequence) = self.consequence else { return Vec::from_iter(circumstance) };
        let plain = consequence.clause(run_info, noun);
        let Some(circumstance) = circumstance else { return vec![plain] };

        match self.distance() {
            Distance::None => vec![plain],
            // After "Both writes landed", this would seem to be about the writes.
            _ if matches!(self.circumstance, Some(Circumstance::NotHeld(_))) => vec![plain],
            Distance::Margin(_) => vec![circumstance, plain],
            // Two sentences, because the circumstance need not be the reason for the consequence.
            _ => vec![
                format!("{circumstance}. {}", describe::sentence_case(run_info, &plain)),
                plain,
            ],
        }
    }

    /// Returns whether a write of `client` is missing only because of this fault.
    fn kept_from_writing(&self, client: ProcessId) -> bool {
        matches!(
            self.consequence,
            Some(Consequence::Write { write, otherwise, .. })
                if write.client == client && otherwise != WriteStatus::Missing
        )
    }
}
