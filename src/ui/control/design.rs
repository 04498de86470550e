//! The exploration results: whether the design is protected, and which remedies would help.
//!
//! No button may move while results arrive. The fencing switch therefore comes first, later results
//! go below earlier ones, and the style sheet reserves the height of the whole region.

use crate::app::{Advice, App, Card, Command, Edit, ShownScenario, describe};
use crate::ui::control::fencing_switch;
use crate::ui::panel::{click, show_record};
use leaseline::explore::{Answer, READ_FIRST_ID, RemedyKind, format_count};
use leaseline::property::Verdict;
use leaseline::scenario::Scenario;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_worker::{Assumption, DesignState, Proposal, SearchSummary};
use std::rc::Rc;
use yew::prelude::*;

/// The message shown when the worker fails.
const SEARCH_FAILED: &str = "Cannot try other schedules: the search failed to load or crashed.";

/// Renders the answer and the remedies. `retry` is present only if the search failed.
pub(crate) fn design_panel(
    app: &App,
    state: Option<&DesignState>,
    retry: Option<&Callback<MouseEvent>>,
    dispatch: &Callback<Command>,
) -> Html {
    let pending = DesignState::default();
    let state = state.unwrap_or(&pending);
    let is_busy = state.remedies.is_none() && retry.is_none();
    // A worst case has no data, and its trivial Protected would read as an answer about the design.
    let omits_data = app.document.version().source.worst_case.is_some()
        && app.scenario().resources.is_empty()
        && retry.is_none();
    let has_steps = app.scenario().clients.iter().any(|client| !client.steps.is_empty());
    html! {
        <>
            <div class="design-question">
                <h2 id="design-question">{ "Is the data safe?" }</h2>
                if app.shown().fencing().is_some() { { fencing_switch(app.shown(), dispatch) } }
            </div>
            <div class="design-results" role="group" tabindex="0" aria-labelledby="design-question"
                aria-busy={is_busy.to_string()} data-testid="results">
                if omits_data {
                    <p>{ "This schedule leaves out your reads and writes. Go back to your scenario for the answer. Changes made here do not carry over." }</p>
                    { remedies(state, is_busy, dispatch) }
                } else if has_steps {
                    { answer(app, state, retry, dispatch) }
                    { remedies(state, is_busy, dispatch) }
                } else {
                    <section class="design-answer searching" data-testid="answer" data-answer="">
                        { answer_icon(None, 24) }
                        <h2>{ "No steps yet" }</h2><p>{ "Add a step to a client." }</p>
                    </section>
                }
            </div>
        </>
    }
}

fn answer(
    app: &App,
    state: &DesignState,
    retry: Option<&Callback<MouseEvent>>,
    dispatch: &Callback<Command>,
) -> Html {
    let (answer, sentence) = match state.answer {
        Some(answer) => (Some(answer), state.sentence.as_str()),
        None if app.shown().run().report.verdict == Verdict::Violated => {
            (Some(Answer::Unsafe), "This run causes harm.")
        }
        None => (retry.map(|_| Answer::NotKnown), ""),
    };
    let is_outdated = state.answer.is_some() && app.document.is_previewing();
    html! {
        <section class={classes!("design-answer", answer.map_or("searching", Answer::keyword), is_outdated.then_some("before"))}
            data-testid="answer" data-answer={answer.map_or("", Answer::keyword)}>
            { answer_icon(answer, 24) }
            <h2>{ answer.map_or("Trying other schedules…", Answer::title) }</h2>
            if let Some(onclick) = retry {
                <button type="button" class="button" data-testid="search-again" {onclick}>{ "Try again" }</button>
            } else if state.search.is_some() {
                { next_action(app, state, dispatch) }
            }
            <p>{ describe::typeset(sentence) }</p>
            if !state.assumes.is_empty() {
                <div class="assumes" data-testid="assumes">
                    <h3>{ "Assumes that" }</h3>
                    <ul>{ for state.assumes.iter().map(|entry| assumption(entry, state.remedies.is_some(), dispatch)) }</ul>
                </div>
            }
            if retry.is_some() {
                <p>{ SEARCH_FAILED }</p>
            } else if let Some(search) = &state.search {
                { search_summary(search, answer) }
            } else if answer.is_some() {
                <p class="tried" data-testid="still">{ "Trying other schedules…" }</p>
            }
        </section>
    }
}

/// Renders the button next to the answer, if the answer calls for one.
fn next_action(app: &App, state: &DesignState, dispatch: &Callback<Command>) -> Html {
    // Offer the counterexample only if it differs from the current scenario. Compare with the
    // committed version, so that the button does not flicker during a drag.
    let committed = &app.document.version().scenario;
    let differs = |counterexample: &Rc<Scenario>| {
        Scenario { until: committed.until, ..Scenario::clone(counterexample) } != **committed
    };
    let (testid, label, command) = match state.counterexample.clone().filter(differs) {
        Some(counterexample) => {
            let edit = Edit::Replace(counterexample, "The nearest harmful schedule".to_owned());
            ("show-harm", "Show me", Command::Edit(edit))
        }
        // A check exported from an unsafe design would treat the harm as expected.
        None if state.answer == Some(Answer::Protected) => {
            let export = app.panels.layout.update(|panels| panels.card = Some(Card::Export));
            ("to-ci", "Check it in CI", export)
        }
        None => return Html::default(),
    };
    html! { <button type="button" class="button" data-testid={testid} onclick={click(dispatch, command)}>{ label }</button> }
}

