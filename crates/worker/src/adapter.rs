//! A `serde(with)` adapter for the engine types that do not implement serde's traits.

use std::rc::Rc;

use leaseline::setting::Word as _;
use leaseline::time::Duration;
use leaseline::{Answer, Document, Scenario};
use serde::de::Error as _;
use serde::{Deserialize as _, Deserializer, Serialize as _, Serializer};
use serde_json::{Value, json};

pub(crate) trait Json: Sized {
    const WRITE: fn(&Self) -> Value;
    const READ: fn(Value) -> Option<Self>;
}

impl Json for Rc<Scenario> {
    const WRITE: fn(&Self) -> Value = |scenario| leaseline::scenario::print(scenario);
    const READ: fn(Value) -> Option<Self> =
        |value| Some(Document::from_value(value).ok()?.scenario.into());
}

impl Json for Answer {
    const WRITE: fn(&Self) -> Value = |answer| answer.word().into();
    const READ: fn(Value) -> Option<Self> = |value| Self::from_format_word(value.as_str()?);
}

impl Json for (Duration, Duration) {
    const WRITE: fn(&Self) -> Value = |(x, y)| json!([x.micros(), y.micros()]);
    const READ: fn(Value) -> Option<Self> =
        |value| Some([value[0].as_u64()?, value[1].as_u64()?].map(Duration::from_micros).into());
}

impl<T: Json> Json for Option<T> {
    const WRITE: fn(&Self) -> Value = |option| option.as_ref().map_or(Value::Null, T::WRITE);
    const READ: fn(Value) -> Option<Self> = |value| Some(T::READ(value));
}

pub(crate) fn serialize<T: Json, S: Serializer>(value: &T, output: S) -> Result<S::Ok, S::Error> {
    T::WRITE(value).serialize(output)
}

pub(crate) fn deserialize<'de, T: Json, D: Deserializer<'de>>(input: D) -> Result<T, D::Error> {
    T::READ(Value::deserialize(input)?).ok_or_else(|| D::Error::custom("invalid value"))
}
