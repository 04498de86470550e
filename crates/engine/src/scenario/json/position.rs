//! Maps paths to byte ranges in JSON source text.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::{Deserializer, Value};

use crate::scenario::Errors;
use crate::scenario::error::Path;

/// The position of a value and its descendants.
#[derive(Debug, Default)]
pub(crate) struct Position {
    /// The byte range of the value.
    range: Range<usize>,
    /// The children, keyed by path segment: `name`, `["fencing off"]` or `[3]`.
    children: BTreeMap<String, Self>,
}

impl Position {
    /// Locates every value of valid JSON that starts at `offset`, and reports duplicate keys.
    /// serde_json does neither.
    pub(crate) fn scan(text: &str, offset: usize) -> (Self, Errors) {
        let mut scanner = Scanner { text, offset, duplicates: Errors::default() };
        (scanner.value(&Path::Root), scanner.duplicates)
    }

    /// Returns the byte range of the value at `path`, or of its nearest existing ancestor.
    pub(crate) fn find(&self, path: &str) -> Range<usize> {
        let (segment, rest) = split_first_segment(path);
        self.children.get(segment).map_or_else(|| self.range.clone(), |child| child.find(rest))
    }
}

/// A minimal parser for text that serde_json has already accepted, so it checks no syntax.
struct Scanner<'a> {
    text: &'a str,
    /// The index of the next byte to read.
    offset: usize,
    duplicates: Errors,
}

impl Scanner<'_> {
    /// Skips whitespace and separators, and returns the next byte.
    fn peek(&mut self) -> Option<u8> {
        let rest = self.text[self.offset..].trim_start_matches([' ', '\t', '\r', '\n', ',', ':']);
        self.offset = self.text.len() - rest.len();
        rest.bytes().next()
    }

    /// Consumes a string, a number, a Boolean or `null`.
    fn scalar(&mut self) -> Value {
        let mut values = Deserializer::from_str(&self.text[self.offset..]).into_iter();
        let value = values.next().and_then(Result::ok).expect("the text is valid JSON");
        self.offset += values.byte_offset();
        value
    }

    /// Consumes the value at `path`.
    fn value(&mut self, path: &Path<'_>) -> Position {
        let first = self.peek();
        let start = self.offset;
        let mut children = BTreeMap::new();
        if !matches!(first, Some(b'[' | b'{')) {
            self.scalar();
            return Position { range: start..self.offset, children };
        }

        let is_object = first == Some(b'{');
        self.offset += 1; // The opening bracket.
        while !matches!(self.peek(), Some(b']' | b'}')) {
            let key = is_object.then(|| self.scalar());
            let child_path = match key.as_ref().and_then(Value::as_str) {
                Some(key) => path.key(key),
                None => path.item(children.len()),
            };
            let child = self.value(&child_path);
            if children.insert(child_path.last_segment(), child).is_some() {
                self.duplicates.add(child_path, "duplicate key");
            }
        }
        self.offset += 1; // The closing bracket.
        Position { range: start..self.offset, children }
    }
}

/// Splits a path such as `clients[0].name` after its first segment.
fn split_first_segment(path: &str) -> (&str, &str) {
    let path = path.strip_prefix('.').unwrap_or(path);
    let end = if path.starts_with("[\"") {
        path.find("\"]").map(|end| end + "\"]".len())
    } else if path.starts_with('[') {
        path.find(']').map(|end| end + 1)
    } else {
        // A comma ends the part of a path that is in the file, as in `variants.x, patched: until`.
        path.find(['.', '[', ','])
    };
    path.split_at(end.unwrap_or(path.len()))
}
