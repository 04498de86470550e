//! A chart of the availability figures at other TTLs.

use crate::app::{App, Command, describe};
use crate::ui::RELOAD_ADVICE;
use crate::ui::request::{Reply, use_reply};
use crate::ui::widgets::{on_toggle, table_head};
use leaseline::Scenario;
use leaseline::analysis::availability::{
    AvailabilityMetric, Design, Figure, FigureValue, TtlPoint,
};
use leaseline::sim::time::Duration;
use leaseline_worker::{WorkerRequest, WorkerResponse};
use std::rc::Rc;
use yew::prelude::*;

/// Renders the chart in a closed section, if the design has a TTL.
pub(super) fn ttl_chart(app: &App, dispatch: &Callback<Command>) -> Html {
    let scenario = app.document.version().scenario.clone();
    let Some(ttl) = Design::of(&scenario).ok().and_then(|design| design.ttl()) else {
        return Html::default();
    };
    let is_open = app.panels.layout.ttl_chart;
    let ontoggle = on_toggle(&app.panels.layout, dispatch, |panels| &mut panels.ttl_chart);
    html! {
        <details open={is_open} {ontoggle}>
            <summary data-testid="compare-ttls">{ "Compare TTLs" }</summary>
            if is_open { <TtlChart {scenario} {ttl} /> }
        </details>
    }
}

#[derive(PartialEq, Properties)]
struct TtlChartProps {
    scenario: Rc<Scenario>,
    ttl: Duration,
}

#[component]
fn TtlChart(TtlChartProps { scenario, ttl }: &TtlChartProps) -> Html {
    let reply = use_reply(scenario.clone(), WorkerRequest::TtlSeries);
    let content = match &*reply {
        Reply::Ready(WorkerResponse::TtlSeries(_, points)) => bars(points, *ttl),
        Reply::Waiting => html! { <p>{ "Simulating other TTLs…" }</p> },
        _ => html! { <p>{ "The simulation failed to load or crashed. " }{ RELOAD_ADVICE }</p> },
    };
    html! { <div class="card ttl-chart" data-testid="ttl-chart">{ content }</div> }
}

/// Renders a bar chart with one scale. The markup is a table, which screen readers can navigate.
fn bars(points: &[TtlPoint], current: Duration) -> Html {
    let longest = points.iter().flat_map(columns).filter_map(|(_, value)| value.duration()).max();
    // The longest value fills its cell. The minimum avoids a division by zero.
    let full_width_micros = longest.unwrap_or_default().micros().max(1);
    let row = |point: &TtlPoint| {
        let cells = columns(point).map(|(metric, value)| bar(metric, value, full_width_micros));
        html! {
            <tr aria-current={(point.ttl == current).then_some("true")}>
                <th scope="row">{ describe::typeset(&describe::duration(point.ttl)) }</th>
                { for cells }
            </tr>
        }
    };
    html! {
        <>
            <table>
                { table_head(&["TTL", "Worst failover", "Survives outage", "Survives pause"]) }
                <tbody>{ for points.iter().map(row) }</tbody>
            </table>
            <p>{ "Renewal settings scale with the TTL. Yours is in bold." }</p>
        </>
    }
}

/// Returns the metric and the value of each column, in the order of the headings.
const fn columns(point: &TtlPoint) -> [(AvailabilityMetric, FigureValue); 3] {
    [
        (AvailabilityMetric::Failover, point.failover),
        (AvailabilityMetric::OutageTolerance, point.outage_tolerance),
        (AvailabilityMetric::PauseTolerance, point.pause_tolerance),
    ]
}

/// Renders a table cell with a value and its bar.
fn bar(metric: AvailabilityMetric, value: FigureValue, full_width_micros: u64) -> Html {
    // This figure exists only to format the value.
    let figure = Figure {
        metric,
        value,
        sentence: String::new(),
        consequence: String::new(),
        schedule: None,
    };
    let percent = value.duration().unwrap_or_default().micros() * 100 / full_width_micros;
    html! {
        <td>
            { describe::typeset(&figure.short_text()) }
            <svg aria-hidden="true"><rect width={format!("{percent}%")} height="100%" /></svg>
        </td>
    }
}
