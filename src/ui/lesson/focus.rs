//! Keeps the focus and the scroll position on the part of a lesson that has just changed.

use crate::app::{App, TaskStatus};
use crate::ui::lesson::text::TEXT_ID;
use crate::web;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;
use yew::prelude::*;

/// Focuses the text of each new step so that screen readers announce it, and brings new feedback
/// into view. Does nothing on page load, and never scrolls the page around an embedded lesson.
#[hook]
pub fn use_lesson_focus(app: &App) {
    let state = app.lesson().filter(|lesson| lesson.animation.is_none()).map(|lesson| {
        let progress = &lesson.progress;
        let feedback = (progress.task_index, progress.shows_hint, lesson.demo.is_some());
        (progress.status.clone(), feedback)
    });
    let step = app.lesson().map(|lesson| (lesson.gallery_index(), lesson.index()));
    let previous = use_mut_ref(|| None);
    let can_scroll = !app.settings.is_embedded();
    use_effect_with((step, state), move |(step, state)| {
        let Some(previous) = previous.replace(Some(*step)).filter(|_| step.is_some()) else {
            return;
        };
        if previous != *step {
            focus_text();
            if let Some(window) = web_sys::window().filter(|_| can_scroll) {
                window.scroll_to_with_x_and_y(0.0, 0.0);
            }
        } else if let Some((status, (task_index, ..))) = state {
            recover_focus();
            if can_scroll && (*status != TaskStatus::Unattempted || *task_index > 0) {
                reveal_feedback();
            }
        }
    });
}

pub(super) fn focus_text() -> Option<()> {
    find(&format!("#{TEXT_ID}"))?.focus().ok()
}

/// Focuses Next or Attack, or else the task panel, if the button that was pressed has disappeared.
fn recover_focus() -> Option<()> {
    let document = web::document()?;
    if document.has_focus().ok()? && document.active_element() == document.body().map(Into::into) {
        find(".next, .attack").or_else(|| find(".task"))?.focus().ok()?;
    }
    Some(())
}

fn reveal_feedback() -> Option<()> {
    let panel = find(".task")?;
    let height = web_sys::window()?.inner_height().ok()?.as_f64()?;
    if panel.get_bounding_client_rect().bottom() > height {
        panel.scroll_into_view_with_bool(false);
    }
    Some(())
}

fn find(selector: &str) -> Option<HtmlElement> {
    web::document()?.query_selector(selector).ok()??.dyn_into().ok()
}
