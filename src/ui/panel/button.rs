//! Buttons and what they do.

use crate::app::Command;
use crate::ui::panel::{Picture, icon};
use leaseline::id::RecordNo;
use leaseline::time::Instant;
use yew::prelude::*;

/// A click that gives a command.
pub(crate) fn click(act: &Callback<Command>, command: Command) -> Callback<MouseEvent> {
    act.reform(move |_| command.clone())
}

/// A click that moves the playhead to a record and highlights it.
pub(super) fn show_record(
    act: &Callback<Command>,
    at: Instant,
    record: Option<RecordNo>,
) -> Callback<MouseEvent> {
    let act = act.clone();
    Callback::from(move |_| {
        act.emit(Command::SetPlayhead(at));
        act.emit(Command::PointAt(record));
    })
}

/// A button that shows only an icon. Without `onclick` it is disabled.
pub(crate) fn icon_button(
    testid: &'static str,
    label: &'static str,
    title: impl Into<Option<&'static str>>,
    picture: Picture,
    onclick: impl Into<Option<Callback<MouseEvent>>>,
) -> Html {
    let onclick = onclick.into();
    html! {
        <button type="button" class="plain" data-testid={testid} aria-label={label} title={title.into()}
            disabled={onclick.is_none()} {onclick}>{ icon(picture) }</button>
    }
}
