//! The `expect` block of a scenario file.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{DeserializeSeed as _, Error as _, MapAccess};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

use crate::codec::{self, FromMap, Parse, ShortOrLong, describe_value, is_default, pairs};
use crate::sim::protocol::{Outcome, Reason};
use crate::sim::setting::Keyword as _;
use crate::sim::time::{Duration, Instant};
use crate::verdict::{FindingId, Metric, Verdict};

/// The expected outcome of a run. Omitted keys are not compared, and times may differ by 1 ms.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Expectation {
    /// The verdict.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verdict: Option<Verdict>,
    /// Whether the clients make progress: no long wait, needless step-down or other hindrance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub progress: Option<bool>,
    /// All grants, in order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub grants: Option<Vec<ExpectedGrant>>,
    /// All leaders of a Raft group, in order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leaders: Option<Vec<ExpectedLeader>>,
    /// All reads of a Raft group's register, in the order they were sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reads: Option<Vec<ExpectedRead>>,
    /// All writes, in the order the resources handled them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub writes: Option<Vec<ExpectedWrite>>,
    /// The final contents of resources, by name.
    #[serde(default, skip_serializing_if = "is_default", with = "pairs")]
    #[schemars(with = "BTreeMap<String, Vec<String>>")]
    pub data: Vec<(String, Vec<String>)>,
    /// The number of times that effects happen, by resource and value.
    #[serde(default, skip_serializing_if = "is_default")]
    pub tallies: BTreeMap<String, BTreeMap<String, Bounds>>,
    /// Counts, and durations in microseconds.
    #[serde(serialize_with = "serialize_metrics", deserialize_with = "deserialize_metrics")]
    #[serde(rename = "$flatten")]
    #[schemars(schema_with = "metrics_schema")]
    pub metrics: Vec<(Metric, Bounds)>,
    /// Findings that must or must not be reported.
    #[serde(default, skip_serializing_if = "is_default")]
    pub findings: ExpectedFindings,
    /// The holder according to the lock service, by instant; `null` if the lock is free.
    #[serde(default, skip_serializing_if = "is_default", with = "pairs")]
    #[schemars(with = "BTreeMap<String, Option<String>>")]
    pub holder_at: Vec<(Instant, Option<String>)>,
    /// Requires the design to be Protected, so that no schedule within its assumptions does harm.
    /// `true` accepts every assumption.
    #[serde(default, deserialize_with = "protection", skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "protection_schema")]
    pub protected: Option<Protection>,
    /// Limits on the design's worst-case availability.
    #[serde(default, skip_serializing_if = "is_default")]
    pub availability: AvailabilityLimits,
}

/// Limits on the worst-case availability of a design. Omitted keys are not compared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AvailabilityLimits {
    /// The maximum time from the holder's crash until a successor has the lock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failover: Option<Duration>,
    /// The maximum time from the holder's clean shutdown until a successor has the lock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clean_failover: Option<Duration>,
    /// The length of a lock service outage that the holder must always survive.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outage_tolerance: Option<Duration>,
    /// The length of a pause that the holder must always survive.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pause_tolerance: Option<Duration>,
    /// Whether one crash or lost message can block everyone until an operator steps in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stuck_lock: Option<bool>,
}

impl AvailabilityLimits {
    /// Returns whether no limit is set.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns these limits, with those of `fallback` in place of the missing ones.
    #[must_use]
    pub fn or(self, fallback: Self) -> Self {
        Self {
            failover: self.failover.or(fallback.failover),
            clean_failover: self.clean_failover.or(fallback.clean_failover),
            outage_tolerance: self.outage_tolerance.or(fallback.outage_tolerance),
            pause_tolerance: self.pause_tolerance.or(fallback.pause_tolerance),
            stuck_lock: self.stuck_lock.or(fallback.stuck_lock),
        }
    }
}

/// The expected findings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExpectedFindings {
    /// Findings that must be reported.
    #[serde(default, skip_serializing_if = "is_default")]
    pub has: Vec<FindingId>,
    /// Findings that must not be reported.
    #[serde(default, skip_serializing_if = "is_default")]
    pub lacks: Vec<FindingId>,
}

/// The assumptions that a protected design may make, and the bounds of the search that cross-checks
/// the answer. The default bounds are those of `leaseline explore`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Protection {
    /// The ids of the acceptable assumptions (default: all). An empty list refuses every assumption.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub assumes: Option<Vec<String>>,
    /// The longest pause or delay.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub within: Option<Duration>,
    /// The maximum number of faults added to one schedule.
    #[serde(default, deserialize_with = "moves", skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 2))]
    pub moves: Option<u8>,
}

/// An expected grant of the lock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ExpectedGrant {
    /// The client that gets the lock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The fencing token; `null` if the grant has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("nullable" = true))]
    pub token: Option<Option<Bounds>>,
    /// The time of the grant.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<Bounds<Instant>>,
}

/// An expected write.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ExpectedWrite {
    /// The writer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The resource written to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource: Option<String>,
    /// The value written.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// The resource's decision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<Outcome>,
    /// The reason for the rejection; `null` if the write is not rejected.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("nullable" = true))]
    pub reason: Option<Option<Reason>>,
    /// The time of the decision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<Bounds<Instant>>,
}

/// An expected leader of a Raft group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ExpectedLeader {
    /// The leader.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replica: Option<String>,
    /// Its term.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub term: Option<Bounds>,
    /// The time of its election.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<Bounds<Instant>>,
}

