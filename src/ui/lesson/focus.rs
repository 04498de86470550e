//! Keeps the focus on the part of a lesson that has just changed.

use crate::app::lesson::progress::TaskStatus;
use crate::app::state::App;
use crate::ui::lesson::text::TEXT_ID;
use crate::web;
use yew::prelude::*;

/// Identifies a step of a lesson.
#[derive(Clone, Copy, PartialEq)]
struct StepPosition {
    /// The lesson's index in the course, or `None` for a teacher's own lesson.
    lesson: Option<usize>,
    step: usize,
}

/// The state that determines the feedback and the buttons of the task panel.
#[derive(PartialEq)]
struct PanelContents {
    status: TaskStatus,
    task_index: usize,
    shows_hint: bool,
    shows_demo: bool,
}

/// Focuses the text of each new step so that screen readers announce it. Does nothing on page load, and never scrolls the page around an embedded lesson.
#[hook]
pub(crate) fn use_lesson_focus(app: &App) {
    let step = app
        .lesson()
        .map(|lesson| StepPosition { lesson: lesson.gallery_index(), step: lesson.index() });
    // The panel counts only once an animation has ended, because it has no feedback until then.
    let resting_lesson = app.lesson().filter(|lesson| lesson.animation.is_none());
    let panel = resting_lesson.map(|lesson| PanelContents {
        status: lesson.progress.status.clone(),
        task_index: lesson.progress.task_index,
        shows_hint: lesson.progress.shows_hint,
        shows_demo: lesson.demo.is_some(),
    });
    let can_scroll = !app.settings.is_embedded();

    // The outer `Option` is `None` on page load, and the inner one while no lesson is open.
    let previous_step = use_mut_ref(|| None::<Option<StepPosition>>);
    use_effect_with((step, panel), move |(step, panel)| {
        let Some(previous_step) = previous_step.replace(Some(*step)) else { return };
        if step.is_none() {
            return;
        }

        if previous_step != *step {
            focus_text();
            if can_scroll {
                web::scroll_to_top();
            }
        } else if panel.is_some() {
            recover_focus();
            if can_scroll {
                reveal_feedback();
            }
        }
    });
}

/// Scrolls the feedback out from under the bar of buttons, or up from below the window.
fn reveal_feedback() {
    let Some(feedback) = web::find(".lesson-page .task-feedback") else { return };
    let Some(last_button) = web::find(".lesson-buttons > :last-child") else { return };
    let Some(window_height) = web::window_height() else { return };
    let limit = last_button.get_bounding_client_rect().top().min(window_height);
    let hidden = feedback.get_bounding_client_rect().bottom() - limit;
    if hidden > 0.0 {
        web::scroll_down(hidden);
    }
}

/// Focuses the text of the current step, if a lesson is open.
pub(super) fn focus_text() {
    if let Some(text) = web::find_by_id(TEXT_ID) {
        web::focus(&text);
    }
}

/// Focuses Next or Attack, or else the step's text, if the button that was pressed has disappeared.
fn recover_focus() {
    let Some(document) = web::document() else { return };
    let page_has_focus = web::ok_or_log("check the focus", document.has_focus()) == Some(true);
    let is_on_body = document.active_element() == document.body().map(Into::into);
    if page_has_focus
        && is_on_body
        && let Some(target) = web::find(".next, .attack").or_else(|| web::find_by_id(TEXT_ID))
    {
        web::focus(&target);
    }
}
