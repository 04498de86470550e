//! The settings of a fault, a leader transfer and a clock jump.

use super::{Fields, moment, text_field};
use crate::app::edit::{Moment, Period};
use crate::app::{App, Command, Edit, FaultEdit, Path, ShownScenario};
use crate::ui::widgets::{TimeField, click, time_field};
use leaseline::scenario::{Fault, print};
use leaseline::trace::FaultInfo;
use yew::prelude::*;

/// Returns the description of the scenario's fault at `index`, unless it is a fault of a message.
///
/// A fault of the lock service can compile to several timed faults. The last one stands for it.
pub(super) fn info(shown: &ShownScenario, index: usize) -> Option<&FaultInfo> {
    shown.plan().run_info.faults.iter().rfind(|info| info.index == index)
}

/// Returns the fields of the scenario's fault at `index`.
pub(super) fn fields(shown: &ShownScenario, dispatch: &Callback<Command>, index: usize) -> Fields {
    // A fault of a message has no time. It is edited through that message.
    let Some(time) = shown.scenario.faults.get(index).and_then(Fault::time) else {
        return Fields::default();
    };
    let period = Period::Fault(index);
    let start_field =
        |label| moment::field(shown, dispatch, label, "fault-start", Moment::Start(period));
    if info(shown, index).is_some_and(|info| info.is_instantaneous) {
        return Fields { usual: start_field("at"), ..Fields::default() };
    }

    // A fault without a duration is permanent.
    let set_duration = move |duration| Edit::Fault(index, FaultEdit::Duration(duration));
    let preview = dispatch.reform(move |duration| Command::Preview(set_duration(Some(duration))));
    let duration_field = TimeField {
        // With its label, an empty field reads "for ever".
        placeholder: "ever".to_owned(),
        on_clear: time.duration.map(|_| set_duration(None)),
        ..TimeField::new("for", "fault-length", time.duration)
    };
    Fields {
        usual: html! {
            <>
                { start_field("from") }
                { time_field(duration_field, preview, dispatch) }
                { clean_switch(shown, dispatch, index) }
            </>
        },
        more: moment::field(shown, dispatch, "Ends at", "fault-end", Moment::End(period)),
    }
}

/// Renders the choice between a crash and a clean shutdown, if the fault can be either.
fn clean_switch(shown: &ShownScenario, dispatch: &Callback<Command>, index: usize) -> Html {
    let scenario = &shown.scenario;
    // Only the client of a lock service can shut down cleanly.
    let can_shut_down = |name: &str| {
        scenario.group.is_none() && scenario.clients.iter().any(|client| client.name == name)
    };
    let is_clean = match scenario.faults.get(index) {
        Some(Fault::Crash { process, .. }) if can_shut_down(process) => false,
        Some(Fault::Shutdown { .. }) => true,
        _ => return Html::default(),
    };
    let toggle = Command::Edit(Edit::Fault(index, FaultEdit::Clean(!is_clean)));
    html! {
        <button type="button" class="switch" role="switch" data-testid="fault-clean"
            aria-checked={is_clean.to_string()} onclick={click(dispatch, toggle)}>
            <span class="track" aria-hidden="true"><i /></span>
            <span>{ "Clean shutdown" }</span>
        </button>
    }
}

pub(super) fn transfer_fields(
    shown: &ShownScenario,
    dispatch: &Callback<Command>,
    index: usize,
) -> Fields {
    let usual = moment::field(shown, dispatch, "at", "transfer-at", Moment::Transfer(index));
    Fields { usual, ..Fields::default() }
}

/// Returns the fields of the clock jump at `path`.
pub(super) fn clock_jump_fields(app: &App, dispatch: &Callback<Command>, path: &Path) -> Fields {
    let json = print(app.scenario());
    let field = |key: &'static str, testid| {
        let path = path.key(key);
        let value = path.get(&json).and_then(|value| value.as_str()).unwrap_or_default();
        text_field(app, dispatch, key, testid, path.clone(), value)
    };
    Fields {
        usual: html! { <>{ field("at", "jump-at") }{ field("by", "jump-by") }</> },
        ..Fields::default()
    }
}
