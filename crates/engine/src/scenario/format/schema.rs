//! Generates the JSON Schema, adjusting schemars' output to the rules of [`crate::codec`].

use schemars::Schema;
use schemars::generate::SchemaSettings;
use schemars::transform::RecursiveTransform;
use serde_json::{Map, Value, json};

use super::File;
use crate::codec::FLATTEN;

/// Returns the JSON Schema of scenario files.
///
/// The `x-kind` annotation marks the strings that hold a time, a name or a message.
pub fn schema() -> Value {
    let settings = SchemaSettings::draft2020_12().with_transform(RecursiveTransform(adjust));
    json!(settings.into_generator().into_root_schema_for::<File>())
}

/// Adjusts one subschema. The generator calls this for each of them.
fn adjust(schema: &mut Schema) {
    let Some(schema) = schema.as_object_mut() else { return };
    // These describe the Rust types, not the format.
    schema.shift_remove("format");
    schema.shift_remove("default");
    // Doc comments keep the line breaks of the source code.
    if let Some(Value::String(description)) = schema.get_mut("description") {
        *description = description.split_whitespace().collect::<Vec<_>>().join(" ");
    }

    // Rebuild the properties, replacing each flattened field with the keys of its own schema.
    let Some(Value::Object(declared)) = schema.get_mut("properties").map(Value::take) else {
        return;
    };
    let mut properties = Map::new();
    for (key, property) in declared {
        if key == FLATTEN {
            flatten(&property, schema, &mut properties);
        } else {
            properties.insert(key, property);
        }
    }
    properties.values_mut().filter_map(Value::as_object_mut).for_each(forbid_null);
    schema["properties"] = properties.into();
}

/// Merges the inline schema of a flattened struct or enum into its parent.
fn flatten(inner: &Value, parent: &mut Map<String, Value>, properties: &mut Map<String, Value>) {
    let properties_of =
        |schema: &Value| schema["properties"].as_object().cloned().unwrap_or_default();
    properties.extend(properties_of(inner));
    if let Some(Value::Array(required)) = parent.get_mut("required") {
        required.retain(|key| key != FLATTEN);
        required.extend(inner["required"].as_array().cloned().unwrap_or_default());
    }

    // Each variant of an enum becomes a key of the parent, which must have exactly one of them.
    let Some(variants) = inner["oneOf"].as_array() else { return };
    for variant in variants {
        for (key, mut property) in properties_of(variant) {
            property["description"] = variant["description"].clone();
            properties.insert(key, property);
        }
    }
    let choices = variants.iter().map(|variant| json!({ "required": variant["required"] }));
    parent.insert("oneOf".to_owned(), choices.collect());
}

/// Removes the `null` that schemars allows for every `Option`, unless the field is `nullable`.
fn forbid_null(property: &mut Map<String, Value>) {
    if property.shift_remove("nullable").is_some() {
        return;
    }

    // schemars allows `null` in one of three ways. The first is `"enum": [..., null]`.
    if let Some(Value::Array(keywords)) = property.get_mut("enum") {
        keywords.retain(|keyword| !keyword.is_null());
    }
    // The second is `"type": [T, "null"]`.
    if let Some(types) = property.get_mut("type").filter(|types| types[1] == "null") {
        *types = types[0].take();
    }
    // The third is `"anyOf": [T, { "type": "null" }]`. A single remaining choice is inlined.
    if let Some(Value::Array(choices)) = property.get_mut("anyOf") {
        choices.retain(|choice| choice["type"] != "null");
        if let [Value::Object(only)] = &mut choices[..] {
            let only = std::mem::take(only);
            property.shift_remove("anyOf");
            property.extend(only);
        }
    }
}
