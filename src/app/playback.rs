//! Playback of a run.
//!
//! A [`Story`] maps playing time to simulated time. It slows down at each *beat*, an event that has
//! a caption.

use leaseline_draw::view::Story;
use leaseline_engine::sim::time::{Duration, Instant};

/// The playback state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Playback {
    /// Whether the playhead is advancing.
    pub playing: bool,
    /// Whether playback stops at the next beat, as it does after a press of a clicker.
    pub is_one_beat: bool,
    /// The position in the story's playing time.
    pub elapsed: Duration,
    /// The instant that playback has reached.
    pub now: Instant,
    /// The instant at which playback stops.
    pub(super) stop: Instant,
}

impl Playback {
    /// Starts playing the part of `story` between two instants.
    pub(super) fn start(&mut self, story: &Story, from: Instant, stop: Instant) {
        let elapsed = story.elapsed_at(from);
        *self = Self { playing: true, elapsed, now: from, stop, ..Self::default() };
    }

    /// Ends playback, whether it is running or paused.
    pub(super) fn end(&mut self) {
        *self = Self::default();
    }

    /// Plays for `wall_time`.
    pub(super) fn advance(&mut self, story: &Story, wall_time: Duration) {
        self.elapsed += wall_time;
        self.move_to(story.instant_after(self.elapsed));
    }

    /// Jumps to the next beat, without any motion in between.
    pub(super) fn skip(&mut self, story: &Story) {
        self.move_to(story.next_stop(self.now));
        self.elapsed = story.elapsed_at(self.now);
    }

    fn move_to(&mut self, now: Instant) {
        self.now = now.max(self.now).min(self.stop);
        self.playing = self.now < self.stop;
    }
}
