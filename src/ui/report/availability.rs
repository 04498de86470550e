//! The availability figures, the user's needs, and the settings that meet them.
//!
//! A *figure* is a measured value, such as the worst failover time, and a *need* is the user's
//! limit for it. The *tuning* is the result of searching for settings that meet all needs. Each
//! figure can open its *worst case*, the schedule that produces it.

use super::code::{change_code, show_applied_change};
use super::fixes::plain;
use crate::app::command::Command;
use crate::app::describe;
use crate::app::edit::Edit;
use crate::app::state::App;
use crate::ui::explorer::ShownReport;
use crate::ui::widgets::{TimeField, click, time_field, with_code};
use leaseline_design::availability::{AvailabilityMetric, Figure, Proposal, Tuning};
use leaseline_draw::Shared;
use leaseline_engine::sim::time::Duration;
use std::rc::Rc;
use yew::prelude::*;

/// Renders a row for each figure. The settings that meet the needs follow the last unmet one.
pub(super) fn figures(
    app: &Shared<App>,
    shown: &ShownReport,
    dispatch: &Callback<Command>,
) -> Html {
    let report = &shown.report;
    let is_unmet = |figure: &Figure| figure.meets(&report.needs) == Some(false);
    let last_unmet = report.figures.iter().rposition(is_unmet);
    let mut rows = Vec::new();
    for (index, figure) in report.figures.iter().enumerate() {
        rows.push(figure_row(app, figure, shown, dispatch));
        if Some(index) == last_unmet {
            let tuning = report.tuning.as_ref().filter(|_| !shown.is_outdated);
            rows.push(tuning_row(app, tuning, dispatch));
        }
    }
    html! {
        <section class={classes!("availability", shown.is_outdated.then_some("is-outdated"))}
            aria-labelledby="availability-title" data-testid="availability">
            <h2 id="availability-title">{ "Does work continue?" }</h2>
            if app.settings.edit { <p class="need-heading" aria-hidden="true">{ "I need" }</p> }
            <ul class="card rows">{ for rows }</ul>
        </section>
    }
}

fn figure_row(
    app: &Shared<App>,
    figure: &Figure,
    shown: &ShownReport,
    dispatch: &Callback<Command>,
) -> Html {
    let metric = figure.metric;
    let needs = &shown.report.needs;
    // An outdated schedule belongs to another design.
    let onclick = figure.schedule.clone().filter(|_| !shown.is_outdated).map(|schedule| {
        click(dispatch, Command::OpenWorstCase(Rc::new(schedule), plain(&figure.consequence)))
    });

    // `None` if there is no need to compare with.
    let is_met = figure.meets(needs);
    let class = match is_met {
        Some(true) => Some("is-good"),
        Some(false) => Some("is-bad"),
        None => figure.is_bad().then_some("is-bad"),
    };
    let mark = is_met.map(|is_met| {
        let symbol = if is_met { "✓" } else { "✗" };
        let label = if is_met { "meets your need" } else { "misses your need" };
        html! { <span role="img" aria-label={label}>{ symbol }{ "\u{a0}" }</span> }
    });
    html! {
        <li key={metric.keyword()} data-testid={format!("figure-{}", metric.keyword())}>
            <div><b>{ metric.label() }</b><span>{ with_code(&figure.sentence) }</span></div>
            <strong {class}>
                { mark.unwrap_or_default() }
                { describe::typeset(&figure.short_text()) }
            </strong>
            <p class="need">{ need_field(app, metric, metric.need(needs), dispatch) }</p>
            <button type="button" class="link" disabled={onclick.is_none()} {onclick}
                aria-label={format!("Show the schedule: {}", metric.label())}>{ "Show" }</button>
        </li>
    }
}

/// Renders the input for the user's need, if the metric can have one.
fn need_field(
    app: &Shared<App>,
    metric: AvailabilityMetric,
    need: Option<Duration>,
    dispatch: &Callback<Command>,
) -> Html {
    if !app.settings.edit {
        return Html::default();
    }
    let label = match metric {
        AvailabilityMetric::Failover => "I need failover after a crash within",
        AvailabilityMetric::CleanFailover => "I need failover after a shutdown within",
        AvailabilityMetric::OutageTolerance => "I need to survive an outage of",
        AvailabilityMetric::PauseTolerance => "I need to survive a pause of",
        AvailabilityMetric::StuckLock => return Html::default(),
    };
    let field = TimeField {
        label: label.into(),
        testid: format!("need-{}", metric.keyword()).into(),
        value: need,
        step: Duration::from_seconds(1),
        on_clear: Some(app.need_edit(metric, None)),
        clears_live: true,
        ..TimeField::default()
    };
    let app = app.clone();
    let onchange = dispatch.reform(move |need| Command::Edit(app.need_edit(metric, Some(need))));
    time_field(field, onchange, dispatch)
}

/// Renders the settings that meet the needs, or that come closest. `None` means still searching.
fn tuning_row(app: &App, tuning: Option<&Tuning>, dispatch: &Callback<Command>) -> Html {
    let option = |proposal: &Proposal| {
        let edit = Edit::Replace(app.with_own_needs(&proposal.scenario), plain(&proposal.title));
        let has_code = !proposal.code.is_empty();
        let onclick = dispatch.reform(move |_| {
            show_applied_change(has_code);
            Command::Edit(edit.clone())
        });
        html! {
            <div class="option">
                <div>
                    <b>{ with_code(&proposal.title) }</b>
                    <span>{ with_code(&proposal.effect) }</span>
                </div>
                <button type="button" class="button" data-testid="apply-settings" {onclick}
                    aria-label={format!("Apply: {}", plain(&proposal.title))}>
                    { "Apply" }
                </button>
                { change_code(&proposal.code) }
            </div>
        }
    };
    let content = match tuning {
        None | Some(Tuning::Met) => {
            html! { <p>{ "Looking for settings that meet your needs…" }</p> }
        }
        Some(Tuning::Found(proposal)) => option(proposal),
        Some(Tuning::Conflict { sentence, closest }) => html! {
            <><p>{ with_code(sentence) }</p>{ for closest.iter().map(option) }</>
        },
    };
    html! {
        <li key="tuning" class="tuning" data-testid="tuning">
            <div role="status">{ content }</div>
        </li>
    }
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
                onclick={click(dispatch, Command::CloseWorstCase)}>
                { "Back to my report" }
            </button>
        </div>
    }
}
