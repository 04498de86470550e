//! Formats a report for the terminal.

use std::collections::BTreeSet;

use leaseline::report::ReportHeader;
use leaseline::report::table::{Cells, Length, Line, Row};
use leaseline::sim::id::ProcessId;
use leaseline::sim::time::Instant;
use leaseline::trace::describe;
use leaseline::trace::history::{Grant, GrantEnding, RoleSpan};
use leaseline::{Finding, FindingId, Run};

/// Formats a run's report, omitting empty sections.
pub(crate) fn report_text(run: &Run, header: &ReportHeader<'_>) -> String {
    let report = &run.report;
    let history = &report.history;
    let variant = header.variant.map_or(String::new(), |name| format!(" ({name})"));
    let mut text = format!("{}{variant}\n", header.title);
    text += &format!("{}: {}\n", report.title(), report.headline);

    text += &section("Writes", table_lines(run).into_iter());

    let causes = report.causes.iter().map(|cause| format!("{cause} ({})", cause.path));
    let untested = report
        .has_untested_causes
        .then(|| "The scenario is too large to test every fault and setting.".to_owned());
    text += &section("Causes", causes.chain(untested));
    let events = report.story(&run.plan.run_info).into_iter().map(|link| link.sentence);
    text += &section("What happened", events.chain(report.notes.iter().cloned()));

    if let Some(group) = &history.group {
        text += &section("Leaders", group.leaders().map(|leader| leader_line(run, leader)));
    }
    text += &section("Grants", history.grants.iter().map(|grant| grant_line(run, grant)));
    let resources = run.plan.run_info.resources();
    text += &section("Final data", resources.map(|resource| final_data_line(run, resource)));
    // The table has already told what became of each read and write.
    let in_table: BTreeSet<_> = report.table.rows.iter().map(|row| row.record).collect();
    let is_about_row = |it: &Finding| {
        it.duration.is_none() && it.records.last().is_some_and(|last| in_table.contains(last))
    };
    let findings = report
        .findings
        .iter()
        .filter(|finding| finding.id == FindingId::HalfDone || !is_about_row(finding));
    let findings =
        findings.map(|finding| format!("{}: {}", finding.id.keyword(), finding.sentence));
    text + &section("Findings", findings)
}

/// Formats the table of writes in aligned columns.
fn table_lines(run: &Run) -> Vec<String> {
    let run_info = &run.plan.run_info;
    let table = &run.report.table;
    if table.rows.is_empty() {
        return Vec::new();
    }
    let headings = table.headings(run_info);
    let header = [
        "Time".to_owned(),
        headings.request.to_owned(),
        headings.lease.unwrap_or_default().to_owned(),
        headings.decision,
        "Because".to_owned(),
        headings.data.unwrap_or_default(),
        String::new(),
    ];
    let columns = |row: &Row| {
        let Cells { time, client, action, lease, decision, because, data, remark } =
            row.cells(run_info);
        [time, client + &action, lease, decision.to_owned(), because, data, remark]
    };

    let lines = Length::Summary.lines(&table.rows);
    let mut widths = header.each_ref().map(|heading| heading.chars().count());
    for line in &lines {
        let Line::Row(row) = line else { continue };
        let cells = columns(row);
        // The last cell of a row may run on, so that one long reason does not widen its column.
        let last = cells.iter().rposition(|cell| !cell.is_empty()).unwrap_or_default();
        for (width, cell) in widths.iter_mut().zip(&cells[..last]) {
            *width = cell.chars().count().max(*width);
        }
    }
    let aligned = |cells: &[String]| {
        let used = cells.iter().zip(widths).filter(|(cell, width)| *width > 0 || !cell.is_empty());
        let text: String = used.map(|(cell, width)| format!("{cell:width$}  ")).collect();
        text.trim_end().to_owned()
    };
    let body = lines.iter().map(|line| match line {
        Line::Row(row) => aligned(&columns(row)),
        Line::Fold(rows) => format!("… {}", Row::summary(rows)),
    });
    [aligned(&header)].into_iter().chain(body).collect()
}

/// Formats a title and its indented lines, or nothing if there are no lines.
fn section(title: &str, lines: impl Iterator<Item = String>) -> String {
    let body: String = lines.map(|line| format!("  {line}\n")).collect();
    if body.is_empty() { body } else { format!("\n{title}\n{body}") }
}

fn final_data_line(run: &Run, resource: ProcessId) -> String {
    let values = run.report.history.data_at(resource, Instant::MAX);
    let quoted: Vec<String> = values.iter().map(|value| describe::quoted(value)).collect();
    let data = if quoted.is_empty() { "nothing".to_owned() } else { quoted.join(", ") };
    format!("{}: {data}", run.plan.run_info.name(resource))
}

fn leader_line(run: &Run, leader: &RoleSpan) -> String {
    let run_info = &run.plan.run_info;
    let from = run_info.time.hundredths(leader.range.from);
    let to = run_info.time.hundredths(leader.range.to);
    format!("term {}  {}  from {from} to {to}", leader.term, run_info.name(leader.replica))
}

fn grant_line(run: &Run, grant: &Grant) -> String {
    let run_info = &run.plan.run_info;
    let token = grant.token.map_or("no token".to_owned(), |token| format!("token {token}"));
    let end = match grant.first_period().ended {
        Some(GrantEnding { at, cause }) => {
            format!("to {}: {}", run_info.time.instant(at), describe::grant_end(cause))
        }
        None => "to the end of the run".to_owned(),
    };
    let from = run_info.time.instant(grant.at);
    // A grant is held for several periods only if it was revived after it had ended.
    let revivals = match &grant.held[..] {
        [] | [_] => String::new(),
        [_, revived] => format!("; revived at {}", run_info.time.instant(revived.from)),
        [_, later @ ..] => format!("; revived {} times", later.len()),
    };
    format!("{token}  {}  from {from} {end}{revivals}", run_info.name(grant.client))
}
