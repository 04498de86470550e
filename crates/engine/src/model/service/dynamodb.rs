//! A DynamoDB item managed by the AWS lock client for Java, version 1.4.

use crate::model::service::cas_store::{CasStore, Rules};
use crate::model::service::lease::faults::DELETE_RECORD;
use crate::model::service::promises::{ComparedValue, Promises, SINGLE_LOCK_REQUEST, Tokens};
use crate::model::service::{
    ClusterSize, ConfigError, Description, KeywordSetting, Owner, SystemSetting, Vocabulary,
};
use crate::sim::protocol::{
    CountedFrom, ErrorNames, LeaseSettings, LocalCheck, LossDetection, OnDeniedRenewal,
    ReleaseChecks, RenewalMode, RenewsUntil, Ttl,
};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

const CONDITION: &str = "condition";

pub(super) const DESCRIPTION: Description = Description {
    keyword: "dynamodb",
    name: "DynamoDB",
    title: "DynamoDB lock client",
    server: Some("DynamoDB"),
    description: "The table stores an item with the owner, the lease duration and a random record \
        version number. Writes are conditional on that number; nothing expires on the server. A \
        waiting client reads the item every second. It takes over once the number has stayed the \
        same for a full lease duration on its own clock. By default, it gives up after the lease \
        duration plus 1 s, so it replaces only an owner that stopped before the wait began. The \
        owner writes a new number every 5 s and counts its lease from just before each request. It \
        waits 30 s for a response, so one lost heartbeat costs it the lock. A release waits for \
        the heartbeat and deletes the item, unless that response was lost. The program detects a \
        loss only if it checks (`check`) or registers a session monitor (`renew_deadline`). The \
        monitor is only a timer: a denied heartbeat does not fire it, and heartbeats continue \
        after it fires. There is no token, because the version numbers are random. A transaction \
        can check the lock item (`lock-key`). It should compare a nonce, because the owner name \
        does not identify a grant.",
    ttl: Ttl::After(Duration::from_seconds(20)),
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |settings| {
        let has_nonce = settings.is_set_to(CONDITION, "nonce");
        let lock_key = if has_nonce { ComparedValue::Grant } else { ComparedValue::Identity };
        Promises {
            preconditions: &[SINGLE_LOCK_REQUEST],
            ..Promises::new(Tokens::Absent, lock_key)
        }
    },
    owner: Owner::Process,
    releases_on_disconnect: false,
    errors: ErrorNames {
        held: "LockNotGrantedException",
        lost: "LockNotGrantedException",
        write: "TransactionCanceledException",
        ..ErrorNames::NONE
    },
    client_defaults,
    validate,
    settings: &[SystemSetting {
        setting: Setting {
            key: CONDITION,
            kind: SettingKind::Keyword(|| vec!["owner", "nonce"]),
            description: "The attribute of the lock item that a transaction compares (`lock-key`): \
                the `owner` name, or a `nonce` that the program stores with each grant",
        },
        default: SettingValue::Keyword("owner"),
    }],
    faults: &[DELETE_RECORD],
    nodes: ClusterSize::ONE,
    machine: || {
        CasStore::machine(Rules {
            ttl_unit: Duration::from_millis(1),
            // This is the default of `withDeleteLockOnRelease`.
            release_deletes: true,
            token: |_, _| None,
        })
    },
    vocabulary: Vocabulary {
        ttl: Some("lease duration"),
        own_store_advice: "Keep the data in DynamoDB, and check the lock item's nonce in the \
            same transaction",
        own_store_settings: &[KeywordSetting { key: CONDITION, keyword: "nonce" }],
        token: None,
        ..Vocabulary::DEFAULT
    },
};

fn client_defaults(ttl: Ttl) -> LeaseSettings {
    let mut lease = LeaseSettings::plain(ttl);
    // The heartbeat period does not scale with the lease duration.
    lease.renew_every = Some(Duration::from_seconds(5));
    lease.retry.retry_every = Duration::from_seconds(1);
    lease.retry.acquire_timeout = ttl.duration().map(|ttl| ttl + Duration::from_seconds(1));
    // This is the socket timeout of the AWS SDK.
    lease.retry.request_timeout = Some(Duration::from_seconds(30));
    lease.deadline.counted_from = CountedFrom::Request;
    lease.deadline.local_check = LocalCheck::Ttl;
    lease.loss.loss_detection = LossDetection::Never;
    lease.loss.on_denied_renewal = OnDeniedRenewal::Ignore;
    lease.ownership.release_checks = ReleaseChecks::Grant;
    lease.renewal.renewal_mode = RenewalMode::Grant;
    lease.renewal.renews_until = RenewsUntil::Release;
    lease
}

