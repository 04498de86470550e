//! The notice for a run that ended too early.

use crate::app::{Command, ShownScenario};
use leaseline::time::Instant;
use yew::prelude::*;

/// Renders a notice about unfinished writes, with a button that extends the run.
pub(crate) fn cut_off_notice(shown: &ShownScenario, dispatch: &Callback<Command>) -> Html {
    let Some(cut_off) = shown.cut_off() else { return Html::default() };
    let (dispatch, edit) = (dispatch.clone(), cut_off.edit.clone());
    let onclick = Callback::from(move |_: MouseEvent| {
        dispatch.emit(Command::Edit(edit.clone()));
        // Move the playhead to the new end, because events after the playhead are faded.
        dispatch.emit(Command::SetPlayhead(Instant::MAX));
    });
    html! {
        <p class="cut-off" data-testid="cut-off">
            <span>{ &cut_off.sentence }</span>
            <button type="button" class="button" data-testid="run-on" {onclick}>{ "Run to the end" }</button>
        </p>
    }
}
