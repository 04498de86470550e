//! Builds the headline from a run's summary and its causes.

use std::fmt;

use crate::report::cause::{Cause, CauseKind, Topic, main_causes};
use crate::report::circumstance::Circumstance;
use crate::report::missing::Stop;
use crate::report::outcome::{Hindrance, Outcome};
use crate::report::summary::Summary;
use crate::report::wording::outcome::counted;
use crate::trace::history::History;
use crate::trace::{RunInfo, describe};

/// What happened in a run, and at most one reason. Displays as one or two sentences: "Storage
/// rejected A's late write. Token 33 is lower than 34."
///
/// Both sentences are ready to print. Do not capitalize them, because they may start with a name.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Headline {
    /// The outcome, as a full sentence.
    pub outcome: String,
    /// A cause that a rerun has proved, or else a recorded fact, as a full sentence.
    pub reason: Option<String>,
}

impl Headline {
    /// The most words in a headline, unless names have several words. Units count as words.
    #[doc(hidden)]
    pub const MAX_WORDS: usize = 22;

    /// States the outcome, with the most telling reason that fits.
    pub(crate) fn new(
        run_info: &RunInfo,
        history: &History,
        summary: &Summary,
        causes: &[Cause],
    ) -> Self {
        let mut outcome = summary.outcome.clause(run_info, history);
        let others = summary.other_harm;
        if others.count > 0 {
            let noun = if others.has_reads { "more request" } else { "more write" };
            outcome += &format!(", and {} did harm", counted(others.count, noun));
        }

        let causes = main_causes(causes);
        let reasons = match summary.wait {
            Some(wait) => wait_reasons(run_info, summary, wait, &causes),
            None => reasons(run_info, summary, &causes),
        };
        let with_reason = |reason: Option<&String>| Self {
            outcome: describe::sentence(run_info, &outcome),
            reason: reason.map(|reason| describe::sentence(run_info, reason)),
        };
        let mut headlines = reasons.iter().map(Some).map(with_reason);
        headlines.find(|it| it.word_count() <= Self::MAX_WORDS).unwrap_or_else(|| with_reason(None))
    }

    /// Returns the number of words in both sentences.
    #[doc(hidden)]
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

/// Returns the ways to tell of a wait after an outcome that is about something else, best first.
fn wait_reasons(
    run_info: &RunInfo,
    summary: &Summary,
    wait: Hindrance,
    causes: &[&Cause],
) -> Vec<String> {
    let stopped = match &summary.outcome {
        Outcome::Missing { writes, .. } => writes.stop.map(|_| writes.client),
        _ => None,
    };
    let clause = wait.clause(run_info, stopped);

    // Name the fault behind a wait, so that nobody blames the check that rejected a write. No fault
    // explains a missing TTL, or why nobody takes over.
    let mut reasons = Vec::new();
    if !matches!(wait, Hindrance::Stuck { .. } | Hindrance::Stopped { .. })
        && causes.iter().all(|cause| cause.kind == CauseKind::Fault && !is_told(summary, cause))
    {
        reasons.extend(cause_clauses(causes).iter().map(|it| format!("{clause}, because {it}")));
    }
    reasons.push(clause);
    reasons
}

/// Returns whether the outcome already names the cause, as in "A crashed and never wrote".
fn is_told(summary: &Summary, cause: &Cause) -> bool {
    let client = match &summary.outcome {
        Outcome::Missing { writes, .. }
            if matches!(writes.stop, None | Some(Stop::Terminated(_))) =>
        {
            writes.client
        }
        Outcome::Hindered(
            Hindrance::Stopped { client, by: Some(_), .. }
            | Hindrance::Stuck { holder: client, by: Some(_) },
        ) => *client,
        _ => return false,
    };
    cause.topic == Topic::Disruption && cause.process == Some(client)
}

/// Returns the ways to name all of `causes` in one clause, best first.
fn cause_clauses(causes: &[&Cause]) -> Vec<String> {
    let all: Vec<_> = causes.iter().map(ToString::to_string).collect();
    let [first, _, ..] = causes else { return all };
    if causes.iter().all(|cause| cause.predicate == first.predicate) && first.topic != Topic::Clock
    {
        let names: Vec<_> = causes.iter().map(|cause| cause.subject.as_str()).collect();
        return vec![format!("{} each {}", describe::clients(&names), first.predicate)];
    }
    let brief = (first.topic == Topic::Clock).then(|| "the clocks disagreed".to_owned());
    [describe::list(&all)].into_iter().chain(brief).collect()
}
