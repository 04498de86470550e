//! Applies each [`Command`] to the [`App`], and handles the life cycle of an edit.
//!
//! An edit is first *previewed*: its result is on display, but is not part of the undo history. A
//! *gesture*, such as a drag, previews one edit after another, and *commits* the last one as one
//! undo step. A plain [`Command::Edit`] does both at once.

use crate::app::command::Command;
use crate::app::document::history::MAX_UNDO;
use crate::app::document::version::{Version, built_in};
use crate::app::document::{Gesture, OpenDocument, RunEnd};
use crate::app::edit::selection::Selection;
use crate::app::edit::{Edit, EditError, cure};
use crate::app::panels::{Card, ColumnTab, PanelState};
use crate::app::place::Place;
use crate::app::playback::Playback;
use crate::app::playground::strip::edited_parameter;
use crate::app::run::Run;
use crate::app::state::App;
use crate::app::viewport::Viewport;
use leaseline_analysis::sweep::{Edge, Parameter};
use leaseline_course::gallery::DEFAULT_SCENARIO;
use leaseline_draw::figure::{FigureSource, is_svg};
use leaseline_draw::view::Folding;
use leaseline_engine::scenario::{self, Document, Errors, Scenario};
use std::rc::Rc;

impl App {
    /// Executes a command. Failures are reported in a notice.
    pub(crate) fn apply(&mut self, command: Command) {
        let before = self.document.version().clone();
        let Self { document, viewport, panels, .. } = self;
        match command {
            Command::SelectScenario(name) => match Version::gallery(&name) {
                Ok(version) => self.open(version),
                Err(error) => panels.notify(error),
            },
            Command::SelectVariant(variant) => self.open_variant(variant),
            Command::Reset => self.open_variant(self.document.version().variant.clone()),
            Command::Load(text) => self.load(&text, None),
            Command::OpenFile { name, text } => self.open_file(name, &text),
            Command::New => self.load(&new_scenario(), None),
            Command::GoTo(place) => self.follow_link(place),
            Command::EditDesign => self.edit_design(),
            Command::Answer(form) => self.answer(form),
            Command::ShowSchedule(scenario, description) => {
                self.show_schedule(scenario, description)
            }
            Command::OpenWorstCase(schedule, caption) => {
                self.try_open(before.worst_case(&schedule, caption))
            }
            Command::CloseWorstCase => self.return_to_report(),
            Command::OpenLink(link) => self.open_link(&link),
            Command::OpenDraft(draft) => self.open_draft(&draft),
            Command::OpenSaved(draft) => self.open_saved(&draft),
            Command::Lesson(command) => self.apply_lesson_command(command),
            Command::Task(command) => self.apply_task_command(command),
            Command::Exercise(command) => self.apply_exercise_command(command),

            Command::Edit(edit) => self.edit(edit),
            Command::Preview(edit) => self.preview(edit, Gesture::Other),
            Command::Drag(edit) => self.preview(edit, Gesture::Drag),
            Command::Nudge(edit, key) => self.preview(edit, Gesture::Key(key)),
            Command::Commit => self.commit(),
            Command::Cancel => self.cancel(),
            Command::Undo if document.can_undo() => self.traverse(OpenDocument::undo),
            Command::Undo if document.history().is_truncated() => {
                panels.notify(format!("Only the last {MAX_UNDO} changes can be undone."))
            }
            Command::Undo => panels.notify("There is nothing left to undo."),
            Command::Redo => self.traverse(OpenDocument::redo),

            Command::SetPlayhead(at) => self.move_playhead(|viewport, _| viewport.seek(at)),
            Command::Rest => self.rest(),
            Command::StepEvent(direction) => {
                self.move_playhead(|viewport, run| viewport.step(run, direction))
            }
            Command::StepUnfolded(direction) => {
                self.move_playhead(|viewport, run| viewport.step_unfolded(run, direction))
            }
            Command::Play(playing) => self.play(playing),
            Command::GoToBeat(direction) => self.go_to_beat(direction),
            Command::Tick(_) | Command::Skip if !viewport.playback.playing => {}
            Command::Tick(elapsed) => {
                self.change_playback(|playback, story| playback.advance(story, elapsed))
            }
            Command::Skip => self.change_playback(Playback::skip),
            Command::SetTool(tool) => {
                viewport.tool = tool;
                // Otherwise the first click with the tool would only close the popover.
                self.select(None);
            }
            Command::Follow(parameter) => viewport.hold(parameter),
            Command::LetGo => viewport.is_handle_held = false,
            Command::FollowCause => viewport.followed = None,
            Command::Select(selection) => self.select(selection),
            Command::EditInitialValue(lane) => self.edit_initial_value(lane),
            Command::Highlight(record) => {
                // During a drag, panels can still refer to records of an earlier run.
                let records = &document.shown().run().trace.records;
                viewport.highlighted = record.filter(|record| record.index() < records.len());
            }
            Command::PointAt(line) => viewport.pointed_line = line,
            Command::PointAtRow(record) => viewport.pointed_row = record,
            Command::SetWindow(window) => viewport.set_window(window),
            Command::Zoom(factor) => viewport.zoom(factor),
            Command::Pan(fraction) => viewport.pan(fraction),
            Command::CollapseGaps(on) => viewport.collapses_gaps = Some(on),
            Command::Fold(folding) => viewport.folding = folding,

            Command::OpenText => self.open_text(),
            Command::CheckText(text) => self.type_text(&text),
            Command::RunText => self.run_text(),
            Command::DiscardText => self.discard_text(),
            Command::CloseText => self.close_text(),
            Command::SetPanels(layout) => self.set_panels(layout),
            Command::ShowNotice(message) => panels.notify(message),
            Command::DismissNotice => panels.clear_errors(),
            Command::SetTheme(theme) => self.settings.theme = theme,
            Command::SetView(view) => {
                viewport.folding = Folding::Repeats;
                self.settings.view = view;
            }
        }
        self.finish_command(&before);
    }

