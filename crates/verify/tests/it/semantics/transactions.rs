//! A lease row that clients acquire in a transaction and check against their own clocks.

use leaseline_design::availability::{AvailabilityMetric, Design, FigureValue};
use leaseline_verify::advice::{NO_SEARCH, changes};
use leaseline_verify::fixtures::parse;
use serde_json::{Value, json};

/// Returns a file in which A and B each try once to run a 4 s task under a 10 min lock.
fn tasks() -> Value {
    let task = |name: &str, starts: &str| {
        let steps =
            json!([{ "try_acquire": {} }, { "work": "4s" }, { "write": name }, { "release": {} }]);
        json!({ "name": name, "starts": starts, "steps": steps })
    };
    json!({
        "leaseline": 1,
        "service": { "preset": "shedlock" },
        "network": { "one_way": "1ms" },
        "resources": [{ "name": "storage" }],
        "clients": [task("A", "0s"), task("B", "2s")],
    })
}

fn figure(file: Value, metric: AvailabilityMetric) -> FigureValue {
    Design::of(&parse(&file)).expect("a lock design").figure(metric).value
}

#[test]
fn only_the_difference_between_client_clocks_shortens_the_pause_tolerance() {
    /// The offsets of the three clocks, and the resulting tolerance.
    struct Case {
        a: &'static str,
        b: &'static str,
        database: &'static str,
        /// `None` if the design tolerates no pause at all.
        seconds: Option<u64>,
    }

    // The tolerance is just under 600 s, less 4 s of work, less the difference between A and B.
    let cases = [
        Case { a: "0s", b: "0s", database: "0s", seconds: Some(595) },
        Case { a: "0s", b: "0s", database: "1h", seconds: Some(595) },
        Case { a: "-4m", b: "-4m", database: "0s", seconds: Some(595) },
        Case { a: "0s", b: "4m", database: "0s", seconds: Some(355) },
        Case { a: "0s", b: "7m", database: "0s", seconds: Some(175) },
        Case { a: "0s", b: "11m", database: "0s", seconds: None },
    ];

    for Case { a, b, database, seconds } in cases {
        let mut file = tasks();
        file["clients"][0]["clock"] = json!({ "offset": a });
        file["clients"][1]["clock"] = json!({ "offset": b });
        file["service"]["clock"] = json!({ "offset": database });
        let tolerance = figure(file, AvailabilityMetric::PauseTolerance).duration();
        assert_eq!(tolerance.map(|time| time.micros() / 1_000_000), seconds, "{a} {b} {database}");
    }
}

#[test]
fn a_client_whose_clock_is_ahead_is_told_to_use_the_servers_clock() {
    let mut file = tasks();
    file["clients"][1]["clock"] = json!({ "offset": "11m" });
    file["clients"][1]["steps"][1]["work"] = json!("1s");
    let remedies = changes(&parse(&file), NO_SEARCH);
    let remedy = remedies.iter().find(|remedy| remedy.id == "server-clock").unwrap();
    assert_eq!(remedy.scenario.run().unwrap().report.history.grants.len(), 1);
}

#[test]
fn a_transaction_that_never_ends_is_an_outage() {
    let mut file = tasks();
    file["until"] = json!("1h");
    // A's request arrives at 1 ms, and A is cut off before it can commit.
    file["faults"] = json!([{ "at": "1500us", "partition": "A" }]);
    let run = parse(&file).run().unwrap();
    assert!(run.report.is_held_up());
    assert!(run.story().iter().any(|it| it.text.ends_with("B wait for A's open transaction")));
}

#[test]
fn a_transaction_can_leave_the_lock_stuck_even_without_latency() {
    let mut file = tasks();
    file["network"]["one_way"] = json!("0s");
    assert_eq!(figure(file, AvailabilityMetric::StuckLock), FigureValue::Yes);
}
