//! A client's steps as pseudocode.

use leaseline_engine::model::client::{ClientSettings, OnDenial, OpKind, WriteOp};
use leaseline_engine::scenario::{
    Action, Check, CheckMethod, Condition, Else, TokenChoice, Write, WriteElse,
};
use leaseline_engine::sim::id::{ProcessId, ResourceId};
use leaseline_engine::sim::protocol::ReleaseChecks;
use leaseline_engine::sim::time::{Duration, Instant};

use crate::app::describe;
use crate::app::edit::program::{StepPath, WrittenStep, outline, unroll};
use crate::app::edit::{StepEdit, issues_tokens};
use crate::app::run::ShownScenario;

/// One line of a program: some text, an argument that can be edited in place, and more text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Statement {
    pub path: StepPath,
    /// The period of a timed loop, which comes first and can be edited too.
    pub period: Option<Duration>,
    pub head: String,
    /// The current value of the argument, as the edit that would set it. The sign of an amount is
    /// part of `head`.
    pub argument: Option<StepEdit>,
    pub tail: String,
    /// Whether this is a check whose failure makes the client start over.
    pub starts_over: bool,
    /// Whether this is a lock request in a repeat with `every`, whose denial can skip the round.
    pub can_skip_round: bool,
}

impl Statement {
    /// The words before the period.
    pub(crate) const EVERY: &str = "runs every ";

    fn plain(text: impl Into<String>) -> Self {
        Self { head: text.into(), ..Self::default() }
    }

    fn around(head: &str, argument: StepEdit, tail: &str) -> Self {
        Self { argument: Some(argument), tail: tail.to_owned(), ..Self::plain(head) }
    }

    /// Returns the whole line.
    pub(crate) fn text(&self) -> String {
        let argument = match &self.argument {
            Some(StepEdit::Duration(duration)) => {
                format!("{} s", describe::format_seconds(*duration))
            }
            Some(StepEdit::Amount(amount)) => amount.unsigned_abs().to_string(),
            Some(StepEdit::Rounds(rounds)) => rounds.to_string(),
            Some(StepEdit::Value(value)) => format!("\"{value}\""),
            _ => String::new(),
        };
        let period =
            self.period.map(|it| format!("{}{} s", Self::EVERY, describe::format_seconds(it)));
        format!("{}{}{argument}{}", period.unwrap_or_default(), self.head, self.tail)
    }
}

/// Returns a line for each step of a client's program, as it is written.
pub(crate) fn statements(
    shown: &ShownScenario,
    client: usize,
    shows_tokens: bool,
) -> Vec<Statement> {
    let printer = Printer::new(shown, client, shows_tokens);
    let program = &shown.scenario.clients[client];
    let unrolled = unroll(program);
    let line = |step: WrittenStep<'_>| {
        let rounds = unrolled.iter().filter(|it| it.path == step.path);
        let ops: Vec<_> = rounds.map(|it| it.id.index()).collect();
        Statement { path: step.path, ..printer.statement(step.action, &ops) }
    };
    outline(&program.steps).into_iter().map(line).collect()
}

/// Returns whether a client's release checks the owner, or `None` if the lock leaves no choice.
pub(crate) fn checks_owner(shown: &ShownScenario, client: usize) -> Option<bool> {
    let allowed = shown.scenario.service.features().release_checks;
    let checks = shown.plan().clients[client].lease.ownership.release_checks;
    allowed.contains(&ReleaseChecks::Nothing).then_some(checks != ReleaseChecks::Nothing)
}

/// Names a client's variables and prints its steps.
///
/// Each resource has a variable for the data that the client last saw, and one for its version.
pub(super) struct Printer<'a> {
    shown: &'a ShownScenario,
    client: ProcessId,
    settings: &'a ClientSettings,
    pub(super) has_token: bool,
    /// The resources that the program reads or writes, in order of first use.
    resources: Vec<ResourceId>,
}

/// Returns the resource that an operation reads or writes.
pub(super) const fn accessed(op: &OpKind) -> Option<ResourceId> {
    match op {
        OpKind::Read { from, .. } => Some(*from),
        OpKind::Write(write) => Some(write.store),
        _ => None,
    }
}

