//! The `postMessage` protocol between a frame and its parent.
//!
//! `docs/guides/embedding.md` describes the messages.

use crate::app::command::Command;
use crate::app::lesson::OpenLesson;
use crate::app::route::Theme;
use crate::app::state::App;
use crate::ui::window::use_window_event;
use crate::web;
use js_sys::{JSON, Object, Reflect};
use leaseline_draw::Placement;
use leaseline_engine::sim::setting::Keyword as _;
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;
use web_sys::Window;
use yew::prelude::*;

const PROTOCOL_VERSION: u32 = 1;

/// The wrapper that distinguishes these messages from those of other scripts.
#[derive(Serialize, Deserialize)]
struct Envelope<T> {
    leaseline: Versioned<T>,
}

#[derive(Serialize, Deserialize)]
struct Versioned<T> {
    /// The protocol version.
    v: u32,
    #[serde(flatten)]
    message: T,
}

/// A message from the parent.
#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "lowercase")]
enum Incoming {
    Ping,
    Play,
    Set { theme: String },
}

/// A message to the parent.
#[derive(Clone, PartialEq, Serialize)]
#[serde(tag = "type", rename_all = "lowercase")]
enum Outgoing {
    Ready,
    Pong,
    /// The URL names nothing that can be shown. This replaces all other messages.
    Invalid {
        message: String,
    },
    Change {
        verdict: &'static str,
        findings: Vec<&'static str>,
        /// Present only while a task is shown.
        #[serde(skip_serializing_if = "Option::is_none")]
        solved: Option<bool>,
    },
}

/// Tells the style sheet where the picture that a live figure replaces has its drawing.
#[hook]
pub(super) fn use_picture(picture: Option<Placement>) {
    use_effect_with(picture, |picture| {
        if let Some(picture) = picture
            && let Some(body) = web::document().and_then(|document| document.body())
        {
            let thousandths = (picture.top_share() * 1000.0).round() as u32;
            web::set_style(&body, "--picture-top", &format!("{thousandths}e-3"));
        }
    });
}

/// Handles messages from the parent and reports the outcome to it. `www/start/frame.js` reports
/// the height.
#[hook]
pub(super) fn use_parent_messages(app: &App, dispatch: &Callback<Command>) {
    let report = &app.shown().run().report;
    let lesson_with_task = app.lesson().filter(|lesson| lesson.task().is_some());
    let change = Outgoing::Change {
        verdict: report.verdict.keyword(),
        findings: report.findings.iter().map(|finding| finding.id.keyword()).collect(),
        solved: lesson_with_task.map(OpenLesson::is_solved),
    };

    let invalid = app.embed_error.clone().map(|message| Outgoing::Invalid { message });
    let is_valid = invalid.is_none();
    let change = invalid.unwrap_or(change);

    // The listener is added once, so it reads the latest outcome from this cell.
    let latest = use_mut_ref(|| change.clone());
    latest.replace(change.clone());
    let dispatch = dispatch.clone();
    use_window_event("message", move |event: &Event| match receive(event) {
        Some(Incoming::Ping) => {
            if is_valid {
                post(&Outgoing::Pong);
            }
            post(&latest.borrow());
        }
        Some(Incoming::Play) => dispatch.emit(Command::Play(true)),
        Some(Incoming::Set { theme }) => {
            if let Some(theme) = Theme::from_keyword(&theme) {
                dispatch.emit(Command::SetTheme(theme));
            }
        }
        None => {}
    });

    use_effect_with((), move |()| {
        if is_valid {
            post(&Outgoing::Ready);
        }
    });
    use_effect_with(change, post);
}

/// Returns the parent window if the page is in a frame.
fn parent() -> Option<Window> {
    let window = web_sys::window()?;
    let parent = web::ok_or_log("find the parent window", window.parent()).flatten()?;
    // A top-level window is its own parent.
    (!Object::is(&parent, &window)).then_some(parent)
}

/// Parses a `message` event. Other scripts post messages too, so one from another sender, protocol
/// or version is not an error and yields `None`.
fn receive(event: &Event) -> Option<Incoming> {
    let get = |name: &str| Reflect::get(event, &name.into()).ok();
    if !Object::is(&get("source")?, parent()?.as_ref()) {
        return None;
    }
    let json = JSON::stringify(&get("data")?).ok()?.as_string()?;
    let Envelope { leaseline: Versioned { v, message } } = serde_json::from_str(&json).ok()?;
    (v == PROTOCOL_VERSION).then_some(message)
}

/// Sends a message to the parent regardless of its origin. Messages contain nothing private.
fn post(message: &Outgoing) {
    let Some(parent) = parent() else { return };
    let envelope = Envelope { leaseline: Versioned { v: PROTOCOL_VERSION, message } };
    let sent = serde_json::to_string(&envelope)
        .map_err(|error| JsValue::from(error.to_string()))
        .and_then(|json| JSON::parse(&json))
        .and_then(|value| parent.post_message(&value, "*"));
    web::ok_or_log("notify the parent window", sent);
}
