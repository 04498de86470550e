//! Runs the scenarios in `regressions/`, each of which once gave a wrong result.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_design::assessment::Stage;
use leaseline_engine::sim::protocol::{Payload, RaftMessage};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::{Rating, Run, Scenario};
use leaseline_verify::fixtures::{NamedDocument, documents_in, load, safety_after};

const DIRECTORY: &str = "crates/verify/tests/it/regressions";

fn scenario(name: &str) -> Scenario {
    load(&format!("{DIRECTORY}/{name}.json")).scenario
}

fn run(name: &str) -> Run {
    scenario(name).explain().expect("a valid scenario")
}

#[test]
fn each_scenario_meets_its_expectation() {
    for NamedDocument { name, document } in documents_in(&format!("{DIRECTORY}/laws")) {
        let run = document.scenario.run().expect("a valid scenario");
        assert_eq!(run.check(&document.expect.expect("an `expect` block")), [], "{name}");
        assert_eq!(run.report.cut_off, None, "{name}");
    }
}

#[test]
fn an_unsupported_setting_leaves_a_design_protected() {
    let design = scenario("laws/ignored-setting");
    assert_eq!(safety_after(&design, Options::default(), Stage::Safety).rating, Rating::Protected);
}

#[test]
fn a_process_that_has_exited_is_not_paused() {
    assert_eq!(run("laws/paused-after-exit").report.history.pauses.len(), 1);
}

#[test]
fn a_log_is_repaired_with_a_few_dozen_messages() {
    let run = run("laws/raft-log-repair");
    let healed_at = Instant::from_micros(3_100_000);
    let entries = run.report.history.messages.iter().filter(|message| {
        message.sent_at >= healed_at
            && run.name(message.to) == "A"
            && matches!(
                message.payload,
                Payload::Raft(RaftMessage::AppendEntries { entry: Some(_), .. })
            )
    });
    // A lacks 11 entries.
    assert!((11..40).contains(&entries.count()));
}

#[test]
fn a_client_that_starts_over_waits_for_the_answer_but_sends_no_retry() {
    assert_eq!(run("cure/stop-before-expiry").final_data("storage").unwrap(), ["$170"]);
    for name in ["cure/slow-write", "cure/resend-after-stop"] {
        let run = run(name);
        let headline = run.report.headline.to_string();
        assert_eq!(run.final_data("storage").unwrap(), ["$120"], "{name}");
        assert!(run.report.is_unfinished() && headline.contains("A stopped waiting"), "{headline}");
    }
}
