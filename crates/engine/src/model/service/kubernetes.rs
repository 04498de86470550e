//! A Kubernetes Lease with the `leaderelection` package of client-go 0.37.

use crate::model::service::cas_store::{CasStore, Counts, Rules};
use crate::model::service::lease::faults::{ADMIN_RELEASE, DELETE_RECORD};
use crate::model::service::promises::{ComparedValue, Promises, TokenReset, Tokens};
use crate::model::service::{
    ClusterSize, ConfigError, Description, KeywordSetting, Owner, ServiceFault, ServiceSettings,
    SystemSetting, Vocabulary,
};
use crate::sim::id::FencingToken;
use crate::sim::protocol::{
    AutoRelease, CountedFrom, ErrorNames, InFlight, LeaseSettings, LossDetection, ReleaseChecks,
    RenewalMode, RenewsUntil, Transport, Ttl,
};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "kubernetes",
    name: "Kubernetes",
    title: "Kubernetes Lease",
    server: Some("Kubernetes"),
    description: "The API server stores a Lease object and checks its `resourceVersion` on every \
        update; nothing expires on the server. A candidate reads the Lease every 2 s to 4.4 s. It \
        takes over once it has seen no change for a full lease duration on its own clock. The \
        leader renews every 2 s and gives up if renewals fail for 10 s. After a long pause it \
        still tries for those 10 s, even if it has been replaced. The default client behaves like \
        kube-scheduler 1.34, which sets `ReleaseOnCancel`: it spends up to 5 s more on a release \
        before it stops, so a new leader can start first. A release clears the holder's name, even \
        if it belongs to a successor that the client has not seen yet. These intervals do not \
        scale with the lease duration, which defaults to 15 s. At 10 s or less, the client fails \
        to start.",
    ttl: Ttl::After(Duration::from_seconds(15)),
    first_token: 0,
    needs_client_quorum: false,
    supports_lock_key: false,
    promises: |settings| {
        let tokens = if settings.is_set_to("token_field", "resource-version") {
            Tokens::Durable
        } else {
            Tokens::PerOwner
        };
        Promises::new(tokens, ComparedValue::Grant)
    },
    owner: Owner::Process,
    releases_on_disconnect: false,
    errors: ErrorNames { held: "409 Conflict", lost: "409 Conflict", ..ErrorNames::NONE },
    client_defaults,
    validate,
    settings: &[SystemSetting {
        setting: Setting {
            key: "token_field",
            kind: SettingKind::Keyword(|| vec!["transitions", "resource-version"]),
            description: "The source of the token: `leaseTransitions`, which counts holder changes \
                and resets when the Lease is deleted, or the `resourceVersion` of the update that \
                acquired the Lease",
        },
        default: SettingValue::Keyword("transitions"),
    }],
    faults: &[
        ADMIN_RELEASE,
        ServiceFault {
            token_reset: TokenReset::Exceptional("nobody deletes the Lease object"),
            ..DELETE_RECORD
        },
    ],
    nodes: ClusterSize::ONE,
    machine: || {
        CasStore::machine(Rules {
            ttl_unit: Duration::from_seconds(1),
            release_deletes: false,
            token,
        })
    },
    vocabulary: Vocabulary {
        ttl: Some("LeaseDuration"),
        holder: "leader",
        successor: "candidate",
        endpoint: Some("the API server"),
        version: "resourceVersion",
        ..Vocabulary::with_token(
            "the Lease's resourceVersion at acquisition",
            &[KeywordSetting { key: "token_field", keyword: "resource-version" }],
        )
    },
};

/// Returns the token of a new grant, from the field that `token_field` selects.
fn token(settings: &ServiceSettings, counts: Counts) -> Option<FencingToken> {
    let FencingToken(first) = settings.first_token;
    let token = if settings.is_set_to("token_field", "resource-version") {
        // Resource versions start at 1.
        first.max(1).saturating_add(counts.writes)
    } else {
        first.saturating_add(counts.takeovers)
    };
    Some(FencingToken(token))
}

