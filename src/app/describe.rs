//! Numbers and names in the words of the page.

use crate::app::edit::{MessageEdit, PauseEdit};
use leaseline::kernel::Thread;
use leaseline::resource::Check;
use leaseline::scenario::PauseCause;
use leaseline::setting::Value;
use leaseline::time::{Duration, Instant, LocalTime};

use leaseline::trace::describe::pause_cause;
pub(crate) use leaseline::trace::describe::{
    TimeFormat, activity, capitalized, duration, heading, list, lower_first, process,
    service_heading, session, time_of_day, token_of, typeset,
};

/// What a clock shows, and how far that is from true time if it differs.
pub(crate) fn reading(shows: LocalTime, at: Instant) -> (String, Option<String>) {
    let micros = shows.micros();
    let sign = if micros < 0 { "−" } else { "" };
    let text = format!("{sign}{}", duration(Duration::from_micros(micros.unsigned_abs())));
    let ahead = micros - LocalTime::from_micros(at.micros() as i64).micros();
    let far = duration(Duration::from_micros(ahead.unsigned_abs()));
    let off = (ahead != 0).then(|| format!("{far} {}", if ahead > 0 { "ahead" } else { "behind" }));
    (text, off)
}

/// A length of time for screen readers: `2.5 seconds`.
pub(crate) fn spoken(length: Duration) -> String {
    let text = seconds_text(length);
    let unit = if text == "1" { "second" } else { "seconds" };
    format!("{text} {unit}")
}

/// A length of time as a plain number of seconds, for fields.
pub(crate) fn seconds_text(length: Duration) -> String {
    let micros = length.micros();
    let fraction = format!("{:06}", micros % 1_000_000);
    match fraction.trim_end_matches('0') {
        "" => (micros / 1_000_000).to_string(),
        fraction => format!("{}.{fraction}", micros / 1_000_000),
    }
}

/// What a setting that is left alone means: `default 60 s`.
pub(crate) fn default(value: Value) -> String {
    match value {
        Value::Duration(length) => format!("default {} s", seconds_text(length)),
        value => format!("default {value}"),
    }
}

/// Reads a plain number of seconds, with a point or a comma. Digits below a microsecond are cut off.
pub(crate) fn seconds_from_text(text: &str) -> Option<Duration> {
    let (whole, fraction) = text.trim().split_once(['.', ',']).unwrap_or((text.trim(), ""));
    // Some write a thousand and a half like this, and others one and a half.
    if text.contains(',') && fraction.len() == 3 {
        return None;
    }
    if whole.is_empty() && fraction.is_empty() {
        return None;
    }
    let digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    if !digits(whole) || !digits(fraction) || whole.len() > 9 {
        return None;
    }
    let seconds: u64 = if whole.is_empty() { 0 } else { whole.parse().ok()? };
    let micros = fraction.bytes().chain(*b"000000").take(6);
    let micros = micros.fold(0, |sum, digit| sum * 10 + u64::from(digit - b'0'));
    Some(Duration::from_micros(seconds * 1_000_000 + micros))
}

/// A pause's cause as people say it.
pub(crate) fn cause(cause: PauseCause) -> &'static str {
    pause_cause(cause.word())
}

/// The new fault of a message, as a sentence.
pub(crate) fn message_edit(name: &str, edit: MessageEdit) -> String {
    match edit {
        MessageEdit::Delay(Duration::ZERO) => format!("{name} is not delayed."),
        MessageEdit::Delay(by) => format!("{name} is delayed by {}.", duration(by)),
        MessageEdit::Lost(true) => format!("{name} is lost."),
        MessageEdit::Lost(false) => format!("{name} is not lost."),
        MessageEdit::Again(Some(after)) => {
            format!("{name} arrives again {} later.", duration(after))
        }
        MessageEdit::Again(None) => format!("{name} arrives once."),
    }
}

/// How long the work or wait before a step takes, as a sentence.
pub(crate) fn work_before(client: &str, step: u16, length: Duration) -> String {
    format!("Step {step} of {client} begins {} later than the step before.", duration(length))
}

/// What a pause freezes.
pub(crate) const fn scope(scope: Thread) -> &'static str {
    match scope {
        Thread::Any => "whole process",
        Thread::Worker => "worker only",
        Thread::Renewer => "renewal only",
    }
}

