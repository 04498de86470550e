//! A lock on a single Redis server: `SET key random NX PX ttl`.
//!
//! The random value identifies the grant. Scripts compare it before they extend or delete the key.

use crate::model::service::lease::LeaseServer;
use crate::model::service::lease::faults::{
    ADMIN_RELEASE, DELETE_RECORD, EVICT, FAILOVER, RESTART_WITHOUT_STATE,
};
use crate::model::service::lease::rules::{AtExpiry, NotReentrant, Rules};
use crate::model::service::promises::{ComparedValue, Promises, SINGLE_LOCK_REQUEST, Tokens};
use crate::model::service::{
    ClusterSize, Description, KeywordSetting, Owner, ServiceSettings, SystemSetting, Vocabulary,
};
use crate::sim::protocol::{ClockKind, ErrorNames, LeaseSettings, ReleaseChecks, Ttl};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "redis",
    name: "Redis",
    title: "Redis server",
    server: Some("Redis"),
    description: "The lock is a key with a random value and an expiry time. `SET NX PX` creates it \
        only if it does not exist, so even the holder's own requests are denied. The server \
        compares the expiry with its wall clock: setting that clock forward frees the lock. There \
        is no token unless clients increment a counter with `INCR`, and that counter can be lost \
        like any other key. Keys live in memory, so a crash loses them unless `appendonly` is on. \
        A failover can lose the last write.",
    ttl: Ttl::After(Duration::from_seconds(30)),
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |settings| {
        let lock_key =
            if has_random_value(settings) { ComparedValue::Grant } else { ComparedValue::Identity };
        Promises { preconditions: &[SINGLE_LOCK_REQUEST], ..promises(settings, lock_key) }
    },
    owner: Owner::Process,
    releases_on_disconnect: false,
    errors: ErrorNames { held: "nil", lost: "0", ..ErrorNames::NONE },
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.ownership.release_checks = ReleaseChecks::Grant;
        lease
    },
    validate: |_| None,
    settings: &[TOKEN, APPENDONLY, LOCK_VALUE],
    faults: &[
        RESTART_WITHOUT_STATE.into_ordinary(),
        EVICT,
        ADMIN_RELEASE,
        DELETE_RECORD,
        FAILOVER.into_ordinary(),
    ],
    nodes: ClusterSize::ONE,
    machine: || {
        LeaseServer::machine(|settings| Rules {
            hooks: &NotReentrant,
            identifies_grant: has_random_value(settings),
            ..rules(settings)
        })
    },
    vocabulary: Vocabulary {
        runs_lua_scripts: true,
        own_store_advice: "Keep the data in Redis, and write with a script that checks the lock's \
            random value",
        own_store_settings: &[KeywordSetting { key: "lock_value", keyword: "random" }],
        ..Vocabulary::with_token(
            "an INCR counter with appendonly on",
            &[
                KeywordSetting { key: "token", keyword: "counter" },
                KeywordSetting { key: "appendonly", keyword: "yes" },
            ],
        )
    },
};

pub(super) const TOKEN: SystemSetting = SystemSetting {
    setting: Setting {
        key: "token",
        kind: SettingKind::Keyword(|| vec!["none", "counter"]),
        description: "The source of fencing tokens: `none`, or a `counter` stored next to the lock",
    },
    default: SettingValue::Keyword("none"),
};

pub(super) const APPENDONLY: SystemSetting = SystemSetting {
    setting: Setting {
        key: "appendonly",
        kind: SettingKind::Keyword(|| vec!["no", "yes"]),
        description: "Whether the server logs every write to disk, so that a crash loses nothing",
    },
    default: SettingValue::Keyword("no"),
};

const LOCK_VALUE: SystemSetting = SystemSetting {
    setting: Setting {
        key: "lock_value",
        kind: SettingKind::Keyword(|| vec!["random", "identity"]),
        description: "The lock key's value: a `random` one for each grant, or the client's \
            `identity`. A check at the service and the `lock-key` check both compare it. For \
            releases and renewals, set `release_checks` and `renewal_mode`",
    },
    default: SettingValue::Keyword("random"),
};

fn has_random_value(settings: &ServiceSettings) -> bool {
    settings.is_set_to("lock_value", "random")
}

/// Returns the promises of a Redis server. Replication is asynchronous, so the counter can decrease
/// even with `appendonly`.
pub(super) fn promises(settings: &ServiceSettings, lock_key: ComparedValue) -> Promises {
    let rules = rules(settings);
    let reset_by = if rules.is_in_memory { RESTART_WITHOUT_STATE } else { FAILOVER };
    let tokens = if rules.has_tokens { Tokens::ResetBy(reset_by.keyword) } else { Tokens::Absent };
    Promises {
        caveat: Some("a crash or failover can still lose the data itself"),
        ..Promises::new(tokens, lock_key)
    }
}

