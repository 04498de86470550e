//! Measures how run time scales with the number of clients and records.

use super::{Decisions, plan};
use criterion::{BenchmarkId, Criterion, Throughput};
use leaseline_engine::run::{Plan, Simulator};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::Trace;
use std::hint::black_box;

const CLIENTS: [usize; 3] = [2, 8, 64];
const RECORDS: [u32; 4] = [30, 300, 3_000, 30_000];

/// The format's limit on the total number of steps.
const MAX_STEPS: usize = 1_000;
/// The steps in one turn of a client: acquire, work, write and release.
const STEPS_PER_TURN: usize = 4;

/// Builds a plan in which clients take turns to acquire one lock, work and write.
fn contention(client_count: usize) -> Plan {
    let times = MAX_STEPS / STEPS_PER_TURN / client_count;
    let clients: Vec<_> = (0..client_count)
        .map(|n| {
            format!(
                r#"{{"name":"C{n}","starts":"{n}ms","lease":{{"retry_every":"1ms"}},"steps":[
                    {{"repeat":{{"times":{times},"steps":[{{"acquire":{{}}}},{{"work":"50ms"}},
                    {{"write":"w"}},{{"release":{{}}}}]}}}}]}}"#
            )
        })
        .collect();
    plan(&format!(
        r#"{{"leaseline":1,"title":"contention","until":"1h","service":{{"ttl":"1s"}},
            "resources":[{{"name":"storage","check":"token"}}],"clients":[{}]}}"#,
        clients.join(",")
    ))
}

/// Shortens the run to about `record_count` records. Returns `None` if it has fewer.
fn truncate(mut plan: Plan, record_count: u32) -> Option<Plan> {
    let full_length = plan.until().micros();
    let mut simulator = Simulator::default();
    let mut has_enough_records = |until_micros: u64| {
        plan.kernel.until = Instant::from_micros(until_micros);
        simulator.run(&plan, &mut Decisions::default()) >= record_count
    };
    if !has_enough_records(full_length) {
        return None;
    }

    // Bisect to find the earliest end that gives enough records.
    let mut too_short = 0;
    let mut long_enough = full_length;
    while too_short + 1 < long_enough {
        let middle = too_short.midpoint(long_enough);
        if has_enough_records(middle) {
            long_enough = middle;
        } else {
            too_short = middle;
        }
    }
    plan.kernel.until = Instant::from_micros(long_enough);
    Some(plan)
}

/// Reports throughput in records per second.
pub(super) fn growth(c: &mut Criterion) {
    let mut group = c.benchmark_group("growth");
    for client_count in CLIENTS {
        let full = contention(client_count);
        for record_count in RECORDS {
            let Some(plan) = truncate(full.clone(), record_count) else { continue };
            let mut simulator = Simulator::default();
            let records = u64::from(simulator.run(&plan, &mut Decisions::default()));
            group.throughput(Throughput::Elements(records));

            let id =
                |name| BenchmarkId::new(name, format!("{client_count} clients, {records} records"));
            group.bench_function(id("without trace"), |b| {
                b.iter(|| simulator.run(black_box(&plan), &mut Decisions::default()));
            });

            let mut trace = Trace::default();
            group.bench_function(id("with trace"), |b| {
                b.iter(|| {
                    trace.records.clear();
                    simulator.run(black_box(&plan), &mut trace)
                });
            });
        }
    }
    group.finish();
}
