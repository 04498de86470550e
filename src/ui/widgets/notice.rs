//! Notices that the user can dismiss.

use crate::app::state::App;
use crate::ui::widgets::{Icon, icon};
use crate::web::session;
use yew::prelude::*;

/// What to do if a part of the site cannot be loaded. An upgrade removes the files that an open tab
/// still refers to. `www/export.js` and `www/system-card.js` give the same advice.
pub(crate) const RELOAD_ADVICE: &str =
    "Check your connection and reload the page, because the site may have been updated.";

/// Renders a banner with one paragraph per line and a close button.
pub(crate) fn notice_bar(text: &str, ondismiss: Callback<MouseEvent>) -> Html {
    html! {
        <div class="notice passing" role="alert">
            <div>{ for text.lines().map(|line| html! { <p>{ line }</p> }) }</div>
            <button type="button" class="plain" onclick={ondismiss} aria-label="Dismiss">
                { icon(Icon::CLOSE) }
            </button>
        </div>
    }
}

/// Renders a warning if the user has changes that the browser refuses to store.
pub(crate) fn unsaved_warning(app: &App) -> Html {
    html! {
        if app.document.is_edited() && session::is_unsaved() {
            <p class="warnings" role="alert" data-testid="unsaved">
                { "This browser or frame does not let Leaseline store your changes. To keep \
                   them, choose Save as JSON in the ⋯ menu, or copy a link with Share." }
            </p>
        }
    }
}
