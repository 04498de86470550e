//! Every reason is supported by its evidence. `./dev guarantee-check` tests many more.

use leaseline::analysis::sweep::RunOutcome;
use leaseline::report::evidence::{Circumstance, Event, HolderFate};
use leaseline::{Run, Scenario};
use leaseline_design::availability;
use leaseline_design::availability::reason::{FigureReason, Lifetime};
use leaseline_design::questionnaire::Work;
use leaseline_verify::files::walk;
use leaseline_verify::fixtures::{answers, load, versions};
use leaseline_verify::reasons::{check_figures, check_run, random_lock_design, random_run};

const DIRECTORY: &str = "crates/verify/tests/it/sentences";

fn example(name: &str) -> Scenario {
    load(&format!("{DIRECTORY}/{name}.json")).scenario
}

fn assert_supported(scenario: &Scenario) {
    check_run(scenario, &scenario.explain().expect("a valid scenario"))
        .unwrap_or_else(|claim| panic!("{claim}"));
}

#[test]
fn the_reasons_of_shipped_and_reported_runs_hold() {
    for path in
        ["scenarios", DIRECTORY].into_iter().flat_map(walk).filter(|it| it.ends_with(".json"))
    {
        versions(&load(&path)).for_each(|version| assert_supported(version.scenario));
    }
}

#[test]
fn the_reasons_of_generated_runs_hold() {
    (0..400).for_each(|seed| assert_supported(&random_run(seed)));
}

#[test]
fn the_reasons_for_the_figures_of_generated_designs_hold() {
    // The last three retry a renewal after a timeout, or renew by taking a new grant.
    for seed in (0..40).chain([645, 891, 1464]) {
        let figures = availability::measure(&random_lock_design(seed)).unwrap().figures;
        check_figures(&figures).unwrap_or_else(|claim| panic!("{claim}"));
    }
}

/// Asserts that the checker objects once `falsify` has changed the circumstances of a run.
fn assert_caught(scenario: &Scenario, falsify: fn(&mut Circumstance, &Run)) {
    let original = scenario.explain().expect("a valid scenario");
    let mut run = scenario.explain().expect("a valid scenario");
    for circumstance in run.report.fault_impacts.iter_mut().flat_map(|it| &mut it.circumstance) {
        falsify(circumstance, &original);
    }
    assert!(check_run(scenario, &run).is_err());
}

#[test]
fn a_revived_lease_does_not_pass_for_one_that_was_kept() {
    let path = walk("scenarios").into_iter().find(|path| path.contains("altinn-18506")).unwrap();
    assert_caught(&load(&path).scenario, |circumstance, run| {
        if let Circumstance::Holder { client, fate, .. } = circumstance {
            let write = run.report.history.writes.iter().rfind(|write| write.client == *client);
            *fate = HolderFate::OutlivedTtl { write: write.unwrap().record };
        }
    });
}

#[test]
fn another_write_does_not_pass_for_a_retry() {
    assert_caught(&example("never-retried"), |circumstance, run| {
        if let Circumstance::Lost { name, sent, retry } = circumstance {
            let mut messages = run.report.history.messages.iter();
            let next = messages.find(|it| {
                it.record > sent.record && it.from == name.client && it.name.kind == name.kind
            });
            *retry = next.map(|it| Event { record: it.record, at: it.sent_at });
        }
    });
}

#[test]
fn a_read_of_another_resource_does_not_pass_for_a_fresh_one() {
    assert_caught(&example("read-before-the-pause"), |circumstance, run| {
        if let Circumstance::Holder { client, fate: HolderFate::Ended { fresh_read, .. }, .. } =
            circumstance
        {
            *fresh_read = run
                .report
                .history
                .reads
                .iter()
                .rfind(|it| it.client == *client)
                .map(|it| it.record);
        }
    });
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
        let strip = RunOutcome::of(&run).unwrap().label;
        lines.push(format!("{} ({strip}): {}", &path[DIRECTORY.len() + 1..], run.report.headline));
        let story = run.report.story(&run.plan.run_info);
        lines.extend(story.iter().map(|link| format!("  {}", link.text)));
    }
    insta::assert_snapshot!(lines.join("\n"));
}
