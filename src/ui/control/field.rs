//! Fields for lengths of time, in seconds.

use crate::app::describe::{self, seconds_from_text, seconds_text};
use crate::app::{Command, Edit};
use crate::web;
use leaseline::scenario::{parse_duration, parse_time_of_day, since_beginning};
use leaseline::time::{Duration, HORIZON, Instant};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// What [`time_field`] shows.
pub(crate) struct TimeField {
    pub label: AttrValue,
    pub testid: &'static str,
    /// The current value; none: `placeholder` is shown instead.
    pub value: Option<Duration>,
    /// Shown if there is no value.
    pub placeholder: String,
    /// The smallest value allowed.
    pub min: Duration,
    /// What a press of an arrow key adds.
    pub step: Duration,
    /// What an emptied field does; none: it keeps its value.
    pub clears: Option<Edit>,
    /// The start of the run, if the value is shown as a time of day.
    pub began: Option<Duration>,
}

impl TimeField {
    /// A field with this label; `testid` is its name for tests.
    pub(crate) fn new(label: &'static str, testid: &'static str, value: Option<Duration>) -> Self {
        Self { label: label.into(), testid, value, ..Self::default() }
    }

    /// A field for an instant.
    pub(crate) fn of_instant(
        label: &'static str,
        testid: &'static str,
        value: Option<Instant>,
        time: describe::TimeFormat,
    ) -> Self {
        let value = value.map(|at| at.since(Instant::ZERO));
        Self { began: time.began, ..Self::new(label, testid, value) }
    }
}

impl Default for TimeField {
    fn default() -> Self {
        Self {
            label: AttrValue::Static(""),
            testid: "",
            value: None,
            placeholder: String::new(),
            min: Duration::ZERO,
            step: Duration::from_millis(100),
            clears: None,
            began: None,
        }
    }
}

/// A field for a number of seconds. `onpreview` gets each number while it is being changed. What
/// is typed stays as typed until the field is left; a number that is not allowed changes nothing,
/// and the field says what is allowed.
pub(crate) fn time_field(
    field: TimeField,
    onpreview: Callback<Duration>,
    act: &Callback<Command>,
) -> Html {
    let TimeField { label, testid, value, placeholder, min, step, clears, began } = field;
    let typed = being_typed(testid);
    let write = move |time: Duration| match began {
        Some(began) => describe::time_of_day(began + time),
        None => seconds_text(time),
    };
    let read = move |text: &str| match (began, parse_time_of_day(text.trim())) {
        (Some(began), Some(time)) => since_beginning(time, began),
        // Or as files have it: 1m30s.
        _ => seconds_from_text(text).or_else(|| parse_duration(&text.replace(' ', "")).ok()),
    };
    let allowed = move |text: &str| read(text).filter(|it| min <= *it && *it <= HORIZON);
    // Without a value, it is empty already.
    let can_clear = clears.is_some() || value.is_none();
    let is_empty = move |input: &HtmlInputElement| can_clear && input.value().trim().is_empty();
    let invalid = typed
        .as_deref()
        .is_some_and(|text| allowed(text).is_none() && !(can_clear && text.trim().is_empty()));
    // As in a browser's own field for numbers, which would drop a comma and can hold no time of day.
    let onkeydown = {
        let (act, onpreview) = (act.clone(), onpreview.clone());
        Callback::from(move |event: KeyboardEvent| {
            let input = event.target_unchecked_into::<HtmlInputElement>();
            let old = allowed(&input.value()).or(value).unwrap_or(min);
            let new = match event.key().as_str() {
                "ArrowUp" => (old + step).min(HORIZON),
                "ArrowDown" => old.saturating_sub(step).max(min),
                _ => return,
            };
            event.prevent_default();
            input.set_value(&write(new));
            onpreview.emit(new);
            act.emit(Command::Commit);
        })
    };
    let oninput = Callback::from(move |event: InputEvent| {
        let input = event.target_unchecked_into::<HtmlInputElement>();
        let value = allowed(&input.value());
        // Marked here, because a number that is not allowed leads to no new drawing.
        let _ = match value {
            Some(_) => input.remove_attribute("aria-invalid"),
            None if is_empty(&input) => input.remove_attribute("aria-invalid"),
            None => input.set_attribute("aria-invalid", "true"),
        };
        if let Some(value) = value {
            onpreview.emit(value);
        }
    });
    let onchange = act.reform(move |event: Event| {
        let input = event.target_unchecked_into::<HtmlInputElement>();
        if let Some(edit) = clears.clone().filter(|_| is_empty(&input)) {
            return Command::Edit(edit);
        }
        // Typing "600000000" passes through 6 and 60, which nobody meant if the whole is refused.
        if allowed(&input.value()).is_some() { Command::Commit } else { Command::Cancel }
    });
    let now = value.map(write).unwrap_or_default();
    let onblur = {
        let now = now.clone();
        Callback::from(move |event: FocusEvent| {
            let input = event.target_unchecked_into::<HtmlInputElement>();
            input.set_value(&now);
            let _ = input.remove_attribute("aria-invalid");
        })
    };
    let range = [min, HORIZON].map(seconds_text);
    html! {
        <label class="field">
            <span class="label">{ label }</span>
            <span class={classes!("number-box", (placeholder.len() > 6).then_some("wide"))}>
                <input type="text" inputmode="decimal" autocomplete="off" value={typed.unwrap_or(now)}
                    {placeholder} data-testid={testid} aria-invalid={invalid.then_some("true")}
                    {oninput} {onchange} {onblur} {onkeydown} />
                if began.is_none() { <span class="unit" aria-hidden="true">{ "s" }</span> }
                <span class="allowed" role="alert">{ format!("{} s", range.join(" to ")) }</span>
            </span>
        </label>
    }
}

/// What is being typed into this field.
fn being_typed(testid: &str) -> Option<String> {
    let active = web::document()?.active_element()?;
    let input = active.dyn_into::<HtmlInputElement>().ok()?;
    (input.get_attribute("data-testid").as_deref() == Some(testid)).then(|| input.value())
}
