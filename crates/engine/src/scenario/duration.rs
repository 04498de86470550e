//! Parses durations such as `250us`, `3.4s` and `1m30s`.

use crate::sim::time::{Duration, HORIZON, Offset, UNITS};

/// Parses a duration that may be negative.
pub(super) fn signed_duration(text: &str) -> Result<Offset, String> {
    // The casts are lossless, because a magnitude is at most 30 days.
    let micros = match text.strip_prefix('-') {
        Some(magnitude) => -(parse_magnitude(magnitude, "-")?.micros() as i64),
        None => parse_magnitude(text, "")?.micros() as i64,
    };
    Ok(Offset::from_micros(micros))
}

/// Parses a duration such as `1m30s`.
///
/// # Errors
///
/// Fails if `text` is malformed, negative, finer than a microsecond or longer than 30 days.
pub(super) fn duration(text: &str) -> Result<Duration, String> {
    if text.starts_with('-') {
        return Err("must not be negative".into());
    }
    parse_magnitude(text, "")
}

/// Parses a duration as a person types it or a report prints it, such as `1m30s` or `2 h 11 min`.
///
/// # Errors
///
/// Fails if `text` is malformed, negative, finer than a microsecond or longer than 30 days.
pub fn spaced_duration(text: &str) -> Result<Duration, String> {
    // Joining "1 30s" would turn a typing error into another number.
    let words: Vec<_> = text.split_whitespace().collect();
    let splits_number =
        words.windows(2).any(|pair| is_number(pair[0]) && pair[1].starts_with(char::is_numeric));
    if splits_number { Err(syntax_error()) } else { duration(&words.concat()) }
}

/// Returns the size of a unit in microseconds. Sentences use units that files are not written in.
fn unit_size(unit: &str) -> Option<u64> {
    const PROSE_UNITS: [(&str, u64); 3] = [("d", 86_400_000_000), ("min", 60_000_000), ("µs", 1)];
    let (_, size) = UNITS.into_iter().chain(PROSE_UNITS).find(|(name, _)| *name == unit)?;
    Some(size)
}

/// Parses the part after the sign. `sign` is used only in error messages.
fn parse_magnitude(text: &str, sign: &str) -> Result<Duration, String> {
    if text.is_empty() {
        return Err(syntax_error());
    }

    let mut rest = text;
    let mut total_micros = 0_u64;
    let mut previous_unit_micros = u64::MAX;
    while !rest.is_empty() {
        let number = take_while(&mut rest, |c| c.is_ascii_digit() || c == '.');
        let unit = take_while(&mut rest, |c| !c.is_ascii_digit() && c != '.');
        let Some(unit_micros) = unit_size(unit) else {
            return Err(if unit.is_empty() && is_number(number) {
                needs_unit(sign, number)
            } else {
                syntax_error()
            });
        };
        if unit_micros >= previous_unit_micros {
            return Err("must use each unit once, longest first, as in \"1m30s\"".into());
        }
        previous_unit_micros = unit_micros;

        let part_micros = to_micros(number, unit_micros)?;
        total_micros = total_micros.checked_add(part_micros).ok_or_else(too_long)?;
        if number.contains('.') && !rest.is_empty() {
            return Err("may have a fraction only in its last part".into());
        }
    }

    let duration = Duration::from_micros(total_micros);
    if duration > HORIZON { Err(too_long()) } else { Ok(duration) }
}

/// Formats the error for a number without a unit. A small number probably means seconds, while a
/// large round number probably means milliseconds.
fn needs_unit(sign: &str, number: &str) -> String {
    let as_seconds = format!("\"{sign}{number}s\"");
    let as_millis = format!("\"{sign}{number}ms\"");
    let suggestion = match number.parse::<u64>() {
        Ok(millis @ 10_000..) if millis % 1000 == 0 => {
            format!("\"{sign}{}s\" or {as_millis}", millis / 1000)
        }
        Ok(100..) => format!("{as_seconds} or {as_millis}"),
        _ => as_seconds,
    };
    format!("needs a unit; did you mean {suggestion}?")
}

/// Multiplies the decimal `number` by a unit, without rounding.
fn to_micros(number: &str, unit_micros: u64) -> Result<u64, String> {
    /// In any unit, a longer fraction is not a whole number of microseconds.
    const MAX_FRACTION_DIGITS: usize = 12;

    if !is_number(number) {
        return Err(syntax_error());
    }
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let whole: u64 = whole.parse().map_err(|_| too_long())?;
    let whole_micros = whole.checked_mul(unit_micros).ok_or_else(too_long)?;

    let fraction = fraction.trim_end_matches('0');
    if fraction.len() > MAX_FRACTION_DIGITS {
        return Err(too_precise());
    }
    // Only an empty fraction fails to parse.
    let numerator = fraction.parse::<u128>().unwrap_or(0) * u128::from(unit_micros);
    let denominator = 10_u128.pow(fraction.len() as u32);
    if !numerator.is_multiple_of(denominator) {
        return Err(too_precise());
    }
    whole_micros.checked_add((numerator / denominator) as u64).ok_or_else(too_long)
}

