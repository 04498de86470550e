//! Checks that every gallery scenario and variant meets its expectations.

use leaseline_analysis::explore::without_faults;
use leaseline_course::gallery::gallery;
use leaseline_engine::Run;
use leaseline_engine::WarningKind;
use leaseline_engine::model::resource::Check;
use leaseline_engine::run::{compare, compile, write_outcome};
use leaseline_engine::scenario::{Document, Expectation, PauseStart, Scenario};
use leaseline_engine::sim::protocol::Outcome::Accepted;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::verdict::Severity;
use leaseline_verify::fixtures::{
    NamedDocument, Version, documents_in, gallery_document, gallery_documents, gallery_variant,
    versions,
};

/// Returns the differences between the run of a scenario and its expectation.
pub(crate) fn differences(scenario: &Scenario, expect: Option<&Expectation>) -> Vec<String> {
    let Run { plan, report, warnings, .. } = scenario.run().expect("a valid scenario");
    let mismatches = compare(expect.expect("an `expect` block"), &report, &plan.run_info);
    let mut differences: Vec<String> = mismatches.iter().map(ToString::to_string).collect();
    // An example may show a fault that comes too late, but never one on a message that is not sent.
    let unused = warnings.iter().filter(|warning| {
        warning.kind == WarningKind::UnusedFault && warning.path.ends_with(".message")
    });
    differences.extend(unused.map(ToString::to_string));
    differences
}

#[test]
fn every_scenario_and_variant_meets_its_expectation() {
    let mut failures = Vec::new();
    for NamedDocument { name, document } in
        gallery_documents().chain(documents_in("scenarios/cases"))
    {
        for Version { variant, scenario, expect } in versions(&document) {
            for difference in differences(scenario, expect) {
                failures.push(format!("{name} {variant}: {difference}"));
            }
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn a_classic_figure_cites_its_source_and_has_a_summary_of_two_sentences() {
    let classics: Vec<_> =
        gallery().iter().filter(|entry| entry.group == "Classic figures").collect();
    assert!(!classics.is_empty());
    for entry in classics {
        let scenario = Document::parse(entry.json).expect("a valid file").scenario;
        assert!(scenario.source.is_some_and(|source| source.url.is_some()), "{}", entry.name);
        assert_eq!(scenario.summary.split(". ").count(), 2, "{}", entry.name);
    }
}

/// The result of a run, compared with an expectation.
struct Outcome {
    /// The facts that a recorded expectation must pin down, one per line.
    facts: String,
    mismatches: Vec<String>,
}

fn outcome(scenario: &Scenario, expect: &Expectation) -> Outcome {
    let run = scenario.run().expect("a valid scenario");
    let mismatches = run.check(expect);
    Outcome { facts: facts(&run), mismatches: mismatches.iter().map(ToString::to_string).collect() }
}

fn facts(Run { plan, report, .. }: &Run) -> String {
    let history = &report.history;
    let mut facts = format!("{:?}\n", report.verdict);
    for grant in &history.grants {
        facts += &format!("grant to {:?} of {:?} at {:?}\n", grant.client, grant.token, grant.at);
    }
    for write in &history.writes {
        facts += &format!(
            "write by {:?} to {:?}: {:?} ({:?}) at {:?}\n",
            write.client, write.resource, write.outcome, write.reason, write.decided_at
        );
    }
    for resource in plan.run_info.resources() {
        facts += &format!("data {:?}\n", history.data_at(resource, Instant::MAX));
    }
    for finding in &report.findings {
        if finding.id.severity() == Severity::Harm {
            facts += &format!("harm {:?}\n", finding.id);
        }
    }
    if let Some(group) = &history.group {
        for leader in group.leaders() {
            facts += &format!("leader {:?} from {:?}\n", leader.replica, leader.range.from);
        }
        for read in group.reads() {
            facts += &format!(
                "read by {:?} of {:?} at {:?}\n",
                read.client, read.value, read.completed_at
            );
        }
    }
    facts
}

/// Returns modified copies of a scenario, at least one of which should have a different outcome.
/// Some of them may be invalid.
fn mutants(scenario: &Scenario) -> [Scenario; 4] {
    let mut unchecked = scenario.clone();
    for resource in &mut unchecked.resources {
        resource.check = Some(Check::None.into());
    }

    let mut unpaused = scenario.clone();
    for client in &mut unpaused.clients {
        client.pauses.clear();
    }

    let mut other_latency = scenario.clone();
    other_latency.network.one_way = Some(Duration::from_millis(150));

    // Faults and links may refer to the clients that are removed.
    let mut single_client = scenario.clone();
    single_client.clients.truncate(1);
    single_client.clients[0].starts = Some(Instant::ZERO + Duration::from_millis(777));
    single_client.faults.clear();
    single_client.network.links.clear();

    [unchecked, unpaused, other_latency, single_client]
}

/// `write_outcome` records the outcome of a run in the file's `expect` block. That expectation must
/// fail if and only if the outcome changes.
#[test]
fn recorded_outcome_detects_changes() {
    for entry in gallery() {
        let json = write_outcome(entry.json).expect("a valid scenario");
        // Recording the outcome again changes nothing.
        assert_eq!(write_outcome(&json).as_ref(), Ok(&json), "{}", entry.name);
        let base = Document::parse(&json).expect("a valid scenario");

        for Version { scenario, expect, .. } in versions(&base) {
            let expect = expect.expect("the outcome was recorded");
            let before = outcome(scenario, expect);
            assert!(before.mismatches.is_empty(), "{}: {:?}", entry.name, before.mismatches);

            let mut altered_count = 0;
            for mutant in mutants(scenario).iter().filter(|mutant| compile(mutant).is_ok()) {
                let after = outcome(mutant, expect);
                let is_altered = after.facts != before.facts;
                altered_count += usize::from(is_altered);
                assert_eq!(
                    is_altered,
                    !after.mismatches.is_empty(),
                    "{}: {:?}\n{}\n{}",
                    entry.name,
                    after.mismatches,
                    before.facts,
                    after.facts
                );
            }
            assert!(altered_count > 0, "{}: no mutant changed the outcome", entry.name);
        }
    }
}

fn charges(scenario: &Scenario) -> usize {
    let run = Scenario { until: None, ..scenario.clone() }.run().expect("a valid scenario");
    let writes = run.report.history.writes.iter();
    writes.filter(|it| run.name(it.resource) == "payments" && it.outcome == Accepted).count()
}

#[test]
fn without_a_fault_the_billing_job_charges_everyone_once_whenever_its_servers_start() {
    for Version { variant, scenario, .. } in versions(&gallery_document("billing-twice")) {
        assert_eq!(scenario.clients[0].steps, scenario.clients[1].steps, "{variant:?}");
        for client in 0..2 {
            for millis in (0..50_000).step_by(500) {
                let mut moved = without_faults(scenario);
                moved.clients[client].starts = Some(Instant::ZERO + Duration::from_millis(millis));
                assert_eq!(charges(&moved), 3, "{variant:?}: client {client} at {millis} ms");
            }
        }
    }
}

#[test]
fn a_pause_between_the_run_record_and_a_charge_repeats_that_charge() {
    let mut scenario = gallery_variant("billing-twice", "run record");
    for record in ["write#1", "write#3", "write#5"] {
        scenario.clients[0].pauses[0].start = PauseStart::After(record.to_owned());
        assert_eq!(charges(&scenario), 4, "{record}");
    }
}
