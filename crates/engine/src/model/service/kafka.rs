//! Kafka's producer epoch: the newest producer with a `transactional.id` fences all earlier ones.
//!
//! There is no lease and no waiting. The model matches Kafka 4.4. On 3.9, a commit does not raise
//! the epoch.

use crate::model::service::lease::faults::ADMIN_RELEASE;
use crate::model::service::node::ID_EXPIRY_KEY;
use crate::model::service::promises::{ComparedValue, Precondition, Promises, TokenReset, Tokens};
use crate::model::service::{
    ClusterSize, Description, Effects, FaultEffect, Features, Machine, Node, Owner, Requester,
    ServiceFault, ServiceSettings, SystemSetting, Vocabulary,
};
use crate::sim::id::{FencingToken, GrantId};
use crate::sim::kernel::{Effect, Readings, Wake};
use crate::sim::protocol::{
    DenialReason, ErrorNames, GrantEnd, LeaseSettings, Note, Payload, ReleaseChecks, RequestKind,
    Ttl,
};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::{Duration, LocalTime};

/// The highest epoch of a producer id: `i16::MAX - 1`.
const MAX_EPOCH: u64 = 32_766;
/// A scenario that starts within this many epochs of the maximum cannot assume that the epoch
/// never wraps around.
const WRAP_MARGIN: u64 = 1000;
/// The default of `transactional.id.expiration.ms`.
const ID_EXPIRY: Duration = Duration::from_seconds(7 * 24 * 3600);

/// By default, a consumer also receives the records of aborted transactions.
pub(super) const READ_COMMITTED: Precondition = Precondition {
    id: "read-committed",
    clause: "consumers set isolation.level=read_committed, which hides aborted records",
    violation: None,
};

const EXPIRE_ID: ServiceFault = ServiceFault {
    keyword: "expire-id",
    predicate: "expired the idle transactional id",
    title: "expiry of the transactional id",
    short_title: None,
    description: "the coordinator forgets the `transactional.id`, as it does after 7 idle days, so \
        the next producer gets epoch 0",
    effect: FaultEffect::Notify,
    token_reset: TokenReset::Exceptional(
        "the epoch never restarts at 0, as it does after 7 idle days or after 32,767 producers and \
         commits",
    ),
};

pub(super) const DESCRIPTION: Description = Description {
    keyword: "kafka",
    name: "Kafka producer epoch",
    title: "Kafka cluster",
    server: Some("Kafka"),
    description: "Clients are producers that share a `transactional.id`. Calling \
        `initTransactions` returns the next epoch immediately; there is no lease and no waiting. \
        Kafka rejects writes to its own log that carry an older epoch, which is how a producer \
        learns that it has been replaced. No other resource is protected. Each write to Kafka is \
        a whole transaction, and its commit raises the epoch too (on 4.4, but not on 3.9). Kafka \
        assigns a new producer id and resets the epoch to 0 after epoch 32766, and after the id \
        has been idle for 7 days.",
    ttl: Ttl::Never,
    first_token: 0,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |settings| {
        let expires_early = settings.duration(ID_EXPIRY_KEY).is_some_and(|idle| idle < ID_EXPIRY);
        let may_wrap = settings.first_token.0 > MAX_EPOCH - WRAP_MARGIN;
        let tokens = if expires_early || may_wrap { Tokens::Repeating } else { Tokens::Counter };
        Promises {
            preconditions: &[READ_COMMITTED],
            idle_reset: Some(EXPIRE_ID.keyword),
            ..Promises::new(tokens, ComparedValue::Grant)
        }
    },
    owner: Owner::Name,
    releases_on_disconnect: false,
    errors: ErrorNames {
        lost: "ProducerFencedException",
        write: "InvalidProducerEpochException",
        ..ErrorNames::NONE
    },
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.ownership.release_checks = ReleaseChecks::Grant;
        lease
    },
    validate: |_| None,
    settings: &[SystemSetting {
        setting: Setting {
            key: ID_EXPIRY_KEY,
            kind: SettingKind::POSITIVE,
            description: "The idle time after which the coordinator forgets the \
                `transactional.id` (`transactional.id.expiration.ms`)",
        },
        default: SettingValue::Duration(ID_EXPIRY),
    }],
    faults: &[ADMIN_RELEASE, EXPIRE_ID],
    nodes: ClusterSize::ONE,
    machine: || Box::new(Coordinator::default()),
    vocabulary: Vocabulary {
        ttl: None,
        own_store_advice: "Write to Kafka in a transaction, so that Kafka fences the old producer",
        token: None,
        can_check: false,
        holder: "producer",
        tolerance_limits: Some(
            "This holds only between transactions, which time out after 60\u{a0}s by default, and \
             until the idle id expires.",
        ),
        ..Vocabulary::DEFAULT
    },
};

/// The broker that keeps the state of the `transactional.id`.
#[derive(Clone, Debug, Default)]
struct Coordinator {
    /// The grant of the newest producer, unless that producer has been closed or fenced.
    open_grant: Option<GrantId>,
    /// The epoch that the newest producer was given.
    latest_epoch: Option<FencingToken>,
    next_epoch: FencingToken,
    /// The time of the last initialization or commit, on the monotonic clock.
    last_activity: Option<LocalTime>,
}

impl Machine for Coordinator {
    fn features(&self, _: &ServiceSettings) -> Features {
        Features { always_grants: true, has_tokens: true, ..Features::default() }
    }

