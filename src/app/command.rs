//! The commands that change the application state.

use crate::app::direction::Direction;
use crate::app::document::draft::Draft;
use crate::app::document::series::KeyPress;
use crate::app::edit::Edit;
use crate::app::edit::selection::Selection;
use crate::app::edit::tool::Tool;
use crate::app::lesson::{LessonCommand, TaskCommand};
use crate::app::panels::{Card, PanelState};
use crate::app::place::Place;
use crate::app::report::DesignForm;
use crate::app::route::Theme;
use leaseline_analysis::sweep::Parameter;
use leaseline_draw::view::Folding;
use leaseline_engine::Scenario;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use std::rc::Rc;

/// A state change requested by the pointer, keyboard, a menu, a link or a test.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Command {
    /// Opens a gallery scenario by name.
    SelectScenario(String),
    /// Opens a variant, or the base scenario for `None`.
    SelectVariant(Option<String>),
    /// Opens a scenario from JSON or a figure. Invalid input opens in the text editor instead.
    Load(String),
    /// Like [`Self::Load`], for the contents of a file.
    OpenFile { name: String, text: String },
    /// Opens the text editor.
    OpenText,
    /// Checks the edited text for errors without running it.
    CheckText(String),
    /// Makes the edited text the current scenario.
    RunText,
    /// Replaces the edited text with that of the current scenario.
    DiscardText,
    /// Closes the text editor.
    CloseText,
    /// Opens a new scenario.
    New,
    /// Goes to another place of the page.
    GoTo(Place),
    /// Goes from the report to the playground with the design, even if that is only the sample.
    EditDesign,
    /// Changes an answer in the form of "Check my design".
    Answer(Rc<DesignForm>),
    /// Opens the current design with other pauses and faults in the playground, as an edit that the
    /// string describes.
    ShowSchedule(Rc<Scenario>, String),
    /// Opens a "worst case": a run that demonstrates what the string says. The user's own scenario
    /// does not change.
    OpenWorstCase(Rc<Scenario>, String),
    /// Returns from a worst case to the user's own scenario.
    CloseWorstCase,
    /// Opens the scenario encoded in a link.
    OpenLink(String),
    /// Opens a draft from the browser's history.
    OpenDraft(Box<Draft>),
    /// Opens a scenario from the list under Open.
    OpenSaved(Box<Draft>),
    /// Applies an edit as one undo step.
    Edit(Edit),
    /// Shows the result of an edit during a gesture. Each preview replaces the previous one.
    Preview(Edit),
    /// Like `Preview`, for a pointer drag. Nothing is saved until the drag ends.
    Drag(Edit),
    /// Like `Preview`, for a key that moves a handle. The opposite key takes it back.
    Nudge(Edit, KeyPress),
    /// Ends a gesture and keeps its last preview, as one undo step.
    Commit,
    /// Ends a gesture and discards its previews.
    Cancel,
    /// Undoes the latest change.
    Undo,
    /// Redoes the change that was undone last.
    Redo,
    /// Restores the unedited scenario.
    Reset,
    /// Moves the playhead, clamped to the end of the run.
    SetPlayhead(Instant),
    /// Hides the playhead, so that the whole run is visible.
    Rest,
    /// Moves the playhead to the next or previous event.
    StepEvent(Direction),
    /// Like `StepEvent`, but also stops at repeated requests that are drawn as one bracket.
    StepUnfolded(Direction),
    /// Starts or stops playback.
    Play(bool),
    /// Advances playback by the elapsed wall-clock time.
    Tick(Duration),
    /// Jumps to the next beat during playback. A beat is an event that has a caption.
    Skip,
    /// Plays to the next beat and stops there, or jumps back to the previous one.
    GoToBeat(Direction),
    /// Sets what a drag on a lane draws.
    SetTool(Tool),
    /// Makes the strip below the time axis follow a handle that the user holds, or has focused.
    Follow(Parameter),
    /// Notes that the user no longer holds the handle that the strip follows.
    LetGo,
    /// Sends the strip back to the fault that the headline blames.
    FollowCause,
    /// Sets or clears the selection.
    Select(Option<Selection>),
    /// Opens a resource's tab at the number that it starts with.
    EditInitialValue(Selection),
    /// Highlights a record with its causes and effects, or clears the highlight.
    Highlight(Option<RecordId>),
    /// Highlights what the line of code at an index did, or clears that highlight.
    PointAt(Option<usize>),
    /// Highlights the arrow of the row with this record in the table of writes, or clears that highlight.
    PointAtRow(Option<RecordId>),
    /// Sets the visible time range. `None` shows the whole run.
    SetWindow(Option<TimeRange>),
    /// Zooms around the playhead. A factor above 1 zooms in.
    Zoom(f64),
    /// Shifts the visible range by a fraction of its length. Negative values pan left.
    Pan(f64),
    /// Sets whether long idle periods are shortened.
    CollapseGaps(bool),
    /// Sets which repeated requests are drawn as one bracket.
    Fold(Folding),
    /// Sets which panels are open.
    SetPanels(PanelState),
    /// Sets the color theme.
    SetTheme(Theme),
    /// Turns the Messages switch on or off.
    SetView(ViewMode),
    /// Opens, navigates or leaves a lesson.
    Lesson(LessonCommand),
    /// Acts on the current task of a lesson.
    Task(TaskCommand),
    /// Writes, tries or grades an exercise.
    Exercise(ExerciseCommand),
    /// Shows a notice.
    ShowNotice(String),
    /// Closes the notice and any error about an edit.
    DismissNotice,
}

/// A teacher's action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ExerciseCommand {
    /// Opens a new exercise, given as JSON.
    Create(String),
    /// Applies the edited text and plays the exercise as a student.
    Try,
    /// Applies the edited text and opens a card.
    Show(Card),
    /// Opens the exercise in a pasted link or embed snippet.
    OpenLink(String),
    /// Sets the names and links to grade.
    SetSubmissions(String),
}

impl PanelState {
    /// Returns the command that applies `change` to this state.
    pub(crate) fn update(&self, change: impl FnOnce(&mut Self)) -> Command {
        let mut panels = self.clone();
        change(&mut panels);
        Command::SetPanels(panels)
    }
}
