//! Converts between JSON values and the derived types of the scenario format.
//!
//! Scenario files are written by hand, so [`from_value`] is stricter than `serde_json` and its
//! errors are meant for the author. It never accepts a list for a struct, and it accepts `null` for
//! a field only if the field is an `Option<Option<T>>`.
//!
//! serde's `flatten` and `untagged` buffer their input, which loses the path and the cause of an
//! error. Use a field renamed to [`FLATTEN`] and the type [`ShortOrLong`] instead.

mod de;
mod message;
pub(crate) mod pairs;

use std::fmt;
use std::marker::PhantomData;

use schemars::JsonSchema;
use serde::de::{DeserializeSeed, Error as _, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

pub(crate) use de::{Segment, from_value};
pub use message::closest;
pub use message::{describe_value, quoted, quoted_array, quoted_in_full};
pub(crate) use message::{one_of, quoted_list, unknown};

/// The name of a field whose keys appear directly in the enclosing object.
pub(crate) const FLATTEN: &str = "$flatten";

/// Serializes a value of the scenario format, inlining its [`FLATTEN`] fields.
pub(crate) fn to_value(value: &impl Serialize) -> Value {
    let mut value = serde_json::to_value(value).expect("the format has only string keys");
    flatten(&mut value);
    value
}

/// Replaces each [`FLATTEN`] entry with the entries of its value, keeping the order of the keys.
fn flatten(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(flatten),
        Value::Object(object) => {
            object.values_mut().for_each(flatten);
            if object.contains_key(FLATTEN) {
                for (key, value) in std::mem::take(object) {
                    match value {
                        Value::Object(inner) if key == FLATTEN => object.extend(inner),
                        value => {
                            object.insert(key, value);
                        }
                    }
                }
            }
        }
        _ => {}
    }
}

/// Returns whether a value equals its default, for `#[serde(skip_serializing_if)]`.
pub(crate) fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// A value that is either a scalar (`Short`) or a list or object (`Long`).
#[derive(Deserialize, JsonSchema)]
#[schemars(untagged, inline)]
pub(crate) enum ShortOrLong<S, L> {
    Short(S),
    Long(L),
}

impl<S: Serialize, L: Serialize> Serialize for ShortOrLong<S, L> {
    fn serialize<T: Serializer>(&self, serializer: T) -> Result<T::Ok, T::Error> {
        match self {
            Self::Short(short) => short.serialize(serializer),
            Self::Long(long) => long.serialize(serializer),
        }
    }
}

/// Deserializes a scalar with a parser that supplies its own error messages.
pub(crate) struct Parse<'a, T>(pub(crate) &'a dyn Fn(&Value) -> Result<T, String>);

impl<'de, T> DeserializeSeed<'de> for Parse<'_, T> {
    type Value = T;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<T, D::Error> {
        self.0(&Value::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}

/// A type that deserializes from an object whose keys are not struct fields.
pub(crate) trait FromMap<'de>: Sized {
    fn from_map<A: MapAccess<'de>>(map: A) -> Result<Self, A::Error>;
}

/// The visitor of a [`FromMap`] type.
pub(crate) struct MapVisitor<T>(pub(crate) PhantomData<T>);

impl<'de, T: FromMap<'de>> Visitor<'de> for MapVisitor<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<T, A::Error> {
        T::from_map(map)
    }
}
