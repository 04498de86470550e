//! The button that copies a link to the student's solution.
//!
//! The link contains the student's attempts at the tasks, which a teacher can rerun to grade them.

use crate::app::describe::capitalized;
use crate::app::lesson::OpenLesson;
use crate::app::lesson::progress::TaskStatus;
use crate::app::share::snippet::solution_url;
use crate::app::state::App;
use crate::ui::dialogs::{copy, select_on_focus};
use crate::ui::widgets::{Icon, icon};
use crate::web;
use leaseline_engine::scenario::link::{Solution, encode_solution};
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
struct CopyProps {
    solution: Rc<Solution>,
    /// The number of tasks in the whole lesson.
    task_count: usize,
    is_solved: bool,
    /// Whether handing in is the student's next step, so that the button stands out.
    is_primary: bool,
}

/// The result of a click on the button.
struct CopyResult {
    solution: Rc<Solution>,
    /// Whether the link reached the clipboard.
    is_copied: bool,
}

/// Renders the button once there is something to hand in. A built-in lesson offers it only for a
/// solved task, and only where a teacher has set it: embedded, or without the playground.
pub(super) fn solution_button(app: &App, lesson: &OpenLesson) -> Html {
    let is_exercise = lesson.is_exercise();
    let later_steps = &lesson.steps()[lesson.index() + 1..];
    let is_last_task = later_steps.iter().all(|step| step.task_count() == 0);
    let is_assigned = app.settings.is_embedded() || (is_last_task && !app.settings.playground);
    let is_offered = is_exercise || (lesson.is_solved() && is_assigned);
    if !is_offered || app.panels.layout.presenting {
        return Html::default();
    }

    let solution = Rc::new(lesson.solution());
    let is_solved = !lesson.needs_solution();
    let has_failed = matches!(lesson.progress.status, TaskStatus::Failed(_));
    let is_primary = is_exercise && is_last_task && is_solved && !has_failed;
    // A solution has a list of attempts for each step of the lesson.
    let has_attempts = solution.iter().any(|attempts| !attempts.is_empty());
    html! {
        if has_attempts {
            <CopySolution {solution} task_count={lesson.source.document.task_count()} {is_solved}
                {is_primary} />
        }
    }
}

#[component]
fn CopySolution(props: &CopyProps) -> Html {
    let latest_result = use_state(|| None::<CopyResult>);
    let onclick = copy_handler(props.solution.clone(), latest_result.setter());
    let setter = latest_result.setter();
    let dismiss = Callback::from(move |_: MouseEvent| setter.set(None));
    // The result disappears once the solution changes.
    let result = latest_result.as_ref().filter(|result| result.solution == props.solution);

    let field = use_node_ref();
    let must_copy_by_hand = result.is_some_and(|result| !result.is_copied);
    use_effect_with((must_copy_by_hand, field.clone()), |(must_copy_by_hand, field)| {
        if *must_copy_by_hand && let Some(field) = field.cast::<Element>() {
            web::focus(&field);
        }
    });

    let class = if props.is_primary { "next" } else { "quiet-button" };
    let testid = if props.is_solved { "copy-solution" } else { "copy-attempt" };
    let label = if props.is_solved { "Copy my solution" } else { "Copy my attempt" };
    html! {
        <>
            <button type="button" {class} data-testid={testid} {onclick}>{ label }</button>
            if let Some(result) = result {
                <p class="solution-link" role="alert">
                    { result_message(result, props.task_count, &field) }
                    <button type="button" class="plain" aria-label="Dismiss" onclick={dismiss}>
                        { icon(Icon::CLOSE) }
                    </button>
                </p>
            }
        </>
    }
}

/// Returns a click handler that copies the link to `solution` and stores the result.
fn copy_handler(
    solution: Rc<Solution>,
    set_result: UseStateSetter<Option<CopyResult>>,
) -> Callback<MouseEvent> {
    let on_result = {
        let solution = solution.clone();
        Callback::from(move |is_copied| {
            set_result.set(Some(CopyResult { solution: solution.clone(), is_copied }));
        })
    };
    Callback::from(move |_| match url(&solution) {
        Ok(link) => copy(link, on_result.clone()),
        // `result_message` shows the error.
        Err(_) => on_result.emit(false),
    })
}

/// Renders what became of a click, with the link in a field that `field` refers to.
fn result_message(result: &CopyResult, task_count: usize, field: &NodeRef) -> Html {
    let link = match url(&result.solution) {
        Ok(link) => link,
        Err(message) => return message.into(),
    };
    let instruction = if result.is_copied {
        "Copied. Send this link to your teacher."
    } else {
        "The browser blocked clipboard access. Copy this link and send it to your teacher."
    };
    let covered_count = result.solution.iter().flatten().count();
    let coverage = if task_count == 1 {
        String::new()
    } else {
        format!(" It covers {covered_count} of {task_count} tasks.")
    };
    html! {
        <>
            { instruction }
            { coverage }
            <input ref={field} type="text" readonly=true aria-label="Link to your solution"
                data-testid="solution-link" value={link} onfocus={select_on_focus()} />
        </>
    }
}

/// Returns the link to a solution, or a sentence that says why there is none.
fn url(solution: &Solution) -> Result<String, String> {
    let link = encode_solution(solution).map_err(|error| capitalized(&format!("{error}.")))?;
    Ok(solution_url(&web::url::base_url(), link, web::is_standalone()))
}
