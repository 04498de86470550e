//! A Kubernetes Lease with the `leaderelection` package of client-go 0.37.

use crate::model::service::cas_store::{CasStore, Rules};
use crate::model::service::promises::{ComparedValue, Promises, TokenReset, Tokens};
use crate::model::service::record::{ADMIN_RELEASE, DELETE_RECORD};
use crate::model::service::{
    CodeLine, CodeValue, ConfigError, Description, Owner, ServiceFault, Vocabulary,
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
    has_independent_nodes: false,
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
    settings: &[(
        Setting {
            key: "token_field",
            kind: SettingKind::Keyword(|| vec!["transitions", "resource-version"]),
            description: "The source of the token: `leaseTransitions`, which counts holder changes \
                and resets when the Lease is deleted, or the `resourceVersion` of the update that \
                acquired the Lease",
        },
        SettingValue::Keyword("transitions"),
    )],
    faults: &[
        ADMIN_RELEASE,
        ServiceFault {
            token_reset: TokenReset::Exceptional("nobody deletes the Lease object"),
            ..DELETE_RECORD
        },
    ],
    nodes: (1, 1),
    acquire_code: &[
        CodeLine("lease := get()", None),
        CodeLine("if lease != seen { seen, since = lease, now }", None),
        CodeLine("if now < since + lease.duration { return }", Some(CodeValue::HeldBy)),
        CodeLine("lease.holder = me; lease.transitions++", Some(CodeValue::Granted)),
        CodeLine("update(lease)  // 409 if it has changed", Some(CodeValue::Expires)),
    ],
    renew_code: &[
        CodeLine("lease.renewTime = now", Some(CodeValue::Expires)),
        CodeLine("update(lease)  // 409 if it has changed", Some(CodeValue::RenewalDenied)),
    ],
    machine: || {
        CasStore::machine(Rules {
            ttl_unit: Duration::from_seconds(1),
            release_deletes: false,
            token: |settings, counts| {
                let FencingToken(first) = settings.first_token;
                // Resource versions start at 1.
                let by_version = settings.is_set_to("token_field", "resource-version");
                let (first, count) = if by_version {
                    (first.max(1), counts.writes)
                } else {
                    (first, counts.takeovers)
                };
                Some(FencingToken(first.saturating_add(count)))
            },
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
            &[("token_field", "resource-version")],
        )
    },
};

/// Returns kube-scheduler's defaults, which do not scale with the lease duration.
fn client_defaults(ttl: Ttl) -> LeaseSettings {
    const RETRY_PERIOD: Duration = Duration::from_seconds(2);
    let mut lease = LeaseSettings::plain(ttl);
    lease.renew_every = Some(RETRY_PERIOD);
    lease.retry.retry_every = RETRY_PERIOD;
    lease.retry.retry_jitter = Duration::from_micros(RETRY_PERIOD.micros() * 6 / 5);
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
    let with_values = |message: &str, left: Option<Duration>, right: Option<Duration>| {
        let display = |duration: Option<Duration>| {
            duration.map_or("never".to_owned(), |duration| duration.to_string())
        };
        format!("{message} (found {} and {})", display(left), display(right))
    };
    let duration = lease.ttl.duration();
    let deadline = lease.deadline.renew_deadline;
    let is_longer = |left: Option<Duration>, right: Option<Duration>| match (left, right) {
        (_, None) => false,
        (None, Some(_)) => true,
        (Some(left), Some(right)) => left > right,
    };
    if duration.is_some_and(|duration| duration < Duration::from_seconds(1)) {
        let message = "spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0";
        return Some(ConfigError { settings: &["ttl"], message: message.to_owned() });
    }
    if !is_longer(duration, deadline) {
        let message = "leaseDuration must be greater than renewDeadline";
        let message = with_values(message, duration, deadline);
        return Some(ConfigError { settings: &["renew_deadline", "ttl"], message });
    }
    let periods = [Some(lease.retry.retry_every), lease.renew_every];
    let period = periods.into_iter().find(|period| {
        let with_jitter = period.map(|period| Duration::from_micros(period.micros() * 6 / 5));
        !is_longer(deadline, with_jitter)
    })?;
    let message = "renewDeadline must be greater than retryPeriod*JitterFactor";
    let message = with_values(message, deadline, period);
    Some(ConfigError {
        settings: &["retry_every", "renew_every", "renew_deadline", "ttl"],
        message,
    })
}

#[cfg(test)]
mod tests {
    use crate::model::service::tests::beliefs;

    const LEADER_STEPS: &str = r#"{ "acquire": {} }, { "work": "2m" }"#;

    fn run(rest_of_service: &str, clients: &str) -> String {
        beliefs(&format!(r#""system": "kubernetes" {rest_of_service}"#), clients)
    }

    #[test]
    fn paused_leader_stops_one_renew_deadline_after_resuming() {
        let clients = format!(
            r#"{{ "name": "A", "steps": [ {LEADER_STEPS} ], "pauses": [ {{ "at": "5s", "for": "40s" }} ] }},
               {{ "name": "B", "starts": "1s", "steps": [ {LEADER_STEPS} ] }}"#
        );
        insta::assert_snapshot!(run("", &clients), @r"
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
    fn candidate_waits_a_full_lease_regardless_of_record_age() {
        let clients = format!(
            r#"{{ "name": "A", "lease": {{ "auto_release": "off" }},
                  "steps": [ {{ "acquire": {{}} }}, {{ "exit": {{}} }} ] }},
               {{ "name": "B", "starts": "50s", "steps": [ {LEADER_STEPS} ] }}"#
        );
        insta::assert_snapshot!(run("", &clients), @r"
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
        let clients = format!(
            r#"{{ "name": "A", "identity": "pod", "lease": {{ "auto_release": "off" }},
                  "steps": [ {{ "acquire": {{}} }}, {{ "exit": {{}} }} ] }},
               {{ "name": "B", "identity": "pod", "starts": "3s", "steps": [ {LEADER_STEPS} ] }}"#
        );
        insta::assert_snapshot!(run("", &clients), @r"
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
        let clients = format!(
            r#"{{ "name": "A", "steps": [ {{ "acquire": {{}} }}, {{ "work": "5s" }}, {{ "release": {{}} }} ] }},
               {{ "name": "B", "starts": "1s", "steps": [ {LEADER_STEPS} ] }}"#
        );
        insta::assert_snapshot!(run("", &clients), @r"
        150ms service: Granted { grant: GrantId(1), client: ProcessId(0), token: Some(FencingToken(0)) }
        200ms A: BeliefStarted { grant: GrantId(1), token: Some(FencingToken(0)) }
        5.2s A: BeliefEnded { grant: GrantId(1), reason: Released }
        5.35s service: GrantEnded { grant: GrantId(1), by: Release }
        5.476095s service: Granted { grant: GrantId(2), client: ProcessId(1), token: Some(FencingToken(1)) }
        5.526095s B: BeliefStarted { grant: GrantId(2), token: Some(FencingToken(1)) }
        ");
        insta::assert_snapshot!(run(r#", "token_field": "resource-version""#, &clients), @r"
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
        let with_lease = |lease: &str| {
            run(
                "",
                &format!(
                    r#"{{ "name": "A", "lease": {{ {lease} }}, "steps": [ {LEADER_STEPS} ] }}"#
                ),
            )
        };
        let error = with_lease(r#""renew_deadline": "15s""#);
        insta::assert_snapshot!(error, @"clients[0].lease.renew_deadline: leaseDuration must be greater than renewDeadline (found 15s and 15s)");
        insta::assert_snapshot!(with_lease(r#""retry_every": "9s""#), @"clients[0].lease.retry_every: renewDeadline must be greater than retryPeriod*JitterFactor (found 10s and 9s)");
        insta::assert_snapshot!(run(r#", "ttl": "500ms""#, r#"{ "name": "A" }, { "name": "B" }"#), @"service.ttl: spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0");
        // This is valid, although a candidate can take over before the leader stops.
        let overlapping = with_lease(r#""ttl": "11s""#);
        assert!(overlapping.contains("Granted"), "{overlapping}");
        // The other intervals do not shrink with the lease duration.
        insta::assert_snapshot!(run(r#", "ttl": "10s""#, r#"{ "name": "A" }"#), @"service.ttl: leaseDuration must be greater than renewDeadline (found 10s and 10s)");
    }

    #[test]
    fn short_lease_duration_allows_two_leaders() {
        let clients = format!(
            r#"{{ "name": "A", "steps": [ {LEADER_STEPS} ] }},
               {{ "name": "B", "starts": "100ms", "lease": {{ "retry_every": "500ms", "retry_jitter": "0s" }}, "steps": [ {LEADER_STEPS} ] }} ],
               "faults": [ {{ "at": "1s", "partition": "A" }}"#
        );
        let log = run(r#", "ttl": "11s""#, &clients);
        let line = |needle: &str| log.lines().position(|line| line.contains(needle));
        assert!(line("B: BeliefStarted") < line("A: BeliefEnded"), "{log}");
    }

    #[test]
    fn restarted_process_waits_under_a_new_identity() {
        let clients = format!(
            r#"{{ "name": "A", "steps": [ {LEADER_STEPS} ] }} ],
               "faults": [ {{ "at": "5s", "crash": {{ "process": "A", "restart_after": "1s" }} }}"#
        );
        let log = run("", &clients);
        let second = log.lines().find(|line| line.contains("GrantId(2)")).unwrap_or_default();
        assert!(second.contains("by: Takeover") || second.contains("Granted"), "{log}");
        assert!(second.starts_with("21") || second.starts_with("22"), "{log}");
    }
}
