//! Playback controls, and the event at the playhead.

use crate::app::{App, Command, Direction, Run, Speed, describe};
use crate::ui::control::drop_down::drop_down;
use crate::ui::control::{Choice, menu};
use crate::ui::panel::{Picture, click, icon, icon_button};
use leaseline::id::RecordNo;
use leaseline::time::Instant;
use leaseline_draw::Shared;
use leaseline_draw::view::Folding;
use yew::prelude::*;

/// What [`now`] shows.
#[derive(Clone, PartialEq)]
pub(crate) struct NowProps {
    pub run: Shared<Run>,
    pub playhead: Instant,
    /// The record that is pointed at: its event is shown instead of the last one.
    pub pointed: Option<RecordNo>,
}

/// Buttons that play and step.
pub(crate) fn transport(playing: bool, act: &Callback<Command>) -> Html {
    let step = |direction| {
        act.reform(move |event: MouseEvent| match event.shift_key() {
            true => Command::StepThrough(direction),
            false => Command::StepEvent(direction),
        })
    };
    html! {
        <div class="transport">
            { icon_button("previous-event", "Previous event", None, Picture::BACK, step(Direction::Back)) }
            { play_button(playing, act) }
            { icon_button("next-event", "Next event", None, Picture::FORWARD, step(Direction::Forward)) }
        </div>
    }
}

/// The event at the playhead.
pub(crate) fn now(props: &NowProps) -> Html {
    let (events, at) = (props.run.events(), props.playhead);
    let pointed = props.pointed.and_then(|record| events.row_of(record));
    // Time, sentence and number all belong to the highlighted event, or else to the last one.
    let n_passed = events.passed(pointed.map_or(at, |row| row.at));
    let last = n_passed.checked_sub(1).map(|place| events.steps[place].at);
    html! {
        <p class="now">
            <b class="time">{ props.run.plan.run_info.time.instant(last.unwrap_or(at)) }</b>
            <span class="what" data-testid="current-event">
                { pointed.map_or_else(|| events.sentence(at), |row| describe::capitalized(&row.text)) }
            </span>
            <span class="count">{ format!("event {n_passed} of {}", events.steps.len()) }</span>
        </p>
    }
}

/// Zooming and panning without a wheel or keys, and how fast the run is played.
pub(crate) fn view_menu(app: &App, act: &Callback<Command>) -> Html {
    let button = |testid: &'static str,
                  label: &'static str,
                  sign: &'static str,
                  command: Command| {
        html! {
            <button type="button" class="plain" data-testid={testid} aria-label={label} title={label}
                onclick={click(act, command)}>{ sign }</button>
        }
    };
    let (speed, collapse) = (app.viewport.playback.speed, app.viewport.collapses_gaps);
    let speeds: Vec<_> =
        Speed::ALL.into_iter().map(|speed| Choice::new(speed.label(), speed.label())).collect();
    let choose_speed = act.reform(|label: String| {
        let speed = Speed::ALL.into_iter().find(|speed| speed.label() == label);
        Command::SetSpeed(speed.unwrap_or_default())
    });
    let controls = html! {
        <div class="card view-buttons">
            { button("zoom-out", "Zoom out", "−", Command::Zoom(0.5)) }
            { button("zoom-in", "Zoom in", "+", Command::Zoom(2.0)) }
            if app.viewport.window().is_some() {
                { button("pan-back", "Earlier", "‹", Command::Pan(-0.5)) }
                { button("pan-forward", "Later", "›", Command::Pan(0.5)) }
                { button("fit", "Show the whole run", "Fit", Command::SetWindow(None)) }
            }
            if app.shown().run().has_gaps() {
                <button type="button" class="plain" data-testid="collapse"
                    aria-pressed={if collapse { "true" } else { "false" }}
                    title="Draw long stretches in which nothing happens short"
                    onclick={click(act, Command::CollapseGaps(!collapse))}>
                    { "Skip quiet time" }
                </button>
            }
            if app.viewport.unfolds() {
                { button("fold", "Draw requests in a row as one", "Fold requests", Command::Fold(Folding::Repeats)) }
            }
            { menu("Speed", "speed", speed.label(), speeds, choose_speed) }
        </div>
    };
    drop_down("view", "View", controls)
}

/// Plays, and stops playing.
pub(crate) fn play_button(playing: bool, act: &Callback<Command>) -> Html {
    let (label, picture) =
        if playing { ("Stop playing", Picture::PAUSE) } else { ("Play", Picture::PLAY) };
    html! {
        <button type="button" class="play" aria-label={label} data-testid="play"
            onclick={click(act, Command::Play(!playing))}>
            { icon(picture) }
        </button>
    }
}
