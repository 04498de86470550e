//! Compares the guarantee analysis with an exhaustive model check, and generates the tables in
//! `docs/reference/guarantees.md`.
//!
//! Each cell of a checked table is one design. The analysis must *cover* the design, which means
//! that it finds every access guarded, exactly if the model finds the design safe. It must also
//! assume a fault away exactly if that fault leads to harm in the model.

mod designs;
mod model;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::guarantee::Breach;
use leaseline_engine::model::service::{System, SystemSetting};
use leaseline_engine::scenario::Check;
use leaseline_engine::sim::protocol::{ReadMode, SafetyRule};
use leaseline_engine::sim::setting::{SettingKind, SettingValue};
use leaseline_engine::{Document, Scenario};
use leaseline_verify::files;
use serde_json::json;

use crate::documents::{assert_up_to_date, replace_section};
use designs::{Row, Usage};
use model::{Exploration, Fault, Finding, Lock, explore};

const DOCUMENT: &str = "docs/reference/guarantees.md";

#[test]
fn the_analysis_agrees_with_the_model_and_the_tables_are_up_to_date() {
    let mut text = files::read(DOCUMENT);
    for (name, table) in [
        ("guards", checked_table("Check", &designs::guards())),
        ("variations", checked_table("Design", &designs::variations())),
        ("lock services", service_table()),
        ("read modes", read_mode_table()),
    ] {
        text = replace_section(&text, name, &table);
    }
    assert_up_to_date(DOCUMENT, &text);
}

fn checked_table(heading: &str, rows: &[Row]) -> String {
    let mut table =
        format!("| {heading} | Overwrite | Read-modify-write | Effect |\n|---|---|---|---|\n");
    for row in rows {
        let cells = Usage::ALL.map(|usage| checked_cell(row, usage));
        table += &format!("| {} | {} |\n", row.title, cells.join(" | "));
    }
    table
}

/// Asserts that the analysis and the model give the same answer, with the same assumptions. Returns
/// the text of the cell, such as `**yes** if T, F (1234)`, where the number counts the states.
fn checked_cell(row: &Row, usage: Usage) -> String {
    let design = row.design(usage);
    let guarantee = design.guarantee().expect("a valid design");

    let Exploration { finding, state_count } = explore(&design, row.lock, row.own_fault);
    let context = format!("{}, {usage:?}: {}", row.title, guarantee.reason);
    if row.unrecognized == Some(usage) {
        assert!(!guarantee.is_covered(), "{context}");
        assert_eq!(finding, Finding::Safe, "{context}");
        return "safe, but not covered".to_owned();
    }
    assert_eq!(guarantee.is_covered(), finding == Finding::Safe, "{context}\nModel: {finding:?}");
    match finding {
        Finding::Harm(_) => return "no".to_owned(),
        Finding::Useless => return "locks out".to_owned(),
        Finding::Safe => {}
    }

    // The design is safe without faults. Now try each fault in turn.
    let mut letters = Vec::new();
    for TableFault { fault, letter, is_relevant } in faults(&design, row.lock) {
        let finding = is_relevant.then(|| explore(&design, row.lock, Some(fault)).finding);
        let is_assumed = guarantee.assumptions.iter().any(|other| is_same(other.breach, fault));
        let is_needed = matches!(finding, Some(Finding::Harm(_)));
        assert_eq!(is_assumed, is_needed, "{context}\nModel with {fault:?}: {finding:?}");
        letters.extend(is_needed.then_some(letter));
    }
    let condition = if letters.is_empty() { "" } else { " if " };
    format!("**yes**{condition}{} ({state_count})", letters.join(", "))
}

/// A fault that a cell of the table may have to assume away.
struct TableFault {
    fault: Fault,
    /// The fault's abbreviation in the table.
    letter: &'static str,
    /// Whether a check of the design uses the state that the fault changes.
    is_relevant: bool,
}