impl<'a> Printer<'a> {
    pub(super) fn new(shown: &'a ShownScenario, client: usize, shows_tokens: bool) -> Self {
        let settings = &shown.plan().clients[client];
        let mut resources = Vec::new();
        for resource in settings.program.iter().filter_map(|op| accessed(&op.kind)) {
            if !resources.contains(&resource) {
                resources.push(resource);
            }
        }
        let has_token =
            shows_tokens && settings.behavior.acquires && issues_tokens(shown.run()) == Some(true);
        Self { shown, client: ProcessId(client as u8), settings, has_token, resources }
    }

    /// Returns an assignment for each variable that the program can use before it sets it.
    pub(super) fn initial_values(&self) -> Vec<String> {
        let ops = || self.settings.program.iter().map(|op| &op.kind);
        let mut before_grant = ops().take_while(|op| {
            !op.is_acquire() || **op == OpKind::TryAcquire { on_failure: OnDenial::Continue }
        });
        let mut values = Vec::new();
        if before_grant.any(|op| self.sends_token(op)) {
            values.push("token = none".to_owned());
        }

        for &resource in &self.resources {
            let initial =
                self.shown.scenario.resources.get(resource.index()).and_then(|it| it.initial);
            if let Some(initial) = initial.filter(|_| self.uses_data_from(0, resource)) {
                values.push(format!("{} = {initial}", self.data(resource)));
            }
            // A write that does not depend on its read is sent even if that read fails.
            let is_blind = |op: &OpKind| matches!(op, OpKind::Write(it) if it.store == resource && !it.depends_on_read);
            let first = ops().find(|op| accessed(op) == Some(resource));
            if ops().any(is_blind) || first != Some(&OpKind::Read { from: resource, cached: false })
            {
                values.extend(self.version(resource).map(|version| format!("{version} = 0")));
            }
        }
        values
    }

    /// Prints a step. `ops` has its index in the unrolled program, once for each round.
    fn statement(&self, action: &Action, ops: &[usize]) -> Statement {
        let binding = if self.has_token { "token = " } else { "" };
        match action {
            Action::Acquire { .. } | Action::TryAcquire { .. } => {
                let call = match self.settings.program[ops[0]].kind {
                    OpKind::TryAcquire { on_failure: OnDenial::Continue } => "try_acquire()",
                    OpKind::TryAcquire { on_failure: OnDenial::SkipRound(_) } => {
                        "try_acquire() or skip this round"
                    }
                    OpKind::TryAcquire { .. } => "try_acquire() or quit",
                    _ => "acquire()",
                };
                let can_skip_round = self.settings.program[..ops[0]].iter().any(
                    |op| matches!(op.kind, OpKind::AwaitRound(round) if ops[0] < round.end.into()),
                );
                Statement { can_skip_round, ..Statement::plain(format!("{binding}{call}")) }
            }
            Action::Work(duration) => {
                Statement::around("work(", StepEdit::Duration(*duration), ")")
            }
            Action::Wait(duration) => {
                Statement::around("sleep(", StepEdit::Duration(*duration), ")")
            }
            Action::WaitUntil(at) => {
                Statement::around("sleep_until(", StepEdit::Duration(at.since(Instant::ZERO)), ")")
            }
            Action::Check(check) => {
                let test = match check.method {
                    CheckMethod::Service => "still_mine()",
                    CheckMethod::Local if self.shown.plan().run_info.checks_clock(self.client) => {
                        "time_left()"
                    }
                    CheckMethod::Local => "seems_mine()",
                };
                match check.on_failure {
                    _ if self.settings.lease.restarts_at(&self.settings.program, ops[0]) => {
                        let statement = Statement::plain(format!("if not {test}: start over"));
                        Statement { starts_over: true, ..statement }
                    }
                    Some(Else::Continue) => Statement::plain(test),
                    Some(Else::Exit) | None => Statement::plain(format!("if not {test}: quit")),
                }
            }
            Action::Read { .. } => self.read(&self.settings.program[ops[0]].kind),
            Action::Write(write) => self.write(write, ops),
            Action::FenceOut { client, .. } => Statement::plain(format!("fence_out({client})")),
            Action::Release if checks_owner(self.shown, self.client.index()) == Some(false) => {
                Statement::plain("release(check_owner=false)")
            }
            Action::Release => Statement::plain("release()"),
            Action::Exit => Statement::plain("quit"),
            Action::Repeat { times, every, .. } => {
                let head = if every.is_some() { ", " } else { "repeat " };
                Statement {
                    period: *every,
                    ..Statement::around(head, StepEdit::Rounds(*times), " times:")
                }
            }
        }
    }

