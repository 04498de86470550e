//! Links to scenarios.

use crate::app::command::Command;
use crate::app::describe;
use crate::app::lesson::LessonCommand;
use crate::app::snippet::LinkTarget;
use crate::app::state::App;
use crate::app::version::{Source, Version};
use leaseline::scenario::link::{self, LinkError};
use leaseline::scenario::{self, Document, Errors};
use std::rc::Rc;

impl Version {
    /// The scenario of a link. If the gallery has the same one, it comes with its variants.
    pub(crate) fn linked(document: Document) -> Result<Self, Errors> {
        if document.lesson.is_some() {
            return Self::of_document(document);
        }
        for entry in scenario::gallery() {
            let Ok(version) = Self::gallery(entry.name) else { continue };
            let source = version.source;
            if source.document.scenario == document.scenario {
                return Self::of(source, None);
            }
            let mut variants = source.document.variants.iter();
            if let Some(same) = variants.find(|variant| variant.scenario == document.scenario) {
                let name = same.name.clone();
                return Self::of(source, Some(name));
            }
        }
        Self::of_document(document)
    }

    /// What an address must name to show this.
    pub(crate) fn link_target(&self) -> Result<LinkTarget, LinkError> {
        match &self.source.name {
            Some(name) if !self.edited => {
                Ok(LinkTarget::Gallery { name: name.clone(), variant: self.variant.clone() })
            }
            _ => self.link().map(LinkTarget::Link),
        }
    }

    /// The scenario as the text of a file; if it was not edited, as its author wrote it.
    pub(crate) fn text(&self) -> String {
        format!("{:#}", self.written())
    }

    /// A link that holds the scenario itself, also if it is in the gallery; with its lesson, if it
    /// is somebody's own.
    pub(crate) fn link(&self) -> Result<String, LinkError> {
        let as_written = !self.edited && self.variant.is_none();
        match self.own_lesson().filter(|_| as_written) {
            Some(source) => link::encode_lesson(&source.document),
            None => link::encode(&self.scenario),
        }
    }

    /// The document with somebody's own lesson, if it fits the scenario on display.
    fn own_lesson(&self) -> Option<Rc<Source>> {
        let is_own = self.source.name.is_none() && self.variant.is_none();
        self.lesson_source().filter(|_| is_own)
    }
}

impl App {
    /// Whether a shared link has somebody's own lesson in it; none if there is nothing to choose. What
    /// was changed after the lesson was left is a solution, and that is shared by itself.
    pub(crate) fn shares_lesson(&self) -> Option<bool> {
        self.document.version().own_lesson()?;
        let is_solution = self.document.is_edited() && self.left_lesson().is_some();
        Some(self.panels.layout.share_lesson.unwrap_or(!is_solution))
    }

    /// The link that is shared.
    pub(crate) fn shared_link(&self) -> Result<String, LinkError> {
        let version = self.document.version();
        match self.shares_lesson() {
            None => version.link(),
            Some(false) => link::encode(&version.scenario),
            Some(true) => version
                .own_lesson()
                .map_or_else(|| version.link(), |source| link::encode_lesson(&source.document)),
        }
    }

    /// What an address must name to show this. It leads to a lesson's task as its author wrote it.
    pub(crate) fn link_target(&self) -> Result<LinkTarget, LinkError> {
        match self.lesson() {
            None => self.document.version().link_target(),
            Some(lesson) => match lesson.address() {
                (Some(name), step) => Ok(LinkTarget::Lesson((name, step))),
                (None, _) => link::encode_lesson(&lesson.source.document).map(LinkTarget::Link),
            },
        }
    }

    /// Shows a link's scenario, or a notice that says why not.
    pub(crate) fn open_link(&mut self, link: &str) {
        match link::decode(link).and_then(|document| Ok(Version::linked(document)?)) {
            Ok(version) => {
                let tells_lesson = version.source.document.lesson.is_some();
                self.open(version);
                if tells_lesson && self.document.version().source.name.is_none() {
                    self.apply(Command::Lesson(LessonCommand::Open(None, 0)));
                }
            }
            Err(error) => {
                let reason = describe::capitalized(&error.to_string());
                self.panels.notify(format!("This link could not be opened. {reason}."));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{Address, Command, Edit};

    fn opened(link: &str) -> App {
        App::new(&Address {
            link: Some(link.to_owned()),
            scenario: Some("tokens-33-34".to_owned()),
            ..Address::default()
        })
    }

    fn edited() -> App {
        let mut app = App::new(&Address::default());
        app.apply(Command::Edit(Edit::Fencing(false)));
        app.apply(Command::Edit(Edit::Ttl(leaseline::protocol::Ttl::Never)));
        app
    }

    #[test]
    fn a_link_beats_the_scenario_that_the_address_names() {
        let edited = edited();
        let link = edited.document.version().link().unwrap();
        assert_eq!(edited.document.version().link_target(), Ok(LinkTarget::Link(link.clone())));
        let app = opened(&format!("#{link}"));
        assert_eq!(app.scenario(), edited.scenario());
        assert_eq!(app.panels.notice, None);
        assert!(!app.document.can_undo());
    }

    #[test]
    fn the_gallerys_own_scenarios_are_recognized_with_their_variants() {
        let mut app = App::new(&Address::default());
        let name = app.document.version().source.name.clone().unwrap();
        let variant = app.document.version().source.document.variants[0].name.clone();
        app.apply(Command::SelectVariant(Some(variant.clone())));
        let app = opened(&app.document.version().link().unwrap());
        assert_eq!(
            app.document.version().link_target(),
            Ok(LinkTarget::Gallery { name, variant: Some(variant) })
        );
    }

    #[test]
    fn a_link_to_ones_own_lesson_opens_the_lesson() {
        const EXERCISE: &str = r#"{ "leaseline": 1, "title": "Wake A in time", "clients": [ { "name": "A",
            "steps": [ { "acquire": {} } ] } ], "lesson": { "steps": [ { "say": "[A](A) asks." } ] } }"#;
        let document = Document::parse(EXERCISE).unwrap();
        let app = opened(&link::encode_lesson(&document).unwrap());
        assert_eq!(app.panels.notice, None);
        let lesson = app.lesson().expect("the lesson is open");
        assert_eq!(lesson.title(), "Wake A in time");
        assert_eq!(app.document.version().link().unwrap(), link::encode_lesson(&document).unwrap());
    }

    #[test]
    fn reset_leads_back_to_what_the_link_held() {
        let link = edited().document.version().link().unwrap();
        let mut app = opened(&link);
        let held = app.scenario().clone();
        app.apply(Command::Edit(Edit::Fencing(true)));
        assert_ne!(app.scenario(), &held);
        app.apply(Command::Reset);
        assert_eq!(app.scenario(), &held);
    }

    #[test]
    fn a_link_that_cannot_be_opened_is_told_and_changes_nothing() {
        for link in ["#1.abc", "#2.abc", "#hello", "#1.", &format!("#1.{}", "A".repeat(9_000))] {
            let app = opened(link);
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
