//! Rules for the lock service and its nodes, and for settings that a table describes.

use crate::protocol::Ttl;
use crate::scenario::error::Place;
use crate::scenario::names::{NODE_NAMES, SERVICE};
use crate::scenario::validate::{MAX_NAME, Rules, too_large};
use crate::scenario::{Node, PauseStart, Service, quoted};
use crate::setting::{Kind, Setting, Value};
use crate::time::Duration;

impl Rules<'_> {
    pub(super) fn service(&mut self, place: &Place<'_>, service: &Service) {
        self.positive(&place.key("ttl"), service.ttl.and_then(Ttl::length));
        self.token(&place.key("first_token"), service.first_token);
        self.clock(&place.key("clock"), &service.clock);
        for (setting, _) in service.system.settings {
            let chosen = service.settings.iter().find(|(key, _)| *key == setting.key);
            self.setting(place, setting, chosen.map(|(_, value)| *value));
        }
        self.nodes(&place.key("nodes"), service);
    }

    fn nodes(&mut self, place: &Place<'_>, service: &Service) {
        let (found, most) = (service.nodes.len(), service.system.nodes.1.min(NODE_NAMES.len()));
        if found > most {
            let title = service.system.title;
            let nodes = if most == 1 { "one node".to_owned() } else { format!("{most} nodes") };
            let message = format!("may be at most {nodes} for the {title} (found {found})");
            self.errors.add(place, message);
        }
        self.each_node(place, &service.nodes);
    }

    pub(super) fn each_node(&mut self, place: &Place<'_>, nodes: &[Node]) {
        for (i, node) in nodes.iter().enumerate() {
            let place = place.item(i);
            self.clock(&place.key("clock"), &node.clock);
            self.throttling(&place.key("pauses"), &node.pauses);
            for (n, pause) in node.pauses.iter().enumerate() {
                let place = place.key("pauses");
                let place = place.item(n);
                self.pause_lengths(&place, pause);
                match &pause.start {
                    PauseStart::At(at) => self.instant(&place.key("at"), Some(*at)),
                    PauseStart::After(_) => {
                        let message = "must be \"at\" an instant: a node has no steps";
                        self.errors.add(place.key("after"), message);
                    }
                }
            }
        }
    }

    /// The node that a client or a fault names.
    pub(super) fn node(&mut self, place: &Place<'_>, name: Option<&str>) {
        let Some(name) = name.filter(|name| self.names.node(name).is_none()) else { return };
        let known: Vec<&str> = self.names.nodes().collect();
        self.unknown(place, name, "node", &known);
    }

    /// A setting in its object at `place`, against its table.
    pub(super) fn setting(&mut self, place: &Place<'_>, setting: &Setting, value: Option<Value>) {
        let place = place.key(setting.key);
        match (setting.kind, value) {
            (Kind::Duration { zero, .. }, Some(Value::Duration(length))) => {
                self.length(&place, Some(length));
                if length == Duration::ZERO && !zero {
                    self.errors.add(place, "must be longer than 0s (found \"0s\")");
                }
            }
            (Kind::Number(most), Some(Value::Number(found))) if found > most => {
                self.errors.add(place, too_large(most, found));
            }
            _ => {}
        }
    }
}

/// What is wrong with the name of a process, if anything is.
pub(super) fn wrong_name(name: &str) -> Option<String> {
    let is_legal = |c: char| c.is_alphanumeric() || c == '-' || c == '_';
    if name.is_empty() || !name.chars().all(is_legal) {
        let found = quoted(name);
        return Some(format!("must be made of letters, digits, \"-\" and \"_\" (found {found})"));
    }
    let n_characters = name.chars().count();
    if n_characters > MAX_NAME {
        return Some(format!("may have at most {MAX_NAME} characters (found {n_characters})"));
    }
    let message = "must not be \"service\": that is the lock service";
    (name == SERVICE).then(|| message.to_owned())
}
