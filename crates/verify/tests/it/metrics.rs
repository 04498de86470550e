//! Property tests for the metrics, intervals, token order and expectations of random runs.

use leaseline_engine::Run;
use leaseline_engine::report::{Finding, Report, ReportHeader, story};
use leaseline_engine::run::{Plan, compare};
use leaseline_engine::scenario::{self, Document, Scenario};
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::{Trace, listing};
use leaseline_engine::verdict::{FindingId, Metric, Verdict};
use leaseline_verify::fixtures::{has_finding, parse};
use leaseline_verify::strategy::lock_scenarios;
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::reference::reference;

/// The longest trace to compare. Longer traces add little coverage, and the reference
/// implementation is slow.
const MAX_RECORDS: usize = 200;

fn run(scenario: &Scenario) -> Run {
    scenario.run().expect("random scenarios are valid")
}

/// The round trip exceeds the request timeout, so the client keeps retrying. The last grant
/// coincides with the end of the run.
#[test]
fn a_lock_regranted_at_the_last_instant_is_held_unknowingly() {
    let file = json!({
        "leaseline": 1,
        "service": { "system": "kafka" },
        "network": { "links": [{ "between": ["A", "service"], "one_way": "5s" }] },
        "clients": [{ "name": "A", "starts": "1.001s", "steps": [{ "acquire": {} }] }],
    });
    let Run { plan, trace, report, .. } = run(&parse(&file));
    assert_eq!(report.is_held_up(), reference(&plan, &trace).is_held_up);
    assert!(has_finding(&report, FindingId::UnawareHolder));
}

#[test]
fn an_addition_after_a_shutdown_is_the_same_deposit() {
    let file = json!({
        "leaseline": 1,
        "network": { "one_way": "5s" },
        "resources": [{ "name": "storage", "initial": 100 }],
        "clients": [{ "name": "A", "steps": [{ "write": { "add": 20 } }] }],
        "faults": [{ "at": "100ms", "shutdown": { "process": "A", "restart_after": "1s" } }],
    });
    let Run { plan, trace, report, .. } = run(&parse(&file));
    assert_eq!(report.metrics.lost_updates, 0);
    assert_eq!(report.metrics, reference(&plan, &trace).metrics);
}

#[test]
fn waiting_for_a_job_that_is_already_done_is_not_unavailability() {
    let file = json!({
        "leaseline": 1,
        "service": { "system": "job-queue" },
        "network": { "one_way": "500ms" },
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "release": {} }] },
            { "name": "B", "starts": "5s", "steps": [{ "acquire": {} }] },
        ],
    });
    let report = run(&parse(&file)).report;
    assert!(report.waits.iter().all(|wait| wait.range.to.micros() < 5_000_000));
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 500, ..Default::default() })]

    #[test]
    fn metrics_match_the_reference_implementation(scenario in lock_scenarios()) {
        let Run { plan, trace, report, .. } = run(&scenario);
        if trace.records.len() > MAX_RECORDS {
            return Ok(());
        }
        let mut expected = reference(&plan, &trace);
        // The reference knows nothing of a queue's finished job, so `waits.rs` checks those waits.
        if scenario.service.is_job_queue() {
            expected.waits.clone_from(&report.waits);
            expected.metrics.longest_unavailable = report.metrics.longest_unavailable;
            expected.is_held_up = report.is_held_up();
        }
        prop_assert_eq!(report.metrics, expected.metrics);

        // The reference does not model late expiry, lock delays or step-downs.
        let is_supported = |finding: &Finding| {
            use FindingId::{ExpiredLate, LockDelay, NeedlessStepDown, WorkStopped};
            !matches!(finding.id, ExpiredLate | LockDelay | NeedlessStepDown | WorkStopped)
        };
        prop_assert_eq!(report.has_finding(FindingId::HalfDone), expected.is_half_done);
        prop_assert_eq!(report.verdict, expected.verdict);
        if report.verdict == Verdict::Harmless && report.findings.iter().all(is_supported) {
            prop_assert_eq!(report.is_held_up(), expected.is_held_up);
        }

        let operations = || report.history.writes.iter().chain(&report.history.reads);
        let stale = operations().filter(|op| op.stale).map(|op| op.record).collect();
        prop_assert_eq!(expected.stale, stale);
        let late = operations().filter(|op| op.late).map(|op| op.record).collect();
        prop_assert_eq!(expected.late, late);
        prop_assert_eq!(expected.overlaps, report.overlaps);
        prop_assert_eq!(expected.waits, report.waits);
    }

    #[test]
    fn a_wrong_balance_or_tally_is_reported_as_harm(scenario in lock_scenarios()) {
        let Run { plan, report, .. } = run(&scenario);
        for resource in plan.run_info.resources() {
            let balances = report.history.balances(resource);
            // The first wrong balance must come from a write that is reported as harmful.
            if let Some(wrong) = balances.iter().find(|next| next.actual != next.expected) {
                prop_assert!(wrong.write.and_then(|write| report.harm(write)).is_some());
            }

            // A tally counts how often one effect happened.
            if plan.run_info.has_effects(resource) {
                let tallies = report.history.tallies_at(resource, Instant::MAX);
                let repeats: u32 = tallies.iter().map(|tally| tally.count.saturating_sub(1)).sum();
                prop_assert!(repeats <= report.metrics.duplicate_effects);
            }
        }
    }

    #[test]
    fn intervals_are_well_formed(scenario in lock_scenarios()) {
        let Run { plan, report, .. } = run(&scenario);
        let is_within_run = |range: &TimeRange| range.from <= range.to && range.to <= plan.until();
        for grant in &report.history.grants {
            prop_assert!(grant.held.first().is_some_and(|first| first.from == grant.at));
            prop_assert!(grant.held.iter().all(is_within_run));
            prop_assert!(grant.held.is_sorted_by(|prev, next| prev.to <= next.from));
        }
        for client in plan.run_info.clients() {
            let beliefs = report.history.beliefs().filter(|belief| belief.client == client);
            let ranges: Vec<_> = beliefs.map(|belief| belief.range).collect();
            prop_assert!(ranges.iter().all(is_within_run));
            prop_assert!(ranges.is_sorted_by(|prev, next| prev.to <= next.from));
        }
    }

    #[test]
    fn a_fence_never_accepts_a_lower_token_than_it_has_seen(scenario in lock_scenarios()) {
        let Run { plan, report, .. } = run(&scenario);
        let has_fence = |resource: &ProcessId| {
            plan.run_info.checks(*resource).iter().any(|check| check.is_fence())
        };
        for resource in plan.run_info.resources().filter(has_fence) {
            let mut highest = None;
            for write in report.history.writes.iter().filter(|write| write.resource == resource) {
                if write.outcome == Outcome::Accepted {
                    prop_assert!(write.token.is_some());
                    prop_assert!(write.token >= highest);
                    highest = write.token;
                }
            }
        }
    }

    #[test]
    fn reports_render_and_refer_to_existing_records(scenario in lock_scenarios()) {
        let Run { plan, trace, report, .. } = run(&scenario);
        let exists = |id: RecordId| id.index() < trace.records.len();
        prop_assert!(!report.key_records.is_empty() || report.history.grants.is_empty());
        for finding in &report.findings {
            prop_assert!(finding.records.iter().all(|record| exists(*record)));
        }

        let sentences = report.findings.iter().filter_map(|it| it.sentence(&plan.run_info));
        let story = story(&plan.run_info, &trace, &report.history);
        for text in sentences.chain(story.into_iter().map(|event| event.text)) {
            let has_stray_space = text.contains("  ") || text.contains(" ,");
            prop_assert!(!has_stray_space, "{}", text);
        }

        let lines = listing(&plan.run_info, &trace, &report.history);
        prop_assert_eq!(lines.lines().count(), trace.records.len());
    }

    #[test]
    fn a_run_meets_the_expectations_generated_from_it(scenario in lock_scenarios()) {
        let Run { plan, trace, report, .. } = run(&scenario);
        let mut printed = scenario::print(&scenario);
        printed["expect"] = expectation(&plan, &trace, &report);
        let text = printed.to_string();
        // Expectations for thousands of writes would exceed the file size limit.
        prop_assume!(text.len() <= 200_000);

        let document = Document::parse(&text);
        let document = document.map_err(|errors| TestCaseError::fail(errors.to_string()))?;
        let Run { plan, report: rerun, .. } = run(&document.scenario);
        let expect = document.expect.as_ref().expect("an `expect` block");
        let differences = compare(expect, &rerun, &plan.run_info);
        prop_assert!(differences.is_empty(), "{}", differences[0]);
    }
}

