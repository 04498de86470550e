//! Edits of any key of the format, by its place in the scenario's JSON.
//!
//! The scenario is printed, changed and read again, so that the format's own rules check the change
//! and errors have their places. New keys of the format need no code here.

use crate::app::edit::rename::rename;
use crate::app::edit::{Refused, gone};
use crate::app::form::{Field, FieldKind};
use leaseline::scenario::{Document, Scenario, print};
use serde_json::{Map, Value};
use std::fmt;

/// A place in a scenario's JSON: keys, and numbers for items of lists.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Path(Vec<Key>);

/// One step of a [`Path`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Key {
    /// A key of an object.
    Name(String),
    /// An item of a list.
    Item(usize),
}

/// A change at a place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ValueEdit {
    /// Sets the value. Missing objects on the way are created.
    Put(Value),
    /// Removes the key or the item.
    Remove,
    /// Inserts an item before this one, or at the end of the list.
    Insert(Value),
    /// Swaps the item with the next one.
    SwapWithNext,
}

impl Path {
    /// The place under a key.
    pub(crate) fn key(&self, key: &str) -> Self {
        self.with(Key::Name(key.to_owned()))
    }

    /// An item of the list at this place.
    pub(crate) fn item(&self, place: usize) -> Self {
        self.with(Key::Item(place))
    }

    /// What stands at this place, for the ear: "first timeout", "faults 1".
    pub(super) fn spoken(&self) -> String {
        let named = self.0.iter().rposition(|key| matches!(key, Key::Name(_))).unwrap_or_default();
        let parts = self.0[named..].iter().map(|key| match key {
            Key::Name(name) => name.replace('_', " "),
            Key::Item(place) => (place + 1).to_string(),
        });
        parts.collect::<Vec<_>>().join(" ")
    }

    /// Whether this is a place in the lesson, which is no part of the scenario.
    pub(crate) fn is_in_lesson(&self) -> bool {
        self.0.first() == Some(&Key::Name("lesson".to_owned()))
    }

    /// The value at this place.
    pub(crate) fn get<'a>(&self, value: &'a Value) -> Option<&'a Value> {
        self.0.iter().try_fold(value, |value, key| match key {
            Key::Name(name) => value.get(name),
            Key::Item(place) => value.get(place),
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

    fn with(&self, key: Key) -> Self {
        let mut keys = self.0.clone();
        keys.push(key);
        Self(keys)
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (n, key) in self.0.iter().enumerate() {
            match key {
                Key::Name(name) if n == 0 => f.write_str(name)?,
                Key::Name(name) => write!(f, ".{name}")?,
                Key::Item(place) => write!(f, "[{place}]")?,
            }
        }
        Ok(())
    }
}

impl ValueEdit {
    /// Makes the edit, if the result is a valid scenario.
    pub(crate) fn apply(&self, path: &Path, scenario: &mut Scenario) -> Result<(), Refused> {
        let mut value = print(scenario);
        if path.field().kind() == FieldKind::Name
            && let (Some(Value::String(old)), Self::Put(Value::String(new))) =
                (path.get(&value), self)
        {
            value = rename(scenario, old, new);
        }
        if path.0.first() == Some(&Key::Name("began".to_owned())) {
            // The story stays as it is, and its times of day change.
            value = print(&Scenario { began: None, ..scenario.clone() });
        }
        self.change(path, &mut value)?;
        let document = Document::from_value(value).map_err(|errors| Refused(errors.to_string()))?;
        *scenario = document.scenario;
        Ok(())
    }

    /// Makes the edit, whatever comes of it.
    pub(crate) fn change(&self, path: &Path, value: &mut Value) -> Result<(), Refused> {
        let (last, way) = path.0.split_last().ok_or_else(|| gone("place"))?;
        let mut at = value;
        let mut field = Field::root();
        for key in way {
            at = enter(at, key, field)?;
            field = child(field, key);
        }
        match (self, last) {
            (Self::Put(new), key) => *enter(at, key, field)? = new.clone(),
            (Self::Remove, Key::Name(key)) => {
                make_object(at, field).and_then(|object| object.shift_remove(key));
            }
            (_, Key::Name(_)) => return Err(gone("item")),
            (Self::Remove, Key::Item(place)) => {
                list_with(at, *place)?.remove(*place);
            }
            (Self::Insert(new), Key::Item(place)) => {
                if at.is_null() {
                    *at = Value::Array(Vec::new());
                }
                let list = at.as_array_mut().ok_or_else(|| gone("list"))?;
                list.insert((*place).min(list.len()), new.clone());
            }
            (Self::SwapWithNext, Key::Item(place)) => {
                list_with(at, *place + 1)?.swap(*place, *place + 1);
            }
        }
        Ok(())
    }
}

fn child(parent: Field, key: &Key) -> Field {
    match key {
        Key::Name(name) => parent.property(name),
        Key::Item(_) => parent.item(),
    }
}

/// The list at a place, if it has this item.
fn list_with(at: &mut Value, place: usize) -> Result<&mut Vec<Value>, Refused> {
    at.as_array_mut().filter(|list| place < list.len()).ok_or_else(|| gone("item"))
}

/// The value under a key, created if it is missing.
fn enter<'a>(at: &'a mut Value, key: &Key, field: Field) -> Result<&'a mut Value, Refused> {
    match key {
        Key::Item(place) => at.get_mut(place).ok_or_else(|| gone("item")),
        Key::Name(key) => {
            let object = make_object(at, field).ok_or_else(|| gone("object"))?;
            Ok(object.entry(key.as_str()).or_insert(Value::Null))
        }
    }
}

