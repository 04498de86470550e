//! Random input on which most kinds of reason occur.

use fastrand::Rng;
use leaseline_design::questionnaire::Work;
use leaseline_engine::model::resource::Check;
use leaseline_engine::scenario::{Preset, System};
use leaseline_engine::sim::protocol::Ttl;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::{Document, Scenario};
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
    let faults: Vec<_> =
        (0..rng.u8(..4)).map(|_| fault(rng, names, &["service", "bank", "hall"])).collect();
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

fn fault(rng: &mut Rng, clients: &[&str], servers: &[&str]) -> Value {
    let client = pick(rng, clients);
    let link = [client, pick(rng, servers)];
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

/// Returns a run of the kind that users draw: two to five clients take turns on one resource of any
/// kind and check, and up to five pauses and faults get in their way.
pub fn crowded_run(seed: u64) -> Scenario {
    let rng = &mut Rng::with_seed(seed);
    // Some lock services reject some of the settings.
    loop {
        if let Ok(document) = Document::from_value(crowd(rng)) {
            return document.scenario;
        }
    }
}

fn crowd(rng: &mut Rng) -> Value {
    let names = &["A", "B", "C", "D", "E"][..rng.usize(2..=5)];
    let data = pick(rng, &["money", "money", "money", "seats", "register", "log", "effects"]);
    let mut resource = match data {
        "money" => json!({ "initial": 100, "unit": "$" }),
        "seats" => json!({ "initial": rng.u8(1..5), "unit": "seats" }),
        kind => json!({ "kind": kind }),
    };
    let check =
        if rng.bool() { pick(rng, &[Check::None, Check::Token]) } else { pick(rng, &Check::ALL) };
    resource["name"] = json!("storage");
    resource["check"] = json!(check.keyword());
    if check.is_fence() && rng.bool() {
        resource["fence_on"] = json!("reads-and-writes");
    }

    let mut clients = Vec::new();
    for name in names {
        let mut write = match data {
            "money" => json!({ "add": 10 * rng.u8(1..9) }),
            "seats" => json!({ "add": -1, "if": "enough-left" }),
            "effects" => json!({ "value": "charge", "if": "not-done" }),
            _ => json!({ "value": format!("from {name}"), "depends_on_read": rng.bool() }),
        };
        if check == Check::IdempotencyKey {
            write["idempotency_key"] = json!(if data == "effects" { "invoice" } else { name });
        }
        let steps = json!([{ "acquire": {} }, { "read": {} }, { "work": time(rng, 4) }, { "write": write }, { "release": {} }]);
        let lease = json!({ "retries": pick(rng, &[0, 0, 1]) });
        clients.push(json!({ "name": name, "starts": time(rng, 4), "lease": lease, "steps": steps, "pauses": [] }));
    }

    let mut faults = Vec::new();
    for _ in 0..rng.u8(1..=5) {
        if rng.u8(..5) < 3 {
            let mut pause = json!({ "for": time(rng, 25) });
            match rng.bool() {
                true => pause["after"] = json!("read"),
                false => pause["at"] = json!(time(rng, 15)),
            }
            let pauses = clients[rng.usize(..names.len())]["pauses"].as_array_mut();
            pauses.expect("each client has a list of pauses").push(pause);
        } else {
            faults.push(fault(rng, names, &["service", "storage"]));
        }
    }
    let system = if rng.bool() { "generic" } else { pick(rng, System::ALL).keyword };
    json!({
        "leaseline": 1,
        "service": { "system": system, "ttl": "10s" },
        "network": { "one_way": "100ms" },
        "resources": [resource],
        "clients": clients,
        "faults": faults,
    })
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Validity;

    /// The generators try again after an invalid file, which would hide a rule that rejects too much.
    #[test]
    fn most_generated_runs_are_valid() {
        for generate in [booking, crowd] {
            let mut validity = Validity::default();
            for seed in 0..500 {
                validity.keep(Document::from_value(generate(&mut Rng::with_seed(seed))));
            }
            validity.assert_at_most(15);
        }
    }
}
