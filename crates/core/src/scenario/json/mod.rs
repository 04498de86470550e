//! Reads JSON texts, remembers the position of every value, and writes them as people do.
//!
//! serde_json holds the values but does not read them: it accepts a key that is given twice, and it
//! does not say where in the text a value is, which error messages need.

mod position;
mod print;
mod reader;

pub(super) use position::Position;
pub use print::print_readable;

use serde_json::Value;

use crate::scenario::Errors;
use crate::scenario::json::reader::Reader;

/// The most bytes a file may have.
pub(super) const FILE_LIMIT: usize = 256 * 1024;

/// A JSON text that has been read.
pub(super) struct Parsed {
    pub(super) value: Value,
    pub(super) position: Position,
    /// The keys that are given twice.
    pub(super) errors: Errors,
}

/// Reads a scenario file. A key given twice does not end the reading, so that everything else that
/// is wrong can be reported too.
pub(super) fn parse(text: &str) -> Result<Parsed, Errors> {
    if text.len() > FILE_LIMIT {
        let message =
            format!("a file may have at most {FILE_LIMIT} bytes, this one has {}", text.len());
        return Err(Errors::one("", message));
    }
    read(text)
}

/// Reads any JSON text, however long. A key given twice is an error like any other.
pub fn parse_any(text: &str) -> Result<Value, Errors> {
    let parsed = read(text)?;
    parsed.errors.or(parsed.value)
}

fn read(text: &str) -> Result<Parsed, Errors> {
    let mut reader = Reader::new(text);
    match reader.whole() {
        Ok(value) => Ok(Parsed { value, position: reader.position, errors: reader.errors }),
        Err(what) => {
            let mut errors = Errors::one(reader.line_and_column(), format!("is not JSON: {what}"));
            errors.0[0].range = Some(reader.stopped_at());
            Err(errors)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_syntax_error_has_its_line_and_column() {
        let error = parse_any("{\n  \"leaseline\": 1,,\n}").unwrap_err().to_string();
        assert!(error.starts_with("line 2, column 18: is not JSON: "), "{error}");
        assert!(!error.contains("at line"), "{error}");
        assert!(parse_any("").unwrap_err().to_string().starts_with("line 1, column 1:"));
        assert!(parse_any("{} {}").unwrap_err().to_string().contains("trailing"));
        assert!(parse_any("[01]").unwrap_err().to_string().contains("not a number"));
    }

    #[test]
    fn nesting_without_end_is_an_error() {
        let error = parse_any(&"[".repeat(100_000)).unwrap_err().to_string();
        assert!(error.contains("too deep"), "{error}");
    }

    #[test]
    fn every_key_given_twice_is_an_error() {
        let error = parse_any(r#"{"a":[{"b":1,"b":2}],"a":3}"#).unwrap_err().to_string();
        assert!(error.contains("a[0].b: is given twice"), "{error}");
        assert!(error.contains("\na: is given twice"), "{error}");
    }

    #[test]
    fn values_are_those_of_the_text() {
        let text = r#"{"a":[null,true,-3,18446744073709551615,0.5,"x"],"b":{}}"#;
        assert_eq!(parse_any(text), Ok(serde_json::from_str(text).unwrap()));
        assert!(parse_any("\u{feff}{}").is_ok());
    }

    #[test]
    fn every_value_has_its_position() {
        let text = "\u{feff}{ \"a\": [1, { \"b c\": \"é\" }], \"d\": {} }";
        let position = parse(text).ok().unwrap().position;
        for (place, found) in [
            ("a[0]", "1"),
            ("a[1][\"b c\"]", "\"é\""),
            ("a[1].missing", "{ \"b c\": \"é\" }"),
            ("a[7]", "[1, { \"b c\": \"é\" }]"),
            ("d", "{}"),
            ("", &text[3..]),
        ] {
            assert_eq!(&text[position.find(place)], found, "{place}");
        }
    }

    #[test]
    fn a_file_has_a_limit() {
        assert!(parse(&format!("\"{}\"", "x".repeat(FILE_LIMIT - 2))).is_ok());
        let error = parse(&" ".repeat(FILE_LIMIT + 1)).err().unwrap().to_string();
        assert!(error.contains("at most 262144 bytes"), "{error}");
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod against_serde_json {
    use proptest::prelude::*;
    use serde_json::{Value, json};

    use crate::scenario::json::parse_any;

    fn value() -> impl Strategy<Value = Value> {
        let leaf = prop_oneof![
            Just(json!(null)),
            any::<bool>().prop_map(Value::from),
            any::<i64>().prop_map(Value::from),
            any::<u64>().prop_map(Value::from),
            (-9_999_999_i64..9_999_999, 0_i32..9).prop_map(|(n, places)| {
                format!("{n}e-{places}").parse::<f64>().map_or(Value::Null, Value::from)
            }),
            any::<String>().prop_map(Value::from),
        ];
        leaf.prop_recursive(4, 32, 5, |inner| {
            prop_oneof![
                prop::collection::vec(inner.clone(), 0..5).prop_map(Value::Array),
                prop::collection::vec((any::<String>(), inner), 0..5)
                    .prop_map(|entries| Value::Object(entries.into_iter().collect())),
            ]
        })
    }

    fn text() -> impl Strategy<Value = String> {
        let pieces = vec![
            "{",
            "}",
            "[",
            "]",
            ",",
            ":",
            "\"",
            "\"a\"",
            "\"\\u00e9\"",
            "\"\\ud83d\\ude00\"",
            "\"\\ud83d\"",
            "\\",
            "\\n",
            "null",
            "true",
            "fals",
            "0",
            "-",
            "-1",
            "01",
            "1.5",
            "1.",
            ".5",
            "1e5",
            "1e999",
            "e",
            "+",
            " ",
            "\n",
            "\t",
            "é",
            "\u{1}",
        ];
        prop::collection::vec(prop::sample::select(pieces), 0..8).prop_map(|it| it.concat())
    }

    proptest! {
        #[test]
        fn reads_what_it_writes(value in value()) {
            prop_assert_eq!(parse_any(&value.to_string()), Ok(value));
        }

        #[test]
        fn reads_what_it_reads(text in text()) {
            let expected = serde_json::from_str::<Value>(&text);
            let read = parse_any(&text);
            // A key given twice is an error here only.
            let twice = read.as_ref().is_err_and(|it| it.to_string().contains("is given twice"));
            prop_assert!(twice || read.is_ok() == expected.is_ok(), "{:?}, {:?}", read, expected);
            if let (Ok(read), Ok(expected)) = (read, expected) {
                prop_assert_eq!(read, expected);
            }
        }
    }
}
