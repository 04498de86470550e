//! The rules that a scenario keeps beyond the shape of its JSON: limits, ranges, and names that
//! exist. They are judged on the scenario itself, because the page changes it without JSON.

mod client;
mod expect;
mod fault;
mod group;
mod resource;
mod service;

use std::collections::{BTreeMap, BTreeSet};

use crate::codec::listed;
use crate::lease::System;
use crate::scenario::error::Place;
use crate::scenario::names::{NODE_NAMES, Names, SERVICE};
use crate::scenario::program::n_steps;
use crate::scenario::{Clock, Errors, ProcessName, Scenario, quoted};
use crate::time::{Duration, HORIZON, Instant};

pub use client::objection;
pub(super) use expect::expectation;
pub(super) use group::{MAX_TERM, REPLICAS};
use service::wrong_name;

/// The most clients a scenario may have.
pub const MAX_CLIENTS: usize = 64;
/// The most resources.
pub const MAX_RESOURCES: usize = 8;
/// The most steps, of all clients together, repeats written out.
pub const MAX_STEPS: u64 = 1000;
/// The maximum number of pauses, summed over all processes.
pub const MAX_PAUSES: usize = 256;
/// The most faults.
pub const MAX_FAULTS: usize = 256;
/// The most bytes of one text.
pub const MAX_TEXT: usize = 4 * 1024;
/// The most characters of a client's or resource's name. It has to fit beside a lane.
pub(in crate::scenario) const MAX_NAME: usize = 40;
/// How much faster or slower than true time a clock may run, in parts per million.
pub const MAX_RATE_PPM: i32 = 500_000;
/// The greatest token a scenario may name: what every JSON reader keeps exactly.
pub const MAX_TOKEN: u64 = (1 << 53) - 1;

/// Everything that a scenario breaks.
pub(super) fn judge(scenario: &Scenario) -> Errors {
    let mut rules = Rules {
        names: Names::of(scenario),
        has_group: scenario.group.is_some(),
        system: scenario.service.system,
        errors: Errors::default(),
    };
    rules.limits(scenario);
    // The other rules unroll repeats and compare items pairwise, which only the limits keep cheap.
    if rules.errors.0.is_empty() {
        rules.scenario(scenario);
    }
    rules.errors
}

fn all_steps(scenario: &Scenario) -> u64 {
    scenario.clients.iter().fold(0, |n, client| n.saturating_add(n_steps(&client.steps)))
}

struct Rules<'a> {
    names: Names<'a>,
    /// Whether the nodes are replicas that keep a register, and no lock service.
    has_group: bool,
    system: System,
    errors: Errors,
}

impl<'a> Rules<'a> {
    fn scenario(&mut self, scenario: &'a Scenario) {
        let root = Place::Root;
        self.text(&root.key("title"), &scenario.title);
        self.text(&root.key("summary"), &scenario.summary);
        if let Some(source) = &scenario.source {
            let place = root.key("source");
            self.text(&place.key("label"), &source.label);
            self.url(&place.key("url"), source.url.as_deref());
        }
        self.instant(&root.key("until"), scenario.until);
        if scenario.until == Some(Instant::ZERO) {
            self.errors.add(root.key("until"), "must be later than 0s (found \"0s\")");
        }
        self.service(&root.key("service"), &scenario.service);
        if let Some(group) = &scenario.group {
            self.group(&root.key("group"), group, scenario);
        }
        self.process_names(scenario);
        for (i, resource) in scenario.resources.iter().enumerate() {
            self.settings_of(&root.key("resources").item(i), resource);
        }
        if scenario.clients.is_empty() {
            // Whatever else is named cannot be known either.
            self.errors.add("clients", "must have at least one client (found none)");
            return;
        }
        self.links(scenario);
        for (i, client) in scenario.clients.iter().enumerate() {
            self.client(&root.key("clients").item(i), client);
            self.objection(&root, i, scenario);
        }
        for (i, fault) in scenario.faults.iter().enumerate() {
            self.fault(&root.key("faults").item(i), fault);
        }
    }