    /// Updates the state that any command can affect, given the version before the command.
    fn finish_command(&mut self, before: &Version) {
        self.sync_text(before);
        self.record_progress();
        let is_same_document = before.has_same_origin(self.document.version());
        if self.panels.layout.card != Some(Card::Share) || !is_same_document {
            self.panels.layout.share.forget_lesson();
        }
    }

    fn set_panels(&mut self, layout: PanelState) {
        if layout.presenting != self.panels.layout.presenting {
            self.set_presenting(layout.presenting);
        }
        // The same control now changes other clients.
        if layout.shares_edits != self.panels.layout.shares_edits {
            self.document.end_series();
        }
        self.panels.layout = layout;
    }

    /// Applies an edit as one undo step.
    fn edit(&mut self, edit: Edit) {
        // End any unfinished gesture first, so that this edit is an undo step of its own. A field
        // that ends with this edit has only previewed the text on the way to it.
        if edit.can_be_typed() && self.document.is_continued_by(&edit) {
            self.cancel();
        }
        self.commit();
        if matches!(edit, Edit::Attack(..)) {
            // The harm may lie outside the zoomed range, and the selected item may be gone.
            self.reset_view();
        }
        self.preview(edit, Gesture::Other);
        self.commit();
    }

    fn cancel(&mut self) {
        if self.document.cancel() {
            self.sync_viewport();
        }
    }

    /// Reports an invalid edit. A handle stays at its last valid position, but the digits that were
    /// typed on the way to an invalid number must not stay.
    fn refuse(&mut self, edit: &Edit, gesture: &Gesture, error: String) {
        if *gesture == Gesture::Other {
            self.cancel();
        }
        if *edit == Edit::Cure(true)
            && let Err(refusal) = cure::turned_on(self.scenario())
        {
            // This is not a plain error, because it can offer an alternative.
            self.panels.cure_refusal = Some(refusal);
        } else {
            self.panels.reject(edit, error);
        }
    }

    fn show_schedule(&mut self, scenario: Rc<Scenario>, description: String) {
        self.edit(Edit::Replace(scenario, description));
        self.go_to(Place::Playground);
    }

    fn select(&mut self, selection: Option<Selection>) {
        // A field of the popover that closes may hold an unfinished edit or an error.
        self.commit();
        self.panels.clear_errors();
        self.viewport.pointed_line = None;
        if let Some(Selection::Lane(tab)) = selection {
            self.panels.layout.code = Some(tab);
            self.viewport.selection = None;
        } else {
            self.viewport.selection = selection;
        }
    }

    fn edit_initial_value(&mut self, lane: Selection) {
        self.select(Some(lane));
        self.panels.initial_value_clicks += 1;
    }

    /// Moves the playhead. Outside a lesson, it disappears at the end of the time axis.
    fn move_playhead(&mut self, change: impl FnOnce(&mut Viewport, &Run)) {
        let run = self.document.shown().run();
        change(&mut self.viewport, run);
        if self.lesson().is_none() {
            self.viewport.rest_at_end(run);
        }
    }

