//! A view of the scenario format's JSON Schema.
//!
//! Many lists and objects have a *short form*: `"write": "x"` stands for
//! `"write": { "value": "x" }`. The schema describes such a value as `"anyOf": [short, long]`.
//!
//! Indexing JSON with a missing key yields `null`, so an unknown key has an empty schema instead of
//! causing an error.

use std::sync::LazyLock;

use serde::Deserialize;
use serde_json::Value;

/// The generated schema file, which a test keeps up to date. Embedding the file instead of
/// generating it at run time keeps `schemars` out of the WebAssembly binary.
static SCHEMA: LazyLock<Value> = LazyLock::new(|| {
    include_str!("../../../docs/scenario.schema.json").parse().expect("the schema is JSON")
});

/// The schema of one value in a scenario file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Field(&'static Value);

/// The kind of input control for a value: its `x-kind` in the schema, or else its JSON type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum FieldKind {
    /// A line of text.
    String,
    /// One or more paragraphs.
    Prose,
    /// Raw JSON.
    Json,
    /// A duration or an instant.
    Time,
    /// A whole number.
    Integer,
    /// `true` or `false`.
    Boolean,
    /// One of the field's [choices](Field::choices).
    Choice,
    /// A list of any number of the [choices](Field::choices) that its item schema allows.
    Choices,
    /// The name that a process is given.
    Name,
    /// A reference to a process.
    Process,
    /// A reference to a resource.
    Resource,
    /// A reference to a message, which starts with a client's name.
    Message,
    /// References to two processes.
    Link,
    /// A preset and its settings.
    Preset,
    /// An object.
    Object,
    /// A list of objects.
    Array,
    /// Not shown in the form.
    Hidden,
}

impl Field {
    /// Returns the schema of a whole file.
    pub(crate) fn root() -> Self {
        Self(&SCHEMA)
    }

    /// Returns the name of the field's type, such as `Client`, or `""` if it has none.
    pub(crate) fn type_name(self) -> &'static str {
        self.0["$ref"].as_str().unwrap_or_default().trim_start_matches("#/$defs/")
    }

    /// Looks up a JSON Schema keyword in the field, and then in the type that its `$ref` names.
    fn get(self, keyword: &str) -> &'static Value {
        self.0.get(keyword).unwrap_or_else(|| &SCHEMA["$defs"][self.type_name()][keyword])
    }

    /// Returns the scalar that can abbreviate this list or object.
    pub(crate) fn short_form(self) -> Option<Self> {
        self.get("anyOf").get(0).map(Self)
    }

    /// Returns the unabbreviated list or object. The schema lists it after the short form.
    fn long_form(self) -> Self {
        self.get("anyOf").get(1).map_or(self, Self)
    }

    /// Returns the key that this object's short form stands for: its required key, or else a
    /// leading string, such as the value of a write.
    pub(crate) fn short_key(self) -> Option<&'static str> {
        let has_short_form = self.short_form().is_some();
        if !has_short_form {
            return None;
        }
        if let Some(required) = self.long_form().get("required")[0].as_str() {
            return Some(required);
        }
        let (first_key, first_field) = self.properties().next()?;
        (first_field.kind() == FieldKind::String).then_some(first_key)
    }

    /// Returns the keys of an object, in the order of the format.
    pub(crate) fn properties(self) -> impl Iterator<Item = (&'static str, Self)> {
        let properties = self.long_form().get("properties").as_object().into_iter().flatten();
        properties.map(|(key, schema)| (key.as_str(), Self(schema)))
    }

    /// Returns the schema of a key. An unknown key is treated as a string.
    pub(crate) fn property(self, key: &str) -> Self {
        Self(&self.long_form().get("properties")[key])
    }

    /// Returns the schema of a list's items.
    pub(crate) fn item(self) -> Self {
        Self(self.long_form().get("items"))
    }

    /// Returns the allowed strings.
    pub(crate) fn choices(self) -> Vec<&'static str> {
        self.get("enum").as_array().into_iter().flatten().filter_map(Value::as_str).collect()
    }

    /// Returns the keys of which an object must have exactly one, such as the actions of a step.
    /// The schema lists them as `"oneOf": [{ "required": ["work"] }, …]`.
    pub(crate) fn variants(self) -> Vec<&'static str> {
        let variants = self.get("oneOf").as_array().into_iter().flatten();
        variants.filter_map(|variant| variant["required"][0].as_str()).collect()
    }

    /// Returns the kind of input control for the value.
    pub(crate) fn kind(self) -> FieldKind {
        // A missing keyword, or a JSON type that has no control of its own, names no kind.
        let parse = |value: &Value| value.as_str().and_then(|_| FieldKind::deserialize(value).ok());
        match parse(self.get("x-kind")) {
            Some(kind) => kind,
            None if self.get("enum").is_array() => FieldKind::Choice,
            None if self.item().get("enum").is_array() => FieldKind::Choices,
            None => parse(self.long_form().get("type")).unwrap_or(FieldKind::String),
        }
    }

    /// Returns `true` for an object or a list of objects, which is edited in a nested form.
    pub(crate) fn is_nested(self) -> bool {
        matches!(self.kind(), FieldKind::Object | FieldKind::Array)
    }
}

#[cfg(test)]
mod tests {
    use super::FieldKind::*;
    use super::*;

    #[test]
    fn kinds_follow_from_the_schema() {
        for (path, kind) in [
            ("$schema", Hidden),
            ("expect", Hidden),
            ("began", String),
            ("seed", Integer),
            ("service.nodes", Integer),
            ("service.ttl", Time),
            ("service.clock.rate_ppm", Integer),
            ("group", Object),
            ("group.without", Choices),
            ("group.writes_to", Resource),
            ("group.replicas.0.name", Name),
            ("resources.0.check", Choices),
            ("clients.0.lease.on_loss", Choice),
            ("clients.0.pauses.0.at", Time),
            ("clients.0.pauses.0.clock", Choice),
            ("clients.0.steps.0.release", Object),
            ("clients.0.steps.0.write.depends_on_read", Boolean),
            ("clients.0.steps.0.repeat.steps", Array),
            ("faults.0.partition.between", Link),
            ("faults.0.node", Process),
            ("faults.0.drop.message", Message),
            ("lesson.steps.0.ask.0.reply", Prose),
            ("lesson.steps.0.task.expect", Json),
        ] {
            let enter =
                |field: Field, key| if key == "0" { field.item() } else { field.property(key) };
            assert_eq!(path.split('.').fold(Field::root(), enter).kind(), kind, "{path}");
        }
    }
}
