//! Process names, and their resolution to IDs.

use std::fmt;
use std::ops::Deref;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::codec::listed;
use crate::id::{ProcessId, ResourceNo};
use crate::protocol::{MessageName, RequestKind};
use crate::scenario::validate::MAX_NAME;
use crate::scenario::{Node, Scenario};

/// The name of a client, node, replica or resource, made of letters, digits, `-` and `_`.
///
/// The name `service` refers to the lock service. Renaming a process updates every key of this type.
#[derive(
    Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(transparent)]
#[schemars(!transparent, extend("x-kind" = "process", "minLength" = 1, "maxLength" = MAX_NAME))]
pub struct ProcessName(String);

impl ProcessName {
    /// Returns the name as a string slice.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl Deref for ProcessName {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl<T: Into<String>> From<T> for ProcessName {
    fn from(name: T) -> Self {
        Self(name.into())
    }
}

impl<T: AsRef<str> + ?Sized> PartialEq<T> for ProcessName {
    fn eq(&self, other: &T) -> bool {
        self.0 == other.as_ref()
    }
}

impl fmt::Display for ProcessName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The lock service's own name, which no client or resource may have.
pub(super) const SERVICE: &str = "service";

/// The names of nodes that a scenario only counts.
pub(super) const NODE_NAMES: [&str; 9] =
    ["node-1", "node-2", "node-3", "node-4", "node-5", "node-6", "node-7", "node-8", "node-9"];

/// So many nodes as a scenario means that only counts them.
pub(super) fn unnamed_nodes(n: usize) -> Vec<Node> {
    let names = if n == 1 { &[SERVICE][..] } else { &NODE_NAMES[..n] };
    names.iter().map(|&name| Node { name: name.into(), ..Node::default() }).collect()
}

/// The kinds of request that a message can be named by.
pub(super) const MESSAGE_KINDS: [RequestKind; 6] = [
    RequestKind::Acquire,
    RequestKind::Renew,
    RequestKind::Release,
    RequestKind::Check,
    RequestKind::Read,
    RequestKind::Write,
];

/// The names of a scenario's processes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Names<'a> {
    scenario: &'a Scenario,
}

impl<'a> Names<'a> {
    pub(super) const fn of(scenario: &'a Scenario) -> Self {
        Self { scenario }
    }

    pub(super) fn client(self, name: &str) -> Option<ProcessId> {
        let place = self.scenario.clients.iter().position(|client| client.name == name)?;
        Some(ProcessId(place as u8))
    }

    pub(super) fn resource(self, name: &str) -> Option<ResourceNo> {
        let place = self.scenario.resources.iter().position(|resource| resource.name == name)?;
        Some(ResourceNo(place as u8))
    }

    /// The process of that name. The lock service's own name stands for its first node.
    pub(super) fn process(self, name: &str) -> Option<ProcessId> {
        let place = match name {
            SERVICE if self.scenario.group.is_none() => Some(self.scenario.clients.len()),
            _ => self.processes().position(|known| known == name),
        };
        place.map(|place| ProcessId(place as u8))
    }

    /// The node of that name.
    pub(super) fn node(self, name: &str) -> Option<ProcessId> {
        let n_clients = self.scenario.clients.len();
        let nodes = n_clients..n_clients + self.nodes().count();
        self.process(name).filter(|process| nodes.contains(&process.index()))
    }

    /// The message of that name; the error says what is wrong with it.
    pub(super) fn message(self, text: &str) -> Result<MessageName, String> {
        const FORM: &str =
            "must name a message as in \"A.write#1\", \"A.renew#2.reply\" or \"A.check#1.try2\"";
        let (client, rest) = text.split_once('.').ok_or(FORM)?;
        let (kind, rest) = rest.split_once('#').ok_or(FORM)?;
        let mut parts = rest.split('.').peekable();
        let n = ordinal(parts.next().unwrap_or_default()).ok_or(FORM)?;
        let attempt = match parts.peek().and_then(|part| part.strip_prefix("try")) {
            Some(number) => {
                parts.next();
                ordinal(number).ok_or(FORM)?
            }
            None => 1,
        };
        let reply = parts.next_if_eq(&"reply").is_some();
        if parts.next().is_some() {
            return Err(FORM.into());
        }
        let Some(client) = self.client(client) else {
            let clients: Vec<&str> = self.clients().collect();
            return Err(format!(
                "must begin with the name of a client: {}",
                listed(&clients, "or")
            ));
        };
        let Some(kind) = MESSAGE_KINDS.into_iter().find(|known| known.word() == kind) else {
            let kinds = MESSAGE_KINDS.map(RequestKind::word);
            return Err(format!("must name one of these kinds: {}", kinds.join(", ")));
        };
        Ok(MessageName { client, kind, n, attempt, reply })
    }

    pub(super) fn clients(self) -> impl Iterator<Item = &'a str> {
        self.scenario.clients.iter().map(|client| client.name.as_str())
    }

    pub(super) fn resources(self) -> impl Iterator<Item = &'a str> {
        self.scenario.resources.iter().map(|resource| resource.name.as_str())
    }

    /// The nodes of the lock service, of which a single one is called as the service is; or the
    /// replicas of the group.
    pub(super) fn nodes(self) -> impl Iterator<Item = &'a str> {
        let (nodes, system) = (self.scenario.nodes(), self.scenario.service.system);
        let usual = match (nodes.len(), system.nodes.0) {
            _ if self.scenario.group.is_some() => &[],
            (0, 1) => &[SERVICE][..],
            (0, n) => &NODE_NAMES[..n],
            _ => &[],
        };
        nodes.iter().map(|node| node.name.as_str()).chain(usual.iter().copied())
    }

    pub(super) fn processes(self) -> impl Iterator<Item = &'a str> {
        self.clients().chain(self.nodes()).chain(self.resources())
    }
}

/// A number from 1 without sign or leading zeros.
pub(super) fn ordinal(text: &str) -> Option<u16> {
    let plain = text.bytes().all(|b| b.is_ascii_digit()) && !text.starts_with('0');
    text.parse().ok().filter(|_| plain)
}
