//! "What happened, step by step": the story of the run, or every event on request.

use super::AppProps;
use super::editable::editable;
use crate::ui::explanation::{EventListProps, event_list};
use crate::ui::widgets::{
    CurrentEventProps, click, current_event, event_filter, on_toggle, step_buttons,
};
use leaseline_draw::part::part;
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

fn content(AppProps { app, dispatch }: &AppProps) -> Html {
    let run = app.shown().run();
    let panels = &app.panels.layout;
    let list = EventListProps {
        run: run.clone(),
        filter: panels.all_events.then(|| panels.filter.clone()),
        unfolded: app.viewport.is_unfolded(),
        playhead: app.viewport.visible_playhead(),
        playing: app.is_in_playback(),
        dispatch: dispatch.clone(),
    };
    let event = CurrentEventProps {
        run: run.clone(),
        playhead: app.viewport.playhead,
        highlighted: app.viewport.highlighted,
    };
    let toggle = panels.update(|panels| panels.all_events = !panels.all_events);
    let summary = app.document.version().summary();
    // The summary of an incident already appears below the timeline.
    let has_summary = app.scenario().source.is_none() && (app.settings.edit || !summary.is_empty());
    let summary = editable(app, "summary", summary, "Add a summary", dispatch);
    html! {
        <section class="card events" aria-label="Events">
            if has_summary { <p class="summary">{ summary }</p> }
            <label class="all-events">
                <input type="checkbox" data-testid="all-events" checked={panels.all_events}
                    onclick={click(dispatch, toggle)} />
                { "Show every event" }
            </label>
            if panels.all_events {
                { event_filter(&run.plan.run_info, panels, dispatch) }
                <div class="row">{ step_buttons(dispatch) }{ part(event, current_event) }</div>
            }
            { part(list, event_list) }
        </section>
    }
}
