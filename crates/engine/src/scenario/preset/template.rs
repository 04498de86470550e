//! Writes a library's settings as the library's own configuration.
//!
//! ```text
//! {{FORMULA}}          the value as the library's configuration has it: 30, 15s or true
//! {{FORMULA as ms}}    a duration in milliseconds: 1500
//! {{FORMULA as s}}     a duration in seconds: 1.5
//! {{FORMULA as go}}    a duration in Go: 1500 * time.Millisecond
//! {{if COMPARISON}}    on a line of its own, omits the lines up to {{end}} unless it holds
//! {{if check is A or B}}  the same, unless the target makes one of these checks
//! {{else}}             on a line of its own, starts the lines for the opposite case
//! ```
//!
//! Users cannot write templates, so a malformed template is a bug and panics.

use serde::{Deserialize, Serialize};

use super::{Library, formula};
use crate::model::resource::Check;
use crate::sim::setting::{Keyword as _, SettingValue};
use crate::sim::time::Duration;

/// A piece of a library's configuration, with placeholders for the values of its settings.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Template {
    /// The place where the code goes, such as "Create the worker" or "In zoo.cfg".
    pub title: String,
    /// The language, as Markdown names it.
    pub language: String,
    /// The lines of the code.
    pub lines: Vec<String>,
}

/// Code that a user can paste.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CodeBlock {
    /// What the code does or where it goes, in a few words.
    pub title: String,
    /// The language, as Markdown names it: `python`, `go` or `sql`.
    pub language: String,
    /// The code, without a final line break.
    pub code: String,
}

impl CodeBlock {
    /// Creates a block, without any trailing whitespace of `code`.
    pub fn new(title: &str, language: &str, code: &str) -> Self {
        Self { title: title.into(), language: language.into(), code: code.trim_end().into() }
    }
}

impl Library {
    /// Returns the library's own configuration with these settings, one block for each file. It includes
    /// the library's part in the target's `checks`, such as getting a token.
    pub fn configuration(&self, checks: &[Check]) -> Vec<CodeBlock> {
        let blocks = self.preset.templates.iter().map(|template| CodeBlock {
            title: template.title.clone(),
            language: template.language.clone(),
            code: self.render(&template.lines, checks),
        });
        blocks.filter(|block| !block.code.is_empty()).collect()
    }

    fn render(&self, lines: &'static [String], checks: &[Check]) -> String {
        let mut rendered = Vec::new();
        // Whether the condition of each open block holds.
        let mut conditions = Vec::new();
        for line in lines {
            let condition = line.strip_prefix("{{if ").and_then(|rest| rest.strip_suffix("}}"));
            if let Some(comparison) = condition {
                conditions.push(match comparison.strip_prefix("check is ") {
                    Some(names) => names.split(" or ").any(|name| {
                        checks.contains(&Check::from_keyword(name).expect("a known check"))
                    }),
                    None => self.holds(comparison),
                });
            } else if line == "{{else}}" {
                let holds = conditions.last_mut().expect("a block is open");
                *holds = !*holds;
            } else if line == "{{end}}" {
                conditions.pop().expect("a block is open");
            } else if conditions.iter().all(|holds| *holds) {
                rendered.push(self.fill(line));
            }
        }
        rendered.join("\n")
    }

    /// Replaces the placeholders in one line.
    fn fill(&self, mut line: &'static str) -> String {
        let mut filled = String::new();
        while let Some((before, rest)) = line.split_once("{{") {
            let (placeholder, after) = rest.split_once("}}").expect("a placeholder is closed");
            filled += before;
            filled += &self.value_of(placeholder);
            line = after;
        }
        filled + line
    }

    fn value_of(&self, placeholder: &'static str) -> String {
        let (expression, unit) = placeholder.split_once(" as ").unwrap_or((placeholder, ""));
        let value = formula::evaluate(expression, &|name| self.get_or_default(name));
        match (value, unit) {
            (SettingValue::Duration(time), "ms") => time.micros().div_ceil(1000).to_string(),
            (SettingValue::Duration(time), "s") => time.seconds().to_string(),
            (SettingValue::Duration(time), "go") => go_duration(time),
            (_, "") => match self.preset.setting(expression) {
                Some(setting) => setting.format(value),
                None => value.to_string(),
            },
            _ => panic!("cannot write {value} for {placeholder}"),
        }
    }
}

/// Writes a duration as a Go expression, such as `15 * time.Second`.
fn go_duration(time: Duration) -> String {
    let micros = time.micros();
    let units = [("Minute", 60_000_000), ("Second", 1_000_000), ("Millisecond", 1000)];
    let mut whole = units.into_iter().filter(|(_, size)| micros.is_multiple_of(*size));
    let (unit, size) = whole.next().unwrap_or(("Microsecond", 1));
    format!("{} * time.{unit}", micros / size)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::Preset;

    #[test]
    fn fills_in_values_and_omits_blocks_that_do_not_apply() {
        let mut library = Library::new(Preset::named("redis-py").unwrap());
        library.set("timeout", "1500ms").unwrap();
        let lines = [
            "{{timeout}}, {{timeout as ms}}, {{timeout * 2 as go}}, {{acquire_token}}",
            "{{if reacquire != never}}",
            "{{reacquire as s}}",
            "{{end}}",
            "{{sleep as s}}",
        ];
        let lines = Vec::from(lines.map(str::to_owned)).leak();
        assert_eq!(library.render(lines, &[]), "1.5, 1500, 3 * time.Second, random\n0.1");
    }
}
