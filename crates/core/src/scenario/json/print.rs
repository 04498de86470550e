//! Writes JSON as people do: what fits on a line stands on one line.

use serde_json::{Value, json};

/// The most letters of a line.
const WIDTH: usize = 100;

/// Writes a value on as few lines as are easy to read. Lines after the first begin with `indent`
/// spaces, and `before` letters stand before the value on its first line.
pub fn print_readable(value: &Value, indent: usize, before: usize) -> String {
    let one_line = on_one_line(value);
    // A comma may follow.
    if before + one_line.chars().count() < WIDTH {
        return one_line;
    }
    let inner = " ".repeat(indent + 2);
    let close = " ".repeat(indent);
    match value {
        Value::Object(map) if !map.is_empty() => {
            let entry = |(key, value): (&String, &Value)| {
                let head = format!("{inner}{}: ", json!(key));
                format!("{head}{}", print_readable(value, indent + 2, head.chars().count()))
            };
            let entries: Vec<String> = map.iter().map(entry).collect();
            format!("{{\n{}\n{close}}}", entries.join(",\n"))
        }
        Value::Array(items) if !items.is_empty() => {
            let item = |item| format!("{inner}{}", print_readable(item, indent + 2, indent + 2));
            let items: Vec<String> = items.iter().map(item).collect();
            format!("[\n{}\n{close}]", items.join(",\n"))
        }
        _ => one_line,
    }
}

fn on_one_line(value: &Value) -> String {
    let entry = |(key, value): (&String, &Value)| format!("{}: {}", json!(key), on_one_line(value));
    match value {
        Value::Object(map) if !map.is_empty() => {
            format!("{{ {} }}", map.iter().map(entry).collect::<Vec<_>>().join(", "))
        }
        Value::Array(items) => {
            format!("[{}]", items.iter().map(on_one_line).collect::<Vec<_>>().join(", "))
        }
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_long_is_broken_into_lines() {
        let word = "x".repeat(60);
        let value = json!({ "a": [1, {}], "b": { "c": &word, "d": [&word, []] }, "e": {} });
        let text = print_readable(&value, 0, 0);
        let expected = [
            "{",
            "  \"a\": [1, {}],",
            "  \"b\": {",
            &format!("    \"c\": \"{word}\","),
            &format!("    \"d\": [\"{word}\", []]"),
            "  },",
            "  \"e\": {}",
            "}",
        ];
        assert_eq!(text, expected.join("\n"));
        assert_eq!(text.parse::<Value>().unwrap(), value);
    }
}
