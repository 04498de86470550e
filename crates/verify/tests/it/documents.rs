//! Checks that the generated parts of `docs/` match the source. `./dev docs` regenerates them.

use std::fs;

use leaseline_engine::model::service::{Description, FaultEffect, System, SystemSetting};
use leaseline_engine::scenario::json::pretty_print;
use leaseline_engine::sim::protocol::{LeaseOverrides, LeaseSettings};
use leaseline_engine::sim::setting::{Setting, SettingValue};
use leaseline_verify::files;
use regex::Regex;
use serde_json::Value;

const SCHEMA: &str = "docs/scenario.schema.json";
const PAGE_SCHEMA: &str = "src/app/edit/schema.json";
const FORMAT: &str = "docs/reference/scenario-format.md";

/// Asserts that the contents of `file` equal `text`. With `UPDATE_DOCS=1`, overwrites the file.
#[track_caller]
pub(crate) fn assert_up_to_date(file: &str, text: &str) {
    if files::read(file) != text {
        let update = std::env::var_os("UPDATE_DOCS").is_some_and(|value| value == "1");
        assert!(update, "{file} is out of date; run `./dev docs`");
        fs::write(files::root().join(file), text).expect("the document is writable");
    }
}

#[test]
fn each_stop_of_the_tour_names_a_real_function() {
    let text = files::read("ARCHITECTURE.md");
    let (tour, _) = text.split_once("## Overview").unwrap();
    let stop = Regex::new(r"`(\w+)` in \[.*\]\((.*)\)").unwrap();
    assert_eq!(stop.find_iter(tour).count(), tour.matches(". **").count());
    for (_, [function, file]) in stop.captures_iter(tour).map(|it| it.extract()) {
        let definition = Regex::new(&format!(r"fn {function}\b")).unwrap();
        assert!(definition.is_match(&files::read(file)), "{function} in {file}");
    }
}

#[test]
fn the_schema_is_generated_from_the_types() {
    let indent = 0;
    let column = 0;
    let text = pretty_print(&leaseline_engine::scenario::schema(), indent, column) + "\n";
    assert_up_to_date(SCHEMA, &text);
}

#[test]
fn the_page_has_the_schema_without_its_descriptions() {
    let mut schema = leaseline_engine::scenario::schema();
    remove_descriptions(&mut schema);
    assert_up_to_date(PAGE_SCHEMA, &format!("{schema}\n"));
}

fn remove_descriptions(schema: &mut Value) {
    match schema {
        Value::Object(keywords) => {
            // A property of that name would have a schema as its value.
            keywords.retain(|key, value| key != "description" || !value.is_string());
            keywords.values_mut().for_each(remove_descriptions);
        }
        Value::Array(schemas) => schemas.iter_mut().for_each(remove_descriptions),
        _ => {}
    }
}

#[test]
fn the_format_describes_every_setting_and_every_lock_service() {
    let systems: Vec<String> = System::ALL.iter().map(|system| system_section(system)).collect();
    let mut text = files::read(FORMAT);
    text = replace_section(&text, "lease", &lease_table());
    text = replace_section(&text, "lock services", &systems.join("\n"));
    text = replace_section(&text, "faults of the lock service", &fault_table());
    assert_up_to_date(FORMAT, &text);
}

/// Replaces the generated section called `name`, which lies between two HTML comments.
pub(crate) fn replace_section(text: &str, name: &str, section: &str) -> String {
    let start = format!("<!-- written from the source: {name} -->\n");
    let end = "<!-- end -->";
    let (before, rest) = text.split_once(&start).unwrap_or_else(|| panic!("no {start}"));
    let (_, after) = rest.split_once(end).expect("an end marker");
    format!("{before}{start}\n{section}\n{end}{after}")
}

fn row(cells: [&str; 3]) -> String {
    format!("| {} |\n", cells.join(" | "))
}

fn lease_table() -> String {
    let defaults = client_defaults(&System::default());
    let mut table = row(["Key", "Meaning", "Default"]) + "|---|---|---|\n";
    for setting in LeaseOverrides::SETTINGS {
        let default = match setting.key {
            "ttl" => "the service's".to_owned(),
            key => defaults.get(key).map(format_value).unwrap_or_default(),
        };
        table += &row([&format!("`{}`", setting.key), setting.description.trim(), &default]);
    }
    table
}

fn client_defaults(system: &Description) -> LeaseOverrides {
    (system.client_defaults)(system.ttl).into()
}

fn format_value(value: SettingValue) -> String {
    match value {
        SettingValue::Duration(duration) => format!("`\"{duration}\"`"),
        SettingValue::Never => "`\"never\"`".to_owned(),
        SettingValue::Number(number) => number.to_string(),
        SettingValue::Keyword(keyword) => format!("`{keyword}`"),
    }
}

/// Renders a lock service's description, settings and client defaults.
fn system_section(system: &Description) -> String {
    let mut text =
        format!("#### {} (`{}`)\n\n{}\n", system.name, system.keyword, wrap(system.description));
    if !system.settings.is_empty() {
        text += &format!("\n{}|---|---|---|\n", row(["Setting", "Meaning", "Default"]));
        for SystemSetting { setting, default } in system.settings {
            let default = format_value(*default);
            text += &row([&format!("`{}`", setting.key), setting.description.trim(), &default]);
        }
    }

    // List only the defaults that differ from those of a plain client.
    let plain: LeaseOverrides = LeaseSettings::plain(system.ttl).into();
    let defaults = client_defaults(system);
    let differs = |setting: &&Setting| defaults.get(setting.key) != plain.get(setting.key);
    let differences: Vec<String> = LeaseOverrides::SETTINGS
        .iter()
        .filter(differs)
        .filter_map(|setting| {
            Some(format!("`{}` {}", setting.key, format_value(defaults.get(setting.key)?)))
        })
        .collect();
    if !differences.is_empty() {
        text += &format!("\n{}\n", wrap(&format!("Client defaults: {}.", differences.join(", "))));
    }
    text
}

/// Lists each fault of a lock service once, with the systems that have it.
fn fault_table() -> String {
    let mut table = "| Fault | Effect | Systems |\n|---|---|---|\n".to_owned();
    let mut seen: Vec<&str> = Vec::new();
    for fault in System::ALL.iter().flat_map(|system| system.faults()) {
        if seen.contains(&fault.keyword) {
            continue;
        }
        seen.push(fault.keyword);

        let supporting = System::ALL.iter().filter(|system| system.fault(fault.keyword).is_some());
        let names: Vec<&str> = supporting.map(|system| system.name).collect();
        let systems =
            if names.len() == System::ALL.len() { "all".to_owned() } else { names.join(", ") };

        // A clock step is the only fault that needs an argument.
        let by = if fault.effect == FaultEffect::StepClock { ", \"by\": \"1h\"" } else { "" };
        let json = format!("`{{\"service\": \"{}\"{by}}}`", fault.keyword);
        table += &row([&json, fault.description, &systems]);
    }
    table
}

/// Wraps a paragraph at 100 columns.
pub(crate) fn wrap(text: &str) -> String {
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
