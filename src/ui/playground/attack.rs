//! The buttons that put one of the search's harmful schedules on the timeline.

use crate::app::command::Command;
use crate::app::describe::typeset;
use crate::app::edit::Edit;
use crate::app::place::Place;
use crate::app::playground::attack::attack;
use crate::ui::navigation::follow;
use crate::web;
use leaseline_analysis::explore::TestedAssumption;
use leaseline_draw::Shared;
use leaseline_engine::{Rating, Scenario};
use leaseline_worker::DesignState;
use yew::prelude::*;

/// The id of the popover that lists a protected design's assumptions.
pub(super) const ASSUMPTIONS_ID: &str = "assumptions";

#[derive(PartialEq)]
pub(super) struct AttackProps {
    pub scenario: Shared<Scenario>,
    /// The result of searching `scenario`.
    pub design: Shared<DesignState>,
    pub dispatch: Callback<Command>,
}

/// Renders Attack for a harmless run. A protected design can be attacked only through its assumptions.
pub(super) fn attacks(props: &AttackProps) -> Html {
    let AttackProps { scenario, design, dispatch } = props;
    if design.conclusion.rating == Rating::Protected {
        return html! {
            <>
                if !design.conclusion.assumes.is_empty() {
                    <button type="button" class="button" popovertarget={ASSUMPTIONS_ID}
                        data-testid="attack-assumptions">{ "Attack" }</button>
                }
                <div id={ASSUMPTIONS_ID} popover="auto" class="card drop-menu"
                    data-testid="assumptions">
                    <b>{ "No timing breaks this design, as long as" }</b>
                    <ul>{ for design.conclusion.assumes.iter().map(|it| assumption(props, it)) }</ul>
                    <a href="?page=check" onclick={follow(dispatch, Command::GoTo(Place::Check))}>
                        { "See the full report" }
                    </a>
                </div>
            </>
        };
    }

    let harmful = design.conclusion.attack.as_ref().map(|attack| &attack.scenario);
    let summary = "Attack kept your design and chose the pauses and faults.";
    html! {
        if let Some(edit) = harmful.and_then(|harmful| attack(scenario, harmful, summary)) {
            <button type="button" class="button primary" data-testid="attack"
                title="Show a schedule in which this design does harm"
                onclick={launch(edit, dispatch)}>{ "Attack" }</button>
        }
    }
}

fn assumption(props: &AttackProps, assumption: &TestedAssumption) -> Html {
    let sentence = typeset(&assumption.sentence);
    let summary = format!("This run breaks the assumption that {sentence}.");
    let edit = assumption
        .counterexample
        .as_ref()
        .and_then(|harmful| attack(&props.scenario, harmful, &summary));
    html! {
        <li>
            <span class="grow">{ &sentence }</span>
            if let Some(edit) = edit {
                <button type="button" class="button" data-testid={format!("break-{}", assumption.id)}
                    aria-label={format!("Break it: {sentence}")}
                    onclick={launch(edit, &props.dispatch)}>{ "Break it" }</button>
            } else if !assumption.is_simulated {
                <small>{ "Not simulated" }</small>
            } else {
                <small>{ if props.design.is_done { "No example" } else { "Attacking…" } }</small>
            }
        </li>
    }
}

/// Returns the click handler for an attack. Its button disappears, so the timeline takes the focus.
fn launch(edit: Edit, dispatch: &Callback<Command>) -> Callback<MouseEvent> {
    dispatch.reform(move |_| {
        if let Some(stage) = web::find(".editor > .stage") {
            web::focus_closest(&stage);
        }
        Command::Edit(edit.clone())
    })
}
