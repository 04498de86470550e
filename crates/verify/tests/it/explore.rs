//! What an exploration says is true of other runs, too.

use leaseline::explore::{Answer, Budget, Conclusion, Explorer, Options, Remedy};
use leaseline::id::ProcessId;
use leaseline::kernel::MessageFault;
use leaseline::property::{FindingId, Report, Verdict};
use leaseline::scenario::{
    Document, Fault, Pause, PauseStart, Scenario, compile, gallery_entry, simulate,
};
use leaseline::time::Duration;

use leaseline_verify::slow_search::{Change, Changeable, Changes, Grid, Slow, undisturbed};

/// A scenario of the gallery, or a variant of it.
fn scenario(name: &str, variant: &str) -> Scenario {
    let entry = gallery_entry(name).expect("the gallery has it");
    let document = Document::parse(entry.json).expect("the gallery is valid");
    match variant {
        "" => document.scenario,
        _ => document.variant(variant).expect("it has this variant").scenario,
    }
}

fn single_moves() -> Options {
    Options { moves: 1, remedies: false, ..Options::default() }
}

fn explore(scenario: &Scenario) -> Conclusion {
    scenario.explore(single_moves()).expect("a valid scenario")
}

/// The report of the scenario as a person would open it: printed and read again.
fn opened(scenario: &Scenario) -> Report {
    let text = leaseline::scenario::print(scenario).to_string();
    let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}\n{text}"));
    let plan = compile(&document.scenario).expect("a valid scenario").plan;
    Report::new(&plan.run_info, &plan.config(), &simulate(&plan))
}

/// Scenarios of which each run is short, with the answer for each.
const ANSWERS: [(&str, &str, Answer); 14] = [
    ("paused-holder", "", Answer::Protected),
    ("paused-holder", "fencing off", Answer::Unsafe),
    ("paused-holder", "token equality", Answer::Blocked),
    ("crashed-holder", "ttl never", Answer::Blocked),
    ("two-holders", "", Answer::Unsafe),
    ("two-holders-fenced", "", Answer::Protected),
    ("check-then-write", "paused before the check", Answer::Lucky),
    ("external-api", "", Answer::Unsafe),
    ("external-api", "idempotent", Answer::Protected),
    ("fence-not-yet-raised", "compare and set", Answer::Protected),
    ("one-identity-two-processes", "names of their own", Answer::Lucky),
    ("plain-file", "stop in time", Answer::Lucky),
    ("write-in-flight", "fencing on", Answer::Protected),
    ("old-leader", "reads", Answer::Lucky),
];

#[test]
fn a_slow_search_finds_no_harm_where_none_is_said_to_be() {
    let mut slow = Slow::default();
    let mut rng = fastrand::Rng::with_seed(1);
    for (name, variant, expected) in ANSWERS {
        let scenario = scenario(name, variant);
        let conclusion = explore(&scenario);
        assert_eq!(conclusion.answer, expected, "{name}, {variant}: {}", conclusion.sentence);
        assert_eq!(
            conclusion.counterexample.is_some(),
            conclusion.coverage.harmful > 0,
            "{name}, {variant}"
        );
        if let Some(nearest) = &conclusion.counterexample {
            let verdict = opened(nearest).verdict;
            assert_eq!(verdict, Verdict::Violated, "{name}, {variant}: {}", conclusion.sentence);
            continue;
        }
        let grid =
            Grid { step: Duration::from_millis(500), longest: conclusion.coverage.bounds.longest };
        for base in [undisturbed(&scenario), scenario] {
            let changes = Changes::new(&base, &grid);
            let mut base = Changeable::new(&base, grid.longest);
            for _ in 0..300 {
                let change = changes.get(rng.usize(..changes.count()));
                assert!(!slow.does_harm(&mut base, &[change]), "{name}, {variant}: {change:?}");
            }
        }
    }
}

