//! The menu that adds pauses and faults at the playhead.

use crate::app::{App, Command, additions};
use crate::ui::control::{Choice, quiet_menu};
use leaseline::time::Instant;
use leaseline_draw::view::{fitting_tick, snap};
use yew::prelude::*;

pub(super) fn menu(app: &App, act: &Callback<Command>) -> Html {
    // Rounded, because a playhead that was stopped while playing can be anywhere.
    let whole = app.viewport.end.since(Instant::ZERO);
    // At the end nothing can happen any more.
    let at = if app.viewport.playhead < app.viewport.end {
        app.viewport.playhead
    } else {
        Instant::ZERO + whole.divided_by(2)
    };
    let start = snap(at, fitting_tick(whole));
    let additions = additions(app, start);
    let choices = additions.iter().map(|it| {
        let choice = Choice::new(it.word.clone(), it.label.clone());
        if it.has_instant {
            choice.in_group(format!("At {}", app.shown().plan().run_info.time.instant(start)))
        } else {
            choice
        }
    });
    let choices = [Choice::new("", "Add…")].into_iter().chain(choices).collect();
    let act = act.clone();
    let onchoose = Callback::from(move |word: String| {
        let Some(chosen) = additions.iter().find(|it| it.word == word) else { return };
        act.emit(Command::Edit(chosen.edit.clone()));
        if chosen.selects.is_some() {
            act.emit(Command::Select(chosen.selects));
        }
    });
    quiet_menu("Add a pause or a fault", "add", "", choices, onchoose)
}
