//! Writes down what runs come to now, as the expectations of a scenario file.

use std::ops::Range;

use serde_json::{Map, Value, json};

use crate::property::{Metric, Report, Verdict};
use crate::scenario::error::Place;
use crate::scenario::json::{Position, parse, print_readable};
use crate::scenario::{Document, Errors, Scenario, Word as _, compile, simulate};
use crate::time::Instant;
use crate::trace::RunInfo;

/// Writes the present outcome of a scenario and of each variant into their `expect`, and returns the
/// changed file. Everything else in the text stays as it is, and so do expectations that say more
/// than [`expectation`] does.
pub fn write_outcome(text: &str) -> Result<String, Errors> {
    let document = Document::parse(text)?;
    let position = parse(text)?.position;
    let mut edits = vec![edit(text, &position, &Place::Root, &document.value, &document.scenario)?];
    let variants = Place::Root.key("variants");
    for variant in &document.variants {
        let (place, value) = (variants.key(&variant.name), &document.value["variants"]);
        edits.push(edit(text, &position, &place, &value[&variant.name], &variant.scenario)?);
    }
    edits.sort_by_key(|(range, _)| range.start);
    let mut written = text.to_owned();
    for (range, new) in edits.into_iter().rev() {
        written.replace_range(range, &new);
    }
    // It may have become too long for a file.
    Document::parse(&written).map(|_| written)
}

/// The outcome of a run as an `expect` block: the verdict, every grant and write, the data, and how
/// often harm was done.
pub fn expectation(run_info: &RunInfo, report: &Report) -> Map<String, Value> {
    let mut expect = Map::new();
    let mut add = |key: &str, value: Value| expect.insert(key.to_owned(), value);
    let history = &report.history;
    let grants = history.grants.iter().map(|grant| {
        let (client, token) = (run_info.name(grant.client), grant.token.map(|token| token.0));
        json!({ "client": client, "token": token, "at": grant.at.to_string() })
    });
    let has_several = run_info.resources().nth(1).is_some();
    let writes = history.writes.iter().map(|write| {
        let mut entry = Map::new();
        entry.insert("client".to_owned(), run_info.name(write.client).into());
        if has_several {
            entry.insert("resource".to_owned(), run_info.name(write.resource).into());
        }
        entry.insert("outcome".to_owned(), write.outcome.word().into());
        if let Some(reason) = write.reason {
            entry.insert("reason".to_owned(), reason.word().into());
        }
        entry.insert("at".to_owned(), write.decided.to_string().into());
        Value::Object(entry)
    });
    let data = run_info.resources().map(|resource| {
        let values = history.data_at(resource, Instant::MAX);
        (run_info.name(resource).to_owned(), json!(values))
    });
    add("verdict", report.verdict.word().into());
    if let Some(group) = &history.group {
        let leaders = group.leaders().map(|it| {
            let (replica, at) = (run_info.name(it.replica), it.range.from.to_string());
            json!({ "replica": replica, "term": it.term, "at": at })
        });
        let reads = group.reads().map(|it| {
            let client = run_info.name(it.client);
            match it.answered {
                Some(at) => json!({ "client": client, "value": it.value, "at": at.to_string() }),
                None => json!({ "client": client, "value": null }),
            }
        });
        add("leaders", leaders.collect());
        add("reads", reads.collect());
    } else {
        add("grants", grants.collect());
    }
    if history.group.is_none() || run_info.n_resources() > 0 {
        add("writes", writes.collect());
        add("data", Value::Object(data.collect()));
    }
    // Other verdicts say already that there is none.
    if report.verdict == Verdict::Violated {
        for metric in Metric::ALL.into_iter().filter(|metric| metric.is_harm()) {
            add(metric.word(), report.metrics.get(metric).into());
        }
    }
    expect
}

/// The change that writes the outcome of a scenario into the object at `place`, which may have an
/// `expect` already.
fn edit(
    text: &str,
    position: &Position,
    place: &Place<'_>,
    object: &Value,
    scenario: &Scenario,
) -> Result<(Range<usize>, String), Errors> {
    let plan = compile(scenario)?.plan;
    let report = Report::new(&plan.run_info, &plan.config(), &simulate(&plan));
    let mut expect = expectation(&plan.run_info, &report);
    let old = object.get("expect");
    let is_written = |key: &str| {
        let is_harm = || Metric::from_format_word(key).is_some_and(Metric::is_harm);
        ["verdict", "grants", "writes", "leaders", "reads", "data"].contains(&key) || is_harm()
    };
    for (key, value) in old.and_then(Value::as_object).into_iter().flatten() {
        if !is_written(key) {
            expect.insert(key.clone(), value.clone());
        }
    }
    let expect = Value::Object(expect);
    if old.is_some() {
        let range = position.find(&place.key("expect").to_string());
        let (indent, column) = line_of(text, range.start);
        return Ok((range, print_readable(&expect, indent, column)));
    }
    // Behind the last value of the object.
    let end = position.find(&place.to_string()).end - 1;
    let at = text[..end].trim_end().len();
    let (indent, column) = line_of(text, end);
    if text[at..end].contains('\n') {
        let head = format!(",\n{}\"expect\": ", " ".repeat(indent + 2));
        let value = print_readable(&expect, indent + 2, head.len() - 2);
        return Ok((at..at, head + &value));
    }
    let head = ", \"expect\": ";
    Ok((at..at, format!("{head}{}", print_readable(&expect, indent, column + head.len()))))
}

/// How many spaces the line around a place begins with, and how many letters stand before the place.
fn line_of(text: &str, at: usize) -> (usize, usize) {
    let before = text[..at].rsplit('\n').next().unwrap_or_default();
    (before.len() - before.trim_start().len(), before.chars().count())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_expectations_of_a_text_change() {
        let before = r#"{
  "clients":   [ { "name": "A", "steps": [ { "acquire": {} } ] } ],
  "expect": { "verdict": "violated", "stale_reads": 3, "holder_at": { "2s": "A" } },
  "variants": { "same": { "patch": [] },
    "other": {
      "patch": []
    }
  },
  "leaseline": 1
}
"#;
        let after = r#"{
  "clients":   [ { "name": "A", "steps": [ { "acquire": {} } ] } ],
  "expect": {
    "verdict": "safe",
    "grants": [{ "client": "A", "token": 1, "at": "1ms" }],
    "writes": [],
    "data": {},
    "holder_at": { "2s": "A" }
  },
  "variants": { "same": { "patch": [], "expect": {
    "verdict": "safe",
    "grants": [{ "client": "A", "token": 1, "at": "1ms" }],
    "writes": [],
    "data": {}
  } },
    "other": {
      "patch": [],
      "expect": {
        "verdict": "safe",
        "grants": [{ "client": "A", "token": 1, "at": "1ms" }],
        "writes": [],
        "data": {}
      }
    }
  },
  "leaseline": 1
}
"#;
        assert_eq!(write_outcome(before).unwrap(), after);
    }
}
