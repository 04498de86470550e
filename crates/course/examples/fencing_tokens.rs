//! Reproduces the output of a well-known lesson on fencing tokens: three writes, the last of which
//! the storage rejects.
//!
//! Run it with `cargo run --example fencing_tokens`.

use leaseline::sim::protocol::Outcome;
use leaseline::trace::history::Operation;
use leaseline::{Document, Errors};
use leaseline_course::gallery::gallery_entry;

fn main() -> Result<(), Errors> {
    print!("{}", output()?);
    Ok(())
}

/// Returns the output of the lesson.
pub(crate) fn output() -> Result<String, Errors> {
    let entry = gallery_entry("tokens-33-34").expect("a built-in scenario");
    let document = Document::parse(entry.json)?;
    Ok(document.scenario.run()?.report.history.writes.iter().map(format_write).collect())
}

fn format_write(write: &Operation) -> String {
    let value = &write.value;
    let highest = write.highest_before;
    let token = write.token.map_or("none".to_owned(), |token| token.to_string());
    match write.outcome {
        Outcome::Rejected => format!("rejected '{value}' (token {token} < {highest})\n"),
        _ => format!("stored '{value}' with token {token}\n"),
    }
}
