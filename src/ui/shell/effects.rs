//! Hooks for page-level side effects and derived state.

use crate::app::command::Command;
use crate::app::lesson::OpenLesson;
use crate::app::panels::PanelState;
use crate::app::place::Place;
use crate::app::route::Theme;
use crate::app::state::App;
use crate::app::status::announcement;
use crate::ui::context::ScenarioFile;
use crate::ui::dialogs::TEXT_FIELD_ID;
use crate::ui::examples;
use crate::ui::lesson::task_announcement;
use crate::ui::widgets::CLOSE_BUTTON_ID;
use crate::ui::window::use_window_event;
use crate::web;
use gloo_events::{EventListener, EventListenerOptions};
use leaseline_draw::Shared;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement, KeyboardEvent};
use yew::prelude::*;

/// The CSS selector for time fields.
const TIME_INPUT: &str = "input[inputmode=decimal]";

/// Sets the root's `data-theme` attribute. `Theme::Auto` removes the attribute, so that the style
/// sheet follows the system setting.
#[hook]
pub(super) fn use_theme(theme: Theme) {
    use_effect_with(theme, |&theme| {
        web::set_root_data("theme", (theme != Theme::Auto).then_some(theme.keyword()));
    });
}

/// Gives the page the title and language of a lesson while that lesson is open.
#[hook]
pub(super) fn use_lesson_label(app: &App) {
    let label = app.lesson().map(page_label);
    use_effect_with(label, |label| {
        let previous = label.as_ref().and_then(web::replace_page_label);
        move || {
            if let Some(previous) = previous {
                web::replace_page_label(&previous);
            }
        }
    });
}

fn page_label(lesson: &OpenLesson) -> web::PageLabel {
    let title = match lesson.title() {
        "" => "Leaseline",
        title if lesson.gallery_index().is_some() => &format!("{title} · Leaseline"),
        title => title,
    };
    let definition = lesson.source.document.lesson.as_ref();
    let lang = definition.and_then(|definition| definition.lang.as_deref()).unwrap_or("en");
    web::PageLabel { title: title.to_owned(), lang: lang.to_owned() }
}

/// Handles the browser's Back and Forward buttons, and links entered in the address bar.
#[hook]
pub(super) fn use_popstate(dispatch: &Callback<Command>) {
    let dispatch = dispatch.clone();
    use_window_event("popstate", move |_: &Event| {
        // An entry that the page has shown before holds a draft. A new one has only its URL.
        if let Some(draft) = web::session::entry_draft() {
            let draft = web::storage::SAVED_WORK.with_later_edits(draft);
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
        let previous_run = last_run.replace(run.clone());
        // In a lesson, announcing the outcome would spoil later steps.
        if let Some(lesson) = app.lesson() {
            message.replace(task_announcement(lesson));
        } else if app.place() == Place::Check {
            // The report is about every run, so the outcome of this one could contradict it.
            message.take();
        } else if previous_run != *run {
            message.replace(announcement(app.document.last_change(), &previous_run, run));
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
            let listen = |event: &'static str, mode: &'static str| {
                let options = EventListenerOptions::run_in_capture_phase();
                EventListener::new_with_options(&window, event, options, move |_| {
                    web::set_root_data("input", Some(mode));
                })
            };
            [listen("keydown", "keyboard"), listen("pointerdown", "pointer")]
        });
        move || drop(listeners)
    });
}

/// Scrolls to the top when the user goes to another place, unless they return to the examples.
#[hook]
pub(super) fn use_place_change(place: Place) {
    let previous = use_mut_ref(|| place);
    use_effect_with(place, move |place| {
        if previous.replace(*place) != *place {
            web::scroll_to_top();
            if *place == Place::Examples {
                examples::restore_scroll();
            }
            // The link that had the focus may have gone with the old header.
            if web::active_element().is_none_or(|active| web::matches(&active, "body"))
                && let Some(link) = web::find(".places [aria-current]")
            {
                web::focus_closest(&link);
            }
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
        if target_matches(event, TIME_INPUT) {
            web::leave_field();
        }
        dispatch.emit(command);
    });
}

fn target_matches(event: &KeyboardEvent, selector: &str) -> bool {
    event.target_dyn_into::<Element>().is_some_and(|target| web::matches(&target, selector))
}

/// Returns the command for an undo or redo shortcut, unless a text field handles it natively.
fn undo_key(event: &KeyboardEvent) -> Option<Command> {
    let has_command_key = event.ctrl_key() || event.meta_key();
    if !has_command_key || event.alt_key() {
        return None;
    }
    if target_matches(event, "input[type=text],textarea") && !target_matches(event, TIME_INPUT) {
        return None;
    }
    match event.key().as_str() {
        "z" | "Z" if event.shift_key() => Some(Command::Redo),
        "z" | "Z" => Some(Command::Undo),
        "y" | "Y" if !event.shift_key() => Some(Command::Redo),
        _ => None,
    }
}

/// Focuses a dialog when it opens, so that Escape and Tab apply to it. Also focuses the JSON
/// editor, which may open off screen.
#[hook]
pub(super) fn use_dialog_focus(panels: &PanelState, is_editing_text: bool) {
    use_effect_with(is_editing_text, |is_editing_text| {
        if *is_editing_text && let Some(editor) = web::find_by_id(TEXT_FIELD_ID) {
            // The cursor would otherwise start at the end of the text.
            let editor: web_sys::HtmlTextAreaElement = editor.unchecked_into();
            web::ok_or_log("place the cursor", editor.set_selection_range(0, 0));
            web::focus(&editor);
        }
    });

    // Return focus to the opener when the dialog closes.
    let opener = use_mut_ref(|| None::<HtmlElement>);
    use_effect_with((panels.help, panels.card), move |_| {
        let mut opener = opener.borrow_mut();
        // Every dialog has this button, so it exists exactly while a dialog is open.
        if let Some(close_button) = web::find_by_id(CLOSE_BUTTON_ID) {
            // If one dialog replaces another, keep the opener of the first.
            if opener.is_none() {
                *opener = web::active_element().and_then(|element| element.dyn_into().ok());
            }
            web::focus(&close_button);
        } else if let Some(opener) = opener.take() {
            // An item of the menu is hidden by now, so the menu's button stands in for it.
            let is_gone = !opener.is_connected() || web::matches(&opener, "body, #more-menu *");
            let menu = web::find("[data-testid=more]").filter(|_| is_gone);
            web::focus(menu.as_ref().unwrap_or(&opener));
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

/// Returns the scenario as a file, which is encoded again only when it changes.
#[hook]
pub(super) fn use_scenario_file(app: &App) -> ScenarioFile {
    let file = use_memo(app.document.version().clone(), |version| ScenarioFile {
        name: format!("{}.json", version.file_name()).into(),
        url: web::json_url(&version.text()).into(),
    });
    ScenarioFile::clone(&file)
}

/// Returns the URL that shared links start with, which is computed once.
#[hook]
pub(super) fn use_base_url() -> AttrValue {
    let url = use_memo((), |()| AttrValue::from(web::url::base_url()));
    AttrValue::clone(&url)
}