/// Mirrors the validation in `AmazonDynamoDBLockClient`.
fn validate(lease: &LeaseSettings) -> Option<ConfigError> {
    let ttl = lease.ttl.duration()?;
    let heartbeat = lease.renew_every?;

    if let Some(limit) = lease.deadline.renew_deadline
        && (limit <= heartbeat || ttl <= limit)
    {
        let message = format!(
            "a session monitor's safe time must be longer than the heartbeat period and shorter \
             than the lease duration (found {limit}, {heartbeat} and {ttl})"
        );
        return Some(ConfigError { settings: &["renew_deadline", "ttl", "renew_every"], message });
    }

    if ttl >= heartbeat.times(2) {
        return None;
    }
    let message = format!(
        "Heartbeat period must be no more than half the length of the Lease Duration, or locks \
         might expire due to the heartbeat thread taking too long to update them \
         (found {heartbeat} and {ttl})"
    );
    Some(ConfigError { settings: &["renew_every", "ttl"], message })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::beliefs;

    fn run(clients: &[Value]) -> String {
        beliefs(json!({ "service": { "system": "dynamodb" }, "clients": clients }))
    }

    /// Returns a client that acquires the lock, works for a minute, and then checks its lease.
    fn owner(name: &str) -> Value {
        let check = json!({ "check": { "how": "local", "else": "continue" } });
        json!({ "name": name, "steps": [{ "acquire": {} }, { "work": "1m" }, check] })
    }

    #[test]
    fn paused_owner_detects_a_takeover_only_by_checking() {
        let mut a = owner("A");
        a["pauses"] = json!([{ "at": "7s", "for": "40s" }]);
        let mut b = owner("B");
        b["starts"] = json!("1s");
        b["lease"] = json!({ "acquire_timeout": "never" });

        insta::assert_snapshot!(run(&[a, b]), @r"
        150ms service: Granted { grant: GrantId(1), client: ProcessId(0), token: None }
        200ms A: BeliefStarted { grant: GrantId(1), token: None }
        26.45s service: GrantEnded { grant: GrantId(1), by: Takeover }
        26.45s service: Granted { grant: GrantId(2), client: ProcessId(1), token: None }
        26.5s B: BeliefStarted { grant: GrantId(2), token: None }
        1m26s500ms B: Checked { at_service: false, holds: true }
        1m40s200ms A: Checked { at_service: false, holds: false }
        ");
    }

    #[test]
    fn lost_heartbeat_response_makes_the_next_heartbeat_fail() {
        let mut a = owner("A");
        a["lease"] = json!({ "request_timeout": "5s" });
        let log = beliefs(json!({
            "service": { "system": "dynamodb" },
            "clients": [a],
            "faults": [{ "drop": { "message": "A.renew#1.reply" } }],
        }));
        assert!(log.contains("Denied"), "{log}");
    }

    #[test]
    fn validates_settings_like_the_lock_client() {
        let slow_heartbeat = run(&[json!({ "name": "A", "lease": { "renew_every": "11s" } })]);
        assert_eq!(
            slow_heartbeat,
            "clients[0].lease.renew_every: Heartbeat period must be no more than half the length \
             of the Lease Duration, or locks might expire due to the heartbeat thread taking too \
             long to update them (found 11s and 20s)"
        );

        let service = json!({ "system": "dynamodb", "ttl": "9s" });
        let short_lease = beliefs(json!({ "service": service, "clients": [{ "name": "A" }] }));
        assert!(short_lease.ends_with("(found 5s and 9s)"), "{short_lease}");

        let late_monitor = run(&[json!({ "name": "A", "lease": { "renew_deadline": "20s" } })]);
        assert!(late_monitor.ends_with("(found 20s, 5s and 20s)"), "{late_monitor}");
    }
}
