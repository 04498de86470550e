//! Tests Raft groups with scenario files, hand-computed schedules and random schedules.

use leaseline::course::gallery::gallery;
use leaseline::report::compare;
use leaseline::run::Simulator;
use leaseline::scenario::{Document, Scenario, print};
use leaseline::sim::protocol::{ReadMode, ReplicaRole};
use leaseline::sim::time::Instant;
use leaseline::{Run, trace};
use leaseline_draw::view::{Layout, Scene, px};

use leaseline_verify::files;
use leaseline_verify::raft_schedules::{DroppedAssumptions, plan, run_and_check};

fn run(scenario: &Scenario) -> Run {
    let run = scenario.run().expect("the scenario compiles");
    assert_eq!(run.warnings, [""; 0]);
    run
}

/// Returns every Raft scenario in the gallery and `scenarios/group/`, with its name.
pub(crate) fn documents() -> Vec<(String, Document)> {
    let files = files::walk("scenarios/group").into_iter().map(|file| {
        let text = files::read(&file);
        (file, text)
    });
    let gallery = gallery().iter().map(|entry| (entry.name.to_owned(), entry.json.to_owned()));
    let parse = |(file, text): (String, String)| {
        let document = Document::parse(&text);
        let document = document.unwrap_or_else(|errors| panic!("{file}:\n{errors}"));
        document.scenario.group.is_some().then_some((file, document))
    };
    let all: Vec<_> = files.chain(gallery).filter_map(parse).collect();
    assert!(!all.is_empty());
    all
}

