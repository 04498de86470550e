//! Pseudocode for the lock service, a client and the resources. The lines that execute at the
//! playhead are annotated with their values.

use crate::app::describe;
use crate::app::run::Run;
use leaseline::model::client::{Op, OpKind, TokenChoice};
use leaseline::model::resource::Check;
use leaseline::model::service::{CodeLine, CodeValue};
use leaseline::sim::id::ProcessId;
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
    let now = events.steps_until(at).checked_sub(1).map(|index| &events.steps[index]);
    let recent_rows = events.rows[..now.map_or(0, |step| step.rows.end)].iter().rev();
    let mut processes = recent_rows.map(|row| row.process);
    let active_client =
        processes.find(|process| run_info.role(*process) == Role::Client).unwrap_or(ProcessId(0));
    let mut listings = vec![service(run, at), client(run, active_client, at)];
    listings.extend(
        run_info.resources().map(|process| resource(run, process, at, now.map(|step| step.at))),
    );
    listings
}

fn plain_lines(texts: &[&str]) -> Vec<Line> {
    texts.iter().map(|text| Line { text: (*text).to_owned(), values: None }).collect()
}

fn service(run: &Run, at: Instant) -> Code {
    let run_info = &run.plan.run_info;
    let system = run.plan.coordinator.lock().map(|service| service.system).unwrap_or_default();
    let mut values: Vec<(CodeValue, String)> = Vec::new();
    let mut is_renewal = false;
    let records =
        current_records(run, at).filter(|record| run_info.role(record.process) == Role::Service);
    for record in records {
        let RecordKind::Note { note, refers_to } = record.kind else { continue };
        let expires = refers_to.map(|at| {
            (CodeValue::Expires, format!("expires {}", run.plan.run_info.time.instant(at)))
        });
        match note {
            Note::Granted { client, token, .. } => {
                let token = token.map_or_else(String::new, |token| format!("token {token}, "));
                let holder = format!("{token}holder {}", run_info.name(client));
                values.push((CodeValue::Granted, holder));
                values.extend(expires);
            }
            Note::Renewed { .. } => {
                is_renewal = true;
                values.extend(expires);
            }
            Note::Denied { client, request: RequestKind::Renew, .. } => {
                is_renewal = true;
                let requester = format!("requested by {}", run_info.name(client));
                values.push((CodeValue::RenewalDenied, requester));
            }
            Note::Denied { request: RequestKind::Acquire, .. } => {
                values.extend(held_by(run, at).map(|held| (CodeValue::HeldBy, held)));
            }
            _ => {}
        }
    }
    let annotate = |code: &[CodeLine], is_active: bool| -> Vec<Line> {
        let line = |&CodeLine(text, annotation): &CodeLine| {
            let value = values.iter().find(|(value, _)| is_active && Some(*value) == annotation);
            Line { text: text.to_owned(), values: value.map(|(_, text)| text.clone()) }
        };
        code.iter().map(line).collect()
    };
    let mut lines = annotate(system.acquire_code, !is_renewal);
    if run.plan.clients.iter().any(|client| client.lease.renew_every.is_some()) {
        lines.extend(annotate(system.renew_code, is_renewal));
    }
    Code { title: describe::service_heading(&run.plan.run_info), lines }
}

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
    let events = run.events();
    let step = events.steps_until(at).checked_sub(1).map(|index| events.steps[index].at);
    let records = &run.trace.records;
    let from = records.partition_point(|record| Some(record.at) < step);
    records[from..].iter().take_while(move |record| Some(record.at) == step)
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

fn resource(run: &Run, process: ProcessId, at: Instant, now: Option<Instant>) -> Code {
    let run_info = &run.plan.run_info;
    let index = process.index() - run_info.client_count - run_info.node_count;
    let checks =
        run.plan.resources.get(index).map_or(&[][..], |settings| settings.checks.as_slice());
    let (guards, updates): (Vec<&str>, Vec<&str>) =
        checks.iter().map(|check| check_lines(*check)).unzip();
    let mut texts = vec!["fn write(request) {"];
    texts.extend(guards.into_iter().chain(updates).filter(|text| !text.is_empty()));
    texts.extend(["    data.push(request.value); return Accepted", "}"]);
    let mut lines = plain_lines(&texts);
    let history = &run.report.history;
    let current_operation = history
        .last_operation_at(process, at)
        .filter(|operation| Some(operation.decided_at) == now);
    if let Some(decision) = current_operation {
        let highest = history.fence_at(process, at).map(|fence| fence.highest);
        let is_rejected = decision.outcome != Outcome::Accepted;
        let accept_line = lines.len() - 2;
        let active_checks = checks.iter().filter(|check| !check.is_noop());
        let failed_check = active_checks.clone().position(|check| is_stopped_by(*check, decision));
        let line = failed_check.filter(|_| is_rejected).map_or(accept_line, |index| index + 1);
        let is_fenced = checks.iter().any(|check| check.is_fence());
        let values = match (is_fenced, decision.token, highest) {
            _ if decision.outcome == Outcome::Deduplicated => "key already seen".to_owned(),
            (true, Some(token), Some(highest)) if is_rejected && token < highest => {
                format!("{token} < {highest}")
            }
            (true, Some(token), _) if !is_rejected => format!("token {token} passes"),
            (_, Some(token), _) => format!("token {token}"),
            _ => decision.outcome.keyword().to_owned(),
        };
        lines[line].values = Some(values);
    }
    Code { title: describe::heading(run_info, process), lines }
}

