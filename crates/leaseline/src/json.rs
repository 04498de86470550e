//! Writes values in the scenario format.

use std::time::Duration;

use serde_json::{Value, json};

/// Formats a duration exactly, so that the parser decides whether it is allowed.
pub(crate) fn time(duration: Duration) -> String {
    let exact = format!("{}.{:09}", duration.as_secs(), duration.subsec_nanos());
    format!("{}s", exact.trim_end_matches('0').trim_end_matches('.'))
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
        let keys = pointer.strip_prefix('/').ok_or_else(|| "must start with a slash".to_owned());
        match keys.and_then(|keys| keys.split('/').try_fold(&mut self.value, child)) {
            Ok(place) => *place = value,
            Err(problem) => self.mistakes.push(format!("{pointer}: {problem}")),
        }
    }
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
