//! The inputs that the popovers and the code panel share.

use crate::app::command::Command;
use crate::app::describe;
use crate::app::edit::tab::Tab;
use crate::app::edit::{Edit, Path, ValueEdit};
use crate::app::panels::FieldError;
use crate::app::state::App;
use crate::ui::widgets::{focused_text, input_text, restore_on_blur};
use leaseline_engine::sim::time::{Duration, Offset};
use serde_json::Value;
use yew::prelude::*;

/// The settings of an item or a tab.
#[derive(Default)]
pub(super) struct Fields {
    /// The few that most users want.
    pub usual: Html,
    /// Those under "More".
    pub more: Html,
}

/// Renders the less common settings, if there are any.
pub(super) fn more_fields(more: Html) -> Html {
    html! {
        if more != Html::default() {
            <details class="more">
                <summary data-testid="more-settings">{ "More" }</summary>
                <div class="fields is-list">{ more }</div>
            </details>
        }
    }
}

/// Returns a callback that previews a duration at `path`.
pub(super) fn put_duration(dispatch: &Callback<Command>, path: Path) -> Callback<Duration> {
    dispatch.reform(move |duration: Duration| {
        Command::Preview(Edit::Value(path.clone(), ValueEdit::Put(duration.to_string().into())))
    })
}

/// An input that applies its text when the user confirms it.
pub(super) struct Input {
    pub label: AttrValue,
    pub testid: AttrValue,
    pub value: String,
    pub unit: Option<&'static str>,
}

impl Input {
    pub(super) fn new(
        label: impl Into<AttrValue>,
        testid: impl Into<AttrValue>,
        value: impl ToString,
    ) -> Self {
        Self { label: label.into(), testid: testid.into(), value: value.to_string(), unit: None }
    }

    /// Renders the input. `parse` returns the edit for a text, or else says what is allowed.
    pub(super) fn render(
        self,
        dispatch: &Callback<Command>,
        parse: impl Fn(&str) -> Result<Edit, &'static str> + 'static,
    ) -> Html {
        let Self { label, testid, value, unit } = self;
        let name = label.clone();
        let onchange = dispatch.reform(move |event: Event| {
            let text = input_text(event);
            match parse(text.trim()) {
                Ok(edit) => Command::Edit(edit),
                Err(allowed) => {
                    Command::ShowNotice(format!("{name}: enter {allowed}, not “{text}”."))
                }
            }
        });
        let onblur = restore_on_blur(value.clone());
        // A search result can cause a render while the user types.
        let value = focused_text(&testid).unwrap_or(value);
        html! {
            <label class="field">
                <span class="label">{ label }</span>
                <span class="number-box">
                    <input type="text" autocomplete="off" spellcheck="false" data-testid={testid}
                        {value} {onchange} {onblur} />
                    if let Some(unit) = unit { <span class="unit">{ unit }</span> }
                </span>
            </label>
        }
    }
}

/// Renders an input for the string at `path`. The drawing follows each keystroke, and text that is
/// rejected stays in the field.
pub(super) fn text_field(
    app: &App,
    dispatch: &Callback<Command>,
    label: &'static str,
    testid: &'static str,
    path: Path,
    value: &str,
) -> Html {
    let rejection = app.panels.field_error.as_ref().filter(|error| error.path == path);
    let rejected_text = rejection.map(|error| error.text.clone());

    let edit = move |event: &Event| {
        let text = input_text(event);
        Edit::Value(path.clone(), ValueEdit::Put(text.trim().into()))
    };
    let preview = edit.clone();
    let oninput = dispatch.reform(move |event: InputEvent| Command::Preview(preview(&event)));
    let dispatch = dispatch.clone();
    let onchange = Callback::from(move |event: Event| {
        // The previews hold the beginning of the text, which must not stay if the whole is invalid.
        dispatch.emit(Command::Cancel);
        dispatch.emit(Command::Edit(edit(&event)));
    });

    // A render must not replace what the user is typing, or what they still have to correct.
    let text = focused_text(testid).or(rejected_text).unwrap_or_else(|| value.to_owned());
    html! {
        <label class="field">
            <span class="label">{ label }</span>
            <input type="text" class="text-box" autocomplete="off" spellcheck="false"
                data-testid={testid} value={text} aria-invalid={rejection.map(|_| "true")} {oninput}
                {onchange} />
        </label>
    }
}

/// Renders the input for the name of a client, a replica or a resource.
pub(super) fn name_field(app: &App, dispatch: &Callback<Command>, owner: Tab, name: &str) -> Html {
    let path = owner.path(app.scenario()).key("name");
    html! {
        <>
            { text_field(app, dispatch, "Name", "name", path, name) }
            if let Some(error) = name_error(app) {
                <p class="error" role="alert" data-testid="error">{ &error.message }</p>
            }
        </>
    }
}

/// Returns the error of a name that was typed into the code panel.
pub(super) fn name_error(app: &App) -> Option<&FieldError> {
    app.panels.field_error.as_ref().filter(|error| error.path.last_key() == "name")
}

/// Renders an input for the whole number at `path`.
pub(super) fn amount_field(input: Input, path: Path, dispatch: &Callback<Command>) -> Html {
    input.render(dispatch, move |text| {
        let amount: i64 = text.parse().or(Err("a whole number"))?;
        Ok(Edit::Value(path.clone(), ValueEdit::Put(Value::from(amount))))
    })
}

/// Renders an input for the seconds at `path`, which may be negative.
pub(super) fn offset_field(
    label: &'static str,
    testid: &'static str,
    by: Offset,
    path: Path,
    dispatch: &Callback<Command>,
) -> Html {
    let sign = if by.micros() < 0 { "-" } else { "" };
    let seconds = describe::format_seconds(Duration::from_micros(by.micros().unsigned_abs()));
    let input = Input { unit: Some("s"), ..Input::new(label, testid, format!("{sign}{seconds}")) };
    input.render(dispatch, move |text| {
        let sign = if text.starts_with(['-', '−']) { "-" } else { "" };
        let size = describe::parse_duration_input(text.trim_start_matches(['+', '-', '−']))
            .or(Err("seconds, such as 5 or -5"))?;
        Ok(Edit::Value(path.clone(), ValueEdit::Put(format!("{sign}{size}").into())))
    })
}
