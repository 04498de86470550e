//! "Check my design": the report on whether the design is safe in every run, and whether work
//! continues.
//!
//! The worker builds the report, so it arrives in parts and can be outdated while the user edits
//! the design. The sections render from `settled`, the state before the drag in progress.

mod actions;
mod answer;
mod availability;
mod checklist;
mod code;
mod fixes;
mod form;
mod read_modes;

use crate::app::command::Command;
use crate::app::run::ShownScenario;
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::explorer::ShownReport;
use crate::ui::widgets::unsaved_warning;
use crate::ui::widgets::with_code;
use crate::web;
use leaseline_design::assessment::DesignReport;
use leaseline_draw::Shared;
use leaseline_engine::Rating;
use yew::prelude::*;

pub(super) use actions::{actions, markdown_dialog};

pub(super) use availability::worst_case_bar;

/// Properties of a section that depends only on the scenario and its run.
#[derive(PartialEq)]
struct SectionProps {
    shown: Shared<ShownScenario>,
    dispatch: Callback<Command>,
}

/// Renders the design on the left and the findings about it on the right.
pub(super) fn report(app: &App, context: &PageContext) -> Html {
    let PageContext { settled, explorer, dispatch, .. } = context;
    let reports = &explorer.reports;
    let is_busy = reports.finished().is_none() && explorer.retry.is_none();
    let body = match (&explorer.retry, &reports.complete) {
        (Some(_), _) => Html::default(),
        (None, Some(shown)) => sections(app, context, shown),
        (None, None) => html! {
            <p class="waiting">{ "Looking for what breaks the design, and for what fixes it…" }</p>
        },
    };
    html! {
        <main class="report">
            <h1 class="hidden">{ "Check my design" }</h1>
            <form::DesignColumn app={settled.clone()} {dispatch} />
            <div class="findings-column" aria-busy={is_busy.to_string()} data-testid="results">
                { unsaved_warning(settled) }
                { worst_case_bar(settled, dispatch) }
                { answer::cards(reports, explorer.retry.as_ref(), app.settings.edit) }
                { body }
            </div>
        </main>
    }
}

/// Brings the two answers into view. In one column, the form may be above or below them.
fn scroll_to_findings() {
    if let Some(findings) = web::find(".findings-column") {
        findings.scroll_into_view();
    }
}

/// Renders everything below the two answers. It all appears at the same time, so that nothing keeps
/// pushing the later sections down. Until then, an outdated report keeps its place.
fn sections(app: &App, context: &PageContext, shown: &ShownReport) -> Html {
    let PageContext { settled, dispatch, .. } = context;
    let report = &shown.report;
    let has_lock_and_data =
        app.scenario().group.is_none() && report.conclusion.data_rating != Rating::NoData;

    // Changes that only improve a sound design must not come between the user and their needs.
    let fixes = fixes::fixes(settled, report, dispatch);
    let are_optional = report.advice.as_ref().is_some_and(|advice| advice.is_optional);
    let (urgent_fixes, optional_fixes) =
        if are_optional { (Html::default(), fixes) } else { (fixes, Html::default()) };

    // Users who come from a harmful run have just seen it, so the fixes come before its picture.
    let (first_fixes, later_fixes) = match report.incident {
        Some(_) => (urgent_fixes, Html::default()),
        None => (Html::default(), urgent_fixes),
    };

    html! {
        <>
            <div class="evidence" inert={shown.is_outdated}>
                { code::design_code(&report.code) }
                <div>{ first_fixes }</div>
                <div>{ answer::evidence(settled, report, dispatch) }</div>
                { fixes::safeguards(settled, report, dispatch) }
                <div>{ later_fixes }</div>
            </div>
            <div>{ read_modes::read_modes(settled.shown(), dispatch) }</div>
            { availability::figures(settled, shown, dispatch) }
            <div class="evidence" inert={shown.is_outdated}>{ optional_fixes }</div>
            <p class="print-only not-modeled">
                if let Some(text) = &report.not_modeled {
                    <b>{ "Not modeled: " }</b>
                    { with_code(text) }
                }
            </p>
            <div class="appendix">
                { method(report) }
                if has_lock_and_data {
                    { checklist::checklist(settled.shown(), dispatch) }
                }
            </div>
            if context.is_narrow { <div class="report-actions">{ actions(context) }</div> }
        </>
    }
}

/// Renders the extent of the search and the limits of the model.
fn method(report: &DesignReport) -> Html {
    let not_modeled = report.not_modeled.as_deref().map(|text| {
        html! { <li><div><b>{ "Not modeled" }</b><span>{ with_code(text) }</span></div></li> }
    });
    let title = match not_modeled {
        Some(_) => "How this was checked, and what is not modeled",
        None => "How this was checked",
    };
    let tried =
        report.conclusion.coverage.lines().into_iter().map(|line| html! { <li>{ line }</li> });
    html! {
        <details data-testid="tried">
            <summary>{ title }</summary>
            <ul class="card rows">
                <li>
                    <div>
                        <b>{ "Tried" }</b>
                        <ul class="bullets">{ for tried }</ul>
                    </div>
                </li>
                { not_modeled.unwrap_or_default() }
            </ul>
        </details>
    }
}
