//! Moves between the four places (the course, the playground, the examples and "Check my design"),
//! and keeps the form of "Check my design" in step with the document.
//!
//! A scenario consists of a *design* (its lock, programs and checks) and a *schedule* (its pauses
//! and faults). Its *needs* are the user's limits on availability. A *worst case* is a scenario
//! that the report opens to demonstrate something, and that leads back to the user's own.

use std::rc::Rc;

use leaseline_course::gallery::DEFAULT_SCENARIO;
use leaseline_design::availability::AvailabilityMetric;
use leaseline_engine::model::client::OpKind;
use leaseline_engine::scenario::{self, Scenario};
use leaseline_engine::sim::time::Duration;

use crate::app::command::Command;
use crate::app::document::OpenDocument;
use crate::app::document::draft::Draft;
use crate::app::document::version::built_in;
use crate::app::edit::Edit;
use crate::app::edit::tab::editable_processes;
use crate::app::lesson::{LESSONS, LessonCommand};
use crate::app::panels::TypedForm;
use crate::app::place::Place;
use crate::app::report::DesignForm;
use crate::app::state::App;

impl App {
    /// Returns the place on display.
    pub(crate) fn place(&self) -> Place {
        if self.lesson().is_some() { Place::Learn } else { self.page }
    }

    /// Goes to a place. The report is about the user's design, so it ends a worst case that
    /// the user has not edited.
    pub(super) fn follow_link(&mut self, place: Place) {
        if place == Place::Check && !self.document.is_edited() {
            self.close_worst_case();
        }
        if place != Place::Check && self.shows_sample_design() {
            self.document = self.last_document().unwrap_or_else(default_document);
            self.reset_view();
        }
        self.go_to(place);
    }

    /// Takes the report's design to the playground, where even the sample then stays.
    pub(super) fn edit_design(&mut self) {
        self.go_to(Place::Playground);
        self.last_playground = self.playground_draft();
    }

    /// Shows the form's default answers, for a user who has no design to report on.
    pub(super) fn show_sample_design(&mut self) {
        self.answer(Rc::default());
        self.document.clear_history();
    }

    /// Returns `true` while the report is about the sample, and the user has done nothing with it.
    fn shows_sample_design(&self) -> bool {
        !self.document.can_undo() && self.reports_on_default_answers()
    }

    pub(super) fn reports_on_default_answers(&self) -> bool {
        self.place() == Place::Check
            && !self.document.is_edited()
            && DesignForm::default().design().is_ok_and(|sample| sample == **self.scenario())
    }

    /// Captures the playground's document, unless a lesson or the sample design has displaced it.
    pub(crate) fn playground_draft(&self) -> Option<Draft> {
        let version = self.own_version().filter(|_| !self.shows_sample_design());
        version.map(Draft::of_playground)
    }

    /// Returns the playground's document from before this page load, if it can still be opened.
    pub(super) fn last_document(&self) -> Option<OpenDocument> {
        OpenDocument::new(self.last_playground.as_ref()?.version().ok()?).ok()
    }

    pub(in crate::app) fn go_to(&mut self, place: Place) {
        if place == self.place() || self.is_confined_to_lesson() {
            return;
        }
        self.commit();
        self.panels.layout.card = None;
        self.viewport.selection = None;
        if place == Place::Learn {
            return self.resume_course();
        }

        if self.lesson().is_some() {
            self.leave_lesson_for(place);
        } else if self.page == Place::Examples && place == Place::Check && self.is_untouched() {
            self.show_sample_design();
        }
        self.viewport.rest(self.document.shown().run());
        self.page = place;
    }

    /// Returns whether the document is the default one, which the user has neither chosen nor edited.
    fn is_untouched(&self) -> bool {
        let is_default = self.document.version().source.name.as_deref() == Some(DEFAULT_SCENARIO);
        is_default && !self.document.is_edited() && !self.document.can_undo()
    }

    /// Suspends the lesson and gives `place` a document: the one from before the lesson, or else a
    /// default.
    fn leave_lesson_for(&mut self, place: Place) {
        self.finish_interaction();
        let own = self.set_aside.take().or_else(|| self.last_document());
        let has_own_document = own.is_some();
        self.document = own.unwrap_or_else(default_document);
        self.leave_lesson();
        self.reset_view();

        if !has_own_document && place == Place::Check {
            self.show_sample_design();
        }
    }

    /// Brings back the document that an open lesson displaced, if there is one.
    pub(super) fn restore_playground(&mut self) {
        if let Some(document) = self.set_aside.take()
            && self.lesson().is_some()
        {
            self.document = document;
        }
    }

