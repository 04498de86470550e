//! Chooses and formats the ticks of the time axis.
//!
//! Labeled (major) ticks are a round interval apart, such as 5 s or 15 min. All labels share one
//! unit, which depends on the length of the visible range.

use crate::view::geometry::scale::TimeScale;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::describe::{self, TimeFormat};

/// One tick of the time axis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tick {
    pub at: Instant,
    /// The label, or `None` for a minor tick.
    pub text: Option<String>,
}

/// Intervals between major ticks, in seconds. Subsecond intervals follow the 1-2-5 series.
const STEPS: [u64; 22] = [
    1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, 86_400,
    172_800, 432_000, 864_000, 1_728_000,
];

// All plain integers in this module are microseconds unless stated otherwise.
const MILLISECOND: u64 = 1000;
const SECOND: u64 = 1000 * MILLISECOND;
const MINUTE: u64 = 60 * SECOND;
const DAY: u64 = 24 * 60 * MINUTE;

/// Returns the ticks of an axis, with labels at least `min_spacing` pixels apart.
pub(crate) fn ticks(scale: &TimeScale, time: TimeFormat, min_spacing: f64) -> Vec<Tick> {
    let step = round_step(scale.micros_in(min_spacing));
    // Add a minor tick halfway, if that falls on a whole microsecond.
    let minor_step = if step.is_multiple_of(2) { step / 2 } else { step };
    // Align ticks to the time of day, if the run has one.
    let start_time = time.start;
    let shift = start_time.unwrap_or_default().micros();
    let from = scale.range().from.micros() + shift;
    let to = scale.range().to.micros() + shift;
    let span = Duration::from_micros(to - from);

    let mut ticks = Vec::new();
    // `at` includes the shift, and is always a multiple of `minor_step`.
    let mut at = from.div_ceil(minor_step) * minor_step;
    while at <= to {
        let instant = Instant::from_micros(at - shift);
        if let Some(gap) = scale.gaps().iter().find(|gap| gap.from < instant && instant < gap.to) {
            // A collapsed interval has no ticks.
            at = (gap.to.micros() + shift).div_ceil(minor_step) * minor_step;
            continue;
        }
        let text = at.is_multiple_of(step).then(|| match start_time {
            Some(_) => describe::time_of_day(Duration::from_micros(at)),
            None => format_tick(at, step, span),
        });
        ticks.push(Tick { at: instant, text });
        at += minor_step;
    }

    // Only the last label shows the unit.
    if start_time.is_none()
        && let Some(last) = ticks.iter_mut().rev().find_map(|tick| tick.text.as_mut())
    {
        last.push('\u{a0}');
        last.push_str(unit(span));
    }
    ticks
}

/// Rounds `micros` up to the next tick interval, or down to the longest one.
fn round_step(micros: f64) -> u64 {
    let mut decade = 1;
    while decade < SECOND {
        for factor in [1, 2, 5] {
            if (decade * factor) as f64 >= micros {
                return decade * factor;
            }
        }
        decade *= 10;
    }

    let [.., longest] = STEPS;
    let fitting = STEPS.into_iter().find(|seconds| (seconds * SECOND) as f64 >= micros);
    fitting.unwrap_or(longest) * SECOND
}

/// Returns the unit for an axis that covers `span`.
fn unit(span: Duration) -> &'static str {
    // Each unit from seconds to hours serves up to three of the next larger unit.
    match span.micros() / SECOND {
        0 => "ms",
        1..=180 => "s",
        181..=10_800 => "min",
        10_801..=259_200 => "h",
        _ => "d",
    }
}

/// Formats the tick at `at` on an axis that covers `span` and has a label every `step`.
fn format_tick(at: u64, step: u64, span: Duration) -> String {
    match unit(span) {
        "ms" => format_decimal(at, MILLISECOND, step),
        "s" => format_decimal(at, SECOND, step),
        "min" => format_base_60(at / SECOND),
        "h" => format_base_60(at / MINUTE),
        _ => format_decimal(at, DAY, step.max(DAY / 10)),
    }
}

/// Formats `at` in multiples of `unit`, with enough decimals to resolve `step`. With a step of
/// 500 ms, one second is "1.0".
fn format_decimal(at: u64, unit: u64, step: u64) -> String {
    // Long division: add digits until the last one's place value divides the step.
    let mut decimals = String::new();
    let mut place_value = unit;
    let mut rest = at % unit;
    while !step.is_multiple_of(place_value) && place_value >= 10 {
        place_value /= 10;
        decimals.push(char::from(b'0' + (rest / place_value) as u8));
        rest %= place_value;
    }

    let whole = at / unit;
    if decimals.is_empty() { whole.to_string() } else { format!("{whole}.{decimals}") }
}

/// Formats minutes and seconds, or hours and minutes: `1:30`.
fn format_base_60(count: u64) -> String {
    let rest = count % 60;
    let zero = if rest < 10 { "0" } else { "" };
    format!("{}:{zero}{rest}", count / 60)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::geometry::px::{Px, px};
    use leaseline_engine::sim::time::TimeRange;

    /// Returns the tick labels of an axis that covers `micros` and is `pixels` long.
    fn numbers(micros: u64, pixels: i32) -> Vec<String> {
        labels(TimeFormat::default(), micros, pixels)
    }

    fn labels(time: TimeFormat, micros: u64, pixels: i32) -> Vec<String> {
        let range = TimeRange::new(Instant::ZERO, Instant::from_micros(micros));
        let scale = TimeScale::new(range, Px::ZERO, px(pixels));
        ticks(&scale, time, 60.0).into_iter().filter_map(|tick| tick.text).collect()
    }

    #[test]
    fn ticks_are_round_numbers_in_a_suitable_unit() {
        let seconds = numbers(22 * SECOND, 880);
        assert_eq!(seconds.first().map(String::as_str), Some("0"));
        assert_eq!(seconds[1], "2");
        assert_eq!(seconds.last().map(String::as_str), Some("22\u{a0}s"));
        assert_eq!(numbers(3 * SECOND, 600)[1..3], ["0.5", "1.0"]);
        assert_eq!(numbers(500_000, 600)[1..3], ["50", "100"]);
        assert_eq!(numbers(1800 * SECOND, 600)[1..3], ["5:00", "10:00"]);
        assert_eq!(numbers(100_000 * SECOND, 600)[1], "3:00");
        assert_eq!(numbers(30 * 86_400 * SECOND, 600)[1], "5");
    }

    #[test]
    fn time_of_day_ticks_are_round() {
        let time = TimeFormat { start: Some(Duration::from_millis(10_807_250)) };
        assert_eq!(labels(time, 22 * SECOND, 880)[..2], ["03:00:08", "03:00:10"]);
        assert_eq!(labels(time, 2 * SECOND, 880)[..2], ["03:00:07.4", "03:00:07.6"]);
    }

    #[test]
    fn tick_count_is_bounded() {
        for exponent in 0..42 {
            let count = numbers(1 << exponent, 900).len();
            assert!(count <= 16, "{count} numbers at 2^{exponent} us");
        }
    }
}
