//! Tests which design changes the report offers, and what it says about them.

use leaseline_analysis::explore::{Budget, Options};
use leaseline_course::gallery::gallery_entry;
use leaseline_design::assessment::{Detail, Fix, assess};
use leaseline_design::remedy::patch_between;
use leaseline_engine::Rating;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::{Document, print};
use leaseline_engine::trace::describe::plain;
use leaseline_verify::advice::{NO_SEARCH, changes};
use leaseline_verify::files;
use leaseline_verify::fixtures::{gallery_document, parse};
use serde_json::{Value, json};

/// Returns the file of a variant in the gallery.
fn gallery(name: &str, variant: &str) -> Value {
    gallery_document(name).variant(variant).expect("the variant exists").value
}

/// Builds a design in which two clients do `steps` under the lock. `ME` is the client's name.
fn design(system: &str, resource: &Value, steps: &[Value]) -> Value {
    let mut program = vec![json!({ "acquire": {} })];
    program.extend_from_slice(steps);
    program.push(json!({ "release": {} }));
    let template = json!(program).to_string();

    let client = |name, starts| {
        let steps: Value = template.replace("ME", name).parse().expect("valid JSON");
        json!({ "name": name, "starts": starts, "steps": steps })
    };
    let mut design = json!({
        "leaseline": 1,
        "service": { "system": system },
        "resources": [resource],
        "clients": [client("A", "0s"), client("B", "500ms")],
    });
    design["resources"][0]["name"] = json!("storage");
    design
}

fn overwrite() -> Vec<Value> {
    vec![json!({ "work": "1s" }), json!({ "write": "ME" })]
}

fn read_modify_write() -> Vec<Value> {
    let write = json!({ "write": { "value": "ME", "depends_on_read": true } });
    vec![json!({ "read": {} }), json!({ "work": "1s" }), write]
}

/// Returns a file's remedies, best first, after checking what must hold for every remedy.
fn remedies(file: &Value, budget: Budget) -> Vec<Fix> {
    let scenario = parse(file);
    let remedies = changes(&scenario, budget);
    for remedy in &remedies {
        // A remedy can be saved as a variant.
        let mut file = file.clone();
        file["variants"] =
            json!({ "changed": { "patch": patch_between(&scenario, &remedy.scenario) } });
        let patched = Document::from_value(file)
            .expect("the scenario is valid")
            .variant("changed")
            .expect("the variant exists")
            .scenario;
        assert_eq!(patched, remedy.scenario, "{}", remedy.id);

        // It keeps the kind of each resource, and no other remedy makes the same change.
        for index in 0..scenario.resources.len() {
            assert_eq!(patched.resource_kind(index), scenario.resource_kind(index));
        }
        assert_eq!(remedies.iter().filter(|other| other.scenario == remedy.scenario).count(), 1);
    }
    remedies
}

/// Returns the IDs of the remedies that make the design Protected.
fn protective(remedies: &[Fix]) -> Vec<&str> {
    let protective = remedies.iter().filter(|remedy| remedy.rating == Rating::Protected);
    protective.map(|remedy| remedy.id.as_str()).collect()
}

fn find<'a>(remedies: &'a [Fix], id: &str) -> Option<&'a Fix> {
    remedies.iter().find(|remedy| remedy.id == id)
}

#[test]
fn every_system_has_a_protective_remedy_in_its_own_terms() {
    let mut table = String::new();
    for system in System::ALL {
        let remedies = remedies(&design(system.keyword, &json!({}), &overwrite()), NO_SEARCH);
        assert!(remedies[0].adds_protection, "{system:?}");
        table += &format!("{}\n", system.name);
        for remedy in remedies {
            let mark = if remedy.adds_protection { '+' } else { '-' };
            table += &format!("  {mark} {}\n", plain(&remedy.title));
        }
    }
    insta::assert_snapshot!(table);
}

