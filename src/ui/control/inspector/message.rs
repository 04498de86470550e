//! What the network does to the selected message.

use crate::app::edit::faults;
use crate::app::{Command, Edit, MessageEdit, Shown};
use crate::ui::control::inspector::toggle;
use crate::ui::control::{TimeField, time_field};
use crate::ui::panel::click;
use leaseline::protocol::MessageName;
use leaseline::time::Duration;
use yew::prelude::*;

/// How much later a copy of a message arrives.
const AGAIN: Duration = Duration::from_seconds(1);

pub(super) fn fields(shown: &Shown, act: &Callback<Command>, message: MessageName) -> Html {
    let scenario = &shown.scenario;
    if !message.can_be_named() {
        return Html::default();
    }
    let faults = faults(scenario, message);
    let edit = |edit| click(act, Command::Edit(Edit::Message(message, edit)));
    let preview =
        act.reform(move |by| Command::Preview(Edit::Message(message, MessageEdit::Delay(by))));
    let again = if faults.again.is_some() { None } else { Some(AGAIN) };
    let delay = TimeField::new("delayed by", "message-delay", Some(faults.delay));
    html! {
        <>
            { time_field(delay, preview, act) }
            { toggle("Lost", "message-lost", faults.lost, edit(MessageEdit::Lost(!faults.lost))) }
            { toggle("Arrives twice", "message-again", faults.again.is_some(),
                edit(MessageEdit::Again(again))) }
        </>
    }
}
