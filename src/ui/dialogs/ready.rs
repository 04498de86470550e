//! Holds back an exercise for students until it has passed its check.

use crate::ui::request::{Reply, use_reply};
use crate::ui::widgets::RELOAD_ADVICE;
use leaseline_worker::{WorkerRequest, WorkerResponse};
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The exercise as JSON, with its answers.
    pub exercise: String,
    pub children: Html,
}

/// Renders its children if the exercise has no problems, and the problems otherwise. If the check
/// cannot run, the teacher gets the children with a warning.
#[component]
pub(crate) fn WhenReady(Props { exercise, children }: &Props) -> Html {
    let reply = use_reply(exercise.clone(), WorkerRequest::Verify);
    match &*reply {
        Reply::Waiting => html! { <p role="status">{ "Checking the exercise…" }</p> },
        Reply::Ready(WorkerResponse::Problems(_, problems)) if !problems.is_empty() => {
            let items = problems.iter().map(|problem| html! { <li>{ problem.to_string() }</li> });
            html! {
                <div role="alert" class="warnings" data-testid="not-ready">
                    <p>
                        <b>{ "Not ready for students." }</b>
                        { " Fix these problems first:" }
                    </p>
                    <ol>{ for items }</ol>
                </div>
            }
        }
        Reply::Ready(_) => children.clone(),
        Reply::Failed => html! {
            <>
                <p role="alert" class="warnings">
                    { "The check could not run, so this exercise may be unsolvable. " }
                    { RELOAD_ADVICE }
                </p>
                { children.clone() }
            </>
        },
    }
}
