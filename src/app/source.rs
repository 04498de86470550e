//! A scenario as an edited text, with its errors and their places.

use leaseline::scenario::{Document, Error};
use std::ops::Range;

/// A text with its errors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Source {
    /// The text.
    pub text: String,
    /// Its errors; empty if it is a valid scenario.
    pub problems: Vec<Problem>,
}

/// One error in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Problem {
    /// The line of the text, from 1.
    pub line: usize,
    /// The part of the text with the error, in UTF-16 units, as browsers count.
    pub range: Range<usize>,
    /// The error message, with the place in the scenario.
    pub message: String,
}

impl Source {
    /// Checks a text.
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
        message: error.after_line(),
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
        let of = |it: &Problem| {
            (it.line, String::from_utf16(&units[it.range.clone()]).expect("whole characters"))
        };
        Source::new(text).problems.iter().map(of).collect()
    }

    #[test]
    fn every_error_has_its_text() {
        let found = offending(TEXT);
        assert!(found.is_sorted_by_key(|(line, _)| *line), "{found:?}");
        for expected in [(3, "[]"), (4, "\"disk\""), (5, "\"x\"")] {
            let expected = (expected.0, expected.1.to_owned());
            assert!(found.contains(&expected), "{expected:?} in {found:?}");
        }
    }

    #[test]
    fn a_missing_key_is_missed_in_the_object_around_it() {
        let found = offending(r#"{ "leaseline": 1, "title": "t", "clients": [{ "steps": [] }] }"#);
        assert_eq!(found, [(1, r#"{ "steps": [] }"#.to_owned())]);
    }

    #[test]
    fn what_is_not_json_is_found_by_its_line() {
        let found = offending("{\n  \"leaseline\": 1,,\n}");
        assert_eq!(found, [(2, ",".to_owned())]);
        assert_eq!(Source::new("").problems.len(), 1);
        let message = &Source::new("{,}").problems[0].message;
        assert!(
            message.starts_with("is not JSON"),
            "the page writes the line before it: {message}"
        );
        assert_eq!(Source::new("{\"ä").problems[0].line, 1);
    }

    #[test]
    fn a_scenario_has_no_problems() {
        assert!(Source::new(leaseline::scenario::gallery()[0].json).problems.is_empty());
    }
}