/// Builds an `expect` block that describes the run as fully as possible.
fn expectation(plan: &Plan, trace: &Trace, report: &Report) -> Value {
    let header = ReportHeader { title: "", variant: None, warnings: &[] };
    let report_json = report.to_json(&plan.run_info, trace, &header);
    let time = |micros: &Value| format!("{}us", micros.as_u64().expect("a number"));
    let array = |key: &str| report_json[key].as_array().expect("a list").clone();

    let expected_grant = |grant: &Value| {
        json!({
            "client": grant["client"],
            "token": grant["token"],
            "at": time(&grant["at_us"]),
        })
    };
    let expected_write = |write: &Value| {
        let mut expected = json!({
            "client": write["client"],
            "resource": write["resource"],
            "value": write["value"],
            "outcome": write["outcome"],
            "at": time(&write["decided_at_us"]),
        });
        if !write["reason"].is_null() {
            expected["reason"] = write["reason"].clone();
        }
        expected
    };
    let finding_ids: Value =
        array("findings").iter().map(|finding| finding["id"].clone()).collect();
    let mut expect = json!({
        "verdict": report_json["verdict"],
        "progress": report_json["progress"],
        "grants": array("grants").iter().map(expected_grant).collect::<Value>(),
        "writes": array("writes").iter().map(expected_write).collect::<Value>(),
        "data": Value::from_iter(plan.run_info.resources().map(|id| {
            (plan.run_info.name(id), report.history.data_at(id, Instant::MAX))
        })),
        "findings": { "has": finding_ids },
    });

    for metric in Metric::ALL {
        let value = report.metrics.get(metric);
        expect[metric.keyword()] =
            if metric.is_duration() { json!(format!("{value}us")) } else { json!(value) };
    }

    expect["holder_at"] = holders_at_grants(plan, report);
    expect
}

/// Returns an object that maps the time of each grant to the name of its client.
fn holders_at_grants(plan: &Plan, report: &Report) -> Value {
    let mut holders = json!({});
    for grant in &report.history.grants {
        // Skip a grant that ends or is replaced at the instant at which it starts.
        let lasts = !grant.held[0].is_empty();
        let is_holder =
            report.history.holder_at(grant.at).is_some_and(|holder| holder.id == grant.id);
        if lasts && is_holder {
            holders[format!("{}us", grant.at.micros())] = json!(plan.run_info.name(grant.client));
        }
    }
    holders
}
