//! Buttons and click handlers.

use crate::app::command::Command;
use crate::ui::widgets::{Icon, icon};
use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::time::Instant;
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

/// Renders an icon-only button, which is disabled if `onclick` is `None`. It then keeps the focus.
///
/// `label` is for screen readers, and `tooltip` appears on hover.
pub(crate) fn icon_button(
    testid: &'static str,
    label: &'static str,
    tooltip: impl Into<Option<&'static str>>,
    symbol: Icon,
    onclick: impl Into<Option<Callback<MouseEvent>>>,
) -> Html {
    let onclick = onclick.into();
    html! {
        <button type="button" class="plain" data-testid={testid} aria-label={label}
            title={tooltip.into()} aria-disabled={onclick.is_none().then_some("true")} {onclick}>
            { icon(symbol) }
        </button>
    }
}

/// Renders the button that closes a popover or a sheet.
pub(crate) fn close_button(testid: &'static str, onclick: Callback<MouseEvent>) -> Html {
    let tooltip = None;
    icon_button(testid, "Close", tooltip, Icon::CLOSE, onclick)
}
