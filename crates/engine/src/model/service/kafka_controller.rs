//! Kafka's controller election in ZooKeeper mode: the owner of the ephemeral `/controller` node
//! leads.

use crate::model::service::lease::faults::ADMIN_RELEASE;
use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::sessions::{LEADER_CHANGE, Rules, Sessions, SharedIdentity};
use crate::model::service::{ClusterSize, Description, Owner, Vocabulary, zookeeper};
use crate::sim::protocol::{
    AfterLoss, ErrorNames, LocalCheck, LossDetection, OnDoubt, OnLoss, OnRejection, Ttl,
};
use crate::sim::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "kafka-controller",
    name: "Kafka controller",
    title: "Kafka controller election",
    server: Some("ZooKeeper"),
    description: "Clients are brokers competing to be the controller. The broker that creates the \
        `/controller` node in ZooKeeper is the controller until its session ends; then the others \
        race to replace it. A partitioned controller cannot tell that its session has expired, so \
        it keeps working until it reconnects. It then resigns and joins the next election. Each \
        new controller increments the controller epoch. Brokers reject requests with an epoch \
        older than the latest they have seen: model this with the `token` check. The controller \
        only logs such a rejection. ZooKeeper checks the epoch too (`lock-key`), so it accepts a \
        former controller's writes until the next election. Since Kafka 4, the controller is the \
        leader of a Raft group instead: see `raft-term`.",
    ttl: Ttl::After(Duration::from_seconds(18)),
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |_| Promises {
        checks_epoch: true,
        reports_only_real_losses: true,
        ..Promises::new(Tokens::Durable, ComparedValue::Grant)
    },
    owner: Owner::Session,
    releases_on_disconnect: false,
    errors: ErrorNames {
        lost: "SessionExpired",
        write: "ControllerMovedException",
        ..ErrorNames::NONE
    },
    client_defaults: |ttl| {
        let mut lease = (zookeeper::DESCRIPTION.client_defaults)(ttl);
        lease.retry.renewal_timeout = None;
        lease.deadline.on_doubt = OnDoubt::Ignore;
        // The controller resigns only when ZooKeeper reports that its session has expired.
        lease.deadline.grace_period = None;
        lease.loss.loss_detection = LossDetection::Event;
        lease.loss.on_rejection = OnRejection::Ignore;
        lease.loss.on_loss = OnLoss::Restart;
        // Brokers use ZooKeeper's client without Curator's latch.
        lease.loss.after_loss = AfterLoss::GiveUp;
        lease.loss.stop_delay = Duration::ZERO;
        lease.deadline.local_check = LocalCheck::Deadline;
        lease
    },
    validate: |_| None,
    settings: &[],
    faults: &[LEADER_CHANGE, ADMIN_RELEASE],
    nodes: ClusterSize::ONE,
    machine: || Sessions::machine(|_| RULES),
    vocabulary: Vocabulary {
        ttl: Some("session timeout"),
        holder: "controller",
        own_store_advice: "Keep the data in ZooKeeper, and check the epoch in the same multi",
        ..Vocabulary::with_token("the controller epoch", &[])
    },
};

const RULES: Rules = Rules {
    is_fair: false,
    shared_identity: SharedIdentity::Denied,
    ..zookeeper::server_rules(zookeeper::TICK)
};

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::model::service::tests::{beliefs, decisions};

    /// The first controller pauses just before it sends a request.
    fn paused_controller(check: &str) -> Vec<String> {
        let controller =
            |name| json!({ "name": name, "steps": [{ "acquire": {} }, { "write": name }] });
        let mut a = controller("A");
        let mut b = controller("B");
        a["pauses"] = json!([{ "after": "acquire#1", "for": "30s" }]);
        b["starts"] = json!("1s");
        let mut log = decisions(json!({
            "service": { "system": "kafka-controller" },
            "clients": [a, b],
            "resources": [{ "name": "broker", "check": check }],
        }));
        log.retain(|line| !line.contains("renews"));
        log
    }

    #[test]
    fn broker_rejects_a_stale_controller_epoch() {
        insta::assert_snapshot!(paused_controller("token").join("\n"), @r"
        0.1 grants A #1
        1.1 queues B
        21.0 ends A: expiry
        21.0 notifies A
        21.2 grants B #2
        21.4 storage accepted B
        30.3 storage rejected A
        30.3 denies A renew
        30.5 queues A
        ");
        assert!(paused_controller("none").iter().any(|line| line.ends_with("storage accepted A")));
    }

    #[test]
    fn zookeeper_accepts_a_former_controller_until_the_next_election() {
        let decide = |successor_starts: &str| {
            let steps = json!([{ "acquire": {} }, { "wait": "30s" }, { "write": "A" }]);
            let lease = json!({ "renew_every": "never", "on_loss": "ignore" });
            let mut log = decisions(json!({
                "service": { "system": "kafka-controller" },
                "clients": [
                    { "name": "A", "lease": lease, "steps": steps },
                    { "name": "B", "starts": successor_starts, "steps": [{ "acquire": {} }] },
                ],
                "resources": [{ "name": "store", "check": "lock-key" }],
            }));
            log.retain(|line| line.contains("storage"));
            log
        };
        assert_eq!(decide("31s"), ["30.3 storage accepted A"]);
        assert_eq!(decide("29s"), ["30.3 storage rejected A"]);
    }

    #[test]
    fn partitioned_controller_resigns_only_after_reconnecting() {
        let log = beliefs(json!({
            "service": { "system": "kafka-controller" },
            "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "work": "2m" }] }],
            "faults": [{ "at": "5s", "for": "40s", "partition": "A" }],
        }));
        let loss_line = log.lines().find(|line| line.contains("LossDetected")).unwrap_or_default();
        assert!(loss_line.contains("RenewalDenied") && loss_line.starts_with("46."), "{log}");
    }
}
