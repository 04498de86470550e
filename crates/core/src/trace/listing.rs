//! Plain-text lists of records: the full trace, and the events below an ASCII timeline.

use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use crate::sim::time::Instant;
use crate::trace::describe::{EventFormatter, TimeFormat, plain};
use crate::trace::history::History;
use crate::trace::{Record, RecordKind, Role, RunInfo, Trace};

/// The maximum line width.
pub(super) const COLUMNS: usize = 100;
/// The maximum width of a process name.
pub(super) const MAX_NAME_WIDTH: usize = 24;

/// The width of the time in the list of events.
const TIME_WIDTH: usize = 10;
/// The space between two columns.
const GAP: &str = "  ";
/// The indent of a continuation line, and of the name of a process that is not a client.
const INDENT: &str = "  ";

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

/// Truncates a name to [`MAX_NAME_WIDTH`] columns.
pub(super) fn lane_name(name: &str) -> &str {
    let mut width = 0;
    for (index, c) in name.char_indices() {
        width += c.width().unwrap_or(0);
        if width > MAX_NAME_WIDTH {
            return &name[..index];
        }
    }
    name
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
    let lane_width = INDENT.len() + label_width;
    let prefix_width = TIME_WIDTH + GAP.len() + lane_width;

    let mut previous_at: Option<Instant> = None;
    for record in &trace.records {
        if matches!(record.kind, RecordKind::Delivered { .. }) {
            continue;
        }

        // Only the first event at each instant shows the time.
        let time = if previous_at == Some(record.at) {
            String::new()
        } else {
            plain(&run_info.time.exact(record.at))
        };
        previous_at = Some(record.at);

        let name = lane_name(run_info.name(record.process));
        let lane = match run_info.role(record.process) {
            Role::Client => name.to_owned(),
            _ => format!("{INDENT}{name}"),
        };

        let mut prefix = format!("{time:>TIME_WIDTH$}{GAP}{}", padded(&lane, lane_width));
        for line in wrap(&describe_exact(run_info, history, record), COLUMNS - prefix_width) {
            // Non-breaking spaces are replaced only after wrapping, so times stay on one line.
            text.push_str(&format!("{prefix}{}\n", plain(&line)));
            prefix = " ".repeat(prefix_width) + INDENT;
        }
    }
}

/// Wraps `text` at spaces. Continuation lines are shorter, to allow for [`INDENT`].
fn wrap(text: &str, max_width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    for word in text.split(' ') {
        let limit = if lines.is_empty() { max_width } else { max_width - INDENT.len() };
        let width = line.width();
        if width > 0 {
            if width + 1 + word.width() > limit {
                lines.push(std::mem::take(&mut line));
            } else {
                line.push(' ');
            }
        }
        line.push_str(word);
    }
    lines.push(line);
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
