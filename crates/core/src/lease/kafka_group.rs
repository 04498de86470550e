//! A Kafka consumer group with one partition. The assigned consumer holds the lock, and the group's
//! generation is the token.

use crate::lease::sessions::{LEADER_CHANGE, Rules, Sessions};
use crate::lease::{CodeLine, CodeValue, Description, Objection, Owner};
use crate::protocol::{ErrorNames, LeaseSettings, OnLoss, Ttl};
use crate::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    word: "kafka-group",
    name: "Kafka consumer group",
    title: "coordinator of the consumer group",
    server: Some("Kafka"),
    about: "Clients are consumers of one partition. One of them is assigned to it; the others wait in \
        the group. A consumer that sends no heartbeat for the session timeout is put out of the group, \
        and the next one is assigned, with a higher generation. Session timeouts are from 6 s to 30 min; \
        others are refused. The coordinator \
        refuses to commit offsets for an older generation (`lock-key`). Nobody else looks at the \
        generation: what a consumer does elsewhere is not guarded. Here the generation is that of \
        the assignment; in Kafka it also grows whenever somebody joins or leaves. The usual client \
        sends a heartbeat every fifteenth of the timeout from a thread of its own, and its program \
        works on until its next commit fails.",
    ttl: Ttl::After(Duration::from_seconds(45)),
    first_token: 1,
    asks_all_nodes: false,
    guards_own_store: true,
    owner: Owner::Session,
    hears_of_crashes: false,
    errors: ErrorNames {
        lost: "UNKNOWN_MEMBER_ID",
        write: "CommitFailedException",
        ..ErrorNames::NONE
    },
    usual_client: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.renew_every = ttl.length().map(|ttl| ttl.divided_by(15));
        lease.loss.action = OnLoss::Ignore;
        lease
    },
    objection,
    settings: &[],
    faults: &[LEADER_CHANGE],
    nodes: (1, 1),
    acquire_code: &[
        CodeLine("fn rebalance(group) {", None),
        CodeLine("    group.generation += 1;", None),
        CodeLine("    assign(partition, group.members.first());", Some(CodeValue::Granted)),
        CodeLine("}", None),
    ],
    renew_code: &[
        CodeLine("fn heartbeat(member, generation) {", None),
        CodeLine(
            "    if !exists(member) { return UNKNOWN_MEMBER_ID }",
            Some(CodeValue::RenewalRefused),
        ),
        CodeLine("    member.ends = now + session_timeout;", Some(CodeValue::Expires)),
        CodeLine("}", None),
    ],
    machine: || Sessions::machine(|_| RULES),
};

const RULES: Rules = Rules {
    min_ttl: Duration::from_seconds(6),
    max_ttl: Duration::from_seconds(1800),
    ..Rules::PLAIN
};

fn objection(lease: &LeaseSettings) -> Option<Objection> {
    let ttl = lease.ttl.length()?;
    let (min, max) = (RULES.min_ttl, RULES.max_ttl);
    let message = format!(
        "must be from {min} to {max}, or the broker answers INVALID_SESSION_TIMEOUT (found \"{ttl}\")"
    );
    (ttl < min || ttl > max).then_some(Objection { settings: &["ttl"], message })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::lease::tests::{beliefs, decisions};

    #[test]
    fn rejects_a_commit_from_an_old_generation() {
        let consumer =
            |name| json!({ "name": name, "steps": [{ "acquire": {} }, { "write": name }] });
        let (mut a, mut b) = (consumer("A"), consumer("B"));
        a["pauses"] = json!([{ "after": "acquire#1", "for": "60s" }]);
        b["starts"] = json!("1s");
        let mut log = decisions(json!({
            "service": { "system": "kafka-group" },
            "clients": [a, b],
            "resources": [{ "name": "offsets", "check": "lock-key" }],
        }));
        log.retain(|line| !line.contains("renews"));
        // Only denied heartbeats follow.
        log.truncate(7);
        insta::assert_snapshot!(log.join("\n"), @r"
        0.1 grants A #1
        1.1 queues B
        45.1 ends A: expiry
        45.1 grants B #2
        45.3 storage accepted B
        60.3 storage rejected A
        60.3 refuses A renew
        ");
    }

    #[test]
    fn rejects_an_out_of_range_session_timeout() {
        let log = beliefs(r#""system": "kafka-group", "ttl": "5s""#, r#"{ "name": "A" }"#);
        insta::assert_snapshot!(log, @r#"service.ttl: must be from 6s to 30m, or the broker answers INVALID_SESSION_TIMEOUT (found "5s")"#);
    }
}
