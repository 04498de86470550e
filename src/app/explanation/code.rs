//! Pseudocode for the lock service, a client and the resources. The lines that execute at the
//! playhead are annotated with their values.
//!
//! The playhead usually sits between events, so the *current event* is the latest one at or before
//! it.

use crate::app::describe;
use crate::app::run::Run;
use leaseline::model::client::{Op, OpKind, TokenChoice};
use leaseline::model::resource::Check;
use leaseline::model::service::{CodeLine, CodeValue};
use leaseline::sim::id::{FencingToken, ProcessId};
use leaseline::sim::protocol::{MessageName, Note, Outcome, Reason, RenewedBy, RequestKind};
use leaseline::sim::time::Instant;
use leaseline::trace::history::Operation;
use leaseline::trace::{Record, RecordKind, Role};

/// The maximum number of lines shown from a client's program.
const MAX_PROGRAM_LINES: usize = 14;

/// The pseudocode of one process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Code {
    /// The heading, which names the process.
    pub title: String,
    /// The lines of code.
    pub lines: Vec<Line>,
}

/// One line of code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Line {
    /// The code.
    pub text: String,
    /// The current values, if the line is executing.
    pub values: Option<String>,
}

/// Returns the code of the lock service, the most recently active client and each resource.
pub(crate) fn code(run: &Run, at: Instant) -> Vec<Code> {
    let run_info = &run.plan.run_info;
    let events = run.events();
    let current_step = events.step_at(at);

    let rows_so_far = &events.rows[..current_step.map_or(0, |step| step.rows.end)];
    let last_client_row =
        rows_so_far.iter().rfind(|row| run_info.role(row.process) == Role::Client);
    let active_client = last_client_row.map_or(ProcessId(0), |row| row.process);

    let mut listings = vec![service(run, at), client(run, active_client, at)];
    listings.extend(run_info.resources().map(|process| resource(run, process, at)));
    listings
}

/// Returns the time of the latest event at or before `at`.
fn current_event_time(run: &Run, at: Instant) -> Option<Instant> {
    run.events().step_at(at).map(|step| step.at)
}

fn plain_lines(texts: &[&str]) -> Vec<Line> {
    texts.iter().map(|text| Line { text: (*text).to_owned(), values: None }).collect()
}

/// Returns the lock service's code for acquiring and, if any client renews, for renewing.
fn service(run: &Run, at: Instant) -> Code {
    let system = run.plan.coordinator.lock().map(|service| service.system).unwrap_or_default();
    let event = ServiceEvent::at(run, at);

    // Both routines can display the same kind of value, so only the one that is running gets any.
    let values = event.values.as_slice();
    let acquire_values = if event.is_renewal { &[] } else { values };
    let renew_values = if event.is_renewal { values } else { &[] };

    let mut lines = annotate(system.acquire_code, acquire_values);
    if run.plan.clients.iter().any(|client| client.lease.renew_every.is_some()) {
        lines.extend(annotate(system.renew_code, renew_values));
    }
    Code { title: describe::service_heading(&run.plan.run_info), lines }
}

/// What the lock service did in the current event.
#[derive(Default)]
struct ServiceEvent {
    /// Whether it handled a renewal, rather than a request for the lock.
    is_renewal: bool,
    values: Vec<Annotation>,
}

/// A value for the lines of the lock service's code that ask for this `kind`.
struct Annotation {
    kind: CodeValue,
    text: String,
}

impl ServiceEvent {
    /// Collects the lock service's notes of the latest event at or before `at`.
    fn at(run: &Run, at: Instant) -> Self {
        let run_info = &run.plan.run_info;
        let mut event = Self::default();
        let records = current_records(run, at);
        for record in records.filter(|record| run_info.role(record.process) == Role::Service) {
            // For a grant or a renewal, the time that the note refers to is the expiry.
            let RecordKind::Note { note, refers_to: expiry } = record.kind else { continue };
            let expires = expiry.map(|expiry| format!("expires {}", run_info.time.instant(expiry)));
            match note {
                Note::Granted { client, token, .. } => {
                    let token = token.map_or_else(String::new, |token| format!("token {token}, "));
                    let holder = format!("{token}holder {}", run_info.name(client));
                    event.add(CodeValue::Granted, Some(holder));
                    event.add(CodeValue::Expires, expires);
                }
                Note::Renewed { .. } => {
                    event.is_renewal = true;
                    event.add(CodeValue::Expires, expires);
                }
                Note::Denied { client, request: RequestKind::Renew, .. } => {
                    event.is_renewal = true;
                    let requester = format!("requested by {}", run_info.name(client));
                    event.add(CodeValue::RenewalDenied, Some(requester));
                }
                Note::Denied { request: RequestKind::Acquire, .. } => {
                    event.add(CodeValue::HeldBy, held_by(run, at));
                }
                _ => {}
            }
        }
        event
    }

