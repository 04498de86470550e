//! The button that copies a link to the student's solution.

use crate::app::describe::capitalized;
use crate::app::share::snippet::solution_url;
use crate::app::{App, OpenLesson, TaskStatus};
use crate::ui::dialogs::{copy, select_on_focus};
use crate::ui::widgets::{Icon, icon};
use crate::web;
use leaseline::scenario::link::{Solution, encode_solution};
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
struct CopyProps {
    solution: Rc<Solution>,
    task_count: usize,
    is_solved: bool,
    is_primary: bool,
}

/// Renders the button once there is something to hand in. The built-in course offers the button
/// only for a solved task, and on the full page only for the last task of a lesson.
pub(super) fn solution_button(app: &App, lesson: &OpenLesson) -> Html {
    let is_custom = lesson.is_exercise();
    let is_last = lesson.steps()[lesson.index() + 1..].iter().all(|step| step.task_count() == 0);
    let is_offered = is_custom || lesson.is_solved() && (is_last || app.settings.is_embedded());
    if !is_offered || app.panels.layout.presenting {
        return Html::default();
    }
    let solution = Rc::new(lesson.solution());
    let is_solved = !lesson.needs_solution();
    let has_failed = matches!(lesson.progress.status, TaskStatus::Failed(_));
    html! {
        if solution.iter().any(|attempts| !attempts.is_empty()) {
            <CopySolution {solution} task_count={lesson.source.document.task_count()} {is_solved}
                is_primary={is_custom && is_last && is_solved && !has_failed} />
        }
    }
}

#[component]
fn CopySolution(props: &CopyProps) -> Html {
    // The solution of the latest click, and whether it reached the clipboard.
    let copied = use_state(|| None::<(Rc<Solution>, bool)>);
    let solution = props.solution.clone();
    let setter = copied.setter();
    let onclick = Callback::from(move |_: MouseEvent| {
        let link = url(&solution);
        let solution = solution.clone();
        let setter = setter.clone();
        let done = Callback::from(move |is_copied| setter.set(Some((solution.clone(), is_copied))));
        match link {
            Ok(link) => copy(link, done),
            Err(_) => done.emit(false),
        }
    });
    let setter = copied.setter();
    let dismiss = Callback::from(move |_: MouseEvent| setter.set(None));
    let copied = copied.as_ref().filter(|(solution, _)| *solution == props.solution);
    let field = use_node_ref();
    let must_copy_by_hand = copied.is_some_and(|(_, is_copied)| !is_copied);
    use_effect_with((must_copy_by_hand, field.clone()), |(must_copy_by_hand, field)| {
        if let Some(field) = field.cast::<Element>().filter(|_| *must_copy_by_hand) {
            web::focus(&field);
        }
    });
    let coverage = match (props.solution.iter().flatten().count(), props.task_count) {
        (_, 1) => String::new(),
        (count, total) => format!(" It covers {count} of {total} tasks."),
    };
    let result = copied.map(|(solution, is_copied)| match url(solution) {
        Ok(link) => html! {
            <>
                { if *is_copied { "Copied. Send this link to your teacher." } else { "The browser blocked clipboard access. Copy this link and send it to your teacher." } }
                { coverage }
                <input ref={&field} type="text" readonly=true aria-label="Link to your solution"
                    data-testid="solution-link" value={link} onfocus={select_on_focus()} />
            </>
        },
        Err(message) => message.into(),
    });
    html! {
        <>
            <button type="button" class={if props.is_primary { "next" } else { "quiet-button" }}
                data-testid={if props.is_solved { "copy-solution" } else { "copy-attempt" }} {onclick}>
                { if props.is_solved { "Copy my solution" } else { "Copy my attempt" } }
            </button>
            if let Some(result) = result {
                <p class="solution-link" role="alert">
                    { result }
                    <button type="button" class="plain" aria-label="Dismiss" onclick={dismiss}>{ icon(Icon::CLOSE) }</button>
                </p>
            }
        </>
    }
}

fn url(solution: &Solution) -> Result<String, String> {
    let link = encode_solution(solution).map_err(|error| capitalized(&format!("{error}.")))?;
    Ok(solution_url(&web::url::base_url(), link, web::is_standalone()))
}
