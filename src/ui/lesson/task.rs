//! The panel below a step's text: answers, input fields, feedback and buttons.

use crate::app::control::has_handle;
use crate::app::describe::typeset;
use crate::app::{
    App, Command, Edit, FieldValue, LESSONS, LessonCommand, OpenLesson, TaskCommand, TaskField,
    TaskStatus, ValueEdit, count_attacks, plain_text,
};
use crate::ui::lesson::press::press;
use crate::ui::lesson::question::{answers, earlier_answers};
use crate::ui::lesson::solution::solution_button;
use crate::ui::lesson::text::MarkupRenderer;
use crate::ui::widgets::{Choice, TimeField, menu, time_field};

use leaseline::scenario::{Paragraph, Span, Task};
use leaseline::sim::time::Duration;
use yew::prelude::*;

/// The response to the student's latest action.
struct Feedback {
    class: &'static str,
    /// The bold words before the text.
    prefix: &'static str,
    text: Vec<Paragraph>,
}

impl Feedback {
    fn new(lesson: &OpenLesson) -> Option<Self> {
        let progress = &lesson.progress;
        let done = &lesson.step().done;
        let plain = |text: &str| vec![vec![Span::Text(text.to_owned())]];
        let lost_to_attack = lesson.task().is_some_and(Task::has_attack) && !progress.is_protected;
        let (class, prefix, mut text) = match &progress.status {
            _ if lesson.animation.is_some() => return None,
            TaskStatus::Failed(reason) => ("is-wrong", "Not yet. ", vec![reason.clone()]),
            TaskStatus::Searching => ("is-busy", "", plain("Trying pauses, delays, and crashes…")),
            // The step is done, but green would read as praise for a design that has just failed.
            TaskStatus::Solved if lost_to_attack && !done.is_empty() => ("", "", done.clone()),
            TaskStatus::Solved => match lesson.chosen_answer() {
                Some(answer) => (
                    "is-right",
                    "Right. ",
                    [&answer.reply].into_iter().chain(done).cloned().collect(),
                ),
                None => ("is-right", if done.is_empty() { "Solved. " } else { "" }, done.clone()),
            },
            TaskStatus::ReadyToAttack if !lesson.controls().is_empty() => {
                ("", "", plain("Now attack it."))
            }
            TaskStatus::Unattempted | TaskStatus::ReadyToAttack if progress.task_index == 0 => {
                return None;
            }
            _ if progress.previous_success.is_empty() => {
                ("", "", plain("Good. Now the next part."))
            }
            _ => ("", "", vec![progress.previous_success.clone()]),
        };
        text.retain(|paragraph| !paragraph.is_empty());
        if let Some(count) = progress.survived.filter(|_| lesson.is_solved()) {
            text.extend(plain(&format!("Your design survived {}.", count_attacks(count))));
        }
        Some(Self { class, prefix, text })
    }

    fn view(&self, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
        let mut markup = MarkupRenderer::following(&lesson.step().say, dispatch);
        let mut text = self.text.iter().map(|paragraph| markup.spans(paragraph));
        let first_paragraph = text.next();
        let reply =
            lesson.chosen_answer().map(|answer| if answer.right { "truth" } else { "reply" });
        html! {
            <div class={classes!("result", self.class)} data-testid="result">
                <p data-testid={reply}><b>{ self.prefix }</b>{ first_paragraph }</p>
                { for text.map(|paragraph| html! { <p>{ paragraph }</p> }) }
            </div>
        }
    }
}

/// Returns the feedback and the hint for screen readers.
pub(crate) fn task_announcement(lesson: &OpenLesson) -> String {
    let feedback = Feedback::new(lesson).map(|Feedback { prefix, text, .. }| {
        let prefix = if prefix.is_empty() && lesson.is_solved() { "Solved. " } else { prefix };
        let text: Vec<_> = text.iter().map(|paragraph| plain_text(paragraph)).collect();
        format!("{prefix}{}", text.join(" "))
    });
    let hint = visible_hint(lesson).map(|hint| format!("Hint: {hint}"));
    feedback.into_iter().chain(hint).collect::<Vec<_>>().join(" ")
}

fn visible_hint(lesson: &OpenLesson) -> Option<&str> {
    lesson.task()?.hint.as_deref().filter(|_| lesson.progress.shows_hint && !lesson.is_solved())
}

