//! The `postMessage` protocol between a frame and its parent, as described in `docs/guides/embedding.md`.

use crate::app::{App, Command, OpenLesson, Theme};
use crate::ui::shell::effects::use_window_event;
use js_sys::{JSON, Object, Reflect};
use leaseline::sim::setting::Keyword as _;
use serde::{Deserialize, Serialize};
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
    Change {
        verdict: &'static str,
        findings: Vec<&'static str>,
        /// Present only while a task is shown.
        #[serde(skip_serializing_if = "Option::is_none")]
        solved: Option<bool>,
    },
}

/// Handles messages from the parent and reports the outcome to it. `www/start/frame.js` reports
/// the height.
#[hook]
pub(super) fn use_parent_messages(app: &App, dispatch: &Callback<Command>) {
    let report = &app.shown().run().report;
    let exercise = app.lesson().filter(|lesson| lesson.task().is_some());
    let change = Outgoing::Change {
        verdict: report.verdict.keyword(),
        findings: report.findings.iter().map(|finding| finding.id.keyword()).collect(),
        solved: exercise.map(OpenLesson::is_solved),
    };
    let dispatch = dispatch.clone();
    let latest = use_mut_ref(|| change.clone());
    latest.replace(change.clone());
    use_window_event("message", move |event: &Event| match receive(event) {
        Some(Incoming::Ping) => {
            post(&Outgoing::Pong);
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
    use_effect_with((), |()| post(&Outgoing::Ready));
    use_effect_with(change, post);
}

/// Returns the parent window if the page is in a frame.
fn parent() -> Option<Window> {
    let window = web_sys::window()?;
    let parent = window.parent().ok()??;
    (!Object::is(&parent, &window)).then_some(parent)
}

/// Parses a `message` event. Ignores other senders, protocols and versions.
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
    let envelope = Envelope { leaseline: Versioned { v: PROTOCOL_VERSION, message } };
    if let Some(parent) = parent()
        && let Ok(json) = serde_json::to_string(&envelope)
        && let Ok(value) = JSON::parse(&json)
    {
        let _ = parent.post_message(&value, "*");
    }
}
