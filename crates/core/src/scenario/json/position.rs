//! Positions of values in a JSON text.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::{Deserializer, Value};

use crate::scenario::Errors;
use crate::scenario::error::Place;

/// The position of a value and of everything in it.
#[derive(Debug, Default)]
pub(in crate::scenario) struct Position {
    /// The value, in bytes of the text.
    range: Range<usize>,
    /// The values in it by the last part of their place: `name`, `["fencing off"]` or `[3]`.
    inner: BTreeMap<String, Self>,
}

impl Position {
    /// Locates every value of valid JSON that begins at `offset`, and reports duplicate keys.
    /// serde_json does neither.
    pub(super) fn scan(text: &str, offset: usize) -> (Self, Errors) {
        let mut scanner = Scanner { text, offset, duplicates: Errors::default() };
        (scanner.value(&Place::Root), scanner.duplicates)
    }

    /// Returns the range of the value at a place. If there is no such value, because a key is missing,
    /// returns the range of the nearest value around it.
    pub(in crate::scenario) fn find(&self, place: &str) -> Range<usize> {
        let (part, rest) = split_first_part(place);
        self.inner.get(part).map_or_else(|| self.range.clone(), |inner| inner.find(rest))
    }
}

struct Scanner<'a> {
    text: &'a str,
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

    fn scalar(&mut self) -> Value {
        let mut values = Deserializer::from_str(&self.text[self.offset..]).into_iter();
        let value = values.next().and_then(Result::ok).expect("the text is valid JSON");
        self.offset += values.byte_offset();
        value
    }

    fn value(&mut self, place: &Place<'_>) -> Position {
        let first = self.peek();
        let (start, mut inner) = (self.offset, BTreeMap::new());
        if let Some(b'[' | b'{') = first {
            self.offset += 1;
            while !matches!(self.peek(), Some(b']' | b'}')) {
                let key = if first == Some(b'{') { self.scalar() } else { Value::Null };
                let child = key.as_str().map_or(place.item(inner.len()), |key| place.key(key));
                if inner.insert(child.last_part(), self.value(&child)).is_some() {
                    self.duplicates.add(child, "is given twice; keys must be unique");
                }
            }
            self.offset += 1;
        } else {
            self.scalar();
        }
        Position { range: start..self.offset, inner }
    }
}

/// Splits a place such as `clients[0].name` after its first part.
fn split_first_part(place: &str) -> (&str, &str) {
    let place = place.strip_prefix('.').unwrap_or(place);
    let end = if place.starts_with("[\"") {
        place.find("\"]").map(|end| end + 2)
    } else if place.starts_with('[') {
        place.find(']').map(|end| end + 1)
    } else {
        place.find(['.', '[', ','])
    };
    place.split_at(end.unwrap_or(place.len()))
}
