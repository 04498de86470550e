//! Finds out what each pause and fault did, by rerunning the scenario without it.
//!
//! An effect has up to two sentences. The *circumstance* comes from the trace, and says what the
//! fault met: "B was only waiting". The *consequence* is the difference that the rerun shows.

use crate::analysis::cause::Suspect;
use crate::analysis::cause::circumstance::{Circumstance, Incident};
use crate::analysis::cause::rerun::{Damage, Outcomes, Reruns, WriteStatus};
use crate::check::{FindingId, Verdict};
use crate::report::{FaultImpact, Headline, Lead};
use crate::run::Run;
use crate::scenario::Scenario;
use crate::sim::id::ProcessId;
use crate::sim::sort::SortCompact as _;
use crate::sim::time::Duration;
use crate::trace::describe::{self, short_duration};
use crate::trace::{RunInfo, WriteStep};

/// A fault with all that is known about its effect.
struct Account<'a> {
    suspect: &'a Suspect,
    incident: &'a Incident,
    circumstance: Option<Circumstance>,
    /// `None` if the rerun did not fit in the budget.
    consequence: Option<Consequence>,
}

/// The most important difference between a run and its rerun without a fault.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Consequence {
    /// The two runs do different harm, or only one does any.
    Harm {
        actual: Option<Damage>,
        otherwise: Option<Damage>,
    },
    /// A write has another outcome without the fault.
    Write {
        write: WriteStep,
        actual: WriteStatus,
        otherwise: WriteStatus,
    },
    /// Only one of the two runs is degraded.
    Hindrance {
        finding: Option<FindingId>,
        is_caused: bool,
    },
    /// A write is accepted more often in one of the two runs.
    Repeat {
        write: WriteStep,
        is_caused: bool,
    },
    /// The writes have the same outcomes, but this one arrives at another time.
    Timing {
        write: WriteStep,
        by: Duration,
        is_later: bool,
        /// Whether no other write moved.
        is_alone: bool,
    },
    /// The writes are the same, but the lock changes hands differently.
    Grants,
    Nothing,
}

impl Run {
    /// Fills in the report's fault effects, and lets them improve the headline's reason.
    ///
    /// `scenario` must have an `until`, and `suspects` must be all of its faults.
    pub(super) fn add_fault_impacts(
        &mut self,
        scenario: &Scenario,
        suspects: &[Suspect],
        reruns: &mut Reruns,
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
            let is_harmless =
                matches!(consequence, Some(Consequence::Grants | Consequence::Nothing));
            let circumstance = incident.circumstance(self, is_harmless);
            accounts.push(Account { suspect, incident, circumstance, consequence });
        }
        // Ties are broken by the wording, so that the order of the file does not matter.
        accounts.sort_compact_by_key(|it| (it.suspect.at, it.suspect.cause.to_string()));

        let effects = accounts.iter().filter_map(|account| account.effect(self)).collect();
        self.report.fault_impacts = effects;

