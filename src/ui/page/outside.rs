//! The browser's history, and messages to and from the page around a frame.
//! `docs/embedding.md` describes the messages.

use crate::app::{App, Command, TaskState, Theme};
use crate::ui::page::effects::use_settled;
use gloo_events::EventListener;
use js_sys::{Array, Object, Reflect};
use leaseline::setting::Word as _;
use wasm_bindgen::prelude::*;
use web_sys::{Element, ResizeObserver, Window};
use yew::prelude::*;

/// The version of the messages.
const VERSION: f64 = 1.0;

/// Follows the browser's Back and Forward buttons, and opens links that are typed or pasted into the
/// address, or set as a frame's address.
#[hook]
pub(super) fn use_links(act: &Callback<Command>) {
    let act = act.clone();
    use_effect_with((), move |()| {
        let listener = web_sys::window().map(|window| {
            let (location, history) = (window.location(), window.history());
            EventListener::new(&window, "popstate", move |_| {
                let kept = history.as_ref().ok().and_then(|it| it.state().ok()?.as_string());
                let link = location.hash().unwrap_or_default();
                match kept {
                    Some(draft) => act.emit(Command::OpenDraft(draft)),
                    None if link.len() > 1 => act.emit(Command::OpenLink(link)),
                    None => {}
                }
            })
        });
        move || drop(listener)
    });
}

/// What the page around learns of a run: the verdict, the findings, and whether the task of a lesson
/// is solved, if there is one.
type Outcome = (&'static str, Vec<&'static str>, Option<bool>);

/// Handles messages from the page around the frame, and reports outcome and height to it.
#[hook]
pub(super) fn use_parent(app: &App, act: &Callback<Command>) {
    let report = &app.shown().run().report;
    let findings: Vec<&'static str> = report.findings.iter().map(|it| it.id.word()).collect();
    // What a gesture only passes is no solution.
    let settled = use_settled(app);
    let task = app.lesson().and_then(|lesson| TaskState::new(lesson.step(), &settled));
    let solved = task.map(|task| task.is_solved());
    let said = (report.verdict.word(), findings, solved);
    {
        let (act, said) = (act.clone(), said.clone());
        let now = use_mut_ref(|| said.clone());
        *now.borrow_mut() = said;
        use_effect_with((), move |()| {
            let listener = parent().zip(web_sys::window()).map(|(parent, window)| {
                EventListener::new(&window, "message", move |event| {
                    if !Object::is(&get(event, "source"), &parent) {
                        return;
                    }
                    let said = get(&get(event, "data"), "leaseline");
                    if get(&said, "v").as_f64() != Some(VERSION) {
                        return;
                    }
                    match get(&said, "type").as_string().as_deref() {
                        Some("ping") => {
                            take_own_height();
                            post("pong", &[]);
                            post_height();
                            post_change(&now.borrow());
                        }
                        Some("set") => {
                            let word = get(&said, "theme").as_string().unwrap_or_default();
                            if let Some(theme) = Theme::from_format_word(&word) {
                                act.emit(Command::SetTheme(theme));
                            }
                        }
                        _ => {}
                    }
                })
            });
            let observer = parent().and_then(|_| observe_height());
            post("ready", &[]);
            move || {
                drop(listener);
                if let Some((observer, _)) = observer {
                    observer.disconnect();
                }
            }
        });
    }
    use_effect_with(said, post_change);
}

/// A property of a value; undefined if it has none.
fn get(of: &JsValue, name: &str) -> JsValue {
    if !of.is_object() {
        return JsValue::UNDEFINED;
    }
    Reflect::get(of, &name.into()).unwrap_or(JsValue::UNDEFINED)
}

/// The window of the page around, if there is one.
fn parent() -> Option<Window> {
    let window = web_sys::window()?;
    let parent = window.parent().ok()??;
    (!Object::is(&parent, &window)).then_some(parent)
}

/// Sends a message to the page around, whatever its origin: it contains nothing private.
fn post(kind: &str, fields: &[(&str, JsValue)]) {
    let Some(parent) = parent() else { return };
    let said = Object::new();
    let basic = [("v", VERSION.into()), ("type", kind.into())];
    for (name, value) in basic.iter().chain(fields) {
        let _ = Reflect::set(&said, &(*name).into(), value);
    }
    let message = Object::new();
    let _ = Reflect::set(&message, &"leaseline".into(), &said);
    let _ = parent.post_message(&message, "*");
}

fn post_change((verdict, findings, solved): &Outcome) {
    let findings: Array = findings.iter().map(|id| JsValue::from(*id)).collect();
    let mut fields = vec![("verdict", (*verdict).into()), ("findings", findings.into())];
    fields.extend(solved.map(|solved| ("solved", solved.into())));
    post("change", &fields);
}

fn content() -> Option<Element> {
    web_sys::window()?.document()?.get_element_by_id("app")
}

/// Lets the content have its natural height, because the page around will set the frame's height to
/// that (`page.css`).
fn take_own_height() {
    let root = web_sys::window().and_then(|it| it.document()).and_then(|it| it.document_element());
    if let Some(root) = root {
        let _ = root.set_attribute("data-height", "own");
    }
}

fn post_height() {
    if let Some(content) = content() {
        post("resize", &[("height", content.get_bounding_client_rect().height().into())]);
    }
}

/// Reports every change of the content's height, at most once a frame.
fn observe_height() -> Option<(ResizeObserver, Closure<dyn FnMut()>)> {
    let observe = Closure::<dyn FnMut()>::new(post_height);
    let observer = ResizeObserver::new(observe.as_ref().unchecked_ref()).ok()?;
    observer.observe(&content()?);
    Some((observer, observe))
}
