//! Generates designs at the edge of what the analysis covers.
//!
//! An arbitrary program is almost never covered, so it cannot expose an unsound rule, and a
//! textbook program has no surprises. This generator starts from a textbook design and takes a
//! random walk. It keeps every edit after which the design is still covered, so it ends up wherever
//! the analysis is too generous.
//!
//! All durations are fractions of a *time scale*: the TTL, or a Raft group's election timeout. In
//! the lists and ranges of options, repetition makes an option more likely.

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_engine::model::client::{Else, TokenChoice, WriteElse};
use leaseline_engine::model::resource::ResourceKind;
use leaseline_engine::model::service::{System, SystemSetting};
use leaseline_engine::scenario::{Check, FenceOn, step_count};
use leaseline_engine::sim::protocol::{LeaseOverrides, Outcome, ReadMode, SafetyRule};
use leaseline_engine::sim::setting::{Keyword, Setting, SettingKind};
use leaseline_engine::{Document, Scenario};
use serde_json::{Value, json};

use crate::guarantees::{one_in, pick};
use crate::random::remove_nulls;

const CLIENTS: [&str; 3] = ["A", "B", "C"];
const REPLICAS: [&str; 5] = ["R1", "R2", "R3", "R4", "R5"];
const RESOURCES: [&str; 2] = ["first", "second"];
/// The maximum number of edits that a walk tries.
const MAX_EDITS: usize = 60;
/// The number of top-level steps beyond which a program does not grow.
const MAX_STEPS: usize = 12;
/// The number of walks after which the generator concludes that no design is covered.
const MAX_WALKS: usize = 10_000;
/// The time scale of a lock service whose locks never expire.
const SCALE_WITHOUT_TTL_MS: u64 = 10_000;
/// The time scale of a Raft group: its default election timeout.
const GROUP_SCALE_MS: u64 = 1000;
/// The length of a run, as a multiple of the time scale.
pub(super) const SCALES_PER_RUN: u64 = 8;

/// The way the clients use a resource.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Usage {
    /// Writes that replace the value, whatever it is.
    Overwrite,
    /// Writes that are computed from a read.
    Update,
    /// Additions to a number.
    Deposit,
    /// Effects with an idempotency key, such as charges.
    Effect,
    /// Effects, most of which are computed from a read.
    DependentEffect,
}

/// Returns a design without faults that is covered and has a write accepted. A `system` of `None`
/// stands for a Raft group.
///
/// # Panics
///
/// Panics if the analysis covers no design for `system`.
pub(super) fn covered_design(rng: &mut Rng, system: Option<System>) -> Scenario {
    Generator::walk(rng, system).design
}

/// Returns a valid design without faults, which is a few edits away from a covered one.
pub(super) fn design(rng: &mut Rng, system: Option<System>) -> Scenario {
    let mut generator = Generator::walk(rng, system);
    for _ in 0..generator.rng.usize(2..12) {
        generator.try_edit(|_| true);
    }
    generator.design
}

/// Returns the design in `file`, or `None` if an edit has made the file invalid or too long.
fn parse(file: &Value) -> Option<Scenario> {
    let mut file = file.clone();
    remove_nulls(&mut file);
    let design = Document::from_value(file).ok()?.scenario;
    // The checks copy a client, and the result must still be within the format's limit.
    let steps: u64 = design.clients.iter().map(|client| step_count(&client.steps)).sum();
    (steps <= 400).then_some(design)
}

fn is_covered(design: &Scenario) -> bool {
    design.guarantee().is_ok_and(|guarantee| guarantee.has_accesses() && guarantee.is_covered())
}

/// Returns whether the design does anything that a fault could spoil. A Raft group is assumed to.
fn gets_write_accepted(design: &Scenario) -> bool {
    design.group.is_some()
        || design.run().is_ok_and(|run| {
            run.report.history.writes.iter().any(|write| write.outcome == Outcome::Accepted)
        })
}

