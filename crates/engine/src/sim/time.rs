//! Simulated time, in whole microseconds.
//!
//! [`Instant`] is true time, which only the kernel and observers know. [`LocalTime`] is a reading
//! of one process's clock. They are separate types so that they cannot be compared by accident.

use std::fmt;
use std::ops::{Add, AddAssign, Sub};

/// Microseconds in one second.
const SECOND: u64 = 1_000_000;

/// The duration units of the file format and their sizes in microseconds, largest first.
pub(crate) const UNITS: [(&str, u64); 5] =
    [("h", 3600 * SECOND), ("m", 60 * SECOND), ("s", SECOND), ("ms", 1000), ("us", 1)];

/// A point in true time: microseconds since the run started. Addition saturates at
/// [`Instant::MAX`], which is after about 51 days.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Instant(u64);

/// A non-negative span of time in microseconds. Addition saturates.
///
/// It converts from and to the standard library's:
///
/// ```
/// let ttl = leaseline_engine::Duration::from(std::time::Duration::from_millis(1500));
/// assert_eq!(ttl.to_string(), "1.5s");
/// assert_eq!(std::time::Duration::from(ttl).as_millis(), 1500);
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Duration(u64);

/// A reading of one process's clock, in microseconds. May be negative.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
pub struct LocalTime(i64);

/// A signed duration in microseconds, for clock offsets and steps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Offset(i64);

/// The half-open interval `[from, to)` of true time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TimeRange {
    /// The start, inclusive.
    pub from: Instant,
    /// The end, exclusive.
    pub to: Instant,
}

/// The maximum duration of a run: 30 days.
pub const HORIZON: Duration = Duration(30 * 24 * 3600 * SECOND);

impl Instant {
    /// The start of every run.
    pub const ZERO: Self = Self(0);
    /// An instant after the end of any run, used to mean "never".
    pub const MAX: Self = Self(1 << 42);

    /// Creates an instant from microseconds since the start of the run.
    pub const fn from_micros(micros: u64) -> Self {
        Self(micros)
    }

    /// Returns the microseconds since the start of the run.
    pub const fn micros(self) -> u64 {
        self.0
    }

    /// Returns the time elapsed since `earlier`, or zero if `earlier` is later.
    pub const fn since(self, earlier: Self) -> Duration {
        Duration(self.0.saturating_sub(earlier.0))
    }
}

impl Duration {
    /// A duration of zero.
    pub const ZERO: Self = Self(0);

    /// Creates a duration from microseconds.
    pub const fn from_micros(micros: u64) -> Self {
        Self(micros)
    }

    /// Creates a duration from milliseconds, saturating on overflow.
    pub const fn from_millis(millis: u64) -> Self {
        Self(millis.saturating_mul(1000))
    }

    /// Creates a duration from seconds, saturating on overflow.
    pub const fn from_seconds(seconds: u64) -> Self {
        Self(seconds.saturating_mul(SECOND))
    }

    /// Returns the duration in microseconds.
    pub const fn micros(self) -> u64 {
        self.0
    }

    /// Returns the duration in seconds. For drawing only: the simulation avoids floats.
    pub fn seconds(self) -> f64 {
        self.0 as f64 / SECOND as f64
    }

    /// Subtracts `other`, saturating at zero.
    pub const fn saturating_sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }

    /// Divides by `divisor`, rounding down.
    ///
    /// # Panics
    ///
    /// Panics if `divisor` is zero.
    pub const fn divided_by(self, divisor: u64) -> Self {
        Self(self.0 / divisor)
    }

    /// Multiplies by `factor`, saturating on overflow.
    pub const fn times(self, factor: u64) -> Self {
        Self(self.0.saturating_mul(factor))
    }

    /// Formats the duration with a single unit, which every library's parser accepts: "150s", "3m".
    /// A fraction of a millisecond falls back to the usual format.
    pub fn with_one_unit(self) -> String {
        let micros = self.micros();
        for (unit, size) in UNITS {
            let is_microseconds = size == 1;
            // Hours and minutes are used from two upward, so one minute is "60s".
            let is_too_large = size > SECOND && micros <= size;
            if !is_microseconds && !is_too_large && micros.is_multiple_of(size) {
                return format!("{}{unit}", micros / size);
            }
        }
        self.to_string()
    }
}

impl LocalTime {
    /// Creates a reading from microseconds since the clock's epoch.
    pub const fn from_micros(micros: i64) -> Self {
        Self(micros)
    }

    /// Returns the microseconds since the clock's epoch.
    pub const fn micros(self) -> i64 {
        self.0
    }

    /// Returns the first multiple of `interval` after `self`, or `self` for a zero interval.
    pub(crate) const fn next_multiple(self, interval: Duration) -> Self {
        match interval.0 as i64 {
            0 => self,
            interval => Self((self.0.div_euclid(interval) + 1).saturating_mul(interval)),
        }
    }