/// Renders an assumption with a button that loads a run in which the assumption fails.
fn assumption(assumption: &Assumption, is_done: bool, dispatch: &Callback<Command>) -> Html {
    let sentence = describe::typeset(&assumption.sentence);
    let onclick = assumption.counterexample.clone().map(|scenario| {
        let description = format!("This run breaks the assumption that {sentence}");
        click(dispatch, Command::Edit(Edit::Replace(scenario, description)))
    });
    let disabled = onclick.is_none();
    html! {
        <li data-testid={format!("assumption-{}", assumption.id)}>
            <span>{ &sentence }</span>
            if !assumption.is_simulated {
                <small>{ "Not simulated" }</small>
            } else if disabled && is_done {
                <small>{ "No example" }</small>
            } else {
                <button type="button" class="button" {disabled} {onclick} title={assumption.consequence.clone()}
                    aria-label={format!("Show why it matters that {sentence}")}>{ "Show why" }</button>
            }
        </li>
    }
}

fn search_summary(search: &SearchSummary, answer: Option<Answer>) -> Html {
    let noun = if search.schedules == 1 { "schedule" } else { "schedules" };
    let total = format!("{} {noun}", format_count(search.schedules));
    let summary = match search.harmful {
        0 if answer == Some(Answer::Protected) => format!("Cross-checked against {total}"),
        0 => format!("{total} tried"),
        harmful => format!("Harm in {} of {total} tried", format_count(harmful)),
    };
    html! {
        <details class="tried"><summary>{ summary }</summary>
            <ul>{ for search.coverage.iter().map(|line| html! { <li>{ line }</li> }) }</ul>
        </details>
    }
}

/// Renders the remedies for both answers. The list with the best remedy comes first.
fn remedies(state: &DesignState, is_busy: bool, dispatch: &Callback<Command>) -> Html {
    let proposals = state.remedies.as_deref().unwrap_or_default();
    let is_for_outage = |proposal: &Proposal| proposal.kind == RemedyKind::Availability;
    let (for_outage, for_data): (Vec<_>, Vec<_>) =
        proposals.iter().partition(|proposal| is_for_outage(proposal));
    let outage_remedies = html! {
        if !for_outage.is_empty() {
            <section class="remedies" aria-labelledby="outage-remedies-title" data-testid="outage-remedies">
                <h2 id="outage-remedies-title">{ "What would keep work going?" }</h2>
                <ul>{ for for_outage.iter().map(|proposal| remedy(proposal, dispatch)) }</ul>
            </section>
        }
    };
    let mut lists = [data_remedies(state, for_data, is_busy, dispatch), outage_remedies];
    if proposals.first().is_some_and(is_for_outage) {
        lists.reverse();
    }
    lists.into_iter().collect()
}

fn data_remedies(
    state: &DesignState,
    proposals: Vec<&Proposal>,
    is_busy: bool,
    dispatch: &Callback<Command>,
) -> Html {
    let is_protected = state.answer == Some(Answer::Protected);
    let (effective, others): (Vec<_>, Vec<_>) =
        proposals.into_iter().partition(|proposal| proposal.answer == Answer::Protected);
    // In a protected design, each proposal removes a safeguard. A safeguard is necessary if the
    // design is unprotected without it, so list the proposals in `others` instead.
    let (listed, others) = if is_protected { (others, Vec::new()) } else { (effective, others) };
    if state.search.is_none() || !is_busy && listed.is_empty() && others.is_empty() {
        return Html::default();
    }
    let title = match state.answer {
        Some(Answer::Protected) => "What protects it?",
        Some(Answer::Blocked) => "What would unblock the clients?",
        Some(Answer::NotKnown) => "What would protect it?",
        _ => "What would prevent it?",
    };
    let row = |proposal: &&Proposal| remedy(proposal, dispatch);
    html! {
        <section class="remedies" aria-labelledby="remedies-title">
            <h2 id="remedies-title">{ title }</h2>
            if is_busy { <p class="tried">{ "Trying changes to the design…" }</p> }
            <ul>{ for listed.iter().map(row) }</ul>
            if !others.is_empty() {
                <details data-testid="no-remedy" open={listed.is_empty()}>
                    <summary>{ format!("Not enough: {}", others.len()) }</summary>
                    <ul>{ for others.iter().map(row) }</ul>
                </details>
            }
        </section>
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

/// Renders a remedy with its effect on both answers, or a safeguard.
fn remedy(proposal: &Proposal, dispatch: &Callback<Command>) -> Html {
    let is_safeguard = proposal.kind == RemedyKind::Safeguard;
    let (label, description) = match (is_safeguard, proposal.id.as_str()) {
        (true, READ_FIRST_ID) => ("Add reads", "Every client reads before writing".to_owned()),
        (true, _) => ("Turn off", format!("Turned off: {}", proposal.title)),
        _ => ("Apply", proposal.title.clone()),
    };
    let edit = Edit::Replace(proposal.scenario.clone(), description);
    let mut effects = [&proposal.sentence, &proposal.availability];
    if proposal.kind == RemedyKind::Availability {
        effects.reverse();
    }
    // Without a sentence about the data, there is no answer to show either.
    let answer = if is_safeguard { Answer::Protected } else { proposal.answer };
    let answer = (!proposal.sentence.is_empty()).then_some(answer);
    let [effect, side_effect] = effects.map(|text| describe::typeset(text));
    html! {
        <li data-testid={format!("remedy-{}", proposal.id)} data-answer={proposal.answer.keyword()}>
            { answer_icon(answer, 16) }
            <div>
                <b>{ describe::typeset(&proposal.title) }</b>
                <span>{ effect }{ " " }<small class="effect">{ side_effect }</small></span>
            </div>
            <button type="button" class="button" onclick={click(dispatch, Command::Edit(edit))}>{ label }</button>
        </li>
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
