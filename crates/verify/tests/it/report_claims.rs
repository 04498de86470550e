//! Tests that the sentences and the code in a report are true, also for unusual designs.

use leaseline_design::availability;
use leaseline_design::availability::{AvailabilityMetric, Design, Figure, Tuning};
use leaseline_design::questionnaire::{Questionnaire, TargetCheck, Work};
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Document, Rating};
use leaseline_verify::files;
use leaseline_verify::fixtures::answers;

use crate::assessment::{assess, design_report, duration, first_help, fixes, text};

fn figure_of(lock: &str, metric: AvailabilityMetric) -> Figure {
    let design = answers(lock, Work::Failover, "45s").design().expect("valid answers");
    Design::of(&design).expect("a valid design").figure(metric)
}

#[test]
fn a_change_that_protects_the_data_is_never_called_not_enough() {
    let report = design_report(&answers("consul ttl=30s renew_every=never", Work::Overwrite, "2m"));
    let text = report.to_markdown(None);
    assert!(text.contains("Protects the data, but loses work: a fencing token"), "{text}");
}

#[test]
fn needs_that_take_a_fix_and_new_settings_get_both() {
    let lock = "zookeeper ttl=30s renew_every=10s";
    let mut design = answers(lock, Work::Failover, "4s").design().unwrap();
    design.needs.outage_tolerance = Some(duration("5s"));
    design.needs.pause_tolerance = Some(duration("25s"));
    let report = assess(&design);
    let Some(Tuning::Found(proposal)) = &report.tuning else { panic!("{}", text(&report)) };
    assert!(proposal.title.starts_with("Keep working while"), "{}", proposal.title);
    assert_eq!(
        availability::measure(&proposal.scenario).unwrap().shortfalls(&design.needs).len(),
        0
    );
}

#[test]
fn tokens_that_can_repeat_are_not_blamed_for_a_run_in_which_they_increase() {
    let plain = answers("redis-py timeout=10", Work::Update, "4s");
    let report = design_report(&Questionnaire { guard: TargetCheck::Token, ..plain });
    let sentence = report.conclusion.sentence;
    assert!(sentence.contains("There is a second flaw. The check"), "{sentence}");
}

#[test]
fn failover_after_a_minimum_hold_includes_the_wait_for_the_next_attempt() {
    let figure = figure_of("shedlock lockAtLeastFor=10s", AvailabilityMetric::CleanFailover);
    assert!(figure.value.duration() >= Some(duration("10.49s")), "{}", figure.text());
}

#[test]
fn a_ttl_that_the_lock_service_ignores_changes_no_advice() {
    let advice = |lock| {
        let report = design_report(&answers(lock, Work::Update, "1s"));
        Vec::from_iter(report.advice.unwrap().changes().map(|fix| fix.title.clone()))
    };
    assert_eq!(advice("advisory-lock ttl=10s"), advice("advisory-lock"));
}

#[test]
fn a_limit_that_the_settings_for_a_need_overcome_is_not_listed() {
    let lock = "kafka-group ttl=60s renew_every=never";
    let mut design = answers(lock, Work::Failover, "500ms").design().unwrap();
    design.needs.failover = Some(duration("30s"));
    let text = text(&assess(&design));
    assert!(text.contains("The lock cannot get stuck.") && !text.contains("No change"), "{text}");
}

#[test]
fn a_ttl_that_the_server_shortens_only_needs_a_higher_ceiling() {
    let lock = "curator-mutex sessionTimeoutMs=120s";
    let mut design = answers(lock, Work::Failover, "20s").design().unwrap();
    design.needs.outage_tolerance = Some(duration("60s"));
    let report = assess(&design);
    let Some(Tuning::Found(proposal)) = &report.tuning else { panic!("{}", text(&report)) };
    assert_eq!(proposal.title, "Set the server's `maxSessionTimeout=120000`");
}

