//! Checks that every setting has an effect or produces a message, on every system.
//!
//! `settings.json` has a scenario for lock services and another for Raft groups. Each comes with
//! *designs* in which to try the settings, and *situations* in which a setting may show its effect.
//! Both are edits: objects that map JSON Pointers to new values.
//!
//! A setting that changes the events in no situation must cause an error or a warning. The values
//! to try come from the tables of settings, and from the *samples* in `settings.json`.

use std::sync::LazyLock;

use leaseline_engine::model::service::{System, SystemSetting};
use leaseline_engine::run::{Compiled, compile, simulate};
use leaseline_engine::scenario::schema;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{LeaseOverrides, Note};
use leaseline_engine::sim::setting::{Setting, SettingKind};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::{Record, RecordKind};
use leaseline_engine::{Document, Errors};
use leaseline_verify::files;
use serde_json::{Value, json};

static INPUT: LazyLock<Value> = LazyLock::new(|| {
    serde_json::from_str(&files::read("crates/verify/tests/it/settings.json")).expect("valid JSON")
});

fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().expect("an object").iter()
}

/// Returns a copy of `file` with the values in `edit`. Missing objects on the way are created.
fn edited(file: &Value, edit: &Value) -> Value {
    let mut file = file.clone();
    for (pointer, value) in entries(edit) {
        let mut target = &mut file;
        for key in pointer.split('/').skip(1) {
            target = match key.parse::<usize>() {
                Ok(index) => &mut target[index],
                Err(_) => &mut target[key],
            };
        }
        *target = value.clone();
    }
    file
}

fn compiled(file: Value) -> Result<Compiled, Errors> {
    compile(&Document::from_value(file)?.scenario)
}

/// An observable part of a run.
#[derive(PartialEq)]
enum Event {
    Note {
        at: Instant,
        process: ProcessId,
        note: Note,
        refers_to: Option<Instant>,
    },
    /// A message. Its content is left out, because a request can carry a setting that the server
    /// ignores.
    Sent {
        at: Instant,
        process: ProcessId,
    },
}

/// Returns the events of a run, or `None` if the file is invalid.
fn behavior(file: Value) -> Option<Vec<Event>> {
    let Ok(Compiled { plan, .. }) = compiled(file) else { return None };
    let event = |Record { at, process, kind, .. }| match kind {
        RecordKind::Note { note, refers_to } => Some(Event::Note { at, process, note, refers_to }),
        RecordKind::Sent { .. } => Some(Event::Sent { at, process }),
        _ => None,
    };
    Some(simulate(&plan).records.into_iter().filter_map(event).collect())
}

/// A design in one situation, before any setting is changed.
struct Situation {
    file: Value,
    behavior: Vec<Event>,
}

impl Situation {
    fn is_affected_by(&self, edit: &Value) -> bool {
        behavior(edited(&self.file, edit)).is_some_and(|after| after != self.behavior)
    }
}

/// A design, and its behavior in each situation that its system supports.
struct Design {
    name: String,
    file: Value,
    /// The warnings that the design has before any setting is changed.
    warnings: Vec<leaseline_engine::Warning>,
    situations: Vec<Situation>,
}

impl Design {
    fn new(name: String, file: Value, situations: &Value) -> Self {
        let warnings = compiled(file.clone()).expect(&name).warnings;
        // A situation is invalid, and is left out, if the system does not support it.
        let situation = |(_name, edit)| {
            let file = edited(&file, edit);
            behavior(file.clone()).map(|behavior| Situation { file, behavior })
        };
        let situations = entries(situations).filter_map(situation).collect();
        Self { name, file, warnings, situations }
    }

    /// Returns a complaint if the setting is silently ignored, or wrongly said to have no effect.
    fn check(&self, pointer: &str, value: &Value) -> Option<String> {
        let edit = json!({ pointer: value });
        let (_, key) = pointer.rsplit_once('/').expect("a JSON Pointer");
        let warnings = match compiled(edited(&self.file, &edit)) {
            Ok(compiled) => compiled.warnings,
            Err(errors) => {
                // An error is not silent, unless it means that this test has a wrong pointer.
                assert!(!errors.to_string().contains("unknown key"), "{errors}");
                return None;
            }
        };

        let new_warning =
            warnings.iter().find(|it| it.to_string().contains(key) && !self.warnings.contains(it));
        let complaint = if let Some(warning) = new_warning {
            let claims_no_effect = warning.to_string().contains(&format!("{key}: has no effect"));
            // Only the first situation is tried, to keep the test fast.
            let is_wrong = claims_no_effect && self.situations[0].is_affected_by(&edit);
            is_wrong.then_some("has an effect despite its warning")
        } else {
            let has_effect =
                self.situations.iter().any(|situation| situation.is_affected_by(&edit));
            (!has_effect).then_some("is silently ignored")
        };
        complaint.map(|complaint| format!("{}: {pointer} = {value} {complaint}", self.name))
    }

