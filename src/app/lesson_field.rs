//! The fields in which a task is solved.

use crate::app::describe::capitalized;
use crate::app::edit::Path;
use crate::app::form::FieldKind;
use leaseline::scenario::{Scenario, parse_duration, print};
use leaseline::time::Duration;

/// A field for one value of the scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TaskField {
    /// The value's place.
    pub path: Path,
    /// What it is called.
    pub label: String,
    /// What it is now.
    pub value: FieldValue,
}

/// What a field holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum FieldValue {
    /// A length of time.
    Time(Option<Duration>),
    /// One of a few words, each with what is shown for it.
    Choice(String, Vec<(String, String)>),
    /// Any other text.
    Text(String),
}

impl TaskField {
    /// The field for what a JSON Pointer names.
    pub(super) fn new(pointer: &str, scenario: &Scenario) -> Self {
        let path = pointer.split('/').skip(1).fold(Path::default(), |path, key| {
            key.parse().map_or_else(|_| path.key(key), |index| path.item(index))
        });
        let field = path.field();
        let value = print(scenario);
        let text = path.get(&value).and_then(|value| value.as_str()).unwrap_or_default().to_owned();
        let value = match field.kind() {
            FieldKind::Choice if path.last_key() == "service" => {
                let faults = scenario.service.system.faults();
                let same = |it: &&leaseline::lease::ServiceFault| it.word.starts_with("restart");
                let choices = faults.filter(same).map(|it| choice(it.word)).collect();
                FieldValue::Choice(text, choices)
            }
            FieldKind::Choice => {
                FieldValue::Choice(text, field.choices().into_iter().map(choice).collect())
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
        "in_flight" => "Work that it has begun".to_owned(),
        "service" => "The lock service".to_owned(),
        _ => capitalized(&key.replace('_', " ")),
    }
}

fn choice(word: &str) -> (String, String) {
    let shown = match word {
        "finish" => "Finish it",
        "cancel" => "Cancel it",
        "restart" => "Restarts and remembers everything",
        "restart-without-state" => "Restarts and forgets everything",
        word => return (word.to_owned(), capitalized(&word.replace('-', " "))),
    };
    (word.to_owned(), shown.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::version::built_in;

    #[test]
    fn a_field_knows_what_it_holds() {
        let field = |name: &str, path: &str| TaskField::new(path, &built_in(name).scenario);
        let ttl = field("two-holders", "/service/ttl");
        assert_eq!(ttl.value, FieldValue::Time(Some(Duration::from_seconds(10))));
        assert_eq!((ttl.label.as_str(), ttl.path.to_string().as_str()), ("TTL", "service.ttl"));
        let fault = field("forgotten-counter", "/faults/0/service");
        let FieldValue::Choice(word, choices) = fault.value else { panic!("a menu") };
        assert_eq!((word.as_str(), choices.len()), ("restart-without-state", 2));
        let work = field("stop-before-expiry", "/clients/0/lease/in_flight");
        assert!(matches!(work.value, FieldValue::Choice(..)));
    }
}
