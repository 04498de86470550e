//! Switches.

use crate::app::{Command, Edit, Switch, SwitchButton};
use crate::ui::widgets::click;
use leaseline::scenario::ViewMode;
use yew::prelude::*;

/// Renders the fencing switch.
pub(crate) fn fencing_switch(is_on: bool, dispatch: &Callback<Command>) -> Html {
    html! {
        <button type="button" class="switch" role="switch" data-testid="fencing"
            aria-checked={is_on.to_string()}
            onclick={click(dispatch, Command::Edit(Edit::Fencing(!is_on)))}>
            <span class="track" aria-hidden="true"><i /></span>
            <span>{ "Fencing" }</span>
        </button>
    }
}

/// Renders the switch that adds the lock's messages, or Raft's, to the drawing.
pub(crate) fn messages_switch(current: ViewMode, dispatch: &Callback<Command>) -> Html {
    let is_on = current == ViewMode::Detailed;
    let other = if is_on { ViewMode::Simple } else { ViewMode::Detailed };
    html! {
        <button type="button" class="button view-switch" data-testid="messages"
            aria-pressed={is_on.to_string()} onclick={click(dispatch, Command::SetView(other))}>
            { "Messages" }
        </button>
    }
}

/// Renders a switch as a row of buttons, with the selected option pressed.
pub(crate) fn option_switch(switch: &Switch, dispatch: &Callback<Command>) -> Html {
    let buttons = switch.options.iter().enumerate().map(|(index, SwitchButton { label, command })| {
        let pressed = if switch.selected == Some(index) { "true" } else { "false" };
        html! {
            <button type="button" aria-pressed={pressed} onclick={click(dispatch, command.clone())}>
                { label }
            </button>
        }
    });
    html! {
        <div class="option-switch" role="group" aria-label={switch.label.clone()}
            data-testid="switch">
            <b aria-hidden="true">{ &switch.label }</b>
            <span>{ for buttons }</span>
        </div>
    }
}