/// What the slow search runs is what a person could write.
#[test]
fn a_change_of_the_slow_search_is_the_scenario_with_one_more_pause_or_fault() {
    let longest = Duration::from_seconds(30);
    let base = undisturbed(&scenario("paused-holder", ""));
    let changes = Changes::new(&base, &Grid { step: Duration::from_millis(500), longest });
    let mut changeable = Changeable::new(&base, longest);
    let mut rng = fastrand::Rng::with_seed(1);
    for _ in 0..500 {
        let change = changes.get(rng.usize(..changes.count()));
        let changed = changeable.with(&[change]);
        let mut written = Scenario { until: Some(changed.until()), ..base.clone() };
        let name = |client: ProcessId| changed.run_info.name(client).to_owned();
        match change {
            Change::Pause(client, at, length) => {
                let pause = Pause { start: PauseStart::At(at), length, ..Pause::default() };
                written.clients[client.index()].pauses.push(pause);
            }
            Change::Crash(client, at) => {
                let process = name(client).into();
                written.faults.push(Fault::Crash { process, restart_after: None, at });
            }
            Change::Message(message, fault) => {
                let message = message.text(&name(message.client));
                written.faults.push(match fault {
                    MessageFault::Drop => Fault::Drop { message },
                    MessageFault::Delay(by) => Fault::Delay { message, by },
                    MessageFault::Duplicate(after) => Fault::Duplicate { message, after },
                });
            }
        }
        let written = compile(&written).expect("a valid scenario").plan;
        assert_eq!(changed.kernel, written.kernel, "{change:?}");
        assert_eq!(changed.run_info.pauses, written.run_info.pauses, "{change:?}");
    }
}

/// Two clients that take turns. A longer TTL makes harm rarer, and no TTL prevents it.
fn unfenced(ttl: u64, check: &str) -> Scenario {
    with_work(ttl, 1, check)
}

/// The same, with work of so many seconds.
fn with_work(ttl: u64, work: u64, check: &str) -> Scenario {
    let text = format!(
        r#"{{ "leaseline": 1, "service": {{ "ttl": "{ttl}s" }},
            "resources": [ {{ "name": "storage", "check": "{check}" }} ],
            "clients": [
              {{ "name": "A", "steps": [ {{ "acquire": {{}} }}, {{ "work": "{work}s" }}, {{ "write": "a" }}, {{ "release": {{}} }} ] }},
              {{ "name": "B", "starts": "500ms", "lease": {{ "retry_every": "{ttl}s" }},
                 "steps": [ {{ "acquire": {{}} }}, {{ "work": "{work}s" }}, {{ "write": "b" }}, {{ "release": {{}} }} ] }} ] }}"#
    );
    Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}")).scenario
}

#[test]
fn no_ttl_protects_a_lease_without_a_fence() {
    for ttl in [1, 2, 10, 60, 3600, 36_000] {
        let without = explore(&unfenced(ttl, "none"));
        assert_eq!(without.answer, Answer::Lucky, "{ttl} s: {}", without.sentence);
        let fenced = explore(&unfenced(ttl, "token"));
        assert_eq!(fenced.answer, Answer::Protected, "{ttl} s: {}", fenced.sentence);
    }
}

/// A pause does harm only if it lasts longer than the work of the next holder.
#[test]
fn long_work_needs_longer_pauses() {
    let mut scenario = with_work(10, 60, "none");
    for client in &mut scenario.clients {
        client.lease.renew_every = Some(Some(Duration::from_seconds(3)));
    }
    let mut explorer = Explorer::new(&scenario, single_moves()).unwrap();
    while explorer.conclusion().answer == Answer::NotKnown && explorer.step(100_000) {}
    assert_eq!(explorer.conclusion().answer, Answer::Lucky);
}

#[test]
fn a_fence_fails_only_where_tokens_begin_again_and_that_is_tried_on_request() {
    let scenario = unfenced(10, "token");
    let budget = Budget { shards: 1, ..Options::default().budget };
    let options = Options { resets_tokens: true, remedies: false, budget, ..Options::default() };
    let conclusion = scenario.explore(options).unwrap();
    assert_eq!(conclusion.answer, Answer::Lucky, "{}", conclusion.sentence);
    let report = opened(&conclusion.counterexample.expect("a schedule that does harm"));
    let is_stale = |found: &leaseline::property::Finding| found.id == FindingId::StaleWriteAccepted;
    assert!(report.findings.iter().any(is_stale), "{}", conclusion.sentence);
}

