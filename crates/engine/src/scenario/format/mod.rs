//! The top level of a scenario file, and the serde implementations that cannot be derived.

/// Implements `JsonSchema` with an expression. The schema is inlined unless it is `named`.
macro_rules! impl_schema {
    ($type:ty, named: $named:literal, |$generator:pat_param| $schema:expr) => {
        impl schemars::JsonSchema for $type {
            fn inline_schema() -> bool {
                !$named
            }

            fn schema_name() -> std::borrow::Cow<'static, str> {
                stringify!($type).into()
            }

            fn json_schema($generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                $schema
            }
        }
    };
}

mod adapters;
mod preset;
mod scalars;
mod schema;
mod settings;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

pub(super) use adapters::{EmptyObject, Integer, RunsOrStops, Shorthand};
pub use schema::schema;
pub(super) use settings::SystemSettings;

use crate::codec::{self, Segment, describe_value, pairs};
use crate::scenario::document::MAX_VARIANTS;
use crate::scenario::error::Path;
use crate::scenario::model::ScenarioKeys;
use crate::scenario::start_time::{infer_start, resolve_times_of_day, restore_times_of_day};
use crate::scenario::{
    Error, ErrorKind, Errors, Expectation, FigureOptions, Lesson, PatchStep, Scenario, Timestamp,
};

/// The version of the file format.
const VERSION: u64 = 1;

/// A scenario file, as described in docs/reference/scenario-format.md. Leaseline also checks rules that a
/// schema cannot express, such as references between names.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(title = "Leaseline scenario, format 1")]
pub(super) struct File {
    /// The location of this schema, for editors. Leaseline ignores it.
    #[serde(rename = "$schema")]
    _schema: Option<String>,
    /// The version of the file format.
    #[serde(rename = "leaseline")]
    #[schemars(extend("const" = VERSION))]
    _version: u64,
    #[serde(rename = "$flatten", with = "ScenarioKeys")]
    pub(super) scenario: Scenario,
    /// Modified versions of the scenario, by name.
    #[schemars(with = "BTreeMap<String, VariantKeys>")]
    #[serde(default, deserialize_with = "pairs::deserialize")]
    #[schemars(extend("maxProperties" = MAX_VARIANTS))]
    pub(super) variants: Vec<(String, VariantKeys)>,
    /// The expected outcome.
    pub(super) expect: Option<Expectation>,
    /// A lesson that walks through the scenario.
    pub(super) lesson: Option<Lesson<String, String>>,
    /// The options for drawing the scenario as a figure.
    pub(super) figure: Option<FigureOptions>,
}

/// A modified version of the scenario.
#[derive(Deserialize, JsonSchema)]
#[serde(rename = "Variant", deny_unknown_fields)]
pub(super) struct VariantKeys {
    /// The title shown instead of the variant's name.
    pub(super) title: Option<String>,
    /// A JSON Patch (RFC 6902) to apply to the scenario.
    pub(super) patch: Vec<PatchStep>,
    /// The expected outcome of the variant.
    // Parsed after patching, because its times of day depend on the variant's `began`.
    #[schemars(with = "Option<Expectation>")]
    pub(super) expect: Option<Value>,
}

impl File {
    /// Deserializes a file without validating it.
    pub(super) fn from_value(value: &Value) -> Result<Self, Errors> {
        let completed = preset::with_implied_system(value);
        let value = completed.as_ref().unwrap_or(value);

        // Read `leaseline` and `began` first, because they determine how the rest is parsed.
        match value.get("leaseline") {
            None if value.is_object() => return Err(Errors::single("leaseline", "is missing")),
            Some(version) if *version != VERSION => {
                let found = describe_value(version);
                let message =
                    format!("must be {VERSION}, the version of the format (found {found})");
                return Err(Errors::single("leaseline", message));
            }
            _ => {}
        }
        let start_time = match value.get("began") {
            Some(began) => Some(decode(began, &Path::Root.key("began"), None)?),
            None => infer_start(value),
        };

        let mut file: Self = decode(value, &Path::Root, start_time)?;
        file.scenario.start_time = start_time;
        Ok(file)
    }
}

/// Deserializes the part of a file at `path`. Times of day are relative to `start_time`.
pub(super) fn decode<T: DeserializeOwned>(
    value: &Value,
    path: &Path<'_>,
    start_time: Option<Timestamp>,
) -> Result<T, Errors> {
    codec::from_value(&resolve_times_of_day(start_time, value)).map_err(|error| {
        let kind =
            if error.is_unknown_key() { ErrorKind::UnknownKey } else { ErrorKind::Malformed };
        Errors(vec![Error::new(kind, join(path, &error.path), error.message)])
    })
}

/// Formats the path that leads from `parent` through the segments of `path`.
fn join(parent: &Path<'_>, path: &[Segment]) -> String {
    match path {
        [] => parent.to_string(),
        [Segment::Key(key), rest @ ..] => join(&parent.key(key), rest),
        [Segment::Index(index), rest @ ..] => join(&parent.item(*index), rest),
    }
}

/// Serializes a scenario in the file format, using short forms and skipping unset keys.
pub fn print(scenario: &Scenario) -> Value {
    #[derive(Serialize)]
    struct Versioned<'a> {
        leaseline: u64,
        #[serde(rename = "$flatten", with = "ScenarioKeys")]
        scenario: &'a Scenario,
    }

    let mut value = codec::to_value(&Versioned { leaseline: VERSION, scenario });
    if let Some(start_time) = scenario.start_time {
        restore_times_of_day(start_time, &mut value);
    }
    value
}

impl Serialize for Scenario {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        print(self).serialize(serializer)
    }
}

/// Checks only keys and types; [`Scenario::run`] validates the rest.
impl<'de> Deserialize<'de> for Scenario {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value = Value::deserialize(deserializer)?;
        let file = File::from_value(&value).map_err(D::Error::custom)?;
        Ok(file.scenario)
    }
}
