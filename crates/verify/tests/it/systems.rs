//! Snapshots one trace per lock service, with default settings. After registering a system, run
//! `INSTA_UPDATE=always cargo test --test it systems` and review the new file in
//! `crates/verify/tests/it/systems/`.

use leaseline_engine::Run;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::Document;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::trace::listing;
use serde_json::json;

use crate::golden::{format_report, run, snapshot_settings};

/// Runs a scenario in which A releases the lock, B acquires it and crashes, and A reacquires it.
fn run_contended(system: System, until: &str) -> Run {
    let mut scenario = json!({
        "leaseline": 1,
        "until": until,
        "service": { "system": system.keyword },
        "resources": [{ "name": "storage" }],
        "clients": [
            {
                "name": "A",
                "steps": [
                    { "acquire": {} },
                    { "work": "2s" },
                    { "write": "from A" },
                    { "release": {} },
                    { "wait": "10s" },
                    { "acquire": {} },
                    { "work": "2s" },
                    { "write": "from A again" },
                    { "release": {} },
                ],
            },
            {
                "name": "B",
                "starts": "1s",
                "steps": [
                    { "acquire": {} },
                    { "work": "20s" },
                    { "write": "from B" },
                    { "release": {} },
                ],
            },
        ],
        "faults": [{ "at": "9s", "crash": { "process": "B" } }],
    });
    match system.keyword {
        // In a job queue, A's first release would acknowledge the job and leave none for B, so a
        // wait takes its place.
        "job-queue" => {
            scenario["service"]["ttl"] = json!("5s");
            scenario["clients"][0]["steps"][3] = json!({ "wait": "1s" });
        }
        // By default, B's lock file would stay forever.
        "object-store" => scenario["service"]["ttl"] = json!("15s"),
        _ => {}
    }
    let document = Document::parse(&scenario.to_string());
    run(&document.unwrap_or_else(|errors| panic!("{}: {errors}", system.keyword)).scenario)
}

#[test]
fn golden_traces_of_every_lock_service() {
    const A: ProcessId = ProcessId(0);
    const B: ProcessId = ProcessId(1);
    let settings = snapshot_settings("systems");
    for system in System::ALL {
        let keyword = system.keyword;
        let history = run_contended(*system, "10m").report.history;
        let holders: Vec<_> = history.grants.iter().map(|grant| grant.client).collect();
        assert_eq!(holders, [A, B, A], "{keyword}: the order of holders");
        let last = history.writes.last().map(|write| (write.client, write.outcome));
        assert_eq!(last, Some((A, Outcome::Accepted)), "{keyword}: the last write");
        let finished_at = history.clients[A.index()].program_end;
        let finished_at = finished_at.unwrap_or_else(|| panic!("{keyword}: A did not finish"));

        // Run again without the idle time at the end.
        let seconds = finished_at.micros() / 1_000_000 + 1;
        let run = run_contended(*system, &format!("{seconds}s"));
        let records = listing(&run.plan.run_info, &run.trace, &run.report.history);
        let text = format!("{}\n{records}", format_report(&run));
        settings.bind(|| insta::assert_snapshot!(keyword, plain(&text)));
    }
}
