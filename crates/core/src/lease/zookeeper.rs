//! ZooKeeper, and Curator's locks: a node that lives as long as its client's session, and the node
//! with the lowest number has the lock.

use crate::lease::record::EVICT;
use crate::lease::sessions::{LEADER_CHANGE, Rules, Sessions, Tokens};
use crate::lease::{CodeLine, CodeValue, Description, FaultEffect, Owner, ServiceFault, Settings};
use crate::protocol::{ErrorNames, LearnsOfLoss, LeaseSettings, OnDoubt, SessionNames, Ttl};
use crate::setting::{Kind, Setting, Value};
use crate::time::Duration;

const TICK: Duration = Duration::from_seconds(3);

pub(super) const DESCRIPTION: Description = Description {
    word: "zookeeper",
    name: "ZooKeeper",
    title: "lock service ZooKeeper",
    server: Some("ZooKeeper"),
    about: "A client creates a node that is deleted with its session, and waits until the node before \
        its own is gone. The TTL is the session's timeout, from 2 to 20 ticks. A session ends at the \
        first multiple of the tick after its timeout, so up to a tick late. After a restart or a \
        change of its leader, every session has its whole timeout again. A write to ZooKeeper itself \
        can depend on the node in the same transaction (`lock-key`). Curator, the usual \
        client, is SUSPENDED when it has heard nothing for two thirds of the timeout. Its \
        `LeaderLatch` takes that for a loss, and so do clients here. Its `InterProcessMutex` does \
        nothing then: with `on_doubt` `ignore`, a client works on until its session is LOST, after \
        four thirds. Whoever takes the lock several times must release it as often.",
    ttl: Ttl::After(Duration::from_seconds(60)),
    // That of the first lock on a new server: its folder came before.
    first_token: 6,
    hears_of_crashes: false,
    asks_all_nodes: false,
    guards_own_store: true,
    owner: Owner::Session,
    errors: ErrorNames {
        held: "",
        lost: "SessionExpired",
        write: "NoNode",
        session: SessionNames { in_doubt: "SUSPENDED", back: "RECONNECTED", lost: "LOST" },
    },
    usual_client,
    objection: |_| None,
    settings: &[
        (
            Setting {
                key: "tick",
                kind: Kind::POSITIVE,
                about: "Its unit of time (`tickTime`), at whose multiples sessions end",
            },
            Value::Duration(TICK),
        ),
        (
            Setting {
                key: "token_from",
                kind: Kind::Word(|| vec!["czxid", "sequence", "version"]),
                about: "What serves as the token: the number of the transaction that created the \
                    node (`czxid`); the `sequence` number in its name, which begins again at 0 when \
                    nobody has used the lock for a minute and its parent node is deleted; or the \
                    node's `version`, which is 0 for everybody",
            },
            Value::Word("czxid"),
        ),
    ],
    faults: &[
        LEADER_CHANGE,
        EVICT,
        ServiceFault {
            word: "delete-parent",
            title: "deletion of the lock's parent node",
            about: "the lock's parent node is deleted with all that is in it, and sequence numbers \
                begin again",
            effect: FaultEffect::Tell,
            forgets_tokens: true,
        },
    ],
    nodes: (1, 1),
    acquire_code: &[
        CodeLine("create(\"lock-\", EPHEMERAL_SEQUENTIAL);", None),
        CodeLine("while let Some(before) = node_before(mine) {", Some(CodeValue::HeldBy)),
        CodeLine("    wait_until_deleted(before);", None),
        CodeLine("}", None),
        CodeLine("return mine.czxid", Some(CodeValue::Granted)),
    ],
    renew_code: &[
        CodeLine("fn ping(session) {", None),
        CodeLine("    if session.is_closing { return Expired }", Some(CodeValue::RenewalRefused)),
        CodeLine("    session.ends = next_tick(now + timeout);", Some(CodeValue::Expires)),
        CodeLine("}", None),
    ],
    machine: || Sessions::machine(&RULES, adjust),
};

pub(super) const RULES: Rules = Rules {
    ttl: [TICK.times(2), TICK.times(20)],
    unit: Duration::from_millis(1),
    lasts: 1,
    looks_every: TICK,
    looks_again: None,
    extra: Duration::ZERO,
    renews_after_ttl: true,
    says_yes_too_late: false,
    in_line: true,
    lock_delay: Duration::ZERO,
    writes_for: Duration::ZERO,
    tokens: Tokens::OfStore,
    deletes_counter: false,
    tidies_every: Duration::from_seconds(60),
    counts_holds: true,
    watches_fail: false,
    counts_sessions: true,
    has_epochs: true,
};

fn adjust(settings: &Settings, rules: &mut Rules) {
    if let Some(Value::Duration(tick)) = settings.value("tick") {
        rules.ttl = [tick.times(2), tick.times(20)];
        rules.looks_every = tick;
    }
    rules.tokens = match settings.value("token_from") {
        Some(Value::Word("sequence")) => Tokens::OfLock,
        Some(Value::Word("version")) => Tokens::Constant,
        _ => Tokens::OfStore,
    };
}

fn usual_client(ttl: Ttl) -> LeaseSettings {
    let third = ttl.length().map(|ttl| ttl.divided_by(3));
    let mut lease = LeaseSettings::plain(ttl);
    lease.renew_every = third.map(|third| third.min(Duration::from_seconds(10)));
    lease.retry.renewal_timeout = third;
    lease.deadline.doubt_timeout = third.map(|third| third.times(2));
    lease.deadline.on_doubt = OnDoubt::Loss;
    lease.deadline.grace_period = third.or(Some(Duration::ZERO));
    lease.loss.detection = LearnsOfLoss::Deadline;
    lease
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::lease::tests::{beliefs, holder, story};

    #[test]
    fn the_clients_times_follow_from_the_timeout_that_the_tick_allows() {
        // A healthy holder keeps its lock: a timeout of two short ticks is pinged often enough.
        let mut told = story(json!({
            "until": "9s",
            "service": { "system": "zookeeper", "tick": "500ms", "ttl": "1s" },
            "clients": [holder("A", "0s", "8s")],
        }));
        told.retain(|line| !line.contains("renews"));
        assert_eq!(told, ["0.1 grants A #6"]);
        // Asked for 60 s, the server gives 20 s, and the client doubts after two thirds of that.
        let cut = r#"{ "name": "A", "steps": [ { "acquire": {} }, { "work": "1m" } ] } ],
            "faults": [ { "at": "1s", "partition": "A" }"#;
        let told = beliefs(r#""system": "zookeeper", "tick": "1s""#, cut);
        let lost = told.lines().find(|line| line.contains("LossLearned")).unwrap_or_default();
        assert!(lost.starts_with("13."), "{told}");
    }

    fn released_once(service: Value) -> Vec<String> {
        let steps = json!([
            { "acquire": {} }, { "acquire": {} }, { "release": {} }, { "work": "5s" }, { "release": {} },
        ]);
        let mut told =
            story(json!({ "service": service, "clients": [{ "name": "A", "steps": steps }] }));
        told.retain(|line| !line.contains("renews"));
        told
    }

    #[test]
    fn curators_lock_is_released_as_often_as_it_was_taken() {
        let told = released_once(json!({ "system": "zookeeper" }));
        assert_eq!(told, ["0.1 grants A #6", "5.7 ends A: release"]);
        let told = released_once(json!({ "system": "etcd" }));
        assert_eq!(told, ["0.1 grants A #2", "0.5 ends A: release"]);
    }
}
