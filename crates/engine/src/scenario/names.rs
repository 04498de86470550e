//! Process names, and their resolution to IDs.
//!
//! Process IDs follow the order of the scenario: the clients come first, then the lock service's
//! nodes or the Raft replicas, then the resources.

use std::fmt;
use std::ops::Deref;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::codec::quoted_list;
use crate::scenario::validate::MAX_NAME_CHARS;
use crate::scenario::{Node, Scenario};
use crate::sim::id::{ProcessId, ResourceId};
use crate::sim::protocol::{MessageName, RequestKind};

/// The main rules for names, for editors. The validator also rejects a few invisible characters.
const NAME_PATTERN: &str = r"^[^#\s\x00-\x1f]([^#\x00-\x1f]*[^#\s\x00-\x1f])?$";

/// The name of a client, node, replica or resource: any text without `#`, control characters or
/// surrounding spaces.
///
/// The name `service` refers to the lock service. Renaming a process updates all references to it.
#[derive(
    Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(transparent)]
#[schemars(!transparent, extend(
    "minLength" = 1, "maxLength" = MAX_NAME_CHARS, "pattern" = NAME_PATTERN,
))]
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

/// The reserved name of the lock service.
pub const SERVICE: &str = "service";

/// The default node names, used when a scenario gives only a count.
pub(crate) const NODE_NAMES: [&str; 9] =
    ["node-1", "node-2", "node-3", "node-4", "node-5", "node-6", "node-7", "node-8", "node-9"];

/// Returns `count` nodes with default names. Panics if no lock service allows that many.
pub fn default_nodes(count: usize) -> Vec<Node> {
    let names = default_node_names(count).iter();
    names.map(|&name| Node { name: name.into(), ..Node::default() }).collect()
}

fn default_node_names(count: usize) -> &'static [&'static str] {
    if count == 1 { &[SERVICE] } else { &NODE_NAMES[..count] }
}

/// The names of a scenario's processes.
#[derive(Clone, Copy, Debug)]
pub struct Names<'a> {
    scenario: &'a Scenario,
}

impl<'a> Names<'a> {
    /// Looks up names in `scenario`.
    pub const fn new(scenario: &'a Scenario) -> Self {
        Self { scenario }
    }

    /// Returns the client of that name.
    pub fn client(self, name: &str) -> Option<ProcessId> {
        let index = self.scenario.clients.iter().position(|client| client.name == name)?;
        Some(ProcessId(index as u8))
    }

    pub(crate) fn resource(self, name: &str) -> Option<ResourceId> {
        let index = self.scenario.resources.iter().position(|resource| resource.name == name)?;
        Some(ResourceId(index as u8))
    }

    /// Looks up a process. `service` resolves to the lock service's first node.
    pub(crate) fn process(self, name: &str) -> Option<ProcessId> {
        let index = match name {
            SERVICE if self.scenario.group.is_none() => Some(self.scenario.clients.len()),
            _ => self.processes().position(|known| known == name),
        };
        index.map(|index| ProcessId(index as u8))
    }

    /// Looks up a node of the lock service, or a replica.
    pub fn node(self, name: &str) -> Option<ProcessId> {
        let client_count = self.scenario.clients.len();
        let nodes = client_count..client_count + self.nodes().count();
        self.process(name).filter(|process| nodes.contains(&process.index()))
    }

    /// Parses a message name such as `A.write#1.try2.reply`.
    pub fn message(self, text: &str) -> Result<MessageName, String> {
        const SYNTAX_ERROR: &str =
            "must name a message as in \"A.write#1\", \"A.renew#2.reply\" or \"A.check#1.try2\"";
        let (request, rest) = text.split_once('#').ok_or(SYNTAX_ERROR)?;
        // A client's name may contain dots, but a kind does not.
        let (client, kind) = request.rsplit_once('.').ok_or(SYNTAX_ERROR)?;

        // The rest is the request's number, then an optional `tryN`, then an optional `reply`.
        let mut parts = rest.split('.').peekable();
        let n = parse_ordinal(parts.next().unwrap_or_default()).ok_or(SYNTAX_ERROR)?;
        let attempt = match parts.peek().and_then(|part| part.strip_prefix("try")) {
            Some(number) => {
                parts.next();
                parse_ordinal(number).ok_or(SYNTAX_ERROR)?
            }
            None => 1,
        };
        let reply = parts.next_if_eq(&"reply").is_some();
        if parts.next().is_some() {
            return Err(SYNTAX_ERROR.into());
        }

        let Some(client) = self.client(client) else {
            let clients: Vec<&str> = self.clients().collect();
            return Err(format!(
                "must start with the name of a client: {}",
                quoted_list(&clients, "or")
            ));
        };
        let Some(kind) = RequestKind::ADDRESSABLE.into_iter().find(|known| known.keyword() == kind)
        else {
            let kinds = RequestKind::ADDRESSABLE.map(RequestKind::keyword);
            return Err(format!("must name one of these kinds: {}", kinds.join(", ")));
        };
        Ok(MessageName { client, kind, n, attempt, reply })
    }

    pub(crate) fn clients(self) -> impl Iterator<Item = &'a str> {
        self.scenario.clients.iter().map(|client| client.name.as_str())
    }

    pub(crate) fn resources(self) -> impl Iterator<Item = &'a str> {
        self.scenario.resources.iter().map(|resource| resource.name.as_str())
    }

    /// Returns the names of the nodes or replicas. A single unnamed node is called `service`.
    pub(crate) fn nodes(self) -> impl Iterator<Item = &'a str> {
        let nodes = self.scenario.nodes();
        let system = self.scenario.service.system;
        let default_count = system.nodes.default;
        let has_default_nodes = nodes.is_empty() && self.scenario.group.is_none();
        let defaults = if has_default_nodes { default_node_names(default_count) } else { &[] };
        nodes.iter().map(|node| node.name.as_str()).chain(defaults.iter().copied())
    }

    /// Returns the names of all processes, in the order of their IDs.
    pub(crate) fn processes(self) -> impl Iterator<Item = &'a str> {
        self.clients().chain(self.nodes()).chain(self.resources())
    }
}

/// Returns the client's name in a message name: `Client 1` for `Client 1.write#1.reply`.
pub fn message_client(message: &str) -> Option<&str> {
    let (request, _) = message.split_once('#')?;
    request.rsplit_once('.').map(|(client, _)| client)
}

/// Parses a positive integer with no sign or leading zeros.
pub(crate) fn parse_ordinal(text: &str) -> Option<u16> {
    let plain = text.bytes().all(|b| b.is_ascii_digit()) && !text.starts_with('0');
    text.parse().ok().filter(|_| plain)
}
