//! Measures how run time scales with the number of clients and records.

use super::{Decisions, plan};
use criterion::{BenchmarkId, Criterion, Throughput};
use leaseline::run::{Plan, Simulator};
use leaseline::sim::time::{Duration, Instant};
use leaseline::trace::Trace;
use std::hint::black_box;

const CLIENTS: [usize; 3] = [2, 8, 64];
const RECORDS: [u32; 4] = [30, 300, 3_000, 30_000];

/// The format's limit on the total number of steps.
const MAX_STEPS: usize = 1_000;

/// Builds a plan in which clients take turns to acquire one lock, work and write.
fn contention(client_count: usize) -> Plan {
    let times = MAX_STEPS / 4 / client_count;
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
    let mut simulator = Simulator::default();
    let mut records_until = |until: u64| {
        plan.kernel.until = Instant::from_micros(until);
        simulator.run(&plan, &mut Decisions::default())
    };
    let mut low = 0;
    let mut high = Duration::from_seconds(3600).micros();
    if records_until(high) < record_count {
        return None;
    }
    while low + 1 < high {
        let middle = low + (high - low) / 2;
        if records_until(middle) < record_count { low = middle } else { high = middle }
    }
    plan.kernel.until = Instant::from_micros(high);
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
