//! Converts between instants and coordinates.
//!
//! `x` stands for the horizontal position.

use crate::view::geometry::gaps::Gaps;
use crate::view::geometry::px::Px;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};

/// A mapping between true time and coordinates along the time axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TimeScale {
    range: TimeRange,
    /// The position of `range.from` along the axis.
    start: Px,
    length: Px,
    gaps: Gaps,
}

/// The visible duration at maximum zoom.
const MIN_RANGE: Duration = Duration::from_micros(100);

impl TimeScale {
    /// Creates a scale that maps `range` to `start..start + length`.
    pub fn new(range: TimeRange, start: Px, length: Px) -> Self {
        // Conversions divide by the duration and by the length, so neither may be zero.
        let to = range.to.max(range.from + Duration::from_micros(1));
        let range = TimeRange::new(range.from, to);
        Self { range, start, length: length.max(Px::from_tenths(1)), gaps: Gaps::default() }
    }

    /// Returns the scale with `gaps` collapsed.
    pub(crate) const fn with_gaps(self, gaps: Gaps) -> Self {
        Self { gaps, ..self }
    }

    /// Returns the collapsed intervals.
    pub(crate) const fn gaps(&self) -> &Gaps {
        &self.gaps
    }

    /// Converts an instant to microseconds on the axis, where gaps are collapsed.
    fn compressed(&self, at: Instant) -> f64 {
        self.gaps.compress(at.micros() as f64)
    }

    /// Returns the visible duration after collapsing gaps, in microseconds.
    fn compressed_duration(&self) -> f64 {
        self.compressed(self.range.to) - self.compressed(self.range.from)
    }

    /// Returns the visible time range.
    pub const fn range(&self) -> TimeRange {
        self.range
    }

    /// Returns the coordinate at which the axis starts.
    pub const fn start(&self) -> Px {
        self.start
    }

    /// Returns the coordinate at which the axis ends.
    pub fn end(&self) -> Px {
        self.start + self.length
    }

    /// Returns the coordinate of an instant, which may lie beyond either end of the axis.
    pub(crate) fn x_from_instant(&self, at: Instant) -> Px {
        let elapsed = self.compressed(at) - self.compressed(self.range.from);
        let fraction = elapsed / self.compressed_duration();
        // Clamp distant instants to prevent overflow.
        Px::nearest(self.start.get() + (fraction * self.length.get()).clamp(-1e6, 1e6))
    }

    /// Returns the coordinate of an instant, clamped to the axis.
    pub fn x_clamped(&self, at: Instant) -> Px {
        self.x_from_instant(at).clamp(self.start, self.end())
    }

    /// Returns the instant at `x` pixels, saturating at the start of the run.
    pub fn instant_from_x(&self, x: f64) -> Instant {
        let from = self.compressed(self.range.from);
        let micros = self.gaps.expand(from + self.micros_in(x - self.start.get()));
        Instant::from_micros(micros.round().clamp(0.0, Instant::MAX.micros() as f64) as u64)
    }

    /// Converts a signed distance in pixels to microseconds, assuming it spans no gap.
    pub fn micros_in(&self, pixels: f64) -> f64 {
        pixels / self.length.get() * self.compressed_duration()
    }

    /// Returns the range after zooming around `x`, within `bounds`. A `factor` above 1 zooms in.
    pub fn zoomed(&self, x: f64, factor: f64, bounds: TimeRange) -> TimeRange {
        let wanted_span = self.range.duration().micros() as f64 / factor.max(1e-6);
        let max_span = bounds.duration().micros().max(1) as f64;
        let span = bounded(wanted_span, MIN_RANGE.micros() as f64, max_span);

        // The instant at `x` stays at the same fraction of the axis.
        let fraction = ((x - self.start.get()) / self.length.get()).clamp(0.0, 1.0);
        let anchor = self.instant_from_x(x).micros() as f64;
        clamp_range(bounds, anchor - fraction * span, span)
    }

    /// Returns the range after panning forward in time by `pixels`, within `bounds`.
    pub fn panned(&self, pixels: f64, bounds: TimeRange) -> TimeRange {
        let from = self.range.from.micros() as f64 + self.micros_in(pixels);
        clamp_range(bounds, from, self.range.duration().micros() as f64)
    }
}

/// Shifts `from..from + span`, in microseconds, so that it lies within `bounds`.
fn clamp_range(bounds: TimeRange, from: f64, span: f64) -> TimeRange {
    let low = bounds.from.micros() as f64;
    let high = bounds.to.micros() as f64;
    let from = bounded(from, low, (high - span).max(low));
    let to = (from + span).min(high);
    TimeRange::new(
        Instant::from_micros(from.round() as u64),
        Instant::from_micros(to.round() as u64),
    )
}

/// Rounds an instant to the nearest multiple of `tick`.
pub fn snap(at: Instant, tick: Duration) -> Instant {
    let tick = tick.micros().max(1);
    Instant::from_micros((at.micros() + tick / 2) / tick * tick)
}

/// Returns the largest power of ten, up to 100 ms, that divides `range` into at least 200 steps.
pub fn tick_for_range(range: Duration) -> Duration {
    let mut tick = Duration::from_millis(100);
    while tick.micros() > 1 && range.micros() / tick.micros() < 200 {
        tick = Duration::from_micros(tick.micros() / 10);
    }
    tick
}

/// Clamps `value`. `f64::clamp` would add 12 kB of float formatting code for its panic message.
fn bounded(value: f64, low: f64, high: f64) -> f64 {
    value.max(low).min(high)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::geometry::px::px;

    fn seconds(seconds: u64) -> Instant {
        Instant::from_micros(seconds * 1_000_000)
    }

    fn example() -> TimeScale {
        TimeScale::new(TimeRange::new(seconds(0), seconds(22)), px(132), px(880))
    }

    #[test]
    fn tick_scales_with_the_range() {
        let ticks = [(22_000_000, 100_000), (1_800_000_000, 100_000), (40_000, 100), (100, 1)];
        for (range, tick) in ticks {
            let range = Duration::from_micros(range);
            assert_eq!(tick_for_range(range), Duration::from_micros(tick), "{range:?}");
        }
    }

    #[test]
    fn instants_and_coordinates_round_trip() {
        let scale = example();
        assert_eq!(scale.x_from_instant(Instant::from_micros(15_200_000)), px(740));
        assert_eq!(scale.instant_from_x(740.0), Instant::from_micros(15_200_000));
        assert_eq!(scale.instant_from_x(0.0), Instant::ZERO, "saturates at zero");
        assert_eq!(scale.x_clamped(seconds(90)), scale.end());
    }

    #[test]
    fn zooming_keeps_the_instant_under_the_pointer_and_stays_inside_the_run() {
        let bounds = TimeRange::new(seconds(0), seconds(22));
        let closer = example().zoomed(572.0, 2.0, bounds);
        assert_eq!(closer.duration(), Duration::from_seconds(11));
        let scale = TimeScale::new(closer, px(132), px(880));
        assert_eq!(scale.x_from_instant(seconds(11)), px(572));
        assert_eq!(scale.zoomed(572.0, 0.01, bounds), bounds);
        assert_eq!(scale.panned(-1e9, bounds).from, Instant::ZERO);
        assert_eq!(scale.panned(1e9, bounds).to, seconds(22));
    }

    #[test]
    fn snapping_goes_to_the_nearest_tick() {
        let snapped = |micros| snap(Instant::from_micros(micros), Duration::from_millis(100));
        assert_eq!(snapped(4_249_999), Instant::from_micros(4_200_000));
        assert_eq!(snapped(4_250_000), Instant::from_micros(4_300_000));
    }
}
