//! ZooKeeper with Curator's lock recipes: the ephemeral node with the lowest number holds the lock.
//!
//! A *zxid* is ZooKeeper's transaction id, which the session state machine calls a revision. A
//! node's `czxid` is the zxid of its creation.
//!
//! Sources: `ZooKeeperServer.java` and `ClientCnxn.java`.

use crate::model::service::lease::faults::EVICT;
use crate::model::service::promises::{ComparedValue, Promises, TokenReset, Tokens};
use crate::model::service::sessions::{
    Hooks, LEADER_CHANGE, Rules, Session, Sessions, TokenSource,
};
use crate::model::service::{
    ClusterSize, Description, Effects, FaultEffect, KeywordSetting, Node, Owner, Requester,
    ServiceFault, ServiceSettings, SystemSetting, Vocabulary,
};
use crate::sim::protocol::{
    AfterLoss, ErrorNames, LeaseSettings, LocalCheck, LossDetection, MessageName, OnDoubt, Payload,
    RequestKind, SessionNames, Transport, Ttl,
};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::{Duration, LocalTime};

/// The keyword of the fault that deletes the lock's parent node.
const DELETE_PARENT: &str = "delete-parent";

/// The default `tickTime`.
pub(super) const TICK: Duration = Duration::from_seconds(3);
/// The interval at which the server deletes empty container nodes.
const CONTAINER_CHECK_INTERVAL: Duration = Duration::from_seconds(60);
/// The time that the client takes to close a dead connection and tell its recipes.
const DISCONNECT_DELAY: Duration = Duration::from_millis(200);

pub(super) const DESCRIPTION: Description = Description {
    keyword: "zookeeper",
    name: "ZooKeeper",
    title: "ZooKeeper ensemble",
    server: Some("ZooKeeper"),
    description: "A client creates an ephemeral node, which is deleted when its session ends, and \
        waits until the preceding node is gone. The TTL is the session timeout, between 2 and 20 \
        ticks. Sessions expire only on a tick, so up to one tick late. A restart or leader change \
        resets the timeout of every session. A write to ZooKeeper itself can check the node in the \
        same transaction (`lock-key`). Curator, the standard client, becomes SUSPENDED when its \
        connection closes, or after two thirds of the timeout without a response. Its session is \
        LOST one timeout later. The simulated clients behave like its `LeaderLatch`: they step \
        down 0.2 s after SUSPENDED and request the lock again in the background. A local check \
        only reads a flag. For `InterProcessMutex`, which ignores the connection state, use the \
        `curator-mutex` preset. The lock is reentrant: each acquire needs a matching release.",
    ttl: Ttl::After(Duration::from_seconds(60)),
    // The transaction id (zxid) of the first lock node on a fresh server, after the node's parents
    // have been created.
    first_token: 6,
    releases_on_disconnect: false,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |settings| {
        let tokens = match rules(settings).token_source {
            TokenSource::Revision => Tokens::Durable,
            TokenSource::Counter => Tokens::ResetBy(DELETE_PARENT),
            TokenSource::Constant => Tokens::Repeating,
        };
        Promises::new(tokens, ComparedValue::Grant)
    },
    owner: Owner::Session,
    errors: ErrorNames {
        held: "",
        lost: "SessionExpired",
        write: "NoNode",
        session: SessionNames { in_doubt: "SUSPENDED", lost: "LOST" },
    },
    client_defaults,
    validate: |_| None,
    settings: &[
        SystemSetting {
            setting: Setting {
                key: "tick",
                kind: SettingKind::POSITIVE,
                description: "The server's unit of time (`tickTime`). Sessions expire only at \
                    multiples of it",
            },
            default: SettingValue::Duration(TICK),
        },
        SystemSetting {
            setting: Setting {
                key: "max_ttl",
                kind: SettingKind::POSITIVE_OR_NEVER,
                description: "The longest session timeout that the server grants \
                    (`maxSessionTimeout`). `never` leaves it at 20 ticks",
            },
            default: SettingValue::Never,
        },
        SystemSetting {
            setting: Setting {
                key: "token_from",
                kind: SettingKind::Keyword(|| vec!["czxid", "sequence", "version"]),
                description: "The source of the token: the id of the transaction that created the \
                    node (`czxid`); the `sequence` number in its name, which resets to 0 whenever \
                    the once-a-minute cleanup finds the parent node empty, however briefly; or the \
                    node's `version`, which is always 0",
            },
            default: SettingValue::Keyword("czxid"),
        },
        SystemSetting {
            setting: Setting {
                key: "owner_id",
                kind: SettingKind::Keyword(|| vec!["session", "label"]),
                description: "The meaning of a client's `identity`: its `session`, so that clients \
                    with the same identity share a lock node, or a `label` that nothing compares",
            },
            default: SettingValue::Keyword("session"),
        },
    ],
    faults: &[
        LEADER_CHANGE,
        EVICT,
        ServiceFault {
            keyword: DELETE_PARENT,
            predicate: "deleted the lock's parent node",
            title: "deletion of the lock's parent node",
            short_title: None,
            description: "the lock's parent node is deleted with all its children, which resets \
                the sequence numbers",
            effect: FaultEffect::Notify,
            token_reset: TokenReset::Ordinary,
        },
    ],
    nodes: ClusterSize::ONE,
    machine: || Sessions::machine(rules),
    vocabulary: Vocabulary {
        ttl: Some("session timeout"),
        own_store_advice: "Keep the data in ZooKeeper, and check the lock node in the same multi",
        ..Vocabulary::with_token(
            "the lock node's czxid",
            &[KeywordSetting { key: "token_from", keyword: "czxid" }],
        )
    },
};

