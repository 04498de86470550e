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
const INSTANT_KEYS: [&str; 6] = ["until", "at", "starts", "wait_until", "window", "playhead"];

/// The key of an object whose keys are instants.
const HOLDER_AT_KEY: &str = "holder_at";

const DAY: u64 = 24 * 3600 * 1_000_000;

/// The timestamp at which a run starts, such as `2026-12-01T03:00:00Z` (the `began` key).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StartTime {
    text: String,
    timestamp: OffsetDateTime,
}

impl StartTime {
    /// Returns the local time of day, as the time since midnight.
    pub(crate) const fn time(&self) -> Duration {
        let (hour, minute, second, micros) = self.timestamp.to_hms_micro();
        let seconds = (hour as u64 * 60 + minute as u64) * 60 + second as u64;
        Duration::from_micros(seconds * 1_000_000 + micros as u64)
    }

    pub(super) fn as_str(&self) -> &str {
        &self.text
    }

    /// Parses an RFC 3339 timestamp with at most microsecond precision. Accepts a decimal comma.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let timestamp = OffsetDateTime::parse(&text.replace(',', "."), &Rfc3339).ok()?;
        let is_valid = timestamp.nanosecond().is_multiple_of(1000)
            && b"Tt ".contains(text.as_bytes().get(10)?);
        is_valid.then(|| Self { text: text.to_owned(), timestamp })
    }

    /// Converts a time of day to an instant of the run; see [`elapsed_since_start`].
    pub fn instant(&self, time_of_day: Duration) -> Option<Instant> {
        elapsed_since_start(time_of_day, self.time()).map(|elapsed| Instant::ZERO + elapsed)
    }

    /// Converts a time of day or timestamp to elapsed time. Returns `None` if it is invalid or
    /// precedes the start.
    fn elapsed_at(&self, text: &str) -> Option<Duration> {
        if let Some(time) = time_of_day(text) {
            return elapsed_since_start(time, self.time());
        }
        let elapsed = Self::parse(text)?.timestamp - self.timestamp;
        u64::try_from(elapsed.whole_microseconds()).ok().map(Duration::from_micros)
    }

    /// Replaces the times of day in a scenario's JSON, or in part of it, with elapsed times.
    pub(super) fn resolve_times_of_day<'a>(
        start: Option<&Self>,
        value: &'a Value,
    ) -> Cow<'a, Value> {
        let Some(start) = start else { return Cow::Borrowed(value) };
        let mut value = value.clone();
        map_instants(&mut value, &|text| Some(start.elapsed_at(text)?.to_string()));
        Cow::Owned(value)
    }

    /// Replaces elapsed times with times of day wherever the conversion round-trips.
    pub(super) fn restore_times_of_day(&self, value: &mut Value) {
        map_instants(value, &|text| {
            let elapsed = crate::scenario::parse_duration(text).ok()?;
            let time = describe::time_of_day(self.time() + elapsed);
            (self.elapsed_at(&time) == Some(elapsed)).then_some(time)
        });
    }
}

/// Returns the time from `start` to `time_of_day`, both measured from midnight.
///
/// A `time_of_day` earlier than `start` refers to the next day. Returns `None` if such a time would
/// be 12 hours or more after `start`, because it is then probably a mistake.
pub fn elapsed_since_start(time_of_day: Duration, start: Duration) -> Option<Duration> {
    let elapsed = (time_of_day.micros() + DAY - start.micros()) % DAY;
    (time_of_day >= start || elapsed < DAY / 2).then_some(Duration::from_micros(elapsed))
}

/// Applies `convert` to every string that represents an instant.
fn map_instants(value: &mut Value, convert: &dyn Fn(&str) -> Option<String>) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| map_instants(item, convert)),
        Value::Object(object) => {
            for (key, value) in object.iter_mut() {
                match value {
                    // A patch may change `began`, so variants are converted after patching.
                    _ if key == "variants" => {}
                    _ if INSTANT_KEYS.contains(&key.as_str()) => map_instant(value, convert),
                    Value::Object(holders) if key == HOLDER_AT_KEY => {
                        let old = std::mem::take(holders).into_iter();
                        holders
                            .extend(old.map(|(at, holder)| (convert(&at).unwrap_or(at), holder)));
                    }
                    _ => map_instants(value, convert),
                }
            }
        }
        _ => {}
    }
}

