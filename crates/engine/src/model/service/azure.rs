//! A lease on an Azure Storage blob (the Lease Blob operation). The blob checks the lease id on
//! every write.

use crate::model::service::lease::LeaseServer;
use crate::model::service::lease::rules::{AtExpiry, Hooks, Rules};
use crate::model::service::promises::{ComparedValue, Promises, TokenReset, Tokens};
use crate::model::service::{
    ClusterSize, ConfigError, Description, Effects, FaultEffect, Node, Owner, ServiceFault,
    SystemSetting, Vocabulary,
};
use crate::sim::protocol::{ErrorNames, LeaseSettings, RenewalMode, Ttl};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

const MIN_TTL: Duration = Duration::from_seconds(15);
const MAX_TTL: Duration = Duration::from_seconds(60);

const BREAK_PERIOD: &str = "break_period";
const BREAK_LEASE: ServiceFault = ServiceFault {
    keyword: "break-lease",
    predicate: "was told to break the lease",
    title: "lease break",
    short_title: None,
    description: "an administrator breaks the lease: it cannot be renewed, and no other client can \
        acquire it until the break period ends",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Never,
};

pub(super) const DESCRIPTION: Description = Description {
    keyword: "azure-blob",
    name: "Azure Blob lease",
    title: "lease on an Azure blob",
    server: Some("Azure"),
    description: "A blob lease lasts 15 to 60 s, or forever; other durations are rejected. A \
        leased blob accepts only writes that carry the lease id. A blob without a lease accepts \
        any write that carries no id. With the `lock-key` check, every write carries the id of its \
        writer's lease, if the writer ever had one. Ids are not ordered, so they cannot serve as \
        fencing tokens elsewhere. An expired lease can still be renewed, as long as the blob has \
        not been leased or modified since. Acquiring again with the current id starts a new lease. \
        A lease that an administrator breaks lasts until the break period ends. A client keeps its \
        id, so a late write from its earlier lease is accepted once it holds the lease again.",
    ttl: Ttl::After(MAX_TTL),
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |_| Promises::new(Tokens::Absent, ComparedValue::Identity),
    owner: Owner::Process,
    releases_on_disconnect: false,
    errors: ErrorNames {
        held: "409 LeaseAlreadyPresent",
        lost: "409 LeaseIdMismatchWithLeaseOperation",
        write: "412 LeaseIdMismatchWithBlobOperation",
        ..ErrorNames::NONE
    },
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        // The lease id is the client's identity.
        lease.renewal.renewal_mode = RenewalMode::Owner;
        lease
    },
    validate,
    settings: &[SystemSetting {
        setting: Setting {
            key: BREAK_PERIOD,
            kind: SettingKind::Duration { allow_zero: true, allow_never: true },
            description: "The maximum time that a lease lasts after an administrator breaks it. \
                With `never`, a finite lease runs until it expires, and an infinite one ends \
                immediately",
        },
        default: SettingValue::Never,
    }],
    faults: &[BREAK_LEASE],
    nodes: ClusterSize::ONE,
    machine: || {
        LeaseServer::machine(|_| Rules {
            is_writable_when_free: true,
            has_tokens: false,
            at_expiry: AtExpiry::Revivable,
            hooks: &Blob,
            ..Rules::DEFAULT
        })
    },
    vocabulary: Vocabulary {
        ttl: Some("lease duration"),
        version: "ETag",
        own_store_advice: "Keep the data in the leased blob, and send the lease id with each write",
        token: None,
        ..Vocabulary::DEFAULT
    },
};

#[derive(Debug)]
struct Blob;

