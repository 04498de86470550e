//! Checks the answer "Protected" on random designs, and prints a scenario file for each failure.
//!
//! Usage: `./dev guarantee-check [DESIGNS [SCHEDULES [FIRST_SEED]]]` (defaults: 2000 1000 0).

use std::num::ParseIntError;
use std::process::ExitCode;

use leaseline_verify::guarantees::{
    check_soundness, check_stable_analysis, check_stable_answer, harms_uncovered_design,
};

fn main() -> Result<ExitCode, ParseIntError> {
    let argument = |index, default| std::env::args().nth(index).map_or(Ok(default), |n| n.parse());
    let (designs, schedules, first): (u64, u64, u64) =
        (argument(1, 2000)?, argument(2, 1000)?, argument(3, 0)?);
    let run = |title: &str, check: &dyn Fn(u64) -> Result<(), String>| {
        let failures = (first..first + designs).filter_map(|seed| check(seed).err());
        let count = failures.inspect(|failure| println!("{failure}\n")).count();
        println!("{title}: {count} of {designs} designs failed");
        count
    };
    let title = format!("No harm in {schedules} schedules");
    let failure_count = run("Stable analysis", &check_stable_analysis)
        + run(&title, &|seed| check_soundness(seed, schedules as usize))
        + run("Stable answer", &check_stable_answer);
    let seeds = first..first + designs / 4;
    let controls: Vec<_> =
        seeds.filter_map(|seed| harms_uncovered_design(seed, schedules as usize)).collect();
    let harmed = controls.iter().filter(|is_harmed| **is_harmed).count();
    println!("For comparison, {harmed} of {} uncovered designs were harmed", controls.len());
    Ok(ExitCode::from(u8::from(failure_count > 0)))
}