    fn add(&mut self, kind: CodeValue, text: Option<String>) {
        if let Some(text) = text {
            self.values.push(Annotation { kind, text });
        }
    }
}

/// Gives each line of `code` the first of the `values` that it asks for.
fn annotate(code: &[CodeLine], values: &[Annotation]) -> Vec<Line> {
    let annotate_line = |line: &CodeLine| {
        let value = values.iter().find(|value| line.value == Some(value.kind));
        Line { text: line.text.to_owned(), values: value.map(|value| value.text.clone()) }
    };
    code.iter().map(annotate_line).collect()
}

/// Says who holds the lock at an instant, and until when.
fn held_by(run: &Run, at: Instant) -> Option<String> {
    let grant = run.report.history.holder_at(at)?;
    let until = run.report.history.service_at(at).expires_at.map_or_else(
        || "forever".to_owned(),
        |expires| format!("until {}", run.plan.run_info.time.instant(expires)),
    );
    Some(format!("held by {} {until}", run.plan.run_info.name(grant.client)))
}

/// Returns the records of the latest event at or before `at`.
fn current_records(run: &Run, at: Instant) -> impl Iterator<Item = &Record> {
    let now = current_event_time(run, at);
    let records = &run.trace.records;
    // Before the first event, `now` is `None` and no record matches.
    let first = records.partition_point(|record| Some(record.at) < now);
    records[first..].iter().take_while(move |record| Some(record.at) == now)
}

/// Returns the part of a client's program around its current step.
fn client(run: &Run, client: ProcessId, at: Instant) -> Code {
    let title = describe::heading(&run.plan.run_info, client);
    let Some(settings) = run.plan.clients.get(client.index()) else {
        return Code { title, lines: Vec::new() };
    };

    let history = &run.report.history;
    let started_steps =
        history.clients[client.index()].steps.iter().take_while(|step| step.at <= at);
    let step = started_steps.last().map(|start| start.step.index());
    let activity = history.activity_at(client, at);
    let status = describe::activity(&run.plan.run_info, client, activity);

    let first = step.unwrap_or(0).saturating_sub(MAX_PROGRAM_LINES / 2);
    let ops = settings.program.iter().enumerate().skip(first).take(MAX_PROGRAM_LINES);
    let lines = ops.map(|(index, op)| Line {
        text: statement(run, client, op),
        values: (step == Some(index)).then(|| status.clone()),
    });
    let mut lines: Vec<Line> = lines.collect();
    lines.extend(keep_alive(run, client, at));
    Code { title, lines }
}

/// Returns the line that renews the client's lease, or `None` if the client never renews.
fn keep_alive(run: &Run, client: ProcessId, at: Instant) -> Option<Line> {
    let lease = &run.plan.clients.get(client.index())?.lease;
    let interval = describe::duration(lease.renew_every?);
    let text = match lease.renewal.renewed_by {
        RenewedBy::Thread => {
            format!("spawn(|| loop {{ sleep({interval}); lock.renew(lease) }});")
        }
        RenewedBy::Worker => format!("// between steps, every {interval}: lock.renew(lease);"),
    };
    let mut records = current_records(run, at).filter(|record| record.process == client);
    let values = records.find_map(|record| match record.kind {
        RecordKind::Sent { label, .. } => {
            let name = MessageName::from_label(label);
            (name.kind == RequestKind::Renew && !name.reply).then_some("renewing")
        }
        RecordKind::Note { note: Note::RenewalConfirmed { .. }, .. } => Some("renewed"),
        _ => None,
    });
    Some(Line { text, values: values.map(str::to_owned) })
}

