//! The contents of the text editor, with the locations of any errors.

use leaseline::scenario::{Document, Error};
use std::ops::Range;

/// A scenario's source text and its errors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Source {
    /// The text.
    pub text: String,
    /// The errors in source order. Empty if the scenario is valid.
    pub problems: Vec<Problem>,
}

/// An error in the source text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Problem {
    /// The one-based line number.
    pub line: usize,
    /// The offending range in UTF-16 code units, as the DOM expects.
    pub range: Range<usize>,
    /// The error message, including the JSON path.
    pub message: String,
}

impl Source {
    /// Parses `text` and collects its errors.
    pub(crate) fn new(text: &str) -> Self {
        let mut problems: Vec<Problem> = match Document::parse(text) {
            Ok(_) => Vec::new(),
            Err(errors) => errors.0.iter().map(|error| problem(text, error)).collect(),
        };
        problems.sort_by_key(|problem| problem.range.start);
        Self { text: text.to_owned(), problems }
    }
}

fn problem(text: &str, error: &Error) -> Problem {
    let range = error.range.clone().unwrap_or_default();
    let units = |end: usize| text[..end].encode_utf16().count();
    Problem {
        line: text[..range.start].matches('\n').count() + 1,
        range: units(range.start)..units(range.end),
        message: error.without_line_number(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = r#"{
  "leaseline": 1, "title": "Prüfung",
  "resources": [{ "name": "storage", "check": [] }],
  "clients": [{ "name": "A", "steps": [{ "read": { "from": "disk" } }] }],
  "variants": { "no pause": { "patch": [{ "op": "remove", "path": "x" }] } }
}"#;

    fn offending(text: &str) -> Vec<(usize, String)> {
        let units: Vec<u16> = text.encode_utf16().collect();
        let locate = |problem: &Problem| {
            (
                problem.line,
                String::from_utf16(&units[problem.range.clone()]).expect("whole characters"),
            )
        };
        Source::new(text).problems.iter().map(locate).collect()
    }

    #[test]
    fn every_error_has_a_source_range() {
        let found = offending(TEXT);
        assert!(found.is_sorted_by_key(|(line, _)| *line), "{found:?}");
        for expected in [(3, "[]"), (4, "\"disk\""), (5, "\"x\"")] {
            let expected = (expected.0, expected.1.to_owned());
            assert!(found.contains(&expected), "{expected:?} in {found:?}");
        }
    }

    #[test]
    fn missing_key_points_at_the_enclosing_object() {
        let found = offending(r#"{ "leaseline": 1, "title": "t", "clients": [{ "steps": [] }] }"#);
        assert_eq!(found, [(1, r#"{ "steps": [] }"#.to_owned())]);
    }

    #[test]
    fn syntax_errors_have_line_numbers() {
        let found = offending("{\n  \"leaseline\": 1,,\n}");
        assert_eq!(found, [(2, ",".to_owned())]);
        assert_eq!(Source::new("").problems.len(), 1);
        let message = &Source::new("{,}").problems[0].message;
        assert!(
            message.starts_with("invalid JSON"),
            "the page adds the line number itself: {message}"
        );
        assert_eq!(Source::new("{\"ä").problems[0].line, 1);
    }

    #[test]
    fn valid_scenario_has_no_problems() {
        assert!(Source::new(leaseline::scenario::gallery()[0].json).problems.is_empty());
    }
}
