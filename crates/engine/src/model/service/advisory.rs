//! A SQL advisory lock, such as PostgreSQL's `pg_advisory_lock`, which lasts as long as its
//! connection.

use crate::model::service::connections::{
    Connection, Connections, KEEPALIVE_COUNT, KEEPALIVE_IDLE, KEEPALIVE_INTERVAL, Probe,
};
use crate::model::service::lease::faults::{ADMIN_RELEASE, FAILOVER};
use crate::model::service::promises::{
    Change, ComparedValue, Precondition, Promises, TokenReset, Tokens, Violation,
};
use crate::model::service::{
    AUTOCOMMIT, ClusterSize, Description, Effects, FaultEffect, Features, IDLE_TIMEOUT,
    KeywordSetting, Machine, Node, Owner, Requester, ServiceFault, ServiceSettings, SystemSetting,
    Vocabulary, notify_about_grant,
};
use crate::sim::id::{FencingToken, GrantId, IdentityId, ProcessId};
use crate::sim::kernel::{Effect, Label, Readings, Thread, Wake, When};
use crate::sim::protocol::{
    DenialReason, ErrorNames, GrantEnd, LeaseSettings, MessageName, Note, Payload, RequestKind,
    Serial, Transport, Ttl,
};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::{Duration, LocalTime};

pub(super) const DESCRIPTION: Description = Description {
    keyword: "advisory-lock",
    name: "Advisory lock",
    title: "advisory lock in a database",
    server: Some("the database"),
    description: "The lock belongs to a connection and has no TTL, so a paused client keeps it, \
        unless the database closes the connection after `idle_timeout`. \
        When a client's process ends, the operating system closes the connection, and the next \
        waiter gets the lock. A partition delays this. If the partition persists or the machine \
        dies, the lock stays held until TCP keepalive notices (`keepalive_idle`). A \
        database restart closes all connections. A client that locks twice must \
        unlock twice. The nodes of a cluster do not share locks: each client locks only the node \
        that it `connects_to`.",
    ttl: Ttl::Never,
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |settings| {
        let tokens = if !has_sequence(settings) {
            Tokens::Absent
        } else if settings.commits_automatically() {
            Tokens::Counter
        } else {
            Tokens::ResetBy(CRASH.keyword)
        };
        Promises {
            token_preconditions: &[COMMITTED_TOKEN],
            ..Promises::new(tokens, ComparedValue::Grant)
        }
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
                (`nextval`)",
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
        SystemSetting {
            setting: Setting {
                key: AUTOCOMMIT,
                kind: SettingKind::Keyword(|| vec!["yes", "no"]),
                description: "Whether each statement commits automatically. If not, the holder's \
                transaction stays open: a crash can undo its `nextval`, and its connection never \
                counts as idle",
            },
            default: SettingValue::Keyword("yes"),
        },
        // PostgreSQL turns keepalive on, and leaves its timing to the operating system.
        SystemSetting {
            default: SettingValue::Duration(Duration::from_seconds(2 * 3600)),
            ..KEEPALIVE_IDLE
        },
        KEEPALIVE_INTERVAL,
        KEEPALIVE_COUNT,
    ],
    faults: &[ADMIN_RELEASE, CRASH, FAILOVER],
    nodes: ClusterSize { default: 1, max: 9 },
    machine: || Box::new(AdvisoryLock::default()),
    vocabulary: Vocabulary {
        ttl: Some("idle timeout"),
        renew: "Send a query on the lock's connection",
        own_store_advice: "Keep the data in PostgreSQL, and write on the connection that holds \
            the lock",
        ..Vocabulary::with_token(
            "a PostgreSQL sequence with autocommit on",
            &[
                KeywordSetting { key: "sequence", keyword: "yes" },
                KeywordSetting { key: AUTOCOMMIT, keyword: "yes" },
            ],
        )
    },
};

