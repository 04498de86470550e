//! Plays the story of the run on display, in the playground and in lessons alike.
//!
//! A [`Story`] is a series of *beats*, the events that matter, each with a caption. Playback slows
//! down at each beat, and hides whatever has not happened yet.

use crate::app::direction::Direction;
use crate::app::playback::Playback;
use crate::app::state::App;
use leaseline_draw::view::Story;
use leaseline_engine::sim::time::{Instant, TimeRange};
use std::rc::Rc;

impl App {
    /// Returns the instant after which playback hides the run, or `None` if nothing is hidden.
    pub(crate) fn now(&self) -> Option<Instant> {
        let playback = self.viewport.playback;
        match self.lesson() {
            // A lesson's playhead is the student's answer, so playback does not move it.
            Some(_) => (playback.now < playback.stop).then_some(playback.now),
            None => self.viewport.visible_playhead(),
        }
    }

    /// Returns the time of the event at which a clicker has stopped. The drawing goes on a little
    /// further, so that the event has something to show.
    pub(crate) fn stopped_event(&self) -> Option<Instant> {
        let now = self.now().filter(|_| self.panels.layout.presenting)?;
        self.story().beats().iter().find(|beat| beat.stop == now).map(|beat| beat.at)
    }

    /// Returns the sentence that says what is happening, or `None` if the whole run is visible.
    pub(crate) fn caption(&self) -> Option<String> {
        let now = self.now()?;
        Some(self.story().caption_at(now).unwrap_or("The run begins.").to_owned())
    }

    /// Returns whether playback is running, or was paused and the playhead has not moved since.
    pub(crate) fn is_in_playback(&self) -> bool {
        let playback = self.viewport.playback;
        self.now() == Some(playback.now) && playback.now < playback.stop
    }

    /// Returns the story of the run on display: its captions and the pace at which it plays.
    fn story(&self) -> Rc<Story> {
        self.viewport.story.get_or_init(|| self.tell_story()).clone()
    }

    /// Builds the story of the run on display.
    fn tell_story(&self) -> Rc<Story> {
        let shown = self.drawn_scenario();
        let Some(lesson) = self.lesson() else {
            let range = TimeRange::new(Instant::ZERO, shown.axis_end());
            let tell = if self.shows_tokens() { Story::new } else { Story::without_tokens };
            return Rc::new(tell(shown.run(), range));
        };

        // A step may hide the end of the run, and may draw only a window of it.
        let visible_end = lesson.visible_until().unwrap_or(shown.plan().until());
        let [window_start, window_end] =
            lesson.step().window.unwrap_or([Instant::ZERO, visible_end]);
        let end = visible_end.min(window_end);
        let range = TimeRange::new(window_start.min(end), end);
        let tell = if lesson.shows_tokens() { Story::new } else { Story::without_tokens };
        Rc::new(tell(shown.run(), range))
    }

    /// Starts or pauses playback. It starts at the beginning unless it was paused on the way.
    pub(super) fn play(&mut self, playing: bool) {
        if !playing {
            self.viewport.playback.playing = false;
            return;
        }
        if self.lesson().is_some() && self.now().is_none() {
            self.finish_interaction();
        }
        let range = self.story().range();
        let from = self.now().filter(|now| *now < range.to).unwrap_or(range.from);
        self.change_playback(|playback, story| playback.start(story, from, range.to));
    }

    /// Ends playback and shows the whole run. A lesson's playhead stays where the student put it.
    pub(super) fn rest(&mut self) {
        if self.lesson().is_some() {
            self.viewport.playback.end();
        } else {
            self.viewport.rest(self.document.shown().run());
        }
    }

    /// Plays to the next beat, or jumps back to the previous one.
    pub(super) fn go_to_beat(&mut self, direction: Direction) {
        let story = self.story();
        let playback = self.viewport.playback;
        match (direction, self.now()) {
            (Direction::Back, now) => {
                self.viewport.seek(story.previous_stop(now.unwrap_or(story.range().to)));
            }
            // The whole run is visible. One press too many must not take the ending off the screen.
            (Direction::Forward, None) if self.viewport.has_seen_ending => {}
            // The run has changed, so the audience has not seen it happen.
            (Direction::Forward, None) => self.viewport.seek(Instant::ZERO),
            (Direction::Forward, Some(now)) => {
                // A second press does not wait for the first to finish.
                let from = if playback.playing { story.next_stop(now) } else { now };
                let stop = story.next_stop(from);
                self.change_playback(|playback, story| playback.start(story, from, stop));
                self.viewport.playback.is_one_beat = true;
            }
        }
    }

    /// Changes the playback, and lets the playground's playhead follow it.
    pub(super) fn change_playback(&mut self, change: impl FnOnce(&mut Playback, &Story)) {
        let story = self.story();
        change(&mut self.viewport.playback, &story);
        if self.lesson().is_none() {
            self.viewport.follow_playback();
            self.viewport.rest_at_end(self.document.shown().run());
        }
    }

    /// Starts a presentation with the ending hidden, or shows the whole run again afterward.
    pub(super) fn set_presenting(&mut self, presenting: bool) {
        if self.lesson().is_some() {
            return;
        }
        if presenting {
            self.viewport.seek(Instant::ZERO);
        } else {
            self.viewport.rest(self.document.shown().run());
        }
    }
}
