//! Snapshots the ASCII timeline and report of every gallery scenario and variant.
//!
//! To update, run `INSTA_UPDATE=always cargo test --test it golden` and review `git diff`.

use leaseline::Run;
use leaseline::report::Report;
use leaseline::scenario::Scenario;
use leaseline::trace::ascii;
use leaseline::trace::describe::plain;
use leaseline_verify::fixtures::{NamedDocument, gallery_documents, versions};

/// The scenarios whose list of events is part of the snapshot. They pin its wording; the
/// fingerprints pin the events of the others.
const WITH_EVENTS: [&str; 3] = ["paused-holder", "billing-twice", "leader-paused"];

pub(crate) fn run(scenario: &Scenario) -> Run {
    scenario.explain().expect("a gallery scenario compiles")
}

/// Formats the verdict, its explanation and the findings.
pub(crate) fn format_report(report: &Report) -> String {
    let mut text = format!("{}: {}\n", report.verdict.keyword(), report.headline);
    for link in &report.chain {
        text += &format!("- {}\n", link.sentence);
    }
    for note in &report.notes {
        text += &format!("* {note}\n");
    }
    for finding in &report.findings {
        text += &format!("[{}] {}\n", finding.id.keyword(), finding.sentence);
    }
    text
}

/// Returns settings that store each snapshot in `dir`, under its plain name.
pub(crate) fn snapshot_settings(dir: &str) -> insta::Settings {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path(dir);
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings
}

/// Renders the lanes of the timeline, one for each process, followed by the list of events.
fn timeline(run: &Run) -> String {
    ascii(&run.plan.run_info, &run.trace, &run.report.history)
}

/// Renders only the lanes of the timeline.
fn lanes(run: &Run) -> String {
    let text = timeline(run);
    text.split_once("\n\n").map_or(text.clone(), |(lanes, _)| format!("{lanes}\n"))
}

#[test]
fn golden_timelines_of_the_gallery() {
    let settings = snapshot_settings("golden");
    for NamedDocument { name, document } in gallery_documents() {
        let base = run(&document.scenario);
        let timeline =
            if WITH_EVENTS.contains(&name.as_str()) { timeline(&base) } else { lanes(&base) };
        let mut text = format!("{}\n{timeline}", format_report(&base.report));
        for variant in &document.variants {
            let run = run(&variant.scenario);
            text += &format!(
                "\n== {} ==\n{}\n{}",
                variant.name,
                format_report(&run.report),
                lanes(&run)
            );
        }
        settings.bind(|| insta::assert_snapshot!(name.as_str(), plain(&text)));
    }
}

#[test]
fn timelines_stay_within_100_columns() {
    for NamedDocument { name, document } in gallery_documents() {
        for version in versions(&document) {
            for line in timeline(&run(version.scenario)).lines() {
                assert!(line.chars().count() <= 100, "{name}: {line}");
            }
        }
    }
}

#[test]
fn a_band_shows_a_whole_token_or_none() {
    // A band is the bar that shows one grant in the lock service's lane.
    for NamedDocument { name, document } in gallery_documents() {
        if document.scenario.group.is_some() {
            continue;
        }
        for version in versions(&document) {
            let run = run(version.scenario);
            let tokens = run.report.history.grants.iter().filter_map(|grant| grant.token);
            let tokens: Vec<String> = tokens.map(|token| token.to_string()).collect();

            let lanes = lanes(&run);
            let is_service = |line: &&str| line.starts_with("service") || line.starts_with("node-");
            let service_lane = lanes.lines().find(is_service).expect("a service lane");
            // Each band starts with `[`, followed by its token if there is room.
            for band in service_lane.split('[').skip(1) {
                let digits: String = band.chars().take_while(char::is_ascii_digit).collect();
                assert!(digits.is_empty() || tokens.contains(&digits), "{name}: [{band}");
            }
        }
    }
}
