//! An object of the format, key by key.

use crate::app::form::{self, FieldKind, default_text, keys};
use crate::app::{Path, ValueEdit, describe};
use crate::ui::setup::{Sheet, field, fold, list};
use leaseline::resource::Check;
use leaseline::setting::Word as _;
use serde_json::Value;
use yew::prelude::*;

/// Shown for a key that is omitted, where no table says what that means.
pub(super) const DEFAULT: &str = "default";

/// A form for one object; `plain` leaves out objects and lists inside it.
pub(super) fn form(sheet: &Sheet, path: &Path, plain: bool) -> Html {
    let keys = keys(path.field(), sheet.scenario.service.system);
    let parts = keys.filter(|(_, field)| !(plain && field.is_nested())).map(|(key, field)| {
        let inside = entry(sheet, path, key);
        if field.is_nested() {
            fold(&path.key(key).to_string(), &heading(key), Html::default(), inside)
        } else {
            inside
        }
    });
    html! { <div class="form">{ for parts }</div> }
}

/// A key as a label.
pub(super) fn heading(key: &str) -> String {
    match key {
        "ttl" => "TTL".to_owned(),
        "rate_ppm" => "Rate, ppm".to_owned(),
        "url" => "Address".to_owned(),
        _ => describe::capitalized(&key.replace('_', " ")),
    }
}

/// Renders the input for one key of the object at `path`.
pub(super) fn entry(sheet: &Sheet, path: &Path, key: &str) -> Html {
    let here = path.key(key);
    let field = here.field();
    let value = path.get(&sheet.value).and_then(|object| match object {
        Value::String(_) if path.field().short_key() == Some(key) => Some(object),
        _ => object.get(key),
    });
    let chosen = value.and_then(Value::as_str).unwrap_or_default();
    let default = default_text(path.last_key(), key, &sheet.scenario.service);
    let menu = |chosen: &str, choices: Vec<&str>| {
        menu(sheet, &here, key, (chosen, default.clone()), &choices)
    };
    match field.kind() {
        FieldKind::Hidden => Html::default(),
        FieldKind::Object => {
            match form::new_object(field.type_name()).filter(|_| value.is_none()) {
                Some(new) => list::add(sheet, field.type_name(), here, ValueEdit::Put(new)),
                None => form(sheet, &here, false),
            }
        }
        FieldKind::Array => list::form(sheet, &here),
        FieldKind::Choice => menu(chosen, field.choices()),
        FieldKind::Choices => words_menus(sheet, &here, key, value, &field.item().choices()),
        FieldKind::Boolean => {
            menu(&value.map(Value::to_string).unwrap_or_default(), vec!["true", "false"])
        }
        FieldKind::Process => menu(chosen, sheet.processes.iter().map(String::as_str).collect()),
        FieldKind::Resource => {
            menu(chosen, sheet.scenario.resources.iter().map(|resource| &*resource.name).collect())
        }
        FieldKind::Link => link(sheet, &here, value),
        kind => text(sheet, &here, key, (value, default), kind),
    }
}

fn menu(
    sheet: &Sheet,
    here: &Path,
    key: &str,
    (chosen, default): (&str, Option<String>),
    words: &[&str],
) -> Html {
    let mut choices = vec![(String::new(), default.unwrap_or_else(|| DEFAULT.to_owned()))];
    choices.extend(words.iter().map(|&word| (word.to_owned(), word.to_owned())));
    let set = sheet.set(here);
    let set = move |word: String| {
        set(match word.as_str() {
            "" => None,
            "true" => Some(Value::Bool(true)),
            "false" => Some(Value::Bool(false)),
            _ => Some(Value::String(word)),
        });
    };
    field::choice(here, &heading(key), chosen, &choices, set)
}

