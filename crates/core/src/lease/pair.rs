//! A lock service for tests, which uses all that a state machine may do: two nodes that each keep a
//! lock of their own, queue who comes later, and end a lease when they lose sight of each other.

use crate::id::{FencingToken, GrantNo, ProcessId};
use crate::kernel::{Effect, Thread, Wake, When};
use crate::lease::{Asker, Description, Effects, Machine, Node, Owner, tell_client};
use crate::protocol::{
    ErrorNames, GrantEnd, LeaseSettings, Note, Payload, Refusal, RequestKind, Ttl,
};
use crate::setting::{Kind, Setting, Value};
use crate::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    word: "pair",
    name: "Pair",
    title: "pair of nodes",
    server: None,
    about: "It exists in tests only.",
    ttl: Ttl::Never,
    first_token: 1,
    asks_all_nodes: false,
    guards_own_store: true,
    owner: Owner::Name,
    hears_of_crashes: false,
    errors: ErrorNames::NONE,
    usual_client: LeaseSettings::plain,
    objection: |_| None,
    settings: &[
        (
            Setting {
                key: "hello_every",
                kind: Kind::POSITIVE,
                about: "How often the nodes say hello",
            },
            Value::Duration(Duration::from_seconds(1)),
        ),
        (
            Setting { key: "queue", kind: Kind::Word(|| vec!["yes", "no"]), about: "Who waits" },
            Value::Word("yes"),
        ),
    ],
    faults: &[],
    nodes: (2, 2),
    acquire_code: &[],
    renew_code: &[],
    machine: || Box::new(Pair::default()),
};

#[derive(Clone, Debug, Default)]
struct Pair {
    holder: Option<(ProcessId, GrantNo)>,
    queue: Vec<Asker>,
    refused: Vec<ProcessId>,
    heard_from_peer: bool,
    n_ticks: u16,
}

impl Machine for Pair {
    fn begin(&mut self, node: &Node<'_>, out: &mut Effects) {
        *self = Self { heard_from_peer: true, ..Self::default() };
        set_timer(node, out);
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Timer { .. } => self.tick(node, out),
            Wake::Message { from, thread, label, payload } => {
                let asker = Asker { client: from, thread, label };
                match payload {
                    Payload::Peer { .. } => self.heard_from_peer = true,
                    Payload::Acquire { .. } if self.holder.is_none() => {
                        self.grant(node, asker, out)
                    }
                    Payload::Acquire { waits: true, .. } if node.settings.is("queue", "yes") => {
                        self.queue.push(asker);
                        out.push(Effect::Note(Note::Queued {
                            client: from,
                            token: None,
                            in_line: true,
                        }));
                        asker.answer(Payload::Queued, out);
                    }
                    Payload::Acquire { .. } => {
                        self.refused.push(from);
                        asker.refuse(RequestKind::Acquire, Refusal::Held, out);
                    }
                    Payload::Release { grant, .. } => {
                        asker.answer(Payload::Released { grant }, out);
                        self.free(node, GrantEnd::Release, out);
                    }
                    _ => {}
                }
            }
            _ => {}
        }
    }

    fn holds(&self, _: &Node<'_>, grant: GrantNo) -> bool {
        self.holder.is_some_and(|(_, held)| held == grant)
    }
}

impl Pair {
    /// Says hello to the other node; without a hello from there the session of the holder ends.
    fn tick(&mut self, node: &Node<'_>, out: &mut Effects) {
        self.n_ticks += 1;
        for peer in node.peers() {
            node.tell_peer(peer, self.n_ticks, "says hello", [0, 0], out);
        }
        if !std::mem::take(&mut self.heard_from_peer)
            && let Some((client, grant)) = self.holder
        {
            tell_client(client, self.n_ticks, Payload::LeaseLost { grant }, out);
            self.free(node, GrantEnd::StateLost, out);
        }
        set_timer(node, out);
    }

    fn grant(&mut self, node: &Node<'_>, asker: Asker, out: &mut Effects) {
        let (grant, client) = (node.next_grant(), asker.client);
        let token = Some(FencingToken(grant.0.get().into()));
        self.holder = Some((client, grant));
        out.push(Effect::Note(Note::Granted { grant, client, token }));
        asker.answer(Payload::Granted { grant, token }, out);
    }

    /// Ends the lease, and gives it to the next in the queue or wakes those who were refused.
    fn free(&mut self, node: &Node<'_>, by: GrantEnd, out: &mut Effects) {
        let Some((_, grant)) = self.holder.take() else {
            return;
        };
        out.push(Effect::Note(Note::GrantEnded { grant, by }));
        if !self.queue.is_empty() {
            let next = self.queue.remove(0);
            self.grant(node, next, out);
        }
        for client in self.refused.drain(..) {
            tell_client(client, self.n_ticks, Payload::LockFree, out);
        }
    }
}

fn set_timer(node: &Node<'_>, out: &mut Effects) {
    let Some(Value::Duration(tick)) = node.settings.value("hello_every") else {
        return;
    };
    let when = When::Monotonic(node.now.monotonic + tick);
    out.push(Effect::SetTimer { slot: 0, thread: Thread::Any, when });
}
