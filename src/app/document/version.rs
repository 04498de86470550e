//! Versions of a scenario: the original, a variant or an edited copy.
//!
//! A document is a whole file: a scenario, its variants and possibly a lesson. It comes from the
//! built-in gallery, or else it is *custom*: the user loaded it from a file, a link or the editor.

use crate::app::document::DocumentId;
use crate::app::document::worst_case::WorstCase;
use crate::app::edit::program::{fault_count, outline};
use leaseline_course::gallery::{self, Entry};
use leaseline_engine::scenario::json::pretty_print;
use leaseline_engine::scenario::{self, Document, Errors, Scenario};
use leaseline_engine::trace::describe::list;
use serde_json::Value;
use std::rc::Rc;

/// The original document, which "Reset" restores.
#[derive(Debug)]
pub(crate) struct Source {
    /// The gallery name, or `None` for a custom document.
    pub name: Option<String>,
    /// The document with its variants.
    pub document: Document,
    /// The reason that the report opened this document, if it did.
    pub worst_case: Option<WorstCase>,
    /// The name of the file, if the document is the source of a figure that the user opened.
    pub figure_name: Option<String>,
}

impl Source {
    /// Returns `true` if the document has a custom lesson with something to solve.
    pub(crate) fn is_exercise(&self) -> bool {
        self.lesson_name().is_none() && self.document.task_count() > 0
    }

    fn new(name: Option<String>, document: Document) -> Rc<Self> {
        Rc::new(Self { name, document, worst_case: None, figure_name: None })
    }

    /// Returns the name that opens the document as a lesson, if it is part of the course.
    pub(crate) fn lesson_name(&self) -> Option<&'static str> {
        let name = self.name.as_deref()?;
        // `LESSONS` lists the short names in the order of the course: "two-holders" for the entry
        // "course/two-holders".
        let index = gallery::course().iter().position(|entry| entry.name == name)?;
        Some(gallery::LESSONS[index])
    }
}

/// A scenario with its origin: one state of the undo history.
#[derive(Clone, Debug)]
pub(crate) struct Version {
    /// The document that this is a version of. Comparisons ignore it.
    pub id: DocumentId,
    /// The original document.
    pub source: Rc<Source>,
    /// The variant that this version is based on.
    pub variant: Option<String>,
    /// Whether the scenario has been edited.
    pub edited: bool,
    /// The scenario.
    pub scenario: Rc<Scenario>,
}

impl PartialEq for Version {
    fn eq(&self, other: &Self) -> bool {
        self.has_same_origin(other)
            && self.edited == other.edited
            && self.scenario == other.scenario
    }
}

impl Version {
    /// Creates an unedited version of a document or one of its variants.
    pub(crate) fn new(source: Rc<Source>, variant: Option<String>) -> Result<Self, Errors> {
        let scenario = match &variant {
            Some(name) => source.document.variant(name)?.scenario,
            None => source.document.scenario.clone(),
        };
        Ok(Self {
            id: DocumentId::unique(),
            source,
            variant,
            edited: false,
            scenario: Rc::new(scenario),
        })
    }

