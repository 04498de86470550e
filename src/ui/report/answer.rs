//! The answer to "Is the data safe?", with its counterexample or its assumptions.

use crate::app::{App, Card, Command, Run, describe};
use crate::ui::page::{ExplorerResults, use_width};
use crate::ui::panel::{click, headline};
use leaseline::explore::{Answer, format_count};
use leaseline::property::Verdict;
use leaseline::scenario::Scenario;
use leaseline_draw::Shared;
use leaseline_draw::render::{self, TimelineProps, timeline};
use leaseline_draw::view::{Layout, Scene, ViewMode};
use leaseline_worker::{Assumption, DesignState};
use std::rc::Rc;
use yew::prelude::*;

/// The message shown when the worker fails.
const SEARCH_FAILED: &str = "Cannot try other schedules: the search failed to load or crashed.";

/// Returns the best answer so far. A run that does harm settles it without a search.
pub(crate) fn current_answer(app: &App, explorer: &ExplorerResults) -> Option<Answer> {
    let is_harmful = app.shown().run().report.verdict == Verdict::Violated;
    let searched = explorer.design.as_ref().and_then(|state| state.answer);
    searched
        .or(is_harmful.then_some(Answer::Unsafe))
        .or(explorer.retry.as_ref().map(|_| Answer::NotKnown))
}

/// Renders the card with the answer and the reason for it.
pub(super) fn summary(app: &App, explorer: &ExplorerResults, dispatch: &Callback<Command>) -> Html {
    let has_steps = app.scenario().clients.iter().any(|client| !client.steps.is_empty());
    let answer = current_answer(app, explorer).filter(|_| has_steps && !app.is_bare_worst_case());
    let (title, sentence) = if app.is_bare_worst_case() {
        (
            "No data in this schedule",
            "This schedule leaves out your reads and writes. Go back to your scenario for the answer.",
        )
    } else if has_steps {
        let sentence = explorer.design.as_ref().map_or("", |state| &state.sentence);
        (answer.map_or("Trying other schedules…", Answer::title), sentence)
    } else {
        ("No steps yet", "Add a step to a client.")
    };
    let export = app.panels.layout.update(|panels| panels.card = Some(Card::Export));
    let keyword = answer.map_or("", Answer::keyword);
    html! {
        <section class={classes!("card", "summary-card", keyword)} data-testid="answer" data-answer={keyword}>
            <p class="question">{ "Is the data safe?" }</p>
            <h2>{ answer_icon(answer, 22) }{ title }</h2>
            <p>{ describe::typeset(sentence) }</p>
            if let Some(retry) = &explorer.retry {
                <p>{ SEARCH_FAILED }</p>
                <button type="button" class="button" data-testid="search-again" onclick={retry.reform(|_| ())}>{ "Try again" }</button>
            } else if answer == Some(Answer::Protected) {
                // A check exported from an unsafe design would treat the harm as expected.
                <button type="button" class="button" data-testid="to-ci" onclick={click(dispatch, export)}>{ "Check it in CI" }</button>
            }
        </section>
    }
}

