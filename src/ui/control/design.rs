//! The exploration results: whether the design is protected, and which remedies would help.

use crate::app::{Advice, App, Card, Command, Edit, ShownScenario, describe};
use crate::ui::panel::{click, show_record};
use leaseline::explore::{Answer, READ_FIRST_ID, format_count};
use leaseline::property::Verdict;
use leaseline::scenario::Scenario;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_worker::{DesignState, Proposal};
use std::rc::Rc;
use yew::prelude::*;

/// The id of the fencing remedy, whose row is shown even before any remedy is tested.
const FENCE_REMEDY_ID: &str = "token";

/// The message shown when the worker fails.
const SEARCH_FAILED: &str = "Cannot try other schedules: the search failed to load or crashed.";

/// Renders the answer and the remedies. `retry` is present only if the search failed.
pub(crate) fn design_panel(
    app: &App,
    state: Option<&DesignState>,
    retry: Option<&Callback<MouseEvent>>,
    dispatch: &Callback<Command>,
) -> Html {
    if app.scenario().clients.iter().all(|client| client.steps.is_empty()) {
        return html! {
            <section class="design-answer searching" data-testid="answer" data-answer="">
                { answer_icon(None, 32) }
                <div><h2>{ "No steps yet" }</h2><p>{ "Add a step to a client." }</p></div>
            </section>
        };
    }
    html! {
        <>
            { state.map_or_else(|| initial_answer(app, retry), |state| answer(app, state, retry, dispatch)) }
            { remedies(app, state, dispatch) }
        </>
    }
}

/// Renders the answer before any search results arrive. If the current run causes harm, the design
/// is already known to be unsafe.
fn initial_answer(app: &App, retry: Option<&Callback<MouseEvent>>) -> Html {
    let causes_harm = app.shown().run().report.verdict == Verdict::Violated;
    let answer = causes_harm.then_some(Answer::Unsafe).or(retry.map(|_| Answer::NotKnown));
    html! {
        <section class={classes!("design-answer", answer.map_or("searching", keyword))} data-testid="answer"
            data-answer={answer.map_or("", keyword)}>
            { answer_icon(answer, 32) }
            <div>
                <h2>{ title(answer) }</h2>
                if causes_harm { <p>{ "This run causes harm." }</p> }
                if let Some(retry) = retry {
                    <p>{ SEARCH_FAILED }</p>
                    <div class="row">{ retry_button(retry) }</div>
                }
            </div>
        </section>
    }
}

fn title(answer: Option<Answer>) -> &'static str {
    answer.map_or("Trying other schedules…", Answer::title)
}

fn retry_button(retry: &Callback<MouseEvent>) -> Html {
    html! {
        <button type="button" class="button" data-testid="search-again" onclick={retry}>{ "Try again" }</button>
    }
}

fn answer(
    app: &App,
    state: &DesignState,
    retry: Option<&Callback<MouseEvent>>,
    dispatch: &Callback<Command>,
) -> Html {
    // Offer the counterexample only if it differs from the current scenario. Compare with the
    // committed version, so that the layout does not shift during a drag.
    let committed = &app.document.version().scenario;
    let differs = |counterexample: &&Rc<Scenario>| {
        Scenario { until: committed.until, ..Scenario::clone(counterexample) } != **committed
    };
    let show_counterexample = state.counterexample.as_ref().filter(differs).map(|counterexample| {
        let description = "The nearest harmful schedule".to_owned();
        click(dispatch, Command::Edit(Edit::Replace(counterexample.clone(), description)))
    });
    let count = match (state.harmful, state.schedules) {
        (0, total) => format!("{} schedules tried", format_count(total)),
        (harmful, total) if harmful == total => {
            format!("All {} schedules cause harm", format_count(total))
        }
        (harmful, total) => {
            format!("{} of {} schedules cause harm", format_count(harmful), format_count(total))
        }
    };
    let open_export = app.panels.layout.update(|panels| panels.card = Some(Card::Export));
    let answer = state.answer.or(retry.map(|_| Answer::NotKnown));
    let status = retry.map(|_| SEARCH_FAILED).or(state.progress.as_deref());
    html! {
        <section class={classes!("design-answer", answer.map_or("searching", keyword), app.document.is_previewing().then_some("before"))}
            data-testid="answer" data-answer={answer.map_or("", keyword)}>
            { answer_icon(answer, 32) }
            <div>
                <h2>{ title(answer) }</h2>
                <p>{ describe::typeset(&state.sentence) }</p>
                if answer == Some(Answer::Protected) && has_no_writes(app) {
                    <p>{ "But no client writes yet, so there is nothing to protect." }</p>
                }
                if let Some(status) = status { <p class="under-way" data-testid="still">{ status }</p> }
                <div class="row">
                    { for retry.map(retry_button) }
                    if let Some(onclick) = show_counterexample {
                        <button type="button" class="button" data-testid="show-harm" {onclick}>{ "Show me" }</button>
                    }
                    // A check exported from an unsafe design would treat the harm as expected.
                    if answer == Some(Answer::Protected) {
                        <button type="button" class="button" data-testid="to-ci" onclick={click(dispatch, open_export)}>{ "Check it in CI" }</button>
                    }
                    <details class="tried"><summary>{ count }</summary>
                        <ul>{ for state.coverage.iter().map(|line| html! { <li>{ line }</li> }) }</ul>
                    </details>
                </div>
            </div>
        </section>
    }
}

