//! The selected fault: when it begins and how long it lasts.

use crate::app::edit::fault_time;
use crate::app::{Command, Edit, FaultEdit, Shown};
use crate::ui::control::{TimeField, time_field};
use crate::ui::panel::{Picture, click, icon_button};
use leaseline::time::{Duration, Instant};
use yew::prelude::*;

pub(super) fn fields(shown: &Shown, act: &Callback<Command>, place: usize) -> Html {
    let fault = shown.scenario.faults.get(place);
    let Some((at, length)) = fault.and_then(fault_time) else { return Html::default() };
    let run_info = &shown.plan().run_info;
    let info = run_info.faults.iter().rfind(|info| info.place == place);
    let lasts = info.is_none_or(|info| !info.instant);
    let preview = |make: fn(Duration) -> FaultEdit| {
        act.reform(move |value| Command::Preview(Edit::Fault(place, make(value))))
    };
    let start =
        TimeField::of_instant("begins", "fault-start", Some(at), shown.plan().run_info.time);
    let length = TimeField {
        placeholder: "to the end".to_owned(),
        ..TimeField::new("lasts", "fault-length", length)
    };
    html! {
        <>
            { time_field(start, preview(|at| FaultEdit::Move(Instant::ZERO + at)), act) }
            if lasts {
                { time_field(length, preview(|length| FaultEdit::Length(Some(length))), act) }
            }
            { icon_button("fault-remove", "Remove the fault", "Remove the fault (Del)", Picture::BIN,
                click(act, Command::Edit(Edit::RemoveFault(place)))) }
        </>
    }
}
