//! Consul with the Go client's lock: a session acquires a key.
//!
//! Sources: `session_ttl.go` and `kvs_endpoint.go` in `agent/consul`.

use crate::model::service::lease::faults::{ADMIN_RELEASE, DELETE_RECORD};
use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::sessions::{
    ExpiredWaiter, Hooks, LEADER_CHANGE, Rules, Session, Sessions, TokenSource,
};
use crate::model::service::{
    ClusterSize, ConfigError, Description, Effects, KeywordSetting, Node, Owner, Requester,
    ServiceSettings, SystemSetting, Vocabulary,
};
use crate::sim::protocol::{ErrorNames, LeaseSettings, LossDetection, Payload, Ttl};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "consul",
    name: "Consul",
    title: "Consul cluster",
    server: Some("Consul"),
    description: "A client creates a session and uses it to acquire a key. The TTL must be between \
        10 s and 24 h, and the session expires only after twice the TTL without a renewal. The \
        lock then stays unavailable for the `lock_delay`, except to a request that arrives while \
        the expiry is being committed. A released lock is available immediately. All waiting \
        clients are notified when the key changes, and the first request wins. During the lock \
        delay they retry every 5 s. A restart or leader change resets the TTL of every session. A \
        restart also starts the lock delay again, even if it had ended. A write to Consul itself \
        can check the key's session in the same transaction (`lock-key`). The client renews after \
        half the TTL, and gives up after a full TTL without a successful renewal. It watches the \
        key to detect a loss. A restart or leader change breaks the watch, which the client also \
        treats as a loss, although it still holds the lock. The preset `consul-session` adds the \
        Go client's error handling: requests have no timeout, and any error ends the wait for the \
        lock.",
    ttl: Ttl::After(Duration::from_seconds(15)),
    first_token: 1,
    releases_on_disconnect: false,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |settings| {
        let tokens = if settings.is_set_to("index", "modify") {
            Tokens::Durable
        } else if settings.is_set_to("behavior", "delete") {
            Tokens::Repeating
        } else {
            Tokens::Counter
        };
        Promises::new(tokens, ComparedValue::Grant)
    },
    owner: Owner::Session,
    errors: ErrorNames {
        lost: "session expired",
        write: "failed session check",
        ..ErrorNames::NONE
    },
    client_defaults,
    validate,
    settings: &[
        SystemSetting {
            setting: Setting {
                key: "lock_delay",
                kind: SettingKind::NON_NEGATIVE,
                description: "The time that the lock stays unavailable after its holder's session \
                    ends, up to 1 minute",
            },
            default: SettingValue::Duration(Duration::from_seconds(15)),
        },
        SystemSetting {
            setting: Setting {
                key: "commit_time",
                kind: SettingKind::NON_NEGATIVE,
                description: "The time that a quorum needs to commit the end of a session. A lock \
                    request that arrives during the commit bypasses the `lock_delay`",
            },
            // Measured on one machine with a local disk.
            default: SettingValue::Duration(Duration::from_millis(5)),
        },
        SystemSetting {
            setting: Setting {
                key: "behavior",
                kind: SettingKind::Keyword(|| vec!["release", "delete"]),
                description: "The action taken when a session ends: `release` frees the key; \
                    `delete` removes it, which resets its `LockIndex`",
            },
            default: SettingValue::Keyword("release"),
        },
        SystemSetting {
            setting: Setting {
                key: "index",
                kind: SettingKind::Keyword(|| vec!["lock", "modify"]),
                description: "The source of the token: the key's `LockIndex` (`lock`), which \
                    counts acquisitions, or its `ModifyIndex` (`modify`), which counts all changes \
                    to the store and never resets",
            },
            default: SettingValue::Keyword("lock"),
        },
    ],
    faults: &[LEADER_CHANGE, ADMIN_RELEASE, DELETE_RECORD],
    nodes: ClusterSize::ONE,
    machine: || Sessions::machine(rules),
    vocabulary: Vocabulary {
        ttl: Some("session TTL"),
        doubles_ttl: true,
        own_store_advice: "Keep the data in Consul, and use check-session in the same transaction",
        ..Vocabulary::with_token(
            "the lock key's ModifyIndex",
            &[KeywordSetting { key: "index", keyword: "modify" }],
        )
    },
};