#[test]
fn consuls_code_takes_the_token_that_was_simulated() {
    for lock in ["consul-session Behavior=delete", "consul"] {
        let plain = answers(lock, Work::Overwrite, "4s");
        let report = design_report(&Questionnaire { guard: TargetCheck::Token, ..plain });
        assert!(report.code.iter().any(|block| block.code.contains("ModifyIndex")), "{lock}");
    }
}

#[test]
fn a_token_that_restarts_after_a_cleanup_is_rated_alike_at_every_ttl() {
    for ttl in ["10s", "60s", "4m"] {
        let plain =
            answers(&format!("kafka-consumer session.timeout.ms={ttl}"), Work::Update, "4s");
        let report = design_report(&Questionnaire { guard: TargetCheck::Token, ..plain });
        assert!(report.conclusion.needs_no_fault, "{ttl}: {}", report.conclusion.sentence);
    }
}

#[test]
fn a_lease_that_no_waiter_outlasts_is_not_said_to_be_lost() {
    let lock = "dynamodb ttl=15s renew_every=never acquire_timeout=5s on_loss=ignore";
    let report = design_report(&answers(lock, Work::Effect, "2m"));
    assert_eq!(report.cards()[1].title, "A waiter gives up too soon");

    let pause = report.figure(AvailabilityMetric::PauseTolerance).unwrap();
    assert!(pause.sentence.ends_with("Assumes a waiter that keeps trying."), "{}", pause.sentence);
    let advice = report.advice.as_ref().unwrap();
    let [limit] = &advice.limits[..] else { panic!("{:?}", advice.limits) };
    assert!(limit.text.contains("then fails without any fault"), "{limit:?}");
}

#[test]
fn the_label_of_a_change_mentions_the_renewals_that_it_adds() {
    let label = |lock| {
        let report = design_report(&answers(lock, Work::Update, "4s"));
        let advice = report.advice.unwrap();
        advice.changes().find(|fix| fix.id == "stop-in-time").unwrap().label.clone()
    };
    assert_eq!(label("redis ttl=30s renew_every=never"), "renewing and stopping before expiry");
    assert_eq!(label("redis ttl=30s renew_every=10s"), "stopping before expiry");
}

#[test]
fn a_denied_renewal_is_blamed_rather_than_the_deadline_that_follows_it() {
    let lock =
        "dynamodb-lock-client heartbeatPeriod=2s safeTimeWithoutHeartbeat=12s socketTimeout=5s";
    let outage = figure_of(lock, AvailabilityMetric::OutageTolerance);
    assert!(outage.sentence.contains("the next one is denied"), "{}", outage.sentence);
}

