//! A task: what may be changed, and how far the run is from what it must come to.

use crate::app::describe::typeset;
use crate::app::{
    App, Command, Edit, FieldValue, LessonCommand, OpenLesson, TaskField, TaskState, ValueEdit,
};
use crate::ui::control::{Choice, TimeField, menu, time_field};
use leaseline::time::Duration;
use yew::prelude::*;

/// The step's task, below its text.
pub(super) fn task(app: &App, lesson: &OpenLesson, act: &Callback<Command>) -> Option<Html> {
    let state = TaskState::new(lesson.step(), app.shown().run())?;
    Some(html! {
        <div class="task" data-testid="task" data-solved={if state.is_solved() { "true" } else { "false" }}>
            { fields(app, lesson, act) }
            <ul class="checks">
                { for state.checks.iter().map(|(text, holds)| html! {
                    <li key={text.clone()} class={holds.then_some("holds")}>
                        { check_mark(*holds) }
                        { typeset(text) }
                        <span class="hidden">{ if *holds { ": yes" } else { ": not yet" } }</span>
                    </li>
                }) }
            </ul>
            { outcome(lesson, &state) }
        </div>
    })
}

/// What can be changed in fields.
pub(super) fn fields(app: &App, lesson: &OpenLesson, act: &Callback<Command>) -> Html {
    lesson.fields(app.scenario()).into_iter().map(|it| field(it, act)).collect()
}

/// A circle, with a check mark in it if something holds.
pub(super) fn check_mark(holds: bool) -> Html {
    html! {
        <svg class="check-mark" width="18" height="18" viewBox="0 0 18 18" aria-hidden="true">
            <circle cx="9" cy="9" r="8" />
            if holds { <path d="M5 9.5l2.8 2.8 5-6" /> }
        </svg>
    }
}

/// Whether the task is solved, why, and the hint if it was asked for.
pub(super) fn outcome(lesson: &OpenLesson, state: &TaskState) -> Html {
    let task = lesson.step().task.as_ref();
    let done = task.and_then(|task| task.done.as_deref());
    let hint = task
        .and_then(|task| task.hint.as_ref())
        .filter(|_| lesson.shows_hint() && !state.is_solved());
    html! {
        <>
            if state.is_solved() {
                <p class="outcome is-solved"><b>{ "Solved. " }</b>{ done.map(typeset).unwrap_or_default() }</p>
            } else {
                <p class="outcome"><b>{ "Not yet. " }</b>{ typeset(&state.found) }</p>
            }
            if let Some(hint) = hint { <p class="hint" data-testid="hint"><b>{ "Hint: " }</b>{ typeset(hint) }</p> }
        </>
    }
}

/// What a screen reader says after a change.
pub(crate) fn task_announcement(app: &App) -> Option<String> {
    let step = app.lesson()?.step();
    let state = TaskState::new(step, app.shown().run())?;
    let rest = if state.is_solved() { step.task.as_ref()?.done.as_deref()? } else { &state.found };
    Some(format!("{} {rest}", if state.is_solved() { "Solved." } else { "Not yet." }))
}

/// The button that shows the hint, where there is one and it is not shown.
pub(super) fn hint_button(lesson: &OpenLesson, act: &Callback<Command>) -> Html {
    let task = lesson.step().task.as_ref();
    if lesson.shows_hint() || task.is_none_or(|task| task.hint.is_none()) {
        return Html::default();
    }
    let onclick = act.reform(|_: MouseEvent| Command::Lesson(LessonCommand::Hint));
    html! { <button type="button" class="quiet-button" data-testid="show-hint" {onclick}>{ "Hint" }</button> }
}

fn field(field: TaskField, act: &Callback<Command>) -> Html {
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
            let preview =
                act.reform(move |length: Duration| Command::Preview(put(length.to_string())));
            time_field(field, preview, act)
        }
        FieldValue::Choice(word, choices) => {
            let choices =
                choices.into_iter().map(|(word, shown)| Choice::new(word, shown)).collect();
            menu(
                label,
                "task-field",
                &word,
                choices,
                act.reform(move |word| Command::Edit(put(word))),
            )
        }
        FieldValue::Text(text) => {
            let onchange = act.reform(move |event: Event| {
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
