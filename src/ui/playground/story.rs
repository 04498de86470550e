//! "What happened, step by step": the causal chain, and the details of one instant.
//!
//! The chain is the list of events that led to the verdict. The details are tabs that describe the
//! run at the playhead.

use super::AppProps;
use crate::app::describe::typeset;
use crate::app::{App, Detail};
use crate::ui::explanation::{
    CausalChainProps, CodeCardsProps, EventTableProps, StateCardProps, causal_chain, code_cards,
    event_table, state_card,
};
use crate::ui::widgets::{CurrentEventProps, click, current_event, on_toggle, step_buttons};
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

/// Returns the scenario's summary, unless an edit or a variant may have made it outdated.
fn summary(app: &App) -> Option<&str> {
    let summary = &app.scenario().summary;
    let version = app.document.version();
    let is_changed = version.edited || version.variant.is_some();
    // A summary that was rewritten along with the change is still accurate.
    let is_original_text = version.source.document.scenario.summary == *summary;
    let is_outdated = is_changed && is_original_text;
    Some(summary.as_str()).filter(|text| !text.is_empty() && !is_outdated)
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
    // The summary of an incident already appears below the timeline.
    let summary = summary(app).filter(|_| app.scenario().source.is_none());
    let shows_cost = true;
    html! {
        <section class="card why" aria-label="Why">
            if let Some(summary) = summary { <p class="summary">{ typeset(summary) }</p> }
            { render::summary(run, playhead, shows_cost) }
            { part(chain, causal_chain) }
        </section>
    }
}

/// Renders the event at the playhead and the detail tabs.
fn details(props: &AppProps) -> Html {
    let AppProps { app, dispatch } = props;
    // A Raft group has no lock service, so it has no Code or State tab.
    let is_group = app.scenario().group.is_some();
    let is_available = |detail: &Detail| !is_group || *detail == Detail::Events;
    let active = Some(app.panels.layout.detail).filter(is_available).unwrap_or(Detail::Events);

    let tabs = Detail::ALL.into_iter().filter(is_available).map(|detail| {
        let label = detail.keyword();
        let onclick = click(dispatch, app.panels.layout.update(|panels| panels.detail = detail));
        html! {
            <button key={label} type="button" role="tab" class="plain" {onclick}
                aria-controls={format!("detail-{label}")}
                aria-selected={(detail == active).to_string()}
                data-testid={format!("open-{}", label.to_ascii_lowercase())}>
                { label }
            </button>
        }
    });
    let tab_panels = Detail::ALL.into_iter().filter(is_available).map(|detail| {
        let label = detail.keyword();
        html! {
            <div key={label} id={format!("detail-{label}")} role="tabpanel" aria-label={label}
                hidden={detail != active}>
                { tab_content(props, detail, detail == active) }
            </div>
        }
    });

    let event = CurrentEventProps {
        run: app.shown().run().clone(),
        playhead: app.viewport.playhead,
        highlighted: app.viewport.highlighted,
    };
    html! {
        <section class="card details" aria-label="Details">
            <div class="row">{ step_buttons(dispatch) }{ part(event, current_event) }</div>
            <div class="tabs" role="tablist" aria-label="Details">{ for tabs }</div>
            { for tab_panels }
        </section>
    }
}

/// Renders the content of a tab. The events stay in the DOM while hidden, so that they can
/// be looked up by id.
fn tab_content(AppProps { app, dispatch }: &AppProps, detail: Detail, is_active: bool) -> Html {
    let run = app.shown().run().clone();
    let at = app.viewport.playhead;
    let playing = app.is_in_playback();
    let panels = app.panels.layout.clone();
    let dispatch = dispatch.clone();
    match detail {
        Detail::Code if is_active => part(CodeCardsProps { run, at }, code_cards),
        Detail::State if is_active => {
            part(StateCardProps { run, at, panels, dispatch }, state_card)
        }
        Detail::Events => {
            let unfolded = app.viewport.is_unfolded();
            let reached_count = run.visible_events(unfolded).steps_until(at);
            let props = EventTableProps { run, unfolded, reached_count, playing, panels, dispatch };
            part(props, event_table)
        }
        _ => Html::default(),
    }
}
