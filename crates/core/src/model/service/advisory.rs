//! A SQL advisory lock, such as PostgreSQL's `pg_advisory_lock`, which lasts as long as its
//! connection.
//!
//! Each incarnation of a client (its process, from a start to a crash or exit) has one connection,
//! so a client and its `identity` together name a connection. The news that an old connection has
//! closed can arrive after requests on the new one, and must not affect those.

use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::record::ADMIN_RELEASE;
use crate::model::service::{
    ClusterSize, CodeLine, CodeValue, Description, Effects, Features, IDLE_TIMEOUT, KeywordSetting,
    Machine, Node, Owner, Requester, ServiceSettings, SystemSetting, Vocabulary,
    notify_about_grant,
};
use crate::sim::id::{FencingToken, GrantId, IdentityId, ProcessId};
use crate::sim::kernel::{Effect, Label, Readings, Thread, Wake, When};
use crate::sim::protocol::{
    DenialReason, ErrorNames, GrantEnd, LeaseSettings, MessageName, Note, Payload, RequestKind,
    Transport, Ttl,
};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::LocalTime;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "advisory-lock",
    name: "Advisory lock",
    title: "advisory lock in a database",
    server: Some("the database"),
    description: "The lock belongs to a connection and has no TTL, so a paused client keeps it, \
        unless the database closes the connection after `idle_timeout`. \
        When a client's process ends, the operating system closes the connection, and the next \
        waiter gets the lock. A partition delays this. If the partition persists or the machine \
        dies, the lock stays held. TCP keepalive would notice after about two hours, but is not \
        simulated. A database restart closes all connections. A client that locks twice must \
        unlock twice. The nodes of a cluster do not share locks: each client locks only the node \
        that it `connects_to`.",
    ttl: Ttl::Never,
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |settings| {
        let tokens = if has_sequence(settings) { Tokens::Counter } else { Tokens::Absent };
        Promises::new(tokens, ComparedValue::Grant)
    },
    owner: Owner::Session,
    releases_on_disconnect: true,
    errors: ErrorNames { held: "false", lost: "false", ..ErrorNames::NONE },
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.retry.transport = Transport::PersistentTcp;
        lease
    },
    validate: |_| None,
    settings: &[
        SystemSetting {
            setting: Setting {
                key: "sequence",
                kind: SettingKind::Keyword(|| vec!["no", "yes"]),
                description: "Whether the holder takes a fencing token from a sequence \
                (`nextval`), which never decreases",
            },
            default: SettingValue::Keyword("no"),
        },
        SystemSetting {
            setting: Setting {
                key: IDLE_TIMEOUT,
                kind: SettingKind::POSITIVE_OR_NEVER,
                description: "The time after which the database closes an idle connection and \
                releases its lock: `idle_session_timeout` in PostgreSQL, or `wait_timeout` in \
                MySQL. Lock requests, renewals, checks and `lock-key` writes count as activity. A \
                client that is waiting for the lock is not idle",
            },
            default: SettingValue::Never,
        },
    ],
    faults: &[ADMIN_RELEASE],
    nodes: ClusterSize { default: 1, max: 9 },
    acquire_code: &[
        CodeLine::showing("SELECT pg_advisory_lock(1);", CodeValue::Granted),
        CodeLine::plain("-- or, without waiting:"),
        CodeLine::showing("SELECT pg_try_advisory_lock(1);", CodeValue::HeldBy),
    ],
    renew_code: &[],
    machine: || Box::new(AdvisoryLock::default()),
    vocabulary: Vocabulary {
        ttl: Some("idle timeout"),
        renew: "Send a query on the lock's connection",
        own_store_snippet: Some("Write on the lock's connection"),
        own_store_advice: "Keep the data in PostgreSQL, and write on the connection that holds \
            the lock",
        token_snippet: Some("Get the token"),
        ..Vocabulary::with_token(
            "a PostgreSQL sequence",
            &[KeywordSetting { key: "sequence", keyword: "yes" }],
        )
    },
};

fn has_sequence(settings: &ServiceSettings) -> bool {
    settings.is_set_to("sequence", "yes")
}

