//! Timestamps as they appear in logs.

use std::fmt;

use time::{Date, Month};

use crate::sim::time::{Duration, Instant, Offset};
use crate::sim::time_format;

// Units of time, in microseconds.
const SECOND: i64 = 1_000_000;
const MINUTE: i64 = 60 * SECOND;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;

/// A time of day, with a date and a time zone if they are known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timestamp {
    date: Option<Date>,
    /// Microseconds since local midnight.
    micros: i64,
    /// Minutes ahead of UTC.
    zone_minutes: Option<i64>,
}

impl Timestamp {
    /// Parses the first timestamp in `text`, which may be a whole line of a log.
    ///
    /// The date is kept only if it is numeric and starts with the year. Digits beyond microseconds
    /// are dropped. Returns `None` if there is no timestamp, or if the first one is invalid.
    pub fn parse(text: &str) -> Option<Self> {
        let ClockReading { before, hour, minute, second, after } = find_clock_reading(text)?;
        let (fraction_micros, after_fraction) = fraction(after);
        let (hour, after_time) = to_24_hours(hour, after_fraction);
        let zone_minutes = zone(after_time);
        let has_invalid_zone = zone_minutes.is_none() && after_time.starts_with(['+', '-']);
        if hour > 23 || minute > 59 || second > 59 || has_invalid_zone {
            return None;
        }

        // A missing date is fine, but one that does not exist makes the timestamp invalid.
        let date = match date_at_end(before) {
            Some([year, month, day]) => Some(calendar_date(year, month, day)?),
            None => None,
        };
        let micros = hour * HOUR + minute * MINUTE + second * SECOND + fraction_micros;
        Some(Self { date, micros, zone_minutes })
    }

    /// Returns the local time of day, as the time since midnight.
    pub(crate) const fn time_of_day(self) -> Duration {
        Duration::from_micros(self.micros as u64)
    }

    /// Returns the time from `other` to this timestamp.
    ///
    /// Unless both have a date, they are taken to be at most 12 hours apart. Unless both have a
    /// zone, they are taken to be in the same zone.
    pub fn since(self, other: Self) -> Offset {
        let minutes_ahead = match (self.zone_minutes, other.zone_minutes) {
            (Some(own_zone), Some(other_zone)) => own_zone - other_zone,
            _ => 0,
        };
        let micros = self.micros - other.micros - minutes_ahead * MINUTE;
        Offset::from_micros(match self.date.zip(other.date) {
            Some((own_date, other_date)) => micros + (own_date - other_date).whole_days() * DAY,
            // Wrap the difference into the range from -12 to 12 hours.
            None => (micros + DAY / 2).rem_euclid(DAY) - DAY / 2,
        })
    }

    /// Returns the timestamp `micros` microseconds later, or earlier if `micros` is negative.
    pub(super) fn shifted(self, micros: i64) -> Self {
        let since_midnight = self.micros + micros;
        let days = time::Duration::days(since_midnight.div_euclid(DAY));
        // Drop a date with a negative year, which could not be parsed again once it is printed.
        let date =
            self.date.and_then(|date| date.checked_add(days)).filter(|date| date.year() >= 0);
        Self { date, micros: since_midnight.rem_euclid(DAY), ..self }
    }

    /// Returns the instant in a run that starts at `start`, or `None` if the run starts later.
    ///
    /// Without dates, a later time of day is on the same day. An earlier time of day is on the next
    /// day if that is less than 12 hours after `start`.
    pub fn instant(self, start: Self) -> Option<Instant> {
        let micros = self.since(start).micros();
        // Without dates, `since` takes a time that is 12 or more hours later to be on the day
        // before.
        let lacks_date = self.date.is_none() || start.date.is_none();
        let wrapped_to_previous_day = lacks_date && start.micros + micros < 0;
        let micros = if wrapped_to_previous_day { micros + DAY } else { micros };
        u64::try_from(micros).ok().map(Instant::from_micros)
    }
}

