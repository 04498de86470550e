//! Collapses long idle intervals on the time axis.
//!
//! A laptop that sleeps for half an hour would squeeze the rest of its run into a few pixels. Such
//! an interval becomes a *gap*, which takes only a small, fixed part of the axis.

use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};

const MAX_GAPS: usize = 4;
/// The margin at each end of a gap, as a divisor of the time that is not collapsed.
const MARGIN_DIVISOR: u64 = 16;
/// The room that a gap takes on the axis, as a divisor of the time that is not collapsed.
const COLLAPSED_DIVISOR: u64 = 10;

/// The collapsed intervals of a run, in chronological order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Gaps {
    ranges: [Option<TimeRange>; MAX_GAPS],
    /// The duration that each gap occupies on the axis.
    collapsed_duration: Duration,
}

impl Gaps {
    /// Finds the idle intervals to collapse. Going from longest to shortest, an interval qualifies
    /// if it covers at least half of the time that is not yet collapsed.
    ///
    /// `event_times` may be in any order, and `until` is the end of the run.
    pub(crate) fn from_events(mut event_times: Vec<Instant>, until: Instant) -> Self {
        event_times.retain(|at| *at < until);
        event_times.extend([Instant::ZERO, until]);
        event_times.sort_compact_by_key(|at| *at);

        // Only the stretches between events that last over 1% of the run are candidates.
        let one_percent = until.micros() / 100;
        let mut idle: Vec<TimeRange> = event_times
            .windows(2)
            .map(|pair| TimeRange::new(pair[0], pair[1]))
            .filter(|range| range.duration().micros() > one_percent)
            .collect();
        // Longest first. The stable sort breaks ties by time.
        idle.sort_compact_by_key(|range| std::cmp::Reverse(range.duration()));

        let mut remaining = until.micros();
        let mut long = Vec::new();
        for range in idle.into_iter().take(MAX_GAPS) {
            if range.duration().micros() < remaining / 2 {
                break;
            }
            remaining -= range.duration().micros();
            long.push(range);
        }

        // Leave a margin, so that neighboring events do not touch the axis break.
        let margin = Duration::from_micros(remaining / MARGIN_DIVISOR);
        let collapsed_duration = Duration::from_micros(remaining / COLLAPSED_DIVISOR);
        // Drop the intervals that collapsing would not shorten.
        long.retain(|range| range.duration() > margin + margin + collapsed_duration);
        long.sort_compact_by_key(|range| range.from);

        let mut gaps = Self { collapsed_duration, ..Self::default() };
        for (slot, range) in gaps.ranges.iter_mut().zip(long) {
            *slot = Some(TimeRange::new(range.from + margin, range.to - margin));
        }
        gaps
    }

    /// Iterates over the gaps in chronological order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = TimeRange> + use<> {
        self.ranges.into_iter().flatten()
    }

    /// Returns `true` if there are no gaps.
    pub fn is_empty(&self) -> bool {
        self.ranges[0].is_none()
    }

    /// Converts true time to time on the collapsed axis, both in microseconds.
    pub(crate) fn compress(&self, micros: f64) -> f64 {
        let collapsed_duration = self.collapsed_duration.micros() as f64;
        // The time that the gaps before `micros` remove from the axis.
        let mut saved = 0.0;
        for gap in self.iter() {
            let from = gap.from.micros() as f64;
            let duration = gap.duration().micros() as f64;
            if micros <= from {
                break;
            }
            // The part of the gap before `micros` shrinks in proportion to the whole gap.
            let inside = (micros - from).min(duration);
            saved += inside - inside / duration * collapsed_duration;
        }
        micros - saved
    }

    /// Inverts [`Self::compress`].
    pub(crate) fn expand(&self, micros: f64) -> f64 {
        let collapsed_duration = self.collapsed_duration.micros() as f64;
        let mut added = 0.0;
        for gap in self.iter() {
            let duration = gap.duration().micros() as f64;
            // The start of the gap on the collapsed axis.
            let from = gap.from.micros() as f64 - added;
            if micros <= from {
                break;
            }
            let inside = (micros - from).min(collapsed_duration);
            added += inside / collapsed_duration * duration - inside;
        }
        micros + added
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Instant {
        Instant::from_micros(seconds * 1_000_000)
    }

    /// Returns the gaps of a run in which a laptop sleeps for half an hour.
    fn suspend_gaps() -> Gaps {
        Gaps::from_events([0, 1, 4, 5, 14, 1804, 1805].map(at).to_vec(), at(1810))
    }

    #[test]
    fn only_long_intervals_are_collapsed() {
        let gaps: Vec<_> = suspend_gaps().iter().collect();
        assert_eq!(gaps.len(), 1);
        assert!(gaps[0].from > at(14) && gaps[0].to < at(1804));
    }

    #[test]
    fn busy_run_has_no_gaps() {
        assert!(Gaps::from_events((0..22).map(at).collect(), at(22)).is_empty());
        assert!(Gaps::from_events(Vec::new(), Instant::ZERO).is_empty());
    }

    #[test]
    fn compress_and_expand_round_trip() {
        let gaps = suspend_gaps();
        for seconds in (0..1810).step_by(7) {
            let micros = (seconds * 1_000_000) as f64;
            let restored = gaps.expand(gaps.compress(micros));
            assert!((restored - micros).abs() < 1.0, "{seconds}: {restored}");
        }
        let total = gaps.compress(1_810_000_000.0);
        assert!(total < 30_000_000.0, "{total}");
    }
}
