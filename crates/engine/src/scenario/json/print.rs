//! A JSON pretty-printer that keeps short values on one line.

use serde_json::{Value, json};

/// The maximum line width, in characters.
const WIDTH: usize = 100;
/// The number of spaces for each level of nesting.
const INDENT: usize = 2;

/// Formats `value`, wrapping only the lists and objects that do not fit on a line. The first line
/// starts at `column`; later lines are indented by at least `indent` spaces.
pub fn pretty_print(value: &Value, indent: usize, column: usize) -> String {
    let one_line = on_one_line(value);
    // Leave room for a trailing comma.
    if column + one_line.chars().count() < WIDTH {
        return one_line;
    }

    let inner_indent = indent + INDENT;
    let inner = " ".repeat(inner_indent);
    let outer = " ".repeat(indent);
    match value {
        Value::Object(map) if !map.is_empty() => {
            let entry = |(key, value): (&String, &Value)| {
                let head = format!("{inner}{}: ", json!(key));
                format!("{head}{}", pretty_print(value, inner_indent, head.chars().count()))
            };
            let entries: Vec<String> = map.iter().map(entry).collect();
            format!("{{\n{}\n{outer}}}", entries.join(",\n"))
        }
        Value::Array(items) if !items.is_empty() => {
            let item = |item| format!("{inner}{}", pretty_print(item, inner_indent, inner_indent));
            let items: Vec<String> = items.iter().map(item).collect();
            format!("[\n{}\n{outer}]", items.join(",\n"))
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
    fn wraps_long_values() {
        let word = "x".repeat(60);
        let value = json!({ "a": [1, {}], "b": { "c": &word, "d": [&word, []] }, "e": {} });
        let text = pretty_print(&value, 0, 0);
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
