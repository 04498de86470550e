//! Times a million runs of the `paused-holder` scenario, each with a different pause, on all cores.
//!
//! Like the explorer, this example simulates the run up to the start of a pause only once, and
//! reuses that state for every duration.
//!
//! Run it with `cargo run --release --example million_runs`. An optional argument sets the number
//! of runs in thousands, which is useful under a profiler.

use leaseline_course::gallery::gallery_entry;
use leaseline_engine::check::Monitors;
use leaseline_engine::run::{Plan, Simulator, compile};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::{Document, Errors};
use std::num::NonZero;
use std::thread;

/// The default number of times at which the pause starts.
const START_COUNT: u64 = 1000;
/// The spacing of the start times.
const START_STEP: Duration = Duration::from_millis(12);
/// The number of pause durations that are tried for each start time.
const DURATION_COUNT: u64 = 1000;
/// The spacing of the durations.
const DURATION_STEP: Duration = Duration::from_millis(20);

// A benchmark needs the real clock.
#[allow(clippy::disallowed_types)]
fn main() -> Result<(), Errors> {
    let entry = gallery_entry("paused-holder").expect("a built-in scenario");
    let document = Document::parse(entry.json)?;
    let argument = std::env::args().nth(1);
    let start_count = argument.and_then(|text| text.parse().ok()).unwrap_or(START_COUNT);
    let run_count = DURATION_COUNT * start_count;
    let thread_count = thread::available_parallelism().map_or(1, NonZero::get);

    for (name, scenario) in [
        ("with a fence", document.scenario.clone()),
        ("without a fence", document.variant("fencing off")?.scenario),
    ] {
        let plan = compile(&scenario)?.plan;
        let stopwatch = std::time::Instant::now();
        let harmful = count_harmful_in_parallel(&plan, start_count, thread_count);
        let seconds = stopwatch.elapsed().as_secs_f64();
        println!(
            "{name}: {run_count} runs in {seconds:.2} s on {thread_count} threads, \
             {harmful} harmful"
        );
    }
    Ok(())
}

/// Deals out the start times to the threads in turn, and adds up their counts.
fn count_harmful_in_parallel(plan: &Plan, start_count: u64, thread_count: usize) -> u64 {
    thread::scope(|scope| {
        let mut workers = Vec::new();
        for first_index in 0..thread_count as u64 {
            let indexes = (first_index..start_count).step_by(thread_count);
            let starts = indexes.map(|index| Instant::ZERO + START_STEP.times(index));
            let plan = plan.clone();
            workers.push(scope.spawn(move || count_harmful(plan, starts)));
        }
        workers.into_iter().map(|worker| worker.join().expect("a worker panicked")).sum()
    })
}

/// Counts the harmful runs among those in which the plan's only pause starts at one of `starts`.
fn count_harmful(mut plan: Plan, starts: impl Iterator<Item = Instant>) -> u64 {
    let mut simulator = Simulator::default();
    let mut monitors = Monitors::new(&plan.run_info, &plan.config());
    // The state just before the pause, which does not depend on the pause's duration.
    let mut prefix = Simulator::default();
    let mut prefix_monitors = monitors.clone();
    // Never end a run early because it has gone quiet.
    let quiescence = None;

    let mut harmful = 0;
    for start in starts {
        plan.kernel.pauses[0].at = Some(start);
        prefix_monitors.reset(&plan.run_info, &plan.config());
        prefix.reset(&plan, &mut prefix_monitors);
        if let Some(just_before) = start.micros().checked_sub(1).map(Instant::from_micros) {
            prefix.run_until(&plan, just_before, quiescence, &mut prefix_monitors);
        }

        for index in 0..DURATION_COUNT {
            plan.kernel.pauses[0].duration = DURATION_STEP.times(index + 1);
            simulator.clone_from(&prefix);
            monitors.clone_from(&prefix_monitors);
            simulator.run_until(&plan, plan.until(), quiescence, &mut monitors);
            monitors.finish();
            harmful += u64::from(monitors.harms().next().is_some());
        }
    }
    harmful
}
