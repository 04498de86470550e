//! Opens lessons, moves between their steps, and leaves them.
//!
//! A lesson takes over the page's document. The playground's document is set aside meanwhile. When
//! the user goes to another place, the lesson is *suspended*: it keeps its progress, but
//! [`App::lesson`] no longer returns it.

use crate::app::command::Command;
use crate::app::control::sliders;
use crate::app::document::OpenDocument;
use crate::app::document::version::Version;
use crate::app::edit::Edit;
use crate::app::lesson::progress::TaskStatus;
use crate::app::lesson::{COURSE_LENGTH, LessonCommand, OpenLesson, TaskCommand};
use crate::app::place::Place;
use crate::app::run::ShownScenario;
use crate::app::state::App;
use leaseline_course::gallery::resolve_step;
use leaseline_draw::Shared;
use std::rc::Rc;

impl App {
    /// Moves the first handle of the lesson's step to `value`, as a finished drag does.
    pub(crate) fn set_first_handle(&mut self, value: i64) {
        let Some(lesson) = self.lesson() else { return };
        if let Some(mut slider) = sliders(lesson.controls(), self.shown()).into_iter().next() {
            slider.value = value;
            self.apply(Command::Edit(Edit::Sliders(vec![slider])));
        }
    }

    /// Returns the active lesson.
    pub(crate) fn lesson(&self) -> Option<&OpenLesson> {
        self.lesson.as_ref().filter(|lesson| !lesson.is_suspended)
    }

    /// Returns `true` if the user can open neither the playground nor another lesson.
    pub(crate) fn is_confined_to_lesson(&self) -> bool {
        !self.settings.playground && self.lesson().is_some()
    }

    /// Returns the lesson that the user left, if the playground still shows its document.
    pub(crate) fn suspended_lesson(&self) -> Option<&OpenLesson> {
        let lesson = self.lesson.as_ref()?;
        let shows_its_document = Rc::ptr_eq(&lesson.source, &self.document.version().source);
        (lesson.is_suspended && shows_its_document).then_some(lesson)
    }

    /// Returns the scenario to draw, which is a lesson's demo (a counterexample or a frame of an
    /// animation) if there is one and the student is not in the middle of an edit.
    pub(crate) fn drawn_scenario(&self) -> &Shared<ShownScenario> {
        let demo = self.lesson().and_then(|lesson| lesson.demo.as_ref());
        demo.filter(|_| !self.document.is_previewing()).unwrap_or(self.shown())
    }

    /// Adds the current step to the progress in the course, if the step is solved.
    pub(super) fn record_progress(&mut self) {
        if let Some(lesson) = &self.lesson {
            self.course.record(lesson);
        }
    }

