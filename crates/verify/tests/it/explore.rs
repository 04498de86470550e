//! Tests the explorer's conclusions and remedies for lock service scenarios.
//!
//! The explorer reruns a design with extra faults, called *moves*, to look for harm.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Budget, Conclusion, Explorer, Options};
use leaseline_engine::Rating;
use leaseline_engine::run::compile;
use leaseline_engine::scenario::{Fault, Pause, PauseStart, Scenario};
use leaseline_engine::sim::kernel::MessageFault;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::verdict::{FindingId, Verdict};
use leaseline_verify::brute_force::{
    BruteForce, Change, ChangeSpace, Grid, MutablePlan, without_faults,
};
use leaseline_verify::fixtures::{
    explore_until_known, gallery_document, gallery_variant, has_finding, parse, replay,
};
use serde_json::json;

/// Loads a gallery scenario. An empty `variant` selects the base scenario.
fn scenario(name: &str, variant: &str) -> Scenario {
    match variant {
        "" => gallery_document(name).scenario,
        _ => gallery_variant(name, variant),
    }
}

fn single_moves() -> Options {
    Options::default().with_moves(1)
}

fn explore(scenario: &Scenario) -> Conclusion {
    scenario.explore(single_moves()).expect("a valid scenario")
}

struct KnownAnswer {
    name: &'static str,
    /// Empty for the base scenario.
    variant: &'static str,
    expected: Rating,
}

/// Scenarios that run quickly, with their expected answers.
const ANSWERS: [KnownAnswer; 14] = [
    KnownAnswer { name: "paused-holder", variant: "", expected: Rating::Protected },
    KnownAnswer { name: "paused-holder", variant: "fencing off", expected: Rating::Unprotected },
    KnownAnswer { name: "paused-holder", variant: "token equality", expected: Rating::Blocked },
    KnownAnswer { name: "crashed-holder", variant: "ttl never", expected: Rating::Blocked },
    KnownAnswer { name: "two-holders", variant: "", expected: Rating::Unprotected },
    KnownAnswer { name: "two-holders-fenced", variant: "", expected: Rating::Protected },
    KnownAnswer {
        name: "check-then-write",
        variant: "paused before the check",
        expected: Rating::Unprotected,
    },
    KnownAnswer { name: "external-api", variant: "", expected: Rating::Unprotected },
    KnownAnswer { name: "external-api", variant: "idempotent", expected: Rating::Protected },
    KnownAnswer {
        name: "fence-not-yet-raised",
        variant: "compare and set",
        expected: Rating::Protected,
    },
    KnownAnswer {
        name: "one-identity-two-processes",
        variant: "names of their own",
        expected: Rating::Unprotected,
    },
    KnownAnswer { name: "plain-file", variant: "stop in time", expected: Rating::Unprotected },
    KnownAnswer { name: "write-in-flight", variant: "fencing on", expected: Rating::Protected },
    KnownAnswer { name: "old-leader", variant: "reads", expected: Rating::Unprotected },
];

#[test]
fn brute_force_agrees_with_the_explorer() {
    let mut search = BruteForce::default();
    let mut rng = fastrand::Rng::with_seed(1);
    for KnownAnswer { name, variant, expected } in ANSWERS {
        let scenario = scenario(name, variant);
        let conclusion = explore(&scenario);
        assert_eq!(conclusion.rating, expected, "{name}, {variant}: {}", conclusion.sentence);
        assert_eq!(
            conclusion.counterexample.is_some(),
            conclusion.coverage.harmful > 0,
            "{name}, {variant}"
        );
        if let Some(counterexample) = &conclusion.counterexample {
            let verdict = replay(counterexample).verdict;
            assert_eq!(verdict, Verdict::Harmful, "{name}, {variant}: {}", conclusion.sentence);
            continue;
        }

        // The explorer found no harm, so a sample of single changes must not find any either.
        let grid = Grid {
            step: Duration::from_millis(500),
            max_duration: conclusion.coverage.bounds.max_duration,
        };
        for base in [without_faults(&scenario), scenario] {
            let changes = ChangeSpace::new(&base, &grid);
            let mut plan = MutablePlan::new(&base, grid.max_duration);
            for _ in 0..300 {
                let change = changes.get(rng.usize(..changes.count()));
                assert!(
                    !search.violates_safety(&mut plan, &[change]),
                    "{name}, {variant}: {change:?}"
                );
            }
        }
    }
}

/// Adds a change to a scenario as its author would: as a pause or a fault.
fn add_change(scenario: &mut Scenario, change: Change) {
    match change {
        Change::Pause { client, at, duration } => {
            let pause = Pause { start: PauseStart::At(at), duration, ..Pause::default() };
            scenario.clients[client.index()].pauses.push(pause);
        }
        Change::Crash { client, at } => {
            let process = scenario.clients[client.index()].name.clone();
            scenario.faults.push(Fault::Crash { process, restart_after: None, at, label: None });
        }
        Change::Message(name, fault) => {
            let message = name.format(&scenario.clients[name.client.index()].name);
            scenario.faults.push(match fault {
                MessageFault::Drop => Fault::Drop { message, label: None },
                MessageFault::Delay(by) => Fault::Delay { message, by, label: None },
                MessageFault::Duplicate(after) => Fault::Duplicate { message, after, label: None },
            });
        }
    }
}