struct Generator {
    rng: Rng,
    /// The lock service, or `None` for a Raft group.
    system: Option<System>,
    /// The usage of each resource. In a Raft group, the first entry is for the group's writes.
    usages: Vec<Usage>,
    /// The approximate TTL or election timeout.
    scale_ms: u64,
    /// The design so far. A `null` stands for an omitted key.
    file: Value,
    /// The result of parsing `file`.
    design: Scenario,
}

impl Generator {
    /// Edits textbook designs at random until one is covered and has a write accepted.
    fn walk(rng: &mut Rng, system: Option<System>) -> Self {
        for _ in 0..MAX_WALKS {
            let mut generator = Self::textbook(rng.fork(), system);
            let Some(design) = parse(&generator.file).filter(is_covered) else { continue };
            generator.design = design;
            // After a long walk, few programs are plain enough for the oracle to count their rounds.
            let is_plain_job =
                generator.usages == [Usage::Deposit] && one_in(&mut generator.rng, 3);
            let max_edits = if is_plain_job { MAX_EDITS / 10 } else { MAX_EDITS };
            for _ in 0..generator.rng.usize(..max_edits) {
                generator.try_edit(is_covered);
            }
            if system.is_some() && (is_plain_job || one_in(&mut generator.rng, 5)) {
                generator.try_schedule();
            }
            if gets_write_accepted(&generator.design) {
                return generator;
            }
        }
        panic!("no covered design for {system:?}");
    }

    /// Makes a random edit, and undoes it unless the design is valid and `is_wanted`.
    fn try_edit(&mut self, is_wanted: impl Fn(&Scenario) -> bool) {
        let before = self.file.clone();
        self.edit();
        match parse(&self.file).filter(is_wanted) {
            Some(design) => self.design = design,
            None => self.file = before,
        }
    }

    /// Starts with two clients that use one or two resources in a standard way.
    fn textbook(mut rng: Rng, system: Option<System>) -> Self {
        use Usage::{DependentEffect, Deposit, Effect, Overwrite, Update};
        let weighted_usages = [
            Overwrite,
            Overwrite,
            Update,
            Update,
            Deposit,
            Deposit,
            Deposit,
            Effect,
            DependentEffect,
        ];
        let resource_count = if rng.bool() { 2 } else { 1 };
        let usages = (0..resource_count).map(|_| pick(&mut rng, &weighted_usages)).collect();
        let scale_ms = match system {
            Some(system) => {
                system.ttl.duration().map_or(SCALE_WITHOUT_TTL_MS, |ttl| ttl.micros() / 1000)
            }
            None => GROUP_SCALE_MS,
        };

        let mut generator =
            Self { rng, system, usages, scale_ms, file: Value::Null, design: Scenario::default() };
        generator.file = generator.textbook_file();
        generator
    }

    fn textbook_file(&mut self) -> Value {
        let resources: Value = (0..self.usages.len()).map(|index| self.resource(index)).collect();
        let clients: Value = CLIENTS[..2].iter().map(|name| self.client(name)).collect();
        json!({
            "leaseline": 1,
            "until": format!("{}ms", SCALES_PER_RUN * self.scale_ms),
            "service": self.system.map(|system| self.service(system)),
            "group": self.system.is_none().then(|| self.group()),
            // 0.2% to 1% of the time scale.
            "network": {
                "one_way": format!("{}us", self.scale_ms * pick(&mut self.rng, &[2, 5, 10])),
            },
            "resources": resources,
            "clients": clients,
        })
    }

    fn service(&mut self, system: System) -> Value {
        let mut service = json!({ "system": system.keyword });
        for SystemSetting { setting, .. } in system.settings {
            if one_in(&mut self.rng, 3) {
                service[setting.key] = self.setting_value(setting);
            }
        }
        service
    }

