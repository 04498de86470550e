//! Tests the scenarios that "Check my design" builds.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_analysis::guarantee::Gap;
use leaseline_design::questionnaire::{Habits, Questionnaire, TargetCheck, Work};
use leaseline_engine::scenario::{Fault, Library, Preset, Service};
use leaseline_engine::sim::protocol::Ttl;
use leaseline_engine::{Rating, Verdict};
use leaseline_verify::fixtures::explore_until_known;

fn answers(preset: &'static Preset, work: Work, guard: TargetCheck) -> Questionnaire {
    let service = Service::from(Library::new(preset));
    Questionnaire {
        every: None,
        service,
        work,
        duration: Questionnaire::DEFAULT_DURATION,
        guard,
        habits: Habits::default(),
    }
}

#[test]
fn the_schedule_does_harm_unless_the_design_is_protected() {
    for preset in Preset::all() {
        for work in Work::ALL {
            // Checks that fail in subtle ways need a search, which is too slow for every preset.
            let guards = match (preset.name.as_str(), work) {
                (_, Work::Failover) => continue,
                ("etcd-concurrency", _) => TargetCheck::choices(&Library::new(preset).into(), work),
                (_, Work::Overwrite) => vec![TargetCheck::None],
                (_, Work::Update) => vec![TargetCheck::None, TargetCheck::Version],
                (_, Work::Effect) => vec![TargetCheck::None, TargetCheck::IdempotencyKey],
            };
            for guard in guards {
                check_schedule(preset, &answers(preset, work, guard));
            }
        }
    }
}

/// Checks that the design is safe without faults, and that the pauses and faults that the
/// questionnaire adds to it (its *schedule*) expose any weakness.
fn check_schedule(preset: &Preset, answers: &Questionnaire) {
    let design = answers.design().expect("valid answers");
    let healthy = design.run().expect("a valid design");
    // A new Kafka producer takes over without waiting, so harm needs no fault.
    let preempts = preset.system.keyword == "kafka";
    assert!(preempts || healthy.report.is_clean(), "{answers:?}");

    let scenario = answers.scenario().expect("valid answers");
    let run = scenario.run().expect("a valid scenario");
    assert!(run.warnings.is_empty(), "{answers:?}: {:?}", run.warnings);

    // An advisory lock has no TTL, but ends with its connection.
    let crash_frees_lock = preempts || preset.system.keyword == "advisory-lock";
    if scenario.service.effective_ttl() == Ttl::Never && !crash_frees_lock {
        // The weakness of a lock that never expires is that a crash leaves it stuck.
        assert!(matches!(scenario.faults[..], [Fault::Crash { .. }]), "{answers:?}");
    } else {
        // No run can show a Kafka record that is delivered again.
        let guarantee = scenario.guarantee().expect("a valid scenario");
        let has_simulated_gap = guarantee.gaps().any(|(_, gap)| gap != Gap::OffsetUncommitted);
        assert_eq!(run.report.verdict == Verdict::Harmful, has_simulated_gap, "{answers:?}");
    }
}

#[test]
fn a_protected_design_shows_its_check_at_work() {
    let answers =
        answers(Preset::named("etcd-concurrency").unwrap(), Work::Overwrite, TargetCheck::Token);
    assert_eq!(answers.scenario().unwrap().run().unwrap().report.metrics.stale_writes_rejected, 1);
}

#[test]
fn a_deadline_that_must_count_from_the_renewal_is_not_blamed() {
    let answers = answers(Preset::named("patroni").unwrap(), Work::Overwrite, TargetCheck::None);
    let scenario = answers.scenario().unwrap();
    let sentence = scenario.explain().unwrap().description();
    assert!(sentence.contains("paused") && !sentence.contains("deadline"), "{sentence}");
}

/// These libraries restart or retry on their own, which makes the argument harder.
#[test]
fn an_update_under_a_librarys_own_check_has_a_known_answer() {
    for (preset, expected) in [
        ("kafka-controller", Rating::Protected),
        ("patroni", Rating::Protected),
        ("dynamodb-lock-client", Rating::Unprotected),
        ("azure-storage-blob", Rating::Unprotected),
    ] {
        let design = answers(Preset::named(preset).unwrap(), Work::Update, TargetCheck::LockKey)
            .design()
            .unwrap();
        let records_per_step = 10_000;
        let conclusion = explore_until_known(&design, Options::default(), records_per_step);
        assert_eq!(conclusion.rating, expected, "{preset}");
    }
}
