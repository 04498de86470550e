//! Formats a report for the terminal.

use std::fmt::Write as _;

use leaseline::Run;
use leaseline::property::ReportHeader;
use leaseline::protocol::Outcome;
use leaseline::time::Instant;
use leaseline::trace::describe;
use leaseline::trace::history::{Grant, Operation, RegisterOperation, RoleSpan};

/// Formats a run's report, omitting empty sections.
pub(crate) fn report_text(run: &Run, heading: &ReportHeader<'_>) -> String {
    let report = &run.report;
    let mut text = String::new();
    let variant = heading.variant.map_or(String::new(), |name| format!(" ({name})"));
    let _ = writeln!(text, "{}{variant}", heading.title);
    let _ = writeln!(text, "{}: {}", report.verdict.title(), report.sentence);
    section(&mut text, "What happened", report.chain.iter().map(|link| link.sentence.clone()));
    if let Some(group) = &report.history.group {
        section(&mut text, "Leaders", group.leaders().map(|leader| leader_line(run, leader)));
        let operations = group.operations.iter().map(|operation| register_line(run, operation));
        section(&mut text, "Register", operations);
    }
    section(&mut text, "Grants", report.history.grants.iter().map(|grant| grant_line(run, grant)));
    section(
        &mut text,
        "Writes",
        report.history.writes.iter().map(|write| operation_line(run, write)),
    );
    section(&mut text, "Reads", report.history.reads.iter().map(|read| operation_line(run, read)));
    let data = run.plan.run_info.resources().map(|resource| {
        let values = report.history.data_at(resource, Instant::MAX);
        let values: Vec<String> = values.iter().map(|value| describe::quoted(value)).collect();
        let values = if values.is_empty() { "nothing".to_owned() } else { values.join(", ") };
        format!("{}: {values}", run.plan.run_info.name(resource))
    });
    section(&mut text, "Final data", data);
    let findings =
        report.findings.iter().map(|found| format!("{}: {}", found.id.keyword(), found.sentence));
    section(&mut text, "Findings", findings);
    text
}

fn section(text: &mut String, title: &str, lines: impl Iterator<Item = String>) {
    let mut lines = lines.peekable();
    if lines.peek().is_some() {
        let _ = writeln!(text, "\n{title}");
    }
    for line in lines {
        let _ = writeln!(text, "  {line}");
    }
}

fn leader_line(run: &Run, leader: &RoleSpan) -> String {
    let (from, to) = (
        run.plan.run_info.time.hundredths(leader.range.from),
        run.plan.run_info.time.hundredths(leader.range.to),
    );
    format!("term {}  {}  from {from} to {to}", leader.term, run.plan.run_info.name(leader.replica))
}

/// Formats a register operation with its latency.
fn register_line(run: &Run, operation: &RegisterOperation) -> String {
    let client = run.plan.run_info.name(operation.client);
    let verb = if operation.is_write { "writes" } else { "reads" };
    let (at, value) =
        (run.plan.run_info.time.hundredths(operation.sent), describe::quoted(&operation.value));
    let Some(answered) = operation.completed_at else {
        let value = if operation.is_write { format!(" {value}") } else { String::new() };
        return format!("{at:>8}  {client} {verb}{value}: no response");
    };
    let latency = describe::duration(answered.since(operation.sent));
    let by = operation.by.map_or("", |by| run.plan.run_info.name(by));
    let how = match (operation.is_write, operation.asked_majority) {
        (true, _) | (false, true) => "confirmed by a majority",
        (false, false) => "served locally",
    };
    format!("{at:>8}  {client} {verb} {value}: {by} responds after {latency}; {how}")
}

fn grant_line(run: &Run, grant: &Grant) -> String {
    let token = grant.token.map_or("no token".to_owned(), |token| format!("token {token}"));
    let end = match grant.ended {
        Some((at, by)) => {
            format!("to {}: {}", run.plan.run_info.time.instant(at), describe::grant_end(by))
        }
        None => "to the end of the run".to_owned(),
    };
    let from = run.plan.run_info.time.instant(grant.at);
    format!("{token}  {}  from {from} {end}", run.plan.run_info.name(grant.client))
}

fn operation_line(run: &Run, operation: &Operation) -> String {
    let token = match operation.token {
        _ if !run.plan.run_info.sees_tokens(operation.resource) => String::new(),
        Some(token) => format!(", token {token}"),
        None => ", no token".to_owned(),
    };
    let outcome = match (operation.outcome, operation.reason) {
        (Outcome::Rejected, Some(reason)) => format!("rejected: {}", reason.keyword()),
        (outcome, _) => outcome.keyword().to_owned(),
    };
    let marks = match (operation.stale, operation.late) {
        (true, true) => " (stale, late)",
        (true, false) => " (stale)",
        (false, true) => " (late)",
        (false, false) => "",
    };
    let at = run.plan.run_info.time.instant(operation.decided);
    let (client, resource) =
        (run.plan.run_info.name(operation.client), run.plan.run_info.name(operation.resource));
    if operation.sent_record.is_none() {
        return format!("{at:>8}  {client}  local copy of {resource}{marks}");
    }
    format!("{at:>8}  {client} to {resource}{token}: {outcome}{marks}")
}