/// Returns two lines for a check: its guard, and its state update for accepted writes.
const fn check_lines(check: Check) -> (&'static str, &'static str) {
    match check {
        Check::None | Check::External => ("", ""),
        Check::Token => {
            ("    if request.token < highest { return Rejected }", "    highest = request.token;")
        }
        Check::TokenOneWriter => (
            "    if request.token < highest || other_writer { return Rejected }",
            "    highest = request.token;",
        ),
        Check::TokenEqual => ("    if request.token != first_token { return Rejected }", ""),
        Check::Version => {
            ("    if request.version != version { return Rejected }", "    version += 1;")
        }
        Check::IdempotencyKey => (
            "    if let Some(result) = results.get(request.key) { return result }",
            "    results.insert(request.key, Accepted);",
        ),
        Check::LockKey => ("    if lock.holder != request.client { return Rejected }", ""),
    }
}

/// Returns `true` if `check` rejected or deduplicated the operation.
fn is_stopped_by(check: Check, operation: &Operation) -> bool {
    match operation.reason {
        None => check == Check::IdempotencyKey,
        Some(Reason::VersionChanged) => check == Check::Version,
        Some(Reason::NotTheHolder) => matches!(check, Check::LockKey | Check::TokenOneWriter),
        Some(_) => check.compares_tokens(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{App, Route, page};

    fn highlighted(at: u64) -> Vec<(String, String)> {
        highlighted_in(&App::new(&Route::default()), Instant::from_micros(at * 1000))
    }

    fn highlighted_in(app: &App, at: Instant) -> Vec<(String, String)> {
        let cards = code(app.shown().run(), at);
        let lines = cards.into_iter().flat_map(|card| card.lines);
        lines.filter_map(|line| Some((line.text.trim().to_owned(), line.values?))).collect()
    }

    #[test]
    fn highlights_the_current_line_with_its_values() {
        let granted = highlighted(500);
        assert!(
            granted.contains(&("token += 1; holder = client;".into(), "token 33, holder A".into()))
        );
        let denied = highlighted(2000);
        let held = ("if held && now < expires { return Denied }", "held by A until 10.5\u{a0}s");
        assert!(denied.contains(&(held.0.into(), held.1.into())), "{denied:?}");
        let late = highlighted(15_300);
        let fence = ("if request.token < highest { return Rejected }", "33 < 34");
        assert!(late.contains(&(fence.0.into(), fence.1.into())), "{late:?}");
        assert!(late.iter().any(|(line, _)| line.starts_with("storage.write(")), "{late:?}");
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
        assert!(lines.iter().any(|(_, values)| values.starts_with("expires ")), "{lines:?}");
        let without_renewal = code(App::new(&Route::default()).shown().run(), at);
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
        let check = crate::app::Edit::Check { resource: 0, check: Check::Version };
        app.apply(crate::app::Command::Edit(check));
        let mut lines =
            code(app.shown().run(), Instant::ZERO).into_iter().flat_map(|card| card.lines);
        assert!(lines.any(|line| line.text.contains(", lease.token, data.version);")));
    }

    #[test]
    fn deduplicated_write_is_attributed_to_its_key() {
        let mut app = page("external-api");
        let check = crate::app::Edit::Check { resource: 0, check: Check::IdempotencyKey };
        app.apply(crate::app::Command::Edit(check));
        let at = app.shown().run().report.history.writes[1].decided_at;
        let lines = highlighted_in(&app, at);
        let lookup = lines.iter().find(|(line, _)| line.contains("results.get"));
        assert_eq!(lookup.expect("the lookup is highlighted").1, "key already seen");
    }

    #[test]
    fn highlights_nothing_before_the_first_event() {
        assert_eq!(highlighted(0), []);
    }
}
