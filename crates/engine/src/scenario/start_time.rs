//! The date and time at which a run starts, and the times of day that are relative to it.
//!
//! Times of day exist only in JSON. They are converted to elapsed times before deserializing and
//! restored after serializing.

use std::borrow::Cow;

use serde_json::Value;

use crate::scenario::format::File;
use crate::scenario::{Client, Errors, Scenario, Timestamp, parse_duration, print};
use crate::sim::time::{Duration, HORIZON, Instant};
use crate::sim::time_format;

/// The keys whose values are instants.
const INSTANT_KEYS: [&str; 6] = ["until", "at", "starts", "wait_until", "window", "playhead"];

/// The key of an object whose keys are instants.
const HOLDER_AT_KEY: &str = "holder_at";

/// The time that clients get to acquire the lock before a file's earliest timestamp.
const LEAD_IN: Duration = Duration::from_seconds(1);

/// What happens to the client that starts first when the start of the run moves earlier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FirstClient {
    /// It starts earlier too, so that it can still hold the lock at the new, earlier event.
    MovesWithStart,
    /// It starts at the same time of day as before, like all other clients.
    KeepsTimeOfDay,
}

impl Scenario {
    /// Converts `timestamp` to an instant, for an event that currently happens at `anchor`.
    ///
    /// If the scenario has no start time, or starts after `timestamp`, the start time is set so
    /// that `timestamp` falls on `anchor`. Instants that had a time of day keep it, but see
    /// [`FirstClient`] for the client that starts first.
    ///
    /// # Errors
    ///
    /// Fails if the run would last more than 30 days.
    pub fn place_timestamp(
        &mut self,
        timestamp: Timestamp,
        anchor: Instant,
        first_client: FirstClient,
    ) -> Result<Instant, Errors> {
        let anchor_micros = anchor.micros() as i64;
        let Some(start) = self.start_time else {
            self.start_time = Some(timestamp.shifted(-anchor_micros));
            return Ok(anchor);
        };

        // Measure from the anchor rather than from the start: a timestamp without a date is taken
        // to be within 12 hours of the one that it is compared with.
        let micros_after_anchor = timestamp.since(start.shifted(anchor_micros)).micros();
        let micros_after_start = anchor_micros + micros_after_anchor;
        if micros_after_start.unsigned_abs() > HORIZON.micros() {
            let message = format!("The time must be within 30 days of the run's start, {start}.");
            return Err(Errors::single("", message));
        }
        if micros_after_start >= 0 {
            return Ok(Instant::from_micros(micros_after_start.unsigned_abs()));
        }

        // The timestamp precedes the run. Start the run earlier, and delay every instant by the
        // same amount so that it keeps its time of day.
        let needed = micros_after_anchor.unsigned_abs();
        // Ticks count from the start, so only whole periods leave them at their times of day.
        let period = self.clients.iter().filter_map(Client::period).max();
        let delay =
            Duration::from_micros(needed.next_multiple_of(period.map_or(1, Duration::micros)));
        let mut delayed = self.with_delayed_instants(delay)?;

        // An omitted `starts` has not been delayed, so set the start of every client here.
        let first = self.clients.iter().min_by_key(|client| client.starts.unwrap_or_default());
        for (new, old) in delayed.clients.iter_mut().zip(&self.clients) {
            let moves = first_client == FirstClient::MovesWithStart && Some(old) == first;
            new.starts =
                if moves { old.starts } else { Some(old.starts.unwrap_or_default() + delay) };
        }

        *self = Self { start_time: Some(start.shifted(-(delay.micros() as i64))), ..delayed };
        Ok(anchor + Duration::from_micros(delay.micros() - needed))
    }

    /// Returns a copy without a start time, in which every explicit instant is later by `delay`.
    fn with_delayed_instants(&self, delay: Duration) -> Result<Self, Errors> {
        // Without a start time, instants are printed as elapsed times.
        let mut value = print(&Self { start_time: None, ..self.clone() });
        map_instants(&mut value, &mut |_, text| {
            let elapsed = parse_duration(text).ok()?;
            Some((elapsed + delay).to_string())
        });
        Ok(File::from_value(&value)?.scenario)
    }
}

