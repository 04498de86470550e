//! Writes values in the scenario format.

use std::time::Duration;

use serde_json::{Value, json};

/// Formats a duration exactly, so that the parser decides whether it is allowed.
pub(crate) fn time(duration: Duration) -> String {
    let exact = format!("{}.{:09}", duration.as_secs(), duration.subsec_nanos());
    format!("{}s", exact.trim_end_matches('0').trim_end_matches('.'))
}

/// A value for the place that a JSON Pointer (RFC 6901) names.
#[derive(Clone, Debug)]
pub(crate) struct Setting {
    pub pointer: String,
    pub value: Value,
}

impl Setting {
    /// Puts the value into `file`, and creates the objects and lists that lead to it. The error
    /// says why there is no such place.
    pub(crate) fn apply(&self, file: &mut Value) -> Result<(), String> {
        let Self { pointer, value } = self;
        let Some(keys) = pointer.strip_prefix('/') else {
            return Err(format!("{pointer}: must start with a slash, as in /service/ttl"));
        };

        let mut place = file;
        for key in keys.split('/') {
            if place.is_null() {
                *place = if key == "-" { json!([]) } else { json!({}) };
            }
            place = match place {
                Value::Object(object) => {
                    let key = key.replace("~1", "/").replace("~0", "~");
                    object.entry(key).or_insert(Value::Null)
                }
                Value::Array(items) => item(items, key).map_err(|it| format!("{pointer}: {it}"))?,
                other => return Err(format!("{pointer}: {other} has no key \"{key}\"")),
            };
        }
        place.clone_from(value);
        Ok(())
    }
}

/// Returns the item with the index `key`, or a new one for `-`.
fn item<'a>(items: &'a mut Vec<Value>, key: &str) -> Result<&'a mut Value, String> {
    let length = items.len();
    if key == "-" {
        return Ok(items.push_mut(Value::Null));
    }
    let item = key.parse().ok().and_then(|index: usize| items.get_mut(index));
    item.ok_or_else(|| format!("needs an index below {length}, or - to append (found \"{key}\")"))
}
