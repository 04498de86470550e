//! Times a million runs of the paused holder, each with a different pause, on all cores.
//!
//! Like the search, it simulates the prefix before a pause once and reuses it for every length.
//! Run it with `cargo run --release --example million_runs`. An optional argument sets the number
//! of runs in thousands, which is useful under a profiler.

use leaseline::property::Monitors;
use leaseline::scenario::{Plan, Simulator, compile};
use leaseline::time::{Duration, Instant};
use leaseline::{Document, Errors};
use std::num::NonZero;
use std::thread;

const LENGTHS: u64 = 1000;

// This measures the machine, not a simulation.
#[allow(clippy::disallowed_types)]
fn main() -> Result<(), Errors> {
    let document = Document::parse(include_str!("../../../scenarios/paused-holder.json"))?;
    let starts = std::env::args().nth(1).and_then(|arg| arg.parse().ok()).unwrap_or(1000);
    for (name, scenario) in [
        ("with a fence", document.scenario.clone()),
        ("without", document.variant("fencing off")?.scenario),
    ] {
        let plan = compile(&scenario)?.plan;
        let n_threads = thread::available_parallelism().map_or(1, NonZero::get) as u64;
        let begun = std::time::Instant::now();
        let harmful: u64 = thread::scope(|scope| {
            let parts = (0..n_threads).map(|part| {
                let plan = plan.clone();
                scope.spawn(move || harmful(plan, (part..starts).step_by(n_threads as usize)))
            });
            let parts: Vec<_> = parts.collect();
            parts.into_iter().map(|part| part.join().unwrap_or_default()).sum()
        });
        let (took, n) = (begun.elapsed().as_secs_f64(), LENGTHS * starts);
        println!("{name}: {n} runs in {took:.2} s on {n_threads} processors, {harmful} do harm");
    }
    Ok(())
}

/// Counts the harmful runs among those whose pause starts at one of `starts`, in units of 12 ms.
fn harmful(mut plan: Plan, starts: impl Iterator<Item = u64>) -> u64 {
    let (mut simulator, mut beginning) = (Simulator::default(), Simulator::default());
    let mut monitors = Monitors::new(&plan.run_info, &plan.config());
    let mut seen = monitors.clone();
    let mut harmful = 0;
    for start in starts {
        let at = start * 12_000;
        plan.kernel.pauses[0].at = Some(Instant::from_micros(at));
        seen.reset(&plan.run_info, &plan.config());
        beginning.begin(&plan, &mut seen);
        if let Some(before) = at.checked_sub(1) {
            beginning.run_until(&plan, Instant::from_micros(before), None, &mut seen);
        }
        for length in 0..LENGTHS {
            plan.kernel.pauses[0].length = Duration::from_micros((length + 1) * 20_000);
            simulator.clone_from(&beginning);
            monitors.clone_from(&seen);
            simulator.run_until(&plan, plan.until(), None, &mut monitors);
            monitors.finish();
            harmful += u64::from(monitors.harms().next().is_some());
        }
    }
    harmful
}
