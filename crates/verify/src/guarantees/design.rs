//! Generates designs that are correct or nearly correct.
//!
//! An arbitrary program is almost never covered, so it cannot expose an unsound rule. This generator
//! starts from a standard use of each guard and adds a few mistakes and unusual settings.

use fastrand::Rng;
use leaseline::client::{Else, TokenChoice, WriteElse};
use leaseline::lease::System;
use leaseline::protocol::{LeaseOverrides, ReadMode, SafetyRule};
use leaseline::setting::{Keyword, Kind, Setting};
use leaseline::{Check, Document, Scenario};
use serde_json::{Value, json};

use crate::guarantees::{one_in, pick};
use crate::random::remove_nulls;

const CLIENTS: [&str; 3] = ["A", "B", "C"];
const REPLICAS: [&str; 5] = ["R1", "R2", "R3", "R4", "R5"];
const RESOURCES: [&str; 2] = ["first", "second"];

/// The way the clients use a resource.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Usage {
    Overwrite,
    Update,
    Deposit,
    Effect,
}

/// Returns a valid design without faults. A `system` of `None` stands for a Raft group.
pub(super) fn design(rng: &mut Rng, system: Option<System>) -> Scenario {
    let mut last_error = String::new();
    // Lock services reject some combinations of settings.
    for _ in 0..1000 {
        let mut file = Generator::new(rng, system).file();
        remove_nulls(&mut file);
        match Document::from_value(file) {
            Ok(document) => return document.scenario,
            Err(errors) => last_error = errors.to_string(),
        }
    }
    panic!("no valid design for {system:?}: {last_error}");
}

struct Generator<'a> {
    rng: &'a mut Rng,
    system: Option<System>,
    /// The usage of each resource. In a Raft group, the first entry is for the group's writes.
    usages: Vec<Usage>,
    /// The approximate TTL or election timeout, in milliseconds.
    scale: u64,
}

impl<'a> Generator<'a> {
    fn new(rng: &'a mut Rng, system: Option<System>) -> Self {
        let all = [Usage::Overwrite, Usage::Update, Usage::Deposit, Usage::Effect];
        let count = 1 + usize::from(one_in(rng, 5));
        let usages = (0..count).map(|_| pick(rng, &all)).collect();
        let ttl = |system: System| system.ttl.duration().map_or(10_000, |ttl| ttl.micros() / 1000);
        Self { rng, system, usages, scale: system.map_or(1000, ttl) }
    }

    /// Returns `value` once in `n` calls on average.
    fn rarely<T>(&mut self, n: usize, value: T) -> Option<T> {
        one_in(self.rng, n).then_some(value)
    }

