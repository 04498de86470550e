//! Checks that a run without a stored trace reuses the previous run's allocations.

use leaseline_course::gallery::gallery;
use leaseline_engine::check::Monitors;
use leaseline_engine::run::{Plan, Simulator, compile};
use leaseline_engine::scenario::Document;
use serde_json::json;

fn plan(text: &str) -> Plan {
    let document = Document::parse(text).expect("the scenario is valid");
    compile(&document.scenario).expect("the scenario compiles").plan
}

/// Runs a plan twice and counts the allocations of the second run.
fn allocations_when_warm(plan: &Plan) -> u64 {
    let mut simulator = Simulator::default();
    let mut monitors = Monitors::new(&plan.run_info, &plan.config());
    simulator.run(plan, &mut monitors);
    monitors.finish();
    let info = allocation_counter::measure(|| {
        monitors.reset(&plan.run_info, &plan.config());
        simulator.run(plan, &mut monitors);
        monitors.finish();
    });
    info.count_total
}

#[test]
fn a_warm_run_of_a_gallery_scenario_allocates_nothing() {
    for entry in gallery() {
        let plan = plan(entry.json);
        // A replica reallocates its request lists on a leader change, which is rare.
        let max_allocations = if plan.run_info.group.is_some() { 10 } else { 0 };
        let count = allocations_when_warm(&plan);
        assert!(count <= max_allocations, "{}: {count}", entry.name);
    }
}

#[test]
fn a_warm_run_of_many_clients_allocates_nothing() {
    let clients: Vec<_> = (0..64)
        .map(|n| {
            json!({
                "name": format!("c{n}"),
                "lease": { "renew_every": "1s" },
                "steps": [{
                    "repeat": {
                        "times": 5,
                        "steps": [{ "acquire": {} }, { "write": "x" }, { "release": {} }],
                    },
                }],
                "pauses": [{ "at": format!("{}ms", 500 + n), "for": "3s" }],
            })
        })
        .collect();
    let scenario = json!({
        "leaseline": 1,
        "until": "60s",
        "clients": clients,
        "service": { "ttl": "2s" },
        "resources": [{ "name": "storage", "check": "token" }],
    });
    assert_eq!(allocations_when_warm(&plan(&scenario.to_string())), 0);
}

#[test]
fn the_allocation_counter_detects_allocations() {
    let info = allocation_counter::measure(|| drop(std::hint::black_box(vec![1, 2, 3])));
    assert_eq!(info.count_total, 1);
}
