//! A lease stored as a SQL row with a holder, an expiry and a version.
//!
//! By default, each statement compares the expiry with the database's wall clock, like
//! `clock_timestamp()` in PostgreSQL.

use crate::model::service::lease::faults::{ADMIN_RELEASE, DELETE_RECORD, FAILOVER};
use crate::model::service::lease::rules::{NotReentrant, Rules};
use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::timestamp::{COMPARED_BY, SERVER_CLOCK_SETTINGS, STAMPED_BY};
use crate::model::service::transactions::Transactions;
use crate::model::service::{
    ClusterSize, Description, KeywordSetting, Owner, ServiceSettings, SystemSetting, Vocabulary,
};
use crate::sim::protocol::{ClockKind, ErrorNames, LeaseSettings, Ttl};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "database",
    name: "Database row",
    title: "lease row in a database",
    server: Some("the database"),
    description: "A row stores a holder, an expiry time and a version. By default, each request \
        compares the expiry with the database's wall clock. Setting that clock forward ends a \
        lease early. Setting it back revives an expired lease, unless another client has the lock. \
        Each grant increments the version, which serves as the token. A renewal keeps the version, \
        and is denied once the lease has expired. A failover can lose the last write unless \
        replication is synchronous. Several `nodes` are hosts of one database: they share the row, \
        and each uses its own clock.",
    ttl: Ttl::After(Duration::from_seconds(10)),
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |settings| {
        if has_version(settings) {
            Promises::new(Tokens::Counter, ComparedValue::Token)
        } else {
            Promises::new(Tokens::Absent, ComparedValue::Identity)
        }
    },
    owner: Owner::Name,
    releases_on_disconnect: false,
    errors: ErrorNames::NONE,
    client_defaults: LeaseSettings::plain,
    validate: |_| None,
    settings: &[STAMPED_BY, COMPARED_BY, VERSION_COLUMN, REENTRANT, AUTOCOMMIT, MIN_HOLD],
    faults: &[ADMIN_RELEASE, DELETE_RECORD, FAILOVER],
    nodes: ClusterSize { default: 1, max: 5 },
    machine: || {
        Transactions::machine(|settings| {
            Rules {
                clock: ClockKind::Wall,
                stamps_release: true,
                has_tokens: has_version(settings),
                hooks: if settings.is_set_to("reentrant", "no") { &NotReentrant } else { &() },
                has_replica: true,
                is_shared: true,
                ..Rules::DEFAULT
            }
            .with_timestamp(settings)
        })
    },
    vocabulary: Vocabulary {
        own_store_advice: "Keep the data in the same database, and check the lease row's version \
            in each write",
        own_store_settings: &[KeywordSetting { key: "version_column", keyword: "yes" }],
        server_clock_settings: SERVER_CLOCK_SETTINGS,
        ..Vocabulary::with_token(
            "a version column in the lease row",
            &[KeywordSetting { key: "version_column", keyword: "yes" }],
        )
    },
};

const VERSION_COLUMN: SystemSetting = SystemSetting {
    setting: Setting {
        key: "version_column",
        kind: SettingKind::Keyword(|| vec!["yes", "no"]),
        description: "Whether the row has a version. Without one, there is no token, and the \
            `lock-key` check compares the holder's name",
    },
    default: SettingValue::Keyword("yes"),
};

const REENTRANT: SystemSetting = SystemSetting {
    setting: Setting {
        key: "reentrant",
        kind: SettingKind::Keyword(|| vec!["yes", "no"]),
        description: "Whether a request with the holder's name is granted before the lease expires",
    },
    default: SettingValue::Keyword("yes"),
};

const AUTOCOMMIT: SystemSetting = SystemSetting {
    setting: Setting {
        key: super::AUTOCOMMIT,
        kind: SettingKind::Keyword(|| vec!["yes", "no"]),
        description: "Whether a lock request commits automatically. If not, the row stays locked, \
            regardless of the TTL, until the client commits or its connection closes",
    },
    default: SettingValue::Keyword("yes"),
};

const MIN_HOLD: SystemSetting = SystemSetting {
    setting: Setting {
        key: super::MIN_HOLD,
        kind: SettingKind::NON_NEGATIVE,
        description: "The time after a grant during which the lock stays taken, even if its holder \
            releases it. This keeps a node whose schedule fires a little later from running a \
            short job again",
    },
    default: SettingValue::Duration(Duration::ZERO),
};

