//! The user's view of a run: playhead, zoom and selection.

use crate::app::command::Direction;
use crate::app::playback::{Playback, Speed, advance};
use crate::app::run::{Run, ShownScenario};
use crate::app::selection::Selection;
use leaseline::id::RecordId;
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline_draw::view::{Folding, Px, TimeScale, px};

/// The state of the timeline. It is neither saved nor affected by undo.
#[derive(Clone, Debug)]
pub(crate) struct Viewport {
    /// The end of the run.
    pub end: Instant,
    /// The playhead's position, never past `end`.
    pub playhead: Instant,
    /// The playback state.
    pub playback: Playback,
    /// The record that is highlighted along with its causes and effects.
    pub highlighted: Option<RecordId>,
    /// Whether long idle periods are shortened.
    pub collapses_gaps: bool,
    /// The kinds of repeated requests that are drawn as one bracket.
    pub folding: Folding,
    /// The selected item. It is kept after the item is removed, so that undo selects it again.
    pub(super) selection: Option<Selection>,
    window: Option<TimeRange>,
    /// Whether the playhead follows the moment that decides the verdict. Cleared when the user
    /// moves the playhead or starts playback.
    tracks_verdict: bool,
}

impl Viewport {
    /// Shows the whole run and selects its first pause.
    pub(super) fn new(shown: &ShownScenario, speed: Speed) -> Self {
        Self {
            end: shown.plan().until(),
            playhead: shown.run().report.initial_instant(),
            playback: Playback { playing: false, speed },
            highlighted: None,
            collapses_gaps: false,
            folding: Folding::Repeats,
            selection: Selection::first_pause(&shown.scenario),
            window: None,
            tracks_verdict: true,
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

    /// Adapts to an edited scenario without simulating it.
    pub(super) fn fit(&mut self, shown: &ShownScenario) {
        self.end = shown.plan().until();
        self.playhead = self.playhead.min(self.end);
        self.playback.playing = false;
        self.highlighted = None;
    }

    /// Moves the playhead to the moment that decides the verdict, if `tracks_verdict` is still set.
    pub(super) fn track_verdict(&mut self, run: &Run) {
        if self.tracks_verdict {
            self.playhead = run.report.initial_instant();
        }
    }

    /// Stops playback and moves the playhead.
    pub(super) fn seek(&mut self, at: Instant) {
        self.playback.playing = false;
        self.playhead = at.min(self.end);
        self.tracks_verdict = false;
    }

    /// Seeks to the next or previous event. With `unfold`, repeated requests that are drawn as one
    /// bracket count as separate events.
    pub(super) fn step(&mut self, run: &Run, direction: Direction, unfold: bool) {
        let events = run.visible_events(unfold || self.is_unfolded());
        self.seek(match direction {
            Direction::Back => events.previous(self.playhead).unwrap_or(Instant::ZERO),
            Direction::Forward => events.next(self.playhead).unwrap_or(self.end),
        });
    }

    /// Starts or stops playback. Playback starts at zero unless the user left the playhead mid-run.
    pub(super) fn play(&mut self, playing: bool) {
        if playing && (self.tracks_verdict || self.playhead >= self.end) {
            self.playhead = Instant::ZERO;
        }
        self.tracks_verdict = false;
        self.playback.playing = playing;
    }

    /// Advances playback by `elapsed` wall-clock time.
    pub(super) fn tick(&mut self, elapsed: Duration) {
        if self.playback.playing {
            (self.playhead, self.playback.playing) =
                advance(self.playhead, self.playback.speed, elapsed, self.end);
        }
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
        TimeRange::new(Instant::ZERO, self.end)
    }

    /// Returns a scale for computing zoom and pan. Its width in pixels is arbitrary.
    fn scale(&self) -> TimeScale {
        TimeScale::new(self.window().unwrap_or(self.full_range()), Px::ZERO, px(1000))
    }
}
