//! What an exploration says is true of other runs, too.

use leaseline::explore::{Answer, Bounds, Conclusion, Exploration, Tested, sort_remedies};
use leaseline::id::ProcessId;
use leaseline::kernel::MessageFault;
use leaseline::property::{FindingId, Report, Verdict};
use leaseline::scenario::{
    Document, Fault, Pause, PauseStart, Scenario, compile, gallery_entry, simulate,
};
use leaseline::time::Duration;

use leaseline_verify::slow_search::{Chance, Change, Changeable, Changes, Grid, Slow, undisturbed};

/// A scenario of the gallery, or a variant of it.
fn scenario(name: &str, variant: &str) -> Scenario {
    let entry = gallery_entry(name).expect("the gallery has it");
    let document = Document::parse(entry.json).expect("the gallery is valid");
    match variant {
        "" => document.scenario,
        _ => document.variant(variant).expect("it has this variant").scenario,
    }
}

/// Everything about schedules with one move.
fn explored(scenario: &Scenario) -> Exploration {
    let bounds = Bounds { moves: 1, ..Bounds::usual(scenario).expect("a valid scenario") };
    let mut exploration = Exploration::new(scenario, bounds).expect("a valid scenario");
    while exploration.step(1_000_000) {}
    exploration
}

fn concluded(scenario: &Scenario) -> Conclusion {
    explored(scenario).conclusion()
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
    let mut chance = Chance(1);
    for (name, variant, expected) in ANSWERS {
        let scenario = scenario(name, variant);
        let conclusion = concluded(&scenario);
        assert_eq!(conclusion.answer, expected, "{name}, {variant}: {}", conclusion.sentence);
        assert_eq!(conclusion.nearest.is_some(), conclusion.tried.harmful > 0, "{name}, {variant}");
        if let Some(nearest) = &conclusion.nearest {
            let verdict = opened(nearest).verdict;
            assert_eq!(verdict, Verdict::Violated, "{name}, {variant}: {}", conclusion.sentence);
            continue;
        }
        let grid =
            Grid { step: Duration::from_millis(500), longest: conclusion.tried.bounds.longest };
        for base in [undisturbed(&scenario), scenario] {
            let changes = Changes::new(&base, &grid);
            let mut base = Changeable::new(&base, grid.longest);
            for _ in 0..300 {
                let change = changes.get(chance.below(changes.len()));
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
    let mut chance = Chance(1);
    for _ in 0..500 {
        let change = changes.get(chance.below(changes.len()));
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
        let without = concluded(&unfenced(ttl, "none"));
        assert_eq!(without.answer, Answer::Lucky, "{ttl} s: {}", without.sentence);
        let fenced = concluded(&unfenced(ttl, "token"));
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
    let bounds = Bounds { moves: 1, ..Bounds::usual(&scenario).expect("a valid scenario") };
    let mut exploration = Exploration::new(&scenario, bounds).expect("a valid scenario");
    while exploration.answer() == Answer::NotKnown && exploration.step(100_000) {}
    assert_eq!(exploration.answer(), Answer::Lucky, "{}", exploration.conclusion().sentence);
}

#[test]
fn a_fence_fails_only_where_tokens_begin_again_and_that_is_tried_on_request() {
    let scenario = unfenced(10, "token");
    let bounds = Bounds { resets_tokens: true, moves: 2, ..Bounds::usual(&scenario).unwrap() };
    let mut exploration = Exploration::new(&scenario, bounds).expect("a valid scenario");
    while exploration.step(1_000_000) {}
    let conclusion = exploration.conclusion();
    assert_eq!(conclusion.answer, Answer::Lucky, "{}", conclusion.sentence);
    let report = opened(&conclusion.nearest.expect("a schedule that does harm"));
    let is_stale = |found: &leaseline::property::Finding| found.id == FindingId::StaleWriteAccepted;
    assert!(report.findings.iter().any(is_stale), "{}", conclusion.sentence);
}

#[test]
fn pauses_shorter_than_two_ttls_prove_nothing() {
    let scenario = unfenced(10, "token");
    let usual = Bounds::usual(&scenario).expect("a valid scenario");
    let bounds = Bounds { longest: Duration::from_seconds(19), moves: 1, ..usual };
    let mut exploration = Exploration::new(&scenario, bounds).expect("a valid scenario");
    while exploration.step(1_000_000) {}
    assert_eq!(exploration.answer(), Answer::NotKnown);
    assert!(exploration.conclusion().sentence.contains("less than twice the TTL"));
}

#[test]
fn slices_come_to_the_same_as_one_long_search() {
    let scenario = scenario("check-then-write", "paused before the check");
    let whole = concluded(&scenario);
    let mut sliced = Exploration::new(&scenario, whole.tried.bounds).expect("a valid scenario");
    assert_eq!(sliced.answer(), Answer::NotKnown, "nothing was tried yet");
    while sliced.step(500) {}
    assert_eq!(sliced.conclusion(), whole);
}

fn remedies(scenario: &Scenario) -> Vec<Tested> {
    let tested = explored(scenario).remedies().into_iter().filter_map(|mut trial| {
        while trial.step(1_000_000) {}
        trial.result()
    });
    let mut tested: Vec<_> = tested.collect();
    sort_remedies(&mut tested);
    tested
}

/// A remedy's patch is for the file that its author wrote.
#[test]
fn the_patch_of_a_remedy_makes_the_scenario_that_was_explored() {
    for (name, variant) in [("paused-holder", "fencing off"), ("stop-before-expiry", "taken away")]
    {
        let entry = gallery_entry(name).expect("the gallery has it");
        let document = Document::parse(entry.json).expect("the gallery is valid");
        let document = document.variant(variant).expect("it has this variant");
        let mut exploration = explored(&document.scenario);
        let mut n_patched = 0;
        for mut trial in exploration.remedies() {
            let Some(tested) = trial.result() else { continue };
            let mut value = document.value.clone();
            value["variants"] = serde_json::json!({ "better": { "patch": tested.patch } });
            let patched = Document::from_value(value).unwrap_or_else(|errors| panic!("{errors}"));
            let patched = patched.variant("better").expect("it has this variant").scenario;
            assert_eq!(&patched, trial.scenario(), "{}", tested.id);
            n_patched += 1;
        }
        assert!(n_patched > 5, "{n_patched}");
    }
}

#[track_caller]
fn says(remedies: &[Tested], id: &str, sentence: &str) {
    let remedy = remedies.iter().find(|it| it.id == id).unwrap_or_else(|| panic!("no {id}"));
    let found = leaseline::trace::words::plain(&remedy.sentence);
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
        assert_eq!(concluded(&scenario).answer, Answer::Blocked);
        let remedies = remedies(&scenario);
        assert_eq!((remedies[0].id, remedies[0].answer), (id, Answer::Protected));
        says(&remedies, id, "Everybody can work then.");
    }
}

/// Somebody who asks for short pauses gets no answer about longer ones.
#[test]
fn a_chosen_length_holds_for_remedies_too() {
    let scenario = scenario("paused-holder", "fencing off");
    let usual = Bounds::usual(&scenario).expect("a valid scenario");
    let bounds = Bounds { moves: 1, longest: Duration::from_seconds(5), ..usual };
    let mut exploration = Exploration::new(&scenario, bounds).expect("a valid scenario");
    while exploration.step(1_000_000) {}
    let mut trials = exploration.remedies();
    let token = trials.iter_mut().find_map(|trial| {
        while trial.step(1_000_000) {}
        trial.result().filter(|it| it.id == "token")
    });
    let token = token.expect("it can be tried");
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
    assert_eq!(explored(&scenario).answer(), Answer::Lucky);
}
