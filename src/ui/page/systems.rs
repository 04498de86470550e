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
    let ready = use_state(|| (None::<Rc<Scenario>>, Vec::new()));
    let is_open = app.panels.layout.card == Some(Card::Systems);
    let wanted = is_open.then(|| app.document.version().scenario.clone());
    let replays = if ready.0 == wanted { ready.1.clone() } else { Vec::new() };
    let (done, setter) = (replays.clone(), ready.setter());
    use_effect_with((wanted, replays.len()), move |(wanted, n)| {
        let next = wanted.clone().zip(System::ALL.get(*n)).map(|(scenario, system)| {
            let pending = Pending::start();
            Timeout::new(0, move || {
                let mut replays = done;
                replays.push(Replay::new(&scenario, *system));
                setter.set((Some(scenario), replays));
                drop(pending);
            })
        });
        move || drop(next)
    });
    replays
}
