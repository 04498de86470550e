//! Raft leadership as a lock, with the term as the token. One node represents the whole group;
//! [`crate::raft`] models the individual replicas.

use crate::lease::record::{ADMIN_RELEASE, AtExpiry, Record, Rules};
use crate::lease::{CodeLine, CodeValue, Description, Owner};
use crate::protocol::{ErrorNames, LearnsOfLoss, LeaseSettings, ReadMode, Ttl};
use crate::time::Duration;

const ELECTION_TIMEOUT: Duration = Duration::from_seconds(1);

pub(super) const DESCRIPTION: Description = Description {
    word: "raft-term",
    name: "Raft term",
    title: "Raft group that grants by term",
    server: Some("the Raft group"),
    about: "Whoever is elected leader holds the lock, and the term is the token. The others vote for \
        somebody else only when they have heard nothing from the leader for an election timeout, \
        which is the TTL here. Until somebody else is elected, the leader stays, however late its \
        heartbeats are. The group's own log refuses an older term; other resources must compare it. \
        One node stands for the whole group.",
    ttl: Ttl::After(ELECTION_TIMEOUT),
    first_token: 1,
    asks_all_nodes: false,
    guards_own_store: true,
    owner: Owner::Name,
    hears_of_crashes: false,
    errors: ErrorNames { lost: "ErrLeadershipLost", write: "ErrNotLeader", ..ErrorNames::NONE },
    // With check quorum, a leader steps down after an election timeout without a quorum.
    usual_client: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.renew_every = ttl.length().map(|ttl| Duration::from_micros(ttl.micros() / 5));
        lease.retry.interval = ttl.length().unwrap_or(ELECTION_TIMEOUT);
        lease.deadline.limit = ttl.length();
        lease.loss.detection = LearnsOfLoss::Deadline;
        lease
    },
    objection: |_| None,
    settings: &[],
    faults: &[ADMIN_RELEASE],
    nodes: (1, 1),
    acquire_code: &[
        CodeLine("fn request_vote(candidate) {", None),
        CodeLine("    if now < heard_from_leader + timeout { return No }", Some(CodeValue::HeldBy)),
        CodeLine("    term += 1; leader = candidate;", Some(CodeValue::Granted)),
        CodeLine("    return Yes(term)", None),
        CodeLine("}", None),
    ],
    renew_code: &[
        CodeLine("fn append_entries(leader_term) {", None),
        CodeLine("    if leader_term < term { return No(term) }", Some(CodeValue::RenewalRefused)),
        CodeLine("    heard_from_leader = now; return Yes", Some(CodeValue::Expires)),
        CodeLine("}", None),
    ],
    machine: || Record::machine(|_| Rules { at_expiry: AtExpiry::Preemptible, ..Rules::PLAIN }),
};

/// Returns examples of real systems that use `mode`, as text for display.
pub fn systems_that_read_by(mode: ReadMode) -> &'static str {
    match mode {
        ReadMode::ReadIndex => "etcd; raft-rs, if not told otherwise",
        ReadMode::Lease => "TiKV",
        ReadMode::LeaseWithoutClock => {
            "Consul's default reads; an option of raft-rs and of etcd's Raft library"
        }
        ReadMode::Local => "etcd's serializable reads, Consul's stale reads",
        ReadMode::Log => "any system that can write",
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::lease::tests::{decisions, holder};

    /// Leader A pauses for five seconds. B starts at `starts`.
    fn pause(starts: &str) -> Vec<String> {
        let mut a = holder("A", "0s", "20s");
        a["lease"] = json!({ "learns_of_loss": "reply" });
        a["pauses"] = json!([{ "at": "2s", "for": "5s" }]);
        let clients: Value = json!([a, holder("B", starts, "20s")]);
        let scenario =
            json!({ "service": { "system": "raft-term" }, "until": "10s", "clients": clients });
        let mut log = decisions(scenario);
        log.retain(|line| !line.contains("renews") && !line.contains("refuses B"));
        log
    }

    #[test]
    fn leadership_lasts_until_the_next_election() {
        assert_eq!(pause("9s"), ["0.1 grants A #1"]);
        let deposed = ["0.1 grants A #1", "3.1 ends A: takeover", "3.1 grants B #2"];
        let log = pause("3s");
        assert_eq!(log[..3], deposed);
        assert_eq!(log[3], "7.3 refuses A renew", "it hears of the higher term when it wakes");
    }
}
