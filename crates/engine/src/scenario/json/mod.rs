//! Parses JSON text, locates values in it, and prints it compactly.

mod position;
mod print;

pub(crate) use position::Position;
pub use print::pretty_print;

use serde_json::Value;

use crate::scenario::{Error, ErrorKind, Errors};

/// The maximum size of a file, in bytes.
pub const MAX_FILE_BYTES: usize = 256 * 1024;

const BYTE_ORDER_MARK: char = '\u{feff}';

/// A parsed JSON file.
pub(crate) struct Parsed {
    pub(crate) value: Value,
    pub(crate) position: Position,
    /// Duplicate-key errors. They are not fatal, so they can be reported along with later errors.
    pub(crate) errors: Errors,
}

/// Parses a file, which may start with a byte order mark.
pub(crate) fn parse(text: &str) -> Result<Parsed, Errors> {
    if text.len() > MAX_FILE_BYTES {
        let message =
            format!("the file must be at most {MAX_FILE_BYTES} bytes (found {})", text.len());
        return Err(Errors::single("", message));
    }

    let json = text.strip_prefix(BYTE_ORDER_MARK).unwrap_or(text);
    let start = text.len() - json.len();
    let value = serde_json::from_str(json).map_err(|error| syntax_error(json, start, &error))?;
    let (position, errors) = Position::scan(text, start);
    Ok(Parsed { value, position, errors })
}

/// Returns the byte range of the value at a path such as `clients[0].name`, or of that value's
/// nearest ancestor. Returns `None` if `text` is not JSON.
pub fn locate(text: &str, path: &str) -> Option<std::ops::Range<usize>> {
    Some(parse(text).ok()?.position.find(path))
}

/// Converts an error in `json`, which starts at byte `start` of the file.
fn syntax_error(json: &str, start: usize, error: &serde_json::Error) -> Errors {
    // serde_json reports a line, and the number of bytes that it has read in that line.
    let earlier_lines = json.split_inclusive('\n').take(error.line().saturating_sub(1));
    let line_start: usize = earlier_lines.map(str::len).sum();
    // The offending character is the last one that it has read.
    let char_end = json.ceil_char_boundary(line_start + error.column());
    let char_start = json.floor_char_boundary(char_end.saturating_sub(1));

    // Editors count columns in characters rather than bytes.
    let before = &json[..char_start];
    let line = before.matches('\n').count() + 1;
    let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;

    let message = error.to_string();
    // serde_json's message ends with its own position.
    let reason = match message.split(" at line ").next().unwrap_or_default() {
        _ if error.is_eof() => "unexpected end of input",
        "recursion limit exceeded" => "lists and objects are nested too deeply",
        "expected ident" | "expected value" => "expected a value",
        reason => reason,
    };
    Errors(vec![Error {
        kind: ErrorKind::Syntax,
        path: format!("line {line}, column {column}"),
        message: format!("invalid JSON: {reason}"),
        range: Some(start + char_start..start + char_end),
    }])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value(text: &str) -> Result<Value, Errors> {
        parse(text).and_then(|parsed| parsed.errors.into_result(parsed.value))
    }

    #[test]
    fn a_syntax_error_has_its_line_and_column() {
        let error = value("{\n  \"leaseline\": 1,,\n}").unwrap_err().to_string();
        assert!(error.starts_with("line 2, column 18: invalid JSON: "), "{error}");
        assert!(!error.contains("at line"), "{error}");
        assert!(value("").unwrap_err().to_string().starts_with("line 1, column 1:"));
        assert!(value("{} {}").unwrap_err().to_string().contains("trailing"));
        assert!(value("[01]").unwrap_err().to_string().contains("invalid number"));
        assert!(value("[\"é\", ü]").unwrap_err().to_string().starts_with("line 1, column 7:"));
    }

    #[test]
    fn deep_nesting_is_an_error() {
        let error = value(&"[".repeat(100_000)).unwrap_err().to_string();
        assert!(error.contains("too deep"), "{error}");
    }

    #[test]
    fn reports_every_duplicate_key() {
        let error = value(r#"{"a":[{"b":1,"b":2}],"a":3}"#).unwrap_err().to_string();
        assert!(error.contains("a[0].b: duplicate key"), "{error}");
        assert!(error.contains("\na: duplicate key"), "{error}");
    }

    #[test]
    fn values_match_serde_json() {
        let text = r#"{"a":[null,true,-3,18446744073709551615,0.5,"x"],"b":{}}"#;
        assert_eq!(value(text), Ok(serde_json::from_str(text).unwrap()));
        assert!(value("\u{feff}{}").is_ok());
    }

    #[test]
    fn every_value_has_its_position() {
        let text = "\u{feff}{ \"a\": [1, { \"b c\": \"é\" }], \"d\": {} }";
        let position = parse(text).ok().unwrap().position;
        for (path, expected) in [
            ("a[0]", "1"),
            ("a[1][\"b c\"]", "\"é\""),
            ("a[1].missing", "{ \"b c\": \"é\" }"),
            ("a[7]", "[1, { \"b c\": \"é\" }]"),
            ("d", "{}"),
            ("", &text[BYTE_ORDER_MARK.len_utf8()..]),
        ] {
            assert_eq!(&text[position.find(path)], expected, "{path}");
        }
    }

    #[test]
    fn file_size_is_limited() {
        assert!(parse(&format!("\"{}\"", "x".repeat(MAX_FILE_BYTES - 2))).is_ok());
        let error = parse(&" ".repeat(MAX_FILE_BYTES + 1)).err().unwrap().to_string();
        assert!(error.contains("at most 262144 bytes"), "{error}");
    }
}
