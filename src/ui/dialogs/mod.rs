//! The dialogs: Share, Open, the check for CI, help and the text editor.

mod ci;
mod copy;
mod figure;
mod help;
mod open;
mod ready;
mod share;
mod text;

pub(crate) use ci::ci_dialog;
pub(crate) use copy::{copy, select_on_focus};
pub(crate) use help::help;
pub(crate) use open::OpenDialog;
pub(crate) use share::share_dialog;
pub(crate) use text::{TEXT_FIELD_ID, TextEditorProps, problem_item, text_editor};

use crate::web;
use yew::prelude::*;

/// Renders advice for a page whose downloads may be discarded without an error.
pub(crate) fn blocked_download_notice() -> Html {
    html! {
        if web::may_block_downloads() == Some(true) {
            <p class="warnings" data-testid="download-notice">
                { "This page is in a frame or sandbox, which may block downloads. If no file \
                   appears, copy a link with Share and open it in a new tab." }
            </p>
        }
    }
}
