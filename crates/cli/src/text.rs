//! Formats a run for a terminal of 80 columns.

use leaseline_design::assessment::{wrap, wrap_after};
use leaseline_engine::Run;
use leaseline_engine::Verdict;
use leaseline_engine::report::Cells;
use leaseline_engine::table::{Length, Line, Row};
use leaseline_engine::trace::describe;

/// Formats the table and then the verdict, which thus stays on the screen. With `is_verbose`, the
/// events, the findings and the causes come between them.
pub(crate) fn report_text(run: &Run, title: &str, is_verbose: bool) -> String {
    let report = &run.report;
    let run_info = &run.plan.run_info;
    let mut sections = vec![wrap(title)];
    if is_verbose {
        let findings = report.findings.iter().filter_map(|finding| {
            Some(format!("{}: {}", finding.id.keyword(), finding.sentence(run_info)?))
        });
        let causes = report.causes.iter().map(|cause| format!("{cause} ({})", cause.path));
        let untested = report
            .has_untested_causes
            .then(|| "The scenario is too large to test every fault and setting.".to_owned());
        sections.extend([
            table(run, Length::Full),
            events(run),
            list("Findings", findings),
            list("Causes", causes.chain(untested)),
        ]);
    } else {
        sections.push(table(run, Length::Summary));
    }

    let mut verdict = wrap(&format!("{}: {}", report.title(), report.headline));
    // Otherwise, the headline says so itself.
    if report.verdict == Verdict::Harmful || report.is_unfinished() || report.is_held_up() {
        verdict.extend(
            run.cut_off_clause().map(|clause| wrap(&describe::sentence(run_info, &clause))),
        );
    }
    sections.push(verdict);
    sections.retain(|section| !section.is_empty());
    sections.join("\n")
}

/// Gives each row two lines: the request with its lease, and the decision with the data afterward.
fn table(run: &Run, length: Length) -> String {
    let run_info = &run.plan.run_info;
    let mut entries = Vec::new();
    for line in length.lines(&run.report.table.rows) {
        let row = match line {
            Line::Row(row) => row,
            Line::Fold(rows) => {
                entries.push(Entry { time: "…".to_owned(), text: Row::summary(rows) });
                continue;
            }
        };
        let Cells { time, client, action, lease, decision, because, data_noun, data, remark } =
            row.cells(run_info);
        let lease = row.lease.map(|_| format!(" ({lease})"));
        entries.push(Entry { time, text: client + &action + &lease.unwrap_or_default() });

        let mut text = format!("{decision}, because {because}");
        if !data.is_empty() {
            text += &format!(". {}: {data}", describe::capitalized(data_noun));
        }
        if !remark.is_empty() {
            text += &format!("; {remark}");
        }
        entries.push(Entry { time: String::new(), text });
    }
    timed(&entries)
}

fn events(run: &Run) -> String {
    let events = run.story().into_iter().map(|event| Entry { time: event.time, text: event.text });
    section("Events", timed(&Vec::from_iter(events)))
}

/// A line of a list that has a column of times.
struct Entry {
    time: String,
    text: String,
}

fn timed(entries: &[Entry]) -> String {
    let width = entries.iter().map(|entry| entry.time.chars().count()).max().unwrap_or(0);
    entries
        .iter()
        .map(|Entry { time, text }| wrap_after(&format!("{time:>width$}  "), text))
        .collect()
}

fn list(title: &str, items: impl Iterator<Item = String>) -> String {
    section(title, items.map(|item| wrap_after("- ", &item)).collect())
}

/// Puts a title above `body`, unless that is empty.
fn section(title: &str, body: String) -> String {
    if body.is_empty() { body } else { format!("{title}\n{body}") }
}
