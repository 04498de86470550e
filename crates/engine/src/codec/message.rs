//! Building blocks for error messages.

use serde_json::Value;

/// Formats the error for a value that is not one of `keywords`.
pub(crate) fn one_of(keywords: &[&str], value: &Value) -> String {
    let text = value.as_str().unwrap_or_default();
    let suggestion = if let Some(suggestion) = synonyms(text, keywords) {
        format!("; the file format calls this {suggestion}")
    } else if let Some(suggestion) = closest(text, keywords) {
        format!("; did you mean {}?", quoted(suggestion))
    } else {
        String::new()
    };
    format!("must be {} (found {}{suggestion})", quoted_list(keywords, "or"), describe_value(value))
}

/// Formats the error for an unknown key or name.
pub(crate) fn unknown(name: &str, noun: &str, known: &[&str]) -> String {
    match synonyms(name, known).or_else(|| closest(name, known).map(quoted)) {
        Some(suggestion) => format!("unknown {noun}; did you mean {suggestion}?"),
        None if known.is_empty() && noun == "key" => "is not allowed here".to_owned(),
        None if known.is_empty() => format!("unknown {noun}; the scenario defines none"),
        None => format!("unknown {noun}; expected {}", quoted_list(known, "or")),
    }
}

/// Suggests the format's keywords for a term that the page or other tools use.
fn synonyms(name: &str, known: &[&str]) -> Option<String> {
    const SYNONYMS: [(&str, &[&str]); 5] = [
        ("sleep", &["wait", "work"]),
        ("lock", &["acquire"]),
        ("unlock", &["release"]),
        ("loop", &["repeat"]),
        ("duration", &["for"]),
    ];
    let (_, keywords) = SYNONYMS.iter().find(|(other, _)| *other == name)?;
    keywords.iter().all(|keyword| known.contains(keyword)).then(|| quoted_list(keywords, "or"))
}

/// Returns the closest known name, if `name` looks like a misspelling of it.
pub fn closest<'a>(name: &str, known: &[&'a str]) -> Option<&'a str> {
    const MAX_LEN: usize = 40;
    const MAX_EDITS: usize = 2;
    if name.len() > MAX_LEN {
        return None;
    }
    let distance = |other: &str| strsim::osa_distance(name, other);
    let best = known.iter().copied().min_by_key(|other| distance(other))?;
    let edits = distance(best);
    // Any two short names are only a few edits apart, so most of the name must also match.
    let is_mostly_intact = edits == 0 || edits * 2 < best.len();
    (edits <= MAX_EDITS && is_mostly_intact).then_some(best)
}

/// Formats a list such as `"a", "b" or "c"`.
pub(crate) fn quoted_list(items: &[&str], conjunction: &str) -> String {
    let quoted: Vec<String> = items.iter().map(|item| quoted(item)).collect();
    match quoted.split_last() {
        Some((last, rest)) if !rest.is_empty() => {
            format!("{} {conjunction} {last}", rest.join(", "))
        }
        _ => quoted.concat(),
    }
}

/// Describes a value in an error message.
pub fn describe_value(value: &Value) -> String {
    match value {
        Value::Null => "null".into(),
        Value::Bool(flag) => flag.to_string(),
        Value::Number(number) => number.to_string(),
        Value::String(text) => quoted(text),
        Value::Array(_) => "a list".into(),
        Value::Object(_) => "an object".into(),
    }
}

/// Like [`quoted_in_full`], but cuts a long string short.
pub fn quoted(text: &str) -> String {
    const MAX_CHARS: usize = 40;
    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => quoted_in_full(&format!("{}…", &text[..end])),
        None => quoted_in_full(text),
    }
}

/// Quotes a string as JSON does, and also escapes the characters that a reader could not see.
///
/// Use this instead of `{:?}`, which escapes different characters from one Rust release to the next.
pub fn quoted_in_full(text: &str) -> String {
    let mut quoted = String::new();
    for c in Value::from(text).to_string().chars() {
        if is_invisible(c) {
            quoted.push_str(&format!("\\u{:04x}", u32::from(c)));
        } else {
            quoted.push(c);
        }
    }
    quoted
}

/// Formats strings as a JSON array: `["a", "b"]`.
pub fn quoted_array(items: &[String]) -> String {
    let items: Vec<_> = items.iter().map(|item| quoted_in_full(item)).collect();
    format!("[{}]", items.join(", "))
}

/// Returns whether a character is a control, an unusual space or a mark of the text's direction.
/// Combining marks and the two joiners do not count, because many scripts need them.
const fn is_invisible(c: char) -> bool {
    matches!(
        c,
        '\u{7f}'..='\u{a0}'
            | '\u{ad}'
            | '\u{61c}'
            | '\u{2000}'..='\u{200b}'
            | '\u{200e}'..='\u{200f}'
            | '\u{2028}'..='\u{202f}'
            | '\u{205f}'..='\u{206f}'
            | '\u{3000}'
            | '\u{feff}'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_invisible_characters_are_escaped() {
        assert_eq!(quoted("Bob's ग्राहक ลูกค้า"), "\"Bob's ग्राहक ลูกค้า\"");
        assert_eq!(quoted("a\n\u{1b}\u{9b}\u{a0}\u{202e}"), r#""a\n\u001b\u009b\u00a0\u202e""#);
    }

    proptest::proptest! {
        #[test]
        fn a_quoted_string_can_be_pasted_into_a_file(text in "(?s).*") {
            assert_eq!(serde_json::from_str::<String>(&quoted_in_full(&text)).unwrap(), text);
        }
    }
}
