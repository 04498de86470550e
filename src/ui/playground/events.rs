//! The Events tab: what the example is about, and then its story, or every event on request.

use super::editable::editable;
use crate::app::command::Command;
use crate::app::state::App;
use crate::ui::explanation::{EventListProps, event_list};
use crate::ui::widgets::{CurrentEventProps, click, current_event, event_filter, step_buttons};
use leaseline_draw::part::part;
use yew::prelude::*;

pub(super) fn events(app: &App, dispatch: &Callback<Command>) -> Html {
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
    html! {
        <div class="events" data-testid="story">
            { summary(app, dispatch) }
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
        </div>
    }
}

/// Renders the scenario's summary, and its source if it has one.
fn summary(app: &App, dispatch: &Callback<Command>) -> Html {
    let version = app.document.version();
    let Some(source) = &app.scenario().source else {
        let text = editable(app, "summary", version.summary(), "Add a summary", dispatch);
        return html! {
            if app.settings.edit || !version.summary().is_empty() { <p class="summary">{ text }</p> }
        };
    };
    // A scenario can come from anyone, so do not link to other schemes, such as `javascript:`.
    let url = source.url.clone().filter(|url| url.starts_with("http"));
    html! {
        <p class="summary" data-testid="incident">
            { editable(app, "summary", &version.shared_scenario().summary, "No summary.", dispatch) }
            { " Source: " }
            <a href={url} target="_blank" rel="noopener">{ &source.label }</a>
        </p>
    }
}
