//! The inputs of one step: its argument in the line of code, and the options below that line.

use super::program::{LineProps, OpenLine};
use crate::app::code::{Statement, checks_owner};
use crate::app::command::Command;
use crate::app::direction::Direction;
use crate::app::edit::program::{destination, step_at};
use crate::app::edit::{ClientEdit, Edit, StepEdit, ValueEdit};
use crate::ui::playground::code::client::MIN_INTERVAL;
use crate::ui::playground::fields::Input;
use crate::ui::widgets::{Choice, TimeField, keyword_menu, menu, time_field};
use crate::web;
use leaseline_engine::scenario::{
    Action, Check, CheckMethod, Condition, Else, Keyword as _, ProcessName, ResourceKind, Write,
    WriteElse,
};
use yew::prelude::*;

impl LineProps {
    /// Returns a function that turns a new argument into the edit of this line.
    fn change(&self) -> impl Fn(StepEdit) -> Edit + use<> {
        let editor = self.editor.clone();
        let path = self.statement.path.clone();
        move |edit| editor.edit(ClientEdit::Change(path.clone(), edit))
    }

    fn on_choice<T: 'static>(&self, argument: fn(T) -> StepEdit) -> Callback<T> {
        let change = self.change();
        self.editor.dispatch.reform(move |choice| Command::Edit(change(argument(choice))))
    }
}

/// Renders the start of a timed loop's line, with the input for its period.
pub(super) fn period(line: &LineProps) -> Option<Html> {
    let dispatch = &line.editor.dispatch;
    let field = TimeField::new("Runs every", "step-period", Some(line.statement.period?));
    let change = line.change();
    let preview = dispatch.reform(move |new| Command::Preview(change(StepEdit::Period(new))));
    let input = time_field(TimeField { min: MIN_INTERVAL, ..field }, preview, dispatch);
    Some(html! { <>{ Statement::EVERY }{ input }</> })
}

/// Renders the input within a line of code.
pub(super) fn argument(line: &LineProps) -> Html {
    let dispatch = &line.editor.dispatch;
    let change = line.change();
    let number = line.index + 1;
    let testid = format!("step-{number}-value");
    let label = |noun| format!("{noun} in line {number}");
    match &line.statement.argument {
        Some(StepEdit::Duration(duration)) => {
            let field = TimeField {
                label: label("Seconds").into(),
                testid: testid.into(),
                value: Some(*duration),
                ..TimeField::default()
            };
            let preview =
                dispatch.reform(move |new| Command::Preview(change(StepEdit::Duration(new))));
            time_field(field, preview, dispatch)
        }
        Some(StepEdit::Amount(amount)) => {
            let sign = if *amount < 0 { -1 } else { 1 };
            Input::new(label("Amount"), testid, amount.unsigned_abs()).render(
                dispatch,
                move |text| {
                    let typed: i64 = text.parse().or(Err("a whole number"))?;
                    if !text.starts_with(['+', '-']) {
                        return Ok(change(StepEdit::Amount(sign * typed)));
                    }
                    // A typed sign moves into the code, so the field must not keep it.
                    web::leave_field();
                    Ok(change(StepEdit::Amount(typed)))
                },
            )
        }
        Some(StepEdit::Rounds(rounds)) => {
            Input::new(label("Rounds"), testid, rounds).render(dispatch, move |text| {
                let rounds = text.parse().or(Err("a positive whole number"))?;
                Ok(change(StepEdit::Rounds(rounds)))
            })
        }
        Some(StepEdit::Value(value)) => Input::new(label("Text"), testid, value)
            .render(dispatch, move |text| Ok(change(StepEdit::Value(text.to_owned())))),
        _ => Html::default(),
    }
}

