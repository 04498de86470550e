//! A lesson or an exercise in a frame of somebody else's page: the text, the drawing, and below it
//! how far the task is.

use crate::app::{App, Command, OpenLesson, TaskState};
use crate::ui::lesson::page::{TEXT, buttons};
use crate::ui::lesson::question;
use crate::ui::lesson::task::{check_mark, fields, outcome};
use crate::ui::lesson::text::Numbers;
use crate::ui::panel::logo;
use yew::prelude::*;

/// A lesson in a frame; `timeline` is its drawing, `full_page` the address of the whole page.
pub(crate) fn lesson_frame(
    app: &App,
    lesson: &OpenLesson,
    timeline: Html,
    full_page: String,
    act: &Callback<Command>,
) -> Html {
    let (step, place) = (lesson.step(), lesson.place());
    let mut numbers = Numbers { hidden: lesson.tried().is_some(), ..Numbers::default() };
    let asks = !step.ask.is_empty();
    let paragraphs = step.say.iter().enumerate().map(|(n, paragraph)| {
        let is_question = asks && n + 1 == step.say.len();
        html! {
            <p key={n} id={is_question.then_some("lesson-question")} class={is_question.then_some("question")}>
                if step.task.is_some() && n == 0 { <b>{ "Exercise. " }</b> }
                { numbers.spans(paragraph, false) }
            </p>
        }
    });
    let paragraphs: Vec<Html> = paragraphs.collect();
    html! {
        <main class="lesson frame lesson-frame" data-testid="lesson" data-step={(place + 1).to_string()}>
            <h1 class="hidden">{ lesson.title() }</h1>
            <section key={place} id={TEXT} tabindex="-1" aria-label="Text">
                if step.task.is_none() { { question::truth(lesson) } }
                { for paragraphs }
                if asks { { question::answers(lesson, &mut numbers, act) } }
                if step.task.is_some() { { fields(app, lesson, act) } }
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
                { buttons(app, lesson, act) }
                <a class="open" href={full_page} target="_blank" data-testid="open"
                    aria-label="Open in Leaseline">{ logo() }{ "Leaseline" }</a>
            </footer>
        </main>
    }
}
