//! A card over the page, with a title and a way out.

use crate::app::Command;
use crate::ui::panel::{Picture, click, icon};
use yew::prelude::*;

/// The id of the button that closes a card: it gets the focus when the card opens.
pub(crate) const CLOSE: &str = "close-card";

/// A card over the page. `close` closes it. Escape does, too, because the focus goes to its close button.
pub(crate) fn sheet(
    title: &'static str,
    testid: &'static str,
    act: &Callback<Command>,
    close: Command,
    children: Html,
) -> Html {
    let onclick = click(act, close.clone());
    let act = act.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.stop_propagation();
            act.emit(close.clone());
        }
    });
    html! {
        <div class="sheet card" role="dialog" aria-labelledby="sheet-title" data-testid={testid}
            {onkeydown}>
            <div class="card-head">
                <h2 id="sheet-title">{ title }</h2>
                <button id={CLOSE} type="button" class="plain" aria-label="Close" {onclick}>
                    { icon(Picture::CLOSE) }
                </button>
            </div>
            { children }
        </div>
    }
}