#[test]
fn the_snippets_of_a_design_fit_together() {
    let code = |lock, guard| {
        let report =
            design_report(&Questionnaire { guard, ..answers(lock, Work::Overwrite, "4s") });
        Vec::from_iter(report.code.into_iter().map(|block| block.code)).join("\n")
    };
    let redis = code("redis-py timeout=10", TargetCheck::LockKey);
    assert!(redis.contains(r#"lock("lock:report""#) && redis.contains("2, lock.name"));

    let mutex = code("curator-mutex sessionTimeoutMs=30s", TargetCheck::Token);
    assert!(mutex.contains("getCzxid") && !mutex.contains("LeaderLatch"), "{mutex}");

    // A second start throws an exception.
    let latch = code("curator sessionTimeoutMs=30s", TargetCheck::Token);
    assert_eq!(latch.matches("latch.start();").count(), 1, "{latch}");
}

#[test]
fn an_outage_must_leave_time_to_acknowledge_a_job() {
    for lock in ["sqs VisibilityTimeout=60", "bullmq lockDuration=60s skipLockRenewal=true"] {
        let outage = figure_of(lock, AvailabilityMetric::OutageTolerance);
        assert_eq!(plain(&outage.text()), "14.9 s", "{lock}");
        assert!(outage.sentence.contains("acknowledgment"), "{}", outage.sentence);
    }
}

#[test]
fn the_label_of_a_change_names_every_guard_in_it() {
    let report = design_report(&answers("consul ttl=60s", Work::Overwrite, "4s"));
    let advice = report.advice.unwrap();
    let change = advice.changes().find(|fix| fix.title.starts_with("Compute every")).unwrap();
    assert_eq!(change.label, "compare-and-set on writes computed from a read");
}

#[test]
fn a_deadline_that_ends_with_the_lease_is_named() {
    let lock = "controller-runtime RenewDeadline=12s RetryPeriod=3s";
    let outage = figure_of(lock, AvailabilityMetric::OutageTolerance);
    assert!(outage.sentence.contains("`RenewDeadline`"), "{}", outage.sentence);
}

#[test]
fn a_change_that_guards_two_resources_is_named_for_both() {
    let steps = r#"[{"acquire": {}}, {"write": {"to": "db", "value": "x"}},
        {"write": {"to": "mail", "value": "receipt"}}, {"release": {}}]"#;
    let file = format!(
        r#"{{"leaseline": 1, "service": {{"system": "etcd"}},
            "resources": [{{"name": "db", "check": "none"}},
                {{"name": "mail", "kind": "effects", "check": "none"}}],
            "clients": [{{"name": "A", "steps": {steps}}}, {{"name": "B", "steps": {steps}}}]}}"#
    );
    let report = assess(&Document::parse(&file).unwrap().scenario);
    let label = &fixes(&report)[0].label;
    assert!(label.contains("fencing token") && label.contains("idempotency key"), "{label}");
}

#[test]
fn a_loss_that_takes_a_longer_job_than_the_users_says_so() {
    let report = design_report(&answers("etcd ttl=10s renew_every=10s", Work::Effect, "2s"));
    let [_, card] = report.cards();
    assert_eq!(card.title, "A longer job would lose its lease");
    assert!(fixes(&report).iter().all(|fix| !fix.effect.contains("the whole job")));

    // This job outlasts a renewal, but not the lease.
    let report = design_report(&answers("etcd ttl=10s renew_every=3s", Work::Effect, "5s"));
    let consequence = |metric| &report.figure(metric).unwrap().consequence;
    assert!(consequence(AvailabilityMetric::OutageTolerance).starts_with("During a longer job"));
    assert!(consequence(AvailabilityMetric::PauseTolerance).starts_with("The holder"));
}

#[test]
fn a_delay_between_tries_does_not_time_a_single_try() {
    let crash = figure_of("redsync WithTries=1 WithRetryDelay=2s", AvailabilityMetric::Failover);
    assert!(!crash.sentence.contains("WithRetryDelay"), "{}", crash.sentence);
}

#[test]
fn needs_that_are_given_up_are_joined_by_or() {
    let lock = "sqs VisibilityTimeout=60s ChangeMessageVisibility=15s read_timeout=25s";
    let mut design = answers(lock, Work::Update, "45s").design().unwrap();
    design.needs.outage_tolerance = Some(duration("15s"));
    design.needs.pause_tolerance = Some(duration("10s"));
    design.needs.clean_failover = Some(duration("2s"));
    let text = plain(&assess(&design).to_markdown(None));
    assert!(text.contains("no longer survive an outage of 15 s or survive a pause"), "{text}");
}

#[test]
fn a_change_that_is_not_enough_comes_without_instructions() {
    let report = design_report(&answers("redis-py timeout=30s", Work::Update, "2s"));
    let changes = report.advice.unwrap().insufficient;
    assert!(!changes.is_empty() && changes.iter().all(|change| change.note.is_none()));
}

