//! Raft leadership as a lock, with the term as the token. One node represents the whole group;
//! [`crate::model::raft`] models the individual replicas.

use crate::model::service::lease::LeaseServer;
use crate::model::service::lease::faults::ADMIN_RELEASE;
use crate::model::service::lease::rules::{AtExpiry, Rules};
use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::{ClusterSize, Description, Owner, Vocabulary};
use crate::sim::protocol::{ErrorNames, LeaseSettings, LossDetection, ReadMode, Transport, Ttl};
use crate::sim::time::Duration;

const ELECTION_TIMEOUT: Duration = Duration::from_seconds(1);

pub(super) const DESCRIPTION: Description = Description {
    keyword: "raft-term",
    name: "Raft term",
    title: "Raft leader election",
    server: Some("the Raft group"),
    description: "The elected leader holds the lock, and its term is the token. Followers vote for \
        another candidate only after an election timeout without hearing from the leader. That \
        timeout is the TTL here. A leader keeps the lock until another is elected, however late \
        its heartbeats are. The group's own log rejects older terms; other resources must check \
        the term themselves. One node represents the whole group.",
    ttl: Ttl::After(ELECTION_TIMEOUT),
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |_| Promises::new(Tokens::Durable, ComparedValue::Grant),
    owner: Owner::Name,
    releases_on_disconnect: false,
    errors: ErrorNames { lost: "ErrLeadershipLost", write: "ErrNotLeader", ..ErrorNames::NONE },
    // With `CheckQuorum`, a leader steps down if it has not heard from a quorum for an election
    // timeout.
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.renew_every = ttl.duration().map(|ttl| ttl.divided_by(5));
        // A leader does not wait for a response before it sends the next heartbeat.
        lease.retry.renewal_timeout = lease.renew_every;
        lease.retry.retry_every = ttl.duration().unwrap_or(ELECTION_TIMEOUT);
        lease.deadline.renew_deadline = ttl.duration();
        lease.loss.loss_detection = LossDetection::Deadline;
        lease.retry.transport = Transport::Datagram;
        lease
    },
    validate: |_| None,
    settings: &[],
    faults: &[ADMIN_RELEASE],
    nodes: ClusterSize::ONE,
    machine: || {
        LeaseServer::machine(|_| Rules { at_expiry: AtExpiry::Preemptible, ..Rules::DEFAULT })
    },
    vocabulary: Vocabulary {
        ttl: Some("election timeout"),
        holder: "leader",
        own_store_advice: "Write through the Raft log",
        ..Vocabulary::with_token("the term", &[])
    },
};

/// Returns examples of real systems that use `mode`, as text for display.
pub fn systems_using(mode: ReadMode) -> &'static str {
    match mode {
        ReadMode::ReadIndex => "etcd; raft-rs by default",
        ReadMode::Lease => "TiKV",
        ReadMode::LeaseWithoutClock => {
            "Consul's default reads; an option of raft-rs and of etcd's Raft library"
        }
        ReadMode::Local => "etcd's serializable reads, Consul's stale reads",
        ReadMode::Log => "any Raft implementation",
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::model::service::tests::{decisions, holder};

    /// Leader A pauses for five seconds. B starts at `starts`.
    fn paused_leader(starts: &str) -> Vec<String> {
        let mut a = holder("A", "0s", "20s");
        a["lease"] = json!({ "loss_detection": "reply" });
        a["pauses"] = json!([{ "at": "2s", "for": "5s" }]);
        let clients = json!([a, holder("B", starts, "20s")]);
        let scenario =
            json!({ "service": { "system": "raft-term" }, "until": "10s", "clients": clients });
        let mut log = decisions(scenario);
        log.retain(|line| !line.contains("renews") && !line.contains("denies B"));
        log
    }

    #[test]
    fn leadership_lasts_until_the_next_election() {
        assert_eq!(paused_leader("9s"), ["0.1 grants A #1"]);
        let expected = ["0.1 grants A #1", "3.1 ends A: takeover", "3.1 grants B #2"];
        let log = paused_leader("3s");
        assert_eq!(log[..3], expected);
        assert_eq!(log[3], "7.3 denies A renew", "A sees the higher term after resuming");
    }
}
