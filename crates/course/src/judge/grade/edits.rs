//! Compares a student's scenario with the scenario that the task started with.
//!
//! A task offers two kinds of *control*. A *handle* lets the student set one value freely, and a
//! *switch* chooses among options that may each change several values. All other values are
//! *locked*. The scenarios are compared as JSON, one JSON Pointer at a time.

use leaseline_engine::scenario::{Control, Scenario, Task, describe_value, print, quoted};
use serde_json::Value;

use crate::judge::verify::pointers_overlap;

/// Checks that the task's controls account for every difference between `start` and `attempt`.
/// The error explains the first difference that they do not account for.
pub(super) fn check(task: &Task, start: &Scenario, attempt: &Scenario) -> Result<(), String> {
    let handles = task.controls.iter().filter(|control| !control.is_switch());
    let editable = handles.flat_map(Control::paths).chain(["/title", "/summary"]);
    let comparison = Comparison {
        offered: offered_scenarios(task, start, attempt)?,
        start: print(start),
        attempt: print(attempt),
        editable: editable.collect(),
    };
    // The empty pointer stands for the whole scenario.
    comparison.check("")
}

/// Returns the scenarios that the options of the task's switches lead to. Fails if `attempt` has
/// set a switch to something other than its options.
fn offered_scenarios(
    task: &Task,
    start: &Scenario,
    attempt: &Scenario,
) -> Result<Vec<Value>, String> {
    let mut offered = Vec::new();
    // The start, with each switch so far set as in the attempt.
    let mut switched = start.clone();
    for switch in task.controls.iter().filter(|control| control.is_switch()) {
        // An option may be valid only in combination with the options of other switches.
        for base in [start, &switched] {
            let options = (0..switch.options.len()).filter_map(|i| switch.select(i, base).ok());
            offered.extend(options.map(|scenario| print(&scenario)));
        }

        if let Some(index) = switch.selected_index(attempt) {
            // If this combination is invalid, keeping the last valid one offers fewer scenarios.
            switched = switch.select(index, &switched).unwrap_or(switched);
            continue;
        }
        // A switch may match no option if it started that way, or another control changed it.
        let may_match_no_option =
            shares_values(switch, task) || switch.selected_index(start).is_none();
        if !may_match_no_option {
            return Err(format!("{} is set to none of its options.", quoted(switch.name())));
        }
    }
    Ok(offered)
}

/// Returns whether another control can overwrite a part of what a switch sets.
fn shares_values(switch: &Control, task: &Task) -> bool {
    let others = task.controls.iter().filter(|other| *other != switch);
    let mut other_paths = others.flat_map(Control::paths);
    other_paths.any(|other| switch.paths().iter().any(|path| pointers_overlap(path, other)))
}

/// The scenario that a task starts with and a student's attempt, as JSON.
struct Comparison<'a> {
    start: Value,
    attempt: Value,
    /// The scenarios that the options of the switches lead to.
    offered: Vec<Value>,
    /// The JSON Pointers at which any value is permitted.
    editable: Vec<&'a str>,
}

impl Comparison<'_> {
    /// Fails with the first locked value at or below `pointer` that the attempt changes.
    fn check(&self, pointer: &str) -> Result<(), String> {
        let original = self.start.pointer(pointer);
        let found = self.attempt.pointer(pointer);
        if original == found
            || self.editable.contains(&pointer)
            || self.offered.iter().any(|scenario| scenario.pointer(pointer) == found)
        {
            return Ok(());
        }

        let compares_children = match found {
            Some(Value::Object(_)) => true,
            // An object whose values are all defaults is not printed, so a missing one may be fine.
            None => true,
            // An emptied list is reported as one change, not item by item.
            Some(Value::Array(items)) => !items.is_empty(),
            Some(_) => false,
        };
        let mut keys = [child_keys(found), child_keys(original)].concat();
        keys.sort_unstable();
        keys.dedup();
        if compares_children && !keys.is_empty() {
            let result = keys.iter().try_for_each(|key| self.check(&format!("{pointer}/{key}")));
            // Name what was removed, instead of the first value inside it.
            if result.is_err() && found.is_none() {
                return Err(format!("The locked value {pointer} was removed."));
            }
            return result;
        }

        let text = |value: Option<&Value>| value.map_or("the default".to_owned(), describe_value);
        let from = text(original);
        let to = text(found);
        Err(format!("The locked value {pointer} was changed from {from} to {to}."))
    }
}

/// Returns the keys of an object or the indexes of a list, escaped for a JSON Pointer.
fn child_keys(value: Option<&Value>) -> Vec<String> {
    match value {
        Some(Value::Object(map)) => {
            map.keys().map(|key| key.replace('~', "~0").replace('/', "~1")).collect()
        }
        Some(Value::Array(items)) => (0..items.len()).map(|index| index.to_string()).collect(),
        _ => Vec::new(),
    }
}

/// Describes the setting of each control, such as `Fence = on`.
pub(super) fn describe(task: &Task, attempt: &Scenario) -> Vec<String> {
    let json = print(attempt);
    let is_rate = |control: &Control| control.path.as_ref().is_some_and(|it| it.ends_with("_ppm"));
    let describe_control = |control: &Control| {
        let value = match control.selected_index(attempt) {
            Some(index) => control.options[index].label.clone(),
            None => match json.pointer(control.path.as_ref()?) {
                Some(Value::String(text)) => text.clone(),
                Some(value) => match value.as_i64().filter(|_| is_rate(control)) {
                    Some(ppm) => format!("{}%", ppm as f64 / 10_000.0),
                    None => value.to_string(),
                },
                None => "default".to_owned(),
            },
        };
        let needs_name = control.label.is_some() || task.controls.len() > 1;
        Some(if needs_name { format!("{} = {value}", control.name()) } else { value })
    };
    task.controls.iter().filter_map(describe_control).collect()
}