/// Multiplies a retry period by client-go's `JitterFactor`, which is 1.2.
fn times_jitter_factor(period: Duration) -> Duration {
    Duration::from_micros(period.micros() * 6 / 5)
}

/// Returns kube-scheduler's defaults, which do not scale with the lease duration.
fn client_defaults(ttl: Ttl) -> LeaseSettings {
    const RETRY_PERIOD: Duration = Duration::from_seconds(2);
    let mut lease = LeaseSettings::plain(ttl);
    lease.renew_every = Some(RETRY_PERIOD);
    lease.retry.retry_every = RETRY_PERIOD;
    lease.retry.retry_jitter = times_jitter_factor(RETRY_PERIOD);
    lease.retry.request_timeout = Some(Duration::from_seconds(5));
    // Requests share one HTTP/2 connection.
    lease.retry.transport = Transport::PersistentTcp;
    lease.retry.connect_attempts = 1;
    lease.deadline.renew_deadline = Some(Duration::from_seconds(10));
    lease.deadline.counted_from = CountedFrom::Renewal;
    lease.loss.loss_detection = LossDetection::Deadline;
    // Control plane components exit when they lose leadership.
    lease.loss.in_flight = InFlight::Cancel;
    lease.ownership.release_checks = ReleaseChecks::Cached;
    lease.ownership.auto_release = AutoRelease::OnStop;
    lease.renewal.renewal_mode = RenewalMode::Owner;
    lease.renewal.renews_until = RenewsUntil::Release;
    lease
}

/// Mirrors the validation in `NewLeaderElector` and the API server.
fn validate(lease: &LeaseSettings) -> Option<ConfigError> {
    let duration = lease.ttl.duration();
    let deadline = lease.deadline.renew_deadline;

    // A Lease stores whole seconds, so a shorter duration is rounded down to zero.
    if duration.is_some_and(|duration| duration < Duration::from_seconds(1)) {
        let message = "spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0";
        return Some(ConfigError { settings: &["ttl"], message: message.to_owned() });
    }

    if !is_longer(duration, deadline) {
        let rule = "leaseDuration must be greater than renewDeadline";
        let message = with_values(rule, duration, deadline);
        return Some(ConfigError { settings: &["renew_deadline", "ttl"], message });
    }

    // client-go's single `RetryPeriod` stands for both of these settings.
    for period in [Some(lease.retry.retry_every), lease.renew_every] {
        if !is_longer(deadline, period.map(times_jitter_factor)) {
            let rule = "renewDeadline must be greater than retryPeriod*JitterFactor";
            let settings = &["retry_every", "renew_every", "renew_deadline", "ttl"];
            return Some(ConfigError { settings, message: with_values(rule, deadline, period) });
        }
    }
    None
}

/// Returns whether `left` is longer than `right`. `None` stands for "never".
fn is_longer(left: Option<Duration>, right: Option<Duration>) -> bool {
    match (left, right) {
        (_, None) => false,
        (None, Some(_)) => true,
        (Some(left), Some(right)) => left > right,
    }
}

