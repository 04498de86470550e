//! Hands the report to someone else as Markdown, or to CI as a check.

use crate::app::command::Command;
use crate::app::panels::{Card, CopyAttempt, PanelState};
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::dialogs::{copy, select_on_focus};
use crate::ui::widgets::{click, close_dialog, dialog};
use crate::web;
use yew::prelude::*;

/// Returns the finished report as Markdown, with its link unless the page has no address.
fn markdown(context: &PageContext) -> Option<String> {
    let app = &context.settled;
    let report = context.explorer.reports.finished()?;
    let url = app.scenario_url(&context.base_url).ok().filter(|_| !web::is_standalone());
    Some(report.to_markdown(url.as_deref()))
}

/// Renders the buttons "Check it in CI" and "Copy as Markdown".
pub(crate) fn actions(context: &PageContext) -> Html {
    let panels = &context.settled.panels.layout;
    let text = markdown(context);
    let is_copied = match &panels.copied {
        Some(attempt) => attempt.succeeded && Some(&attempt.text) == text.as_ref(),
        None => false,
    };
    let oncopy = text.map(|text| copy_handler(text, panels, &context.dispatch));

    // The button says "Copied" until it loses the focus.
    let forget_copy = panels.update(|panels| panels.copied = None);
    let onblur = is_copied.then(|| context.dispatch.reform(move |_| forget_copy.clone()));
    let open_check = panels.update(|panels| panels.card = Some(Card::CiCheck));
    html! {
        <>
            <button type="button" class="button" data-testid="to-ci"
                onclick={click(&context.dispatch, open_check)}>{ "Check it in CI" }</button>
            <button type="button" class="button copy-markdown" data-testid="copy-markdown"
                disabled={oncopy.is_none()} onclick={oncopy} {onblur}>
                <span aria-live="polite">
                    { if is_copied { "Copied" } else { "Copy as Markdown" } }
                </span>
            </button>
        </>
    }
}

/// Returns a click handler that copies the Markdown, or shows it if the browser refuses.
fn copy_handler(
    markdown: String,
    panels: &PanelState,
    dispatch: &Callback<Command>,
) -> Callback<MouseEvent> {
    let success = CopyAttempt { text: markdown.clone(), succeeded: true };
    let confirm = panels.update(|panels| panels.copied = Some(success));
    let show = panels.update(|panels| panels.card = Some(Card::Markdown));
    let on_result =
        dispatch.reform(move |is_copied| if is_copied { confirm.clone() } else { show.clone() });
    Callback::from(move |_| copy(markdown.clone(), on_result.clone()))
}

/// Renders the dialog that shows the Markdown if the browser refuses to copy it.
pub(crate) fn markdown_dialog(app: &App, context: &PageContext) -> Html {
    let close = close_dialog(app);
    let content = html! {
        <>
            <p>{ "The browser blocked clipboard access. Select the text and copy it manually." }</p>
            <textarea class="copy" rows="12" readonly=true aria-label="The report as Markdown"
                data-testid="markdown" value={markdown(context).unwrap_or_default()}
                onfocus={select_on_focus()} />
        </>
    };
    dialog("The report as Markdown", "sheet", &context.dispatch, close, content)
}
