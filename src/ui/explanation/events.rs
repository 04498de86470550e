//! The list of events, a text equivalent of the timeline.

use crate::app::command::Command;
use crate::app::describe;
use crate::app::panels::Filter;
use crate::app::run::Run;
use crate::ui::widgets::show_record;
use leaseline_draw::Shared;
use leaseline_engine::{Instant, RecordId};
use yew::prelude::*;

/// The maximum number of events to render.
const MAX_LINES: usize = 400;

/// Properties of [`event_list`].
#[derive(Clone, PartialEq)]
pub(crate) struct EventListProps {
    pub run: Shared<Run>,
    /// What to select from all events, or `None` for the story.
    pub filter: Option<Filter>,
    /// Whether repeated requests get one line each.
    pub unfolded: bool,
    /// The position of the playhead, if it is visible.
    pub playhead: Option<Instant>,
    /// Whether playback is running, which hides later events.
    pub playing: bool,
    pub dispatch: Callback<Command>,
}

struct Line<'a> {
    at: Instant,
    record: RecordId,
    text: &'a str,
}

/// Renders the events. Clicking one moves the playhead to it.
pub(crate) fn event_list(props: &EventListProps) -> Html {
    let run = &props.run;
    let run_info = &run.plan.run_info;
    let mut lines: Vec<_> = match &props.filter {
        Some(filter) => {
            let rows = run.visible_events(props.unfolded).rows.iter();
            let matches = rows.filter(|row| filter.matches(row));
            matches
                .map(|row| Line { at: row.at, record: row.first_record, text: &row.text })
                .collect()
        }
        None => run
            .story()
            .iter()
            .map(|it| Line { at: it.at, record: it.record, text: &it.text })
            .collect(),
    };
    let reached_count = lines.partition_point(|line| Some(line.at) <= props.playhead);
    let current = lines[..reached_count].last().map(|line| line.at);
    if props.playing {
        lines.truncate(reached_count);
    }

    let items = lines.iter().take(MAX_LINES).map(|line| {
        let onclick = show_record(&props.dispatch, line.at, Some(line.record));
        html! {
            <li>
                <button type="button" {onclick} aria-current={(current == Some(line.at)).then_some("step")}>
                    <span class="time">{ describe::instant(run_info, line.at) }</span>
                    <span>{ describe::typeset(&describe::sentence_case(run_info, line.text)) }</span>
                </button>
            </li>
        }
    });
    let omitted = lines.len().saturating_sub(MAX_LINES);
    html! {
        <>
            <ol class="event-list" data-testid="event-table">{ for items }</ol>
            if omitted > 0 {
                <p class="none">{ format!("… and {omitted} more.") }</p>
            }
        </>
    }
}
