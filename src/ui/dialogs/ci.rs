//! The dialog that saves a design as a check.
//!
//! A *check* is the scenario's JSON together with its expected outcome, for `leaseline check` to
//! verify in continuous integration.

use crate::app::command::Command;
use crate::app::state::App;
use crate::ui::dialogs::blocked_download_notice;
use crate::ui::widgets::{close_dialog, dialog};
use crate::web;
use leaseline_design::availability::AvailabilityMetric;
use leaseline_engine::Rating;
use leaseline_engine::scenario::{AvailabilityLimits, Errors};
use leaseline_engine::trace::describe::short_duration;
use yew::prelude::*;

/// The repository URL from `Cargo.toml`. May be empty.
const REPOSITORY: &str = env!("CARGO_PKG_REPOSITORY");

/// Renders the dialog. `rating` is `None` while the search is still running.
pub(crate) fn ci_dialog(app: &App, rating: Option<Rating>, dispatch: &Callback<Command>) -> Html {
    let is_protected = rating == Some(Rating::Protected);
    let check = app.document.version().to_design_check(is_protected);
    let children = html! {
        <div class="about-check" data-testid="about-check">
            <p class="row">{ check_link(app, check) }</p>
            { blocked_download_notice() }
            <p>{ check_scope(app, rating) }</p>
            <p>{ check_usage(app) }</p>
        </div>
    };
    let close = close_dialog(app);
    dialog("Check it in CI", "sheet", dispatch, close, children)
}

fn check_file_name(app: &App) -> String {
    format!("{}-check.json", app.document.version().file_name())
}

/// Renders the link that downloads `check`, the JSON of a scenario with its expected outcome.
fn check_link(app: &App, check: Result<String, Errors>) -> Html {
    let json = match check {
        Ok(json) => json,
        Err(errors) => {
            let message = format!("The check cannot be exported: {errors}");
            return html! { <span class="warnings">{ message }</span> };
        }
    };
    html! {
        <a class="button primary" data-testid="export-check" download={check_file_name(app)}
            href={web::json_url(&json)}>
            { "Download the check (JSON)" }
        </a>
    }
}

/// Says what makes the exported check fail.
fn check_scope(app: &App, rating: Option<Rating>) -> String {
    let needs = describe_needs(&app.scenario().needs);
    let requires_protection = rating == Some(Rating::Protected);

    let mut sentences = Vec::new();
    if !needs.is_empty() {
        let needs = needs.join(", ");
        sentences.push(format!("The check fails unless the design meets your needs: {needs}."));
    } else if !requires_protection {
        sentences.push("The check only detects changes in the scenario’s outcome.".to_owned());
    }
    if app.has_accesses() {
        sentences.push(protection_scope(rating).to_owned());
    }
    sentences.join(" ")
}

/// Says whether the check requires the design to be protected, or why it cannot.
const fn protection_scope(rating: Option<Rating>) -> &'static str {
    match rating {
        Some(Rating::Protected) => {
            "The design must stay protected, without any new assumption, or the check fails."
        }
        Some(Rating::Blocked) => {
            "The check cannot require protection while a client can be blocked."
        }
        Some(_) => "The check cannot require protection, because this design does not have it.",
        None => "The design has no rating yet. Wait for it if the check should require protection.",
    }
}

/// Returns a phrase for each availability need that the user has set.
fn describe_needs(needs: &AvailabilityLimits) -> Vec<String> {
    let describe = |metric: AvailabilityMetric| {
        // A stuck lock has no duration to need, so the last arm below is the pause tolerance.
        let time = short_duration(metric.need(needs)?);
        Some(match metric {
            AvailabilityMetric::Failover => format!("failover within {time}"),
            AvailabilityMetric::CleanFailover => format!("failover within {time} of a shutdown"),
            AvailabilityMetric::OutageTolerance => format!("surviving an outage of {time}"),
            _ => format!("surviving a pause of {time}"),
        })
    };
    let unstuck = (needs.stuck_lock == Some(false)).then(|| "a lock that cannot get stuck".into());
    AvailabilityMetric::ALL.into_iter().filter_map(describe).chain(unstuck).collect()
}

/// Renders the instructions for running the check in CI.
fn check_usage(app: &App) -> Html {
    let install = match REPOSITORY {
        "" => html! {
            <>
                { "Install the CLI from a copy of Leaseline’s source: " }
                <code translate="no">{ "cargo install --locked --path crates/cli" }</code>
            </>
        },
        url => html! {
            <>
                { "Install the CLI from source: " }
                <code translate="no">{ format!("cargo install --locked --git {url} leaseline-cli") }</code>
            </>
        },
    };
    html! {
        <>
            { "Commit the file with your code and have CI run " }
            <code translate="no">{ format!("leaseline check {}", check_file_name(app)) }</code>
            { ". It checks the scenario, not your code. " }
            { install }
            { "." }
        </>
    }
}
