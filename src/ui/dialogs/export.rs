//! The dialog that exports the scenario as an HTML file, as JSON or as an image.

use crate::app::{App, Command, Version};
use crate::ui::dialogs::figure::FigureExport;
use crate::ui::dialogs::standalone::standalone_form;
use crate::ui::widgets::dialog;
use crate::web;
use leaseline::analysis::availability::AvailabilityMetric;
use leaseline::analysis::explore::Answer;
use leaseline::scenario::Errors;
use leaseline::trace::describe::short_duration;
use yew::prelude::*;

/// The repository URL from `Cargo.toml`. May be empty.
const REPOSITORY: &str = env!("CARGO_PKG_REPOSITORY");

/// Encodes JSON as a `data:` URL.
pub(crate) fn data_url(text: &str) -> String {
    format!("data:application/json,{}", js_sys::encode_uri_component(text))
}

/// Renders advice for a page whose downloads may be discarded without an error.
pub(crate) fn blocked_download_notice() -> Html {
    html! {
        if web::may_block_downloads() == Some(true) {
            <p class="warnings" data-testid="download-notice">
                { "This page is in a frame or sandbox, which may block downloads. If no file appears, copy \
                   a link with Share and open it in a new tab." }
            </p>
        }
    }
}

/// Renders the export dialog. `file` is the scenario's file name and download URL.
pub(crate) fn export_card(
    app: &App,
    answer: Option<Answer>,
    file: &(AttrValue, AttrValue),
    dispatch: &Callback<Command>,
) -> Html {
    let run = app.shown().run();
    let check = app.document.version().to_regression_check(answer == Some(Answer::Protected));
    let children = html! {
        <div data-export="" data-title={title(app.document.version())} data-desc={run.report.description()}>
            <p class="row">
                <a class="button" data-testid="export-json" download={&file.0} href={&file.1}>{ "Scenario (JSON)" }</a>
                { check_link(app, check, "As a check (JSON)") }
            </p>
            <p class="about-check" data-testid="about-check">
                <b>{ "As a check: " }</b>{ check_scope(app, answer) }{ " " }{ check_usage(app) }
            </p>
            <FigureExport shown={app.shown().clone()} name={app.document.version().figure_name()} view={app.settings.view} {dispatch} />
        </div>
    };
    dialog(
        "Export",
        "sheet",
        dispatch,
        app.panels.layout.update(|panels| panels.card = None),
        html! { <>{ standalone_form(app, dispatch) }{ children }</> },
    )
}

/// Renders the dialog that exports only the check.
pub(crate) fn ci_card(app: &App, answer: Option<Answer>, dispatch: &Callback<Command>) -> Html {
    let check = app.document.version().to_design_check(answer == Some(Answer::Protected));
    let children = html! {
        <div class="about-check" data-testid="about-check">
            <p class="row">{ check_link(app, check, "Download the check (JSON)") }</p>
            { blocked_download_notice() }
            <p>{ check_scope(app, answer) }</p>
            <p>{ check_usage(app) }</p>
        </div>
    };
    let close = app.panels.layout.update(|panels| panels.card = None);
    dialog("Check it in CI", "sheet", dispatch, close, children)
}

fn check_file_name(app: &App) -> String {
    format!("{}-check.json", app.document.version().file_name())
}

fn check_link(app: &App, check: Result<String, Errors>, label: &'static str) -> Html {
    match check {
        Ok(text) => html! {
            <a class="button" data-testid="export-check" download={check_file_name(app)} href={data_url(&text)}>{ label }</a>
        },
        Err(errors) => html! {
            <span class="warnings">{ format!("The check cannot be exported: {errors}") }</span>
        },
    }
}

/// Says what makes the exported check fail.
fn check_scope(app: &App, answer: Option<Answer>) -> String {
    let safety = match answer {
        _ if !app.has_accesses() => None,
        Some(Answer::Protected) => {
            Some("The design must stay protected, without any new assumption, or the check fails.")
        }
        None => {
            Some("The search is still running. Wait for it if the check should require protection.")
        }
        Some(Answer::Blocked) => {
            Some("The check cannot require protection while a client can be blocked.")
        }
        Some(_) => {
            Some("The check cannot require protection, because this design does not have it.")
        }
    };
    let needs = app.scenario().needs;
    let need = |metric: AvailabilityMetric| {
        let time = short_duration(metric.need(&needs)?);
        Some(match metric {
            AvailabilityMetric::Failover => format!("failover within {time}"),
            AvailabilityMetric::CleanFailover => format!("failover within {time} of a shutdown"),
            AvailabilityMetric::OutageTolerance => format!("surviving an outage of {time}"),
            _ => format!("surviving a pause of {time}"),
        })
    };
    let needs: Vec<_> = AvailabilityMetric::ALL.into_iter().filter_map(need).collect();
    let scope = match (needs.is_empty(), answer) {
        (false, _) => Some(format!(
            "The check fails unless the design meets your needs: {}.",
            needs.join(", ")
        )),
        (true, Some(Answer::Protected)) if app.has_accesses() => None,
        (true, _) => Some("The check only detects changes in the scenario’s outcome.".to_owned()),
    };
    scope.as_deref().into_iter().chain(safety).collect::<Vec<_>>().join(" ")
}

fn check_usage(app: &App) -> Html {
    let repository_url = if REPOSITORY.is_empty() { "REPO_URL" } else { REPOSITORY };
    html! {
        <>
            { "Commit the file with your code and have CI run " }
            <code>{ format!("leaseline check {}", check_file_name(app)) }</code>
            { ". It checks the scenario, not your code. Install the CLI from source: " }
            <code>{ format!("cargo install --locked --git {repository_url} leaseline-cli") }</code>
            if REPOSITORY.is_empty() {
                { ". Replace REPO_URL with the Leaseline repository’s URL, which this site’s owner can give you" }
            }
            { "." }
        </>
    }
}

fn title(version: &Version) -> String {
    let title = match version.scenario.title.as_str() {
        "" => "Leaseline",
        title => title,
    };
    match version.variant.as_ref().filter(|_| !version.edited) {
        Some(variant) => format!("{title} ({variant})"),
        None => title.to_owned(),
    }
}