/// The slot of the timer that closes an idle connection.
const IDLE_TIMER: u8 = 0;

#[derive(Clone, Debug, Default)]
struct AdvisoryLock {
    holder: Option<Holder>,
    queue: Vec<Waiter>,
    /// The abandoned requests of each client.
    abandoned: Vec<Abandoned>,
    next_token: FencingToken,
    latest_token: Option<FencingToken>,
}

/// The requests that a client has given up on.
///
/// A real connection delivers in order, so a slow request cannot outlive a later unlock or the end
/// of its connection. Simulated messages can overtake each other, so the server drops these.
#[derive(Clone, Copy, Debug, Default)]
struct Abandoned {
    /// The incarnations below this number are known to have closed their connections.
    first_open_incarnation: u16,
    /// The last attempt that was rolled back.
    attempt: Option<Label>,
}

impl Abandoned {
    fn is_closed(self, identity: IdentityId) -> bool {
        identity.incarnation < self.first_open_incarnation
    }

    fn contains(self, identity: IdentityId, request: Label) -> bool {
        self.is_closed(identity)
            || self.attempt.is_some_and(|last| MessageName::is_attempt_up_to(request, last))
    }
}

#[derive(Clone, Copy, Debug)]
struct Holder {
    /// The lock request that was granted.
    request: Label,
    client: ProcessId,
    identity: IdentityId,
    grant: GrantId,
    token: Option<FencingToken>,
    /// The reentrancy count.
    hold_count: u32,
    /// The time of the last statement on the connection.
    active_at: LocalTime,
    /// Whether the client subscribes to loss events.
    watch: bool,
}

impl Holder {
    /// Returns whether the lock belongs to this connection. A restarted client has another one.
    fn is_connection(&self, client: ProcessId, identity: IdentityId) -> bool {
        self.client == client && self.identity == identity
    }
}

#[derive(Clone, Copy, Debug)]
struct Waiter {
    requester: Requester,
    identity: IdentityId,
    /// Whether the client subscribes to loss events.
    watch: bool,
}

impl Machine for AdvisoryLock {
    fn features(&self, settings: &ServiceSettings) -> Features {
        Features {
            has_tokens: has_sequence(settings),
            has_events: true,
            tracks_requests: true,
            ..Features::default()
        }
    }

    fn reset(&mut self, node: &Node<'_>, _: &mut Effects) {
        self.holder = None;
        self.queue.clear();
        self.abandoned.clear();
        // Clients have the ids below the first node's.
        let client_count = node.settings.first_node.index();
        self.abandoned.resize(client_count, Abandoned::default());
        self.next_token = node.settings.first_token;
        self.latest_token = None;
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Message { from, thread, label, payload } => {
                self.record_activity(node.now, from, payload);
                self.handle_request(node, Requester { client: from, thread, label }, payload, out);
            }
            Wake::Timer { slot: IDLE_TIMER } => self.check_idle_timeout(node, out),
            Wake::Fault { fault }
                if node.settings.fault_keyword(fault) == ADMIN_RELEASE.keyword =>
            {
                self.disconnect_holder(GrantEnd::AdminRelease, out);
                self.grant_next_waiter(node, out);
            }
            // The only other fault that reaches the state machine is a restart. Like a crash, it
            // closes every connection.
            Wake::Fault { .. } | Wake::Crashed => {
                self.disconnect_holder(GrantEnd::Disconnected, out);
                for waiter in self.queue.drain(..) {
                    waiter.requester.deny(RequestKind::Acquire, DenialReason::Disconnected, out);
                }
            }
            _ => {}
        }
    }

    fn holds(&self, _: &Node<'_>, grant: GrantId) -> bool {
        self.holder.is_some_and(|holder| holder.grant == grant)
    }

    /// Restarts the idle timeout, because a write that passes the `lock-key` check was sent on the
    /// holder's connection.
    fn store_changed(&mut self, now: Readings) {
        if let Some(holder) = &mut self.holder {
            holder.active_at = now.monotonic;
        }
    }
}

