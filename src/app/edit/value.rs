//! Edits to any value in the scenario's JSON, by path.
//!
//! The scenario is serialized, modified and parsed again, so the parser validates the change and
//! reports errors with their paths. New keys of the format need no code here.

use crate::app::edit::client::process_names;
use crate::app::edit::rename::rename;
use crate::app::edit::schema::{Field, FieldKind};
use crate::app::edit::{EditError, not_found};
use leaseline_engine::scenario::{
    Document, FirstClient, Scenario, Timestamp, parse_duration, print,
};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::capitalized;
use serde_json::{Map, Value};
use std::fmt;

/// A path into a scenario's JSON, made of object keys and list indices.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Path(Vec<Key>);

/// A component of a [`Path`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Key {
    /// A key of an object.
    Name(String),
    /// An index into a list.
    Item(usize),
}

/// A change to the value at a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ValueEdit {
    /// Sets the value, creating missing parent objects.
    Put(Value),
    /// Removes the key or the item.
    Remove,
}

impl Path {
    /// Returns this path with an object key appended.
    pub(crate) fn key(&self, key: &str) -> Self {
        self.with(Key::Name(key.to_owned()))
    }

    /// Returns this path with a list index appended.
    pub(crate) fn item(&self, index: usize) -> Self {
        self.with(Key::Item(index))
    }

    /// Returns a label for screen readers, such as "first timeout" or "faults 1".
    pub(crate) fn label(&self) -> String {
        let last_name =
            self.0.iter().rposition(|key| matches!(key, Key::Name(_))).unwrap_or_default();
        let parts = self.0[last_name..].iter().map(|key| match key {
            Key::Name(name) => name.replace('_', " "),
            Key::Item(index) => (index + 1).to_string(),
        });
        parts.collect::<Vec<_>>().join(" ")
    }

    /// Returns the value at this path.
    pub(crate) fn get<'a>(&self, value: &'a Value) -> Option<&'a Value> {
        self.0.iter().try_fold(value, |value, key| match key {
            Key::Name(name) => value.get(name),
            Key::Item(index) => value.get(index),
        })
    }

    /// Returns the schema of the value at this path.
    pub(crate) fn field(&self) -> Field {
        self.0.iter().fold(Field::root(), child)
    }

    /// Returns the last component, or `""` if it is not the key of an object.
    pub(crate) fn last_key(&self) -> &str {
        match self.0.last() {
            Some(Key::Name(key)) => key,
            _ => "",
        }
    }

    pub(super) fn is_list_item(&self) -> bool {
        matches!(self.0.last(), Some(Key::Item(_)))
    }

    fn with(&self, key: Key) -> Self {
        let mut keys = self.0.clone();
        keys.push(key);
        Self(keys)
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (depth, key) in self.0.iter().enumerate() {
            match key {
                Key::Name(name) if depth == 0 => f.write_str(name)?,
                Key::Name(name) => write!(f, ".{name}")?,
                Key::Item(index) => write!(f, "[{index}]")?,
            }
        }
        Ok(())
    }
}

impl ValueEdit {
    /// Applies the edit. Fails if the result is not a valid scenario.
    pub(crate) fn apply(&self, path: &Path, scenario: &mut Scenario) -> Result<(), EditError> {
        if let Self::Put(Value::String(text)) = self
            && path.field().type_name() == "Instant"
            && let Some(timestamp) = Timestamp::parse(text)
        {
            return put_timestamp(path, timestamp, scenario);
        }

        let mut value = self.prepared_json(path, scenario)?;
        self.apply_unchecked(path, &mut value)?;
        let document = Document::from_value(value).map_err(|errors| match &errors.0[..] {
            // The error appears next to its field, which makes the path redundant.
            [error] if error.path == path.to_string() => {
                EditError(format!("{} {}", capitalized(&path.label()), error.message))
            }
            _ => errors.into(),
        })?;
        *scenario = document.scenario;
        Ok(())
    }

    /// Serializes the scenario with the other changes that this edit at `path` entails.
    fn prepared_json(&self, path: &Path, scenario: &Scenario) -> Result<Value, EditError> {
        // A new name for a process also changes every reference to it.
        let value = print(scenario);
        if path.field().kind() == FieldKind::Name
            && let Self::Put(Value::String(new)) = self
            && let Some(Value::String(old)) = path.get(&value)
        {
            if new != old && process_names(scenario).contains(new) {
                return Err(EditError(format!("The name “{new}” is taken. Choose another one.")));
            }
            return Ok(rename(scenario, old, new));
        }

        Ok(value)
    }

    /// Applies the edit to JSON without validating the result.
    fn apply_unchecked(&self, path: &Path, value: &mut Value) -> Result<(), EditError> {
        let (last, parents) = path.0.split_last().ok_or_else(|| not_found("value"))?;

        // Walk down the JSON and its schema together, to the parent of the edited value.
        let mut node = value;
        let mut field = Field::root();
        for key in parents {
            node = get_or_insert(node, key, field)?;
            field = child(field, key);
        }

        match (self, last) {
            (Self::Put(new), key) => *get_or_insert(node, key, field)? = new.clone(),
            (Self::Remove, Key::Name(key)) => {
                if let Some(object) = make_object(node, field) {
                    object.shift_remove(key);
                }
            }
            (Self::Remove, Key::Item(index)) => {
                list_with_index(node, *index)?.remove(*index);
            }
        }
        Ok(())
    }
}

