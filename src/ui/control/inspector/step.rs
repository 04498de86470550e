//! Fields for the selected step of a client's program.

use crate::app::edit::{Moment, WorkBefore, work_before};
use crate::app::{Command, Edit, Path, ShownScenario, ValueEdit};
use crate::ui::control::inspector::{amount_field, moment};
use crate::ui::control::{TimeField, time_field};
use crate::ui::panel::{Icon, click, icon, icon_button};
use leaseline::client::OpKind;
use leaseline::id::StepId;
use leaseline::scenario::{Scenario, step_path};
use serde_json::json;
use yew::prelude::*;

pub(super) fn fields(
    shown: &ShownScenario,
    dispatch: &Callback<Command>,
    client: usize,
    step: StepId,
) -> Html {
    let scenario = &shown.scenario;
    let work = scenario.clients.get(client).and_then(|client| work_before(client, step));
    let Some(preceding) = work else { return Html::default() };
    let preview = dispatch
        .reform(move |duration| Command::Preview(Edit::WorkBefore { client, step, duration }));
    let Some(path) = path(scenario, client, step) else { return Html::default() };
    let click = |path: Path, edit| click(dispatch, Command::Edit(Edit::Value(path, edit)));
    let work_field = TimeField::new("starts after", "step-work-before", Some(preceding.duration()));
    let is_numeric = |index: usize| {
        scenario.resources.get(index).is_some_and(|resource| resource.initial.is_some())
    };
    let amount = match shown.plan().clients[client].program.get(step.index()).map(|op| &op.kind) {
        Some(OpKind::Write(write)) if is_numeric(write.to.index()) => {
            amount_field("adds", "step-add", (path.key("write").key("add"), write.add), dispatch)
        }
        _ => Html::default(),
    };
    html! {
        <>
            if matches!(preceding, WorkBefore::Start(_)) {
                { moment::field(shown, dispatch, ("starts at", "step-work-before"), Moment::ClientStart(client)) }
            } else {
                { time_field(work_field, preview, dispatch) }
                { moment::field(shown, dispatch, ("at", "step-at"), Moment::Step(client, step)) }
            }
            { amount }
            <button type="button" class="button" data-testid="step-insert" title="Insert a step before this one"
                onclick={click(path.clone(), ValueEdit::Insert(json!({ "work": "1s" })))}>
                { icon(Icon::PLUS) }{ "Insert step" }
            </button>
            { icon_button("step-remove", "Remove the step", "Remove the step", Icon::TRASH,
                click(path, ValueEdit::Remove)) }
        </>
    }
}

/// Returns the step's path in the scenario's JSON.
fn path(scenario: &Scenario, client: usize, step: StepId) -> Option<Path> {
    let indices = step_path(scenario.clients.get(client)?, step)?;
    let mut path = Path::default().key("clients").item(client);
    for (depth, index) in indices.into_iter().enumerate() {
        if depth > 0 {
            path = path.key("repeat");
        }
        path = path.key("steps").item(index);
    }
    Some(path)
}