impl AdvisoryLock {
    /// Restarts the idle timeout if `request` arrived on the holder's connection.
    fn record_activity(&mut self, now: Readings, client: ProcessId, request: Payload) {
        if let Payload::Acquire { identity, .. }
        | Payload::Renew { identity, .. }
        | Payload::Release { identity, .. }
        | Payload::Check { identity, .. } = request
            && let Some(holder) = &mut self.holder
            && holder.is_connection(client, identity)
        {
            holder.active_at = now.monotonic;
        }
    }

    /// Closes the holder's connection if it has been idle for too long, or else checks again later.
    fn check_idle_timeout(&mut self, node: &Node<'_>, out: &mut Effects) {
        let Some(holder) = self.holder else { return };
        let Some(timeout) = node.settings.idle_timeout() else { return };

        let closes_at = holder.active_at + timeout;
        if node.now.monotonic < closes_at {
            let when = When::Monotonic(closes_at);
            out.push(Effect::SetTimer { slot: IDLE_TIMER, thread: Thread::Any, when });
        } else {
            self.disconnect_holder(GrantEnd::IdleTimeout, out);
            self.grant_next_waiter(node, out);
        }
    }

    fn handle_request(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        let client = requester.client;
        match payload {
            // The client gave up on this request before it arrived.
            Payload::Acquire { identity, .. }
                if self.abandoned[client.index()].contains(identity, requester.label) => {}
            // A request from before a restart must not replace that of the new connection.
            Payload::Acquire { identity, .. } if self.has_newer_waiter(client, identity) => {}
            Payload::Acquire { identity, watch, waits, adopts, .. } => {
                // A connection runs one statement at a time, so a new request cancels the old one.
                self.dequeue(client, out);
                match &mut self.holder {
                    Some(holder) if holder.is_connection(client, identity) => {
                        // Adopting the hold of an unanswered attempt does not add another.
                        if !adopts {
                            holder.hold_count += 1;
                        }
                        let Holder { grant, token, .. } = *holder;
                        requester.respond(Payload::Granted { grant, token, stamped_at: None }, out);
                    }
                    Some(_) if waits => {
                        self.queue.push(Waiter { requester, identity, watch });
                        out.push(Effect::Note(Note::Queued { client, token: None, is_fifo: true }));
                        requester.respond(Payload::Queued, out);
                    }
                    Some(_) => requester.deny(RequestKind::Acquire, DenialReason::Held, out),
                    None => self.grant(node, Waiter { requester, identity, watch }, out),
                }
            }
            Payload::Release { identity, grant, .. } => {
                self.release(node, requester, identity, grant, out)
            }
            // A renewal is a query that confirms that the connection still has the lock.
            Payload::Renew { identity, grant, .. } if self.is_held_by(client, identity) => {
                out.push(Effect::Note(Note::Renewed { grant }));
                requester.respond(Payload::Renewed { grant, stamped_at: None }, out);
            }
            Payload::Renew { .. } => {
                requester.deny(RequestKind::Renew, DenialReason::NotHolder, out)
            }
            Payload::Check { identity, .. } => {
                requester.respond_to_check(self.is_held_by(client, identity), out)
            }
            Payload::GetLatestToken => {
                requester.respond(Payload::LatestToken { token: self.latest_token }, out);
            }
            Payload::Rollback { attempt } => self.roll_back(node, client, attempt, out),
            Payload::Disconnected => self.handle_disconnect(node, requester, out),
            _ => {}
        }
    }

    /// Returns whether `client` is waiting on a connection that it opened after this one.
    fn has_newer_waiter(&self, client: ProcessId, identity: IdentityId) -> bool {
        self.queue.iter().any(|waiter| {
            waiter.requester.client == client && waiter.identity.incarnation > identity.incarnation
        })
    }

    fn is_held_by(&self, client: ProcessId, identity: IdentityId) -> bool {
        self.holder.is_some_and(|holder| holder.is_connection(client, identity))
    }