/// Converts an instant, or both bounds of an expected range.
fn map_instant(value: &mut Value, convert: &dyn Fn(&str) -> Option<String>) {
    if let Value::Object(bounds) = value {
        bounds.values_mut().for_each(|bound| map_instant(bound, convert));
    } else if let Value::Array(ends) = value {
        ends.iter_mut().for_each(|end| map_instant(end, convert));
    } else if let Some(text) = value.as_str().and_then(convert) {
        *value = text.into();
    }
}

/// Parses a time of day such as `03:00:07` or `03:00:07.250`, as the time since midnight.
pub fn time_of_day(text: &str) -> Option<Duration> {
    StartTime::parse(&format!("1970-01-01T{text}Z")).as_ref().map(StartTime::time)
}

#[cfg(test)]
mod tests {
    use crate::scenario::{Document, print};
    use crate::time::Instant;

    /// Builds a scenario that uses each of `times` under a different key.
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
    fn times_of_day_are_relative_to_the_start() {
        let elapsed = ["21.5s", "2.75s", "500ms", "3.5s", "4.500001s", "5.5s", "6.5s"];
        let parsed = Document::parse(&scenario(TIMES)).unwrap().scenario;
        assert_eq!(parsed, Document::parse(&scenario(elapsed)).unwrap().scenario);
        assert_eq!(parsed.until, Some(Instant::from_micros(21_500_000)));
    }

    #[test]
    fn accepts_timestamps_with_date_and_zone() {
        let parse = |time: &str| {
            let text = scenario([TIMES[0], time, TIMES[2], TIMES[3], TIMES[4], TIMES[5], TIMES[6]]);
            Document::parse(&text).map(|document| document.scenario)
        };
        let expected = parse("00:00:01.25").unwrap();
        for same in [
            "2026-12-02T00:00:01.25Z",
            "2026-12-02T02:00:01.25+02:00",
            "2026-12-01T21:30:01,25-02:30",
        ] {
            assert_eq!(parse(same).unwrap(), expected, "{same}");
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
    fn rejects_times_before_the_start() {
        for before in ["23:59:58", "2026-12-01T23:59:58Z"] {
            let text =
                scenario([TIMES[0], TIMES[1], before, TIMES[3], TIMES[4], TIMES[5], TIMES[6]]);
            let error = Document::parse(&text).unwrap_err().to_string();
            assert!(
                error.contains("clients[0].starts: must be") && error.contains("no earlier"),
                "{error}"
            );
        }
    }

    #[test]
    fn times_of_day_round_trip() {
        let scenario = Document::parse(&scenario(TIMES)).unwrap().scenario;
        let printed = print(&scenario).to_string();
        for time in TIMES {
            assert!(printed.contains(&format!("\"{time}\"")), "{time}: {printed}");
        }
        assert_eq!(Document::parse(&printed).unwrap().scenario, scenario);
    }

    #[test]
    fn rejects_invalid_times_with_path_and_example() {
        let parse_error = |text: &str| Document::parse(text).unwrap_err().to_string();
        let with = |time: &str| {
            scenario([TIMES[0], TIMES[1], time, TIMES[3], TIMES[4], TIMES[5], TIMES[6]])
        };
        for time in ["24:00:00", "3:00:00", "03:00", "03:00:07.1234567", "03:00:60"] {
            let error = parse_error(&with(time));
            assert!(
                error.contains("clients[0].starts: must be") && error.contains("\"03:00:07.250\""),
                "{error}"
            );
        }
        let error = parse_error(r#"{ "leaseline": 1, "until": "03:00:07", "clients": [] }"#);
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
                parse_error(&format!(r#"{{ "leaseline": 1, "began": "{began}", "clients": [] }}"#));
            assert!(error.contains("began: must be a valid date and time"), "{error}");
        }
        let zone = scenario(TIMES).replace("58.5Z", "58.5+01:00");
        assert!(Document::parse(&zone).is_ok());
    }
}
