//! A lock file in an object store with conditional writes, such as Amazon S3.
//!
//! A read followed by a write with `If-Match` is simulated as one request.

use crate::model::service::lease::LeaseServer;
use crate::model::service::lease::faults::{ADMIN_RELEASE, DELETE_RECORD};
use crate::model::service::lease::rules::{AtExpiry, NotReentrant, Rules};
use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::timestamp::{COMPARED_BY, SERVER_CLOCK_SETTINGS, STAMPED_BY};
use crate::model::service::{
    ClusterSize, Description, KeywordSetting, Owner, ServiceSettings, SystemSetting, Vocabulary,
};
use crate::sim::protocol::{ClockKind, ErrorNames, LeaseSettings, ReleaseChecks, Ttl};
use crate::sim::setting::{Setting, SettingKind, SettingValue};

pub(super) const DESCRIPTION: Description = Description {
    keyword: "object-store",
    name: "Object store lock file",
    title: "lock file in an object store",
    server: Some("the object store"),
    description: "A client creates the lock file with `If-None-Match: *`, and deletes it to \
        release the lock. The store does not know who wrote the file, so after a lost response, a \
        client's retry is denied by its own file. By default, the file stays until its holder or \
        an administrator removes it. With a TTL, a client may replace a file that is older than \
        the TTL, using `If-Match`. It takes the file's age from the store's wall clock, unless \
        `stamped_by` or `compared_by` is `client`. Until the file is replaced, the holder can \
        still renew by rewriting it. Every write includes a nonce, because the same bytes would \
        bring back an old ETag. A holder that misses the response to a renewal has an old ETag, \
        and can neither renew nor release. ETags are not ordered, so they cannot serve as fencing tokens. A \
        condition covers only the object being written, so a write to another object cannot check \
        the lock.",
    ttl: Ttl::Never,
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: false,
    promises: |settings| {
        let tokens = if has_epoch(settings) { Tokens::Counter } else { Tokens::Absent };
        Promises::new(tokens, ComparedValue::Grant)
    },
    owner: Owner::Process,
    releases_on_disconnect: false,
    errors: ErrorNames { held: "412 PreconditionFailed", ..ErrorNames::NONE },
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        // The delete is conditional on the ETag, which the nonce makes unique.
        lease.ownership.release_checks = ReleaseChecks::Grant;
        lease
    },
    validate: |_| None,
    settings: &[EPOCH, STAMPED_BY, COMPARED_BY],
    faults: &[ADMIN_RELEASE, DELETE_RECORD],
    nodes: ClusterSize::ONE,
    machine: || {
        LeaseServer::machine(|settings| {
            Rules {
                clock: ClockKind::Wall,
                identifies_grant: true,
                has_versions: true,
                has_tokens: has_epoch(settings),
                has_events: false,
                at_expiry: AtExpiry::Revivable,
                // `If-None-Match: *` fails if the file exists, whoever created the file.
                hooks: &NotReentrant,
                ..Rules::DEFAULT
            }
            .with_timestamp(settings)
        })
    },
    vocabulary: Vocabulary {
        version: "ETag",
        server_clock_settings: SERVER_CLOCK_SETTINGS,
        ..Vocabulary::with_token(
            "an epoch kept in the lock file",
            &[KeywordSetting { key: EPOCH_KEY, keyword: "yes" }],
        )
    },
};

const EPOCH_KEY: &str = "epoch";
const EPOCH: SystemSetting = SystemSetting {
    setting: Setting {
        key: EPOCH_KEY,
        kind: SettingKind::Keyword(|| vec!["no", "yes"]),
        description: "Whether each holder increments a number in the lock file and uses it as a \
            fencing token. A release then marks the file as free instead of deleting it",
    },
    default: SettingValue::Keyword("no"),
};

fn has_epoch(settings: &ServiceSettings) -> bool {
    settings.is_set_to(EPOCH_KEY, "yes")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::model::service::tests::{decisions, holder};

    #[test]
    fn retry_is_denied_by_its_own_lock_file_which_never_expires() {
        let a = json!({ "name": "A", "lease": { "retries": 1 }, "steps": [{ "try_acquire": {} }] });
        let log = decisions(json!({
            "service": { "system": "object-store" },
            "clients": [a],
            "faults": [{ "drop": { "message": "A.acquire#1.reply" } }],
        }));
        assert_eq!(log, ["0.1 grants A", "5.1 denies A acquire"]);
    }

    #[test]
    fn old_file_is_renewable_until_another_client_replaces_it() {
        let run = |rival_starts: &str| {
            let mut a = holder("A", "0s", "1m");
            a["lease"] =
                json!({ "renew_every": "20s", "loss_detection": "event", "grace_period": "never" });
            let service = json!({ "system": "object-store", "ttl": "10s" });
            decisions(
                json!({ "service": service, "clients": [a, holder("B", rival_starts, "1s")] }),
            )
        };
        assert_eq!(run("1m")[1..3], ["10.1 ends A: expiry", "20.3 revives A"]);
        assert_eq!(run("15s")[2..4], ["15.1 grants B", "20.3 denies A renew"], "nobody notifies A");
    }

    #[test]
    fn epoch_restarts_only_if_the_file_is_deleted() {
        let second_grant = |fault: &str| {
            let log = decisions(json!({
                "service": { "system": "object-store", "epoch": "yes" },
                "clients": [holder("A", "0s", "1s"), holder("B", "5s", "1s")],
                "faults": [{ "at": "3s", "service": fault }],
            }));
            // A's grant and its end come first.
            log[2].clone()
        };
        assert_eq!(second_grant("admin-release"), "5.1 grants B #2");
        assert_eq!(second_grant("delete-record"), "5.1 grants B #1");
    }
}
