//! The scenario's title, the headline of its run, and the link to the report.
//!
//! The headline describes this one run. The link shows the *rating* of the design, which comes
//! from the worker's search of other schedules.

use super::attack::{ASSUMPTIONS_ID, AttackProps, attacks};
use super::editable::editable;
use crate::app::command::Command;
use crate::app::document::version::Version;
use crate::app::place::Place;
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::explanation::headline;
use crate::ui::explorer::ExplorerResults;
use crate::ui::lesson::lesson_link;
use crate::ui::navigation::follow;
use crate::ui::widgets::{
    Announcer, Choice, Icon, caption, click, compact_menu, icon, rating_icon,
};
use leaseline_draw::part::part;
use leaseline_engine::{Rating, Verdict};
use yew::prelude::*;

/// The variant menu's value for the base scenario. Variant names are never empty.
const BASE: &str = "";
/// The variant menu's value for an edited scenario.
const EDITED: &str = " edited";

/// Renders the headline and the answer. Their height is fixed, so that the timeline never moves.
pub(super) fn intro(app: &App, context: &PageContext) -> Html {
    let run = app.shown().run();
    html! {
        <header class="intro">
            <div class="headline">
                { caption(app) }
                if app.now().is_none() {
                    { part(run.clone(), headline) }
                }
            </div>
            { answer_chip(app, context) }
        </header>
    }
}

/// Renders the title and the variants for the top bar. On a `phone`, Reset is in the menu instead.
pub(crate) fn title_row(app: &App, phone: bool, dispatch: &Callback<Command>) -> Html {
    let title = editable(app, "title", &app.scenario().title, "Untitled scenario", dispatch);
    html! {
        <div class="title-row">
            <h1 id="title">{ title }</h1>
            { variant_menu(app.document.version(), dispatch) }
            if !phone && app.document.is_edited() {
                <button type="button" class="quiet-button" data-testid="reset"
                    title="Discard all edits" onclick={click(dispatch, Command::Reset)}>
                    { "Reset" }
                </button>
            }
            { lesson_link(app, dispatch) }
        </div>
    }
}

fn variant_menu(version: &Version, dispatch: &Callback<Command>) -> Html {
    let variants = &version.source.document.variants;
    if variants.is_empty() {
        return Html::default();
    }

    let mut choices = Vec::new();
    if version.edited {
        choices.push(Choice::new(EDITED, "Edited"));
    }
    choices.push(Choice::new(BASE, "Original"));
    choices.extend(variants.iter().map(|variant| {
        let label = variant.title.as_ref().unwrap_or(&variant.name);
        Choice::new(variant.name.clone(), label.clone())
    }));

    let current = if version.edited { EDITED } else { version.variant.as_deref().unwrap_or(BASE) };
    let choose = dispatch.reform(|value: String| {
        Command::SelectVariant((value != BASE && value != EDITED).then_some(value))
    });
    compact_menu("Variant", "variant", current, choices, choose)
}

/// Returns the rating, if it is known yet. A harmful run settles it without a search.
fn current_rating(app: &App, explorer: &ExplorerResults) -> Option<Rating> {
    if app.shown().run().report.verdict == Verdict::Harmful {
        return Some(Rating::Unprotected);
    }
    let has_search_failed = explorer.retry.is_some();
    let rating = explorer.design.as_ref().map(|state| state.conclusion.rating);
    rating.or(has_search_failed.then_some(Rating::Unknown))
}

/// Renders the rating of the design as a link to the report.
fn answer_chip(app: &App, context: &PageContext) -> Html {
    // The schedule behind an availability figure has no reads or writes. Its rating
    // would read as that of the design.
    if app.is_bare_worst_case() || app.now().is_some() {
        return Html::default();
    }

    let rating = current_rating(&context.settled, &context.explorer);
    let design = context.explorer.design.as_ref();
    let is_protected = rating == Some(Rating::Protected);
    let has_assumptions = design.is_some_and(|design| !design.conclusion.assumes.is_empty());
    let run = context.settled.shown().run();
    let title = rating.map(Rating::title);
    let qualifier = match rating {
        None => "checking…",
        Some(Rating::Unknown) if context.explorer.retry.is_some() => ". Reload the page",
        _ if is_protected && run.plan.run_info.writes_to_several_resources() => {
            ", each resource separately"
        }
        _ if is_protected && has_assumptions => ", with assumptions",
        _ => "",
    };

    let keyword = rating.map_or("", Rating::keyword);
    let is_outdated = app.document.is_previewing();
    let class = classes!("answer-chip", keyword, is_outdated.then_some("is-outdated"));
    let content = html! {
        <>
            { rating_icon(rating, 16) }
            <span>{ "Design: " }<b>{ title }</b>{ qualifier }</span>
        </>
    };
    let spoken = title.filter(|_| !is_outdated).map(|title| format!("Design: {title}{qualifier}."));
    let attack_props = design.map(|design| AttackProps {
        scenario: app.document.version().scenario.clone().into(),
        design: design.clone().into(),
        dispatch: context.dispatch.clone(),
    });
    let is_harmless = run.report.verdict == Verdict::Harmless;
    let attack_props = attack_props.filter(|_| app.settings.edit && is_harmless);
    let opens_in_place = is_protected && has_assumptions && app.settings.edit;
    html! {
        // The answer is about the scenario before the edit in progress.
        <div class={classes!("answer-row", is_outdated.then_some("is-outdated"))}>
            if let Some(props) = attack_props { { part(props, attacks) } }
            if opens_in_place {
                <button type="button" {class} popovertarget={ASSUMPTIONS_ID} data-testid="answer"
                    data-answer={keyword}>{ content }{ icon(Icon::DOWN) }</button>
            } else {
                <a {class} href="?page=check" data-testid="answer" data-answer={keyword}
                    onclick={follow(&context.dispatch, Command::GoTo(Place::Check))}>
                    { content }<span aria-hidden="true">{ "→" }</span>
                </a>
            }
            <Announcer testid="spoken-answer" text={spoken} />
        </div>
    }
}