    fn group(&mut self) -> Value {
        let replicas = &REPLICAS[..pick(&mut self.rng, &[3, 3, 3, 4, 5])];
        json!({
            "replicas": replicas.iter().map(|name| json!({ "name": name })).collect::<Value>(),
            "reads": self.keyword::<ReadMode>(),
            "drift_allowance_ppm": pick(&mut self.rng, &[0, 100_000, 300_000]),
            "answers_in": self.once_in(3, "50ms"),
            "without": one_in(&mut self.rng, 3).then(|| [self.keyword::<SafetyRule>()]),
            "writes_to": self.once_in(3, RESOURCES[0]),
            "start": { "leader": (!one_in(&mut self.rng, 5)).then_some(REPLICAS[0]) },
        })
    }

    /// Returns a resource with checks that suit its usage.
    fn resource(&mut self, index: usize) -> Value {
        let usage = self.usages[index];
        // A version check cannot order writes that are not computed from a read.
        let ordering_check = match usage {
            Usage::Overwrite => pick(&mut self.rng, &["token", "lock-key"]),
            _ => pick(&mut self.rng, &["token", "lock-key", "version"]),
        };
        let (kind, mut checks) = match usage {
            Usage::Effect => ("effects", vec!["idempotency-key"]),
            Usage::DependentEffect => ("effects", vec!["idempotency-key", ordering_check]),
            _ => ("register", vec![ordering_check]),
        };
        // A second check changes what a rejection proves.
        if ordering_check != "lock-key" && one_in(&mut self.rng, 3) {
            checks.push("lock-key");
        }
        json!({
            "name": RESOURCES[index],
            "check": checks,
            "kind": kind,
            "initial": (usage == Usage::Deposit).then_some(100),
            "fence_on": "reads-and-writes",
        })
    }

    /// Returns a client that reads every resource, works, and then writes every resource.
    fn client(&mut self, name: &str) -> Value {
        let resources = 0..self.usages.len();
        let mut steps: Vec<_> = resources.clone().map(|index| self.read(index)).collect();
        steps.push(json!({ "work": self.duration() }));
        let mut writes: Vec<_> = resources.map(|index| self.write(name, index)).collect();
        self.rng.shuffle(&mut writes);
        steps.extend(writes);

        let is_group = self.system.is_none();
        if is_group {
            // Repeated reads give a deposed leader a chance to serve a stale one.
            let round = json!([{ "wait": format!("{}ms", self.rng.u64(20..300)) }, self.read(0)]);
            steps.push(json!({ "repeat": { "times": 8, "steps": round } }));
        } else {
            let acquire = pick(&mut self.rng, &["acquire", "acquire", "try_acquire"]);
            steps.insert(0, json!({ acquire: {} }));
            steps.push(json!({ "release": {} }));
        }

        json!({
            "name": name,
            "connects_to": is_group.then(|| pick(&mut self.rng, &REPLICAS[..3])),
            "starts": self.duration(),
            "lease": {
                "request_timeout": is_group.then(|| self.duration()),
                "retries": self.once_in(3, 1),
                // A client that stops at its first rejection takes few of its paths.
                "on_loss": self.once_in(2, "ignore").filter(|_| !is_group),
            },
            "steps": steps,
        })
    }

    /// Makes every program a cron job, if the design is still covered then.
    fn try_schedule(&mut self) {
        let every = format!("{}ms", self.scale_ms * self.rng.u64(1..4));
        let mut file = self.file.clone();
        if self.usages.contains(&Usage::Deposit) && !one_in(&mut self.rng, 3) {
            self.share_deposits(&mut file);
        }
        for client in file["clients"].as_array_mut().expect("a list of clients") {
            let round = client["steps"].take();
            client["steps"] = json!([{ "repeat": { "times": 2, "every": every, "steps": round } }]);
        }
        if let Some(design) = parse(&file).filter(is_covered) {
            self.design = design;
            self.file = file;
        }
    }

