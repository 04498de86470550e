//! The fencing switch.

use crate::app::{Command, Edit, Shown};
use crate::ui::panel::click;
use yew::prelude::*;

/// Fencing on or off; where no resource can check tokens, disabled with the reason.
pub(crate) fn fencing_switch(shown: &Shown, act: &Callback<Command>) -> Html {
    let position = shown.fencing();
    let on = position.unwrap_or_default();
    let onclick = click(act, Command::Edit(Edit::Fencing(!on)));
    html! {
        <button type="button" class="switch" role="switch" data-testid="fencing"
            aria-checked={if on { "true" } else { "false" }} disabled={position.is_none()}
            title={shown.why_no_fencing()} {onclick}>
            <span>{ "Fencing" }</span>
            <span class="track" aria-hidden="true"><i /></span>
            <span class="position" aria-hidden="true">{ if on { "On" } else { "Off" } }</span>
        </button>
    }
}
