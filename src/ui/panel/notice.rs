//! Notices: errors and warnings.

use crate::ui::panel::{Picture, icon};
use yew::prelude::*;

/// A bar across the page, with a paragraph for each line of the text. Without `ondismiss` it stays
/// as long as its reason.
pub(crate) fn notice_bar(text: &str, ondismiss: Option<Callback<MouseEvent>>) -> Html {
    html! {
        <div class={classes!("notice", ondismiss.is_some().then_some("passing"))} role="alert">
            <div>{ for text.lines().map(|line| html! { <p>{ line }</p> }) }</div>
            if let Some(onclick) = ondismiss {
                <button type="button" class="plain" {onclick} aria-label="Dismiss">
                    { icon(Picture::CLOSE) }
                </button>
            }
        </div>
    }
}
