//! The table of writes below the timeline.

use crate::app::command::Command;
use crate::app::edit::selection::Selection;
use crate::app::state::App;
use crate::ui::widgets::click;
use leaseline::report::{Cells, Headings};
use leaseline::table::{Length, Line, Row, Status};
use leaseline::trace::describe::typeset;
use leaseline::{Instant, Outcome, RecordId};
use leaseline_draw::part::part;
use leaseline_draw::render::sign_icon;
use leaseline_draw::view::{Appearance, Sign};
use yew::prelude::*;

/// The number of cells in a row that has every column.
const MAX_COLUMNS: &str = "7";

/// Everything that a row shows. During a drag, most rows stay the same and are not rendered again.
#[derive(PartialEq)]
struct RowProps {
    cells: Cells,
    record: RecordId,
    status: Status,
    is_harmful: bool,
    /// The color of the client. In a Raft group, the colors belong to the replicas.
    hue: Option<u8>,
    is_late: bool,
    has_lease_column: bool,
    has_data_column: bool,
    /// Whether the cell of the lease needs a subject on a phone, which shows no headings.
    is_lease_unnamed: bool,
    target: Target,
    dispatch: Callback<Command>,
}

/// What a click on a row does.
#[derive(Clone, Copy, PartialEq)]
enum Target {
    Select(Selection),
    Playhead(Instant),
}

/// Renders the table, as far as the playhead has come. A run without writes has none.
pub(super) fn writes(app: &App, dispatch: &Callback<Command>) -> Html {
    let run = app.shown().run();
    let run_info = &run.plan.run_info;
    let table = &run.report.table;
    if table.rows.is_empty() {
        return Html::default();
    }

    let is_unfolded = app.panels.layout.all_writes;
    let length = if is_unfolded { Length::Full } else { Length::Summary };
    let has_happened = |row: &Row| app.now().is_none_or(|now| row.at <= now);
    let mut rows = &table.rows[..];
    let so_far: Vec<Row>;
    if !rows.iter().all(has_happened) {
        so_far = rows.iter().filter(|row| has_happened(row)).cloned().collect();
        rows = &so_far;
    }

    let headings = table.headings(run_info);
    let toggle = click(dispatch, app.panels.layout.update(|it| it.all_writes = !is_unfolded));
    let line = |line: Line<'_>| match line {
        Line::Row(row) => part(row_props(app, row, &headings, dispatch), table_row),
        Line::Fold(hidden) => note(&Row::summary(hidden), (!is_unfolded).then(|| toggle.clone())),
    };
    let is_long = Length::Summary.lines(&table.rows).len() < table.rows.len();
    html! {
        <section class="card writes" data-testid="writes">
            if is_long {
                <button type="button" class="quiet-button" data-testid="all-writes"
                    aria-expanded={is_unfolded.to_string()} onclick={&toggle}>
                    { if is_unfolded { "Show fewer rows" } else { "Show more rows" } }
                </button>
            }
            <table aria-label="Writes">
                { part(headings.clone(), head) }
                <tbody onpointerleave={dispatch.reform(|_| Command::PointAtRow(None))}
                    onfocusout={dispatch.reform(|_| Command::PointAtRow(None))}>
                    { for length.lines(rows).into_iter().map(line) }
                    if rows.is_empty() { { note("None yet", None) } }
                </tbody>
            </table>
        </section>
    }
}

fn head(Headings { request, lease, decision, data }: &Headings) -> Html {
    html! {
        <thead>
            <tr>
                <th scope="col" class="time">{ "Time" }</th>
                <th scope="col" class="request">{ request }</th>
                if let Some(lease) = lease { <th scope="col" class="lease">{ lease }</th> }
                <th scope="col" class="decision">{ decision }</th>
                <th scope="col" class="because">{ "Because" }</th>
                if let Some(data) = data { <th scope="col" colspan="2">{ data }</th> }
            </tr>
        </thead>
    }
}

/// Renders a line that spans all columns.
fn note(text: &str, onclick: Option<Callback<MouseEvent>>) -> Html {
    let class = classes!("note", onclick.is_some().then_some("is-fold"));
    html! { <tr {class} {onclick}><td colspan={MAX_COLUMNS}>{ text }</td></tr> }
}

