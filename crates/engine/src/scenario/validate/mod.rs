//! Validates limits, ranges and references to names. The checks run on a [`Scenario`] rather than
//! on JSON, because the page edits scenarios directly.
//!
//! Most `check_` methods take an `Option`, and accept `None` because it stands for an omitted key.

mod client;
mod expect;
mod fault;
mod group;
mod resource;
mod service;

use std::collections::{BTreeMap, BTreeSet};

use crate::codec::quoted_list;
use crate::model::service::System;
use crate::scenario::error::Path;
use crate::scenario::names::{NODE_NAMES, Names, SERVICE};
use crate::scenario::program::step_count;
use crate::scenario::{Clock, Errors, ProcessName, Scenario, quoted};
use crate::sim::time::{Duration, HORIZON, Instant};

pub use client::{SettingsError, settings_error};
pub(super) use expect::expectation;
pub(super) use group::{GROUP_SIZES, MAX_TERM};
use service::name_error;

/// The maximum number of clients.
pub(crate) const MAX_CLIENTS: usize = 64;
/// The maximum number of resources.
pub(crate) const MAX_RESOURCES: usize = 8;
/// The maximum number of steps, summed over all clients after unrolling repeats.
pub const MAX_STEPS: u64 = 1000;
/// The maximum number of pauses, summed over all processes.
pub(crate) const MAX_PAUSES: usize = 256;
/// The maximum number of clock steps, summed over all processes.
const MAX_CLOCK_STEPS: usize = 256;
/// The maximum number of faults.
pub const MAX_FAULTS: usize = 256;
/// The maximum length of a string, in bytes.
pub(crate) const MAX_STRING_BYTES: usize = 4 * 1024;
/// The maximum length of a pause's or fault's label, in characters. It must fit in a headline.
const MAX_LABEL_CHARS: usize = 60;
/// The maximum length of a process name, in characters. It must fit in a lane's label.
pub(in crate::scenario) const MAX_NAME_CHARS: usize = 40;
/// The maximum clock drift in either direction, in parts per million.
pub const MAX_RATE_PPM: i32 = 500_000;
/// The maximum magnitude of a register's initial number, and of an amount added to it.
pub(crate) const MAX_AMOUNT: i64 = 1_000_000_000;
/// The maximum token in a scenario. Larger integers lose precision in JavaScript.
pub(crate) const MAX_TOKEN: u64 = (1 << 53) - 1;

/// Returns all validation errors.
pub(crate) fn check(scenario: &Scenario) -> Errors {
    let mut validator = Validator {
        scenario,
        names: Names::new(scenario),
        has_group: scenario.group.is_some(),
        system: scenario.service.system,
        errors: Errors::default(),
    };
    validator.check_limits();
    // The other rules unroll repeats and compare items pairwise. Skip them if the scenario exceeds
    // a size limit, because they could take too long.
    if validator.errors.0.is_empty() {
        validator.check_scenario();
    }
    validator.errors
}

fn total_step_count(scenario: &Scenario) -> u64 {
    scenario.clients.iter().fold(0, |n, client| n.saturating_add(step_count(&client.steps)))
}

fn clock_step_count(scenario: &Scenario) -> usize {
    let clients = scenario.clients.iter().map(|client| &client.clock);
    let nodes = scenario.nodes().iter().map(|node| &node.clock);
    let resources = scenario.resources.iter().map(|resource| &resource.clock);
    let clocks = clients.chain(nodes).chain(resources).chain([&scenario.service.clock]);
    clocks.map(|clock| clock.steps.len()).sum()
}

struct Validator<'a> {
    scenario: &'a Scenario,
    names: Names<'a>,
    /// Whether a Raft group replaces the lock service.
    has_group: bool,
    system: System,
    errors: Errors,
}

