//! Checks the answer "Protected" and the reasons on random input, and prints a file for each failure.
//!
//! Usage: `./dev guarantee-check [DESIGNS [SCHEDULES [FIRST_SEED [CHECK...]]]]` (defaults: 2000
//! 1000 0, and every check but `thorough`). Each check is a function in
//! `leaseline_verify::guarantees` or `reasons`, except for `control`, which only prints a statistic.

use std::num::ParseIntError;
use std::ops::Range;
use std::process::ExitCode;

use leaseline_analysis::Analyze as _;
use leaseline_design::availability;
use leaseline_verify::guarantees::{
    check_monitors, check_soundness, check_stable_analysis, check_stable_answer,
    check_thorough_answer, harms_uncovered_design,
};
use leaseline_verify::reasons::{check_figures, check_run, random_lock_design, random_run};
use leaseline_verify::reports::{check_report, random_design};

const DEFAULT_CHECKS: [&str; 7] =
    ["analysis", "soundness", "answer", "monitors", "reasons", "figures", "control"];

fn main() -> Result<ExitCode, ParseIntError> {
    let mut arguments = std::env::args().skip(1);
    let mut next_number_or = |default: u64| arguments.next().map_or(Ok(default), |n| n.parse());
    let designs = next_number_or(2000)?;
    let schedules = next_number_or(1000)? as usize;
    let first_seed = next_number_or(0)?;
    let mut checks: Vec<_> = arguments.collect();
    if checks.is_empty() {
        checks = DEFAULT_CHECKS.map(str::to_owned).into();
    }

    // Runs a check on every design, and returns the number of failures.
    let run = |title: &str, check: &dyn Fn(u64) -> Result<(), String>| {
        let failures = (first_seed..first_seed + designs).filter_map(|seed| check(seed).err());
        let count = failures.inspect(|failure| println!("{failure}\n")).count();
        println!("{title}: {count} of {designs} designs failed");
        count
    };

    let mut failure_count = 0;
    for check in checks {
        failure_count += match check.as_str() {
            "analysis" => run("Stable analysis", &check_stable_analysis),
            "soundness" => {
                let title = format!("No harm in {schedules} schedules");
                run(&title, &|seed| check_soundness(seed, schedules))
            }
            "answer" => run("Stable answer", &check_stable_answer),
            "monitors" => run("Monitors agree with the oracle", &|seed| {
                check_monitors(seed, schedules / 4).map(drop)
            }),
            "reasons" => run("The reasons in a run hold", &|seed| {
                let scenario = random_run(seed);
                check_run(&scenario, &scenario.explain().map_err(|errors| errors.to_string())?)
            }),
            "figures" => run("The reasons for the figures hold", &|seed| {
                let availability = availability::measure(&random_lock_design(seed));
                check_figures(&availability.map_err(|errors| errors.to_string())?.figures)
            }),
            "reports" => run("The pause and the fixes of a report hold", &|seed| {
                check_report(&random_design(seed))
            }),
            "thorough" => run("Same with --thorough", &check_thorough_answer),
            "control" => {
                print_control(first_seed..first_seed + designs / 4, schedules);
                0
            }
            other => {
                eprintln!("Unknown check {other:?}. Use thorough, {}.", DEFAULT_CHECKS.join(", "));
                1
            }
        };
    }
    Ok(ExitCode::from(u8::from(failure_count > 0)))
}

/// Prints how many uncovered designs are harmed, which shows how effective the schedules are.
fn print_control(seeds: Range<u64>, schedules: usize) {
    let results: Vec<bool> =
        seeds.filter_map(|seed| harms_uncovered_design(seed, schedules)).collect();
    let harmed = results.iter().filter(|is_harmed| **is_harmed).count();
    println!("For comparison, {harmed} of {} uncovered designs were harmed", results.len());
}
