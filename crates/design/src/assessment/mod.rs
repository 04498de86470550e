//! The report on a design: is the data safe, does work continue, and what would fix it?
//!
//! The page, the Markdown export and `leaseline explore` all render one [`DesignReport`]. Its texts
//! are in Markdown, in which backticks mark the names of settings.
//!
//! [`assess`] builds a report in one call. Use an [`Assessor`] to build it in slices or on several
//! threads.

mod advice;
mod assessor;
mod code;
mod facts;
mod fix;
mod markdown;
mod sql;
mod summary;
mod text;

use leaseline_analysis::explore::Conclusion;
use leaseline_engine::scenario::{AvailabilityLimits, CodeBlock, Scenario};
use serde::{Deserialize, Serialize};

use crate::availability::{AvailabilityMetric, Figure, Proposal, Tuning, with_omissions};

pub use assessor::{Assessor, Detail, Stage, assess};
pub use facts::{Fact, design_facts};
pub use fix::{Advice, Fix, FixGroup, FixList, Limit};
pub use summary::{Card, Question};
pub use text::{wrap, wrap_after};

/// Everything that is known about a design so far.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DesignReport {
    /// The scenario's title.
    pub title: String,
    /// The lock, its settings, and what the resources check.
    pub facts: Vec<Fact>,
    /// The rating, which answers "Is the data safe?".
    pub conclusion: Conclusion,
    /// The user's own run, if its pauses or faults lead to harm.
    pub incident: Option<Incident>,
    /// The worst case of each availability metric, in the order of [`AvailabilityMetric::ALL`].
    pub figures: Vec<Figure>,
    /// Whether the lock is released as soon as its holder's connection closes.
    pub ends_with_connection: bool,
    /// A sentence about clients that never get the lock although nobody crashes, if there are any.
    pub starvation: Option<String>,
    /// A count of the rounds of a scheduled job, if the run without faults misses one.
    pub missed_rounds: Option<String>,
    /// A sentence about a waiter that gives up while a healthy holder works, if there is one.
    pub impatience: Option<String>,
    /// The code for the design's lock and its checks.
    pub code: Vec<CodeBlock>,
    /// The fixes, once all changes have been simulated.
    pub advice: Option<Advice>,
    /// The availability that the user asked for.
    pub needs: AvailabilityLimits,
    /// The settings that meet the needs, once the search for them has ended.
    pub tuning: Option<Tuning>,
    /// The behavior of the client library that the simulation leaves out.
    pub not_modeled: Option<String>,
}

/// A harmful run that the user has entered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Incident {
    /// What happened and why, in one or two sentences.
    pub headline: String,
    /// The scenario with the user's pauses and faults.
    pub scenario: Scenario,
}

impl DesignReport {
    /// Returns the figure for a metric.
    pub fn figure(&self, metric: AvailabilityMetric) -> Option<&Figure> {
        self.figures.iter().find(|figure| figure.metric == metric)
    }

    /// Returns the advice, unless it is only optional while a need is not met. The settings for
    /// that need matter more, and may already include it.
    fn relevant_advice(&self) -> Option<&Advice> {
        let has_unmet_need =
            self.figures.iter().any(|figure| figure.meets(&self.needs) == Some(false));
        self.advice.as_ref().filter(|advice| !(advice.is_optional && has_unmet_need))
    }

    /// Returns the sentence for needs that are met, which must not hide a problem that remains.
    pub fn needs_met_sentence(&self) -> String {
        let mut claim = match self.problem() {
            Some(card) => {
                let problem = card.title.to_lowercase();
                format!("The figures meet your needs, but {problem}.")
            }
            None => "Your settings meet your needs.".to_owned(),
        };
        if self.ends_with_connection && self.needs.failover.is_some() {
            claim += " The failover time is for a crashed process, not a dead machine.";
        }
        with_omissions(&claim, &self.figures, &self.needs)
    }

    /// Returns "apply fix 2." if an offered fix makes the same change as `proposal`.
    fn fix_reference(&self, proposal: &Proposal) -> Option<String> {
        let mut fixes = self.relevant_advice()?.offered();
        let index = fixes.position(|fix| fix.scenario == proposal.scenario)?;
        let claim = format!("apply fix {}.", index + 1);
        Some(with_omissions(&claim, &proposal.figures.figures, &self.needs))
    }
}
