//! Formatting of instants and durations.

use crate::sim::time::{Duration, Instant};

// Units of time, in microseconds.
const MILLISECOND: u64 = 1000;
const SECOND: u64 = 1000 * MILLISECOND;
const MINUTE: u64 = 60 * SECOND;
const HOUR: u64 = 60 * MINUTE;
const DAY: u64 = 24 * HOUR;

/// The format of a run's instants: times of day if the start is known, or else elapsed time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TimeFormat {
    /// The time of day at which the run started, measured from midnight.
    pub start: Option<Duration>,
}

impl TimeFormat {
    /// Formats an instant, rounded for display: "15.3 s", "2 min 5 s" or "03:00:15.3".
    pub fn instant(self, at: Instant) -> String {
        self.clock_time(at, SECOND / 10).unwrap_or_else(|| format_micros(at.micros()))
    }

    /// Formats an instant to a hundredth of a second: "1.15 s" or "03:00:01.15".
    pub fn hundredths(self, at: Instant) -> String {
        self.clock_time(at, SECOND / 100)
            .unwrap_or_else(|| format!("{}\u{a0}s", decimal(at.micros(), SECOND, 2)))
    }

    /// Formats an instant without rounding: "15.301 s" or "03:00:15.301".
    pub fn exact(self, at: Instant) -> String {
        self.clock_time(at, 1).unwrap_or_else(|| {
            let fraction = format!("{:06}", at.micros() % SECOND);
            let digits = fraction.trim_end_matches('0').len().max(1);
            format!("{}.{}\u{a0}s", at.micros() / SECOND, &fraction[..digits])
        })
    }

    /// Returns the time of day, rounded to a multiple of `step` microseconds.
    fn clock_time(self, at: Instant, step: u64) -> Option<String> {
        let micros = self.start?.micros() + at.micros() % DAY;
        Some(time_of_day(Duration::from_micros(round_to(micros, step))))
    }
}

