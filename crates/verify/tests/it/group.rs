//! Groups of replicas: their scenarios in the gallery and in `scenarios/group/`, the schedules that were
//! worked out by hand, and random ones.

use leaseline::property::{Report, compare};
use leaseline::protocol::{ReadMode, ReplicaRole};
use leaseline::scenario::{Document, Scenario, Simulator, compile, gallery, print, simulate};
use leaseline::time::Instant;
use leaseline::trace::{self, RunInfo, Trace};
use leaseline_draw::view::{Layout, Scene, px};

use leaseline_verify::files;
use leaseline_verify::raft_schedules::{Dropped, checked, plan};

struct Run {
    run_info: RunInfo,
    trace: Trace,
    report: Report,
}

fn run(scenario: &Scenario) -> Run {
    let compiled = compile(scenario).expect("it can be run");
    assert_eq!(compiled.warnings, [""; 0]);
    let plan = compiled.plan;
    let trace = simulate(&plan);
    let report = Report::new(&plan.run_info, &plan.config(), &trace);
    Run { run_info: plan.run_info, trace, report }
}

/// Every file, with its name.
pub(crate) fn documents() -> Vec<(String, Document)> {
    let files = files::below("scenarios/group").into_iter().map(|file| {
        let text = files::read(&file);
        (file, text)
    });
    let gallery = gallery().iter().map(|entry| (entry.name.to_owned(), entry.json.to_owned()));
    let read = |(file, text): (String, String)| {
        let document = Document::parse(&text);
        let document = document.unwrap_or_else(|errors| panic!("{file}:\n{errors}"));
        document.scenario.group.is_some().then_some((file, document))
    };
    let all: Vec<_> = files.chain(gallery).filter_map(read).collect();
    assert!(!all.is_empty());
    all
}

