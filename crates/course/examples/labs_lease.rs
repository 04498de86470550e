//! Reproduces the output of a lab on leases: the storage's contents after a long client pause,
//! without and with fencing.
//!
//! Run it with `cargo run --example labs_lease`.

use leaseline::sim::id::ResourceId;
use leaseline::sim::protocol::{Outcome, Reason};
use leaseline::sim::time::Instant;
use leaseline::{Document, Errors, Report, Run};
use leaseline_course::gallery::gallery_entry;

fn main() -> Result<(), Errors> {
    print!("{}", output()?);
    Ok(())
}

/// Returns the output of the lab.
pub(crate) fn output() -> Result<String, Errors> {
    let entry = gallery_entry("paused-holder").expect("a built-in scenario");
    let document = Document::parse(entry.json)?;
    let unfenced = document.variant("fencing off")?.scenario.run()?.report;
    let Run { plan, report: fenced, .. } = document.scenario.run()?;
    let run_info = &plan.run_info;
    let storage = run_info.resource(ResourceId(0));
    let final_data = |report: &Report| report.history.data_at(storage, Instant::MAX);

    let mut text = format!("without fencing: {}\n", format_list(&final_data(&unfenced)));
    for write in fenced.history.writes.iter().filter(|write| write.outcome == Outcome::Rejected) {
        let client = run_info.name(write.client);
        let resource = run_info.name(write.resource);
        text += &format!("{client} rejected: {resource}: {}\n", lab_error(write.reason));
    }
    text += &format!("with fencing: {}\n", format_list(&final_data(&fenced)));
    Ok(text)
}

/// Returns the lab's error message for a rejected write.
fn lab_error(reason: Option<Reason>) -> &'static str {
    match reason {
        Some(Reason::StaleToken) => "stale fencing token",
        Some(other) => other.keyword(),
        None => "no reason",
    }
}

/// Formats a list as the lab does: `["a" "b"]`.
fn format_list(values: &[String]) -> String {
    let quoted: Vec<String> = values.iter().map(|value| format!("{value:?}")).collect();
    format!("[{}]", quoted.join(" "))
}