/// Returns the session rules of a server, which are the same for every lock recipe.
pub(super) const fn server_rules(tick: Duration) -> Rules {
    Rules {
        min_ttl: tick.times(2),
        max_ttl: tick.times(20),
        scan_interval: tick,
        renews_after_ttl: true,
        ..Rules::DEFAULT
    }
}

fn rules(settings: &ServiceSettings) -> Rules {
    let tokens = match settings.value("token_from") {
        Some(SettingValue::Keyword("sequence")) => TokenSource::Counter,
        Some(SettingValue::Keyword("version")) => TokenSource::Constant,
        _ => TokenSource::Revision,
    };
    let server = server_rules(settings.duration("tick").unwrap_or(TICK));
    let max_ttl = settings.duration("max_ttl").unwrap_or(server.max_ttl);
    Rules {
        // The server applies the maximum last.
        min_ttl: server.min_ttl.min(max_ttl),
        max_ttl,
        token_source: tokens,
        has_fixed_first_token: tokens != TokenSource::Revision,
        ignores_identity: settings.is_set_to("owner_id", "label"),
        cleanup_interval: CONTAINER_CHECK_INTERVAL,
        hooks: &ZooKeeper,
        ..server
    }
}

#[derive(Debug)]
struct ZooKeeper;

impl Hooks for ZooKeeper {
    /// Sequence numbers start at 0. The zxid starts one below the first token, because opening the
    /// first session uses up a zxid.
    fn on_reset(&self, server: &mut Sessions) {
        server.counter_base = 0;
        server.revision = server.revision.saturating_sub(1);
    }

    /// Creating a session is a transaction, so it uses up a zxid.
    fn on_open(&self, server: &mut Sessions) {
        server.next_revision();
    }

    /// Sequence numbers restart if the empty parent node has been cleaned up.
    fn on_create_entry(&self, server: &mut Sessions, now: LocalTime) {
        let interval = server.rules.cleanup_interval;
        let cleanup = server.idle_since().map(|idle| idle.next_multiple(interval));
        if cleanup.is_some_and(|cleanup| cleanup <= now) {
            server.reset_counter();
        }
    }

    /// Curator's mutex is reentrant: each `acquire` step adds a hold, but a retry or a background
    /// request does not.
    fn on_reentry(&self, session: &mut Session, requester: Requester) {
        let old = MessageName::from_label(session.requester.label);
        let new = MessageName::from_label(requester.label);
        let are_steps = old.kind == RequestKind::Acquire && new.kind == RequestKind::Acquire;
        // The attempts of one step share their number `n`.
        if are_steps && old.n != new.n {
            session.hold_count += 1;
        }
    }

    /// A server closes its connections when it stops or loses its leader.
    fn on_shutdown(&self, server: &mut Sessions, out: &mut Effects) {
        if let Some(index) = server.holder() {
            server.notify(server.sessions[index].requester, Payload::Disconnected, out);
        }
    }

    /// Starts the next epoch. The upper 32 bits of a zxid are the leader's epoch, and the rest
    /// count its transactions.
    fn on_new_leader(&self, server: &mut Sessions, _: &Node<'_>, _: &mut Effects) {
        const COUNTER_BITS: u32 = 32;
        let epoch = server.revision >> COUNTER_BITS;
        server.revision = (epoch + 1) << COUNTER_BITS;
    }