    /// Returns the time elapsed since `earlier`, or zero if the clock went backward.
    pub(crate) const fn since(self, earlier: Self) -> Duration {
        let elapsed = self.0 - earlier.0;
        Duration(if elapsed > 0 { elapsed as u64 } else { 0 })
    }
}

impl Offset {
    /// Creates an offset from microseconds. Negative means behind.
    pub const fn from_micros(micros: i64) -> Self {
        Self(micros)
    }

    /// Returns the offset in microseconds.
    pub const fn micros(self) -> i64 {
        self.0
    }
}

impl TimeRange {
    /// Creates the interval `[from, to)`, which is empty if `to <= from`.
    pub const fn new(from: Instant, to: Instant) -> Self {
        Self { from, to }
    }

    /// Returns the duration of the interval.
    pub const fn duration(self) -> Duration {
        self.to.since(self.from)
    }

    /// Returns whether the interval contains `at`.
    pub fn contains(self, at: Instant) -> bool {
        self.from <= at && at < self.to
    }

    /// Returns whether each interval starts before the other one ends.
    pub(crate) fn overlaps(self, other: Self) -> bool {
        self.from < other.to && other.from < self.to
    }

    /// Returns whether the interval is empty.
    pub fn is_empty(self) -> bool {
        self.to <= self.from
    }
}

impl From<std::time::Duration> for Duration {
    /// Rounds down to whole microseconds, and saturates on overflow.
    fn from(duration: std::time::Duration) -> Self {
        Self(u64::try_from(duration.as_micros()).unwrap_or(u64::MAX))
    }
}

impl From<Duration> for std::time::Duration {
    fn from(duration: Duration) -> Self {
        Self::from_micros(duration.0)
    }
}

impl Add<Duration> for Instant {
    type Output = Self;
    /// Saturates at [`Instant::MAX`].
    fn add(self, duration: Duration) -> Self {
        Self(self.0.saturating_add(duration.0).min(Self::MAX.0))
    }
}

impl AddAssign<Duration> for Instant {
    fn add_assign(&mut self, duration: Duration) {
        *self = *self + duration;
    }
}

impl Add for Duration {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self(self.0.saturating_add(other.0))
    }
}

impl AddAssign for Duration {
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

impl Sub<Duration> for Instant {
    type Output = Self;
    fn sub(self, duration: Duration) -> Self {
        Self(self.0.saturating_sub(duration.0))
    }
}

impl Add<Duration> for LocalTime {
    type Output = Self;
    fn add(self, duration: Duration) -> Self {
        Self(self.0.saturating_add_unsigned(duration.0))
    }
}

impl fmt::Display for Duration {
    /// Formats the exact duration as in scenario files: `11s`, `500ms`, `1m30s`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 == 0 {
            return f.write_str("0s");
        }
        // One unit with a fraction reads better than two: 3.4s, not 3s400ms.
        if self.0 >= SECOND && self.0 < 60 * SECOND && !self.0.is_multiple_of(SECOND) {
            let fraction = format!("{:06}", self.0 % SECOND);
            return write!(f, "{}.{}s", self.0 / SECOND, fraction.trim_end_matches('0'));
        }
        let mut rest = self.0;
        for (unit, size) in UNITS {
            if rest >= size {
                write!(f, "{}{unit}", rest / size)?;
                rest %= size;
            }
        }
        Ok(())
    }
}

impl fmt::Display for Instant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Duration(self.0).fmt(f)
    }
}

impl fmt::Display for Offset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 < 0 {
            f.write_str("-")?;
        }
        Duration(self.0.unsigned_abs()).fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_display_in_the_file_format() {
        let display = |micros| Duration::from_micros(micros).to_string();
        assert_eq!(display(0), "0s");
        assert_eq!(display(250), "250us");
        assert_eq!(display(500_000), "500ms");
        assert_eq!(display(500_250), "500ms250us");
        assert_eq!(display(3_400_000), "3.4s");
        assert_eq!(display(11_000_000), "11s");
        assert_eq!(display(90_000_000), "1m30s");
        assert_eq!(display(3_600_000_000), "1h");
        assert_eq!(Offset::from_micros(-1_500_000).to_string(), "-1.5s");
    }

    #[test]
    fn next_multiple_is_strictly_later() {
        let next = |at, interval| {
            LocalTime::from_micros(at).next_multiple(Duration::from_micros(interval)).micros()
        };
        assert_eq!(next(0, 5), 5);
        assert_eq!(next(4, 5), 5);
        assert_eq!(next(5, 5), 10);
        assert_eq!(next(-1, 5), 0);
        assert_eq!(next(7, 0), 7, "a zero interval changes nothing");
    }

    #[test]
    fn the_time_since_a_later_instant_is_zero() {
        let early = Instant::from_micros(3);
        let late = Instant::from_micros(5);
        assert_eq!(late.since(early), Duration::from_micros(2));
        assert_eq!(early.since(late), Duration::ZERO);
    }
}
