//! The embedded layout of a lesson or exercise: text, timeline and task status.

use crate::app::{App, Command, OpenLesson, TaskState};
use crate::ui::lesson::page::{TEXT_ID, buttons};
use crate::ui::lesson::question;
use crate::ui::lesson::task::{check_mark, fields, outcome};
use crate::ui::lesson::text::MarkCounter;
use crate::ui::panel::logo;
use yew::prelude::*;

/// Renders an embedded lesson with a link to `full_page_url`.
pub(crate) fn lesson_frame(
    app: &App,
    lesson: &OpenLesson,
    timeline: Html,
    full_page_url: String,
    dispatch: &Callback<Command>,
) -> Html {
    let (step, index) = (lesson.step(), lesson.index());
    let mut numbers =
        MarkCounter { hidden: lesson.tried_answer().is_some(), ..MarkCounter::default() };
    let has_question = !step.ask.is_empty();
    let paragraphs = step.say.iter().enumerate().map(|(n, paragraph)| {
        let is_question = has_question && n + 1 == step.say.len();
        html! {
            <p key={n} id={is_question.then_some("lesson-question")} class={is_question.then_some("question")}>
                if step.task.is_some() && n == 0 { <b>{ "Exercise. " }</b> }
                { numbers.spans(paragraph, false) }
            </p>
        }
    });
    let paragraphs: Vec<Html> = paragraphs.collect();
    html! {
        <main class="lesson frame lesson-frame" data-testid="lesson" data-step={(index + 1).to_string()}>
            <h1 class="hidden">{ lesson.title() }</h1>
            <section key={index} id={TEXT_ID} tabindex="-1" aria-label="Text">
                if step.task.is_none() { { question::correct_answer(lesson) } }
                { for paragraphs }
                if has_question { { question::answers(lesson, &mut numbers, dispatch) } }
                if step.task.is_some() { { fields(app, lesson, dispatch) } }
            </section>
            <section aria-label="Timeline">{ timeline }</section>
            <footer>
                { for TaskState::new(step, app.shown().run()).map(|state| {
                    let solved = state.is_solved();
                    html! {
                        <div class={classes!("task", solved.then_some("holds"))} data-testid="task"
                            data-solved={if solved { "true" } else { "false" }}>
                            { check_mark(solved) }<div>{ outcome(lesson, &state) }</div>
                        </div>
                    }
                }) }
                <span class="grow" />
                { buttons(app, lesson, dispatch) }
                <a class="open" href={full_page_url} target="_blank" data-testid="open"
                    aria-label="Open in Leaseline">{ logo() }{ "Leaseline" }</a>
            </footer>
        </main>
    }
}
