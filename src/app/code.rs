//! The lock service, a client and a resource in a few lines of code, with the line that is being
//! executed at an instant and the values in it.

use crate::app::describe;
use crate::app::run::Run;
use leaseline::client::{Op, OpKind, TokenChoice};
use leaseline::id::ProcessId;
use leaseline::lease::{CodeLine, CodeValue};
use leaseline::protocol::{MessageName, Note, Outcome, Reason, RenewedBy, RequestKind};
use leaseline::resource::Check;
use leaseline::time::Instant;
use leaseline::trace::history::Operation;
use leaseline::trace::{Record, Role, What};

/// So many lines of a client's program are shown at most.
const MOST: usize = 14;

/// One process in code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Code {
    /// Whose code.
    pub title: String,
    /// Its lines.
    pub lines: Vec<Line>,
}

/// One line of code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Line {
    /// The code.
    pub text: String,
    /// The values in it, where it is being executed.
    pub values: Option<String>,
}

/// The code of the lock service, of the client that acts, and of each resource.
pub(crate) fn code(run: &Run, at: Instant) -> Vec<Code> {
    let run_info = &run.plan.run_info;
    let events = run.events();
    let now = events.passed(at).checked_sub(1).map(|place| &events.steps[place]);
    let last = events.rows[..now.map_or(0, |step| step.rows.end)].iter().rev();
    let mut acting = last.map(|row| row.process);
    let acting = acting.find(|it| run_info.role(*it) == Role::Client).unwrap_or(ProcessId(0));
    let mut list = vec![service(run, at), client(run, acting, at)];
    list.extend(run_info.resources().map(|it| resource(run, it, at, now.map(|step| step.at))));
    list
}

fn lines(texts: &[&str]) -> Vec<Line> {
    texts.iter().map(|text| Line { text: (*text).to_owned(), values: None }).collect()
}

/// The lock service's own pseudo-code, with the values of what it does now.
fn service(run: &Run, at: Instant) -> Code {
    let run_info = &run.plan.run_info;
    let system = run.plan.coordinator.lock().map(|service| service.system).unwrap_or_default();
    let mut values: Vec<(CodeValue, String)> = Vec::new();
    let mut renews = false;
    let own = now(run, at).filter(|it| run_info.role(it.process) == Role::Service);
    for record in own {
        let What::Note { note, refers_to } = record.what else { continue };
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
                renews = true;
                values.extend(expires);
            }
            Note::Refused { client, request: RequestKind::Renew, .. } => {
                renews = true;
                let asks = format!("asked by {}", run_info.name(client));
                values.push((CodeValue::RenewalRefused, asks));
            }
            Note::Refused { request: RequestKind::Acquire, .. } => {
                values.extend(held_by(run, at).map(|held| (CodeValue::HeldBy, held)));
            }
            _ => {}
        }
    }
    let lit = |code: &[CodeLine], is_lit: bool| -> Vec<Line> {
        let line = |&CodeLine(text, shows): &CodeLine| {
            let value = values.iter().find(|(value, _)| is_lit && Some(*value) == shows);
            Line { text: text.to_owned(), values: value.map(|(_, text)| text.clone()) }
        };
        code.iter().map(line).collect()
    };
    let mut lines = lit(system.acquire_code, !renews);
    if run.plan.clients.iter().any(|client| client.lease.renew_every.is_some()) {
        lines.extend(lit(system.renew_code, renews));
    }
    Code { title: describe::service_heading(&run.plan.run_info), lines }
}

fn held_by(run: &Run, at: Instant) -> Option<String> {
    let holding = run.report.history.holder_at(at)?;
    let until = run.report.history.service_at(at).expires.map_or_else(
        || "for ever".to_owned(),
        |expires| format!("until {}", run.plan.run_info.time.instant(expires)),
    );
    Some(format!("held by {} {until}", run.plan.run_info.name(holding.client)))
}

/// The records of the last instant at or before `at` at which something is told.
fn now(run: &Run, at: Instant) -> impl Iterator<Item = &Record> {
    let events = run.events();
    let step = events.passed(at).checked_sub(1).map(|place| events.steps[place].at);
    let records = &run.trace.records;
    let from = records.partition_point(|record| Some(record.at) < step);
    records[from..].iter().take_while(move |record| Some(record.at) == step)
}