impl Validator<'_> {
    fn check_scenario(&mut self) {
        let scenario = self.scenario;
        let root = Path::Root;
        self.check_text(&root.key("title"), &scenario.title);
        self.check_text(&root.key("summary"), &scenario.summary);
        if let Some(source) = &scenario.source {
            let path = root.key("source");
            self.check_text(&path.key("label"), &source.label);
            self.check_url(&path.key("url"), source.url.as_deref());
        }
        self.check_instant(&root.key("until"), scenario.until);
        if scenario.until == Some(Instant::ZERO) {
            self.errors.add(root.key("until"), "must be later than 0s (found \"0s\")");
        }

        self.check_service(&root.key("service"), &scenario.service);
        if scenario.service.preset.is_some() && !self.errors.0.is_empty() {
            // Stop here, because the clients' settings are computed from the preset.
            return;
        }
        if let Some(group) = &scenario.group {
            self.check_group(&root.key("group"), group);
        }

        self.check_process_names();
        for (i, resource) in scenario.resources.iter().enumerate() {
            self.check_resource_settings(&root.key("resources").item(i), resource);
        }
        if scenario.clients.is_empty() {
            // Stop here, or every reference to a client would be reported too.
            self.errors.add("clients", "must have at least one client (found none)");
            return;
        }

        self.check_links();
        for (i, client) in scenario.clients.iter().enumerate() {
            self.check_client(&root.key("clients").item(i), client);
            self.check_system_constraints(i);
        }
        for (i, fault) in scenario.faults.iter().enumerate() {
            self.check_fault(&root.key("faults").item(i), fault);
        }
    }

    /// Checks the sizes of the lists. A limit on a total is reported at `clients`.
    fn check_limits(&mut self) {
        let scenario = self.scenario;
        let steps = total_step_count(scenario);
        let clock_steps = clock_step_count(scenario) as u64;
        let node_count = scenario.nodes().len();
        let processes = 0..scenario.clients.len() + node_count;
        let pauses: usize = processes.map(|process| scenario.pauses(process).len()).sum();

        let mut limit = |key, n: u64, max: u64, noun: &str| {
            if n > max {
                // Nested repeats can make the step count saturate at `u64::MAX`.
                let found = if n == u64::MAX { "too many to count".into() } else { n.to_string() };
                let message = format!("must have at most {max} {noun} (found {found})");
                self.errors.add(Path::Root.key(key), message);
            }
        };
        limit("clients", scenario.clients.len() as u64, MAX_CLIENTS as u64, "clients");
        limit("resources", scenario.resources.len() as u64, MAX_RESOURCES as u64, "resources");
        limit("clients", steps, MAX_STEPS, "steps in total after expanding repeats");
        limit("clients", pauses as u64, MAX_PAUSES as u64, "pauses in total");
        limit("clients", clock_steps, MAX_CLOCK_STEPS as u64, "clock steps in total");
        limit("faults", scenario.faults.len() as u64, MAX_FAULTS as u64, "faults");
        match scenario.group {
            Some(_) => limit("group", node_count as u64, *GROUP_SIZES.end() as u64, "replicas"),
            None => limit("service", node_count as u64, NODE_NAMES.len() as u64, "nodes"),
        }
    }

    /// Checks that the names of all clients, resources and declared nodes are valid and unique.
    fn check_process_names(&mut self) {
        let scenario = self.scenario;
        let mut first_uses = BTreeMap::new();

        let clients = Path::Root.key("clients");
        for (i, client) in scenario.clients.iter().enumerate() {
            self.check_process_name(clients.item(i), &client.name, &mut first_uses);
        }
        let resources = Path::Root.key("resources");
        for (i, resource) in scenario.resources.iter().enumerate() {
            self.check_process_name(resources.item(i), &resource.name, &mut first_uses);
        }

        let service = Path::Root.key("service");
        let group = Path::Root.key("group");
        let nodes = if self.has_group { group.key("replicas") } else { service.key("nodes") };
        for (i, node) in scenario.nodes().iter().enumerate() {
            // The reserved name always refers to the first node of a lock service.
            let may_be_reserved = i == 0 && !self.has_group;
            if !(may_be_reserved && node.name == SERVICE) {
                self.check_process_name(nodes.item(i), &node.name, &mut first_uses);
            }
        }
    }

    /// Checks the name of the process at `path`, and records it in `first_uses`.
    fn check_process_name<'p>(
        &mut self,
        path: Path<'p>,
        name: &'p str,
        first_uses: &mut BTreeMap<&'p str, Path<'p>>,
    ) {
        let name_path = path.key("name");
        self.check_text(&name_path, name);
        if let Some(error) = name_error(name) {
            self.errors.add(name_path, error);
        } else if let Some(first) = first_uses.get(name) {
            let message = format!("duplicate name {}, already used by {first}", quoted(name));
            self.errors.add(name_path, message);
        }
        first_uses.entry(name).or_insert(path);
    }

    fn check_links(&mut self) {
        let scenario = self.scenario;
        let network = Path::Root.key("network");
        self.check_duration(&network.key("one_way"), scenario.network.one_way);
        let list = network.key("links");
        let mut seen = BTreeSet::new();
        for (i, link) in scenario.network.links.iter().enumerate() {
            let path = list.item(i);
            self.check_endpoints(&path.key("between"), &link.between);
            self.check_duration(&path.key("one_way"), Some(link.one_way));
            // A link has no direction, so compare the sorted names.
            let [a, b] = &link.between;
            if !seen.insert((a.min(b), a.max(b))) {
                let message = format!("duplicate link between {} and {}", quoted(a), quoted(b));
                self.errors.add(path.key("between"), message);
            }
        }
    }

    /// Rejects a step or setting that has no meaning in a Raft group.
    fn require_lock_service(&mut self, path: &Path<'_>) {
        if self.has_group {
            let message = "requires a lock service, but the scenario has a Raft group";
            self.errors.add(path, message);
        }
    }

    /// Checks that a link connects two different, known processes.
    fn check_endpoints(&mut self, path: &Path<'_>, pair: &[ProcessName; 2]) {
        for (i, name) in pair.iter().enumerate() {
            self.check_process(&path.item(i), name);
        }
        let [a, b] = pair;
        if a == b && self.names.process(a).is_some() {
            let message = format!("must name two different processes (found {} twice)", quoted(a));
            self.errors.add(path, message);
        }
    }

    fn check_process(&mut self, path: &Path<'_>, name: &str) {
        if self.names.process(name).is_none() {
            self.report_unknown(path, name, "process", &self.names.processes().collect::<Vec<_>>());
        }
    }

    fn report_unknown(&mut self, path: &Path<'_>, name: &str, noun: &str, known: &[&str]) {
        let message = if known.is_empty() {
            format!("must name a {noun}, but the scenario has none (found {})", quoted(name))
        } else {
            format!(
                "must be the name of a {noun}: {} (found {})",
                quoted_list(known, "or"),
                quoted(name)
            )
        };
        self.errors.add(path, message);
    }

    fn check_clock(&mut self, path: &Path<'_>, clock: &Clock) {
        if let Some(rate) = clock.rate_ppm.filter(|rate| rate.saturating_abs() > MAX_RATE_PPM) {
            let message = format!("must be from -{MAX_RATE_PPM} to {MAX_RATE_PPM} (found {rate})");
            self.errors.add(path.key("rate_ppm"), message);
        }
        for (i, step) in clock.steps.iter().enumerate() {
            self.check_instant(&path.key("steps").item(i).key("at"), Some(step.at));
        }
    }

    fn check_token(&mut self, path: &Path<'_>, token: Option<u64>) {
        if let Some(token) = token.filter(|token| *token > MAX_TOKEN) {
            self.errors.add(path, too_large(MAX_TOKEN, token));
        }
    }

    fn check_positive(&mut self, path: &Path<'_>, duration: Option<Duration>) {
        self.check_duration(path, duration);
        if duration == Some(Duration::ZERO) {
            self.errors.add(path, "must be longer than 0s (found \"0s\")");
        }
    }

    fn check_duration(&mut self, path: &Path<'_>, duration: Option<Duration>) {
        if let Some(duration) = duration.filter(|duration| *duration > HORIZON) {
            self.errors.add(path, format!("must be at most 30 days (found \"{duration}\")"));
        }
    }

    fn check_instant(&mut self, path: &Path<'_>, at: Option<Instant>) {
        self.check_duration(path, at.map(|at| at.since(Instant::ZERO)));
    }

    fn check_url(&mut self, path: &Path<'_>, url: Option<&str>) {
        let Some(url) = url else { return };
        self.check_text(path, url);
        // The page renders this as a link, so schemes such as `javascript:` are unsafe.
        if !url.starts_with("https://") && !url.starts_with("http://") {
            let found = quoted(url);
            self.errors.add(path, format!("must start with https:// or http:// (found {found})"));
        }
    }

    fn check_text(&mut self, path: &Path<'_>, text: &str) {
        self::text(path, text, &mut self.errors);
    }

    /// Checks the `label` of the pause or fault at `path`.
    fn check_label(&mut self, path: &Path<'_>, label: Option<&str>) {
        let Some(label) = label else { return };
        let path = path.key("label");
        self.check_text(&path, label);
        let length = label.chars().count();
        if label.trim().is_empty() || length > MAX_LABEL_CHARS || label.contains('\n') {
            let found = quoted(label);
            let message =
                format!("must be one line of 1 to {MAX_LABEL_CHARS} characters (found {found})");
            self.errors.add(path, message);
        }
    }

    fn check_non_empty(&mut self, path: &Path<'_>, text: Option<&str>) {
        self.check_text(path, text.unwrap_or_default());
        if text == Some("") {
            self.errors.add(path, "must not be empty (found \"\")");
        }
    }
}

fn too_large(max: u64, found: u64) -> String {
    format!("must be at most {max} (found {found})")
}

/// Checks the length and the characters of a string.
pub(super) fn text(path: &Path<'_>, text: &str, errors: &mut Errors) {
    if text.len() > MAX_STRING_BYTES {
        errors.add(
            path,
            format!("must have at most {MAX_STRING_BYTES} bytes (found {})", text.len()),
        );
    }
    if let Some(c) = text.chars().find(|c| c.is_control() && !matches!(c, '\n' | '\t')) {
        let found = c.escape_unicode();
        errors.add(path, format!("must not contain control characters (found {found})"));
    }
}
