//! Plain-text lists of records: the full trace, and the events below an ASCII timeline.

use std::fmt::Write as _;

use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use crate::sim::time::Instant;
use crate::trace::describe::{EventFormatter, TimeFormat};
use crate::trace::history::History;
use crate::trace::{Record, RecordKind, Role, RunInfo, Trace};

/// The maximum line width.
pub(super) const COLUMNS: usize = 100;
/// The maximum width of a process name.
pub(super) const MAX_NAME_WIDTH: usize = 24;

/// Renders one line per record: id, exact time, process, cause and description.
pub fn listing(run_info: &RunInfo, trace: &Trace, history: &History) -> String {
    let width = run_info.names.iter().map(|name| name.width()).max().unwrap_or(0);
    let digits = trace.records.len().max(1).ilog10() as usize + 1;
    let mut text = String::new();
    for record in &trace.records {
        let cause = record.cause.map_or("-".to_owned(), |cause| cause.to_string());
        let _ = writeln!(
            text,
            "{:>digits$}  {:>9}  {}  {cause:>digits$}  {}",
            record.number,
            run_info.time.exact(record.at),
            padded(run_info.name(record.process), width),
            describe_exact(run_info, history, record)
        );
    }
    text
}

/// Truncates a name to [`MAX_NAME_WIDTH`] columns.
pub(super) fn lane_name(name: &str) -> &str {
    let mut width = 0;
    let mut chars = name.char_indices();
    let overflow = chars.find(|(_, c)| {
        width += c.width().unwrap_or(0);
        width > MAX_NAME_WIDTH
    });
    overflow.map_or(name, |(index, _)| &name[..index])
}

/// Pads text to `width` columns. `format!` would count a wide character as one column.
pub(super) fn padded(text: &str, width: usize) -> String {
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

/// Appends the events grouped by instant. Deliveries are omitted, since each send shows its
/// arrival.
pub(super) fn append_events(
    text: &mut String,
    run_info: &RunInfo,
    trace: &Trace,
    history: &History,
    label_width: usize,
) {
    let mut last: Option<Instant> = None;
    let is_delivery = |record: &&Record| matches!(record.kind, RecordKind::Delivered { .. });
    for record in trace.records.iter().filter(|record| !is_delivery(record)) {
        let time =
            if last == Some(record.at) { String::new() } else { run_info.time.exact(record.at) };
        last = Some(record.at);
        let name = lane_name(run_info.name(record.process));
        let lane = match run_info.role(record.process) {
            Role::Client => name.to_owned(),
            _ => format!("  {name}"),
        };
        let width = label_width + 2;
        let max_width = COLUMNS - 12 - width;
        let mut prefix = format!("{:>10}  {}", time.replace('\u{a0}', " "), padded(&lane, width));
        for part in wrap(&describe_exact(run_info, history, record), max_width) {
            // Non-breaking spaces are replaced only after wrapping, so times stay on one line.
            let _ = writeln!(text, "{prefix}{}", part.replace('\u{a0}', " "));
            prefix = " ".repeat(12 + width + 2);
        }
    }
}

/// Wraps `text` at spaces. Continuation lines are two characters shorter, to allow for an indent.
fn wrap(text: &str, max_width: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let limit = if lines.len() == 1 { max_width } else { max_width - 2 };
        let width = lines.last().map_or(0, |line| line.width());
        if width > 0 && width + 1 + word.width() > limit {
            lines.push(word.to_owned());
        } else if let Some(line) = lines.last_mut() {
            if width > 0 {
                line.push(' ');
            }
            line.push_str(word);
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wraps_at_spaces() {
        assert_eq!(wrap("one two three four", 9), ["one two", "three", "four"]);
        assert_eq!(wrap("", 9), [""]);
    }
}
