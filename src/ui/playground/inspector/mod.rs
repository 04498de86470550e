//! The settings of the selected item, as its popover shows them.
//!
//! Each submodule builds the [`Fields`] for one kind of item. A field *previews* its value while
//! the user types, so that the drawing follows, and commits it when the user is done. A `Path`
//! addresses a value in the scenario's JSON.

mod client;
mod fault;
pub(super) mod group;
mod message;
mod moment;
mod pause;
mod resource;
pub(super) mod service;

use crate::app::{
    App, Command, Edit, Path, Selection, ShownScenario, ValueEdit, describe, process_name,
};
use crate::ui::widgets::{click, focused_text, input_text};
use leaseline::sim::id::ProcessId;
use serde_json::Value;
use yew::prelude::*;

/// The settings of an item.
#[derive(Default)]
struct Fields {
    /// The few that most users want.
    usual: Html,
    /// Those under "More".
    more: Html,
}

/// Renders the settings of an item, and the button that removes it.
pub(super) fn inspector(app: &App, selection: Selection, dispatch: &Callback<Command>) -> Html {
    let shown = app.shown();
    let Fields { usual, more } = match selection {
        Selection::Pause(pause) => pause::fields(shown, dispatch, pause),
        Selection::Message(name) => message::fields(app, dispatch, name),
        Selection::Fault(index) => fault::fields(shown, dispatch, index),
        Selection::Transfer(index) => fault::transfer_fields(shown, dispatch, index),
        Selection::ClockJump { .. } => {
            fault::clock_jump_fields(app, dispatch, &selection.path(&shown.scenario))
        }
        // The replicas are numbered after the clients.
        Selection::Process(process) if process >= shown.scenario.clients.len() => {
            group::replica_fields(app, dispatch, process)
        }
        Selection::Process(client) => client::fields(app, dispatch, client),
        Selection::Service => service::fields(app, dispatch),
        Selection::Resource(index) => resource::fields(app, dispatch, index),
    };

    let is_lane = selection.lane(shown).is_some();
    let removal = selection.removal(&shown.scenario);
    html! {
        <div key={format!("{selection:?}")}
            class={classes!("fields", is_lane.then_some("is-list"))}>
            { usual }
            if let Some(edit) = removal {
                <button type="button" class="button remove" data-testid="remove"
                    onclick={click(dispatch, Command::Edit(edit))}>{ "Remove" }</button>
            }
            if let Some(error) = &app.panels.notice {
                <p class="error" role="alert" data-testid="error">{ error }</p>
            }
            <details class="more">
                <summary data-testid="more-settings">{ "More" }</summary>
                <div class="fields is-list">
                    { more }
                    { all_settings_button(app, selection, dispatch) }
                </div>
            </details>
        </div>
    }
}

/// Renders the button that opens the setup form at an item, in the layouts that have the form.
fn all_settings_button(app: &App, selection: Selection, dispatch: &Callback<Command>) -> Html {
    if app.settings.is_embedded() || app.panels.layout.presenting {
        return Html::default();
    }
    let path = selection.path(app.scenario());
    let onclick =
        leave_for(dispatch, app.panels.layout.update(|panels| panels.settings = Some(path)));
    html! {
        <button type="button" class="button" data-testid="item-settings" {onclick}>
            { "All settings" }
        </button>
    }
}

/// Returns a click handler that closes the popover and runs `command`.
fn leave_for(dispatch: &Callback<Command>, command: Command) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |_| {
        dispatch.emit(Command::Select(None));
        dispatch.emit(command.clone());
    })
}

/// Returns the display name of an item.
pub(super) fn title(shown: &ShownScenario, selection: Selection) -> String {
    let scenario = &shown.scenario;
    let run_info = &shown.plan().run_info;
    let name = |process| process_name(scenario, process);
    match selection {
        Selection::Pause(pause) => match pause.get(scenario).and_then(|it| it.label.as_deref()) {
            Some(label) => format!("Pause, standing for: {label}"),
            None => format!("{}’s pause", name(pause.process)),
        },
        Selection::ClockJump { client, .. } => format!("{}’s clock jump", name(client)),
        Selection::Message(message) => describe::message(name(message.client.index()), message),
        Selection::Fault(index) => {
            let info = fault::info(shown, index);
            let name = info.map_or("fault", |info| &info.description);
            let name = describe::sentence_case(run_info, name);
            match info.and_then(|info| info.label.as_deref()) {
                Some(label) => format!("{name}, standing for: {label}"),
                None => name,
            }
        }
        Selection::Transfer(_) => {
            selection.transfer(scenario).map_or_else(String::new, |transfer| {
                format!("Transfer from {} to {}", transfer.from, transfer.to)
            })
        }
        Selection::Process(process) => describe::heading(run_info, ProcessId(process as u8)),
        Selection::Service => "Lock service".to_owned(),
        Selection::Resource(index) => describe::leading_name(&scenario.resources[index].name),
    }
}

/// Renders an input for the string at `path`. The drawing follows each keystroke, and text that is
/// rejected stays in the field.
fn text_field(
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
fn name_field(app: &App, dispatch: &Callback<Command>, owner: Selection, name: &str) -> Html {
    text_field(app, dispatch, "Name", "name", owner.path(app.scenario()).key("name"), name)
}

/// Renders a button that stays pressed while an option is on.
fn toggle(
    label: &'static str,
    testid: &'static str,
    is_pressed: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class="button" data-testid={testid} {onclick}
            aria-pressed={is_pressed.to_string()}>{ label }</button>
    }
}

/// Renders an input for the whole number at `path`. Emptying the input removes the key, and the
/// scenario parser reports invalid input.
fn amount_field(
    label: &'static str,
    testid: &'static str,
    path: Path,
    amount: Option<i64>,
    dispatch: &Callback<Command>,
) -> Html {
    let onchange = dispatch.reform(move |event: Event| {
        let edit = match input_text(event).trim() {
            "" => ValueEdit::Remove,
            text => ValueEdit::Put(text.parse::<i64>().map_or_else(|_| text.into(), Value::from)),
        };
        Command::Edit(Edit::Value(path.clone(), edit))
    });
    // A search result can cause a render while the user types.
    let value =
        focused_text(testid).or(amount.map(|amount| amount.to_string())).unwrap_or_default();
    html! {
        <label class="field">
            <span class="label">{ label }</span>
            <span class="number-box">
                <input type="text" autocomplete="off" data-testid={testid} {value} {onchange} />
            </span>
        </label>
    }
}
