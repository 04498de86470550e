//! The full-page layout of a lesson: title, step text and timeline.

use crate::app::describe::typeset;
use crate::app::{App, Command, LessonCommand, OpenLesson, Place};
use crate::ui::lesson::menu::lesson_menu;
use crate::ui::lesson::task::task_panel;
use crate::ui::lesson::text::step_text;
use crate::ui::navigation::places;
use crate::ui::widgets::{click, logo};

use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// Renders a lesson as a full page.
pub(crate) fn lesson_page(
    app: &App,
    lesson: &OpenLesson,
    figure: Html,
    dispatch: &Callback<Command>,
) -> Html {
    let presenting = app.panels.layout.presenting;
    let on_command = dispatch.reform(Command::Lesson);
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        let Some(command) = key_command(&event) else { return };
        event.prevent_default();
        let is_clicker = presenting && command == LessonCommand::Next;
        on_command.emit(if is_clicker { LessonCommand::Advance } else { command });
    });
    html! {
        <div class={classes!("lesson", "lesson-page", presenting.then_some("is-presented"))} {onkeydown}
            data-testid="lesson" data-step={(lesson.index() + 1).to_string()}>
            { top_bar(app, lesson, dispatch) }
            <main>
                <h1 class="lesson-head">{ typeset(lesson.title()) }</h1>
                { step_text(lesson, dispatch) }
                { figure }
                { task_panel(app, lesson, dispatch) }
            </main>
        </div>
    }
}

fn top_bar(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let panels = &app.panels.layout;
    let leave = if panels.presenting {
        panels.update(|panels| panels.presenting = false)
    } else {
        Command::Lesson(LessonCommand::Leave)
    };
    let has_places = app.settings.playground && !panels.presenting && !app.is_trying_exercise();
    let steps = (0..lesson.steps().len()).map(|index| html! {
        <button type="button" class={(index <= lesson.index()).then_some("is-reached")}
            data-testid={format!("step-{}", index + 1)} aria-label={format!("Step {}", index + 1)}
            aria-current={(index == lesson.index()).then_some("step")}
            onclick={click(dispatch, Command::Lesson(LessonCommand::GoTo(index)))} />
    });
    html! {
        <header class="top lesson-top">
            if has_places {
                { places(Place::Learn, dispatch) }
            } else {
                <span class="brand grow">{ logo() }{ "Leaseline" }</span>
            }
            if lesson.is_resumed() {
                <button type="button" class="quiet-button restart" data-testid="restart-lesson"
                    onclick={click(dispatch, Command::Lesson(LessonCommand::Restart))}>{ "Start over" }</button>
            }
            if app.settings.playground { { lesson_menu(app, lesson, dispatch) } }
            <nav class="lesson-steps" aria-label="Steps">{ for steps }</nav>
            if app.settings.playground {
                <button type="button" class="quiet-button leave" data-testid="leave-lesson" onclick={click(dispatch, leave)}>
                    if panels.presenting { { "Stop presenting" } }
                    else if app.is_trying_exercise() { { "Back to editing" } }
                    else { { "Edit this run" }<span aria-hidden="true">{ " →" }</span> }
                </button>
            }
        </header>
    }
}

/// Maps a key to a step command. Up and Down move focus between answers instead.
fn key_command(event: &KeyboardEvent) -> Option<LessonCommand> {
    if event.ctrl_key() || event.meta_key() || event.alt_key() || event.shift_key() {
        return None;
    }
    let target = event.target()?.dyn_into::<Element>().ok()?;
    // A handle can disappear while its arrow key is held, which leaves the focus on the stage.
    if target.matches("input,select,textarea,[role=slider],.stage").ok()? {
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
