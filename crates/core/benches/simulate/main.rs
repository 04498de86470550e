//! Benchmarks the simulator against a hand-written loop, at growing sizes, and in a search.

mod growth;
mod hand_written;

use criterion::{Criterion, Throughput, criterion_group, criterion_main};
use hand_written::HandWritten;
use leaseline::kernel::{Observer, Record, What};
use leaseline::property::Monitors;
use leaseline::protocol::{Note, Outcome, Payload};
use leaseline::scenario::{Plan, Simulator, compile};
use leaseline::trace::Trace;
use leaseline::{Document, Options};
use std::hint::black_box;

const PAUSED_HOLDER: &str = include_str!("../../../../scenarios/paused-holder.json");

/// Counts accepted and rejected writes, as the hand-written loop does.
#[derive(Default)]
struct Decisions {
    n_accepted: u32,
    n_rejected: u32,
}

impl Observer<Payload, Note> for Decisions {
    fn observe(&mut self, record: &Record<Payload, Note>) {
        if let What::Note { note: Note::Decided(decision), .. } = record.what {
            match decision.outcome {
                Outcome::Rejected => self.n_rejected += 1,
                _ => self.n_accepted += 1,
            }
        }
    }
}

fn plan(json: &str) -> Plan {
    let document = Document::parse(json).expect("a valid scenario");
    compile(&document.scenario).expect("a valid scenario").plan
}

/// Runs the paused holder in four ways.
fn flagship(c: &mut Criterion) {
    let plan = plan(PAUSED_HOLDER);
    let mut group = c.benchmark_group("flagship");
    let mut by_hand = HandWritten::default();
    by_hand.run();
    assert_eq!((by_hand.accepted.as_slice(), by_hand.n_rejected), (&[1][..], 1), "the same story");
    group.bench_function("hand-written loop", |b| b.iter(|| black_box(&mut by_hand).run()));
    let mut simulator = Simulator::default();
    group.bench_function("simulator", |b| {
        b.iter(|| {
            let mut decisions = Decisions::default();
            simulator.run(black_box(&plan), &mut decisions);
            assert_eq!((decisions.n_accepted, decisions.n_rejected), (1, 1), "the same story");
        });
    });
    let mut monitors = Monitors::new(&plan.run_info, &plan.config());
    group.bench_function("simulator and monitors", |b| {
        b.iter(|| {
            monitors.reset(&plan.run_info, &plan.config());
            simulator.run(black_box(&plan), &mut monitors);
            monitors.finish();
            monitors.verdict()
        });
    });
    let mut trace = Trace::default();
    group.bench_function("simulator and stored trace", |b| {
        b.iter(|| {
            trace.records.clear();
            simulator.run(black_box(&plan), &mut trace)
        });
    });
    group.finish();
}

/// Searches all single moves, as the page does after each edit.
fn explore(c: &mut Criterion) {
    let scenario = Document::parse(PAUSED_HOLDER).expect("a valid scenario").scenario;
    let options = Options { moves: 1, ..Options::default() };
    let explore = || scenario.explore(options).expect("a valid scenario");
    let mut group = c.benchmark_group("explore");
    group.throughput(Throughput::Elements(explore().coverage.schedules));
    group.bench_function("all single moves", |b| b.iter(explore));
    group.finish();
}

/// Five replicas that elect a leader and keep a register for ten seconds.
fn replicas(c: &mut Criterion) {
    let plan = plan(
        r#"{
            "leaseline": 1, "until": "10s",
            "group": { "replicas": [
                { "name": "A" }, { "name": "B" }, { "name": "C" }, { "name": "D" }, { "name": "E" }
            ] },
            "clients": [ { "name": "P", "steps": [
                { "repeat": { "times": 9, "every": "1s", "steps": [ { "write": "x" }, { "read": {} } ] } }
            ] } ]
        }"#,
    );
    let mut simulator = Simulator::default();
    c.bench_function("five replicas, ten seconds", |b| {
        b.iter(|| simulator.run(black_box(&plan), &mut Decisions::default()));
    });
}

criterion_group!(benches, flagship, explore, growth::growth, replicas);
criterion_main!(benches);
