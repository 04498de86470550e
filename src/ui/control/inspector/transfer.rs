//! Fields for the selected leader transfer.

use crate::app::{Command, Selection, ShownScenario, move_transfer, remove_transfer};
use crate::ui::control::{TimeField, time_field};
use crate::ui::panel::{Icon, click, icon_button};
use leaseline::time::{Duration, Instant};
use yew::prelude::*;

pub(super) fn fields(shown: &ShownScenario, dispatch: &Callback<Command>, index: usize) -> Html {
    let transfer = Selection::Transfer(index).transfer(&shown.scenario);
    let Some(transfer) = transfer else { return Html::default() };
    let at = TimeField {
        step: Duration::from_millis(10),
        ..TimeField::from_instant(
            "at",
            "transfer-at",
            Some(transfer.at),
            shown.plan().run_info.time,
        )
    };
    let preview = dispatch
        .reform(move |at: Duration| Command::Preview(move_transfer(index, Instant::ZERO + at)));
    html! {
        <>
            { time_field(at, preview, dispatch) }
            { icon_button("transfer-remove", "Remove the transfer", "Remove the transfer (Del)", Icon::TRASH,
                click(dispatch, Command::Edit(remove_transfer(index)))) }
        </>
    }
}
