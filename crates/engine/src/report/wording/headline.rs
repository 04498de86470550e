//! Builds the headline from a run's summary and its causes.

use std::fmt;

use crate::report::cause::{Cause, Topic, main_causes};
use crate::report::circumstance::Circumstance;
use crate::report::evidence::Proof;
use crate::report::hindrance::Hindrance;
use crate::report::missing::Stop;
use crate::report::outcome::Outcome;
use crate::report::summary::Summary;
use crate::report::wording::outcome::counted;
use crate::trace::history::History;
use crate::trace::{RunInfo, WriteStep, describe};

/// What happened in a run, and at most one reason. Displays as up to three sentences: "Storage
/// rejected A's late write. Token 33 is lower than 34."
///
/// The sentences are ready to print. Do not capitalize them, because they may start with a name.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Headline {
    /// The outcome, as a full sentence.
    pub outcome: String,
    /// A cause that a rerun has proved, or else a recorded fact, as a full sentence. A wait that is
    /// not the outcome comes here, with a sentence for its length and one for its reason.
    pub reason: Option<String>,
}

impl Headline {
    /// The most words in a headline, unless names have several words. Units count as words.
    pub const MAX_WORDS: usize = 28;

    /// States the outcome, with the most telling reason that fits.
    pub(crate) fn new(
        run_info: &RunInfo,
        history: &History,
        summary: &Summary,
        causes: &[Cause],
    ) -> Self {
        let drafts = drafts(run_info, history, summary, &main_causes(causes));
        let headlines = drafts.iter().map(|clauses| {
            let mut sentences = clauses.iter().map(|clause| describe::sentence(run_info, clause));
            let outcome = sentences.next().unwrap_or_default();
            Self { outcome, reason: sentences.reduce(|all, next| all + " " + &next) }
        });
        // If none fits, the shortest comes closest.
        let best = headlines.min_by_key(|it| it.word_count().max(Self::MAX_WORDS));
        best.expect("there is always a draft")
    }

    /// Returns the number of words in all sentences.
    pub fn word_count(&self) -> usize {
        let sentences = [&self.outcome].into_iter().chain(&self.reason);
        sentences.flat_map(|sentence| sentence.split_whitespace()).count()
    }
}

impl fmt::Display for Headline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.reason {
            Some(reason) => write!(f, "{} {reason}", self.outcome),
            None => f.write_str(&self.outcome),
        }
    }
}

/// Returns the clauses of each possible headline, best first.
fn drafts(
    run_info: &RunInfo,
    history: &History,
    summary: &Summary,
    causes: &[&Cause],
) -> Vec<Vec<String>> {
    let outcome = outcome_clause(run_info, summary, summary.outcome.clause(run_info, history));
    let hindrance = summary.hindrance.as_ref().map(|it| it.kind);
    let is_outcome = matches!(
        summary.outcome,
        Outcome::Hindered(_) | Outcome::Missing { step_down: Some(_), .. }
    );
    let Some(hindrance) = hindrance.filter(|it| it.is_explained() || !is_outcome) else {
        let reasons = reasons(run_info, summary, causes).into_iter();
        return reasons
            .map(|reason| vec![outcome.clone(), reason])
            .chain([vec![outcome.clone()]])
            .collect();
    };

    // The reason stays, so everything else gives way.
    let brief_outcome =
        (!summary.failed_writes.is_empty()).then(|| failures(run_info, &summary.failed_writes, ""));
    let mut drafts = Vec::new();
    for version in hindrance.abridgments() {
        let clause = version.clause(run_info);
        let reason = version
            .reason(run_info, history)
            .or_else(|| cause_clauses(causes).pop().filter(|_| !version.is_explained()));
        let mut starts = match summary.outcome {
            Outcome::Hindered(_) => vec![vec![outcome_clause(run_info, summary, clause.clone())]],
            _ if is_outcome => vec![vec![outcome.clone()]],
            _ => vec![vec![outcome.clone(), clause.clone()]],
        };
        starts.extend(brief_outcome.iter().map(|brief| vec![brief.clone(), clause.clone()]));
        if matches!(version, Hindrance::StepDown(_)) && version.is_explained() {
            starts.push(vec![outcome.clone()]);
        }
        drafts.extend(
            starts.into_iter().map(|start| start.into_iter().chain(reason.clone()).collect()),
        );
    }
    drafts
}

