//! Controls, which bind a handle or a switch to values of a scenario.
//!
//! A *handle* is something in the drawing that the student drags, such as the end of a pause. It
//! changes one time or number. A *switch* has a fixed list of options, each of which can change
//! several values.

use std::ops::RangeInclusive;

use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::Value;

use crate::scenario::duration::signed_duration;
use crate::scenario::error::Path;
use crate::scenario::lesson::changes::validate_pointer;
use crate::scenario::{Changes, Errors, Scenario, print};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Offset};

/// The maximum number of values in a [`ValueRange`]. Judging an attempt simulates each value.
const MAX_VALUES: usize = 200;

/// A handle in the drawing or, if it has options, a switch.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Control {
    /// A JSON Pointer to the value.
    pub path: Option<String>,
    /// The lowest value of a handle.
    pub min: Option<Value>,
    /// The highest value of a handle.
    pub max: Option<Value>,
    /// The interval to which a handle snaps.
    pub step: Option<Value>,
    /// The name shown to the student.
    pub label: Option<String>,
    /// The process on whose lane a switch sits (default: above the drawing).
    pub lane: Option<String>,
    /// The positions of a switch.
    #[serde(default)]
    pub options: Vec<SwitchOption>,
}

/// One position of a switch.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SwitchOption {
    /// The name shown to the student.
    pub label: String,
    /// The value at the switch's `path`.
    pub value: Option<Value>,
    /// The changes to make, instead of a single value.
    pub set: Option<Changes>,
}

/// Evenly spaced times or whole numbers for one value of a scenario.
#[derive(Clone, Debug, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ValueRange {
    /// A JSON Pointer to the value.
    pub path: String,
    /// The first value.
    pub min: Value,
    /// The upper limit, inclusive.
    pub max: Value,
    /// The distance between values.
    pub step: Value,
}

impl Control {
    /// Returns whether the control is a switch rather than a handle.
    pub fn is_switch(&self) -> bool {
        !self.options.is_empty()
    }

    /// Returns the JSON Pointers of the values that the control changes.
    pub fn paths(&self) -> Vec<&str> {
        let sets = self.options.iter().flat_map(|option| &option.set);
        let mut paths: Vec<_> = sets.flat_map(Changes::paths).chain(self.path.as_deref()).collect();
        paths.sort_compact();
        paths.dedup();
        paths
    }

    /// Returns the index of the first option that a scenario matches.
    pub fn selected_index(&self, scenario: &Scenario) -> Option<usize> {
        (0..self.options.len())
            .find(|index| self.changes(*index).is_some_and(|set| set.is_applied_to(scenario)))
    }

    /// Returns a copy of a scenario with the switch set to the option at `index`.
    ///
    /// # Errors
    ///
    /// Fails if there is no such option or the changed scenario is invalid.
    pub fn select(&self, index: usize, scenario: &Scenario) -> Result<Scenario, Errors> {
        self.changes(index)
            .ok_or_else(|| Errors::single("", "the switch has no such option"))?
            .apply(scenario)
    }

    /// Returns whether the control can get from its value in `start` to its value in `scenario`.
    pub fn can_reach(&self, start: &Scenario, scenario: &Scenario) -> bool {
        if self.is_switch() {
            return self.selected_index(scenario).is_some();
        }
        if self.exceeded_limit(start, scenario).is_some() {
            return false;
        }

        let number_in = |scenario| self.value_in(scenario).as_ref().and_then(to_integer);
        // A value that is unset or not numeric has no snap points to check.
        let Some(value) = number_in(scenario) else { return true };

        // A handle snaps to its limits and to multiples of its step, unless it has not been moved.
        let limits = self.limits();
        let step = self.step.as_ref().and_then(to_integer).unwrap_or(1).max(1);
        let is_snap_point = value % step == 0 || value == *limits.start() || value == *limits.end();
        let is_unmoved = number_in(start) == Some(value);
        limits.contains(&value) && (is_snap_point || is_unmoved)
    }

    /// Returns the label, or else the JSON Pointer.
    pub fn name(&self) -> &str {
        self.label.as_deref().or(self.path.as_deref()).unwrap_or("Switch")
    }

