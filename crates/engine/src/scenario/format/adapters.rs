//! Adapters for `#[serde(with)]`. schemars reads that attribute too, so each adapter has a schema.

use std::marker::PhantomData;

use schemars::{JsonSchema, json_schema};
use serde::de::{DeserializeOwned, DeserializeSeed as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use super::scalars::keyword_index;
use crate::codec::{self, Parse, ShortOrLong, describe_value};
use crate::scenario::names::{NODE_NAMES, default_nodes};
use crate::scenario::{CheckMethod, CheckStep, Node, Write};

/// An integer with limits, which appear in the schema and in type errors.
///
/// Validation enforces the limits, because it also sees scenarios that were built in code.
#[derive(JsonSchema)]
#[schemars(inline, with = "i64", extend("minimum" = MIN, "maximum" = MAX))]
pub(crate) struct Integer<const MIN: i64, const MAX: u64>;

impl<const MIN: i64, const MAX: u64> Integer<MIN, MAX> {
    pub(crate) fn serialize<S: Serializer>(
        value: &impl Serialize,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        value.serialize(serializer)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>, T: DeserializeOwned>(
        deserializer: D,
    ) -> Result<T, D::Error> {
        let parse = |value: &Value| {
            // `T` may be an `Option`, which would also accept `null`.
            let number = codec::from_value(value).ok().filter(|_| value.is_number());
            number.ok_or_else(|| out_of_range(MIN, MAX, value))
        };
        Parse(&parse).deserialize(deserializer)
    }
}

pub(super) fn out_of_range(min: i64, max: u64, value: &Value) -> String {
    format!("must be a whole number from {min} to {max} (found {})", describe_value(value))
}

// The value of a step without parameters.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(extend("properties" = {}))]
pub(crate) struct EmptyObject {}

impl EmptyObject {
    pub(crate) fn serialize<S: Serializer>(serializer: S) -> Result<S::Ok, S::Error> {
        Serialize::serialize(&Self {}, serializer)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<(), D::Error> {
        Deserialize::deserialize(deserializer).map(|Self {}| ())
    }
}

/// Serializes a pause's `stops_clock` flag as `runs` or `stops`.
pub(crate) struct RunsOrStops;

impl RunsOrStops {
    const KEYWORDS: [&str; 2] = ["runs", "stops"];

    pub(crate) fn serialize<S: Serializer>(
        stops: &Option<bool>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        stops.map(|stops| if stops { "stops" } else { "runs" }).serialize(serializer)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<bool>, D::Error> {
        let index =
            Parse(&|value| keyword_index(&Self::KEYWORDS, value)).deserialize(deserializer)?;
        Ok(Some(Self::KEYWORDS[index] == "stops"))
    }
}

impl_schema!(RunsOrStops, named: false, |_| json_schema!({ "enum": Self::KEYWORDS }));

/// A list or object that a scalar can abbreviate.
pub(crate) trait Abbreviate: Serialize + DeserializeOwned + JsonSchema + PartialEq {
    type Short: Serialize + DeserializeOwned + JsonSchema;

    /// Returns the closest short form, which may lose information.
    fn abbreviate(&self) -> Self::Short;

    /// Returns the value that a short form stands for.
    fn expand(short: Self::Short) -> Self;
}

// Accepts the short or the long form of a value. Prints the short form if no information is lost.
#[derive(JsonSchema)]
#[schemars(with = "ShortOrLong<T::Short, T>")]
pub(crate) struct Shorthand<T: Abbreviate>(PhantomData<T>);

impl<T: Abbreviate> Shorthand<T> {
    pub(crate) fn serialize<S: Serializer>(value: &T, serializer: S) -> Result<S::Ok, S::Error> {
        if T::expand(value.abbreviate()) == *value {
            value.abbreviate().serialize(serializer)
        } else {
            value.serialize(serializer)
        }
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<T, D::Error> {
        Ok(match ShortOrLong::deserialize(deserializer)? {
            ShortOrLong::Short(short) => T::expand(short),
            ShortOrLong::Long(long) => long,
        })
    }
}

impl Abbreviate for Write {
    type Short = String;

    fn abbreviate(&self) -> String {
        self.value.clone()
    }

    fn expand(value: String) -> Self {
        Self { value, ..Self::default() }
    }
}

impl Abbreviate for CheckStep {
    type Short = CheckMethod;

    fn abbreviate(&self) -> CheckMethod {
        self.method
    }

    fn expand(method: CheckMethod) -> Self {
        Self { method, on_failure: None }
    }
}

impl Abbreviate for Vec<Node> {
    type Short = NodeCount;

    fn abbreviate(&self) -> NodeCount {
        NodeCount(self.len().min(NODE_NAMES.len()))
    }

    fn expand(count: NodeCount) -> Self {
        default_nodes(count.0)
    }
}

/// A number of nodes with default names.
#[derive(Serialize, JsonSchema)]
pub(crate) struct NodeCount(#[schemars(range(min = 1, max = NODE_NAMES.len()))] usize);

impl<'de> Deserialize<'de> for NodeCount {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        const MAX: u64 = NODE_NAMES.len() as u64;
        let parse = |value: &Value| match value.as_u64() {
            Some(count @ 1..=MAX) => Ok(Self(count as usize)),
            _ => Err(out_of_range(1, MAX, value)),
        };
        Parse(&parse).deserialize(deserializer)
    }
}
