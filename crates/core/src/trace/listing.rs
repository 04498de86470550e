//! What happened, record by record: a listing to compare, and what stands below an ASCII timeline.

use std::fmt::Write as _;

use crate::time::Instant;
use crate::trace::describe::{EventWords, TimeFormat};
use crate::trace::history::History;
use crate::trace::{Record, Role, RunInfo, Trace, What};

/// How many columns a line may have.
pub(super) const COLUMNS: usize = 100;
/// How many of them names may take.
pub(super) const LONGEST_NAME: usize = 24;

/// The trace with one line a record: number, time, process, cause, words. Times are exact.
pub fn listing(run_info: &RunInfo, trace: &Trace, history: &History) -> String {
    let width = run_info.names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
    let digits = trace.records.len().max(1).ilog10() as usize + 1;
    let mut text = String::new();
    for record in &trace.records {
        let cause = record.cause.map_or("-".to_owned(), |cause| cause.to_string());
        let _ = writeln!(
            text,
            "{:>digits$}  {:>9}  {:<width$}  {cause:>digits$}  {}",
            record.number,
            run_info.time.exact(record.at),
            run_info.name(record.process),
            exactly(run_info, history, record)
        );
    }
    text
}

/// A record in words, with exact times and the names of messages.
fn exactly(run_info: &RunInfo, history: &History, record: &Record) -> String {
    let words = EventWords { run_info, history, time: TimeFormat::exact };
    let clause = words.clause(record, "");
    match words.details(record) {
        Some(details) => format!("{clause} ({details})"),
        None => clause,
    }
}

/// What happened, instant by instant. Arrivals are left out: the sending names them.
pub(super) fn events(
    text: &mut String,
    run_info: &RunInfo,
    trace: &Trace,
    history: &History,
    label: usize,
) {
    let mut last: Option<Instant> = None;
    let arrives = |record: &&Record| matches!(record.what, What::Delivered { .. });
    for record in trace.records.iter().filter(|record| !arrives(record)) {
        let time =
            if last == Some(record.at) { String::new() } else { run_info.time.exact(record.at) };
        last = Some(record.at);
        let name: String = run_info.name(record.process).chars().take(LONGEST_NAME).collect();
        let lane = match run_info.role(record.process) {
            Role::Client => name,
            _ => format!("  {name}"),
        };
        let width = label + 2;
        // Long lines go on below, so that the text stays within its columns.
        let room = COLUMNS - 12 - width;
        let mut head = format!("{:>10}  {lane:<width$}", time.replace('\u{a0}', " "));
        for part in wrapped(&exactly(run_info, history, record), room) {
            // Times keep together until the lines are broken.
            let _ = writeln!(text, "{head}{}", part.replace('\u{a0}', " "));
            head = " ".repeat(12 + width + 2);
        }
    }
}

/// A text in lines of at most `room` characters (the later ones two fewer), broken at spaces.
fn wrapped(text: &str, room: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let limit = if lines.len() == 1 { room } else { room - 2 };
        let line = lines.last_mut().map_or(0, |line| line.chars().count());
        if line > 0 && line + 1 + word.chars().count() > limit {
            lines.push(word.to_owned());
        } else if let Some(line_text) = lines.last_mut() {
            if line > 0 {
                line_text.push(' ');
            }
            line_text.push_str(word);
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_texts_are_wrapped_at_spaces() {
        assert_eq!(wrapped("one two three four", 9), ["one two", "three", "four"]);
        assert_eq!(wrapped("", 9), [""]);
    }
}
