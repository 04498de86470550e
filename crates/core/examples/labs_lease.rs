//! The output of a lab on leases, computed from a scenario of the gallery: what the storage contains
//! after a client was paused for too long, without and with fencing.
//!
//! Run it with `cargo run --example labs_lease`.

use leaseline::id::ResourceNo;
use leaseline::property::Report;
use leaseline::protocol::{Outcome, Reason};
use leaseline::scenario::{self, Document, Errors, Scenario};
use leaseline::time::Instant;
use leaseline::trace::RunInfo;

fn main() -> Result<(), Errors> {
    print!("{}", output()?);
    Ok(())
}

/// Returns the output of the lab.
pub(crate) fn output() -> Result<String, Errors> {
    let gallery = scenario::gallery().iter().find(|entry| entry.name == "paused-holder");
    let json = gallery.map_or("", |entry| entry.json);
    let fenced = Document::parse(json)?;
    let unfenced = fenced.variant("fencing off")?;

    let (_, without) = run(&unfenced.scenario)?;
    let (run_info, with) = run(&fenced.scenario)?;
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

fn run(scenario: &Scenario) -> Result<(RunInfo, Report), Errors> {
    let plan = scenario::compile(scenario)?.plan;
    let trace = scenario::simulate(&plan);
    let report = Report::new(&plan.run_info, &plan.config(), &trace);
    Ok((plan.run_info, report))
}

/// Returns the lab's words for a refusal. Its storage knows only one reason.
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