    /// Gives every client the first one's program, and has it try the lock only once. Half of the
    /// designs also get idempotency keys, which may or may not be the same on every client.
    fn share_deposits(&mut self, file: &mut Value) {
        let has_keys = self.rng.bool();
        let shares_keys = !one_in(&mut self.rng, 4);
        let mut program = file["clients"][0]["steps"].clone();
        program[0] = json!({ "try_acquire": {} });

        let clients = file["clients"].as_array_mut().expect("a list of clients");
        for (client, name) in clients.iter_mut().zip(CLIENTS) {
            client["steps"] = program.clone();
            let owner = if shares_keys { "job" } else { name };
            let mut writes = Vec::new();
            collect_writes(&mut client["steps"], &mut writes);
            for (index, write) in writes.into_iter().enumerate().filter(|_| has_keys) {
                write["idempotency_key"] = json!(format!("{owner} {index}"));
            }
        }
        for resource in file["resources"].as_array_mut().expect("a list of resources") {
            let checks = resource["check"].as_array_mut().expect("a list of checks");
            if has_keys && !checks.contains(&json!("idempotency-key")) {
                checks.insert(0, json!("idempotency-key"));
            }
        }
    }

    /// Makes one random edit, which may leave the file invalid.
    fn edit(&mut self) {
        let client_count = self.clients().len();
        let client = self.rng.usize(..client_count);
        match self.rng.u8(..20) {
            0..=5 => self.edit_program(client),
            6..=10 => self.edit_write(client),
            11..=14 => self.edit_lease(client),
            15..=17 => self.edit_resource(),
            18 => self.edit_client(client),
            _ => self.edit_service(),
        }
    }

    fn clients(&mut self) -> &mut Vec<Value> {
        self.file["clients"].as_array_mut().expect("a list of clients")
    }

    /// Swaps two steps, removes one, wraps some in a loop, or inserts new ones.
    fn edit_program(&mut self, client: usize) {
        // Take the program out of the file, so that `self` can generate steps meanwhile.
        let mut program = self.file["clients"][client]["steps"].take();
        let steps = program.as_array_mut().expect("a list of steps");
        let index = self.rng.usize(..steps.len());
        let other = self.rng.usize(..steps.len());
        match self.rng.u8(..8) {
            0 => steps.swap(index, other),
            1 if steps.len() > 1 => drop(steps.remove(index)),
            2 => {
                let range = index.min(other)..=index.max(other);
                let every = one_in(&mut self.rng, 3).then(|| self.duration());
                let round = &steps[range.clone()];
                let repeat = json!({ "repeat": { "times": 2, "every": every, "steps": round } });
                steps.splice(range, [repeat]);
            }
            _ if steps.len() < MAX_STEPS => {
                let position = self.insertion_point(steps);
                steps.splice(position..position, self.new_steps(CLIENTS[client]));
            }
            _ => {}
        }
        self.file["clients"][client]["steps"] = program;
    }

    /// Picks the index at which to insert a step. A new step matters most right before a write.
    fn insertion_point(&mut self, steps: &[Value]) -> usize {
        let is_write = |index: &usize| steps[*index].get("write").is_some();
        let write_indexes: Vec<_> = (0..steps.len()).filter(is_write).collect();
        match self.rng.choice(write_indexes) {
            Some(index) if self.rng.bool() => index,
            _ => self.rng.usize(..=steps.len()),
        }
    }

    /// Returns a step of any kind, or two steps that make sense only together.
    fn new_steps(&mut self, client: &str) -> Vec<Value> {
        let resource = self.rng.usize(..self.usages.len());
        let release = json!({ "release": {} });
        let step = match self.rng.u8(..16) {
            0 => self.read(resource),
            1 => json!({ "read": { "from": self.target(resource), "served_by": "own-copy" } }),
            2 | 3 => self.write(client, resource),
            4 => return vec![self.read(resource), self.write(client, resource)],
            5 | 6 => self.acquire(),
            7..=9 => return vec![release, self.acquire()],
            10 => release,
            11 => {
                let how = pick(&mut self.rng, &["local", "service"]);
                json!({ "check": { "how": how, "else": self.keyword::<Else>() } })
            }
            12 => json!({ "work": self.duration() }),
            13 => json!({ pick(&mut self.rng, &["wait", "wait_until"]): self.duration() }),
            14 => {
                let from = self.once_in(2, RESOURCES[resource]);
                json!({ "fence_out": { "client": pick(&mut self.rng, &CLIENTS), "from": from } })
            }
            // Whatever follows an exit is wasted, so most programs get none.
            _ if one_in(&mut self.rng, 4) => json!({ "exit": {} }),
            _ => self.acquire(),
        };
        vec![step]
    }

