//! The design in all other schedules: whether it is protected, and what would protect it.

use crate::app::{Advice, App, Card, Command, Edit, Shown, describe};
use crate::ui::panel::click;
use leaseline::explore::{Answer, READS, grouped};
use leaseline::property::Verdict;
use leaseline::scenario::Scenario;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_worker::{DesignState, Proposal};
use std::rc::Rc;
use yew::prelude::*;

/// The remedy whose place the fence has: it is there before anything was tried.
const FENCE: &str = "token";

/// Said when the search has broken off.
const BROKEN_OFF: &str =
    "Other schedules cannot be tried: the program for it did not load, or it has crashed.";

/// The answer, and what would help. `again` is there if the search has broken off, and begins it anew.
pub(crate) fn design(
    app: &App,
    state: Option<&DesignState>,
    again: Option<&Callback<MouseEvent>>,
    act: &Callback<Command>,
) -> Html {
    if app.scenario().clients.iter().all(|client| client.steps.is_empty()) {
        return html! {
            <section class="design-answer searching" data-testid="answer" data-answer="">
                { sign(None, 32) }
                <div><h2>{ "Nobody does anything yet" }</h2><p>{ "Add a step to a client." }</p></div>
            </section>
        };
    }
    html! {
        <>
            { state.map_or_else(|| begun(app, again), |state| answer(app, state, again, act)) }
            { remedies(app, state, act) }
        </>
    }
}

/// Before any other schedule was tried. Harm in the run on display is an answer already.
fn begun(app: &App, again: Option<&Callback<MouseEvent>>) -> Html {
    let does_harm = app.shown().run().report.verdict == Verdict::Violated;
    let answer = does_harm.then_some(Answer::Unsafe).or(again.map(|_| Answer::NotKnown));
    html! {
        <section class={classes!("design-answer", answer.map_or("searching", word))} data-testid="answer"
            data-answer={answer.map_or("", word)}>
            { sign(answer, 32) }
            <div>
                <h2>{ title(answer) }</h2>
                if does_harm { <p>{ "This run does harm." }</p> }
                if let Some(again) = again {
                    <p>{ BROKEN_OFF }</p>
                    <div class="row">{ try_again(again) }</div>
                }
            </div>
        </section>
    }
}

fn title(answer: Option<Answer>) -> &'static str {
    answer.map_or("Trying other schedules…", Answer::title)
}

fn try_again(again: &Callback<MouseEvent>) -> Html {
    html! {
        <button type="button" class="button" data-testid="search-again" onclick={again}>{ "Try again" }</button>
    }
}

fn answer(
    app: &App,
    state: &DesignState,
    again: Option<&Callback<MouseEvent>>,
    act: &Callback<Command>,
) -> Html {
    // Where the run on display does harm, there may be nothing else to show. During a drag the page keeps
    // what it knew before: it must not grow or shrink under the pointer.
    let before = &app.document.version().scenario;
    let is_other = |nearest: &&Rc<Scenario>| {
        Scenario { until: before.until, ..Scenario::clone(nearest) } != **before
    };
    let shown = state.counterexample.as_ref().filter(is_other).map(|nearest| {
        let what = "The nearest schedule that does harm".to_owned();
        click(act, Command::Edit(Edit::Whole(nearest.clone(), what)))
    });
    let count = match (state.harmful, state.schedules) {
        (0, all) => format!("{} schedules tried", grouped(all)),
        (some, all) if some == all => format!("All {} schedules do harm", grouped(all)),
        (some, all) => format!("{} of {} schedules do harm", grouped(some), grouped(all)),
    };
    let check = app.panels.layout.arrange(|panels| panels.card = Some(Card::Export));
    let answer = state.answer.or(again.map(|_| Answer::NotKnown));
    let still = again.map(|_| BROKEN_OFF).or(state.progress.as_deref());
    html! {
        <section class={classes!("design-answer", answer.map_or("searching", word), app.document.is_previewing().then_some("before"))}
            data-testid="answer" data-answer={answer.map_or("", word)}>
            { sign(answer, 32) }
            <div>
                <h2>{ title(answer) }</h2>
                <p>{ describe::typeset(&state.sentence) }</p>
                if answer == Some(Answer::Protected) && nobody_writes(app) {
                    <p>{ "But nobody writes anything yet, so there is nothing to protect." }</p>
                }
                if let Some(still) = still { <p class="under-way" data-testid="still">{ still }</p> }
                <div class="row">
                    { for again.map(try_again) }
                    if let Some(onclick) = shown {
                        <button type="button" class="button" data-testid="show-harm" {onclick}>{ "Show me" }</button>
                    }
                    // A check of what does harm would be green as long as it does.
                    if answer == Some(Answer::Protected) {
                        <button type="button" class="button" data-testid="to-ci" onclick={click(act, check)}>{ "Check it in CI" }</button>
                    }
                    <details class="tried"><summary>{ count }</summary>
                        <ul>{ for state.coverage.iter().map(|line| html! { <li>{ line }</li> }) }</ul>
                    </details>
                </div>
            </div>
        </section>
    }
}