    fn limits(&mut self, scenario: &Scenario) {
        let steps = all_steps(scenario);
        let n_nodes = scenario.nodes().len();
        let processes = 0..scenario.clients.len() + n_nodes;
        let pauses: usize = processes.map(|process| scenario.pauses(process).len()).sum();
        let mut limit = |key, n: u64, most: u64, what: &str| {
            if n > most {
                // Nested repeats saturate.
                let found = if n == u64::MAX { "too many to count".into() } else { n.to_string() };
                let message = format!("may have at most {most} {what} (found {found})");
                self.errors.add(Place::Root.key(key), message);
            }
        };
        limit("clients", scenario.clients.len() as u64, MAX_CLIENTS as u64, "clients");
        limit("resources", scenario.resources.len() as u64, MAX_RESOURCES as u64, "resources");
        limit("clients", steps, MAX_STEPS, "steps in all, with repeats written out");
        limit("clients", pauses as u64, MAX_PAUSES as u64, "pauses in all");
        limit("faults", scenario.faults.len() as u64, MAX_FAULTS as u64, "faults");
        match scenario.group {
            Some(_) => limit("group", n_nodes as u64, *REPLICAS.end() as u64, "replicas"),
            None => limit("service", n_nodes as u64, NODE_NAMES.len() as u64, "nodes"),
        }
    }

    fn process_names(&mut self, scenario: &'a Scenario) {
        let keys = [Place::Root.key("clients"), Place::Root.key("resources")];
        let service = Place::Root.key("service");
        let group = Place::Root.key("group");
        let nodes =
            if scenario.group.is_some() { group.key("replicas") } else { service.key("nodes") };
        let places = (0..scenario.clients.len()).map(|i| keys[0].item(i));
        let places = places.chain((0..scenario.resources.len()).map(|i| keys[1].item(i)));
        let places = places.chain((0..scenario.nodes().len()).map(|i| nodes.item(i)));
        // A service of one node that has no name of its own is called as the service is.
        let own_names =
            self.names.nodes().filter(|name| *name != SERVICE || scenario.group.is_some());
        let names = self.names.clients().chain(self.names.resources()).chain(own_names);
        let mut seen: BTreeMap<&str, Place<'_>> = BTreeMap::new();
        for (name, place) in names.zip(places) {
            let key = place.key("name");
            self.text(&key, name);
            if let Some(wrong) = wrong_name(name) {
                self.errors.add(key, wrong);
            } else if let Some(first) = seen.get(name) {
                let message = format!("must be unique (found {}, as {first} has)", quoted(name));
                self.errors.add(key, message);
            }
            seen.entry(name).or_insert(place);
        }
    }

    fn links(&mut self, scenario: &'a Scenario) {
        let network = Place::Root.key("network");
        self.length(&network.key("one_way"), scenario.network.one_way);
        let list = network.key("links");
        let mut seen = BTreeSet::new();
        for (i, link) in scenario.network.links.iter().enumerate() {
            let place = list.item(i);
            self.pair(&place.key("between"), &link.between);
            self.length(&place.key("one_way"), Some(link.one_way));
            let [one, other] = &link.between;
            if !seen.insert((one.min(other), one.max(other))) {
                let message = format!(
                    "must be a link of its own (found {} and {} a second time)",
                    quoted(one),
                    quoted(other)
                );
                self.errors.add(place.key("between"), message);
            }
        }
    }

    /// Rejects a step or setting that has no meaning in a Raft group.
    fn require_lock_service(&mut self, place: &Place<'_>) {
        if self.has_group {
            let message = "needs a lock service, and the scenario has a group of replicas instead";
            self.errors.add(place, message);
        }
    }