/// A menu for each word of a list, and one more to add a word.
fn words_menus(
    sheet: &Sheet,
    here: &Path,
    key: &str,
    value: Option<&Value>,
    all: &[&'static str],
) -> Html {
    let chosen = words_of(value);
    let menus = (0..=chosen.len()).map(|place| {
        let now = chosen.get(place).map_or("", String::as_str);
        let (label, nothing) =
            if place == 0 { (heading(key), DEFAULT) } else { ("and".to_owned(), "nothing else") };
        let mut choices = vec![(String::new(), nothing.to_owned())];
        let can_check = |check| form::can_check(sheet.scenario.service.system, check);
        let has_meaning =
            |word: &&&str| key != "check" || Check::from_format_word(word).is_none_or(can_check);
        let all = all.iter().filter(has_meaning);
        choices.extend(all.map(|word| ((*word).to_owned(), (*word).to_owned())));
        let (set, chosen) = (sheet.set(here), chosen.clone());
        let set = move |word| set(with_word(chosen.clone(), place, word));
        let path = if place == 0 { here.clone() } else { here.item(place) };
        field::choice(&path, &label, now, &choices, set)
    });
    html! { <>{ for menus }</> }
}

/// The words of a value that is one word or a list.
fn words_of(value: Option<&Value>) -> Vec<String> {
    let one = value.and_then(Value::as_str).into_iter();
    let several = value.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
    one.chain(several).map(str::to_owned).collect()
}

/// The value with another word at that place; an empty one takes it out.
fn with_word(mut words: Vec<String>, place: usize, word: String) -> Option<Value> {
    if place < words.len() {
        words[place] = word;
    } else {
        words.push(word);
    }
    words.retain(|word| !word.is_empty());
    (!words.is_empty()).then(|| words.into())
}

fn text(
    sheet: &Sheet,
    here: &Path,
    key: &str,
    (value, default): (Option<&Value>, Option<String>),
    kind: FieldKind,
) -> Html {
    let shown = match value {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Null) | None => String::new(),
        Some(other) => format!("{other:#}"),
    };
    let set = sheet.set(here);
    let default = default.unwrap_or_else(|| DEFAULT.to_owned());
    let set = move |text: String| set(read(&text, kind));
    match kind {
        FieldKind::Prose | FieldKind::Json => {
            field::paragraphs(sheet, here, &heading(key), &shown, set)
        }
        _ => field::line(sheet, here, &heading(key), (&shown, &default), set),
    }
}

/// What was typed, as the format wants it. What does not fit stays as it is: the format says
/// what is wrong with it, and where.
fn read(text: &str, kind: FieldKind) -> Option<Value> {
    let text = text.trim();
    if text.is_empty() {
        return None;
    }
    Some(match kind {
        FieldKind::Integer => text.parse::<i64>().map_or_else(|_| text.into(), Value::from),
        FieldKind::Time => time_or_text(text).into(),
        FieldKind::Json => text.parse::<Value>().unwrap_or_else(|_| text.into()),
        _ => text.into(),
    })
}

/// Seconds are what a bare number means everywhere on the page.
pub(super) fn time_or_text(text: &str) -> String {
    if describe::seconds_from_text(text).is_some() { format!("{text}s") } else { text.to_owned() }
}

/// The two ends of a link.
fn link(sheet: &Sheet, here: &Path, value: Option<&Value>) -> Html {
    let ends = [0, 1].map(|n| value.and_then(|it| it.get(n)?.as_str()).unwrap_or_default());
    let choices: Vec<_> = sheet.processes.iter().map(|name| (name.clone(), name.clone())).collect();
    let end = |n: usize, label: &'static str| {
        let (set, ends) = (sheet.set(here), ends.map(str::to_owned));
        let chosen = ends[n].clone();
        let set = move |name: String| {
            let mut ends = ends.clone();
            ends[n] = name;
            set(Some(ends.to_vec().into()));
        };
        field::choice(&here.item(n), label, &chosen, &choices, set)
    };
    html! { <>{ end(0, "Between") }{ end(1, "and") }</> }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn choices_are_added_replaced_and_removed() {
        let with = |value: Value, place, word: &str| {
            with_word(words_of(Some(&value)), place, word.to_owned())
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
    fn a_bare_number_is_seconds_and_an_empty_field_is_no_key() {
        assert_eq!(read(" 2.5 ", FieldKind::Time), Some(json!("2.5s")));
        assert_eq!(read("250ms", FieldKind::Time), Some(json!("250ms")));
        assert_eq!(read("7", FieldKind::Integer), Some(json!(7)));
        assert_eq!(read("many", FieldKind::Integer), Some(json!("many")), "the format will say so");
        assert_eq!(read("  ", FieldKind::String), None);
    }
}
