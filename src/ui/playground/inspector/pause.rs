//! Fields for the selected pause.

use super::{Fields, moment};
use crate::app::command::Command;
use crate::app::describe;
use crate::app::edit::{Edit, MIN_PAUSE, Moment, PauseEdit, PauseRef, Period};
use crate::app::run::ShownScenario;
use crate::ui::widgets::{Choice, TimeField, keyword_menu, menu, time_field};
use leaseline_engine::scenario::{PauseCause, PauseStart, step_names};
use yew::prelude::*;

/// The start menu's value for a fixed time. Its other values are the names of steps.
const FIXED_TIME: &str = "";

pub(super) fn fields(
    shown: &ShownScenario,
    dispatch: &Callback<Command>,
    pause_ref: PauseRef,
) -> Fields {
    let Some(pause) = pause_ref.get(&shown.scenario) else { return Fields::default() };
    let period = Period::Pause(pause_ref);

    let preview = dispatch.reform(move |duration| {
        Command::Preview(Edit::Pause(pause_ref, PauseEdit::Duration(duration)))
    });
    let duration =
        TimeField { min: MIN_PAUSE, ..TimeField::new("for", "pause-length", Some(pause.duration)) };

    let cause = pause.cause.unwrap_or(PauseCause::Gc);
    let cause_name = |cause| describe::capitalized(describe::cause(cause));
    let choose_cause = dispatch
        .reform(move |cause| Command::Edit(Edit::Pause(pause_ref, PauseEdit::Cause(cause))));

    let scope = pause.scope.unwrap_or_default();
    let scope_name = |scope| describe::scope(scope).to_owned();
    let choose_scope = dispatch
        .reform(move |scope| Command::Edit(Edit::Pause(pause_ref, PauseEdit::Scope(scope))));

    let usual = html! {
        <>
            { moment::field(shown, dispatch, "from", "pause-start", Moment::Start(period)) }
            { time_field(duration, preview, dispatch) }
            // A label takes the place of the cause, and is the popover's title.
            if pause.label.is_none() {
                <span class="unlabeled">
                    { keyword_menu("Cause", "pause-cause", cause, cause_name, choose_cause) }
                </span>
            }
        </>
    };
    let more = html! {
        <>
            { moment::field(shown, dispatch, "Ends at", "pause-end", Moment::End(period)) }
            { keyword_menu("Affects", "pause-scope", scope, scope_name, choose_scope) }
            { clock_menu(dispatch, pause_ref, pause.stops_clock) }
            { start_menu(shown, dispatch, pause_ref, &pause.start) }
        </>
    };
    Fields { usual, more }
}

/// Renders the menu that sets whether the pause stops the monotonic clock.
fn clock_menu(dispatch: &Callback<Command>, pause_ref: PauseRef, stops: Option<bool>) -> Html {
    let value = match stops {
        None => "",
        Some(true) => "stops",
        Some(false) => "runs",
    };
    let choices = vec![
        Choice::new("", "depends on the cause"),
        Choice::new("runs", "keeps running"),
        Choice::new("stops", "stops"),
    ];
    let choose = dispatch.reform(move |value: String| {
        let stops = match value.as_str() {
            "stops" => Some(true),
            "runs" => Some(false),
            _ => None,
        };
        Command::Edit(Edit::Pause(pause_ref, PauseEdit::StopsClock(stops)))
    });
    menu("Clock", "pause-clock", value, choices, choose)
}

/// Renders the menu that sets whether the pause starts at a fixed time or after a step.
fn start_menu(
    shown: &ShownScenario,
    dispatch: &Callback<Command>,
    pause_ref: PauseRef,
    start: &PauseStart,
) -> Html {
    // Only clients have steps, so other processes can pause only at a fixed time.
    let Some(client) = shown.scenario.clients.get(pause_ref.process) else {
        return Html::default();
    };
    // Some steps have no name that a pause could refer to.
    let names: Vec<String> = step_names(client).into_iter().flatten().collect();
    let mut choices = vec![Choice::new(FIXED_TIME, "at a fixed time")];
    choices.extend(names.iter().map(|name| Choice::new(name.clone(), format!("after {name}"))));

    let selected = match start {
        PauseStart::At(_) => FIXED_TIME.to_owned(),
        PauseStart::After(step) if names.contains(step) => step.clone(),
        // A name without a number refers to the first step of its kind.
        PauseStart::After(step) => format!("{step}#1"),
    };

    // When the user switches to a fixed time, use the time at which the pause started in this run.
    let actual_start = Moment::Start(Period::Pause(pause_ref)).time(&shown.scenario, shown.run());
    let choose = dispatch.reform(move |value: String| {
        let start = if value == FIXED_TIME {
            PauseStart::At(actual_start.unwrap_or_default())
        } else {
            PauseStart::After(value)
        };
        Command::Edit(Edit::Pause(pause_ref, PauseEdit::Move(start)))
    });
    menu("Starts", "pause-pin", &selected, choices, choose)
}
