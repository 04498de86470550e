//! Advances the playhead during playback.
//!
//! Playback normally advances on every animation frame. If the user prefers reduced motion, it
//! jumps from one *beat*, an event that matters to the story, to the next.

use crate::app::command::Command;
use crate::app::state::App;
use crate::web;
use gloo_events::{EventListener, EventListenerOptions};
use gloo_render::request_animation_frame;
use gloo_timers::callback::Timeout;
use leaseline_engine::sim::time::Duration;
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

/// The maximum advance per frame, so that playback does not jump after the tab was hidden.
const MAX_FRAME_MS: f64 = 100.0;
/// The duration of one frame at 60 Hz, which is assumed for the first frame.
const FIRST_FRAME_MS: f64 = 16.0;
/// The interval between beats when the user prefers reduced motion.
const STEP_INTERVAL_MS: u32 = 1500;

/// Advances playback. Each render schedules the next frame.
#[hook]
pub(super) fn use_playback(app: &App, dispatch: &Callback<Command>) {
    let playback = app.viewport.playback;
    use_interruption(is_interruptible(app), dispatch);

    // The timestamp of the previous frame in milliseconds, or `None` before the first one.
    let last_frame = use_mut_ref(|| None::<f64>);
    let dispatch = dispatch.clone();
    use_effect_with(playback, move |playback| {
        let mut frame = None;
        let mut timer = None;
        if !playback.playing {
            last_frame.replace(None);
        } else if !prefers_reduced_motion() {
            frame = Some(request_animation_frame(move |now| {
                let previous = last_frame.replace(Some(now)).unwrap_or(now - FIRST_FRAME_MS);
                let elapsed_ms = (now - previous).clamp(1.0, MAX_FRAME_MS);
                dispatch.emit(Command::Tick(Duration::from_micros((elapsed_ms * 1000.0) as u64)));
            }));
        } else if playback.is_one_beat {
            // The user has asked for just the next beat, so there is no reason to wait.
            dispatch.emit(Command::Skip);
        } else {
            timer = Some(Timeout::new(STEP_INTERVAL_MS, move || dispatch.emit(Command::Skip)));
        }
        move || drop((frame, timer))
    });
}

/// Returns whether input should end playback. A paused lesson or figure has no handles either.
fn is_interruptible(app: &App) -> bool {
    app.is_in_playback() && (app.lesson().is_some() || app.settings.is_embedded())
}

/// Shows the whole run on any key or on a press on the drawing, so that nobody waits to act.
#[hook]
fn use_interruption(is_active: bool, dispatch: &Callback<Command>) {
    let dispatch = dispatch.clone();
    use_effect_with(is_active, move |is_active| {
        let listeners = web::document().filter(|_| *is_active).map(|document| {
            let listen = |name: &'static str| {
                let dispatch = dispatch.clone();
                let options = EventListenerOptions::run_in_capture_phase();
                EventListener::new_with_options(&document, name, options, move |event| {
                    if is_interruption(event) {
                        dispatch.emit(Command::Rest);
                    }
                })
            };
            ["keydown", "pointerdown", "pointerup"].map(listen)
        });
        move || drop(listeners)
    });
}

/// Returns whether a key or pointer event should end playback.
fn is_interruption(event: &Event) -> bool {
    let target = event.target_dyn_into::<Element>();
    let is_inside =
        |selector| target.as_ref().is_some_and(|target| web::is_inside(target, selector));

    if let Some(key) = event.dyn_ref::<KeyboardEvent>() {
        // The button stops playback by itself. If it had stopped already, it would start again.
        let presses_play_button = is_inside(".play") && matches!(key.key().as_str(), "Enter" | " ");
        return !presses_play_button;
    }

    // A finger on an embedded timeline may be scrolling the host page. Wait for `pointerup`, which
    // a scroll never sends.
    let may_scroll_host_page = is_touch(event) && is_inside(".frame:not(.lesson)");
    let deciding_event = if may_scroll_host_page { "pointerup" } else { "pointerdown" };
    event.type_() == deciding_event && is_inside(".stage")
}

fn is_touch(event: &Event) -> bool {
    event.dyn_ref::<PointerEvent>().is_some_and(|pointer| pointer.pointer_type() == "touch")
}

pub(super) fn prefers_reduced_motion() -> bool {
    super::matches_media("(prefers-reduced-motion: reduce)")
}