/// Formats the known parts as in RFC 3339.
impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some((year, month, day)) = self.date.map(Date::to_calendar_date) {
            write!(f, "{year:04}-{:02}-{day:02}T", u8::from(month))?;
        }
        f.write_str(&time_format::time_of_day(self.time_of_day()))?;
        match self.zone_minutes {
            None => Ok(()),
            Some(0) => f.write_str("Z"),
            Some(zone) => {
                let sign = if zone < 0 { '-' } else { '+' };
                write!(f, "{sign}{:02}:{:02}", zone.abs() / 60, zone.abs() % 60)
            }
        }
    }
}

/// Returns the date, or `None` if the calendar has no such day.
fn calendar_date(year: i64, month: i64, day: i64) -> Option<Date> {
    let month = Month::try_from(month as u8).ok()?;
    Date::from_calendar_date(year as i32, month, day as u8).ok()
}

/// The hour, minute and second of a timestamp, and the text around them.
struct ClockReading<'a> {
    before: &'a str,
    hour: i64,
    minute: i64,
    second: i64,
    after: &'a str,
}

/// Finds the first `H:MM:SS` or `HH:MM:SS` in `text`. A text of just `HH:MM` also matches.
fn find_clock_reading(text: &str) -> Option<ClockReading<'_>> {
    let shape_after_hour = if text.len() == "00:00".len() { ":00" } else { ":00:00" };
    for (colon, _) in text.match_indices(':') {
        let before = text[..colon].trim_end_matches(|c: char| c.is_ascii_digit());
        let hour_digits = &text[before.len()..colon];
        // The year of `01/Dec/2026:03:00:07` is followed by the same shape, but has more digits.
        if hour_digits.len() <= 2
            && let Ok(hour) = hour_digits.parse()
            && let Some(([minute, second], after)) = scan(&text[colon..], shape_after_hour)
        {
            return Some(ClockReading { before, hour, minute, second, after });
        }
    }
    None
}

/// Applies a leading `AM` or `PM` in `text` to `hour`. Also returns the remaining text.
fn to_24_hours(hour: i64, text: &str) -> (i64, &str) {
    match (strip_word(text, "AM"), strip_word(text, "PM")) {
        (Some(rest), _) if hour <= 12 => (hour % 12, rest),
        (_, Some(rest)) if hour <= 12 => (hour % 12 + 12, rest),
        _ => (hour, text),
    }
}

/// Matches the start of `text` against `shape`, in which `0` stands for any digit. Returns `N`
/// numbers, padded with zeros, and the remaining text, which must not start with a digit.
///
/// For example, `"02:30 x"` with the shape `"00:00"` gives `[2, 30]` and `" x"`.
fn scan<'a, const N: usize>(text: &'a str, shape: &str) -> Option<([i64; N], &'a str)> {
    let (head, rest) = text.split_at_checked(shape.len())?;
    let is_digit = |c: char| c.is_ascii_digit();
    if head.replace(is_digit, "0") != shape || rest.starts_with(is_digit) {
        return None;
    }
    let mut numbers = head.split(|c| !is_digit(c)).filter_map(|digits| digits.parse().ok());
    Some((std::array::from_fn(|_| numbers.next().unwrap_or(0)), rest))
}

/// Splits off a leading fraction of a second, in microseconds.
fn fraction(text: &str) -> (i64, &str) {
    let Some(text) = text.strip_prefix(['.', ',', ':']) else { return (0, text) };
    let rest = text.trim_start_matches(|c: char| c.is_ascii_digit());
    let digits = &text[..text.len() - rest.len()];
    // Microseconds have six digits, so pad or truncate the fraction to that length.
    let six_digits = digits.bytes().chain(std::iter::repeat(b'0')).take(6);
    let micros = six_digits.fold(0, |number, digit| number * 10 + i64::from(digit - b'0'));
    (micros, rest)
}