    fn keyword<T: Keyword>(&mut self, n: usize) -> Option<&'static str> {
        one_in(self.rng, n).then(|| pick(self.rng, T::VALUES).as_keyword())
    }

    fn duration(&mut self) -> String {
        format!("{}ms", self.scale * pick(self.rng, &[5, 10, 20, 35, 60, 120]) / 100)
    }

    fn file(&mut self) -> Value {
        let resources: Value = (0..self.usages.len()).map(|index| self.resource(index)).collect();
        json!({
            "leaseline": 1,
            "until": format!("{}ms", 8 * self.scale),
            "service": self.system.map(|system| self.service(system)),
            "group": self.system.is_none().then(|| self.group()),
            "network": { "one_way": format!("{}us", self.scale * pick(self.rng, &[2, 5, 10])) },
            "resources": resources,
            "clients": self.clients(),
        })
    }

    fn service(&mut self, system: System) -> Value {
        let mut service = self.settings(system.settings.iter().map(|(setting, _)| setting), 2);
        let node_count = self.rng.usize(1..=system.nodes.1.min(5));
        service["system"] = json!(system.keyword);
        service["nodes"] = json!(self.rarely(2, node_count));
        service["first_token"] = json!(pick(self.rng, &[None, None, None, Some(0), Some(33)]));
        service
    }

    fn group(&mut self) -> Value {
        let replicas = &REPLICAS[..pick(self.rng, &[3, 3, 3, 4, 5])];
        json!({
            "replicas": replicas.iter().map(|name| json!({ "name": name })).collect::<Value>(),
            "reads": self.keyword::<ReadMode>(1),
            "drift_allowance_ppm": pick(self.rng, &[0, 100_000, 300_000]),
            "answers_in": self.rarely(3, "50ms"),
            "without": self.keyword::<SafetyRule>(3).map(|rule| [rule]),
            "writes_to": self.rarely(3, RESOURCES[0]),
            "start": { "leader": (!one_in(self.rng, 5)).then_some(REPLICAS[0]) },
        })
    }

    /// Sets about one in `n` keyword settings. Durations matter less, so they are set less often.
    fn settings(&mut self, table: impl IntoIterator<Item = &'static Setting>, n: usize) -> Value {
        let entry = |setting: &Setting| {
            let (n, value) = match setting.kind {
                Kind::Keyword(keywords) => (n, json!(pick(self.rng, &keywords()))),
                Kind::Number(_) => (n, json!(self.rng.u8(..3))),
                Kind::Duration { allow_never: true, .. } if one_in(self.rng, 4) => {
                    (3 * n, json!("never"))
                }
                Kind::Duration { .. } => (3 * n, json!(self.duration())),
            };
            (setting.key, self.rarely(n, value))
        };
        table.into_iter().map(entry).collect()
    }

    fn resource(&mut self, index: usize) -> Value {
        let usage = self.usages[index];
        let guards: &[Check] = match usage {
            Usage::Overwrite => &[Check::Token, Check::TokenOneWriter, Check::LockKey],
            Usage::Update | Usage::Deposit => {
                &[Check::Token, Check::Token, Check::TokenOneWriter, Check::LockKey, Check::Version]
            }
            Usage::Effect => &[Check::IdempotencyKey, Check::Token],
        };
        let mut checks = vec![pick(self.rng, guards).keyword()];
        checks.extend(self.keyword::<Check>(3));
        self.rng.shuffle(&mut checks);
        checks.truncate(self.rng.usize(1..=3));
        let kind = if usage == Usage::Effect { "effects" } else { "register" };
        let retention = self.duration();
        json!({
            "name": RESOURCES[index],
            "check": checks,
            "kind": (!one_in(self.rng, 4)).then_some(kind),
            "initial": (usage == Usage::Deposit).then_some(100),
            "fence_on": (!one_in(self.rng, 4)).then_some("reads-and-writes"),
            "retention": self.rarely(10, retention),
        })
    }

    fn clients(&mut self) -> Value {
        let shares_identity = one_in(self.rng, 6);
        let common_seed = self.rng.u64(..);
        let names = &CLIENTS[..pick(self.rng, &[1, 2, 2, 2, 3])];
        let client = |name: &&str| {
            // Clients with the same seed have the same program and settings.
            let seed = if one_in(self.rng, 4) { self.rng.u64(..) } else { common_seed };
            let (rng, usages) = (&mut Rng::with_seed(seed), self.usages.clone());
            let mut twin = Generator { rng, usages, system: self.system, scale: self.scale };
            json!({
                "name": name,
                "identity": if shares_identity { Some("shared") } else { twin.rarely(8, *name) },
                "connects_to": self.node(),
                "starts": self.duration(),
                "lease": twin.lease(),
                "steps": twin.program(name),
            })
        };
        names.iter().map(client).collect()
    }

    fn node(&mut self) -> Option<&'static str> {
        match self.system {
            Some(system) => self.rarely(6, "node-2").filter(|_| system.nodes.1 > 1),
            None => Some(pick(self.rng, &REPLICAS[..3])),
        }
    }

    fn lease(&mut self) -> Value {
        if self.system.is_none() {
            return json!({ "request_timeout": self.duration(), "retries": self.rng.u8(..3) });
        }
        let n = pick(self.rng, &[2, 4, 20]);
        let mut lease = self.settings(LeaseOverrides::SETTINGS, n);
        if one_in(self.rng, 3) {
            lease["renew_every"] = json!(format!("{}ms", self.scale / 3));
        }
        if one_in(self.rng, 3) {
            lease["on_loss"] = json!("ignore");
        }
        lease
    }

    fn program(&mut self, client: &str) -> Vec<Value> {
        let mut steps = Vec::new();
        for (index, usage) in self.usages.clone().into_iter().enumerate() {
            if matches!(usage, Usage::Update | Usage::Deposit) || self.rng.bool() {
                steps.push(self.read(index));
            }
            steps.extend([json!({ "work": self.duration() }), self.write(client, index)]);
        }
        if self.system.is_some() {
            steps = self.maybe_repeat(steps);
            steps.insert(0, self.acquire());
            steps.extend((!one_in(self.rng, 4)).then(|| json!({ "release": {} })));
        } else {
            let round = json!([{ "wait": format!("{}ms", self.rng.u64(20..300)) }, self.read(0)]);
            steps.push(json!({ "repeat": { "times": 8, "steps": round } }));
        }
        while one_in(self.rng, 3) && steps.len() > 1 {
            let [a, b] = [(); 2].map(|()| self.rng.usize(..steps.len()));
            match self.rng.u8(..5) {
                0 => steps.swap(a, b),
                1 => drop(steps.remove(a)),
                _ => steps.insert(a, self.any_step(client)),
            }
        }
        self.maybe_repeat(steps)
    }

    fn maybe_repeat(&mut self, steps: Vec<Value>) -> Vec<Value> {
        if one_in(self.rng, 4) {
            vec![json!({ "repeat": { "times": 2, "steps": steps } })]
        } else {
            steps
        }
    }

    fn any_step(&mut self, client: &str) -> Value {
        let index = self.rng.usize(..self.usages.len());
        match self.rng.u8(..if self.system.is_some() { 7 } else { 3 }) {
            0 => self.read(index),
            1 | 2 => self.write(client, index),
            3 => self.acquire(),
            4 => json!({ "release": {} }),
            5 => json!({ "fence_out": { "client": pick(self.rng, &CLIENTS[..2]) } }),
            _ => json!({ "check": {
                "how": pick(self.rng, &["local", "service"]),
                "else": self.keyword::<Else>(2),
            } }),
        }
    }

    fn acquire(&mut self) -> Value {
        if one_in(self.rng, 4) {
            json!({ "try_acquire": { "else": self.keyword::<Else>(1) } })
        } else {
            json!({ "acquire": {} })
        }
    }

    /// Returns the name of a resource, or `None` for the default resource or the Raft group.
    fn target(&mut self, index: usize) -> Option<&'static str> {
        (index > 0 || one_in(self.rng, 5)).then_some(RESOURCES[index])
    }

    fn read(&mut self, index: usize) -> Value {
        json!({ "read": { "from": self.target(index), "served_by": self.rarely(20, "own-copy") } })
    }

    fn write(&mut self, client: &str, index: usize) -> Value {
        let usage = match self.usages[index] {
            _ if one_in(self.rng, 8) => pick(self.rng, &[Usage::Overwrite, Usage::Update]),
            usage => usage,
        };
        let number = self.rng.u8(..2);
        let (own, shared) = (format!("{client}-{number}"), format!("invoice-{number}"));
        let value = if usage == Usage::Effect { &shared } else { &own };
        let key = match self.rng.u8(..16) {
            0 => Some(&own),
            1 => Some(&shared),
            _ => (usage == Usage::Effect).then_some(value),
        };
        json!({ "write": {
            "value": value,
            "to": self.target(index),
            "add": (usage == Usage::Deposit).then_some(20),
            "depends_on_read": (usage == Usage::Update).then_some(true),
            "idempotency_key": key,
            "token": self.keyword::<TokenChoice>(10),
            "else": self.keyword::<WriteElse>(4),
        } })
    }
}
