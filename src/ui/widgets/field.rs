//! Input fields for durations.
//!
//! Each keystroke *previews* its value, so the drawing follows the typing. Pressing Enter or
//! leaving the field commits the previews as one undo step.

use crate::app::command::Command;
use crate::app::describe::{format_seconds, parse_duration_input};
use crate::app::edit::Edit;
use crate::web;
use leaseline_engine::sim::time::{Duration, HORIZON};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The length in bytes of the longest placeholder that fits into a field of the normal width.
const MAX_NARROW_PLACEHOLDER_LEN: usize = 6;

/// The configuration of a [`time_field`].
pub(crate) struct TimeField {
    pub label: AttrValue,
    pub testid: AttrValue,
    pub value: Option<Duration>,
    /// The text shown while `value` is `None`.
    pub placeholder: String,
    /// The smallest value allowed. The largest is always [`HORIZON`], which is 30 days.
    pub min: Duration,
    /// The increment for the arrow keys.
    pub step: Duration,
    /// The edit to apply when the field is emptied. With `None`, the field keeps its value.
    pub on_clear: Option<Edit>,
    /// The edit to apply when the text is "never", if the field allows that.
    pub on_never: Option<Edit>,
    /// Whether `on_clear` applies as soon as the text is empty or invalid, because `onpreview` has
    /// already applied the digits that came before.
    pub clears_live: bool,
}

impl TimeField {
    /// Creates a field for a duration.
    pub(crate) fn new(label: &'static str, testid: &'static str, value: Option<Duration>) -> Self {
        Self { label: label.into(), testid: testid.into(), value, ..Self::default() }
    }

    const fn input_rules(&self) -> InputRules {
        // A field without a value may stay empty.
        InputRules {
            min: self.min,
            can_clear: self.on_clear.is_some() || self.value.is_none(),
            allows_never: self.on_never.is_some(),
        }
    }
}

impl Default for TimeField {
    fn default() -> Self {
        Self {
            label: AttrValue::Static(""),
            testid: AttrValue::Static(""),
            value: None,
            placeholder: String::new(),
            min: Duration::ZERO,
            step: Duration::from_millis(100),
            on_clear: None,
            on_never: None,
            clears_live: false,
        }
    }
}

/// The text that a field accepts.
#[derive(Clone, Copy)]
struct InputRules {
    min: Duration,
    /// Whether the field may be empty.
    can_clear: bool,
    allows_never: bool,
}

impl InputRules {
    /// Parses a duration. Returns `None` if it is malformed or out of range.
    fn parse(self, text: &str) -> Option<Duration> {
        parse_duration_input(text).ok().filter(|duration| (self.min..=HORIZON).contains(duration))
    }

    fn is_cleared(self, text: &str) -> bool {
        self.can_clear && text.trim().is_empty()
    }

    fn is_never(self, text: &str) -> bool {
        self.allows_never && text.trim().eq_ignore_ascii_case("never")
    }

    fn accepts(self, text: &str) -> bool {
        self.parse(text).is_some() || self.is_cleared(text) || self.is_never(text)
    }
}

/// Renders an input for a number of seconds and passes each valid value to `onpreview`.
///
/// The text is not reformatted until the field loses focus. Invalid input shows the allowed range.
pub(crate) fn time_field(
    field: TimeField,
    onpreview: Callback<Duration>,
    dispatch: &Callback<Command>,
) -> Html {
    let rules = field.input_rules();
    let onkeydown = arrow_key_handler(&field, onpreview.clone(), dispatch.clone());
    let oninput = input_handler(&field, onpreview, dispatch.clone());
    let onchange = change_handler(&field, dispatch);

    let TimeField { label, testid, value, placeholder, min, .. } = field;
    let formatted = value.map(|value| format_seconds(rounded(value))).unwrap_or_default();
    let onblur = restore_on_blur(formatted.clone());
    let typed_text = focused_text(&testid);
    let is_invalid = typed_text.as_deref().is_some_and(|text| !rules.accepts(text));
    let is_wide = placeholder.len() > MAX_NARROW_PLACEHOLDER_LEN;
    let never = if rules.allows_never { ", or “never”" } else { "" };
    let allowed =
        format!("Enter a number of seconds, from {} up to 30 days{never}", format_seconds(min));
    html! {
        <label class="field">
            <span class="label">{ label }</span>
            <span class={classes!("number-box", is_wide.then_some("wide"))}>
                <input type="text" inputmode="decimal" autocomplete="off"
                    value={typed_text.unwrap_or(formatted)} {placeholder} data-testid={testid}
                    aria-invalid={is_invalid.then_some("true")} {oninput} {onchange} {onblur}
                    {onkeydown} />
                <span class="unit" aria-hidden="true">{ "s" }</span>
                <span class="hidden">{ "in seconds" }</span>
                <span class="allowed" role="alert">{ allowed }</span>
            </span>
        </label>
    }
}