    /// Removes the queue entry and ends the grant of a connection that has closed.
    fn handle_disconnect(&mut self, node: &Node<'_>, requester: Requester, out: &mut Effects) {
        // The message's number is that of the client's next incarnation, so it also covers all
        // earlier connections. The messages can arrive out of order.
        let client = requester.client;
        let next_incarnation = MessageName::from_label(requester.label).n;
        let abandoned = &mut self.abandoned[client.index()];
        abandoned.first_open_incarnation = abandoned.first_open_incarnation.max(next_incarnation);

        let abandoned = *abandoned;
        let is_closed = |owner, identity| owner == client && abandoned.is_closed(identity);
        if self.queue.iter().any(|waiter| is_closed(waiter.requester.client, waiter.identity)) {
            self.dequeue(client, out);
        }
        if self.holder.is_some_and(|holder| is_closed(holder.client, holder.identity)) {
            self.end_grant(GrantEnd::Disconnected, out);
            self.grant_next_waiter(node, out);
        }
    }

    /// Removes one of the requester's holds, and passes the lock on if that was the last.
    fn release(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        identity: IdentityId,
        grant: GrantId,
        out: &mut Effects,
    ) {
        let own =
            self.holder.as_mut().filter(|holder| holder.is_connection(requester.client, identity));
        let Some(holder) = own else {
            return requester.deny(RequestKind::Release, DenialReason::NotHolder, out);
        };

        holder.hold_count -= 1;
        if holder.hold_count > 0 {
            requester.respond(Payload::StillHeld { grant: holder.grant, token: holder.token }, out);
        } else {
            requester.respond(Payload::Released { grant }, out);
            self.end_grant(GrantEnd::Release, out);
            self.grant_next_waiter(node, out);
        }
    }

    /// Undoes `attempt` and the earlier attempts of that request, even if they have yet to arrive.
    fn roll_back(&mut self, node: &Node<'_>, client: ProcessId, attempt: Label, out: &mut Effects) {
        self.abandoned[client.index()].attempt = Some(attempt);
        // A label includes its client, so only this client's requests can match.
        let is_match = |request| MessageName::is_attempt_up_to(request, attempt);
        if self.queue.iter().any(|waiter| is_match(waiter.requester.label)) {
            self.dequeue(client, out);
        } else if self.holder.is_some_and(|holder| is_match(holder.request)) {
            self.end_grant(GrantEnd::Release, out);
            self.grant_next_waiter(node, out);
        }
    }

    fn grant(&mut self, node: &Node<'_>, waiter: Waiter, out: &mut Effects) {
        let Waiter { requester, identity, watch } = waiter;
        let token = has_sequence(node.settings).then_some(self.next_token);
        self.latest_token = token;
        self.next_token = FencingToken(self.next_token.0.saturating_add(1));

        let grant = node.next_grant();
        let client = requester.client;
        self.holder = Some(Holder {
            request: requester.label,
            client,
            identity,
            grant,
            token,
            hold_count: 1,
            active_at: node.now.monotonic,
            watch,
        });
        out.push(Effect::Note(Note::Granted { grant, client, token }));
        requester.respond(Payload::Granted { grant, token, stamped_at: None }, out);
        self.check_idle_timeout(node, out);
    }

    fn grant_next_waiter(&mut self, node: &Node<'_>, out: &mut Effects) {
        if self.holder.is_none() && !self.queue.is_empty() {
            let next = self.queue.remove(0);
            self.grant(node, next, out);
        }
    }

    fn end_grant(&mut self, by: GrantEnd, out: &mut Effects) -> Option<Holder> {
        let holder = self.holder.take()?;
        out.push(Effect::Note(Note::GrantEnded { grant: holder.grant, by }));
        Some(holder)
    }

    /// Closes the holder's connection, and notifies the holder if it is watching the lock.
    fn disconnect_holder(&mut self, by: GrantEnd, out: &mut Effects) {
        if let Some(Holder { client, grant, watch: true, .. }) = self.end_grant(by, out) {
            notify_about_grant(client, grant, Payload::LeaseLost { grant }, out);
        }
    }