    /// Opens a version in the playground as one undo step.
    pub(in crate::app) fn open(&mut self, version: Version) {
        if self.is_confined_to_lesson() {
            return;
        }
        self.commit();
        // Undo should lead back to the playground's document, not to the step of a lesson.
        self.restore_playground();
        let description = version.description();
        match self.document.replace(version, description) {
            Ok(()) => {
                self.leave_lesson();
                self.page = Place::Playground;
                self.reset_view();
                // An incident makes no sense without its account. The gallery cites sources too.
                let is_built_in = self.document.version().source.name.is_some();
                if !is_built_in && self.scenario().source.is_some() && !self.settings.code {
                    self.panels.layout.show(ColumnTab::Events);
                } else {
                    self.panels.layout.events = false;
                }
                self.adopt_figure_options();
            }
            Err(errors) => self.panels.notify(errors),
        }
    }

    fn open_variant(&mut self, variant: Option<String>) {
        self.try_open(Version::new(self.document.version().source.clone(), variant));
    }

    pub(super) fn close_worst_case(&mut self) {
        if let Some(case) = &self.document.version().source.worst_case {
            self.open(case.origin.clone());
        }
    }

    fn return_to_report(&mut self) {
        self.close_worst_case();
        self.go_to(Place::Check);
    }

    fn open_file(&mut self, name: String, text: &str) {
        // The dialog for grading picks files too, and stays open.
        self.panels.layout.card.take_if(|card| *card == Card::Open);
        self.load(text, Some(name));
    }

    pub(super) fn try_open(&mut self, version: Result<Version, Errors>) {
        match version {
            Ok(version) => self.open(version),
            Err(errors) => self.panels.notify(errors),
        }
    }

    /// Opens a scenario from JSON or a figure. Invalid input opens in the text editor instead.
    pub(super) fn load(&mut self, text: &str, file_name: Option<String>) {
        if !is_svg(text) {
            let notice = "This scenario has errors and cannot be run.";
            let parsed = Document::parse(text).map_err(|_| notice.to_owned());
            return self.open_or_edit(parsed, text, file_name);
        }

        let subject = file_name.as_deref().unwrap_or("This figure");
        let explain = |errors: String| {
            format!("{subject} could not be opened: {}", errors.lines().next().unwrap_or_default())
        };
        match FigureSource::find(text) {
            Ok(source) => {
                // The editor shows each error, and numbers the lines of the JSON alone.
                let parsed =
                    source.parse().map_err(|_| format!("{subject} has errors in its source."));
                self.open_or_edit(parsed, source.json.trim(), file_name);
            }
            Err(error) => self.panels.notify(explain(error)),
        }
    }

    /// Opens a document, or shows the notice about it and opens its `json` in the text editor.
    fn open_or_edit(
        &mut self,
        parsed: Result<Document, String>,
        json: &str,
        file_name: Option<String>,
    ) {
        match parsed {
            Ok(document) => {
                self.panels.text = None;
                self.try_open(Version::from_file(document, file_name));
            }
            Err(notice) => {
                self.go_to(Place::Playground);
                self.edit_invalid_file(json, file_name, &notice);
            }
        }
    }

    /// Shows the result of an edit without committing it, or reports why the edit is invalid.
    fn preview(&mut self, edit: Edit, gesture: Gesture) {
        self.run_task(|runner| runner.finish_animation());
        if !self.document.is_continued_by(&edit) {
            self.commit();
        }
        self.panels.clear_errors();

        let committed = &self.document.version().scenario;
        let scenario = match self.document.result_of(&edit, &gesture) {
            Ok(scenario) => scenario,
            Err(error) => return self.refuse(&edit, &gesture, error.0),
        };
        let is_already_on_display = scenario == **self.scenario();
        if is_already_on_display {
            return;
        }
        // A lesson allows only the changes that the controls of its task can make.
        if self.lesson().is_some_and(|lesson| !lesson.allows(committed, &scenario)) {
            return;
        }

        self.show_preview(edit, scenario, gesture);
    }

