//! Times a million runs of the `paused-holder` scenario, each with a different pause, on all cores.
//!
//! Like the explorer, this example simulates the run up to the start of a pause only once, and
//! reuses that state for every duration.
//!
//! Run it with `cargo run --release --example million_runs`. An optional argument sets the number
//! of runs in thousands, which is useful under a profiler.

use leaseline::check::Monitors;
use leaseline::course::gallery::gallery_entry;
use leaseline::run::{Plan, Simulator, compile};
use leaseline::sim::time::{Duration, Instant};
use leaseline::{Document, Errors};
use std::num::NonZero;
use std::thread;

const DURATION_COUNT: u64 = 1000;

// A benchmark needs the real clock.
#[allow(clippy::disallowed_types)]
fn main() -> Result<(), Errors> {
    let entry = gallery_entry("paused-holder").expect("a built-in scenario");
    let document = Document::parse(entry.json)?;
    let start_count = std::env::args().nth(1).and_then(|arg| arg.parse().ok()).unwrap_or(1000);
    for (name, scenario) in [
        ("with a fence", document.scenario.clone()),
        ("without a fence", document.variant("fencing off")?.scenario),
    ] {
        let plan = compile(&scenario)?.plan;
        let thread_count = thread::available_parallelism().map_or(1, NonZero::get) as u64;
        let start_time = std::time::Instant::now();
        let harmful: u64 = thread::scope(|scope| {
            let workers = (0..thread_count).map(|worker| {
                let plan = plan.clone();
                scope.spawn(move || {
                    count_harmful(plan, (worker..start_count).step_by(thread_count as usize))
                })
            });
            let workers: Vec<_> = workers.collect();
            workers.into_iter().map(|worker| worker.join().unwrap_or_default()).sum()
        });
        let seconds = start_time.elapsed().as_secs_f64();
        let run_count = DURATION_COUNT * start_count;
        println!(
            "{name}: {run_count} runs in {seconds:.2} s on {thread_count} threads, {harmful} harmful"
        );
    }
    Ok(())
}

/// Counts the harmful runs among those whose pause starts at one of `starts`, in units of 12 ms.
fn count_harmful(mut plan: Plan, starts: impl Iterator<Item = u64>) -> u64 {
    let mut simulator = Simulator::default();
    let mut prefix = Simulator::default();
    let mut monitors = Monitors::new(&plan.run_info, &plan.config());
    let mut prefix_monitors = monitors.clone();
    let mut harmful = 0;
    for start in starts {
        let at = start * 12_000;
        plan.kernel.pauses[0].at = Some(Instant::from_micros(at));
        prefix_monitors.reset(&plan.run_info, &plan.config());
        prefix.reset(&plan, &mut prefix_monitors);
        if let Some(before) = at.checked_sub(1) {
            prefix.run_until(&plan, Instant::from_micros(before), None, &mut prefix_monitors);
        }
        for index in 0..DURATION_COUNT {
            plan.kernel.pauses[0].duration = Duration::from_micros((index + 1) * 20_000);
            simulator.clone_from(&prefix);
            monitors.clone_from(&prefix_monitors);
            simulator.run_until(&plan, plan.until(), None, &mut monitors);
            monitors.finish();
            harmful += u64::from(monitors.harms().next().is_some());
        }
    }
    harmful
}
