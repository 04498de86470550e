//! The input fields of a lesson task.

use crate::app::describe::capitalized;
use crate::app::edit::Path;
use crate::app::edit::schema::FieldKind;
use leaseline_engine::scenario::{Scenario, parse_duration, print};
use leaseline_engine::sim::time::Duration;
use serde_json::Value;

/// A field for one value of the scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TaskField {
    /// The path of the value.
    pub path: Path,
    /// The field's label.
    pub label: String,
    /// The current value.
    pub value: FieldValue,
}

/// The value of a [`TaskField`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum FieldValue {
    /// A duration, or `None` if the value is missing or is a word such as `never`.
    Time(Option<Duration>),
    /// One of several keywords.
    Choice { selected: String, options: Vec<FieldOption> },
    /// Any other string.
    Text(String),
}

/// A keyword that a field can be set to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FieldOption {
    pub keyword: String,
    pub label: String,
}

impl TaskField {
    /// Creates the field for the value at a JSON Pointer.
    pub(crate) fn new(pointer: &str, scenario: &Scenario) -> Self {
        let mut path = Path::default();
        for key in pointer.split('/').skip(1) {
            path = match key.parse() {
                Ok(index) => path.item(index),
                Err(_) => path.key(key),
            };
        }
        let json = print(scenario);
        let text = path.get(&json).and_then(Value::as_str).unwrap_or_default().to_owned();

        let field = path.field();
        let value = match field.kind() {
            // The key `service` holds the kind of a lock service fault. Only restarts are offered.
            FieldKind::Choice if path.last_key() == "service" => {
                let keywords = scenario.service.system.faults().map(|fault| fault.keyword);
                let restarts = keywords.filter(|keyword| keyword.starts_with("restart"));
                FieldValue::Choice { selected: text, options: restarts.map(option).collect() }
            }
            FieldKind::Choice => {
                let options = field.choices().into_iter().map(option).collect();
                FieldValue::Choice { selected: text, options }
            }
            FieldKind::Time => FieldValue::Time(parse_duration(&text).ok()),
            _ => FieldValue::Text(text),
        };
        Self { label: label(path.last_key()), path, value }
    }
}

fn label(key: &str) -> String {
    match key {
        "ttl" => "TTL".to_owned(),
        "in_flight" => "Work in progress".to_owned(),
        "service" => "The lock service".to_owned(),
        _ => capitalized(&key.replace('_', " ")),
    }
}

/// Returns a keyword with its label.
fn option(keyword: &str) -> FieldOption {
    let label = match keyword {
        "finish" => "Finish it".to_owned(),
        "cancel" => "Cancel it".to_owned(),
        "restart" => "Restarts and remembers everything".to_owned(),
        "restart-without-state" => "Restarts and forgets everything".to_owned(),
        _ => capitalized(&keyword.replace('-', " ")),
    };
    FieldOption { keyword: keyword.to_owned(), label }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::document::version::built_in;

    #[test]
    fn field_has_the_type_and_value_of_its_key() {
        let field = |name: &str, path: &str| TaskField::new(path, &built_in(name).scenario);
        let ttl = field("two-holders", "/service/ttl");
        assert_eq!(ttl.value, FieldValue::Time(Some(Duration::from_seconds(10))));
        assert_eq!(ttl.label, "TTL");
        assert_eq!(ttl.path.to_string(), "service.ttl");

        let fault = field("forgotten-counter", "/faults/0/service");
        let FieldValue::Choice { selected, options } = fault.value else {
            panic!("expected a choice")
        };
        assert_eq!(selected, "restart-without-state");
        assert_eq!(options.len(), 2, "a restart with and without state");

        let work = field("stop-before-expiry", "/clients/0/lease/in_flight");
        assert!(matches!(work.value, FieldValue::Choice { .. }));
    }
}