/// Returns the rules of a Redis server, which are the same for every client library.
pub(super) fn rules(settings: &ServiceSettings) -> Rules {
    Rules {
        clock: ClockKind::Wall,
        has_tokens: settings.is_set_to("token", "counter"),
        at_expiry: AtExpiry::Deleted,
        is_in_memory: settings.is_set_to("appendonly", "no"),
        has_replica: true,
        ..Rules::DEFAULT
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{decisions, holder, push_step, with_overrides};

    /// A holds the lock from 0.1 s to 30.1 s while B retries every ten seconds.
    fn two_clients(service: Value, faults: Value) -> Vec<String> {
        let mut b = holder("B", "5s", "0s");
        b["lease"] = json!({ "retry_every": "10s" });
        let clients = json!([holder("A", "0s", "1m"), b]);
        let mut log =
            decisions(json!({ "service": service, "clients": clients, "faults": faults }));
        log.retain(|line| !line.contains("denies"));
        log
    }

    #[test]
    fn key_expires_on_the_wall_clock_and_has_no_token() {
        let log = two_clients(json!({ "system": "redis" }), json!([]));
        assert_eq!(log[..3], ["0.1 grants A", "30.1 ends A: expiry", "35.1 grants B"]);

        let step_forward = json!([{ "at": "10s", "service": "clock-step", "by": "40s" }]);
        let log = two_clients(json!({ "system": "redis" }), step_forward);
        assert_eq!(log[..3], ["0.1 grants A", "10.0 ends A: expiry", "15.1 grants B"]);
    }

    #[test]
    fn backward_clock_step_does_not_revive_a_key() {
        let step_back = json!([{ "at": "32s", "service": "clock-step", "by": "-20s" }]);
        let log = two_clients(json!({ "system": "redis" }), step_back);
        assert_eq!(log[1..3], ["30.1 ends A: expiry", "35.1 grants B"]);
    }

    #[test]
    fn crash_loses_key_and_counter_without_appendonly() {
        let crash =
            json!([{ "at": "7s", "crash": { "process": "service", "restart_after": "1s" } }]);
        let service = |appendonly: &str| {
            let counter = json!({ "system": "redis", "token": "counter" });
            with_overrides(counter, json!({ "appendonly": appendonly }))
        };

        let log = two_clients(service("no"), crash.clone());
        assert_eq!(log[..3], ["0.1 grants A #1", "7.0 ends A: state-lost", "15.1 grants B #1"]);

        let log = two_clients(service("yes"), crash);
        assert_eq!(log[1..3], ["30.1 ends A: expiry", "35.1 grants B #2"]);

        let restart = json!([{ "at": "7s", "service": "restart", "for": "1s" }]);
        let log = two_clients(service("no"), restart);
        assert_eq!(log[1..3], ["30.1 ends A: expiry", "35.1 grants B #2"], "data is saved");
    }

    #[test]
    fn failover_reuses_a_token() {
        let failover = json!([{ "at": "7s", "service": "failover" }]);
        let log = two_clients(json!({ "system": "redis", "token": "counter" }), failover);
        assert_eq!(log[..3], ["0.1 grants A #1", "7.0 ends A: state-lost", "15.1 grants B #1"]);
    }

    #[test]
    fn a_failover_that_loses_a_release_brings_the_lock_back() {
        let steps = json!([{ "acquire": {} }, { "release": {} }]);
        let log = decisions(json!({
            "service": { "system": "redis" },
            "clients": [{ "name": "A", "steps": steps }],
            "faults": [{ "at": "5s", "service": "failover" }],
        }));
        let expected =
            ["0.1 grants A", "0.3 ends A: release", "5.0 revives A", "30.1 ends A: expiry"];
        assert_eq!(log, expected);
    }

    #[test]
    fn set_nx_is_not_reentrant() {
        let steps = json!([{ "acquire": {} }, { "try_acquire": {} }]);
        let client = json!({ "name": "A", "steps": steps });
        let log =
            decisions(json!({ "service": { "system": "redis" }, "clients": [client.clone()] }));
        assert_eq!(log[..2], ["0.1 grants A", "0.3 denies A acquire"]);

        let log = decisions(json!({ "service": { "system": "redisson" }, "clients": [client] }));
        assert_eq!(log[..3], ["0.1 grants A", "0.3 ends A: reacquired", "0.3 grants A"]);
    }

    /// A checks the lock after another client with the same identity has acquired it.
    #[test]
    fn a_check_compares_the_random_value_and_not_the_client() {
        let mut a = holder("A", "0s", "35s");
        push_step(&mut a, json!({ "check": { "how": "service", "else": "exit" } }));
        push_step(&mut a, json!({ "write": "late" }));
        let mut b = holder("B", "31s", "1m");
        a["identity"] = json!("job");
        b["identity"] = json!("job");
        let log = decisions(json!({
            "service": { "system": "redis" },
            "resources": [{ "name": "storage" }],
            "clients": [a, b],
        }));
        assert!(log.iter().all(|line| !line.contains("storage")), "{log:?}");
    }

    #[test]
    fn a_lease_that_had_expired_before_a_failover_does_not_expire_again() {
        let failover = json!([{ "at": "36s", "service": "failover" }]);
        let log = two_clients(json!({ "system": "redis" }), failover);
        let expected =
            ["0.1 grants A", "30.1 ends A: expiry", "35.1 grants B", "36.0 ends B: state-lost"];
        assert_eq!(log[..4], expected);
        assert_eq!(log.iter().filter(|line| line.contains("ends A")).count(), 1, "{log:?}");
    }

    #[test]
    fn lost_token_is_not_reported_as_the_newest() {
        // B writes with token 2, the server loses the counter, and A then fetches the latest token.
        let run = |fault: &str| {
            let mut a = holder("A", "0s", "40s");
            let mut b = holder("B", "31s", "0s");
            let late = json!({ "write": { "value": "late", "token": "reread" } });
            push_step(&mut a, late);
            push_step(&mut b, json!({ "write": "from B" }));
            let log = decisions(json!({
                "service": { "system": "redis", "token": "counter" },
                "resources": [{ "name": "storage", "check": "token" }],
                "clients": [a, b],
                "faults": [{ "at": "36s", "service": fault }],
            }));
            log.into_iter().filter(|line| line.contains("storage")).collect::<Vec<_>>()
        };
        let expected = ["31.3 storage accepted B", "40.5 storage rejected A"];
        assert_eq!(run("failover"), expected);
        assert_eq!(run("delete-record"), expected);
    }
}