#[test]
fn a_rival_that_is_never_denied_does_not_wait_for_the_holder_to_finish() {
    let report = design_report(&answers("kafka ttl=60s acquire_timeout=5s", Work::Update, "25s"));
    assert!(report.conclusion.needs_no_fault);
    let shutdown = report.figure(AvailabilityMetric::CleanFailover).unwrap();
    assert!(!shutdown.sentence.contains("releases"), "{}", shutdown.sentence);
}

#[test]
fn a_fix_is_not_blamed_for_a_need_that_it_hardly_affects() {
    let plain = answers("redisson leaseTime=20s", Work::Overwrite, "10s");
    let mut design = Questionnaire { guard: TargetCheck::Token, ..plain }.design().unwrap();
    design.needs.pause_tolerance = Some(duration("15s"));
    let report = assess(&design);
    let fix = fixes(&report).into_iter().find(|fix| fix.id == "compare-and-set").unwrap();
    assert!(!fix.summary().contains("misses"), "{}", fix.summary());
}

#[test]
fn a_longer_wait_that_was_tried_is_not_said_to_be_missing() {
    let lock = "redis ttl=10s renew_every=10s acquire_timeout=5s on_loss=restart";
    let plain = answers(lock, Work::Overwrite, "2m");
    let report = design_report(&Questionnaire { guard: TargetCheck::Version, ..plain });
    let limits: String =
        report.advice.unwrap().limits.into_iter().map(|limit| limit.text).collect();
    assert!(limits.contains("waiting longer is not enough"), "{limits}");
}

#[test]
fn a_copy_that_overwrites_newer_data_is_said_to_be_late() {
    let lock = "dynamodb ttl=15s renew_every=5s acquire_timeout=5s";
    let sentence = design_report(&answers(lock, Work::Overwrite, "25s")).conclusion.sentence;
    assert!(sentence.ends_with("the copy arrives after the next holder's write."), "{sentence}");
}

#[test]
fn a_waiter_that_misses_its_grant_does_not_block_later_clients() {
    let report =
        design_report(&answers("kafka-group ttl=10s renew_every=never", Work::Failover, "1s"));
    let text = text(&report);
    assert!(!text.contains("operator") && !text.contains("Nobody"), "{text}");
}

#[test]
fn the_cost_of_a_fix_says_when_it_takes_a_longer_job() {
    let report = design_report(&answers("azure-storage-blob renew=5s", Work::Effect, "45s"));
    let fix = fixes(&report).into_iter().find(|fix| fix.id == "leases-end").unwrap();
    assert!(fix.summary().contains("(in a longer job) and a pause"), "{}", fix.summary());
}

#[test]
fn a_design_that_drops_writes_comes_with_a_run_that_shows_it() {
    let plain = answers("kafka-consumer session.timeout.ms=10s", Work::Overwrite, "8s");
    let safety = design_report(&Questionnaire { guard: TargetCheck::Token, ..plain }).conclusion;
    assert!(safety.sentence.contains("once the idle lock has been cleaned"), "{}", safety.sentence);

    let schedule = safety.blocked_run.unwrap();
    assert_eq!(schedule.faults, []);
    let run = schedule.run().unwrap();
    assert_ne!(run.report.history.writes.last().unwrap().outcome, Outcome::Accepted);
}

#[test]
fn a_waiters_patience_does_not_depend_on_its_random_delays() {
    let report = design_report(&answers("node-redlock retryCount=3", Work::Failover, "4s"));
    let sentence = plain(&report.cards()[0].sentence);
    assert!(sentence.starts_with("A waiter gives up after about 0.6"), "{sentence}");
}

#[test]
fn a_lock_that_can_get_stuck_is_mentioned_beside_an_unmet_need() {
    let mut design = answers("consul-session", Work::Failover, "4s").design().unwrap();
    design.needs.outage_tolerance = Some(duration("10s"));
    let sentence = &assess(&design).cards()[0].sentence;
    assert!(sentence.ends_with("The lock can also get stuck."), "{sentence}");
}

