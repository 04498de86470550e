//! Tests the semantics of the scenario format against hand-computed expectations.
//!
//! The defaults are 100 ms of one-way latency, a generic lock service with a 10 s TTL, and one
//! resource without checks.

mod clients;
mod clocks;
mod connections;
mod data;
mod ending;
mod faults;
mod findings;
mod ordering;
mod resources;
mod schedules;
mod sessions;
mod shutdowns;
mod transactions;

use leaseline_engine::Run;
use leaseline_engine::report::Report;
use leaseline_engine::run::compare;
use leaseline_engine::scenario::Document;
use serde_json::{Value, json};

/// Runs a scenario, asserts that it meets its `expect` block, and returns the report.
#[track_caller]
fn assert_scenario(mut scenario: Value) -> Report {
    let defaults = json!({
        "leaseline": 1,
        "title": "ruling",
        "service": { "ttl": "10s" },
        "resources": [{ "name": "storage" }],
        "network": { "one_way": "100ms" },
        "until": "40s",
    });
    for (key, value) in defaults.as_object().expect("the defaults are an object") {
        if scenario.get(key).is_none() {
            scenario[key] = value.clone();
        }
    }

    let document = match Document::parse(&scenario.to_string()) {
        Ok(document) => document,
        Err(errors) => panic!("the scenario is not valid:\n{errors}"),
    };
    let Run { plan, trace, report, .. } = match document.scenario.run() {
        Ok(run) => run,
        Err(errors) => panic!("the scenario does not compile:\n{errors}"),
    };

    let expectation = document.expect.expect("an `expect` block");
    let mismatches = compare(&expectation, &report, &plan.run_info);
    if !mismatches.is_empty() {
        for record in &trace.records {
            println!("{record:?}");
        }
        for mismatch in &mismatches {
            println!("{mismatch}");
        }
        panic!("{} expectations failed", mismatches.len());
    }
    report
}
