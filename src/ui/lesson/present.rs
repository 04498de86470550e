//! Presentation mode, with global keyboard and clicker navigation.

use crate::app::{App, Command, Direction, LessonCommand, PanelState};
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
    let panels = Some(app.panels.layout.clone()).filter(|panels| panels.presenting);
    let is_lesson = app.lesson().is_some();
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
    let navigate = dispatch.reform(move |direction| navigation(direction, is_lesson));
    let dispatch = dispatch.clone();
    use_effect_with((panels, is_lesson), move |(panels, _)| {
        let document = web::document();
        let listeners = document.zip(panels.clone()).map(|(document, panels)| {
            let stop = stop_presenting(&panels);
            let on_exit = dispatch.reform(move |()| stop.clone());
            let page = document.clone();
            // A handle keeps the focus after a drag, so capture the keys before they reach it.
            let capture =
                EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
            let clicker_listener =
                EventListener::new_with_options(&document, "keydown", capture, move |event| {
                    if let Some(direction) = event.dyn_ref().and_then(clicker_direction) {
                        event.prevent_default();
                        event.stop_propagation();
                        focus_text();
                        navigate.emit(direction);
                    }
                });
            let on_escape = on_exit.clone();
            let escape_listener = EventListener::new(&document, "keydown", move |event| {
                let is_escape =
                    event.dyn_ref().is_some_and(|key: &KeyboardEvent| key.key() == "Escape");
                // A drag or a menu may have used the key already.
                if is_escape && !event.default_prevented() {
                    on_escape.emit(());
                }
            });
            // Browsers do not report the Escape key press that exits full screen.
            let fullscreen_listener =
                EventListener::new(&document, "fullscreenchange", move |_| {
                    if page.fullscreen_element().is_none() {
                        on_exit.emit(());
                    }
                });
            (clicker_listener, escape_listener, fullscreen_listener)
        });
        move || drop(listeners)
    });
}

fn has_modifier(event: &KeyboardEvent) -> bool {
    event.ctrl_key() || event.meta_key() || event.alt_key()
}

fn navigation(direction: Direction, is_lesson: bool) -> Command {
    match direction {
        _ if !is_lesson => Command::GoToBeat(direction),
        Direction::Forward => Command::Lesson(LessonCommand::Advance),
        Direction::Back => Command::Lesson(LessonCommand::Back),
    }
}

/// Returns the direction of a key that a clicker may send. No such key ever reaches a handle.
fn clicker_direction(event: &KeyboardEvent) -> Option<Direction> {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let target_matches =
        |selector: &str| target.as_ref().is_some_and(|target| target.matches(selector) == Ok(true));
    match event.key().as_str() {
        _ if has_modifier(event) => None,
        "PageDown" => Some(Direction::Forward),
        "PageUp" => Some(Direction::Back),
        _ if target_matches("input:not([type=checkbox]),select,textarea") => None,
        "ArrowRight" => Some(Direction::Forward),
        "ArrowLeft" => Some(Direction::Back),
        // Up and Down move between answers, and Space clicks a button.
        "ArrowDown" | "ArrowUp" if target_matches(".answers button") => None,
        "ArrowDown" => Some(Direction::Forward),
        "ArrowUp" => Some(Direction::Back),
        " " if !target_matches("button,a,[role=button],input") => Some(Direction::Forward),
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