/// Derives the start of a file that omits `began` from the earliest timestamp in its scenario.
pub(super) fn infer_start(file: &Value) -> Option<Timestamp> {
    let mut earliest: Option<Timestamp> = None;
    let sections = ["service", "group", "resources", "clients", "faults"];
    for mut section in sections.iter().filter_map(|key| file.get(key).cloned()) {
        // This only visits the instants. Returning `None` leaves them unchanged.
        map_instants(&mut section, &mut |key, text| {
            let start = match key {
                // An end says nothing about the start.
                "until" => return None,
                "starts" => Timestamp::parse(text)?,
                _ => Timestamp::parse(text)?.shifted(-(LEAD_IN.micros() as i64)),
            };
            if earliest.is_none_or(|earliest| start.since(earliest).micros() < 0) {
                earliest = Some(start);
            }
            None
        });
    }
    earliest
}

/// Replaces the times of day in a scenario's JSON, or in part of it, with elapsed times.
pub(super) fn resolve_times_of_day(start: Option<Timestamp>, value: &Value) -> Cow<'_, Value> {
    let Some(start) = start else { return Cow::Borrowed(value) };
    let mut value = value.clone();
    map_instants(&mut value, &mut |_, text| {
        let instant = Timestamp::parse(text)?.instant(start)?;
        Some(instant.to_string())
    });
    Cow::Owned(value)
}

/// Replaces elapsed times with times of day wherever the conversion round-trips.
pub(super) fn restore_times_of_day(start: Timestamp, value: &mut Value) {
    map_instants(value, &mut |_, text| {
        let elapsed = parse_duration(text).ok()?;
        let time = time_format::time_of_day(start.time_of_day() + elapsed);
        let parsed = Timestamp::parse(&time)?.instant(start)?;
        (parsed == Instant::ZERO + elapsed).then_some(time)
    });
}

/// Takes the key and the text of an instant, and returns the new text, if any.
type Convert<'a> = dyn FnMut(&str, &str) -> Option<String> + 'a;

/// Applies `convert` to every string that represents an instant.
fn map_instants(value: &mut Value, convert: &mut Convert<'_>) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| map_instants(item, convert)),
        Value::Object(object) => {
            for (key, value) in object.iter_mut() {
                match value {
                    // A patch may change `began`, so variants are converted after patching.
                    _ if key == "variants" => {}
                    _ if INSTANT_KEYS.contains(&key.as_str()) => map_instant(key, value, convert),
                    Value::Object(holders) if key == HOLDER_AT_KEY => {
                        for (at, holder) in std::mem::take(holders) {
                            holders.insert(convert(key, &at).unwrap_or(at), holder);
                        }
                    }
                    _ => map_instants(value, convert),
                }
            }
        }
        _ => {}
    }
}

