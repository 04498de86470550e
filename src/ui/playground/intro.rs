//! The scenario's title, the headline of its run, and the link to the report.
//!
//! The headline describes this one run. The link shows the *answer* about the design, which comes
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
    Announcer, Choice, Icon, answer_icon, caption, click, compact_menu, icon,
};
use leaseline::analysis::explore::Rating;
use leaseline::{Answer, Verdict};
use leaseline_draw::part::part;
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

/// Returns the best answer so far. A run that does harm settles it without a search.
fn current_answer(app: &App, explorer: &ExplorerResults) -> Option<Answer> {
    if let Some(answer) = explorer.design.as_ref().and_then(|state| state.answer) {
        return Some(answer);
    }
    if app.shown().run().report.verdict == Verdict::Violated {
        return Some(Answer::Unsafe);
    }
    let has_search_failed = explorer.retry.is_some();
    has_search_failed.then_some(Answer::NotKnown)
}

/// Renders the answer about the design as a link to the report.
fn answer_chip(app: &App, context: &PageContext) -> Html {
    // The schedule behind an availability figure has no reads or writes. Its trivial Protected
    // would read as an answer about the design.
    if app.is_bare_worst_case() || app.now().is_some() {
        return Html::default();
    }

    let answer = current_answer(&context.settled, &context.explorer);
    // Without data, a green Protected would seem to approve of two holders at once.
    let has_no_data = answer == Some(Answer::Protected) && !app.has_accesses();
    let displayed = answer.filter(|_| !has_no_data);
    let design = context.explorer.design.as_ref();
    let has_assumptions = design.is_some_and(|design| !design.assumes.is_empty());
    // A run that went badly was not lucky.
    let run = context.settled.shown().run();
    let is_degraded = run.report.verdict == Verdict::Degraded;
    let has_separate_resources = run.plan.run_info.writes_to_several_resources();
    let title = match displayed {
        Some(Answer::Lucky) if is_degraded => Some(Rating::Lucky.title()),
        answer => answer.map(Answer::title),
    };
    let qualifier = match displayed {
        None if has_no_data => "No reads or writes to protect",
        Some(Answer::Protected) if has_separate_resources => ", each resource separately",
        Some(Answer::Protected) if has_assumptions => ", with assumptions",
        Some(Answer::Protected) => " by design",
        Some(Answer::Lucky) if is_degraded => ": see why",
        Some(Answer::Lucky) => ", not protected",
        Some(Answer::Unsafe) => ": see what fixes it",
        Some(Answer::NotKnown) if context.explorer.retry.is_some() => {
            ": the search failed. Reload the page"
        }
        Some(Answer::Blocked | Answer::NotKnown) => ": see why",
        None => "Checking the design…",
    };

    let keyword = answer.map_or("", Answer::keyword);
    let is_outdated = app.document.is_previewing();
    let class = classes!(
        "answer-chip",
        displayed.map(Answer::keyword),
        is_outdated.then_some("is-outdated")
    );
    let content = html! {
        <>
            { answer_icon(displayed, 16) }
            <span><b>{ title }</b>{ qualifier }</span>
        </>
    };
    let spoken =
        title.filter(|_| !is_outdated).map(|title| format!("The design: {title}{qualifier}."));
    let attack_props = design.map(|design| AttackProps {
        scenario: app.document.version().scenario.clone().into(),
        design: design.clone().into(),
        dispatch: context.dispatch.clone(),
    });
    let attack_props = attack_props.filter(|_| app.settings.edit);
    let opens_in_place =
        displayed == Some(Answer::Protected) && has_assumptions && app.settings.edit;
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
