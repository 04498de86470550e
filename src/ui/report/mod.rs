//! "Check my design": the report on whether the design is safe in every run, and whether work
//! continues.

mod answer;
mod availability;
mod checklist;
mod form;
mod map;
mod read_modes;
mod remedies;

use crate::app::App;
use crate::ui::page::PageContext;
use leaseline_worker::DesignState;
use std::rc::Rc;
use yew::prelude::*;

pub(super) use answer::{answer_icon, current_answer};
pub(super) use availability::{AvailabilityResults, worst_case_bar};

/// Renders the design on the left and the findings about it on the right.
pub(super) fn report(app: &App, context: &PageContext) -> Html {
    let PageContext { settled, explorer, dispatch, .. } = context;
    let has_failed = explorer.retry.is_some();
    let is_finished = explorer.design.as_ref().is_some_and(|state| state.remedies.is_some());
    let is_busy = !is_finished && !has_failed;
    let state = if has_failed { Some(Rc::default()) } else { explorer.finished.clone() };
    html! {
        <main class="report">
            <h1 class="hidden">{ "Check my design" }</h1>
            <form::DesignColumn app={settled.clone()} {dispatch} />
            <div class="findings-column" aria-busy={is_busy.to_string()} data-testid="results">
                { worst_case_bar(settled, dispatch) }
                <div class="summaries">
                    { answer::summary(settled, explorer, dispatch) }
                    { availability::summary(&explorer.availability) }
                </div>
                if let Some(state) = state {
                    { sections(app, context, &state, is_busy) }
                } else {
                    <p class="waiting">{ "Looking for what breaks the design, and for what fixes it…" }</p>
                }
            </div>
        </main>
    }
}

/// Renders everything below the two answers. The results of a search appear all at once, so that
/// they do not keep pushing the later sections down. Until then, the outdated ones keep their place.
fn sections(app: &App, context: &PageContext, state: &DesignState, is_outdated: bool) -> Html {
    let PageContext { settled, explorer, dispatch, .. } = context;
    html! {
        <>
            <div class="evidence" inert={is_outdated}>
                if !app.is_bare_worst_case() { { answer::evidence(settled, state, dispatch) } }
                { remedies::remedies(state, dispatch) }
            </div>
            <div>{ read_modes::read_modes(settled.shown(), dispatch) }</div>
            { availability::figures(&explorer.availability, dispatch) }
            <div class="appendix">
                { availability::ttl_chart(settled, &explorer.availability, dispatch) }
                if app.scenario().group.is_none() {
                    { map::safety_map(app, explorer.map.as_ref(), explorer.design.as_deref(), dispatch) }
                    { checklist::checklist(settled.shown(), dispatch) }
                }
                { answer::search_summary(state) }
            </div>
        </>
    }
}
