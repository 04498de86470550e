//! Runs the scenario with each lock service, yielding between runs to keep the page responsive.

use crate::app::{App, Card, Replay};
use crate::ui::pending::Pending;
use gloo_timers::callback::Timeout;
use leaseline::lease::System;
use leaseline::scenario::Scenario;
use std::rc::Rc;
use yew::prelude::*;

/// Returns the runs completed so far while the comparison dialog is open.
#[hook]
pub(super) fn use_replays(app: &App) -> Vec<Replay> {
    let cache = use_state(|| (None::<Rc<Scenario>>, Vec::new()));
    let is_open = app.panels.layout.card == Some(Card::Systems);
    let current_scenario = is_open.then(|| app.document.version().scenario.clone());
    let replays = if cache.0 == current_scenario { cache.1.clone() } else { Vec::new() };
    let (completed_replays, setter) = (replays.clone(), cache.setter());
    use_effect_with((current_scenario, replays.len()), move |(current_scenario, replay_count)| {
        let next = current_scenario.clone().zip(System::ALL.get(*replay_count)).map(
            |(scenario, system)| {
                let pending = Pending::start();
                Timeout::new(0, move || {
                    let mut replays = completed_replays;
                    replays.push(Replay::new(&scenario, *system));
                    setter.set((Some(scenario), replays));
                    drop(pending);
                })
            },
        );
        move || drop(next)
    });
    replays
}
