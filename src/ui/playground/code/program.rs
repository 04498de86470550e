//! A client's lines of code, each with its note.

use super::client::ClientEditor;
use super::step;
use crate::app::code::{LineNote, Statement, statements};
use crate::app::command::Command;
use crate::app::edit::program::{StepPath, outline};
use crate::app::run::ShownScenario;
use crate::ui::widgets::{Icon, icon};
use crate::web;
use leaseline_draw::Shared;
use leaseline_draw::part::keyed;
use leaseline_engine::scenario::{Action, Client};
use std::rc::Rc;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(super) struct ProgramProps {
    pub shown: Shared<ShownScenario>,
    pub notes: Rc<Vec<LineNote>>,
    pub editor: ClientEditor,
    pub can_edit: bool,
    pub shows_tokens: bool,
}

/// The line whose options are shown.
#[derive(Clone, Default, PartialEq)]
pub(super) struct OpenLine {
    pub path: Option<StepPath>,
    /// The selector of the button that takes the focus after a line has moved or gone.
    pub focus: Option<String>,
    /// The rest of the program. Neither changing nor moving the line affects it, so if it differs,
    /// an undo or another edit may have put a different line at `path`.
    pub others: Vec<Action>,
}

impl OpenLine {
    pub(super) fn at(client: &Client, path: &StepPath) -> Self {
        let mut steps = outline(&client.steps);
        steps
            .retain(|it| !it.path.starts_with(path) && !matches!(it.action, Action::Repeat { .. }));
        let others = steps.iter().map(|step| step.action.clone()).collect();
        Self { path: Some(path.clone()), focus: None, others }
    }
}

#[component]
pub(super) fn Program(
    ProgramProps { shown, notes, editor, can_edit, shows_tokens }: &ProgramProps,
) -> Html {
    let statements =
        use_memo((shown.clone(), editor.client, *shows_tokens), |(shown, client, shows_tokens)| {
            statements(shown, *client, *shows_tokens)
        });
    let open = use_state(OpenLine::default);
    use_effect_with(OpenLine::clone(&open), |open| {
        if let Some(button) = open.focus.as_deref().and_then(web::find) {
            web::focus_closest(&button);
        }
    });

    let client = &shown.scenario.clients[editor.client];
    let open_path =
        open.path.as_ref().filter(|path| OpenLine::at(client, path).others == open.others);
    let lines =
        statements.iter().zip(notes.iter()).enumerate().map(|(index, (statement, note))| {
            let class = classes!(
                (!note.has_run).then_some("is-idle"),
                note.is_paused.then_some("is-paused"),
                note.is_current.then_some("is-current"),
                note.harm.is_some().then_some("is-harmful"),
            );
            let props = LineProps {
                index,
                class,
                statement: statement.clone(),
                note: note.text(),
                shown: shown.clone(),
                editor: editor.clone(),
                can_edit: *can_edit,
                is_open: open_path == Some(&statement.path),
                open: open.setter(),
            };
            keyed(index, props, line)
        });
    html! {
        <ol class="code-lines" aria-label="Steps" data-testid="steps"
            onpointerleave={editor.dispatch.reform(|_| Command::PointAt(None))}>
            { for lines }
        </ol>
    }
}

#[derive(PartialEq)]
pub(super) struct LineProps {
    pub index: usize,
    pub statement: Statement,
    pub shown: Shared<ShownScenario>,
    pub editor: ClientEditor,
    pub open: UseStateSetter<OpenLine>,
    note: String,
    class: Classes,
    can_edit: bool,
    is_open: bool,
}

fn line(props: &LineProps) -> Html {
    let LineProps { index, can_edit, is_open, .. } = *props;
    let LineProps { statement, editor, note, class, .. } = props;
    let indent = "  ".repeat(statement.path.len() - 1);

    let open = props.open.clone();
    let shown = props.shown.clone();
    let client = editor.client;
    let path = statement.path.clone();
    let onclick = move |_| {
        open.set(if is_open {
            OpenLine::default()
        } else {
            OpenLine::at(&shown.scenario.clients[client], &path)
        });
    };
    html! {
        <li data-testid={format!("step-{}", index + 1)}
            onpointerenter={editor.dispatch.reform(move |_| Command::PointAt(Some(index)))}>
            <div class={classes!("code-line", class.clone())}>
                <div>
                    <code translate="no">
                        { indent }
                        if can_edit {
                            { step::period(props) }
                            { &statement.head }{ step::argument(props) }{ &statement.tail }
                        } else {
                            { statement.text() }
                        }
                    </code>
                    <span class="line-note">{ note }</span>
                </div>
                if can_edit {
                    <button type="button" class="plain" aria-expanded={is_open.to_string()}
                        aria-label={format!("Change, move or remove {}", statement.text())}
                        title="Change, move or remove" {onclick}>{ icon(Icon::MORE) }</button>
                }
            </div>
            if is_open { { step::options(props) } }
        </li>
    }
}