/// Turns a missing value, or a text that stands for an object, into an object.
fn make_object<'a>(at: &'a mut Value, field: Field) -> Option<&'a mut Map<String, Value>> {
    match (at.as_str(), field.short_key()) {
        (Some(text), Some(key)) => {
            *at = Value::Object([(key.to_owned(), text.into())].into_iter().collect())
        }
        _ if at.is_null() => *at = Value::Object(Map::new()),
        _ => {}
    }
    at.as_object_mut()
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::scenario::{DEFAULT_SCENARIO, gallery_entry};
    use serde_json::json;

    fn flagship() -> Scenario {
        Document::parse(gallery_entry(DEFAULT_SCENARIO).expect("it exists").json)
            .expect("the gallery is valid")
            .scenario
    }

    fn client(place: usize) -> Path {
        Path::default().key("clients").item(place)
    }

    /// The scenario after the edit, as JSON.
    fn after(path: &Path, edit: ValueEdit) -> Result<Value, String> {
        let mut scenario = flagship();
        edit.apply(path, &mut scenario).map_err(|refused| refused.0)?;
        Ok(print(&scenario))
    }

    #[test]
    fn a_key_is_set_with_the_objects_on_the_way_and_taken_away_again() {
        let path = client(0).key("lease").key("renew_every");
        let value = after(&path, ValueEdit::Put(json!("3s"))).expect("fits");
        assert_eq!(path.get(&value), Some(&json!("3s")));
        let path = client(1).key("lease").key("retry_every");
        let value = after(&path, ValueEdit::Remove).expect("fits");
        assert_eq!(path.get(&value), None);
    }

    #[test]
    fn a_text_that_stands_for_an_object_becomes_one() {
        let write = client(1).key("steps").item(2).key("write");
        let value = after(&write.key("token"), ValueEdit::Put(json!("none"))).expect("fits");
        let expected = json!({ "value": "B: write under valid lease", "token": "none" });
        assert_eq!(write.get(&value), Some(&expected));
    }

    #[test]
    fn items_are_put_in_moved_and_taken_out() {
        let steps = client(1).key("steps");
        let kinds = |edit, place| {
            let value = after(&steps.item(place), edit).expect("fits");
            let list = steps.get(&value).and_then(Value::as_array).expect("steps").clone();
            let key = |step: &Value| step.as_object().and_then(|it| it.keys().next().cloned());
            list.iter().filter_map(key).collect::<Vec<_>>()
        };
        assert_eq!(kinds(ValueEdit::Insert(json!({ "release": {} })), 3)[3], "release");
        assert_eq!(kinds(ValueEdit::SwapWithNext, 0), ["work", "acquire", "write"]);
        assert_eq!(kinds(ValueEdit::Remove, 1), ["acquire", "write"]);
    }

    #[test]
    fn what_does_not_fit_is_told_with_its_place() {
        let told = after(&client(0).key("starts"), ValueEdit::Put(json!(5))).expect_err("a number");
        assert!(told.starts_with("clients[0].starts: "), "{told}");
        let nowhere = client(7).key("starts");
        assert!(after(&nowhere, ValueEdit::Put(json!("1s"))).is_err());
        assert_eq!(nowhere.to_string(), "clients[7].starts");
    }
}
