//! Runs the public bug reports in `reports/`, each with the reporter's settings and the real fix.

use leaseline_analysis::Analyze as _;
use leaseline_design::availability;
use leaseline_engine::trace::describe::plain;
use leaseline_verify::fixtures::{NamedDocument, Version, documents_in, load, versions};

const DIRECTORY: &str = "crates/verify/tests/it/reports";

#[test]
fn every_report_and_its_fixes_run_as_expected() {
    let mut failures = Vec::new();
    for NamedDocument { name, document } in documents_in(DIRECTORY) {
        for Version { variant, scenario, expect } in versions(&document) {
            let run = scenario.run().expect("a valid scenario");
            let expect = expect.expect("an `expect` block");
            let mismatches = run.check(expect);
            failures.extend(mismatches.iter().map(|text| format!("{name} {variant}: {text}")));
            if !expect.availability.is_empty() {
                let figures = availability::measure(scenario).expect("a valid scenario");
                let shortfalls = figures.shortfalls(&expect.availability);
                failures.extend(shortfalls.iter().map(|text| format!("{name} {variant}: {text}")));
            }
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn headlines_use_the_terms_of_the_library() {
    for (name, expected) in [
        (
            "job-outlasts-lock",
            "“the batch” happened twice. The job took longer than lockAtMostFor (2 h).",
        ),
        ("task-outlasts-timeout", "A's update was lost. The job took longer than timeout (5 s)."),
        (
            "message-outlasts-poll-interval",
            "“message 1” happened twice. The job took longer than max.poll.interval.ms (5 min).",
        ),
        (
            "operator-exits-in-api-outage",
            "operator gave up its lease. operator could not renew for 12 s; Kubernetes was down for 20 s.",
        ),
        (
            "slow-failover-after-kill",
            "No client could work for 40 s, including 15 s of lock delay. active had crashed without \
             releasing the lock.",
        ),
    ] {
        let scenario = load(&format!("{DIRECTORY}/{name}.json")).scenario;
        let headline = scenario.explain().expect("a valid scenario").report.headline;
        assert_eq!(plain(&headline.to_string()), expected);
    }
}
