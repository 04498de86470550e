//! Consul, and the lock of its Go client: a key that a session can acquire, and a session that ends
//! much later than its TTL.

use crate::lease::record::{ADMIN_RELEASE, DELETE_RECORD};
use crate::lease::sessions::{LEADER_CHANGE, Rules, Sessions, Tokens};
use crate::lease::{CodeLine, CodeValue, Description, Objection, Owner, Settings};
use crate::protocol::{ErrorNames, LearnsOfLoss, LeaseSettings, Ttl};
use crate::setting::{Kind, Setting, Value};
use crate::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    word: "consul",
    name: "Consul",
    title: "lock service Consul",
    server: Some("Consul"),
    about: "A client creates a session and acquires a key with it. The session ends only when twice \
        its TTL has passed without a renewal, and then nobody gets the lock for the `lock_delay`; only \
        a request that comes while the end of the session is being written gets past it. A lock that \
        was released is free at once. All clients that wait are told when the key changes, \
        and the first to ask gets the lock; during the lock-delay they ask every 5 s. A TTL is from \
        10 s to 24 h; others are refused. After a restart or a change of its leader, every session \
        has its whole time again; after a restart, a lock-delay begins again, too, even one that was \
        over. A write to Consul itself can depend on the session that holds the key in the same \
        transaction (`lock-key`). The client renews after half of the TTL, and never again \
        once no renewal has succeeded for a whole TTL. It hears from Consul when it has lost the key. \
        It watches the key with a request that fails when there is a new leader, and takes that for a \
        loss, too, though it still has the lock.",
    ttl: Ttl::After(Duration::from_seconds(15)),
    first_token: 1,
    hears_of_crashes: false,
    asks_all_nodes: false,
    guards_own_store: true,
    owner: Owner::Session,
    errors: ErrorNames {
        lost: "session expired",
        write: "failed session check",
        ..ErrorNames::NONE
    },
    usual_client,
    objection,
    settings: &[
        (
            Setting {
                key: "lock_delay",
                kind: Kind::LENGTH,
                about: "How long nobody gets the lock after its holder's session has ended, at most \
                    1 minute",
            },
            Value::Duration(RULES.lock_delay),
        ),
        (
            Setting {
                key: "commit_time",
                kind: Kind::LENGTH,
                about: "How long most servers need to write that a session has ended. A request for \
                    the lock that comes meanwhile gets past the `lock_delay`",
            },
            Value::Duration(RULES.writes_for),
        ),
        (
            Setting {
                key: "behavior",
                kind: Kind::Word(|| vec!["release", "delete"]),
                about: "What becomes of the key when its session ends: `release` frees it; `delete` \
                    deletes it, and its `LockIndex` begins again",
            },
            Value::Word("release"),
        ),
        (
            Setting {
                key: "index",
                kind: Kind::Word(|| vec!["lock", "modify"]),
                about: "What serves as the token: the key's `LockIndex` (`lock`), which counts how \
                    often it was acquired; or its `ModifyIndex` (`modify`), which counts all changes \
                    to the store and never begins again",
            },
            Value::Word("lock"),
        ),
    ],
    faults: &[LEADER_CHANGE, ADMIN_RELEASE, DELETE_RECORD],
    nodes: (1, 1),
    acquire_code: &[
        CodeLine("fn acquire(key, session) {", None),
        CodeLine("    if key.session != None { return false }", Some(CodeValue::HeldBy)),
        CodeLine("    if now < key.lock_delay_until { return false }", None),
        CodeLine("    key.session = session; key.lock_index += 1;", Some(CodeValue::Granted)),
        CodeLine("    return true", None),
        CodeLine("}", None),
    ],
    renew_code: &[
        CodeLine("fn renew(session) {", None),
        CodeLine("    if !exists(session) { return 404 }", Some(CodeValue::RenewalRefused)),
        CodeLine("    session.ends = now + 2 * ttl;", Some(CodeValue::Expires)),
        CodeLine("}", None),
    ],
    machine: || Sessions::machine(&RULES, adjust),
};

