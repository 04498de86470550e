//! Fields that delay, drop or duplicate the selected message.

use crate::app::edit::{Moment, message_faults};
use crate::app::{Command, Edit, MessageEdit, ShownScenario};
use crate::ui::control::inspector::{moment, toggle};
use crate::ui::control::{TimeField, time_field};
use crate::ui::panel::click;
use leaseline::protocol::MessageName;
use leaseline::time::Duration;
use yew::prelude::*;

/// The delay between a message and its duplicate.
const DUPLICATE_DELAY: Duration = Duration::from_seconds(1);

pub(super) fn fields(
    shown: &ShownScenario,
    dispatch: &Callback<Command>,
    message: MessageName,
) -> Html {
    let scenario = &shown.scenario;
    if !message.is_addressable() {
        return Html::default();
    }
    let faults = message_faults(scenario, message);
    let edit = |edit| click(dispatch, Command::Edit(Edit::Message(message, edit)));
    let preview = dispatch
        .reform(move |delay| Command::Preview(Edit::Message(message, MessageEdit::Delay(delay))));
    let duplicate = if faults.duplicate_after.is_some() { None } else { Some(DUPLICATE_DELAY) };
    let delay = TimeField::new("delayed by", "message-delay", Some(faults.delay));
    html! {
        <>
            if let Some(sending) = Moment::sending(message, shown.run()) {
                { moment::field(shown, dispatch, ("sent at", "message-sent"), sending) }
            }
            if !faults.lost {
                { moment::field(shown, dispatch, ("arrives at", "message-arrives"), Moment::Arrival(message)) }
            }
            { time_field(delay, preview, dispatch) }
            { toggle("Lost", "message-lost", faults.lost, edit(MessageEdit::Lost(!faults.lost))) }
            { toggle("Arrives twice", "message-again", faults.duplicate_after.is_some(),
                edit(MessageEdit::Duplicate(duplicate))) }
        </>
    }
}