    /// Describes the limit that a handle's new value exceeds, as in `at most "15s"`.
    pub fn exceeded_limit(&self, start: &Scenario, scenario: &Scenario) -> Option<String> {
        let value = self.value_in(scenario)?;
        if self.value_in(start).as_ref() == Some(&value) {
            return None;
        }

        let number = if value == "never" { i64::MAX } else { to_integer(&value)? };
        let limits = self.limits();
        if number < *limits.start() {
            self.min.as_ref().map(|min| format!("at least {min}"))
        } else if number > *limits.end() {
            self.max.as_ref().map(|max| format!("at most {max}"))
        } else {
            None
        }
    }

    /// Returns the value at the control's `path`, if the scenario sets it.
    fn value_in(&self, scenario: &Scenario) -> Option<Value> {
        print(scenario).pointer(self.path.as_ref()?).cloned()
    }

    /// Returns the range of a handle, as whole numbers or microseconds.
    fn limits(&self) -> RangeInclusive<i64> {
        let min = self.min.as_ref().and_then(to_integer).unwrap_or(i64::MIN);
        let max = self.max.as_ref().and_then(to_integer).unwrap_or(i64::MAX);
        min..=max
    }

    /// Returns the changes that select the option at `index`.
    fn changes(&self, index: usize) -> Option<Changes> {
        let option = self.options.get(index)?;
        match (&option.set, &self.path, &option.value) {
            (Some(changes), ..) => Some(changes.clone()),
            (None, Some(path), Some(value)) => Some(Changes::single(path, value.clone())),
            _ => None,
        }
    }

    pub(super) fn validate(&self, path: &Path<'_>, errors: &mut Errors) {
        match &self.path {
            Some(pointer) => validate_pointer(pointer, &path.key("path"), errors),
            None if self.is_switch() => {}
            None => errors.add(path, "must have a \"path\" or \"options\""),
        }
        if self.limits().is_empty() {
            errors.add(path, "must have a min no greater than its max");
        }
        if self.step.as_ref().is_some_and(|step| to_integer(step).is_none_or(|step| step <= 0)) {
            errors.add(path.key("step"), "must be a positive duration or whole number");
        }

        let list = path.key("options");
        for (index, option) in self.options.iter().enumerate() {
            match (&option.set, &option.value, &self.path) {
                (Some(set), None, _) => set.validate(&list.item(index).key("set"), errors),
                (None, Some(_), Some(_)) => {}
                _ => errors.add(
                    list.item(index),
                    "must have either \"set\", or a \"value\" for the switch's \"path\"",
                ),
            }
        }
    }
}

impl ValueRange {
    /// Iterates over a copy of a scenario for each value, in ascending order.
    ///
    /// # Errors
    ///
    /// Fails if the range is malformed. An item is an error if its value makes the scenario
    /// invalid.
    pub fn scenarios(
        &self,
        scenario: &Scenario,
    ) -> Result<impl Iterator<Item = Result<Scenario, Errors>>, Errors> {
        let values = self.values(&Path::Root)?.into_iter();
        Ok(values.map(|value| Changes::single(&self.path, value).apply(scenario)))
    }

    /// Returns the values in ascending order. Errors are reported under `path`.
    pub(super) fn values(&self, path: &Path<'_>) -> Result<Vec<Value>, Errors> {
        // The step decides whether the range is one of times or of whole numbers.
        let is_time = self.step.is_string();
        let parse = |value: &Value| to_integer(value).filter(|_| value.is_string() == is_time);
        let (Some(min), Some(max), Some(step @ 1..)) =
            (parse(&self.min), parse(&self.max), parse(&self.step))
        else {
            let message = "must have a min, a max and a positive step that are all times or all \
                whole numbers";
            return Err(Errors::single(path, message));
        };

        // Take one value too many, to detect a range that exceeds the limit.
        let values: Vec<Value> =
            std::iter::successors(Some(min), |number| number.checked_add(step))
                .take_while(|number| *number <= max)
                .take(MAX_VALUES + 1)
                .map(|number| if is_time { time_value(number) } else { number.into() })
                .collect();
        match values.len() {
            1..=MAX_VALUES => Ok(values),
            _ => Err(Errors::single(path, format!("must span 1 to {MAX_VALUES} values"))),
        }
    }
}

/// Returns a whole number as it is, or a time in microseconds.
fn to_integer(value: &Value) -> Option<i64> {
    match value.as_str() {
        Some(text) => signed_duration(text).ok().map(Offset::micros),
        None => value.as_i64(),
    }
}

/// Formats microseconds as a time in a scenario file.
fn time_value(micros: i64) -> Value {
    let sign = if micros < 0 { "-" } else { "" };
    format!("{sign}{}", Duration::from_micros(micros.unsigned_abs())).into()
}
