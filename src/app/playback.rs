//! Playback of a run.
//!
//! A [`Story`] maps playing time to simulated time. It slows down at each *beat*, an event that has
//! a caption.

use leaseline::sim::time::{Duration, Instant};
use leaseline_draw::view::Story;

/// The playback speed in quarters of the story's own pace: `Speed(4)` plays at 1×.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Speed(u32);

/// The playback state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Playback {
    /// Whether the playhead is advancing.
    pub playing: bool,
    /// The playback speed.
    pub speed: Speed,
    /// Whether playback stops at the next beat, as it does after a press of a clicker.
    pub is_one_beat: bool,
    /// The position in the story's playing time.
    pub elapsed: Duration,
    /// The instant that playback has reached.
    pub now: Instant,
    /// The instant at which playback stops.
    pub(super) stop: Instant,
}

impl Default for Speed {
    fn default() -> Self {
        Self(4)
    }
}

impl Speed {
    /// The speeds in the menu.
    pub(crate) const ALL: [Self; 5] = [Self(1), Self(2), Self(4), Self(8), Self(40)];

    /// Converts wall-clock time to the story's playing time.
    fn scale(self, wall_time: Duration) -> Duration {
        let Self(quarters) = self;
        Duration::from_micros(wall_time.micros() * u64::from(quarters) / 4)
    }

    /// Returns the menu label.
    pub(crate) const fn label(self) -> &'static str {
        match self.0 {
            1 => "¼×",
            2 => "½×",
            4 => "1×",
            8 => "2×",
            _ => "10×",
        }
    }
}

impl Playback {
    /// Starts playing the part of `story` between two instants.
    pub(super) fn start(&mut self, story: &Story, from: Instant, stop: Instant) {
        let elapsed = story.elapsed_at(from);
        *self =
            Self { playing: true, speed: self.speed, elapsed, now: from, stop, ..Self::default() };
    }

    /// Ends playback, whether it is running or paused.
    pub(super) fn end(&mut self) {
        *self = Self { speed: self.speed, ..Self::default() };
    }

    /// Plays for `wall_time`.
    pub(super) fn advance(&mut self, story: &Story, wall_time: Duration) {
        self.elapsed += self.speed.scale(wall_time);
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
