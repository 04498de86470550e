//! Runs the scenario with each lock service, yielding between runs to keep the page responsive.

use crate::app::{App, Card, SystemRun};
use crate::ui::pending::Pending;
use gloo_timers::callback::Timeout;
use leaseline::model::service::System;
use leaseline::scenario::Scenario;
use std::rc::Rc;
use yew::prelude::*;

/// Returns the runs completed so far while the comparison dialog is open.
#[hook]
pub(super) fn use_system_runs(app: &App) -> Vec<SystemRun> {
    let cache = use_state(|| (None::<Rc<Scenario>>, Vec::new()));
    let is_open = app.panels.layout.card == Some(Card::Systems);
    let current_scenario = is_open.then(|| app.document.version().scenario.clone());
    let system_runs = if cache.0 == current_scenario { cache.1.clone() } else { Vec::new() };
    let completed_runs = system_runs.clone();
    let setter = cache.setter();
    use_effect_with((current_scenario, system_runs.len()), move |(current_scenario, run_count)| {
        let next =
            current_scenario.clone().zip(System::ALL.get(*run_count)).map(|(scenario, system)| {
                let pending = Pending::start();
                Timeout::new(0, move || {
                    let mut system_runs = completed_runs;
                    system_runs.push(SystemRun::new(&scenario, *system));
                    setter.set((Some(scenario), system_runs));
                    drop(pending);
                })
            });
        move || drop(next)
    });
    system_runs
}
