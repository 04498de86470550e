//! The date and time at which a run starts, and the times of day that are relative to it.
//!
//! Times of day exist only in JSON. They are converted to elapsed times before deserializing and
//! restored after serializing.

use std::borrow::Cow;

use serde_json::Value;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::time::{Duration, Instant};
use crate::trace::describe;

/// The keys whose values are instants.
const INSTANTS: [&str; 4] = ["until", "at", "starts", "wait_until"];

/// The key of an object whose keys are instants.
const HOLDERS: &str = "holder_at";

const DAY: u64 = 24 * 3600 * 1_000_000;

/// The instant at which a run began, as logs write it: `2026-12-01T03:00:00Z`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Began {
    text: String,
    timestamp: OffsetDateTime,
}

impl Began {
    /// Returns the local time of day, as the time since midnight.
    pub const fn time(&self) -> Duration {
        let (hour, minute, second, micros) = self.timestamp.to_hms_micro();
        let seconds = (hour as u64 * 60 + minute as u64) * 60 + second as u64;
        Duration::from_micros(seconds * 1_000_000 + micros as u64)
    }

    pub(super) fn as_str(&self) -> &str {
        &self.text
    }

    /// Parses an RFC 3339 timestamp with at most microsecond precision. Some logs use a decimal comma.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let timestamp = OffsetDateTime::parse(&text.replace(',', "."), &Rfc3339).ok()?;
        let is_valid = timestamp.nanosecond().is_multiple_of(1000)
            && b"Tt ".contains(text.as_bytes().get(10)?);
        is_valid.then(|| Self { text: text.to_owned(), timestamp })
    }

    /// The instant of the run at a time of day, as in [`since_beginning`].
    pub fn instant(&self, time_of_day: Duration) -> Option<Instant> {
        since_beginning(time_of_day, self.time()).map(|since| Instant::ZERO + since)
    }

    /// The time since the beginning at a time of day, or at a date and time; none before the beginning.
    fn since(&self, text: &str) -> Option<Duration> {
        if let Some(time) = time_of_day(text) {
            return since_beginning(time, self.time());
        }
        let since = Self::parse(text)?.timestamp - self.timestamp;
        u64::try_from(since.whole_microseconds()).ok().map(Duration::from_micros)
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
            let time = describe::time_of_day(self.time() + since);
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

/// Changes the texts of all instants.
fn change(value: &mut Value, new: &dyn Fn(&str) -> Option<String>) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| change(item, new)),
        Value::Object(object) => {
            for (key, value) in object.iter_mut() {
                match value {
                    // A patch may change `began`, so variants are converted after patching.
                    _ if key == "variants" => {}
                    _ if INSTANTS.contains(&key.as_str()) => change_instant(value, new),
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

/// Converts an instant, or both bounds of an expected range.
fn change_instant(value: &mut Value, new: &dyn Fn(&str) -> Option<String>) {
    if let Value::Object(bounds) = value {
        bounds.values_mut().for_each(|bound| change_instant(bound, new));
    } else if let Some(text) = value.as_str().and_then(new) {
        *value = text.into();
    }
}

/// Parses a time of day such as `03:00:07` or `03:00:07.250`, as the time since midnight.
pub fn time_of_day(text: &str) -> Option<Duration> {
    Began::parse(&format!("1970-01-01T{text}Z")).as_ref().map(Began::time)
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
    }

    #[test]
    fn an_expected_range_may_use_the_variants_times_of_day() {
        let text = r#"{ "leaseline": 1, "began": "2026-12-01T03:00:00Z", "clients": [{ "name": "A" }],
            "variants": { "later": {
                "patch": [{ "op": "replace", "path": "/began", "value": "2026-12-01T04:00:00Z" }],
                "expect": { "grants": [{ "at": { "min": "04:00:01" } }] } } } }"#;
        let expect = Document::parse(text).unwrap().variants.remove(0).expect.unwrap();
        assert_eq!(
            expect.grants.unwrap()[0].at.unwrap().min,
            Some(Instant::from_micros(1_000_000))
        );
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
            "2026-02-31T03:00:00Z",
            "2026-02-29T03:00:00Z",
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