/// Whether no program has a write. Then nothing can be done too late.
fn nobody_writes(app: &App) -> bool {
    let run_info = &app.shown().plan().run_info;
    run_info.group.is_none() && !run_info.steps.iter().flatten().any(|step| step.kind == "write")
}

fn remedies(app: &App, state: Option<&DesignState>, act: &Callback<Command>) -> Html {
    let tested = state.map_or(&[][..], |state| &state.remedies);
    let is_blocked = state.is_some_and(|state| state.answer == Some(Answer::Blocked));
    // A fence does not help who can never work.
    let fence = app.shown().fencing().filter(|_| !is_blocked);
    let others = tested.iter().filter(|one| fence.is_none() || one.id != FENCE);
    let (protecting, others): (Vec<_>, Vec<_>) =
        others.partition(|one| matches!(one.answer, Answer::Protected | Answer::NotKnown));
    let protects = state.is_some_and(|state| state.answer == Some(Answer::Protected));
    // What protects was tried by taking it away, and that does harm.
    let (protecting, others) = if protects { (others, Vec::new()) } else { (protecting, others) };
    let compared = state.is_some_and(|state| state.remedies_complete);
    let does_harm =
        state.is_some_and(|state| matches!(state.answer, Some(Answer::Unsafe | Answer::Lucky)));
    let of_fence = tested.iter().find(|one| one.id == FENCE);
    if fence.is_none() && tested.is_empty() {
        return Html::default();
    }
    // Where all was tried and nothing was found to protect, no harm is possible in the first place.
    let title = match protects {
        true if compared && tested.is_empty() => "What could be checked?",
        true => "What protects it?",
        // Nothing is known yet, and the fence is there.
        false if state.is_none_or(|it| it.answer.is_none()) && fence == Some(true) => {
            "What protects it?"
        }
        false if is_blocked => "What would let everybody work?",
        false => "What would prevent it?",
    };
    html! {
        <section class="remedies" aria-labelledby="remedies-title">
            <h2 id="remedies-title">{ title }</h2>
            <ul>
                { for fence.map(|on| fence_row(app, on, (of_fence, compared, does_harm), act)) }
                { for protecting.iter().map(|one| remedy(one, compared, protects, act)) }
            </ul>
            if !others.is_empty() {
                <details data-testid="no-remedy">
                    <summary>{ format!("Not enough: {}", others.len()) }</summary>
                    <ul>{ for others.iter().map(|one| remedy(one, compared, protects, act)) }</ul>
                </details>
            }
        </section>
    }
}

