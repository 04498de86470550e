//! The dialog that exports the scenario as an HTML file, as JSON or as an image.

use crate::app::{App, Command, Version};
use crate::ui::control::dialog;
use crate::ui::control::figure::FigureExport;
use crate::ui::control::standalone::standalone_form;
use leaseline::explore::Answer;
use yew::prelude::*;

/// The repository URL from `Cargo.toml`. May be empty.
const REPOSITORY: &str = env!("CARGO_PKG_REPOSITORY");

/// Encodes JSON as a `data:` URL.
pub(crate) fn data_url(text: &str) -> String {
    format!("data:application/json,{}", js_sys::encode_uri_component(text))
}

/// Renders the export dialog. `file` is the scenario's file name and download URL.
pub(crate) fn export_card(
    app: &App,
    answer: Option<Answer>,
    file: &(AttrValue, AttrValue),
    dispatch: &Callback<Command>,
) -> Html {
    let run = app.shown().run();
    let name = file.0.strip_suffix(".json").unwrap_or(&file.0).to_owned();
    let check = app.document.version().to_regression_check(answer == Some(Answer::Protected));
    let explanation = match answer {
        Some(Answer::Protected) => {
            "The design must stay protected, without any new assumption, or the check fails."
        }
        None => {
            "The search is still running. Wait for its result if the check should cover other \
             schedules. For now, it only detects changes in this run’s outcome."
        }
        _ => {
            "This design is not known to be protected. The check only detects changes in this \
             run’s outcome."
        }
    };
    let repository_url = if REPOSITORY.is_empty() { "REPO_URL" } else { REPOSITORY };
    let children = html! {
        <div data-export={name.clone()} data-title={title(app.document.version())} data-desc={run.report.description()}>
            <p class="row">
                <a class="button" data-testid="export-json" download={&file.0} href={&file.1}>{ "Scenario (JSON)" }</a>
                { for check.map(|text| data_url(&text)).map(|href| html! {
                    <a class="button" data-testid="export-check" download={format!("{name}-check.json")} {href}
                        title="Saves the current outcome under “expect”. “leaseline check” fails if it changes.">
                        { "As a check (JSON)" }
                    </a>
                }) }
            </p>
            <p class="about-check" data-testid="about-check"><b>{ "As a check: " }</b>{ explanation }{ " Commit the file with your code and have CI run " }
                <code>{ format!("leaseline check {name}-check.json") }</code>
                { ". It checks the scenario, not your code. Install the CLI from source: " }
                <code>{ format!("cargo install --locked --git {repository_url} leaseline-cli") }</code>
                if REPOSITORY.is_empty() {
                    { ". Replace REPO_URL with the Leaseline repository’s URL, which this site’s owner can give you" }
                }
                { "." }</p>
            <FigureExport shown={app.shown().clone()} view={app.settings.view} {dispatch} />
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
