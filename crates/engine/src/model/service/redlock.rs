//! Redlock: a client holds the lock if it sets the same key on a majority of independent Redis
//! servers before the TTL runs out.
//!
//! A server that accepts a request responds with a *vote*, and the client counts the votes. The
//! servers also report to the shared `ballots`, from which the trace learns of grants.
//!
//! The 1% allowance for clock drift matches node-redlock and redsync.

use crate::model::service::lease::faults::{EVICT, RESTART_WITHOUT_STATE};
use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::redis::APPENDONLY;
use crate::model::service::{
    ClusterSize, Description, Effects, Features, Machine, Node, Owner, Requester, ServiceSettings,
    Vocabulary,
};
use crate::sim::id::GrantId;
use crate::sim::kernel::{Effect, Label, Wake, When};
use crate::sim::protocol::{
    CountedFrom, DenialReason, ErrorNames, GrantEnd, LeaseSettings, Note, Payload, ReleaseChecks,
    RequestKind, Ttl,
};
use crate::sim::time::{Duration, LocalTime};

pub(super) const DESCRIPTION: Description = Description {
    keyword: "redlock",
    name: "Redlock",
    title: "Redlock servers",
    server: Some("Redis"),
    description: "Redlock uses independent Redis servers, usually five. The client sends its \
        request to all of them, and holds the lock if a majority accepts within the TTL. The lock \
        is valid for one TTL from the request, minus 1% for clock drift. The library only reports \
        this deadline, so the program must check it (`check`, `how`: `local`). Without a majority, \
        the client releases the keys it got and retries after a random delay. There is no token. \
        Each server expires its key by its own wall clock, and loses it in a crash unless \
        `appendonly` is on.",
    ttl: Ttl::After(Duration::from_seconds(10)),
    first_token: 1,
    needs_client_quorum: true,
    supports_lock_key: false,
    promises: |_| Promises::new(Tokens::Absent, ComparedValue::Grant),
    owner: Owner::Process,
    releases_on_disconnect: false,
    errors: ErrorNames { held: "ExecutionError", lost: "ExecutionError", ..ErrorNames::NONE },
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        // A server that is down must not keep the client from trying again.
        lease.retry.request_timeout =
            Some(ttl.duration().map_or(Duration::from_seconds(1), |ttl| ttl.divided_by(10)));
        lease.retry.retry_every = Duration::from_millis(100);
        lease.retry.retry_jitter = Duration::from_millis(200);
        lease.deadline.safety_margin =
            ttl.duration().map_or(Duration::ZERO, |ttl| ttl.divided_by(100));
        lease.deadline.counted_from = CountedFrom::Request;
        lease.ownership.release_checks = ReleaseChecks::Grant;
        lease
    },
    validate: |_| None,
    settings: &[APPENDONLY],
    faults: &[RESTART_WITHOUT_STATE.into_ordinary(), EVICT],
    nodes: ClusterSize { default: 5, max: 9 },
    machine: || Box::new(Server::default()),
    vocabulary: Vocabulary { token: None, ..Vocabulary::DEFAULT },
};

/// One of the servers.
#[derive(Clone, Debug, Default)]
struct Server {
    key: Option<Key>,
    /// The time of the last clean shutdown, which saves the key to disk.
    saved_at: Option<LocalTime>,
}

/// The lock key. The label of the attempt that wrote it serves as the random value.
#[derive(Clone, Copy, Debug)]
struct Key {
    attempt: Label,
    /// The expiry time on the server's wall clock, or `None` if the key never expires.
    expires: Option<LocalTime>,
}

impl Machine for Server {
    fn features(&self, _: &ServiceSettings) -> Features {
        Features {
            has_ttl: true,
            release_checks: &[ReleaseChecks::Nothing, ReleaseChecks::Grant],
            ..Features::default()
        }
    }

