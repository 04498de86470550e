//! Links to scenarios.
//!
//! A link either names a scenario of the built-in gallery, or encodes a whole scenario in the URL's
//! fragment. A *custom* lesson is one that is not from the gallery, so a link has to encode it too.

use crate::app::document::version::{Source, Version};
use crate::app::share::snippet::LinkTarget;
use leaseline_course::gallery::gallery;
use leaseline_engine::scenario::link::{self, LinkError};
use leaseline_engine::scenario::{Document, Errors};
use std::rc::Rc;

impl Version {
    /// Creates a version from a decoded link. If the scenario matches a gallery entry, that entry's
    /// variants are restored.
    pub(crate) fn from_link(document: Document) -> Result<Self, Errors> {
        if document.lesson.is_some() {
            return Self::from_document(document);
        }

        // Parsing and running the whole gallery would delay the first render, so consider only the
        // files that contain the title.
        let quoted_title = serde_json::Value::from(document.scenario.title.as_str()).to_string();
        for entry in gallery().iter().filter(|entry| entry.json.contains(&quoted_title)) {
            // Tests check that every entry parses. At worst, the scenario counts as a custom one.
            let Ok(Self { source, .. }) = Self::gallery(entry.name) else { continue };
            if source.document.scenario == document.scenario {
                return Self::new(source, None);
            }
            let mut variants = source.document.variants.iter();
            if let Some(variant) = variants.find(|variant| variant.scenario == document.scenario) {
                let name = variant.name.clone();
                return Self::new(source, Some(name));
            }
        }
        Self::from_document(document)
    }

    /// Returns the gallery name of an unedited gallery scenario, or else an encoded link.
    pub(crate) fn link_target(&self) -> Result<LinkTarget, LinkError> {
        match &self.source.name {
            Some(name) if !self.edited && self.source.lesson_name().is_none() => {
                Ok(LinkTarget::Gallery { name: name.clone(), variant: self.variant.clone() })
            }
            _ => self.link().map(LinkTarget::Link),
        }
    }

    /// Encodes the scenario in a link, even if it is in the gallery. An unedited custom lesson is
    /// included.
    pub(crate) fn link(&self) -> Result<String, LinkError> {
        match self.custom_lesson() {
            Some(source) if !self.edited => link::encode_lesson(&source.document),
            _ => link::encode(&self.shared_scenario()),
        }
    }

    /// Returns the document if it has a custom lesson that is valid for this scenario.
    pub(in crate::app) fn custom_lesson(&self) -> Option<Rc<Source>> {
        let is_custom = self.source.name.is_none() && self.variant.is_none();
        if is_custom { self.lesson_source() } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::edit::Edit;
    use crate::app::route::Route;
    use crate::app::state::{App, page};
    use leaseline_engine::sim::protocol::Ttl;

    fn open(link: &str) -> App {
        App::new(&Route {
            link: Some(link.to_owned()),
            scenario: Some("tokens-33-34".to_owned()),
            ..Route::default()
        })
    }

    fn edited() -> App {
        let mut app = page("paused-holder");
        app.apply(Command::Edit(Edit::Cure(false)));
        app.apply(Command::Edit(Edit::Ttl(Ttl::Never)));
        app
    }

    #[test]
    fn link_overrides_the_scenario_in_the_query() {
        let edited = edited();
        let link = edited.document.version().link().unwrap();
        assert_eq!(edited.document.version().link_target(), Ok(LinkTarget::Link(link.clone())));
        let app = open(&format!("#{link}"));
        assert_eq!(**app.scenario(), edited.document.version().shared_scenario());
        assert_eq!(app.panels.notice, None);
        assert!(!app.document.can_undo());
    }

    #[test]
    fn recognizes_gallery_scenarios_and_variants() {
        let mut app = page("paused-holder");
        let name = app.document.version().source.name.clone().unwrap();
        let variant = app.document.version().source.document.variants[0].name.clone();
        app.apply(Command::SelectVariant(Some(variant.clone())));
        let app = open(&app.document.version().link().unwrap());
        assert_eq!(
            app.document.version().link_target(),
            Ok(LinkTarget::Gallery { name, variant: Some(variant) })
        );
    }

    #[test]
    fn link_opens_a_custom_lesson() {
        const EXERCISE: &str = r#"{
            "leaseline": 1, "title": "Wake A in time",
            "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }],
            "lesson": { "steps": [{ "say": "[A](A) asks." }] }
        }"#;
        let document = Document::parse(EXERCISE).unwrap();
        let app = open(&link::encode_lesson(&document).unwrap());
        assert_eq!(app.panels.notice, None);
        let lesson = app.lesson().expect("the lesson is open");
        assert_eq!(lesson.title(), "Wake A in time");
        assert_eq!(app.document.version().link().unwrap(), link::encode_lesson(&document).unwrap());
    }

    #[test]
    fn reset_restores_the_linked_scenario() {
        let link = edited().document.version().link().unwrap();
        let mut app = open(&link);
        let original = app.scenario().clone();
        app.apply(Command::Edit(Edit::Cure(true)));
        assert_ne!(app.scenario(), &original);
        app.apply(Command::Reset);
        assert_eq!(app.scenario(), &original);
    }

    #[test]
    fn invalid_link_only_shows_a_notice() {
        for link in ["#1.abc", "#2.abc", "#hello", "#1.", &format!("#1.{}", "A".repeat(9_000))] {
            let app = open(link);
            assert_eq!(
                app.document.version().source.name.as_deref(),
                Some("tokens-33-34"),
                "{link}"
            );
            let notice = app.panels.notice.as_ref().expect("a notice");
            assert!(notice.starts_with("This link could not be opened. "), "{notice}");

            let mut app = edited();
            let before = app.scenario().clone();
            app.apply(Command::OpenLink(link.to_owned()));
            assert_eq!(app.scenario(), &before);
            assert!(app.panels.notice.is_some() && app.document.can_undo());
        }
    }
}