/// Sets the instant at `path` to a timestamp, which may set or move the start of the run.
fn put_timestamp(
    path: &Path,
    timestamp: Timestamp,
    scenario: &mut Scenario,
) -> Result<(), EditError> {
    // Without a start time, the instant is serialized as an offset from the start of the run.
    let value = print(&Scenario { start_time: None, ..scenario.clone() });
    let offset = path.get(&value).and_then(Value::as_str).and_then(|it| parse_duration(it).ok());
    let current = Instant::ZERO + offset.unwrap_or_default();
    let at = scenario.place_timestamp(timestamp, current, FirstClient::MovesWithStart)?;
    ValueEdit::Put(at.to_string().into()).apply(path, scenario)
}

/// Returns the schema of the value at `key` in `parent`.
fn child(parent: Field, key: &Key) -> Field {
    match key {
        Key::Name(name) => parent.property(name),
        Key::Item(_) => parent.item(),
    }
}

/// Returns `node` as a list, if it is one and `index` is in bounds.
fn list_with_index(node: &mut Value, index: usize) -> Result<&mut Vec<Value>, EditError> {
    node.as_array_mut().filter(|list| index < list.len()).ok_or_else(|| not_found("item"))
}

/// Returns the child of `node`. A missing object key is inserted as `null`.
fn get_or_insert<'a>(
    node: &'a mut Value,
    key: &Key,
    field: Field,
) -> Result<&'a mut Value, EditError> {
    match key {
        Key::Item(index) => node.get_mut(index).ok_or_else(|| not_found("item")),
        Key::Name(key) => {
            let object = make_object(node, field).ok_or_else(|| not_found("object"))?;
            Ok(object.entry(key.as_str()).or_insert(Value::Null))
        }
    }
}

/// Returns `node` as an object. `null` first becomes an empty object, and a string that abbreviates
/// an object is expanded: the write `"x"` becomes `{ "value": "x" }`.
fn make_object(node: &mut Value, field: Field) -> Option<&mut Map<String, Value>> {
    match (node.as_str(), field.short_key()) {
        (Some(text), Some(key)) => {
            *node = Value::Object([(key.to_owned(), text.into())].into_iter().collect())
        }
        _ if node.is_null() => *node = Value::Object(Map::new()),
        _ => {}
    }
    node.as_object_mut()
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline_course::gallery::gallery_entry;
    use serde_json::json;

    fn default_scenario() -> Scenario {
        Document::parse(gallery_entry("paused-holder").expect("in the gallery").json)
            .expect("the gallery is valid")
            .scenario
    }

    fn client(index: usize) -> Path {
        Path::default().key("clients").item(index)
    }

    /// Applies the edit to the default scenario and returns its JSON.
    fn edited_json(path: &Path, edit: ValueEdit) -> Result<Value, String> {
        let mut scenario = default_scenario();
        edit.apply(path, &mut scenario).map_err(|error| error.0)?;
        Ok(print(&scenario))
    }

    #[test]
    fn put_creates_parents_and_remove_deletes_the_key() {
        let path = client(0).key("lease").key("renew_every");
        let value = edited_json(&path, ValueEdit::Put(json!("3s"))).expect("valid edit");
        assert_eq!(path.get(&value), Some(&json!("3s")));
        let path = client(1).key("lease").key("retry_every");
        let value = edited_json(&path, ValueEdit::Remove).expect("valid edit");
        assert_eq!(path.get(&value), None);
    }

    #[test]
    fn expands_a_short_form_into_an_object() {
        let write = client(1).key("steps").item(2).key("write");
        let value =
            edited_json(&write.key("token"), ValueEdit::Put(json!("none"))).expect("valid edit");
        let expected = json!({ "value": "B: write under valid lease", "token": "none" });
        assert_eq!(write.get(&value), Some(&expected));
    }

    #[test]
    fn removes_an_item() {
        let steps = client(1).key("steps");
        let kinds = |edit, index| {
            let value = edited_json(&steps.item(index), edit).expect("valid edit");
            let list = steps.get(&value).and_then(Value::as_array).expect("steps").clone();
            let key =
                |step: &Value| step.as_object().and_then(|object| object.keys().next().cloned());
            list.iter().filter_map(key).collect::<Vec<_>>()
        };
        assert_eq!(kinds(ValueEdit::Remove, 1), ["acquire", "write"]);
    }

    #[test]
    fn errors_name_the_field() {
        let error =
            edited_json(&client(0).key("starts"), ValueEdit::Put(json!(5))).expect_err("a number");
        assert!(error.starts_with("Starts needs a unit"), "{error}");
        let missing = client(7).key("starts");
        assert!(edited_json(&missing, ValueEdit::Put(json!("1s"))).is_err());
        assert_eq!(missing.to_string(), "clients[7].starts");
    }
}
