//! The user's view of a run: playhead, zoom and selection.
//!
//! The playhead has two states. While it is visible, the events after it are hidden. *At rest*, it
//! is hidden and the whole run is visible.

use crate::app::direction::Direction;
use crate::app::edit::selection::Selection;
use crate::app::edit::tool::Tool;
use crate::app::explanation::event::Events;
use crate::app::playback::Playback;
use crate::app::run::{Run, ShownScenario};
use leaseline_analysis::sweep::Parameter;
use leaseline_draw::view::{Folding, Px, Story, TimeScale, px};
use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::time::{Instant, TimeRange};
use std::cell::OnceCell;
use std::rc::Rc;

/// The state of the timeline. It is neither saved nor affected by undo.
#[derive(Clone, Debug)]
pub(crate) struct Viewport {
    /// The end of the run.
    pub end: Instant,
    /// The end of the time axis when it is not zoomed.
    axis_end: Instant,
    /// The thing that a drag on a lane draws.
    pub tool: Tool,
    /// The playhead's position, never past `end`.
    pub playhead: Instant,
    /// The playback state.
    pub playback: Playback,
    /// The record that is highlighted along with its causes and effects.
    pub highlighted: Option<RecordId>,
    /// The index of the line of code under the pointer.
    pub(super) pointed_line: Option<usize>,
    /// The record of the row under the pointer in the table of writes.
    pub pointed_row: Option<RecordId>,
    /// Whether long idle periods are shortened.
    /// `None` until the user chooses.
    pub collapses_gaps: Option<bool>,
    /// The kinds of repeated requests that are drawn as one bracket.
    pub folding: Folding,
    /// The handle that was held or focused last, for which the strip shows the outcomes.
    pub(super) followed: Option<Parameter>,
    /// Whether a pointer or the keyboard's focus is still on that handle.
    pub(super) is_handle_held: bool,
    /// The item whose popover is open.
    pub(super) selection: Option<Selection>,
    /// The time range that the user has zoomed in on. It can extend past `end`.
    window: Option<TimeRange>,
    /// Whether the playhead is hidden. It then follows the moment that decides the verdict, for the
    /// panels that show one instant.
    is_at_rest: bool,
    /// Whether the playhead has reached the end since the last edit.
    pub(super) has_seen_ending: bool,
    /// The story of the run on display, told when it is first needed.
    pub(super) story: OnceCell<Rc<Story>>,
}

impl Viewport {
    /// Shows the whole run.
    pub(super) fn new(shown: &ShownScenario) -> Self {
        Self {
            end: shown.plan().until(),
            axis_end: shown.axis_end(),
            tool: Tool::Pause,
            playhead: shown.run().report.initial_instant(),
            playback: Playback::default(),
            highlighted: None,
            pointed_line: None,
            pointed_row: None,
            collapses_gaps: None,
            folding: Folding::Repeats,
            followed: None,
            is_handle_held: false,
            selection: None,
            window: None,
            is_at_rest: true,
            has_seen_ending: false,
            story: OnceCell::new(),
        }
    }

    /// Returns the visible time range, or `None` if the whole run is visible.
    pub(crate) fn window(&self) -> Option<TimeRange> {
        let window = self.window.filter(|window| window.from < self.end)?;
        Some(TimeRange::new(window.from, window.to.min(self.end)))
    }

    /// Returns `true` if some repeated requests are drawn individually.
    pub(crate) fn is_unfolded(&self) -> bool {
        self.folding != Folding::Repeats
    }

    /// Returns the playhead's position, or `None` at rest.
    pub(crate) fn visible_playhead(&self) -> Option<Instant> {
        (!self.is_at_rest).then_some(self.playhead)
    }

    /// Makes the strip follow a handle, at least until the user lets go of it.
    pub(super) fn hold(&mut self, handle: Parameter) {
        self.followed = Some(handle);
        self.is_handle_held = true;
    }

    /// Stops playback and hides the playhead.
    pub(super) fn rest(&mut self, run: &Run) {
        self.playback.playing = false;
        self.is_at_rest = true;
        self.highlighted = None;
        self.track_verdict(run);
    }

    /// Hides the playhead if it has reached the end of the time axis.
    pub(super) fn rest_at_end(&mut self, run: &Run) {
        if !self.is_at_rest && self.playhead >= self.axis_end {
            self.rest(run);
            self.has_seen_ending = true;
        }
    }

    /// Adapts to an edited scenario.
    pub(super) fn fit(&mut self, shown: &ShownScenario) {
        self.end = shown.plan().until();
        self.axis_end = shown.axis_end();
        self.has_seen_ending = false;
        self.story.take();
        // The edit may have removed what the current tool applies to.
        if !Tool::MAIN.contains(&self.tool) && !Tool::more(shown).contains(&self.tool) {
            self.tool = Tool::Pause;
        }
        self.playhead = self.playhead.min(self.end);
        self.playback.end();
        self.highlighted = None;
    }

    /// Moves the playhead to the moment that decides the verdict, if it is at rest.
    pub(super) fn track_verdict(&mut self, run: &Run) {
        if self.is_at_rest {
            self.playhead = run.report.initial_instant();
        }
    }

    /// Stops playback and moves the playhead.
    pub(super) fn seek(&mut self, at: Instant) {
        self.playback.playing = false;
        self.playhead = at.min(self.end);
        self.is_at_rest = false;
    }

    /// Seeks to the next or previous event. Repeated requests that are drawn as one bracket count
    /// as one event.
    pub(super) fn step(&mut self, run: &Run, direction: Direction) {
        self.step_through(run.visible_events(self.is_unfolded()), direction);
    }

    /// Like [`Self::step`], but stops at every repeated request.
    pub(super) fn step_unfolded(&mut self, run: &Run, direction: Direction) {
        self.step_through(run.events(), direction);
    }

    /// A hidden playhead steps back from the end, and forward from the start.
    fn step_through(&mut self, events: &Events, direction: Direction) {
        let playhead = self.visible_playhead();
        let target = match direction {
            Direction::Back => {
                events.previous(playhead.unwrap_or(self.end)).unwrap_or(Instant::ZERO)
            }
            Direction::Forward => {
                events.next(playhead.unwrap_or(Instant::ZERO)).unwrap_or(self.end)
            }
        };
        self.seek(target);
    }

    /// Shows the playhead at the instant that playback has reached.
    pub(super) fn follow_playback(&mut self) {
        self.playhead = self.playback.now;
        self.is_at_rest = false;
    }

    pub(super) fn set_window(&mut self, window: Option<TimeRange>) {
        self.window =
            window.filter(|window| window.from < window.to && *window != self.full_range());
    }

    /// Zooms around the playhead. A factor above 1 zooms in.
    pub(super) fn zoom(&mut self, factor: f64) {
        let scale = self.scale();
        let center = scale.x_clamped(self.playhead).get();
        self.set_window(Some(scale.zoomed(center, factor, self.full_range())));
    }

    /// Shifts the window by a fraction of its length.
    pub(super) fn pan(&mut self, fraction: f64) {
        if self.window.is_some() {
            let scale = self.scale();
            let pixels = fraction * (scale.end() - scale.start()).get();
            self.set_window(Some(scale.panned(pixels, self.full_range())));
        }
    }

    fn full_range(&self) -> TimeRange {
        TimeRange::new(Instant::ZERO, self.axis_end)
    }

    /// Returns a scale for computing zoom and pan. Its width in pixels is arbitrary.
    fn scale(&self) -> TimeScale {
        TimeScale::new(self.window().unwrap_or(self.full_range()), Px::ZERO, px(1000))
    }
}
