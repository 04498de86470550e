//! Checks the settings that are proposed for limits on availability.
//!
//! A *need* is such a limit, as in "fail over within 22 s". A *figure* is the design's actual worst
//! case. Tuning finds settings whose figures meet all needs, or else reports a conflict.

use leaseline_design::availability;
use leaseline_design::availability::{
    Availability, AvailabilityMetric, Design, FigureValue, Proposal, Tuning,
};
use leaseline_design::questionnaire::Work;
use leaseline_engine::scenario::{AvailabilityLimits, Preset, print};
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Document, Scenario};
use leaseline_verify::fixtures;
use leaseline_verify::fixtures::parse;
use serde_json::{Value, json};

use crate::availability::{library, openshift};

/// A scenario and its figures.
struct Measured {
    scenario: Scenario,
    availability: Availability,
}

impl Measured {
    fn new(file: &Value) -> Self {
        let scenario = parse(file);
        let availability = availability::measure(&scenario).expect("a valid scenario");
        Self { scenario, availability }
    }

    fn tune(&self, needs: &Value) -> Tuning {
        availability::tune(&self.scenario, &limits(needs), &self.availability)
            .expect("a valid scenario")
    }

    /// Returns the title of the proposal, or the sentence and the titles of a conflict.
    fn answer(&self, needs: &Value) -> Vec<String> {
        let texts = match self.tune(needs) {
            Tuning::Met => Vec::new(),
            Tuning::Found(proposal) => vec![proposal.title],
            Tuning::Conflict { sentence, closest } => [sentence]
                .into_iter()
                .chain(closest.into_iter().map(|option| option.title))
                .collect(),
        };
        texts.iter().map(|text| plain(text)).collect()
    }
}

fn limits(needs: &Value) -> AvailabilityLimits {
    serde_json::from_value(needs.clone()).expect("valid limits")
}

/// Checks a proposal as a user would: by saving it, opening it again and measuring it.
fn confirm(before: &Measured, proposal: &Proposal, needs: &AvailabilityLimits) {
    let Proposal { title, effect, .. } = proposal;
    let saved = Document::parse(&print(&proposal.scenario).to_string()).expect("valid settings");
    let design = Design::of(&saved.scenario).expect("valid settings");

    // Every need is met, and the description gives the new figure.
    for metric in AvailabilityMetric::ALL.into_iter().filter(|metric| metric.need(needs).is_some())
    {
        let figure = design.figure(metric);
        assert_eq!(figure.meets(needs), Some(true), "{title}");
        assert!(effect.contains(&figure.text()), "{effect}");
    }

    // No other figure turns bad, and the description mentions each one that gets worse.
    for (old, new) in before.availability.figures.iter().zip(&proposal.figures.figures) {
        assert!(old.is_bad() || !new.is_bad(), "{title}: {new:?}");

        // A figure got worse if it fails a need that is set to its old value.
        let mut as_before = AvailabilityLimits::default();
        old.metric.set_need(&mut as_before, old.value.duration());
        let got_worse = new.meets(&as_before) == Some(false);
        if got_worse && new.text() != old.text() {
            assert!(effect.contains(&new.text()), "{effect} omits {new:?}");
        }
    }

    // Only the settings of the preset have changed.
    let mut restored = saved.scenario;
    restored.service.preset.clone_from(&before.scenario.service.preset);
    assert_eq!(restored, before.scenario, "{title}");
}

#[test]
fn every_library_gets_confirmed_settings_or_a_limit() {
    let mut conflicts = Vec::new();
    for name in Preset::names() {
        let design = Measured::new(&library(&json!(name), "4s"));
        assert!(
            design.availability.figures.iter().all(|figure| figure.value != FigureValue::Unknown),
            "{name}"
        );
        for needs in [json!({ "failover": "22s" }), json!({ "pause_tolerance": "45s" })] {
            match design.tune(&needs) {
                Tuning::Met => assert_eq!(
                    design.availability.shortfalls(&limits(&needs)),
                    Vec::<String>::new()
                ),
                Tuning::Found(proposal) => confirm(&design, &proposal, &limits(&needs)),
                Tuning::Conflict { .. } => conflicts.push(name),
            }
        }
    }
    assert_eq!(conflicts, ["consul-session", "kafka-controller", "terraform-s3"]);
}

#[test]
fn the_proposal_is_the_fix_of_the_public_report() {
    struct Case {
        preset: Value,
        work: &'static str,
        needs: Value,
        title: &'static str,
    }

    let patroni = json!({ "name": "patroni", "ttl": 120, "loop_wait": 20, "retry_timeout": 10 });
    let cases = [
        Case {
            preset: openshift("controller-runtime"),
            work: "4s",
            needs: json!({ "clean_failover": "60s" }),
            title: "Set `LeaderElectionReleaseOnCancel=true`",
        },
        Case {
            preset: patroni,
            work: "4s",
            needs: json!({ "outage_tolerance": "40s" }),
            title: "Set `retry_timeout=45`",
        },
        Case {
            preset: json!("kafka-consumer"),
            work: "7m",
            needs: json!({ "pause_tolerance": "30s" }),
            title: "Set `max.poll.interval.ms=480000`",
        },
        Case {
            preset: json!({ "name": "redisson", "leaseTime": 10 }),
            work: "20s",
            needs: json!({ "pause_tolerance": "5s" }),
            title: "Drop `leaseTime`",
        },
    ];

    for Case { preset, work, needs, title } in cases {
        assert_eq!(Measured::new(&library(&preset, work)).answer(&needs), [title]);
    }
}

