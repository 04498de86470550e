//! When a run began, and the times of day that may then stand where instants do.
//!
//! Only texts know times of day. Before a scenario is read they become times since the beginning, and
//! after it was printed they are put back, so that nothing else needs to know the hour.

use std::borrow::Cow;

use serde_json::Value;

use crate::scenario::error::Place;
use crate::scenario::format::Format;
use crate::scenario::{Errors, read};
use crate::time::{Duration, Instant};
use crate::trace::words;

/// The keys whose values are instants.
const INSTANTS: [&str; 4] = ["until", "at", "starts", "wait_until"];

/// The key of an object whose keys are instants.
const HOLDERS: &str = "holder_at";

const DAY: u64 = 24 * 3600 * 1_000_000;

/// The instant at which a run began, as logs write it: `2026-12-01T03:00:00Z`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Began {
    text: String,
    time: Duration,
    /// The same in universal time, in microseconds since 1970.
    universal: i64,
}

impl Began {
    /// The time of day.
    pub const fn time(&self) -> Duration {
        self.time
    }

    fn parse(text: &str) -> Option<Self> {
        let (date, time) = text.split_once('T')?;
        let (time, zone) = match time.strip_suffix('Z') {
            Some(time) => (time, 0),
            None => {
                let (time, zone) = time.split_at_checked(time.len().checked_sub(6)?)?;
                let ahead = time_of_day(&format!("{}:00", zone.strip_prefix(['+', '-'])?))?;
                let ahead = ahead.micros() as i64;
                (time, if zone.starts_with('-') { -ahead } else { ahead })
            }
        };
        let mut parts = date.split('-');
        let (year, month, day) = (parts.next()?, parts.next()?, parts.next()?);
        let is_date = parts.next().is_none()
            && number(year, 4).is_some()
            && number(month, 2).is_some_and(|month| (1..=12).contains(&month))
            && number(day, 2).is_some_and(|day| (1..=31).contains(&day));
        if !is_date {
            return None;
        }
        let date = days_since_1970(number(year, 4)?, number(month, 2)?, number(day, 2)?)?;
        let time = time_of_day(time)?;
        let universal = date * DAY as i64 + time.micros() as i64 - zone;
        Some(Self { text: text.to_owned(), time, universal })
    }

    /// The instant of the run at a time of day, as in [`since_beginning`].
    pub fn instant(&self, time_of_day: Duration) -> Option<Instant> {
        since_beginning(time_of_day, self.time).map(|since| Instant::ZERO + since)
    }

    /// The time since the beginning at a time of day, or at a date and time; none before the beginning.
    fn since(&self, text: &str) -> Option<Duration> {
        if let Some(time) = time_of_day(text) {
            return since_beginning(time, self.time);
        }
        let since = Self::parse(text)?.universal - self.universal;
        u64::try_from(since).ok().map(Duration::from_micros)
    }

    /// The JSON of a scenario, or of a part of it, without times of day. Each becomes the time since the
    /// beginning.
    pub(super) fn without_times<'a>(began: Option<&Self>, value: &'a Value) -> Cow<'a, Value> {
        let Some(began) = began else { return Cow::Borrowed(value) };
        let mut value = value.clone();
        change(&mut value, &|text| Some(began.since(text)?.to_string()));
        Cow::Owned(value)
    }

    /// Puts times of day where instants stand that they can tell.
    pub(super) fn put_times(&self, value: &mut Value) {
        change(value, &|text| {
            let since = crate::scenario::parse_duration(text).ok()?;
            let time = words::time_of_day(self.time + since);
            (self.since(&time) == Some(since)).then_some(time)
        });
    }
}

/// The time since a run began, at a time of day. What is earlier in the day than the beginning is on the next
/// one, if that is not half a day away: then it is more likely a mistake.
pub fn since_beginning(time_of_day: Duration, began: Duration) -> Option<Duration> {
    let since = (time_of_day.micros() + DAY - began.micros()) % DAY;
    (time_of_day >= began || since < DAY / 2).then_some(Duration::from_micros(since))
}

/// Howard Hinnant's way to count days: years begin in March, so that a leap day is the last of one.
fn days_since_1970(year: u64, month: u64, day: u64) -> Option<i64> {
    let (year, month) =
        if month > 2 { (year, month - 3) } else { (year.checked_sub(1)?, month + 9) };
    let days = year * 365 + year / 4 - year / 100 + year / 400 + (month * 153 + 2) / 5 + day - 1;
    Some(days as i64 - 719_468)
}

/// Changes the texts of all instants.
fn change(value: &mut Value, new: &dyn Fn(&str) -> Option<String>) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| change(item, new)),
        Value::Object(object) => {
            for (key, value) in object.iter_mut() {
                match value {
                    Value::String(text) if INSTANTS.contains(&key.as_str()) => {
                        if let Some(new) = new(text) {
                            *text = new;
                        }
                    }
                    Value::Object(holders) if key == HOLDERS => {
                        let old = std::mem::take(holders).into_iter();
                        holders.extend(old.map(|(at, holder)| (new(&at).unwrap_or(at), holder)));
                    }
                    _ => change(value, new),
                }
            }
        }
        _ => {}
    }
}

/// A number of so many digits.
fn number(text: &str, digits: usize) -> Option<u64> {
    (text.len() == digits && text.bytes().all(|byte| byte.is_ascii_digit()))
        .then(|| text.parse().ok())?
}