/// Returns whether the scenario has no writes, which makes it trivially safe.
fn has_no_writes(app: &App) -> bool {
    let run_info = &app.shown().plan().run_info;
    run_info.group.is_none() && !run_info.steps.iter().flatten().any(|step| step.kind == "write")
}

fn remedies(app: &App, state: Option<&DesignState>, dispatch: &Callback<Command>) -> Html {
    let proposals = state.map_or(&[][..], |state| &state.remedies);
    let is_blocked = state.is_some_and(|state| state.answer == Some(Answer::Blocked));
    // Fencing does not help a blocked client.
    let fence = app.shown().fencing().filter(|_| !is_blocked);
    let others =
        proposals.iter().filter(|proposal| fence.is_none() || proposal.id != FENCE_REMEDY_ID);
    let (effective, others): (Vec<_>, Vec<_>) = others
        .partition(|proposal| matches!(proposal.answer, Answer::Protected | Answer::NotKnown));
    let is_protected = state.is_some_and(|state| state.answer == Some(Answer::Protected));
    // In a protected design, each proposal removes a safeguard. A safeguard is necessary if the
    // design is unprotected without it, so list the proposals in `others` instead.
    let (effective, others) = if is_protected { (others, Vec::new()) } else { (effective, others) };
    let all_tested = state.is_some_and(|state| state.remedies_complete);
    let causes_harm =
        state.is_some_and(|state| matches!(state.answer, Some(Answer::Unsafe | Answer::Lucky)));
    let fence_proposal = proposals.iter().find(|proposal| proposal.id == FENCE_REMEDY_ID);
    if fence.is_none() && proposals.is_empty() {
        return Html::default();
    }
    // If no safeguard proved necessary, harm was never possible.
    let title = match is_protected {
        true if all_tested && proposals.is_empty() => "What could be checked?",
        true => "What protects it?",
        // There is no answer yet, but fencing is on.
        false if state.is_none_or(|state| state.answer.is_none()) && fence == Some(true) => {
            "What protects it?"
        }
        false if is_blocked => "What would unblock the clients?",
        false => "What would prevent it?",
    };
    html! {
        <section class="remedies" aria-labelledby="remedies-title">
            <h2 id="remedies-title">{ title }</h2>
            <ul>
                { for fence.map(|enabled| fence_row(app, enabled, (fence_proposal, all_tested, causes_harm), dispatch)) }
                { for effective.iter().map(|proposal| remedy(proposal, all_tested, is_protected, dispatch)) }
            </ul>
            if !others.is_empty() {
                <details data-testid="no-remedy">
                    <summary>{ format!("Not enough: {}", others.len()) }</summary>
                    <ul>{ for others.iter().map(|proposal| remedy(proposal, all_tested, is_protected, dispatch)) }</ul>
                </details>
            }
        </section>
    }
}

