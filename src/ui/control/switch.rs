//! The fencing switch.

use crate::app::{Command, Edit, ShownScenario};
use crate::ui::panel::click;
use yew::prelude::*;

/// Renders the fencing switch. If no resource can check tokens, it is disabled with a tooltip.
pub(crate) fn fencing_switch(shown: &ShownScenario, dispatch: &Callback<Command>) -> Html {
    let fencing = shown.fencing();
    let enabled = fencing.unwrap_or_default();
    let onclick = click(dispatch, Command::Edit(Edit::Fencing(!enabled)));
    html! {
        <button type="button" class="switch" role="switch" data-testid="fencing"
            aria-checked={if enabled { "true" } else { "false" }} disabled={fencing.is_none()}
            title={shown.no_fencing_reason()} {onclick}>
            <span>{ "Fencing" }</span>
            <span class="track" aria-hidden="true"><i /></span>
            <span class="position" aria-hidden="true">{ if enabled { "On" } else { "Off" } }</span>
        </button>
    }
}
