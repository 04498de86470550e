//! Settings that a table describes.

use serde_json::Value;

use crate::scenario::Errors;
use crate::scenario::error::Place;
use crate::scenario::read::object::{duration, one_of, whole};
use crate::setting::{self, Kind};

/// What to say of a number above the most that is allowed.
pub(in crate::scenario) fn too_large(most: u64, found: u64) -> String {
    format!("must be at most {most} (found {found})")
}

/// What a setting is set to.
pub(in crate::scenario) fn setting(
    kind: Kind,
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<setting::Value> {
    match kind {
        Kind::Duration { never: true, .. } if value.as_str() == Some("never") => {
            Some(setting::Value::Never)
        }
        Kind::Duration { .. } => duration(value, place, errors).map(setting::Value::Duration),
        Kind::Number(most) => {
            let number: u64 = whole(value, place, errors)?;
            if number > most {
                errors.add(place, too_large(most, number));
            }
            (number <= most).then_some(setting::Value::Number(number))
        }
        Kind::Word(words) => {
            let words = words();
            let word = words.iter().find(|word| value.as_str() == Some(word));
            if word.is_none() {
                errors.add(place, one_of(&words, value));
            }
            word.map(|word| setting::Value::Word(word))
        }
    }
}
