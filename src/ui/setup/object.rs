//! Forms for JSON objects.

use crate::app::form::{self, FieldKind, default_text, keys};
use crate::app::{Path, ValueEdit, describe};
use crate::ui::setup::{FormContext, collapsible, field, list, preset};
use leaseline::model::resource::Check;
use leaseline::sim::setting::Keyword as _;
use serde_json::Value;
use yew::prelude::*;

/// The placeholder for an omitted key whose default value is unknown.
pub(super) const DEFAULT: &str = "default";

/// Renders the form for an object. `skip_nested` omits nested objects and arrays.
pub(super) fn form(context: &FormContext, path: &Path, skip_nested: bool) -> Html {
    let keys = keys(path.field(), context.scenario.service.system);
    let parts =
        keys.filter(|(_, field)| !(skip_nested && field.is_nested())).map(|(key, field)| {
            let content = entry(context, path, key);
            if field.is_nested() {
                collapsible(
                    context,
                    &path.key(key).to_string(),
                    &heading(key),
                    Html::default(),
                    content,
                )
            } else {
                content
            }
        });
    html! { <div class="form">{ for parts }</div> }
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
        Value::String(_) if path.field().short_key() == Some(key) => Some(object),
        _ => object.get(key),
    });
    let selected = value.and_then(Value::as_str).unwrap_or_default();
    let default = default_text(path.last_key(), key, &context.scenario.service);
    let menu = |selected: &str, choices: Vec<&str>| {
        menu(context, &field_path, key, (selected, default.clone()), &choices)
    };
    match field.kind() {
        FieldKind::Hidden => Html::default(),
        FieldKind::Object => {
            match form::new_object(field.type_name()).filter(|_| value.is_none()) {
                Some(new) => {
                    list::add_button(context, field.type_name(), field_path, ValueEdit::Put(new))
                }
                None => form(context, &field_path, false),
            }
        }
        FieldKind::Preset => preset::form(context, &field_path),
        FieldKind::Array => list::form(context, &field_path),
        FieldKind::Choice => menu(selected, field.choices()),
        FieldKind::Choices => {
            keyword_menus(context, &field_path, key, value, &field.item().choices())
        }
        FieldKind::Boolean => {
            menu(&value.map(Value::to_string).unwrap_or_default(), vec!["true", "false"])
        }
        FieldKind::Process => {
            menu(selected, context.processes.iter().map(String::as_str).collect())
        }
        FieldKind::Resource => menu(
            selected,
            context.scenario.resources.iter().map(|resource| &*resource.name).collect(),
        ),
        FieldKind::Link => link(context, &field_path, value),
        kind => text(context, &field_path, key, (value, default), kind),
    }
}

fn menu(
    context: &FormContext,
    field_path: &Path,
    key: &str,
    (selected, default): (&str, Option<String>),
    keywords: &[&str],
) -> Html {
    let mut choices = vec![(String::new(), default.unwrap_or_else(|| DEFAULT.to_owned()))];
    choices.extend(keywords.iter().map(|&keyword| (keyword.to_owned(), keyword.to_owned())));
    let set = context.setter(field_path);
    let kind = field_path.field().kind();
    let set = move |keyword: String| set(parse_input(&keyword, kind));
    field::choice(field_path, &heading(key), selected, &choices, set)
}

/// Renders one menu per keyword in a list, plus one for appending a keyword.
fn keyword_menus(
    context: &FormContext,
    field_path: &Path,
    key: &str,
    value: Option<&Value>,
    keywords: &[&'static str],
) -> Html {
    let selected = parse_keywords(value);
    let menus = (0..=selected.len()).map(|index| {
        let current = selected.get(index).map_or("", String::as_str);
        let (label, empty_label) =
            if index == 0 { (heading(key), DEFAULT) } else { ("and".to_owned(), "nothing else") };
        let mut choices = vec![(String::new(), empty_label.to_owned())];
        let can_check = |check| form::can_check(context.scenario.service.system, check);
        let is_available =
            |keyword: &&&str| key != "check" || Check::from_keyword(keyword).is_none_or(can_check);
        let keywords = keywords.iter().filter(is_available);
        choices.extend(keywords.map(|keyword| ((*keyword).to_owned(), (*keyword).to_owned())));
        let set = context.setter(field_path);
        let selected = selected.clone();
        let set = move |keyword| set(with_keyword(selected.clone(), index, keyword));
        let path = if index == 0 { field_path.clone() } else { field_path.item(index) };
        field::choice(&path, &label, current, &choices, set)
    });
    html! { <>{ for menus }</> }
}

/// Returns the keywords in a value that is either a string or an array.
fn parse_keywords(value: Option<&Value>) -> Vec<String> {
    let one = value.and_then(Value::as_str).into_iter();
    let several = value.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
    one.chain(several).map(str::to_owned).collect()
}

/// Replaces or appends the keyword at `index`. An empty keyword removes the entry.
fn with_keyword(mut keywords: Vec<String>, index: usize, keyword: String) -> Option<Value> {
    if index < keywords.len() {
        keywords[index] = keyword;
    } else {
        keywords.push(keyword);
    }
    keywords.retain(|keyword| !keyword.is_empty());
    (!keywords.is_empty()).then(|| keywords.into())
}

fn text(
    context: &FormContext,
    field_path: &Path,
    key: &str,
    (value, default): (Option<&Value>, Option<String>),
    kind: FieldKind,
) -> Html {
    let display_text = match value {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Null) | None => String::new(),
        Some(other) => format!("{other:#}"),
    };
    let set = context.setter(field_path);
    let default = default.unwrap_or_else(|| DEFAULT.to_owned());
    let set = move |text: String| set(parse_input(&text, kind));
    match kind {
        FieldKind::Prose | FieldKind::Json => {
            field::text_area(context, field_path, &heading(key), &display_text, set)
        }
        _ => field::text_input(context, field_path, &heading(key), (&display_text, &default), set),
    }
}

/// Converts input to JSON. Invalid input is kept as a string for the scenario parser to report.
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

/// Renders the menus for a link's two endpoints.
fn link(context: &FormContext, field_path: &Path, value: Option<&Value>) -> Html {
    let ends = [0, 1].map(|n| value.and_then(|pair| pair.get(n)?.as_str()).unwrap_or_default());
    let choices: Vec<_> =
        context.processes.iter().map(|name| (name.clone(), name.clone())).collect();
    let end = |n: usize, label: &'static str| {
        let set = context.setter(field_path);
        let ends = ends.map(str::to_owned);
        let selected = ends[n].clone();
        let set = move |name: String| {
            let mut ends = ends.clone();
            ends[n] = name;
            set(Some(ends.to_vec().into()));
        };
        field::choice(&field_path.item(n), label, &selected, &choices, set)
    };
    html! { <>{ end(0, "Between") }{ end(1, "and") }</> }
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
