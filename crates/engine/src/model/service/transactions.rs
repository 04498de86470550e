//! A lease record that clients acquire in a transaction: a statement followed by a commit.
//!
//! The statement locks the row. Until its client commits or disconnects, every other change waits,
//! and no expiry ends that wait. Renewals and releases are simulated as single statements.

use std::collections::VecDeque;

use crate::model::service::connections::{Connection, Connections};
use crate::model::service::description::RESTART;
use crate::model::service::lease::LeaseServer;
use crate::model::service::lease::faults::FAILOVER;
use crate::model::service::lease::rules::Rules;
use crate::model::service::{Effects, Features, Machine, Node, Requester, ServiceSettings};
use crate::sim::id::{GrantId, ProcessId};
use crate::sim::kernel::{Effect, Readings, Wake};
use crate::sim::protocol::{DenialReason, MessageName, Note, Payload, RequestKind};

/// A [`LeaseServer`] that uses transactions if the setting `autocommit` is `no`.
#[derive(Clone, Debug)]
pub(super) struct Transactions {
    server: LeaseServer,
    connections: Connections,
    open: Option<Transaction>,
    /// The requests that are waiting for the row.
    blocked: VecDeque<BlockedRequest>,
}

#[derive(Clone, Copy, Debug)]
struct BlockedRequest {
    connection: Connection,
    requester: Requester,
    payload: Payload,
}

/// A lock request that has locked the row and awaits its commit.
#[derive(Clone, Copy, Debug)]
struct Transaction {
    connection: Connection,
    requester: Requester,
    /// The lock request, which reaches the record only at the commit.
    request: Payload,
    /// The time of the statement, from which the TTL counts.
    started_at: Readings,
    /// Whether the trace shows a client as blocked, and so must also show the end of the wait.
    has_blocked_others: bool,
}

impl Transactions {
    pub(super) fn machine(make_rules: fn(&ServiceSettings) -> Rules) -> Box<dyn Machine> {
        Box::new(Self {
            server: LeaseServer::new(make_rules),
            connections: Connections::default(),
            open: None,
            blocked: VecDeque::new(),
        })
    }

    /// Handles a request. Every change joins the queue for the row, which it leaves immediately
    /// unless a transaction is open.
    fn handle_request(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        let client = requester.client;
        let connection = match payload {
            Payload::Acquire { connection: number, .. }
            | Payload::Commit { connection: number } => Connection { client, number },
            // A single statement needs its connection only to stop waiting when that closes.
            _ => self.connections.first_open(client),
        };
        let request = BlockedRequest { connection, requester, payload };
        let is_own = |open: &Transaction| open.connection == connection;
        match payload {
            Payload::Commit { .. } => match self.end_if(is_own, out) {
                Some(Transaction { request, started_at, .. }) => {
                    // The statement takes effect now, but as of the time at which it ran.
                    self.forward(&Node { now: started_at, ..*node }, requester, request, out);
                }
                None => requester.deny(RequestKind::Acquire, DenialReason::Disconnected, out),
            },
            Payload::Disconnected => {
                self.connections.close(requester);
                let is_orphaned = |open: Transaction| self.connections.is_closed(open.connection);
                if self.open.is_some_and(is_orphaned) {
                    self.end_if(|_| true, out);
                }
                self.blocked.retain(|blocked| !self.connections.is_closed(blocked.connection));
            }
            Payload::Acquire { .. } if self.connections.is_closed(connection) => {}
            Payload::Rollback { attempt } => {
                let is_abandoned = |open: &Transaction| {
                    MessageName::is_attempt_up_to(open.requester.label, attempt)
                };
                self.end_if(is_abandoned, out);
                // The attempt may have committed already, in which case the record undoes it.
                self.blocked.push_back(request);
            }
            Payload::Acquire { .. } => {
                // A client that retries has closed the connection of its earlier attempt.
                self.end_if(|open| is_own(open) && open.requester != requester, out);
                self.note_blocked(requester.client, out);
                self.blocked.push_back(request);
            }
            Payload::Renew { .. } | Payload::Release { .. } => {
                self.blocked.push_back(request);
            }
            _ => self.forward(node, requester, payload, out),
        }
        self.run_blocked_requests(node, out);
    }

    /// Runs the waiting requests in order, until one of them opens a transaction.
    fn run_blocked_requests(&mut self, node: &Node<'_>, out: &mut Effects) {
        while self.open.is_none()
            && let Some(next) = self.blocked.pop_front()
        {
            let BlockedRequest { requester, payload, .. } = next;
            match payload {
                Payload::Acquire { wall, .. } if self.server.is_free(node.now, wall) => {
                    self.begin(node.now, next, out);
                }
                // A lock request that finds a valid lease is decided without a transaction.
                _ => self.forward(node, requester, payload, out),
            }
        }
    }