/// What a resource checks, for a menu.
pub(crate) const fn check(check: Check) -> &'static str {
    match check {
        Check::None => "Unchecked",
        Check::Token => "Fenced by token",
        Check::TokenEqual => "Token equality",
        Check::Version => "Compare-and-set",
        Check::IdempotencyKey => "Idempotency key",
        Check::TokenOneWriter => "Token, one writer",
        Check::LockKey => "Lock key",
        Check::External => "External API",
    }
}

/// All that a resource checks, as a phrase.
pub(crate) fn checks(checks: &[Check]) -> String {
    let names: Vec<&str> = checks.iter().map(|it| check(*it)).collect();
    list(&names)
}

/// A number in a sentence: a small one is a word.
pub(crate) fn count(count: usize) -> String {
    const WORDS: [&str; 10] =
        ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
    WORDS.get(count).map_or_else(|| count.to_string(), |word| (*word).to_owned())
}

/// A sentence without the "At 4.2 s" in front, for places that show the instant beside it.
pub(crate) fn without_time(text: &str, at: Instant, time: TimeFormat) -> String {
    let lead = format!("At {} ", time.instant(at));
    capitalized(&typeset(text.strip_prefix(lead.as_str()).unwrap_or(text)))
}

/// What a resource holds, as a program would print it.
pub(crate) fn list_of_texts(texts: &[String]) -> String {
    format!("{texts:?}")
}

/// A pause edit as the status line says it.
pub(crate) fn pause_edit(edit: &PauseEdit, time: TimeFormat) -> String {
    match edit {
        PauseEdit::Move(at) => format!("starts at {}", time.instant(*at)),
        PauseEdit::Length(length) => format!("lasts {}", duration(*length)),
        PauseEdit::Range(range) => {
            format!("starts at {} and lasts {}", time.instant(range.from), duration(range.length()))
        }
        PauseEdit::Pin(step) => format!("starts after {step}"),
        PauseEdit::Cause(why) => format!("is now: {}", cause(*why)),
        PauseEdit::Scope(what) => format!("freezes {}", scope(*what)),
        PauseEdit::StopsClock(None) => "stops the clock or not, depending on its cause".to_owned(),
        PauseEdit::StopsClock(Some(true)) => "stops the clock".to_owned(),
        PauseEdit::StopsClock(Some(false)) => "lets the clock run".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_are_read_as_they_are_written() {
        let read = |text| seconds_from_text(text).map(Duration::micros);
        assert_eq!(read("4.25"), Some(4_250_000));
        assert_eq!(read("11"), Some(11_000_000));
        assert_eq!(read(".5"), Some(500_000));
        assert_eq!(read("4,2"), Some(4_200_000));
        assert_eq!(read("0.0000019"), Some(1));
        for wrong in ["", ".", "-1", "1e3", "1,500", "x", "9999999999"] {
            assert_eq!(read(wrong), None, "{wrong:?}");
        }
        for micros in [0, 1, 250, 3_400_000, 22_000_000] {
            let text = seconds_text(Duration::from_micros(micros));
            assert_eq!(seconds_from_text(&text), Some(Duration::from_micros(micros)));
        }
    }

    #[test]
    fn an_instant_that_stands_beside_a_sentence_is_not_said_in_it() {
        let at = Instant::from_micros(500_000);
        let time = TimeFormat::default();
        let said = format!("At {} the lock service granted A’s wish.", time.instant(at));
        assert_eq!(without_time(&said, at, time), "The lock service granted A’s wish.");
        assert_eq!(without_time("A's wish was granted.", at, time), "A’s wish was granted.");
    }

    #[test]
    fn a_clock_that_is_not_right_says_how_far_it_is_off() {
        let at = Instant::from_micros(2_000_000);
        let read = |micros| reading(LocalTime::from_micros(micros), at);
        assert_eq!(read(2_000_000), ("2.0\u{a0}s".to_owned(), None));
        assert_eq!(read(2_250_000).1.as_deref(), Some("0.25\u{a0}s ahead"));
        let behind = ("−1.0\u{a0}s".to_owned(), Some("3.0\u{a0}s behind".to_owned()));
        assert_eq!(read(-1_000_000), behind);
    }
}