/// Appends the two durations that break `rule`.
fn with_values(rule: &str, left: Option<Duration>, right: Option<Duration>) -> String {
    let display = |duration: Option<Duration>| {
        duration.map_or("never".to_owned(), |duration| duration.to_string())
    };
    format!("{rule} (found {} and {})", display(left), display(right))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::service::tests::{beliefs, holder};

    fn run(clients: &[Value]) -> String {
        beliefs(json!({ "service": { "system": "kubernetes" }, "clients": clients }))
    }

    /// Returns a client that becomes the leader and then works until the end of the run.
    fn candidate(name: &str, starts: &str) -> Value {
        holder(name, starts, "2m")
    }

    /// Returns a client that becomes the leader and exits without releasing the Lease.
    fn exiting_leader(name: &str) -> Value {
        let steps = json!([{ "acquire": {} }, { "exit": {} }]);
        json!({ "name": name, "lease": { "auto_release": "off" }, "steps": steps })
    }

    #[test]
    fn paused_leader_stops_one_renew_deadline_after_resuming() {
        let mut a = candidate("A", "0s");
        a["pauses"] = json!([{ "at": "5s", "for": "40s" }]);
        insta::assert_snapshot!(run(&[a, candidate("B", "1s")]), @r"
        150ms service: Granted { grant: GrantId(1), client: ProcessId(0), token: Some(FencingToken(0)) }
        200ms A: BeliefStarted { grant: GrantId(1), token: Some(FencingToken(0)) }
        24.023058s service: GrantEnded { grant: GrantId(1), by: Takeover }
        24.023058s service: Granted { grant: GrantId(2), client: ProcessId(1), token: Some(FencingToken(1)) }
        24.073058s B: BeliefStarted { grant: GrantId(2), token: Some(FencingToken(1)) }
        55.1s A: LossDetected { grant: GrantId(1), signal: Deadline }
        55.1s A: BeliefEnded { grant: GrantId(1), reason: Lost(Deadline) }
        ");
    }

    #[test]
    fn replaced_leader_does_not_overwrite_a_successor_that_it_has_seen() {
        // A's clock stops during the pause, so A wakes up with a lease that seems to be valid.
        let mut a = candidate("A", "0s");
        a["pauses"] = json!([{ "at": "5s", "for": "25s", "cause": "vm-migration" }]);
        let mut b = exiting_leader("B");
        b["starts"] = json!("1s");
        let log = run(&[a, b]);
        assert_eq!(log.matches("Granted").count(), 2, "{log}");
    }

    #[test]
    fn candidate_waits_a_full_lease_regardless_of_record_age() {
        insta::assert_snapshot!(run(&[exiting_leader("A"), candidate("B", "50s")]), @r"
        150ms service: Granted { grant: GrantId(1), client: ProcessId(0), token: Some(FencingToken(0)) }
        200ms A: BeliefStarted { grant: GrantId(1), token: Some(FencingToken(0)) }
        200ms A: BeliefEnded { grant: GrantId(1), reason: Exited }
        1m5s697ms177us service: GrantEnded { grant: GrantId(1), by: Takeover }
        1m5s697ms177us service: Granted { grant: GrantId(2), client: ProcessId(1), token: Some(FencingToken(1)) }
        1m5s747ms177us B: BeliefStarted { grant: GrantId(2), token: Some(FencingToken(1)) }
        ");
    }

    #[test]
    fn same_identity_reacquires_with_the_same_token() {
        let mut a = exiting_leader("A");
        let mut b = candidate("B", "3s");
        a["identity"] = json!("pod");
        b["identity"] = json!("pod");
        insta::assert_snapshot!(run(&[a, b]), @r"
        150ms service: Granted { grant: GrantId(1), client: ProcessId(0), token: Some(FencingToken(0)) }
        200ms A: BeliefStarted { grant: GrantId(1), token: Some(FencingToken(0)) }
        200ms A: BeliefEnded { grant: GrantId(1), reason: Exited }
        3.15s service: GrantEnded { grant: GrantId(1), by: Reacquired }
        3.15s service: Granted { grant: GrantId(2), client: ProcessId(1), token: Some(FencingToken(0)) }
        3.2s B: BeliefStarted { grant: GrantId(2), token: Some(FencingToken(0)) }
        ");
    }

    #[test]
    fn release_allows_immediate_takeover_and_advances_the_version() {
        let steps = json!([{ "acquire": {} }, { "work": "5s" }, { "release": {} }]);
        let clients = [json!({ "name": "A", "steps": steps }), candidate("B", "1s")];
        insta::assert_snapshot!(run(&clients), @r"
        150ms service: Granted { grant: GrantId(1), client: ProcessId(0), token: Some(FencingToken(0)) }
        200ms A: BeliefStarted { grant: GrantId(1), token: Some(FencingToken(0)) }
        5.2s A: BeliefEnded { grant: GrantId(1), reason: Released }
        5.35s service: GrantEnded { grant: GrantId(1), by: Release }
        5.476095s service: Granted { grant: GrantId(2), client: ProcessId(1), token: Some(FencingToken(1)) }
        5.526095s B: BeliefStarted { grant: GrantId(2), token: Some(FencingToken(1)) }
        ");

        let service = json!({ "system": "kubernetes", "token_field": "resource-version" });
        insta::assert_snapshot!(beliefs(json!({ "service": service, "clients": clients })), @r"
        150ms service: Granted { grant: GrantId(1), client: ProcessId(0), token: Some(FencingToken(1)) }
        200ms A: BeliefStarted { grant: GrantId(1), token: Some(FencingToken(1)) }
        5.2s A: BeliefEnded { grant: GrantId(1), reason: Released }
        5.35s service: GrantEnded { grant: GrantId(1), by: Release }
        5.476095s service: Granted { grant: GrantId(2), client: ProcessId(1), token: Some(FencingToken(5)) }
        5.526095s B: BeliefStarted { grant: GrantId(2), token: Some(FencingToken(5)) }
        ");
    }

    #[test]
    fn validates_settings_like_client_go() {
        let with_lease = |lease: Value| {
            let mut a = candidate("A", "0s");
            a["lease"] = lease;
            run(&[a])
        };
        assert_eq!(
            with_lease(json!({ "renew_deadline": "15s" })),
            "clients[0].lease.renew_deadline: leaseDuration must be greater than renewDeadline \
             (found 15s and 15s)"
        );
        assert_eq!(
            with_lease(json!({ "retry_every": "9s" })),
            "clients[0].lease.retry_every: renewDeadline must be greater than \
             retryPeriod*JitterFactor (found 10s and 9s)"
        );

        // This is valid, although a candidate can take over before the leader stops.
        let overlapping = with_lease(json!({ "ttl": "11s" }));
        assert!(overlapping.contains("Granted"), "{overlapping}");
    }

    #[test]
    fn validates_the_lease_duration_of_the_service() {
        let with_ttl = |ttl: &str, clients: Value| {
            let service = json!({ "system": "kubernetes", "ttl": ttl });
            beliefs(json!({ "service": service, "clients": clients }))
        };
        assert_eq!(
            with_ttl("500ms", json!([{ "name": "A" }, { "name": "B" }])),
            "service.ttl: spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0"
        );
        // The other intervals do not shrink with the lease duration.
        assert_eq!(
            with_ttl("10s", json!([{ "name": "A" }])),
            "service.ttl: leaseDuration must be greater than renewDeadline (found 10s and 10s)"
        );
    }

    #[test]
    fn short_lease_duration_allows_two_leaders() {
        let mut b = candidate("B", "100ms");
        b["lease"] = json!({ "retry_every": "500ms", "retry_jitter": "0s" });
        let log = beliefs(json!({
            "service": { "system": "kubernetes", "ttl": "11s" },
            "clients": [candidate("A", "0s"), b],
            "faults": [{ "at": "1s", "partition": "A" }],
        }));
        let position = |needle: &str| log.lines().position(|line| line.contains(needle));
        let b_starts = position("B: BeliefStarted").expect("B becomes the leader");
        let a_stops = position("A: BeliefEnded").expect("A stops leading");
        assert!(b_starts < a_stops, "{log}");
    }

    #[test]
    fn restarted_process_waits_under_a_new_identity() {
        let log = beliefs(json!({
            "service": { "system": "kubernetes" },
            "clients": [candidate("A", "0s")],
            "faults": [{ "at": "5s", "crash": { "process": "A", "restart_after": "1s" } }],
        }));
        // The process restarts at 6 s, and then waits for the lease duration of 15 s.
        let second_grant = log.lines().find(|line| line.contains("GrantId(2)")).unwrap_or_default();
        assert!(second_grant.contains("by: Takeover") || second_grant.contains("Granted"), "{log}");
        assert!(second_grant.starts_with("21") || second_grant.starts_with("22"), "{log}");
    }
}
