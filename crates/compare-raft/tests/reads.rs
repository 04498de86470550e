//! Checks that the Raft model and raft-rs agree on stale reads, in both raft-rs read modes.

use leaseline_compare_raft::{ELECTION_TICKS, Fault, Group, ReadResult};
use leaseline_engine::scenario::Document;
use raft::ReadOnlyOption;

/// The length of a raft-rs tick in the model.
const TICK_MS: usize = 100;
/// The tick at which the fault starts.
const FAULT_START_TICK: usize = 3;
const FAULT_START_MS: usize = FAULT_START_TICK * TICK_MS;

/// Reads from raft-rs `ticks` ticks after the fault starts. A write is committed as soon as a new
/// leader is elected.
fn read_from_raft_rs(read_mode: ReadOnlyOption, leader_fault: Fault, ticks: usize) -> ReadResult {
    let mut group = Group::new(read_mode);
    for _ in 0..FAULT_START_TICK {
        group.tick();
    }
    group.inject(leader_fault);

    let mut last_write = None;
    for _ in 0..ticks {
        group.tick();
        last_write = last_write.or_else(|| group.write());
    }
    group.read(last_write)
}

/// The parts of a scenario file that depend on the fault, as JSON. Unused parts are empty.
#[derive(Default)]
struct FaultJson {
    leader_pause: String,
    partitions: String,
    transfer: String,
    /// An extra client, whose read A is serving when its pause starts. It has a trailing comma.
    early_client: String,
}