/// Adds the harm and the deposits that the outcome's own `clause` does not count.
fn outcome_clause(run_info: &RunInfo, summary: &Summary, mut clause: String) -> String {
    let others = summary.other_harm;
    if others.count > 0 {
        let noun = if others.has_reads { "more request" } else { "more write" };
        clause += &format!(", and {} did harm", counted(others.count, noun));
    }
    if !summary.other_deposits.is_empty() {
        let is_contrast = matches!(summary.outcome, Outcome::Landed { .. });
        let is_rest = summary.other_deposits.len() < summary.failed_writes.len();
        let failures =
            failures(run_info, &summary.other_deposits, if is_rest { "more " } else { "" });
        clause += &format!(", {} {failures}", if is_contrast { "but" } else { "and" });
    }
    clause
}

/// Says that writes did not land. An `adjective` for their number ends in a space.
fn failures(run_info: &RunInfo, writes: &[WriteStep], adjective: &str) -> String {
    let deposit = |write: &WriteStep| run_info.deposit(write.client, write.n);
    let subject = match writes {
        [only] => {
            let noun = deposit(only).unwrap_or_else(|| run_info.write_noun(only.client, only.n));
            format!("{}'s {noun}", run_info.name(only.client))
        }
        _ if writes.iter().all(|it| deposit(it).is_some()) => {
            format!("{} {adjective}deposits", writes.len())
        }
        _ => format!("{} {adjective}writes", writes.len()),
    };
    format!("{subject} did not land")
}

/// Returns the reasons for the outcome, best first.
fn reasons(run_info: &RunInfo, summary: &Summary, causes: &[&Cause]) -> Vec<String> {
    let circumstance = summary.circumstance.as_ref();
    let late = summary.late_writes;
    let late_clause = (late.count > 0).then(|| late.decision(run_info, "accepted", "late "));

    let mut reasons = Vec::new();
    if let Some(cause) = causes.first()
        && Some(cause.topic) > circumstance.and_then(Circumstance::topic)
        && !is_told(summary, cause)
    {
        // One client's fault does not explain why another's late write was accepted.
        let has_other_late_writes =
            late.count > 0 && (late.sender.is_none() || late.sender != cause.process);
        if cause.is_ordinary && has_other_late_writes {
            reasons.extend(late_clause.clone());
        } else {
            reasons.extend(cause_clauses(causes));
        }
    }
    reasons.extend(circumstance.and_then(|circumstance| circumstance.clause(run_info)));
    if matches!(
        summary.outcome,
        Outcome::LostUpdates(_) | Outcome::OutdatedReads(_) | Outcome::Oversold(_)
    ) {
        reasons.extend(late_clause);
    }
    reasons
}

/// Returns whether the outcome already names the cause, as in "A crashed and never wrote".
fn is_told(summary: &Summary, cause: &Cause) -> bool {
    let Outcome::Missing { writes, .. } = &summary.outcome else { return false };
    matches!(writes.stop, None | Some(Stop::Terminated(_)))
        && cause.topic == Topic::Disruption
        && cause.process == Some(writes.client)
}

/// Returns the ways to name all of `causes` in one clause, best first.
fn cause_clauses(causes: &[&Cause]) -> Vec<String> {
    let all: Vec<_> = causes.iter().map(ToString::to_string).collect();
    let [first, _, ..] = causes else { return all };
    let flaw = |cause: &Cause| match cause.proof {
        Some(Proof::Flaw { flaw, .. }) => Some(flaw),
        _ => None,
    };
    if flaw(first).is_some() && causes.iter().all(|cause| flaw(cause) == flaw(first)) {
        let names: Vec<_> = causes.iter().map(|cause| cause.subject.as_str()).collect();
        return vec![format!("{} each {}", describe::clients(&names), first.predicate)];
    }
    let brief = (first.topic == Topic::Clock).then(|| "the clocks disagreed".to_owned());
    [describe::list(&all)].into_iter().chain(brief).collect()
}
