//! Presentation mode for lessons, with global keyboard and clicker navigation.

use crate::app::{App, Command, LessonCommand, PanelState};
use crate::ui::lesson::focus::focus_text;
use crate::ui::pending::Pending;
use crate::web;
use gloo_events::{EventListener, EventListenerOptions, EventListenerPhase};
use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

/// Handles navigation while presenting: arrows, Space, and the Page Up and Page Down keys that
/// clickers send. Escape ends the presentation.
#[hook]
pub fn use_clicker(app: &App, dispatch: &Callback<Command>) {
    let panels = app.lesson().map(|_| app.panels.layout.clone()).filter(|panels| panels.presenting);
    use_effect_with(panels.is_some(), |&presenting| {
        if presenting {
            focus_text();
            set_fullscreen(true);
        }
        move || {
            if presenting {
                set_fullscreen(false);
            }
        }
    });
    let dispatch = dispatch.clone();
    use_effect_with(panels, move |panels| {
        let document = web::document();
        let listeners = document.zip(panels.clone()).map(|(document, panels)| {
            let (on_exit, stop, page) =
                (dispatch.clone(), stop_presenting(&panels), document.clone());
            // A handle keeps the focus after a drag, so capture the page keys before they reach it.
            let on_page_key = dispatch.reform(Command::Lesson);
            let capture =
                EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
            let page_key_listener =
                EventListener::new_with_options(&document, "keydown", capture, move |event| {
                    if let Some(command) = event.dyn_ref().and_then(page_key_command) {
                        event.prevent_default();
                        event.stop_propagation();
                        focus_text();
                        on_page_key.emit(command);
                    }
                });
            let options = EventListenerOptions::enable_prevent_default();
            let key_listener =
                EventListener::new_with_options(&document, "keydown", options, move |event| {
                    let command = event.dyn_ref().and_then(|event| key_command(event, &panels));
                    if let Some(command) = command {
                        event.prevent_default();
                        dispatch.emit(command);
                    }
                });
            // Browsers do not report the Escape key press that exits full screen.
            let fullscreen_listener =
                EventListener::new(&document, "fullscreenchange", move |_| {
                    if page.fullscreen_element().is_none() {
                        on_exit.emit(stop.clone());
                    }
                });
            (page_key_listener, key_listener, fullscreen_listener)
        });
        move || drop(listeners)
    });
}

fn has_modifier(event: &KeyboardEvent) -> bool {
    event.ctrl_key() || event.meta_key() || event.alt_key()
}

fn page_key_command(event: &KeyboardEvent) -> Option<LessonCommand> {
    match event.key().as_str() {
        _ if has_modifier(event) => None,
        "PageDown" => Some(LessonCommand::Advance),
        "PageUp" => Some(LessonCommand::Back),
        _ => None,
    }
}

fn key_command(event: &KeyboardEvent, panels: &PanelState) -> Option<Command> {
    // The lesson or a drag handle may have handled the key already.
    if has_modifier(event) || event.default_prevented() {
        return None;
    }
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let target_matches =
        |selector: &str| target.as_ref().is_some_and(|target| target.matches(selector) == Ok(true));
    if target_matches("input,select,textarea,[role=slider]") {
        return None;
    }
    match event.key().as_str() {
        "Escape" => Some(stop_presenting(panels)),
        "ArrowRight" => Some(Command::Lesson(LessonCommand::Advance)),
        "ArrowLeft" => Some(Command::Lesson(LessonCommand::Back)),
        // Leave the keys below to a focused button: Space clicks, Up and Down move between answers.
        _ if target_matches("button,a,[role=button]") => None,
        "ArrowDown" | " " => Some(Command::Lesson(LessonCommand::Advance)),
        "ArrowUp" => Some(Command::Lesson(LessonCommand::Back)),
        _ => None,
    }
}

fn stop_presenting(panels: &PanelState) -> Command {
    panels.update(|panels| panels.presenting = false)
}

/// Enters or exits full screen. If the browser denies the request, the lesson fills the window.
fn set_fullscreen(enabled: bool) -> Option<()> {
    let document = web::document()?;
    let (receiver, name): (JsValue, &str) = if enabled {
        (document.document_element()?.into(), "requestFullscreen")
    } else {
        document.fullscreen_element()?;
        (document.into(), "exitFullscreen")
    };
    let method = Reflect::get(&receiver, &name.into()).ok()?.dyn_into::<Function>().ok()?;
    let change = method.call0(&receiver).ok()?.dyn_into::<Promise>().ok()?;
    let pending = Pending::start();
    spawn_local(async move {
        let _ = JsFuture::from(change).await;
        drop(pending);
    });
    Some(())
}