    fn on_fault(&self, server: &mut Sessions, node: &Node<'_>, fault: &str, out: &mut Effects) {
        if fault == DELETE_PARENT {
            // Four transactions: open a session, delete the parent, recreate it, and close.
            server.revision = server.revision.saturating_add(4);
            server.delete_lock(node, out);
        }
    }
}

fn client_defaults(ttl: Ttl) -> LeaseSettings {
    let third_of_ttl = ttl.duration().map(|ttl| ttl.divided_by(3));
    let mut lease = LeaseSettings::plain(ttl);
    lease.renew_every = third_of_ttl;
    lease.retry.transport = Transport::PersistentTcp;
    lease.retry.renewal_timeout = third_of_ttl;
    lease.deadline.doubt_timeout = third_of_ttl.map(|third| third.times(2));
    lease.deadline.on_doubt = OnDoubt::Loss;
    lease.deadline.grace_period = Some(third_of_ttl.unwrap_or_default().times(2));
    lease.deadline.local_check = LocalCheck::Flag;
    lease.loss.stop_delay = DISCONNECT_DELAY;
    lease.loss.after_loss = AfterLoss::Reacquire;
    lease.loss.loss_detection = LossDetection::Deadline;
    lease
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{beliefs, decisions, holder};

    #[test]
    fn client_timeouts_follow_the_negotiated_session_timeout() {
        // A healthy holder pings often enough, even with the minimum timeout.
        let mut log = decisions(json!({
            "until": "9s",
            "service": { "system": "zookeeper", "tick": "500ms", "ttl": "1s" },
            "clients": [holder("A", "0s", "8s")],
        }));
        log.retain(|line| !line.contains("renews"));
        assert_eq!(log, ["0.1 grants A #6"]);

        // The server clamps 60 s to 20 s, and the client is suspended after two thirds of that.
        let log = beliefs(json!({
            "service": { "system": "zookeeper", "tick": "1s" },
            "clients": [holder("A", "0s", "1m")],
            "faults": [{ "at": "1s", "partition": "A" }],
        }));
        let loss_line = log.lines().find(|line| line.contains("LossDetected")).unwrap_or_default();
        assert!(loss_line.starts_with("13."), "{log}");
    }

    /// Partitions A until its session expires. A then becomes the leader again and writes.
    fn write_after_partition(check: &str) -> Vec<String> {
        let steps = json!([{ "acquire": {} }, { "wait_until": "50s" }, { "write": "old" }]);
        let successor = json!([
            { "acquire": {} }, { "write": "new" }, { "wait_until": "40s" }, { "release": {} },
        ]);
        let mut log = decisions(json!({
            "service": { "system": "zookeeper", "tick": "1s", "ttl": "12s" },
            "until": "55s",
            "resources": [{ "name": "storage", "check": check }],
            "clients": [
                { "name": "A", "steps": steps },
                { "name": "B", "starts": "1s", "steps": successor },
            ],
            "faults": [{ "at": "2s", "for": "20s", "partition": { "between": ["A", "service"] } }],
        }));
        log.retain(|line| !line.contains("renews"));
        log
    }

    #[test]
    fn program_keeps_its_old_token_when_the_latch_leads_again() {
        for (check, outcome) in
            [("none", "accepted"), ("token", "rejected"), ("lock-key", "rejected")]
        {
            let log = write_after_partition(check);
            assert_eq!(log.iter().filter(|line| line.contains("grants A")).count(), 2, "{log:?}");
            assert!(log.iter().any(|line| line.ends_with(&format!("{outcome} A"))), "{log:?}");
        }
    }

    fn lock_twice(service: Value) -> Vec<String> {
        let steps = json!([
            { "acquire": {} }, { "acquire": {} }, { "release": {} },
            { "work": "5s" }, { "release": {} },
        ]);
        let mut log =
            decisions(json!({ "service": service, "clients": [{ "name": "A", "steps": steps }] }));
        log.retain(|line| !line.contains("renews"));
        log
    }

    #[test]
    fn curator_mutex_counts_holds() {
        let log = lock_twice(json!({ "system": "zookeeper" }));
        assert_eq!(log, ["0.1 grants A #6", "5.7 ends A: release"]);
        let log = lock_twice(json!({ "system": "etcd" }));
        assert_eq!(log, ["0.1 grants A #2", "0.5 ends A: release"]);
    }
}
