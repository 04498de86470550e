//! Fields for the selected leader transfer.

use crate::app::edit::Moment;
use crate::app::{Command, ShownScenario, remove_transfer};
use crate::ui::control::inspector::moment;
use crate::ui::panel::{Icon, click, icon_button};
use yew::prelude::*;

pub(super) fn fields(shown: &ShownScenario, dispatch: &Callback<Command>, index: usize) -> Html {
    html! {
        <>
            { moment::field(shown, dispatch, ("at", "transfer-at"), Moment::Transfer(index)) }
            { icon_button("transfer-remove", "Remove the transfer", "Remove the transfer (Del)", Icon::TRASH,
                click(dispatch, Command::Edit(remove_transfer(index)))) }
        </>
    }
}
