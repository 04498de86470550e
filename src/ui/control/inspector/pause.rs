//! The selected pause.

use crate::app::edit::MIN_PAUSE;
use crate::app::{Command, Edit, PauseEdit, PauseRef, Shown, describe};
use crate::ui::control::drop_down::drop_down;
use crate::ui::control::{Choice, TimeField, menu, time_field, word_menu};
use crate::ui::panel::{Picture, click, icon_button};
use leaseline::scenario::{PauseCause, PauseStart, step_names};
use leaseline::time::{Duration, Instant};
use yew::prelude::*;

pub(super) fn fields(shown: &Shown, act: &Callback<Command>, at: PauseRef) -> Html {
    let Some(pause) = at.get(&shown.scenario) else { return Html::default() };
    let (start, placeholder) = match &pause.start {
        PauseStart::At(start) => (Some(*start), String::new()),
        PauseStart::After(step) => (None, format!("after {step}")),
    };
    let preview = |make: fn(Duration) -> PauseEdit| {
        act.reform(move |value| Command::Preview(Edit::Pause(at, make(value))))
    };
    let start = TimeField {
        placeholder,
        ..TimeField::of_instant("starts", "pause-start", start, shown.plan().run_info.time)
    };
    let length = TimeField::new("lasts", "pause-length", Some(pause.length));
    let length = TimeField { min: MIN_PAUSE, ..length };
    let cause = pause.cause.unwrap_or(PauseCause::Gc);
    let cause_name = |cause| describe::capitalized(describe::cause(cause));
    let choose_cause = act.reform(move |it| Command::Edit(Edit::Pause(at, PauseEdit::Cause(it))));
    let scope = pause.scope.unwrap_or_default();
    let scope_name = |scope| describe::scope(scope).to_owned();
    let choose_scope = act.reform(move |it| Command::Edit(Edit::Pause(at, PauseEdit::Scope(it))));
    let more = html! {
        <div class="card">
            { word_menu("freezes", "pause-scope", scope, scope_name, choose_scope) }
            { clock_menu(act, at, pause.stops_clock) }
            { pin_menu(shown, act, at, &pause.start) }
        </div>
    };
    html! {
        <>
            { time_field(start, preview(|value| PauseEdit::Move(Instant::ZERO + value)), act) }
            { time_field(length, preview(PauseEdit::Length), act) }
            { word_menu("cause", "pause-cause", cause, cause_name, choose_cause) }
            { drop_down("pause-more", "More…", more) }
            { icon_button("pause-remove", "Remove the pause", "Remove the pause (Del)", Picture::BIN,
                click(act, Command::Edit(Edit::RemovePause(at)))) }
        </>
    }
}

/// What the pause does to the monotonic clock.
fn clock_menu(act: &Callback<Command>, at: PauseRef, stops: Option<bool>) -> Html {
    let word = match stops {
        None => "",
        Some(true) => "stops",
        Some(false) => "runs",
    };
    let choices = vec![
        Choice::new("", "depends on the cause"),
        Choice::new("runs", "keeps running"),
        Choice::new("stops", "stops"),
    ];
    let choose = act.reform(move |word: String| {
        let stops = (!word.is_empty()).then(|| word == "stops");
        Command::Edit(Edit::Pause(at, PauseEdit::StopsClock(stops)))
    });
    menu("clock", "pause-clock", word, choices, choose)
}

/// Whether the pause begins at an instant or after a step of the program.
fn pin_menu(shown: &Shown, act: &Callback<Command>, at: PauseRef, start: &PauseStart) -> Html {
    // A node has no steps.
    let Some(client) = shown.scenario.clients.get(at.client) else { return Html::default() };
    let names = step_names(client);
    let mut choices = vec![Choice::new("", "at an instant")];
    choices.extend(
        names.iter().flatten().map(|name| Choice::new(name.clone(), format!("after {name}"))),
    );
    let chosen = match start {
        PauseStart::At(_) => String::new(),
        PauseStart::After(step) if names.iter().flatten().any(|name| name == step) => step.clone(),
        // Without a number it is the first step of its kind.
        PauseStart::After(step) => format!("{step}#1"),
    };
    // When it no longer follows a step, the pause keeps its place in this run.
    let run = shown.run();
    let began = run.report.history.pauses.iter().find_map(|span| {
        let info = &run.plan.run_info.pauses[usize::from(span.pause)];
        let is_it = info.process.index() == at.client && info.place == at.place;
        is_it.then_some(span.range.from)
    });
    let choose = act.reform(move |word: String| {
        let edit = if word.is_empty() {
            PauseEdit::Move(began.unwrap_or_default())
        } else {
            PauseEdit::Pin(word)
        };
        Command::Edit(Edit::Pause(at, edit))
    });
    menu("begins", "pause-pin", &chosen, choices, choose)
}