/// Returns the pseudocode for one step of a client's program.
fn statement(run: &Run, client: ProcessId, op: &Op) -> String {
    let run_info = &run.plan.run_info;
    let resource = |id| run_info.name(run_info.resource(id)).replace(char::is_whitespace, "_");
    match &op.kind {
        OpKind::Acquire { .. } => "let lease = lock.acquire();".to_owned(),
        OpKind::TryAcquire { .. } => "let lease = lock.try_acquire()?;".to_owned(),
        OpKind::Work(duration) => format!("work({});", describe::duration(*duration)),
        OpKind::Wait(duration) => format!("sleep({});", describe::duration(*duration)),
        OpKind::WaitUntil(at) => format!("sleep_until({});", run.plan.run_info.time.instant(*at)),
        OpKind::CheckLocal { .. } if !run_info.checks_clock(client) => {
            "if !lease.is_held { stop }".to_owned()
        }
        OpKind::CheckLocal { .. } => "if my_clock() > lease.deadline { stop }".to_owned(),
        OpKind::CheckService { .. } => "if !lock.still_holds(lease) { stop }".to_owned(),
        OpKind::Read { cached: true, .. } => "let data = my_copy();".to_owned(),
        OpKind::Read { from, .. } => format!("let data = {}.read();", resource(*from)),
        OpKind::Write(write) => {
            let token = match write.token {
                TokenChoice::Absent => "",
                TokenChoice::Reread => ", lock.newest_token()",
                TokenChoice::Own => ", lease.token",
            };
            let key =
                write.key.map_or(String::new(), |key| format!(", key: {:?}", run_info.key(key)));
            let resource_settings = run.plan.resources.get(write.to.index());
            let checks_version =
                resource_settings.is_some_and(|settings| settings.checks.contains(Check::Version));
            let version = if checks_version { ", data.version" } else { "" };
            let value = match write.add {
                Some(amount @ ..0) => format!("data - {}", amount.unsigned_abs()),
                Some(amount) => format!("data + {amount}"),
                None => format!("{:?}", run_info.value(write.value)),
            };
            format!("{}.write({value}{token}{version}{key});", resource(write.to))
        }
        OpKind::FenceOut { client, .. } => format!("fence_out({:?});", run_info.name(*client)),
        OpKind::Release => "lock.release(lease);".to_owned(),
        OpKind::Exit => "exit();".to_owned(),
        OpKind::RepeatStart { .. } => "// start of loop".to_owned(),
        OpKind::AwaitIteration { .. } => "// next iteration".to_owned(),
    }
}

/// Returns a resource's code for a write. If the current event is a decision of this resource, the
/// line that decided is annotated.
fn resource(run: &Run, process: ProcessId, at: Instant) -> Code {
    let run_info = &run.plan.run_info;
    // Processes are numbered with the clients first, then the nodes, then the resources.
    let index = process.index() - run_info.client_count - run_info.node_count;
    let checks =
        run.plan.resources.get(index).map_or(&[][..], |settings| settings.checks.as_slice());

    // The function has one guard per check, then one update per check, and then it accepts.
    let mut texts = vec!["fn write(request) {"];
    let first_guard_line = texts.len();
    texts.extend(checks.iter().filter_map(|check| guard_line(*check)));
    texts.extend(checks.iter().filter_map(|check| update_line(*check)));
    let accept_line = texts.len();
    texts.extend(["    data.push(request.value); return Accepted", "}"]);
    let mut lines = plain_lines(&texts);

    let history = &run.report.history;
    if let Some(operation) = history.last_operation_at(process, at)
        && Some(operation.decided_at) == current_event_time(run, at)
    {
        // These are the checks that have a guard line, in the same order.
        let mut guarded_checks = checks.iter().filter(|check| !check.is_noop());
        let line = match guarded_checks.position(|check| is_stopped_by(*check, operation)) {
            Some(guard) if operation.outcome != Outcome::Accepted => first_guard_line + guard,
            _ => accept_line,
        };
        let fence = history.fence_at(process, at).map(|fence| fence.highest);
        lines[line].values = Some(decision_values(operation, checks, fence));
    }
    Code { title: describe::heading(run_info, process), lines }
}

/// Returns the values behind a resource's decision. `fence` is the highest token that it has seen.
fn decision_values(operation: &Operation, checks: &[Check], fence: Option<FencingToken>) -> String {
    if operation.outcome == Outcome::Deduplicated {
        return "key already seen".to_owned();
    }
    let Some(token) = operation.token else { return operation.outcome.keyword().to_owned() };
    if checks.iter().any(|check| check.is_fence()) {
        if operation.outcome == Outcome::Accepted {
            return format!("token {token} passes");
        }
        if let Some(highest) = fence.filter(|highest| token < *highest) {
            return format!("{token} < {highest}");
        }
    }
    format!("token {token}")
}

/// Returns the line with which a check stops a write.
const fn guard_line(check: Check) -> Option<&'static str> {
    Some(match check {
        Check::None | Check::External => return None,
        Check::Token => "    if request.token < highest { return Rejected }",
        Check::TokenOneWriter => {
            "    if request.token < highest || other_writer { return Rejected }"
        }
        Check::TokenEqual => "    if request.token != first_token { return Rejected }",
        Check::Version => "    if request.version != version { return Rejected }",
        Check::IdempotencyKey => {
            "    if let Some(result) = results.get(request.key) { return result }"
        }
        Check::LockKey => "    if lock.holder != request.client { return Rejected }",
    })
}

