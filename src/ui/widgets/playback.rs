//! Playback controls, and the event at the playhead.

use crate::app::command::Command;
use crate::app::describe;
use crate::app::direction::Direction;
use crate::app::run::Run;
use crate::app::state::App;
use crate::ui::widgets::{Icon, click, icon, icon_button};
use leaseline_draw::Shared;
use leaseline_draw::view::Folding;
use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::time::Instant;
use yew::prelude::*;

// One step of zooming halves or doubles the visible time range. One step of panning shifts that
// range by half of its length.
pub(crate) const ZOOM_IN: Command = Command::Zoom(2.0);
pub(crate) const ZOOM_OUT: Command = Command::Zoom(0.5);
pub(crate) const PAN_EARLIER: Command = Command::Pan(-0.5);
pub(crate) const PAN_LATER: Command = Command::Pan(0.5);

/// Properties of [`current_event`].
#[derive(Clone, PartialEq)]
pub(crate) struct CurrentEventProps {
    pub run: Shared<Run>,
    pub playhead: Instant,
    /// The highlighted record, which takes precedence over the event at the playhead.
    pub highlighted: Option<RecordId>,
}

/// Renders the play button, and the buttons that go to the previous or next beat, which is an event
/// that matters to the story.
pub(crate) fn playback_controls(playing: bool, dispatch: &Callback<Command>) -> Html {
    let go = |direction| click(dispatch, Command::GoToBeat(direction));
    html! {
        <div class="transport">
            { play_button(playing, dispatch) }
            { previous_button(go(Direction::Back)) }
            { next_button(go(Direction::Forward)) }
        </div>
    }
}

fn previous_button(onclick: Callback<MouseEvent>) -> Html {
    icon_button("previous-event", "Previous event", "Previous event", Icon::BACK, onclick)
}

fn next_button(onclick: Callback<MouseEvent>) -> Html {
    icon_button("next-event", "Next event", "Next event", Icon::FORWARD, onclick)
}

/// Renders the sentence that says what is happening during playback. The element is there even at
/// rest, because screen readers announce only changes to a live region that they already know.
pub(crate) fn caption(app: &App) -> Html {
    html! {
        <p class="verdict playback-caption" data-testid="caption" aria-live="polite">
            { app.caption() }
        </p>
    }
}

/// Renders the buttons that move the playhead from event to event. With Shift, they also stop at
/// each of the repeated requests that the timeline folds.
pub(crate) fn step_buttons(dispatch: &Callback<Command>) -> Html {
    let step = |direction| {
        dispatch.reform(move |event: MouseEvent| {
            if event.shift_key() {
                Command::StepUnfolded(direction)
            } else {
                Command::StepEvent(direction)
            }
        })
    };
    html! {
        <>
            { previous_button(step(Direction::Back)) }
            { next_button(step(Direction::Forward)) }
        </>
    }
}

/// Renders the event at the playhead.
pub(crate) fn current_event(props: &CurrentEventProps) -> Html {
    let events = props.run.events();
    let run_info = &props.run.plan.run_info;

    // Describe the highlighted event if there is one, and the most recent event otherwise.
    let highlighted = props.highlighted.and_then(|record| events.row_of(record));
    let (reached_count, text) = match highlighted {
        Some(row) => (events.steps_until(row.at), row.text.clone()),
        None => (events.steps_until(props.playhead), events.describe_step(props.playhead)),
    };
    let last_reached = events.steps[..reached_count].last();
    let at = last_reached.map_or(props.playhead, |step| step.at);
    html! {
        <p class="now">
            <b class="time">{ run_info.time.instant(at) }</b>
            <span class="what" data-testid="current-event">
                { describe::sentence_case(run_info, &text) }
            </span>
            <span class="count">
                { format!("event {reached_count} of {}", events.steps.len()) }
            </span>
        </p>
    }
}

/// Renders the controls for zoom and pan.
pub(crate) fn view_controls(app: &App, dispatch: &Callback<Command>) -> Html {
    let button =
        |testid: &'static str, label: &'static str, sign: &'static str, command: Command| {
            html! {
                <button type="button" class="plain" data-testid={testid} aria-label={label}
                    title={label} onclick={click(dispatch, command)}>
                    { sign }
                </button>
            }
        };

    let collapses_gaps = app.collapses_gaps();
    let fold_repeats = Command::Fold(Folding::Repeats);

    html! {
        <div class="view-buttons" data-testid="view">
            <span class="label">{ "Zoom" }</span>
            { button("zoom-out", "Zoom out", "−", ZOOM_OUT) }
            { button("zoom-in", "Zoom in", "+", ZOOM_IN) }
            if app.viewport.window().is_some() {
                { button("pan-back", "Earlier", "‹", PAN_EARLIER) }
                { button("pan-forward", "Later", "›", PAN_LATER) }
                { button("fit", "Show the whole run", "Fit", Command::SetWindow(None)) }
            }
            if app.shown().run().has_gaps() {
                <button type="button" class="plain" data-testid="collapse"
                    aria-pressed={collapses_gaps.to_string()}
                    title="Compress long periods with no events"
                    onclick={click(dispatch, Command::CollapseGaps(!collapses_gaps))}>
                    { "Skip idle time" }
                </button>
            }
            if app.viewport.is_unfolded() {
                { button("fold", "Fold repeated requests", "Fold requests", fold_repeats) }
            }
        </div>
    }
}

/// Renders the button that starts and pauses playback.
pub(crate) fn play_button(playing: bool, dispatch: &Callback<Command>) -> Html {
    // The playground has a tool called Pause.
    let label = if playing { "Stop" } else { "Play" };
    let symbol = if playing { Icon::PAUSE } else { Icon::PLAY };
    html! {
        <button type="button" class="button play" aria-label={label} title={label}
            data-testid="play" onclick={click(dispatch, Command::Play(!playing))}>
            { icon(symbol) }<span class="wide-only">{ label }</span>
        </button>
    }
}
