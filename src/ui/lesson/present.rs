//! Presenting a lesson: keys and clickers lead through it wherever the focus is.

use crate::app::{App, Command, LessonCommand, PanelState};
use crate::ui::lesson::page::focus_text;
use crate::ui::pending::Pending;
use crate::web;
use gloo_events::{EventListener, EventListenerOptions};
use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

/// Goes through a lesson that is presented: Page Up and Page Down, which clickers send, arrows and
/// the space bar. Escape ends the presentation.
#[hook]
pub fn use_clicker(app: &App, act: &Callback<Command>) {
    let panels = app.lesson().map(|_| app.panels.layout.clone()).filter(|panels| panels.presenting);
    use_effect_with(panels.is_some(), |&presenting| {
        if presenting {
            focus_text();
            fill_screen(true);
        }
        move || {
            if presenting {
                fill_screen(false);
            }
        }
    });
    let act = act.clone();
    use_effect_with(panels, move |panels| {
        let document = web::document();
        let listeners = document.zip(panels.clone()).map(|(document, panels)| {
            let (on_leaving, stop, page) = (act.clone(), stopped(&panels), document.clone());
            let options = EventListenerOptions::enable_prevent_default();
            let keys =
                EventListener::new_with_options(&document, "keydown", options, move |event| {
                    let command = event.dyn_ref().and_then(|event| command(event, &panels));
                    if let Some(command) = command {
                        event.prevent_default();
                        act.emit(command);
                    }
                });
            // The browser keeps to itself that Escape was pressed there.
            let screen = EventListener::new(&document, "fullscreenchange", move |_| {
                if page.fullscreen_element().is_none() {
                    on_leaving.emit(stop.clone());
                }
            });
            (keys, screen)
        });
        move || drop(listeners)
    });
}

fn command(event: &KeyboardEvent, panels: &PanelState) -> Option<Command> {
    let is_browsers = event.ctrl_key() || event.meta_key() || event.alt_key();
    // The lesson or a handle may have taken the key already.
    if is_browsers || event.default_prevented() {
        return None;
    }
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let is_on = |selector: &str| target.as_ref().is_some_and(|it| it.matches(selector) == Ok(true));
    if is_on("input,select,textarea,[role=slider]") {
        return None;
    }
    match event.key().as_str() {
        "Escape" => Some(stopped(panels)),
        "ArrowRight" | "PageDown" => Some(Command::Lesson(LessonCommand::Next)),
        "ArrowLeft" | "PageUp" => Some(Command::Lesson(LessonCommand::Back)),
        // On a button, the space bar presses that, and arrows lead to the other answers.
        _ if is_on("button,a,[role=button]") => None,
        "ArrowDown" | " " => Some(Command::Lesson(LessonCommand::Next)),
        "ArrowUp" => Some(Command::Lesson(LessonCommand::Back)),
        _ => None,
    }
}

fn stopped(panels: &PanelState) -> Command {
    panels.arrange(|panels| panels.presenting = false)
}

/// Makes the page as large as the screen, or ends that. Where the browser does not allow it, the
/// lesson fills the window.
fn fill_screen(on: bool) -> Option<()> {
    let document = web::document()?;
    let (of, name): (JsValue, &str) = if on {
        (document.document_element()?.into(), "requestFullscreen")
    } else {
        document.fullscreen_element()?;
        (document.into(), "exitFullscreen")
    };
    let method = Reflect::get(&of, &name.into()).ok()?.dyn_into::<Function>().ok()?;
    let change = method.call0(&of).ok()?.dyn_into::<Promise>().ok()?;
    let pending = Pending::begin();
    spawn_local(async move {
        let _ = JsFuture::from(change).await;
        drop(pending);
    });
    Some(())
}