/// The brute-force search must only run plans that a scenario file can express.
#[test]
fn a_brute_force_change_equals_adding_a_pause_or_fault() {
    let max_duration = Duration::from_seconds(30);
    let base = without_faults(&scenario("paused-holder", ""));
    let changes = ChangeSpace::new(&base, &Grid { step: Duration::from_millis(500), max_duration });
    let mut plan = MutablePlan::new(&base, max_duration);
    let mut rng = fastrand::Rng::with_seed(1);
    for _ in 0..500 {
        let change = changes.get(rng.usize(..changes.count()));
        let actual = plan.apply(&[change]);

        let mut expected = Scenario { until: Some(actual.until()), ..base.clone() };
        add_change(&mut expected, change);
        let expected = compile(&expected).expect("a valid scenario").plan;
        assert_eq!(actual.kernel, expected.kernel, "{change:?}");
        assert_eq!(actual.run_info.pauses, expected.run_info.pauses, "{change:?}");
    }
}

/// Builds a scenario in which two clients take turns, and each works for a second.
fn two_clients(ttl: &str, check: &str) -> Scenario {
    two_clients_with_work(ttl, "1s", check)
}

fn two_clients_with_work(ttl: &str, work: &str, check: &str) -> Scenario {
    let steps =
        |value| json!([{ "acquire": {} }, { "work": work }, { "write": value }, { "release": {} }]);
    parse(&json!({
        "leaseline": 1,
        "service": { "ttl": ttl },
        "resources": [{ "name": "storage", "check": check }],
        "clients": [
            { "name": "A", "steps": steps("a") },
            {
                "name": "B",
                "starts": "500ms",
                "lease": { "retry_every": ttl },
                "steps": steps("b"),
            },
        ],
    }))
}

#[test]
fn an_unfenced_lease_is_unprotected_at_any_ttl() {
    for ttl in ["1s", "2s", "10s", "1m", "1h", "10h"] {
        let unfenced = explore(&two_clients(ttl, "none"));
        assert_eq!(unfenced.rating, Rating::Unprotected, "{ttl}: {}", unfenced.sentence);
        let fenced = explore(&two_clients(ttl, "token"));
        assert_eq!(fenced.rating, Rating::Protected, "{ttl}: {}", fenced.sentence);
    }
}

/// A pause causes a violation only if it outlasts the next holder's work.
#[test]
fn long_work_needs_longer_pauses() {
    let mut scenario = two_clients_with_work("10s", "1m", "none");
    for client in &mut scenario.clients {
        client.lease.renew_every = Some(Some(Duration::from_seconds(3)));
    }
    let records_per_step = 100_000;
    assert_eq!(
        explore_until_known(&scenario, single_moves(), records_per_step).rating,
        Rating::Unprotected
    );
}

#[test]
fn enabling_token_resets_defeats_fencing() {
    let scenario = two_clients("10s", "token");
    let budget = Budget { shards: 1, ..Options::default().budget };
    let options = Options::default().with_token_resets(true).with_budget(budget);
    let conclusion = scenario.explore(options).unwrap();
    assert_eq!(conclusion.rating, Rating::Unprotected, "{}", conclusion.sentence);
    let report = replay(&conclusion.counterexample.expect("a counterexample"));
    assert!(has_finding(&report, FindingId::StaleWriteAccepted), "{}", conclusion.sentence);
}

#[test]
fn only_the_analysis_decides_whether_a_design_is_protected() {
    let budget = Budget { singles: 0, pairs: 0, shards: 1 };
    let max_duration = Some(Duration::from_millis(1));
    for options in
        [single_moves().with_budget(budget), single_moves().with_max_duration(max_duration)]
    {
        let answer = |check| two_clients("10s", check).explore(options).unwrap().rating;
        assert_eq!(answer("token"), Rating::Protected);
        assert!(matches!(answer("none"), Rating::Unknown | Rating::Unprotected));
    }
}

#[test]
fn the_result_does_not_depend_on_slicing_or_task_order() {
    let defaults = Options::default();
    let options = defaults.with_budget(Budget { pairs: 100_000, ..defaults.budget });
    for scenario in [two_clients("10s", "none"), two_clients("10s", "token")] {
        let mut explorer = Explorer::new(&scenario, options).unwrap();
        // Run the tasks in reverse order, and in small slices.
        while explorer.step_with(|tasks| tasks.iter_mut().rev().for_each(|task| task.step(500))) {}
        assert_eq!(explorer.conclusion(), scenario.explore(options).unwrap());
    }
}

/// Any node can record a grant. A search that watches only the first node misses the pause that
/// makes B write while A holds the lock.
#[test]
fn writes_are_reordered_around_grants_from_any_node() {
    let file = json!({
        "leaseline": 1,
        "service": { "system": "advisory-lock", "nodes": 2 },
        "resources": [{ "name": "storage", "check": "none" }],
        "network": { "links": [{ "between": ["B", "node-2"], "one_way": "10s" }] },
        "clients": [
            {
                "name": "A",
                "starts": "1s",
                "connects_to": "node-2",
                "steps": [{ "acquire": {} }, { "work": "1s" }, { "release": {} }],
            },
            {
                "name": "B",
                "lease": { "request_timeout": "100ms" },
                "connects_to": "node-2",
                "steps": [
                    { "try_acquire": { "else": "continue" } },
                    { "write": "b" },
                    { "exit": {} },
                ],
            },
        ],
    });
    assert_eq!(explore(&parse(&file)).rating, Rating::Unprotected);
}
