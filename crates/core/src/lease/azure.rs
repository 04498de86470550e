//! A lease on an Azure Storage blob (the Lease Blob operation). The blob checks the lease id on
//! every write.

use crate::lease::record::{AtExpiry, Hooks, Record, Rules};
use crate::lease::{
    CodeLine, CodeValue, Description, Effects, FaultEffect, Node, Objection, Owner, ServiceFault,
};
use crate::protocol::{ErrorNames, LeaseSettings, ReleaseChecks, Ttl};
use crate::setting::{Kind, Setting, Value};
use crate::time::Duration;

const MIN_TTL: Duration = Duration::from_seconds(15);
const MAX_TTL: Duration = Duration::from_seconds(60);

const BREAK_PERIOD: &str = "break_period";
const BREAK_LEASE: ServiceFault = ServiceFault {
    word: "break-lease",
    title: "break of the lease",
    about: "an administrator breaks the lease: it cannot be renewed, and nobody else gets it before \
        the break period is over",
    effect: FaultEffect::Tell,
    forgets_tokens: false,
};

pub(super) const DESCRIPTION: Description = Description {
    word: "azure-blob",
    name: "Azure Blob lease",
    title: "lease on an Azure blob",
    server: Some("Azure"),
    about: "A blob has a lease for 15 to 60 s, or for ever; other lengths are refused. While it \
        lasts, the blob accepts only writes that name its id. A blob without a lease accepts any write \
        that names no id; with the check `lock-key`, every write names the id of its writer's lease. \
        An id can be compared, but it does not grow, so it is no fencing token elsewhere. After its \
        end a lease can still be renewed, as long as nobody has leased the blob again or written to \
        it. A client that asks again with the lease's id gets a new lease. An administrator breaks a \
        lease; then it lasts for the break period.",
    ttl: Ttl::After(MAX_TTL),
    first_token: 1,
    asks_all_nodes: false,
    guards_own_store: true,
    owner: Owner::Process,
    hears_of_crashes: false,
    errors: ErrorNames {
        held: "409 LeaseAlreadyPresent",
        lost: "409 LeaseIdMismatchWithLeaseOperation",
        write: "412 LeaseIdMismatchWithBlobOperation",
        ..ErrorNames::NONE
    },
    usual_client: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.ownership.release_checks = ReleaseChecks::Grant;
        lease
    },
    objection,
    settings: &[(
        Setting {
            key: BREAK_PERIOD,
            kind: Kind::Duration { zero: true, never: true },
            about: "How long a lease lasts at most once an administrator breaks it. `never`: no \
                period is named, so it lasts to its own end, and one without an end is over at once",
        },
        Value::Never,
    )],
    faults: &[BREAK_LEASE],
    nodes: (1, 1),
    acquire_code: &[
        CodeLine("PUT blob?comp=lease", None),
        CodeLine("x-ms-lease-action: acquire", Some(CodeValue::HeldBy)),
        CodeLine("x-ms-proposed-lease-id: <id>", Some(CodeValue::Granted)),
        CodeLine("x-ms-lease-duration: <15 to 60, or -1>", Some(CodeValue::Expires)),
    ],
    renew_code: &[
        CodeLine("x-ms-lease-action: renew", Some(CodeValue::Expires)),
        CodeLine("x-ms-lease-id: <id>", Some(CodeValue::RenewalRefused)),
    ],
    machine: || {
        Record::machine(|_| Rules {
            identifies_grant: true,
            has_tokens: false,
            at_expiry: AtExpiry::Revivable,
            hooks: &Blob,
            ..Rules::PLAIN
        })
    },
};

#[derive(Debug)]
struct Blob;

impl Hooks for Blob {
    /// A broken lease lasts until its expiry or the end of the break period, whichever is first.
    fn on_fault(&self, record: &mut Record, node: &Node<'_>, fault: &str, out: &mut Effects) {
        if fault != BREAK_LEASE.word {
            return;
        }
        record.lease = record.live(node.now).copied();
        let Some(lease) = &mut record.lease else { return };
        let now = node.now.monotonic;
        let period_end = node.settings.duration(BREAK_PERIOD).map(|period| now + period);
        let expires = period_end.into_iter().chain(lease.expires).min().or(Some(now));
        (lease.expires, lease.is_broken) = (expires, true);
        record.set_alarm(expires, out);
        record.note_expiry(node.now, out);
    }
}

fn objection(lease: &LeaseSettings) -> Option<Objection> {
    let found = lease.ttl.length().filter(|ttl| !(MIN_TTL..=MAX_TTL).contains(ttl))?;
    let message = format!(
        "must be from {MIN_TTL} to {MAX_TTL}, or \"never\": status 400, InvalidHeaderValue (found \
         \"{found}\")"
    );
    Some(Objection { settings: &["ttl"], message })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::lease::tests::{decisions, holder};
    use crate::scenario::Document;

    /// A leases the blob for 15 s, pauses from 10 s to 40 s, and then renews.
    fn sleeper(others: Vec<Value>, overrides: Value) -> Vec<String> {
        let mut a = holder("A", "0s", "11s");
        a["steps"].as_array_mut().expect("steps").push(json!({ "write": "late" }));
        a["lease"] = json!({ "renew_every": "12s", "on_loss": "ignore" });
        a["pauses"] = json!([{ "at": "10s", "for": "30s" }]);
        let clients = [vec![a], others].concat();
        let mut scenario = json!({
            "until": "50s",
            "service": { "system": "azure-blob", "ttl": "15s" },
            "resources": [{ "name": "blob", "check": "lock-key" }],
            "clients": clients,
        });
        for (key, value) in overrides.as_object().expect("an object") {
            scenario[key] = value.clone();
        }
        decisions(scenario)
    }

    #[test]
    fn expired_lease_is_renewable_until_another_client_acquires_it() {
        let log = sleeper(Vec::new(), json!({}));
        let expected = ["0.1 grants A", "15.1 ends A: expiry", "40.1 revives A"];
        assert_eq!(log[..3], expected);
        let log = sleeper(vec![holder("B", "30s", "1s")], json!({}));
        assert_eq!(log[2..4], ["30.1 grants B", "40.1 refuses A renew"]);
        assert!(log.iter().any(|line| line.ends_with("storage rejected A")), "{log:?}");
    }

    #[test]
    fn a_broken_lease_lasts_for_the_break_period_and_cannot_be_renewed() {
        let log = |period: &str| {
            let service = json!({ "system": "azure-blob", "ttl": "30s", "break_period": period });
            let broken = json!({ "at": "5s", "service": "break-lease" });
            let overrides = json!({ "service": service, "faults": [broken] });
            let mut log = sleeper(vec![holder("B", "1s", "1s")], overrides);
            log.retain(|line| !line.contains("refuses B"));
            log.truncate(3);
            log
        };
        assert_eq!(log("3s"), ["0.1 grants A", "8.0 ends A: admin-release", "8.1 grants B"]);
        assert_eq!(log("0s")[1], "5.0 ends A: admin-release");
        assert_eq!(log("never")[1], "30.1 ends A: admin-release", "it lasts to its own end");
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
        let log = "service.ttl: must be from 15s to 1m, or \"never\": status 400, \
            InvalidHeaderValue (found \"10s\")";
        assert_eq!(errors("10s"), log);
    }
}