        let run_info = &self.plan.run_info;
        let reasons = match self.report.lead {
            // Wrong clocks that caused an overlap are already the reason.
            Lead::Nothing if self.report.causes.is_empty() => {
                let closest = accounts.iter().min_by_key(|account| account.distance());
                closest.map(|account| account.close_call(run_info, &actual)).unwrap_or_default()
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
        // A headline that names a fault cannot be that of the calm run.
        let headline = self.report.headline.to_string();
        let mut faults = self.report.causes.iter().filter(|cause| cause.is_fault());
        if faults.any(|fault| headline.contains(&fault.predicate)) {
            return None;
        }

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
        let sentence = describe::sentence(run_info, &clause);
        let reason = self.report.headline.reason.as_ref();
        let both = reason.map(|reason| format!("{reason} {}", sentence.trim_end_matches('.')));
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
        let is_alone = shifts.clone().count() == 1;
        match shifts.max_by_key(|(write, by, _)| (is_own(*write), *by)) {
            Some((write, by, is_later)) => Self::Timing { write, by, is_later, is_alone },
            None if actual.grants != rerun.grants => Self::Grants,
            None => Self::Nothing,
        }
    }

    /// Returns a difference in the verdict or in the outcome of a write. A write of the client that
    /// `incident` affects comes first.
    fn decisive(actual: &Outcomes, rerun: &Outcomes, incident: Option<&Incident>) -> Option<Self> {
        if actual.damage != rerun.damage {
            return Some(Self::Harm { actual: actual.damage, otherwise: rerun.damage });
        }

        let affected = incident.and_then(|incident| incident.process);
        let writes = actual.writes.keys().chain(rerun.writes.keys());
        let changed = writes.filter(|write| actual.status(**write) != rerun.status(**write));
        if let Some(&write) = changed.min_by_key(|write| (Some(write.client) != affected, **write))
        {
            let otherwise = rerun.status(write);
            return Some(Self::Write { write, actual: actual.status(write), otherwise });
        }
        if actual.verdict != rerun.verdict {
            let is_caused = actual.verdict == Verdict::Degraded;
            let finding = if is_caused { actual.hindrance() } else { rerun.hindrance() };
            return Some(Self::Hindrance { finding, is_caused });
        }
        actual.writes.keys().find_map(|&write| {
            let count = actual.accepted_count(write);
            let otherwise = rerun.accepted_count(write);
            (count != otherwise).then_some(Self::Repeat { write, is_caused: count > otherwise })
        })
    }

    /// Returns whether this is more than a matter of timing.
    const fn is_decisive(self) -> bool {
        !matches!(self, Self::Timing { .. } | Self::Grants | Self::Nothing)
    }

    /// Describes the consequence, given the words for its fault: "the pause" or "A's pause".
    fn clause(self, run_info: &RunInfo, fault: &str) -> String {
        let has_writes = run_info.programs.iter().any(|program| !program.writes.is_empty());
        let without = |otherwise: &str| format!("without {fault}, {otherwise}");
        match self {
            Self::Harm { actual, otherwise: Some(damage) } => {
                let instead = if actual.is_some() { " instead" } else { "" };
                without(&format!("{}{instead}", describe_damage(run_info, damage)))
            }
            Self::Harm { actual: Some(Damage::LostUpdate(_)), .. } => {
                without("no update would have been lost")
            }
            Self::Harm { .. } => without("there would have been no harm"),
            Self::Hindrance { finding, is_caused } => {
                let hindrance = match finding {
                    Some(FindingId::NeedlessStepDown) => "a needless loss of the lease",
                    Some(FindingId::WorkStopped) => "a halt in the work",
                    Some(FindingId::ValidWriteRejected) => "the rejection of a valid write",
                    _ => "a long delay",
                };
                if is_caused {
                    format!("{fault} caused {hindrance}")
                } else {
                    format!("{fault} prevented {hindrance}")
                }
            }
            // The damage is the same, so another write would have done it.
            Self::Write {
                actual: WriteStatus::Harmful, otherwise: WriteStatus::InTime, ..
            } => format!("there is harm even without {fault}"),
            // An earlier attempt may have landed in time in this run too.
            Self::Write {
                write,
                actual: WriteStatus::Deduplicated,
                otherwise: WriteStatus::InTime,
            } => without(&format!(
                "no attempt at {} would have been skipped",
                name_write(run_info, write)
            )),
            Self::Write { write, otherwise, .. } => {
                let predicate = match otherwise {
                    WriteStatus::InTime => "have landed in time",
                    WriteStatus::Late => "have been late, but harmless",
                    WriteStatus::Harmful => "have done harm",
                    WriteStatus::Rejected => "have been rejected",
                    WriteStatus::Deduplicated => "have been a duplicate",
                    WriteStatus::Missing => "not have landed",
                };
                without(&format!("{} would {predicate}", name_write(run_info, write)))
            }
            Self::Repeat { write, is_caused } => {
                let write = name_write(run_info, write);
                if is_caused {
                    format!("{fault} made {write} land a second time")
                } else {
                    without(&format!("{write} would have landed a second time"))
                }
            }
            Self::Timing { write, by, is_later, .. } => {
                let write = name_write(run_info, write);
                let by = short_duration(by);
                if is_later {
                    format!("{fault} delayed {write} by {by}")
                } else {
                    format!("{fault} let {write} arrive {by} sooner")
                }
            }
            // The comparison does not cover the reads and writes of a Raft group's own register.
            _ if run_info.group.is_some() => format!("the verdict is the same without {fault}"),
            Self::Grants if has_writes => format!("{fault} changed no write"),
            Self::Grants => format!("{fault} did not change the verdict"),
            Self::Nothing => format!("{fault} changed nothing"),
        }
    }
}

/// Describes a harm that only a rerun has.
fn describe_damage(run_info: &RunInfo, damage: Damage) -> String {
    let clause = match damage {
        Damage::LostUpdate(client) => {
            return format!("{}'s update would have been lost", run_info.name(client));
        }
        Damage::Other(FindingId::LostUpdate) => "an update would have been lost",
        Damage::Other(FindingId::DuplicateEffect) => "work would have been done twice",
        Damage::Other(FindingId::StaleRead) => "a read would have been stale",
        Damage::Other(FindingId::StaleWriteAccepted) => "a stale write would have been accepted",
        Damage::Other(_) => "there would have been harm",
    };
    clause.to_owned()
}

fn name_write(run_info: &RunInfo, WriteStep { client, n }: WriteStep) -> String {
    format!("{}'s {}", run_info.name(client), run_info.write_noun(client, n))
}

/// How far a fault was from changing a write, nearest first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Distance {
    /// It did change one, for example by preventing harm.
    None,
    /// It held up a holder, which had this much of its lease left when its write arrived.
    Margin(Duration),
    /// It changed when a write arrived or who held the lock.
    Timing,
    /// It met a holder.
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
            _ if !self.incident.has_started() => None,
            None => Some(format!("the run is too large to test it without {noun}")),
            // The search for causes has removed the other faults first, and found this one enough.
            Some(consequence) if is_blamed && !consequence.is_decisive() => {
                Some(format!("{noun} is one of several causes"))
            }
            Some(consequence) => Some(consequence.clause(run_info, &noun)),
        };
        let circumstance = self.circumstance.as_ref().map(|it| it.clause.clone());
        let clauses = circumstance.into_iter().chain(consequence);
        let sentences: Vec<_> = clauses.map(|it| describe::sentence(run_info, &it)).collect();

        let at = self.suspect.at.min(run.report.history.end);
        let records = &run.trace.records;
        let nearest =
            records[..records.partition_point(|it| it.at <= at)].last().or(records.first());
        Some(FaultImpact {
            path: cause.path.clone(),
            at,
            event: self.incident.event.clone().unwrap_or_else(|| cause.to_string()),
            effect: sentences.join(" "),
            record: self.incident.records.first().copied().or(nearest.map(|it| it.number))?,
            records: self.incident.records.clone(),
        })
    }

    fn distance(&self) -> Distance {
        let margin = self.circumstance.as_ref().and_then(|it| it.margin);
        let meets_holder = self.circumstance.as_ref().is_some_and(|it| it.meets_holder);
        match (self.consequence, margin) {
            (Some(consequence), _) if consequence.is_decisive() => Distance::None,
            (Some(Consequence::Timing { .. }), Some(margin)) => Distance::Margin(margin),
            (Some(Consequence::Timing { .. } | Consequence::Grants), _) => Distance::Timing,
            _ if meets_holder => Distance::Holder,
            _ => Distance::Far,
        }
    }

    /// Describes the fault for the headline of a run in which nothing went wrong. Returns several
    /// clauses to choose from, longest first.
    fn close_call(&self, run_info: &RunInfo, actual: &Outcomes) -> Vec<String> {
        let noun = &self.incident.noun.full();
        let circumstance = self.circumstance.as_ref().map(|it| it.clause.clone());
        let Some(consequence) = self.consequence else { return Vec::from_iter(circumstance) };
        let plain = consequence.clause(run_info, noun);
        let Some(circumstance) = circumstance else { return vec![plain] };

        let summary = match consequence {
            _ if matches!(self.distance(), Distance::Margin(_)) => {
                return vec![circumstance, plain];
            }
            _ if consequence.is_decisive() => return vec![plain],
            Consequence::Timing { is_later: true, is_alone: false, .. } => {
                format!("{noun} only caused a delay")
            }
            Consequence::Timing { write, is_later: true, .. } => {
                format!("{noun} only delayed {}", name_write(run_info, write))
            }
            Consequence::Timing { .. } => format!("{noun} did no harm"),
            Consequence::Grants if actual.writes.is_empty() => format!("{noun} did no harm"),
            _ => plain.clone(),
        };
        vec![format!("{summary}: {circumstance}"), plain]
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
