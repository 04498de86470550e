//! A Kafka consumer group with one partition. The assigned consumer holds the lock, and the group's
//! generation is the token.

use crate::model::service::kafka::READ_COMMITTED;
use crate::model::service::lease::faults::ADMIN_RELEASE;
use crate::model::service::node::CLEANUP_INTERVAL_KEY;
use crate::model::service::promises::{
    Change, ComparedValue, Precondition, Promises, TokenReset, Tokens, Violation,
};
use crate::model::service::sessions::{Hooks, LEADER_CHANGE, Rules, Sessions, SharedIdentity};
use crate::model::service::{
    ClusterSize, ConfigError, Description, Effects, FaultEffect, KeywordSetting, Node, Owner,
    ServiceFault, ServiceSettings, SystemSetting, Vocabulary,
};
use crate::sim::protocol::{ErrorNames, LeaseSettings, OnLoss, Ttl};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::{Duration, LocalTime};

/// The interval at which the coordinator deletes empty groups.
const CLEANUP_INTERVAL: Duration = Duration::from_seconds(600);
/// The default of `request.timeout.ms`.
const REQUEST_TIMEOUT: Duration = Duration::from_seconds(30);
/// The default of `max.poll.interval.ms`.
const MAX_POLL_INTERVAL: Duration = Duration::from_seconds(300);

/// Under the new protocol, a consumer rejoins in the background unless it must first call a
/// listener.
pub(super) const REBALANCE_LISTENER: Precondition = Precondition {
    id: "rebalance-listener",
    clause: "each consumer has a rebalance listener, so it cannot rejoin between poll() and \
        groupMetadata()",
    violation: Some(Violation {
        change: Change::Setting(KeywordSetting { key: "group_metadata", keyword: "current" }),
        clause: "a consumer without a listener calls groupMetadata() late",
    }),
};

/// Under the classic protocol, a removed consumer rejoins at its next poll.
pub(super) const NO_POLL_BEFORE_COMMIT: Precondition = Precondition {
    id: "no-poll-before-commit",
    clause: "no consumer polls between fetching its records and committing them, because Kafka \
        checks only membership",
    violation: Some(Violation {
        change: Change::PollDuringWork,
        clause: "a consumer keeps polling while it works",
    }),
};

pub(super) const REBALANCE: ServiceFault = ServiceFault {
    keyword: "rebalance",
    predicate: "started a rebalance",
    title: "rebalance",
    short_title: None,
    description: "the partition is assigned to a waiting consumer, if there is one. This can \
        happen when a consumer joins. The owner finds out at its next heartbeat, gives up the \
        partition at its next poll, and remains a member",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Never,
};

const DELETE_GROUP: ServiceFault = ServiceFault {
    keyword: "delete-group",
    predicate: "cleaned up empty groups (which resets their generation)",
    title: "cleanup of the empty consumer group",
    short_title: None,
    description: "the coordinator deletes the group if it is empty, which resets the generation. \
        Kafka does this within 10 minutes, or after 7 days if the group has committed offsets",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::WhenIdle,
};

