//! Runs the public bug reports in `reports/`, each with the reporter's settings and the real fix.

use leaseline::report::compare;
use leaseline::scenario::Document;
use leaseline::trace::describe::plain;
use leaseline_verify::files;

const DIRECTORY: &str = "crates/verify/tests/it/reports";

fn parse(path: &str) -> Document {
    Document::parse(&files::read(path)).unwrap_or_else(|errors| panic!("{path}: {errors}"))
}

#[test]
fn every_report_and_its_fixes_run_as_expected() {
    let mut failures = Vec::new();
    for path in files::walk(DIRECTORY) {
        let document = parse(&path);
        let base = ("base", &document.scenario, &document.expect);
        let variants = document.variants.iter();
        let variants =
            variants.map(|variant| (variant.name.as_str(), &variant.scenario, &variant.expect));
        for (name, scenario, expect) in variants.chain([base]) {
            let run = scenario.run().expect("a valid scenario");
            let expect = expect.as_ref().expect("an `expect` block");
            let mismatches = compare(expect, &run.report, &run.plan.run_info);
            failures.extend(mismatches.iter().map(|text| format!("{path}, {name}: {text}")));
            if !expect.availability.is_empty() {
                let figures = scenario.availability().expect("a valid scenario");
                let shortfalls = figures.shortfalls(&expect.availability);
                failures.extend(shortfalls.iter().map(|text| format!("{path}, {name}: {text}")));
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
            "operator gave up: no renewal succeeded within RenewDeadline. Nobody took over.",
        ),
        (
            "slow-failover-after-kill",
            "No client could work for 40 s, including 15 s of lock delay. active crashed without \
             releasing the lock.",
        ),
    ] {
        let scenario = parse(&format!("{DIRECTORY}/{name}.json")).scenario;
        let headline = scenario.explain().expect("a valid scenario").report.headline;
        assert_eq!(plain(&headline.to_string()), expected);
    }
}