#[test]
fn a_token_protects_a_paused_holder_and_timing_does_not() {
    let remedies = remedies(&gallery("paused-holder", "fencing off"), Budget::QUICK);
    assert_eq!(protective(&remedies), ["token", "lock-store", "compare-and-set"]);
    for id in ["longer-ttl", "renew", "check-first"] {
        assert_eq!(find(&remedies, id).expect(id).rating, Rating::Unprotected, "{id}");
    }
}

#[test]
fn a_read_modify_write_needs_a_fence_on_reads() {
    for (check, title) in [
        ("token", "Check the token on reads too"),
        ("none", "Send a fencing token with every read and write"),
    ] {
        let file = design("generic", &json!({ "check": check }), &read_modify_write());
        let best = remedies(&file, NO_SEARCH).remove(0);
        assert_eq!((best.title.as_str(), best.rating), (title, Rating::Protected));
    }
}

#[test]
fn a_combination_covers_every_resource() {
    let mut steps = overwrite();
    steps.push(json!({ "write": { "to": "mailer", "value": "statement" } }));
    let mut file = design("generic", &json!({}), &steps);
    let mailer = json!({ "name": "mailer", "check": "external" });
    file["resources"].as_array_mut().unwrap().push(mailer);
    let best = remedies(&file, NO_SEARCH).remove(0);
    let title = "Send a fencing token with every write to storage. \
                 Send an idempotency key that names the work to mailer";
    assert_eq!((best.title.as_str(), best.rating), (title, Rating::Protected));
}

#[test]
fn only_idempotency_keys_protect_an_external_api() {
    let keyed = |key| json!({ "value": "charge", "idempotency_key": key });
    for write in [json!("charge"), keyed("7"), keyed("ME")] {
        let file = design("generic", &json!({ "check": "external" }), &[json!({ "write": write })]);
        let remedies = remedies(&file, NO_SEARCH);
        assert_eq!(protective(&remedies), ["idempotency-key"]);
        for id in ["token", "compare-and-set", "lock-store"] {
            assert!(find(&remedies, id).is_none(), "{id}");
        }
    }
}

#[test]
fn extending_a_visibility_timeout_helps_but_only_a_key_protects() {
    let file = files::read("scenarios/cases/wolverine-4023-slow-handler.json");
    let remedies = remedies(&file.parse().unwrap(), NO_SEARCH);
    assert_eq!(protective(&remedies), ["idempotency-key"]);
    assert!(find(&remedies[..3], "renew").is_some());
}

#[test]
fn an_idle_timeout_is_treated_like_a_ttl() {
    let mut file = design("advisory-lock", &json!({}), &overwrite());
    file["service"]["idle_timeout"] = json!("15s");
    let remedies = remedies(&file, NO_SEARCH);
    let longer = print(&find(&remedies, "longer-ttl").unwrap().scenario);
    assert_eq!(longer["service"], json!({ "system": "advisory-lock", "idle_timeout": "1m" }));
    assert!(find(&remedies, "renew").is_some());
}

#[test]
fn keys_are_no_remedy_for_a_stale_overwrite() {
    let write = json!({ "write": { "value": "ME", "idempotency_key": "ME" } });
    let remedies =
        remedies(&design("generic", &json!({ "kind": "register" }), &[write]), NO_SEARCH);
    assert_eq!(remedies[0].id, "token");
    assert!(find(&remedies, "idempotency-key").is_none());
}

#[test]
fn a_design_without_a_lock_gets_only_compare_and_set() {
    let mut file = design("generic", &json!({ "kind": "register" }), &[]);
    for client in 0..2 {
        file["clients"][client]["steps"] = json!(read_modify_write());
    }
    let remedies = remedies(&file, NO_SEARCH);
    assert_eq!(protective(&remedies), ["compare-and-set"]);
    assert_eq!(remedies.len(), 1);
}

