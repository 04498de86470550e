//! The nodes of a lock service: what each of them sees, and how it answers.

use std::cell::{Cell, RefCell};
use std::fmt;

use crate::id::{FencingToken, GrantNo, ProcessId};
use crate::kernel::{Effect, Label, Readings, Thread, Wake};
use crate::lease::System;
use crate::lease::ballots::Ballot;
use crate::protocol::{MessageName, Note, Payload, Refusal, RequestKind, Ttl};
use crate::setting::Value;
use crate::time::Duration;

/// What a node wants done.
pub type Effects = Vec<Effect<Payload, Note>>;

/// The state machine of one node. It sees what a real node could: messages, its own clocks, its
/// settings.
pub trait Machine: fmt::Debug + Send + Copies {
    /// Prepares a run, and forgets the last one. It may set timers and send messages to its peers.
    fn begin(&mut self, node: &Node<'_>, out: &mut Effects);

    /// Handles what woke the node.
    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects);

    /// Whether the grant holds now, for a resource in the lock service's own store.
    fn holds(&self, node: &Node<'_>, grant: GrantNo) -> bool;

    /// A resource in the lock service's own store has accepted a write.
    fn store_changed(&mut self) {}

    /// The TTL that a client gets when it asks for this one.
    fn gives(&self, _: &Settings, asked: Ttl) -> Ttl {
        asked
    }

    /// How long after its client's last word a lease of that TTL may keep the lock from others, when
    /// nothing happens to the lock service.
    fn frees_after(&self, _: &Settings, ttl: Duration) -> Duration {
        ttl
    }
}

/// Copies of a node, for runs that have the same beginning.
pub trait Copies {
    fn copy(&self) -> Box<dyn Machine>;
}

impl<M: Machine + Clone + 'static> Copies for M {
    fn copy(&self) -> Box<dyn Machine> {
        Box::new(self.clone())
    }
}

impl Clone for Box<dyn Machine> {
    fn clone(&self) -> Self {
        (**self).copy()
    }
}

/// The lock service's settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    pub system: System,
    pub first_token: FencingToken,
    /// Its first node; the others follow.
    pub first_node: ProcessId,
    pub n_nodes: u8,
    /// What each of the system's own settings is set to, in the description's order.
    pub values: Vec<Value>,
    /// What its own faults are, by the number that the kernel gives them.
    pub faults: Vec<(u16, &'static str)>,
}

impl Settings {
    /// What the system's own setting of that name is set to.
    pub fn value(&self, key: &str) -> Option<Value> {
        let place = self.system.settings.iter().position(|(setting, _)| setting.key == key)?;
        self.values.get(place).copied()
    }

    /// Whether the system's own setting of that name is set to that word.
    pub fn is(&self, key: &str, word: &'static str) -> bool {
        self.value(key) == Some(Value::Word(word))
    }

    /// The name of the fault that the kernel told a node of.
    pub fn fault(&self, number: u16) -> &'static str {
        let named = self.faults.iter().find(|(of, _)| *of == number);
        named.map_or("", |(_, word)| word)
    }
}

/// A node at the moment at which it is woken.
pub struct Node<'a> {
    pub settings: &'a Settings,
    pub me: ProcessId,
    pub now: Readings,
    /// How many grants all nodes together have given.
    pub(super) n_grants: &'a Cell<u32>,
    /// What independent nodes have granted together.
    pub(super) ballots: &'a RefCell<Vec<Ballot>>,
}

impl Node<'_> {
    /// A number for a new grant, which no other node gives. It exists for the observers: a real
    /// lock service has tokens at best.
    pub fn next_grant(&self) -> GrantNo {
        let n_before = self.n_grants.get();
        self.n_grants.set(n_before + 1);
        GrantNo::after(n_before)
    }

    /// The other nodes.
    pub fn peers(&self) -> impl Iterator<Item = ProcessId> + use<> {
        let (first, n, me) = (self.settings.first_node.0, self.settings.n_nodes, self.me);
        (first..first + n).map(ProcessId).filter(move |peer| *peer != me)
    }

    /// Sends a message to another node.
    pub fn tell_peer(
        &self,
        peer: ProcessId,
        n: u16,
        what: &'static str,
        data: [u64; 2],
        out: &mut Effects,
    ) {
        let name =
            MessageName { client: self.me, kind: RequestKind::Peer, n, attempt: 1, reply: false };
        send(peer, name, Payload::Peer { what, data }, out);
    }
}

/// Whom to answer, and under which name. It can be kept to answer later.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Asker {
    pub client: ProcessId,
    pub thread: Thread,
    /// The request's name.
    pub label: Label,
}

impl Asker {
    /// Sends an answer.
    pub fn answer(self, payload: Payload, out: &mut Effects) {
        let label = MessageName::from_label(self.label).answer().label();
        out.push(Effect::Send { to: self.client, thread: self.thread, label, payload });
    }

    /// Notes a refusal and sends it.
    pub fn refuse(self, request: RequestKind, why: Refusal, out: &mut Effects) {
        out.push(Effect::Note(Note::Refused { client: self.client, request, why }));
        self.answer(Payload::Refused { why }, out);
    }
}

/// Tells a client something that it did not ask for. `n` tells its events apart.
pub fn tell_client(client: ProcessId, n: u16, payload: Payload, out: &mut Effects) {
    let name = MessageName { client, kind: RequestKind::Event, n, attempt: 1, reply: false };
    send(client, name, payload, out);
}

fn send(to: ProcessId, name: MessageName, payload: Payload, out: &mut Effects) {
    out.push(Effect::Send { to, thread: Thread::Any, label: name.label(), payload });
}
