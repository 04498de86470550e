//! Notices that the user can dismiss.

use crate::ui::widgets::{Icon, icon};
use yew::prelude::*;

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
