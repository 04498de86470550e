//! Writing, trying and grading an exercise, which is a teacher's own lesson with tasks.

use crate::app::command::{Command, ExerciseCommand};
use crate::app::document::OpenDocument;
use crate::app::document::id::DocumentId;
use crate::app::document::source::SourceText;
use crate::app::document::version::{Source, Version};
use crate::app::lesson::LessonCommand;
use crate::app::panels::Card;
use crate::app::state::App;
use leaseline_course::judge::parse_submissions;
use leaseline_engine::scenario::Document;
use std::rc::Rc;

/// The playground as the teacher left it to try an exercise.
#[derive(Clone, Debug)]
pub(super) struct SavedEditor {
    document: OpenDocument,
    /// The contents of the text editor, if it was open.
    text: Option<SourceText>,
}

impl App {
    /// Returns the open exercise, without the edits that were made to solve its tasks.
    pub(crate) fn exercise(&self) -> Option<Rc<Source>> {
        self.suspended_lesson().map(|lesson| lesson.source.clone()).or_else(|| self.lesson_source())
    }

    /// Returns the version in the playground, or the one that the teacher is trying as a student.
    /// Returns `None` during any other lesson.
    pub(super) fn own_version(&self) -> Option<&Version> {
        match &self.editor {
            Some(editor) if self.is_trying_exercise() => Some(editor.document.version()),
            _ => self.lesson().is_none().then(|| self.document.version()),
        }
    }

    /// Gives the document of [`Self::own_version`] another id.
    pub(super) fn set_own_id(&mut self, id: DocumentId) {
        let is_trying = self.is_trying_exercise();
        match &mut self.editor {
            Some(editor) if is_trying => editor.document.set_id(id),
            _ => self.document.set_id(id),
        }
    }

    /// Returns `true` if the playground or its text editor holds a lesson of the user's own.
    pub(crate) fn is_writing_exercise(&self) -> bool {
        let Version { source, variant, .. } = self.document.version();
        let has_lesson = match &self.panels.text {
            Some(text) => text.mentions_lesson(),
            None => source.name.is_none() && variant.is_none() && source.document.lesson.is_some(),
        };
        self.settings.edit && has_lesson
    }

    /// Returns `true` if the open lesson was started with [`ExerciseCommand::Try`].
    pub(crate) fn is_trying_exercise(&self) -> bool {
        let (Some(lesson), Some(editor)) = (self.lesson(), &self.editor) else { return false };
        Rc::ptr_eq(&lesson.source, &editor.document.version().source)
    }

    pub(super) fn apply_exercise_command(&mut self, command: ExerciseCommand) {
        match command {
            ExerciseCommand::Create(json) => {
                self.apply(Command::Load(json));
                self.panels.layout.card = None;
                self.panels.layout.presenting = false;
            }
            ExerciseCommand::Try => {
                self.save_exercise();
                self.editor = Some(SavedEditor {
                    document: self.document.clone(),
                    text: self.panels.text.clone(),
                });
                self.panels.layout.card = None;
                self.apply_lesson_command(LessonCommand::START_OWN);
            }
            ExerciseCommand::Show(card) => {
                // For grading, only the editor's text is saved. Edits on the timeline may be
                // someone's solution, and must not become the exercise.
                if card != Card::Grade || self.panels.text.is_some() {
                    self.save_exercise();
                }
                self.panels.layout.card = Some(card);
            }
            // Clearing the field also clears the error about its previous contents.
            ExerciseCommand::OpenLink(text) if text.is_empty() => self.panels.notice = None,
            ExerciseCommand::OpenLink(text) => {
                // The parser of submissions finds a link inside a URL or a snippet. If it finds
                // none, opening the whole text reports what is wrong with it.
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
        if self.panels.text.is_some()
            && let Err(errors) = self.apply_text()
        {
            return self.panels.notify(errors);
        }
        let version = self.document.version();
        match Document::from_value(version.to_json()).and_then(Version::from_document) {
            // Nothing has changed, and reopening the document would add an undo step.
            Ok(saved) if !version.edited && saved.source.document == version.source.document => {}
            Ok(saved) => self.open(Version { id: version.id, ..saved }),
            Err(errors) => self.panels.notify(errors),
        }
    }

    /// Returns from trying an exercise to the editor as the teacher left it.
    pub(super) fn resume_editing(&mut self) {
        if let Some(SavedEditor { document, text }) = self.editor.take() {
            self.document = document;
            self.panels.text = text;
            self.lesson = None;
            self.reset_view();
        }
    }
}