/// Renders a step's other settings, and the buttons that move and remove it.
pub(super) fn options(line: &LineProps) -> Html {
    let path = &line.statement.path;
    let client = &line.shown.scenario.clients[line.editor.client];
    let settings = match step_at(client, path).map(|step| &step.action) {
        Some(Action::Check(check)) => {
            let name = |method| match method {
                CheckMethod::Service => "the lock service".to_owned(),
                CheckMethod::Local => "only itself".to_owned(),
            };
            let method = keyword_menu(
                "Asks",
                "step-method",
                check.method,
                name,
                line.on_choice(StepEdit::Method),
            );
            html! { <>{ method }{ failure_menu(line, check.on_failure) }</> }
        }
        Some(request @ (Action::Acquire { .. } | Action::TryAcquire { .. })) => {
            request_menu(line, request)
        }
        Some(Action::Release) => owner_menu(line),
        Some(Action::Read { from, .. }) => resource_menu(line, from.as_ref()),
        Some(Action::Write(write)) => write_options(line, write),
        _ => Html::default(),
    };

    let on_click = |edit: ClientEdit, new_path, focused_testid: &str| {
        let LineProps { editor, open, .. } = line;
        let command = Command::Edit(editor.edit(edit));
        let next = OpenLine {
            path: new_path,
            focus: Some(format!("[data-testid={focused_testid}]")),
            ..OpenLine::at(client, path)
        };
        let open = open.clone();
        editor.dispatch.reform(move |_: MouseEvent| {
            open.set(next.clone());
            command.clone()
        })
    };
    let move_button = |label: &str, testid: &'static str, direction| {
        let onclick = destination(client, path, direction)
            .map(|to| on_click(ClientEdit::Move(path.clone(), direction), Some(to), testid));
        // A disabled button would lose the focus when its line reaches an end.
        html! {
            <button type="button" class="button" data-testid={testid}
                aria-disabled={onclick.is_none().then_some("true")} {onclick}>{ label }</button>
        }
    };
    let remove = on_click(ClientEdit::Remove(path.clone()), None, "add-step");
    html! {
        <div class="fields is-list">
            { settings }
            <div class="row">
                { move_button("Move up", "step-up", Direction::Back) }
                { move_button("Move down", "step-down", Direction::Forward) }
                <button type="button" class="button" data-testid="step-remove" onclick={remove}>
                    { "Remove" }
                </button>
            </div>
        </div>
    }
}

fn failure_menu(line: &LineProps, current: Option<Else>) -> Html {
    let name = |reaction| match reaction {
        Else::Exit if line.statement.starts_over => "start over".to_owned(),
        Else::Exit => "quit".to_owned(),
        Else::Continue => "carry on".to_owned(),
    };
    let choose = line.on_choice(|reaction| StepEdit::OnFailure(Some(reaction)));
    keyword_menu("If the answer is no", "step-else", current.unwrap_or(Else::Exit), name, choose)
}

fn request_menu(line: &LineProps, request: &Action) -> Html {
    const WAIT: &str = "wait";
    // Skipping has no keyword: it is what a `try_acquire` without `else` does in a timed loop.
    const SKIP: &str = "skip";
    let can_skip = line.statement.can_skip_round;
    let mut choices = vec![Choice::new(WAIT, "wait for it")];
    choices.extend(can_skip.then(|| Choice::new(SKIP, "skip this round")));
    choices.push(Choice::new(Else::Exit.as_keyword(), "quit"));
    choices.push(Choice::new(Else::Continue.as_keyword(), "carry on"));
    let current = match request {
        Action::TryAcquire { on_failure: None } if can_skip => SKIP,
        Action::TryAcquire { on_failure } => on_failure.unwrap_or(Else::Exit).as_keyword(),
        _ => WAIT,
    };
    let choose = line.on_choice(|choice: String| {
        StepEdit::Request(match choice.as_str() {
            WAIT => Action::Acquire { retry_every: None, give_up_after: None },
            other => Action::TryAcquire { on_failure: Else::from_keyword(other) },
        })
    });
    menu("If the lock is taken", "step-else", current, choices, choose)
}

