//! The bar that checks the exercise in the playground and offers ways to hand it out.

use crate::app::{App, Card, Command, ExerciseCommand, Problem, Version};
use crate::ui::dialogs::problem_item;
use crate::ui::request::{Reply, use_reply};
use crate::ui::widgets::click;
use leaseline::scenario::{Document, LessonStep};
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

#[component]
fn ExerciseBar(BarProps { version, text, dispatch }: &BarProps) -> Html {
    let json = text.clone().unwrap_or_else(|| version.to_json().to_string());
    let document = Document::parse(&json).ok();
    let reply = use_reply(json, WorkerRequest::Verify);
    let (state, summary, problems) = match (&*reply, &document) {
        (_, None) if text.is_some() => ("invalid", "Fix the errors in the text.", &[][..]),
        (Reply::Ready(WorkerResponse::Problems(_, problems)), _) if !problems.is_empty() => {
            ("invalid", "Not ready for students.", &problems[..])
        }
        (Reply::Ready(_), Some(document)) => ("valid", success(document), &[][..]),
        (Reply::Failed, _) => (
            "failed",
            "The check could not run. Download the exercise and reload the page.",
            &[][..],
        ),
        _ => ("busy", "Checking…", &[][..]),
    };
    let problems = problems.iter().map(|message| match text {
        Some(text) => problem_item(&Problem::locate(text, message)),
        None => html! { <li>{ message.to_string() }</li> },
    });
    let button = |testid: &'static str, label: &str, command| {
        // The link's dialog checks for itself. Downloads stay available, to keep unfinished work.
        let is_held_back = state == "invalid" && command == ExerciseCommand::Show(Card::Embed);
        html! {
            <button type="button" class="button" data-testid={testid} disabled={document.is_none() || is_held_back}
                onclick={click(dispatch, Command::Exercise(command))}>{ label }</button>
        }
    };
    html! {
        <section class="card exercise-bar" aria-label="Exercise" data-testid="exercise" data-state={state}>
            <div role="status" class="problems">
                <p><b>{ "Exercise: " }</b>{ summary }</p>
                <ol>{ for problems }</ol>
            </div>
            <p class="row">
                if text.is_none() {
                    <button type="button" class="button" data-testid="exercise-edit"
                        onclick={click(dispatch, Command::OpenText)}>{ "Edit" }</button>
                }
                { button("exercise-try", "Try it", ExerciseCommand::Try) }
                { button("exercise-link", "Link for students", ExerciseCommand::Show(Card::StudentLink)) }
                { button("exercise-embed", "Embed", ExerciseCommand::Show(Card::Embed)) }
                { button("exercise-export", "Download", ExerciseCommand::Show(Card::Export)) }
                { button("exercise-grade", "Grade solutions", ExerciseCommand::Show(Card::Grade)) }
            </p>
        </section>
    }
}

/// Says what a check without problems has established.
fn success(document: &Document) -> &'static str {
    let steps = document.lesson.iter().flat_map(|lesson| &lesson.steps);
    let mut edits = steps.flat_map(LessonStep::tasks).filter(|task| task.ask.is_empty());
    if document.task_count() == 0 {
        "No problems found, but there is no task to solve."
    } else if edits.any(|task| task.answer.is_none() && !task.controls.is_empty()) {
        "No problems found, but a task without an “answer” may be unsolvable."
    } else {
        "Ready for students. Your answers solve every task."
    }
}