    fn dequeue(&mut self, client: ProcessId, out: &mut Effects) {
        if let Some(index) = self.queue.iter().position(|waiter| waiter.requester.client == client)
        {
            self.queue.remove(index);
            out.push(Effect::Note(Note::Dequeued { client }));
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{beliefs, decisions, holder, push_step};

    fn run(clients: Value, faults: Value) -> Vec<String> {
        decisions(json!({
            "service": { "system": "advisory-lock", "sequence": "yes" },
            "clients": clients,
            "faults": faults,
        }))
    }

    /// A holds the lock and is paused from 5 s to 105 s, while B waits from 1 s.
    fn two_clients(faults: Value) -> Vec<String> {
        let mut a = holder("A", "0s", "10s");
        push_step(&mut a, json!({ "release": {} }));
        a["pauses"] = json!([{ "at": "5s", "for": "100s", "cause": "sigstop" }]);
        run(json!([a, holder("B", "1s", "1s")]), faults)
    }

    #[test]
    fn paused_holder_blocks_the_queue() {
        let expected =
            ["0.1 grants A #1", "1.1 queues B", "110.3 ends A: release", "110.3 grants B #2"];
        assert_eq!(two_clients(json!([])), expected);
    }

    #[test]
    fn crash_releases_the_lock_once_the_disconnect_arrives() {
        let crash = json!({ "at": "20s", "crash": { "process": "A" } });
        let log = two_clients(json!([crash]));
        assert_eq!(log[2..], ["20.1 ends A: disconnected", "20.1 grants B #2"]);

        let partition = json!({ "at": "19s", "for": "5s", "partition": "A" });
        let log = two_clients(json!([partition, crash]));
        assert_eq!(log[2..], ["26.8 ends A: disconnected", "26.8 grants B #2"]);

        let partition = json!({ "at": "19s", "partition": "A" });
        assert_eq!(two_clients(json!([partition, crash])).len(), 2, "the disconnect is lost");
    }

    /// Returns faults that crash A at 5 s and restart it at 6 s. The news that its old connection
    /// has closed takes `latency` to reach the database, so later requests overtake it.
    fn restart_with_late_disconnect(latency: &str) -> Vec<Value> {
        let slow_link = json!({ "between": ["A", "service"], "one_way": latency });
        vec![
            json!({ "at": "4s", "for": "1.5s", "slow": slow_link }),
            json!({ "at": "5s", "crash": { "process": "A", "restart_after": "1s" } }),
        ]
    }

    #[test]
    fn late_disconnect_leaves_the_restarted_client_in_the_queue() {
        let faults = restart_with_late_disconnect("5s");
        let log = run(json!([holder("A", "0s", "1m")]), json!(faults));
        assert_eq!(log[1..], ["6.1 queues A", "10.0 ends A: disconnected", "10.0 grants A #2"]);
    }

    #[test]
    fn late_disconnect_does_not_end_the_grant_of_the_restarted_client() {
        let mut faults = restart_with_late_disconnect("5s");
        faults.push(json!({ "at": "5.5s", "service": "admin-release" }));
        let log = run(json!([holder("A", "0s", "1m")]), json!(faults));
        assert_eq!(log[1..], ["5.5 ends A: admin-release", "6.1 grants A #2"]);
    }

    #[test]
    fn late_request_of_an_old_connection_leaves_the_restarted_client_in_the_queue() {
        // A queues again at 6.1 s. Its first request arrives at 8.1 s, and the disconnect at 10 s.
        let mut faults = restart_with_late_disconnect("5s");
        faults.push(json!({ "delay": { "message": "A.acquire#1", "by": "7s" } }));
        let mut b = holder("B", "0s", "20s");
        push_step(&mut b, json!({ "release": {} }));
        let log = run(json!([holder("A", "1s", "1m"), b]), json!(faults));
        assert_eq!(log[1..], ["6.1 queues A", "20.3 ends B: release", "20.3 grants A #2"]);
    }

    #[test]
    fn late_disconnect_does_not_reopen_a_later_connection() {
        // The second connection closes at 7.1 s and the first at 10 s. The lock request that was
        // sent on the second arrives at 12.1 s.
        let mut faults = restart_with_late_disconnect("5s");
        faults.push(json!({ "delay": { "message": "A.acquire#1.try2", "by": "6s" } }));
        faults.push(json!({ "at": "7s", "crash": { "process": "A" } }));
        let log = run(json!([holder("A", "0s", "1m")]), json!(faults));
        assert_eq!(log, ["0.1 grants A #1", "7.1 ends A: disconnected"]);
    }

    #[test]
    fn restarted_client_cannot_use_the_lock_of_its_old_connection() {
        let mut a = holder("A", "0s", "10s");
        push_step(&mut a, json!({ "check": { "how": "service", "else": "continue" } }));
        push_step(&mut a, json!({ "release": {} }));
        // A restores its lease from disk, so it does not request the lock again.
        a["lease"] = json!({
            "after_restart": "believe", "renew_deadline": "1m", "renew_every": "8s",
            "on_loss": "ignore",
        });
        let scenario = json!({
            "service": { "system": "advisory-lock" },
            "clients": [a],
            "faults": restart_with_late_disconnect("30s"),
        });

        let expected =
            ["14.1 denies A renew", "16.3 denies A release", "35.0 ends A: disconnected"];
        assert_eq!(decisions(scenario.clone())[1..], expected);
        let log = beliefs(scenario);
        assert!(log.contains("Checked { at_service: true, holds: false }"), "{log}");
    }

    #[test]
    fn client_that_exceeded_its_work_limit_can_lock_again_after_a_crash() {
        let mut a = holder("A", "0s", "10s");
        a["lease"] = json!({ "work_limit": "2s" });
        let crash = json!({ "at": "5s", "crash": { "process": "A", "restart_after": "1s" } });
        let log = run(json!([a]), json!([crash]));
        assert_eq!(log[..3], ["0.1 grants A #1", "2.3 ends A: release", "6.1 grants A #2"]);
    }

    #[test]
    fn restart_closes_connections_but_keeps_the_sequence() {
        let restart = json!([{ "at": "20s", "service": "restart" }]);
        let log = two_clients(restart);
        let expected = ["20.0 ends A: disconnected", "20.0 denies B acquire", "20.2 grants B #2"];
        assert_eq!(log[2..5], expected);
    }

    #[test]
    fn nodes_of_a_cluster_do_not_share_their_locks() {
        let run = |node: &str| {
            let a = holder("A", "0s", "10s");
            let mut b = holder("B", "1s", "10s");
            b["connects_to"] = json!(node);
            let service = json!({ "system": "advisory-lock", "nodes": 2 });
            decisions(json!({ "until": "5s", "service": service, "clients": [a, b] }))
        };
        assert_eq!(run("node-2"), ["0.1 grants A", "1.1 grants B"]);
        assert_eq!(run("node-1"), ["0.1 grants A", "1.1 queues B"]);
    }

    #[test]
    fn idle_timeout_counts_from_the_last_statement_on_the_connection() {
        let handover = |check: &str, renew_every: &str| {
            let steps = json!([
                { "acquire": {} }, { "work": "5s" }, { "write": "a" }, { "work": "30s" },
                { "release": {} },
            ]);
            let a = json!({ "name": "A", "lease": { "renew_every": renew_every }, "steps": steps });
            let mut log = decisions(json!({
                "service": { "system": "advisory-lock", "idle_timeout": "10s" },
                "resources": [{ "name": "table", "check": check }],
                "clients": [a, holder("B", "1s", "1s")],
            }));
            log.retain(|line| line.contains("ends A") || line.contains("grants B"));
            log
        };
        assert_eq!(handover("none", "never"), ["10.1 ends A: idle-timeout", "10.1 grants B"]);
        assert_eq!(handover("lock-key", "never"), ["15.3 ends A: idle-timeout", "15.3 grants B"]);
        assert_eq!(handover("none", "8s"), ["35.5 ends A: release", "35.5 grants B"]);
    }

    #[test]
    fn lock_counts_holds() {
        let steps = json!([
            { "acquire": {} }, { "acquire": {} }, { "release": {} }, { "wait": "1s" },
            { "release": {} }, { "release": {} },
        ]);
        let log = run(json!([{ "name": "A", "steps": steps }]), json!([]));
        assert_eq!(log, ["0.1 grants A #1", "1.7 ends A: release", "1.9 denies A release"]);
    }
}