#[test]
fn pauses_shorter_than_two_ttls_prove_nothing() {
    let scenario = unfenced(10, "token");
    let longest = Some(Duration::from_seconds(19));
    let conclusion = scenario.explore(Options { longest, ..single_moves() }).unwrap();
    assert_eq!(conclusion.answer, Answer::NotKnown);
    assert!(conclusion.sentence.contains("less than twice the TTL"));
}

#[test]
fn the_result_does_not_depend_on_slicing_or_task_order() {
    let defaults = Options::default();
    let options = Options { budget: Budget { pairs: 100_000, ..defaults.budget }, ..defaults };
    for scenario in [unfenced(10, "none"), unfenced(10, "token")] {
        let mut explorer = Explorer::new(&scenario, options).unwrap();
        while explorer.step_with(|tasks| tasks.iter_mut().rev().for_each(|task| task.step(500))) {}
        assert_eq!(explorer.conclusion(), scenario.explore(options).unwrap());
    }
}

#[test]
fn only_a_provisional_answer_survives_an_unfinished_search_of_pairs() {
    let budget = Budget { pairs: 1000, ..Options::default().budget };
    for (provisional, answer) in [(true, Answer::Protected), (false, Answer::NotKnown)] {
        let options = Options { provisional, budget, ..Options::default() };
        let conclusion = unfenced(10, "token").explore(options).unwrap();
        assert_eq!((conclusion.answer, conclusion.coverage.moves), (answer, 1));
    }
}

fn remedies(scenario: &Scenario) -> Vec<Remedy> {
    scenario.explore(Options { moves: 1, ..Options::default() }).expect("a valid scenario").remedies
}

/// A remedy's patch is for the file that its author wrote.
#[test]
fn the_patch_of_a_remedy_makes_the_scenario_that_was_explored() {
    for (name, variant) in [("paused-holder", "fencing off"), ("stop-before-expiry", "taken away")]
    {
        let entry = gallery_entry(name).expect("the gallery has it");
        let document = Document::parse(entry.json).expect("the gallery is valid");
        let document = document.variant(variant).expect("it has this variant");
        let budget = Budget { singles: 0, pairs: 0, shards: 1 };
        let conclusion =
            document.scenario.explore(Options { budget, ..Options::default() }).unwrap();
        assert!(conclusion.remedies.len() > 5, "{name}");
        for remedy in conclusion.remedies {
            let patch = remedy.patch(&document.scenario);
            let mut value = document.value.clone();
            value["variants"] = serde_json::json!({ "better": { "patch": patch } });
            let patched = Document::from_value(value).unwrap_or_else(|errors| panic!("{errors}"));
            let patched = patched.variant("better").expect("it has this variant").scenario;
            assert_eq!(patched, remedy.scenario, "{}", remedy.id);
        }
    }
}

#[test]
fn the_budget_also_bounds_the_search_for_a_pause_limit() {
    let budget = Budget { singles: 0, pairs: 0, shards: 1 };
    let options = Options { budget, ..Options::default() };
    let conclusion = scenario("paused-holder", "fencing off").explore(options).unwrap();
    says(&conclusion.remedies, "renew", "Does not help");
}

#[track_caller]
fn says(remedies: &[Remedy], id: &str, sentence: &str) {
    let remedy = remedies.iter().find(|it| it.id == id).unwrap_or_else(|| panic!("no {id}"));
    let found = leaseline::trace::describe::plain(&remedy.sentence);
    assert!(found.contains(sentence), "{id}: {found}");
}

