//! Every scenario and variant of the gallery meets its expectation.

use leaseline::property::{Expectation, Report, Severity, compare};
use leaseline::resource::Check;
use leaseline::scenario::{
    Document, Scenario, compile, gallery, simulate, unmatched_faults, write_outcome,
};
use leaseline::time::{Duration, Instant};
use leaseline_verify::files;

/// Returns the differences between a run and its expectation.
fn differences(document: &Document) -> Vec<String> {
    let plan = compile(&document.scenario).expect("a document is valid").plan;
    let trace = simulate(&plan);
    let report = Report::new(&plan.run_info, &plan.config(), &trace);
    let expect = document.expect.as_ref().expect("every scenario of the gallery expects something");
    let mismatches = compare(expect, &report, &plan.run_info);
    let mut differences: Vec<String> = mismatches.iter().map(ToString::to_string).collect();
    differences.extend(unmatched_faults(&plan, &trace));
    differences
}

#[test]
fn every_scenario_and_variant_comes_to_what_is_expected() {
    let gallery = gallery().iter().map(|entry| (entry.name.to_owned(), entry.json.to_owned()));
    let cases = files::below("scenarios/cases").into_iter().map(|file| {
        let text = files::read(&file);
        (file, text)
    });
    let mut wrong = Vec::new();
    for (file, json) in gallery.chain(cases) {
        let base = Document::parse(&json).unwrap_or_else(|errors| panic!("{file}: {errors}"));
        let variants = base.variants.iter().map(|v| base.variant(&v.name).expect("it exists"));
        let names = base.variants.iter().map(|v| format!(", {}", v.name));
        let all = [base.clone()].into_iter().chain(variants);
        for (document, name) in all.zip([String::new()].into_iter().chain(names)) {
            for difference in differences(&document) {
                wrong.push(format!("{file}{name}: {difference}"));
            }
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// What a run comes to, and where it differs from an expectation.
fn outcome(scenario: &Scenario, expect: &Expectation) -> (String, Vec<String>) {
    let plan = compile(scenario).expect("it can be run").plan;
    let report = Report::new(&plan.run_info, &plan.config(), &simulate(&plan));
    let history = &report.history;
    let grants = history.grants.iter().map(|it| (it.client, it.token, it.at));
    let writes = history.writes.iter();
    let writes = writes.map(|it| (it.client, it.resource, it.outcome, it.reason, it.decided));
    let data = plan.run_info.resources().map(|it| history.data_at(it, Instant::MAX));
    let harms = report.findings.iter().filter(|it| it.id.severity() == Severity::Harm);
    let group = history.group.iter().map(|it| {
        let leaders: Vec<_> = it.leaders().map(|it| (it.replica, it.range.from)).collect();
        let reads: Vec<_> = it.reads().map(|it| (it.client, it.answered, &it.value)).collect();
        format!("{leaders:?}{reads:?}")
    });
    let facts = (
        group.collect::<String>(),
        report.verdict,
        grants.collect::<Vec<_>>(),
        writes.collect::<Vec<_>>(),
        data.collect::<Vec<_>>(),
        harms.map(|it| it.id).collect::<Vec<_>>(),
    );
    let differences = compare(expect, &report, &plan.run_info);
    (format!("{facts:?}"), differences.iter().map(ToString::to_string).collect())
}

/// The scenario after changes of which at least one alters the outcome of any scenario.
fn changed(scenario: &Scenario) -> [Scenario; 4] {
    let change = |edit: fn(&mut Scenario)| {
        let mut scenario = scenario.clone();
        edit(&mut scenario);
        scenario
    };
    [
        change(|it| it.resources.iter_mut().for_each(|it| it.check = Some(Check::None.into()))),
        change(|it| it.clients.iter_mut().for_each(|it| it.pauses.clear())),
        change(|it| it.network.one_way = Some(Duration::from_millis(150))),
        change(|it| {
            it.clients.truncate(1);
            it.clients[0].starts = Some(Instant::ZERO + Duration::from_millis(777));
            it.faults.clear();
            it.network.links.clear();
        }),
    ]
}

/// What is written as the present outcome holds, until a change alters the outcome.
#[test]
fn the_present_outcome_makes_a_check() {
    for entry in gallery() {
        let written = write_outcome(entry.json).expect("it can be written");
        assert_eq!(write_outcome(&written).as_ref(), Ok(&written), "{}", entry.name);
        let base = Document::parse(&written).expect("it is valid");
        let variants = base.variants.iter().map(|it| (&it.scenario, it.expect.as_ref()));
        for (scenario, expect) in
            [(&base.scenario, base.expect.as_ref())].into_iter().chain(variants)
        {
            let expect = expect.expect("it has been written");
            let (now, differences) = outcome(scenario, expect);
            assert!(differences.is_empty(), "{}: {differences:?}", entry.name);
            let mut n_altered = 0;
            for changed in changed(scenario) {
                if compile(&changed).is_err() {
                    continue;
                }
                let (then, differences) = outcome(&changed, expect);
                n_altered += usize::from(then != now);
                assert_eq!(
                    then != now,
                    !differences.is_empty(),
                    "{}: {differences:?}\n{now}\n{then}",
                    entry.name
                );
            }
            assert!(n_altered > 0, "{}: no change altered anything", entry.name);
        }
    }
}
