//! Every reason is supported by its evidence. `./dev guarantee-check` tests many more.

use std::collections::BTreeSet;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::cause::fault_impact;
use leaseline_analysis::sweep::RunOutcome;

use leaseline_design::availability;
use leaseline_design::availability::reason::{FigureReason, Lifetime, RenewalGap};
use leaseline_design::questionnaire::Work;
use leaseline_engine::report::evidence::{Consequence, Flaw, Proof};
use leaseline_engine::scenario::Preset;
use leaseline_engine::{FindingId, Offset, Verdict};
use leaseline_verify::files::walk;
use leaseline_verify::fixtures::{answers, load, parse, versions};
use leaseline_verify::reasons::{
    check_blame, check_figures, check_run, crowded_run, fault_paths, random_lock_design, random_run,
};
use serde_json::json;
use strum::VariantNames;

const DIRECTORY: &str = "crates/verify/tests/it/sentences";

/// Asserts that each variant of `Kind` occurs in `seen`, a debug output. Otherwise a producer could
/// stop giving some reason, and its check would never run.
fn assert_each_kind_occurs<Kind: VariantNames>(seen: &str) {
    let words = BTreeSet::from_iter(seen.split(|c: char| !c.is_alphanumeric()));
    let missing: Vec<_> = Kind::VARIANTS.iter().filter(|kind| !words.contains(*kind)).collect();
    assert!(missing.is_empty(), "no case has these kinds: {missing:?}");
}

#[test]
fn every_kind_of_reason_for_a_run_occurs_and_holds() {
    let mut scenarios = Vec::from_iter((0..400).map(random_run));
    for path in
        ["scenarios", DIRECTORY].into_iter().flat_map(walk).filter(|it| it.ends_with(".json"))
    {
        scenarios.extend(versions(&load(&path)).map(|version| version.scenario.clone()));
    }

    let mut seen = String::new();
    for scenario in scenarios {
        let run = scenario.explain().unwrap();
        check_run(&scenario, &run).unwrap_or_else(|claim| panic!("{claim}"));
        for path in fault_paths(&scenario) {
            seen +=
                &format!("{:?} ", fault_impact(&run, &scenario, &path).map(|it| it.consequence));
        }
        seen.extend(run.report.causes.iter().map(|cause| format!("{:?} ", cause.proof)));
    }
    assert_each_kind_occurs::<Consequence>(&seen);
    assert_each_kind_occurs::<Proof>(&seen);
    assert_each_kind_occurs::<Flaw>(&seen);
}

#[test]
fn a_fault_causes_harm_if_it_is_both_necessary_and_enough() {
    let mut blamed_among_several = 0;
    for scenario in (0..1000).map(crowded_run) {
        let run = scenario.explain().unwrap();
        check_blame(&scenario, &run).unwrap_or_else(|claim| panic!("{claim}"));
        let is_explained = run.report.verdict == Verdict::Harmful && !run.report.causes.is_empty();
        blamed_among_several += usize::from(is_explained && fault_paths(&scenario).len() > 1);
    }
    assert!(blamed_among_several >= 50, "{blamed_among_several}");
}

#[test]
fn a_client_that_releases_the_lock_is_not_part_of_a_herd() {
    let run = load("crates/verify/tests/it/writes/small-herd.json").scenario.run().unwrap();
    assert!(!run.report.has_finding(FindingId::ThunderingHerd));
}

