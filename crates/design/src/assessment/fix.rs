//! Design changes as a report presents them.

use leaseline_engine::Rating;
use leaseline_engine::scenario::{CodeBlock, Library, PresetRemedy, Scenario};
use leaseline_engine::trace::describe;
use serde::{Deserialize, Serialize};

use crate::availability::{AvailabilityMetric, Figure};

/// The number of changes that each list shows. The others are one step away.
pub(super) const MAX_OFFERED: usize = 2;

/// The design changes that were simulated.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Advice {
    /// The changes that protect the data, best first.
    pub protects: Vec<Fix>,
    /// The changes that do not, but that stop the harm of the user's run, shorten its wait, or keep
    /// the work going. One that removes what the headline blames comes first.
    pub helps: Vec<Fix>,
    /// Whether the changes only improve a design that has no problem.
    pub is_optional: bool,
    /// Changes that achieve nothing, or that protect the data only by losing work. Those come first.
    pub insufficient: Vec<Fix>,
    /// An explanation for each problem that no change fixes.
    pub limits: Vec<Limit>,
    /// The safeguards that a protected design depends on. The title of each names the safeguard,
    /// and the scenario is the design without it.
    pub safeguards: Vec<Fix>,
}

/// A problem that no simulated change fixes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Limit {
    /// The explanation, in Markdown.
    pub text: String,
    /// Whether the problem is harm, rather than work that does not continue.
    pub is_about_data: bool,
    /// The figure that shows the problem, if one does.
    pub metric: Option<AvailabilityMetric>,
}

/// The effect of a change that was made to protect the data, and does.
pub(super) const PROTECTS: &str = "Protects the data.";

/// One of the two lists of advice.
#[derive(Clone, Debug)]
pub struct FixList<'a> {
    /// A stable identifier: `protects` or `helps`.
    pub id: &'static str,
    /// The heading.
    pub heading: &'static str,
    /// The best changes, which are shown.
    pub offered: &'a [Fix],
    /// The other changes.
    pub others: FixGroup<'a>,
    /// The problems that no change fixes.
    pub limits: Vec<&'a Limit>,
}

impl Advice {
    /// Returns each list that is not empty.
    pub fn lists(&self) -> impl Iterator<Item = FixList<'_>> {
        let list = |id, heading, is_about_data| {
            let fixes = if is_about_data { &self.protects } else { &self.helps };
            let (offered, others) = fixes.split_at(fixes.len().min(MAX_OFFERED));
            let others = FixGroup { heading: "Also", changes: others };
            let limits = self.limits.iter().filter(|limit| limit.is_about_data == is_about_data);
            FixList { id, heading, offered, others, limits: limits.collect() }
        };
        [list("protects", "What protects the data", true), list("helps", "What else helps", false)]
            .into_iter()
            .filter(|list| !list.offered.is_empty() || !list.limits.is_empty())
    }

    /// Returns the changes that the lists show, in order.
    pub fn offered(&self) -> impl Iterator<Item = &Fix> {
        self.lists().flat_map(|list| list.offered)
    }

    /// Returns every change that was simulated, apart from the safeguards.
    pub fn changes(&self) -> impl Iterator<Item = &Fix> {
        self.protects.iter().chain(&self.helps).chain(&self.insufficient)
    }

    /// Returns the changes that are not advised, in the groups that have any.
    pub fn insufficient_groups(&self) -> impl Iterator<Item = FixGroup<'_>> {
        self.insufficient.chunk_by(|a, b| a.adds_protection == b.adds_protection).map(|changes| {
            let protects = changes[0].adds_protection;
            let heading = if protects { "Protects the data, but loses work" } else { "Not enough" };
            FixGroup { heading, changes }
        })
    }
}

/// Changes that a report only names, until the reader asks for more.
#[derive(Clone, Copy, Debug)]
pub struct FixGroup<'a> {
    /// What the changes have in common.
    pub heading: &'static str,
    /// The changes.
    pub changes: &'a [Fix],
}

impl FixGroup<'_> {
    /// Names the changes in one sentence, if there are any.
    pub fn line(&self) -> Option<String> {
        let mut labels: Vec<_> = self.changes.iter().map(|change| change.label.as_str()).collect();
        labels.dedup();
        (!labels.is_empty()).then(|| format!("{}: {}.", self.heading, labels.join(", ")))
    }
}

/// A design change and its simulated effect. Its texts are in Markdown.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Fix {
    /// A stable identifier, such as `token`. A combination has the identifier of its main change.
    pub id: String,
    /// The advice, such as "Raise `timeout` to 30 s".
    pub title: String,
    /// A lowercase phrase for a list of changes, such as "a longer `timeout`".
    pub label: String,
    /// The rating of the changed design.
    pub rating: Rating,
    /// Whether the change protects a design that was not protected.
    pub adds_protection: bool,
    /// What the change achieves, or why it is not enough, in full sentences.
    pub effect: String,
    /// What gets worse, in full sentences. Availability is measured only for the fixes that are
    /// offered.
    pub cost: Option<String>,
    /// The figures of the changed design, without schedules. Empty unless the fix is offered and
    /// can affect them.
    pub figures: Vec<Figure>,
    /// A sentence on how to make the change.
    pub note: Option<String>,
    /// The assumptions under which the change protects the data, as lowercase clauses.
    pub assumes: Vec<String>,
    /// The code that makes the change. Empty if the title says enough.
    pub code: Vec<CodeBlock>,
    /// The changed scenario.
    pub scenario: Scenario,
}

impl Fix {
    /// Returns the effect, what it relies on, and the cost.
    pub fn summary(&self) -> String {
        sentences([Some(self.effect.clone()), self.assumptions(), self.cost.clone()])
    }

    fn assumptions(&self) -> Option<String> {
        (!self.assumes.is_empty())
            .then(|| format!("Assumes that {}.", describe::clauses(&self.assumes)))
    }

    /// Returns everything that there is to say below the title.
    pub fn explanation(&self) -> String {
        sentences([
            Some(self.effect.clone()),
            self.note.clone(),
            self.assumptions(),
            self.cost.clone(),
        ])
    }
}

/// Returns the preset's warning about a setting that `changed` has but `original` does not.
pub(super) fn new_risk(original: &Scenario, changed: &Scenario) -> Option<String> {
    let old = original.service.preset.as_ref()?;
    let new = changed.service.preset.as_ref()?;
    let is_applied = |library: &Library, remedy: &PresetRemedy| {
        let is_set = |(name, text): &(String, String)| {
            let mut applied = library.clone();
            applied.set(name, text).is_ok()
                && applied.get_or_default(name) == library.get_or_default(name)
        };
        remedy.sets.iter().all(is_set)
    };
    let remedies = new.preset.remedies.iter();
    remedies
        .filter(|remedy| is_applied(new, remedy) && !is_applied(old, remedy))
        .find_map(|remedy| remedy.risk.clone())
}

/// Joins the sentences that are present.
pub(super) fn sentences(parts: impl IntoIterator<Item = Option<String>>) -> String {
    parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
}