#[test]
fn fixes_that_do_not_protect_are_not_listed_as_protection() {
    let plain = answers("sqs", Work::Update, "45s");
    let report = design_report(&Questionnaire { guard: TargetCheck::IdempotencyKey, ..plain });
    assert!(report.advice.unwrap().protects.iter().all(|fix| fix.rating == Rating::Protected));
}

#[test]
fn the_most_attempts_that_are_allowed_are_offered_if_they_outlast_the_job() {
    let report = design_report(&answers("redsync WithExpiry=30s Extend=10s", Work::Update, "2m"));
    let fix = fixes(&report).into_iter().find(|fix| fix.id == "wait-longer").unwrap();
    assert_eq!(plain(&fix.title), "Keep trying for about 2 min 30 s (`WithTries=1000`)");
}

/// On a real broker, a pause between the write and the offset commit counted a record twice.
#[test]
fn a_version_check_alone_does_not_protect_a_kafka_consumers_addition() {
    let plain = answers("kafka-consumer", Work::Update, "4s");
    let rating = |guard| design_report(&Questionnaire { guard, ..plain.clone() }).conclusion.rating;
    assert_eq!(rating(TargetCheck::Version), Rating::Unknown);
    assert_eq!(rating(TargetCheck::LockKey), Rating::Protected);

    let text = text(&design_report(&plain));
    assert!(text.contains("an idempotency key that names the record"), "{text}");
}

#[test]
fn a_higher_limit_on_the_work_does_not_lengthen_the_harmful_pause() {
    let pause = |lock, work, takes| {
        let sentence = design_report(&answers(lock, work, takes)).conclusion.sentence;
        let rest = sentence.strip_prefix("A pause of ").expect(&sentence);
        let (seconds, _) = rest.split_once("\u{a0}s").expect(&sentence);
        seconds.parse::<f64>().expect(&sentence)
    };
    for lock in ["sqs ChangeMessageVisibility=20s", "etcd-concurrency", "node-redlock"] {
        for work in [Work::Overwrite, Work::Update] {
            let short_job = pause(lock, work, "19s");
            for takes in ["21s", "90s"] {
                let long_job = pause(lock, work, takes);
                assert!(long_job <= short_job * 1.05, "{lock}, {work:?}, {takes}: {long_job}");
            }
        }
    }
}

#[test]
fn harm_that_only_takes_another_start_time_is_said_to_need_no_fault() {
    let sentence = design_report(&answers("sqs", Work::Update, "60s")).conclusion.sentence;
    assert!(sentence.starts_with("Even without a fault, unlucky timing can"), "{sentence}");
}

#[test]
fn a_rival_that_gives_up_does_not_repeat_a_finished_job_later() {
    let mut design = answers("dynamodb-lock-client", Work::Effect, "60s").design().unwrap();
    design.clients[1].starts = Some(Instant::ZERO + duration("2m"));
    let report = design.run().unwrap().report;
    assert_eq!(report.history.writes.len(), 1);
    assert_eq!(report.metrics.duplicate_effects, 0);
}

#[test]
fn a_lease_that_must_outlast_the_waiter_comes_with_a_longer_wait() {
    for lock in ["redsync", "redsync WithExpiry=5s"] {
        let mut design = answers(lock, Work::Failover, "4s").design().unwrap();
        design.needs.failover = Some(duration("29s"));
        design.needs.pause_tolerance = Some(duration("13s"));
        let report = assess(&design);
        let Some(Tuning::Found(proposal)) = &report.tuning else { panic!("{}", text(&report)) };
        assert!(proposal.title.contains("WithTries"), "{}", proposal.title);
        assert_eq!(
            availability::measure(&proposal.scenario).unwrap().shortfalls(&design.needs).len(),
            0
        );
    }
}