    /// Opens the course at the step where the user left it.
    fn resume_course(&mut self) {
        let command = if let Some(lesson) = &self.lesson
            && let Some(name) = lesson.source.lesson_name()
        {
            LessonCommand::Open { name: Some(name.to_owned()), step_index: lesson.index() }
        } else {
            LessonCommand::start(LESSONS[0])
        };
        self.apply_lesson_command(command);
    }

    /// Returns whether the document is the schedule behind an availability figure, without the
    /// design's reads and writes.
    pub(crate) fn is_bare_worst_case(&self) -> bool {
        self.document.version().source.worst_case.is_some() && self.scenario().resources.is_empty()
    }

    /// Returns whether any client reads or writes.
    pub(crate) fn has_accesses(&self) -> bool {
        let mut ops = self.shown().plan().clients.iter().flat_map(|client| &client.program);
        ops.any(|op| matches!(op.kind, OpKind::Read { .. } | OpKind::Write(_)))
    }

    /// Returns whether the document has neither pauses nor faults.
    pub(crate) fn is_calm(&self) -> bool {
        let scenario = self.scenario();
        scenario.faults.is_empty()
            && editable_processes(scenario).all(|process| scenario.pauses(process).is_empty())
    }

    /// Returns a scenario from the report with the user's current needs.
    pub(crate) fn with_own_needs(&self, scenario: &Scenario) -> Rc<Scenario> {
        Rc::new(Scenario { needs: self.scenario().needs, ..scenario.clone() })
    }

    /// Returns the edit that sets or clears the need for one metric.
    pub(crate) fn need_edit(&self, metric: AvailabilityMetric, need: Option<Duration>) -> Edit {
        let mut scenario = Scenario::clone(self.scenario());
        metric.set_need(&mut scenario.needs, need);
        Edit::Replace(Rc::new(scenario), "Your needs were changed".to_owned())
    }

    /// Returns the command that opens a harmful schedule without losing the user's own schedule.
    pub(crate) fn opening_of(&self, harmful: &Scenario) -> Command {
        let own = self.scenario();
        let harmful = self.with_own_needs(harmful);
        let is_own_schedule = Scenario { until: own.until, ..Scenario::clone(&harmful) } == **own;
        if is_own_schedule {
            Command::EditDesign
        } else if self.is_calm() {
            // There are no pauses or faults to lose, so the schedule can be an ordinary edit.
            Command::ShowSchedule(harmful, "A harmful schedule".to_owned())
        } else {
            let caption = "This schedule does harm.".to_owned();
            Command::OpenWorstCase(harmful, caption)
        }
    }

    /// Returns the answers that describe the document, or `None` if the three questions cannot.
    pub(crate) fn design_form(&self) -> Option<Rc<DesignForm>> {
        let described = || DesignForm::describing(&self.document.version().scenario).map(Rc::new);
        self.typed_design_form().or_else(described)
    }

    /// Returns the answers as they were typed, unless the document has changed in another way
    /// since.
    pub(crate) fn typed_design_form(&self) -> Option<Rc<DesignForm>> {
        let typed = self.panels.typed_form.as_ref()?;
        (typed.scenario == self.document.version().scenario).then(|| typed.form.clone())
    }

    /// Changes the document to the design that `form` describes. Invalid answers stay in the form,
    /// and the document keeps the last valid design.
    pub(in crate::app) fn answer(&mut self, form: Rc<DesignForm>) {
        if let Ok(design) = form.design() {
            // Edit a document that the form describes. Any other one is replaced by a new document.
            if self.design_form().is_some() {
                let design = with_schedule_of(design, self.scenario());
                let description = "The design was changed".to_owned();
                self.apply(Command::Edit(Edit::Replace(Rc::new(design), description)));
            } else {
                self.load(&scenario::print(&design).to_string(), None);
            }
        }
        self.page = Place::Check;
        let scenario = self.document.version().scenario.clone();
        self.panels.typed_form = Some(TypedForm { form, scenario });
    }
}

fn default_document() -> OpenDocument {
    OpenDocument::new(built_in(DEFAULT_SCENARIO)).expect("gallery scenarios compile")
}

/// Gives a new design the needs of the old one, and its pauses and faults if they still apply.
fn with_schedule_of(mut design: Scenario, old: &Scenario) -> Scenario {
    design.needs = old.needs;
    let mut scheduled = Scenario { faults: old.faults.clone(), ..design.clone() };
    for (client, old_client) in scheduled.clients.iter_mut().zip(&old.clients) {
        client.pauses.clone_from(&old_client.pauses);
    }
    if leaseline_engine::run::compile(&scheduled).is_ok() { scheduled } else { design }
}