/// An expected read of a Raft group's register.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ExpectedRead {
    /// The reader.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The value returned; `null` if there is no response.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("nullable" = true))]
    pub value: Option<Option<String>>,
    /// The time from the request to the response.
    #[serde(rename = "takes", skip_serializing_if = "Option::is_none")]
    pub latency: Option<Bounds<Duration>>,
    /// The time at which the response arrives.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<Bounds<Instant>>,
}

/// An exact value or an inclusive range.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, JsonSchema)]
#[schemars(rename = "Bounds_{T}", with = "ShortOrLong<T, Range<T>>", bound = "T: JsonSchema")]
pub struct Bounds<T = u64> {
    /// The lower bound.
    pub min: Option<T>,
    /// The upper bound.
    pub max: Option<T>,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, extend("minProperties" = 1))]
struct Range<T> {
    /// The lower bound.
    #[serde(skip_serializing_if = "Option::is_none")]
    min: Option<T>,
    /// The upper bound.
    #[serde(skip_serializing_if = "Option::is_none")]
    max: Option<T>,
}

impl<T: Copy> Bounds<T> {
    /// Returns bounds that contain only `value`.
    pub const fn exactly(value: T) -> Self {
        Self { min: Some(value), max: Some(value) }
    }

    pub(crate) fn map<U>(self, convert: fn(T) -> U) -> Bounds<U> {
        Bounds { min: self.min.map(convert), max: self.max.map(convert) }
    }
}

impl<T: Serialize + Copy + Eq> Serialize for Bounds<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { min, max } = *self;
        if min == max {
            min.serialize(serializer)
        } else {
            Range { min, max }.serialize(serializer)
        }
    }
}

impl<'de, T: Deserialize<'de> + Serialize + Copy + Ord> Deserialize<'de> for Bounds<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match ShortOrLong::<T, Range<T>>::deserialize(deserializer)? {
            ShortOrLong::Short(value) => Ok(Self::exactly(value)),
            ShortOrLong::Long(Range { min: None, max: None }) => {
                Err(D::Error::custom(r#"must have "min" or "max" or both (found neither)"#))
            }
            ShortOrLong::Long(Range { min: Some(min), max: Some(max) }) if min > max => {
                let found =
                    format!("found {} and {}", codec::to_value(&min), codec::to_value(&max));
                Err(D::Error::custom(format!("must have a min no greater than its max ({found})")))
            }
            ShortOrLong::Long(Range { min, max }) => Ok(Self { min, max }),
        }
    }
}

/// Reads `protected`, which is `true` or an object.
fn protection<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Protection>, D::Error> {
    match ShortOrLong::deserialize(deserializer)? {
        ShortOrLong::Long(protection) => Ok(Some(protection)),
        ShortOrLong::Short(Value::Bool(true)) => Ok(Some(Protection::default())),
        ShortOrLong::Short(other) => Err(D::Error::custom(format!(
            "must be true, or an object with bounds (found {})",
            describe_value(&other)
        ))),
    }
}

fn protection_schema(generator: &mut SchemaGenerator) -> Schema {
    json_schema!({ "anyOf": [{ "const": true }, generator.subschema_for::<Protection>()] })
}

/// Reads the number of moves, which is the number of faults that the search adds to a schedule.
fn moves<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<u8>, D::Error> {
    let parse = |value: &Value| match value.as_u64() {
        Some(moves @ 1..=2) => Ok(Some(moves as u8)),
        _ => Err(format!("must be 1 or 2 (found {})", describe_value(value))),
    };
    Parse(&parse).deserialize(deserializer)
}

/// Writes each metric as a key of its own. Durations get a unit, as in `"1.5s"`.
fn serialize_metrics<S: Serializer>(
    metrics: &[(Metric, Bounds)],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_map(metrics.iter().map(|(metric, bounds)| {
        let value = if metric.is_duration() {
            codec::to_value(&bounds.map(Duration::from_micros))
        } else {
            codec::to_value(bounds)
        };
        (metric.keyword(), value)
    }))
}

/// Reads the keys of an `expect` block that no other field claims. Each must name a metric.
fn deserialize_metrics<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<(Metric, Bounds)>, D::Error> {
    static KEYS: LazyLock<Vec<&str>> = LazyLock::new(Metric::keywords);

    struct Metrics(Vec<(Metric, Bounds)>);

    impl<'de> FromMap<'de> for Metrics {
        fn from_map<A: MapAccess<'de>>(mut map: A) -> Result<Self, A::Error> {
            let mut metrics = Vec::new();
            while let Some(key) = map.next_key::<String>()? {
                let metric = Metric::from_keyword(&key)
                    .ok_or_else(|| A::Error::unknown_field(&key, &KEYS))?;
                let bounds = if metric.is_duration() {
                    map.next_value::<Bounds<Duration>>()?.map(Duration::micros)
                } else {
                    map.next_value()?
                };
                // Keep the metrics sorted, so that the order of the keys does not matter.
                let index = metrics.partition_point(|(other, _)| *other < metric);
                metrics.insert(index, (metric, bounds));
            }
            Ok(Self(metrics))
        }
    }

    pairs::deserialize(deserializer).map(|Metrics(metrics)| metrics)
}

fn metrics_schema(generator: &mut SchemaGenerator) -> Schema {
    let properties = Metric::ALL.map(|metric| {
        let schema = if metric.is_duration() {
            generator.subschema_for::<Bounds<Duration>>()
        } else {
            generator.subschema_for::<Bounds>()
        };
        (metric.keyword().to_owned(), schema.into())
    });
    json_schema!({ "properties": Map::from_iter(properties) })
}