/// Drops the microseconds of a long duration, such as a third of a TTL.
fn rounded(value: Duration) -> Duration {
    if value < Duration::from_millis(100) {
        value
    } else {
        Duration::from_millis((value.micros() + 500) / 1000)
    }
}

/// Returns a handler that emulates the arrow keys of `<input type="number">`. That input type
/// cannot be used here, because it supports neither decimal commas nor units.
fn arrow_key_handler(
    field: &TimeField,
    onpreview: Callback<Duration>,
    dispatch: Callback<Command>,
) -> Callback<KeyboardEvent> {
    let TimeField { value, min, step, .. } = *field;
    let rules = field.input_rules();
    Callback::from(move |event: KeyboardEvent| {
        let input = event.target_unchecked_into::<HtmlInputElement>();
        let old = rules.parse(&input.value()).or(value).unwrap_or(min);
        let new = match event.key().as_str() {
            "ArrowUp" => (old + step).min(HORIZON),
            "ArrowDown" => old.saturating_sub(step).max(min),
            _ => return,
        };

        event.prevent_default();
        input.set_value(&format_seconds(new));
        mark_unit(&input);
        onpreview.emit(new);
        dispatch.emit(Command::Commit);
    })
}

/// Returns a handler that previews the value after each keystroke.
fn input_handler(
    field: &TimeField,
    onpreview: Callback<Duration>,
    dispatch: Callback<Command>,
) -> Callback<InputEvent> {
    let rules = field.input_rules();
    let live_clear = field.on_clear.clone().filter(|_| field.clears_live && field.value.is_some());
    Callback::from(move |event: InputEvent| {
        let input = event.target_unchecked_into::<HtmlInputElement>();
        let text = input.value();
        mark_validity(&input, rules.accepts(&text));
        mark_unit(&input);
        if let Some(typed) = rules.parse(&text) {
            onpreview.emit(typed);
        } else if let Some(edit) = &live_clear {
            dispatch.emit(Command::Edit(edit.clone()));
        }
    })
}

/// Returns a handler that commits or discards the previews when the user confirms the text.
fn change_handler(field: &TimeField, dispatch: &Callback<Command>) -> Callback<Event> {
    let rules = field.input_rules();
    let on_clear = field.on_clear.clone();
    let on_never = field.on_never.clone();
    dispatch.reform(move |event: Event| {
        let text = input_text(event);
        if let Some(edit) = &on_clear
            && rules.is_cleared(&text)
        {
            return Command::Edit(edit.clone());
        }
        if let Some(edit) = on_never.as_ref().filter(|_| rules.is_never(&text)) {
            return Command::Edit(edit.clone());
        }
        // Typing "600000000" previews 6, 60 and so on. Discard those if the final value is invalid.
        if rules.parse(&text).is_some() { Command::Commit } else { Command::Cancel }
    })
}

/// Returns the text in the `<input>` that fired `event`.
pub(crate) fn input_text<E: TargetCast>(event: E) -> String {
    event.target_unchecked_into::<HtmlInputElement>().value()
}

/// Sets or clears `aria-invalid` directly, because invalid input does not trigger a render.
fn mark_validity(input: &HtmlInputElement, is_valid: bool) {
    if is_valid {
        web::remove_attribute(input, "aria-invalid");
    } else {
        web::set_attribute(input, "aria-invalid", "true");
    }
}

/// Hides the field's unit while the text has its own, or "2m" would read as "2m s".
pub(crate) fn mark_unit(input: &HtmlInputElement) {
    if input.value().contains(char::is_alphabetic) {
        web::set_attribute(input, "data-has-unit", "");
    } else {
        web::remove_attribute(input, "data-has-unit");
    }
}

/// Returns a blur handler that replaces the typed text with `formatted`.
pub(crate) fn restore_on_blur(formatted: String) -> Callback<FocusEvent> {
    Callback::from(move |event: FocusEvent| {
        let input = event.target_unchecked_into::<HtmlInputElement>();
        input.set_value(&formatted);
        mark_unit(&input);
        web::remove_attribute(&input, "aria-invalid");
    })
}

/// Returns the field's current text if it has focus, so that a render can keep what is being typed.
pub(crate) fn focused_text(testid: &str) -> Option<String> {
    let active = web::active_element()?;
    let input = active.dyn_into::<HtmlInputElement>().ok()?;
    (input.get_attribute("data-testid").as_deref() == Some(testid)).then(|| input.value())
}
