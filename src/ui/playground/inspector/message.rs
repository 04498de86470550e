//! The settings of a write, a read or another message.

use super::{Fields, amount_field, text_field};
use crate::app::command::Command;
use crate::app::edit::experiment::Experiment;
use crate::app::edit::program::{json_path, step_at};
use crate::app::edit::selection::sending_step;
use crate::app::edit::{Edit, MessageEdit, message_faults};
use crate::app::state::App;
use crate::ui::playground::code::client::ClientEditor;
use crate::ui::playground::fields::Input;
use crate::ui::widgets::{TimeField, click, time_field, toggle};
use leaseline_engine::scenario::{Action, step_path};
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::time::Duration;
use yew::prelude::*;

/// The delay between a message and its duplicate.
const DUPLICATE_DELAY: Duration = Duration::from_seconds(1);

pub(super) fn fields(app: &App, dispatch: &Callback<Command>, message: MessageName) -> Fields {
    let shown = app.shown();
    // The settings are stored as faults, and a fault cannot name every kind of message.
    if !message.is_addressable() {
        return Fields::default();
    }

    let faults = message_faults(&shown.scenario, message);
    let onclick = |edit| click(dispatch, Command::Edit(Edit::Message(message, edit)));
    let preview = dispatch
        .reform(move |delay| Command::Preview(Edit::Message(message, MessageEdit::Delay(delay))));
    let delay = TimeField::new("delayed by", "message-delay", Some(faults.delay));

    // Each switch reverses its current state.
    let is_duplicated = faults.duplicate_after.is_some();
    let duplicate = MessageEdit::Duplicate((!is_duplicated).then_some(DUPLICATE_DELAY));
    let lose = MessageEdit::Lost(!faults.lost);
    let repeat_delay = TimeField {
        min: Duration::from_millis(1),
        ..TimeField::new("after", "message-again-after", faults.duplicate_after)
    };
    let preview_repeat = dispatch.reform(move |after| {
        Command::Preview(Edit::Message(message, MessageEdit::Duplicate(Some(after))))
    });
    let usual = html! {
        <>
            { value_field(app, dispatch, message) }
            { time_field(delay, preview, dispatch) }
            <div class="switch-list">
                { experiments(app, dispatch, message) }
                { toggle("Lose it in the network", "message-dropped", faults.lost, onclick(lose)) }
                <div>
                    { toggle("Duplicate it", "message-again", is_duplicated, onclick(duplicate)) }
                    if is_duplicated { { time_field(repeat_delay, preview_repeat, dispatch) } }
                </div>
            </div>
        </>
    };

    Fields { usual, ..Fields::default() }
}

/// Renders the changes to its client's program that a write offers.
fn experiments(app: &App, dispatch: &Callback<Command>, message: MessageName) -> Html {
    let editor = ClientEditor::new(app, message.client.index(), dispatch);
    let check = Experiment::check_first(app.shown(), message);
    let start_over = Experiment::start_over(app.shown(), message);
    html! {
        <>
            { check.map(|it| editor.switch("Check the lease first", "check-first", it)) }
            { start_over.map(|it| editor.switch("Start over if rejected", "start-over", it)) }
        </>
    }
}

/// Renders the input for what a write stores, or adds to a number. Other messages have none.
fn value_field(app: &App, dispatch: &Callback<Command>, message: MessageName) -> Option<Html> {
    let scenario = app.scenario();
    let index = message.client.index();
    let client = scenario.clients.get(index)?;
    let step = sending_step(scenario, message)?;
    let written_step = step_at(client, &step_path(client, step)?)?;
    let Action::Write(write) = &written_step.action else { return None };

    let path = json_path(scenario, index, step)?.key("write");
    Some(match write.add {
        Some(amount) => {
            amount_field(Input::new("adds", "step-add", amount), path.key("add"), dispatch)
        }
        None => {
            text_field(app, dispatch, "writes", "message-value", path.key("value"), &write.value)
        }
    })
}
