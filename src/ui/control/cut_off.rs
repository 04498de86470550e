//! A note on a run that ended too early.

use crate::app::{Command, Shown};
use leaseline::time::Instant;
use yew::prelude::*;

/// Says who would still write, with a button that lets the run go on to the end.
pub(crate) fn cut_off(shown: &Shown, act: &Callback<Command>) -> Html {
    let Some(cut_off) = shown.cut_off() else { return Html::default() };
    let (act, edit) = (act.clone(), cut_off.edit.clone());
    let onclick = Callback::from(move |_: MouseEvent| {
        act.emit(Command::Edit(edit.clone()));
        // What the longer run shows is not to be pale.
        act.emit(Command::SetPlayhead(Instant::MAX));
    });
    html! {
        <p class="cut-off" data-testid="cut-off">
            <span>{ &cut_off.sentence }</span>
            <button type="button" class="button" data-testid="run-on" {onclick}>{ "Run to the end" }</button>
        </p>
    }
}
