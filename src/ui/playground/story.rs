//! "What happened, step by step": the causal chain, and its details.
//!
//! The chain is the list of events that led to the verdict. The details list every event.

use super::AppProps;
use super::editable::editable;
use crate::ui::explanation::{CausalChainProps, EventTableProps, causal_chain, event_table};
use crate::ui::widgets::{CurrentEventProps, current_event, on_toggle, step_buttons};
use leaseline_draw::part::part;
use leaseline_draw::render;
use yew::prelude::*;

/// The story, which is closed at first.
#[component]
pub(super) fn Story(props: &AppProps) -> Html {
    let AppProps { app, dispatch } = props;
    let is_open = app.panels.layout.story;
    // While it is closed, the story does not follow playback or typing.
    let rendered = use_mut_ref(|| props.clone());
    if is_open || !(app.viewport.playback.playing || app.document.is_previewing()) {
        rendered.replace(props.clone());
    }
    let ontoggle = on_toggle(&app.panels.layout, dispatch, |panels| &mut panels.story);
    let content = part(rendered.borrow().clone(), content);
    html! {
        <details class="story" data-testid="story" open={is_open} {ontoggle}>
            <summary data-testid="open-story">{ "What happened, step by step" }</summary>
            { content }
        </details>
    }
}

fn content(props: &AppProps) -> Html {
    html! { <div class="story-columns">{ why(props) }{ details(props) }</div> }
}

/// Renders the scenario's summary, the state of the data and the causal chain.
fn why(AppProps { app, dispatch }: &AppProps) -> Html {
    let run = app.shown().run();
    let playhead = app.viewport.visible_playhead();
    let is_reached = |at| playhead.is_some_and(|playhead| at <= playhead);
    let reached_count = run.story().iter().filter(|link| is_reached(link.at)).count();
    let chain = CausalChainProps {
        shown: app.shown().clone(),
        current: reached_count.checked_sub(1),
        playing: app.is_in_playback(),
        dispatch: dispatch.clone(),
    };
    let summary = app.document.version().summary();
    // The summary of an incident already appears below the timeline.
    let has_summary = app.scenario().source.is_none() && (app.settings.edit || !summary.is_empty());
    let summary = editable(app, "summary", summary, "Add a summary", dispatch);
    let shows_cost = true;
    html! {
        <section class="card why" aria-label="Why">
            if has_summary { <p class="summary">{ summary }</p> }
            { render::summary(run, playhead, shows_cost) }
            { part(chain, causal_chain) }
        </section>
    }
}

/// Renders the event at the playhead and the table of events.
fn details(AppProps { app, dispatch }: &AppProps) -> Html {
    let run = app.shown().run();
    let unfolded = app.viewport.is_unfolded();
    let table = EventTableProps {
        run: run.clone(),
        unfolded,
        reached_count: run.visible_events(unfolded).steps_until(app.viewport.playhead),
        playing: app.is_in_playback(),
        panels: app.panels.layout.clone(),
        dispatch: dispatch.clone(),
    };
    let event = CurrentEventProps {
        run: app.shown().run().clone(),
        playhead: app.viewport.playhead,
        highlighted: app.viewport.highlighted,
    };
    html! {
        <section class="card details" aria-label="Details">
            <div class="row">{ step_buttons(dispatch) }{ part(event, current_event) }</div>
            { part(table, event_table) }
        </section>
    }
}
