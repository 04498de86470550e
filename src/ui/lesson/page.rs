//! A lesson as a page: the question, the text of one step, and the drawing beside it.

use crate::app::{App, Command, LESSONS, LessonCommand, OpenLesson, TaskState};
use crate::ui::lesson::task::hint_button;
use crate::ui::lesson::text::{Numbers, head, paragraphs};
use crate::ui::lesson::{lesson_menu, question, task};
use crate::ui::panel::logo;
use crate::web;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The element that holds a step's text, and gets the focus with each step.
pub(super) const TEXT: &str = "lesson-text";

/// The page of a lesson; `timeline` is its drawing.
pub(crate) fn lesson_page(
    app: &App,
    lesson: &OpenLesson,
    timeline: Html,
    act: &Callback<Command>,
) -> Html {
    let n_steps = lesson.steps().len();
    let place = lesson.place();
    let where_it_is = match lesson.number() {
        Some(number) => format!("Lesson {} of {}", number + 1, LESSONS.len()),
        None => "Lesson".to_owned(),
    };
    let step = format!("Step {} of {n_steps}", place + 1);
    let presenting = app.panels.layout.presenting;
    let leave = if presenting {
        app.panels.layout.arrange(|panels| panels.presenting = false)
    } else {
        Command::Lesson(LessonCommand::Leave)
    };
    let onkeydown = act.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if let Some(command) = key(&event) {
            event.prevent_default();
            onkeydown.emit(Command::Lesson(command));
        }
    });
    html! {
        <div class={classes!("lesson", (place == 0).then_some("is-first"), presenting.then_some("is-presented"))} {onkeydown} data-testid="lesson" data-step={(place + 1).to_string()}>
            <header class="lesson-top">
                <a class="brand" href="./" aria-label="Leaseline">{ logo() }<span>{ "Leaseline" }</span></a>
                { lesson_menu(where_it_is, Some(&app.panels.layout), act) }
                if lesson.is_resumed() {
                    <button type="button" class="quiet-button" data-testid="restart-lesson"
                        onclick={act.reform(|_: MouseEvent| Command::Lesson(LessonCommand::Restart))}>{ "Start again" }</button>
                }
                <span class="grow" />
                <button type="button" class="quiet-button" data-testid="leave-lesson"
                    onclick={act.reform(move |_: MouseEvent| leave.clone())}>
                    if presenting { { "Stop presenting" } } else { { "Skip to the workbench" }<span aria-hidden="true">{ " →" }</span> }
                </button>
            </header>
            <main>
                { head(lesson) }
                <section key={place} id={TEXT} class="lesson-text" tabindex="-1" aria-label={step}>
                    { text_of(app, lesson, act) }
                    { buttons(app, lesson, act) }
                </section>
                <section class="card lesson-drawing" aria-label="Timeline">{ timeline }</section>
            </main>
        </div>
    }
}

fn text_of(app: &App, lesson: &OpenLesson, act: &Callback<Command>) -> Html {
    let step = lesson.step();
    let mut numbers = Numbers { hidden: lesson.tried().is_some(), ..Numbers::default() };
    let paragraphs = paragraphs(step, &mut numbers);
    html! {
        <>
            { question::truth(lesson) }
            { paragraphs }
            if !step.ask.is_empty() { { question::answers(lesson, &mut numbers, act) } }
            { for task::task(app, lesson, act) }
        </>
    }
}

pub(super) fn buttons(app: &App, lesson: &OpenLesson, act: &Callback<Command>) -> Html {
    let (step, place) = (lesson.step(), lesson.place());
    let go =
        |command: LessonCommand| act.reform(move |_: MouseEvent| Command::Lesson(command.clone()));
    let is_last = place + 1 == lesson.steps().len();
    let is_open = match TaskState::new(step, app.shown().run()) {
        Some(task) => !task.is_solved(),
        None => !step.ask.is_empty() && !lesson.replies_here(),
    };
    let next = match (is_open, is_last, lesson.number()) {
        (true, ..) if step.task.is_some() => "Skip this task",
        (true, ..) => "Just show me",
        (_, true, Some(number)) if number + 1 < LESSONS.len() => "Next lesson",
        (_, true, _) => "To the workbench",
        _ => "Next",
    };
    let leads_back = if app.settings.embedded() { lesson.goes_back_in_frame() } else { place > 0 };
    let back = html! {
        if leads_back {
            <button type="button" class="quiet-button" data-testid="lesson-back" onclick={go(LessonCommand::Back)}>{ "Back" }</button>
        }
    };
    let class = if is_open { "quiet-button" } else { "next" };
    // A frame shows one lesson, and the page around it goes on after that.
    let leads_on = !(is_last && app.settings.embedded());
    let next = html! {
        if leads_on { <button type="button" {class} data-testid="lesson-next" onclick={go(LessonCommand::Next)}>
            { next }if !is_open { <span aria-hidden="true">{ " →" }</span> }
        </button> }
    };
    html! {
        <div class="lesson-buttons">
            if is_open { { hint_button(lesson, act) }{ back }{ next } } else { { next }{ back } }
        </div>
    }
}

/// What a key does: arrows go through the steps, and up and down through the answers.
fn key(event: &KeyboardEvent) -> Option<LessonCommand> {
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
        way @ ("ArrowDown" | "ArrowUp") => {
            let item = target.closest(".answers li").ok()??;
            let there = if way == "ArrowDown" {
                item.next_element_sibling()
            } else {
                item.previous_element_sibling()
            };
            let button = there?.query_selector("button").ok()??;
            event.prevent_default();
            let _ = button.dyn_into::<HtmlElement>().ok()?.focus();
            None
        }
        _ => None,
    }
}

/// Moves the focus to the text of each new step, so that it is read aloud. The first one is left
/// alone: the page has just opened.
#[hook]
pub fn use_lesson_focus(app: &App) {
    let step = app.lesson().map(|lesson| (lesson.number(), lesson.place()));
    let before = use_mut_ref(|| step);
    use_effect_with(step, move |step| {
        if before.replace(*step) == *step || step.is_none() {
            return;
        }
        focus_text();
    });
}

pub(super) fn focus_text() {
    let document = web::document();
    let text = document.and_then(|document| document.get_element_by_id(TEXT));
    if let Some(text) = text.and_then(|it| it.dyn_into::<HtmlElement>().ok()) {
        let _ = text.focus();
    }
}
