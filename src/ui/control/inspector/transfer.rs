//! The selected handing over: when a leader tells another replica to take over.

use crate::app::{Command, Selection, Shown, move_transfer, remove_transfer};
use crate::ui::control::{TimeField, time_field};
use crate::ui::panel::{Picture, click, icon_button};
use leaseline::time::{Duration, Instant};
use yew::prelude::*;

pub(super) fn fields(shown: &Shown, act: &Callback<Command>, place: usize) -> Html {
    let transfer = Selection::Transfer(place).transfer(&shown.scenario);
    let Some(transfer) = transfer else { return Html::default() };
    let at = TimeField {
        step: Duration::from_millis(10),
        ..TimeField::of_instant("at", "transfer-at", Some(transfer.at), shown.plan().run_info.time)
    };
    let preview =
        act.reform(move |at: Duration| Command::Preview(move_transfer(place, Instant::ZERO + at)));
    html! {
        <>
            { time_field(at, preview, act) }
            { icon_button("transfer-remove", "Do not hand over", "Do not hand over (Del)", Picture::BIN,
                click(act, Command::Edit(remove_transfer(place)))) }
        </>
    }
}
