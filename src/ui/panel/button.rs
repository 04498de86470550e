//! Buttons and click handlers.

use crate::app::Command;
use crate::ui::panel::{Icon, icon};
use leaseline::id::RecordId;
use leaseline::time::Instant;
use yew::prelude::*;

/// Returns a click handler that dispatches `command`.
pub(crate) fn click(dispatch: &Callback<Command>, command: Command) -> Callback<MouseEvent> {
    dispatch.reform(move |_| command.clone())
}

/// Returns a click handler that moves the playhead to a record and highlights it.
pub(crate) fn show_record(
    dispatch: &Callback<Command>,
    at: Instant,
    record: Option<RecordId>,
) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |_| {
        dispatch.emit(Command::SetPlayhead(at));
        dispatch.emit(Command::Highlight(record));
    })
}

/// Renders an icon-only button, which is disabled if `onclick` is `None`.
pub(crate) fn icon_button(
    testid: &'static str,
    label: &'static str,
    title: impl Into<Option<&'static str>>,
    symbol: Icon,
    onclick: impl Into<Option<Callback<MouseEvent>>>,
) -> Html {
    let onclick = onclick.into();
    html! {
        <button type="button" class="plain" data-testid={testid} aria-label={label} title={title.into()}
            disabled={onclick.is_none()} {onclick}>{ icon(symbol) }</button>
    }
}