#[test]
fn every_scenario_and_variant_meets_its_expectations() {
    let mut failures = Vec::new();
    for (file, document) in documents() {
        assert!(!document.scenario.title.is_empty() && !document.scenario.summary.is_empty());
        let variants = document.variants.iter();
        let variants = variants
            .map(|variant| (variant.name.as_str(), &variant.scenario, variant.expect.as_ref()));
        let base = ("", &document.scenario, document.expect.as_ref());
        for (name, scenario, expect) in [base].into_iter().chain(variants) {
            let expect = expect.unwrap_or_else(|| panic!("{file} {name} has no `expect` block"));
            let run = run(scenario);
            let differences = compare(expect, &run.report, &run.plan.run_info);
            failures.extend(
                differences.iter().map(|difference| format!("{file} {name}: {difference}")),
            );
            let printed = Document::from_value(print(scenario)).expect("a printed scenario parses");
            assert_eq!(printed.scenario, *scenario);
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// The hand-computed event times of a scenario, in microseconds.
struct Schedule {
    file: &'static str,
    /// The last heartbeat to reach a quorum: send time, acknowledgment time and lease expiry.
    lease: [u64; 3],
    /// The expiry of each follower's promise not to vote to replace the old leader.
    promises: [u64; 2],
    /// The times at which the next leader starts its pre-vote and wins the election.
    election: [u64; 2],
    /// The commit time and acknowledgment time of the write.
    write: [u64; 2],
    /// The request time and response time of the last read.
    read: [u64; 2],
}

const SCHEDULES: [Schedule; 3] = [
    Schedule {
        file: "drift-within-allowance",
        lease: [200_000, 204_000, 1_109_090],
        promises: [1_154_381, 602_000],
        election: [1_173_429, 1_181_429],
        write: [1_185_429, 1_187_429],
        read: [1_060_000, 1_065_000],
    },
    Schedule {
        file: "leader-paused",
        lease: [200_000, 204_000, 1_109_090],
        promises: [1_202_000, 1_202_000],
        election: [1_222_000, 1_230_000],
        write: [1_234_000, 1_236_000],
        // Half a millisecond of work is left when A wakes.
        read: [1_500_000, 1_652_500],
    },
    Schedule {
        file: "fast-follower-clock",
        lease: [200_000, 204_000, 1_109_090],
        promises: [971_231, 602_000],
        election: [986_616, 994_616],
        write: [998_616, 1_000_616],
        read: [1_060_000, 1_065_000],
    },
];

#[test]
fn schedules_match_hand_computed_times() {
    for schedule in SCHEDULES {
        let text = files::read(&format!("scenarios/{}.json", schedule.file));
        let run = run(&Document::parse(&text).expect("a valid scenario").scenario);
        let group = run.report.history.group.expect("a Raft group");
        let [a, b, c] = run.plan.run_info.nodes().collect::<Vec<_>>()[..] else {
            panic!("three replicas")
        };
        let name = schedule.file;

        let lease = group.leases.iter().rfind(|lease| lease.leader == a).expect("A has a lease");
        let lease = [lease.range.from, lease.acked_at, lease.range.to].map(Instant::micros);
        assert_eq!(lease, schedule.lease, "{name}: lease");
        let promise = |replica| {
            let mut promises = group
                .promises
                .iter()
                .filter(|promise| promise.replica == replica && promise.leader == a);
            promises.next_back().expect("a promise to A").range.to.micros()
        };
        assert_eq!([promise(b), promise(c)], schedule.promises, "{name}: promises");
        let role_start = |role| {
            let mut roles =
                group.roles.iter().filter(|span| span.replica == b && span.role == role);
            roles.next().expect("B campaigns and wins").range.from.micros()
        };
        let election = [ReplicaRole::Candidate, ReplicaRole::Leader].map(role_start);
        assert_eq!(election, schedule.election, "{name}: election");
        let write = group.operations.iter().find(|operation| operation.is_write).expect("a write");
        let committed_at = group.writes[0].at.micros();
        let acked_at = write.completed_at.expect("the write is acknowledged").micros();
        assert_eq!([committed_at, acked_at], schedule.write, "{name}: write");
        let read = group.reads().next_back().expect("a read");
        let read = [read.sent_at, read.completed_at.expect("a response")].map(Instant::micros);
        assert_eq!(read, schedule.read, "{name}: read");
    }
}

/// Formats the report and the event listing, omitting heartbeats.
fn format_run(run: &Run) -> String {
    let mut text = format!("{}: {}\n", run.report.verdict.keyword(), run.report.headline);
    for link in &run.report.chain {
        text += &format!("- {}\n", link.sentence);
    }
    for finding in &run.report.findings {
        text += &format!("[{}] {}\n", finding.id.keyword(), finding.sentence);
    }
    text.push('\n');
    let listing = trace::listing(&run.plan.run_info, &run.trace, &run.report.history);
    let heartbeat_patterns = [
        ": heartbeat, term",
        ": acknowledged, term",
        "will not vote to replace",
        "hears from",
        "never receives",
    ];
    let lines = listing
        .lines()
        .filter(|line| !heartbeat_patterns.iter().any(|pattern| line.contains(pattern)));
    lines.for_each(|line| text += &format!("{line}\n"));
    text.replace('\u{a0}', " ")
}

/// See `golden.rs` for how to update the snapshots.
#[test]
fn golden_schedules() {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path("golden/group");
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    for schedule in SCHEDULES {
        let text = files::read(&format!("scenarios/{}.json", schedule.file));
        let document = Document::parse(&text).expect("a valid scenario");
        settings
            .bind(|| insta::assert_snapshot!(schedule.file, format_run(&run(&document.scenario))));
    }
}

/// Runs a small sample of `./dev raft-check`.
#[test]
fn random_schedules_satisfy_raft_safety_properties() {
    const SCHEDULE_COUNT: u64 = 60;
    let mut simulator = Simulator::default();
    for read_mode in ReadMode::ALL {
        let mut responses = 0;
        let mut elections = 0;
        let mut stale = 0;
        for seed in 0..SCHEDULE_COUNT {
            let plan = plan(
                &mut fastrand::Rng::with_seed(seed),
                read_mode,
                &DroppedAssumptions::default(),
            );
            let stats = run_and_check(&mut simulator, &plan);
            responses += stats.response_count;
            elections += stats.election_count;
            stale += stats.stale_reads;
        }
        assert!(
            responses > 500 && elections > 50,
            "{read_mode:?}: {responses} responses, {elections} leaders"
        );
        match read_mode {
            ReadMode::ReadIndex | ReadMode::Lease | ReadMode::Log => {
                assert_eq!(stale, 0, "{read_mode:?}")
            }
            ReadMode::Local => assert!(stale > 0, "nothing protects a local read"),
            // Stale reads are too rare for this sample; see `scenarios/partitioned-leader.json`.
            ReadMode::LeaseWithoutClock => {}
        }
    }
}

#[test]
fn errors_include_the_path_and_allowed_values() {
    let invalid = r#"{
        "leaseline": 1,
        "service": { "ttl": "5s" },
        "group": {
            "replicas": [{ "name": "A" }, { "name": "B", "clock": { "rate_ppm": 600000 } }],
            "heartbeat": "2s", "drift_allowance_ppm": 500001,
            "writes_to": "disk",
            "start": {
                "leader": "A", "term": 0,
                "followers": [{ "name": "A" }, { "name": "B", "first_timeout": "900ms" }, { "name": "B" }]
            },
            "transfers": [{ "at": "1s", "from": "A", "to": "A" }, { "at": "2s", "from": "A", "to": "X" }]
        },
        "clients": [{ "name": "P", "connects_to": "D", "steps": [{ "acquire": {} }, { "read": {} }] }],
        "faults": [
            { "at": "1s", "service": "stall" },
            { "at": "1s", "crash": { "process": "P", "restart_after": "1s" } }
        ]
    }"#;
    let expected = "\
service: is not allowed with a Raft group, which replaces the lock service
group.replicas: must have 3 to 7 replicas (found 2)
group.replicas[1].clock.rate_ppm: must be from -500000 to 500000 (found 600000)
group.heartbeat: must be shorter than the election timeout, 1s (found \"2s\")
group.drift_allowance_ppm: must be at most 500000 (found 500001)
group.writes_to: must name a resource, but the scenario has none (found \"disk\")
group.start.term: must be at least 1 if there is a leader (found 0)
group.start.followers[0].name: must not be the leader (found \"A\")
group.start.followers[1].first_timeout: must be at least the election timeout, 1s (found \"900ms\")
group.start.followers[2].name: duplicate follower \"B\"
group.transfers[0].to: must be \"B\" (found \"A\")
group.transfers[1].to: must be the name of a node: \"A\" or \"B\" (found \"X\")
group.transfers[1].from: can transfer leadership only once (found \"A\" again)
clients[0].connects_to: must be the name of a node: \"A\" or \"B\" (found \"D\")
clients[0].steps[0].acquire: requires a lock service, but the scenario has a Raft group
faults[0].service: requires a lock service; in a Raft group, pause or crash a replica
faults[1].crash.restart_after: must be omitted: clients of a Raft group cannot restart";
    let errors = Document::parse(invalid).expect_err("the scenario is invalid").to_string();
    assert_eq!(errors, expected);
}

#[test]
fn labels_stay_inside_the_drawing() {
    for (file, document) in documents() {
        let run = document.scenario.run().unwrap();
        for width in [390, 1034] {
            let scene = Scene::new(&run, &Layout::full(width));
            let bounds = scene.frame.bounds();
            assert!(bounds.w <= px(width as i32 + 60), "{file}: {bounds:?}");
            for label in scene.labels() {
                assert!(bounds.covers(label.area()), "{file}, {width}: {label:?}");
            }
        }
    }
}