/// Observed with PostgreSQL 15: only a commit forces the record of `nextval` to disk.
pub(super) const CRASH: ServiceFault = ServiceFault {
    keyword: "crash-recovery",
    predicate: "crashed and recovered",
    title: "database crash",
    short_title: Some("crash"),
    description: "the database crashes and recovers what was committed. Without `autocommit`, the \
        holder's token is issued again",
    effect: FaultEffect::Restart,
    token_reset: TokenReset::Ordinary,
};

/// Without a commit, a [`CRASH`] issues the holder's token again.
pub(super) const COMMITTED_TOKEN: Precondition = Precondition {
    id: "committed-token",
    clause: "nextval is committed before its token is used (autocommit)",
    violation: Some(Violation {
        change: Change::Setting(KeywordSetting { key: AUTOCOMMIT, keyword: "no" }),
        clause: "autocommit is off",
    }),
};

fn has_sequence(settings: &ServiceSettings) -> bool {
    settings.is_set_to("sequence", "yes")
}

/// The slot of the timer that closes an idle connection.
const IDLE_TIMER: u8 = 0;
/// The slot of the timer for the next TCP keepalive probe.
const KEEPALIVE_TIMER: u8 = 1;

#[derive(Clone, Debug, Default)]
struct AdvisoryLock {
    holder: Option<Holder>,
    queue: Vec<Waiter>,
    connections: Connections,
    /// The last attempt that each client has rolled back. It may still be on its way.
    rolled_back: Vec<Option<Label>>,
    next_token: FencingToken,
    latest_token: Option<FencingToken>,
}

