//! Tests Raft groups with scenario files, hand-computed schedules and random schedules.

use leaseline_draw::view::{Layout, Scene, px};
use leaseline_engine::scenario::{Document, Scenario, print};
use leaseline_engine::sim::protocol::{ReadMode, ReplicaRole};
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Run, trace};
use leaseline_verify::fixtures::{
    NamedDocument, Version, documents_in, gallery_documents, load, versions,
};
use leaseline_verify::raft_schedules::check_schedules;
use serde_json::json;

use crate::golden::snapshot_settings;

fn run(scenario: &Scenario) -> Run {
    let run = scenario.run().expect("the scenario compiles");
    assert_eq!(run.warnings, []);
    run
}

/// Returns every Raft scenario in the gallery and `scenarios/group/`.
pub(crate) fn documents() -> Vec<NamedDocument> {
    let all = documents_in("scenarios/group").chain(gallery_documents());
    let groups: Vec<_> = all.filter(|file| file.document.scenario.group.is_some()).collect();
    assert!(!groups.is_empty());
    groups
}

#[test]
fn every_scenario_and_variant_meets_its_expectations() {
    let mut failures = Vec::new();
    for NamedDocument { name, document } in documents() {
        assert!(!document.scenario.title.is_empty() && !document.scenario.summary.is_empty());
        for Version { variant, scenario, expect } in versions(&document) {
            let expect = expect.unwrap_or_else(|| panic!("{name} {variant} has no `expect` block"));
            let run = run(scenario);
            let differences = run.check(expect);
            failures.extend(
                differences.iter().map(|difference| format!("{name} {variant}: {difference}")),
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
    /// A's lease from its last heartbeat to reach a quorum.
    lease: Lease,
    /// The expiry of each follower's promise not to vote to replace A.
    promises: Promises,
    /// The election of B.
    election: Election,
    write: Write,
    /// The last read.
    read: Read,
}

#[derive(Debug, PartialEq, Eq)]
struct Lease {
    sent: u64,
    acknowledged: u64,
    expires: u64,
}

#[derive(Debug, PartialEq, Eq)]
struct Promises {
    of_b: u64,
    of_c: u64,
}

#[derive(Debug, PartialEq, Eq)]
struct Election {
    pre_vote_starts: u64,
    won: u64,
}

#[derive(Debug, PartialEq, Eq)]
struct Write {
    committed: u64,
    acknowledged: u64,
}

#[derive(Debug, PartialEq, Eq)]
struct Read {
    sent: u64,
    answered: u64,
}

impl Schedule {
    fn run(&self) -> Run {
        run(&load(&format!("scenarios/{}.json", self.file)).scenario)
    }
}

/// In each of these runs, the leader A is replaced by B.
const SCHEDULES: [Schedule; 3] = [
    Schedule {
        file: "drift-within-allowance",
        lease: Lease { sent: 200_000, acknowledged: 204_000, expires: 1_109_090 },
        promises: Promises { of_b: 1_154_381, of_c: 602_000 },
        election: Election { pre_vote_starts: 1_173_429, won: 1_181_429 },
        write: Write { committed: 1_185_429, acknowledged: 1_187_429 },
        read: Read { sent: 1_060_000, answered: 1_065_000 },
    },
    Schedule {
        file: "leader-paused",
        lease: Lease { sent: 200_000, acknowledged: 204_000, expires: 1_109_090 },
        promises: Promises { of_b: 1_202_000, of_c: 1_202_000 },
        election: Election { pre_vote_starts: 1_222_000, won: 1_230_000 },
        write: Write { committed: 1_234_000, acknowledged: 1_236_000 },
        // Half a millisecond of work is left when A wakes.
        read: Read { sent: 1_500_000, answered: 1_652_500 },
    },
    Schedule {
        file: "fast-follower-clock",
        lease: Lease { sent: 200_000, acknowledged: 204_000, expires: 1_109_090 },
        promises: Promises { of_b: 971_231, of_c: 602_000 },
        election: Election { pre_vote_starts: 986_616, won: 994_616 },
        write: Write { committed: 998_616, acknowledged: 1_000_616 },
        read: Read { sent: 1_060_000, answered: 1_065_000 },
    },
];

#[test]
fn schedules_match_hand_computed_times() {
    for schedule in SCHEDULES {
        let run = schedule.run();
        let group = run.report.history.group.expect("a Raft group");
        let [a, b, c] = run.plan.run_info.nodes().collect::<Vec<_>>()[..] else {
            panic!("three replicas")
        };
        let name = schedule.file;

        let lease = group.leases.iter().rfind(|lease| lease.leader == a).expect("A has a lease");
        let lease = Lease {
            sent: lease.range.from.micros(),
            acknowledged: lease.acked_at.micros(),
            expires: lease.range.to.micros(),
        };
        assert_eq!(lease, schedule.lease, "{name}: lease");

        let promise = |replica| {
            let mut promises = group
                .promises
                .iter()
                .filter(|promise| promise.replica == replica && promise.leader == a);
            promises.next_back().expect("a promise to A").range.to.micros()
        };
        assert_eq!(
            Promises { of_b: promise(b), of_c: promise(c) },
            schedule.promises,
            "{name}: promises"
        );

        let role_start = |role| {
            let mut roles =
                group.roles.iter().filter(|span| span.replica == b && span.role == role);
            roles.next().expect("B campaigns and wins").range.from.micros()
        };
        let election = Election {
            pre_vote_starts: role_start(ReplicaRole::Candidate),
            won: role_start(ReplicaRole::Leader),
        };
        assert_eq!(election, schedule.election, "{name}: election");

        let write = group.operations.iter().find(|operation| operation.is_write).expect("a write");
        let committed = group.writes[0].at.micros();
        let acknowledged = write.completed_at.expect("the write is acknowledged").micros();
        assert_eq!(Write { committed, acknowledged }, schedule.write, "{name}: write");

        let read = group.reads().next_back().expect("a read");
        let answered = read.completed_at.expect("a response").micros();
        assert_eq!(Read { sent: read.sent_at.micros(), answered }, schedule.read, "{name}: read");
    }
}

/// Formats the report and the event listing, omitting heartbeats.
fn format_run(run: &Run) -> String {
    let mut text = String::new();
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
    for line in lines {
        text += &format!("{line}\n");
    }
    plain(&text)
}

/// See `golden.rs` for how to update the snapshots.
#[test]
fn golden_schedules() {
    let settings = snapshot_settings("golden/group");
    for schedule in SCHEDULES {
        settings.bind(|| insta::assert_snapshot!(schedule.file, format_run(&schedule.run())));
    }
}

/// Runs a small sample of `./dev raft-check`.
#[test]
fn random_schedules_satisfy_raft_safety_properties() {
    const SCHEDULE_COUNT: u64 = 60;

    for read_mode in ReadMode::ALL {
        let totals = check_schedules(read_mode, SCHEDULE_COUNT);
        // Schedules in which little happens would satisfy the properties too easily.
        assert!(
            totals.response_count > 500 && totals.election_count > 50,
            "{read_mode:?}: {totals:?}"
        );

        let stale = totals.stale_schedule_count;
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
    let invalid = json!({
        "leaseline": 1,
        "service": { "ttl": "5s" },
        "group": {
            "replicas": [{ "name": "A" }, { "name": "B", "clock": { "rate_ppm": 600000 } }],
            "heartbeat": "2s",
            "drift_allowance_ppm": 500001,
            "writes_to": "disk",
            "start": {
                "leader": "A",
                "term": 0,
                "followers": [
                    { "name": "A" },
                    { "name": "B", "first_timeout": "900ms" },
                    { "name": "B" },
                ],
            },
            "transfers": [
                { "at": "1s", "from": "A", "to": "A" },
                { "at": "2s", "from": "A", "to": "X" },
            ],
        },
        "clients": [
            { "name": "P", "connects_to": "D", "steps": [{ "acquire": {} }, { "read": {} }] },
        ],
        "faults": [
            { "at": "1s", "service": "stall" },
            { "at": "1s", "crash": { "process": "P", "restart_after": "1s" } },
        ],
    });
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
    let errors =
        Document::parse(&invalid.to_string()).expect_err("the scenario is invalid").to_string();
    assert_eq!(errors, expected);
}

#[test]
fn labels_stay_inside_the_drawing() {
    /// The number of pixels by which a drawing may exceed the width of its timeline.
    const MAX_OVERHANG: i32 = 60;

    for NamedDocument { name, document } in documents() {
        let run = document.scenario.run().unwrap();
        // The widths of the timeline on a phone and on a desktop.
        for width in [390, 1034] {
            let scene = Scene::new(&run, &Layout::full(width));
            let bounds = scene.frame.bounds();
            assert!(bounds.w <= px(width as i32 + MAX_OVERHANG), "{name}: {bounds:?}");
            for label in scene.labels() {
                assert!(bounds.covers(label.area()), "{name}, {width}: {label:?}");
            }
        }
    }
}
