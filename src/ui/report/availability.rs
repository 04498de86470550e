//! The answer to "Does work continue?": the availability figures and the TTL chart.

use crate::app::{App, Command, MeasuredDesign, describe};
use crate::ui::panel::{click, on_toggle};
use crate::ui::request::{Reply, use_reply};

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
    /// The design, while the report is visible.
    pub measured: Option<MeasuredDesign>,
    /// The figures, once the worker has sent them.
    pub figures: Option<Shared<Vec<Rc<Figure>>>>,
    /// Whether the worker has failed.
    pub has_failed: bool,
}

impl AvailabilityResults {
    fn figure(&self, metric: Metric) -> Option<&Rc<Figure>> {
        self.figures.as_ref()?.iter().find(|figure| figure.metric == metric)
    }

    /// Returns the value and the sentence that stand in for a missing figure.
    const fn placeholder(&self) -> (&'static str, &'static str) {
        if self.has_failed {
            ("not known", "The simulation failed to load or crashed.")
        } else {
            ("…", "Simulating…")
        }
    }
}

/// Renders the card with the figure that matters most: a lock that gets stuck, or else the failover.
pub(super) fn summary(results: &AvailabilityResults) -> Html {
    let stuck = results.figure(Metric::StuckLock).filter(|figure| figure.is_bad());
    let figure = stuck.or(results.figure(Metric::Failover));
    let title = figure.map_or_else(
        || describe::capitalized(results.placeholder().0),
        |figure| match figure.value {
            Value::Yes => "The lock can get stuck".to_owned(),
            Value::Time(_) => format!("Failover takes {}", figure.text()),
            _ => format!("Failover: {}", figure.text()),
        },
    );
    html! {
        <section class={classes!("card", "summary-card", figure.is_some_and(|figure| figure.is_bad()).then_some("unsafe"))}>
            <p class="question">{ "Does work continue?" }</p>
            <h2>{ describe::typeset(&title) }</h2>
            <p>{ describe::typeset(figure.map_or(results.placeholder().1, |figure| &figure.sentence)) }</p>
        </section>
    }
}

/// Renders all figures.
pub(super) fn figures(results: &AvailabilityResults, dispatch: &Callback<Command>) -> Html {
    html! {
        <section class="availability" aria-labelledby="availability-title" data-testid="availability">
            <h2 id="availability-title">{ "Does work continue?" }</h2>
            { part((results.clone(), dispatch.clone()), rows) }
        </section>
    }
}

/// Renders the TTL chart in a closed section, if the design has a TTL.
pub(super) fn ttl_chart(
    app: &App,
    results: &AvailabilityResults,
    dispatch: &Callback<Command>,
) -> Html {
    let Some(measured) =
        results.measured.clone().filter(|measured| measured.design.ttl().is_some())
    else {
        return Html::default();
    };
    let is_open = app.panels.layout.ttl_chart;
    let ontoggle = on_toggle(&app.panels.layout, dispatch, |panels| &mut panels.ttl_chart);
    html! {
        <details open={is_open} {ontoggle}>
            <summary data-testid="compare-ttls">{ "Compare TTLs" }</summary>
            if is_open { <TtlChart {measured} /> }
        </details>
    }
}

fn rows((results, dispatch): &(AvailabilityResults, Callback<Command>)) -> Html {
    let (missing_value, missing_sentence) = results.placeholder();
    let row = |metric: Metric| {
        let figure = results.figure(metric);
        let value = figure.map_or_else(|| missing_value.to_owned(), |figure| figure.text());
        let sentence = figure.map_or(missing_sentence, |figure| &figure.sentence);
        let onclick = figure.and_then(|figure| {
            let schedule = Rc::new(figure.schedule.clone()?);
            Some(click(dispatch, Command::OpenWorstCase(schedule, figure.sentence.clone())))
        });
        html! {
            <li data-testid={format!("figure-{}", metric.keyword())}>
                <div><b>{ metric.label() }</b><span>{ describe::typeset(sentence) }</span></div>
                <strong class={figure.is_some_and(|figure| figure.is_bad()).then_some("is-bad")}>{ describe::typeset(&value) }</strong>
                <button type="button" class="button" disabled={onclick.is_none()} {onclick}
                    aria-label={format!("Show the schedule: {}", metric.label())}>{ "Show" }</button>
            </li>
        }
    };
    let is_busy = results.figures.is_none() && !results.has_failed;
    html! { <ul class="card rows" aria-busy={is_busy.to_string()}>{ for Metric::ALL.into_iter().map(row) }</ul> }
}

/// Renders the explanation of an open worst case, with a button that returns to its origin.
pub(crate) fn worst_case_bar(app: &App, dispatch: &Callback<Command>) -> Html {
    let version = app.document.version();
    let Some(case) = &version.source.worst_case else { return Html::default() };
    html! {
        <div class="worst-case" data-testid="worst-case">
            <p>
                <b>{ if version.edited { "Before your edits: " } else { "From the report: " } }</b>
                { describe::typeset(&case.caption) }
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
    html! { <div class="card ttl-chart" data-testid="ttl-chart">{ content }</div> }
}

/// Renders a bar chart with one scale. The markup is a table, which screen readers can navigate.
fn bars(points: &[TtlPoint], current: Option<Duration>) -> Html {
    let metrics = [Metric::Failover, Metric::OutageTolerance, Metric::PauseTolerance];
    let values = |point: &TtlPoint| [point.failover, point.outage_tolerance, point.pause_tolerance];
    let longest = points.iter().flat_map(values).filter_map(|value| value.duration()).max();
    let scale = longest.unwrap_or_default().micros().max(1);
    let cell = |(metric, value): (Metric, Value)| {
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
