//! Runs the scenario with each lock service, yielding between runs to keep the page responsive.

use crate::app::{App, Card, SystemRun};
use crate::ui::pending::Pending;
use gloo_timers::callback::Timeout;
use leaseline::model::service::System;
use leaseline::scenario::Scenario;
use std::rc::Rc;
use yew::prelude::*;

/// The runs of one scenario, in the order of `System::ALL`.
#[derive(Default)]
struct CompletedRuns {
    scenario: Option<Rc<Scenario>>,
    runs: Vec<SystemRun>,
}

/// Returns the runs completed so far while the comparison dialog is open.
#[hook]
pub(super) fn use_system_runs(app: &App) -> Vec<SystemRun> {
    let completed = use_state(CompletedRuns::default);
    let is_open = app.panels.layout.card == Some(Card::Systems);
    let scenario = is_open.then(|| app.document.version().scenario.clone());
    let runs = if completed.scenario == scenario { completed.runs.clone() } else { Vec::new() };

    // Each run causes a render, whose effect schedules the next run.
    let earlier_runs = runs.clone();
    let setter = completed.setter();
    use_effect_with((scenario, runs.len()), move |(scenario, _)| {
        let timer =
            scenario.clone().and_then(|scenario| schedule_next_run(scenario, earlier_runs, setter));
        move || drop(timer)
    });
    runs
}

/// Schedules the run with the first lock service that `runs` lacks, if there is one.
fn schedule_next_run(
    scenario: Rc<Scenario>,
    mut runs: Vec<SystemRun>,
    setter: UseStateSetter<CompletedRuns>,
) -> Option<Timeout> {
    let system = *System::ALL.get(runs.len())?;
    let pending = Pending::start();
    // A timer without a delay lets the browser handle input before the run.
    Some(Timeout::new(0, move || {
        runs.push(SystemRun::new(&scenario, system));
        setter.set(CompletedRuns { scenario: Some(scenario), runs });
        drop(pending);
    }))
}
