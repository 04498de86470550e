//! Snapshots the ASCII timeline and report of every gallery scenario and variant.
//!
//! To update, run `INSTA_UPDATE=always cargo test --test it golden` and review `git diff`.

use leaseline::Run;
use leaseline::report::Report;
use leaseline::scenario::{Document, Scenario};
use leaseline::trace::ascii;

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

/// Renders only the lanes of the timeline.
fn lanes(run: &Run) -> String {
    let text = ascii(&run.plan.run_info, &run.trace, &run.report.history);
    text.split_once("\n\n").map_or(text.clone(), |(lanes, _)| format!("{lanes}\n"))
}

#[test]
fn golden_timelines_of_the_gallery() {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path("golden");
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    for entry in leaseline::course::gallery::gallery() {
        let document = Document::parse(entry.json).expect("a gallery scenario is valid");
        let base = run(&document.scenario);
        let timeline = match WITH_EVENTS.contains(&entry.name) {
            true => ascii(&base.plan.run_info, &base.trace, &base.report.history),
            false => lanes(&base),
        };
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
        settings.bind(|| insta::assert_snapshot!(entry.name, text.replace('\u{a0}', " ")));
    }
}

#[test]
fn timelines_stay_within_100_columns() {
    for entry in leaseline::course::gallery::gallery() {
        let document = Document::parse(entry.json).expect("a gallery scenario is valid");
        for scenario in
            document.variants.iter().map(|variant| &variant.scenario).chain([&document.scenario])
        {
            let run = run(scenario);
            for line in ascii(&run.plan.run_info, &run.trace, &run.report.history).lines() {
                assert!(line.chars().count() <= 100, "{}: {line}", entry.name);
            }
        }
    }
}

#[test]
fn a_band_shows_a_whole_token_or_none() {
    for entry in leaseline::course::gallery::gallery() {
        let document = Document::parse(entry.json).expect("a gallery scenario is valid");
        if document.scenario.group.is_some() {
            continue;
        }
        for scenario in
            document.variants.iter().map(|variant| &variant.scenario).chain([&document.scenario])
        {
            let run = run(scenario);
            let tokens: Vec<String> = run
                .report
                .history
                .grants
                .iter()
                .filter_map(|grant| grant.token)
                .map(|token| token.to_string())
                .collect();
            let lanes = lanes(&run);
            let is_service = |line: &&str| line.starts_with("service") || line.starts_with("node-");
            let service = lanes.lines().find(is_service);
            for band in service.expect("a service lane").split('[').skip(1) {
                let digits: String = band.chars().take_while(char::is_ascii_digit).collect();
                assert!(digits.is_empty() || tokens.contains(&digits), "{}: [{band}", entry.name);
            }
        }
    }
}
