//! The list of lessons.

use crate::app::command::{Command, ExerciseCommand};
use crate::app::describe::typeset;
use crate::app::document::version::entry_title;
use crate::app::lesson::course_progress::CourseProgress;
use crate::app::lesson::{COURSE_LENGTH, LESSONS, LessonCommand, OpenLesson};
use crate::app::panels::{Card, PanelState};
use crate::app::state::App;
use crate::ui::widgets::{Icon, click, icon};
use crate::web;
use leaseline_course::gallery::course;
use leaseline_draw::part::part;
use yew::prelude::*;

/// The index of a lesson's first step.
const FIRST_STEP: usize = 0;

#[derive(PartialEq)]
struct MenuProps {
    /// The open lesson's index in the course.
    current: Option<usize>,
    progress: CourseProgress,
    panels: PanelState,
    dispatch: Callback<Command>,
}

/// Renders the lesson list popover and its button.
pub(super) fn lesson_menu(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let props = MenuProps {
        current: lesson.gallery_index(),
        progress: app.course.clone(),
        panels: app.panels.layout.clone(),
        dispatch: dispatch.clone(),
    };
    part(props, menu)
}

/// Renders how much of a lesson is solved: nothing, a count of steps, or a check mark.
fn score(progress: &CourseProgress, lesson: &str) -> Option<Html> {
    let score = progress.score(lesson)?;
    Some(html! {
        <span class="score" data-testid={format!("score-{lesson}")}>
            if score.is_complete() {
                { icon(Icon::CHECK) }<span class="hidden">{ "finished" }</span>
            } else {
                { format!("{} of {}", score.solved.len(), score.total) }
            }
        </span>
    })
}

/// Returns the name and the title of each built-in lesson.
pub(super) fn titles() -> impl Iterator<Item = (&'static str, String)> {
    // `LESSONS` has the names of the course's entries, in the same order.
    LESSONS.into_iter().zip(course().iter().map(|entry| typeset(&entry_title(entry))))
}

fn menu(props: &MenuProps) -> Html {
    let item = |(index, (name, title)): (usize, (&str, String))| {
        let onclick = click(&props.dispatch, Command::Lesson(LessonCommand::start(name)));
        html! {
            <li key={name}>
                <button type="button" class="plain" popovertarget="lesson-list" {onclick}
                    aria-current={(props.current == Some(index)).then_some("page")}>
                    if index < COURSE_LENGTH { <span class="number">{ index + 1 }</span> }
                    { title }
                    { score(&props.progress, name) }
                </button>
            </li>
        }
    };
    let mut lessons: Vec<_> = titles().enumerate().map(item).collect();
    let topics = lessons.split_off(COURSE_LENGTH);
    let position = match props.current {
        Some(index) if index < COURSE_LENGTH => html! {
            <>
                <span class="wide-only">{ "Lesson " }</span>
                { format!("{} of {COURSE_LENGTH}", index + 1) }
            </>
        },
        Some(_) => html! { { "Topics" } },
        None => html! { { "Lessons" } },
    };
    html! {
        <>
            <button type="button" class="quiet-button" popovertarget="lesson-list"
                data-testid="lessons">
                { position }
                { icon(Icon::DOWN) }
            </button>
            <div id="lesson-list" popover="auto" class="card lesson-list">
                // A single HTML file has no other pages.
                if !web::is_standalone() {
                    <a class="plain" href="chapter.html" data-testid="chapter">
                        { icon(Icon::TEXT) }
                        { "Read it all as one chapter" }
                    </a>
                }
                <h2>{ "The course" }</h2>
                <ol>{ for lessons }</ol>
                <h2>{ "Going further" }</h2>
                <ul>{ for topics }</ul>
                { actions(props) }
            </div>
        </>
    }
}

/// Renders the actions for teachers at the end of the list.
fn actions(MenuProps { panels, dispatch, .. }: &MenuProps) -> Html {
    let button = |testid: &'static str, symbol: Icon, label: &str, command: Command| {
        let onclick = click(dispatch, command);
        html! {
            <button type="button" class="plain" popovertarget="lesson-list" data-testid={testid}
                {onclick}>
                { icon(symbol) }{ label }
            </button>
        }
    };
    let present = panels.update(|panels| panels.presenting = true);
    let write = panels.update(|panels| panels.card = Some(Card::NewExercise));
    let grade = Command::Exercise(ExerciseCommand::Show(Card::Grade));
    html! {
        <details class="for-teachers">
            <summary data-testid="for-teachers">{ "For teachers" }</summary>
            { button("present-lesson", Icon::PRESENT, "Present this lesson", present) }
            { button("write-exercise", Icon::TEXT, "Write an exercise", write) }
            { button("grade-solutions", Icon::CHECK, "Grade solutions", grade) }
        </details>
    }
}

/// Renders a button that opens or resumes the current scenario's lesson, if it has one.
pub(crate) fn lesson_link(app: &App, dispatch: &Callback<Command>) -> Html {
    let source = &app.document.version().source;
    // A gallery scenario leads to the lesson of the same name.
    let name =
        source.lesson_name().or(source.name.as_deref().filter(|name| LESSONS.contains(name)));
    if name.is_none() && source.document.lesson.is_none() {
        return Html::default();
    }

    // Without a name, `Open` opens the scenario's own lesson.
    let resume_step = app.suspended_lesson().map(OpenLesson::index);
    let open = LessonCommand::Open {
        name: name.map(str::to_owned),
        step_index: resume_step.unwrap_or(FIRST_STEP),
    };
    let label = match resume_step {
        Some(index) => format!("Back to the lesson, step {}", index + 1),
        None => "Open the lesson".to_owned(),
    };
    let onclick = click(dispatch, Command::Lesson(open));
    html! {
        <button type="button" class="quiet-button lesson-link" data-testid="open-lesson" {onclick}>
            <span class="wide-only">{ label }</span>
            <span class="narrow-only">{ "Lesson" }</span>
            <span aria-hidden="true">{ " →" }</span>
        </button>
    }
}
