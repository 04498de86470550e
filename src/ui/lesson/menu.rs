//! The list of lessons.

use crate::app::describe::typeset;
use crate::app::{
    App, Card, Command, CourseProgress, ExerciseCommand, LESSONS, LessonCommand, OpenLesson,
    PanelState, entry_title,
};
use crate::ui::widgets::{Icon, click, icon};
use crate::web;
use leaseline::course::gallery::course;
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

fn menu(props: &MenuProps) -> Html {
    // `LESSONS` has the names of the course's entries, in the same order.
    let lessons = LESSONS.iter().zip(course().iter().map(entry_title));
    let items = lessons.enumerate().map(|(index, (name, title))| {
        let open = LessonCommand::start(name);
        let onclick = click(&props.dispatch, Command::Lesson(open));
        html! {
            <li key={*name}>
                <button type="button" class="plain" popovertarget="lesson-list" {onclick}
                    aria-current={(props.current == Some(index)).then_some("page")}>
                    <span class="number">{ index + 1 }</span>{ typeset(&title) }
                    { score(&props.progress, name) }
                </button>
            </li>
        }
    });
    let position = props.current.map(|index| format!("{} of {}", index + 1, LESSONS.len()));
    html! {
        <>
            <button type="button" class="quiet-button" popovertarget="lesson-list"
                data-testid="lessons">
                <span class={position.is_some().then_some("wide-only")}>{ "Lesson " }</span>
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
                <ol>{ for items }</ol>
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
    let embed = panels.update(|panels| panels.card = Some(Card::Embed));
    let download = panels.update(|panels| panels.card = Some(Card::Standalone));
    let write = Command::Exercise(ExerciseCommand::New);
    let grade = Command::Exercise(ExerciseCommand::Show(Card::Grade));
    html! {
        <div class="for-teachers">
            { button("present-lesson", Icon::PRESENT, "Present this lesson", present) }
            { button("embed-lesson", Icon::EMBED, "Embed in course notes", embed) }
            { button("download-lesson", Icon::EXPORT, "Download as one HTML file", download) }
            { button("write-exercise", Icon::TEXT, "Write an exercise", write) }
            { button("grade-solutions", Icon::CHECK, "Grade solutions", grade) }
        </div>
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
