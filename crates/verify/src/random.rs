//! Generates valid lock service and Raft scenarios that cover every key of the format.
//!
//! A scenario is built from a list of numbers, one per decision. After the list ends, each decision
//! takes its simplest option. Proptest shrinks a scenario by using fewer or smaller numbers.

use leaseline_engine::Document;
use leaseline_engine::model::client::{Else, TokenChoice, WriteElse};
use leaseline_engine::model::resource::{Check, ResourceKind};
use leaseline_engine::model::service::{FaultEffect, System};
use leaseline_engine::scenario::PauseCause;
use leaseline_engine::sim::protocol::{LeaseOverrides, ReadMode, SafetyRule};
use leaseline_engine::sim::setting::{Keyword, Setting, SettingKind};
use serde_json::{Value, json};

// Some of the names and strings are awkward, to test quoting and parsing.
const CLIENTS: [&str; 4] = ["A", "B", "worker 2.b", "Жロ"];
const REPLICAS: [&str; 5] = ["R1", "R2", "R3", "R4", "R5"];
const RESOURCES: [&str; 3] = ["storage", "storage1", "storage2"];
const STRINGS: [&str; 5] = ["x", "", "two words", "\"quoted\" \\ \n", "ünï→code 🙂"];

/// The deepest nesting of `repeat` steps.
const MAX_REPEAT_DEPTH: usize = 2;
/// The shortest interval between retries or renewals, in microseconds.
const MIN_PERIOD_MICROS: usize = 200_000;

/// The kind of system that coordinates a scenario's clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Coordinator {
    /// A lock service.
    Lock,
    /// A Raft group.
    Raft,
}

/// Builds the scenario file that `choices` describe.
pub fn document(coordinator: Coordinator, choices: &[u32]) -> Document {
    let mut file = Generator::new(coordinator, choices).scenario();
    remove_nulls(&mut file);
    if let Ok(document) = Document::from_value(file.clone()) {
        return document;
    }

    // Some lock services reject some combinations of settings, but never their own defaults.
    remove_lease_settings(&mut file);
    Document::from_value(file.clone()).unwrap_or_else(|errors| panic!("{errors}\n{file}"))
}

/// Removes the TTL and each client's lease settings.
fn remove_lease_settings(file: &mut Value) {
    if let Some(ttl) = file.pointer_mut("/service/ttl") {
        *ttl = Value::Null;
    }
    for client in file["clients"].as_array_mut().into_iter().flatten() {
        client["lease"] = Value::Null;
    }
    remove_nulls(file);
}

/// Returns names by which a pause can refer to `steps`: labels, and kinds as in `write#1`.
fn step_references(steps: &[Value]) -> Vec<String> {
    let mut names = Vec::new();
    for step in steps.iter().filter(|step| step["repeat"].is_null()) {
        for (key, value) in step.as_object().into_iter().flatten() {
            if key == "label" {
                names.extend(value.as_str().map(str::to_owned));
            } else {
                names.push(format!("{key}#1"));
            }
        }
    }
    names
}

/// Removes keys with a `null` value, which is how the generator marks an omitted key.
pub(crate) fn remove_nulls(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        Value::Object(map) => {
            map.retain(|_, value| !value.is_null());
            map.values_mut().for_each(remove_nulls);
        }
        _ => {}
    }
}

/// Builds a scenario file. Each decision consumes a choice, so the order of the calls matters.
///
/// A `None` becomes a `null`, which leaves its key out. In closures, `g` is this generator.
#[derive(Default)]
struct Generator<'a> {
    /// The choices that have not been used yet.
    choices: std::slice::Iter<'a, u32>,
    is_group: bool,
    /// The lock service. Unused for a Raft group.
    system: System,
    /// The names of the clients.
    clients: &'static [&'static str],
    /// The names of the replicas, or of the lock service.
    nodes: &'static [&'static str],
    /// The names of the resources.
    resources: &'static [&'static str],
    /// The resource that holds a number, if any.
    numeric: Option<&'static str>,
}