/// Renders everything that follows the step's text.
pub(super) fn task_panel(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let state = match lesson.progress.status {
        _ if lesson.animation.is_some() => "busy",
        TaskStatus::Searching => "busy",
        TaskStatus::Unattempted => "open",
        TaskStatus::Failed(_) => "not-yet",
        TaskStatus::ReadyToAttack => "ready",
        TaskStatus::Solved => "solved",
    };
    let controls = lesson.controls().iter();
    let field_controls =
        controls.filter(|control| !control.is_switch() && !has_handle(control, app.shown()));
    let fields = field_controls.filter_map(|control| {
        let default = TaskField::new(control.path.as_ref()?, app.scenario());
        let label = control.label.clone().unwrap_or(default.label);
        Some(field(TaskField { label, ..default }, dispatch))
    });
    // A later question is asked by the success text of the task before it, so that text stays above
    // the answers instead of appearing as feedback.
    let question = Some(&lesson.progress.previous_success)
        .filter(|text| !text.is_empty() && !lesson.answers().is_empty());
    let is_asking = question.is_some() && lesson.progress.status == TaskStatus::Unattempted;
    let feedback = Feedback::new(lesson).filter(|_| !is_asking);
    html! {
        <div class={classes!("task", app.document.is_dragging().then_some("is-dragging"))}
            data-testid={lesson.task().map(|_| "task")} data-solved={lesson.is_solved().to_string()}
            data-stage={(lesson.progress.task_index + 1).to_string()} data-state={state} tabindex="-1">
            { earlier_answers(lesson) }
            if let Some(question) = question {
                <p class="instruction"><strong>{ typeset(&plain_text(question)) }</strong></p>
            }
            { answers(lesson, dispatch) }
            { for fields }
            { feedback.map(|feedback| feedback.view(lesson, dispatch)) }
            if let Some(hint) = visible_hint(lesson) {
                <p class="task-hint" data-testid="hint"><b>{ "Hint: " }</b>{ typeset(hint) }</p>
            }
            { buttons(app, lesson, dispatch) }
        </div>
    }
}

fn buttons(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let task = lesson.task();
    let progress = &lesson.progress;
    let needs_solution = lesson.needs_solution();
    let is_last = lesson.index() + 1 == lesson.steps().len();
    let is_embedded = app.settings.is_embedded();
    let mut buttons = Vec::new();
    let mut add = |testid: &'static str, class: &'static str, label: &'static str, command| {
        buttons.push(html! {
            <button key={label} type="button" {class} data-testid={testid} onclick={press(label, dispatch, command)}>
                { label }if class == "next" { <span aria-hidden="true">{ " →" }</span> }
            </button>
        });
    };
    if task.is_some_and(Task::has_attack) && !lesson.is_solved() {
        let is_ready = matches!(progress.status, TaskStatus::ReadyToAttack | TaskStatus::Searching);
        let class = if is_ready { "attack is-ready" } else { "attack" };
        add("attack", class, "Attack", Command::Task(TaskCommand::Attack));
    }
    // An embedded lesson does not link to the next one, and an exercise ends with handing it in.
    let has_next = !is_last || (!lesson.is_exercise() && !is_embedded && app.settings.playground);
    if has_next && !needs_solution {
        let label = match lesson.gallery_index() {
            _ if !is_last => "Next",
            Some(number) if number + 1 < LESSONS.len() => "Next lesson",
            _ => "Open the playground",
        };
        add("lesson-next", "next", label, Command::Lesson(LessonCommand::Next));
    }
    let quiet = "quiet-button";
    if lesson.offers_help() && !progress.shows_hint && task.is_some_and(|task| task.hint.is_some())
    {
        add("show-hint", quiet, "Hint", Command::Task(TaskCommand::Hint));
    }
    if lesson.offers_help() && lesson.has_solution() {
        add("show-me", quiet, "Show me", Command::Task(TaskCommand::ShowMe));
    }
    let has_back =
        if is_embedded { lesson.can_go_back_when_embedded() } else { lesson.index() > 0 };
    if has_back {
        add("lesson-back", quiet, "Back", Command::Lesson(LessonCommand::Back));
    }
    if has_next && needs_solution {
        add("lesson-next", quiet, "Skip", Command::Lesson(LessonCommand::Next));
    }
    if lesson.demo.is_some() && lesson.animation.is_none() {
        add("my-run", quiet, "Show my run", Command::Task(TaskCommand::ShowAttempt));
    }
    html! { <div class="lesson-buttons"><>{ for buttons }</>{ solution_button(app, lesson) }</div> }
}

fn field(field: TaskField, dispatch: &Callback<Command>) -> Html {
    let TaskField { path, label, value } = field;
    let put = move |text: String| Edit::Value(path.clone(), ValueEdit::Put(text.into()));
    let control = match value {
        FieldValue::Time(value) => {
            let field = TimeField {
                label: label.into(),
                testid: "task-field".into(),
                value,
                step: Duration::from_millis(500),
                ..TimeField::default()
            };
            let preview = dispatch
                .reform(move |duration: Duration| Command::Preview(put(duration.to_string())));
            time_field(field, preview, dispatch)
        }
        FieldValue::Choice(keyword, choices) => {
            let choices =
                choices.into_iter().map(|(keyword, text)| Choice::new(keyword, text)).collect();
            menu(
                label,
                "task-field",
                &keyword,
                choices,
                dispatch.reform(move |keyword| Command::Edit(put(keyword))),
            )
        }
        FieldValue::Text(text) => {
            let onchange = dispatch.reform(move |event: Event| {
                Command::Edit(put(event
                    .target_unchecked_into::<web_sys::HtmlInputElement>()
                    .value()))
            });
            html! {
                <label class="task-field"><span>{ label }</span>
                    <input type="text" data-testid="task-field" value={text} {onchange} />
                </label>
            }
        }
    };
    html! { <div class="task-fields">{ control }</div> }
}
