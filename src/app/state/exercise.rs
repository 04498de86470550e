//! Writing, trying and grading an exercise.

use crate::app::document::version::{Source, Version};
use crate::app::{App, Card, Command, LessonCommand, SourceText};
use leaseline::course::judge::parse_submissions;
use leaseline::scenario::Document;
use leaseline::scenario::json::pretty_print;
use serde_json::Value;
use std::rc::Rc;

/// The exercise that a teacher starts from. `docs/guides/exercises.md` shows the same text.
pub(super) const TEMPLATE: &str = include_str!("exercise.json");

/// A teacher's action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ExerciseCommand {
    /// Opens the template in the text editor.
    New,
    /// Applies the edited text and plays the exercise as a student.
    Try,
    /// Applies the edited text and opens a card.
    Show(Card),
    /// Opens the exercise in a pasted link or embed snippet.
    OpenLink(String),
    /// Sets the names and links to grade.
    SetSubmissions(String),
}

impl App {
    /// Returns the open exercise, without the edits that were made to solve its tasks.
    pub(crate) fn exercise(&self) -> Option<Rc<Source>> {
        self.suspended_lesson().map(|lesson| lesson.source.clone()).or_else(|| self.lesson_source())
    }

    /// Returns `true` if the playground or its text editor holds a lesson of the user's own.
    pub(crate) fn is_writing_exercise(&self) -> bool {
        let Version { source, variant, .. } = self.document.version();
        let has_lesson = match &self.panels.text {
            Some(source) => source.mentions_lesson(),
            None => source.name.is_none() && variant.is_none() && source.document.lesson.is_some(),
        };
        self.settings.edit && has_lesson
    }

    /// Returns `true` if closing the page would lose changes in the text editor.
    pub(crate) fn has_unsaved_text(&self) -> bool {
        self.panels.text.as_ref().is_some_and(|source| {
            let version = self.document.version();
            let is_saved = |document: Document| {
                document == version.source.document
                    || document.scenario == *version.scenario
                        && document.lesson == version.source.document.lesson
            };
            !Document::parse(&source.text).is_ok_and(is_saved)
        })
    }

    /// Returns `true` if the open lesson was started with [`ExerciseCommand::Try`].
    pub(crate) fn is_trying_exercise(&self) -> bool {
        let pair = self.lesson().zip(self.editor.as_ref());
        pair.is_some_and(|(lesson, (document, _))| {
            Rc::ptr_eq(&lesson.source, &document.version().source)
        })
    }

    pub(super) fn apply_exercise_command(&mut self, command: ExerciseCommand) {
        match command {
            ExerciseCommand::New => {
                self.apply(Command::Load(TEMPLATE.to_owned()));
                self.panels.text = Some(SourceText::new(TEMPLATE));
                self.panels.layout.card = None;
                self.panels.layout.presenting = false;
            }
            ExerciseCommand::Try => {
                self.save_exercise();
                self.editor = Some((self.document.clone(), self.panels.text.clone()));
                self.panels.layout.card = None;
                self.apply_lesson_command(LessonCommand::Open(None, 0));
            }
            ExerciseCommand::Show(card) => {
                if card != Card::Grade || self.panels.text.is_some() {
                    self.save_exercise();
                }
                self.panels.layout.card = Some(card);
                self.panels.layout.embed.answers = false;
            }
            ExerciseCommand::OpenLink(text) if text.is_empty() => self.panels.notice = None,
            ExerciseCommand::OpenLink(text) => {
                let rows = parse_submissions(&text).unwrap_or_default();
                let link = rows.iter().map(|row| &row.link).find(|link| link.starts_with('#'));
                self.open_link(link.unwrap_or(&text));
            }
            ExerciseCommand::SetSubmissions(text) => self.panels.submissions = text.into(),
        }
    }

    /// Makes the edited text or scenario the exercise's original. The text editor stays open.
    fn save_exercise(&mut self) {
        self.commit();
        let version = self.document.version();
        let document = match &self.panels.text {
            Some(source) => Document::parse(&source.text),
            None => Document::from_value(version.to_json()),
        };
        match document.and_then(Version::from_document) {
            Ok(saved) if !version.edited && saved.source.document == version.source.document => {}
            Ok(saved) => self.open(saved),
            Err(errors) => self.panels.notify(errors),
        }
    }

    /// Returns from trying an exercise to the editor as the teacher left it.
    pub(super) fn resume_editing(&mut self) {
        if let Some((document, text)) = self.editor.take() {
            self.document = document;
            self.panels.text = text;
            self.lesson = None;
            self.reset_view();
        }
    }

    /// Copies a change in the timeline or the form to the exercise's text, unless that text has
    /// changes of its own. `before` is the version before the change.
    pub(super) fn sync_exercise_text(&mut self, before: &Version) {
        let version = self.document.version();
        if let Some(source) = self.panels.text.as_ref().filter(|_| version != before)
            && self.is_writing_exercise()
            && let Ok(json) = source.text.parse::<Value>()
            && json == before.to_json()
            && json != version.to_json()
        {
            self.panels.text = Some(SourceText::new(&pretty_print(&version.to_json(), 0, 0)));
        }
    }
}