pub(super) const DESCRIPTION: Description = Description {
    keyword: "kafka-group",
    name: "Kafka consumer group",
    title: "consumer group coordinator",
    server: Some("Kafka"),
    description: "Clients are consumers of one partition. One is assigned the partition while the \
        others wait in the group. A consumer loses the partition if it sends no heartbeat within \
        the session timeout (6 s to 30 min), or works for 5 minutes without polling \
        (`work_limit`). A `rebalance` can also take it from a healthy consumer, but only when that \
        consumer polls. The next consumer gets the partition with its next heartbeat, under a \
        higher generation. The coordinator checks that an offset commit comes from a current \
        member (`lock-key`), not that the member owns the partition. The generation is a poor \
        token for other stores: it restarts when an empty group is cleaned up, and a static \
        member's successor can get the same one. A shared `identity` stands for a shared \
        `group.instance.id`. Here a consumer keeps the generation with which it joined; in Kafka, \
        every rebalance raises it. The default client sends 15 heartbeats per timeout from a \
        background thread, and keeps working after a loss.",
    ttl: Ttl::After(Duration::from_seconds(45)),
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises,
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
        // A consumer also drops a connection that has been silent for the session timeout.
        lease.retry.request_timeout =
            Some(ttl.duration().map_or(REQUEST_TIMEOUT, |ttl| ttl.min(REQUEST_TIMEOUT)));
        lease.loss.on_loss = OnLoss::Ignore;
        lease.renewal.work_limit = Some(MAX_POLL_INTERVAL);
        lease
    },
    validate,
    settings: &[
        SystemSetting {
            setting: Setting {
                key: "group_metadata",
                kind: SettingKind::Keyword(|| vec!["current", "captured"]),
                description: "The generation that a commit carries: the consumer's `current` one, \
                which is valid again once the consumer rejoins, or the one `captured` with \
                `groupMetadata()` right after `poll`. Under the `consumer` protocol, `captured` \
                assumes a rebalance listener",
            },
            default: SettingValue::Keyword("current"),
        },
        SystemSetting {
            setting: Setting {
                key: "protocol",
                kind: SettingKind::Keyword(|| vec!["consumer", "classic"]),
                description: "The `group.protocol`. Under `consumer`, a removed consumer rejoins \
                with its next heartbeat, and a duplicate identity is denied. Under `classic`, it \
                rejoins at its next poll, and a duplicate identity takes over",
            },
            default: SettingValue::Keyword("consumer"),
        },
        SystemSetting {
            setting: Setting {
                key: CLEANUP_INTERVAL_KEY,
                kind: SettingKind::POSITIVE,
                description: "The interval at which the coordinator deletes empty groups \
                (`offsets.retention.check.interval.ms`)",
            },
            default: SettingValue::Duration(CLEANUP_INTERVAL),
        },
    ],
    faults: &[LEADER_CHANGE, ADMIN_RELEASE, DELETE_GROUP, REBALANCE],
    nodes: ClusterSize::ONE,
    machine: || Sessions::machine(rules),
    vocabulary: Vocabulary {
        ttl: Some("session.timeout.ms"),
        holder: "consumer",
        own_store_advice: "Write in a Kafka transaction, with a rebalance listener and \
            groupMetadata() captured at poll",
        can_check: false,
        own_store_settings: &[KeywordSetting { key: "group_metadata", keyword: "captured" }],
        ..Vocabulary::with_token("the group's generation", &[])
    },
};

const RULES: Rules = Rules {
    min_ttl: Duration::from_seconds(6),
    max_ttl: Duration::from_seconds(1800),
    pushes_grants: false,
    hooks: &Group,
    ..Rules::DEFAULT
};

fn promises(settings: &ServiceSettings) -> Promises {
    let is_classic = settings.is_set_to("protocol", "classic");
    let lock_key = if settings.is_set_to("group_metadata", "captured") {
        ComparedValue::Grant
    } else {
        ComparedValue::Membership { needs_poll: is_classic }
    };
    let preconditions: &[_] = if !is_classic {
        &[READ_COMMITTED, REBALANCE_LISTENER]
    } else if lock_key == ComparedValue::Grant {
        &[READ_COMMITTED]
    } else {
        &[READ_COMMITTED, NO_POLL_BEFORE_COMMIT]
    };
    Promises {
        preconditions,
        redelivers_uncommitted: true,
        ..Promises::new(Tokens::ResetBy(DELETE_GROUP.keyword), lock_key)
    }
}

fn rules(settings: &ServiceSettings) -> Rules {
    let is_classic = settings.is_set_to("protocol", "classic");
    Rules {
        shared_identity: if is_classic {
            SharedIdentity::TakesOver
        } else {
            SharedIdentity::Denied
        },
        cleanup_interval: settings.duration(CLEANUP_INTERVAL_KEY).unwrap_or(CLEANUP_INTERVAL),
        ..RULES
    }
}

