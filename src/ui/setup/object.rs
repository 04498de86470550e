//! Forms for JSON objects.
//!
//! Each key gets the input that suits its kind in the schema. An empty input, or the first option
//! of a menu, omits the key so that its default applies.

use crate::app::form::{self, FieldKind, default_text, keys};
use crate::app::{Path, ValueEdit, describe};
use crate::ui::setup::{FormContext, collapsible, field, list, preset};
use crate::ui::widgets::Choice;
use leaseline::model::resource::Check;
use leaseline::sim::setting::Keyword as _;
use serde_json::Value;
use yew::prelude::*;

/// The placeholder for an omitted key whose default value is unknown.
const DEFAULT: &str = "default";

/// Renders the form for an object, with a collapsible section for each nested object or array.
pub(super) fn form(context: &FormContext, path: &Path) -> Html {
    let keys = keys(path.field(), context.scenario.service.system);
    let inputs = keys.map(|(key, field)| {
        let content = entry(context, path, key);
        if !field.is_nested() {
            return content;
        }
        let section_key = path.key(key).to_string();
        collapsible(context, &section_key, &heading(key), Html::default(), content)
    });
    html! { <div class="form">{ for inputs }</div> }
}

/// Renders the form for an object, without its nested objects and arrays.
pub(super) fn plain_form(context: &FormContext, path: &Path) -> Html {
    let keys = keys(path.field(), context.scenario.service.system);
    let inputs =
        keys.filter(|(_, field)| !field.is_nested()).map(|(key, _)| entry(context, path, key));
    html! { <div class="form">{ for inputs }</div> }
}

/// Returns the label for a key.
pub(super) fn heading(key: &str) -> String {
    match key {
        "ttl" => "TTL".to_owned(),
        "rate_ppm" => "Rate (ppm)".to_owned(),
        "url" => "URL".to_owned(),
        _ => describe::capitalized(&key.replace('_', " ")),
    }
}

/// Renders the input for one key of the object at `path`.
pub(super) fn entry(context: &FormContext, path: &Path, key: &str) -> Html {
    let field_path = path.key(key);
    let field = field_path.field();
    let value = path.get(&context.value).and_then(|object| match object {
        // In its short form, an object is written as just the value of one key.
        Value::String(_) if path.field().short_key() == Some(key) => Some(object),
        _ => object.get(key),
    });
    let default = default_text(path.last_key(), key, &context.scenario.service);
    let input = Input {
        context,
        path: &field_path,
        key,
        value,
        default: default.as_deref().unwrap_or(DEFAULT),
    };

    match field.kind() {
        FieldKind::Hidden => Html::default(),
        // An optional object that is absent gets a button that adds it.
        FieldKind::Object => match form::new_object(field.type_name()) {
            Some(new) if value.is_none() => {
                list::add_button(context, field.type_name(), field_path, ValueEdit::Put(new))
            }
            _ => form(context, &field_path),
        },
        FieldKind::Preset => preset::form(context, &field_path),
        FieldKind::Array => list::form(context, &field_path),
        FieldKind::Choice => input.menu(&field.choices()),
        FieldKind::Choices => input.keyword_menus(&field.item().choices()),
        FieldKind::Boolean => input.menu(&["true", "false"]),
        FieldKind::Process => {
            let names: Vec<_> = context.processes.iter().map(String::as_str).collect();
            input.menu(&names)
        }
        FieldKind::Resource => {
            let names: Vec<_> =
                context.scenario.resources.iter().map(|resource| &*resource.name).collect();
            input.menu(&names)
        }
        FieldKind::Link => input.link(),
        _ => input.text(),
    }
}

/// One key of an object, for which an input is rendered.
struct Input<'a> {
    context: &'a FormContext,
    /// The path of the key itself.
    path: &'a Path,
    key: &'a str,
    /// The key's value, or `None` if the key is omitted.
    value: Option<&'a Value>,
    /// The text that stands for the value of an omitted key.
    default: &'a str,
}

