//! Checks that the Raft model and raft-rs agree on stale reads, in both raft-rs read modes.

use leaseline::scenario::Document;
use leaseline_compare_raft::{ELECTION_TICKS, Fault, Group, ReadResult};
use raft::ReadOnlyOption;

/// The tick at which the fault starts. One tick is 100 ms.
const FAULT_START_TICK: usize = 3;

/// Reads from raft-rs `ticks` ticks after the fault starts. A write is committed as soon as a new
/// leader is elected.
fn read_from_raft_rs(read_mode: ReadOnlyOption, leader_fault: Fault, ticks: usize) -> ReadResult {
    let mut group = Group::new(read_mode);
    (0..FAULT_START_TICK).for_each(|_| group.tick());
    group.inject(leader_fault);
    let mut last_write = None;
    for _ in 0..ticks {
        group.tick();
        last_write = last_write.or_else(|| group.write());
    }
    group.read(last_write)
}

/// Runs the same schedule as [`read_from_raft_rs`] in the simulator.
fn read_from_model(read_mode: &str, leader_fault: Fault, ticks: usize) -> ReadResult {
    let start_ms = FAULT_START_TICK * 100;
    let duration_ms = ticks * 100 + 1;
    let pause = match leader_fault {
        Fault::Pause => format!(r#"{{ "at": "{start_ms}ms", "for": "{duration_ms}ms" }}"#),
        _ => String::new(),
    };
    // Cut only the links between replicas, so that clients can still reach A.
    let cut = |links: [&str; 2]| {
        links
            .map(|link| format!(r#"{{ "at": "{start_ms}ms", "partition": {{ {link} }} }}"#))
            .join(", ")
    };
    let fault = match leader_fault {
        Fault::Partition => cut([r#""between": ["A", "B"]"#, r#""between": ["A", "C"]"#]),
        Fault::LeaderTransfer => cut([r#""from": "B", "to": "A""#, r#""from": "C", "to": "A""#]),
        Fault::Healthy | Fault::Pause => String::new(),
    };
    let (transfer, write_at) = match leader_fault {
        Fault::LeaderTransfer => {
            (format!(r#"{{ "at": "{start_ms}ms", "from": "A", "to": "B" }}"#), start_ms + 50)
        }
        _ => (String::new(), start_ms + 500),
    };
    // Pause A in the middle of a read, so that it serves clients before peers when it resumes.
    let early_client = match leader_fault {
        Fault::Pause => {
            let starts = format!("{}.5ms", start_ms - 2);
            format!(
                r#"{{ "name": "early", "starts": "{starts}", "steps": [{{ "read": {{}} }}] }},"#
            )
        }
        _ => String::new(),
    };
    let read_at = start_ms + ticks * 100;
    let text = format!(
        r#"{{
            "leaseline": 1, "until": "9s",
            "group": {{
                "replicas": [{{ "name": "A", "pauses": [{pause}] }}, {{ "name": "B" }}, {{ "name": "C" }}],
                "reads": "{read_mode}", "value": "x = 1", "transfers": [{transfer}],
                "start": {{ "leader": "A", "followers": [
                    {{ "name": "B", "first_timeout": "1.3s" }}, {{ "name": "C", "first_timeout": "1.6s" }}
                ] }}
            }},
            "clients": [ {early_client}
                {{ "name": "reader", "connects_to": "A", "starts": "{read_at}ms", "steps": [{{ "read": {{}} }}] }},
                {{ "name": "writer", "connects_to": "B", "starts": "{write_at}ms", "steps": [{{ "write": "x = 2" }}] }}
            ],
            "faults": [{fault}]
        }}"#
    );
    let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}\n{text}"));
    let report = document.scenario.run().expect("the scenario compiles").report;
    let group = report.history.group.expect("a Raft group");
    let read = group.reads().next_back().expect("at least one read");
    match (read.completed_at, report.metrics.stale_reads) {
        (None, _) => ReadResult::NoResponse,
        (_, 0) => ReadResult::Fresh,
        _ => ReadResult::Stale,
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
    let is_stale = |read: &ReadResult| *read == ReadResult::Stale;
    let stale_near = |results: &[ReadResult], tick: usize| {
        let window = &results[tick.saturating_sub(1)..(tick + 2).min(results.len())];
        (window.iter().any(is_stale), window.iter().all(is_stale))
    };
    let agree = |left: &[ReadResult], right: &[ReadResult]| {
        left.iter().enumerate().all(|(tick, read)| {
            match (is_stale(read), stale_near(right, tick)) {
                (true, (any, _)) => any,
                (false, (_, all)) => !all,
            }
        })
    };
    agree(left, right) && agree(right, left)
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
            let is_stale = |results: &[ReadResult]| results.contains(&ReadResult::Stale);
            let context = format!("{keyword}, {leader_fault:?}:\n{library:?}\n{model:?}");
            assert!(are_stale_at_the_same_ticks(&library, &model), "{context}");
            let expects_stale =
                option == ReadOnlyOption::LeaseBased && leader_fault != Fault::Healthy;
            assert_eq!(is_stale(&library), expects_stale, "{context}");
            // In both implementations, an isolated leader steps down within two election timeouts.
            if leader_fault == Fault::Partition {
                let step_down_tick = 2 * ELECTION_TICKS;
                assert!(
                    !is_stale(&library[step_down_tick..]) && !is_stale(&model[step_down_tick..]),
                    "{context}"
                );
            }
        }
    }
}
