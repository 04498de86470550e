//! The list of writes below the timeline.

use crate::app::{App, Command, Selection, WriteEntry, write_entries};
use crate::ui::widgets::click;
use leaseline::sim::sort::SortCompact as _;
use leaseline::trace::describe::TimeFormat;
use leaseline_draw::part::part;
use leaseline_draw::render::sign_icon;
use leaseline_draw::view::Sign;
use yew::prelude::*;

/// The number of writes that are listed without folding.
const MAX_UNFOLDED: usize = 4;
/// The maximum number of writes to render.
const MAX_LISTED: usize = 200;

#[derive(PartialEq)]
struct EntryProps {
    entry: WriteEntry,
    time: TimeFormat,
    can_edit: bool,
    dispatch: Callback<Command>,
}

/// Renders the writes. A long list is folded to those that did not simply succeed.
pub(super) fn writes(app: &App, dispatch: &Callback<Command>) -> Html {
    let run = app.shown().run();
    let mut entries = write_entries(run);
    // During playback, list only the writes that have happened.
    if app.now().is_some() {
        entries.retain(|entry| entry.at <= app.viewport.playhead);
    }

    let count = entries.len();
    let is_long = count > MAX_UNFOLDED;
    let is_unfolded = app.panels.layout.all_writes;
    // In a folded list, the button that unfolds it takes the place of one write.
    let max_listed = if is_long && !is_unfolded { MAX_UNFOLDED - 1 } else { MAX_LISTED };
    if count > max_listed {
        // Keep the most important writes, and then restore the chronological order.
        entries.sort_compact_by_key(WriteEntry::rank);
        entries.truncate(max_listed);
        entries.sort_compact_by_key(|entry| entry.at);
    }

    let items = entries.into_iter().map(|entry| {
        let props = EntryProps {
            entry,
            time: run.plan.run_info.time,
            can_edit: app.settings.edit,
            dispatch: dispatch.clone(),
        };
        html! { <li>{ part(props, write) }</li> }
    });

    let toggle_label = if is_unfolded {
        "Show fewer".to_owned()
    } else if count > MAX_LISTED {
        format!("Show {MAX_LISTED} of {count}")
    } else {
        format!("Show all {count}")
    };
    let toggle = app.panels.layout.update(|panels| panels.all_writes = !is_unfolded);
    let empty_text = if app.now().is_some() { "None yet" } else { "None" };
    html! {
        <section class="writes" aria-labelledby="writes-title" data-testid="writes">
            <h2 id="writes-title">{ "Writes" }</h2>
            <ul>
                { for items }
                if count == 0 { <li class="none">{ empty_text }</li> }
                if is_unfolded && count > MAX_LISTED {
                    <li class="none">{ format!("… and {} more", count - MAX_LISTED) }</li>
                }
                if is_long {
                    <li>
                        <button type="button" class="quiet-button" data-testid="all-writes"
                            aria-expanded={is_unfolded.to_string()}
                            onclick={click(dispatch, toggle)}>
                            { toggle_label }
                        </button>
                    </li>
                }
            </ul>
        </section>
    }
}

fn write(EntryProps { entry, time, can_edit, dispatch }: &EntryProps) -> Html {
    let class = match entry.sign {
        Some(Sign::Accepted) => "is-accepted",
        Some(Sign::Late) => "is-late",
        Some(Sign::Harmful) => "is-harmful",
        Some(_) => "is-rejected",
        None if entry.unsent_reason.is_some() => "is-missing",
        None => "is-undecided",
    };
    let command = if *can_edit {
        Command::Select(Some(Selection::Message(entry.message)))
    } else {
        Command::SetPlayhead(entry.at)
    };
    html! {
        <button type="button" class={classes!("write", class)} onclick={click(dispatch, command)}>
            { for entry.sign.map(sign_icon) }
            <span>
                <b>{ &entry.outcome }</b>{ " " }{ &entry.sender }
                if let Some(reason) = &entry.unsent_reason {
                    { format!(": {reason}") }
                } else {
                    { " " }<span class="time">{ "at " }{ time.instant(entry.at) }</span>
                }
            </span>
        </button>
    }
}
