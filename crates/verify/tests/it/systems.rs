//! Every lock service behaves as itself in a scenario that says nothing but its name: one golden
//! trace each, in `crates/verify/tests/it/systems/`. To add one, name the system in the registry, run
//! `INSTA_UPDATE=always cargo test --test it systems`, and read the new file.

use leaseline::id::ProcessId;
use leaseline::lease::System;
use leaseline::protocol::Outcome;
use leaseline::scenario::Document;
use leaseline::trace::ascii;
use serde_json::json;

use crate::golden::{Run, run, told};

/// A works and releases; B, which has waited, crashes while it holds the lock; A wants it again.
fn both_want_the_lock(system: System, until: &str) -> Run {
    let scenario = json!({
        "leaseline": 1,
        "until": until,
        "service": { "system": system.word },
        "resources": [{ "name": "storage" }],
        "clients": [
            { "name": "A", "steps": [
                { "acquire": {} }, { "work": "2s" }, { "write": "from A" }, { "release": {} },
                { "wait": "10s" },
                { "acquire": {} }, { "work": "2s" }, { "write": "from A again" }, { "release": {} },
            ] },
            { "name": "B", "starts": "1s", "steps": [
                { "acquire": {} }, { "work": "20s" }, { "write": "from B" }, { "release": {} },
            ] },
        ],
        "faults": [{ "at": "9s", "crash": { "process": "B" } }],
    });
    let document = Document::parse(&scenario.to_string());
    run(&document.unwrap_or_else(|errors| panic!("{}: {errors}", system.word)).scenario)
}

#[test]
fn golden_traces_of_every_lock_service() {
    const A: ProcessId = ProcessId(0);
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path("systems");
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    for system in System::ALL {
        let word = system.word;
        let history = both_want_the_lock(*system, "10m").report.history;
        let holders: Vec<_> = history.grants.iter().map(|grant| grant.client).collect();
        assert_eq!(holders, [A, ProcessId(1), A], "{word}: who gets the lock");
        let last = history.writes.last().map(|write| (write.client, write.outcome));
        assert_eq!(last, Some((A, Outcome::Accepted)), "{word}: the last write");
        let over = history.clients[A.index()].program_over;
        let over = over.unwrap_or_else(|| panic!("{word}: A does not come to its end"));
        // The same run, without the silence that follows.
        let seconds = over.micros() / 1_000_000 + 1;
        let run = both_want_the_lock(*system, &format!("{seconds}s"));
        let timeline = ascii(&run.run_info, &run.trace, &run.report.history);
        let text = format!("{}\n{timeline}", told(&run.report));
        settings.bind(|| insta::assert_snapshot!(word, text.replace('\u{a0}', " ")));
    }
}
