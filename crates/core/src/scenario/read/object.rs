//! Reads values and objects. Errors name the place, what was found and what is allowed.

use serde_json::{Map, Value};

use crate::scenario::error::Place;
use crate::scenario::{Errors, Word, quantity};
use crate::time::{Duration, Instant, Offset};

/// Reads the value at a place, or adds what is wrong with it to the errors.
pub(in crate::scenario) type Read<T> = fn(&Value, &Place<'_>, &mut Errors) -> Option<T>;

/// A JSON object.
pub(in crate::scenario) struct Object<'a> {
    map: &'a Map<String, Value>,
    pub(in crate::scenario) place: &'a Place<'a>,
}

impl<'a> Object<'a> {
    /// Opens an object. Every unknown key is an error.
    pub(in crate::scenario) fn open(
        value: &'a Value,
        place: &'a Place<'a>,
        keys: &[&str],
        errors: &mut Errors,
    ) -> Option<Self> {
        let object = Self::open_any(value, place, errors)?;
        for key in object.map.keys().filter(|key| !keys.contains(&key.as_str())) {
            errors.add(place.key(key), unknown(key, "key", keys));
        }
        Some(object)
    }

    /// Opens an object with any keys.
    pub(in crate::scenario) fn open_any(
        value: &'a Value,
        place: &'a Place<'a>,
        errors: &mut Errors,
    ) -> Option<Self> {
        match value {
            Value::Object(map) => Some(Self { map, place }),
            other => {
                errors.add(place, format!("must be an object (found {})", found(other)));
                None
            }
        }
    }

    /// Returns the value of `key`.
    pub(in crate::scenario) fn value(&self, key: &str) -> Option<&'a Value> {
        self.map.get(key)
    }

    /// Whether the object has `key`.
    pub(in crate::scenario) fn has(&self, key: &str) -> bool {
        self.map.contains_key(key)
    }

    /// Returns keys and values in the order of the file.
    pub(in crate::scenario) fn entries(&self) -> impl Iterator<Item = (&'a str, &'a Value)> {
        self.map.iter().map(|(key, value)| (key.as_str(), value))
    }

    /// Reads the value of `key`, if the object has it.
    pub(in crate::scenario) fn get<T>(
        &self,
        key: &str,
        errors: &mut Errors,
        read: Read<T>,
    ) -> Option<T> {
        read(self.value(key)?, &self.place.key(key), errors)
    }

    /// Reads the value of `key`. It is an error if the object does not have it.
    pub(in crate::scenario) fn need<T>(
        &self,
        key: &str,
        errors: &mut Errors,
        read: Read<T>,
    ) -> Option<T> {
        if !self.has(key) {
            errors.add(self.place.key(key), "is missing");
        }
        self.get(key, errors, read)
    }

    /// Reads the list under `key`, empty if the object does not have it. `stand_in` replaces an item
    /// that cannot be read, so that the others keep their index.
    pub(in crate::scenario) fn list<T: Clone>(
        &self,
        key: &str,
        errors: &mut Errors,
        read: Read<T>,
        stand_in: T,
    ) -> Vec<T> {
        let Some(value) = self.value(key) else { return Vec::new() };
        list(value, &self.place.key(key), errors, read, stand_in)
    }
}

/// Reads a list.
pub(in crate::scenario) fn list<T: Clone>(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
    read: Read<T>,
    stand_in: T,
) -> Vec<T> {
    let Value::Array(items) = value else {
        errors.add(place, format!("must be a list (found {})", found(value)));
        return Vec::new();
    };
    let item = |(i, item)| read(item, &place.item(i), errors).unwrap_or_else(|| stand_in.clone());
    items.iter().enumerate().map(item).collect()
}