impl Input<'_> {
    /// Returns a function that sets the key to what the user has typed or chosen.
    fn text_setter(&self) -> impl Fn(String) + 'static + use<> {
        let set = self.context.setter(self.path);
        let kind = self.path.field().kind();
        move |text| set(parse_input(&text, kind))
    }

    /// Renders a menu of `keywords`, after an option that omits the key.
    fn menu(&self, keywords: &[&str]) -> Html {
        let selected = match self.path.field().kind() {
            FieldKind::Boolean => self.value.map(Value::to_string),
            _ => self.value.and_then(Value::as_str).map(str::to_owned),
        };
        let mut choices = vec![Choice::new("", self.default.to_owned())];
        choices.extend(keywords.iter().copied().map(field::plain_choice));
        field::choice(
            self.path,
            &heading(self.key),
            &selected.unwrap_or_default(),
            &choices,
            self.text_setter(),
        )
    }

    /// Renders one menu per keyword in a list, plus one for appending a keyword.
    fn keyword_menus(&self, keywords: &[&str]) -> Html {
        let system = self.context.scenario.service.system;
        // Offer only the checks that work with the lock service.
        let is_available = |keyword: &str| match Check::from_keyword(keyword) {
            Some(check) if self.key == "check" => form::can_check(system, check),
            _ => true,
        };
        let available: Vec<_> =
            keywords.iter().copied().filter(|keyword| is_available(keyword)).collect();

        let selected = parse_keywords(self.value);
        let menus =
            (0..=selected.len()).map(|index| self.keyword_menu(&available, &selected, index));
        html! { <>{ for menus }</> }
    }

    /// Renders the menu for the keyword at `index` of the list `selected`.
    fn keyword_menu(&self, available: &[&str], selected: &[String], index: usize) -> Html {
        // The first menu stands for the key itself, and the others read as "and …".
        let is_first = index == 0;
        let path = if is_first { self.path.clone() } else { self.path.item(index) };
        let label = if is_first { heading(self.key) } else { "and".to_owned() };
        let mut choices = vec![Choice::new("", if is_first { DEFAULT } else { "nothing else" })];
        choices.extend(available.iter().copied().map(field::plain_choice));

        let current = selected.get(index).map_or("", String::as_str);
        let set_list = self.context.setter(self.path);
        let list = selected.to_vec();
        let set = move |keyword| set_list(with_keyword(list.clone(), index, keyword));
        field::choice(&path, &label, current, &choices, set)
    }

    /// Renders a text input, or a text area for prose and JSON.
    fn text(&self) -> Html {
        let text = match self.value {
            Some(Value::String(text)) => text.clone(),
            Some(Value::Null) | None => String::new(),
            Some(other) => format!("{other:#}"),
        };
        let label = heading(self.key);
        let set = self.text_setter();
        match self.path.field().kind() {
            FieldKind::Prose | FieldKind::Json => {
                field::text_area(self.context, self.path, &label, &text, set)
            }
            _ => field::text_input(self.context, self.path, &label, &text, self.default, set),
        }
    }

    /// Renders the menus for a network link's endpoints, which are stored as an array of two names.
    fn link(&self) -> Html {
        let name_at = |index: usize| self.value.and_then(|pair| pair.get(index)?.as_str());
        let names = [0, 1].map(|index| name_at(index).unwrap_or_default().to_owned());
        let choices: Vec<_> =
            self.context.processes.iter().map(|name| field::plain_choice(name)).collect();

        let endpoint = |index: usize, label: &str| {
            let set_pair = self.context.setter(self.path);
            let old_names = names.clone();
            let set = move |name: String| {
                let mut new_names = old_names.to_vec();
                new_names[index] = name;
                set_pair(Some(new_names.into()));
            };
            field::choice(&self.path.item(index), label, &names[index], &choices, set)
        };
        html! { <>{ endpoint(0, "Between") }{ endpoint(1, "and") }</> }
    }
}

/// Returns the keywords in a value that is either a string or an array.
fn parse_keywords(value: Option<&Value>) -> Vec<String> {
    match value {
        Some(Value::String(keyword)) => vec![keyword.clone()],
        Some(Value::Array(items)) => {
            items.iter().filter_map(Value::as_str).map(str::to_owned).collect()
        }
        _ => Vec::new(),
    }
}

/// Replaces or appends the keyword at `index`. An empty keyword removes the entry.
///
/// Returns the new list, or `None` if it is empty, which omits the key.
fn with_keyword(mut keywords: Vec<String>, index: usize, keyword: String) -> Option<Value> {
    if index < keywords.len() {
        keywords[index] = keyword;
    } else {
        keywords.push(keyword);
    }
    keywords.retain(|keyword| !keyword.is_empty());
    (!keywords.is_empty()).then(|| keywords.into())
}

/// Converts input to JSON. Invalid input is kept as a string for the scenario parser to report.
///
/// Returns `None` for empty input, which omits the key.
pub(super) fn parse_input(text: &str, kind: FieldKind) -> Option<Value> {
    let text = text.trim();
    if text.is_empty() {
        return None;
    }
    Some(match kind {
        FieldKind::Integer => text.parse::<i64>().map_or_else(|_| text.into(), Value::from),
        FieldKind::Boolean => text.parse::<bool>().map_or_else(|_| text.into(), Value::from),
        FieldKind::Time => with_default_unit(text).into(),
        FieldKind::Json => text.parse::<Value>().unwrap_or_else(|_| text.into()),
        _ => text.into(),
    })
}

/// Appends `s` to a bare number, which means seconds everywhere on the page.
fn with_default_unit(text: &str) -> String {
    if describe::parse_seconds(text).is_some() { format!("{text}s") } else { text.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn choices_are_added_replaced_and_removed() {
        let with = |value: Value, index, keyword: &str| {
            with_keyword(parse_keywords(Some(&value)), index, keyword.to_owned())
        };
        assert_eq!(with(json!("token"), 1, "version"), Some(json!(["token", "version"])));
        assert_eq!(with(json!(["token", "version"]), 0, ""), Some(json!(["version"])));
        assert_eq!(
            with(json!(["token", "version"]), 1, "lock-key"),
            Some(json!(["token", "lock-key"]))
        );
        assert_eq!(with(json!("token"), 0, ""), None);
    }

    #[test]
    fn bare_number_means_seconds_and_empty_input_removes_the_key() {
        assert_eq!(parse_input(" 2.5 ", FieldKind::Time), Some(json!("2.5s")));
        assert_eq!(parse_input("250ms", FieldKind::Time), Some(json!("250ms")));
        assert_eq!(parse_input("7", FieldKind::String), Some(json!("7")));
        assert_eq!(parse_input("7", FieldKind::Integer), Some(json!(7)));
        assert_eq!(
            parse_input("many", FieldKind::Integer),
            Some(json!("many")),
            "left for the parser"
        );
        assert_eq!(parse_input("  ", FieldKind::String), None);
    }

    #[test]
    fn only_a_boolean_field_yields_a_boolean() {
        assert_eq!(parse_input("true", FieldKind::Boolean), Some(json!(true)));
        assert_eq!(parse_input("true", FieldKind::Process), Some(json!("true")));
        assert_eq!(parse_input("false", FieldKind::Resource), Some(json!("false")));
    }
}
