//! The checklist of good practices.

use super::SectionProps;
use crate::app::command::Command;
use crate::app::describe;
use crate::app::report::checklist::Advice;
use crate::app::run::ShownScenario;
use crate::ui::widgets::{rating_icon, show_record};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_engine::Rating;
use yew::prelude::*;

/// Renders the checklist, with links to the events in the playground that support it.
pub(super) fn checklist(shown: &Shared<ShownScenario>, dispatch: &Callback<Command>) -> Html {
    let props = SectionProps { shown: shown.clone(), dispatch: dispatch.clone() };
    html! {
        <details data-testid="checklist">
            { part(props, items) }
        </details>
    }
}

fn items(SectionProps { shown, dispatch }: &SectionProps) -> Html {
    let entries = shown.checklist();
    let followed_count = entries.iter().filter(|entry| entry.followed).count();
    let item = |entry: &Advice| {
        let onclick = entry.event.map(|example| {
            // Go to the playground first, and then show the record there.
            let dispatch = dispatch.clone();
            show_record(&dispatch, example.at, Some(example.record)).reform(move |event| {
                dispatch.emit(Command::EditDesign);
                event
            })
        });
        html! {
            <li key={entry.advice}>
                { rating_icon(entry.followed.then_some(Rating::Protected), 16) }
                <div>
                    <b>{ entry.advice }</b>
                    <span>{ describe::typeset(&entry.evidence) }</span>
                </div>
                if onclick.is_some() {
                    <button type="button" class="button" {onclick}>{ "Show" }</button>
                }
            </li>
        }
    };
    html! {
        <>
            <summary>{ format!("Checklist: {followed_count} of {}", entries.len()) }</summary>
            <ul class="card rows">{ for entries.iter().map(item) }</ul>
        </>
    }
}