/// Converts an instant, or both bounds of an expected range.
fn map_instant(key: &str, value: &mut Value, convert: &mut Convert<'_>) {
    if let Value::Object(bounds) = value {
        bounds.values_mut().for_each(|bound| map_instant(key, bound, convert));
    } else if let Value::Array(ends) = value {
        ends.iter_mut().for_each(|end| map_instant(key, end, convert));
    } else if let Some(text) = value.as_str().and_then(|text| convert(key, text)) {
        *value = text.into();
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::{Document, print};
    use crate::sim::time::Instant;

    /// One time for each key of a scenario that takes an instant.
    #[derive(Clone, Copy)]
    struct Times {
        until: &'static str,
        clock_step: &'static str,
        starts: &'static str,
        wait: &'static str,
        pause: &'static str,
        crash: &'static str,
        partition: &'static str,
    }

    /// Builds a scenario that begins at 23:59:58.5 and uses each of `times`.
    fn scenario(times: Times) -> String {
        let Times { until, clock_step, starts, wait, pause, crash, partition } = times;
        format!(
            r#"{{ "leaseline": 1, "began": "2026-12-01T23:59:58.5Z", "until": "{until}",
                "clients": [ {{ "name": "A", "starts": "{starts}",
                  "clock": {{ "steps": [ {{ "at": "{clock_step}", "by": "1s" }} ] }},
                  "steps": [ {{ "wait_until": "{wait}" }}, {{ "write": "00:00:01" }} ],
                  "pauses": [ {{ "at": "{pause}", "for": "1s" }} ] }} ],
                "resources": [ {{ "name": "storage" }} ],
                "faults": [ {{ "at": "{crash}", "crash": {{ "process": "A" }} }},
                  {{ "at": "{partition}", "for": "1s",
                     "partition": {{ "between": ["A", "service"] }} }} ] }}"#
        )
    }

    const TIMES: Times = Times {
        until: "00:00:20",
        clock_step: "00:00:01.25",
        starts: "23:59:59",
        wait: "00:00:02",
        pause: "00:00:03.000001",
        crash: "00:00:04",
        partition: "00:00:05",
    };

    #[test]
    fn times_of_day_are_relative_to_the_start() {
        let elapsed = Times {
            until: "21.5s",
            clock_step: "2.75s",
            starts: "500ms",
            wait: "3.5s",
            pause: "4.500001s",
            crash: "5.5s",
            partition: "6.5s",
        };
        let parsed = Document::parse(&scenario(TIMES)).unwrap().scenario;
        assert_eq!(parsed, Document::parse(&scenario(elapsed)).unwrap().scenario);
        assert_eq!(parsed.until, Some(Instant::from_micros(21_500_000)));
    }

    #[test]
    fn accepts_timestamps_with_date_and_zone() {
        let parse = |clock_step| {
            let text = scenario(Times { clock_step, ..TIMES });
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
        let text = r#"{ "leaseline": 1, "began": "2026-12-01T03:00:00Z",
            "clients": [{ "name": "A" }],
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
    fn the_earliest_timestamp_sets_the_start() {
        let assert_began = |times: Times, began: &str| {
            let text = scenario(times).replace(r#""began": "2026-12-01T23:59:58.5Z","#, "");
            let document = Document::parse(&text).unwrap();
            assert_eq!(print(&document.scenario)["began"], began);
            assert_eq!(document.value["began"], began, "variants inherit the start");
        };

        // The run starts with the client.
        assert_began(TIMES, "23:59:59");
        // The earliest timestamp is now the clock step, which gets a lead-in of one second.
        assert_began(Times { starts: "0s", ..TIMES }, "00:00:00.25");
    }

    #[test]
    fn an_end_time_replaces_a_duration() {
        let text = scenario(TIMES);
        let parse = |end| Document::parse(&text.replace(r#""for": "1s""#, end));
        let printed = print(&parse(r#""until": "00:00:09""#).unwrap().scenario);
        assert_eq!(printed["clients"][0]["pauses"][0]["for"], "5.999999s");
        assert_eq!(printed["faults"][1]["for"], "4s");

        for end in [r#""until": "00:00:01""#, r#""until": "00:00:09", "for": "1s""#] {
            let error = parse(end).unwrap_err().to_string();
            assert!(error.starts_with("clients[0].pauses[0]: must") && error.contains("until"));
        }
    }

    #[test]
    fn rejects_times_before_the_start() {
        for before in ["23:59:58", "2026-12-01T23:59:58Z"] {
            let text = scenario(Times { starts: before, ..TIMES });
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
        let Times { until, clock_step, starts, wait, pause, crash, partition } = TIMES;
        for time in [until, clock_step, starts, wait, pause, crash, partition] {
            assert!(printed.contains(&format!("\"{time}\"")), "{time}: {printed}");
        }
        assert_eq!(Document::parse(&printed).unwrap().scenario, scenario);
    }

    #[test]
    fn rejects_invalid_times_with_path_and_example() {
        let parse_error = |text: &str| Document::parse(text).unwrap_err().to_string();
        for time in ["24:00:00", "3:00", "03:00:60"] {
            let error = parse_error(&scenario(Times { starts: time, ..TIMES }));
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
