//! "Edit as text": the scenario's JSON, in a sheet beside the timeline.

use crate::app::command::Command;
use crate::app::document::source::SourceText;
use crate::ui::dialogs::{TextEditorProps, text_editor};
use crate::ui::widgets::{click, close_button};
use leaseline_draw::part::part;
use yew::prelude::*;

pub(super) fn source_sheet(
    source: &SourceText,
    status: Option<&'static str>,
    dispatch: &Callback<Command>,
) -> Html {
    let props = TextEditorProps { source: source.clone(), status, dispatch: dispatch.clone() };
    let close = dispatch.reform(|()| Command::CloseText);
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            close.emit(());
        }
    };
    html! {
        <aside class="source-sheet" aria-labelledby="source-title" {onkeydown}>
            <div class="card-head">
                <h2 id="source-title">{ "Edit as text" }</h2>
                { close_button("close-text", click(dispatch, Command::CloseText)) }
            </div>
            { part(props, text_editor) }
        </aside>
    }
}
