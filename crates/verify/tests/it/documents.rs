//! Checks that the generated parts of `docs/` match the source. `./dev docs` regenerates them.

use std::fs;

use leaseline::lease::{Description, FaultEffect, System};
use leaseline::protocol::{LeaseChoices, LeaseSettings};
use leaseline::scenario::json::print_readable;
use leaseline::setting::{self, Setting};

use leaseline_verify::files;

const SCHEMA: &str = "docs/scenario.schema.json";
const FORMAT: &str = "docs/scenario-format.md";

/// Asserts that `file` contains `text`. With `UPDATE_DOCS=1`, overwrites the file instead.
#[track_caller]
pub(crate) fn assert_up_to_date(file: &str, text: &str) {
    if files::read(file) != text {
        let update = std::env::var_os("UPDATE_DOCS").is_some_and(|value| value == "1");
        assert!(update, "{file} is out of date; run `./dev docs`");
        fs::write(files::root().join(file), text).expect("the document is writable");
    }
}

#[test]
fn the_schema_is_generated_from_the_types() {
    assert_up_to_date(SCHEMA, &(print_readable(&leaseline::scenario::schema(), 0, 0) + "\n"));
}

#[test]
fn the_format_describes_every_setting_and_every_lock_service() {
    let text = files::read(FORMAT);
    let text = with_part(&text, "lease", &lease_table());
    let systems: Vec<String> = System::ALL.iter().map(|system| about(system)).collect();
    let text = with_part(&text, "lock services", &systems.join("\n"));
    let text = with_part(&text, "faults of the lock service", &fault_table());
    assert_up_to_date(FORMAT, &text);
}

/// The text with what stands between two marks replaced.
fn with_part(text: &str, name: &str, part: &str) -> String {
    let marks = [format!("<!-- written from the source: {name} -->\n"), "<!-- end -->".to_owned()];
    let (before, rest) = text.split_once(&marks[0]).unwrap_or_else(|| panic!("no {}", marks[0]));
    let (_, after) = rest.split_once(&marks[1]).expect("an end");
    format!("{before}{}\n{part}\n{}{after}", marks[0], marks[1])
}

fn row(cells: [&str; 3]) -> String {
    format!("| {} |\n", cells.join(" | "))
}

fn lease_table() -> String {
    let usual = usual_client(&System::default());
    let mut table = row(["Key", "Meaning", "Default"]) + "|---|---|---|\n";
    for setting in LeaseChoices::SETTINGS {
        let default = match setting.key {
            "ttl" => "the service's".to_owned(),
            key => usual.get(key).map(text).unwrap_or_default(),
        };
        table += &row([&format!("`{}`", setting.key), setting.about.trim(), &default]);
    }
    table
}

fn usual_client(system: &Description) -> LeaseChoices {
    (system.usual_client)(system.ttl).into()
}

fn text(value: setting::Value) -> String {
    match value {
        setting::Value::Duration(length) => format!("`\"{length}\"`"),
        setting::Value::Never => "`\"never\"`".to_owned(),
        setting::Value::Number(number) => number.to_string(),
        setting::Value::Word(word) => format!("`{word}`"),
    }
}

/// One lock service: what it does, and what only it has.
fn about(system: &Description) -> String {
    let mut text =
        format!("#### {} (`{}`)\n\n{}\n", system.name, system.word, wrapped(system.about));
    if !system.settings.is_empty() {
        text += &format!("\n{}|---|---|---|\n", row(["Setting", "Meaning", "Default"]));
        for (setting, default) in system.settings {
            let default = self::text(*default);
            text += &row([&format!("`{}`", setting.key), setting.about.trim(), &default]);
        }
    }
    let plain: LeaseChoices = LeaseSettings::plain(system.ttl).into();
    let usual = usual_client(system);
    let differs = |setting: &&Setting| usual.get(setting.key) != plain.get(setting.key);
    let others: Vec<String> = LeaseChoices::SETTINGS
        .iter()
        .filter(differs)
        .filter_map(|setting| {
            Some(format!("`{}` {}", setting.key, self::text(usual.get(setting.key)?)))
        })
        .collect();
    if !others.is_empty() {
        text +=
            &format!("\n{}\n", wrapped(&format!("Its usual client has {}.", others.join(", "))));
    }
    text
}

fn fault_table() -> String {
    let mut table = "| Fault | What happens | At |\n|---|---|---|\n".to_owned();
    let mut told: Vec<&str> = Vec::new();
    for fault in System::ALL.iter().flat_map(|system| system.faults()) {
        if told.contains(&fault.word) {
            continue;
        }
        told.push(fault.word);
        let has_it = System::ALL.iter().filter(|system| system.fault(fault.word).is_some());
        let names: Vec<&str> = has_it.map(|system| system.name).collect();
        let at = if names.len() == System::ALL.len() { "all".to_owned() } else { names.join(", ") };
        let by = if fault.effect == FaultEffect::StepClock { ", \"by\": \"1h\"" } else { "" };
        let json = format!("`{{\"service\": \"{}\"{by}}}`", fault.word);
        table += &row([&json, fault.about, &at]);
    }
    table
}

/// A paragraph in lines of at most 100 letters.
fn wrapped(text: &str) -> String {
    let mut lines = vec![String::new()];
    for word in text.split_whitespace() {
        let line = lines.last_mut().expect("a line");
        if line.is_empty() {
            line.push_str(word);
        } else if line.chars().count() + 1 + word.chars().count() <= 100 {
            *line += &format!(" {word}");
        } else {
            lines.push(word.to_owned());
        }
    }
    lines.join("\n")
}