fn is_number(text: &str) -> bool {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
    let digits = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
    digits(whole) && digits(fraction)
}

/// Removes and returns the leading characters of `rest` that satisfy `predicate`.
fn take_while<'a>(rest: &mut &'a str, predicate: impl Fn(char) -> bool) -> &'a str {
    let end = rest.find(|c| !predicate(c)).unwrap_or(rest.len());
    let (head, tail) = rest.split_at(end);
    *rest = tail;
    head
}

fn syntax_error() -> String {
    "must be a duration in d, h, m, s, ms or us, such as \"10s\", \"1m30s\" or \"250us\"".into()
}

fn too_precise() -> String {
    "must be a whole number of microseconds".into()
}

fn too_long() -> String {
    "must be at most 30 days (\"720h\")".into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn assert_parses(text: &str, micros: u64) {
        assert_eq!(duration(text), Ok(Duration::from_micros(micros)), "{text}");
    }

    #[track_caller]
    fn assert_error(text: &str, expected: &str) {
        let error = duration(text).expect_err(text);
        assert!(error.contains(expected), "{text}: {error}");
    }

    #[test]
    fn parses_every_unit_exactly() {
        assert_parses("0s", 0);
        assert_parses("250us", 250);
        assert_parses("500ms", 500_000);
        assert_parses("10s", 10_000_000);
        assert_parses("3.4s", 3_400_000);
        assert_parses("0.000001s", 1);
        assert_parses("1.5ms", 1500);
        assert_parses("1.50000000s", 1_500_000);
        assert_parses("1.5m", 90_000_000);
        assert_parses("1m30s", 90_000_000);
        assert_parses("1m30.25s", 90_250_000);
        assert_parses("1h", 3_600_000_000);
        assert_parses("1h0m2s3ms4us", 3_602_003_004);
        assert_parses("0.000000005h", 18);
        assert_parses("720h", HORIZON.micros());
    }

    #[test]
    fn errors_say_what_is_allowed() {
        assert_error("", "such as \"10s\"");
        assert_error("10", "needs a unit; did you mean \"10s\"?");
        assert_error("0.5", "needs a unit; did you mean \"0.5s\"?");
        assert_error("250", "needs a unit; did you mean \"250s\" or \"250ms\"?");
        assert_error("30000", "needs a unit; did you mean \"30s\" or \"30000ms\"?");
        assert_error("s", "must be a duration");
        assert_error("10 s", "must be a duration");
        assert_error(" 10s", "must be a duration");
        assert_error("10w", "must be a duration in d, h, m, s, ms or us");
        assert_error("1e3s", "must be a duration");
        assert_error(".5s", "must be a duration");
        assert_error("5.s", "must be a duration");
        assert_error("1.2.3s", "must be a duration");
        assert_error("+5s", "must be a duration");
        assert_error("-5s", "must not be negative");
        assert_error("5s5s", "each unit once");
        assert_error("30s1m", "longest first");
        assert_error("1.5m30s", "fraction only in its last part");
        assert_error("0.5us", "whole number of microseconds");
        assert_error("0.0000001s", "whole number of microseconds");
        assert_error("0.00000000001m", "whole number of microseconds");
        assert_error("720h1us", "at most 30 days");
        assert_error("99999999999999999999s", "at most 30 days");
        assert_error("18446744073709551615us", "at most 30 days");
        assert_error("١s", "must be a duration");
    }

    #[test]
    fn accepts_every_duration_that_a_report_prints() {
        use crate::sim::time_format::short_duration;
        for micros in [7, 2500, 4_100_000, 150_000_000, 5_400_000_000, 90_000_000_000] {
            let printed = short_duration(Duration::from_micros(micros));
            assert_eq!(spaced_duration(&printed), Ok(Duration::from_micros(micros)), "{printed}");
        }
        assert!(spaced_duration("1 30s").is_err());
    }

    #[test]
    fn only_a_signed_duration_may_be_negative() {
        assert_eq!(signed_duration("-1.5s"), Ok(Offset::from_micros(-1_500_000)));
        assert_eq!(signed_duration("1h"), Ok(Offset::from_micros(3_600_000_000)));
        assert!(signed_duration("--1s").is_err());
        let error = signed_duration("-5").unwrap_err();
        assert_eq!(error, "needs a unit; did you mean \"-5s\"?");
    }

    #[test]
    fn durations_round_trip() {
        for micros in [0, 1, 999, 1000, 1001, 999_999, 1_000_001, 59_999_999, 61_000_001] {
            let printed = Duration::from_micros(micros).to_string();
            assert_eq!(duration(&printed), Ok(Duration::from_micros(micros)), "{printed}");
        }
    }
}
