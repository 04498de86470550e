//! Positions of values in a JSON text.

use std::collections::BTreeMap;
use std::ops::Range;

/// The position of a value and of everything in it.
#[derive(Debug, Default)]
pub(in crate::scenario) struct Position {
    /// The value, in bytes of the text.
    pub(super) range: Range<usize>,
    /// The values in it by the last part of their place: `name`, `["fencing off"]` or `[3]`.
    pub(super) inner: BTreeMap<String, Self>,
}

impl Position {
    /// Returns the range of the value at a place. If there is no such value, because a key is missing,
    /// returns the range of the nearest value around it.
    pub(in crate::scenario) fn find(&self, place: &str) -> Range<usize> {
        let (part, rest) = split_first_part(place);
        self.inner.get(part).map_or_else(|| self.range.clone(), |inner| inner.find(rest))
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
