//! Notices: errors and warnings.

use crate::ui::panel::{Icon, icon};
use yew::prelude::*;

/// Renders a banner with one paragraph per line. It has a close button if `ondismiss` is set.
pub(crate) fn notice_bar(text: &str, ondismiss: Option<Callback<MouseEvent>>) -> Html {
    html! {
        <div class={classes!("notice", ondismiss.is_some().then_some("passing"))} role="alert">
            <div>{ for text.lines().map(|line| html! { <p>{ line }</p> }) }</div>
            if let Some(onclick) = ondismiss {
                <button type="button" class="plain" {onclick} aria-label="Dismiss">
                    { icon(Icon::CLOSE) }
                </button>
            }
        </div>
    }
}