#[test]
fn rejecting_a_stale_write_is_not_blocking() {
    let mut file = design("generic", &json!({}), &overwrite());
    // A's work outlasts its lease, so a fence would reject its write even without faults.
    file["clients"][0]["steps"][1]["work"] = json!("15s");
    assert_eq!(protective(&remedies(&file, NO_SEARCH))[0], "token");
}

#[test]
fn a_longer_ttl_stays_within_the_limit_of_the_server() {
    struct Case {
        system: &'static str,
        ttl: &'static str,
        /// The TTL that the remedy proposes, if there is room to raise it.
        expected: Option<&'static str>,
    }

    let cases = [
        Case { system: "zookeeper", ttl: "60s", expected: None },
        Case { system: "zookeeper", ttl: "30s", expected: Some("1m") },
        Case { system: "azure-blob", ttl: "60s", expected: None },
        Case { system: "azure-blob", ttl: "20s", expected: Some("1m") },
    ];

    for Case { system, ttl, expected } in cases {
        let mut file = design(system, &json!({}), &overwrite());
        file["service"]["ttl"] = json!(ttl);
        let remedies = remedies(&file, NO_SEARCH);
        let longer = find(&remedies, "longer-ttl")
            .map(|remedy| print(&remedy.scenario)["service"]["ttl"].take());
        assert_eq!(longer, expected.map(Value::from), "{system}, {ttl}");
    }
}

#[test]
fn a_blocked_design_gets_a_remedy_that_restores_progress() {
    let fenced = |system| design(system, &json!({ "check": "token" }), &overwrite());
    for (file, id) in [
        (gallery("crashed-holder", "ttl never"), "leases-end"),
        (gallery("paused-holder", "token equality"), "newer-tokens"),
        (fenced("advisory-lock"), "token-source"),
    ] {
        let best = remedies(&file, NO_SEARCH).remove(0);
        assert_eq!((best.id.as_str(), best.rating), (id, Rating::Protected), "{file}");
    }
    // A counter lets writes through, but can repeat after a failover.
    let redis = remedies(&fenced("redis"), NO_SEARCH);
    assert!(!find(&redis, "token-source").expect("a repair").adds_protection);
    assert_eq!(protective(&redis)[0], "lock-store");
}

#[test]
fn a_protected_design_lists_only_the_safeguards_that_it_needs() {
    for (resource, expected) in [
        (
            json!({ "check": "token", "fence_on": "reads-and-writes" }),
            &["token", "fence-reads"][..],
        ),
        (json!({ "check": ["token", "version"] }), &["version"]),
    ] {
        let file = design("generic", &resource, &read_modify_write());
        let options = Options::default().with_moves(1).with_budget(NO_SEARCH);
        let report = assess(&parse(&file), options, Detail::Full);
        let safeguards = report.unwrap().advice.unwrap().safeguards;
        assert_eq!(safeguards.iter().map(|safeguard| &safeguard.id).collect::<Vec<_>>(), expected);
    }
}

#[test]
fn moving_the_data_into_the_lock_service_warns_if_that_service_loses_writes() {
    for (system, warns) in [("redis", true), ("etcd", false)] {
        let remedies = remedies(&design(system, &json!({}), &overwrite()), NO_SEARCH);
        let is_warning = |remedy: &Fix| remedy.explanation().contains("lose the data itself");
        assert_eq!(remedies.iter().any(is_warning), warns, "{system}");
    }
}

#[test]
fn a_cloud_api_is_never_asked_to_check_tokens() {
    let file = gallery_entry("kubernetes-split-brain").unwrap().json.parse().unwrap();
    assert!(remedies(&file, NO_SEARCH).iter().all(|remedy| remedy.id != "token"));
}

#[test]
fn a_remedy_keeps_an_identifier_as_typed() {
    let mut file = design("generic", &json!({}), &overwrite());
    file["resources"][0]["name"] = json!("orders-db");
    file["resources"][0]["check"] = json!("token-equal");
    let title = &remedies(&file, NO_SEARCH)[0].title;
    assert!(title.contains(" orders-db "), "{title}");
}
