//! Formats a sweep as a table or as CSV.

use std::fmt::Write as _;

use crate::sweep::{Cell, Grid};
use leaseline::property::{Metric, Metrics};
use leaseline::time::Duration;

impl Cell {
    const fn mark(self) -> char {
        match self {
            Self::Safe => '.',
            Self::Rejected => 'r',
            Self::Degraded => 'd',
            Self::Unsafe => 'X',
        }
    }
}

/// Formats a sweep as one line per value, or as a grid of marks if it has two parameters.
pub(super) fn table(grid: &Grid) -> String {
    let mut text = format!("{}\n", grid.title);
    match grid.names.as_slice() {
        [name] => write_list(grid, name, &mut text),
        names => write_grid(grid, names, &mut text),
    }
    text
}

fn write_list(grid: &Grid, name: &str, text: &mut String) {
    let _ = writeln!(text, "\n{name}");
    let width = max_width(&grid.columns);
    for (value, outcome) in grid.columns.iter().zip(&grid.outcomes) {
        let counts = Metric::ALL.into_iter().filter(|metric| !metric.is_duration());
        let counts = counts.map(|metric| (metric.keyword(), outcome.metrics.get(metric)));
        let counts: Vec<String> =
            counts.filter(|(_, n)| *n > 0).map(|(keyword, n)| format!("{keyword} {n}")).collect();
        let line = format!(
            "{:>width$}  {:<8}  {}",
            value.to_string(),
            outcome.verdict.title(),
            counts.join(", ")
        );
        let _ = writeln!(text, "{}", line.trim_end());
    }
}

fn write_grid(grid: &Grid, names: &[String], text: &mut String) {
    let _ = writeln!(text, "{} from left to right, {} from top to bottom\n", names[0], names[1]);
    let (header_width, width) = (max_width(&grid.rows), max_width(&grid.columns));
    let labels = grid.columns.iter().map(|value| format!(" {:>width$}", value.to_string()));
    let _ = writeln!(text, "{:header_width$} {}", "", labels.collect::<String>());
    for (row, value) in grid.rows.iter().enumerate() {
        let columns = 0..grid.columns.len();
        let marks = columns.map(|column| format!(" {:>width$}", grid.cell(column, row).mark()));
        let _ =
            writeln!(text, "{:>header_width$} {}", value.to_string(), marks.collect::<String>());
    }
    text.push('\n');
    for (cell, description) in grid.legend() {
        let _ = writeln!(text, "{}  {description}", cell.mark());
    }
}

fn max_width(values: &[Duration]) -> usize {
    values.iter().map(|value| value.to_string().len()).max().unwrap_or(0)
}

/// Formats one line per run. Times are in microseconds, as in `run --json`.
pub(super) fn csv(grid: &Grid) -> String {
    let unit = |metric: Metric| if metric.is_duration() { "_us" } else { "" };
    let names = grid.names.iter().map(|name| csv_field(&format!("{name}_us")));
    let metrics = Metric::ALL.map(|metric| format!("{}{}", metric.keyword(), unit(metric)));
    let names = names.chain(["verdict".to_owned()]).chain(metrics);
    let mut text = format!("{}\n", names.collect::<Vec<_>>().join(","));
    let runs =
        grid.rows.iter().flat_map(|row| grid.columns.iter().map(move |column| [column, row]));
    for (times, outcome) in runs.zip(&grid.outcomes) {
        let times = times.iter().take(grid.names.len()).map(|time| time.micros().to_string());
        let values = |metrics: Metrics| Metric::ALL.map(|metric| metrics.get(metric).to_string());
        let verdict = [outcome.verdict.keyword().to_owned()];
        let fields: Vec<String> = times.chain(verdict).chain(values(outcome.metrics)).collect();
        let _ = writeln!(text, "{}", fields.join(","));
    }
    text
}

/// Quotes the name of a column if necessary. It can contain the name of a process.
fn csv_field(name: &str) -> String {
    let is_plain = name.chars().all(|c| c.is_alphanumeric() || matches!(c, '_' | '.'));
    if is_plain { name.to_owned() } else { leaseline::csv::field(name) }
}