fn owner_menu(line: &LineProps) -> Html {
    let editor = line.editor.clone();
    let Some(checks) = checks_owner(&line.shown, editor.client) else { return Html::default() };
    let choices = vec![Choice::new("owner", "yes"), Choice::new("none", "no, deletes any lock")];
    let choose = line.editor.dispatch.reform(move |choice: String| {
        // Each lock has its own way to check, which is its default.
        let edit = if choice == "none" { ValueEdit::Put(choice.into()) } else { ValueEdit::Remove };
        Command::Edit(editor.edit(ClientEdit::Lease("release_checks", edit)))
    });
    menu("Checks the owner", "step-owner", if checks { "owner" } else { "none" }, choices, choose)
}

fn resource_menu(line: &LineProps, current: Option<&ProcessName>) -> Html {
    let scenario = &line.shown.scenario;
    if scenario.resources.len() < 2 || scenario.group.is_some() {
        return Html::default();
    }
    let choices =
        scenario.resources.iter().map(|it| Choice::new(it.name.to_string(), it.name.to_string()));
    let current = current.unwrap_or(&scenario.resources[0].name);
    menu(
        "Resource",
        "step-resource",
        current,
        choices.collect(),
        line.on_choice(|name: String| StepEdit::Target(name.into())),
    )
}

/// Renders the choice of the one condition that suits a write, if any does.
fn condition_menu(line: &LineProps, write: &Write) -> Option<Html> {
    let scenario = &line.shown.scenario;
    let conditional = match scenario.resource_kind(scenario.resource_written_by(write)?) {
        _ if write.add.is_some() => {
            Choice::new(Condition::EnoughLeft.keyword(), "only if enough is left")
        }
        ResourceKind::Effects => Choice::new(Condition::NotDone.keyword(), "only if not done yet"),
        _ => return None,
    };
    let choices = vec![Choice::new("always", "always"), conditional];
    let current = write.condition.map_or("always", Condition::keyword);
    let choose =
        line.on_choice(|keyword: String| StepEdit::Condition(Condition::from_keyword(&keyword)));
    Some(menu("Writes", "step-condition", current, choices, choose))
}

fn write_options(line: &LineProps, write: &Write) -> Html {
    let resource = line.shown.scenario.resource_written_by(write);
    let checks =
        resource.map_or(&[][..], |index| line.shown.plan().resources[index].checks.as_slice());

    let reaction = write.on_failure.unwrap_or(WriteElse::Continue);
    let name = |reaction| match reaction {
        WriteElse::Continue => "no extra step".to_owned(),
        WriteElse::Exit => "quit".to_owned(),
        WriteElse::Again => "retry, with the same lease".to_owned(),
    };
    // A fence would reject the same token again.
    let is_fenced =
        checks.iter().any(|check| check.is_fence()) && line.shown.scenario.group.is_none();
    let reactions = WriteElse::ALL
        .into_iter()
        .filter(|it| !is_fenced || *it != WriteElse::Again || *it == reaction);
    let choices = reactions.map(|it| Choice::new(it.keyword(), name(it))).collect();
    let choose = line.on_choice(|keyword: String| {
        StepEdit::OnRejection(WriteElse::from_keyword(&keyword).unwrap_or(WriteElse::Continue))
    });

    let change = line.change();
    let key = Input::new(
        "Idempotency key",
        "step-key",
        write.idempotency_key.as_deref().unwrap_or_default(),
    )
    .render(&line.editor.dispatch, move |text| Ok(change(StepEdit::Key(text.to_owned()))));
    html! {
        <>
            { resource_menu(line, write.to.as_ref()) }
            { condition_menu(line, write) }
            { menu("If rejected", "step-else", reaction.keyword(), choices, choose) }
            if is_fenced {
                <p class="remarks">{ "To redo it with a new token, choose “start over” below." }</p>
            }
            if write.idempotency_key.is_some() || checks.contains(&Check::IdempotencyKey) { { key } }
        </>
    }
}