    fn reset(&mut self, _: &Node<'_>, _: &mut Effects) {
        *self = Self::default();
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        self.expire_key(node, out);
        match wake {
            Wake::Message { from, thread, label, payload } => {
                self.handle_request(node, Requester { client: from, thread, label }, payload, out);
            }
            // The step has moved the true time of the expiry.
            Wake::ClockStepped => self.set_alarm(out),
            Wake::Fault { fault } => match node.settings.fault_keyword(fault) {
                keyword if keyword == RESTART_WITHOUT_STATE.keyword => {
                    self.delete_key(node, GrantEnd::StateLost, out);
                }
                keyword if keyword == EVICT.keyword => {
                    self.delete_key(node, GrantEnd::Evicted, out)
                }
                // The only other fault that reaches the state machine is a clean restart.
                _ => self.saved_at = Some(node.now.monotonic),
            },
            Wake::Crashed => {
                // A `restart` fault saves the key and takes the node down at the same instant.
                let is_saved = self.saved_at == Some(node.now.monotonic);
                if node.settings.is_set_to("appendonly", "no") && !is_saved {
                    self.delete_key(node, GrantEnd::StateLost, out);
                }
            }
            _ => {}
        }
    }

    /// Models a script that runs on the first server.
    fn holds(&self, node: &Node<'_>, grant: GrantId) -> bool {
        let key = self.key.filter(|key| key.expires.is_none_or(|at| node.now.wall < at));
        key.is_some_and(|key| node.grant_of(key.attempt) == Some(grant))
    }
}

impl Server {
    fn handle_request(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        let expiry = |ttl: Ttl| ttl.duration().map(|ttl| node.now.wall + ttl);
        let key_for = |grant| self.key.filter(|key| node.grant_of(key.attempt) == Some(grant));
        match payload {
            Payload::Acquire { .. } if self.key.is_some() => {
                requester.deny(RequestKind::Acquire, DenialReason::Held, out);
            }
            Payload::Acquire { ttl, .. } => {
                let attempt = requester.label;
                let expires = expiry(ttl);
                self.key = Some(Key { attempt, expires });
                out.push(Effect::Note(Note::KeySet { client: requester.client }));
                let until = expires.map(When::Wall);
                let grant = node.record_vote(attempt, requester.client, until, out);
                self.set_alarm(out);
                requester.respond(Payload::Vote { grant }, out);
            }
            Payload::Renew { grant, ttl, .. } => {
                let Some(key) = key_for(grant) else {
                    requester.deny(RequestKind::Renew, DenialReason::NotHolder, out);
                    return;
                };
                let expires = expiry(ttl);
                self.key = Some(Key { expires, ..key });
                node.record_renewal(key.attempt, requester.label, expires.map(When::Wall), out);
                self.set_alarm(out);
                requester.respond(Payload::Vote { grant: Some(grant) }, out);
            }
            Payload::Release { grant, checks, .. } => {
                if checks != ReleaseChecks::Nothing && key_for(grant).is_none() {
                    requester.deny(RequestKind::Release, DenialReason::NotHolder, out);
                    return;
                }
                self.delete_key(node, GrantEnd::Release, out);
                requester.respond(Payload::Vote { grant: Some(grant) }, out);
            }
            Payload::Rollback { attempt } if self.key.is_some_and(|key| key.attempt == attempt) => {
                self.delete_key(node, GrantEnd::Release, out);
            }
            Payload::Check { grant, .. } => {
                let holds = key_for(grant).is_some();
                out.push(Effect::Note(Note::CheckServed { client: requester.client, holds }));
                let response = if holds {
                    Payload::Vote { grant: Some(grant) }
                } else {
                    Payload::Denied { reason: DenialReason::NotHolder }
                };
                requester.respond(response, out);
            }
            Payload::GetLatestToken => requester.respond(Payload::LatestToken { token: None }, out),
            _ => {}
        }
    }

    fn delete_key(&mut self, node: &Node<'_>, by: GrantEnd, out: &mut Effects) {
        if let Some(key) = self.key.take() {
            out.push(Effect::CancelAlarm);
            out.push(Effect::Note(Note::KeyDeleted { by }));
            node.record_removal(key.attempt, by, out);
        }
    }

    /// Deletes the key if it has expired.
    fn expire_key(&mut self, node: &Node<'_>, out: &mut Effects) {
        if self.key.and_then(|key| key.expires).is_some_and(|at| node.now.wall >= at) {
            self.delete_key(node, GrantEnd::Expiry, out);
        }
    }

