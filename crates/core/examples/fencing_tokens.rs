//! The output of a well-known lesson on fencing tokens, computed from a scenario of the gallery: three
//! writes, of which the storage refuses the last one.
//!
//! Run it with `cargo run --example fencing_tokens`.

use leaseline::property::Report;
use leaseline::protocol::Outcome;
use leaseline::scenario::{self, Document, Errors};
use leaseline::trace::history::Operation;

fn main() -> Result<(), Errors> {
    print!("{}", output()?);
    Ok(())
}

/// Returns the output of the lesson.
pub(crate) fn output() -> Result<String, Errors> {
    let gallery = scenario::gallery().iter().find(|entry| entry.name == "tokens-33-34");
    let document = Document::parse(gallery.map_or("", |entry| entry.json))?;
    let plan = scenario::compile(&document.scenario)?.plan;
    let trace = scenario::simulate(&plan);
    let report = Report::new(&plan.run_info, &plan.config(), &trace);
    Ok(report.history.writes.iter().map(line).collect())
}

fn line(write: &Operation) -> String {
    let (value, highest) = (&write.value, write.highest_before);
    let token = write.token.map_or("none".to_owned(), |token| token.to_string());
    match write.outcome {
        Outcome::Rejected => format!("rejected '{value}' (token {token} < {highest})\n"),
        _ => format!("stored '{value}' with token {token}\n"),
    }
}
