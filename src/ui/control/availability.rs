//! The answer to "Does work continue?": the availability figures and the TTL chart.
//!
//! Every row has its final size before its figure arrives, so nothing on the page moves.

use crate::app::{App, Command, MeasuredDesign, describe};
use crate::ui::panel::click;
use crate::ui::request::{Reply, use_reply};
use crate::web;
use leaseline::availability::{Figure, Metric, TtlPoint, Value};
use leaseline::time::Duration;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_worker::{WorkerRequest, WorkerResponse};
use std::rc::Rc;
use yew::prelude::*;

/// The measurement of the current design.
#[derive(Clone, PartialEq)]
pub(crate) struct AvailabilityResults {
    /// The design, while the workbench is visible.
    pub measured: Option<MeasuredDesign>,
    /// The figures, once the worker has sent them.
    pub figures: Option<Shared<Vec<Rc<Figure>>>>,
    /// Whether the worker has failed.
    pub has_failed: bool,
}

/// Renders the figures and the collapsed TTL chart.
pub(crate) fn availability_panel(
    app: &App,
    results: &AvailabilityResults,
    dispatch: &Callback<Command>,
) -> Html {
    let shown = app.document.version().source.worst_case.as_ref().map(|case| case.figure.metric);
    let with_ttl = results.measured.clone().filter(|measured| measured.design.ttl().is_some());
    let is_open = app.panels.layout.ttl_chart;
    let toggle = app.panels.layout.update(|panels| panels.ttl_chart = !is_open);
    html! {
        <section class="availability" aria-labelledby="availability-title" data-testid="availability">
            <h2 id="availability-title">{ "Does work continue?" }</h2>
            { part((results.clone(), shown, dispatch.clone()), rows) }
            if let Some(measured) = with_ttl {
                <button type="button" class="plain" data-testid="compare-ttls" aria-expanded={is_open.to_string()}
                    onclick={click(dispatch, toggle)}><span class="angle" aria-hidden="true" />{ "Compare TTLs" }</button>
                if is_open { <TtlChart {measured} /> }
            }
        </section>
    }
}

fn rows(
    (results, shown, dispatch): &(AvailabilityResults, Option<Metric>, Callback<Command>),
) -> Html {
    let (missing_value, missing_sentence) = if results.has_failed {
        ("not known", "The simulation failed to load or crashed.")
    } else {
        ("…", "Simulating…")
    };
    let row = |metric: Metric| {
        let figures = results.figures.as_ref();
        let figure =
            figures.and_then(|figures| figures.iter().find(|figure| figure.metric == metric));
        let value = figure.map_or_else(|| missing_value.to_owned(), |figure| figure.text());
        let sentence = figure.map_or(missing_sentence, |figure| &figure.sentence);
        let onclick = figure.filter(|figure| figure.schedule.is_some()).cloned().map(|figure| {
            dispatch.reform(move |_: MouseEvent| {
                // In a narrow window, the timeline is above this panel and out of sight.
                web::scroll_to_top();
                Command::OpenWorstCase(figure.clone())
            })
        });
        html! {
            <li data-testid={format!("figure-{}", metric.keyword())}>
                <details>
                    <summary>
                        <span>{ metric.label() }</span>
                        <b class={figure.is_some_and(|figure| figure.is_bad()).then_some("is-bad")}>{ describe::typeset(&value) }</b>
                    </summary>
                    <p>{ describe::typeset(sentence) }</p>
                </details>
                <button type="button" class="button" disabled={onclick.is_none()} {onclick}
                    aria-current={(*shown == Some(metric)).then_some("true")}
                    aria-label={format!("Show the schedule: {}", metric.label())}>{ "Show" }</button>
            </li>
        }
    };
    let is_busy = results.figures.is_none() && !results.has_failed;
    html! { <ul aria-busy={is_busy.to_string()}>{ for Metric::ALL.into_iter().map(row) }</ul> }
}

/// Renders the explanation of an open worst case, with a button that returns to its origin.
pub(crate) fn worst_case_bar(app: &App, dispatch: &Callback<Command>) -> Html {
    let version = app.document.version();
    let Some(case) = &version.source.worst_case else { return Html::default() };
    html! {
        <div class="worst-case" data-testid="worst-case">
            <p>
                <b>{ if version.edited { "Before your edits: " } else { "The worst case: " } }</b>
                { describe::typeset(&case.figure.sentence) }
            </p>
            <button type="button" class="button" data-testid="close-worst-case"
                onclick={click(dispatch, Command::CloseWorstCase)}>{ "Back to my scenario" }</button>
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct TtlChartProps {
    measured: MeasuredDesign,
}

#[component]
fn TtlChart(TtlChartProps { measured }: &TtlChartProps) -> Html {
    let reply =
        use_reply(measured.clone(), |id, measured| WorkerRequest::TtlSeries(id, measured.scenario));
    let content = match &*reply {
        Reply::Ready(WorkerResponse::TtlSeries(_, points)) => bars(points, measured.design.ttl()),
        Reply::Waiting => html! { <p>{ "Simulating other TTLs…" }</p> },
        _ => html! { <p>{ "The simulation failed to load or crashed." }</p> },
    };
    html! { <div class="ttl-chart" data-testid="ttl-chart">{ content }</div> }
}

/// Renders a bar chart with one scale. The markup is a table, which screen readers can navigate.
fn bars(points: &[TtlPoint], current: Option<Duration>) -> Html {
    let metrics = [Metric::Failover, Metric::OutageTolerance, Metric::PauseTolerance];
    let values = |point: &TtlPoint| [point.failover, point.outage_tolerance, point.pause_tolerance];
    let longest = points.iter().flat_map(values).filter_map(|value| value.duration()).max();
    let scale = longest.unwrap_or_default().micros().max(1);
    let cell = |(metric, value): (Metric, Value)| {
        let figure = Figure { metric, value, sentence: String::new(), schedule: None };
        let percent = value.duration().unwrap_or_default().micros() * 100 / scale;
        html! {
            <td>
                { describe::typeset(figure.text().trim_start_matches("up to ")) }
                <svg aria-hidden="true"><rect width={format!("{percent}%")} height="100%" /></svg>
            </td>
        }
    };
    let row = |point: &TtlPoint| {
        html! {
            <tr aria-current={(Some(point.ttl) == current).then_some("true")}>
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