/// Reads `03:00:07`, with or without a fraction behind a point or a comma.
pub fn time_of_day(text: &str) -> Option<Duration> {
    let (clock, fraction) = text.split_once(['.', ',']).unwrap_or((text, "0"));
    let mut parts = clock.split(':');
    let mut part = |below| number(parts.next()?, 2).filter(|it| *it < below);
    let (hours, minutes, seconds) = (part(24)?, part(60)?, part(60)?);
    let micros = number(fraction, fraction.len()).filter(|_| (1..=6).contains(&fraction.len()))?
        * 10_u64.pow(6 - fraction.len() as u32);
    let whole = (hours * 60 + minutes) * 60 + seconds;
    parts.next().is_none().then(|| Duration::from_micros(whole * 1_000_000 + micros))
}

impl Format for Began {
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
        let began = value.as_str().and_then(Self::parse);
        if began.is_none() {
            let found = read::found(value);
            let message =
                format!("must be a date and time such as \"2026-12-01T03:00:00Z\" (found {found})");
            errors.add(place, message);
        }
        began
    }

    fn print(&self) -> Value {
        self.text.as_str().into()
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::{Document, print};
    use crate::time::Instant;

    /// A scenario with an instant in every place that can have one.
    fn scenario(times: [&str; 7]) -> String {
        let [until, step, starts, wait, pause, crash, slow] = times;
        format!(
            r#"{{ "leaseline": 1, "began": "2026-12-01T23:59:58.5Z", "until": "{until}",
                "clients": [ {{ "name": "A", "starts": "{starts}",
                  "clock": {{ "steps": [ {{ "at": "{step}", "by": "1s" }} ] }},
                  "steps": [ {{ "wait_until": "{wait}" }}, {{ "write": "00:00:01" }} ],
                  "pauses": [ {{ "at": "{pause}", "for": "1s" }} ] }} ],
                "resources": [ {{ "name": "storage" }} ],
                "faults": [ {{ "at": "{crash}", "crash": {{ "process": "A" }} }},
                  {{ "at": "{slow}", "for": "1s", "partition": {{ "between": ["A", "service"] }} }} ] }}"#
        )
    }

    const TIMES: [&str; 7] = [
        "00:00:20",
        "00:00:01.25",
        "23:59:59",
        "00:00:02",
        "00:00:03.000001",
        "00:00:04",
        "00:00:05",
    ];

    #[test]
    fn a_time_of_day_means_the_time_since_the_run_began() {
        let since = ["21.5s", "2.75s", "500ms", "3.5s", "4.500001s", "5.5s", "6.5s"];
        let of_day = Document::parse(&scenario(TIMES)).unwrap().scenario;
        assert_eq!(of_day, Document::parse(&scenario(since)).unwrap().scenario);
        assert_eq!(of_day.until, Some(Instant::from_micros(21_500_000)));
    }

    #[test]
    fn a_line_of_a_log_can_be_copied_with_its_date_and_zone() {
        let whole = |time: &str| {
            let text = scenario([TIMES[0], time, TIMES[2], TIMES[3], TIMES[4], TIMES[5], TIMES[6]]);
            Document::parse(&text).map(|it| it.scenario)
        };
        let expected = whole("00:00:01.25").unwrap();
        for same in [
            "2026-12-02T00:00:01.25Z",
            "2026-12-02T02:00:01.25+02:00",
            "2026-12-01T21:30:01,25-02:30",
        ] {
            assert_eq!(whole(same).unwrap(), expected, "{same}");
        }
        let days = |year, month, day| super::days_since_1970(year, month, day).unwrap();
        assert_eq!([days(1970, 1, 1), days(2000, 3, 1), days(2026, 12, 2)], [0, 11_017, 20_789]);
    }

    #[test]
    fn what_was_before_the_beginning_is_refused() {
        for before in ["23:59:58", "2026-12-01T23:59:58Z"] {
            let text =
                scenario([TIMES[0], TIMES[1], before, TIMES[3], TIMES[4], TIMES[5], TIMES[6]]);
            let error = Document::parse(&text).unwrap_err().to_string();
            assert!(
                error.contains("clients[0].starts: must be") && error.contains("not before"),
                "{error}"
            );
        }
    }

    #[test]
    fn what_is_printed_has_times_of_day_and_reads_back() {
        let scenario = Document::parse(&scenario(TIMES)).unwrap().scenario;
        let printed = print(&scenario).to_string();
        for time in TIMES {
            assert!(printed.contains(&format!("\"{time}\"")), "{time}: {printed}");
        }
        assert_eq!(Document::parse(&printed).unwrap().scenario, scenario);
    }

    #[test]
    fn a_wrong_time_is_refused_with_its_place_and_what_is_allowed() {
        let refused = |text: &str| Document::parse(text).unwrap_err().to_string();
        let with = |time: &str| {
            scenario([TIMES[0], TIMES[1], time, TIMES[3], TIMES[4], TIMES[5], TIMES[6]])
        };
        for time in ["24:00:00", "3:00:00", "03:00", "03:00:07.1234567", "03:00:60"] {
            let error = refused(&with(time));
            assert!(
                error.contains("clients[0].starts: must be") && error.contains("\"03:00:07.250\""),
                "{error}"
            );
        }
        let error = refused(r#"{ "leaseline": 1, "until": "03:00:07", "clients": [] }"#);
        assert!(error.contains("until: must be") && error.contains("`began`"), "{error}");
        for began in [
            "2026-12-01",
            "2026-13-01T03:00:00Z",
            "2026-12-01T03:00:00",
            "03:00:00Z",
            "2026-12-01T03:00:00+1:00",
        ] {
            let error =
                refused(&format!(r#"{{ "leaseline": 1, "began": "{began}", "clients": [] }}"#));
            assert!(error.contains("began: must be a date and time"), "{error}");
        }
        let zone = scenario(TIMES).replace("58.5Z", "58.5+01:00");
        assert!(Document::parse(&zone).is_ok());
    }
}