/// Returns the line with which a check remembers an accepted write.
const fn update_line(check: Check) -> Option<&'static str> {
    match check {
        Check::None | Check::External | Check::TokenEqual | Check::LockKey => None,
        Check::Token | Check::TokenOneWriter => Some("    highest = request.token;"),
        Check::Version => Some("    version += 1;"),
        Check::IdempotencyKey => Some("    results.insert(request.key, Accepted);"),
    }
}

/// Returns `true` if `check` rejected or deduplicated the operation.
fn is_stopped_by(check: Check, operation: &Operation) -> bool {
    match operation.reason {
        // A write that was stopped without a reason for rejection was deduplicated.
        None => check == Check::IdempotencyKey,
        Some(Reason::VersionChanged) => check == Check::Version,
        Some(Reason::NotTheHolder) => matches!(check, Check::LockKey | Check::TokenOneWriter),
        Some(_) => check.compares_tokens(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{App, Command, Edit, page};

    /// A line that is executing.
    #[derive(Debug, PartialEq)]
    struct Highlight {
        code: String,
        values: String,
    }

    fn highlight(code: &str, values: &str) -> Highlight {
        Highlight { code: code.to_owned(), values: values.to_owned() }
    }

    /// Returns the lines that are executing in the default scenario. In it, A gets the lock at
    /// 0.5 s, B is denied at 2 s, and A's stale write arrives at 15.3 s.
    fn highlighted(millis: u64) -> Vec<Highlight> {
        highlighted_in(&page("paused-holder"), Instant::from_micros(millis * 1000))
    }

    fn highlighted_in(app: &App, at: Instant) -> Vec<Highlight> {
        let cards = code(app.shown().run(), at);
        let lines = cards.into_iter().flat_map(|card| card.lines);
        lines.filter_map(|line| Some(highlight(line.text.trim(), &line.values?))).collect()
    }

    #[test]
    fn highlights_the_current_line_with_its_values() {
        let granted = highlighted(500);
        let grant = highlight("token += 1; holder = client;", "token 33, holder A");
        assert!(granted.contains(&grant), "{granted:?}");

        let denied = highlighted(2000);
        let held =
            highlight("if held && now < expires { return Denied }", "held by A until 10.5\u{a0}s");
        assert!(denied.contains(&held), "{denied:?}");

        let late = highlighted(15_300);
        let fence = highlight("if request.token < highest { return Rejected }", "33 < 34");
        assert!(late.contains(&fence), "{late:?}");
        assert!(late.iter().any(|line| line.code.starts_with("storage.write(")), "{late:?}");
    }

    #[test]
    fn shows_renewal_code_only_if_the_client_renews() {
        let app = page("renew-every-third");
        let mut records = app.shown().run().trace.records.iter();
        let renewed = |record: &&Record| {
            matches!(record.kind, RecordKind::Note { note: Note::Renewed { .. }, .. })
        };
        let at = records.find(renewed).expect("a renewal").at;
        let lines = highlighted_in(&app, at);
        assert!(lines.iter().any(|line| line.values.starts_with("expires ")), "{lines:?}");

        let without_renewal = code(page("paused-holder").shown().run(), at);
        assert!(
            without_renewal
                .iter()
                .flat_map(|card| &card.lines)
                .all(|line| !line.text.contains("renew"))
        );
    }

    #[test]
    fn write_includes_the_version_if_storage_checks_it() {
        let mut app = page("paused-holder");
        let check = Edit::Check { resource: 0, check: Check::Version };
        app.apply(Command::Edit(check));
        let mut lines =
            code(app.shown().run(), Instant::ZERO).into_iter().flat_map(|card| card.lines);
        assert!(lines.any(|line| line.text.contains(", lease.token, data.version);")));
    }

    #[test]
    fn deduplicated_write_is_attributed_to_its_key() {
        let mut app = page("external-api");
        let check = Edit::Check { resource: 0, check: Check::IdempotencyKey };
        app.apply(Command::Edit(check));
        let repeated_write = &app.shown().run().report.history.writes[1];
        let lines = highlighted_in(&app, repeated_write.decided_at);
        let lookup = lines.iter().find(|line| line.code.contains("results.get"));
        assert_eq!(lookup.expect("the lookup is highlighted").values, "key already seen");
    }

    #[test]
    fn highlights_nothing_before_the_first_event() {
        assert_eq!(highlighted(0), []);
    }
}
