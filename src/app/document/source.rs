//! The contents of the text editor, with the locations of any errors.

use leaseline_engine::scenario::{Document, Error, json};
use leaseline_engine::sim::sort::SortCompact as _;
use std::ops::Range;

/// A scenario's source text and its errors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SourceText {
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

impl SourceText {
    /// Parses `text` and collects its errors.
    pub(crate) fn new(text: &str) -> Self {
        let mut problems: Vec<Problem> = match Document::parse(text) {
            Ok(_) => Vec::new(),
            Err(errors) => errors.0.iter().map(|error| problem(text, error)).collect(),
        };
        problems.sort_compact_by_key(|problem| problem.range.start);
        Self { text: text.to_owned(), problems }
    }

    /// Returns `true` if the text seems to have a lesson. The text does not have to parse.
    pub(crate) fn mentions_lesson(&self) -> bool {
        self.text.contains("\"lesson\"")
    }
}

impl Problem {
    /// Locates an error by its path, or at the start of the text if the path is not found.
    pub(crate) fn locate(text: &str, error: &Error) -> Self {
        problem_at(text, json::locate(text, &error.path).unwrap_or_default(), error.to_string())
    }
}

/// Converts a parser error. One without a position points at the start of the text.
fn problem(text: &str, error: &Error) -> Problem {
    problem_at(text, error.range.clone().unwrap_or_default(), error.without_line_number())
}

/// Creates a problem for a `range` of bytes in `text`.
fn problem_at(text: &str, range: Range<usize>, message: String) -> Problem {
    let utf16_offset = |end: usize| text[..end].encode_utf16().count();
    Problem {
        line: text[..range.start].matches('\n').count() + 1,
        range: utf16_offset(range.start)..utf16_offset(range.end),
        message,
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

    /// Returns the line number and the offending text of each error.
    fn error_locations(text: &str) -> Vec<(usize, String)> {
        let units: Vec<u16> = text.encode_utf16().collect();
        let locate = |problem: &Problem| {
            (
                problem.line,
                String::from_utf16(&units[problem.range.clone()]).expect("whole characters"),
            )
        };
        SourceText::new(text).problems.iter().map(locate).collect()
    }

    #[test]
    fn every_error_has_a_source_range() {
        let errors = error_locations(TEXT);
        assert!(errors.is_sorted_by_key(|(line, _)| *line), "{errors:?}");
        for (line, excerpt) in [(3, "[]"), (4, "\"disk\""), (5, "\"x\"")] {
            let expected = (line, excerpt.to_owned());
            assert!(errors.contains(&expected), "{expected:?} in {errors:?}");
        }
    }

    #[test]
    fn missing_key_points_at_the_enclosing_object() {
        let errors =
            error_locations(r#"{ "leaseline": 1, "title": "t", "clients": [{ "steps": [] }] }"#);
        assert_eq!(errors, [(1, r#"{ "steps": [] }"#.to_owned())]);
    }

    #[test]
    fn syntax_errors_have_line_numbers() {
        let errors = error_locations("{\n  \"leaseline\": 1,,\n}");
        assert_eq!(errors, [(2, ",".to_owned())]);
        assert_eq!(SourceText::new("").problems.len(), 1);
        let message = &SourceText::new("{,}").problems[0].message;
        assert!(
            message.starts_with("invalid JSON"),
            "the page adds the line number itself: {message}"
        );
        assert_eq!(SourceText::new("{\"ä").problems[0].line, 1);
    }

    #[test]
    fn valid_scenario_has_no_problems() {
        assert!(SourceText::new(leaseline_course::gallery::gallery()[0].json).problems.is_empty());
    }
}
