//! A chart of the availability figures at other TTLs.

use crate::app::{App, Command, describe};
use crate::ui::RELOAD_ADVICE;
use crate::ui::request::{Reply, use_reply};
use crate::ui::widgets::on_toggle;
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
    let metrics = [
        AvailabilityMetric::Failover,
        AvailabilityMetric::OutageTolerance,
        AvailabilityMetric::PauseTolerance,
    ];
    let values = |point: &TtlPoint| [point.failover, point.outage_tolerance, point.pause_tolerance];
    let longest = points.iter().flat_map(values).filter_map(|value| value.duration()).max();
    let scale = longest.unwrap_or_default().micros().max(1);
    let cell = |(metric, value): (AvailabilityMetric, FigureValue)| {
        let figure = Figure {
            metric,
            value,
            sentence: String::new(),
            consequence: String::new(),
            schedule: None,
        };
        let percent = value.duration().unwrap_or_default().micros() * 100 / scale;
        html! {
            <td>
                { describe::typeset(&figure.short_text()) }
                <svg aria-hidden="true"><rect width={format!("{percent}%")} height="100%" /></svg>
            </td>
        }
    };
    let row = |point: &TtlPoint| {
        html! {
            <tr aria-current={(point.ttl == current).then_some("true")}>
                <th scope="row">{ describe::typeset(&describe::duration(point.ttl)) }</th>
                { for metrics.into_iter().zip(values(point)).map(cell) }
            </tr>
        }
    };
    let headings = ["TTL", "Worst failover", "Survives outage", "Survives pause"];
    html! {
        <>
            <table>
                <thead><tr>{ for headings.map(|heading| html! { <th scope="col">{ heading }</th> }) }</tr></thead>
                <tbody>{ for points.iter().map(row) }</tbody>
            </table>
            <p>{ "Renewal settings scale with the TTL. Yours is in bold." }</p>
        </>
    }
}
