//! Hooks for page-level side effects and derived state.

use crate::app::{App, Command, PanelState, Place, Theme, announcement};
use crate::ui::dialogs::{TEXT_FIELD_ID, data_url};
use crate::ui::lesson::task_announcement;
use crate::ui::widgets::CLOSE_BUTTON_ID;

use crate::web;
use gloo_events::{EventListener, EventListenerOptions};

use leaseline_draw::Shared;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, HtmlInputElement, KeyboardEvent};
use yew::prelude::*;

/// Listens for an event on the window, using the handler from the component's first render.
#[hook]
pub(crate) fn use_window_event<E, F>(name: &'static str, handler: F)
where
    E: JsCast + 'static,
    F: Fn(&E) + 'static,
{
    use_effect_with((), move |()| {
        let options = EventListenerOptions::enable_prevent_default();
        let listener = web_sys::window().map(|window| {
            EventListener::new_with_options(&window, name, options, move |event| {
                if let Some(event) = event.dyn_ref() {
                    handler(event);
                }
            })
        });
        move || drop(listener)
    });
}

/// Sets the root's `data-theme` attribute. `Theme::Auto` removes the attribute, so that the style
/// sheet follows the system setting.
#[hook]
pub(super) fn use_theme(theme: Theme) {
    use_effect_with(theme, |&theme| {
        web::set_root_data("theme", (theme != Theme::Auto).then_some(theme.keyword()));
    });
}

/// Gives the page the title and language of a teacher's own lesson while that lesson is open.
#[hook]
pub(super) fn use_lesson_label(app: &App) {
    let lesson = app.lesson().filter(|lesson| lesson.gallery_index().is_none());
    let label = lesson.map(|lesson| {
        let lang = lesson.source.document.lesson.as_ref().and_then(|lesson| lesson.lang.as_deref());
        let title = Some(lesson.title()).filter(|title| !title.is_empty());
        web::PageLabel {
            title: title.unwrap_or("Leaseline").to_owned(),
            lang: lang.unwrap_or("en").to_owned(),
        }
    });
    use_effect_with(label, |label| {
        let previous = label.as_ref().and_then(web::replace_page_label);
        move || drop(previous.as_ref().and_then(web::replace_page_label))
    });
}

/// Handles the browser's Back and Forward buttons, and links entered in the address bar.
#[hook]
pub(super) fn use_popstate(dispatch: &Callback<Command>) {
    let dispatch = dispatch.clone();
    use_window_event("popstate", move |_: &Event| {
        if let Some(draft) = web::session::entry_draft() {
            dispatch.emit(Command::OpenDraft(Box::new(draft)));
        } else if let Some(link) = web::url::parse().link {
            dispatch.emit(Command::OpenLink(link));
        }
    });
}

/// Makes the browser ask for confirmation before leaving the page while `has_unsaved_text` is true.
#[hook]
pub(super) fn use_unload_warning(has_unsaved_text: bool) {
    use_effect_with(has_unsaved_text, |&has_unsaved_text| {
        let options = EventListenerOptions::enable_prevent_default();
        let listener = web_sys::window().filter(|_| has_unsaved_text).map(|window| {
            EventListener::new_with_options(
                &window,
                "beforeunload",
                options,
                Event::prevent_default,
            )
        });
        move || drop(listener)
    });
}

/// Returns the screen reader announcement for the latest committed change.
#[hook]
pub(super) fn use_announcement(app: &App) -> String {
    let message = use_mut_ref(String::new);
    let last_run = use_mut_ref(|| app.shown().run().clone());
    if !app.document.is_previewing() {
        let run = app.shown().run();
        let previous = last_run.replace(run.clone());
        // In a lesson, announcing the outcome would spoil later steps.
        if let Some(lesson) = app.lesson() {
            message.replace(task_announcement(lesson));
        } else if previous != *run {
            message.replace(announcement(app.document.last_change(), &previous, run));
        }
    }
    message.borrow().clone()
}

/// Returns the latest state in which no drag was in progress.
#[hook]
pub(super) fn use_settled(app: &Shared<App>) -> Shared<App> {
    let settled = use_mut_ref(|| app.clone());
    if !app.document.is_dragging() {
        settled.replace(app.clone());
    }
    settled.borrow().clone()
}

/// Notes in the root's `data-input` attribute whether a key or a pointer was used last.
/// `:focus-visible` cannot tell, because the timeline moves the focus itself.
#[hook]
pub(super) fn use_input_mode() {
    use_effect_with((), |()| {
        let listeners = web_sys::window().map(|window| {
            [("keydown", "keyboard"), ("pointerdown", "pointer")].map(|(event, mode)| {
                let options = EventListenerOptions::run_in_capture_phase();
                EventListener::new_with_options(&window, event, options, move |_| {
                    web::set_root_data("input", Some(mode))
                })
            })
        });
        move || drop(listeners)
    });
}

/// Scrolls to the top when the user goes to another place.
#[hook]
pub(super) fn use_place_change(place: Place) {
    let previous = use_mut_ref(|| place);
    use_effect_with(place, move |place| {
        if previous.replace(*place) != *place {
            web::scroll_to_top();
        }
    });
}

/// Handles the undo and redo shortcuts. Text fields keep their native undo, except time fields,
/// where a native undo would register as a new edit to the scenario.
#[hook]
pub(super) fn use_undo_keys(dispatch: &Callback<Command>) {
    let dispatch = dispatch.clone();
    use_window_event("keydown", move |event: &KeyboardEvent| {
        let Some(command) = undo_key(event) else { return };
        event.prevent_default();
        // Blur the time field, because it keeps showing the typed text while it has focus.
        if let Some(field) = event.target_dyn_into::<HtmlInputElement>()
            && field.matches(TIME_INPUT) == Ok(true)
        {
            let _ = field.blur();
        }
        dispatch.emit(command);
    });
}

/// The CSS selector for time fields.
const TIME_INPUT: &str = "input[inputmode=decimal]";

fn undo_key(event: &KeyboardEvent) -> Option<Command> {
    if !(event.ctrl_key() || event.meta_key()) || event.alt_key() {
        return None;
    }
    let in_text_field = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok())
        .is_some_and(|element| {
            element.matches("input[type=text],textarea") == Ok(true)
                && element.matches(TIME_INPUT) != Ok(true)
        });
    if in_text_field {
        return None;
    }
    match (event.key().as_str(), event.shift_key()) {
        ("z" | "Z", false) => Some(Command::Undo),
        ("z" | "Z", true) | ("y" | "Y", false) => Some(Command::Redo),
        _ => None,
    }
}

