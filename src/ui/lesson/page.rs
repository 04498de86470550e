//! The full-page layout of a lesson: title, step text and timeline.

use crate::app::command::Command;
use crate::app::describe::typeset;
use crate::app::direction::Direction;
use crate::app::lesson::{LessonCommand, OpenLesson};
use crate::app::place::Place;
use crate::app::state::App;
use crate::ui::lesson::menu::lesson_menu;
use crate::ui::lesson::recap::topics;
use crate::ui::lesson::task::task_panel;
use crate::ui::lesson::text::step_text;
use crate::ui::navigation::places;
use crate::ui::widgets::{click, logo};
use crate::web;
use web_sys::Element;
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
    let onkeydown =
        Callback::from(move |event: KeyboardEvent| handle_key(&event, presenting, &on_command));
    html! {
        <div class={classes!("lesson", "lesson-page", presenting.then_some("is-presented"))}
            {onkeydown} data-testid="lesson" data-step={(lesson.index() + 1).to_string()}>
            { top_bar(app, lesson, dispatch) }
            <main>
                <h1 class="lesson-head">{ typeset(lesson.title()) }</h1>
                { step_text(lesson, dispatch) }
                { figure }
                if app.settings.playground { { topics(lesson, dispatch) } }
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
    let steps = (0..lesson.steps().len()).map(|index| step_button(index, lesson.index(), dispatch));
    let restart = Command::Lesson(LessonCommand::Restart);
    html! {
        <header class="top lesson-top">
            if has_places {
                { places(Place::Learn, dispatch) }
            } else {
                <span class="brand grow">{ logo() }{ "Leaseline" }</span>
            }
            if lesson.is_resumed() {
                <button type="button" class="quiet-button restart" data-testid="restart-lesson"
                    onclick={click(dispatch, restart)}>{ "Start over" }</button>
            }
            if app.settings.playground { { lesson_menu(app, lesson, dispatch) } }
            <nav class="lesson-steps" aria-label="Steps">
                <span aria-hidden="true">{ "Step" }</span>
                { for steps }
            </nav>
            if has_places {
                <button type="button" class="quiet-button share-lesson" data-testid="share"
                    onclick={click(dispatch, app.share_command())}>{ "Share" }</button>
            }
            if app.settings.playground {
                <button type="button" class="quiet-button leave" data-testid="leave-lesson"
                    onclick={click(dispatch, leave)}>
                    if panels.presenting {
                        { "Stop presenting" }
                    } else if app.is_trying_exercise() {
                        { "Back to editing" }
                    } else {
                        { "Edit this run" }<span aria-hidden="true">{ " →" }</span>
                    }
                </button>
            }
        </header>
    }
}

/// Renders the button that goes to the step at `index`.
fn step_button(index: usize, current: usize, dispatch: &Callback<Command>) -> Html {
    let number = index + 1;
    html! {
        <button type="button" class={(index <= current).then_some("is-reached")}
            data-testid={format!("step-{number}")} aria-label={format!("Step {number}")}
            aria-current={(index == current).then_some("step")}
            onclick={click(dispatch, Command::Lesson(LessonCommand::GoTo(index)))} />
    }
}

/// Moves between steps with Left and Right, and between answers with Up and Down.
fn handle_key(event: &KeyboardEvent, presenting: bool, on_command: &Callback<LessonCommand>) {
    if web::has_shortcut_modifier(event) || event.shift_key() {
        return;
    }
    let Some(target) = event.target_dyn_into::<Element>() else { return };
    // A handle can disappear while its arrow key is held, which leaves the focus on the stage.
    if web::matches(&target, "input,select,textarea,[role=slider],.stage") {
        return;
    }

    let run = |command| {
        event.prevent_default();
        on_command.emit(command);
    };
    let focus_answer = |direction| {
        if let Some(button) = neighboring_answer(&target, direction) {
            event.prevent_default();
            web::focus(&button);
        }
    };
    match event.key().as_str() {
        "ArrowRight" | "PageDown" if presenting => run(LessonCommand::Advance),
        "ArrowRight" | "PageDown" => run(LessonCommand::Next),
        "ArrowLeft" | "PageUp" => run(LessonCommand::Back),
        "ArrowDown" => focus_answer(Direction::Forward),
        "ArrowUp" => focus_answer(Direction::Back),
        _ => {}
    }
}

/// Returns the button of the answer after or before the one that contains `target`.
fn neighboring_answer(target: &Element, direction: Direction) -> Option<Element> {
    let item = web::closest(target, ".answers li")?;
    let sibling = match direction {
        Direction::Forward => item.next_element_sibling(),
        Direction::Back => item.previous_element_sibling(),
    };
    web::find_in(&sibling?, "button")
}
