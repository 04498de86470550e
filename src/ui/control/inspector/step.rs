//! The selected step of a client's program.

use crate::app::edit::{WorkBefore, work_before};
use crate::app::{Command, Edit, Path, Shown, ValueEdit};
use crate::ui::control::{TimeField, time_field};
use crate::ui::panel::{Picture, click, icon, icon_button};
use leaseline::id::StepNo;
use leaseline::scenario::{Scenario, step_place};
use serde_json::json;
use yew::prelude::*;

pub(super) fn fields(shown: &Shown, act: &Callback<Command>, client: usize, step: StepNo) -> Html {
    let scenario = &shown.scenario;
    let found = scenario.clients.get(client).and_then(|its| work_before(its, step));
    let Some(lead) = found else { return Html::default() };
    let label = match lead {
        WorkBefore::Start(_) => "starts at",
        WorkBefore::Work(_) | WorkBefore::Nothing => "begins after",
    };
    let preview =
        act.reform(move |length| Command::Preview(Edit::WorkBefore { client, step, length }));
    let Some(path) = path(scenario, client, step) else { return Html::default() };
    let click = |path: Path, edit| click(act, Command::Edit(Edit::Value(path, edit)));
    let before = TimeField::new(label, "step-work-before", Some(lead.length()));
    html! {
        <>
            { time_field(before, preview, act) }
            <button type="button" class="button" data-testid="step-insert" title="Put a step before this one"
                onclick={click(path.clone(), ValueEdit::Insert(json!({ "work": "1s" })))}>
                { icon(Picture::PLUS) }{ "Step before" }
            </button>
            { icon_button("step-remove", "Remove the step", "Remove the step", Picture::BIN,
                click(path, ValueEdit::Remove)) }
        </>
    }
}

/// The step's place in the scenario's JSON.
fn path(scenario: &Scenario, client: usize, step: StepNo) -> Option<Path> {
    let place = step_place(scenario.clients.get(client)?, step)?;
    let mut path = Path::default().key("clients").item(client);
    for (depth, at) in place.into_iter().enumerate() {
        if depth > 0 {
            path = path.key("repeat");
        }
        path = path.key("steps").item(at);
    }
    Some(path)
}
