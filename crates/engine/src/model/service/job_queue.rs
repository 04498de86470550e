//! One job in a queue with a visibility timeout, following the Amazon SQS API reference.
//!
//! A grant is a delivery, and the grant's id stands for the receipt handle.

use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::{
    ClusterSize, ConfigError, Description, Effects, Features, Machine, Node, Owner, Requester,
    ServiceSettings, SystemSetting, Vocabulary, note_until,
};
use crate::sim::id::GrantId;
use crate::sim::kernel::{Effect, Wake, When};
use crate::sim::protocol::{
    DenialReason, ErrorNames, GrantEnd, LeaseSettings, Note, OnLoss, Payload, ReleaseChecks,
    RenewsUntil, RequestKind, Ttl,
};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::{Duration, LocalTime};

/// The longest time for which one delivery can hide the job, including all extensions.
const MAX_HIDDEN: Duration = Duration::from_seconds(12 * 3600);

const AFTER_TIMEOUT: &str = "after_timeout";

pub(super) const DESCRIPTION: Description = Description {
    keyword: "job-queue",
    name: "Job queue",
    title: "job queue",
    server: Some("the queue"),
    description: "The queue holds one job, and the TTL is its visibility timeout, as in Amazon \
        SQS. `acquire` receives the job and hides it from every worker, including the receiver. A \
        renewal extends the timeout, up to 12 h after the delivery. `release` acknowledges the \
        job. An acknowledged job is never delivered again, so a worker that asks for it exits. An \
        unacknowledged job is delivered again after the timeout. Until that delivery, the last \
        receiver can still extend the timeout or acknowledge the job. Afterward, its extension is \
        denied, and its acknowledgment succeeds without deleting the job. There is no token. \
        Batches, long polling, dead-letter queues and the rare extra deliveries of a standard SQS \
        queue are not simulated.",
    ttl: Ttl::After(Duration::from_seconds(30)),
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: false,
    promises: |_| Promises::new(Tokens::Absent, ComparedValue::Grant),
    owner: Owner::Process,
    releases_on_disconnect: false,
    errors: ErrorNames::NONE,
    client_defaults,
    validate,
    settings: &[SystemSetting {
        setting: Setting {
            key: AFTER_TIMEOUT,
            kind: SettingKind::Keyword(|| vec!["accept", "deny"]),
            description: "What the queue does with an extension or an acknowledgment that comes \
                after the timeout, but before the next delivery: `accept` it, as SQS does, or \
                `deny` it, as BullMQ does",
        },
        default: SettingValue::Keyword("accept"),
    }],
    faults: &[],
    nodes: ClusterSize::ONE,
    machine: || Box::new(Job::New),
    vocabulary: Vocabulary {
        ttl: Some("visibility timeout"),
        renew: "Extend the visibility timeout",
        can_check: false,
        token: None,
        ..Vocabulary::DEFAULT
    },
};

fn client_defaults(ttl: Ttl) -> LeaseSettings {
    let mut lease = LeaseSettings::plain(ttl);
    lease.retry.retry_every = Duration::from_seconds(1);
    // A failed extension does not interrupt the handler.
    lease.loss.on_loss = OnLoss::Ignore;
    lease.ownership.release_checks = ReleaseChecks::Grant;
    lease.renewal.renews_until = RenewsUntil::Release;
    lease
}

fn validate(lease: &LeaseSettings) -> Option<ConfigError> {
    let found = match lease.ttl {
        Ttl::After(ttl) if ttl <= MAX_HIDDEN => return None,
        Ttl::After(ttl) => ttl.to_string(),
        Ttl::Never => "never".to_owned(),
    };
    let message = format!("a visibility timeout must be at most {MAX_HIDDEN} (found \"{found}\")");
    Some(ConfigError { settings: &["ttl"], message })
}

/// The state of the job, which survives a restart of the queue.
#[derive(Clone, Copy, Debug)]
enum Job {
    /// Nobody has a valid receipt handle.
    New,
    Hidden(Delivery),
    /// The visibility timeout has passed, but the receipt handle is still the latest.
    Visible(Delivery),
    Acknowledged,
}

#[derive(Clone, Copy, Debug)]
struct Delivery {
    grant: GrantId,
    received_at: LocalTime,
    hidden_until: LocalTime,
}

impl Machine for Job {
    fn features(&self, _: &ServiceSettings) -> Features {
        Features {
            has_ttl: true,
            confirms_stale_release: true,
            release_completes_job: true,
            ..Features::default()
        }
    }

    fn reset(&mut self, _: &Node<'_>, _: &mut Effects) {
        *self = Self::New;
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        // Any event can reveal the timeout. The alarm ensures that there is one at the right time.
        if let Self::Hidden(delivery) = self
            && delivery.hidden_until <= node.now.monotonic
        {
            self.end_delivery(GrantEnd::Expiry, out);
            if node.settings.is_set_to(AFTER_TIMEOUT, "deny") {
                *self = Self::New;
            }
        }
        if let Wake::Message { from, thread, label, payload } = wake {
            self.handle_request(node, Requester { client: from, thread, label }, payload, out);
        }
    }

    fn holds(&self, _: &Node<'_>, grant: GrantId) -> bool {
        matches!(self, Self::Hidden(delivery) if delivery.grant == grant)
    }
}

