//! Formats a report for the terminal.

use leaseline::report::ReportHeader;
use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::Outcome;
use leaseline::sim::time::Instant;
use leaseline::trace::describe;
use leaseline::trace::history::{Grant, GrantEnding, Operation, RegisterOperation, RoleSpan};
use leaseline::{MissingWrites, Run};

/// Formats a run's report, omitting empty sections.
pub(crate) fn report_text(run: &Run, header: &ReportHeader<'_>) -> String {
    let report = &run.report;
    let history = &report.history;
    let variant = header.variant.map_or(String::new(), |name| format!(" ({name})"));
    let mut text = format!("{}{variant}\n", header.title);
    text += &format!("{}: {}\n", report.title(), report.headline);

    let causes = report.causes.iter().map(|cause| format!("{cause} ({})", cause.path));
    let untested = report
        .has_untested_causes
        .then(|| "The scenario is too large to test every fault and setting.".to_owned());
    text += &section("Causes", causes.chain(untested));
    let events = report.story(&run.plan.run_info).into_iter().map(|link| link.sentence);
    text += &section("What happened", events.chain(report.notes.iter().cloned()));

    if let Some(group) = &history.group {
        text += &section("Leaders", group.leaders().map(|leader| leader_line(run, leader)));
        let operations = group.operations.iter().map(|operation| register_line(run, operation));
        text += &section("Register", operations);
    }
    text += &section("Grants", history.grants.iter().map(|grant| grant_line(run, grant)));
    let handled = history.writes.iter().map(|write| operation_line(run, write));
    let mut missing: Vec<_> = report.missing_writes.iter().collect();
    missing.sort_by_key(|writes| writes.at);
    let missing = missing.into_iter().map(|writes| missing_line(run, writes));
    text += &section("Writes", handled.chain(missing));
    text += &section("Reads", history.reads.iter().map(|read| operation_line(run, read)));

    let resources = run.plan.run_info.resources();
    text += &section("Final data", resources.map(|resource| final_data_line(run, resource)));
    let findings = report
        .findings
        .iter()
        .map(|finding| format!("{}: {}", finding.id.keyword(), finding.sentence));
    text + &section("Findings", findings)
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

/// Formats a read or a write of a Raft group's register, with its latency.
fn register_line(run: &Run, operation: &RegisterOperation) -> String {
    let run_info = &run.plan.run_info;
    let client = run_info.name(operation.client);
    let verb = if operation.is_write { "writes" } else { "reads" };
    let at = run_info.time.hundredths(operation.sent_at);
    let value = describe::quoted(&operation.value);
    let Some(completed_at) = operation.completed_at else {
        let value = if operation.is_write { format!(" {value}") } else { String::new() };
        return format!("{at:>8}  {client} {verb}{value}: no response");
    };

    let latency = describe::duration(completed_at.since(operation.sent_at));
    let replica = operation.responder.map_or("", |replica| run_info.name(replica));
    let used_quorum = operation.is_write || operation.quorum_confirmed;
    let method = if used_quorum { "confirmed by a majority" } else { "served locally" };
    format!("{at:>8}  {client} {verb} {value}: {replica} responds after {latency}; {method}")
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

fn missing_line(run: &Run, writes: &MissingWrites) -> String {
    let at = run.plan.run_info.time.instant(writes.at);
    format!("{at:>8}  {}: {}", writes.clause(), writes.reason)
}

/// Formats a read or a write of a resource.
fn operation_line(run: &Run, operation: &Operation) -> String {
    let run_info = &run.plan.run_info;
    let token = match operation.token {
        _ if !run_info.sees_tokens(operation.resource) => String::new(),
        Some(token) => format!(", token {token}"),
        None => ", no token".to_owned(),
    };
    let outcome = match (operation.outcome, operation.reason) {
        (Outcome::Rejected, Some(reason)) => format!("rejected: {}", reason.keyword()),
        (outcome, _) => outcome.keyword().to_owned(),
    };
    // A late operation arrives after its lease has ended. It is also stale if a newer holder
    // got there first.
    let marks = if operation.stale {
        " (stale)"
    } else if operation.late {
        " (late)"
    } else {
        ""
    };

    let at = run_info.time.instant(operation.decided_at);
    let client = run_info.name(operation.client);
    let resource = run_info.name(operation.resource);
    let is_local_read = operation.sent_record.is_none();
    if is_local_read {
        return format!("{at:>8}  {client}  local copy of {resource}{marks}");
    }
    format!("{at:>8}  {client} to {resource}{token}: {outcome}{marks}")
}