impl<'a> Generator<'a> {
    fn new(coordinator: Coordinator, choices: &'a [u32]) -> Self {
        let is_group = coordinator == Coordinator::Raft;
        let mut generator = Self { choices: choices.iter(), is_group, ..Self::default() };
        if is_group {
            generator.nodes = &REPLICAS[..3 + generator.below(3)];
        } else {
            generator.system = generator.pick(System::ALL);
            generator.nodes = &["service"];
        }
        generator.clients = &CLIENTS[..=generator.below(4)];
        generator.resources =
            if generator.one_in(8) { &[] } else { &RESOURCES[..=generator.below(3)] };
        generator.numeric = generator.maybe_pick(generator.resources);
        generator
    }

    /// Consumes a choice, and returns a number less than `n`.
    fn below(&mut self, n: usize) -> usize {
        self.choices.next().map_or(0, |choice| *choice as usize % n)
    }

    /// Returns true for one in `n` choices, and false once the choices have run out.
    fn one_in(&mut self, n: usize) -> bool {
        self.below(n) == n - 1
    }

    fn pick<T: Clone>(&mut self, options: &[T]) -> T {
        options[self.below(options.len())].clone()
    }

    /// Generates a value for one in three choices.
    fn maybe<T>(&mut self, generate: impl FnOnce(&mut Self) -> T) -> Option<T> {
        self.one_in(3).then(|| generate(self))
    }

    fn maybe_pick<T: Clone>(&mut self, options: &[T]) -> Option<T> {
        (!options.is_empty() && self.one_in(3)).then(|| self.pick(options))
    }

