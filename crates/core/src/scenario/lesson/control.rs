//! Controls, which bind a handle or a switch to values of a scenario.

use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::Value;

use crate::scenario::duration::signed_duration;
use crate::scenario::error::Path;
use crate::scenario::lesson::changes::validate_pointer;
use crate::scenario::{Changes, Errors, Scenario, print};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::Duration;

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
    pub(crate) fn can_reach(&self, start: &Scenario, scenario: &Scenario) -> bool {
        if self.is_switch() {
            return self.selected_index(scenario).is_some();
        }
        let value_in = |scenario| to_integer(print(scenario).pointer(self.path.as_ref()?)?);
        let step = self.step.as_ref().and_then(to_integer).unwrap_or(1).max(1);
        let [min, max] = self.limits();
        self.exceeded_limit(start, scenario).is_none()
            && value_in(scenario).is_none_or(|value| {
                let is_stop = value % step == 0 || value == min || value == max;
                (min..=max).contains(&value) && (is_stop || value_in(start) == Some(value))
            })
    }

    /// Returns the label, or else the JSON Pointer.
    pub(crate) fn name(&self) -> &str {
        self.label.as_deref().or(self.path.as_deref()).unwrap_or("Switch")
    }

    /// Describes the limit that a handle's new value exceeds, as in `at most "15s"`.
    pub(crate) fn exceeded_limit(&self, start: &Scenario, scenario: &Scenario) -> Option<String> {
        let value_in = |scenario| print(scenario).pointer(self.path.as_ref()?).cloned();
        let value = value_in(scenario).filter(|value| value_in(start).as_ref() != Some(value))?;
        let [min, max] = self.limits();
        match to_integer(&value).or((value == "never").then_some(i64::MAX))? {
            value if value < min => Some(format!("at least {}", self.min.as_ref()?)),
            value if value > max => Some(format!("at most {}", self.max.as_ref()?)),
            _ => None,
        }
    }

    fn limits(&self) -> [i64; 2] {
        [(&self.min, i64::MIN), (&self.max, i64::MAX)]
            .map(|(limit, default)| limit.as_ref().and_then(to_integer).unwrap_or(default))
    }

    fn changes(&self, index: usize) -> Option<Changes> {
        let SwitchOption { value, set, .. } = self.options.get(index)?;
        set.clone().or_else(|| Some(Changes::single(self.path.as_ref()?, value.clone()?)))
    }

    pub(super) fn validate(&self, path: &Path<'_>, errors: &mut Errors) {
        match &self.path {
            Some(pointer) => validate_pointer(pointer, &path.key("path"), errors),
            None if self.is_switch() => {}
            None => errors.add(path, "must have a \"path\" or \"options\""),
        }
        if !self.limits().is_sorted() {
            errors.add(path, "must have a min no greater than its max");
        }
        if self.step.as_ref().is_some_and(|step| to_integer(step) <= Some(0)) {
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
    /// Fails if the range is malformed. An item is an error if its value makes the scenario invalid.
    pub fn scenarios(
        &self,
        scenario: &Scenario,
    ) -> Result<impl Iterator<Item = Result<Scenario, Errors>>, Errors> {
        let values = self.values(&Path::Root)?.into_iter();
        Ok(values.map(|value| Changes::single(&self.path, value).apply(scenario)))
    }

    pub(super) fn values(&self, path: &Path<'_>) -> Result<Vec<Value>, Errors> {
        let fields = [&self.min, &self.max, &self.step];
        let is_time = self.step.is_string();
        let numbers =
            fields.map(|value| to_integer(value).filter(|_| value.is_string() == is_time));
        let [Some(min), Some(max), Some(step @ 1..)] = numbers else {
            let message = "must have a min, a max and a positive step that are all times or all whole numbers";
            return Err(Errors::single(path, message));
        };
        let to_value = |number: i64| match is_time {
            true => {
                let sign = if number < 0 { "-" } else { "" };
                format!("{sign}{}", Duration::from_micros(number.unsigned_abs())).into()
            }
            false => number.into(),
        };
        let numbers = std::iter::successors(Some(min), |number| number.checked_add(step));
        let numbers = numbers.take_while(|number| *number <= max).take(MAX_VALUES + 1);
        let values: Vec<Value> = numbers.map(to_value).collect();
        match values.len() {
            1..=MAX_VALUES => Ok(values),
            _ => Err(Errors::single(path, format!("must span 1 to {MAX_VALUES} values"))),
        }
    }
}

/// Returns a whole number as it is, or a time in microseconds.
fn to_integer(value: &Value) -> Option<i64> {
    let Some(text) = value.as_str() else { return value.as_i64() };
    let (is_negative, duration) = signed_duration(text).ok()?;
    let micros = i64::try_from(duration.micros()).ok()?;
    Some(if is_negative { -micros } else { micros })
}
