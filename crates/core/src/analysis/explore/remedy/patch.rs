//! The difference between two scenarios as a JSON Patch.

use serde_json::{Map, Value, json};

use crate::scenario::{Scenario, print};

/// The number of nesting levels to compare. Deeper values are replaced whole, since the patch must
/// apply to the author's file, which may write them in a different form than `print` does.
const DEPTH: u8 = 3;

impl Scenario {
    /// Returns the JSON Patch (RFC 6902) that gives this scenario the design and the schedule of
    /// `changed`. The needs stay as they are.
    #[doc(hidden)]
    pub fn patch_to(&self, changed: &Self) -> Value {
        let changed = Self { needs: self.needs, ..changed.clone() };
        let mut operations = Vec::new();
        compare(&print(self), &print(&changed), "", DEPTH, &mut operations);
        Value::Array(operations)
    }
}

/// Appends the operations that turn `from` into `to`, which are both at the JSON Pointer `path`.
/// Looks at most `depth` levels into them.
fn compare(from: &Value, to: &Value, path: &str, depth: u8, operations: &mut Vec<Value>) {
    match (from, to) {
        _ if from == to => {}
        (Value::Object(from), Value::Object(to)) if depth > 0 => {
            compare_objects(from, to, path, depth, operations);
        }
        (Value::Array(from), Value::Array(to)) if depth > 0 && from.len() == to.len() => {
            for (index, (from, to)) in from.iter().zip(to).enumerate() {
                compare(from, to, &format!("{path}/{index}"), depth - 1, operations);
            }
        }
        // `add` replaces an existing member.
        _ => operations.push(json!({ "op": "add", "path": path, "value": to })),
    }
}

/// Like [`compare`], member by member. `depth` must be positive.
fn compare_objects(
    from: &Map<String, Value>,
    to: &Map<String, Value>,
    path: &str,
    depth: u8,
    operations: &mut Vec<Value>,
) {
    for key in from.keys().filter(|key| !to.contains_key(*key)) {
        operations.push(json!({ "op": "remove", "path": format!("{path}/{key}") }));
    }
    for (key, new) in to {
        let path = format!("{path}/{key}");
        match from.get(key) {
            Some(old) => compare(old, new, &path, depth - 1, operations),
            None => operations.push(json!({ "op": "add", "path": path, "value": new })),
        }
    }
}
