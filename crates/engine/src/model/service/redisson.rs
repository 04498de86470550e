//! Redisson's `RLock` and `RFencedLock`: a reentrant Redis lock that a watchdog thread renews.

use crate::model::service::lease::LeaseServer;
use crate::model::service::lease::faults::{
    ADMIN_RELEASE, DELETE_RECORD, EVICT, FAILOVER, RESTART_WITHOUT_STATE,
};
use crate::model::service::lease::rules::{Hooks, Rules};
use crate::model::service::promises::{ComparedValue, Promises};
use crate::model::service::redis::{APPENDONLY, TOKEN, promises, rules};
use crate::model::service::{ClusterSize, Description, KeywordSetting, Owner, Vocabulary};
use crate::sim::id::ProcessId;
use crate::sim::kernel::Readings;
use crate::sim::protocol::{
    DenialReason, ErrorNames, LeaseSettings, LossDetection, OnUnansweredAcquire, Payload,
    RenewalMode, Transport, Ttl,
};
use crate::sim::time::Duration;

/// `lockWatchdogTimeout`, the TTL of a lock acquired without a `leaseTime`.
const WATCHDOG_TTL: Ttl = Ttl::After(Duration::from_seconds(30));
/// The time that the client waits for a response.
const REQUEST_TIMEOUT: Duration = Duration::from_seconds(3);
/// `pingConnectionInterval`.
const PING_INTERVAL: Duration = Duration::from_seconds(30);

pub(super) const DESCRIPTION: Description = Description {
    keyword: "redisson",
    name: "Redisson",
    title: "Redis server behind Redisson",
    server: Some("Redis"),
    description: "Redisson is a client library for Redis. Its watchdog renews a 30 s lock every \
        10 s, even while the worker thread is paused. Any `leaseTime` turns the watchdog off, even \
        one of 30 s; the `redisson` preset has that setting. Without the preset, a TTL other than \
        30 s stands for a `leaseTime`. After 3 s without a response, `lock` throws, although its \
        request may have taken the lock. A renewal that times out is not retried for another 10 s. \
        If a renewal finds the lock gone, the watchdog stops silently; only `unlock` throws. \
        Waiting clients retry when they are notified of an unlock or when the lock is due to \
        expire. The lock is reentrant: each acquire needs a matching release. Redisson's fenced \
        lock takes a new token from a counter for each acquire. The owner ID names a client and a \
        thread, so it does not tell two of that thread's grants apart.",
    ttl: WATCHDOG_TTL,
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    // The ID names the client and its thread, so a pooled thread that runs the job again reuses it.
    // With replicated servers, the library also resends a lock request after a connection reset.
    promises: |settings| Promises {
        reuses_owner_ids: true,
        ..promises(settings, ComparedValue::Identity)
    },
    owner: Owner::Process,
    releases_on_disconnect: false,
    errors: ErrorNames { held: "false", lost: "IllegalMonitorStateException", ..ErrorNames::NONE },
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.renew_every = (ttl == WATCHDOG_TTL).then_some(Duration::from_seconds(10));
        lease.renewal.renewal_mode = RenewalMode::Owner;
        lease.retry.request_timeout = Some(REQUEST_TIMEOUT);
        // The pool hands out the same connection again, even after a timeout.
        lease.retry.transport = Transport::PersistentTcp;
        // A ping every 30 s closes the connection if it times out.
        lease.retry.reconnect_timeout = Some(PING_INTERVAL + REQUEST_TIMEOUT);
        // Redisson retries a command that it could not send 4 times, 1 s to 2 s apart.
        lease.retry.connect_attempts = 5;
        lease.retry.retry_backoff = Duration::from_millis(1500);
        // After a timeout, the watchdog waits for its usual interval.
        lease.retry.renewal_timeout = lease.renew_every.map(|every| every + REQUEST_TIMEOUT);
        lease.ownership.on_unanswered_acquire = OnUnansweredAcquire::Fail;
        lease.loss.loss_detection = LossDetection::Never;
        lease
    },
    validate: |_| None,
    settings: &[TOKEN, APPENDONLY],
    faults: &[
        RESTART_WITHOUT_STATE.into_ordinary(),
        EVICT,
        ADMIN_RELEASE,
        DELETE_RECORD,
        FAILOVER.into_ordinary(),
    ],
    nodes: ClusterSize::ONE,
    machine: || LeaseServer::machine(|settings| Rules { hooks: &Redisson, ..rules(settings) }),
    vocabulary: Vocabulary {
        ttl: Some("lock timeout"),
        own_store_advice: "Keep the data in Redis, and write with a script that checks the lock",
        ..Vocabulary::with_token(
            "RFencedLock's counter with appendonly on",
            &[
                KeywordSetting { key: "token", keyword: "counter" },
                KeywordSetting { key: "appendonly", keyword: "yes" },
            ],
        )
    },
};