/// The fence, which can be turned on and off at any time.
fn fence_row(
    app: &App,
    on: bool,
    (tested, compared, does_harm): (Option<&Proposal>, bool, bool),
    act: &Callback<Command>,
) -> Html {
    let onclick = click(act, Command::Edit(Edit::Fencing(!on)));
    let said = match on && does_harm {
        true => Some("It does so already, but that is not enough.".to_owned()),
        false => tested.map(|one| one.sentence.clone()),
    };
    let answer = match on {
        true => (!does_harm).then_some(Answer::Protected),
        false => tested.map(|one| one.answer),
    };
    let name = app.shown().can_check_tokens().unwrap_or("storage");
    html! {
        <li key="fence">
            { sign(answer, 16) }
            <div>
                <b>{ describe::capitalized(&format!("{name} checks the token")) }</b>
                { match said {
                    Some(said) => html! { <span>{ describe::typeset(&said) }</span> },
                    None if on || compared => Html::default(),
                    None => html! { <span>{ "Not tried yet." }</span> },
                } }
            </div>
            <button type="button" class="button" role="switch" data-testid="fencing" {onclick}
                aria-label={if on { "Turn off fencing" } else { "Apply fencing" }} aria-checked={if on { "true" } else { "false" }}>{ if on { "Turn off" } else { "Apply" } }</button>
        </li>
    }
}

/// The usual advice, answered for this scenario; an answer leads to the event that shows it.
pub(crate) fn checklist(shown: &Shared<Shown>, act: &Callback<Command>) -> Html {
    html! {
        <details class="remedies checklist" data-testid="checklist">
            { part((shown.clone(), act.clone()), advice) }
        </details>
    }
}

fn advice((shown, act): &(Shared<Shown>, Callback<Command>)) -> Html {
    let all = shown.checklist();
    let followed = all.iter().filter(|it| it.followed).count();
    let item = |it: &Advice| {
        let shows = it.event.map(|(at, record)| {
            let act = act.clone();
            Callback::from(move |_: MouseEvent| {
                act.emit(Command::SetPlayhead(at));
                act.emit(Command::PointAt(Some(record)));
            })
        });
        html! {
            <li key={it.advice}>
                { sign(it.followed.then_some(Answer::Protected), 16) }
                <div><b>{ it.advice }</b><span>{ describe::typeset(&it.why) }{ "." }</span></div>
                if let Some(onclick) = shows { <button type="button" class="plain" {onclick}>{ "Show" }</button> }
            </li>
        }
    };
    html! {
        <>
            <summary><h2>{ format!("Checklist: {followed} of {}", all.len()) }</h2></summary>
            <ul>{ for all.iter().map(item) }</ul>
        </>
    }
}

/// What does not protect can be applied once all were tried: until then, something better may yet
/// take its place under the pointer.
fn remedy(one: &Proposal, compared: bool, protects: bool, act: &Callback<Command>) -> Html {
    let what = match (protects, one.id.as_str()) {
        (true, READS) => "Everybody reads before writing".to_owned(),
        (true, _) => format!("No longer: {}", one.title),
        _ => one.title.clone(),
    };
    let edit = Edit::Whole(one.scenario.clone(), what);
    html! {
        <li key={one.id.clone()} data-testid={format!("remedy-{}", one.id)} data-answer={word(one.answer)}>
            { sign(Some(if protects { Answer::Protected } else { one.answer }), 16) }
            <div><b>{ describe::typeset(&one.title) }</b><span>{ describe::typeset(&one.sentence) }</span></div>
            if compared || protects || one.answer == Answer::Protected {
                <button type="button" class="button" onclick={click(act, Command::Edit(edit))}>
                    { match (protects, one.id.as_str()) {
                        (true, READS) => "Add reads",
                        (true, _) => "Turn off",
                        _ => "Apply",
                    } }
                </button>
            }
        </li>
    }
}

fn word(answer: Answer) -> &'static str {
    answer.word()
}

/// Shapes tell the answers apart: a disc, a broken ring, a triangle; without an answer, a dotted ring.
fn sign(answer: Option<Answer>, size: u32) -> Html {
    let inside = match answer {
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
            { inside }
        </svg>
    }
}
