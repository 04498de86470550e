//! Checks that every gallery scenario and variant meets its expectations.

use leaseline::Run;
use leaseline::check::Severity;
use leaseline::course::gallery::gallery;
use leaseline::model::resource::Check;
use leaseline::report::{Expectation, compare};
use leaseline::run::{compile, unmatched_faults, write_outcome};
use leaseline::scenario::{Document, Scenario};
use leaseline::sim::time::{Duration, Instant};
use leaseline_verify::files;

/// Returns the differences between a run and its expectation.
pub(crate) fn differences(document: &Document) -> Vec<String> {
    let Run { plan, trace, report, .. } = document.scenario.run().expect("a document is valid");
    let expect = document.expect.as_ref().expect("every gallery scenario has an expectation");
    let mismatches = compare(expect, &report, &plan.run_info);
    let mut differences: Vec<String> = mismatches.iter().map(ToString::to_string).collect();
    differences.extend(unmatched_faults(&plan, &trace));
    differences
}

#[test]
fn every_scenario_and_variant_meets_its_expectation() {
    let gallery = gallery().iter().map(|entry| (entry.name.to_owned(), entry.json.to_owned()));
    let cases = files::walk("scenarios/cases").into_iter().map(|file| {
        let text = files::read(&file);
        (file, text)
    });
    let mut failures = Vec::new();
    for (file, json) in gallery.chain(cases) {
        let base = Document::parse(&json).unwrap_or_else(|errors| panic!("{file}: {errors}"));
        let variants = base
            .variants
            .iter()
            .map(|variant| base.variant(&variant.name).expect("a known variant"));
        let names = base.variants.iter().map(|variant| format!(", {}", variant.name));
        let all = [base.clone()].into_iter().chain(variants);
        for (document, name) in all.zip([String::new()].into_iter().chain(names)) {
            for difference in differences(&document) {
                failures.push(format!("{file}{name}: {difference}"));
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

/// Runs a scenario. Returns a summary of its outcome and any mismatches with `expect`.
fn outcome(scenario: &Scenario, expect: &Expectation) -> (String, Vec<String>) {
    let Run { plan, report, .. } = scenario.run().expect("a valid scenario");
    let history = &report.history;
    let grants = history.grants.iter().map(|grant| (grant.client, grant.token, grant.at));
    let writes = history.writes.iter();
    let writes = writes
        .map(|write| (write.client, write.resource, write.outcome, write.reason, write.decided_at));
    let data = plan.run_info.resources().map(|resource| history.data_at(resource, Instant::MAX));
    let harms = report.findings.iter().filter(|finding| finding.id.severity() == Severity::Harm);
    let group = history.group.iter().map(|group| {
        let leaders: Vec<_> =
            group.leaders().map(|leader| (leader.replica, leader.range.from)).collect();
        let reads: Vec<_> =
            group.reads().map(|read| (read.client, read.completed_at, &read.value)).collect();
        format!("{leaders:?}{reads:?}")
    });
    let facts = (
        group.collect::<String>(),
        report.verdict,
        grants.collect::<Vec<_>>(),
        writes.collect::<Vec<_>>(),
        data.collect::<Vec<_>>(),
        harms.map(|finding| finding.id).collect::<Vec<_>>(),
    );
    let differences = compare(expect, &report, &plan.run_info);
    (format!("{facts:?}"), differences.iter().map(ToString::to_string).collect())
}

/// Returns modified copies of a scenario, at least one of which should have a different outcome.
fn mutants(scenario: &Scenario) -> [Scenario; 4] {
    let change = |edit: fn(&mut Scenario)| {
        let mut scenario = scenario.clone();
        edit(&mut scenario);
        scenario
    };
    [
        change(|scenario| {
            scenario
                .resources
                .iter_mut()
                .for_each(|resource| resource.check = Some(Check::None.into()))
        }),
        change(|scenario| scenario.clients.iter_mut().for_each(|client| client.pauses.clear())),
        change(|scenario| scenario.network.one_way = Some(Duration::from_millis(150))),
        change(|scenario| {
            scenario.clients.truncate(1);
            scenario.clients[0].starts = Some(Instant::ZERO + Duration::from_millis(777));
            scenario.faults.clear();
            scenario.network.links.clear();
        }),
    ]
}

/// A recorded expectation fails if and only if the outcome changes.
#[test]
fn recorded_outcome_detects_changes() {
    for entry in gallery() {
        let json = write_outcome(entry.json).expect("a valid scenario");
        assert_eq!(write_outcome(&json).as_ref(), Ok(&json), "{}", entry.name);
        let base = Document::parse(&json).expect("a valid scenario");
        let variants =
            base.variants.iter().map(|variant| (&variant.scenario, variant.expect.as_ref()));
        for (scenario, expect) in
            [(&base.scenario, base.expect.as_ref())].into_iter().chain(variants)
        {
            let expect = expect.expect("the outcome was recorded");
            let (before, differences) = outcome(scenario, expect);
            assert!(differences.is_empty(), "{}: {differences:?}", entry.name);
            let mut altered_count = 0;
            for mutant in mutants(scenario) {
                if compile(&mutant).is_err() {
                    continue;
                }
                let (after, differences) = outcome(&mutant, expect);
                altered_count += usize::from(after != before);
                assert_eq!(
                    after != before,
                    !differences.is_empty(),
                    "{}: {differences:?}\n{before}\n{after}",
                    entry.name
                );
            }
            assert!(altered_count > 0, "{}: no mutant changed the outcome", entry.name);
        }
    }
}
