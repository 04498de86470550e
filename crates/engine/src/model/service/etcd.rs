//! etcd with the Go client's `concurrency` package: the oldest key under a prefix holds the lock.
//!
//! Source: `server/lease/lessor.go`.

use crate::model::service::lease::faults::{ADMIN_RELEASE, EVICT};
use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::sessions::{
    ExpiredWaiter, Hooks, LEADER_CHANGE, OLD_LEADER, Rules, Sessions, TokenSource,
};
use crate::model::service::{
    ClusterSize, Description, Effects, Owner, ServiceSettings, SystemSetting, Vocabulary,
};
use crate::sim::kernel::Readings;
use crate::sim::protocol::{
    ErrorNames, LeaseSettings, LossDetection, SessionNames, Transport, Ttl,
};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "etcd",
    name: "etcd",
    title: "etcd cluster",
    server: Some("etcd"),
    description: "A client writes a key attached to its lease and waits until all older keys are \
        gone. Its token is the revision at which the key was created, so it is known while the \
        client waits. Revisions count all changes to the store, so tokens have gaps. The TTL is a \
        whole number of seconds, at least 2. Every 500 ms, the leader deletes the keys of expired \
        leases. A restart or leader change resets every lease to its full TTL plus one second. \
        Before 3.5.13, a leader with a stalled disk can keep acknowledging renewals after it has \
        been replaced (`old-leader`). A write to etcd itself can check the key in the same \
        transaction (`lock-key`). The client renews after a third of the TTL and stops after a \
        full TTL without a response. It checks that deadline once a second.",
    ttl: Ttl::After(Duration::from_seconds(60)),
    first_token: 2,
    releases_on_disconnect: false,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |_| Promises::new(Tokens::Durable, ComparedValue::Grant),
    owner: Owner::Session,
    errors: ErrorNames {
        held: "ErrLocked",
        lost: "requested lease not found",
        write: "",
        session: SessionNames { in_doubt: "", lost: "Session.Done()" },
    },
    client_defaults,
    validate: |_| None,
    settings: &[SystemSetting {
        setting: Setting {
            key: "release",
            kind: SettingKind::Keyword(|| vec!["3.5", "3.4"]),
            description: "The etcd version. Up to `3.4`, expiry checks follow the wall clock: \
                setting it back extends a lease, and setting it forward adds up to 7 s. A waiter \
                whose lease has expired is still told that it has the lock. `3.5` also covers \
                later versions",
        },
        default: SettingValue::Keyword("3.5"),
    }],
    faults: &[LEADER_CHANGE, OLD_LEADER, EVICT, ADMIN_RELEASE],
    nodes: ClusterSize::ONE,
    machine: || Sessions::machine(rules),
    vocabulary: Vocabulary {
        own_store_advice: "Keep the data in etcd, and check the lock key in the same transaction",
        ..Vocabulary::with_token("the lock key's create revision", &[])
    },
};

fn rules(settings: &ServiceSettings) -> Rules {
    let is_before_3_5 = settings.is_set_to("release", "3.4");
    Rules {
        min_ttl: Duration::from_seconds(2),
        max_ttl: Duration::from_seconds(9_000_000_000),
        ttl_unit: Duration::from_seconds(1),
        scan_interval: Duration::from_millis(500),
        failover_grace: Duration::from_seconds(1),
        token_source: TokenSource::Revision,
        expired_waiter: if is_before_3_5 {
            ExpiredWaiter::Granted
        } else {
            ExpiredWaiter::Forgotten
        },
        hooks: if is_before_3_5 { &WallClockExpiry } else { &() },
        ..Rules::DEFAULT
    }
}

/// Up to release 3.4, the queue of leases to check is keyed by wall clock time.
#[derive(Debug)]
struct WallClockExpiry;

impl Hooks for WallClockExpiry {
    fn on_clock_step(&self, server: &mut Sessions, now: Readings, out: &mut Effects) {
        // Each session still expires at the same time of day, which is now nearer or further away.
        for session in &mut server.sessions {
            session.expire_at(&server.rules, now, session.wall_expiry);
        }
        server.set_expiry_timer(out);
    }

