//! Records the current outcome of each run as the expectations of a scenario file.

use std::ops::Range;

use serde_json::Value;

use crate::codec;
use crate::run::Run;
use crate::scenario::error::Path;
use crate::scenario::json::{Position, parse, pretty_print};
use crate::scenario::{
    Bounds, Document, Errors, Expectation, ExpectedGrant, ExpectedLeader, ExpectedRead,
    ExpectedWrite, Keyword as _, Scenario,
};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::Instant;
use crate::verdict::{Metric, Verdict};

/// The keys of `expect` that are rewritten, in addition to the harm counts.
const GENERATED_KEYS: [&str; 7] =
    ["verdict", "progress", "grants", "writes", "leaders", "reads", "data"];

/// The number of spaces for each level of nesting.
const INDENT: usize = 2;

/// The replacement of a byte range of a text.
struct TextEdit {
    range: Range<usize>,
    replacement: String,
}

/// Returns `text` with each `expect` updated to the current outcome of its scenario or variant.
/// Only the verdict, events, data and harm counts change; the rest of the file is preserved.
///
/// # Errors
///
/// Fails if the file is invalid or the result exceeds the file size limit.
pub fn write_outcome(text: &str) -> Result<String, Errors> {
    let document = Document::parse(text)?;
    let position = parse(text)?.position;

    let base_edit =
        update_expect(text, &position, &Path::Root, &document.value, &document.scenario)?;
    let mut edits = vec![base_edit];
    let variants = Path::Root.key("variants");
    for variant in &document.variants {
        let path = variants.key(&variant.name);
        let object = &document.value["variants"][&variant.name];
        edits.push(update_expect(text, &position, &path, object, &variant.scenario)?);
    }

    // Edit from the end, so that the byte ranges of the remaining edits stay valid.
    edits.sort_compact_by_key(|edit| edit.range.start);
    let mut updated = text.to_owned();
    for edit in edits.into_iter().rev() {
        updated.replace_range(edit.range, &edit.replacement);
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
    let mut expect = Expectation {
        verdict: Some(report.verdict),
        progress: (report.verdict == Verdict::Harmless).then_some(report.progress),
        ..Expectation::default()
    };

    if let Some(group) = &history.group {
        let leaders = group.leaders().map(|leader| ExpectedLeader {
            replica: Some(name(leader.replica)),
            term: Some(Bounds::exactly(leader.term.into())),
            at: Some(Bounds::exactly(leader.range.from)),
        });
        let reads = group.reads().map(|read| ExpectedRead {
            client: Some(name(read.client)),
            // The inner `None` expects a read that gets no response.
            value: Some(read.completed_at.map(|_| read.value.clone())),
            latency: None,
            at: read.completed_at.map(Bounds::exactly),
        });
        expect.leaders = Some(leaders.collect());
        expect.reads = Some(reads.collect());
    } else {
        let grants = history.grants.iter().map(|grant| ExpectedGrant {
            client: Some(name(grant.client)),
            // The inner `None` expects a grant without a token.
            token: Some(grant.token.map(|token| Bounds::exactly(token.0))),
            at: Some(Bounds::exactly(grant.at)),
        });
        expect.grants = Some(grants.collect());
    }

    // A Raft group without resources has only its register, which `reads` covers.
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

    // Record the harm counts only for a harmful run. Otherwise, they are all zero.
    if report.verdict == Verdict::Harmful {
        for metric in Metric::ALL.into_iter().filter(|metric| metric.is_harm()) {
            expect.metrics.push((metric, Bounds::exactly(report.metrics.get(metric))));
        }
    }
    expect
}

/// Returns the text edit that adds or updates `expect` in `object`, which is at `path` in `text`.
/// `position` locates the values in `text`.
fn update_expect(
    text: &str,
    position: &Position,
    path: &Path<'_>,
    object: &Value,
    scenario: &Scenario,
) -> Result<TextEdit, Errors> {
    let mut expect = codec::to_value(&expectation(&scenario.run()?));
    let Some(old) = object.get("expect") else {
        return Ok(insert_expect(text, position.find(&path.to_string()), &expect));
    };

    // Keep the expectations that were written by hand.
    for (key, value) in old.as_object().into_iter().flatten() {
        if !is_generated(key) {
            expect[key] = value.clone();
        }
    }

    let range = position.find(&path.key("expect").to_string());
    let line = line_before(text, range.start);
    let replacement = pretty_print(&expect, indentation(line), line.chars().count());
    Ok(TextEdit { range, replacement })
}

fn is_generated(key: &str) -> bool {
    GENERATED_KEYS.contains(&key) || Metric::from_keyword(key).is_some_and(Metric::is_harm)
}

/// Returns the text edit that adds `expect` after the last value of the object at `object_range`.
fn insert_expect(text: &str, object_range: Range<usize>, expect: &Value) -> TextEdit {
    const KEY: &str = "\"expect\": ";
    let closing_brace = object_range.end - 1;
    let last_value_end = text[..closing_brace].trim_end().len();
    let line = line_before(text, closing_brace);

    // Start a new line only if the closing brace has a line of its own.
    let replacement = if text[last_value_end..closing_brace].contains('\n') {
        let indent = indentation(line) + INDENT;
        let head = format!("{}{KEY}", " ".repeat(indent));
        format!(",\n{head}{}", pretty_print(expect, indent, head.len()))
    } else {
        let head = format!(", {KEY}");
        let column = line.chars().count() + head.len();
        format!("{head}{}", pretty_print(expect, indentation(line), column))
    };
    TextEdit { range: last_value_end..last_value_end, replacement }
}

/// Returns the part of a line that precedes the byte offset `at`.
fn line_before(text: &str, at: usize) -> &str {
    text[..at].rsplit('\n').next().unwrap_or_default()
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_only_the_expectations() {
        let before = r#"{
  "clients":   [ { "name": "A", "steps": [ { "acquire": {} } ] } ],
  "expect": { "verdict": "harmful", "stale_reads": 3, "holder_at": { "2s": "A" } },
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
    "verdict": "harmless",
    "progress": true,
    "grants": [{ "client": "A", "token": 1, "at": "1ms" }],
    "writes": [],
    "holder_at": { "2s": "A" }
  },
  "variants": { "same": { "patch": [], "expect": {
    "verdict": "harmless",
    "progress": true,
    "grants": [{ "client": "A", "token": 1, "at": "1ms" }],
    "writes": []
  } },
    "other": {
      "patch": [],
      "expect": {
        "verdict": "harmless",
        "progress": true,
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