#[test]
fn remedies_for_a_paused_holder_protect_or_only_move_the_limit() {
    let scenario = scenario("paused-holder", "fencing off");
    let remedies = remedies(&scenario);
    assert_eq!((remedies[0].id, remedies[0].answer), ("token", Answer::Protected));
    says(&remedies, "longer-ttl", "Only moves the limit for this pause, from 7.7 s to 58.7 s.");
    says(&remedies, "renew", "Only moves the limit for this pause, from 7.7 s to 10.7 s.");
    let versions = remedies.iter().find(|it| it.id == "compare-and-set").expect("it can be tried");
    assert_eq!(versions.answer, Answer::Protected, "{}", versions.sentence);
    says(&remedies, "check-first", "freeze A for 3.3 s right after its last check");
    says(&remedies, "token", "It is not enough if clients read before they write.");
    for other in remedies.iter().filter(|it| it.id != "token") {
        assert!(!other.sentence.contains("if clients read"), "{}: {}", other.id, other.sentence);
    }
}

#[test]
fn who_can_never_work_is_offered_what_lets_them() {
    for (name, variant, id) in [
        ("crashed-holder", "ttl never", "leases-end"),
        ("paused-holder", "token equality", "newer-tokens"),
    ] {
        let scenario = scenario(name, variant);
        assert_eq!(explore(&scenario).answer, Answer::Blocked);
        let remedies = remedies(&scenario);
        assert_eq!((remedies[0].id, remedies[0].answer), (id, Answer::Protected));
        says(&remedies, id, "Everybody can work then.");
    }
}

/// Somebody who asks for short pauses gets no answer about longer ones.
#[test]
fn a_chosen_length_holds_for_remedies_too() {
    let scenario = scenario("paused-holder", "fencing off");
    let options =
        Options { moves: 1, longest: Some(Duration::from_seconds(5)), ..Options::default() };
    let remedies = scenario.explore(options).unwrap().remedies;
    let token = remedies.iter().find(|remedy| remedy.id == "token").unwrap();
    assert_eq!(token.answer, Answer::NotKnown);
    assert!(token.sentence.contains("pauses were at most 5.0"), "{}", token.sentence);
}

#[test]
fn an_outside_api_is_offered_keys_and_no_check_that_it_cannot_make() {
    let text = r#"{ "leaseline": 1, "service": { "ttl": "1s" },
        "resources": [ { "name": "payments", "check": "external" } ],
        "clients": [
          { "name": "A", "steps": [ { "acquire": {} }, { "write": { "value": "charge", "idempotency_key": "7" } } ] },
          { "name": "B", "steps": [ { "acquire": {} }, { "write": { "value": "charge", "idempotency_key": "7" } } ] } ] }"#;
    let remedies = remedies(&Document::parse(text).expect("it is valid").scenario);
    assert_eq!((remedies[0].id, remedies[0].answer), ("idempotency-key", Answer::Protected));
    assert!(remedies[1..].iter().all(|it| it.answer != Answer::Protected), "{remedies:#?}");
    for id in ["compare-and-set", "lock-store"] {
        assert!(remedies.iter().all(|it| it.id != id), "{id}");
    }
}

/// Who holds the lock may be noted by any node. The search looked at the first one only, and passed over the
/// pause after which B writes while A holds the lock.
#[test]
fn a_write_is_tried_before_and_after_a_grant_of_any_node() {
    let text = r#"{ "leaseline": 1, "service": { "system": "advisory-lock", "nodes": 2 },
        "resources": [ { "name": "storage", "check": "none" } ],
        "network": { "links": [ { "between": ["B", "node-2"], "one_way": "10s" } ] },
        "clients": [
          { "name": "A", "starts": "1s", "connects_to": "node-2",
            "steps": [ { "acquire": {} }, { "work": "1s" }, { "release": {} } ] },
          { "name": "B", "lease": { "request_timeout": "100ms" }, "connects_to": "node-2",
            "steps": [ { "try_acquire": { "else": "continue" } }, { "write": "b" }, { "exit": {} } ] } ] }"#;
    let scenario = Document::parse(text).expect("it is valid").scenario;
    assert_eq!(explore(&scenario).answer, Answer::Lucky);
}
