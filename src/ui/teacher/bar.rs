//! The bar that checks the exercise in the playground and offers ways to hand it out.
//!
//! The worker verifies the exercise whenever it changes. While the text editor is open, the bar
//! checks the editor's text, which may not parse yet.

use crate::app::command::{Command, ExerciseCommand};
use crate::app::document::source::Problem;
use crate::app::document::version::Version;
use crate::app::panels::Card;
use crate::app::state::App;
use crate::ui::dialogs::problem_item;
use crate::ui::request::{Reply, use_reply};
use crate::ui::widgets::click;
use leaseline_engine::scenario::{Document, LessonStep};
use leaseline_worker::{WorkerRequest, WorkerResponse};
use yew::prelude::*;

#[derive(PartialEq, Properties)]
struct BarProps {
    version: Version,
    /// The contents of the text editor, which take precedence over `version`.
    text: Option<String>,
    dispatch: Callback<Command>,
}

/// Renders the bar if the user is editing a scenario with a lesson.
pub(crate) fn exercise_bar(app: &App, dispatch: &Callback<Command>) -> Html {
    html! {
        if app.is_writing_exercise() {
            <ExerciseBar version={app.document.version().clone()} dispatch={dispatch.clone()}
                text={app.panels.text.as_ref().map(|source| source.text.clone())} />
        }
    }
}

/// The state of the exercise's check.
#[derive(Clone, Copy, PartialEq)]
enum CheckState {
    Busy,
    Valid,
    Invalid,
    /// The check could not run.
    Failed,
}

impl CheckState {
    const fn keyword(self) -> &'static str {
        match self {
            Self::Busy => "busy",
            Self::Valid => "valid",
            Self::Invalid => "invalid",
            Self::Failed => "failed",
        }
    }
}

#[component]
fn ExerciseBar(BarProps { version, text, dispatch }: &BarProps) -> Html {
    let json = text.clone().unwrap_or_else(|| version.to_json().to_string());
    // The text editor lists the parse errors itself.
    let document = Document::parse(&json).ok();
    let reply = use_reply(json, WorkerRequest::Verify);

    let has_text_errors = text.is_some() && document.is_none();
    let problems = match &*reply {
        Reply::Ready(WorkerResponse::Problems(_, problems)) if !has_text_errors => {
            problems.as_slice()
        }
        _ => &[],
    };
    let (state, summary) = match (&*reply, &document) {
        _ if has_text_errors => (CheckState::Invalid, "Fix the errors in the text."),
        _ if !problems.is_empty() => (CheckState::Invalid, "Not ready for students."),
        (Reply::Ready(_), Some(document)) => (CheckState::Valid, success(document)),
        (Reply::Failed, _) => (
            CheckState::Failed,
            "The check could not run. Save the exercise as JSON and reload the page.",
        ),
        _ => (CheckState::Busy, "Checking…"),
    };
    // With the editor open, each problem is a button that selects its place in the text.
    let problem_items = problems.iter().map(|message| match text {
        Some(text) => problem_item(&Problem::locate(text, message)),
        None => html! { <li>{ message.to_string() }</li> },
    });

    let button = |testid: &'static str, label: &str, command| {
        html! {
            <button type="button" class="button" data-testid={testid}
                disabled={document.is_none()}
                onclick={click(dispatch, Command::Exercise(command))}>
                { label }
            </button>
        }
    };
    let dialog_button = |testid, label, card| button(testid, label, ExerciseCommand::Show(card));

    html! {
        <section class="card exercise-bar" aria-label="Exercise" data-testid="exercise"
            data-state={state.keyword()}>
            <div role="status" class="problems">
                <p><b>{ "Exercise: " }</b>{ summary }</p>
                <ol>{ for problem_items }</ol>
            </div>
            <p class="row">
                if text.is_none() {
                    <button type="button" class="button" data-testid="exercise-edit"
                        onclick={click(dispatch, Command::OpenText)}>{ "Edit as text" }</button>
                }
                { button("exercise-try", "Try it", ExerciseCommand::Try) }
                { dialog_button("exercise-share", "Share", Card::Share) }
                { dialog_button("exercise-grade", "Grade solutions", Card::Grade) }
            </p>
        </section>
    }
}

/// Says what a check without problems has established.
fn success(document: &Document) -> &'static str {
    let steps = document.lesson.iter().flat_map(|lesson| &lesson.steps);
    // A question always has its answers, but a task that edits the scenario may lack one.
    let mut edit_tasks = steps.flat_map(LessonStep::tasks).filter(|task| task.ask.is_empty());
    let lacks_answer = edit_tasks.any(|task| task.answer.is_none() && !task.controls.is_empty());
    if document.task_count() == 0 {
        "No problems found, but there is no task to solve."
    } else if lacks_answer {
        "No problems found, but a task without an “answer” may be unsolvable."
    } else {
        "Ready for students. Your answers solve every task."
    }
}