    /// Shows the playground instead of the lesson.
    pub(super) fn leave_lesson(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            lesson.is_suspended = true;
        }
    }

    /// Marks the lesson as restored from an earlier visit, unless it is still at its first step.
    pub(crate) fn mark_lesson_resumed(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            lesson.is_resumed = lesson.index() > 0;
        }
    }

    pub(super) fn apply_lesson_command(&mut self, command: LessonCommand) {
        let active = self.lesson.as_mut().filter(|lesson| !lesson.is_suspended);
        match (command, active) {
            (LessonCommand::Open { name, step_index }, _) => self.open_lesson(name, step_index),
            // Every other command needs an active lesson.
            (_, None) => {}
            (LessonCommand::Highlight(mark), Some(lesson)) => lesson.highlighted = mark,
            (LessonCommand::GoTo(index), Some(_)) => self.go_to_step(index),
            (LessonCommand::Back, Some(lesson)) => {
                let previous = lesson.index().saturating_sub(1);
                self.go_to_step(previous);
            }
            (LessonCommand::Next, Some(_)) => self.go_to_next_step(),
            (LessonCommand::Advance, Some(_)) => self.advance(),
            (LessonCommand::Restart, Some(lesson)) => {
                self.lesson = OpenLesson::new(lesson.source.clone(), 0);
                self.show_step();
            }
            (LessonCommand::Leave, Some(_)) => self.open_in_playground(),
        }
    }

    /// Does the next thing that a presenter wants to show: the end of the animation, the next
    /// action of the solution, or the next step.
    fn advance(&mut self) {
        let Some(lesson) = self.lesson() else { return };
        if lesson.is_searching() {
            return;
        }
        let can_demonstrate =
            lesson.has_solution() || lesson.progress.status == TaskStatus::ReadyToAttack;
        if lesson.animation.is_some() {
            self.apply_task_command(TaskCommand::END_ANIMATION);
        } else if lesson.needs_solution() && can_demonstrate {
            self.apply_task_command(TaskCommand::ShowMe);
        } else {
            self.go_to_next_step();
        }
    }

    /// Goes to the next step. After the last one comes the next lesson, or else the playground.
    fn go_to_next_step(&mut self) {
        let Some(lesson) = self.lesson() else { return };
        let next_index = lesson.index() + 1;
        if next_index < lesson.steps().len() {
            return self.go_to_step(next_index);
        }
        match lesson.successor() {
            Some(name) => self.apply_lesson_command(LessonCommand::start(name)),
            None => match lesson.gallery_index().filter(|_| !self.settings.is_embedded()) {
                Some(index) if index < COURSE_LENGTH => self.hand_over_design(),
                // A topic builds no design.
                Some(_) => self.go_to(Place::Playground),
                None => self.open_in_playground(),
            },
        }
    }

    /// Opens the design that the course has built. Undo brings back what the playground had before.
    fn hand_over_design(&mut self) {
        if self.is_confined_to_lesson() {
            return;
        }
        let own = self.set_aside.take().or_else(|| self.last_document());
        self.open_in_playground();
        if let Some(own) = own {
            let design = std::mem::replace(&mut self.document, own);
            self.open(design.version().clone());
        }
    }

    pub(super) fn apply_task_command(&mut self, command: TaskCommand) {
        self.commit();
        if self.lesson().is_some() {
            self.run_task(|runner| runner.apply(command));
            self.viewport.fit(self.document.shown());
        }
    }

    /// Ends the gesture or animation in progress, so that its outcome is not lost.
    pub(super) fn finish_interaction(&mut self) {
        self.apply_task_command(TaskCommand::END_ANIMATION);
    }

    /// Leaves the lesson and keeps the run on display, in the same view.
    fn open_in_playground(&mut self) {
        if self.is_confined_to_lesson() {
            return;
        }
        if self.is_trying_exercise() {
            return self.resume_editing();
        }
        self.finish_interaction();

        let scenario = self.drawn_scenario().scenario.clone();
        let Version { source, variant, .. } = self.document.version().clone();
        // The playground knows nothing about steps, so a step's own changes count as edits there.
        let document = Version::new(source, variant).and_then(|original| {
            let edited = scenario != original.scenario;
            OpenDocument::new(Version { edited, scenario, ..original })
        });

        if let Some(lesson) = self.lesson() {
            self.settings.view = lesson.view();
        }
        self.leave_lesson();
        self.page = Place::Playground;
        // Resetting the view clears the notice, so it has to come first.
        match document {
            Ok(document) => {
                self.document = document;
                self.reset_view();
            }
            Err(errors) => {
                self.reset_view();
                self.panels.notify(errors);
            }
        }
    }

    fn go_to_step(&mut self, index: usize) {
        self.finish_interaction();
        self.record_progress();
        if let Some(lesson) = &mut self.lesson {
            lesson.is_suspended = false;
            lesson.is_resumed = false;
            lesson.go_to(index);
        }
        self.show_step();
    }

    /// Opens a lesson of the course, or the document's own lesson for `None`, at a step index. A
    /// lesson of the course keeps its progress if it is already open.
    pub(super) fn open_lesson(&mut self, name: Option<String>, index: usize) {
        if self.is_confined_to_lesson() {
            return;
        }
        self.commit();
        if self.lesson().is_none() {
            self.set_aside = Some(self.document.clone());
        }

        let (name, index) = match name.as_deref().map(|name| resolve_step(name, index)) {
            Some((name, index)) => (Some(name.to_owned()), index),
            None => (None, index),
        };
        let open_name = self.lesson.as_ref().and_then(|lesson| lesson.source.lesson_name());
        if name.is_some() && name.as_deref() == open_name {
            return self.go_to_step(index);
        }

        let source = match &name {
            Some(name) => Version::lesson(name).map(|version| version.source),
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
        let Some(version) = self.lesson.as_ref().map(OpenLesson::version) else { return };
        match OpenDocument::new(version) {
            Ok(document) => self.document = document,
            Err(errors) => return self.panels.notify(errors),
        }
        self.panels.text = None;
        self.reset_view();

        let Some(lesson) = &mut self.lesson else { return };
        lesson.truncate(self.document.shown());
        self.viewport.selection = None;
        self.viewport.seek(lesson.progress.playhead);
        if lesson.progress.status == TaskStatus::Unattempted {
            self.run_task(|runner| {
                runner.begin_task();
                Ok(())
            });
        }
    }
}
