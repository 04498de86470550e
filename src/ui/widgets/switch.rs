//! Switches.

use crate::app::command::Command;
use crate::ui::widgets::click;
use leaseline_engine::scenario::ViewMode;
use yew::prelude::*;

/// A choice among a few labeled options.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Switch {
    /// The name of the setting.
    pub label: String,
    /// The lane that the switch belongs to. `None` puts the switch above the drawing.
    pub lane: Option<String>,
    /// The options, in display order.
    pub options: Vec<SwitchButton>,
    /// The index of the current option.
    pub selected: Option<usize>,
}

/// One option of a [`Switch`].
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SwitchButton {
    pub label: String,
    /// The command that selects the option.
    pub command: Command,
}

impl Switch {
    /// Returns whether the options are just "off" and "on".
    pub(crate) fn is_toggle(&self) -> bool {
        self.options.iter().map(|option| option.label.as_str()).eq(["off", "on"])
    }
}

/// Renders a switch that is either on or off.
pub(crate) fn toggle(
    label: &str,
    testid: &'static str,
    is_on: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class="switch" role="switch" data-testid={testid}
            aria-checked={is_on.to_string()} {onclick}>
            <span class="track" aria-hidden="true"><i /></span>
            <span>{ label }</span>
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

/// Renders a switch as a row of buttons, with the selected option pressed, or else as a toggle.
pub(crate) fn option_switch(switch: &Switch, dispatch: &Callback<Command>) -> Html {
    if switch.is_toggle() {
        let is_on = switch.selected == Some(1);
        let other = &switch.options[usize::from(!is_on)];
        return toggle(&switch.label, "switch", is_on, click(dispatch, other.command.clone()));
    }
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
