//! Random input on which most kinds of reason occur.

use fastrand::Rng;
use leaseline::scenario::{Preset, System};
use leaseline::sim::protocol::Ttl;
use leaseline::sim::time::Duration;
use leaseline::{Document, Scenario};
use leaseline_design::questionnaire::Work;
use serde_json::{Value, json};

use crate::fixtures::answers;
use crate::guarantees::random_design;
use crate::random::{self, Coordinator};

fn pick<T: Copy>(rng: &mut Rng, options: &[T]) -> T {
    options[rng.usize(..options.len())]
}

fn time(rng: &mut Rng, max_seconds: u32) -> String {
    format!("{}ms", 100 * rng.u32(1..10 * max_seconds))
}

/// Returns a run with faults. One in four uses any key of the format. The others update two
/// resources under any lock service, with retries and restarts.
pub fn random_run(seed: u64) -> Scenario {
    let rng = &mut Rng::with_seed(seed);
    if seed.is_multiple_of(4) {
        let coordinator = if rng.u8(..3) == 0 { Coordinator::Raft } else { Coordinator::Lock };
        let choices: Vec<_> = (0..500).map(|_| rng.u32(..)).collect();
        return random::document(coordinator, &choices).scenario;
    }
    // Some lock services reject some of the settings.
    loop {
        if let Ok(document) = Document::from_value(booking(rng)) {
            return document.scenario;
        }
    }
}

fn booking(rng: &mut Rng) -> Value {
    let names = &["A", "B", "C"][..rng.usize(2..=3)];
    let clients: Vec<_> = names.iter().map(|name| client(rng, name)).collect();
    let faults: Vec<_> = (0..rng.u8(..4)).map(|_| fault(rng, names)).collect();
    let checks = ["none", "none", "token", "version"];
    json!({
        "leaseline": 1,
        "until": "120s",
        "service": { "system": pick(rng, System::ALL).keyword, "ttl": pick(rng, &["10s", "15s"]) },
        "network": { "one_way": pick(rng, &["1ms", "10ms", "100ms"]) },
        "resources": [
            { "name": "bank", "initial": 100, "unit": "$", "check": pick(rng, &checks) },
            { "name": "hall", "initial": 40, "unit": "seats", "check": pick(rng, &checks) },
        ],
        "clients": clients,
        "faults": faults,
    })
}

fn client(rng: &mut Rng, name: &str) -> Value {
    let mut steps = vec![json!({ "acquire": {} })];
    let mut resources = ["bank", "hall"];
    rng.shuffle(&mut resources);
    let resources = &resources[..rng.usize(1..=2)];
    for resource in resources {
        steps.extend([json!({ "read": { "from": resource } }), json!({ "work": time(rng, 3) })]);
    }
    for resource in resources {
        steps.push(json!({ "write": { "add": rng.u8(1..9), "to": resource } }));
    }
    steps.push(json!({ "release": {} }));

    let mut lease =
        json!({ "on_loss": pick(rng, &["ignore", "stop", "restart"]), "retries": rng.u8(..3) });
    if rng.bool() {
        lease["renew_every"] = json!("3s");
        lease["renewal_mode"] = json!(pick(rng, &["grant", "grant", "overwrite"]));
    }
    let pause = |rng: &mut Rng| {
        let scope = pick(rng, &["process", "process", "worker"]);
        json!({ "at": time(rng, 10), "for": time(rng, 25), "scope": scope })
    };
    let pauses: Vec<_> = (0..rng.u8(..2)).map(|_| pause(rng)).collect();
    json!({ "name": name, "starts": time(rng, 4), "lease": lease, "steps": steps, "pauses": pauses })
}

fn fault(rng: &mut Rng, clients: &[&str]) -> Value {
    let client = pick(rng, clients);
    let link = [client, pick(rng, &["service", "bank", "hall"])];
    let kind = pick(rng, &["acquire", "renew", "read", "write", "release"]);
    let message = format!("{client}.{kind}#1{}", pick(rng, &["", ".reply"]));
    let at = time(rng, 12);
    let length = time(rng, 20);
    match rng.u8(..9) {
        0 => json!({ "at": at, "crash": { "process": client, "restart_after": length } }),
        1 => json!({ "at": at, "shutdown": { "process": client } }),
        2 | 3 => json!({ "at": at, "for": length, "partition": { "between": link } }),
        4 => json!({ "at": at, "for": length, "slow": { "between": link, "one_way": "2s" } }),
        5 => json!({ "at": at, "for": length, "service": pick(rng, &["stall", "restart"]) }),
        6 => json!({ "delay": { "message": message, "by": length } }),
        7 => json!({ "duplicate": { "message": message, "after": length } }),
        _ => json!({ "drop": { "message": message } }),
    }
}

/// Returns a design without faults. Two in three use a library, with a random job and TTL.
pub fn random_lock_design(seed: u64) -> Scenario {
    if seed.is_multiple_of(3) {
        return random_design(seed);
    }
    let rng = &mut Rng::with_seed(seed);
    loop {
        let preset = &Preset::all()[rng.usize(..Preset::all().len())];
        let takes = pick(rng, &["200ms", "2s", "12s", "45s", "6m"]);
        let Ok(mut design) = answers(&preset.name, pick(rng, &Work::ALL), takes).design() else {
            continue;
        };
        if rng.bool() {
            let before = design.clone();
            design.set_ttl(Ttl::After(Duration::from_seconds(rng.u64(2..90))));
            design.fold_into_preset(&before);
        }
        if design.run().is_ok() {
            return design;
        }
    }
}
