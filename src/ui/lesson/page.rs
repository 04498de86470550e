//! The full-page layout of a lesson: title, step text and timeline.

use crate::app::{App, Command, LESSONS, LessonCommand, OpenLesson, TaskState};
use crate::ui::lesson::task::hint_button;
use crate::ui::lesson::text::{MarkCounter, heading, paragraphs};
use crate::ui::lesson::{lesson_menu, question, task};
use crate::ui::panel::logo;
use crate::web;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The id of the element that holds the step's text and receives focus on each step.
pub(super) const TEXT_ID: &str = "lesson-text";

/// Renders a lesson as a full page.
pub(crate) fn lesson_page(
    app: &App,
    lesson: &OpenLesson,
    timeline: Html,
    dispatch: &Callback<Command>,
) -> Html {
    let step_count = lesson.steps().len();
    let index = lesson.index();
    let menu_label = match lesson.gallery_index() {
        Some(number) => format!("Lesson {} of {}", number + 1, LESSONS.len()),
        None => "Lesson".to_owned(),
    };
    let step = format!("Step {} of {step_count}", index + 1);
    let presenting = app.panels.layout.presenting;
    let leave = if presenting {
        app.panels.layout.update(|panels| panels.presenting = false)
    } else {
        Command::Lesson(LessonCommand::Leave)
    };
    let onkeydown = dispatch.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if let Some(command) = key_command(&event) {
            event.prevent_default();
            onkeydown.emit(Command::Lesson(command));
        }
    });
    html! {
        <div class={classes!("lesson", (index == 0).then_some("is-first"), presenting.then_some("is-presented"))} {onkeydown} data-testid="lesson" data-step={(index + 1).to_string()}>
            <header class="lesson-top">
                <a class="brand" href="./" aria-label="Leaseline">{ logo() }<span>{ "Leaseline" }</span></a>
                { lesson_menu(menu_label, Some(&app.panels.layout), dispatch) }
                if lesson.is_resumed() {
                    <button type="button" class="quiet-button" data-testid="restart-lesson"
                        onclick={dispatch.reform(|_: MouseEvent| Command::Lesson(LessonCommand::Restart))}>{ "Start over" }</button>
                }
                <span class="grow" />
                <button type="button" class="quiet-button" data-testid="leave-lesson"
                    onclick={dispatch.reform(move |_: MouseEvent| leave.clone())}>
                    if presenting { { "Stop presenting" } } else { { "Skip to the workbench" }<span aria-hidden="true">{ " →" }</span> }
                </button>
            </header>
            <main>
                { heading(lesson) }
                <section key={index} id={TEXT_ID} class="lesson-text" tabindex="-1" aria-label={step}>
                    { step_text(app, lesson, dispatch) }
                    { buttons(app, lesson, dispatch) }
                </section>
                <section class="card lesson-drawing" aria-label="Timeline">{ timeline }</section>
            </main>
        </div>
    }
}

fn step_text(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let step = lesson.step();
    let mut numbers =
        MarkCounter { hidden: lesson.tried_answer().is_some(), ..MarkCounter::default() };
    let paragraphs = paragraphs(step, &mut numbers);
    html! {
        <>
            { question::correct_answer(lesson) }
            { paragraphs }
            if !step.ask.is_empty() { { question::answers(lesson, &mut numbers, dispatch) } }
            { for task::task(app, lesson, dispatch) }
        </>
    }
}

pub(super) fn buttons(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let (step, index) = (lesson.step(), lesson.index());
    let send = |command: LessonCommand| {
        dispatch.reform(move |_: MouseEvent| Command::Lesson(command.clone()))
    };
    let is_last = index + 1 == lesson.steps().len();
    let is_pending = match TaskState::new(step, app.shown().run()) {
        Some(task) => !task.is_solved(),
        None => !step.ask.is_empty() && !lesson.shows_replies_inline(),
    };
    let next = match (is_pending, is_last, lesson.gallery_index()) {
        (true, ..) if step.task.is_some() => "Skip this task",
        (true, ..) => "Just show me",
        (_, true, Some(number)) if number + 1 < LESSONS.len() => "Next lesson",
        (_, true, _) => "Open the workbench",
        _ => "Next",
    };
    let has_back =
        if app.settings.is_embedded() { lesson.can_go_back_when_embedded() } else { index > 0 };
    let back = html! {
        if has_back {
            <button type="button" class="quiet-button" data-testid="lesson-back" onclick={send(LessonCommand::Back)}>{ "Back" }</button>
        }
    };
    let class = if is_pending { "quiet-button" } else { "next" };
    // An embedded lesson does not link to the next one.
    let has_next = !(is_last && app.settings.is_embedded());
    let next = html! {
        if has_next { <button type="button" {class} data-testid="lesson-next" onclick={send(LessonCommand::Next)}>
            { next }if !is_pending { <span aria-hidden="true">{ " →" }</span> }
        </button> }
    };
    html! {
        <div class="lesson-buttons">
            if is_pending { { hint_button(lesson, dispatch) }{ back }{ next } } else { { next }{ back } }
        </div>
    }
}

/// Maps a key to a step command. Up and Down move focus between answers instead.
fn key_command(event: &KeyboardEvent) -> Option<LessonCommand> {
    if event.ctrl_key() || event.meta_key() || event.alt_key() || event.shift_key() {
        return None;
    }
    let target = event.target()?.dyn_into::<Element>().ok()?;
    if target.matches("input,select,textarea,[role=slider]").ok()? {
        return None;
    }
    match event.key().as_str() {
        "ArrowRight" | "PageDown" => Some(LessonCommand::Next),
        "ArrowLeft" | "PageUp" => Some(LessonCommand::Back),
        arrow @ ("ArrowDown" | "ArrowUp") => {
            let item = target.closest(".answers li").ok()??;
            let sibling = if arrow == "ArrowDown" {
                item.next_element_sibling()
            } else {
                item.previous_element_sibling()
            };
            let button = sibling?.query_selector("button").ok()??;
            event.prevent_default();
            let _ = button.dyn_into::<HtmlElement>().ok()?.focus();
            None
        }
        _ => None,
    }
}

/// Focuses the text of each new step so that screen readers announce it, except on page load.
#[hook]
pub fn use_lesson_focus(app: &App) {
    let step = app.lesson().map(|lesson| (lesson.gallery_index(), lesson.index()));
    let previous = use_mut_ref(|| step);
    use_effect_with(step, move |step| {
        if previous.replace(*step) == *step || step.is_none() {
            return;
        }
        focus_text();
    });
}

pub(super) fn focus_text() {
    let document = web::document();
    let text = document.and_then(|document| document.get_element_by_id(TEXT_ID));
    if let Some(text) = text.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let _ = text.focus();
    }
}
