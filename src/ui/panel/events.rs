//! The run as a table: the same content as the picture.

use crate::app::{Command, PanelState, Run, describe};
use crate::ui::panel::click;
use leaseline_draw::Shared;
use yew::prelude::*;

/// The most rows that are drawn; below them stands how many are left out.
const ROWS: usize = 400;

/// Properties of [`event_table`].
#[derive(Clone, PartialEq)]
pub(crate) struct EventTableProps {
    pub run: Shared<Run>,
    /// Whether requests that were refused in a row have a row each.
    pub unfolds: bool,
    /// How many events lie at or before the playhead.
    pub passed: usize,
    /// Whether the run is being played. What comes later is then hidden.
    pub playing: bool,
    pub panels: PanelState,
    pub act: Callback<Command>,
}

/// Time, process, event, token and decision, row by row, under the controls that say which rows.
pub(crate) fn event_table(props: &EventTableProps, controls: Html) -> Html {
    let (run, events) = (&props.run, props.run.steps(props.unfolds));
    let current = props.passed.checked_sub(1).map(|place| events.steps[place].rows.clone());
    let happened = match (&current, props.playing) {
        (_, false) => events.rows.len(),
        (rows, true) => rows.as_ref().map_or(0, |rows| rows.end),
    };
    let shown = || {
        let rows = events.rows.iter().take(happened).enumerate();
        rows.filter(|(_, row)| props.panels.filter.matches(row))
    };
    let n_shown = shown().count();
    let rows = shown().take(ROWS).map(|(place, row)| {
        let onclick = click(&props.act, Command::SetPlayhead(row.at));
        let here = current.as_ref().is_some_and(|rows| rows.contains(&place));
        let decision = row.decision.map(|decision| decision.word());
        html! {
            <tr key={place} {onclick} class={classes!(here.then_some("current"))}
                aria-current={here.then_some("step")}>
                <td class="time">{ run.plan.run_info.time.instant(row.at) }</td>
                <td>{ describe::heading(&run.plan.run_info, row.process) }</td>
                <td>{ describe::capitalized(&row.text) }</td>
                <td class="number">{ row.token.map(|token| token.to_string()) }</td>
                <td class={classes!("decision", decision)}>{ decision }</td>
            </tr>
        }
    });
    let left_out = n_shown.saturating_sub(ROWS);
    let count = match happened {
        all if all == n_shown => all.to_string(),
        all => format!("{n_shown} of {all}"),
    };
    html! {
        <section class="card events" aria-labelledby="events-title">
            <h2 id="events-title">{ "Events" }<span class="count">{ count }</span></h2>
            { controls }
            <div class="scroll" tabindex="0" role="region" aria-label="Events as a table">
                <table data-testid="event-table">
                    <thead><tr>
                        <th scope="col">{ "Time" }</th>
                        <th scope="col">{ "Where" }</th>
                        <th scope="col">{ "What happens" }</th>
                        <th scope="col">{ "Token" }</th>
                        <th scope="col">{ "Decision" }</th>
                    </tr></thead>
                    <tbody>{ for rows }</tbody>
                </table>
                if left_out > 0 {
                    <p class="none">{ format!("… and {left_out} more rows.") }</p>
                }
            </div>
        </section>
    }
}
