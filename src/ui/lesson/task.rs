//! A lesson task: its input fields and its progress.

use crate::app::describe::typeset;
use crate::app::{
    App, Command, Edit, FieldValue, LessonCommand, OpenLesson, TaskField, TaskState, ValueEdit,
};
use crate::ui::control::{Choice, TimeField, menu, time_field};
use leaseline::time::Duration;
use yew::prelude::*;

/// Renders the current step's task, if it has one.
pub(super) fn task(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Option<Html> {
    let state = TaskState::new(lesson.step(), app.shown().run())?;
    Some(html! {
        <div class="task" data-testid="task" data-solved={if state.is_solved() { "true" } else { "false" }}>
            { fields(app, lesson, dispatch) }
            <ul class="checks">
                { for state.checks.iter().map(|(text, passed)| html! {
                    <li key={text.clone()} class={passed.then_some("holds")}>
                        { check_mark(*passed) }
                        { typeset(text) }
                        <span class="hidden">{ if *passed { ": yes" } else { ": not yet" } }</span>
                    </li>
                }) }
            </ul>
            { outcome(lesson, &state) }
        </div>
    })
}

/// Renders the task's input fields.
pub(super) fn fields(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    lesson
        .fields(app.scenario())
        .into_iter()
        .map(|task_field| field(task_field, dispatch))
        .collect()
}

/// Renders a circle that contains a check mark if `passed`.
pub(super) fn check_mark(passed: bool) -> Html {
    html! {
        <svg class="check-mark" width="18" height="18" viewBox="0 0 18 18" aria-hidden="true">
            <circle cx="9" cy="9" r="8" />
            if passed { <path d="M5 9.5l2.8 2.8 5-6" /> }
        </svg>
    }
}

/// Renders the task's status and, if requested, its hint.
pub(super) fn outcome(lesson: &OpenLesson, state: &TaskState) -> Html {
    let task = lesson.step().task.as_ref();
    let success_message = task.and_then(|task| task.done.as_deref());
    let hint = task
        .and_then(|task| task.hint.as_ref())
        .filter(|_| lesson.shows_hint() && !state.is_solved());
    html! {
        <>
            if state.is_solved() {
                <p class="outcome is-solved"><b>{ "Solved. " }</b>{ success_message.map(typeset).unwrap_or_default() }</p>
            } else {
                <p class="outcome"><b>{ "Not yet. " }</b>{ typeset(&state.summary) }</p>
            }
            if let Some(hint) = hint { <p class="hint" data-testid="hint"><b>{ "Hint: " }</b>{ typeset(hint) }</p> }
        </>
    }
}

/// Returns the task's status for screen readers.
pub(crate) fn task_announcement(app: &App) -> Option<String> {
    let step = app.lesson()?.step();
    let state = TaskState::new(step, app.shown().run())?;
    let detail =
        if state.is_solved() { step.task.as_ref()?.done.as_deref()? } else { &state.summary };
    Some(format!("{} {detail}", if state.is_solved() { "Solved." } else { "Not yet." }))
}

/// Renders the Hint button if there is a hint left to reveal.
pub(super) fn hint_button(lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let task = lesson.step().task.as_ref();
    if lesson.shows_hint() || task.is_none_or(|task| task.hint.is_none()) {
        return Html::default();
    }
    let onclick = dispatch.reform(|_: MouseEvent| Command::Lesson(LessonCommand::Hint));
    html! { <button type="button" class="quiet-button" data-testid="show-hint" {onclick}>{ "Hint" }</button> }
}

fn field(field: TaskField, dispatch: &Callback<Command>) -> Html {
    let TaskField { path, label, value } = field;
    let put = move |text: String| Edit::Value(path.clone(), ValueEdit::Put(text.into()));
    let control = match value {
        FieldValue::Time(value) => {
            let field = TimeField {
                label: label.into(),
                testid: "task-field",
                value,
                placeholder: String::new(),
                min: Duration::ZERO,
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