    /// Opens a transaction for a lock request, which blocks the lock requests that are waiting.
    fn begin(&mut self, now: Readings, next: BlockedRequest, out: &mut Effects) {
        let BlockedRequest { connection, requester, payload: request } = next;
        self.open = Some(Transaction {
            connection,
            requester,
            request,
            started_at: now,
            has_blocked_others: false,
        });
        requester.respond(Payload::Uncommitted { connection: connection.number }, out);

        for index in 0..self.blocked.len() {
            let waiter = self.blocked[index];
            if matches!(waiter.payload, Payload::Acquire { .. }) {
                self.note_blocked(waiter.requester.client, out);
            }
        }
    }

    /// Records that a lock request has to wait, if another client has an open transaction.
    fn note_blocked(&mut self, client: ProcessId, out: &mut Effects) {
        if let Some(open) = self.open.as_mut().filter(|open| open.requester.client != client) {
            open.has_blocked_others = true;
            out.push(Effect::Note(Note::Blocked { client, by: open.requester.client }));
        }
    }

    /// Ends and returns the open transaction, if it matches.
    fn end_if(
        &mut self,
        is_match: impl Fn(&Transaction) -> bool,
        out: &mut Effects,
    ) -> Option<Transaction> {
        let ended = self.open.take_if(|open| is_match(open))?;
        if ended.has_blocked_others {
            out.push(Effect::Note(Note::Unblocked));
        }
        Some(ended)
    }

    /// Passes a request on to the record.
    fn forward(&mut self, node: &Node<'_>, from: Requester, payload: Payload, out: &mut Effects) {
        let Requester { client, thread, label } = from;
        self.server.wake(node, Wake::Message { from: client, thread, label, payload }, out);
    }

    /// Rolls back the open transaction and fails the blocked requests.
    fn close_connections(&mut self, out: &mut Effects) {
        self.end_if(|_| true, out);
        for BlockedRequest { requester, payload, .. } in self.blocked.drain(..) {
            if matches!(payload, Payload::Acquire { .. }) {
                requester.deny(RequestKind::Acquire, DenialReason::Disconnected, out);
            }
        }
    }
}

fn uses_transactions(settings: &ServiceSettings) -> bool {
    !settings.commits_automatically()
}

impl Machine for Transactions {
    fn features(&self, settings: &ServiceSettings) -> Features {
        Features { has_transactions: uses_transactions(settings), ..self.server.features(settings) }
    }

    fn reset(&mut self, node: &Node<'_>, out: &mut Effects) {
        self.connections.reset(node.settings);
        self.open = None;
        self.blocked.clear();
        self.server.reset(node, out);
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Message { from, thread, label, payload } if uses_transactions(node.settings) => {
                let requester = Requester { client: from, thread, label };
                return self.handle_request(node, requester, payload, out);
            }
            Wake::Fault { fault }
                if [RESTART.keyword, FAILOVER.keyword]
                    .contains(&node.settings.fault_keyword(fault)) =>
            {
                self.close_connections(out);
            }
            Wake::Crashed => self.close_connections(out),
            _ => {}
        }
        self.server.wake(node, wake, out);
    }

    fn holds(&self, node: &Node<'_>, grant: GrantId) -> bool {
        self.server.holds(node, grant)
    }

    fn store_changed(&mut self, now: Readings) {
        self.server.store_changed(now);
    }

    fn is_shared(&self) -> bool {
        self.server.is_shared()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{decisions, holder};

    /// A is paused between its statement and its commit, from 0.15 s to 20.15 s.
    fn run(faults: Value) -> Vec<String> {
        let mut a = holder("A", "0s", "0s");
        let mut b = holder("B", "1s", "0s");
        a["pauses"] = json!([{ "at": "150ms", "for": "20s" }]);
        for client in [&mut a, &mut b] {
            client["lease"] = json!({ "request_timeout": "1m" });
        }
        let service = json!({ "system": "database", "autocommit": "no" });
        let mut log = decisions(json!({ "service": service, "clients": [a, b], "faults": faults }));
        log.retain(|line| line.contains("grants"));
        log
    }

    #[test]
    fn open_transaction_blocks_others_beyond_the_ttl_and_commits_an_expired_lease() {
        assert_eq!(run(json!([])), ["20.2 grants A #1", "20.4 grants B #2"]);
    }

    #[test]
    fn closed_connection_rolls_the_transaction_back() {
        let crash = json!([{ "at": "5s", "crash": { "process": "A" } }]);
        assert_eq!(run(crash), ["5.3 grants B #1"]);
        let restart = json!([{ "at": "5s", "service": "restart" }]);
        assert_eq!(run(restart)[0], "5.4 grants B #1");
    }
}
