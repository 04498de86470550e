//! Plays scenarios against real lock services, records what they answered, and compares Leaseline's
//! models with that. `./dev conformance` runs it.

mod behavior;
mod client;
mod false_clock;
mod play;
mod report;
mod server;
mod snippets;
mod stage;
mod systems;
mod wire;

use leaseline_verify::conformance;

use std::io::{Error, Result};
use std::process::ExitCode;
use std::time::Duration;

use leaseline::scenario::parse_duration;
use leaseline::time::Duration as ModelTime;
use serde_json::Value;

/// Reads a time as the scenario format writes it.
fn time(value: &Value) -> Result<Duration> {
    let text = value.as_str().ok_or_else(|| Error::other(format!("no time: {value}")))?;
    let time = parse_duration(text).map_err(|error| Error::other(format!("{text}: {error}")))?;
    Ok(Duration::from_micros(time.micros()))
}

/// A measured time as a model's. A millisecond is more exact than any measurement here.
fn model_time(time: Duration) -> ModelTime {
    ModelTime::from_millis(time.as_millis() as u64)
}

fn run(arguments: &[String]) -> Result<()> {
    match arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["client", orders] => client::live(&serde_json::from_str(orders)?),
        ["record", ref words @ ..] => behavior::record(words),
        ["snippets", ref words @ ..] => behavior::record_snippets(words),
        ["report"] => report::write(),
        _ => Err(Error::other(
            "usage: leaseline-conformance record [SYSTEM…] | snippets SYSTEM… | report",
        )),
    }
}

fn main() -> ExitCode {
    let arguments: Vec<_> = std::env::args().skip(1).collect();
    match run(&arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}
