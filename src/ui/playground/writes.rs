//! The table of writes beside the timeline.

use crate::app::command::Command;
use crate::app::edit::selection::Selection;
use crate::app::state::App;
use crate::ui::widgets::click;
use leaseline_draw::part::part;
use leaseline_draw::render::sign_icon;
use leaseline_draw::view::{Appearance, Sign};
use leaseline_engine::report::Cells;
use leaseline_engine::table::{Length, Line, Row};
use leaseline_engine::trace::describe::{sentence_case, typeset};
use leaseline_engine::{Instant, RecordId};
use yew::prelude::*;

/// Everything that a row shows. During a drag, most rows stay the same and are not rendered again.
#[derive(PartialEq)]
struct RowProps {
    cells: Cells,
    record: RecordId,
    /// The mark at the end of its arrow, if anything decided on the request.
    sign: Option<Sign>,
    /// The color of the client. In a Raft group, the colors belong to the replicas.
    hue: Option<u8>,
    target: Target,
    dispatch: Callback<Command>,
}

/// What a click on a row does.
#[derive(Clone, Copy, PartialEq)]
enum Target {
    Select(Selection),
    Playhead(Instant),
}

/// Renders the table, as far as the playhead has come.
pub(super) fn writes(app: &App, dispatch: &Callback<Command>) -> Html {
    let run = app.shown().run();
    let table = &run.report.table;
    let is_unfolded = app.panels.layout.all_writes;
    let length = if is_unfolded { Length::Full } else { Length::Summary };
    let has_happened = |row: &Row| app.now().is_none_or(|now| row.at <= now);
    let mut rows = &table.rows[..];
    let so_far: Vec<Row>;
    if !rows.iter().all(has_happened) {
        so_far = rows.iter().filter(|row| has_happened(row)).cloned().collect();
        rows = &so_far;
    }

    let toggle = click(dispatch, app.panels.layout.update(|it| it.all_writes = !is_unfolded));
    let line = |line: Line<'_>| match line {
        Line::Row(row) => part(row_props(app, row, dispatch), table_row),
        Line::Fold(hidden) => html! { <li class="note">{ Row::summary(hidden) }</li> },
    };
    let is_long = Length::Summary.lines(&table.rows).len() < table.rows.len();
    html! {
        <div class="writes" data-testid="writes">
            if is_long {
                <button type="button" class="quiet-button" data-testid="all-writes"
                    aria-expanded={is_unfolded.to_string()} onclick={toggle}>
                    { if is_unfolded { "Show fewer rows" } else { "Show more rows" } }
                </button>
            }
            <ol onpointerleave={dispatch.reform(|_| Command::PointAtRow(None))}
                onfocusout={dispatch.reform(|_| Command::PointAtRow(None))}>
                { for length.lines(rows).into_iter().map(line) }
                if rows.is_empty() { <li class="note">{ "No writes yet" }</li> }
            </ol>
        </div>
    }
}

fn row_props(app: &App, row: &Row, dispatch: &Callback<Command>) -> RowProps {
    // A read of a local copy has no request whose settings could open.
    let request = row.request.filter(|_| app.settings.edit);
    let run_info = &app.shown().plan().run_info;
    let cells = row.cells(run_info);
    RowProps {
        cells: Cells { lease: sentence_case(run_info, &cells.lease), ..cells },
        record: row.record,
        sign: Sign::from_row(row),
        hue: app.scenario().group.is_none().then(|| Appearance::for_client(row.client).hue),
        target: request
            .map_or(Target::Playhead(row.at), |it| Target::Select(Selection::Message(it))),
        dispatch: dispatch.clone(),
    }
}

/// Renders the request, then the decision with its reason, and last the lease and the data.
fn table_row(props: &RowProps) -> Html {
    let RowProps { cells, sign, dispatch, .. } = props;
    let class = sign.map(|sign| match sign {
        Sign::Harmful => "is-harmful",
        Sign::Rejected | Sign::Deduplicated => "is-rejected",
        Sign::Late => "is-late",
        Sign::Accepted | Sign::Read => "is-accepted",
    });
    let command = match props.target {
        Target::Select(selection) => Command::Select(Some(selection)),
        Target::Playhead(at) => Command::SetPlayhead(at),
    };
    let record = props.record;
    let point = dispatch.reform(move |()| Command::PointAtRow(Some(record)));
    html! {
        <li {class} data-testid="write-row" onclick={click(dispatch, command)}
            onpointerenter={point.reform(|_| ())} onfocusin={point.reform(|_| ())}>
            <p>
                // The row handles the click, which a key press on this button makes too.
                <button type="button" class="plain-text">
                    <b data-hue={props.hue.map(|hue| hue.to_string())} translate="no">{ &cells.client }</b>
                    { typeset(&cells.action) }
                </button>
                <span class="time">{ &cells.time }</span>
            </p>
            <p class="decision">
                { sign.map_or_else(|| html! { <span class="no-sign" /> }, sign_icon) }
                <span><b>{ cells.decision }</b>{ typeset(&format!(", because {}", cells.because)) }</span>
            </p>
            <p class="aftermath">
                <span>{ typeset(&cells.lease) }</span>
                if !cells.data.is_empty() {
                    <span>{ format!("{} ", cells.data_noun) }<b>{ typeset(&cells.data) }</b></span>
                }
            </p>
            if !cells.remark.is_empty() { <p class="remark">{ typeset(&cells.remark) }</p> }
        </li>
    }
}