/// Returns the connection that presents `identity`, which is new after every restart.
const fn connection(client: ProcessId, identity: IdentityId) -> Connection {
    Connection { client, number: Serial(identity.incarnation) }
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
    /// The number of TCP keepalive probes in a row that got no answer.
    missed_probes: u64,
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
        self.connections.reset(node.settings);
        self.rolled_back.clear();
        // Clients have the ids below the first node's.
        let client_count = node.settings.first_node.index();
        self.rolled_back.resize(client_count, None);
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
            Wake::Timer { slot: KEEPALIVE_TIMER } => self.probe_holder(node, out),
            Wake::Fault { fault }
                if node.settings.fault_keyword(fault) == ADMIN_RELEASE.keyword =>
            {
                self.disconnect_holder(GrantEnd::AdminRelease, out);
                self.grant_next_waiter(node, out);
            }
            Wake::Fault { fault } => {
                let keyword = node.settings.fault_keyword(fault);
                let is_uncommitted =
                    self.holder.is_some() && !node.settings.commits_automatically();
                if keyword == FAILOVER.keyword || (keyword == CRASH.keyword && is_uncommitted) {
                    // The last `nextval` never reached the replica or the disk.
                    self.next_token = self.latest_token.take().unwrap_or(self.next_token);
                }
                self.close_all_connections(out);
            }
            Wake::Crashed => self.close_all_connections(out),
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
            holder.missed_probes = 0;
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
            holder.missed_probes = 0;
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

    /// Probes the holder's connection if it has been silent for long enough, and closes it if its
    /// machine is gone.
    fn probe_holder(&mut self, node: &Node<'_>, out: &mut Effects) {
        let Some(holder) = &mut self.holder else { return };
        let Some(keepalive) = node.settings.keepalive() else { return };

        let now = node.now.monotonic;
        let next_probe_at = if now < holder.active_at + keepalive.idle {
            Some(holder.active_at + keepalive.idle)
        } else if holder.missed_probes == keepalive.count {
            None
        } else {
            match (node.probe)(connection(holder.client, holder.identity)) {
                Probe::Acknowledged => {
                    holder.missed_probes = 0;
                    Some(now + keepalive.idle)
                }
                Probe::Unanswered => {
                    holder.missed_probes += 1;
                    Some(now + keepalive.interval)
                }
                Probe::Reset => None,
            }
        };

        if let Some(at) = next_probe_at {
            let when = When::Monotonic(at);
            out.push(Effect::SetTimer { slot: KEEPALIVE_TIMER, thread: Thread::Any, when });
        } else {
            self.disconnect_holder(GrantEnd::Disconnected, out);
            self.grant_next_waiter(node, out);
        }
    }

    /// Ends the grant and fails the waiters, as a restart, a crash or a failover does.
    fn close_all_connections(&mut self, out: &mut Effects) {
        self.disconnect_holder(GrantEnd::Disconnected, out);
        for waiter in self.queue.drain(..) {
            waiter.requester.deny(RequestKind::Acquire, DenialReason::Disconnected, out);
        }
    }

    /// Returns whether the client gave up on a lock request before it arrived.
    fn is_abandoned(&self, requester: Requester, identity: IdentityId) -> bool {
        let rolled_back = self.rolled_back[requester.client.index()];
        self.connections.is_closed(connection(requester.client, identity))
            || rolled_back.is_some_and(|last| MessageName::is_attempt_up_to(requester.label, last))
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
            Payload::Acquire { identity, .. } if self.is_abandoned(requester, identity) => {}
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
        self.connections.close(requester);
        let is_closed = |client, identity| self.connections.is_closed(connection(client, identity));
        let was_waiting =
            self.queue.iter().any(|waiter| is_closed(waiter.requester.client, waiter.identity));
        let was_holding =
            self.holder.is_some_and(|holder| is_closed(holder.client, holder.identity));
        if was_waiting {
            self.dequeue(requester.client, out);
        }
        if was_holding {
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
        self.rolled_back[client.index()] = Some(attempt);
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
            missed_probes: 0,
            watch,
        });
        out.push(Effect::Note(Note::Granted { grant, client, token }));
        requester.respond(Payload::Granted { grant, token, stamped_at: None }, out);
        self.check_idle_timeout(node, out);
        self.probe_holder(node, out);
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
    fn crash_reissues_a_token_only_without_autocommit_and_a_failover_always_does() {
        let second_grant = |autocommit: &str, fault: &str| {
            let log = decisions(json!({
                "service": { "system": "advisory-lock", "sequence": "yes", "autocommit": autocommit },
                "clients": [holder("A", "0s", "10s"), holder("B", "5s", "1s")],
                "faults": [{ "at": "3s", "service": fault }],
            }));
            log[2].clone()
        };
        assert_eq!(second_grant("no", "crash-recovery"), "5.1 grants B #1");
        assert_eq!(second_grant("no", "restart"), "5.1 grants B #2");
        assert_eq!(second_grant("yes", "crash-recovery"), "5.1 grants B #2");
        assert_eq!(second_grant("yes", "failover"), "5.1 grants B #1");
    }

    #[test]
    fn keepalive_frees_the_lock_of_a_dead_machine_but_not_of_a_paused_client() {
        let ends = |pauses: Value, faults: Value| {
            let mut a = holder("A", "0s", "1m");
            a["pauses"] = pauses;
            let service = json!({
                "system": "advisory-lock",
                "keepalive_idle": "10s", "keepalive_interval": "2s", "keepalive_count": 3,
            });
            let scenario =
                json!({ "until": "50s", "service": service, "clients": [a], "faults": faults });
            decisions(scenario).split_off(1)
        };
        assert!(ends(json!([{ "at": "1s", "for": "40s" }]), json!([])).is_empty());
        let cut = |duration| json!({ "at": "5s", "for": duration, "partition": "A" });
        assert!(ends(json!([]), json!([cut("8s")])).is_empty());
        assert_eq!(ends(json!([]), json!([cut("30s")])), ["16.1 ends A: disconnected"]);

        // The machine is back before the third probe, but no longer has the connection.
        let crash = json!({ "at": "6s", "crash": { "process": "A" } });
        assert_eq!(ends(json!([]), json!([cut("7s"), crash])), ["12.1 ends A: disconnected"]);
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
