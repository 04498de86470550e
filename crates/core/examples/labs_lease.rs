//! Reproduces the output of a lab on leases: the storage's contents after a long client pause,
//! without and with fencing.
//!
//! Run it with `cargo run --example labs_lease`.

use leaseline::id::ResourceNo;
use leaseline::protocol::{Outcome, Reason};
use leaseline::time::Instant;
use leaseline::{Document, Errors, Report, Run};

fn main() -> Result<(), Errors> {
    print!("{}", output()?);
    Ok(())
}

/// Returns the output of the lab.
pub(crate) fn output() -> Result<String, Errors> {
    let document = Document::parse(include_str!("../../../scenarios/paused-holder.json"))?;
    let without = document.variant("fencing off")?.scenario.run()?.report;
    let Run { plan, report: with, .. } = document.scenario.run()?;
    let run_info = &plan.run_info;
    let data =
        |report: &Report| report.history.data_at(run_info.resource(ResourceNo(0)), Instant::MAX);
    let mut text = format!("without fencing: {}\n", listed(&data(&without)));
    for write in with.history.writes.iter().filter(|write| write.outcome == Outcome::Rejected) {
        let (client, resource) = (run_info.name(write.client), run_info.name(write.resource));
        text += &format!("{client} rejected: {resource}: {}\n", lab_error(write.reason));
    }
    text += &format!("with fencing: {}\n", listed(&data(&with)));
    Ok(text)
}

/// Returns the lab's error message for a rejected write.
fn lab_error(reason: Option<Reason>) -> &'static str {
    match reason {
        Some(Reason::StaleToken) => "stale fencing token",
        Some(other) => other.word(),
        None => "no reason",
    }
}

/// Formats a list as the lab's programming language does.
fn listed(values: &[String]) -> String {
    let quoted: Vec<String> = values.iter().map(|value| format!("{value:?}")).collect();
    format!("[{}]", quoted.join(" "))
}
