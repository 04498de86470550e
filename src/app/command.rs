//! Everything that can be done on the page.

use crate::app::draft::Draft;
use crate::app::edit::Edit;
use crate::app::lesson::LessonCommand;
use crate::app::panels::PanelState;
use crate::app::playback::Speed;
use crate::app::route::Theme;
use crate::app::selection::Selection;
use leaseline::id::RecordNo;
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline_draw::view::Folding;

/// A command to the page. Pointer, keys, menus, links and tests all use these.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Command {
    /// Shows a gallery scenario, by its name.
    SelectScenario(String),
    /// Shows a variant of the scenario, or the scenario itself.
    SelectVariant(Option<String>),
    /// Shows a scenario given as JSON. If it has errors, opens the text with its errors instead.
    Load(String),
    /// Opens the scenario as a text to edit.
    OpenText,
    /// Checks the edited text for errors without running it.
    CheckText(String),
    /// Closes the text.
    CloseText,
    /// Shows a new scenario.
    New,
    /// Shows what a link holds.
    OpenLink(String),
    /// Shows a draft from the browser's history.
    OpenDraft(Box<Draft>),
    /// Makes one edit, as one undo step.
    Edit(Edit),
    /// Shows the result of an edit while a gesture lasts. Each preview starts from the scenario
    /// that the gesture began with.
    Preview(Edit),
    /// Like `Preview`, for a pointer drag. Nothing is saved until the drag ends.
    Drag(Edit),
    /// Ends a gesture and keeps its last preview, as one undo step.
    Commit,
    /// Ends a gesture and discards its previews.
    Cancel,
    /// Undoes the newest change.
    Undo,
    /// Redoes the change that was undone last.
    Redo,
    /// Returns to the scenario as its author wrote it.
    Reset,
    /// Moves the playhead, as near as the run allows.
    SetPlayhead(Instant),
    /// Moves the playhead to the next or previous event.
    StepEvent(Direction),
    /// The same, and stops at each of the refused requests that are drawn as one bracket, too.
    StepThrough(Direction),
    /// Starts or stops playing.
    Play(bool),
    /// Advances the playhead while playing, by the real time that has passed.
    Tick(Duration),
    /// Sets the speed of playing.
    SetSpeed(Speed),
    /// Selects a part of the scenario, or nothing.
    Select(Option<Selection>),
    /// Highlights a record with its causes and effects, or none.
    PointAt(Option<RecordNo>),
    /// Sets the time range that is drawn; none: the whole run.
    SetWindow(Option<TimeRange>),
    /// Zooms in (above 1) or out around the playhead.
    Zoom(f64),
    /// Moves the drawn time range by this multiple of its length; negative: to the left.
    Pan(f64),
    /// Shortens long stretches in which nothing happens, or draws them at full length.
    CollapseGaps(bool),
    /// Sets which requests in a row are drawn as one bracket.
    Fold(Folding),
    /// Sets which panels are open.
    SetPanels(PanelState),
    /// Sets the colors.
    SetTheme(Theme),
    /// Goes on in a lesson, or opens or leaves one.
    Lesson(LessonCommand),
    /// Shows a notice.
    ShowNotice(String),
    /// Closes the notice.
    DismissNotice,
}

/// Which way to step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Direction {
    /// Towards the beginning.
    Back,
    /// Towards the end.
    Forward,
}
