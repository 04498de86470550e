//! The menu that adds pauses and faults at the playhead.

use crate::app::{App, Command, additions};
use crate::ui::control::{Choice, compact_menu};
use leaseline::time::Instant;
use leaseline_draw::view::{snap, tick_for_range};
use yew::prelude::*;

pub(super) fn menu(app: &App, dispatch: &Callback<Command>) -> Html {
    let run_duration = app.viewport.end.since(Instant::ZERO);
    // Anything added at the end of the run would have no effect, so use the middle instead.
    let at = if app.viewport.playhead < app.viewport.end {
        app.viewport.playhead
    } else {
        Instant::ZERO + run_duration.divided_by(2)
    };
    // Playback can stop at any instant, so round to a tick.
    let start = snap(at, tick_for_range(run_duration));
    let additions = additions(app, start);
    let choices = additions.iter().map(|addition| {
        let choice = Choice::new(addition.test_id.clone(), addition.label.clone());
        if addition.is_timed {
            choice.in_group(format!("At {}", app.shown().plan().run_info.time.instant(start)))
        } else {
            choice
        }
    });
    let choices = [Choice::new("", "Add…")].into_iter().chain(choices).collect();
    let dispatch = dispatch.clone();
    let onchoose = Callback::from(move |value: String| {
        let Some(addition) = additions.iter().find(|addition| addition.test_id == value) else {
            return;
        };
        dispatch.emit(Command::Edit(addition.edit.clone()));
        if addition.selection.is_some() {
            dispatch.emit(Command::Select(addition.selection));
        }
    });
    compact_menu("Add a pause or a fault", "add", "", choices, onchoose)
}
