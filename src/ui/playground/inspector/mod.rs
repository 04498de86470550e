//! The settings of the selected item, as its popover shows them.
//!
//! Each submodule builds the [`Fields`] for one kind of item. A field *previews* its value while
//! the user types, so that the drawing follows, and commits it when the user is done. A `Path`
//! addresses a value in the scenario's JSON.

mod fault;
mod message;
pub(super) mod moment;
mod pause;

use super::fields::{Fields, amount_field, more_fields, put_duration, text_field};
use crate::app::command::Command;
use crate::app::describe;
use crate::app::edit::selection::Selection;
use crate::app::edit::tab::process_name;
use crate::app::run::ShownScenario;
use crate::app::state::App;
use crate::ui::widgets::click;
use yew::prelude::*;

/// Renders the settings of an item, and the button that removes it.
pub(super) fn inspector(app: &App, selection: Selection, dispatch: &Callback<Command>) -> Html {
    let shown = app.shown();
    let Fields { usual, more } = match selection {
        Selection::Pause(pause) => pause::fields(shown, dispatch, pause),
        Selection::Message(name) => message::fields(app, dispatch, name),
        Selection::Fault(index) => fault::fields(app, dispatch, index),
        Selection::Transfer(index) => fault::transfer_fields(shown, dispatch, index),
        Selection::ClockJump { client, index } => {
            fault::clock_jump_fields(app, dispatch, client, index)
        }
        Selection::Lane(_) => Fields::default(),
    };

    let removal = selection.removal(&shown.scenario);
    html! {
        <div key={format!("{selection:?}")} class="fields">
            { usual }
            if let Some(edit) = removal {
                <button type="button" class="button remove" data-testid="remove"
                    onclick={click(dispatch, Command::Edit(edit))}>{ "Remove" }</button>
            }
            if let Some(error) = &app.panels.notice {
                <p class="error" role="alert" data-testid="error">{ error }</p>
            }
            { more_fields(more) }
        </div>
    }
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
        Selection::Lane(tab) => tab.title(scenario),
    }
}
