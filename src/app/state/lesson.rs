//! Going through a lesson.

use crate::app::document::OpenDocument;
use crate::app::lesson::{LESSONS, LessonCommand, OpenLesson, StepProgress};
use crate::app::run::Shown;
use crate::app::selection::Selection;
use crate::app::state::App;
use crate::app::version::Version;
use leaseline_draw::Shared;
use std::rc::Rc;

impl App {
    /// The lesson that is open.
    pub(crate) fn lesson(&self) -> Option<&OpenLesson> {
        self.lesson.as_ref().filter(|lesson| !lesson.is_left)
    }

    /// The lesson that was left for the workbench, if the workbench shows the same document.
    pub(crate) fn left_lesson(&self) -> Option<&OpenLesson> {
        let is_same =
            |lesson: &&OpenLesson| Rc::ptr_eq(&lesson.source, &self.document.version().source);
        self.lesson.as_ref().filter(|lesson| lesson.is_left).filter(is_same)
    }

    /// Shows the workbench instead of the lesson.
    pub(super) fn leave_lesson(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            lesson.is_left = true;
        }
    }

    /// Marks the lesson as one that an earlier visit began.
    pub(crate) fn resume_lesson(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            lesson.is_resumed = lesson.place > 0;
        }
    }

    pub(super) fn teach(&mut self, command: LessonCommand) {
        if let LessonCommand::Open(name, place) = command {
            return self.open_lesson(name, place);
        }
        self.commit();
        let Some(lesson) = self.lesson.as_mut().filter(|lesson| !lesson.is_left) else { return };
        if lesson.step().task.is_some() {
            lesson.done[lesson.place].version = Some(self.document.version().clone());
        }
        lesson.is_resumed = false;
        let last = lesson.steps().len() - 1;
        match command {
            LessonCommand::Next if lesson.place == last => {
                let next = lesson.number().and_then(|number| LESSONS.get(number + 1));
                return match next {
                    Some(name) => self.open_lesson(Some((*name).to_owned()), 0),
                    None => self.leave_lesson(),
                };
            }
            LessonCommand::Next => lesson.place += 1,
            LessonCommand::Back => lesson.place = lesson.place.saturating_sub(1),
            LessonCommand::GoTo(place) => lesson.place = place.min(last),
            LessonCommand::Answer(answer) if answer < lesson.step().ask.len() => {
                lesson.done[lesson.place].answers.push(answer);
                if !lesson.replies_here() && lesson.place < last {
                    lesson.place += 1;
                }
            }
            LessonCommand::Hint => {
                lesson.done[lesson.place].hint = true;
                return;
            }
            LessonCommand::Restart => {
                lesson.place = 0;
                lesson.done.fill(StepProgress::default());
            }
            LessonCommand::Leave => return self.leave_lesson(),
            LessonCommand::Answer(_) | LessonCommand::Open(..) => return,
        }
        self.show_step();
    }

    /// Opens a lesson; if it is open already, goes to the step and keeps what was done.
    fn open_lesson(&mut self, name: Option<String>, place: usize) {
        self.commit();
        let is_open = |lesson: &OpenLesson| name.is_some() && lesson.source.name == name;
        if let Some(lesson) = self.lesson.as_mut().filter(|lesson| is_open(lesson)) {
            if !lesson.is_left {
                return self.teach(LessonCommand::GoTo(place));
            }
            (lesson.is_left, lesson.place) = (false, place.min(lesson.steps().len() - 1));
            return self.show_step();
        }
        let source = match &name {
            Some(name) => Version::gallery(name).map(|version| version.source),
            None => Ok(self.document.version().source.clone()),
        };
        match source.map(|source| OpenLesson::new(source, place)) {
            Ok(Some(lesson)) => {
                self.lesson = Some(lesson);
                self.show_step();
            }
            Ok(None) => self.panels.notify("This scenario has no lesson."),
            Err(why) => self.panels.notify(why),
        }
    }

    /// Shows what the lesson's step is about. Undo does not lead to the step before.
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
        let before = lesson.now().filter(|before| is_same && *before < until.unwrap_or(end));
        lesson.runs_from = before;
        let first = lesson.first_version().filter(|_| lesson.step().task.is_some());
        lesson.original = first.and_then(|first| Shown::new(first.scenario).ok().map(Shared::new));
        lesson.cut = until.map(|until| Shared::new(self.document.shown().cut(until)));
        self.viewport.selection = lesson.handles().first().map(|(item, _)| Selection::from(*item));
    }
}
