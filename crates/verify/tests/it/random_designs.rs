//! A sample of `./dev guarantee-check`, which attacks the answer "Protected" on random designs.
//!
//! A design is *covered* if the guarantee analysis finds every access guarded. A *schedule* adds
//! pauses and faults to it. The *oracle* judges harm independently of the monitors.

use leaseline_analysis::Analyze as _;
use leaseline_design::assessment::Stage;
use std::collections::BTreeSet;

use fastrand::Rng;
use leaseline_analysis::explore::{Budget, Options};
use leaseline_engine::Rating;
use leaseline_engine::scenario::FenceOn;
use leaseline_verify::cases;
use leaseline_verify::fixtures::{parse, run, safety_after};
use leaseline_verify::guarantees::{
    Damage, check_monitors, check_soundness, check_stable_analysis, check_stable_answer, damage,
    harmful_schedules, random_design,
};
use serde_json::json;

/// Asserts that `check` passes for each of the first `count` seeds.
fn assert_passes(count: u64, check: impl Fn(u64) -> Result<(), String>) {
    (0..count).try_for_each(check).unwrap_or_else(|failure| panic!("{failure}"));
}

#[test]
fn no_schedule_within_the_assumptions_harms_a_covered_design() {
    const SCHEDULES_PER_DESIGN: usize = 50;
    assert_passes(42, |seed| check_soundness(seed, SCHEDULES_PER_DESIGN));
}

#[test]
fn the_analysis_ignores_timing_and_copies_of_clients() {
    assert_passes(100, check_stable_analysis);
}

#[test]
fn protected_does_not_depend_on_timing_copies_or_the_search() {
    assert_passes(20, check_stable_answer);
}

#[test]
fn the_monitors_report_all_the_damage_that_the_oracle_sees() {
    const SCHEDULES_PER_DESIGN: usize = 30;
    let mut seen = BTreeSet::new();
    for seed in 0..160 {
        seen.extend(
            check_monitors(seed, SCHEDULES_PER_DESIGN)
                .unwrap_or_else(|failure| panic!("{failure}")),
        );
    }
    // An oracle that sees nothing would agree with any monitor.
    assert!(
        seen.is_superset(&[Damage::OldData, Damage::LostUpdate, Damage::DoneTwice].into()),
        "{seen:?}"
    );
}

#[test]
fn a_design_whose_own_run_is_unsafe_is_never_rated_not_known() {
    // With so little to spend, the search misses most harm.
    let options = Options::default().with_budget(Budget { singles: 1, pairs: 1, shards: 1 });
    let mut unsafe_count = 0;
    for seed in 0..cases(150) {
        let design = random_design(seed);
        for attack in harmful_schedules(&mut Rng::with_seed(seed), &design, &[], 100).take(3) {
            let rating = safety_after(&attack.scenario, options, Stage::Safety).rating;
            assert!(rating == Rating::Unprotected, "{}", json!(attack.scenario));
            unsafe_count += 1;
        }
    }
    assert!(unsafe_count >= cases(50), "{unsafe_count}");
}

#[test]
fn the_oracle_sees_a_deposit_that_is_added_twice() {
    let file = json!({
        "leaseline": 1,
        "resources": [{ "name": "account", "check": "version", "initial": 100 }],
        "clients": [{
            "name": "A",
            "lease": { "retries": 1 },
            "steps": [{ "read": {} }, { "write": { "add": 50, "else": "again" } }],
        }],
        "faults": [{ "drop": { "message": "A.write#1.reply" } }],
    });
    assert_eq!(damage(&run(&file)), [Damage::AddedTwice].into());
}

/// Random schedules that did no harm to broken designs would say nothing about covered designs.
#[test]
fn random_schedules_expose_a_fence_that_ignores_reads() {
    let design = json!({
        "leaseline": 1,
        "until": "80s",
        "resources": [{ "name": "account", "check": "token", "initial": 100 }],
        "clients": [{
            "name": "A",
            "steps": [
                { "acquire": {} },
                { "read": {} },
                { "work": "2s" },
                { "write": { "add": 20 } },
            ],
        }],
    });
    let design = parse(&design);

    // Allow only the faults that the repaired design survives.
    let mut fixed = design.clone();
    fixed.resources[0].fence_on = Some(FenceOn::ReadsAndWrites);
    let assumptions = fixed.guarantee().unwrap().assumptions;
    let excluded: Vec<_> = assumptions.iter().map(|assumption| assumption.breach).collect();
    assert!(harmful_schedules(&mut Rng::with_seed(0), &design, &excluded, 1000).next().is_some());
}

#[test]
fn being_blocked_does_not_depend_on_the_number_of_instances() {
    let acquire = json!({ "acquire": {} });
    let write = json!({ "write": { "add": 20 } });
    let never_reads = json!([acquire, write]);
    let fences_out = json!([acquire, { "read": {} }, write, { "fence_out": { "client": "A" } }]);
    for (steps, expected) in [(never_reads, Rating::Blocked), (fences_out, Rating::Protected)] {
        let clients = ["A", "B"].map(|name| json!({ "name": name, "steps": steps }));
        for count in 1..=2 {
            let file = json!({
                "leaseline": 1,
                "resources": [{ "name": "account", "check": "version", "initial": 100 }],
                "clients": clients[..count],
            });
            let budget = Budget { singles: 1, pairs: 1, shards: 1 };
            let options = Options::default().with_budget(budget);
            let conclusion = parse(&file).explore(options).unwrap();
            assert_eq!(conclusion.rating, expected, "{count} of {steps}");
        }
    }
}
