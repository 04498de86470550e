//! Fields for the selected fault's start and duration.

use crate::app::edit::{Moment, Period, fault_time};
use crate::app::{Command, Edit, FaultEdit, ShownScenario};
use crate::ui::control::inspector::moment;
use crate::ui::control::{TimeField, time_field};
use crate::ui::panel::{Icon, click, icon_button};
use yew::prelude::*;

pub(super) fn fields(shown: &ShownScenario, dispatch: &Callback<Command>, index: usize) -> Html {
    let fault = shown.scenario.faults.get(index);
    let Some((_, duration)) = fault.and_then(fault_time) else { return Html::default() };
    let run_info = &shown.plan().run_info;
    let info = run_info.faults.iter().rfind(|info| info.index == index);
    let has_duration = info.is_none_or(|info| !info.is_instantaneous);
    let preview = dispatch.reform(move |duration| {
        Command::Preview(Edit::Fault(index, FaultEdit::Duration(Some(duration))))
    });
    let period = Period::Fault(index);
    let duration = TimeField {
        placeholder: "to the end".to_owned(),
        ..TimeField::new("lasts", "fault-length", duration)
    };
    html! {
        <>
            { moment::field(shown, dispatch, ("starts", "fault-start"), Moment::Start(period)) }
            if has_duration {
                { moment::field(shown, dispatch, ("ends", "fault-end"), Moment::End(period)) }
                { time_field(duration, preview, dispatch) }
            }
            { icon_button("fault-remove", "Remove the fault", "Remove the fault (Del)", Icon::TRASH,
                click(dispatch, Command::Edit(Edit::RemoveFault(index)))) }
        </>
    }
}