/// Rebalances, and the deletion of an empty group. Committed offsets would postpone the deletion,
/// but are not modeled.
#[derive(Debug)]
struct Group;

impl Hooks for Group {
    fn on_create_entry(&self, server: &mut Sessions, now: LocalTime) {
        // The generation restarts if a cleanup has run since the group became empty.
        let interval = server.rules.cleanup_interval;
        if server.idle_since().is_some_and(|idle| idle.next_multiple(interval) <= now) {
            server.reset_counter();
        }
    }

    fn on_fault(&self, server: &mut Sessions, _: &Node<'_>, fault: &str, _: &mut Effects) {
        if fault == REBALANCE.keyword {
            server.start_rebalance();
        } else if fault == DELETE_GROUP.keyword && server.idle_since().is_some() {
            server.reset_counter();
        }
    }
}

fn validate(lease: &LeaseSettings) -> Option<ConfigError> {
    let ttl = lease.ttl.duration()?;
    let Rules { min_ttl, max_ttl, .. } = RULES;
    if (min_ttl..=max_ttl).contains(&ttl) {
        return None;
    }
    let message = format!(
        "must be from {min_ttl} to {max_ttl}, or the broker returns INVALID_SESSION_TIMEOUT \
         (found \"{ttl}\")"
    );
    Some(ConfigError { settings: &["ttl"], message })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{beliefs, decisions};

    #[test]
    fn rejects_a_commit_from_an_old_generation() {
        let consumer =
            |name| json!({ "name": name, "steps": [{ "acquire": {} }, { "write": name }] });
        let mut a = consumer("A");
        let mut b = consumer("B");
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
        46.1 storage accepted B
        60.3 storage rejected A
        60.3 denies A renew
        ");
    }

    /// Returns the grants and their ends that follow A's first grant. A runs `step` while it has
    /// the partition, and B starts at `starts`.
    fn grants(step: Value, starts: &str, fault: Value) -> Vec<String> {
        let steps = json!([{ "acquire": {} }, step, { "wait": "1s" }, { "release": {} }]);
        let mut log = decisions(json!({
            "service": { "system": "kafka-group" },
            "clients": [
                { "name": "A", "steps": steps },
                { "name": "B", "starts": starts, "steps": [{ "acquire": {} }] },
            ],
            "faults": [fault],
        }));
        log.retain(|line| line.contains("grants") || line.contains("ends"));
        log[1..].to_vec()
    }

    #[test]
    fn rebalance_needs_a_waiter_and_a_poll() {
        let first_end = |step, starts| {
            grants(step, starts, json!({ "at": "2s", "service": "rebalance" })).remove(0)
        };
        assert_eq!(first_end(json!({ "wait": "20s" }), "1s"), "3.5 ends A: rebalance");
        assert_eq!(first_end(json!({ "work": "20s" }), "1s"), "20.3 ends A: rebalance");
        assert_eq!(first_end(json!({ "wait": "20s" }), "5s"), "21.3 ends A: release");
    }

    #[test]
    fn deletes_only_an_empty_group() {
        let delete_at = |at| {
            grants(json!({ "work": "2s" }), "9s", json!({ "at": at, "service": "delete-group" }))
        };
        assert_eq!(delete_at("1s"), ["3.3 ends A: release", "9.1 grants B #2"]);
        assert_eq!(delete_at("5s"), ["3.3 ends A: release", "9.1 grants B #1"]);
    }

    #[test]
    fn rejects_an_out_of_range_session_timeout() {
        let service = json!({ "system": "kafka-group", "ttl": "5s" });
        let log = beliefs(json!({ "service": service, "clients": [{ "name": "A" }] }));
        assert_eq!(
            log,
            "service.ttl: must be from 6s to 30m, or the broker returns INVALID_SESSION_TIMEOUT \
             (found \"5s\")"
        );
    }
}
