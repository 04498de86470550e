//! Advances the playhead during playback.

use crate::app::{Command, Direction, Playback};
use gloo_render::request_animation_frame;
use gloo_timers::callback::Timeout;
use leaseline::time::{Duration, Instant};
use yew::prelude::*;

/// The maximum advance per frame, so that playback does not jump after the tab was hidden.
const MAX_FRAME_MS: f64 = 100.0;
/// The interval between events when the user prefers reduced motion.
const STEP_INTERVAL_MS: u32 = 1000;

/// Advances the playhead during playback. Each render schedules the next frame.
#[hook]
pub(super) fn use_playback(
    playback: Playback,
    at: Instant,
    until: Instant,
    dispatch: &Callback<Command>,
) {
    let last_frame = use_mut_ref(|| None::<f64>);
    let dispatch = dispatch.clone();
    use_effect_with((playback.playing, at), move |(playing, at)| {
        let mut timer: Box<dyn std::any::Any> = Box::new(());
        if !playing {
            *last_frame.borrow_mut() = None;
        } else if prefers_reduced_motion() {
            let continues = *at < until;
            timer = Box::new(Timeout::new(STEP_INTERVAL_MS, move || {
                dispatch.emit(Command::StepEvent(Direction::Forward));
                if continues {
                    dispatch.emit(Command::Play(true));
                }
            }));
        } else {
            timer = Box::new(request_animation_frame(move |now| {
                let last = last_frame.borrow_mut().replace(now).unwrap_or(now - 16.0);
                let elapsed = (now - last).clamp(1.0, MAX_FRAME_MS);
                dispatch.emit(Command::Tick(Duration::from_micros((elapsed * 1000.0) as u64)));
            }));
        }
        move || drop(timer)
    });
}

pub(super) fn prefers_reduced_motion() -> bool {
    super::matches_media("(prefers-reduced-motion: reduce)")
}
