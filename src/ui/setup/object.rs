//! An object of the format, key by key.

use crate::app::form::{self, Filling, default_text, filling, keys};
use crate::app::{Path, ValueEdit, words};
use crate::ui::setup::{Sheet, field, fold, list};
use leaseline::resource::Check;
use leaseline::scenario::json;
use leaseline::setting::Word as _;
use serde_json::Value;
use yew::prelude::*;

/// Shown for a key that is omitted, where no table says what that means.
pub(super) const DEFAULT: &str = "default";

/// A form for one object; `plain` leaves out objects and lists inside it.
pub(super) fn form(sheet: &Sheet, kind: &'static str, path: &Path, plain: bool) -> Html {
    let nested = |key: &str| matches!(filling(kind, key), Filling::Object(_) | Filling::List(_));
    let shown = keys(kind, sheet.service.system).into_iter().filter(|key| !(plain && nested(key)));
    let parts = shown.map(|key| {
        let inside = entry(sheet, kind, path, key);
        if nested(key) {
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
        _ => words::capitalized(&key.replace('_', " ")),
    }
}

/// What is written under a key; a text that stands for an object holds its first key.
fn written<'a>(sheet: &'a Sheet, kind: &str, path: &Path, key: &str) -> Option<&'a Value> {
    match path.get(&sheet.value)? {
        text @ Value::String(_) => {
            (keys(kind, sheet.service.system).first() == Some(&key)).then_some(text)
        }
        object => object.get(key),
    }
}

/// One key of an object, ready to be filled in.
pub(super) fn entry(sheet: &Sheet, kind: &'static str, path: &Path, key: &'static str) -> Html {
    let here = path.key(key);
    let value = written(sheet, kind, path, key);
    let chosen = value.and_then(Value::as_str).unwrap_or_default();
    let default = default_text(kind, key, &sheet.service);
    match filling(kind, key) {
        Filling::Fixed | Filling::OneOf(_) => Html::default(),
        Filling::Object(inner) => match form::new_object(inner).filter(|_| value.is_none()) {
            Some(new) => list::add(sheet, inner, here, ValueEdit::Put(new)),
            None => form(sheet, inner, &here, false),
        },
        Filling::List(inner) => list::form(sheet, inner, &here),
        Filling::Word(words) => {
            menu(sheet, &here, key, (chosen, default), words().into_iter().map(str::to_owned))
        }
        Filling::Words(all) => words_menus(sheet, &here, key, value, &all()),
        Filling::Truth => {
            let chosen = match value.and_then(Value::as_bool) {
                Some(true) => "true",
                Some(false) => "false",
                None => "",
            };
            menu(
                sheet,
                &here,
                key,
                (chosen, None),
                ["true", "false"].map(str::to_owned).into_iter(),
            )
        }
        Filling::Process => {
            menu(sheet, &here, key, (chosen, None), sheet.processes.iter().cloned())
        }
        Filling::Resource => {
            menu(sheet, &here, key, (chosen, None), sheet.resources.iter().cloned())
        }
        Filling::Link => link(sheet, &here, value),
        filling => text(sheet, &here, key, (value, default), filling),
    }
}

fn menu(
    sheet: &Sheet,
    here: &Path,
    key: &str,
    (chosen, default): (&str, Option<String>),
    words: impl Iterator<Item = String>,
) -> Html {
    let mut choices = vec![(String::new(), default.unwrap_or_else(|| DEFAULT.to_owned()))];
    choices.extend(words.map(|word| (word.clone(), word)));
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

/// A menu for each word of a list, and one more to add a word. One word alone is no list.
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
        let can_check = |check| form::can_check(sheet.service.system, check);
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
    match words.len() {
        0 => None,
        1 => words.pop().map(Value::String),
        _ => Some(words.into()),
    }
}

fn text(
    sheet: &Sheet,
    here: &Path,
    key: &str,
    (value, default): (Option<&Value>, Option<String>),
    filling: Filling,
) -> Html {
    let shown = match value {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Null) | None => String::new(),
        Some(other) => format!("{other:#}"),
    };
    let set = sheet.set(here);
    let default = default.unwrap_or_else(|| DEFAULT.to_owned());
    let set = move |text: String| set(read(&text, filling));
    match filling {
        Filling::Prose | Filling::Json => {
            field::paragraphs(sheet, here, &heading(key), &shown, set)
        }
        _ => field::line(sheet, here, &heading(key), (&shown, &default), set),
    }
}

/// What was typed, as the format wants it. What does not fit stays as it is: the format says
/// what is wrong with it, and where.
fn read(text: &str, filling: Filling) -> Option<Value> {
    let text = text.trim();
    if text.is_empty() {
        return None;
    }
    Some(match filling {
        Filling::Number => text.parse::<i64>().map_or_else(|_| text.into(), Value::from),
        Filling::Time => time_or_text(text).into(),
        Filling::Json => json::parse_any(text).unwrap_or_else(|_| text.into()),
        _ => text.into(),
    })
}

/// Seconds are what a bare number means everywhere on the page.
pub(super) fn time_or_text(text: &str) -> String {
    if words::seconds_from_text(text).is_some() { format!("{text}s") } else { text.to_owned() }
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
    fn one_word_stands_alone_and_several_are_a_list() {
        let with = |value: Value, place, word: &str| {
            with_word(words_of(Some(&value)), place, word.to_owned())
        };
        assert_eq!(with(json!("token"), 1, "version"), Some(json!(["token", "version"])));
        assert_eq!(with(json!(["token", "version"]), 0, ""), Some(json!("version")));
        assert_eq!(
            with(json!(["token", "version"]), 1, "lock-key"),
            Some(json!(["token", "lock-key"]))
        );
        assert_eq!(with(json!("token"), 0, ""), None);
    }

    #[test]
    fn a_bare_number_is_seconds_and_an_empty_field_is_no_key() {
        assert_eq!(read(" 2.5 ", Filling::Time), Some(json!("2.5s")));
        assert_eq!(read("250ms", Filling::Time), Some(json!("250ms")));
        assert_eq!(read("7", Filling::Number), Some(json!(7)));
        assert_eq!(read("many", Filling::Number), Some(json!("many")), "the format will say so");
        assert_eq!(read("  ", Filling::Text), None);
    }
}