/// A client's program, step by step, around the step it is at.
fn client(run: &Run, client: ProcessId, at: Instant) -> Code {
    let title = describe::heading(&run.plan.run_info, client);
    let Some(settings) = run.plan.clients.get(client.index()) else {
        return Code { title, lines: Vec::new() };
    };
    let history = &run.report.history;
    let begun = history.clients[client.index()].steps.iter().take_while(|step| step.at <= at);
    let step = begun.last().map(|begun| begun.step.index());
    let activity = history.activity_at(client, at);
    let doing = describe::activity(&run.plan.run_info, client, activity);
    let first = step.unwrap_or(0).saturating_sub(MOST / 2);
    let all = settings.program.iter().enumerate().skip(first).take(MOST);
    let lines = all.map(|(n, op)| Line {
        text: statement(run, op),
        values: (step == Some(n)).then(|| doing.clone()),
    });
    let mut lines: Vec<Line> = lines.collect();
    lines.extend(keep_alive(run, client, at));
    Code { title, lines }
}

/// What keeps a client's lease alive, if anything does.
fn keep_alive(run: &Run, client: ProcessId, at: Instant) -> Option<Line> {
    let lease = &run.plan.clients.get(client.index())?.lease;
    let every = describe::duration(lease.renew_every?);
    let text = match lease.renewal.sender {
        RenewedBy::Thread => {
            format!("spawn(|| loop {{ sleep({every}); lock.renew(lease) }});")
        }
        RenewedBy::Worker => format!("// between steps, every {every}: lock.renew(lease);"),
    };
    let mut own = now(run, at).filter(|record| record.process == client);
    let values = own.find_map(|record| match record.what {
        What::Sent { label, .. } => {
            let name = MessageName::from_label(label);
            (name.kind == RequestKind::Renew && !name.reply).then_some("it asks")
        }
        What::Note { note: Note::RenewalHeard { .. }, .. } => Some("renewed"),
        _ => None,
    });
    Some(Line { text, values: values.map(str::to_owned) })
}

fn statement(run: &Run, op: &Op) -> String {
    let run_info = &run.plan.run_info;
    let resource = |it| run_info.name(run_info.resource(it)).to_owned();
    match &op.kind {
        OpKind::Acquire { .. } => "let lease = lock.acquire();".to_owned(),
        OpKind::TryAcquire { .. } => "let lease = lock.try_acquire()?;".to_owned(),
        OpKind::Work(length) => format!("work({});", describe::duration(*length)),
        OpKind::Wait(length) => format!("sleep({});", describe::duration(*length)),
        OpKind::WaitUntil(at) => format!("sleep_until({});", run.plan.run_info.time.instant(*at)),
        OpKind::CheckLocal { .. } => "if my_clock() > lease.deadline { stop }".to_owned(),
        OpKind::CheckService { .. } => "if !lock.still_holds(lease) { stop }".to_owned(),
        OpKind::Read { own_copy: true, .. } => "let data = my_copy();".to_owned(),
        OpKind::Read { from, .. } => format!("let data = {}.read();", resource(*from)),
        OpKind::Write(write) => {
            let token = match write.token {
                TokenChoice::Absent => "",
                TokenChoice::Reread => ", lock.newest_token()",
                TokenChoice::Own => ", lease.token",
            };
            let key =
                write.key.map_or(String::new(), |key| format!(", key: {:?}", run_info.key(key)));
            let compares = run.plan.resources.get(write.to.index());
            let compares = compares.is_some_and(|it| it.checks.has(Check::Version));
            let version = if compares { ", data.version" } else { "" };
            let (to, value) = (resource(write.to), run_info.value(write.value));
            format!("{to}.write({value:?}{token}{version}{key});")
        }
        OpKind::FenceOut { client, .. } => format!("fence_out({});", run_info.name(*client)),
        OpKind::Release => "lock.release(lease);".to_owned(),
        OpKind::Exit => "exit();".to_owned(),
        OpKind::RoundsBegin { .. } => "// rounds begin".to_owned(),
        OpKind::RoundDue { .. } => "// the next round".to_owned(),
    }
}

