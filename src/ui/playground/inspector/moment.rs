//! The input for the time of an event.
//!
//! A `Moment` names the event, such as the start of a pause.

use crate::app::command::Command;
use crate::app::describe;
use crate::app::edit::{Edit, Moment, TypedTime};
use crate::app::run::ShownScenario;
use crate::ui::widgets::{focused_text, mark_unit, restore_on_blur};
use crate::web;
use leaseline_engine::sim::time::{Duration, Instant};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The formats that the field accepts.
const HINT: &str = "Seconds, or a time like 03:00:07.25";

/// The amount by which an arrow key changes a time.
const STEP: Duration = Duration::from_millis(100);
/// The amount by which an arrow key changes the time of a Raft leader transfer.
const TRANSFER_STEP: Duration = Duration::from_millis(10);

/// Renders an input that accepts seconds, a time of day or a line of a log.
///
/// Half of a timestamp means nothing, so the text is checked only when the user confirms it. The
/// field is empty if the event never happens.
pub(crate) fn field(
    shown: &ShownScenario,
    dispatch: &Callback<Command>,
    label: &'static str,
    testid: &'static str,
    moment: Moment,
) -> Html {
    // The time of day at which the run starts, if the scenario has one.
    let start = shown.plan().run_info.time.start;
    let format_time = move |at: Instant| match start {
        Some(start) => describe::time_of_day(start + at.since(Instant::ZERO)),
        None => describe::format_seconds(at.since(Instant::ZERO)),
    };
    let value = moment.time(&shown.scenario, shown.run());
    let step = if matches!(moment, Moment::Transfer(_)) { TRANSFER_STEP } else { STEP };
    let set_time = dispatch.reform(move |time| Command::Edit(Edit::Moment(moment, time)));

    let step_to = set_time.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        let new = match (event.key().as_str(), value) {
            ("ArrowUp", Some(old)) => old + step,
            ("ArrowDown", Some(old)) => old - step,
            _ => return,
        };
        event.prevent_default();
        let input = event.target_unchecked_into::<HtmlInputElement>();
        input.set_value(&format_time(new));
        mark_unit(&input);
        step_to.emit(TypedTime::Elapsed(new));
    });

    let can_preview = start.is_none();
    let oninput = dispatch.reform(move |event: InputEvent| {
        let input = event.target_unchecked_into::<HtmlInputElement>();
        web::remove_attribute(&input, "aria-invalid");
        mark_unit(&input);
        match TypedTime::parse(&input.value()) {
            Some(time @ TypedTime::Elapsed(_)) if can_preview => {
                Command::Preview(Edit::Moment(moment, time))
            }
            // Discard the preview of the text before this keystroke.
            _ => Command::Cancel,
        }
    });

    let onchange = Callback::from(move |event: Event| {
        let input = event.target_unchecked_into::<HtmlInputElement>();
        match TypedTime::parse(&input.value()) {
            Some(time) => set_time.emit(time),
            None => web::set_attribute(&input, "aria-invalid", "true"),
        }
    });

    let formatted = value.map(format_time).unwrap_or_default();
    let onblur = restore_on_blur(formatted.clone());
    html! {
        <label class="field">
            <span class="label">{ label }</span>
            <span class={classes!("number-box", "moment", start.map(|_| "clock"))}>
                <input type="text" autocomplete="off" spellcheck="false" data-testid={testid}
                    value={focused_text(testid).unwrap_or(formatted)} aria-description={HINT}
                    placeholder={if value.is_some() { "" } else { "never" }}
                    {oninput} {onchange} {onblur} {onkeydown} />
                if start.is_none() { <span class="unit" aria-hidden="true">{ "s" }</span> }
                <span class="allowed" aria-hidden="true">{ HINT }</span>
            </span>
        </label>
    }
}
