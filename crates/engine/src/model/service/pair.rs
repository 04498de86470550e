//! A test-only lock service that exercises timers, queues, events and peer messages.
//!
//! Each of its two nodes has a separate lock, and revokes it when the other node goes silent.

use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::{
    ClusterSize, Description, Effects, Features, Machine, Node, Owner, Requester, ServiceSettings,
    SystemSetting, Vocabulary, notify_client,
};
use crate::sim::id::{FencingToken, GrantId, ProcessId};
use crate::sim::kernel::{Effect, Thread, Wake, When};
use crate::sim::protocol::{
    DenialReason, ErrorNames, GrantEnd, LeaseSettings, MessageName, Note, Payload, RequestKind, Ttl,
};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "pair",
    name: "Pair",
    title: "pair of nodes",
    server: None,
    description: "A lock service for tests.",
    ttl: Ttl::Never,
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |_| Promises::new(Tokens::Repeating, ComparedValue::Grant),
    owner: Owner::Name,
    releases_on_disconnect: false,
    errors: ErrorNames::NONE,
    client_defaults: LeaseSettings::plain,
    validate: |_| None,
    settings: &[
        SystemSetting {
            setting: Setting {
                key: "hello_every",
                kind: SettingKind::POSITIVE,
                description: "The interval between heartbeats",
            },
            default: SettingValue::Duration(Duration::from_seconds(1)),
        },
        SystemSetting {
            setting: Setting {
                key: "queue",
                kind: SettingKind::Keyword(|| vec!["yes", "no"]),
                description: "Queueing",
            },
            default: SettingValue::Keyword("yes"),
        },
    ],
    faults: &[],
    nodes: ClusterSize { default: 2, max: 2 },
    machine: || Box::new(Pair::default()),
    vocabulary: Vocabulary::DEFAULT,
};

#[derive(Clone, Debug, Default)]
struct Pair {
    holder: Option<Holder>,
    queue: Vec<Requester>,
    /// The clients to notify when the lock becomes free.
    denied_clients: Vec<ProcessId>,
    /// Whether a heartbeat has arrived since the last tick.
    heard_from_peer: bool,
    tick_count: u16,
}

#[derive(Clone, Copy, Debug)]
struct Holder {
    client: ProcessId,
    grant: GrantId,
}

impl Machine for Pair {
    fn features(&self, _: &ServiceSettings) -> Features {
        Features { has_ttl: true, has_tokens: true, has_events: true, ..Features::default() }
    }

    fn reset(&mut self, node: &Node<'_>, out: &mut Effects) {
        *self = Self { heard_from_peer: true, ..Self::default() };
        set_timer(node, out);
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Timer { .. } => self.tick(node, out),
            Wake::Message { from, thread, label, payload } => {
                let requester = Requester { client: from, thread, label };
                self.handle_request(node, requester, payload, out);
            }
            _ => {}
        }
    }

    fn holds(&self, _: &Node<'_>, grant: GrantId) -> bool {
        self.holder.is_some_and(|holder| holder.grant == grant)
    }
}

impl Pair {
    fn handle_request(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        match payload {
            Payload::Peer { .. } => self.heard_from_peer = true,
            Payload::Acquire { .. } if self.holder.is_none() => self.grant(node, requester, out),
            Payload::Acquire { waits: true, .. } if node.settings.is_set_to("queue", "yes") => {
                self.queue.push(requester);
                out.push(Effect::Note(Note::Queued {
                    client: requester.client,
                    token: None,
                    is_fifo: true,
                }));
                requester.respond(Payload::Queued, out);
            }
            Payload::Acquire { .. } => {
                self.denied_clients.push(requester.client);
                requester.deny(RequestKind::Acquire, DenialReason::Held, out);
            }
            Payload::Release { grant, .. } => {
                requester.respond(Payload::Released { grant }, out);
                self.free_lock(node, GrantEnd::Release, out);
            }
            _ => {}
        }
    }

    /// Sends a heartbeat, and revokes the lease if none has arrived since the last tick.
    fn tick(&mut self, node: &Node<'_>, out: &mut Effects) {
        self.tick_count += 1;
        let first = node.settings.first_node;
        let to = if node.me == first { ProcessId(first.0 + 1) } else { first };
        let label = MessageName::new(node.me, RequestKind::Peer, self.tick_count).label();
        let payload = Payload::Peer { description: "says hello", data: [0, 0] };
        out.push(Effect::Send { to, thread: Thread::Any, label, payload });

        let heard_from_peer = std::mem::take(&mut self.heard_from_peer);
        if !heard_from_peer && let Some(Holder { client, grant }) = self.holder {
            notify_client(client, self.tick_count, Payload::LeaseLost { grant }, out);
            self.free_lock(node, GrantEnd::StateLost, out);
        }
        set_timer(node, out);
    }

    fn grant(&mut self, node: &Node<'_>, requester: Requester, out: &mut Effects) {
        let grant = node.next_grant();
        let client = requester.client;
        let token = Some(FencingToken(grant.0.get().into()));
        self.holder = Some(Holder { client, grant });
        out.push(Effect::Note(Note::Granted { grant, client, token }));
        requester.respond(Payload::Granted { grant, token, stamped_at: None }, out);
    }

    /// Ends the lease, grants it to the next waiter, and notifies the clients that were denied.
    fn free_lock(&mut self, node: &Node<'_>, by: GrantEnd, out: &mut Effects) {
        let Some(Holder { grant, .. }) = self.holder.take() else {
            return;
        };
        out.push(Effect::Note(Note::GrantEnded { grant, by }));
        if !self.queue.is_empty() {
            let next = self.queue.remove(0);
            self.grant(node, next, out);
        }
        for client in self.denied_clients.drain(..) {
            notify_client(client, self.tick_count, Payload::LockAvailable, out);
        }
    }
}

fn set_timer(node: &Node<'_>, out: &mut Effects) {
    let interval = node.settings.duration("hello_every").expect("the setting has a default");
    let when = When::Monotonic(node.now.monotonic + interval);
    out.push(Effect::SetTimer { slot: 0, thread: Thread::Any, when });
}