    fn acquire(&mut self) -> Value {
        if !one_in(&mut self.rng, 3) {
            let on_failure = pick(&mut self.rng, &["continue", "continue", "exit"]);
            return json!({ "try_acquire": { "else": on_failure } });
        }
        let retry_every = one_in(&mut self.rng, 4).then(|| self.duration());
        let give_up_after = one_in(&mut self.rng, 4).then(|| self.duration());
        json!({ "acquire": { "retry_every": retry_every, "give_up_after": give_up_after } })
    }

    /// Sets one key of one of the client's writes, if it has any.
    fn edit_write(&mut self, client: usize) {
        let (key, value) = match self.rng.u8(..12) {
            0..=3 => ("else", json!(WriteElse::Again.keyword())),
            4 => ("else", json!(self.keyword::<WriteElse>())),
            5 => ("token", json!(self.keyword::<TokenChoice>())),
            6 => ("token", json!(TokenChoice::Reread.keyword())),
            7 | 8 => ("depends_on_read", json!(self.rng.bool())),
            9 => ("add", json!(self.once_in(2, 20))),
            10 => ("value", json!(self.value_or_key(CLIENTS[client]))),
            _ => ("idempotency_key", json!(self.value_or_key(CLIENTS[client]))),
        };
        let mut writes = Vec::new();
        collect_writes(&mut self.file["clients"][client]["steps"], &mut writes);
        if let Some(write) = self.rng.choice(writes) {
            write[key] = value;
        }
    }

    fn edit_lease(&mut self, client: usize) {
        // The settings that add paths or messages get half of the edits.
        let (key, value) = match self.rng.u8(..12) {
            0 | 1 => ("retries", json!(self.rng.u8(1..3))),
            2 => ("on_loss", json!("restart")),
            3 => ("on_loss", json!("ignore")),
            4 => ("renew_every", json!(format!("{}ms", self.scale_ms / 3))),
            5 => ("request_timeout", json!(self.duration())),
            _ => {
                let setting =
                    &LeaseOverrides::SETTINGS[self.rng.usize(..LeaseOverrides::SETTINGS.len())];
                (setting.key, self.setting_value(setting))
            }
        };
        self.file["clients"][client]["lease"][key] = value;
    }

    fn edit_resource(&mut self) {
        let index = self.rng.usize(..self.usages.len());
        let mut resource = self.file["resources"][index].take();
        let checks = resource["check"].as_array_mut().expect("a list of checks");
        match self.rng.u8(..10) {
            0..=4 => checks.insert(self.rng.usize(..=checks.len()), json!(self.keyword::<Check>())),
            5 => drop(checks.remove(self.rng.usize(..checks.len()))),
            6 => resource["fence_on"] = json!(self.keyword::<FenceOn>()),
            7 => resource["kind"] = json!(self.keyword::<ResourceKind>()),
            8 => resource["highest_token"] = json!(self.rng.u8(..3)),
            _ => resource["retention"] = json!(self.duration()),
        }
        // The list of checks must not be empty.
        if resource["check"] == json!([]) {
            resource["check"] = json!(["none"]);
        }
        self.file["resources"][index] = resource;
    }

    /// Adds or removes the last client, or changes the node or identity of `client`.
    fn edit_client(&mut self, client: usize) {
        let count = self.clients().len();
        match self.rng.u8(..4) {
            0 if count < CLIENTS.len() => {
                let new_client = self.client(CLIENTS[count]);
                self.clients().push(new_client);
            }
            0 => drop(self.clients().pop()),
            1 => self.file["clients"][client]["connects_to"] = json!("node-2"),
            _ => self.file["clients"][client]["identity"] = json!(pick(&mut self.rng, &CLIENTS)),
        }
    }

