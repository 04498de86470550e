//! The difference between two scenarios as a JSON Patch.

use leaseline_engine::scenario::{Scenario, print};
use serde_json::{Map, Value, json};

/// The number of nesting levels to compare. Deeper values are replaced whole, since the patch must
/// apply to the author's file, which may write them in a different form than `print` does.
const DEPTH: u8 = 3;

/// Returns the JSON Patch (RFC 6902) that gives this scenario the design and the schedule of
/// `changed`. The needs stay as they are.
pub fn patch_between(scenario: &Scenario, changed: &Scenario) -> Value {
    let changed = Scenario { needs: scenario.needs, ..changed.clone() };
    let mut operations = Vec::new();
    compare(&print(scenario), &print(&changed), "", DEPTH, &mut operations);
    Value::Array(operations)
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
        _ => {
            // `add` sets a member even if the author's file omits it, but it would insert an
            // element into an array.
            let is_element =
                path.rsplit('/').next().is_some_and(|last| last.parse::<usize>().is_ok());
            let op = if is_element { "replace" } else { "add" };
            operations.push(json!({ "op": op, "path": path, "value": to }));
        }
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

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline_engine::scenario::Document;

    #[test]
    fn a_changed_replica_is_replaced_instead_of_inserted() {
        let with_second_replica = |replica: Value| {
            let file = json!({
                "leaseline": 1,
                "group": { "replicas": [{ "name": "A" }, replica, { "name": "C" }] },
                "clients": [{ "name": "P", "steps": [{ "read": {} }] }],
            });
            Document::from_value(file).unwrap().scenario
        };
        let before = with_second_replica(json!({ "name": "B" }));
        let after =
            with_second_replica(json!({ "name": "B", "pauses": [{ "at": "1s", "for": "1s" }] }));

        let patch: json_patch::Patch =
            serde_json::from_value(patch_between(&before, &after)).unwrap();
        let mut patched = print(&before);
        json_patch::patch(&mut patched, &patch).unwrap();
        assert_eq!(patched, print(&after));
    }
}
