//! Runs the displayed code along a trace, as a reader would, and compares it with what was sent.
//!
//! The evaluator sees only the text of each line, and the responses that the client received.

use std::collections::BTreeMap;

use leaseline_engine::scenario::step_path;
use leaseline_engine::sim::id::{FencingToken, ProcessId, ResourceId};
use leaseline_engine::sim::protocol::{MessageName, Note, Outcome, Payload, RequestKind};
use leaseline_engine::trace::history::{History, Message};
use leaseline_engine::trace::{Record, RecordKind};

use super::statements;
use crate::app::state::App;

/// The numeric variables that have a value. `None` is the value "none".
type Variables = BTreeMap<String, Option<i64>>;

/// The parts of a line such as `if x >= 1: x, v = write(x - 1, token, v)`.
#[derive(Default)]
struct Call<'a> {
    condition: Option<&'a str>,
    targets: Vec<&'a str>,
    arguments: Vec<&'a str>,
}

impl<'a> Call<'a> {
    fn parse(line: &'a str) -> Self {
        let Some((head, rest)) = line.split_once('(') else { return Self::default() };
        let guarded = head.strip_prefix("if ").and_then(|head| head.split_once(": "));
        let assignment = guarded.map_or(head, |(_, rest)| rest).split_once(" = ");
        Self {
            condition: guarded.map(|(condition, _)| condition),
            targets: assignment.into_iter().flat_map(|(names, _)| names.split(", ")).collect(),
            arguments: rest.rsplit_once(')').unwrap().0.split(", ").collect(),
        }
    }
}

struct Evaluator<'a> {
    history: &'a History,
    variables: Variables,
    call: Call<'a>,
    /// The resource that the current step uses.
    resource: Option<ProcessId>,
    /// The response that the current step waits for.
    awaited: Option<MessageName>,
    /// That response, from its arrival until the client acts on it.
    response: Option<&'a Message>,
}

fn token_value(token: Option<FencingToken>) -> Option<i64> {
    token.map(|token| token.0 as i64)
}

impl Evaluator<'_> {
    fn number_at(&self, version: u32) -> Option<i64> {
        Some(self.history.balances(self.resource?).get(version as usize)?.actual)
    }

    /// Assigns the result of a successful read or write. A failed one assigns nothing.
    fn assign(&mut self, version: u32) {
        for name in &self.call.targets {
            let value =
                if name.starts_with('v') { Some(version.into()) } else { self.number_at(version) };
            self.variables.insert((*name).to_owned(), value);
        }
    }

    fn finish_step(&mut self) {
        self.awaited = None;
        if let Some(
            Payload::ReadResponse { rejection: None, version }
            | Payload::WriteResponse { outcome: Outcome::Accepted, version, .. },
        ) = self.response.take().map(|it| it.payload)
        {
            self.assign(version);
        }
    }

    /// Returns whether the current line's numeric condition holds, if it has one.
    fn condition(&self) -> Option<bool> {
        let (name, least) = self.call.condition?.split_once(" >= ")?;
        Some(self.variables[name]? >= least.parse().unwrap())
    }

    /// Returns whether the current line evaluates to a request with this payload.
    fn produces(&self, payload: Payload, amount: Option<i64>) -> bool {
        let is = |name: &str, value| self.variables.get(name) == Some(&value);
        let agrees = |argument: &&str| match (payload, &argument.split(' ').collect::<Vec<_>>()[..])
        {
            (Payload::Read { token, .. }, ["token"]) => is("token", token_value(token)),
            (Payload::Write(write), ["token"]) => is("token", token_value(write.token)),
            (Payload::Write(write), [name]) if name.starts_with('v') => {
                is(name, Some(write.version.into()))
            }
            (Payload::Write(write), [name, sign @ ("+" | "-"), size]) => {
                is(name, self.number_at(write.computed_from.unwrap()))
                    && format!("{sign}{size}").parse().ok() == amount
            }
            _ => true,
        };
        self.call.arguments.iter().all(agrees) && self.condition() != Some(false)
    }
}