#[test]
fn conflicting_needs_get_an_option_for_each_side() {
    let design = Measured::new(&library(&json!("controller-runtime"), "4s"));
    let needs = json!({ "failover": "20s", "outage_tolerance": "60s" });
    // The first text is the sentence about the conflict.
    assert_eq!(
        design.answer(&needs)[1..],
        ["Set `RetryPeriod=1s`", "Set `LeaseDuration=80s` and `RenewDeadline=70s`"]
    );
}

#[test]
fn an_option_that_gives_up_a_need_that_was_met_says_so() {
    let design = Measured::new(&library(&json!("controller-runtime"), "4s"));
    let needs = json!({ "failover": "30s", "outage_tolerance": "60s" });
    let Tuning::Conflict { closest, .. } = design.tune(&needs) else { panic!("no conflict") };
    assert!(plain(&closest[0].effect).ends_with("no longer fail over within 30 s."));
}

#[test]
fn a_quick_handover_lowers_lock_at_least_for() {
    let preset = json!({ "name": "shedlock", "lockAtMostFor": "30m", "lockAtLeastFor": "30s" });
    let answer = Measured::new(&library(&preset, "4s")).answer(&json!({ "clean_failover": "10s" }));
    assert!(answer[0].starts_with("Set `lockAtLeastFor="), "{answer:?}");
}

#[test]
fn needs_that_leave_little_room_get_a_value_that_is_not_round() {
    let design = Measured::new(&library(&json!("etcd-concurrency"), "4s"));
    let needs = json!({ "failover": "39s", "pause_tolerance": "24.5s" });
    assert_eq!(design.answer(&needs), ["Set `WithTTL=38`"]);
}

#[test]
fn an_impossible_need_gets_the_limit_and_the_closest_settings() {
    let azure = Measured::new(&library(&json!("azure-storage-blob"), "4s"));
    let expected = [
        "We found no settings that fail over within 0 s. \
         Azure accepts no `lease_duration` shorter than 15 s.",
        "Set `lease_duration=15`",
    ];
    assert_eq!(azure.answer(&json!({ "failover": "0s" })), expected);

    let long_job = Measured::new(&library(&json!("azure-storage-blob"), "2m"));
    assert_eq!(
        long_job.answer(&json!({ "failover": "20s" })),
        ["Set `lease_duration=15` and `renew=5s`"]
    );

    let bare = json!({
        "leaseline": 1,
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "work": "4s" }] }],
    });
    let bare = Measured::new(&bare);
    assert!(bare.answer(&json!({ "failover": "3s" }))[0].ends_with("longer than the job (4 s)."));
    assert!(bare.answer(&json!({ "pause_tolerance": "720h" }))[0].contains("beyond what"));
}

#[test]
fn without_a_preset_the_ttl_or_the_election_timeout_changes() {
    let clients = json!([{ "name": "A", "steps": [{ "acquire": {} }] }]);
    let lock = json!({ "leaseline": 1, "service": { "system": "kubernetes" }, "clients": clients });
    let replicas = ["A", "B", "C"].map(|name| json!({ "name": name }));
    let group = json!({
        "leaseline": 1,
        "clients": [{ "name": "reader" }],
        "group": { "replicas": replicas },
    });
    for (file, title) in [
        (lock, "Set `LeaseDuration` to 35 s and scale the timers that must fit into it"),
        (group, "Set the election timeout to 25 s and the heartbeat interval to 2.5 s"),
    ] {
        assert_eq!(Measured::new(&file).answer(&json!({ "pause_tolerance": "21s" })), [title]);
    }
}

/// `./dev needs-check` tries hundreds of such needs.
#[test]
fn needs_that_leave_little_room_are_met() {
    for (preset, needs) in [
        ("etcd-concurrency", json!({ "failover": "45s", "outage_tolerance": "20s" })),
        ("controller-runtime", json!({ "failover": "30s", "pause_tolerance": "20s" })),
        ("node-redlock", json!({ "failover": "61s", "pause_tolerance": "50s" })),
    ] {
        let design = fixtures::answers(preset, Work::Failover, "4s").design().unwrap();
        let tuning =
            availability::tune(&design, &limits(&needs), &availability::measure(&design).unwrap())
                .unwrap();
        assert!(matches!(tuning, Tuning::Found(_)), "{preset}: {tuning:?}");
    }
}

#[test]
fn a_long_session_raises_the_servers_maximum_and_leaves_its_tick_alone() {
    let design = fixtures::answers("curator", Work::Failover, "4s").design().unwrap();
    let needs = limits(&json!({ "outage_tolerance": "5m" }));
    let tuning =
        availability::tune(&design, &needs, &availability::measure(&design).unwrap()).unwrap();
    let Tuning::Found(proposal) = tuning else { panic!("{tuning:?}") };
    assert!(proposal.title.contains("maxSessionTimeout"), "{}", proposal.title);
    assert!(!proposal.title.contains("tickTime"), "{}", proposal.title);
}