    /// Displays `scenario`, the result of `edit`, or reports why it does not compile.
    fn show_preview(&mut self, edit: Edit, scenario: Scenario, gesture: Gesture) {
        let is_lesson = self.lesson().is_some();
        let end = if is_lesson { RunEnd::Fixed } else { RunEnd::FollowsStory };
        match self.document.preview(edit.clone(), scenario, gesture.clone(), end) {
            Ok(()) => {
                self.follow(&edit);
                self.viewport.fit(self.document.shown());
                // A playhead would hide the result of the edit.
                if !is_lesson {
                    self.viewport.rest(self.document.shown().run());
                }
            }
            // The toolbar shows this error next to the TTL's field, so the path is redundant.
            Err(Errors(errors)) if matches!(edit, Edit::Ttl(_)) && errors.len() == 1 => {
                self.refuse(&edit, &gesture, errors[0].message.clone());
            }
            Err(errors) => self.refuse(&edit, &gesture, EditError::from(errors).0),
        }
    }

    /// Makes the strip follow the handle that an edit moves, if there is one.
    fn follow(&mut self, edit: &Edit) {
        let followed = &mut self.viewport.followed;
        *followed = match edit {
            // The handle's index may now belong to another item.
            Edit::RemovePause(_) | Edit::RemoveFault(_) | Edit::RemoveClient(_) => None,
            Edit::MovePause { to, .. } => {
                let index = self.document.version().scenario.pauses(*to).len();
                Some(Parameter::Pause { process: *to, index, edge: Edge::Both })
            }
            _ => edited_parameter(edit, &self.document.version().scenario).or(*followed),
        };
    }

    /// Ends the gesture in progress. In a lesson, its result is judged.
    pub(super) fn commit(&mut self) {
        self.commit_edit();
        self.judge_changes();
    }

    /// Judges the student's attempt, if a lesson is open and the attempt has changed.
    fn judge_changes(&mut self) {
        self.run_task(|runner| runner.judge_changes());
    }

    /// Makes the edit in progress, if there is one, an undo step.
    fn commit_edit(&mut self) {
        if !self.document.is_previewing() {
            return;
        }
        let before = self.document.version().clone();
        // A lesson or a figure refers to its pauses by position, so it keeps them apart.
        let can_merge =
            self.document.version().lesson_value().is_none() && !self.settings.is_embedded();
        let merged = if can_merge { self.document.merge_drawn_pause() } else { None };
        let Some(edit) = self.document.commit() else { return };
        let selection = Selection::after_edit(self.viewport.selection, &edit, &before.scenario);
        self.viewport.selection = selection.map(|item| merged.map_or(item, Selection::Pause));
        self.viewport.track_verdict(self.document.shown().run());

        // The edit may have removed something that the document's lesson refers to.
        let version = self.document.version();
        if self.lesson().is_none()
            && version.lesson_value().is_some()
            && let Err(errors) = Document::from_value(version.to_json())
        {
            self.panels.notify(format!(
                "The lesson no longer fits the scenario, so it cannot be shared. {errors}"
            ));
        } else if self.lesson().is_none()
            && !self.settings.is_embedded()
            && let Some(omissions) = version.omissions()
            && before.omissions().as_ref() != Some(&omissions)
        {
            self.panels.notify(omissions);
        }
    }

    /// Takes one step through the undo history.
    fn traverse(&mut self, step: fn(&mut OpenDocument) -> bool) {
        self.finish_interaction();
        if step(&mut self.document) {
            self.panels.clear_errors();
            self.sync_viewport();
            self.judge_changes();
        }
    }

    /// Adapts the viewport to a change in the scenario.
    fn sync_viewport(&mut self) {
        self.viewport.fit(self.document.shown());
        self.viewport.track_verdict(self.document.shown().run());
    }

    /// Returns whether the drawing skips idle time. The playground does so by itself for a cron job
    /// whose rounds would be only a few pixels wide.
    pub(crate) fn collapses_gaps(&self) -> bool {
        self.viewport.collapses_gaps.unwrap_or_else(|| {
            let scenario = &self.document.version().scenario;
            let is_mostly_idle = |period| period > scenario.longest_job().times(50);
            !self.settings.is_embedded() && scenario.period().is_some_and(is_mostly_idle)
        })
    }

    /// Discards the view state that belonged to the previous scenario.
    pub(super) fn reset_view(&mut self) {
        self.viewport = Viewport::new(self.shown());
        self.panels.clear_errors();
    }
}

/// Returns the JSON of the scenario that "New" opens: the playground's own, without its pause.
fn new_scenario() -> String {
    let mut scenario = Rc::unwrap_or_clone(built_in(DEFAULT_SCENARIO).scenario);
    scenario.title = "New scenario".to_owned();
    scenario.summary.clear();
    scenario.clients.iter_mut().for_each(|client| client.pauses.clear());
    scenario::print(&scenario).to_string()
}
