//! A lease row that clients acquire in a transaction and check against their own clocks.

use leaseline::analysis::availability::{AvailabilityMetric, Design, FigureValue as Figure};
use leaseline::{Document, Scenario, Verdict};
use leaseline_verify::advice::{NO_SEARCH, changes};
use serde_json::{Value, json};

/// Returns a file in which A and B each try once to run a 4 s task under a 10 min lock.
fn tasks() -> Value {
    let task = |name: &str, starts: &str| {
        let steps =
            json!([{ "try_acquire": {} }, { "work": "4s" }, { "write": name }, { "release": {} }]);
        json!({ "name": name, "starts": starts, "steps": steps })
    };
    json!({
        "leaseline": 1, "service": { "preset": "shedlock" }, "network": { "one_way": "1ms" },
        "resources": [{ "name": "storage" }], "clients": [task("A", "0s"), task("B", "2s")],
    })
}

fn scenario(file: Value) -> Scenario {
    Document::from_value(file).expect("a valid file").scenario
}

fn figure(file: Value, metric: AvailabilityMetric) -> Figure {
    Design::of(&scenario(file)).expect("a lock design").figure(metric).value
}

#[test]
fn only_the_difference_between_client_clocks_shortens_the_pause_tolerance() {
    let seconds = |[a, b, database]: [&str; 3]| {
        let mut file = tasks();
        file["clients"][0]["clock"] = json!({ "offset": a });
        file["clients"][1]["clock"] = json!({ "offset": b });
        file["service"]["clock"] = json!({ "offset": database });
        figure(file, AvailabilityMetric::PauseTolerance)
            .duration()
            .map(|time| time.micros() / 1_000_000)
    };
    assert_eq!(seconds(["0s", "0s", "0s"]), Some(595));
    assert_eq!(seconds(["0s", "0s", "1h"]), Some(595));
    assert_eq!(seconds(["-4m", "-4m", "0s"]), Some(595));
    assert_eq!(seconds(["0s", "4m", "0s"]), Some(355));
    assert_eq!(seconds(["0s", "7m", "0s"]), Some(175));
    assert_eq!(seconds(["0s", "11m", "0s"]), None);
}

#[test]
fn a_client_whose_clock_is_ahead_is_told_to_use_the_servers_clock() {
    let mut file = tasks();
    file["clients"][1]["clock"] = json!({ "offset": "11m" });
    file["clients"][1]["steps"][1]["work"] = json!("1s");
    let remedies = changes(&scenario(file), NO_SEARCH);
    let remedy = remedies.iter().find(|remedy| remedy.id == "server-clock").unwrap();
    assert_eq!(remedy.scenario.run().unwrap().report.history.grants.len(), 1);
}

#[test]
fn a_transaction_that_never_ends_is_an_outage() {
    let mut file = tasks();
    file["until"] = json!("1h");
    file["faults"] = json!([{ "at": "1500us", "partition": "A" }]);
    let report = scenario(file).run().unwrap().report;
    assert_eq!(report.verdict, Verdict::Degraded);
    assert!(
        report.description().contains("A's uncommitted lock request blocked B"),
        "{}",
        report.headline
    );
}

#[test]
fn a_transaction_can_leave_the_lock_stuck_even_without_latency() {
    let mut file = tasks();
    file["network"]["one_way"] = json!("0s");
    assert_eq!(figure(file, AvailabilityMetric::StuckLock), Figure::Yes);
}