/// Strips leading spaces and a whole word, ignoring case.
fn strip_word<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    let (head, rest) = text.trim_start().split_at_checked(word.len())?;
    let is_whole = !rest.starts_with(|c: char| c.is_ascii_alphabetic());
    (is_whole && head.eq_ignore_ascii_case(word)).then_some(rest)
}

/// Parses a leading time zone, in minutes ahead of UTC.
fn zone(text: &str) -> Option<i64> {
    let after_utc = ["Z", "UTC", "GMT"].iter().find_map(|name| strip_word(text, name));
    let offset = after_utc.unwrap_or(text.trim_start());
    let Some(digits) = offset.strip_prefix(['+', '-']) else {
        return after_utc.is_some().then_some(0);
    };

    // An offset can be `02:30`, `02` or `0230`.
    let (hours, minutes) = match scan(digits, "00:00").or_else(|| scan(digits, "00")) {
        Some(([hours, minutes], _)) => (hours, minutes),
        None => {
            let ([hhmm], _) = scan(digits, "0000")?;
            (hhmm / 100, hhmm % 100)
        }
    };
    let sign = if offset.starts_with('-') { -1 } else { 1 };
    (hours < 24 && minutes < 60).then_some(sign * (hours * 60 + minutes))
}

/// Returns the year, month and day that `text` ends with.
fn date_at_end(text: &str) -> Option<[i64; 3]> {
    let text = text.trim_end_matches(['T', 't', ' ']);
    let date_start = text.len().checked_sub("0000-00-00".len())?;
    let date = text.get(date_start..)?;
    scan(date, "0000-00-00").or_else(|| scan(date, "0000/00/00")).map(|(numbers, _)| numbers)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Timestamp {
        Timestamp::parse(text).expect(text)
    }

    #[test]
    fn parses_common_log_formats() {
        for (text, expected) in [
            ("03:00", "03:00:00"),
            ("3:00:07 PM", "15:00:07"),
            ("12:00:07 am", "00:00:07"),
            ("E1201 03:00:07.250000       1 leaderelection.go:330] error", "03:00:07.25"),
            ("Dec  1 03:00:07 zeus kernel:", "03:00:07"),
            ("1:M 01 Dec 2026 03:00:07.250 * Ready", "03:00:07.25"),
            ("[01/Dec/2026:03:00:07 -0230]", "03:00:07-02:30"),
            ("2026-12-01 03:00:07,250 - INFO", "2026-12-01T03:00:07.25"),
            ("2026/12/01 03:00:07", "2026-12-01T03:00:07"),
            ("2026-12-01 03:00:07.250 UTC [42]", "2026-12-01T03:00:07.25Z"),
            ("2026-12-01 03:00:07+01", "2026-12-01T03:00:07+01:00"),
            (r#"{"ts":"2026-12-01T03:00:07.123456789Z"}"#, "2026-12-01T03:00:07.123456Z"),
        ] {
            assert_eq!(parse(text).to_string(), expected);
            assert_eq!(parse(expected), parse(text));
        }
    }

    #[test]
    fn rejects_incomplete_and_invalid_timestamps() {
        for text in ["", "3s", "1:30", "03:00:0", "03:00:071", "03:60:00", "é:é", "03:00:00+25"] {
            assert_eq!(Timestamp::parse(text), None, "{text}");
        }
    }

    #[test]
    fn arithmetic_crosses_midnight() {
        assert_eq!(parse("00:00:01").since(parse("23:59:59")).micros(), 2 * SECOND);
        assert_eq!(parse("23:59:59").since(parse("00:00:01")).micros(), -2 * SECOND);
        assert_eq!(parse("2027-01-01 00:00:00").shifted(-SECOND), parse("2026-12-31 23:59:59"));
        let evening = parse("20:00:00").instant(parse("02:00:00"));
        assert_eq!(evening, Some(Instant::ZERO + Duration::from_seconds(18 * 3600)));
    }
}