    fn read(&self, op: &OpKind) -> Statement {
        let OpKind::Read { from, cached } = *op else { unreachable!("a read compiles to a read") };
        let data = self.data(from);
        let receiver = self.receiver(from);
        if cached {
            return Statement::plain(format!("{data} = {receiver}my_copy()"));
        }
        let version = self.version(from).map(|it| format!(", {it}")).unwrap_or_default();
        let token = if self.sends_token(op) { "token" } else { "" };
        Statement::plain(format!("{data}{version} = {receiver}read({token})"))
    }

    fn write(&self, write: &Write, ops: &[usize]) -> Statement {
        let op = &self.settings.program[ops[0]];
        let OpKind::Write(compiled) = &op.kind else { unreachable!("a write compiles to a write") };
        let resource = compiled.store;
        let data = self.data(resource);
        let mut head = match (write.condition, write.add) {
            (Some(Condition::EnoughLeft), Some(amount)) => format!("if {data} >= {}: ", -amount),
            (Some(_), _) => format!("if \"{}\" not in {data}: ", write.value),
            (None, _) => String::new(),
        };

        let is_result_used = ops.iter().any(|index| self.uses_data_from(index + 1, resource))
            || (self.settings.behavior.restarts && self.uses_data_from(0, resource));
        let results: Vec<_> = is_result_used
            .then(|| data.clone())
            .into_iter()
            .chain(self.version(resource))
            .collect();
        if !results.is_empty() {
            head += &format!("{} = ", results.join(", "));
        }
        head += &format!("{}write(", self.receiver(resource));

        let mut tail = match compiled.token {
            TokenChoice::Reread => ", newest_token()".to_owned(),
            _ if self.sends_token(&op.kind) => ", token".to_owned(),
            _ => String::new(),
        };
        tail.extend(self.version(resource).map(|version| format!(", {version}")));
        tail.extend(write.idempotency_key.as_ref().map(|key| format!(", key=\"{key}\"")));
        tail += match compiled.on_failure {
            WriteElse::Again => ") or retry",
            WriteElse::Exit => ") or quit",
            WriteElse::Continue => ")",
        };
        if write.condition == Some(Condition::EnoughLeft) && compiled.last_in_round > op.n {
            tail += if ops.len() > 1 {
                "; else skip this round’s other writes"
            } else {
                "; else skip the writes below"
            };
        }

        match write.add {
            Some(amount) => {
                let sign = if amount < 0 { '-' } else { '+' };
                Statement::around(&format!("{head}{data} {sign} "), StepEdit::Amount(amount), &tail)
            }
            None => Statement::around(&head, StepEdit::Value(write.value.clone()), &tail),
        }
    }

    /// Returns whether the program, from `start` on, uses a resource's data before it reads it.
    fn uses_data_from(&self, start: usize, resource: ResourceId) -> bool {
        let ops = self.settings.program[start..].iter().map(|op| &op.kind);
        ops.filter(|op| accessed(op) == Some(resource))
            .take_while(|op| matches!(op, OpKind::Write(_)))
            .any(|op| !matches!(op, OpKind::Write(WriteOp { add: None, condition: None, .. })))
    }

    fn sends_token(&self, op: &OpKind) -> bool {
        let resources = &self.shown.plan().resources;
        self.has_token
            && match op {
                OpKind::Read { from, cached: false } => {
                    resources.get(from.index()).is_some_and(|it| it.fence_on_reads)
                }
                OpKind::Write(write) => write.token == TokenChoice::Own,
                _ => false,
            }
    }

    /// Returns the variable for a resource's data.
    fn data(&self, resource: ResourceId) -> String {
        let position = self.resources.iter().take_while(|other| **other != resource).count();
        ["x", "y", "z"].get(position).map_or(format!("x{}", position + 1), ToString::to_string)
    }

    /// Returns the variable for a resource's version, if the resource compares versions.
    fn version(&self, resource: ResourceId) -> Option<String> {
        let checks = &self.shown.plan().resources.get(resource.index())?.checks;
        let suffix = if self.resources.len() > 1 { self.data(resource) } else { String::new() };
        checks.contains(Check::Version).then(|| format!("v{suffix}"))
    }

    /// Returns the prefix that names a resource, if there are several.
    fn receiver(&self, resource: ResourceId) -> String {
        let resources = &self.shown.scenario.resources;
        let named = resources
            .get(resource.index())
            .filter(|_| resources.len() > 1 || self.resources.len() > 1);
        named.map(|it| format!("{}.", it.name.replace(' ', "_"))).unwrap_or_default()
    }
}