const MIN_TTL: Duration = Duration::from_seconds(10);
const MAX_TTL: Duration = Duration::from_seconds(24 * 3600);
const MAX_LOCK_DELAY: Duration = Duration::from_seconds(60);

fn rules(settings: &ServiceSettings) -> Rules {
    Rules {
        min_ttl: MIN_TTL,
        max_ttl: MAX_TTL,
        ttl_unit: Duration::from_micros(1),
        ttl_multiplier: 2,
        commit_time: settings.duration("commit_time").unwrap_or_default(),
        lock_delay: settings.duration("lock_delay").unwrap_or_default().min(MAX_LOCK_DELAY),
        renews_after_ttl: true,
        is_fair: false,
        expired_waiter: ExpiredWaiter::Denied,
        token_source: if settings.is_set_to("index", "modify") {
            TokenSource::Revision
        } else {
            TokenSource::Counter
        },
        hooks: &Consul,
        ..Rules::DEFAULT
    }
}

#[derive(Debug)]
struct Consul;

impl Hooks for Consul {
    /// The session exists until its invalidation commits, so the renewal appears to succeed.
    fn on_late_renewal(&self, _: &mut Session, _: Requester) -> bool {
        true
    }

    fn on_invalidate(&self, server: &mut Sessions, node: &Node<'_>, out: &mut Effects) {
        if node.settings.is_set_to("behavior", "delete") {
            server.reset_counter();
        }
        server.start_lock_delay(node.now.monotonic, out);
    }

    /// A server that stops closes the connections of all blocking queries.
    fn on_shutdown(&self, server: &mut Sessions, out: &mut Effects) {
        let is_restart = server.replays_log;
        if is_restart {
            fail_watch(server, out);
            server.disconnect_waiters(out);
        }
    }

    fn on_new_leader(&self, server: &mut Sessions, node: &Node<'_>, out: &mut Effects) {
        let is_restart = server.replays_log;
        if !is_restart {
            // A change of leader fails the watch too. In a restart, `on_shutdown` has done so.
            fail_watch(server, out);
        } else if server.lock_delay_end.is_some() {
            // A restarted server replays past session invalidations, which restarts the lock delay.
            server.start_lock_delay(node.now.monotonic, out);
        }
    }
}

/// Fails the blocking query with which the holder watches its key.
fn fail_watch(server: &mut Sessions, out: &mut Effects) {
    let holder = server.holder().map(|index| server.sessions[index]);
    if let Some(Session { watch: true, grant: Some(grant), requester, .. }) = holder {
        server.notify(requester, Payload::WatchFailed { grant }, out);
    }
}

fn validate(lease: &LeaseSettings) -> Option<ConfigError> {
    let ttl = lease.ttl.duration()?;
    if (MIN_TTL..=MAX_TTL).contains(&ttl) {
        return None;
    }
    let message = format!("Invalid Session TTL, must be between [10s=24h0m0s] (found \"{ttl}\")");
    Some(ConfigError { settings: &["ttl"], message })
}

