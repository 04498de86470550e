//! The menu that selects the item to edit, as an alternative to clicking in the timeline.

use crate::app::{
    Command, PauseRef, Selection, ShownScenario, describe, editable_processes, process_name,
};
use crate::ui::control::{Choice, compact_menu};
use leaseline::id::ProcessId;
use yew::prelude::*;

/// Renders the menu. A selected item that is not normally listed, such as a message, comes first.
pub(super) fn menu(
    shown: &ShownScenario,
    selected: Option<Selection>,
    dispatch: &Callback<Command>,
) -> Html {
    let mut targets = targets(shown);
    if let Some(selected) =
        selected.filter(|selected| targets.iter().all(|(target, _)| target != selected))
    {
        targets.insert(0, (selected, name(shown, selected)));
    }
    let index = targets.iter().position(|(target, _)| Some(*target) == selected);
    let choices = targets.iter().enumerate();
    let mut choices: Vec<_> =
        choices.map(|(index, (_, name))| Choice::new(index.to_string(), name.clone())).collect();
    if index.is_none() {
        choices.insert(0, Choice::new("", "Nothing selected"));
    }
    let value = index.map_or_else(String::new, |index| index.to_string());
    let onchoose = dispatch.reform(move |index: String| {
        let entry = index.parse().ok().and_then(|index: usize| targets.get(index));
        Command::Select(entry.map(|(target, _)| *target))
    });
    compact_menu("Edit", "selected", &value, choices, onchoose)
}

/// Lists the lanes, pauses, faults and leader transfers. The lock service is a single entry,
/// because its nodes have no lanes of their own.
fn targets(shown: &ShownScenario) -> Vec<(Selection, String)> {
    let mut targets = Vec::new();
    for process in editable_processes(&shown.scenario) {
        targets.push(Selection::Process(process));
        let pause = |index| Selection::Pause(PauseRef { process, index });
        targets.extend((0..shown.scenario.pauses(process).len()).map(pause));
    }
    targets.push(Selection::Service);
    targets.extend((0..shown.scenario.resources.len()).map(Selection::Resource));
    targets.extend((0..shown.scenario.faults.len()).map(Selection::Fault));
    targets.retain(|target| target.exists_in(&shown.scenario));
    let transfers = shown.scenario.group.iter().flat_map(|group| 0..group.transfers.len());
    targets.extend(transfers.map(Selection::Transfer));
    targets.into_iter().map(|target| (target, name(shown, target))).collect()
}

/// Returns the display name of a selectable item.
fn name(shown: &ShownScenario, target: Selection) -> String {
    let (scenario, run_info) = (&shown.scenario, &shown.plan().run_info);
    let process = |index| process_name(scenario, index);
    match target {
        Selection::Pause(pause) => {
            let has_multiple = scenario.pauses(pause.process).len() > 1;
            let number =
                if has_multiple { format!("Pause {}", pause.index + 1) } else { "Pause".into() };
            format!("{number} of {}", process(pause.process))
        }
        Selection::Message(message) => message.format(process(message.client.index())),
        Selection::Step { client: index, step } => {
            let infos = run_info.steps.get(index);
            let kind =
                infos.and_then(|steps| steps.get(step.index())).map_or("step", |info| info.kind);
            format!("{}: {}, step {}", process(index), kind.replace('_', " "), step.0 + 1)
        }
        Selection::Fault(index) => {
            let info = run_info.faults.iter().rfind(|info| info.index == index);
            describe::capitalized(info.map_or("fault", |info| &info.description))
        }
        Selection::Transfer(_) => target.transfer(scenario).map_or_else(String::new, |transfer| {
            format!("Transfer from {} to {}", transfer.from, transfer.to)
        }),
        Selection::Process(index) if index < scenario.clients.len() => {
            describe::heading(run_info, ProcessId(index as u8))
        }
        Selection::Process(index) => format!("Replica {}", process(index)),
        Selection::Service => "Lock service".to_owned(),
        Selection::Resource(index) => describe::capitalized(
            scenario.resources.get(index).map_or("", |resource| resource.name.as_str()),
        ),
    }
}