    /// After a forward clock step, the server may check a lease before its TTL has passed. It then
    /// checks that lease again 7 s later.
    fn on_scan(&self, server: &mut Sessions, now: Readings) {
        // Just under 7 s, so that the scan at exactly 7 s finds the lease.
        const RETRY_INTERVAL: Duration = Duration::from_micros(6_999_999);
        for session in &mut server.sessions {
            let is_due = session.expires.is_some_and(|expires| expires <= now.monotonic);
            if is_due && session.ttl_end().is_some_and(|end| now.monotonic < end) {
                session.expire_at(&server.rules, now, now.wall + RETRY_INTERVAL);
            }
        }
    }
}

fn client_defaults(ttl: Ttl) -> LeaseSettings {
    let mut lease = LeaseSettings::plain(ttl);
    lease.renew_every = ttl.duration().map(|ttl| ttl.divided_by(3));
    lease.retry.transport = Transport::PersistentTcp;
    lease.retry.renewal_timeout = Some(Duration::from_millis(500));
    lease.deadline.poll_interval = Duration::from_seconds(1);
    lease.loss.loss_detection = LossDetection::Deadline;
    lease
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::model::service::tests::{decisions, holder};

    /// Returns the expiry of an unrenewed 10 s lease when the server's clock is stepped at 1 s.
    fn expiry(release: &str, by: &str) -> String {
        let log = decisions(json!({
            "service": { "system": "etcd", "ttl": "10s", "release": release },
            "clients": [
                { "name": "A", "lease": { "renew_every": "never" }, "steps": [{ "acquire": {} }] },
            ],
            "faults": [{ "at": "1s", "service": "clock-step", "by": by }],
        }));
        log[1].clone()
    }

    #[test]
    fn clock_steps_affect_expiry_only_before_3_5() {
        for by in ["1h", "-5s"] {
            assert_eq!(expiry("3.5", by), "10.5 ends A: expiry");
        }
        assert_eq!(expiry("3.4", "-5s"), "15.5 ends A: expiry");
        // The server checks at 1.5 s, 8.5 s and 15.5 s.
        assert_eq!(expiry("3.4", "1h"), "15.5 ends A: expiry");
    }

    #[test]
    fn deposed_leader_acknowledges_renewals_of_an_expired_lease() {
        let steps = json!([{ "acquire": {} }, { "work": "20s" }, { "write": "late" }]);
        let run = |fault: &str| {
            decisions(json!({
                "service": { "system": "etcd", "ttl": "9s" },
                "resources": [{ "name": "storage" }],
                "clients": [{ "name": "A", "steps": steps }, holder("B", "1s", "1m")],
                "faults": [{ "at": "5s", "service": fault }],
            }))
        };
        let log = run("old-leader");
        let expected = ["0.1 grants A #2", "1.1 queues B", "3.3 renews A", "15.5 ends A: expiry"];
        assert_eq!(log[..4], expected);
        assert_eq!(log[4], "15.5 grants B #3");
        assert!(log.contains(&"20.3 storage accepted A".to_owned()), "{log:?}");
        assert!(!run("leader-change").contains(&"15.5 grants B #3".to_owned()));
    }

    #[test]
    fn only_an_accepted_write_raises_the_revision() {
        let next_grant = |token: &str| {
            let write = json!({ "write": { "value": "1", "token": token } });
            let steps = json!([{ "acquire": {} }, write, { "release": {} }, { "acquire": {} }]);
            let mut log = decisions(json!({
                "until": "1s",
                "service": { "system": "etcd" },
                "resources": [{ "name": "data", "check": ["lock-key", "token"] }],
                "clients": [{ "name": "A", "steps": steps }],
            }));
            log.pop().unwrap_or_default()
        };
        assert_eq!(next_grant("own"), "0.7 grants A #5");
        assert_eq!(next_grant("none"), "0.7 grants A #4", "the second check rejects the write");
    }
}
