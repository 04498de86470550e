//! Design changes as a report presents them.

use leaseline::analysis::explore::Rating;
use leaseline::scenario::{CodeBlock, Library, PresetRemedy, Scenario};
use leaseline::trace::describe;
use serde::{Deserialize, Serialize};

use crate::availability::{AvailabilityMetric, Figure};

/// The number of fixes that a report offers at most.
pub const MAX_FIXES: usize = 3;

/// The design changes that were simulated.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Advice {
    /// The best changes, most urgent first. There are at most [`MAX_FIXES`].
    pub fixes: Vec<Fix>,
    /// Whether the fixes only improve a design that has no problem.
    pub is_optional: bool,
    /// Other changes that help.
    pub alternatives: Vec<Fix>,
    /// Changes that do not improve the answer.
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
    /// The figure that shows the problem, if one does.
    pub metric: Option<AvailabilityMetric>,
}

/// The effect of a change that was made to protect the data, and does.
pub(super) const PROTECTS: &str = "Protects the data.";

impl Advice {
    /// Returns every change that was simulated, best first, apart from the safeguards.
    pub fn changes(&self) -> impl Iterator<Item = &Fix> {
        self.fixes.iter().chain(&self.alternatives).chain(&self.insufficient)
    }

    /// Sums up the changes that are not offered in one line, if there are any.
    pub fn others_line(&self) -> Option<String> {
        let lists = self.others().map(|(heading, changes)| labels_sentence(heading, &changes));
        Some(sentences(lists)).filter(|line| !line.is_empty())
    }

    /// Groups the changes that are not offered under their headings.
    pub(super) fn others(&self) -> [(&'static str, Vec<&Fix>); 5] {
        let (guards, others) = self.alternatives.iter().partition(|fix| fix.adds_protection);
        let rated = |ratings: &[Rating]| {
            self.insufficient
                .iter()
                .filter(|fix| !fix.prevents_harm && ratings.contains(&fix.rating))
                .collect()
        };
        [
            ("Also protects the data", guards),
            ("Also helps", others),
            (
                "Protects the data, but loses work",
                self.insufficient.iter().filter(|fix| fix.prevents_harm).collect(),
            ),
            ("Not enough to protect the data", rated(&[Rating::Lucky, Rating::Broken])),
            ("Not known to protect the data", rated(&[Rating::NotKnown])),
        ]
    }
}

/// Lists the labels of `changes` after a heading, if there are any.
fn labels_sentence(heading: &str, changes: &[&Fix]) -> Option<String> {
    let mut labels: Vec<_> = changes.iter().map(|change| change.label.as_str()).collect();
    labels.dedup();
    (!labels.is_empty()).then(|| format!("{heading}: {}.", labels.join(", ")))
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
    /// Whether no schedule does harm. That is also true of a design that rejects every write.
    pub prevents_harm: bool,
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