/// Focuses a dialog when it opens, so that Escape and Tab apply to it. Also focuses the JSON
/// editor, which may open off screen.
#[hook]
pub(super) fn use_card_focus(panels: &PanelState, is_editing_text: bool) {
    use_effect_with(is_editing_text, |is_editing_text| {
        let field = web::document().and_then(|document| document.get_element_by_id(TEXT_FIELD_ID));
        if let Some(field) = field
            .and_then(|element| element.dyn_into::<HtmlElement>().ok())
            .filter(|_| *is_editing_text)
        {
            let _ = field.focus();
        }
    });
    // Return focus to the opener when the dialog closes.
    let opener = use_mut_ref(|| None::<HtmlElement>);
    use_effect_with((panels.help, panels.card), move |_| {
        let Some(document) = web::document() else { return };
        let mut opener = opener.borrow_mut();
        if let Some(button) = document.get_element_by_id(CLOSE_BUTTON_ID) {
            let active = document.active_element().and_then(|element| element.dyn_into().ok());
            *opener = opener.take().or(active);
            let _ = button.dyn_into::<HtmlElement>().map(|element| element.focus());
        } else if let Some(opener) = opener.take() {
            let _ = opener.focus();
        }
    });
}

/// Returns whether a media query matches, and rerenders when that changes.
#[hook]
pub(super) fn use_media_query(query: &'static str) -> bool {
    let matches = use_state_eq(|| super::matches_media(query));
    let setter = matches.setter();
    use_window_event("resize", move |_: &Event| setter.set(super::matches_media(query)));
    *matches
}

/// Returns the scenario's file name and download URL.
#[hook]
pub(super) fn use_download(app: &App) -> (AttrValue, AttrValue) {
    let version = app.document.version().clone();
    (*use_memo(version, |version| {
        let name = version.file_name();
        let href = data_url(&version.text());
        (AttrValue::from(Rc::<str>::from(format!("{name}.json"))), AttrValue::from(href))
    }))
    .clone()
}
