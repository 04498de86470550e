//! Times and keywords, which are serialized as strings.

use schemars::{Schema, json_schema};
use serde::de::DeserializeSeed as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use crate::codec::{Parse, describe_value, one_of};
use crate::model::client::{Condition, Else, TokenChoice, WriteElse};
use crate::model::resource::{Check, ResourceKind};
use crate::model::service::System;
use crate::scenario::patch::PatchOp;
use crate::scenario::{
    CheckMethod, FenceOn, PauseCause, PictureTheme, ServedBy, Timestamp, ViewMode, duration,
};
use crate::sim::kernel::Thread;
use crate::sim::protocol::{
    GrantEnd, Outcome, ReadMode, Reason, ReleaseChecks, RenewalMode, SafetyRule, Ttl,
};
use crate::sim::setting::{Keyword, SettingType as _};
use crate::sim::time::{Duration, Instant, Offset};
use crate::verdict::{FindingId, Rating, Verdict};

/// Implements `Deserialize` with a parser, and `Serialize` with an expression that is `Display`.
macro_rules! impl_string {
    ($type:ty, $parse:expr, |$value:ident| $display:expr) => {
        impl Serialize for $type {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                let $value = self;
                serializer.collect_str(&$display)
            }
        }

        impl<'de> Deserialize<'de> for $type {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                Parse(&$parse).deserialize(deserializer)
            }
        }
    };
}

/// Implements the serde traits and `JsonSchema` for types that implement [`Keyword`].
macro_rules! impl_keywords {
    ($($type:ty),*) => {$(
        impl_string!($type, keyword, |value| value.as_keyword());
        impl_schema!($type, named: false, |_| json_schema!({ "enum": Self::keywords() }));
    )*};
}

// These occur only in records, which are serialized for the fingerprint of a trace.
impl_keywords!(GrantEnd, ReleaseChecks, RenewalMode);

impl_keywords! {
    Check, CheckMethod, Else, FenceOn, FindingId, Outcome, PatchOp, PauseCause, PictureTheme,
    Rating, ReadMode, Reason, ResourceKind, SafetyRule, ServedBy, System, Thread, TokenChoice, Verdict,
    ViewMode, WriteElse, Condition
}

impl_string!(Duration, duration, |duration| duration);
impl_string!(Instant, instant, |instant| instant);
impl_string!(Offset, offset, |offset| offset);
impl_string!(Ttl, ttl, |ttl| ttl.to_value());
impl_string!(Timestamp, start_time, |start_time| start_time);

fn keyword<T: Keyword>(value: &Value) -> Result<T, String> {
    keyword_index(&T::keywords(), value).map(|index| T::VALUES[index])
}

pub(super) fn keyword_index(keywords: &[&str], value: &Value) -> Result<usize, String> {
    keywords.iter().position(|keyword| value == keyword).ok_or_else(|| one_of(keywords, value))
}

pub(super) fn duration(value: &Value) -> Result<Duration, String> {
    with_unit(value, duration::duration)
}

pub(super) fn ttl(value: &Value) -> Result<Ttl, String> {
    if value == "never" { Ok(Ttl::Never) } else { duration(value).map(Ttl::After) }
}

fn instant(value: &Value) -> Result<Instant, String> {
    // Valid times of day were converted to elapsed times earlier, so any that remain are invalid.
    if value.as_str().is_some_and(|text| text.contains(':')) {
        return Err(format!(
            "must be an elapsed time, such as \"7.25s\", or a valid time of day, such as \
             \"03:00:07.250\", no earlier than the start of the run, which `began` sets \
             (found {})",
            describe_value(value)
        ));
    }
    duration(value).map(|elapsed| Instant::ZERO + elapsed)
}

fn offset(value: &Value) -> Result<Offset, String> {
    with_unit(value, duration::signed_duration)
}

/// Parses a string that needs a unit of time, and adds the value to any error message.
fn with_unit<T>(value: &Value, parse: fn(&str) -> Result<T, String>) -> Result<T, String> {
    let result = match value {
        Value::String(text) => parse(text),
        // Parsing a bare number always fails, but the error message suggests a unit.
        Value::Number(number) => parse(&number.to_string()),
        _ => Err("must be a duration, such as \"10s\"".into()),
    };
    result.map_err(|message| format!("{message} (found {})", describe_value(value)))
}

fn start_time(value: &Value) -> Result<Timestamp, String> {
    value.as_str().and_then(Timestamp::parse).ok_or_else(|| {
        let found = describe_value(value);
        format!("must be a valid date and time, such as \"2026-12-01T03:00:00Z\" (found {found})")
    })
}

/// The regular expression for a duration in the schema.
const DURATION: &str = r"([0-9]+(\.[0-9]+)?(d|h|min|ms|m|s|us|µs))+";
/// Text that contains a time of day. Only the parser checks the details.
const TIMESTAMP: &str = r"[\s\S]*[0-9]:[0-9]{2}[\s\S]*";

fn time_schema(pattern: &str, description: &str) -> Schema {
    let pattern = format!("^({pattern})$");
    json_schema!({
        "description": description,
        "type": "string",
        "pattern": pattern,
        "x-kind": "time",
    })
}

impl_schema!(Duration, named: true, |_| {
    time_schema(DURATION, "A duration of at most 30 days, such as `250us`, `3.4s` or `1m30s`.")
});
impl_schema!(Offset, named: true, |_| {
    time_schema(&format!("-?{DURATION}"), "A duration that may be negative, such as `-1h`.")
});
impl_schema!(Ttl, named: true, |_| {
    time_schema(&format!("never|{DURATION}"), "A duration, or `never`.")
});
impl_schema!(Instant, named: true, |_| time_schema(
    &format!("{DURATION}|{TIMESTAMP}"),
    "The time since the start of the run, a time of day, or a timestamp from a log.",
));
impl_schema!(Timestamp, named: false, |_| {
    json_schema!({ "type": "string", "pattern": format!("^{TIMESTAMP}$") })
});
