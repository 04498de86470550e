//! Checks Raft's safety properties and counts stale reads in random schedules.
//!
//! Usage: `./dev raft-check [COUNT [ASSUMPTION]]`. The default is 100,000 schedules per read mode.
//! With `ASSUMPTION`, drops that assumption and prints a minimized scenario with a stale read. The
//! assumption is `drift`, `running-clocks`, or the keyword of a safety rule.

use leaseline_engine::scenario::{Node, Scenario, json, print};
use leaseline_engine::sim::protocol::{ReadMode, SafetyRule};
use leaseline_engine::sim::setting::Keyword as _;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_verify::raft_schedules::{DroppedAssumptions, Totals, check_schedules, scenario};

/// The number of scenarios with a stale read that are shrunk to find a small one.
const SHRUNK_SCENARIOS: usize = 40;

/// The number of schedules per read mode.
const DEFAULT_COUNT: u64 = 100_000;

fn main() {
    let mut arguments = std::env::args().skip(1);
    let count: u64 = arguments.next().and_then(|count| count.parse().ok()).unwrap_or(DEFAULT_COUNT);
    if let Some(assumption) = arguments.next() {
        match counterexample(&assumption, count) {
            Some(smallest) => println!("{}", json::pretty_print(&print(&smallest), 0, 0)),
            None => println!("no stale read in {count} schedules without {assumption}"),
        }
        return;
    }

    let mut failed = false;
    for read_mode in ReadMode::ALL {
        let Totals { response_count, election_count, stale_schedule_count } =
            check_schedules(read_mode, count);
        // An unsafe mode must show a stale read, or else the schedules are too tame.
        let may_be_stale = matches!(read_mode, ReadMode::LeaseWithoutClock | ReadMode::Local);
        let has_stale_reads = stale_schedule_count > 0;
        if has_stale_reads && !may_be_stale {
            eprintln!("error: the safe mode {} served a stale read", read_mode.keyword());
            failed = true;
        } else if may_be_stale && !has_stale_reads {
            eprintln!("no schedule exposed the unsafe mode {}; try more", read_mode.keyword());
            // A small sample often misses the rare stale reads of a lease without a clock.
            failed |= count >= DEFAULT_COUNT;
        }
        println!(
            "{}: {count} schedules, {election_count} leaders, {response_count} responses, \
             {stale_schedule_count} schedules with a stale read",
            read_mode.keyword()
        );
    }
    std::process::exit(i32::from(failed));
}

/// Parses the name of a safety rule or clock assumption to drop.
fn parse_assumption(assumption: &str) -> DroppedAssumptions {
    DroppedAssumptions {
        bounded_drift: assumption == "drift",
        running_clocks: assumption == "running-clocks",
        rules: SafetyRule::from_keyword(assumption).into_iter().collect(),
    }
}

/// Shrinks the first few scenarios with a stale read and returns the smallest.
fn counterexample(assumption: &str, count: u64) -> Option<Scenario> {
    let dropped = parse_assumption(assumption);
    let scenarios = (0..count)
        .map(|seed| scenario(&mut fastrand::Rng::with_seed(seed), ReadMode::Lease, &dropped));
    let candidates = scenarios.filter(has_stale_read).take(SHRUNK_SCENARIOS).map(shrink);
    candidates.min_by_key(|candidate| print(candidate).to_string().len())
}

fn has_stale_read(scenario: &Scenario) -> bool {
    scenario.run().is_ok_and(|run| run.report.metrics.stale_reads > 0)
}

/// Greedily removes parts of the scenario while it still has a stale read.
fn shrink(mut scenario: Scenario) -> Scenario {
    loop {
        let smaller = shrink_candidates(&scenario)
            .find(|candidate| candidate != &scenario && has_stale_read(candidate));
        match smaller {
            Some(smaller) => scenario = smaller,
            None => return scenario,
        }
    }
}

/// Returns copies of the scenario that each lack one part, or that end a little earlier.
fn shrink_candidates(scenario: &Scenario) -> impl Iterator<Item = Scenario> {
    let edit_scenario = |change: &dyn Fn(&mut Scenario)| {
        let mut candidate = scenario.clone();
        change(&mut candidate);
        candidate
    };

    let mut candidates = Vec::new();
    for index in 0..scenario.faults.len() {
        candidates.push(edit_scenario(&|candidate| drop(candidate.faults.remove(index))));
    }

    for (index, client) in scenario.clients.iter().enumerate() {
        if scenario.clients.len() > 1 {
            candidates.push(edit_scenario(&|candidate| drop(candidate.clients.remove(index))));
        }
        for step in 0..client.steps.len() {
            candidates.push(edit_scenario(&|candidate| {
                drop(candidate.clients[index].steps.remove(step))
            }));
        }
    }

    for (index, node) in scenario.nodes().iter().enumerate() {
        let edit_node = |change: &dyn Fn(&mut Node)| {
            edit_scenario(&|candidate| {
                if let Some(group) = &mut candidate.group {
                    change(&mut group.replicas[index]);
                }
            })
        };
        candidates.push(edit_node(&|node| node.clock.rate_ppm = None));
        for pause in 0..node.pauses.len() {
            candidates.push(edit_node(&|node| drop(node.pauses.remove(pause))));
        }
    }

    candidates.push(edit_scenario(&|candidate| {
        let duration = candidate.until.unwrap_or_default().since(Instant::ZERO);
        candidate.until = Some(Instant::ZERO + duration.saturating_sub(Duration::from_millis(100)));
    }));
    candidates.push(edit_scenario(&|candidate| {
        if let Some(group) = &mut candidate.group {
            group.transfers.clear();
        }
    }));
    candidates.into_iter()
}
