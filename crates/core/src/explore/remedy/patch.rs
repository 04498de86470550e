//! The difference between two scenarios as a JSON Patch.

use serde_json::{Map, Value, json};

use crate::scenario::{Scenario, print};

/// How deep objects and lists are compared. Below, the whole value is replaced: an author may have
/// written it in another form than the one that is printed.
const DEPTH: u8 = 3;

/// The operations that make one scenario the other.
pub(super) fn difference(from: &Scenario, to: &Scenario) -> Value {
    let mut operations = Vec::new();
    compare(&print(from), &print(to), "", DEPTH, &mut operations);
    Value::Array(operations)
}

fn compare(from: &Value, to: &Value, path: &str, depth: u8, operations: &mut Vec<Value>) {
    match (from, to) {
        _ if from == to => {}
        (Value::Object(from), Value::Object(to)) if depth > 0 => {
            compare_objects(from, to, path, depth, operations);
        }
        (Value::Array(from), Value::Array(to)) if depth > 0 && from.len() == to.len() => {
            for (place, (from, to)) in from.iter().zip(to).enumerate() {
                compare(from, to, &format!("{path}/{place}"), depth - 1, operations);
            }
        }
        // To add what is there replaces it.
        _ => operations.push(json!({ "op": "add", "path": path, "value": to })),
    }
}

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