fn has_version(settings: &ServiceSettings) -> bool {
    settings.is_set_to("version_column", "yes")
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{decisions, holder, push_step};

    /// Runs a single client for 40 s.
    fn run(service: Value, client: Value) -> Vec<String> {
        decisions(json!({ "until": "40s", "service": service, "clients": [client] }))
    }

    /// Returns a client that acquires the lock and never renews or releases it.
    fn idle_holder() -> Value {
        json!({ "name": "A", "steps": [{ "acquire": {} }] })
    }

    fn expiries(log: &[String]) -> Vec<&str> {
        log.iter().map(String::as_str).filter(|line| line.ends_with("expiry")).collect()
    }

    #[test]
    fn forward_clock_step_expires_the_lease_early() {
        let log = run(json!({ "system": "database", "ttl": "10s" }), idle_holder());
        assert_eq!(expiries(&log), ["10.1 ends A: expiry"]);

        let clock = json!({ "steps": [{ "at": "4s", "by": "1h" }] });
        let log = run(json!({ "system": "database", "clock": clock }), idle_holder());
        assert_eq!(expiries(&log), ["4.0 ends A: expiry"]);
    }

    #[test]
    fn backward_clock_step_revives_an_expired_lease() {
        let clock = json!({ "steps": [{ "at": "15s", "by": "-10s" }] });
        let log = run(json!({ "system": "database", "clock": clock }), idle_holder());
        assert_eq!(expiries(&log), ["10.1 ends A: expiry", "20.1 ends A: expiry"]);
        assert!(log.iter().any(|line| line == "15.0 revives A"), "{log:?}");
    }

    #[test]
    fn lagging_client_clock_shortens_a_client_stamped_lease() {
        let stamped_by = |stamper: &str| {
            let mut a = idle_holder();
            a["clock"] = json!({ "offset": "-6s" });
            run(json!({ "system": "database", "stamped_by": stamper }), a)
        };
        assert_eq!(expiries(&stamped_by("client")), ["4.0 ends A: expiry"]);
        assert_eq!(expiries(&stamped_by("service")), ["10.1 ends A: expiry"]);
    }

    #[test]
    fn clients_with_equally_wrong_clocks_exclude_each_other_if_they_compare_the_expiry() {
        let grants = |compared_by: &str| {
            let mut a = holder("A", "0s", "15s");
            let mut b = holder("B", "1s", "0s");
            push_step(&mut a, json!({ "release": {} }));
            a["lease"] = json!({ "renew_every": "4s" });
            for client in [&mut a, &mut b] {
                client["clock"] = json!({ "offset": "-1h" });
            }
            let service =
                json!({ "system": "database", "stamped_by": "client", "compared_by": compared_by });
            let mut log = decisions(json!({ "service": service, "clients": [a, b] }));
            log.retain(|line| line.contains("grants B"));
            log
        };
        assert_eq!(grants("service"), ["1.1 grants B #2"]);
        assert_eq!(grants("client"), ["15.6 grants B #2"]);
    }

    #[test]
    fn released_lock_stays_taken_until_its_minimum_hold_has_passed() {
        let mut a = holder("A", "0s", "1s");
        push_step(&mut a, json!({ "release": {} }));
        let mut log = decisions(json!({
            "service": { "system": "database", "min_hold": "5s" },
            "clients": [a, holder("B", "2s", "0s")],
        }));
        log.retain(|line| !line.contains("denies"));
        assert_eq!(log[..3], ["0.1 grants A #1", "1.3 ends A: release", "5.1 grants B #2"]);
    }

    #[test]
    fn failover_reuses_a_version() {
        let log = decisions(json!({
            "service": { "system": "database", "ttl": "30s" },
            "clients": [holder("A", "0s", "1m"), holder("B", "8s", "0s")],
            "faults": [{ "at": "7s", "service": "failover" }],
        }));
        assert_eq!(log[..3], ["0.1 grants A #1", "7.0 ends A: state-lost", "8.1 grants B #1"]);
    }

    #[test]
    fn renewal_succeeds_only_before_expiry() {
        let with_ttl = |ttl: &str| {
            let mut a = holder("A", "0s", "1s");
            a["lease"] = json!({ "renew_every": "4s" });
            run(json!({ "system": "database", "ttl": ttl }), a)
        };

        let in_time = with_ttl("5s");
        assert!(expiries(&in_time).is_empty(), "{in_time:?}");
        assert!(in_time.iter().any(|line| line.ends_with("renews A")), "{in_time:?}");

        let late = with_ttl("3s");
        assert!(late.iter().any(|line| line.contains("denies A")), "{late:?}");
    }
}
