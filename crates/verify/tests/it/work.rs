//! A run says whether its work got done. The laws here compare that with the final data.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_engine::report::PieceState;
use leaseline_engine::scenario::print;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Rating, Report, Run, Scenario, Verdict};
use leaseline_verify::fixtures::{
    NamedDocument, documents_in, explore_until_known, gallery_document, gallery_variant, load,
    parse,
};
use leaseline_verify::reasons::{crowded_run, random_run};
use serde_json::json;

const DIRECTORY: &str = "crates/verify/tests/it/regressions/work";

fn run(scenario: &Scenario) -> Run {
    scenario.run().expect("a valid scenario")
}

/// Calls `check` with the report of a run that ends early, and with that of the whole run.
fn compare_with_earlier_ends(mut check: impl FnMut(&Report, &Report, &Scenario)) {
    let generated = (0..600).flat_map(|seed| [crowded_run(seed), random_run(4 * seed + 1)]);
    for scenario in generated.chain(documents_in(DIRECTORY).map(|it| it.document.scenario)) {
        let whole = run(&scenario).report;
        for fraction in [2, 3, 5, 9] {
            let until = Instant::ZERO + whole.history.end.since(Instant::ZERO).divided_by(fraction);
            let shorter = Scenario { until: Some(until), ..scenario.clone() };
            check(&run(&shorter).report, &whole, &shorter);
        }
    }
}

#[test]
fn all_deposits_are_done_exactly_if_the_balance_includes_them() {
    let mut finished_count = 0;
    let mut unfinished_count = 0;
    for scenario in (0..3000).map(crowded_run) {
        let file = print(&scenario);
        let Run { plan, report, .. } = run(&scenario);
        // A queue's workers all make the same deposit.
        let are_deposits = file["resources"][0]["unit"] == "$" && !scenario.service.is_job_queue();
        if !are_deposits || report.verdict == Verdict::Harmful || report.cut_off.is_some() {
            continue;
        }
        let clients = file["clients"].as_array().unwrap().iter();
        let sum: i64 = clients.map(|it| it["steps"][3]["write"]["add"].as_i64().unwrap()).sum();
        let storage = plan.run_info.resources().next().unwrap();
        let has_all =
            report.history.data_at(storage, report.history.end) == [format!("${}", 100 + sum)];

        let are_done = report.tally.pieces.iter().all(|piece| piece.state == PieceState::Done);
        assert_eq!(are_done, has_all, "{file}");
        assert_eq!(report.title() == "Harmless, but unfinished", !has_all, "{file}");
        assert_eq!(report.title() == "Harmless", report.progress, "{file}");
        finished_count += usize::from(has_all);
        unfinished_count += usize::from(!has_all);
    }
    assert!(finished_count > 100 && unfinished_count > 100, "{finished_count}, {unfinished_count}");
}

#[test]
fn a_charge_is_unfinished_exactly_if_it_never_happened() {
    let mut unfinished_count = 0;
    for scenario in (0..6000).map(crowded_run) {
        let file = print(&scenario);
        if file["resources"][0]["kind"] != "effects" {
            continue;
        }
        let Run { plan, report, .. } = run(&scenario);
        let storage = plan.run_info.resources().next().unwrap();
        let is_empty = report.history.data_at(storage, report.history.end).is_empty();
        assert_eq!(report.is_unfinished(), is_empty && report.cut_off.is_none(), "{file}");
        unfinished_count += usize::from(is_empty);
    }
    assert!(unfinished_count > 10, "{unfinished_count}");
}

#[test]
fn work_that_is_not_done_stays_so_in_a_longer_run() {
    let mut checked_count = 0;
    compare_with_earlier_ends(|early, whole, scenario| {
        let undone = whole.tally.pieces.iter().filter(|piece| piece.failure().is_some());
        let undone = BTreeSet::from_iter(undone.flat_map(|piece| &piece.writes));
        for failure in early.tally.failures() {
            assert!(undone.contains(&failure.write), "{failure:?} in {}", print(scenario));
            checked_count += 1;
        }
    });
    assert!(checked_count > 500, "{checked_count}");
}

#[test]
fn a_longer_run_never_shortens_a_wait() {
    let mut checked_count = 0;
    compare_with_earlier_ends(|early, whole, scenario| {
        for wait in &early.waits {
            let same = whole.waits.iter().find(|it| it.range.from == wait.range.from);
            assert!(same.is_some_and(|it| it.range.to >= wait.range.to), "{}", print(scenario));
            checked_count += 1;
        }
    });
    assert!(checked_count > 500, "{checked_count}");
}

#[test]
fn the_classic_stories_are_plain_successes() {
    let stories = ["paused-holder", "tokens-33-34"].map(|name| gallery_document(name).scenario);
    for scenario in stories.into_iter().chain([gallery_variant("last-seat", "fenced")]) {
        assert_eq!(run(&scenario).report.title(), "Harmless", "{}", scenario.title);
    }
}

#[test]
fn a_lock_that_one_crash_keeps_for_ever_is_blocked_however_its_waiters_ask() {
    let mut file = print(&load(&format!("{DIRECTORY}/stuck-but-protected.json")).scenario);
    let rating = |file: &_| explore_until_known(&parse(file), Options::default(), 20_000).rating;
    for request in [json!({ "acquire": { "give_up_after": "1s" } }), json!({ "try_acquire": {} })] {
        for client in 0..2 {
            file["clients"][client]["steps"][0]["repeat"]["steps"][0] = request.clone();
        }
        assert_eq!(rating(&file), Rating::Blocked, "{request}");
    }
    // These leases end, although a client that tries once may not see that.
    for system in ["redis", "kubernetes", "dynamodb", "advisory-lock"] {
        file["service"] = json!({ "system": system });
        assert_eq!(rating(&file), Rating::Protected, "{system}");
    }
}

#[test]
fn runs_that_were_once_told_wrongly() {
    let mut text = String::new();
    for NamedDocument { name, document } in documents_in(DIRECTORY) {
        let Run { plan, report, .. } = document.scenario.explain().unwrap();
        writeln!(text, "{}: {}: {}", &name[DIRECTORY.len() + 1..], report.title(), report.headline)
            .unwrap();
        for cause in &report.causes {
            writeln!(text, "  cause: {cause}").unwrap();
        }
        for finding in report.findings.iter().filter_map(|it| it.sentence(&plan.run_info)) {
            writeln!(text, "  {finding}").unwrap();
        }
    }
    insta::assert_snapshot!(plain(&text));
}