    /// Tries every keyword of a setting except the `current` value, or else a sample value.
    fn check_setting(&self, parent: &str, setting: &Setting, current: &str) -> Vec<String> {
        let values = match setting.kind {
            SettingKind::Keyword(keywords) => keywords().into_iter().map(Value::from).collect(),
            SettingKind::Duration { .. } => vec![json!("3700ms")],
            SettingKind::Number(_) => vec![json!(2)],
        };
        let pointer = format!("{parent}/{}", setting.key);
        let values = values.iter().filter(|value| *value != current);
        values.filter_map(|value| self.check(&pointer, value)).collect()
    }

    /// Tries each lease setting that the design leaves at its default.
    fn check_lease_settings(&self) -> Vec<String> {
        let plan = compiled(self.file.clone()).expect("a valid design").plan;
        let current = LeaseOverrides::from(plan.clients[0].lease);
        let check = |setting: &Setting| {
            let current = current.get(setting.key).expect("a complete lease").to_string();
            self.check_setting("/clients/0/lease", setting, &current)
        };
        let is_unset = |setting: &&Setting| self.file["clients"][0]["lease"][setting.key].is_null();
        LeaseOverrides::SETTINGS.iter().filter(is_unset).flat_map(check).collect()
    }

    /// Tries each value in `samples`, which maps JSON Pointers to lists of values.
    fn check_samples(&self, samples: &Value) -> Vec<String> {
        let mut complaints = Vec::new();
        for (pointer, values) in entries(samples) {
            for value in values.as_array().expect("a list of values") {
                complaints.extend(self.check(pointer, value));
            }
        }
        complaints
    }
}

/// Runs `check` on the named design for every lock service, and asserts that it has no complaints.
fn check_systems(design: &str, check: impl Fn(System, &Design) -> Vec<String>) {
    let input = &INPUT["lock"];
    let mut complaints = Vec::new();
    for system in System::ALL {
        let mut file = edited(&input["scenario"], &input["designs"][design]);
        file["service"]["system"] = system.keyword.into();
        // Give the systems that have a TTL the same one. An object store has one only on request.
        if system.ttl.duration().is_some() || system.keyword == "object-store" {
            file["service"]["ttl"] = "15s".into();
        }
        // No situation lasts for the two hours after which keepalive starts by default.
        if system.keyword == "advisory-lock" {
            file["service"]["keepalive_idle"] = "never".into();
        }
        let design = Design::new(system.keyword.into(), file, &input["situations"]);
        complaints.extend(check(*system, &design));
    }
    assert!(complaints.is_empty(), "{}", complaints.join("\n"));
}

#[test]
fn no_setting_is_silently_ignored_by_a_default_client() {
    check_systems("default", |system, design| {
        let mut complaints = design.check_lease_settings();
        for SystemSetting { setting, default } in system.settings {
            complaints.extend(design.check_setting("/service", setting, &default.to_string()));
        }
        complaints.extend(design.check_samples(&INPUT["samples"]));
        complaints.extend(design.check_samples(&INPUT["lock"]["samples"]));
        complaints
    });
}

#[test]
fn no_setting_is_silently_ignored_by_a_client_that_renews_and_has_a_deadline() {
    check_systems("careful", |_, design| design.check_lease_settings());
}

#[test]
fn no_setting_is_silently_ignored_by_a_raft_group() {
    let input = &INPUT["group"];
    let mut complaints = Vec::new();
    for (index, (name, edit)) in entries(&input["designs"]).enumerate() {
        let design =
            Design::new(name.clone(), edited(&input["scenario"], edit), &input["situations"]);
        complaints.extend(design.check_samples(&input["samples"]));
        // The designs differ in their read mode. Clients and resources do not depend on that, so
        // their settings are tried only once.
        if index == 0 {
            complaints.extend(design.check_lease_settings());
            complaints.extend(design.check_samples(&INPUT["samples"]));
        }
    }
    assert!(complaints.is_empty(), "{}", complaints.join("\n"));
}

#[test]
fn every_key_of_the_format_has_a_sample_or_a_reason_to_have_none() {
    let schema = schema();
    let definitions = schema.get("$defs").unwrap_or(&schema["definitions"]);
    let lists = [
        &INPUT["samples"],
        &INPUT["lock"]["samples"],
        &INPUT["group"]["samples"],
        &INPUT["exempt"],
    ];
    // The trailing slash keeps a key from matching a longer key that starts with it.
    let mut known: Vec<String> =
        lists.into_iter().flat_map(entries).map(|(key, _)| format!("{key}/")).collect();
    let specific = System::ALL.iter().flat_map(|system| system.settings);
    known.extend(specific.map(|entry| format!("/service/{}/", entry.setting.key)));

    // Each type of the schema, and the place at which the samples have a value of that type.
    for (name, parent) in [
        ("Service", "/service"),
        ("Group", "/group"),
        ("Resource", "/resources/0"),
        ("Client", "/clients/0"),
        ("Write", "/clients/0/steps/3/write"),
        ("Pause", "/clients/0/pauses/0"),
    ] {
        for (key, _) in entries(&definitions[name]["properties"]) {
            let pointer = format!("{parent}/{key}/");
            assert!(
                known.iter().any(|known| known.starts_with(&pointer)),
                "add {pointer} to settings.json"
            );
        }
    }
}