    fn set_alarm(&self, out: &mut Effects) {
        if let Some(at) = self.key.and_then(|key| key.expires) {
            out.push(Effect::SetAlarm { when: When::Wall(at) });
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{beliefs, decisions, holder, push_step, with_overrides};

    /// A holds the lock for ten seconds while B retries every second.
    fn two_clients(overrides: Value) -> Vec<String> {
        let mut b = holder("B", "1500ms", "0s");
        b["lease"] = json!({ "retry_every": "1s", "retry_jitter": "0s" });
        let scenario =
            json!({ "service": { "system": "redlock" }, "clients": [holder("A", "0s", "20s"), b] });
        let mut log = decisions(with_overrides(scenario, overrides));
        log.retain(|line| !line.contains("denies"));
        log
    }

    #[test]
    fn lock_expires_when_a_majority_of_keys_expire() {
        let log = two_clients(json!({}));
        assert_eq!(log[..3], ["0.1 grants A", "10.1 ends A: expiry", "10.6 grants B"]);

        let with_clocks_ahead = |nodes: &[&str]| {
            let step =
                |node| json!({ "at": "5s", "service": "clock-step", "by": "1h", "node": node });
            two_clients(json!({ "faults": nodes.iter().map(step).collect::<Vec<_>>() }))
        };
        assert_eq!(with_clocks_ahead(&["node-1", "node-2"])[1], "10.1 ends A: expiry");
        let log = with_clocks_ahead(&["node-1", "node-2", "node-3"]);
        assert_eq!(log[1..3], ["5.0 ends A: expiry", "5.6 grants B"]);
    }

    #[test]
    fn tolerates_a_minority_of_crashed_servers() {
        let crashes = |count: usize| {
            let crash = |n| json!({ "at": "0s", "crash": { "process": format!("node-{n}") } });
            let faults: Vec<_> = (1..=count).map(crash).collect();
            two_clients(json!({ "until": "5s", "faults": faults }))
        };
        assert_eq!(crashes(2), ["0.1 grants A"]);
        assert_eq!(crashes(3), Vec::<String>::new());
    }

    #[test]
    fn split_vote_grants_no_lock() {
        let fast_link = |client, node| json!({ "between": [client, node], "one_way": "10ms" });
        let mut log = two_clients(json!({
            "until": "8s",
            "service": { "system": "redlock", "nodes": 4 },
            "network": { "one_way": "100ms", "links": [
                fast_link("A", "node-1"), fast_link("A", "node-2"),
                fast_link("B", "node-3"), fast_link("B", "node-4"),
            ] },
            "clients": [holder("A", "0s", "1s"), holder("B", "0s", "1s")],
        }));
        // Each client gets two of the four votes, so neither gets the lock at the first attempt.
        log.retain(|line| line.starts_with("0.1 grants"));
        assert!(log.is_empty(), "{log:?}");
    }

    #[test]
    fn server_crash_lets_a_second_client_get_a_quorum() {
        let partition = |client, node| {
            let between = json!({ "between": [client, node] });
            json!({ "at": "0s", "for": "1h", "partition": between })
        };
        let crash = json!({ "process": "node-3", "restart_after": "1s" });
        let log = two_clients(json!({ "faults": [
            partition("A", "node-4"), partition("A", "node-5"), { "at": "2s", "crash": crash },
        ] }));
        assert_eq!(log[..3], ["0.1 grants A", "2.0 ends A: state-lost", "3.0 grants B"]);
    }

    #[test]
    fn client_discards_a_quorum_that_arrives_after_the_ttl() {
        // A round trip takes 100 ms. With the default timeout the votes would never be counted.
        let client = json!({
            "name": "A",
            "lease": { "request_timeout": "1s", "retry_every": "50s" },
            "steps": [{ "acquire": {} }],
        });
        let run = |ttl: &str| {
            beliefs(json!({ "service": { "system": "redlock", "ttl": ttl }, "clients": [client] }))
        };

        let late = run("80ms");
        assert_eq!(late.matches("Granted").count(), 3, "every attempt gets a quorum: {late}");
        assert!(!late.contains("BeliefStarted"), "{late}");
        assert!(run("120ms").contains("A: BeliefStarted"));
    }

    #[test]
    fn only_an_explicit_check_prevents_a_write_after_expiry() {
        let run = |check: Value| {
            let mut a = holder("A", "0s", "15s");
            push_step(&mut a, check);
            push_step(&mut a, json!({ "write": "late" }));
            let log = decisions(json!({
                "service": { "system": "redlock" },
                "resources": [{ "name": "storage" }],
                "clients": [a],
            }));
            log.into_iter().filter(|line| line.contains("storage")).collect::<Vec<_>>()
        };
        assert_eq!(run(json!({ "wait": "0s" })), ["15.3 storage accepted A"]);
        assert_eq!(run(json!({ "check": "local" })), Vec::<String>::new());
    }
}
