//! A client's steps as pseudocode.

use leaseline::scenario::{
    Action, Check, CheckMethod, Else, ProcessName, ServedBy, TokenChoice, Write, WriteElse,
};
use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::OnLoss;
use leaseline::sim::time::Instant;

use crate::app::edit::program::{StepPath, WrittenStep, outline};
use crate::app::edit::{StepEdit, issues_tokens};
use crate::app::{ShownScenario, describe};

/// One line of a program: some text, an argument that can be edited in place, and more text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Statement {
    pub path: StepPath,
    pub head: String,
    /// The current value of the argument, as the edit that would set it.
    pub argument: Option<StepEdit>,
    pub tail: String,
}

impl Statement {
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
            Some(StepEdit::Amount(amount)) => amount.to_string(),
            Some(StepEdit::Rounds(rounds)) => rounds.to_string(),
            Some(StepEdit::Value(value)) => format!("\"{value}\""),
            _ => String::new(),
        };
        format!("{}{argument}{}", self.head, self.tail)
    }
}

/// Returns a line for each step of a client's program, as it is written.
pub(crate) fn statements(
    shown: &ShownScenario,
    client: usize,
    shows_tokens: bool,
) -> Vec<Statement> {
    let scenario = &shown.scenario;
    let steps = outline(&scenario.clients[client].steps);
    let acquires = steps
        .iter()
        .any(|step| matches!(step.action, Action::Acquire { .. } | Action::TryAcquire { .. }));
    let printer = Printer {
        shown,
        client: ProcessId(client as u8),
        has_token: shows_tokens && acquires && issues_tokens(shown.run()) == Some(true),
    };
    let line = |(index, step): (usize, &WrittenStep<'_>)| {
        let mut statement = Statement { path: step.path.clone(), ..printer.statement(step.action) };
        if feeds_next_addition(&steps, index) {
            statement.head.insert_str(0, "x = ");
        }
        statement
    };
    steps.iter().enumerate().map(line).collect()
}

/// Returns whether the step at `index` is an addition on which the next one builds without a read.
fn feeds_next_addition(steps: &[WrittenStep<'_>], index: usize) -> bool {
    let adds =
        |step: &WrittenStep<'_>| matches!(step.action, Action::Write(Write { add: Some(_), .. }));
    let is_access =
        |step: &&WrittenStep<'_>| adds(step) || matches!(step.action, Action::Read { .. });
    let own = &steps[index];
    let mut same_loop =
        steps.iter().filter(|step| own.path.len() > 1 && step.path[0] == own.path[0]);
    adds(own)
        && steps[index + 1..]
            .iter()
            .find(is_access)
            .or_else(|| same_loop.find(is_access))
            .is_some_and(adds)
}

struct Printer<'a> {
    shown: &'a ShownScenario,
    client: ProcessId,
    has_token: bool,
}

impl Printer<'_> {
    fn statement(&self, action: &Action) -> Statement {
        let binding = if self.has_token { "token = " } else { "" };
        match action {
            Action::Acquire { .. } => Statement::plain(format!("{binding}acquire()")),
            Action::TryAcquire { on_failure } => {
                let fallback = if *on_failure == Some(Else::Continue) { "" } else { " or quit" };
                Statement::plain(format!("{binding}try_acquire(){fallback}"))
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
                // The lock service's answer reveals a loss, and the reaction to that comes first.
                let lease = self.shown.plan().clients[self.client.index()].lease;
                let is_loss = check.method == CheckMethod::Service && lease.heeds_responses();
                match check.on_failure {
                    _ if is_loss && lease.loss.on_loss == OnLoss::Restart => {
                        Statement::plain(format!("if not {test}: start over"))
                    }
                    Some(Else::Continue) => Statement::plain(test),
                    Some(Else::Exit) | None => Statement::plain(format!("if not {test}: quit")),
                }
            }
            Action::Read { served_by: Some(ServedBy::OwnCopy), .. } => {
                Statement::plain("x = my_copy()")
            }
            Action::Read { from, .. } => self.read(from.as_ref()),
            Action::Write(write) => self.write(write),
            Action::FenceOut { client, .. } => Statement::plain(format!("fence_out({client})")),
            Action::Release => Statement::plain("release()"),
            Action::Exit => Statement::plain("quit"),
            Action::Repeat { times, every, .. } => {
                let pace =
                    every.map(|every| format!(", every {} s", describe::format_seconds(every)));
                Statement::around(
                    "repeat ",
                    StepEdit::Rounds(*times),
                    &format!(" times{}:", pace.unwrap_or_default()),
                )
            }
        }
    }

    fn read(&self, from: Option<&ProcessName>) -> Statement {
        let scenario = &self.shown.scenario;
        let is_source =
            |name: &ProcessName| from.map_or(scenario.group.is_none(), |from| from == name);
        let resource = scenario.resources.iter().position(|it| is_source(&it.name));
        let is_fenced =
            resource.is_some_and(|index| self.shown.plan().resources[index].fence_on_reads);
        let version = if self.checks_version(resource) { ", v" } else { "" };
        let token = if is_fenced && self.has_token { "token" } else { "" };
        Statement::plain(format!("x{version} = {}read({token})", self.receiver(resource)))
    }

    fn write(&self, write: &Write) -> Statement {
        let resource = self.shown.scenario.resource_written_by(write);
        let token = match write.token.unwrap_or(TokenChoice::Own) {
            TokenChoice::Own if self.has_token => ", token",
            TokenChoice::Reread => ", newest_token()",
            TokenChoice::Own | TokenChoice::Absent => "",
        };
        let version = if self.checks_version(resource) { ", v" } else { "" };
        let key = if write.idempotency_key.is_some() { ", key" } else { "" };
        let fallback = match write.on_failure {
            Some(WriteElse::Again) => " or retry",
            Some(WriteElse::Exit) => " or quit",
            Some(WriteElse::Continue) | None => "",
        };

        let call = format!("{}write(", self.receiver(resource));
        let tail = format!("{token}{version}{key}){fallback}");
        match write.add {
            Some(amount) => {
                Statement::around(&format!("{call}x + "), StepEdit::Amount(amount), &tail)
            }
            None => Statement::around(&call, StepEdit::Value(write.value.clone()), &tail),
        }
    }

    fn checks_version(&self, resource: Option<usize>) -> bool {
        resource
            .is_some_and(|index| self.shown.plan().resources[index].checks.contains(Check::Version))
    }

    /// Returns the prefix that names a resource, if there are several.
    fn receiver(&self, resource: Option<usize>) -> String {
        let resources = &self.shown.scenario.resources;
        let name = resource.filter(|_| resources.len() > 1).map(|index| &resources[index].name);
        name.map(|name| format!("{}.", name.replace(' ', "_"))).unwrap_or_default()
    }
}
