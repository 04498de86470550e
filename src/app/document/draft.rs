//! Drafts: the part of the state that survives a reload.
//!
//! The browser keeps a draft with each entry of a tab's history, and the latest draft of any tab
//! in its storage. A draft names the original document, and holds the edited scenario next to it,
//! so that "Reset" still works after a reload.

use crate::app::document::DocumentId;
use crate::app::document::version::Version;
use leaseline_engine::scenario::{self, Document, Errors, Scenario};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::rc::Rc;

/// A snapshot of the open scenario or lesson step.
///
/// The keys must stay stable: browsers hold drafts from earlier releases, and `index.html` reads
/// a draft to choose the placeholder that it shows while the app loads.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Draft {
    #[serde(rename = "draft")]
    format_version: u32,
    /// The document's id, unless a lesson is open.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(in crate::app) id: Option<DocumentId>,
    /// The name of the gallery scenario, if the playground is open.
    #[serde(rename = "of")]
    gallery: Option<String>,
    /// The name of the gallery lesson, if a lesson is open.
    pub(in crate::app) lesson: Option<String>,
    /// The original document, if it is not from the gallery.
    base: Option<Value>,
    /// The name of the figure file that `base` came from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    figure_name: Option<String>,
    /// The name of the variant, if the playground shows one.
    variant: Option<String>,
    /// The lesson step, starting at 1.
    pub(in crate::app) step: Option<usize>,
    /// The edited scenario, if there are edits.
    scenario: Option<Value>,
    /// The place's keyword, unless it is the playground or a lesson.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(in crate::app) page: Option<String>,
    /// The way back, if the report opened this document to demonstrate something.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    origin: Option<Box<Origin>>,
}

/// The saved form of a [`WorstCase`](super::worst_case::WorstCase).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Origin {
    /// What the document demonstrates.
    caption: String,
    /// The user's own scenario.
    draft: Draft,
}

impl Draft {
    /// Returns a copy that shows the place with the keyword `page`.
    pub(in crate::app) fn with_page(self, page: Option<&str>) -> Self {
        Self { page: page.map(str::to_owned), ..self }
    }

    /// Captures a version as the playground shows it.
    pub(in crate::app) fn of_playground(version: &Version) -> Self {
        Self::of_version(version, None, version.edited.then_some(&*version.scenario))
    }

    /// Captures a version. `step` is the one-based step number, if a lesson is open.
    pub(in crate::app) fn of_version(
        version: &Version,
        step: Option<usize>,
        edited: Option<&Scenario>,
    ) -> Self {
        let Version { source, variant, .. } = version;
        let origin = source.worst_case.as_ref().map(|case| {
            let draft = Self::of_playground(&case.origin);
            Box::new(Origin { caption: case.caption.clone(), draft })
        });
        // A lesson's step determines its own variant.
        let is_lesson = step.is_some();
        Self {
            format_version: 1,
            id: (!is_lesson).then_some(version.id),
            gallery: if is_lesson { None } else { source.name.clone() },
            lesson: if is_lesson { source.lesson_name().map(str::to_owned) } else { None },
            base: source.name.is_none().then(|| source.document.value.clone()),
            figure_name: source.figure_name.clone(),
            variant: if is_lesson { None } else { variant.clone() },
            step,
            scenario: edited.map(scenario::print),
            page: None,
            origin,
        }
    }

    /// Returns the saved version, without its edits if they are invalid.
    pub(in crate::app) fn version(&self) -> Result<Version, String> {
        let original = self.original()?;
        Ok(self.apply_edits(&original).unwrap_or(original))
    }

    /// Returns the saved version as it was before any edits.
    pub(in crate::app) fn original(&self) -> Result<Version, String> {
        let message = |errors: Errors| errors.to_string();
        let base_document = || {
            let json = self.base.clone().ok_or("It contains no scenario.")?;
            Document::from_value(json).map_err(message)
        };
        let base = if let Some(origin) = &self.origin {
            let schedule = base_document()?.scenario;
            let users_own = origin.draft.version()?;
            users_own.worst_case(&schedule, origin.caption.clone()).map_err(message)?
        } else if let Some(name) = &self.gallery {
            Version::gallery(name)?
        } else if let Some(name) = &self.lesson {
            Version::lesson(name)?
        } else {
            Version::from_file(base_document()?, self.figure_name.clone()).map_err(message)?
        };
        let version = Version::new(base.source, self.variant.clone()).map_err(message)?;
        Ok(Version { id: self.id.unwrap_or(version.id), ..version })
    }

    /// Returns `original` with the saved edits, if there are any.
    pub(in crate::app) fn apply_edits(&self, original: &Version) -> Result<Version, Errors> {
        let Some(json) = &self.scenario else { return Ok(original.clone()) };
        let scenario = Rc::new(Document::from_value(json.clone())?.scenario);
        Ok(Version { edited: true, scenario, ..original.clone() })
    }
}