fn faults(design: &Scenario, lock: Lock) -> [TableFault; 5] {
    let checks = design.resources[0].check.clone().unwrap_or_default();
    let compares_tokens = checks.as_slice().iter().any(|check| check.compares_tokens());
    [
        TableFault { fault: Fault::ResetTokens, letter: "T", is_relevant: compares_tokens },
        TableFault { fault: Fault::ForgetFence, letter: "F", is_relevant: compares_tokens },
        TableFault {
            fault: Fault::ExpireKeys,
            letter: "K",
            is_relevant: checks.contains(Check::IdempotencyKey),
        },
        TableFault {
            fault: Fault::ReuseIdentity,
            letter: "I",
            is_relevant: lock == Lock::ComparesIdentity,
        },
        TableFault {
            fault: Fault::Rerun,
            letter: "R",
            is_relevant: design.resources[0].initial.is_some(),
        },
    ]
}

/// Returns whether a breach in the analysis corresponds to a fault in the model.
fn is_same(breach: Breach, fault: Fault) -> bool {
    matches!(
        (breach, fault),
        (Breach::ServiceFault(_), Fault::ResetTokens)
            | (Breach::ResourceRestart(_), Fault::ForgetFence)
            | (Breach::KeysExpire(_), Fault::ExpireKeys)
            | (Breach::IdentityReused, Fault::ReuseIdentity)
            | (Breach::Rerun, Fault::Rerun)
    )
}

/// Summarizes the analysis of a design.
fn answer(design: &Scenario) -> String {
    let guarantee = design.guarantee().expect("a valid design");
    let ids: Vec<_> = guarantee.assumptions.iter().map(|assumption| assumption.id).collect();
    match (guarantee.is_covered(), ids.is_empty()) {
        (false, _) => "no".to_owned(),
        (true, true) => "**yes**".to_owned(),
        (true, false) => format!("**yes** (`{}`)", ids.join("`, `")),
    }
}

/// Lists every lock service with its defaults, and with each setting that changes the answer.
fn service_table() -> String {
    let mut table = "| Lock service | `token` | `lock-key` |\n|---|---|---|\n".to_owned();
    for &system in System::ALL {
        let default = service_cells(system, None);
        table += &format!("| {} | {default} |\n", system.name);
        for SystemSetting { setting, .. } in system.settings {
            let SettingKind::Keyword(keywords) = setting.kind else { continue };
            for keyword in keywords() {
                let cells = service_cells(system, Some((setting.key, keyword)));
                if cells != default {
                    table +=
                        &format!("| {}, `{}: {keyword}` | {cells} |\n", system.name, setting.key);
                }
            }
        }
    }
    table
}

/// Returns the answers for `token` and for `lock-key`, as two cells. `setting` is the key and the
/// keyword of one of the service's settings, which replaces the default.
fn service_cells(system: System, setting: Option<(&'static str, &'static str)>) -> String {
    let cell = |check| {
        let mut design = Row::new("untitled", check).design(Usage::Overwrite);
        design.service.system = system;
        let setting = setting.map(|(key, keyword)| (key, SettingValue::Keyword(keyword)));
        design.service.settings = setting.into_iter().collect();
        answer(&design)
    };
    let lock_key = system.supports_lock_key.then(|| cell("lock-key"));
    format!("{} | {}", cell("token"), lock_key.as_deref().unwrap_or("unsupported"))
}

/// Lists every read mode of a Raft group, with the safety rules that its answer depends on.
fn read_mode_table() -> String {
    let mut table = "| `reads` | Covered | Rules that must be on |\n|---|---|---|\n".to_owned();
    for mode in ReadMode::ALL {
        let answer_without = |rules: &[&str]| {
            let replicas = ["A", "B", "C"].map(|name| json!({ "name": name }));
            let file = json!({
                "leaseline": 1,
                "group": { "replicas": replicas, "reads": mode.keyword(), "without": rules },
                "clients": [{ "name": "P", "steps": [{ "write": "x" }, { "read": {} }] }],
            });
            answer(&Document::from_value(file).expect("a valid design").scenario)
        };

        let default = answer_without(&[]);
        let rules = SafetyRule::ALL.map(SafetyRule::keyword).into_iter();
        let needed = rules.filter(|rule| answer_without(&[rule]) != default);
        let needed: Vec<_> = needed.map(|rule| format!("`{rule}`")).collect();
        table += &format!("| `{}` | {default} | {} |\n", mode.keyword(), needed.join(", "));
    }
    table
}