impl FaultJson {
    /// Describes a fault of the leader, A, in a run that reads `ticks` ticks after the fault
    /// starts.
    fn new(fault: Fault, ticks: usize) -> Self {
        // Cut only the links between replicas, so that clients can still reach A.
        let cut = |links: [&str; 2]| {
            links
                .map(|link| {
                    format!(r#"{{ "at": "{FAULT_START_MS}ms", "partition": {{ {link} }} }}"#)
                })
                .join(", ")
        };
        match fault {
            Fault::Healthy => Self::default(),
            Fault::Partition => Self {
                partitions: cut([r#""between": ["A", "B"]"#, r#""between": ["A", "C"]"#]),
                ..Self::default()
            },
            Fault::LeaderTransfer => Self {
                partitions: cut([r#""from": "B", "to": "A""#, r#""from": "C", "to": "A""#]),
                transfer: format!(r#"{{ "at": "{FAULT_START_MS}ms", "from": "A", "to": "B" }}"#),
                ..Self::default()
            },
            Fault::Pause => {
                // The pause ends when the read arrives, which takes 1 ms.
                let pause_ms = ticks * TICK_MS + 1;
                // Pause A in the middle of a read, so that it serves clients before peers when it
                // resumes.
                let starts = format!("{}.5ms", FAULT_START_MS - 2);
                Self {
                    leader_pause: format!(
                        r#"{{ "at": "{FAULT_START_MS}ms", "for": "{pause_ms}ms" }}"#
                    ),
                    early_client: format!(
                        r#"{{ "name": "early", "starts": "{starts}",
                              "steps": [{{ "read": {{}} }}] }},"#
                    ),
                    ..Self::default()
                }
            }
        }
    }
}

/// Runs the same schedule as [`read_from_raft_rs`] in the simulator.
fn read_from_model(read_mode: &str, leader_fault: Fault, ticks: usize) -> ReadResult {
    let FaultJson { leader_pause, partitions, transfer, early_client } =
        FaultJson::new(leader_fault, ticks);
    // After a transfer, there is a new leader without waiting for an election timeout.
    let write_delay_ms = if leader_fault == Fault::LeaderTransfer { 50 } else { 500 };
    let write_at = FAULT_START_MS + write_delay_ms;
    let read_at = FAULT_START_MS + ticks * TICK_MS;

    // The followers' first timeouts are those of the raft-rs nodes: 13 and 16 ticks.
    let text = format!(
        r#"{{
            "leaseline": 1, "until": "9s",
            "group": {{
                "replicas": [
                    {{ "name": "A", "pauses": [{leader_pause}] }},
                    {{ "name": "B" }},
                    {{ "name": "C" }}
                ],
                "reads": "{read_mode}", "value": "x = 1", "transfers": [{transfer}],
                "start": {{ "leader": "A", "followers": [
                    {{ "name": "B", "first_timeout": "1.3s" }},
                    {{ "name": "C", "first_timeout": "1.6s" }}
                ] }}
            }},
            "clients": [ {early_client}
                {{ "name": "reader", "connects_to": "A", "starts": "{read_at}ms",
                   "steps": [{{ "read": {{}} }}] }},
                {{ "name": "writer", "connects_to": "B", "starts": "{write_at}ms",
                   "steps": [{{ "write": "x = 2" }}] }}
            ],
            "faults": [{partitions}]
        }}"#
    );

    let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}\n{text}"));
    let report = document.scenario.run().expect("the scenario compiles").report;
    let group = report.history.group.expect("a Raft group");
    let read = group.reads().next_back().expect("at least one read");
    if read.completed_at.is_none() {
        ReadResult::NoResponse
    } else if report.metrics.stale_reads > 0 {
        ReadResult::Stale
    } else {
        ReadResult::Fresh
    }
}

/// Reads at each tick for three election timeouts.
fn read_at_each_tick(read: impl Fn(usize) -> ReadResult) -> Vec<ReadResult> {
    (1..3 * ELECTION_TICKS).map(read).collect()
}

/// Returns whether reads are stale at the same ticks, give or take one tick.
///
/// `NoResponse` counts as `Fresh`. When a deposed leader drops a read, the simulated client retries
/// and may get a fresh value, whereas the raft-rs harness never retries.
fn are_stale_at_the_same_ticks(left: &[ReadResult], right: &[ReadResult]) -> bool {
    has_nearby_matches(left, right) && has_nearby_matches(right, left)
}

/// Returns whether, for each of `reads`, `others` has an equally stale read within one tick.
fn has_nearby_matches(reads: &[ReadResult], others: &[ReadResult]) -> bool {
    let is_stale = |read: &ReadResult| *read == ReadResult::Stale;
    reads.iter().enumerate().all(|(tick, read)| {
        let first = tick.saturating_sub(1);
        let last = (tick + 1).min(others.len() - 1);
        others[first..=last].iter().any(|other| is_stale(other) == is_stale(read))
    })
}

#[test]
fn both_agree_on_which_reads_can_be_stale() {
    use Fault::{Healthy, LeaderTransfer, Partition, Pause};
    for leader_fault in [Healthy, Partition, Pause, LeaderTransfer] {
        for (option, keyword) in [
            (ReadOnlyOption::Safe, "read-index"),
            (ReadOnlyOption::LeaseBased, "lease-without-clock"),
        ] {
            let library = read_at_each_tick(|ticks| read_from_raft_rs(option, leader_fault, ticks));
            let model = read_at_each_tick(|ticks| read_from_model(keyword, leader_fault, ticks));

            let has_stale = |results: &[ReadResult]| results.contains(&ReadResult::Stale);
            let context = format!("{keyword}, {leader_fault:?}:\n{library:?}\n{model:?}");
            assert!(are_stale_at_the_same_ticks(&library, &model), "{context}");

            // Only a lease lets a deposed leader serve a read without asking its followers.
            let expects_stale =
                option == ReadOnlyOption::LeaseBased && leader_fault != Fault::Healthy;
            assert_eq!(has_stale(&library), expects_stale, "{context}");

            // In both implementations, an isolated leader steps down within two election timeouts.
            if leader_fault == Fault::Partition {
                let step_down_tick = 2 * ELECTION_TICKS;
                assert!(
                    !has_stale(&library[step_down_tick..]) && !has_stale(&model[step_down_tick..]),
                    "{context}"
                );
            }
        }
    }
}