/// Renders how the design breaks, or else what its protection assumes.
pub(super) fn evidence(app: &App, state: &DesignState, dispatch: &Callback<Command>) -> Html {
    html! {
        <>
            if let Some(scenario) = state.counterexample.clone() {
                <section data-testid="counterexample">
                    <h2>{ "How it breaks" }</h2>
                    <Counterexample onopen={click(dispatch, app.opening_of(&scenario))} {scenario} />
                </section>
            }
            if !state.assumes.is_empty() {
                <section data-testid="assumes">
                    <h2>{ "It assumes that" }</h2>
                    <ul class="card rows">{ for state.assumes.iter().map(|entry| assumption(entry, dispatch)) }</ul>
                </section>
            }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct CounterexampleProps {
    scenario: Rc<Scenario>,
    onopen: Callback<MouseEvent>,
}

/// The picture of a harmful schedule.
#[component]
fn Counterexample(CounterexampleProps { scenario, onopen }: &CounterexampleProps) -> Html {
    let node = use_node_ref();
    let layout = Layout::full(use_width(&node)).with_view(ViewMode::Simple);
    let run =
        use_memo(scenario.clone(), |scenario| Run::from_scenario(scenario).ok().map(Shared::new));
    html! {
        <figure ref={node} class="card">
            if let Some(run) = &*run {
                { render::summary(run, None, true) }
                <div class="stage">{ timeline(&TimelineProps::picture(Rc::new(Scene::new(run, &layout)), "harm")) }</div>
                <figcaption>
                    { headline(run) }
                    <button type="button" class="button" data-testid="show-harm" onclick={onopen}>{ "Open in the playground" }</button>
                </figcaption>
            }
        </figure>
    }
}

/// Renders an assumption with a button that loads a run in which the assumption fails.
fn assumption(assumption: &Assumption, dispatch: &Callback<Command>) -> Html {
    let sentence = describe::typeset(&assumption.sentence);
    let onclick = assumption.counterexample.clone().map(|scenario| {
        let description = format!("This run breaks the assumption that {sentence}.");
        click(dispatch, Command::OpenWorstCase(scenario, description))
    });
    html! {
        <li data-testid={format!("assumption-{}", assumption.id)}>
            <div>{ &sentence }</div>
            if !assumption.is_simulated {
                <small>{ "Not simulated" }</small>
            } else if onclick.is_none() {
                <small>{ "No example" }</small>
            } else {
                <button type="button" class="button" {onclick} title={assumption.consequence.clone()}
                    aria-label={format!("Show why it matters that {sentence}")}>{ "Show why" }</button>
            }
        </li>
    }
}

/// Renders the extent of the search, once it has ended.
pub(super) fn search_summary(state: &DesignState) -> Html {
    let Some(search) = &state.search else { return Html::default() };
    let noun = if search.schedules == 1 { "schedule" } else { "schedules" };
    let total = format!("{} {noun}", format_count(search.schedules));
    let extent = match search.harmful {
        0 if state.answer == Some(Answer::Protected) => format!("Cross-checked against {total}."),
        0 => format!("{total} tried."),
        harmful => format!("Harm in {} of {total} tried.", format_count(harmful)),
    };
    html! {
        <details data-testid="tried">
            <summary>{ "How this was checked" }</summary>
            <ul class="card rows">
                <li>{ extent }</li>
                { for search.coverage.iter().map(|line| html! { <li>{ line }</li> }) }
            </ul>
        </details>
    }
}

/// Renders the icon for an answer. Icons differ in shape as well as color.
pub(crate) fn answer_icon(answer: Option<Answer>, size: u32) -> Html {
    let shapes = match answer {
        Some(Answer::Protected) => html! {
            <><circle class="full" cx="16" cy="16" r="14" /><path class="on" d="m9.5 16.5 4.5 4.5 8.5-9" /></>
        },
        Some(Answer::Lucky) => html! {
            <><circle class="broken" cx="16" cy="16" r="13" /><path class="bare" d="m10.5 16.5 4 4 7-8" /></>
        },
        Some(Answer::Unsafe) => html! {
            <><path class="harm" d="M16 3.5 30 28.5H2z" /><path class="on" d="M16 12v8M16 24.2v.2" /></>
        },
        Some(Answer::Blocked) => html! {
            <><circle class="bare" cx="16" cy="16" r="13" /><path class="bare" d="M9 16h14" /></>
        },
        Some(Answer::NotKnown) | None => html! { <circle class="open" cx="16" cy="16" r="13" /> },
    };
    html! {
        <svg class="answer-sign" viewBox="0 0 32 32" width={size.to_string()} height={size.to_string()} aria-hidden="true">
            { shapes }
        </svg>
    }
}