fn resource(run: &Run, process: ProcessId, at: Instant, now: Option<Instant>) -> Code {
    let run_info = &run.plan.run_info;
    let place = process.index() - run_info.n_clients - run_info.n_nodes;
    let checks = run.plan.resources.get(place).map_or(&[][..], |it| it.checks.as_slice());
    let (refuses, remembers): (Vec<&str>, Vec<&str>) =
        checks.iter().map(|it| check_lines(*it)).unzip();
    let mut texts = vec!["fn write(request) {"];
    texts.extend(refuses.into_iter().chain(remembers).filter(|text| !text.is_empty()));
    texts.extend(["    data.push(request.value); return Accepted", "}"]);
    let mut lines = lines(&texts);
    let history = &run.report.history;
    let decided = history.last_operation_at(process, at).filter(|it| Some(it.decided) == now);
    if let Some(decision) = decided {
        let highest = history.fence_at(process, at).map(|fence| fence.highest);
        let refused = decision.outcome != Outcome::Accepted;
        let accepts = lines.len() - 2;
        let decisive = checks.iter().filter(|check| !check.is_nothing());
        let refused_at = decisive.clone().position(|check| refuses_for(*check, decision));
        let line = refused_at.filter(|_| refused).map_or(accepts, |place| place + 1);
        let fenced = checks.iter().any(|check| check.is_fence());
        let values = match (fenced, decision.token, highest) {
            (true, Some(token), Some(highest)) if refused && token < highest => {
                format!("{token} < {highest}")
            }
            (true, Some(token), _) if !refused => format!("token {token} passes"),
            (_, Some(token), _) => format!("token {token}"),
            _ => decision.outcome.word().to_owned(),
        };
        lines[line].values = Some(values);
    }
    Code { title: describe::heading(run_info, process), lines }
}

/// The lines of a check: the one that refuses, and the one that remembers what was accepted.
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

/// Whether this check is the one that did not let an operation pass.
fn refuses_for(check: Check, operation: &Operation) -> bool {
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
    use crate::app::{Address, App, page};

    fn lit(at: u64) -> Vec<(String, String)> {
        lit_in(&App::new(&Address::default()), Instant::from_micros(at * 1000))
    }

    fn lit_in(app: &App, at: Instant) -> Vec<(String, String)> {
        let cards = code(app.shown().run(), at);
        let lines = cards.into_iter().flat_map(|card| card.lines);
        lines.filter_map(|line| Some((line.text.trim().to_owned(), line.values?))).collect()
    }

    #[test]
    fn the_executing_line_of_each_is_lit_with_its_values() {
        let granted = lit(500);
        assert!(
            granted.contains(&("token += 1; holder = client;".into(), "token 33, holder A".into()))
        );
        let refused = lit(2000);
        let held = ("if held && now < expires { return Refused }", "held by A until 10.5\u{a0}s");
        assert!(refused.contains(&(held.0.into(), held.1.into())), "{refused:?}");
        let late = lit(15_300);
        let fence = ("if request.token < highest { return Rejected }", "33 < 34");
        assert!(late.contains(&(fence.0.into(), fence.1.into())), "{late:?}");
        assert!(late.iter().any(|(line, _)| line.starts_with("storage.write(")), "{late:?}");
    }

    #[test]
    fn what_keeps_a_lease_alive_is_shown_where_there_is_such_a_thing() {
        let app = page("renew-every-third");
        let mut records = app.shown().run().trace.records.iter();
        let renewed =
            |it: &&Record| matches!(it.what, What::Note { note: Note::Renewed { .. }, .. });
        let at = records.find(renewed).expect("it renews").at;
        let lines = lit_in(&app, at);
        assert!(lines.iter().any(|(_, values)| values.starts_with("expires ")), "{lines:?}");
        let none = code(App::new(&Address::default()).shown().run(), at);
        assert!(none.iter().flat_map(|it| &it.lines).all(|it| !it.text.contains("renew")));
    }

    #[test]
    fn who_writes_sends_the_version_that_storage_compares() {
        let mut app = page("paused-holder");
        let check = crate::app::Edit::Check { resource: 0, check: Check::Version };
        app.apply(crate::app::Command::Edit(check));
        let mut lines = code(app.shown().run(), Instant::ZERO).into_iter().flat_map(|it| it.lines);
        assert!(lines.any(|line| line.text.contains(", lease.token, data.version);")));
    }

    #[test]
    fn before_anything_happens_no_line_is_lit() {
        assert_eq!(lit(0), []);
    }
}
