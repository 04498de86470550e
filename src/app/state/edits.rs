//! Edits: previewed while a gesture lasts, committed as one step, canceled, undone.

use crate::app::edit::{Edit, Path, PauseRef, ValueEdit};
use crate::app::history::{History, MAX_UNDO};
use crate::app::lesson::OpenLesson;
use crate::app::run::Shown;
use crate::app::selection::Selection;
use crate::app::state::{App, Preview, Refusal};
use crate::app::version::{Source, Version};
use leaseline::id::StepNo;
use leaseline::scenario::{Document, Scenario};
use leaseline_draw::Shared;
use std::rc::Rc;

impl App {
    pub(super) fn preview(&mut self, edit: Edit) {
        let other = |preview: &Preview| !edit.continues(&preview.edit);
        if self.preview.as_ref().is_some_and(other) {
            self.commit();
        }
        let mut scenario = Scenario::clone(&self.version.scenario);
        self.refusal = None;
        if let Err(refused) = edit.apply(&mut scenario) {
            return self.refuse(&edit, refused.to_string());
        }
        if matches!(edit, Edit::System(_)) {
            self.check_tokens_again(&mut scenario);
        }
        if scenario == **self.scenario() {
            return;
        }
        let locks = |lesson: &OpenLesson| !lesson.allows(&self.version.scenario, &scenario);
        if self.lesson().is_some_and(locks) {
            return;
        }
        let scenario = Rc::new(scenario);
        match Shown::new(scenario.clone()) {
            Ok(shown) => {
                self.shown = Shared::new(shown);
                let in_drawing = self.drags();
                self.preview = Some(Preview { edit, scenario, in_drawing });
                self.pointed = None;
                self.playback.playing = false;
                self.notice = None;
                self.playhead = self.playhead.min(self.until());
            }
            Err(errors) => self.refuse(&edit, errors.to_string()),
        }
    }

    /// As a preview, of something that is dragged in the drawing.
    pub(super) fn drag(&mut self, edit: Edit) {
        self.preview(edit);
        if let Some(preview) = &mut self.preview {
            preview.in_drawing = true;
        }
    }

    pub(super) fn refuse(&mut self, edit: &Edit, why: String) {
        if let Edit::Value(path, ValueEdit::Put(value)) = edit {
            let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            self.refusal = Some(Refusal { path: path.clone(), text, why: why.clone() });
        }
        self.show_notice(why);
    }

    /// The first edit makes a copy of the variant shown. The copy has no variants or expectations:
    /// those belong to the author's document.
    pub(super) fn commit(&mut self) {
        let Some(preview) = self.preview.take() else { return };
        if preview.scenario == self.version.scenario {
            return;
        }
        let before = self.version.clone();
        self.version.edited = true;
        self.version.scenario = preview.scenario;
        self.last_change = preview.edit.describe(&self.version.scenario);
        self.select_after(&preview.edit, &before.scenario);
        Rc::make_mut(&mut self.history).record(before);
        self.settle_playhead();
        let has_lesson = self.lesson().is_none() && self.version.lesson_value().is_some();
        if let (true, Err(errors)) = (has_lesson, Document::from_value(self.version.written())) {
            self.show_notice(format!(
                "The lesson no longer fits the scenario, so it cannot be shared. {errors}"
            ));
        }
    }

    /// Changes the lesson, which makes the document somebody's own.
    pub(super) fn edit_lesson(&mut self, path: Path, edit: ValueEdit) {
        self.commit();
        let version = &self.version;
        let mut value =
            if version.edited { version.written() } else { version.source.document.value.clone() };
        let variant = version.variant.clone().filter(|_| !version.edited);
        let changed = edit.change(&path, &mut value).map_err(|refused| refused.to_string());
        let changed = changed.and_then(|()| {
            let document = Document::from_value(value).map_err(|errors| errors.to_string())?;
            let source = Rc::new(Source { name: None, document });
            Version::of(source, variant).map_err(|errors| errors.to_string())
        });
        match changed {
            Ok(version) => {
                let before = std::mem::replace(&mut self.version, version);
                Rc::make_mut(&mut self.history).record(before);
                (self.refusal, self.notice) = (None, None);
                self.last_change = "The lesson was changed.".to_owned();
                self.show_version();
            }
            Err(why) => self.refuse(&Edit::Value(path, edit), why),
        }
    }

    /// Selects what an edit added, or the step whose number it changed.
    pub(super) fn select_after(&mut self, edit: &Edit, before: &Scenario) {
        let now = &self.version.scenario;
        match *edit {
            Edit::AddPause { client, .. } => {
                let place = now.pauses(client).len() - 1;
                self.selection = Some(Selection::Pause(PauseRef { client, place }));
            }
            Edit::AddFault(_) => self.selection = Some(Selection::Fault(now.faults.len() - 1)),
            Edit::RemoveFault(_) => self.selection = None,
            Edit::WorkBefore { client, step, .. } => {
                let n_steps = |of: &Scenario| of.clients.get(client).map(|it| it.steps.len());
                // A work step was inserted before it.
                let put_in = n_steps(now) > n_steps(before);
                let step = StepNo(step.0 + u16::from(put_in));
                self.selection = Some(Selection::Step { client, step });
            }
            _ => {}
        }
    }

    pub(super) fn cancel(&mut self) {
        if self.preview.take().is_some() {
            self.show_version();
        }
    }

    pub(super) fn undo_or_redo(
        &mut self,
        what: &str,
        way: fn(&mut History<Version>, &mut Version) -> bool,
    ) {
        self.commit();
        if way(Rc::make_mut(&mut self.history), &mut self.version) {
            what.clone_into(&mut self.last_change);
            self.notice = None;
            self.show_version();
        }
    }

    /// Undoes the newest change, or says that there is none.
    pub(super) fn undo(&mut self) {
        if self.can_undo() {
            self.undo_or_redo("Undone.", History::undo);
        } else if self.history.is_cut() {
            self.show_notice(format!(
                "The last {MAX_UNDO} changes are undone; older ones are not kept."
            ));
        } else {
            self.show_notice("There is nothing left to undo.".to_owned());
        }
    }

    pub(super) fn show_version(&mut self) {
        if Rc::ptr_eq(self.scenario(), &self.version.scenario) {
            return;
        }
        // It was shown before, so it can be run.
        if let Ok(shown) = Shown::new(self.version.scenario.clone()) {
            self.shown = Shared::new(shown);
        }
        self.playback.playing = false;
        self.settle_playhead();
    }

    /// After a change, a playhead that nobody has moved goes to the new run's decisive moment: what lies
    /// behind it is pale.
    fn settle_playhead(&mut self) {
        self.playhead = match self.playhead_untouched {
            true => self.shown.run().report.opens_at(),
            false => self.playhead.min(self.until()),
        };
    }
}