/// Reads a text.
pub(in crate::scenario) fn text(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<String> {
    if let Value::String(text) = value {
        return Some(text.clone());
    }
    errors.add(place, format!("must be a text (found {})", found(value)));
    None
}

/// Reads `true` or `false`.
pub(in crate::scenario) fn flag(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<bool> {
    if value.as_bool().is_none() {
        errors.add(place, format!("must be true or false (found {})", found(value)));
    }
    value.as_bool()
}

/// Reads a whole number that is not negative and fits into `T`.
pub(in crate::scenario) fn whole<T: TryFrom<u64>>(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<T> {
    let number = value.as_u64().and_then(|number| T::try_from(number).ok());
    if number.is_none() {
        let allowed = match 8 * size_of::<T>() as u32 {
            u64::BITS if value.as_f64().is_some_and(|number| number >= u64::MAX as f64) => {
                format!("at most {}", u64::MAX)
            }
            u64::BITS => "0 or more".to_owned(),
            bits => format!("from 0 to {}", u64::MAX >> (u64::BITS - bits)),
        };
        errors.add(place, format!("must be a whole number, {allowed} (found {})", found(value)));
    }
    number
}

/// Reads a whole number that may be negative.
pub(in crate::scenario) fn signed(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<i32> {
    let number = value.as_i64().and_then(|number| i32::try_from(number).ok());
    if number.is_none() {
        errors.add(place, format!("must be a whole number (found {})", found(value)));
    }
    number
}

/// Reads one of the words of `T`.
pub(in crate::scenario) fn word<T: Word>(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<T> {
    let word = value.as_str().and_then(T::from_format_word);
    if word.is_none() {
        errors.add(place, one_of(&T::words(), value));
    }
    word
}

/// Reads a duration.
pub(in crate::scenario) fn duration(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<Duration> {
    quantity(value, place, errors, quantity::duration)
}

/// Reads an instant.
pub(in crate::scenario) fn instant(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<Instant> {
    if value.as_str().is_some_and(|text| text.contains(':')) {
        let message = "must be a time since the beginning, such as \"7.25s\"; in a scenario with `began` \
                       it may be a time of day, such as \"03:00:07.250\", or a date and time, but not before \
                       that";
        errors.add(place, format!("{message} (found {})", found(value)));
        return None;
    }
    duration(value, place, errors).map(|since_start| Instant::ZERO + since_start)
}

/// Reads a duration that may be negative.
pub(in crate::scenario) fn offset(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<Offset> {
    let (negative, length) = quantity(value, place, errors, quantity::signed_duration)?;
    let micros = length.micros() as i64;
    Some(Offset::from_micros(if negative { -micros } else { micros }))
}

fn quantity<T>(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
    parse: fn(&str) -> Result<T, String>,
) -> Option<T> {
    let read = match value {
        Value::String(text) => parse(text),
        // Always an error, which says what was probably meant.
        Value::Number(number) => parse(&number.to_string()),
        _ => Err("must be a duration, such as \"10s\"".into()),
    };
    read.map_err(|wrong| errors.add(place, format!("{wrong} (found {})", found(value)))).ok()
}

/// The error message for a word that is not one of `words`.
pub(in crate::scenario) fn one_of(words: &[&str], value: &Value) -> String {
    let text = value.as_str().unwrap_or_default();
    let meant = if let Some(meant) = format_words(text, words) {
        format!("; in files the word is {meant}")
    } else if let Some(meant) = closest(text, words) {
        format!("; did you mean {}?", quoted(meant))
    } else {
        String::new()
    };
    format!("must be {} (found {}{meant})", listed(words, "or"), found(value))
}

/// The error message for an unknown key or name.
pub(in crate::scenario) fn unknown(name: &str, what: &str, known: &[&str]) -> String {
    match format_words(name, known).or_else(|| closest(name, known).map(quoted)) {
        Some(meant) => format!("is not a known {what}; did you mean {meant}?"),
        None if known.is_empty() => format!("is not a known {what}; there is none here"),
        None => format!("is not a known {what}; allowed here: {}", listed(known, "and")),
    }
}

/// Returns the format's words for a word that the page or other programs use.
fn format_words(name: &str, known: &[&str]) -> Option<String> {
    const WORDS: [(&str, &[&str]); 6] = [
        ("sleep", &["wait", "work"]),
        ("lock", &["acquire"]),
        ("unlock", &["release"]),
        ("loop", &["repeat"]),
        ("duration", &["for"]),
        ("unsafe", &["violated"]),
    ];
    let (_, words) = WORDS.iter().find(|(other, _)| *other == name)?;
    words.iter().all(|word| known.contains(word)).then(|| listed(words, "or"))
}

/// Returns the known name that is spelled almost like `name`.
pub fn closest<'a>(name: &str, known: &[&'a str]) -> Option<&'a str> {
    const LONGEST: usize = 40;
    if name.len() > LONGEST {
        return None;
    }
    let distance = |other: &str| strsim::osa_distance(name, other);
    let best = known.iter().copied().min_by_key(|other| distance(other))?;
    let near = distance(best);
    (near <= 2 && near * 2 < best.len().max(2)).then_some(best)
}

/// Lists words in quotes: "a", "b" or "c".
pub(in crate::scenario) fn listed(words: &[&str], and: &str) -> String {
    let quoted: Vec<String> = words.iter().map(|word| quoted(word)).collect();
    match quoted.split_last() {
        Some((last, rest)) if !rest.is_empty() => format!("{} {and} {last}", rest.join(", ")),
        _ => quoted.concat(),
    }
}

/// A value for an error message.
pub(in crate::scenario) fn found(value: &Value) -> String {
    match value {
        Value::Null => "null".into(),
        Value::Bool(flag) => flag.to_string(),
        Value::Number(number) => number.to_string(),
        Value::String(text) => quoted(text),
        Value::Array(_) => "a list".into(),
        Value::Object(_) => "an object".into(),
    }
}

/// A text in quotes, shortened if it is long, and without control characters.
pub(in crate::scenario) fn quoted(text: &str) -> String {
    const SHOWN: usize = 40;
    let mut shown: String = text.chars().take(SHOWN).flat_map(char::escape_debug).collect();
    if text.chars().nth(SHOWN).is_some() {
        shown.push('…');
    }
    format!("\"{shown}\"")
}