#[derive(Debug)]
struct Redisson;

impl Hooks for Redisson {
    fn on_reentry(&self, hold_count: u32) -> Option<u32> {
        Some(hold_count + 1)
    }

    fn reports_remaining_ttl(&self) -> bool {
        true
    }

    /// The lock script returns the remaining TTL, and the client subscribes to unlock messages.
    fn on_contention(&self, server: &mut LeaseServer, now: Readings, client: ProcessId) -> Payload {
        let Some(expires) = server.lease.and_then(|lease| lease.expires) else {
            return Payload::Denied { reason: DenialReason::Held };
        };
        if !server.subscribers.contains(&client) {
            server.subscribers.push(client);
        }
        Payload::HeldFor { remaining: expires.since(now.wall) }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::model::service::tests::{decisions, holder, push_step};

    #[test]
    fn waiter_retries_on_unlock_or_expiry() {
        let mut a = holder("A", "0s", "5s");
        let run = |a| {
            let clients = json!([a, holder("B", "1s", "0s")]);
            decisions(json!({
                "service": { "system": "redisson" },
                "clients": clients,
                "faults": [{ "at": "8s", "crash": { "process": "A" } }],
            }))
        };

        let expected =
            ["0.1 grants A", "1.1 denies B acquire", "30.1 ends A: expiry", "30.1 grants B"];
        assert_eq!(run(a.clone())[..4], expected);

        push_step(&mut a, json!({ "release": {} }));
        assert_eq!(run(a)[2..4], ["5.3 ends A: release", "5.5 grants B"]);
    }

    #[test]
    fn watchdog_renews_every_ten_seconds() {
        let log = decisions(json!({
            "service": { "system": "redisson" },
            "until": "1m",
            "clients": [holder("A", "0s", "50s")],
            "faults": [{ "at": "25s", "service": "evict" }],
        }));
        let expected = [
            "0.1 grants A",
            "10.3 renews A",
            "20.5 renews A",
            "25.0 ends A: evict",
            "30.7 denies A renew",
        ];
        assert_eq!(log[..5], expected);
    }

    #[test]
    fn explicit_lease_time_disables_the_watchdog() {
        let log = decisions(json!({
            "service": { "system": "redisson", "ttl": "10s" },
            "until": "20s",
            "clients": [holder("A", "0s", "15s")],
        }));
        assert_eq!(log, ["0.1 grants A", "10.1 ends A: expiry"]);
    }

    #[test]
    fn restarted_process_reenters_only_with_a_fixed_identity() {
        let run = |identity: Option<&str>| {
            let mut a = holder("A", "0s", "1m");
            if let Some(identity) = identity {
                a["identity"] = json!(identity);
            }
            let crash = json!({ "process": "A", "restart_after": "1s" });
            decisions(json!({
                "service": { "system": "redisson" },
                "until": "35s",
                "clients": [a],
                "faults": [{ "at": "5s", "crash": crash }],
            }))
        };
        let expected =
            ["0.1 grants A", "6.1 denies A acquire", "30.1 ends A: expiry", "30.1 grants A"];
        assert_eq!(run(None), expected);
        assert_eq!(run(Some("worker-7"))[1..3], ["6.1 ends A: reacquired", "6.1 grants A"]);
    }

    #[test]
    fn lock_is_renewed_until_the_last_hold_is_released() {
        let steps = json!([
            { "acquire": {} }, { "acquire": {} }, { "release": {} },
            { "work": "35s" }, { "release": {} },
        ]);
        let mut log = decisions(json!({
            "service": { "system": "redisson" },
            "clients": [{ "name": "A", "steps": steps }],
        }));
        log.retain(|line| !line.contains("renews"));
        let expected =
            ["0.1 grants A", "0.3 ends A: reacquired", "0.3 grants A", "35.7 ends A: release"];
        assert_eq!(log, expected);
    }
}
