//! Building blocks for error messages.

use serde_json::Value;

/// The error message for a word that is not one of `words`.
pub(crate) fn one_of(words: &[&str], value: &Value) -> String {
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
pub(crate) fn unknown(name: &str, what: &str, known: &[&str]) -> String {
    match format_words(name, known).or_else(|| closest(name, known).map(quoted)) {
        Some(meant) => format!("is not a known {what}; did you mean {meant}?"),
        None if known.is_empty() && what == "key" => "is not allowed here".to_owned(),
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
pub(crate) fn listed(words: &[&str], and: &str) -> String {
    let quoted: Vec<String> = words.iter().map(|word| quoted(word)).collect();
    match quoted.split_last() {
        Some((last, rest)) if !rest.is_empty() => format!("{} {and} {last}", rest.join(", ")),
        _ => quoted.concat(),
    }
}

/// Describes a value in an error message.
pub(crate) fn found(value: &Value) -> String {
    match value {
        Value::Null => "null".into(),
        Value::Bool(flag) => flag.to_string(),
        Value::Number(number) => number.to_string(),
        Value::String(text) => quoted(text),
        Value::Array(_) => "a list".into(),
        Value::Object(_) => "an object".into(),
    }
}

/// Quotes a string, truncating it and escaping control characters.
pub(crate) fn quoted(text: &str) -> String {
    const SHOWN: usize = 40;
    let mut shown: String = text.chars().take(SHOWN).flat_map(char::escape_debug).collect();
    if text.chars().nth(SHOWN).is_some() {
        shown.push('…');
    }
    format!("\"{shown}\"")
}
