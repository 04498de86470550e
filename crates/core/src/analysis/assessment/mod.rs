//! The report on a design: is the data safe, does work continue, and what would fix it?
//!
//! The page, the Markdown export and `leaseline explore` all render one [`DesignReport`]. Its texts
//! are in Markdown, in which backticks mark the names of settings.
//!
//! [`Scenario::assess`](crate::Scenario::assess) builds a report in one call. Use an [`Assessor`]
//! to build it in slices or on several threads.

mod advice;
mod assessor;
mod facts;
mod fix;
mod markdown;
mod summary;
mod text;

use serde::{Deserialize, Serialize};

use crate::analysis::availability::{AvailabilityMetric, Figure, Tuning};
use crate::analysis::explore::{Rating, Safety};
use crate::report::AvailabilityLimits;

pub use crate::analysis::explore::remedy::READ_FIRST_ID;
pub use assessor::{Assessor, Detail, Stage};
pub use facts::{Fact, design_facts};
pub use fix::{Advice, Fix, MAX_FIXES};
pub use summary::{Card, Question};

/// Everything that is known about a design so far.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DesignReport {
    /// The scenario's title.
    pub title: String,
    /// The lock, its settings, and what the resources check.
    pub facts: Vec<Fact>,
    /// The answer to "Is the data safe?".
    pub safety: Safety,
    /// The worst case of each availability metric, in the order of [`AvailabilityMetric::ALL`].
    pub figures: Vec<Figure>,
    /// A sentence about clients that never get the lock although nobody crashes, if there are any.
    pub starvation: Option<String>,
    /// The fixes, once all changes have been simulated.
    pub advice: Option<Advice>,
    /// The availability that the user asked for.
    pub needs: AvailabilityLimits,
    /// The settings that meet the needs, once the search for them has ended.
    #[doc(hidden)]
    pub tuning: Option<Tuning>,
    /// What the search did and did not cover, one item each.
    pub coverage: Vec<String>,
    /// The behavior of the client library that the simulation leaves out.
    pub not_modeled: Option<String>,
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

    /// Returns the heading of the list of fixes.
    #[doc(hidden)]
    pub fn fixes_heading(&self) -> &'static str {
        match &self.advice {
            Some(advice) if advice.fixes.is_empty() => "No fix found",
            Some(advice) if advice.is_optional => "What would improve it",
            _ if self.safety.rating == Rating::NotKnown => "What would protect it",
            _ => "What fixes it",
        }
    }
}