    /// Returns `true` if both versions derive from the same document and variant.
    pub(crate) fn has_same_origin(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.source, &other.source) && self.variant == other.variant
    }

    /// Returns the title, or words that stand in for it.
    pub(crate) fn title(&self) -> &str {
        match self.scenario.title.as_str() {
            "" => "Untitled scenario",
            title => title,
        }
    }

    /// Returns the title and variant as a sentence.
    pub(crate) fn description(&self) -> String {
        let title = self.title();
        match &self.variant {
            Some(variant) => format!("{title}, variant {variant}."),
            None => format!("{title}."),
        }
    }

    /// Returns the summary, unless it is the gallery's and an edit or a variant may have outdated it.
    pub(crate) fn summary(&self) -> &str {
        let summary = &self.scenario.summary;
        let is_changed = self.edited || self.variant.is_some();
        let is_ours =
            self.source.name.is_some() && self.source.document.scenario.summary == *summary;
        if is_changed && is_ours { "" } else { summary }
    }

    /// Returns the scenario as it was before any edits.
    pub(super) fn original(&self) -> &Scenario {
        let document = &self.source.document;
        let variant = document.variants.iter().find(|it| Some(&it.name) == self.variant.as_ref());
        variant.map_or(&document.scenario, |variant| &variant.scenario)
    }

    /// Returns whether this is an example to which the user has not given a title.
    pub(in crate::app) fn is_tweak(&self) -> bool {
        let title = &self.scenario.title;
        self.source.name.is_some() && (title.is_empty() || *title == self.original().title)
    }

    /// Removes the gallery's title from `edited` if it may name something that is gone: a pause, a
    /// fault or a step of the original.
    pub(in crate::app) fn drop_outdated_title(&self, edited: &mut Scenario) {
        let original = self.original();
        let is_ours = self.source.name.is_some()
            && self.source.lesson_name().is_none()
            && edited.title == original.title;
        let step_count = |scenario: &Scenario| -> usize {
            scenario.clients.iter().map(|client| outline(&client.steps).len()).sum()
        };
        if is_ours
            && (fault_count(edited) < fault_count(original)
                || step_count(edited) < step_count(original))
        {
            edited.title.clear();
        }
    }

    /// Returns the scenario as others should get it, without a summary that an edit has outdated.
    pub(crate) fn shared_scenario(&self) -> Scenario {
        let mut scenario = Scenario::clone(&self.scenario);
        // An unedited variant stays as it is, so that the reader's page recognizes it.
        if self.edited {
            scenario.summary = self.summary().to_owned();
        }
        scenario
    }

    /// Serializes the version. A variant or an edited example yields only its scenario. The user's own
    /// file keeps its other sections, apart from its [`Self::omissions`].
    pub(crate) fn to_json(&self) -> Value {
        let original = &self.source.document.value;
        if !self.edited && self.variant.is_none() {
            return original.clone();
        }
        let mut value = scenario::print(&self.shared_scenario());
        if let Some(options) = original.get("figure") {
            value["figure"] = options.clone();
        }
        if self.source.name.is_some() || self.variant.is_some() {
            return value;
        }

        let bare = value.clone();
        let fits = |key: &str, section: Value| {
            let mut file = bare.clone();
            file[key] = section;
            Document::from_value(file).is_ok()
        };
        if let Some(expect) = original.get("expect").filter(|it| fits("expect", Value::clone(it))) {
            value["expect"] = expect.clone();
        }
        for (name, variant) in original["variants"].as_object().into_iter().flatten() {
            if fits("variants", serde_json::json!({ name: variant })) {
                value["variants"][name] = variant.clone();
            }
        }
        if let Some(lesson) = original.get("lesson") {
            value["lesson"] = lesson.clone();
        }
        value
    }

    /// Says which parts of the user's own file [`Self::to_json`] leaves out, if any.
    pub(in crate::app) fn omissions(&self) -> Option<String> {
        if self.source.name.is_some() {
            return None;
        }
        if let Some(name) = &self.variant {
            return Some(format!(
                "A saved file has only the variant “{name}”, without the rest of your file."
            ));
        }

        let document = &self.source.document;
        let saved = self.to_json();
        let names = document.variants.iter().map(|variant| &variant.name);
        let lost = names.filter(|name| saved["variants"].get(name).is_none());
        let mut parts: Vec<_> = lost.map(|name| format!("the variant “{name}”")).collect();
        if document.expect.is_some() && saved.get("expect").is_none() {
            parts.push("“expect”".to_owned());
        }
        let verb = if parts.len() == 1 { "applies" } else { "apply" };
        (!parts.is_empty())
            .then(|| format!("A saved file leaves out {}, which no longer {verb}.", list(&parts)))
    }

    /// Formats [`Self::to_json`], wrapping only the lists and objects that do not fit on a line.
    pub(crate) fn text(&self) -> String {
        let indent = 0;
        let first_column = 0;
        pretty_print(&self.to_json(), indent, first_column)
    }

    /// Returns the scenario's lesson as JSON.
    pub(crate) fn lesson_value(&self) -> Option<Value> {
        self.source.document.lesson.as_ref()?;
        self.lesson_document().get("lesson").cloned()
    }

    /// Returns the JSON document that holds the lesson. For an unedited version, even a variant,
    /// that is the original document.
    fn lesson_document(&self) -> Value {
        if self.edited { self.to_json() } else { self.source.document.value.clone() }
    }

    /// Returns the document that holds the lesson. Returns `None` if there is no lesson or an edit
    /// has made the lesson invalid.
    pub(crate) fn lesson_source(&self) -> Option<Rc<Source>> {
        if !self.edited {
            return Some(self.source.clone()).filter(|source| source.document.lesson.is_some());
        }
        self.source.document.lesson.as_ref()?;
        let document = Document::from_value(self.to_json()).ok()?;
        document.lesson.is_some().then(|| Source::new(None, document))
    }

    /// Creates a version of a custom document.
    pub(crate) fn from_document(document: Document) -> Result<Self, Errors> {
        Self::new(Source::new(None, document), None)
    }

    /// Creates a version of a custom document, which keeps its file's name if it is a figure.
    pub(crate) fn from_file(document: Document, name: Option<String>) -> Result<Self, Errors> {
        let figure_name = name.filter(|name| document.figure.is_some() && name.ends_with(".svg"));
        Self::new(Rc::new(Source { name: None, document, worst_case: None, figure_name }), None)
    }

    /// Loads a lesson of the course by name.
    pub(crate) fn lesson(name: &str) -> Result<Self, String> {
        let entry =
            gallery::course_lesson(name).ok_or_else(|| format!("There is no lesson “{name}”."))?;
        Self::gallery(entry.name)
    }

    /// Loads a gallery scenario by name.
    pub(crate) fn gallery(name: &str) -> Result<Self, String> {
        let entry = gallery::gallery_entry(name)
            .ok_or_else(|| format!("There is no scenario “{name}” in the gallery."))?;
        let document = Document::parse(entry.json).map_err(|errors| errors.to_string())?;
        let source = Source::new(Some(entry.name.to_owned()), document);
        Self::new(source, None).map_err(|errors| errors.to_string())
    }
}

/// Returns the title of a built-in scenario or lesson without validating its file. The title is
/// empty if the file has none.
pub(crate) fn entry_title(entry: &Entry) -> String {
    #[derive(serde::Deserialize)]
    struct Titled {
        title: String,
    }
    serde_json::from_str(entry.json).map(|file: Titled| file.title).unwrap_or_default()
}

/// Loads a gallery scenario. Panics if it is missing or invalid.
pub(crate) fn built_in(name: &str) -> Version {
    Version::gallery(name).unwrap_or_else(|error| panic!("the gallery is broken: {error}"))
}