impl Job {
    fn handle_request(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        let timeout_end = |ttl: Ttl| node.now.monotonic + ttl.duration().unwrap_or(MAX_HIDDEN);
        match payload {
            Payload::Acquire { ttl, .. } => self.receive(node, requester, timeout_end(ttl), out),
            Payload::Renew { grant, ttl, .. } => {
                self.extend(requester, grant, timeout_end(ttl), out);
            }
            Payload::Release { grant, .. } => {
                // An old receipt handle gets the same response, but does not delete the job.
                if self.latest_delivery(grant).is_some() {
                    self.end_delivery(GrantEnd::Release, out);
                    *self = Self::Acknowledged;
                }
                requester.respond(Payload::Released { grant }, out);
            }
            Payload::Check { grant, .. } => {
                requester.respond_to_check(self.holds(node, grant), out)
            }
            Payload::GetLatestToken => requester.respond(Payload::LatestToken { token: None }, out),
            _ => {}
        }
    }

    fn receive(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        hidden_until: LocalTime,
        out: &mut Effects,
    ) {
        match self {
            Self::Hidden(_) => requester.deny(RequestKind::Acquire, DenialReason::Held, out),
            Self::Acknowledged => requester.deny(RequestKind::Acquire, DenialReason::Done, out),
            Self::New | Self::Visible(_) => {
                let grant = node.next_grant();
                let client = requester.client;
                let delivery = Delivery { grant, received_at: node.now.monotonic, hidden_until };
                self.hide(delivery, Note::Granted { grant, client, token: None }, out);
                requester.respond(Payload::Granted { grant, token: None, stamped_at: None }, out);
            }
        }
    }

    fn extend(
        &mut self,
        requester: Requester,
        grant: GrantId,
        hidden_until: LocalTime,
        out: &mut Effects,
    ) {
        let Some(delivery) = self.latest_delivery(grant) else {
            return requester.deny(RequestKind::Renew, DenialReason::NotHolder, out);
        };
        if hidden_until > delivery.received_at + MAX_HIDDEN {
            return requester.deny(RequestKind::Renew, DenialReason::TooLong, out);
        }

        let note = match self {
            Self::Hidden(_) => Note::Renewed { grant },
            _ => Note::GrantRevived { grant },
        };
        self.hide(Delivery { hidden_until, ..delivery }, note, out);
        requester.respond(Payload::Renewed { grant, stamped_at: None }, out);
    }

    /// Returns the latest delivery, if `grant` is its receipt handle.
    fn latest_delivery(&self, grant: GrantId) -> Option<Delivery> {
        let (Self::Hidden(delivery) | Self::Visible(delivery)) = *self else { return None };
        (delivery.grant == grant).then_some(delivery)
    }

    fn hide(&mut self, delivery: Delivery, note: Note, out: &mut Effects) {
        *self = Self::Hidden(delivery);
        let when = When::Monotonic(delivery.hidden_until);
        note_until(note, Some(when), out);
        out.push(Effect::SetAlarm { when });
    }

    fn end_delivery(&mut self, by: GrantEnd, out: &mut Effects) {
        if let Self::Hidden(delivery) = *self {
            *self = Self::Visible(delivery);
            out.push(Effect::Note(Note::GrantEnded { grant: delivery.grant, by }));
            out.push(Effect::CancelAlarm);
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{beliefs, decisions, holder};

    fn worker(name: &str, starts: &str, work_time: &str) -> Value {
        let steps = json!([{ "acquire": {} }, { "work": work_time }, { "release": {} }]);
        json!({ "name": name, "starts": starts, "steps": steps })
    }

    fn run(clients: &[Value]) -> Vec<String> {
        decisions(json!({ "service": { "system": "job-queue" }, "clients": clients }))
    }

    #[test]
    fn acknowledged_job_is_not_delivered_again() {
        for (work_time, end) in [("5s", "5.3 ends A: release"), ("40s", "30.1 ends A: expiry")] {
            let log = run(&[worker("A", "0s", work_time), worker("B", "50s", "1s")]);
            assert_eq!(log, ["0.1 grants A", end, "50.1 denies B acquire"]);
        }
    }

    #[test]
    fn old_receipt_handle_does_not_delete_the_job() {
        let log =
            run(&[worker("A", "0s", "40s"), holder("B", "35s", "1s"), worker("C", "70s", "1s")]);
        assert_eq!(log[2..5], ["35.1 grants B", "65.1 ends B: expiry", "70.1 grants C"]);
    }

    #[test]
    fn late_extension_succeeds_until_the_job_is_delivered_again() {
        let mut a = worker("A", "0s", "50s");
        a["lease"] = json!({ "renew_every": "40s" });
        assert_eq!(run(std::slice::from_ref(&a))[2], "40.3 revives A");
        assert_eq!(run(&[a, holder("B", "35s", "1s")])[3], "40.3 denies A renew");
    }

    #[test]
    fn job_is_hidden_from_its_own_receiver() {
        let steps = json!([{ "acquire": {} }, { "try_acquire": {} }]);
        assert_eq!(run(&[json!({ "name": "A", "steps": steps })])[1], "0.3 denies A acquire");
    }

    #[test]
    fn delivery_lasts_at_most_twelve_hours() {
        let mut a = worker("A", "0s", "11h");
        a["lease"] = json!({ "renew_every": "4h" });
        let service = json!({ "system": "job-queue", "ttl": "6h" });
        let log = decisions(json!({ "until": "9h", "service": service, "clients": [a] }));
        assert_eq!(log[1..], ["14400.3 renews A", "28800.5 denies A renew"]);

        let service = json!({ "system": "job-queue", "ttl": "never" });
        let error = beliefs(json!({ "service": service, "clients": [{ "name": "A" }] }));
        assert!(error.contains("must be at most 12h"), "{error}");
    }
}