    /// The ends of a link: two processes.
    fn pair(&mut self, place: &Place<'_>, pair: &[ProcessName; 2]) {
        for (i, name) in pair.iter().enumerate() {
            self.process(&place.item(i), name);
        }
        if pair[0] == pair[1] && self.names.process(&pair[0]).is_some() {
            let found = quoted(&pair[0]);
            self.errors.add(place, format!("must be two processes (found {found} twice)"));
        }
    }

    fn process(&mut self, place: &Place<'_>, name: &str) {
        if self.names.process(name).is_none() {
            self.unknown(place, name, "process", &self.names.processes().collect::<Vec<_>>());
        }
    }

    fn unknown(&mut self, place: &Place<'_>, name: &str, what: &str, known: &[&str]) {
        let message = if known.is_empty() {
            format!("names a {what}, and there is none (found {})", quoted(name))
        } else {
            format!(
                "must be the name of a {what}: {} (found {})",
                listed(known, "or"),
                quoted(name)
            )
        };
        self.errors.add(place, message);
    }

    fn clock(&mut self, place: &Place<'_>, clock: &Clock) {
        if let Some(rate) = clock.rate_ppm.filter(|rate| rate.saturating_abs() > MAX_RATE_PPM) {
            let message = format!("must be from -{MAX_RATE_PPM} to {MAX_RATE_PPM} (found {rate})");
            self.errors.add(place.key("rate_ppm"), message);
        }
        for (i, step) in clock.steps.iter().enumerate() {
            self.instant(&place.key("steps").item(i).key("at"), Some(step.at));
        }
    }

    fn token(&mut self, place: &Place<'_>, token: Option<u64>) {
        if let Some(token) = token.filter(|token| *token > MAX_TOKEN) {
            self.errors.add(place, too_large(MAX_TOKEN, token));
        }
    }

    /// A duration longer than zero.
    fn positive(&mut self, place: &Place<'_>, duration: Option<Duration>) {
        self.length(place, duration);
        if duration == Some(Duration::ZERO) {
            self.errors.add(place, "must be longer than 0s (found \"0s\")");
        }
    }

    fn length(&mut self, place: &Place<'_>, duration: Option<Duration>) {
        if let Some(length) = duration.filter(|length| *length > HORIZON) {
            self.errors.add(place, format!("must be at most 30 days (found \"{length}\")"));
        }
    }

    fn instant(&mut self, place: &Place<'_>, at: Option<Instant>) {
        self.length(place, at.map(|at| at.since(Instant::ZERO)));
    }

    fn url(&mut self, place: &Place<'_>, url: Option<&str>) {
        let Some(url) = url else { return };
        self.text(place, url);
        // The page makes a link of it: nothing but the web.
        if !url.starts_with("https://") && !url.starts_with("http://") {
            let found = quoted(url);
            self.errors.add(place, format!("must begin with https:// or http:// (found {found})"));
        }
    }

    fn text(&mut self, place: &Place<'_>, text: &str) {
        self::text(place, text, &mut self.errors);
    }

    /// A text that may be omitted, but not empty.
    fn filled(&mut self, place: &Place<'_>, text: Option<&str>) {
        self.text(place, text.unwrap_or_default());
        if text == Some("") {
            self.errors.add(place, "must not be empty (found \"\")");
        }
    }
}

fn too_large(max: u64, found: u64) -> String {
    format!("must be at most {max} (found {found})")
}

/// Checks the length and the characters of a string.
pub(super) fn text(place: &Place<'_>, text: &str, errors: &mut Errors) {
    if text.len() > MAX_TEXT {
        errors.add(place, format!("may have at most {MAX_TEXT} bytes (found {})", text.len()));
    }
    if let Some(c) = text.chars().find(|c| c.is_control() && !matches!(c, '\n' | '\t')) {
        let found = c.escape_unicode();
        errors.add(place, format!("must have no control characters (found {found})"));
    }
}