/// Formats a time of day without trailing zeros in the fraction: "03:00:07.25".
pub fn time_of_day(since_midnight: Duration) -> String {
    let micros = since_midnight.micros() % DAY;
    let seconds = micros / SECOND;
    let clock = format!("{:02}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
    match micros % SECOND {
        0 => clock,
        fraction => format!("{clock}.{}", format!("{fraction:06}").trim_end_matches('0')),
    }
}

/// Formats a duration, rounded for display: "4.1 s", "0.25 s", "12 ms".
pub fn duration(duration: Duration) -> String {
    format_micros(duration.micros())
}

/// Formats a duration for a short sentence, with at most two units: "4.1 s", "25 s", "1 h 30 min".
pub fn short_duration(duration: Duration) -> String {
    let micros = duration.micros();
    let step = match micros {
        DAY.. => HOUR,
        HOUR.. => MINUTE,
        SECOND.. => SECOND / 10,
        _ => 1,
    };
    let rounded = round_to(micros, step);
    // `format_micros` would add ".0" to these.
    if rounded < 2 * MINUTE && rounded.is_multiple_of(SECOND) {
        format!("{}\u{a0}s", rounded / SECOND)
    } else {
        format_micros(rounded)
    }
}

/// Rounds to the nearest multiple of `step`.
const fn round_to(micros: u64, step: u64) -> u64 {
    (micros + step / 2) / step * step
}

/// Formats microseconds in the unit and with the precision that suit their size.
fn format_micros(micros: u64) -> String {
    // Each range ends where rounding reaches the next one: 9,950 µs rounds to 10 ms.
    match micros {
        0 => "0.0\u{a0}s".to_owned(),
        1..1000 => format!("{micros}\u{a0}µs"),
        1000..9950 => format!("{}\u{a0}ms", decimal(micros, MILLISECOND, 1).trim_end_matches(".0")),
        9950..99_500 => format!("{}\u{a0}ms", round_to(micros, MILLISECOND) / MILLISECOND),
        99_500..995_000 => {
            let text = decimal(micros, SECOND, 2);
            format!("{}\u{a0}s", text.strip_suffix('0').unwrap_or(&text))
        }
        995_000..119_950_000 => format!("{}\u{a0}s", decimal(micros, SECOND, 1)),
        _ => in_units(round_to(micros, SECOND)),
    }
}

/// Formats `value / unit`, rounded to `decimals` places.
fn decimal(value: u64, unit: u64, decimals: u32) -> String {
    let scale = 10_u64.pow(decimals);
    let count = (value * scale + unit / 2) / unit;
    format!("{}.{:0width$}", count / scale, count % scale, width = decimals as usize)
}

/// Formats microseconds as days, hours, minutes and seconds, omitting zero components.
fn in_units(mut micros: u64) -> String {
    let mut parts = Vec::new();
    for (size, unit) in [(DAY, "d"), (HOUR, "h"), (MINUTE, "min"), (SECOND, "s")] {
        if micros >= size {
            parts.push(format!("{}\u{a0}{unit}", micros / size));
            micros %= size;
        }
    }
    parts.join("\u{a0}")
}

/// Formats parts per million as a percentage, without the percent sign: "5", "0.05".
pub fn percent(ppm: u32) -> String {
    const PPM_PER_PERCENT: u32 = 10_000;
    let whole = ppm / PPM_PER_PERCENT;
    let rest = ppm % PPM_PER_PERCENT;
    let text = format!("{whole}.{rest:04}");
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::trace::describe::plain;

    #[test]
    fn times_are_rounded_to_what_matters() {
        let times = [
            (0, "0.0 s"),
            (250, "250 µs"),
            (1500, "1.5 ms"),
            (12_000, "12 ms"),
            (99_700, "0.1 s"),
            (250_000, "0.25 s"),
            (500_000, "0.5 s"),
            (999_000, "1.0 s"),
            (4_103_000, "4.1 s"),
            (5_149_046, "5.1 s"),
            (34_831_000, "34.8 s"),
            (90_000_000, "90.0 s"),
            (119_999_000, "2 min"),
            (125_000_000, "2 min 5 s"),
            (1_800_000_000, "30 min"),
            (5_415_500_000, "1 h 30 min 16 s"),
            (176_400_000_000, "2 d 1 h"),
        ];
        for (micros, text) in times {
            assert_eq!(plain(&duration(Duration::from_micros(micros))), text);
            assert_eq!(plain(&TimeFormat::default().instant(Instant::from_micros(micros))), text);
        }
    }

    #[test]
    fn short_durations_have_at_most_two_units() {
        let durations = [
            (250_000, "0.25 s"),
            (4_103_000, "4.1 s"),
            (24_980_000, "25 s"),
            (125_000_000, "2 min 5 s"),
            (5_415_500_000, "1 h 30 min"),
            (176_460_000_000, "2 d 1 h"),
        ];
        for (micros, text) in durations {
            assert_eq!(plain(&short_duration(Duration::from_micros(micros))), text);
        }
    }

    #[test]
    fn times_of_day_wrap_at_midnight() {
        let at = Instant::from_micros(15_316_000);
        let time = TimeFormat { start: Some(Duration::from_seconds(86_400 - 10)) };
        assert_eq!(time.instant(at), "00:00:05.3");
        assert_eq!(time.hundredths(at), "00:00:05.32");
        assert_eq!(time.exact(at), "00:00:05.316");
    }

    #[test]
    fn hundredths_are_rounded() {
        let render =
            |micros| plain(&TimeFormat::default().hundredths(Instant::from_micros(micros)));
        assert_eq!(render(0), "0.00 s");
        assert_eq!(render(1_154_381), "1.15 s");
        assert_eq!(render(1_995_000), "2.00 s");
    }

    #[test]
    fn exact_instants_have_every_decimal() {
        let render = |micros| plain(&TimeFormat::default().exact(Instant::from_micros(micros)));
        assert_eq!(render(0), "0.0 s");
        assert_eq!(render(15_301_000), "15.301 s");
        assert_eq!(render(1_800_000_001), "1800.000001 s");
    }
}
