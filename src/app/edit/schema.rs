//! A view of the scenario format's JSON Schema.
//!
//! Many lists and objects have a *short form*: `"write": "x"` stands for
//! `"write": { "value": "x" }`. The schema describes such a value as `"anyOf": [short, long]`.
//!
//! Indexing JSON with a missing key yields `null`, so an unknown key has an empty schema instead of
//! causing an error.

use std::sync::LazyLock;

use serde_json::Value;

/// The schema without its descriptions, from `./dev docs`. Embedding the file instead of
/// generating it at run time keeps `schemars` out of the WebAssembly binary.
static SCHEMA: LazyLock<Value> =
    LazyLock::new(|| include_str!("schema.json").parse().expect("the schema is JSON"));

/// The schema of one value in a scenario file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Field(&'static Value);

/// The meaning of a value: its `x-kind` in the schema, or else its JSON type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FieldKind {
    /// Text.
    String,
    /// A duration or an instant.
    Time,
    /// One of the field's [choices](Field::choices).
    Choice,
    /// The name that a process is given.
    Name,
    /// A reference to a message, which starts with a client's name.
    Message,
    /// A number, a list or an object.
    Other,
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

    /// Returns the schema of a key.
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

    /// Returns the meaning of the value.
    pub(crate) fn kind(self) -> FieldKind {
        match self.get("x-kind").as_str() {
            Some("time") => FieldKind::Time,
            Some("name") => FieldKind::Name,
            Some("message") => FieldKind::Message,
            _ if self.get("enum").is_array() => FieldKind::Choice,
            _ if self.long_form().get("type") == "string" => FieldKind::String,
            _ => FieldKind::Other,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::FieldKind::*;
    use super::*;

    #[test]
    fn kinds_follow_from_the_schema() {
        for (path, kind) in [
            ("began", String),
            ("service.ttl", Time),
            ("group", Other),
            ("group.replicas.0.name", Name),
            ("clients.0.lease.on_loss", Choice),
            ("clients.0.pauses.0.at", Time),
            ("clients.0.pauses.0.clock", Choice),
            ("clients.0.steps.0.release", Other),
            ("faults.0.drop.message", Message),
        ] {
            let enter =
                |field: Field, key| if key == "0" { field.item() } else { field.property(key) };
            assert_eq!(path.split('.').fold(Field::root(), enter).kind(), kind, "{path}");
        }
    }
}
