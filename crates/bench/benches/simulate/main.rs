//! Benchmarks the simulator against a hand-written loop, at growing sizes, and in a search.

mod growth;
mod hand_written;

use criterion::{Criterion, Throughput, criterion_group, criterion_main};
use hand_written::HandWritten;
use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_engine::Document;
use leaseline_engine::check::Monitors;
use leaseline_engine::run::{Plan, Simulator, compile};
use leaseline_engine::sim::kernel::{KernelRecord, KernelRecordKind, Observer};
use leaseline_engine::sim::protocol::{Note, Outcome, Payload};
use leaseline_engine::trace::Trace;
use std::hint::black_box;

const PAUSED_HOLDER: &str = include_str!("../../../../scenarios/paused-holder.json");

/// Counts accepted and rejected writes, as the hand-written loop does.
#[derive(Default)]
struct Decisions {
    accepted_count: u32,
    rejected_count: u32,
}

impl Observer<Payload, Note> for Decisions {
    fn observe(&mut self, record: &KernelRecord<Payload, Note>) {
        if let KernelRecordKind::Note { note: Note::Decided(decision), .. } = record.kind {
            match decision.outcome {
                Outcome::Rejected => self.rejected_count += 1,
                _ => self.accepted_count += 1,
            }
        }
    }
}

fn plan(json: &str) -> Plan {
    let document = Document::parse(json).expect("a valid scenario");
    compile(&document.scenario).expect("a valid scenario").plan
}

/// Times `paused-holder` in the hand-written loop and in the simulator with three observers.
fn paused_holder(c: &mut Criterion) {
    let plan = plan(PAUSED_HOLDER);
    let mut group = c.benchmark_group("flagship");

    // In both implementations, the storage must accept B's write and reject A's.
    let mut baseline = HandWritten::default();
    baseline.run();
    assert_eq!(baseline.accepted, [hand_written::B], "outcomes differ");
    assert_eq!(baseline.rejected_count, 1, "outcomes differ");
    group.bench_function("hand-written loop", |b| b.iter(|| black_box(&mut baseline).run()));

    let mut simulator = Simulator::default();
    group.bench_function("simulator", |b| {
        b.iter(|| {
            let mut decisions = Decisions::default();
            simulator.run(black_box(&plan), &mut decisions);
            assert_eq!(decisions.accepted_count, 1, "outcomes differ");
            assert_eq!(decisions.rejected_count, 1, "outcomes differ");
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

/// Searches all schedules that add one fault (a *move*), as the page does after each edit.
fn explore(c: &mut Criterion) {
    let scenario = Document::parse(PAUSED_HOLDER).expect("a valid scenario").scenario;
    let options = Options::default().with_moves(1);
    let explore = || scenario.explore(options).expect("a valid scenario");
    let mut group = c.benchmark_group("explore");
    group.throughput(Throughput::Elements(explore().coverage.schedules));
    group.bench_function("all single moves", |b| b.iter(explore));
    group.finish();
}

/// Runs five replicas that elect a leader and replicate a register for ten seconds.
fn replicas(c: &mut Criterion) {
    let plan = plan(
        r#"{
            "leaseline": 1, "until": "10s",
            "group": { "replicas": [
                { "name": "A" }, { "name": "B" }, { "name": "C" }, { "name": "D" }, { "name": "E" }
            ] },
            "clients": [ { "name": "P", "steps": [
                { "repeat": { "times": 9, "every": "1s",
                              "steps": [ { "write": "x" }, { "read": {} } ] } }
            ] } ]
        }"#,
    );
    let mut simulator = Simulator::default();
    c.bench_function("five replicas, ten seconds", |b| {
        b.iter(|| simulator.run(black_box(&plan), &mut Decisions::default()));
    });
}

criterion_group!(benches, paused_holder, explore, growth::growth, replicas);
criterion_main!(benches);
