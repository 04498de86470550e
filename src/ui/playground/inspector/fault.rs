//! The settings of a fault, a leader transfer and a clock jump.

use super::{Fields, moment, put_duration};
use crate::app::command::Command;
use crate::app::edit::selection::Selection;
use crate::app::edit::{Edit, FaultEdit, Moment, Period};
use crate::app::run::ShownScenario;
use crate::app::state::App;
use crate::ui::playground::code::client::ClientEditor;
use crate::ui::playground::fields::offset_field;
use crate::ui::playground::fields::text_field;
use crate::ui::widgets::{TimeField, click, time_field, toggle};
use leaseline_engine::scenario::{Fault, print};
use leaseline_engine::trace::FaultInfo;
use yew::prelude::*;

/// Returns the description of the scenario's fault at `index`, unless it is a fault of a message.
///
/// A fault of the lock service can compile to several timed faults. The last one stands for it.
pub(super) fn info(shown: &ShownScenario, index: usize) -> Option<&FaultInfo> {
    shown.plan().run_info.faults.iter().rfind(|info| info.index == index)
}

/// Returns the fields of the scenario's fault at `index`.
pub(super) fn fields(app: &App, dispatch: &Callback<Command>, index: usize) -> Fields {
    let shown = app.shown();
    // A fault of a message has no time. It is edited through that message.
    let Some(time) = shown.scenario.faults.get(index).and_then(Fault::time) else {
        return Fields::default();
    };
    let period = Period::Fault(index);
    let start_field =
        |label| moment::field(shown, dispatch, label, "fault-start", Moment::Start(period));
    if info(shown, index).is_some_and(|info| info.is_instantaneous) {
        let usual = html! { <>{ start_field("at") }{ size_field(app, dispatch, index) }</> };
        return Fields { usual, ..Fields::default() };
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
                { size_field(app, dispatch, index) }
                { clean_switch(shown, dispatch, index) }
            </>
        },
        more: moment::field(shown, dispatch, "Ends at", "fault-end", Moment::End(period)),
    }
}

/// Renders the input for the size of a fault, if it has one besides its duration.
fn size_field(app: &App, dispatch: &Callback<Command>, index: usize) -> Html {
    let path = Selection::Fault(index).path(app.scenario());
    match app.scenario().faults[index] {
        Fault::Slow { one_way, .. } => {
            let field = TimeField::new("messages take", "fault-size", Some(one_way));
            time_field(field, put_duration(dispatch, path.key("slow").key("one_way")), dispatch)
        }
        Fault::Service { by: Some(by), .. } => {
            offset_field("by", "jump-by", by, path.key("by"), dispatch)
        }
        _ => Html::default(),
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
    let edit = Edit::Fault(index, FaultEdit::Clean(!is_clean));
    toggle("Clean shutdown", "fault-clean", is_clean, click(dispatch, Command::Edit(edit)))
}

pub(super) fn transfer_fields(
    shown: &ShownScenario,
    dispatch: &Callback<Command>,
    index: usize,
) -> Fields {
    let usual = moment::field(shown, dispatch, "at", "transfer-at", Moment::Transfer(index));
    Fields { usual, ..Fields::default() }
}

/// Returns the fields of a client's clock jump at `index`.
pub(super) fn clock_jump_fields(
    app: &App,
    dispatch: &Callback<Command>,
    client: usize,
    index: usize,
) -> Fields {
    let scenario = app.scenario();
    let path = Selection::ClockJump { client, index }.path(scenario);
    let json = print(scenario);
    let at = path.key("at").get(&json).and_then(|value| value.as_str()).unwrap_or_default();
    let by = scenario.clients[client].clock.steps[index].by;
    let usual = html! {
        <>
            { text_field(app, dispatch, "at", "jump-at", path.key("at"), at) }
            { offset_field("by", "jump-by", by, path.key("by"), dispatch) }
            if scenario.group.is_none() {
                <span class="line-break" />
                { ClientEditor::new(app, client, dispatch).clock_menu(app) }
            }
        </>
    };
    Fields { usual, ..Fields::default() }
}