const RULES: Rules = Rules {
    ttl: [Duration::from_seconds(10), Duration::from_seconds(86_400)],
    unit: Duration::from_micros(1),
    lasts: 2,
    looks_every: Duration::ZERO,
    looks_again: None,
    extra: Duration::ZERO,
    renews_after_ttl: true,
    says_yes_too_late: true,
    in_line: false,
    lock_delay: Duration::from_seconds(15),
    // On one machine with its own disk; `crates/conformance/probes/consul/asks_often.py` shows what follows.
    writes_for: Duration::from_millis(5),
    tokens: Tokens::OfLock,
    deletes_counter: false,
    tidies_every: Duration::ZERO,
    counts_holds: false,
    watches_fail: true,
    counts_sessions: false,
    has_epochs: false,
};

fn adjust(settings: &Settings, rules: &mut Rules) {
    if let Some(Value::Duration(delay)) = settings.value("lock_delay") {
        rules.lock_delay = delay.min(Duration::from_seconds(60));
    }
    if let Some(Value::Duration(time)) = settings.value("commit_time") {
        rules.writes_for = time;
    }
    rules.deletes_counter = settings.is("behavior", "delete");
    if settings.is("index", "modify") {
        rules.tokens = Tokens::OfStore;
    }
}

fn objection(lease: &LeaseSettings) -> Option<Objection> {
    let ttl = lease.ttl.length()?;
    let message = format!("Invalid Session TTL, must be between [10s=24h0m0s] (found \"{ttl}\")");
    let [least, most] = RULES.ttl;
    (ttl < least || ttl > most).then_some(Objection { settings: &["ttl"], message })
}

fn usual_client(ttl: Ttl) -> LeaseSettings {
    let mut lease = LeaseSettings::plain(ttl);
    lease.renew_every = ttl.length().map(|ttl| ttl.divided_by(2));
    // `RenewPeriodic` returns then.
    lease.retry.renewal_window = ttl.length();
    lease.retry.interval = Duration::from_seconds(5);
    lease.deadline.grace_period = None;
    lease.loss.detection = LearnsOfLoss::Event;
    lease
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::lease::tests::{beliefs, story};

    /// A holds the lock until its session ends after 20 s; the others ask once.
    fn told(others: &[(&str, &str)]) -> Vec<String> {
        let ask = |name: &str, at: &str| json!({ "name": name, "starts": at, "steps": [{ "try_acquire": {} }] });
        let mut clients = vec![json!({
            "name": "A", "lease": { "renew_every": "never" }, "steps": [{ "acquire": {} }],
        })];
        clients.extend(others.iter().map(|(name, at)| ask(name, at)));
        story(json!({
            "until": "25s",
            "service": { "system": "consul", "ttl": "10s", "commit_time": "1s" },
            "clients": Value::Array(clients),
        }))
    }

    #[test]
    fn only_a_request_that_comes_while_the_end_of_a_session_is_written_gets_past_the_lock_delay() {
        let ends = ["0.1 grants A #1", "21.1 ends A: expiry", "21.1 tells A"];
        assert_eq!(
            told(&[("B", "19.9s")]),
            ["0.1 grants A #1", "20.0 refuses B acquire", "21.1 ends A: expiry", "21.1 tells A"]
        );
        let past = told(&[("B", "20.5s"), ("C", "20.6s")]);
        assert_eq!(past[..3], ends);
        assert_eq!(past[3..], ["21.1 grants B #2", "21.1 refuses C acquire"]);
        assert_eq!(told(&[("B", "21.5s")])[3], "21.6 refuses B acquire");
    }

    #[test]
    fn a_holder_stops_when_there_is_a_new_leader_though_it_still_has_the_lock() {
        let clients = r#"{ "name": "A", "steps": [ { "acquire": {} }, { "work": "1m" } ] } ],
            "faults": [ { "at": "5s", "service": "leader-change" }"#;
        let told = beliefs(r#""system": "consul""#, clients);
        let lines: Vec<_> = told.lines().collect();
        assert!(
            lines[2].ends_with("A: LossLearned { grant: GrantNo(1), how: WatchFailed }"),
            "{told}"
        );
        assert!(lines[2].starts_with("5.05"), "{told}");
    }

    #[test]
    fn after_a_ttl_without_an_answer_the_client_never_renews_again() {
        // Cut off for longer than a TTL, and connected again before the session ends.
        let renewals = |lasts: &str| {
            let told = story(json!({
                "until": "40s",
                "service": { "system": "consul" },
                "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "work": "1m" }] }],
                "faults": [{ "at": "8s", "for": lasts, "partition": "A" }],
            }));
            told.iter().filter(|line| line.contains("renews")).count()
        };
        assert!(renewals("5s") > 3, "it tries again");
        assert_eq!(renewals("18s"), 1);
    }
}
