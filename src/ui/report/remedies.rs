//! The changes that would protect the design or keep work going, and the safeguards that it has.

use super::answer_icon;
use crate::app::{Command, Edit, describe};
use crate::web;
use leaseline::explore::{Answer, READ_FIRST_ID, RemedyKind};
use leaseline_worker::{DesignState, Proposal};
use yew::prelude::*;

/// Renders the remedies for both answers. The list with the best remedy comes first.
pub(super) fn remedies(state: &DesignState, dispatch: &Callback<Command>) -> Html {
    let proposals = state.remedies.as_deref().unwrap_or_default();
    let is_for_outage = |proposal: &Proposal| proposal.kind == RemedyKind::Availability;
    let (for_outage, for_data): (Vec<_>, Vec<_>) =
        proposals.iter().partition(|proposal| is_for_outage(proposal));
    let outage_remedies = html! {
        if !for_outage.is_empty() {
            <section class="remedies" aria-labelledby="outage-remedies-title" data-testid="outage-remedies">
                <h2 id="outage-remedies-title">{ "What keeps work going" }</h2>
                <ul class="card rows">{ for for_outage.iter().map(|proposal| remedy(proposal, dispatch)) }</ul>
            </section>
        }
    };
    let mut lists = [data_remedies(state, for_data, dispatch), outage_remedies];
    if proposals.first().is_some_and(is_for_outage) {
        lists.reverse();
    }
    lists.into_iter().collect()
}

fn data_remedies(
    state: &DesignState,
    proposals: Vec<&Proposal>,
    dispatch: &Callback<Command>,
) -> Html {
    let is_protected = state.answer == Some(Answer::Protected);
    let (effective, others): (Vec<_>, Vec<_>) =
        proposals.into_iter().partition(|proposal| proposal.answer == Answer::Protected);
    // In a protected design, each proposal removes a safeguard. A safeguard is necessary if the
    // design is unprotected without it, so list the proposals in `others` instead.
    let (listed, others) = if is_protected { (others, Vec::new()) } else { (effective, others) };
    if listed.is_empty() && others.is_empty() {
        return Html::default();
    }
    let title = match state.answer {
        Some(Answer::Protected) => "What protects it",
        Some(Answer::Blocked) => "What unblocks the clients",
        Some(Answer::NotKnown) => "What would protect it",
        _ => "What fixes it",
    };
    let row = |proposal: &&Proposal| remedy(proposal, dispatch);
    html! {
        <section class="remedies" aria-labelledby="remedies-title">
            <h2 id="remedies-title">{ title }</h2>
            <ul class="card rows">{ for listed.iter().map(row) }</ul>
            if !others.is_empty() {
                <details data-testid="no-remedy" open={listed.is_empty()}>
                    <summary>{ format!("Changes that are not enough ({})", others.len()) }</summary>
                    <ul class="card rows">{ for others.iter().map(row) }</ul>
                </details>
            }
        </section>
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
    let onclick = dispatch.reform(move |_| {
        // The new answer appears at the top.
        web::scroll_to_top();
        Command::Edit(edit.clone())
    });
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
            <button type="button" class="button" {onclick}>{ label }</button>
        </li>
    }
}
