//! A run told as a short film: the events that matter, their captions, and the pace between them.
//!
//! There are two kinds of time here. *Simulated* time is an [`Instant`] of the run, and *playing*
//! time is the [`Duration`] for which the viewer has watched. Keyframes tie them together.

mod beats;
pub(super) mod slides;

#[cfg(test)]
mod tests;

use leaseline_engine::Run;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};

use beats::Tokens;

/// The playing time that each beat adds, in seconds.
const SECONDS_PER_BEAT: f64 = 1.5;
/// The playing time that is shared out in proportion to simulated time, in seconds.
const TRAVEL_SECONDS: f64 = 2.0;
/// The playing time of the flight of a write that has no beat of its own, in seconds.
const FLIGHT_SECONDS: f64 = 0.5;
/// The playing time of the longest story, in seconds.
const MAX_SECONDS: f64 = 15.0;

/// An event that matters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Beat {
    /// The time of the event.
    pub at: Instant,
    /// The time at which a clicker or a slide stops to show the event. It is a little later, because a
    /// bar has no length at first, and a response has yet to arrive.
    pub stop: Instant,
    /// The event in the present tense. It mentions nothing that happens later.
    pub caption: String,
}

/// The beats of a part of a run, and the mapping between playing time and simulated time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Story {
    beats: Vec<Beat>,
    /// The instants at which time slows down, from the start of the range to its end. Never empty.
    keyframes: Vec<Keyframe>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Keyframe {
    at: Instant,
    /// The playing time at which `at` is reached.
    elapsed: Duration,
}

impl Story {
    /// Tells the part of `run` that lies in `range`.
    pub fn new(run: &Run, range: TimeRange) -> Self {
        Self::paced(run, range, beats::find(run, range, Tokens::Mentioned))
    }

    /// Tells a run to someone who has not heard of fencing tokens yet, and perhaps not of leases.
    pub fn without_tokens(run: &Run, range: TimeRange) -> Self {
        Self::paced(run, range, beats::find(run, range, Tokens::Omitted))
    }

    fn paced(run: &Run, range: TimeRange, beats: Vec<Beat>) -> Self {
        let keyframes = pace(run, range, &beats);
        Self { beats, keyframes }
    }

    /// Returns the beats in order. No two share an instant.
    pub fn beats(&self) -> &[Beat] {
        &self.beats
    }

    /// Returns the simulated time that the story covers.
    pub fn range(&self) -> TimeRange {
        TimeRange::new(self.keyframes[0].at, self.last().at)
    }

    /// Returns the playing time, which is at most 15 seconds.
    pub fn duration(&self) -> Duration {
        self.last().elapsed
    }

    /// Returns the caption of the latest beat, or `None` before the first.
    pub fn caption_at(&self, now: Instant) -> Option<&str> {
        self.beats.iter().rfind(|beat| beat.at <= now).map(|beat| beat.caption.as_str())
    }

    /// Returns the stop of the first beat after `now`, or else the end.
    pub fn next_stop(&self, now: Instant) -> Instant {
        self.beats.iter().map(|beat| beat.stop).find(|at| *at > now).unwrap_or(self.range().to)
    }

    /// Returns the stop of the last beat before `now`, or else the start.
    pub fn previous_stop(&self, now: Instant) -> Instant {
        self.beats.iter().map(|beat| beat.stop).rfind(|at| *at < now).unwrap_or(self.range().from)
    }

    /// Returns the simulated time after playing for `elapsed`.
    pub fn instant_after(&self, elapsed: Duration) -> Instant {
        let segment = self.keyframes.array_windows().find(|[_, to]| elapsed < to.elapsed);
        let Some([from, to]) = segment else { return self.last().at };
        let share =
            ratio(elapsed.saturating_sub(from.elapsed), to.elapsed.saturating_sub(from.elapsed));
        // Smoothstep: time is slow near both keyframes and hurries through the middle.
        from.at + scaled(to.at.since(from.at), share * share * (3.0 - 2.0 * share))
    }

    /// Returns the playing time at which `now` is reached.
    pub fn elapsed_at(&self, now: Instant) -> Duration {
        let segment = self.keyframes.array_windows().find(|[_, to]| now < to.at);
        let Some([from, to]) = segment else { return self.duration() };
        let eased = ratio(now.max(from.at).since(from.at), to.at.since(from.at));
        // The inverse of smoothstep.
        let share = 0.5 - ((1.0 - 2.0 * eased).asin() / 3.0).sin();
        from.elapsed + scaled(to.elapsed.saturating_sub(from.elapsed), share)
    }

    fn last(&self) -> Keyframe {
        self.keyframes[self.keyframes.len() - 1]
    }
}

/// Gives each caption time to be read, and each write time to be seen traveling.
fn pace(run: &Run, range: TimeRange, beats: &[Beat]) -> Vec<Keyframe> {
    let history = &run.report.history;
    let is_beat = |at: Instant| beats.iter().any(|beat| beat.at == at);

    // Time slows down at each beat, at the departure of a write that has a beat, and at the end of
    // a rejected write's bounce.
    let mut instants: Vec<_> = beats.iter().map(|beat| beat.at).collect();
    for write in history.writes.iter().filter(|write| is_beat(write.decided_at)) {
        let response = history.messages.iter().find(|reply| reply.in_reply_to == write.sent_record);
        let bounce_end = response.and_then(|response| response.arrives_at);
        instants.push(write.sent_at);
        instants.extend(bounce_end.filter(|_| write.reason.is_some()));
    }
    instants.retain(|at| range.contains(*at));
    instants.extend([range.from, range.to]);
    instants.sort_compact();
    instants.dedup();

    // The playing time of the segment between two keyframes.
    let seconds = |[from, to]: &[Instant; 2]| {
        let dwell = if is_beat(*from) { SECONDS_PER_BEAT } else { FLIGHT_SECONDS };
        dwell + TRAVEL_SECONDS * ratio(to.since(*from), range.duration())
    };
    // A story that would be too long is sped up evenly.
    let total: f64 = instants.array_windows().map(seconds).sum();
    let compression = (MAX_SECONDS / total).min(1.0);

    let mut keyframes = vec![Keyframe { at: range.from, elapsed: Duration::ZERO }];
    let mut elapsed = Duration::ZERO;
    for segment in instants.array_windows() {
        elapsed += scaled(Duration::from_seconds(1), seconds(segment) * compression);
        keyframes.push(Keyframe { at: segment[1], elapsed });
    }
    keyframes
}

fn ratio(part: Duration, whole: Duration) -> f64 {
    part.micros() as f64 / whole.micros() as f64
}

fn scaled(duration: Duration, factor: f64) -> Duration {
    Duration::from_micros((duration.micros() as f64 * factor) as u64)
}