#[test]
fn every_kind_of_reason_for_a_figure_occurs_and_holds() {
    // The last four retry a renewal after a timeout, or renew by taking a new grant.
    let generated = (0..40).chain([92, 645, 891, 1464]).map(random_lock_design);
    let locks = [
        "shedlock lockAtLeastFor=10s",
        "dynamodb-lock-client shouldSkipBlockingWait=true",
        "kafka-group renew_every=never",
        "etcd doubt_timeout=5s on_doubt=loss",
    ];
    let presets = Preset::names()
        .into_iter()
        .chain(locks)
        .map(|lock| answers(lock, Work::Failover, "4s").design().unwrap());
    let raft = load("scenarios/leader-paused.json").scenario;
    let mut skewed = answers("shedlock", Work::Failover, "4s").design().unwrap();
    skewed.clients[1].clock.offset = Some(Offset::from_micros(300_000_000));

    let mut seen = String::new();
    for design in generated.chain(presets).chain([raft, skewed]) {
        let figures = availability::measure(&design).unwrap().figures;
        check_figures(&figures).unwrap_or_else(|claim| panic!("{claim}"));
        seen.extend(figures.iter().map(|figure| format!("{:?} ", figure.explanation.reason)));
    }
    assert_each_kind_occurs::<FigureReason>(&seen);
}

#[test]
fn the_reasons_for_the_figures_of_every_shipped_scenario_hold() {
    let mut designs = Vec::new();
    for path in walk("scenarios").into_iter().filter(|it| it.ends_with(".json")) {
        for version in versions(&load(&path)) {
            // Most variants differ only in their faults and checks.
            let design = availability::Design::of(version.scenario).unwrap();
            if !designs.contains(&design) {
                check_figures(&design.measure().figures)
                    .unwrap_or_else(|claim| panic!("{path}: {claim}"));
                designs.push(design);
            }
        }
    }
}

#[test]
fn a_rerun_does_not_prove_a_cause_that_it_leaves_in_place() {
    let scenario = load("scenarios/two-deposits.json").scenario;
    for path in ["service.ttl", "clients[1].steps[0]"] {
        let mut run = scenario.explain().unwrap();
        run.report.causes[0].path = path.to_owned();
        assert!(check_run(&scenario, &run).is_err(), "{path}");
    }
}

#[test]
fn a_headline_may_not_blame_a_pause_that_changes_nothing() {
    let mut file = serde_json::to_value(load("scenarios/two-deposits.json").scenario).unwrap();
    file["clients"][1]["pauses"] = json!([{ "at": "1ms", "for": "1ms" }]);
    let scenario = parse(&file);
    let mut run = scenario.explain().unwrap();
    assert_eq!(check_run(&scenario, &run), Ok(()));

    run.report.causes[0].path = "clients[1].pauses[0]".to_owned();
    assert!(check_run(&scenario, &run).is_err());
}

#[test]
fn a_job_of_another_length_does_not_pass() {
    let design = answers("redis ttl=1s", Work::Update, "2s").design().unwrap();
    let mut figures = availability::measure(&design).unwrap().figures;
    for figure in &mut figures {
        if let Some(FigureReason::Overrun { gap, .. }) = &mut figure.explanation.reason {
            *gap = RenewalGap::Job(gap.length().times(2));
        }
    }
    assert!(check_figures(&figures).is_err());
}

#[test]
fn a_doubled_ttl_does_not_pass_for_a_plain_one() {
    let mut figures =
        availability::measure(&answers("consul", Work::Update, "2s").design().unwrap())
            .unwrap()
            .figures;
    if let Some(FigureReason::Expiry { lifetime, .. }) = &mut figures[0].explanation.reason {
        *lifetime = Lifetime::Ttl(lifetime.length().divided_by(2));
    }
    assert!(check_figures(&figures).is_err());
}

#[test]
fn reported_runs_read_well() {
    let mut lines = Vec::new();
    for path in walk(DIRECTORY) {
        let run = load(&path).scenario.explain().expect("a valid scenario");
        let strip = RunOutcome::of(&run, None).unwrap().label;
        lines.push(format!("{} ({strip}): {}", &path[DIRECTORY.len() + 1..], run.report.headline));
        let story = run.story();
        lines.extend(story.iter().map(|event| format!("  {}", event.text)));
    }
    insta::assert_snapshot!(lines.join("\n"));
}