fn client_defaults(ttl: Ttl) -> LeaseSettings {
    let mut lease = LeaseSettings::plain(ttl);
    lease.renew_every = ttl.duration().map(|ttl| ttl.divided_by(2));
    // `RenewPeriodic` gives up after one TTL.
    lease.retry.renewal_window = ttl.duration();
    lease.retry.retry_every = Duration::from_seconds(5);
    lease.deadline.grace_period = None;
    lease.loss.loss_detection = LossDetection::Event;
    lease
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{beliefs, decisions};

    /// Returns a client that tries once to acquire the lock.
    fn contender(name: &str, starts: &str) -> Value {
        json!({ "name": name, "starts": starts, "steps": [{ "try_acquire": {} }] })
    }

    /// A holds the lock until its session expires at 20 s. Committing the expiry takes 1 s.
    fn run(contenders: &[Value]) -> Vec<String> {
        let mut clients = vec![json!({
            "name": "A", "lease": { "renew_every": "never" }, "steps": [{ "acquire": {} }],
        })];
        clients.extend_from_slice(contenders);
        decisions(json!({
            "until": "25s",
            "service": { "system": "consul", "ttl": "10s", "commit_time": "1s" },
            "clients": clients,
        }))
    }

    #[test]
    fn request_during_invalidation_bypasses_the_lock_delay() {
        let before_commit = run(&[contender("B", "19.9s")]);
        assert_eq!(
            before_commit,
            ["0.1 grants A #1", "20.0 denies B acquire", "21.1 ends A: expiry", "21.1 notifies A"]
        );

        let during_commit = run(&[contender("B", "20.5s"), contender("C", "20.6s")]);
        let expected = [
            "0.1 grants A #1",
            "21.1 ends A: expiry",
            "21.1 notifies A",
            "21.1 grants B #2",
            "21.1 denies C acquire",
        ];
        assert_eq!(during_commit, expected);

        let after_commit = run(&[contender("B", "21.5s")]);
        assert_eq!(after_commit[3], "21.6 denies B acquire");
    }

    #[test]
    fn leader_change_fails_the_watch_and_stops_the_holder() {
        let log = beliefs(json!({
            "service": { "system": "consul" },
            "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "work": "1m" }] }],
            "faults": [{ "at": "5s", "service": "leader-change" }],
        }));
        let loss = log.lines().find(|line| line.contains("LossDetected")).unwrap_or_default();
        assert!(loss.starts_with("5.05"), "{log}");
        assert!(
            loss.ends_with("A: LossDetected { grant: GrantId(1), signal: WatchFailed }"),
            "{log}"
        );
    }

    #[test]
    fn polling_does_not_save_a_session_whose_renewals_have_stopped() {
        // B stops renewing during the partition, and then polls throughout the lock delay.
        let log = beliefs(json!({
            "until": "60s",
            "network": { "one_way": "1ms" },
            "service": { "system": "consul", "ttl": "10s", "lock_delay": "30s" },
            "clients": [
                { "name": "A", "steps": [{ "acquire": {} }, { "work": "1m" }] },
                { "name": "B", "starts": "1s", "steps": [{ "acquire": {} }] },
            ],
            "faults": [
                { "at": "1s", "crash": { "process": "A" } },
                { "at": "7s", "for": "12500ms", "partition": "B" },
            ],
        }));
        // B's next session is kept alive again, so only the first one expires.
        assert_eq!(log.matches("reason: Expired").count(), 1, "{log}");
    }

    #[test]
    fn a_waiter_learns_that_its_session_has_expired_when_the_lock_is_released() {
        let steps = json!([{ "acquire": {} }, { "work": "40s" }, { "release": {} }]);
        let log = decisions(json!({
            "service": { "system": "consul", "ttl": "10s" },
            "clients": [
                { "name": "A", "steps": steps },
                { "name": "B", "starts": "1s", "steps": [{ "acquire": {} }] },
            ],
            "faults": [{ "at": "7s", "for": "25s", "partition": "B" }],
        }));
        assert!(log.iter().any(|line| line.contains("grants B")), "{log:#?}");
    }

    #[test]
    fn client_stops_renewing_after_a_ttl_without_a_response() {
        // The longer partition outlasts the TTL but heals before the session expires.
        let renewals = |duration: &str| {
            let log = decisions(json!({
                "until": "40s",
                "service": { "system": "consul" },
                "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "work": "1m" }] }],
                "faults": [{ "at": "8s", "for": duration, "partition": "A" }],
            }));
            log.iter().filter(|line| line.contains("renews")).count()
        };
        assert!(renewals("5s") > 3, "the client retries");
        assert_eq!(renewals("18s"), 1);
    }
}