    /// Changes a setting of the lock service, its number of nodes or its first token.
    fn edit_service(&mut self) {
        let Some(system) = self.system else { return };
        let (key, value) = match self.rng.choice(system.settings) {
            Some(SystemSetting { setting, .. }) if self.rng.bool() => {
                (setting.key, self.setting_value(setting))
            }
            _ if self.rng.bool() => ("nodes", json!(self.rng.usize(1..=system.nodes.max.min(5)))),
            _ => ("first_token", json!(pick(&mut self.rng, &[0, 33]))),
        };
        self.file["service"][key] = value;
    }

    fn setting_value(&mut self, setting: &Setting) -> Value {
        match setting.kind {
            SettingKind::Keyword(keywords) => json!(pick(&mut self.rng, &keywords())),
            SettingKind::Number(_) => json!(self.rng.u8(..3)),
            SettingKind::Duration { allow_never: true, .. } if one_in(&mut self.rng, 4) => {
                json!("never")
            }
            SettingKind::Duration { .. } => json!(self.duration()),
        }
    }

    /// Returns the name by which a step refers to the resource at `index`. For the first resource,
    /// this is usually `None`, which means that resource or, if there is one, the Raft group.
    fn target(&mut self, index: usize) -> Option<&'static str> {
        (index > 0 || one_in(&mut self.rng, 5)).then_some(RESOURCES[index])
    }

    fn read(&mut self, index: usize) -> Value {
        json!({ "read": { "from": self.target(index) } })
    }

    fn write(&mut self, client: &str, index: usize) -> Value {
        let usage = self.usages[index];
        let value = self.value_or_key(client);
        let is_effect = matches!(usage, Usage::Effect | Usage::DependentEffect);
        let is_dependent = usage == Usage::Update
            || (usage == Usage::DependentEffect && !one_in(&mut self.rng, 3));
        let target = self.target(index);
        let on_failure = self.once_in(3, WriteElse::Again.keyword());
        let condition = match usage {
            Usage::Deposit => self.once_in(3, "enough-left"),
            _ if is_effect => self.once_in(4, "not-done"),
            _ => None,
        };
        // The stock is enough for one sale.
        let amount = if condition.is_some() { -60 } else { 20 };
        json!({
            "write": {
                "value": value,
                "if": condition,
                "to": target,
                "add": (usage == Usage::Deposit).then_some(amount),
                "depends_on_read": is_dependent.then_some(true),
                "idempotency_key": is_effect.then_some(&value),
                "else": on_failure.filter(|_| usage != Usage::Overwrite),
            },
        })
    }

    /// Returns a value or key that is either the client's own or one that all clients use.
    fn value_or_key(&mut self, client: &str) -> String {
        let owner = pick(&mut self.rng, &[client, client, "invoice"]);
        format!("{owner}-{}", self.rng.u8(..2))
    }

    /// Returns `value` once in `n` calls on average. `None` leaves the key out of the file.
    fn once_in<T>(&mut self, n: usize, value: T) -> Option<T> {
        one_in(&mut self.rng, n).then_some(value)
    }

    fn keyword<T: Keyword>(&mut self) -> &'static str {
        pick(&mut self.rng, T::VALUES).as_keyword()
    }

    /// Returns a duration between 5% and 120% of the time scale.
    fn duration(&mut self) -> String {
        let percent = pick(&mut self.rng, &[5, 10, 20, 35, 60, 120]);
        format!("{}ms", self.scale_ms * percent / 100)
    }
}

/// Adds the body of each `write` in `steps` to `writes`, including those inside loops.
fn collect_writes<'a>(steps: &'a mut Value, writes: &mut Vec<&'a mut Value>) {
    let steps = steps.as_array_mut().into_iter().flatten();
    for (action, value) in steps.filter_map(Value::as_object_mut).flatten() {
        match action.as_str() {
            "write" => writes.push(value),
            "repeat" => collect_writes(&mut value["steps"], writes),
            _ => {}
        }
    }
}
