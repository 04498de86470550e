//! A Kafka consumer group with one partition. The assigned consumer holds the lock, and the group's
//! generation is the token.

use crate::lease::sessions::{LEADER_CHANGE, Rules, Sessions};
use crate::lease::{CodeLine, CodeValue, ConfigError, Description, Owner};
use crate::protocol::{ErrorNames, LeaseSettings, OnLoss, Ttl};
use crate::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "kafka-group",
    name: "Kafka consumer group",
    title: "consumer group coordinator",
    server: Some("Kafka"),
    description: "Clients are consumers of one partition. One is assigned the partition while the \
        others wait in the group. A consumer that sends no heartbeat within the session timeout is \
        removed, and the partition is reassigned with a higher generation. The session timeout \
        must be between 6 s and 30 min. The coordinator rejects offset commits from an older \
        generation (`lock-key`). Nothing else checks the generation, so a consumer's other side \
        effects are unprotected. Here the generation increases only on reassignment; in Kafka it \
        also increases whenever a member joins or leaves. The default client sends 15 heartbeats \
        per timeout from a background thread, and keeps working until its next commit fails.",
    ttl: Ttl::After(Duration::from_seconds(45)),
    first_token: 1,
    has_independent_nodes: false,
    supports_lock_key: true,
    owner: Owner::Session,
    releases_on_disconnect: false,
    errors: ErrorNames {
        lost: "UNKNOWN_MEMBER_ID",
        write: "CommitFailedException",
        ..ErrorNames::NONE
    },
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.renew_every = ttl.duration().map(|ttl| ttl.divided_by(15));
        lease.loss.action = OnLoss::Ignore;
        lease
    },
    validate,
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
            Some(CodeValue::RenewalDenied),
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

fn validate(lease: &LeaseSettings) -> Option<ConfigError> {
    let ttl = lease.ttl.duration()?;
    let (min, max) = (RULES.min_ttl, RULES.max_ttl);
    let message = format!(
        "must be from {min} to {max}, or the broker returns INVALID_SESSION_TIMEOUT \
         (found \"{ttl}\")"
    );
    (ttl < min || ttl > max).then_some(ConfigError { settings: &["ttl"], message })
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
        60.3 denies A renew
        ");
    }

    #[test]
    fn rejects_an_out_of_range_session_timeout() {
        let log = beliefs(r#""system": "kafka-group", "ttl": "5s""#, r#"{ "name": "A" }"#);
        insta::assert_snapshot!(log, @r#"service.ttl: must be from 6s to 30m, or the broker returns INVALID_SESSION_TIMEOUT (found "5s")"#);
    }
}
