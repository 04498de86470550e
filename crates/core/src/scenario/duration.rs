//! Parses durations such as `250us`, `3.4s` and `1m30s`.

use crate::sim::time::{Duration, HORIZON, UNITS};

/// Parses a duration that may be negative. Returns `(is_negative, magnitude)`.
pub(super) fn signed_duration(text: &str) -> Result<(bool, Duration), String> {
    match text.strip_prefix('-') {
        Some(magnitude) => Ok((true, parse_magnitude(magnitude, "-")?)),
        None => Ok((false, parse_magnitude(text, "")?)),
    }
}

/// Parses a duration such as `1m30s`.
///
/// # Errors
///
/// Fails if `text` is malformed, negative, finer than a microsecond or longer than 30 days.
pub fn duration(text: &str) -> Result<Duration, String> {
    if text.starts_with('-') {
        return Err("must not be negative".into());
    }
    parse_magnitude(text, "")
}

/// Parses the part after the sign. `sign` is used only in error messages.
fn parse_magnitude(text: &str, sign: &str) -> Result<Duration, String> {
    let mut rest = text;
    let mut total = 0_u64;
    let mut previous_unit = u64::MAX;
    if rest.is_empty() {
        return Err(syntax_error());
    }
    while !rest.is_empty() {
        let number = take_while(&mut rest, |c| c.is_ascii_digit() || c == '.');
        let unit = take_while(&mut rest, |c| !c.is_ascii_digit() && c != '.');
        let Some((_, size)) = UNITS.into_iter().find(|(name, _)| *name == unit) else {
            return Err(if unit.is_empty() && is_number(number) {
                needs_unit(sign, number)
            } else {
                syntax_error()
            });
        };
        if size >= previous_unit {
            return Err("must use each unit once, longest first, as in \"1m30s\"".into());
        }
        previous_unit = size;
        total = total.checked_add(micros(number, size)?).ok_or_else(too_long)?;
        if number.contains('.') && !rest.is_empty() {
            return Err("may have a fraction only in its last part".into());
        }
    }
    let duration = Duration::from_micros(total);
    if duration > HORIZON { Err(too_long()) } else { Ok(duration) }
}

/// Formats the error for a number without a unit. A small number probably means seconds, while a
/// large round number probably means milliseconds.
fn needs_unit(sign: &str, number: &str) -> String {
    let (seconds, alternative) = match number.parse::<u64>() {
        Ok(n @ 10_000..) if n % 1000 == 0 => (format!("{}s", n / 1000), Some("ms")),
        Ok(100..) => (format!("{number}s"), Some("ms")),
        _ => (format!("{number}s"), None),
    };
    let alternative =
        alternative.map_or_else(String::new, |unit| format!(" or \"{sign}{number}{unit}\""));
    format!("needs a unit; did you mean \"{sign}{seconds}\"{alternative}?")
}

/// Multiplies the decimal `number` by a unit of `size` microseconds, without rounding.
fn micros(number: &str, size: u64) -> Result<u64, String> {
    if !is_number(number) {
        return Err(syntax_error());
    }
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let total = whole.parse::<u64>().ok().and_then(|n| n.checked_mul(size)).ok_or_else(too_long)?;
    let fraction = fraction.trim_end_matches('0');
    let too_precise = || "must be a whole number of microseconds".to_owned();
    // In any unit, a fraction with more than 12 digits is not a whole number of microseconds.
    let scale = 10_u128.checked_pow(fraction.len() as u32).filter(|_| fraction.len() <= 12);
    let scale = scale.ok_or_else(too_precise)?;
    let parts = fraction.parse::<u128>().unwrap_or(0) * u128::from(size);
    if !parts.is_multiple_of(scale) {
        return Err(too_precise());
    }
    total.checked_add((parts / scale) as u64).ok_or_else(too_long)
}

fn is_number(text: &str) -> bool {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
    let digits = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
    digits(whole) && digits(fraction)
}

fn take_while<'a>(rest: &mut &'a str, predicate: impl Fn(char) -> bool) -> &'a str {
    let end = rest.find(|c| !predicate(c)).unwrap_or(rest.len());
    let (head, tail) = rest.split_at(end);
    *rest = tail;
    head
}

fn syntax_error() -> String {
    "must be a duration in h, m, s, ms or us, such as \"10s\", \"1m30s\" or \"250us\"".into()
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
        assert_error("10d", "must be a duration in h, m, s, ms or us");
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
    fn only_a_signed_duration_may_be_negative() {
        assert_eq!(signed_duration("-1.5s"), Ok((true, Duration::from_millis(1500))));
        assert_eq!(signed_duration("1h"), Ok((false, Duration::from_seconds(3600))));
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