impl Hooks for Blob {
    /// A broken lease lasts until its expiry or the end of the break period, whichever is first.
    fn on_fault(&self, server: &mut LeaseServer, node: &Node<'_>, fault: &str, out: &mut Effects) {
        if fault != BREAK_LEASE.keyword {
            return;
        }
        // Only a valid lease can be broken. An expired one is dropped.
        server.lease = server.live_lease(node.now).copied();
        let Some(lease) = &mut server.lease else { return };

        let now = node.now.monotonic;
        let period_end = node.settings.duration(BREAK_PERIOD).map(|period| now + period);
        // An infinite lease without a break period ends immediately.
        let ends_at = [period_end, lease.expires].into_iter().flatten().min().unwrap_or(now);
        lease.expires = Some(ends_at);
        lease.is_broken = true;
        server.set_alarm(Some(ends_at), out);
        server.note_expiry(node.now, out);
    }
}

fn validate(lease: &LeaseSettings) -> Option<ConfigError> {
    let invalid_ttl = lease.ttl.duration().filter(|ttl| !(MIN_TTL..=MAX_TTL).contains(ttl))?;
    let message = format!(
        "must be from {MIN_TTL} to {MAX_TTL}, or \"never\": status 400, InvalidHeaderValue (found \
         \"{invalid_ttl}\")"
    );
    Some(ConfigError { settings: &["ttl"], message })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{decisions, holder, push_step, with_overrides};
    use crate::scenario::Document;

    /// A leases the blob for 15 s, pauses from 10 s to 40 s, and then renews.
    fn paused_holder(others: Vec<Value>, overrides: Value) -> Vec<String> {
        let mut a = holder("A", "0s", "11s");
        push_step(&mut a, json!({ "write": "late" }));
        a["lease"] = json!({ "renew_every": "12s", "on_loss": "ignore" });
        a["pauses"] = json!([{ "at": "10s", "for": "30s" }]);
        let clients = [vec![a], others].concat();
        let scenario = json!({
            "until": "50s",
            "service": { "system": "azure-blob", "ttl": "15s" },
            "resources": [{ "name": "blob", "check": "lock-key" }],
            "clients": clients,
        });
        decisions(with_overrides(scenario, overrides))
    }

    #[test]
    fn expired_lease_is_renewable_until_another_client_acquires_it() {
        let log = paused_holder(Vec::new(), json!({}));
        let expected = ["0.1 grants A", "15.1 ends A: expiry", "40.1 revives A"];
        assert_eq!(log[..3], expected);

        let log = paused_holder(vec![holder("B", "30s", "1s")], json!({}));
        assert_eq!(log[2..4], ["30.1 grants B", "40.1 denies A renew"]);
        assert!(log.iter().any(|line| line.ends_with("storage rejected A")), "{log:?}");
    }

    #[test]
    fn a_broken_lease_lasts_for_the_break_period_and_cannot_be_renewed() {
        let run = |period: &str| {
            let service = json!({ "system": "azure-blob", "ttl": "30s", "break_period": period });
            let break_lease = json!({ "at": "5s", "service": "break-lease" });
            let overrides = json!({ "service": service, "faults": [break_lease] });
            let mut log = paused_holder(vec![holder("B", "1s", "1s")], overrides);
            log.retain(|line| !line.contains("denies B"));
            log.truncate(3);
            log
        };
        assert_eq!(run("3s"), ["0.1 grants A", "8.0 ends A: admin-release", "8.1 grants B"]);
        assert_eq!(run("0s")[1], "5.0 ends A: admin-release");
        assert_eq!(run("never")[1], "30.1 ends A: admin-release", "the full TTL applies");
    }

    #[test]
    fn rejects_an_out_of_range_ttl() {
        let errors = |ttl: &str| {
            let service = json!({ "system": "azure-blob", "ttl": ttl });
            let scenario =
                json!({ "leaseline": 1, "service": service, "clients": [{ "name": "A" }] });
            let errors = Document::parse(&scenario.to_string()).err();
            errors.map(|errors| errors.to_string()).unwrap_or_default()
        };
        assert_eq!([errors("15s"), errors("1m"), errors("never")], ["", "", ""]);
        let expected = "service.ttl: must be from 15s to 1m, or \"never\": status 400, \
            InvalidHeaderValue (found \"10s\")";
        assert_eq!(errors("10s"), expected);
    }
}