/// Renders the fencing row, which can be toggled at any time.
fn fence_row(
    app: &App,
    enabled: bool,
    (proposal, all_tested, causes_harm): (Option<&Proposal>, bool, bool),
    dispatch: &Callback<Command>,
) -> Html {
    let onclick = click(dispatch, Command::Edit(Edit::Fencing(!enabled)));
    let explanation = match enabled && causes_harm {
        true => Some("This is already on, but it is not enough.".to_owned()),
        false => proposal.map(|proposal| proposal.sentence.clone()),
    };
    let answer = match enabled {
        true => (!causes_harm).then_some(Answer::Protected),
        false => proposal.map(|proposal| proposal.answer),
    };
    let name = app.shown().first_fenceable_resource().unwrap_or("storage");
    html! {
        <li key="fence">
            { answer_icon(answer, 16) }
            <div>
                <b>{ format!("Check the token at {name}") }</b>
                { match explanation {
                    Some(explanation) => html! { <span>{ describe::typeset(&explanation) }</span> },
                    None if enabled || all_tested => Html::default(),
                    None => html! { <span>{ "Not tried yet." }</span> },
                } }
            </div>
            <button type="button" class="button" role="switch" data-testid="fencing" {onclick}
                aria-label={if enabled { "Turn off fencing" } else { "Apply fencing" }} aria-checked={if enabled { "true" } else { "false" }}>{ if enabled { "Turn off" } else { "Apply" } }</button>
        </li>
    }
}

/// Renders the best-practice checklist for this scenario, with links to the relevant events.
pub(crate) fn checklist(shown: &Shared<ShownScenario>, dispatch: &Callback<Command>) -> Html {
    html! {
        <details class="remedies checklist" data-testid="checklist">
            { part((shown.clone(), dispatch.clone()), checklist_items) }
        </details>
    }
}

fn checklist_items((shown, dispatch): &(Shared<ShownScenario>, Callback<Command>)) -> Html {
    let items = shown.checklist();
    let followed_count = items.iter().filter(|entry| entry.followed).count();
    let item = |entry: &Advice| {
        let show_event = entry.event.map(|(at, record)| show_record(dispatch, at, Some(record)));
        html! {
            <li key={entry.advice}>
                { answer_icon(entry.followed.then_some(Answer::Protected), 16) }
                <div><b>{ entry.advice }</b><span>{ describe::typeset(&entry.evidence) }{ "." }</span></div>
                if let Some(onclick) = show_event { <button type="button" class="plain" {onclick}>{ "Show" }</button> }
            </li>
        }
    };
    html! {
        <>
            <summary><h2>{ format!("Checklist: {followed_count} of {}", items.len()) }</h2></summary>
            <ul>{ for items.iter().map(item) }</ul>
        </>
    }
}

/// Renders a remedy. An insufficient remedy gets its button only after all remedies are tested.
/// Until then, a new result could replace the row just as the user clicks.
fn remedy(
    proposal: &Proposal,
    all_tested: bool,
    is_protected: bool,
    dispatch: &Callback<Command>,
) -> Html {
    let description = match (is_protected, proposal.id.as_str()) {
        (true, READ_FIRST_ID) => "Every client reads before writing".to_owned(),
        (true, _) => format!("Turned off: {}", proposal.title),
        _ => proposal.title.clone(),
    };
    let edit = Edit::Replace(proposal.scenario.clone(), description);
    html! {
        <li key={proposal.id.clone()} data-testid={format!("remedy-{}", proposal.id)} data-answer={keyword(proposal.answer)}>
            { answer_icon(Some(if is_protected { Answer::Protected } else { proposal.answer }), 16) }
            <div><b>{ describe::typeset(&proposal.title) }</b><span>{ describe::typeset(&proposal.sentence) }</span></div>
            if all_tested || is_protected || proposal.answer == Answer::Protected {
                <button type="button" class="button" onclick={click(dispatch, Command::Edit(edit))}>
                    { match (is_protected, proposal.id.as_str()) {
                        (true, READ_FIRST_ID) => "Add reads",
                        (true, _) => "Turn off",
                        _ => "Apply",
                    } }
                </button>
            }
        </li>
    }
}

fn keyword(answer: Answer) -> &'static str {
    answer.keyword()
}

/// Renders the icon for an answer. Icons differ in shape as well as color.
fn answer_icon(answer: Option<Answer>, size: u32) -> Html {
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
