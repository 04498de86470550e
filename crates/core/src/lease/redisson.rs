//! Redisson's `RLock` and `RFencedLock`: a reentrant Redis lock that a watchdog thread renews.

use crate::id::ProcessId;
use crate::kernel::Readings;
use crate::lease::record::{
    ADMIN_RELEASE, DELETE_RECORD, EVICT, FAILOVER, Hooks, RESTART_WITHOUT_STATE, Record, Rules,
};
use crate::lease::redis::{APPENDONLY, TOKEN, rules};
use crate::lease::{CodeLine, CodeValue, Description, Owner};
use crate::protocol::{ErrorNames, LearnsOfLoss, LeaseSettings, Payload, Refusal, RenewAs, Ttl};
use crate::time::Duration;

/// `lockWatchdogTimeout`, the TTL of a lock acquired without a `leaseTime`.
const WATCHDOG_TTL: Ttl = Ttl::After(Duration::from_seconds(30));

pub(super) const DESCRIPTION: Description = Description {
    word: "redisson",
    name: "Redisson",
    title: "Redis server behind Redisson",
    server: Some("Redis"),
    about: "As Redis, with the lock of the library Redisson. Its watchdog renews the lock every 10 s \
        of 30 s, even while the work is frozen. It does so only for a lock that was taken without a \
        time of its own (`leaseTime`): with another TTL than 30 s, nobody renews, unless you set \
        `renew_every`. If a renewal finds no lock, the watchdog stops and tells nobody; only `unlock` \
        throws. Whoever waits is told of an unlock, and otherwise asks again when the lock would \
        expire. The owner may lock again, and must then unlock as often. Its fenced lock takes a \
        token from a counter.",
    ttl: WATCHDOG_TTL,
    first_token: 1,
    asks_all_nodes: false,
    guards_own_store: true,
    owner: Owner::Process,
    hears_of_crashes: false,
    errors: ErrorNames { held: "false", lost: "IllegalMonitorStateException", ..ErrorNames::NONE },
    usual_client: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.renew_every = (ttl == WATCHDOG_TTL).then_some(Duration::from_seconds(10));
        lease.renewal.mode = RenewAs::Owner;
        lease.loss.detection = LearnsOfLoss::Never;
        lease
    },
    objection: |_| None,
    settings: &[TOKEN, APPENDONLY],
    faults: &[RESTART_WITHOUT_STATE, EVICT, ADMIN_RELEASE, DELETE_RECORD, FAILOVER],
    nodes: (1, 1),
    acquire_code: &[
        CodeLine("if redis.call('exists', lock) == 0", None),
        CodeLine("    or redis.call('hexists', lock, owner) == 1 then", None),
        CodeLine("    redis.call('hincrby', lock, owner, 1)", Some(CodeValue::Granted)),
        CodeLine("    redis.call('pexpire', lock, ttl); return nil end", Some(CodeValue::Expires)),
        CodeLine("return redis.call('pttl', lock)", Some(CodeValue::HeldBy)),
    ],
    renew_code: &[
        CodeLine("if redis.call('hexists', lock, owner) == 1 then", None),
        CodeLine("    redis.call('pexpire', lock, ttl); return 1 end", Some(CodeValue::Expires)),
        CodeLine("return 0", Some(CodeValue::RenewalRefused)),
    ],
    machine: || Record::machine(|settings| Rules { hooks: &Redisson, ..rules(settings) }),
};

#[derive(Debug)]
struct Redisson;

impl Hooks for Redisson {
    fn on_reentry(&self, n_holds: u32) -> Option<u32> {
        Some(n_holds + 1)
    }

    /// The lock script returns the remaining TTL, and the client subscribes to unlock messages.
    fn on_contention(&self, record: &mut Record, now: Readings, client: ProcessId) -> Payload {
        let Some(expires) = record.lease.and_then(|lease| lease.expires) else {
            return Payload::Refused { why: Refusal::Held };
        };
        if !record.subscribers.contains(&client) {
            record.subscribers.push(client);
        }
        Payload::HeldFor { left: expires.since(now.wall) }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::lease::tests::{decisions, holder};

    #[test]
    fn waiter_retries_on_unlock_or_expiry() {
        let mut a = holder("A", "0s", "5s");
        let log = |a| {
            let clients = json!([a, holder("B", "1s", "0s")]);
            decisions(json!({ "service": { "system": "redisson" }, "clients": clients,
                "faults": [{ "at": "8s", "crash": { "process": "A" } }] }))
        };
        let crashed = ["0.1 grants A", "1.1 refuses B acquire", "30.1 ends A: expiry"];
        assert_eq!(log(a.clone())[..3], crashed);
        assert_eq!(log(a.clone())[3], "30.1 grants B");
        a["steps"].as_array_mut().expect("steps").push(json!({ "release": {} }));
        assert_eq!(log(a)[2..4], ["5.3 ends A: release", "5.5 grants B"]);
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
            "30.7 refuses A renew",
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
        let log = |identity: Option<&str>| {
            let mut a = holder("A", "0s", "1m");
            if let Some(identity) = identity {
                a["identity"] = json!(identity);
            }
            let crash = json!({ "process": "A", "restart_after": "1s" });
            decisions(json!({ "service": { "system": "redisson" }, "until": "35s", "clients": [a],
                "faults": [{ "at": "5s", "crash": crash }] }))
        };
        let expected =
            ["0.1 grants A", "6.1 refuses A acquire", "30.1 ends A: expiry", "30.1 grants A"];
        assert_eq!(log(None), expected);
        assert_eq!(log(Some("worker-7"))[1..3], ["6.1 ends A: reacquired", "6.1 grants A"]);
    }

    #[test]
    fn lock_is_renewed_until_the_last_hold_is_released() {
        let steps = json!([
            { "acquire": {} }, { "acquire": {} }, { "release": {} }, { "work": "35s" }, { "release": {} },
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
