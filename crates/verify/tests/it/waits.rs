//! A wait has one definition, and the record explains it.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use leaseline_analysis::Analyze as _;
use leaseline_engine::check::IdleHolder;
use leaseline_engine::report::{Headline, IdleWaiter, ReportHeader, Wait, WaitState, story};
use leaseline_engine::scenario::print;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::{plain, short_duration};
use leaseline_engine::{Run, Scenario};
use leaseline_verify::fixtures::{NamedDocument, documents_in, load, parse};
use leaseline_verify::reasons::{crowded_run, random_run};

use crate::invariance::rename;
use crate::reference::waits::{waits, while_work_remains};

const DIRECTORY: &str = "crates/verify/tests/it/regressions/waits";

/// Returns runs under a lock service. Both generators include faults of the service.
fn generated_runs() -> impl Iterator<Item = Scenario> {
    let all = (0..).flat_map(|seed| [crowded_run(seed), random_run(seed)]);
    all.filter(|scenario| scenario.group.is_none()).map(while_work_remains)
}

fn explain(scenario: &Scenario) -> Run {
    scenario.explain().expect("a valid scenario")
}

/// Returns the words that a headline has for a state.
const fn words(state: WaitState) -> &'static str {
    match state {
        WaitState::Held(_, IdleHolder::Paused) => " held the lock while ",
        WaitState::Held(_, IdleHolder::Gone(_)) => " had ",
        WaitState::Held(_, IdleHolder::GaveUp) => " had given up without releasing",
        WaitState::Held(_, IdleHolder::Releasing) => "'s release had not arrived",
        WaitState::Held(_, IdleHolder::Unaware) => " held the lock without knowing",
        WaitState::Uncommitted(_) => "'s uncommitted lock request",
        WaitState::LockDelay => "lock delay",
        WaitState::Free(_, IdleWaiter::Asking) => "'s request had no response",
        WaitState::Free(_, IdleWaiter::NotAsking) => " had not asked again",
        WaitState::Free(_, IdleWaiter::Denied) => "'s requests were denied",
        WaitState::Free(_, IdleWaiter::CutOff) => " could not reach ",
        WaitState::Free(_, IdleWaiter::Paused) => " was paused",
    }
}

/// Returns whether a headline gives the length of `wait`, and a state that no other outlasts.
fn tells(run: &Run, headline: &str, wait: &Wait) -> bool {
    let time_in = |state| {
        let parts = wait.parts.iter().filter(|part| part.state == state);
        parts.fold(Duration::ZERO, |sum, part| sum + part.range.duration())
    };
    let states = || wait.parts.iter().map(|it| it.state).filter(|it| *it != WaitState::LockDelay);
    let most = states().map(time_in).max();
    let is_named = |state| match state {
        WaitState::Held(client, _)
        | WaitState::Free(client, _)
        | WaitState::Uncommitted(client) => {
            headline.contains(&format!("{}{}", run.name(client), words(state)))
        }
        WaitState::LockDelay => headline.contains(words(state)),
    };
    let length = plain(&short_duration(wait.range.duration()));
    let bound = if wait.range.to == run.report.history.end { "at least " } else { "" };
    let is_explained = states().any(|state| Some(time_in(state)) == most && is_named(state));
    headline.contains(&format!("could work for {bound}{length}"))
        && (is_explained || headline.contains("Also, "))
}

#[test]
fn the_waits_and_their_reasons_follow_from_the_raw_records() {
    let mut seen = BTreeSet::new();
    let mut headline_count = 0;
    for scenario in generated_runs().take(1000) {
        let run = explain(&scenario);
        let report = &run.report;
        // The reference is cubic in the number of records.
        if run.trace.records.len() > 2000 {
            continue;
        }
        let file = print(&scenario);
        let expected = waits(&run.plan, &run.trace.records, report.history.end);
        assert_eq!(report.waits, expected, "{file}");
        seen.extend(expected.iter().flat_map(|wait| &wait.parts).map(|part| words(part.state)));

        let longest = expected.iter().map(|wait| wait.range.duration()).max().unwrap_or_default();
        assert_eq!(report.metrics.longest_unavailable, longest, "{file}");
        let headline = plain(&report.headline.to_string());
        assert!(report.headline.word_count() <= Headline::MAX_WORDS, "{headline} {file}");
        assert!(!headline.contains("because"), "{headline} {file}");
        if headline.contains("could work for") {
            let mut candidates = expected.iter().filter(|wait| wait.range.duration() == longest);
            let has_label = run.plan.run_info.pauses.iter().any(|pause| pause.label.is_some());
            assert!(
                has_label || candidates.any(|it| tells(&run, &headline, it)),
                "{headline} {file}"
            );
            headline_count += 1;
        }
    }
    assert!(headline_count >= 100, "{headline_count}");
    assert!(seen.len() >= 11, "{seen:?}");
}

#[test]
fn renaming_a_client_changes_no_cause() {
    let causes = |scenario: &Scenario| {
        let causes = explain(scenario).report.causes.into_iter();
        Vec::from_iter(causes.map(|cause| (cause.path, cause.kind, cause.proof)))
    };
    for scenario in generated_runs().take(400) {
        let mut file = print(&scenario);
        // Long names change what fits into a headline, and these sort in the opposite order.
        for (index, client) in scenario.clients.iter().enumerate() {
            rename(&mut file, &client.name, &format!("the worker {}", 99 - index));
        }
        assert_eq!(causes(&parse(&file)), causes(&scenario), "{file}");
    }
}

#[test]
fn runs_that_were_once_told_wrongly() {
    let mut text = String::new();
    for NamedDocument { name, document } in documents_in(DIRECTORY) {
        let Run { plan, trace, report, .. } = explain(&document.scenario);
        let run_info = &plan.run_info;
        writeln!(text, "{name}: {}: {}", report.title(), report.headline).unwrap();
        for cause in &report.causes {
            writeln!(text, "  cause: {cause}").unwrap();
        }
        for cells in report.table.rows.iter().map(|row| row.cells(run_info)) {
            writeln!(
                text,
                "  row: {}{}: {}, {}",
                cells.client, cells.action, cells.decision, cells.because
            )
            .unwrap();
        }
        for event in story(run_info, &trace, &report.history) {
            writeln!(text, "  {} {}", event.time, event.text).unwrap();
        }
    }
    insta::assert_snapshot!(plain(&text));
}

#[test]
fn a_final_number_is_a_number_in_json() {
    let run = explain(&load(&format!("{DIRECTORY}/nobody-wanted-it.json")).scenario);
    let header = ReportHeader { title: "", variant: None, warnings: &[] };
    let json = run.report.to_json(&run.plan.run_info, &run.trace, &header);
    assert_eq!(json["data"]["storage"], 150);
}
