//! Runs random schedules of a group of replicas, and looks whether Raft keeps its promises and which
//! reads can be stale. `./dev raft-check` runs it with optimization, with 100,000 schedules for each way
//! to read; a number after it runs so many.
//!
//! With a name of an assumption after that, it prints the smallest scenario that it finds in which a read
//! is stale because the assumption does not hold.

use leaseline_verify::raft_schedules;

use leaseline::property::Report;
use leaseline::protocol::{ReadMode, SafetyRule};
use leaseline::scenario::{Scenario, Simulator, compile, json, print, simulate};
use leaseline::setting::Word as _;
use leaseline::time::{Duration, Instant};
use raft_schedules::{Dropped, checked, plan, scenario};

fn main() {
    let mut arguments = std::env::args().skip(1);
    let n: u64 = arguments.next().and_then(|n| n.parse().ok()).unwrap_or(100_000);
    if let Some(assumption) = arguments.next() {
        match counterexample(&assumption, n) {
            Some(found) => println!("{}", json::print_readable(&print(&found), 0, 0)),
            None => println!("no stale read in {n} schedules without {assumption}"),
        }
        return;
    }
    let mut is_wrong = false;
    for reads in ReadMode::ALL {
        let mut simulator = Simulator::default();
        let (mut answered, mut elections, mut stale) = (0, 0, 0);
        for seed in 0..n {
            let outcome = checked(
                &mut simulator,
                &plan(&mut fastrand::Rng::with_seed(seed), reads, &Dropped::default()),
            );
            answered += outcome.n_answered;
            elections += outcome.n_elections;
            stale += u64::from(outcome.stale_reads > 0);
        }
        let may_be_stale = matches!(reads, ReadMode::LeaseWithoutClock | ReadMode::Local);
        is_wrong |= may_be_stale != (stale > 0);
        println!(
            "{}: {n} schedules, {elections} leaders, {answered} answers, {stale} schedules with a stale \
             read",
            reads.word()
        );
    }
    std::process::exit(i32::from(is_wrong));
}

/// What is dropped by that name: a safety rule, or one of the assumptions about clocks.
fn dropped(assumption: &str) -> Dropped {
    Dropped {
        drift: assumption == "drift",
        running_clocks: assumption == "running-clocks",
        rules: SafetyRule::from_format_word(assumption).into_iter().collect(),
    }
}

/// The smallest of the first few scenarios with a stale read, each without what it does not need.
fn counterexample(assumption: &str, n: u64) -> Option<Scenario> {
    let dropped = dropped(assumption);
    let drawn =
        (0..n).map(|seed| scenario(&mut fastrand::Rng::with_seed(seed), ReadMode::Lease, &dropped));
    let found = drawn.filter(is_stale).take(40).map(smallest);
    found.min_by_key(|it| print(it).to_string().len())
}

fn is_stale(scenario: &Scenario) -> bool {
    let Ok(compiled) = compile(scenario) else { return false };
    let plan = compiled.plan;
    let report = Report::new(&plan.run_info, &plan.config(), &simulate(&plan));
    report.metrics.stale_reads > 0
}

/// Leaves out one thing after the other, as long as a read is stale.
fn smallest(mut scenario: Scenario) -> Scenario {
    loop {
        let smaller = changes(&scenario).find(|it| it != &scenario && is_stale(it));
        match smaller {
            Some(smaller) => scenario = smaller,
            None => return scenario,
        }
    }
}

fn changes(scenario: &Scenario) -> impl Iterator<Item = Scenario> {
    let with = |change: &dyn Fn(&mut Scenario)| {
        let mut changed = scenario.clone();
        change(&mut changed);
        changed
    };
    let mut all = Vec::new();
    for place in 0..scenario.faults.len() {
        all.push(with(&|it| drop(it.faults.remove(place))));
    }
    for (place, client) in scenario.clients.iter().enumerate() {
        if scenario.clients.len() > 1 {
            all.push(with(&|it| drop(it.clients.remove(place))));
        }
        for step in 0..client.steps.len() {
            all.push(with(&|it| drop(it.clients[place].steps.remove(step))));
        }
    }
    for (place, node) in scenario.nodes().iter().enumerate() {
        let with_node = |change: &dyn Fn(&mut leaseline::scenario::Node)| {
            with(&|it| {
                if let Some(group) = &mut it.group {
                    change(&mut group.replicas[place]);
                }
            })
        };
        all.push(with_node(&|node| node.clock.rate_ppm = None));
        for pause in 0..node.pauses.len() {
            all.push(with_node(&|node| drop(node.pauses.remove(pause))));
        }
    }
    all.push(with(&|it| {
        let last = it.until.unwrap_or_default().since(Instant::ZERO);
        it.until = Some(Instant::ZERO + last.saturating_sub(Duration::from_millis(100)));
    }));
    all.push(with(&|it| {
        if let Some(group) = &mut it.group {
            group.transfers.clear();
        }
    }));
    all.into_iter()
}
