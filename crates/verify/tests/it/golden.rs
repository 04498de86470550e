//! Snapshots the report of every gallery scenario and variant.
//!
//! To update, run `INSTA_UPDATE=always cargo test --test it golden` and review `git diff`.

use leaseline_analysis::Analyze as _;
use leaseline_engine::Run;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::trace::describe::plain;
use leaseline_verify::fixtures::{NamedDocument, gallery_documents};

/// The scenarios whose list of events is part of the snapshot. They pin its wording; the
/// fingerprints pin the events of the others.
const WITH_EVENTS: [&str; 3] = ["paused-holder", "billing-twice", "leader-paused"];

pub(crate) fn run(scenario: &Scenario) -> Run {
    scenario.explain().expect("a gallery scenario compiles")
}

/// Formats the headline, the table, the grants and the findings.
pub(crate) fn format_report(run: &Run) -> String {
    let report = &run.report;
    let run_info = &run.plan.run_info;
    let mut text = format!("{}: {}\n", report.verdict.keyword(), report.headline);
    for row in &report.table.rows {
        text += &format!("- {}\n", crate::writes::line(run, row));
    }
    for grant in &report.history.grants {
        let token = grant.token.map_or(String::new(), |token| format!(", token {token}"));
        let end = grant.ended_at().map_or(String::new(), |at| format!(" to {at}"));
        text += &format!("* {} from {}{end}{token}\n", run.name(grant.client), grant.at);
    }
    for finding in &report.findings {
        let sentence = finding.sentence(run_info).unwrap_or_else(|| finding.at.to_string());
        text += &format!("[{}] {sentence}\n", finding.id.keyword());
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

#[test]
fn golden_reports_of_the_gallery() {
    let settings = snapshot_settings("golden");
    for NamedDocument { name, document } in gallery_documents() {
        let base = run(&document.scenario);
        let mut text = format_report(&base);
        if WITH_EVENTS.contains(&name.as_str()) {
            text.extend(base.story().iter().map(|it| format!("{}  {}\n", it.time, it.text)));
        }
        for variant in &document.variants {
            text +=
                &format!("\n== {} ==\n{}", variant.name, format_report(&run(&variant.scenario)));
        }
        settings.bind(|| insta::assert_snapshot!(name.as_str(), plain(&text)));
    }
}
