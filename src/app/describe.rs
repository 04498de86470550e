//! Formats numbers and names for display, and parses the durations that the user types.

use leaseline_engine::Run;
use leaseline_engine::scenario::{PauseCause, parse_duration, quoted_array};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::Thread;
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::setting::SettingValue;
use leaseline_engine::sim::time::{Duration, Instant};
pub(crate) use leaseline_engine::trace::describe::{
    TimeFormat, capitalized, duration, instant, leading_name, list, process, sentence_case,
    time_of_day, typeset,
};
use leaseline_engine::trace::describe::{pause_cause, request};
use std::ops::RangeInclusive;

const MICROS_PER_SECOND: u64 = 1_000_000;

/// One percent, in parts per million.
pub(crate) const PPM_PER_PERCENT: i32 = 10_000;

/// Formats a duration in seconds without a unit, for input fields.
pub(crate) fn format_seconds(duration: Duration) -> String {
    let seconds = duration.micros() / MICROS_PER_SECOND;
    let fraction = format!("{:06}", duration.micros() % MICROS_PER_SECOND);
    match fraction.trim_end_matches('0') {
        "" => seconds.to_string(),
        fraction => format!("{seconds}.{fraction}"),
    }
}

/// Formats the default value of a setting: `default 60 s`.
pub(crate) fn default_value(value: SettingValue) -> String {
    match value {
        SettingValue::Duration(duration) => format!("default {} s", format_seconds(duration)),
        value => format!("default {value}"),
    }
}

/// Parses what the user typed into a field for a duration: a bare number of seconds, such as "4,2",
/// or a duration with units, such as "1m 30s". The error is the file format's message.
pub(crate) fn parse_duration_input(text: &str) -> Result<Duration, String> {
    match parse_seconds(text) {
        Some(duration) => Ok(duration),
        None => parse_duration(&with_decimal_point(text)),
    }
}

/// Turns "15,5s" into "15.5s". "1,500s" stays as it is, because it means 1500 or 1.5 by locale.
pub(crate) fn with_decimal_point(text: &str) -> String {
    let digit_count = |rest: &str| rest.bytes().take_while(u8::is_ascii_digit).count();
    match text.split_once(',') {
        Some((whole, rest)) if matches!(digit_count(rest), 1 | 2) => format!("{whole}.{rest}"),
        _ => text.to_owned(),
    }
}

/// Parses a number of seconds with a decimal point or comma, truncating to microseconds.
pub(crate) fn parse_seconds(text: &str) -> Option<Duration> {
    /// Keeps the number of microseconds far from overflowing.
    const MAX_WHOLE_DIGITS: usize = 9;

    let (whole, fraction) = text.trim().split_once(['.', ',']).unwrap_or((text.trim(), ""));
    // "1,500" is ambiguous: it means 1500 or 1.5 depending on the locale.
    if text.contains(',') && fraction.len() == 3 {
        return None;
    }
    if whole.is_empty() && fraction.is_empty() {
        return None;
    }
    let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    if !is_digits(whole) || !is_digits(fraction) || whole.len() > MAX_WHOLE_DIGITS {
        return None;
    }

    let seconds: u64 = if whole.is_empty() { 0 } else { whole.parse().ok()? };
    // Pad or cut the fraction to exactly six digits.
    let micro_digits = fraction.bytes().chain(*b"000000").take(6);
    let micros = micro_digits.fold(0, |sum, digit| sum * 10 + u64::from(digit - b'0'));
    Some(Duration::from_micros(seconds * MICROS_PER_SECOND + micros))
}

/// Formats parts per million as a percentage without its sign, for input fields.
pub(crate) fn format_percent(ppm: i32) -> String {
    (f64::from(ppm) / f64::from(PPM_PER_PERCENT)).to_string()
}

/// Parses a percentage within `allowed`, such as "99.5" or "90 %", into parts per million.
pub(crate) fn parse_percent(text: &str, allowed: RangeInclusive<u8>) -> Option<i32> {
    let percent: f64 = text.trim_end_matches(['%', ' ']).replace(',', ".").parse().ok()?;
    let is_allowed = (f64::from(*allowed.start())..=f64::from(*allowed.end())).contains(&percent);
    is_allowed.then(|| (percent * f64::from(PPM_PER_PERCENT)).round() as i32)
}

/// Words an error or a warning for someone who has not seen the file. Only the last key of its
/// `path` remains: "Renew every: must be positive".
pub(crate) fn problem(path: &str, message: &str) -> String {
    let last = path.rsplit('.').next().unwrap_or_default();
    match last.split('[').next().unwrap_or_default() {
        "" => capitalized(message),
        "steps" if path.contains("clock.") => format!("Clock jump: {message}"),
        "offset" => format!("Clock offset: {message}"),
        "if" => format!("The write’s condition {message}"),
        "ttl" => format!("TTL: {message}"),
        key => format!("{}: {message}", capitalized(&key.replace('_', " "))),
    }
}

/// Returns the display name of a pause's cause.
pub(crate) fn cause(cause: PauseCause) -> &'static str {
    pause_cause(cause.keyword())
}

/// Returns the display name of a message of the client called `client`.
pub(crate) fn message(client: &str, name: MessageName) -> String {
    let message = format!("{client}’s {}", request(name.kind));
    if name.reply { format!("The response to {message}") } else { message }
}

/// Returns the label for a pause's scope.
pub(crate) const fn scope(scope: Thread) -> &'static str {
    match scope {
        Thread::Any => "whole process",
        Thread::Worker => "worker only",
        Thread::Renewer => "renewal only",
    }
}

/// Formats a resource's contents: its number if it holds one, and otherwise a list literal. A
/// number that differs from the expected balance is followed by that balance.
pub(crate) fn contents(run: &Run, resource: ProcessId, at: Instant) -> String {
    const MAX_VALUES: usize = 50;
    let history = &run.report.history;
    if let Some(numeric) = run.plan.run_info.numeric(resource)
        && let Some(balance) = history.balance_at(resource, at)
    {
        let actual = numeric.format(balance.actual);
        let expected = numeric.format(balance.expected);
        if let Some(sale) = history.oversale(&run.plan.run_info, resource, at) {
            return format!("{actual} ({})", sale.clause());
        }
        return if actual == expected {
            actual
        } else {
            format!("{actual} (should be {expected})")
        };
    }

    let values = history.data_at(resource, at);
    let listed = &values[..values.len().min(MAX_VALUES)];
    match values.len() - listed.len() {
        0 => quoted_array(listed),
        omitted => format!("{} and {omitted} more", quoted_array(listed)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_round_trip() {
        let parse = |text| parse_seconds(text).map(Duration::micros);
        assert_eq!(parse("4.25"), Some(4_250_000));
        assert_eq!(parse("11"), Some(11_000_000));
        assert_eq!(parse(".5"), Some(500_000));
        assert_eq!(parse("4,2"), Some(4_200_000));
        assert_eq!(parse("0.0000019"), Some(1));
        for invalid in ["", ".", "-1", "1e3", "1,500", "x", "9999999999"] {
            assert_eq!(parse(invalid), None, "{invalid:?}");
        }
        for micros in [0, 1, 250, 3_400_000, 22_000_000] {
            let text = format_seconds(Duration::from_micros(micros));
            assert_eq!(parse_seconds(&text), Some(Duration::from_micros(micros)));
        }
    }
}
