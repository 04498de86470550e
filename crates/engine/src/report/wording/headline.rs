//! Builds the headline from a run's summary and its causes.

use std::fmt;

use crate::report::cause::{Cause, Topic, main_causes};
use crate::report::circumstance::Circumstance;
use crate::report::evidence::{Flaw, Proof};
use crate::report::missing::Stop;
use crate::report::outcome::{Omission, Outcome};
use crate::report::summary::Summary;
use crate::report::wording::outcome::counted;
use crate::trace::history::History;
use crate::trace::{RunInfo, describe};

/// What happened in a run, and at most one reason. Displays as a few sentences: "Storage
/// rejected A's late write. Token 33 is lower than 34."
///
/// The sentences are ready to print. Do not capitalize them, because they may start with a name.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Headline {
    /// The outcome, as a full sentence. For an unfinished run, it counts the work.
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
        let count = summary.count.map(|count| count.clause(run_info));
        let drafts = drafts(run_info, history, summary, causes);
        let headlines = drafts.iter().map(|clauses| {
            let clauses = count.iter().chain(clauses);
            let mut sentences = clauses.map(|clause| describe::sentence(run_info, clause));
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

/// Returns the clauses of each possible headline, best first. They follow the count, if there is one.
fn drafts(
    run_info: &RunInfo,
    history: &History,
    summary: &Summary,
    causes: &[Cause],
) -> Vec<Vec<String>> {
    let outcome = outcome_clause(run_info, history, summary, &summary.outcome);
    let hindrance = summary.hindrance.as_ref().map(|it| it.kind);
    let is_outcome = matches!(
        summary.outcome,
        Outcome::Hindered(_) | Outcome::Missing { step_down: Some(_), .. }
    );
    // A wait must not read as the reason for what became of a write, or for work that it did not prevent.
    let is_rejection =
        matches!(summary.outcome, Outcome::Rejected { .. } | Outcome::Rejections { .. });
    let is_about_timing = matches!(
        summary.outcome,
        Outcome::LateWrites(_) | Outcome::Deduplicated(_) | Outcome::Reordered(_)
    );
    let has_own_reason = summary.count.is_some()
        || is_about_timing
        || (is_rejection && !reasons(run_info, summary, &[]).is_empty());
    let aside = hindrance.filter(|_| has_own_reason && !is_outcome);
    let mut causes = causes.to_vec();
    causes.retain(|cause| {
        let is_about_count = summary.count.is_some() && cause.proof == Some(Proof::Fault);
        (aside.is_none() || is_about_count) && !is_told(summary, cause)
    });
    let causes = &main_causes(&causes);

    let mut drafts = Vec::new();
    let Some(hindrance) =
        hindrance.filter(|it| aside.is_none() && (it.is_explained() || !is_outcome))
    else {
        // The time until the takeover is that same wait.
        let is_told = matches!(summary.circumstance, Some(Circumstance::Takeover { .. }))
            && summary.other_reasons.is_empty();
        let aside = aside.filter(|_| !is_told).and_then(|it| it.abridgments().pop());
        let aside = aside.map(|it| format!("also, {}", it.clause(run_info)));
        for reason in reasons(run_info, summary, causes).into_iter().map(Some).chain([None]) {
            let clauses = [outcome.clone()].into_iter().chain(reason);
            drafts.push(clauses.clone().chain(aside.clone()).collect());
            drafts.push(clauses.collect());
        }
        return drafts;
    };

    // The reason stays, so everything but a rejection gives way.
    for version in hindrance.abridgments() {
        let reason = version
            .reason(run_info, history)
            .or_else(|| cause_clauses(causes).pop().filter(|_| !version.is_explained()));
        let own = outcome_clause(run_info, history, summary, &Outcome::Hindered(version));
        let starts = match summary.outcome {
            Outcome::Hindered(_) => vec![vec![own]],
            _ if is_outcome => vec![vec![outcome.clone()], vec![own]],
            _ if is_rejection => vec![vec![outcome.clone(), own]],
            _ => vec![vec![outcome.clone(), own.clone()], vec![own]],
        };
        drafts.extend(
            starts.into_iter().map(|start| start.into_iter().chain(reason.clone()).collect()),
        );
    }
    drafts.push(vec![outcome]);
    drafts
}

/// States `outcome`, with the harm and the reasons that it does not cover.
fn outcome_clause(
    run_info: &RunInfo,
    history: &History,
    summary: &Summary,
    outcome: &Outcome,
) -> String {
    let clause = outcome.clause(run_info, history);
    let harm = summary.other_harm;
    match &summary.other_reasons[..] {
        [] if harm.count > 0 => {
            let noun = if harm.has_reads { "more request" } else { "more write" };
            format!("{clause}, and {} did harm", counted(harm.count, noun))
        }
        [] => clause,
        [other] if summary.circumstance.as_ref().and_then(Circumstance::topic).is_none() => {
            format!("{clause}, and {}", other.clause(run_info, history))
        }
        // The next sentence is about the main reason, so that comes last.
        [other] => format!("{}, and {clause}", other.clause(run_info, history)),
        _ => format!("for one, {clause}"),
    }
}

/// Returns the reasons for the outcome, best first.
fn reasons(run_info: &RunInfo, summary: &Summary, causes: &[&Cause]) -> Vec<String> {
    let circumstance = summary.circumstance.as_ref();
    let rank = circumstance.and_then(Circumstance::topic);
    // After several reasons, a minor fact would seem to explain them all.
    let fact = circumstance.filter(|_| summary.other_reasons.is_empty() || rank.is_some());
    let fact = fact.and_then(|circumstance| circumstance.clause(run_info));

    let mut reasons = Vec::new();
    if causes.last().is_some_and(|cause| Some(cause.topic) > rank) {
        reasons = cause_clauses(causes);
        // A fault of a client that held no lease explains little on its own.
        if let (Some(Circumstance::AskedAfterRelease { .. }), Some(fact)) = (circumstance, &fact) {
            reasons.insert(0, format!("{}, and {fact}", reasons[0]));
        }
    }
    reasons.extend(fact);
    let is_lost_update = matches!(
        summary.outcome,
        Outcome::LostUpdates(_) | Outcome::OutdatedReads(_) | Outcome::Oversold(_)
    );
    if is_lost_update && summary.late_writes.count > 0 {
        reasons.push(summary.late_writes.decision(run_info, "accepted", "late "));
    }
    reasons
}

/// Returns whether the outcome already names the cause, as in "A crashed and never wrote".
fn is_told(summary: &Summary, cause: &Cause) -> bool {
    let tells = |outcome: &Outcome| match outcome {
        Outcome::Missing {
            writes: Omission { client, stop: None | Some(Stop::Terminated(_)), .. },
            ..
        }
        | Outcome::Interrupted { client, stop: Stop::Terminated(_) } => {
            cause.topic == Topic::Disruption && cause.process == Some(*client)
        }
        _ => matches!(cause.proof, Some(Proof::Flaw { flaw: Flaw::SameWork { .. }, .. })),
    };
    tells(&summary.outcome) || summary.other_reasons.iter().any(tells)
}

/// Returns the ways to name all of `causes` in one clause, best first.
fn cause_clauses(causes: &[&Cause]) -> Vec<String> {
    let all: Vec<_> = causes.iter().map(ToString::to_string).collect();
    let [first, second, ..] = causes else { return all };
    let flaw = |cause: &Cause| match cause.proof {
        Some(Proof::Flaw { flaw, .. }) => Some(flaw),
        _ => None,
    };
    if flaw(first).is_some() && causes.iter().all(|cause| flaw(cause) == flaw(first)) {
        let names: Vec<_> = causes.iter().map(|cause| cause.subject.as_str()).collect();
        return vec![format!("{} each {}", describe::clients(&names), first.predicate)];
    }
    if first.topic == Topic::Partition {
        let setting = if first.subject == second.subject { &second.predicate } else { &all[1] };
        return vec![format!("{first}, and {setting}"), all[1].clone()];
    }
    let brief = (first.topic == Topic::Clock).then(|| "the clocks disagreed".to_owned());
    [describe::list(&all)].into_iter().chain(brief).collect()
}