    fn reset(&mut self, node: &Node<'_>, _: &mut Effects) {
        *self = Self { next_epoch: node.settings.first_token, ..Self::default() };
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        let fault = match wake {
            Wake::Fault { fault } => Some(node.settings.fault_keyword(fault)),
            _ => None,
        };
        if fault == Some(EXPIRE_ID.keyword) || self.is_expired(node) {
            self.end_grant(GrantEnd::RecordDeleted, out);
            // The epoch restarts at 0, whatever the scenario's first token.
            *self = Self::default();
        } else if fault == Some(ADMIN_RELEASE.keyword) {
            self.end_grant(GrantEnd::AdminRelease, out);
            self.advance_epoch(node.now);
        }

        let Wake::Message { from, thread, label, payload } = wake else { return };
        let requester = Requester { client: from, thread, label };
        match payload {
            Payload::Acquire { .. } => self.init_producer_id(node, requester, out),
            Payload::Renew { grant, .. } if self.holds(node, grant) => {
                out.push(Effect::Note(Note::Renewed { grant }));
                requester.respond(Payload::Renewed { grant, stamped_at: None }, out);
            }
            Payload::Renew { .. } => {
                requester.deny(RequestKind::Renew, DenialReason::NotHolder, out)
            }
            Payload::Release { grant, .. } => {
                // Closing a fenced producer is not an error.
                if self.holds(node, grant) {
                    self.end_grant(GrantEnd::Release, out);
                }
                requester.respond(Payload::Released { grant }, out);
            }
            Payload::Check { grant, .. } => {
                let holds = self.holds(node, grant);
                requester.respond_to_check(holds, out);
            }
            Payload::GetLatestToken => {
                requester.respond(Payload::LatestToken { token: self.latest_epoch }, out);
            }
            _ => {}
        }
    }

    fn holds(&self, node: &Node<'_>, grant: GrantId) -> bool {
        self.open_grant == Some(grant) && !self.is_expired(node)
    }

    /// Raises the epoch, because each write to Kafka commits a transaction.
    fn store_changed(&mut self, now: Readings) {
        self.advance_epoch(now);
    }
}

impl Coordinator {
    /// Returns whether the id has been idle for too long. This is checked at each event, because
    /// a timer would make every run last a week.
    fn is_expired(&self, node: &Node<'_>) -> bool {
        let Some(last_activity) = self.last_activity else { return false };
        let expiry = node.settings.duration(ID_EXPIRY_KEY);
        expiry.is_some_and(|expiry| last_activity + expiry <= node.now.monotonic)
    }

    fn advance_epoch(&mut self, now: Readings) {
        let is_last = self.next_epoch.0 >= MAX_EPOCH;
        self.next_epoch = FencingToken(if is_last { 0 } else { self.next_epoch.0 + 1 });
        self.last_activity = Some(now.monotonic);
    }

    fn init_producer_id(&mut self, node: &Node<'_>, requester: Requester, out: &mut Effects) {
        self.end_grant(GrantEnd::Takeover, out);
        let grant = node.next_grant();
        let client = requester.client;
        let token = Some(self.next_epoch);
        self.open_grant = Some(grant);
        self.latest_epoch = token;
        self.advance_epoch(node.now);
        out.push(Effect::Note(Note::Granted { grant, client, token }));
        requester.respond(Payload::Granted { grant, token, stamped_at: None }, out);
    }

    fn end_grant(&mut self, by: GrantEnd, out: &mut Effects) {
        if let Some(grant) = self.open_grant.take() {
            out.push(Effect::Note(Note::GrantEnded { grant, by }));
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::decisions;

    fn producer(name: &str, starts: &str) -> Value {
        let steps = json!([{ "acquire": {} }, { "work": "10s" }, { "write": name }]);
        json!({ "name": name, "starts": starts, "steps": steps })
    }

    fn two_clients(first_token: Option<u64>, check: &str) -> Vec<String> {
        let mut service = json!({ "system": "kafka" });
        if let Some(first) = first_token {
            service["first_token"] = first.into();
        }
        decisions(json!({
            "service": service,
            "clients": [producer("A", "0s"), producer("B", "5s")],
            "resources": [{ "name": "topic", "check": check }],
        }))
    }

    #[test]
    fn new_producer_immediately_fences_the_old_one() {
        let expected = [
            "0.1 grants A #0",
            "5.1 ends A: takeover",
            "5.1 grants B #1",
            "10.3 storage rejected A",
            "15.3 storage accepted B",
        ];
        assert_eq!(two_clients(None, "lock-key"), expected);
        assert_eq!(
            two_clients(None, "none")[3],
            "10.3 storage accepted A",
            "other resources are unprotected"
        );
    }

    #[test]
    fn each_commit_raises_the_epoch() {
        let log = decisions(json!({
            "service": { "system": "kafka" },
            "clients": [producer("A", "0s"), producer("B", "20s")],
            "resources": [{ "name": "topic", "check": "lock-key" }],
        }));
        assert_eq!(log[3], "20.1 grants B #2");
    }

    #[test]
    fn epoch_wraps_around_to_zero() {
        let log = two_clients(Some(32_766), "token");
        assert_eq!([&log[0], &log[2]], ["0.1 grants A #32766", "5.1 grants B #0"]);
        assert_eq!(log[3..], ["10.3 storage accepted A", "15.3 storage rejected B"]);
    }
}
