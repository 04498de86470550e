//! The lock service and its nodes.

use serde_json::Value;

use crate::lease::System;
use crate::protocol::Ttl;
use crate::scenario::error::Place;
use crate::scenario::format::{Format, Printed};
use crate::scenario::keys::SERVICE;
use crate::scenario::names::{NODE_NAMES, unnamed_nodes};
use crate::scenario::read::{Object, found, setting, unknown, whole, word};
use crate::scenario::{Clock, Errors, Node, Service};

impl Format for Service {
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
        service(value, place, errors)
    }

    fn print(&self) -> Value {
        let mut object = Printed::default();
        object.some("system", &Some(self.system).filter(|it| *it != System::default()));
        object.some("ttl", &self.ttl);
        object.some("first_token", &self.first_token);
        object.some("clock", &Some(&self.clock).filter(|it| **it != Clock::default()).cloned());
        let n_nodes = self.nodes.len();
        if n_nodes > 0 && self.nodes == unnamed_nodes(n_nodes.min(NODE_NAMES.len())) {
            object.json("nodes", n_nodes.into());
        } else if n_nodes > 0 {
            object.put("nodes", &self.nodes);
        }
        for (key, value) in &self.settings {
            object.json(key, value.print());
        }
        object.done()
    }
}

fn service(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Service> {
    let object = Object::open_any(value, place, errors)?;
    let named = object.get("system", errors, word::<System>);
    // The settings of a system that is not known cannot be judged.
    let judge = named.is_some() || !object.has("system");
    let system = named.unwrap_or_default();
    let own = || system.settings.iter().map(|(setting, _)| setting);
    let known: Vec<&str> = SERVICE.iter().copied().chain(own().map(|it| it.key)).collect();
    for (key, _) in object.entries().filter(|(key, _)| judge && !known.contains(key)) {
        errors.add(place.key(key), foreign_setting(system, key, &known));
    }
    let mut settings = Vec::new();
    for known in own() {
        let chosen = object.value(known.key);
        let place = place.key(known.key);
        let value = chosen.and_then(|it| setting(known.kind, it, &place, errors));
        settings.extend(value.map(|value| (known.key, value)));
    }
    Some(Service {
        system,
        ttl: object.get("ttl", errors, Ttl::read),
        first_token: object.get("first_token", errors, whole),
        clock: object.get("clock", errors, Clock::read).unwrap_or_default(),
        nodes: object.get("nodes", errors, nodes).unwrap_or_default(),
        settings,
    })
}

/// What to say of a key that this lock service does not have.
fn foreign_setting(system: System, key: &str, known: &[&str]) -> String {
    let has_it = |other: &&System| other.settings.iter().any(|(setting, _)| setting.key == key);
    match System::ALL.iter().find(has_it) {
        Some(other) => {
            format!("is a setting of the {}, not of the {}", other.title, system.title)
        }
        None => unknown(key, "key", known),
    }
}

/// The nodes of the lock service: how many, or a list of them.
fn nodes(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Vec<Node>> {
    match value {
        Value::Array(_) => Vec::read(value, place, errors),
        Value::Number(_) => {
            let n: u64 = whole(value, place, errors)?;
            if n == 0 || n > NODE_NAMES.len() as u64 {
                let message = format!("must be from 1 to {} (found {n})", NODE_NAMES.len());
                errors.add(place, message);
                return None;
            }
            Some(unnamed_nodes(n as usize))
        }
        other => {
            let found = found(other);
            errors.add(place, format!("must be a number or a list of nodes (found {found})"));
            None
        }
    }
}

/// The two processes at the ends of a link.
pub(in crate::scenario) fn pair(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<[String; 2]> {
    if let Value::Array(names) = value
        && let [Value::String(one), Value::String(other)] = &names[..]
    {
        return Some([one.clone(), other.clone()]);
    }
    let found = match value {
        Value::Array(names) if names.len() == 2 => {
            let other = names.iter().find(|name| !name.is_string());
            format!("{} among them", other.map(found).unwrap_or_default())
        }
        Value::Array(names) => format!("a list of {}", names.len()),
        other => found(other),
    };
    errors.add(place, format!("must be a list of two names (found {found})"));
    None
}