    fn maybe_keyword<T: Keyword>(&mut self) -> Option<&'static str> {
        self.maybe_pick(&T::keywords())
    }

    /// Generates at most `max` values.
    fn up_to<T>(&mut self, max: usize, mut generate: impl FnMut(&mut Self) -> T) -> Vec<T> {
        (0..self.below(max + 1)).map(|_| generate(self)).collect()
    }

    /// Returns a positive number of microseconds. Raft works on a shorter time scale than locks do.
    fn micros(&mut self) -> usize {
        // Round values make events coincide, so only some values get an odd part.
        let millis = [1000, 500, 100, 2000, 3000, 5000, 10_000, 250, 15_000, 60, 20_000, 1];
        let odd_part = if self.one_in(4) { self.below(1_000_000) } else { 0 };
        let micros = self.pick(&millis) * 1000 + odd_part;
        if self.is_group { micros / 10 } else { micros }
    }

    fn micros_or_zero(&mut self) -> usize {
        if self.one_in(5) { 0 } else { self.micros() }
    }

    fn positive_duration(&mut self) -> String {
        format!("{}us", self.micros())
    }

    /// Returns an interval that is long enough not to flood the run with retries.
    fn period(&mut self) -> String {
        format!("{}us", self.micros() + MIN_PERIOD_MICROS)
    }

    fn duration(&mut self) -> String {
        format!("{}us", self.micros_or_zero())
    }

    fn instant(&mut self) -> String {
        format!("{}us", self.micros_or_zero() + self.micros_or_zero())
    }

    fn offset(&mut self) -> String {
        let sign = self.pick(&["", "-"]);
        // One offset in three is far larger than the other durations.
        let micros = self.micros_or_zero() * self.pick(&[1, 1, 600]);
        format!("{sign}{micros}us")
    }

    /// Picks two different processes.
    fn two_processes(&mut self) -> [&'static str; 2] {
        let mut all = [self.nodes, self.clients, self.resources].concat();
        let first = all.remove(self.below(all.len()));
        [first, self.pick(&all)]
    }

    fn scenario(&mut self) -> Value {
        json!({
            "leaseline": 1,
            "group": self.is_group.then(|| self.group()),
            "clients": self.clients.iter().map(|name| self.client(name)).collect::<Value>(),
            "resources": self.resources.iter().map(|name| self.resource(name)).collect::<Value>(),
            "network": self.network(),
            "service": (!self.is_group).then(|| self.service()),
            "faults": self.up_to(4, Self::fault),
            "title": self.pick(&STRINGS),
            "summary": self.pick(&STRINGS),
            "began": self.maybe_pick(&["2024-02-29T23:59:55Z", "2026-12-01T03:00:00+05:30"]),
            "source": self.maybe(|g| json!({
                "label": g.pick(&STRINGS),
                "url": g.maybe_pick(&["https://example.org/a?b=c"]),
            })),
            "seed": self.maybe(|g| g.below(1 << 30)),
            "until": self.maybe(|g| format!("{}us", g.micros() + g.micros())),
        })
    }

    fn service(&mut self) -> Value {
        let mut service = self.settings(self.system.settings.iter().map(|entry| &entry.setting));
        service["system"] = json!(self.system.keyword);
        service["ttl"] = json!(self.maybe(|g| g.setting(SettingKind::POSITIVE_OR_NEVER)));
        service["first_token"] = json!(self.maybe(|g| g.below(1 << 20)));
        service["clock"] = json!(self.maybe(Self::clock));
        service["nodes"] = json!(self.up_to(1, |_| json!({ "name": "service" })));
        service
    }

    fn group(&mut self) -> Value {
        let replicas = self.nodes.iter().map(|name| {
            let pauses = self.up_to(1, |g| g.pause(&[]));
            json!({ "name": name, "clock": self.maybe(Self::clock), "pauses": pauses })
        });
        let replicas: Value = replicas.collect();
        let leader = self.nodes[0];
        let followers = &self.nodes[1..];
        json!({
            "replicas": replicas,
            "value": self.maybe_pick(&STRINGS),
            "reads": self.pick(&ReadMode::keywords()),
            "election_timeout": self.maybe_pick(&["400ms", "1500ms"]),
            "heartbeat": self.maybe_pick(&["150ms", "399ms"]),
            "drift_allowance_ppm": self.maybe(|g| g.below(500_001)),
            "answers_in": self.maybe(Self::positive_duration),
            "without": self.maybe_keyword::<SafetyRule>().map(|rule| [rule]),
            "writes_to": self.maybe_pick(self.resources),
            "start": {
                "leader": (!self.one_in(4)).then_some(leader),
                "term": self.maybe(|g| 1 + g.below(50)),
                "followers": self.up_to(1, |g| json!({
                    "name": g.pick(followers),
                    "heard": g.maybe(Self::duration),
                    "first_timeout": g.maybe_pick(&["1500ms", "2s"]),
                })),
            },
            "transfers": self.up_to(1, |g| {
                json!({ "at": g.instant(), "from": leader, "to": g.pick(followers) })
            }),
        })
    }

    /// Returns an object with values for about half of the settings in `table`.
    fn settings(&mut self, table: impl IntoIterator<Item = &'static Setting>) -> Value {
        let entry = |row: &Setting| (row.key, self.one_in(2).then(|| self.setting(row.kind)));
        table.into_iter().map(entry).collect()
    }

    fn setting(&mut self, kind: SettingKind) -> Value {
        match kind {
            SettingKind::Duration { allow_never: true, .. } if self.one_in(4) => json!("never"),
            SettingKind::Duration { allow_zero: false, .. } => json!(self.period()),
            SettingKind::Duration { .. } => json!(self.duration()),
            SettingKind::Number(_) => json!(self.below(4)),
            SettingKind::Keyword(keywords) => json!(self.pick(&keywords())),
        }
    }

    fn clock(&mut self) -> Value {
        json!({
            "rate_ppm": self.maybe(|g| g.below(400_001) as i32 - 200_000),
            "offset": self.maybe(Self::offset),
            "steps": self.up_to(2, |g| json!({ "at": g.instant(), "by": g.offset() })),
        })
    }

    fn resource(&mut self, name: &str) -> Value {
        let is_numeric = self.numeric == Some(name);
        json!({
            "name": name,
            "check": self.maybe(Self::checks),
            "kind": self.maybe_keyword::<ResourceKind>().filter(|_| !is_numeric),
            "initial": is_numeric.then_some(100),
            "unit": self.maybe_pick(&["$", "seats"]).filter(|_| is_numeric),
            "highest_token": self.maybe(|g| g.below(50)),
            "retention": self.maybe(Self::positive_duration),
            "fence_on": self.maybe_pick(&["writes", "reads-and-writes"]),
            "clock": self.maybe(Self::clock),
        })
    }

    /// Returns one check, or two compatible ones.
    fn checks(&mut self) -> Value {
        let has_lock_key = self.system.supports_lock_key && !self.is_group;
        let supported = |check| {
            if check == Check::LockKey && !has_lock_key { Check::Version } else { check }
        };
        let second = supported(self.pick(&[Check::Version, Check::IdempotencyKey, Check::LockKey]));
        let first = supported(self.pick(Check::VALUES));
        // A check that does nothing cannot be combined with another.
        if self.one_in(3) && !first.is_noop() && first != second {
            json!([first.as_keyword(), second.as_keyword()])
        } else {
            json!(first.as_keyword())
        }
    }

    fn network(&mut self) -> Value {
        // The format allows only one link per pair, in either direction.
        let mut pairs = self.up_to(3, Self::two_processes);
        pairs.iter_mut().for_each(|pair| pair.sort_unstable());
        pairs.sort_unstable();
        pairs.dedup();
        let links = pairs.iter().map(|pair| json!({ "between": pair, "one_way": self.duration() }));
        json!({ "links": links.collect::<Value>(), "one_way": self.maybe(Self::duration) })
    }

    fn client(&mut self, name: &str) -> Value {
        let mut steps = self.up_to(7, |g| g.step(MAX_REPEAT_DEPTH));
        // A condition needs a read, so it cannot be drawn along with its write.
        if let Some(sale) = steps.iter_mut().find(|step| step["write"]["add"] == -7) {
            sale["write"]["if"] = json!("enough-left");
            steps.insert(0, json!({ "read": { "from": self.numeric } }));
        }
        json!({
            "name": name,
            "steps": steps,
            "pauses": self.up_to(3, |g| g.pause(&steps)),
            "identity": self.maybe_pick(&["A", "shared identity"]),
            "connects_to": self.maybe_pick(self.nodes),
            "starts": self.maybe(Self::instant),
            "clock": self.maybe(Self::clock),
            "lease": self.one_in(2).then(|| self.settings(LeaseOverrides::SETTINGS)),
        })
    }

    /// Generates a step that contains at most `depth` levels of `repeat`.
    fn step(&mut self, depth: usize) -> Value {
        let has_storage = self.is_group || !self.resources.is_empty();
        // The first seven options need a lock service.
        let first_option = if self.is_group { 7 } else { 0 };
        let option = first_option + self.below(16 - first_option);

        // An option whose condition fails gives a `work` step.
        let mut step = match option {
            0 | 1 => json!({ "acquire": {
                "retry_every": self.maybe(Self::period),
                "give_up_after": self.maybe(Self::positive_duration),
            } }),
            2 => json!({ "try_acquire": { "else": self.maybe_keyword::<Else>() } }),
            3 | 4 => json!({ "check": {
                "how": self.pick(&["local", "service"]),
                "else": self.maybe_keyword::<Else>(),
            } }),
            5 => json!({ "release": {} }),
            6 if has_storage => json!({ "fence_out": {
                "client": self.pick(self.clients),
                "from": self.maybe_pick(self.resources),
            } }),
            7 if has_storage => json!({ "read": {
                "from": self.maybe_pick(self.resources),
                "served_by": self.maybe_pick(&["resource", "own-copy"]).filter(|_| !self.is_group),
            } }),
            8..=10 if has_storage => json!({ "write": self.write() }),
            11 => json!({ "wait": self.duration() }),
            12 => json!({ "wait_until": self.instant() }),
            13 if self.one_in(3) => json!({ "exit": {} }),
            14 if depth > 0 => json!({ "repeat": {
                "times": 1 + self.below(3),
                "every": self.maybe(Self::positive_duration),
                "steps": (0..=self.below(3)).map(|_| self.step(depth - 1)).collect::<Value>(),
            } }),
            _ => json!({ "work": self.duration() }),
        };
        step["label"] = json!(self.maybe_pick(&["label", "write", "last write"]));
        step
    }

    /// Generates the body of a write: an addition, a plain value, or a value with options.
    fn write(&mut self) -> Value {
        if self.numeric.is_some() && self.one_in(2) {
            return json!({ "add": self.pick(&[50, 20, -7]), "to": self.numeric });
        }
        if !self.one_in(2) {
            return json!(self.pick(&STRINGS));
        }
        json!({
            "value": self.pick(&STRINGS),
            "to": self.maybe_pick(self.resources),
            "idempotency_key": self.maybe_pick(&STRINGS),
            "token": self.maybe_keyword::<TokenChoice>(),
            "depends_on_read": self.maybe_pick(&[false, true]),
            "else": self.maybe_keyword::<WriteElse>(),
        })
    }

    /// Generates a pause that starts at an instant, or after one of `steps`.
    fn pause(&mut self, steps: &[Value]) -> Value {
        let after = self.maybe_pick(&step_references(steps));
        json!({
            "at": after.is_none().then(|| self.instant()),
            "after": after,
            "for": self.positive_duration(),
            "cause": self.maybe_keyword::<PauseCause>(),
            "scope": self.maybe_pick(&["process", "worker", "renewer"]),
            "clock": self.maybe_pick(&["runs", "stops"]),
            "run": self.maybe(Self::positive_duration),
            "stall": self.maybe(Self::positive_duration),
        })
    }

    /// Generates the name of a message, such as `A.write#2.reply`. The run may never send it.
    fn message(&mut self) -> String {
        let kinds = ["write", "read", "acquire", "renew", "check", "release"];
        // The clients of a Raft group only write and read.
        let kind = self.pick(if self.is_group { &kinds[..2] } else { &kinds });
        let suffix = self.pick(&["", ".reply", ".try2", ".try2.reply"]);
        format!("{}.{kind}#{}{suffix}", self.pick(self.clients), 1 + self.below(3))
    }

    fn fault(&mut self) -> Value {
        let at = self.instant();
        let duration = self.maybe(Self::positive_duration);
        let [from, to] = self.two_processes();
        // The options from 7 up need a lock service.
        match self.below(if self.is_group { 7 } else { 11 }) {
            0 => json!({ "delay": { "message": self.message(), "by": self.duration() } }),
            1 => json!({ "drop": { "message": self.message() } }),
            2 => json!({ "duplicate": { "message": self.message(), "after": self.duration() } }),
            3 | 4 => {
                let cuts = [
                    json!({ "between": [from, to] }),
                    json!({ "from": from, "to": to }),
                    json!(from),
                ];
                json!({ "at": at, "for": duration, "partition": self.pick(&cuts) })
            }
            5 => {
                let slow = json!({ "between": [from, to], "one_way": self.duration() });
                json!({ "at": at, "for": duration, "slow": slow })
            }
            // Option 6 is sometimes a resource that forgets its fence, and otherwise a crash.
            6 if let Some(resource) = self.maybe_pick(self.resources) => {
                json!({ "at": at, "forget_fence": { "resource": resource } })
            }
            6 => {
                // The clients of a Raft group cannot restart.
                let restart = duration.filter(|_| !self.is_group || !self.clients.contains(&from));
                json!({ "at": at, "crash": { "process": from, "restart_after": restart } })
            }
            7 => {
                let client = self.pick(self.clients);
                json!({ "at": at, "shutdown": { "process": client, "restart_after": duration } })
            }
            _ => self.service_fault(&at, duration),
        }
    }

    /// Generates one of the lock service's own faults.
    fn service_fault(&mut self, at: &str, duration: Option<String>) -> Value {
        let fault = self.pick(&self.system.faults().collect::<Vec<_>>());
        let has_duration = matches!(fault.effect, FaultEffect::Stall | FaultEffect::Restart);
        json!({
            "at": at,
            "for": duration.filter(|_| has_duration),
            "service": fault.keyword,
            "node": self.maybe_pick(self.nodes),
            "by": (fault.effect == FaultEffect::StepClock).then(|| self.offset()),
        })
    }
}