/// Asserts that a client's code yields each request that it sent.
pub(super) fn assert_code_evaluates(app: &App, index: usize) {
    let run = app.shown().run();
    let history = &run.report.history;
    let client = ProcessId(index as u8);
    let lines = statements(app.shown(), index, true);
    let texts: Vec<_> = lines.iter().map(|line| line.text()).collect();
    let rules: Vec<_> = app.rule_lines(index).iter().map(|rule| rule.text()).collect();
    let has_rule = |words: &str| rules.iter().any(|rule| rule.contains(words));
    let launch = rules.iter().filter_map(|rule| rule.strip_prefix("at launch: "));
    let assignments =
        launch.flat_map(|list| list.split(", ")).filter_map(|it| it.split_once(" = "));
    let initial: Variables =
        assignments.map(|(name, value)| (name.to_owned(), value.parse().ok())).collect();

    let mut state = Evaluator {
        history,
        variables: initial.clone(),
        call: Call::default(),
        resource: None,
        awaited: None,
        response: None,
    };
    for record in run.trace.records.iter().filter(|record| record.process == client) {
        match record.kind {
            RecordKind::Note { note: Note::StepStarted { step, .. }, .. } => {
                state.finish_step();
                let path = step_path(&app.scenario().clients[index], step).unwrap();
                state.call =
                    Call::parse(&texts[lines.iter().position(|it| it.path == path).unwrap()]);
                let op = &run.plan.clients[index].program[step.index()].kind;
                state.resource = super::program::accessed(op)
                    .and_then(|ResourceId(id)| run.plan.run_info.resources().nth(id.into()));
            }
            RecordKind::Note { note: Note::CacheRead { version, .. }, .. } => state.assign(version),
            RecordKind::Note { note: Note::BeliefStarted { token, .. }, .. } => {
                let is_assigned = match answered_request(app, record) {
                    Some(RequestKind::Renew) => has_rule("token = retake_lock()"),
                    _ => has_rule("keep the lease"),
                };
                if is_assigned || state.call.targets == ["token"] {
                    state.variables.insert("token".to_owned(), token_value(token));
                }
            }
            RecordKind::Note { note: Note::RequestFailed { request, .. }, .. }
                if state.awaited == Some(request.response()) =>
            {
                state.awaited = None;
                state.response = None;
            }
            RecordKind::Delivered { message, label, .. }
                if state.awaited == Some(MessageName::from_label(label)) =>
            {
                state.response = state.response.or(history.message(message));
            }
            RecordKind::Restarted => {
                state.response = None;
                state.variables = initial.clone();
            }
            RecordKind::Sent {
                label,
                payload: payload @ (Payload::Read { .. } | Payload::Write(_)),
                ..
            } => {
                let name = MessageName::from_label(label);
                state.awaited = Some(name.response());
                state.response = None;
                assert!(
                    state.produces(payload, run.plan.run_info.addition(client, name.n)),
                    "{record:?} from {:?}\n{texts:?}\n{rules:?}",
                    state.variables
                );
            }
            _ => {}
        }
    }
}

fn answered_request(app: &App, record: &Record) -> Option<RequestKind> {
    let run = app.shown().run();
    let response = run.trace.originating_request(record)?;
    Some(run.report.history.message(response.number)?.name.kind)
}

/// Asserts that some note mentions each of a client's quits, restarts and skipped writes.
pub(super) fn assert_decisions_are_noted(app: &App, index: usize) {
    let rules = app.rule_lines(index).into_iter().map(|rule| rule.note);
    let notes: Vec<_> =
        app.line_notes(index).into_iter().chain(rules).map(|it| it.text()).collect();
    let records = app.shown().run().trace.records.iter();
    for record in records.filter(|record| record.process.index() == index) {
        let word = match record.kind {
            RecordKind::Restarted => "restarted",
            RecordKind::Note { note: Note::Exited { .. }, .. } => "quit",
            RecordKind::Note { note: Note::ProgramRestarted, .. } => "started over",
            RecordKind::Note { note: Note::WriteSkipped | Note::WriteNotNeeded { .. }, .. } => {
                "skipped:"
            }
            _ => continue,
        };
        assert!(notes.iter().any(|note| note.contains(word)), "{record:?} in {notes:?}");
    }
}
