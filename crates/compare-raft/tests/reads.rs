//! The replicas of a scenario and raft-rs agree on which reads can be stale, in both ways to read that
//! raft-rs has.

use leaseline::property::Report;
use leaseline::scenario::{Document, compile, simulate};
use leaseline_compare_raft::{Disturbance, ELECTION_TICKS, Group, Read};
use raft::ReadOnlyOption;

/// The disturbance begins after so many ticks of 100 ms.
const BEGINS: usize = 3;

/// What raft-rs answers to a read that comes so many ticks after the disturbance began. Somebody writes
/// as soon as another node leads.
fn of_library(reads: ReadOnlyOption, first_is: Disturbance, after: usize) -> Read {
    let mut group = Group::new(reads);
    (0..BEGINS).for_each(|_| group.tick());
    group.disturb(first_is);
    let mut written = None;
    for _ in 0..after {
        group.tick();
        written = written.or_else(|| group.write());
    }
    group.read(written)
}

/// The same schedule as a scenario.
fn of_scenario(reads: &str, first_is: Disturbance, after: usize) -> Read {
    let (begins, lasts) = (BEGINS * 100, after * 100 + 1);
    let pause = match first_is {
        Disturbance::Paused => format!(r#"{{ "at": "{begins}ms", "for": "{lasts}ms" }}"#),
        _ => String::new(),
    };
    // A still hears its clients.
    let cut = |links: [&str; 2]| {
        links
            .map(|link| format!(r#"{{ "at": "{begins}ms", "partition": {{ {link} }} }}"#))
            .join(", ")
    };
    let fault = match first_is {
        Disturbance::CutOff => cut([r#""between": ["A", "B"]"#, r#""between": ["A", "C"]"#]),
        Disturbance::HandsOver => cut([r#""from": "B", "to": "A""#, r#""from": "C", "to": "A""#]),
        Disturbance::Nothing | Disturbance::Paused => String::new(),
    };
    let (transfer, write_at) = match first_is {
        Disturbance::HandsOver => {
            (format!(r#"{{ "at": "{begins}ms", "from": "A", "to": "B" }}"#), begins + 50)
        }
        _ => (String::new(), begins + 500),
    };
    // A is busy with a read when it is paused, and so answers others before it hears its peers.
    let early = match first_is {
        Disturbance::Paused => {
            let starts = format!("{}.5ms", begins - 2);
            format!(
                r#"{{ "name": "early", "starts": "{starts}", "steps": [{{ "read": {{}} }}] }},"#
            )
        }
        _ => String::new(),
    };
    let read_at = begins + after * 100;
    let text = format!(
        r#"{{
            "leaseline": 1, "until": "9s",
            "group": {{
                "replicas": [{{ "name": "A", "pauses": [{pause}] }}, {{ "name": "B" }}, {{ "name": "C" }}],
                "reads": "{reads}", "value": "x = 1", "transfers": [{transfer}],
                "start": {{ "leader": "A", "followers": [
                    {{ "name": "B", "first_timeout": "1.3s" }}, {{ "name": "C", "first_timeout": "1.6s" }}
                ] }}
            }},
            "clients": [ {early}
                {{ "name": "reader", "connects_to": "A", "starts": "{read_at}ms", "steps": [{{ "read": {{}} }}] }},
                {{ "name": "writer", "connects_to": "B", "starts": "{write_at}ms", "steps": [{{ "write": "x = 2" }}] }}
            ],
            "faults": [{fault}]
        }}"#
    );
    let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}\n{text}"));
    let plan = compile(&document.scenario).expect("it can be run").plan;
    let report = Report::new(&plan.run_info, &plan.config(), &simulate(&plan));
    let group = report.history.group.expect("it has a group");
    let read = group.reads().next_back().expect("somebody reads");
    match (read.answered, report.metrics.stale_reads) {
        (None, _) => Read::NoAnswer,
        (_, 0) => Read::Fresh,
        _ => Read::Stale,
    }
}

/// Reads at each tick for three election timeouts.
fn answers(read: impl Fn(usize) -> Read) -> Vec<Read> {
    (1..3 * ELECTION_TICKS).map(read).collect()
}

/// Whether reads are stale at the same ticks, give or take one. A read that a deposed leader drops is asked
/// again by the scenario's client, and not by the library: "no answer" and "fresh" are alike here.
fn are_stale_at_the_same_ticks(one: &[Read], other: &[Read]) -> bool {
    let is_stale = |read: &Read| *read == Read::Stale;
    let near = |all: &[Read], at: usize| {
        let around = &all[at.saturating_sub(1)..(at + 2).min(all.len())];
        (around.iter().any(is_stale), around.iter().all(is_stale))
    };
    let agree = |one: &[Read], other: &[Read]| {
        one.iter().enumerate().all(|(at, read)| match (is_stale(read), near(other, at)) {
            (true, (any, _)) => any,
            (false, (_, all)) => !all,
        })
    };
    agree(one, other) && agree(other, one)
}

#[test]
fn both_agree_on_which_reads_can_be_stale() {
    use Disturbance::{CutOff, HandsOver, Nothing, Paused};
    for first_is in [Nothing, CutOff, Paused, HandsOver] {
        for (option, word) in [
            (ReadOnlyOption::Safe, "read-index"),
            (ReadOnlyOption::LeaseBased, "lease-without-clock"),
        ] {
            let library = answers(|after| of_library(option, first_is, after));
            let scenario = answers(|after| of_scenario(word, first_is, after));
            let is_stale = |answers: &[Read]| answers.contains(&Read::Stale);
            let told = format!("{word}, {first_is:?}:\n{library:?}\n{scenario:?}");
            assert!(are_stale_at_the_same_ticks(&library, &scenario), "{told}");
            let may_be = option == ReadOnlyOption::LeaseBased && first_is != Disturbance::Nothing;
            assert_eq!(is_stale(&library), may_be, "{told}");
            // A leader that is cut off steps down within two election timeouts, in both.
            if first_is == Disturbance::CutOff {
                let late = 2 * ELECTION_TICKS;
                assert!(!is_stale(&library[late..]) && !is_stale(&scenario[late..]), "{told}");
            }
        }
    }
}
