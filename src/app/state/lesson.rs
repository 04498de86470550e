//! Lesson navigation.

use crate::app::document::OpenDocument;
use crate::app::lesson::{LESSONS, LessonCommand, OpenLesson, StepProgress};
use crate::app::run::ShownScenario;
use crate::app::selection::Selection;
use crate::app::state::App;
use crate::app::version::Version;
use leaseline_draw::Shared;
use std::rc::Rc;

impl App {
    /// Returns the active lesson.
    pub(crate) fn lesson(&self) -> Option<&OpenLesson> {
        self.lesson.as_ref().filter(|lesson| !lesson.is_suspended)
    }

    /// Returns the lesson that the user left, if the workbench still shows its document.
    pub(crate) fn suspended_lesson(&self) -> Option<&OpenLesson> {
        let is_same =
            |lesson: &&OpenLesson| Rc::ptr_eq(&lesson.source, &self.document.version().source);
        self.lesson.as_ref().filter(|lesson| lesson.is_suspended).filter(is_same)
    }

    /// Shows the workbench instead of the lesson.
    pub(super) fn leave_lesson(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            lesson.is_suspended = true;
        }
    }

    /// Marks the lesson as restored from an earlier visit, unless it is still at its first step.
    pub(crate) fn mark_lesson_resumed(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            lesson.is_resumed = lesson.index > 0;
        }
    }

    pub(super) fn apply_lesson_command(&mut self, command: LessonCommand) {
        if let LessonCommand::Open(name, index) = command {
            return self.open_lesson(name, index);
        }
        self.commit();
        let Some(lesson) = self.lesson.as_mut().filter(|lesson| !lesson.is_suspended) else {
            return;
        };
        if lesson.step().task.is_some() {
            lesson.progress[lesson.index].version = Some(self.document.version().clone());
        }
        lesson.is_resumed = false;
        let last = lesson.steps().len() - 1;
        match command {
            LessonCommand::Next if lesson.index == last => {
                let next = lesson.gallery_index().and_then(|index| LESSONS.get(index + 1));
                return match next {
                    Some(name) => self.open_lesson(Some((*name).to_owned()), 0),
                    None => self.leave_lesson(),
                };
            }
            LessonCommand::Next => lesson.index += 1,
            LessonCommand::Back => lesson.index = lesson.index.saturating_sub(1),
            LessonCommand::GoTo(index) => lesson.index = index.min(last),
            LessonCommand::Answer(answer) if answer < lesson.step().ask.len() => {
                lesson.progress[lesson.index].answers.push(answer);
                if !lesson.shows_replies_inline() && lesson.index < last {
                    lesson.index += 1;
                }
            }
            LessonCommand::Hint => {
                lesson.progress[lesson.index].hint = true;
                return;
            }
            LessonCommand::Restart => {
                lesson.index = 0;
                lesson.progress.fill(StepProgress::default());
            }
            LessonCommand::Leave => return self.leave_lesson(),
            LessonCommand::Answer(_) | LessonCommand::Open(..) => return,
        }
        self.show_step();
    }

    /// Opens a lesson at a step, keeping its progress if it is already open.
    fn open_lesson(&mut self, name: Option<String>, index: usize) {
        self.commit();
        let is_open = |lesson: &OpenLesson| name.is_some() && lesson.source.name == name;
        if let Some(lesson) = self.lesson.as_mut().filter(|lesson| is_open(lesson)) {
            if !lesson.is_suspended {
                return self.apply_lesson_command(LessonCommand::GoTo(index));
            }
            (lesson.is_suspended, lesson.index) = (false, index.min(lesson.steps().len() - 1));
            return self.show_step();
        }
        let source = match &name {
            Some(name) => Version::gallery(name).map(|version| version.source),
            None => Ok(self.document.version().source.clone()),
        };
        match source.map(|source| OpenLesson::new(source, index)) {
            Ok(Some(lesson)) => {
                self.lesson = Some(lesson);
                self.show_step();
            }
            Ok(None) => self.panels.notify("This scenario has no lesson."),
            Err(error) => self.panels.notify(error),
        }
    }

    /// Loads the current step's scenario with an empty undo history.
    fn show_step(&mut self) {
        let Some(version) = self.lesson.as_ref().and_then(OpenLesson::version) else { return };
        let is_same = version.scenario == self.document.version().scenario;
        let Ok(document) = OpenDocument::new(version) else { return };
        self.document = document;
        self.panels.text = None;
        self.reset_view();
        let Some(lesson) = &mut self.lesson else { return };
        let end = self.document.shown().plan().until();
        let until = lesson.until(end);
        let previous_end = lesson
            .visible_until()
            .filter(|previous_end| is_same && *previous_end < until.unwrap_or(end));
        lesson.animate_from = previous_end;
        let initial = lesson.initial_version().filter(|_| lesson.step().task.is_some());
        lesson.original =
            initial.and_then(|initial| ShownScenario::new(initial.scenario).ok().map(Shared::new));
        lesson.truncated = until.map(|until| Shared::new(self.document.shown().truncated(until)));
        self.viewport.selection = lesson.handles().first().map(|(item, _)| Selection::from(*item));
    }
}
