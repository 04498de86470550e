//! The menu that says what is being edited: everything that can also be clicked in the timeline.

use crate::app::{Command, PauseRef, Selection, Shown, describe, editable_processes, process_name};
use crate::ui::control::{Choice, quiet_menu};
use leaseline::id::ProcessId;
use yew::prelude::*;

/// The menu. What is selected but not in its list, such as a message, stands first.
pub(super) fn menu(shown: &Shown, selected: Option<Selection>, act: &Callback<Command>) -> Html {
    let mut parts = parts(shown);
    if let Some(selected) = selected.filter(|it| parts.iter().all(|(part, _)| part != it)) {
        parts.insert(0, (selected, name(shown, selected)));
    }
    let place = parts.iter().position(|(part, _)| Some(*part) == selected);
    let choices = parts.iter().enumerate();
    let mut choices: Vec<_> =
        choices.map(|(n, (_, name))| Choice::new(n.to_string(), name.clone())).collect();
    if place.is_none() {
        choices.insert(0, Choice::new("", "Nothing selected"));
    }
    let value = place.map_or_else(String::new, |place| place.to_string());
    let onchoose = act.reform(move |place: String| {
        let chosen = place.parse().ok().and_then(|place: usize| parts.get(place));
        Command::Select(chosen.map(|(part, _)| *part))
    });
    quiet_menu("Edit", "selected", &value, choices, onchoose)
}

/// Each row with its pauses, and the faults. Nodes of a lock service have no rows of their own.
fn parts(shown: &Shown) -> Vec<(Selection, String)> {
    let mut parts = Vec::new();
    for process in editable_processes(&shown.scenario) {
        parts.push(Selection::Process(process));
        let pause = |place| Selection::Pause(PauseRef { client: process, place });
        parts.extend((0..shown.scenario.pauses(process).len()).map(pause));
    }
    parts.push(Selection::Service);
    parts.extend((0..shown.scenario.resources.len()).map(Selection::Resource));
    parts.extend((0..shown.scenario.faults.len()).map(Selection::Fault));
    parts.retain(|part| part.is_in(&shown.scenario));
    let transfers = shown.scenario.group.iter().flat_map(|group| 0..group.transfers.len());
    parts.extend(transfers.map(Selection::Transfer));
    parts.into_iter().map(|part| (part, name(shown, part))).collect()
}

/// What a part of the scenario is called.
fn name(shown: &Shown, part: Selection) -> String {
    let (scenario, run_info) = (&shown.scenario, &shown.plan().run_info);
    let process = |index| process_name(scenario, index);
    match part {
        Selection::Pause(pause) => {
            let several = scenario.pauses(pause.client).len() > 1;
            let number =
                if several { format!("Pause {}", pause.place + 1) } else { "Pause".into() };
            format!("{number} of {}", process(pause.client))
        }
        Selection::Message(message) => message.text(process(message.client.index())),
        Selection::Step { client: place, step } => {
            let infos = run_info.steps.get(place);
            let kind = infos.and_then(|steps| steps.get(step.index())).map_or("step", |it| it.kind);
            format!("{}: {}, step {}", process(place), kind.replace('_', " "), step.0 + 1)
        }
        Selection::Fault(place) => {
            let info = run_info.faults.iter().rfind(|info| info.place == place);
            describe::capitalized(info.map_or("fault", |info| &info.phrase))
        }
        Selection::Transfer(_) => part.transfer(scenario).map_or_else(String::new, |transfer| {
            format!("{} hands over to {}", transfer.from, transfer.to)
        }),
        Selection::Process(index) if index < scenario.clients.len() => {
            describe::heading(run_info, ProcessId(index as u8))
        }
        Selection::Process(index) => format!("Replica {}", process(index)),
        Selection::Service => "Lock service".to_owned(),
        Selection::Resource(place) => {
            describe::capitalized(scenario.resources.get(place).map_or("", |it| it.name.as_str()))
        }
    }
}
