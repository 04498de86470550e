//! Writes values in the scenario format.

use std::time::Duration;

use serde_json::{Value, json};

/// Formats a duration. The format has no unit below a microsecond, so this rounds down to one.
pub(crate) fn time(duration: Duration) -> String {
    let exact = format!("{}.{:06}", duration.as_secs(), duration.subsec_micros());
    format!("{}s", exact.trim_end_matches('0').trim_end_matches('.'))
}

/// Returns whether a duration rounds down to zero.
pub(crate) fn is_zero(duration: Duration) -> bool {
    duration.as_micros() == 0
}

/// A scenario file, or a client's part of one, as it is being built.
#[derive(Clone, Debug)]
pub(crate) struct Draft {
    pub value: Value,
    /// One line for each pointer that led nowhere.
    pub mistakes: Vec<String>,
}

impl Draft {
    pub(crate) fn new(value: Value) -> Self {
        Self { value, mistakes: Vec::new() }
    }

    /// Puts `value` at a JSON Pointer, and creates the objects and lists that lead to it.
    pub(crate) fn set(&mut self, pointer: &str, value: Value) {
        match self.find(pointer) {
            Ok(place) => *place = value,
            Err(problem) => self.mistakes.push(format!("{pointer}: {problem}")),
        }
    }

    fn find(&mut self, pointer: &str) -> Result<&mut Value, String> {
        let keys = pointer.strip_prefix('/').ok_or("must start with a slash")?;
        let mut place = &mut self.value;
        let mut name = "";
        for key in keys.split('/') {
            if let Some(long) = long_form(name, place, key) {
                *place = long;
            }
            place = child(place, key)?;
            name = key;
        }
        Ok(place)
    }
}

/// Returns the list or object that `short` stands for under `name`. `key` is wanted from it.
fn long_form(name: &str, short: &Value, key: &str) -> Option<Value> {
    let is_index = key == "-" || key.parse::<usize>().is_ok();
    Some(match (name, short) {
        ("write", Value::String(_)) => json!({ "value": short }),
        ("preset", Value::String(_)) => json!({ "name": short }),
        ("check", Value::String(_)) if is_index => json!([short]),
        ("check", Value::String(_)) => json!({ "how": short }),
        ("nodes", Value::Number(count)) => {
            let count = u8::try_from(count.as_u64()?).ok()?;
            (1..=count).map(|number| json!({ "name": format!("node-{number}") })).collect()
        }
        _ => return None,
    })
}

fn child<'a>(parent: &'a mut Value, key: &str) -> Result<&'a mut Value, String> {
    let index = key.parse::<usize>().ok();
    if parent.is_null() {
        *parent = if key == "-" || index.is_some() { json!([]) } else { json!({}) };
    }
    match parent {
        Value::Object(object) => {
            let key = key.replace("~1", "/").replace("~0", "~");
            Ok(object.entry(key).or_insert(Value::Null))
        }
        Value::Array(items) => {
            if key == "-" {
                return Ok(items.push_mut(Value::Null));
            }
            let length = items.len();
            let item = index.and_then(|index| items.get_mut(index));
            item.ok_or_else(|| format!("no item {key} in a list of {length}; - appends one"))
        }
        other => Err(format!("{other} has no key \"{key}\"")),
    }
}
