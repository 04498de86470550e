//! Fields for the selected fault's start and duration.

use crate::app::edit::fault_time;
use crate::app::{Command, Edit, FaultEdit, ShownScenario};
use crate::ui::control::{TimeField, time_field};
use crate::ui::panel::{Icon, click, icon_button};
use leaseline::time::{Duration, Instant};
use yew::prelude::*;

pub(super) fn fields(shown: &ShownScenario, dispatch: &Callback<Command>, index: usize) -> Html {
    let fault = shown.scenario.faults.get(index);
    let Some((at, duration)) = fault.and_then(fault_time) else { return Html::default() };
    let run_info = &shown.plan().run_info;
    let info = run_info.faults.iter().rfind(|info| info.index == index);
    let has_duration = info.is_none_or(|info| !info.is_instantaneous);
    let preview = |to_edit: fn(Duration) -> FaultEdit| {
        dispatch.reform(move |value| Command::Preview(Edit::Fault(index, to_edit(value))))
    };
    let start =
        TimeField::from_instant("starts", "fault-start", Some(at), shown.plan().run_info.time);
    let duration = TimeField {
        placeholder: "to the end".to_owned(),
        ..TimeField::new("lasts", "fault-length", duration)
    };
    html! {
        <>
            { time_field(start, preview(|at| FaultEdit::Move(Instant::ZERO + at)), dispatch) }
            if has_duration {
                { time_field(duration, preview(|duration| FaultEdit::Duration(Some(duration))), dispatch) }
            }
            { icon_button("fault-remove", "Remove the fault", "Remove the fault (Del)", Icon::TRASH,
                click(dispatch, Command::Edit(Edit::RemoveFault(index)))) }
        </>
    }
}