#[test]
fn the_report_leads_with_the_plainest_fault() {
    let lead =
        |lock, work, job| plain(&design_report(&answers(lock, work, job)).conclusion.sentence);
    assert_eq!(
        lead("redis-py timeout=30", Work::Effect, "4s"),
        "A pause of 26 s can make the work happen twice."
    );
    assert_eq!(
        lead("redsync WithExpiry=2s", Work::Update, "500ms"),
        "A pause of 1.5 s can lose an update."
    );
    assert_eq!(lead("psycopg", Work::Update, "4s"), "A database crash can lose an update.");
}

#[test]
fn a_queue_whose_job_overwrites_gets_a_fix() {
    for lock in ["bullmq", "sqs"] {
        assert!(fixes(&design_report(&answers(lock, Work::Overwrite, "4s")))[0].adds_protection);
    }
}

fn saved(name: &str) -> Document {
    let path = format!("crates/verify/tests/it/report_claims/{name}.json");
    Document::parse(&files::read(&path)).expect("a valid file")
}

#[test]
fn a_lost_grant_can_also_strand_the_lock_of_a_leader_that_never_releases() {
    let report = assess(&saved("leader-stuck").scenario);
    assert_eq!(report.figure(AvailabilityMetric::StuckLock).unwrap().text(), "Yes");
}

#[test]
fn a_fix_that_keeps_the_lease_also_keeps_the_waiter() {
    let report = assess(&saved("fix-starves-waiter").scenario);
    for fix in fixes(&report) {
        assert_eq!(fix.scenario.run().unwrap().writes().len(), 2, "{}", fix.title);
    }
    let report = design_report(&answers("redsync", Work::Effect, "20s"));
    assert_eq!(assess(&first_help(&report).scenario).impatience, None);
    // No wait that we try is long enough here, but the lease still needs its fix.
    let report = design_report(&answers("redsync", Work::Effect, "5m"));
    assert!(first_help(&report).effect.starts_with("The lease then lasts"));
}

#[test]
fn settings_that_make_failover_outlast_a_waiter_say_so() {
    let mut design =
        answers("redis ttl=30s acquire_timeout=40s", Work::Effect, "4s").design().unwrap();
    design.needs.pause_tolerance = Some(duration("60s"));
    assert!(assess(&design).to_markdown(None).contains("A waiter may give up"));
}

#[test]
fn failover_covers_a_waiter_that_arrives_late_in_the_lock_delay() {
    let figure = figure_of("consul-session", AvailabilityMetric::Failover);
    // A real failover took this long.
    assert!(figure.value.duration() >= Some(duration("49.7s")), "{}", figure.text());
}

#[test]
fn what_a_figure_leaves_out_also_qualifies_the_need_that_it_meets() {
    for lock in ["redis-py timeout=30", "curator-mutex"] {
        let mut design = answers(lock, Work::Failover, "4s").design().unwrap();
        design.needs.outage_tolerance = Some(duration("5s"));
        let report = assess(&design);
        let figure = report.figure(AvailabilityMetric::OutageTolerance).unwrap();
        let omission = figure.omission.as_deref().expect(lock);
        assert!(figure.sentence.ends_with(omission));
        assert!(report.needs_met_sentence().ends_with(omission));
    }
}

#[test]
fn the_sql_has_the_placeholders_of_the_language_beside_it() {
    let write = |lock| {
        let design =
            Questionnaire { guard: TargetCheck::TokenOnReads, ..answers(lock, Work::Update, "4s") };
        design_report(&design).code.pop().unwrap().code
    };
    assert!(write("etcd-concurrency").contains("fence = $3 WHERE id = $1"));
    assert!(write("psycopg autocommit=true").contains("fence = %(token)s WHERE id = %(id)s"));
    assert!(write("curator").starts_with(
        "-- 1: the new body\n-- 2 and 4: the token\n-- 3: the row's ID\n\
         UPDATE report SET body = ?, fence = ? WHERE id = ? AND fence <= ?\n"
    ));
}