#[test]
fn every_scenario_and_variant_comes_to_what_is_expected() {
    let mut wrong = Vec::new();
    for (file, document) in documents() {
        assert!(!document.scenario.title.is_empty() && !document.scenario.summary.is_empty());
        let variants = document.variants.iter();
        let variants = variants.map(|it| (it.name.as_str(), &it.scenario, it.expect.as_ref()));
        let base = ("", &document.scenario, document.expect.as_ref());
        for (name, scenario, expect) in [base].into_iter().chain(variants) {
            let expect = expect.unwrap_or_else(|| panic!("{file} {name} expects nothing"));
            let run = run(scenario);
            let differences = compare(expect, &run.report, &run.run_info);
            wrong.extend(differences.iter().map(|it| format!("{file} {name}: {it}")));
            let printed = Document::from_value(print(scenario)).expect("it reads back");
            assert_eq!(printed.scenario, *scenario);
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// What is worked out by hand for a schedule, in microseconds.
struct Schedule {
    file: &'static str,
    /// The last round that a majority answered: when it was sent and answered, and when the lease ends.
    lease: [u64; 3],
    /// When the followers' promises to the old leader end.
    promises: [u64; 2],
    /// When the next leader asks who would vote for it, and when it leads.
    election: [u64; 2],
    /// When the write is committed and confirmed.
    write: [u64; 2],
    /// When the last read is sent, and when its answer arrives.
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
fn schedules_come_out_as_worked_out_by_hand() {
    for schedule in SCHEDULES {
        let text = files::read(&format!("scenarios/{}.json", schedule.file));
        let run = run(&Document::parse(&text).expect("it is valid").scenario);
        let group = run.report.history.group.expect("it has a group");
        let [a, b, c] = run.run_info.nodes().collect::<Vec<_>>()[..] else {
            panic!("three replicas")
        };
        let name = schedule.file;

        let lease = group.leases.iter().rfind(|it| it.leader == a).expect("A has a lease");
        let lease = [lease.range.from, lease.answered, lease.range.to].map(Instant::micros);
        assert_eq!(lease, schedule.lease, "{name}: lease");
        let promise = |replica| {
            let mut promises =
                group.promises.iter().filter(|it| it.replica == replica && it.leader == a);
            promises.next_back().expect("it has heard from A").range.to.micros()
        };
        assert_eq!([promise(b), promise(c)], schedule.promises, "{name}: promises");
        let since = |role| {
            let mut roles = group.roles.iter().filter(|it| it.replica == b && it.role == role);
            roles.next().expect("B stands and leads").range.from.micros()
        };
        let election = [ReplicaRole::Candidate, ReplicaRole::Leader].map(since);
        assert_eq!(election, schedule.election, "{name}: election");
        let write = group.operations.iter().find(|it| it.is_write).expect("a write");
        let committed = group.writes[0].at.micros();
        let confirmed = write.answered.expect("it is confirmed").micros();
        assert_eq!([committed, confirmed], schedule.write, "{name}: write");
        let read = group.reads().next_back().expect("a read");
        let read = [read.sent, read.answered.expect("it is answered")].map(Instant::micros);
        assert_eq!(read, schedule.read, "{name}: read");
    }
}

/// What happened, without the heartbeats, and what is said of it.
fn told(run: &Run) -> String {
    let mut text = format!("{}: {}\n", run.report.verdict.word(), run.report.sentence);
    for link in &run.report.chain {
        text += &format!("- {}\n", link.sentence);
    }
    for finding in &run.report.findings {
        text += &format!("[{}] {}\n", finding.id.word(), finding.sentence);
    }
    text.push('\n');
    let listing = trace::listing(&run.run_info, &run.trace, &run.report.history);
    let beats =
        [": I lead, term", ": yes, term", "votes for nobody but", "hears from", "never gets"];
    let lines = listing.lines().filter(|line| !beats.iter().any(|beat| line.contains(beat)));
    lines.for_each(|line| text += &format!("{line}\n"));
    text.replace('\u{a0}', " ")
}

/// Read before they were accepted; see `golden.rs`.
#[test]
fn golden_schedules() {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path("golden/group");
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    for schedule in SCHEDULES {
        let text = files::read(&format!("scenarios/{}.json", schedule.file));
        let document = Document::parse(&text).expect("it is valid");
        settings.bind(|| insta::assert_snapshot!(schedule.file, told(&run(&document.scenario))));
    }
}

/// A sample of what `./dev raft-check` runs: Raft keeps its promises, and which reads can be stale.
#[test]
fn random_schedules_keep_rafts_promises() {
    const SCHEDULES: u64 = 60;
    let mut simulator = Simulator::default();
    for reads in ReadMode::ALL {
        let (mut answered, mut elections, mut stale) = (0, 0, 0);
        for seed in 0..SCHEDULES {
            let plan = plan(&mut fastrand::Rng::with_seed(seed), reads, &Dropped::default());
            let outcome = checked(&mut simulator, &plan);
            answered += outcome.n_answered;
            elections += outcome.n_elections;
            stale += outcome.stale_reads;
        }
        assert!(
            answered > 500 && elections > 50,
            "{reads:?}: {answered} answers, {elections} leaders"
        );
        match reads {
            ReadMode::ReadIndex | ReadMode::Lease | ReadMode::Log => {
                assert_eq!(stale, 0, "{reads:?}")
            }
            ReadMode::Local => assert!(stale > 0, "nothing protects a local read"),
            // Rare; `scenarios/partitioned-leader.json` has one.
            ReadMode::LeaseWithoutClock => {}
        }
    }
}

/// Everything that is wrong with a group is told, each with its place and what is allowed.
#[test]
fn errors_name_the_place_and_what_is_allowed() {
    let wrong = r#"{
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
service: cannot stand beside a group of replicas: there is no lock service then
group.replicas: must be 3 to 7 replicas (found 2)
group.replicas[1].clock.rate_ppm: must be from -500000 to 500000 (found 600000)
group.heartbeat: must be shorter than the election timeout, 1s (found \"2s\")
group.drift_allowance_ppm: must be at most 500000 (found 500001)
group.writes_to: names a resource, and there is none (found \"disk\")
group.start.term: must be at least 1 where there is a leader (found 0)
group.start.followers[0].name: must not be the leader (found \"A\")
group.start.followers[1].first_timeout: must be at least the election timeout, 1s (found \"900ms\")
group.start.followers[2].name: must be named once (found \"B\" a second time)
group.transfers[0].to: must be \"B\" (found \"A\")
group.transfers[1].to: must be the name of a node: \"A\" or \"B\" (found \"X\")
group.transfers[1].from: may hand over once (found \"A\" a second time)
clients[0].connects_to: must be the name of a node: \"A\" or \"B\" (found \"D\")
clients[0].steps[0].acquire: needs a lock service, and the scenario has a group of replicas instead
faults[0].service: needs a lock service, and the scenario has a group of replicas: a replica can be paused or crash
faults[1].crash.restart_after: must be omitted: a client of a group does not come back";
    let errors = Document::parse(wrong).expect_err("it is wrong").to_string();
    assert_eq!(errors, expected);
}

#[test]
fn no_text_of_the_drawing_leaves_it() {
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
