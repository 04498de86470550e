//! What can be shown: an author's document, a variant of it, or an edited copy.

use crate::app::edit::{Path, ValueEdit};
use leaseline::scenario::{self, Document, Errors, Scenario};
use serde_json::Value;
use std::rc::Rc;

/// An author's document, to which "Reset" returns.
#[derive(Debug)]
pub(crate) struct Source {
    /// Its name in the gallery; none for a document that was opened.
    pub name: Option<String>,
    /// The document with its variants.
    pub document: Document,
}

/// A scenario with its origin: one state of the undo history.
#[derive(Clone, Debug)]
pub(crate) struct Version {
    /// The author's document behind it.
    pub source: Rc<Source>,
    /// The variant shown, or edited.
    pub variant: Option<String>,
    /// Whether it was edited.
    pub edited: bool,
    /// The scenario.
    pub scenario: Rc<Scenario>,
}

impl PartialEq for Version {
    fn eq(&self, other: &Self) -> bool {
        self.is_of_same_document(other)
            && self.edited == other.edited
            && self.scenario == other.scenario
    }
}

impl Version {
    /// An author's document, or a variant of it.
    pub(crate) fn of(source: Rc<Source>, variant: Option<String>) -> Result<Self, Errors> {
        let scenario = match &variant {
            Some(name) => source.document.variant(name)?.scenario,
            None => source.document.scenario.clone(),
        };
        Ok(Self { source, variant, edited: false, scenario: Rc::new(scenario) })
    }

    /// Whether both are the same variant of the same author's document, edited or not.
    pub(crate) fn is_of_same_document(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.source, &other.source) && self.variant == other.variant
    }

    /// The title and variant, as a sentence.
    pub(crate) fn name(&self) -> String {
        let title = match self.scenario.title.as_str() {
            "" => "Untitled scenario",
            title => title,
        };
        match &self.variant {
            Some(variant) => format!("{title}, variant {variant}."),
            None => format!("{title}."),
        }
    }

    /// The document as it is now. Of an edited scenario it has only that, but somebody's own lesson
    /// stays with it.
    pub(crate) fn written(&self) -> Value {
        let author = &self.source.document.value;
        if !self.edited && self.variant.is_none() {
            return author.clone();
        }
        let mut value = scenario::print(&self.scenario);
        let is_own = self.source.name.is_none() && self.variant.is_none();
        for key in ["variants", "lesson"] {
            if let Some(kept) = author.get(key).filter(|_| is_own && author.get("lesson").is_some())
            {
                value[key] = kept.clone();
            }
        }
        value
    }

    /// The lesson that is told of the scenario on display, as JSON.
    pub(crate) fn lesson_value(&self) -> Option<Value> {
        self.lesson_document().get("lesson").cloned()
    }

    /// Returns a copy with an edited lesson. The copy no longer belongs to the gallery.
    pub(super) fn with_lesson_edit(&self, path: &Path, edit: &ValueEdit) -> Result<Self, String> {
        let mut value = self.lesson_document();
        edit.change(path, &mut value).map_err(|error| error.to_string())?;
        let variant = self.variant.clone().filter(|_| !self.edited);
        Document::from_value(value)
            .and_then(|document| Self::of(Rc::new(Source { name: None, document }), variant))
            .map_err(|errors| errors.to_string())
    }

    /// Returns the JSON document that holds the lesson. Unedited variants share the original's.
    fn lesson_document(&self) -> Value {
        if self.edited { self.written() } else { self.source.document.value.clone() }
    }

    /// The document whose lesson is told of the scenario on display; none without a lesson, or if an
    /// edit made it wrong.
    pub(crate) fn lesson_source(&self) -> Option<Rc<Source>> {
        if !self.edited {
            return Some(self.source.clone()).filter(|source| source.document.lesson.is_some());
        }
        let document = Document::from_value(self.written()).ok()?;
        document.lesson.is_some().then(|| Rc::new(Source { name: None, document }))
    }

    /// A document that was opened.
    pub(crate) fn of_document(document: Document) -> Result<Self, Errors> {
        Self::of(Rc::new(Source { name: None, document }), None)
    }

    /// A gallery scenario.
    pub(crate) fn gallery(name: &str) -> Result<Self, String> {
        let entry = scenario::gallery_entry(name)
            .ok_or_else(|| format!("There is no scenario “{name}” in the gallery."))?;
        let document = Document::parse(entry.json).map_err(|errors| errors.to_string())?;
        let source = Rc::new(Source { name: Some(entry.name.to_owned()), document });
        Self::of(source, None).map_err(|errors| errors.to_string())
    }
}

/// The gallery: each scenario's name and title.
pub(crate) fn gallery_titles() -> Vec<(&'static str, String)> {
    let title = |json| Document::parse(json).map(|document| document.scenario.title);
    let entries = scenario::gallery().iter();
    entries.map(|entry| (entry.name, title(entry.json).unwrap_or_default())).collect()
}

/// A scenario of the gallery, whose files are known to be valid.
pub(crate) fn built_in(name: &str) -> Version {
    Version::gallery(name).unwrap_or_else(|why| panic!("the gallery is broken: {why}"))
}
