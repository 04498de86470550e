//! The full trace as plain text.

use unicode_width::UnicodeWidthStr as _;

use crate::trace::describe::{EventFormatter, TimeFormat};
use crate::trace::history::History;
use crate::trace::{Record, RunInfo, Trace};

/// Renders one line per record: id, exact time, process, cause and description.
pub fn listing(run_info: &RunInfo, trace: &Trace, history: &History) -> String {
    let name_width = run_info.names.iter().map(|name| name.width()).max().unwrap_or(0);
    let id_width = trace.records.len().to_string().len();

    let mut text = String::new();
    for record in &trace.records {
        let id = record.number;
        let time = run_info.time.exact(record.at);
        let name = padded(run_info.name(record.process), name_width);
        let cause = record.cause.map_or("-".to_owned(), |cause| cause.to_string());
        let description = describe_exact(run_info, history, record);
        text += &format!("{id:>id_width$}  {time:>9}  {name}  {cause:>id_width$}  {description}\n");
    }
    text
}

/// Pads text to `width` columns. `format!` would count a wide character as one column.
fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(text.width())))
}

/// Describes a record with exact times and message names.
fn describe_exact(run_info: &RunInfo, history: &History, record: &Record) -> String {
    let formatter = EventFormatter { run_info, history, time: TimeFormat::exact };
    let clause = formatter.clause(record, "");
    match formatter.details(record) {
        Some(details) => format!("{clause} ({details})"),
        None => clause,
    }
}
