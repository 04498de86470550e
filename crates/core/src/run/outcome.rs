//! Records the current outcome of each run as the expectations of a scenario file.

use std::ops::Range;

use serde_json::Value;

use crate::check::{Metric, Verdict};
use crate::codec;
use crate::report::{
    Bounds, Expectation, ExpectedGrant, ExpectedLeader, ExpectedRead, ExpectedWrite,
};
use crate::run::Run;
use crate::scenario::error::Path;
use crate::scenario::json::{Position, parse, pretty_print};
use crate::scenario::{Document, Errors, Keyword as _, Scenario};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::Instant;

/// Returns `text` with each `expect` updated to the current outcome of its scenario or variant.
/// Only the verdict, events, data and harm counts change; the rest of the file is preserved.
///
/// # Errors
///
/// Fails if the file is invalid or the result exceeds the file size limit.
pub fn write_outcome(text: &str) -> Result<String, Errors> {
    let document = Document::parse(text)?;
    let position = parse(text)?.position;
    let mut edits = vec![edit(text, &position, &Path::Root, &document.value, &document.scenario)?];
    let variants = Path::Root.key("variants");
    for variant in &document.variants {
        let path = variants.key(&variant.name);
        let value = &document.value["variants"];
        edits.push(edit(text, &position, &path, &value[&variant.name], &variant.scenario)?);
    }
    edits.sort_compact_by_key(|(range, _)| range.start);
    let mut updated = text.to_owned();
    for (range, new) in edits.into_iter().rev() {
        updated.replace_range(range, &new);
    }
    // Parse again, because the edits may have pushed the file over the size limit.
    Document::parse(&updated).map(|_| updated)
}

/// Returns the outcome of a run as an expectation: the verdict, every grant and write, the final
/// data, and the harm counts.
fn expectation(Run { plan, report, .. }: &Run) -> Expectation {
    let run_info = &plan.run_info;
    let history = &report.history;
    let name = |process| run_info.name(process).to_owned();
    let mut expect = Expectation { verdict: Some(report.verdict), ..Expectation::default() };
    if let Some(group) = &history.group {
        let leaders = group.leaders().map(|leader| ExpectedLeader {
            replica: Some(name(leader.replica)),
            term: Some(Bounds::exactly(leader.term.into())),
            at: Some(Bounds::exactly(leader.range.from)),
        });
        let reads = group.reads().map(|read| ExpectedRead {
            client: Some(name(read.client)),
            value: Some(read.completed_at.map(|_| read.value.clone())),
            latency: None,
            at: read.completed_at.map(Bounds::exactly),
        });
        expect.leaders = Some(leaders.collect());
        expect.reads = Some(reads.collect());
    } else {
        let grants = history.grants.iter().map(|grant| ExpectedGrant {
            client: Some(name(grant.client)),
            token: Some(grant.token.map(|token| Bounds::exactly(token.0))),
            at: Some(Bounds::exactly(grant.at)),
        });
        expect.grants = Some(grants.collect());
    }
    if history.group.is_none() || run_info.resource_count() > 0 {
        let writes = history.writes.iter().map(|write| ExpectedWrite {
            client: Some(name(write.client)),
            resource: (run_info.resource_count() > 1).then(|| name(write.resource)),
            value: None,
            outcome: Some(write.outcome),
            reason: write.reason.map(Some),
            at: Some(Bounds::exactly(write.decided_at)),
        });
        expect.writes = Some(writes.collect());
        let data = |resource| (name(resource), history.data_at(resource, Instant::MAX));
        expect.data = run_info.resources().map(data).collect();
    }
    // Record the harm counts only for a violation. With any other verdict, they are all zero.
    if report.verdict == Verdict::Violated {
        for metric in Metric::ALL.into_iter().filter(|metric| metric.is_harm()) {
            expect.metrics.push((metric, Bounds::exactly(report.metrics.get(metric))));
        }
    }
    expect
}

/// Returns the text edit that adds or updates `expect` in the object at `path`.
fn edit(
    text: &str,
    position: &Position,
    path: &Path<'_>,
    object: &Value,
    scenario: &Scenario,
) -> Result<(Range<usize>, String), Errors> {
    let mut expect = codec::to_value(&expectation(&scenario.run()?));
    let old = object.get("expect");
    let is_generated = |key: &str| {
        let is_harm = || Metric::from_keyword(key).is_some_and(Metric::is_harm);
        ["verdict", "grants", "writes", "leaders", "reads", "data"].contains(&key) || is_harm()
    };
    for (key, value) in old.and_then(Value::as_object).into_iter().flatten() {
        if !is_generated(key) {
            expect[key] = value.clone();
        }
    }
    if old.is_some() {
        let range = position.find(&path.key("expect").to_string());
        let (indent, column) = indent_and_column(text, range.start);
        return Ok((range, pretty_print(&expect, indent, column)));
    }
    // Insert after the object's last value.
    let end = position.find(&path.to_string()).end - 1;
    let at = text[..end].trim_end().len();
    let (indent, column) = indent_and_column(text, end);
    if text[at..end].contains('\n') {
        let head = format!(",\n{}\"expect\": ", " ".repeat(indent + 2));
        let value = pretty_print(&expect, indent + 2, head.len() - 2);
        return Ok((at..at, head + &value));
    }
    let head = ", \"expect\": ";
    Ok((at..at, format!("{head}{}", pretty_print(&expect, indent, column + head.len()))))
}

/// Returns the line's indentation and the zero-based column at byte offset `at`.
fn indent_and_column(text: &str, at: usize) -> (usize, usize) {
    let before = text[..at].rsplit('\n').next().unwrap_or_default();
    (before.len() - before.trim_start().len(), before.chars().count())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_only_the_expectations() {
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
    "holder_at": { "2s": "A" }
  },
  "variants": { "same": { "patch": [], "expect": {
    "verdict": "safe",
    "grants": [{ "client": "A", "token": 1, "at": "1ms" }],
    "writes": []
  } },
    "other": {
      "patch": [],
      "expect": {
        "verdict": "safe",
        "grants": [{ "client": "A", "token": 1, "at": "1ms" }],
        "writes": []
      }
    }
  },
  "leaseline": 1
}
"#;
        assert_eq!(write_outcome(before).unwrap(), after);
    }
}
