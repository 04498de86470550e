//! The layouts for lessons, and the hooks that drive their animations and attacks.

use crate::app::{App, Command, OpenLesson, TaskCommand, Ui};
use crate::ui::lesson::{LessonDrawing, lesson_figure, lesson_frame, lesson_page};
use crate::ui::page::PageContext;
use crate::ui::page::explorer::ExplorerResults;
use crate::ui::page::layouts::{dialogs, full_page_url};
use crate::ui::page::playback::prefers_reduced_motion;
use crate::ui::page::stage::Stage;
use crate::ui::pending::Pending;
use gloo_render::request_animation_frame;
use std::cell::Cell;
use std::rc::Rc;
use yew::prelude::*;

/// Renders the open lesson, either as a full page or embedded.
pub(super) fn lesson(app: &App, lesson: &OpenLesson, context: &PageContext) -> Html {
    let (settings, dispatch) = (app.settings, &context.dispatch);
    let shown = lesson.truncated().unwrap_or(app.drawn_scenario());
    let previewing = app.document.is_previewing();
    let drawing = Rc::new(LessonDrawing::new(lesson, app.drawn_scenario(), previewing));
    let timeline = html! {
        <Stage shown={shown.clone()} playhead={app.viewport.playhead} now={app.now()} {previewing}
            magnified={app.panels.layout.presenting}
            edit={settings.edit && lesson.task().is_some()} embedded={settings.is_embedded()}
            lesson={drawing} {dispatch} />
    };
    let figure = lesson_figure(app, lesson, timeline, dispatch);
    match settings.ui {
        Ui::Full => html! {
            <>{ lesson_page(app, lesson, figure, dispatch) }{ dialogs(app, context) }</>
        },
        Ui::Minimal => lesson_frame(app, lesson, figure, full_page_url(app, context), dispatch),
        Ui::Bare => html! { <main class="app frame bare lesson">{ figure }</main> },
    }
}

/// Plays the lesson's animation, or skips to its end if the user prefers reduced motion. Each
/// render schedules the next frame.
#[hook]
pub(super) fn use_animation(app: &App, dispatch: &Callback<Command>) {
    let animation = app.lesson().and_then(|lesson| lesson.animation.clone());
    let started_at = use_memo(animation.clone(), |_| Cell::new(None));
    let dispatch = dispatch.clone();
    use_effect(move || {
        let frame = animation.map(|animation| {
            let frame = request_animation_frame(move |now| {
                let start = started_at.get().unwrap_or(now);
                started_at.set(Some(start));
                let elapsed = ((now - start) / animation.duration_ms()).min(1.0);
                let eased = elapsed * elapsed * (3.0 - 2.0 * elapsed);
                let fraction = if prefers_reduced_motion() { 1.0 } else { eased };
                dispatch.emit(Command::Task(TaskCommand::Animate(fraction)));
            });
            (frame, Pending::start())
        });
        move || drop(frame)
    });
}

/// Hands the worker's result to the attack that is waiting for it.
#[hook]
pub(super) fn use_attack_search(
    app: &App,
    explorer: &ExplorerResults,
    dispatch: &Callback<Command>,
) {
    let is_searching = app.lesson().is_some_and(OpenLesson::is_searching);
    let finished = explorer.design.clone().filter(|design| design.is_searched);
    let (retry, dispatch) = (explorer.retry.clone(), dispatch.clone());
    let has_ended = finished.is_some() || retry.is_some();
    use_effect_with((is_searching, has_ended), move |_| {
        if is_searching && has_ended {
            dispatch.emit(Command::Task(TaskCommand::SearchFinished(finished)));
            // Forget a failure, so that the next attack starts a new worker.
            if let Some(retry) = retry {
                retry.emit(());
            }
        }
        let pending = is_searching.then(Pending::start);
        move || drop(pending)
    });
}