fn row_props(app: &App, row: &Row, headings: &Headings, dispatch: &Callback<Command>) -> RowProps {
    // A read of a local copy has no request whose settings could open.
    let request = row.request.filter(|_| app.settings.edit);
    RowProps {
        cells: row.cells(&app.shown().plan().run_info),
        record: row.record,
        status: row.status,
        is_harmful: row.is_harmful(),
        hue: app.scenario().group.is_none().then(|| Appearance::for_client(row.client).hue),
        is_late: row.is_late(),
        has_lease_column: headings.lease.is_some(),
        has_data_column: headings.data.is_some(),
        is_lease_unnamed: row.lease.is_some() && row.replica.is_none(),
        target: request
            .map_or(Target::Playhead(row.at), |it| Target::Select(Selection::Message(it))),
        dispatch: dispatch.clone(),
    }
}

fn table_row(props: &RowProps) -> Html {
    let RowProps { cells, record, is_harmful, dispatch, .. } = props;
    // The sign is that of the decision alone. The lease and the harm have cells of their own.
    let (class, sign) = match props.status {
        Status::Decided(Outcome::Accepted) => ("is-accepted", Some(Sign::Accepted)),
        Status::Decided(Outcome::Rejected) => ("is-rejected", Some(Sign::Rejected)),
        Status::Decided(Outcome::Deduplicated) => ("is-rejected", Some(Sign::Deduplicated)),
        Status::Answered if *is_harmful => ("is-stale", Some(Sign::Harmful)),
        Status::Answered => ("is-accepted", Some(Sign::Accepted)),
        Status::Unanswered | Status::NotNeeded | Status::Missing(_) => ("is-undecided", None),
    };
    let command = match props.target {
        Target::Select(selection) => Command::Select(Some(selection)),
        Target::Playhead(at) => Command::SetPlayhead(at),
    };
    let record = *record;
    let point = dispatch.reform(move |()| Command::PointAtRow(Some(record)));
    // Of an effect that has happened twice, the count itself is what is wrong.
    let has_warning = *is_harmful && props.status != Status::Answered;
    let warning = |is_here: bool| (has_warning && is_here).then(|| sign_icon(Sign::Harmful));
    // The reason that a write is missing is long, and can use the cells that such a row leaves empty.
    let is_data_empty =
        props.has_data_column && !has_warning && cells.data.is_empty() && cells.remark.is_empty();
    html! {
        <tr class={classes!(class, is_harmful.then_some("is-harmful"))} data-testid="write-row"
            onclick={click(dispatch, command)}
            onpointerenter={point.reform(|_| ())} onfocusin={point.reform(|_| ())}>
            <td class="time">{ &cells.time }</td>
            <td class="request">
                // The row handles the click, which a key press on this button makes too.
                <button type="button" class="plain-text">
                    <b data-hue={props.hue.map(|hue| hue.to_string())} translate="no">{ &cells.client }</b>
                    { typeset(&cells.action) }
                </button>
            </td>
            if props.has_lease_column {
                <td class="lease">
                    if !cells.lease.is_empty() {
                        <span class={classes!(props.is_late.then_some("is-late"))}>
                            if props.is_lease_unnamed { <span class="subject">{ "Lease " }</span> }
                            { typeset(&cells.lease) }
                        </span>
                    }
                </td>
            }
            <td class="decision">
                { sign.map_or_else(|| html! { <span class="no-sign" /> }, sign_icon) }
                { cells.decision }
            </td>
            <td class="because" colspan={is_data_empty.then_some("3")}>{ typeset(&cells.because) }</td>
            if props.has_data_column && !is_data_empty {
                <td class={classes!("content", cells.remark.is_empty().then_some("is-last"))}>
                    { warning(cells.remark.is_empty()) }{ typeset(&cells.data) }
                </td>
                <td class="remark">
                    if !cells.remark.is_empty() { { warning(true) }{ typeset(&cells.remark) } }
                </td>
            }
        </tr>
    }
}
