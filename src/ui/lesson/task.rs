//! The panel below a step's text: answers, input fields, feedback and buttons.
//!
//! A step has a question, or tasks that are solved one after another. Some tasks end with an
//! *attack*, which tests the student's design against pauses, delays and crashes.

use crate::app::command::Command;
use crate::app::control::has_handle;
use crate::app::describe::typeset;
use crate::app::edit::{Edit, ValueEdit};
use crate::app::lesson::attack::count_attacks;
use crate::app::lesson::field::{FieldValue, TaskField};
use crate::app::lesson::progress::TaskStatus;
use crate::app::lesson::{COURSE_LENGTH, LessonCommand, OpenLesson, TaskCommand, plain_text};
use crate::app::state::App;
use crate::ui::lesson::press::press;
use crate::ui::lesson::question::{answers, earlier_answers};
use crate::ui::lesson::solution::solution_button;
use crate::ui::lesson::text::MarkupRenderer;
use crate::ui::navigation::follow;
use crate::ui::widgets::{Choice, STATUS_ID, TimeField, input_text, menu, time_field};
use crate::web;
use leaseline_course::gallery::{FIX_LESSON, FIX_STEP, LESSONS};
use leaseline_engine::scenario::{Paragraph, Span, Task};
use leaseline_engine::sim::time::Duration;
use std::iter;
use yew::prelude::*;

/// The response to the student's latest action.
struct Feedback {
    /// The CSS class that colors the feedback.
    class: &'static str,
    /// The bold words before the text.
    prefix: &'static str,
    text: Vec<Paragraph>,
}

impl Feedback {
    /// Returns the feedback to show. There is none before the first attempt, or during an animation
    /// whose outcome is still open.
    fn new(lesson: &OpenLesson) -> Option<Self> {
        if lesson.is_outcome_open() {
            return None;
        }
        let mut feedback = Self::for_status(lesson)?;
        feedback.text.retain(|paragraph| !paragraph.is_empty());
        if lesson.is_solved()
            && let Some(count) = lesson.progress.survived
        {
            let sentence = format!("Your design survived {}.", count_attacks(count));
            feedback.text.push(plain_paragraph(&sentence));
        }
        Some(feedback)
    }

    fn for_status(lesson: &OpenLesson) -> Option<Self> {
        let progress = &lesson.progress;
        Some(match &progress.status {
            // Trying the other setting after solving a task is not a mistake.
            TaskStatus::Failed(reason)
                if !lesson.needs_solution() && lesson.answers().is_empty() =>
            {
                Self::neutral(vec![reason.clone()])
            }
            TaskStatus::Failed(reason) => {
                Self { class: "is-wrong", prefix: "Not yet. ", text: vec![reason.clone()] }
            }
            TaskStatus::Searching => {
                let text = vec![plain_paragraph("Trying pauses, delays, and crashes…")];
                Self { class: "is-busy", prefix: "", text }
            }
            TaskStatus::Solved => Self::solved(lesson),
            // Prompt for the attack only if the student had something to change first.
            TaskStatus::ReadyToAttack if !lesson.controls().is_empty() => {
                Self::neutral(vec![plain_paragraph("Now attack it.")])
            }
            TaskStatus::Unattempted | TaskStatus::ReadyToAttack if progress.task_index == 0 => {
                return None;
            }
            // The student has just solved the previous task of this step.
            _ if progress.previous_success.is_empty() => {
                Self::neutral(vec![plain_paragraph("Good. Now the next part.")])
            }
            _ => Self::neutral(vec![progress.previous_success.clone()]),
        })
    }

    /// Returns the feedback for a solved step, which ends with the step's `done` text.
    fn solved(lesson: &OpenLesson) -> Self {
        let done = &lesson.step().done;
        let lost_to_attack =
            lesson.task().is_some_and(Task::has_attack) && !lesson.progress.is_protected;
        // The step is done, but green would read as praise for a design that has just failed.
        if lost_to_attack && !done.is_empty() {
            return Self::neutral(done.clone());
        }
        if let Some(answer) = lesson.chosen_answer() {
            let text = iter::once(&answer.reply).chain(done).cloned().collect();
            return Self { class: "is-right", prefix: "Right. ", text };
        }
        let prefix = if done.is_empty() { "Solved. " } else { "" };
        Self { class: "is-right", prefix, text: done.clone() }
    }

    /// Creates feedback without a color or a prefix.
    const fn neutral(text: Vec<Paragraph>) -> Self {
        Self { class: "", prefix: "", text }
    }

    fn view(&self, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
        let mut markup = MarkupRenderer::following(&lesson.step().say, dispatch);
        let mut text = self.text.iter().map(|paragraph| markup.spans(paragraph));
        let first_paragraph = text.next();
        let testid =
            lesson.chosen_answer().map(|answer| if answer.right { "truth" } else { "reply" });
        html! {
            <div class={classes!("result", self.class)} data-testid="result">
                <p data-testid={testid}><b>{ self.prefix }</b>{ first_paragraph }</p>
                { for text.map(|paragraph| html! { <p>{ paragraph }</p> }) }
            </div>
        }
    }
}

/// Returns a paragraph without markup.
fn plain_paragraph(text: &str) -> Paragraph {
    vec![Span::Text(text.to_owned())]
}

/// Returns the feedback and the hint for screen readers.
pub(crate) fn task_announcement(lesson: &OpenLesson) -> String {
    let feedback = Feedback::new(lesson).map(|Feedback { prefix, text, .. }| {
        let prefix = if prefix.is_empty() && lesson.is_solved() { "Solved. " } else { prefix };
        let text: Vec<_> = text.iter().map(|paragraph| plain_text(paragraph)).collect();
        format!("{prefix}{}", text.join(" "))
    });
    let hint = visible_hint(lesson).map(|hint| format!("Hint: {hint}"));
    feedback.into_iter().chain(hint).collect::<Vec<_>>().join(" ")
}

fn visible_hint(lesson: &OpenLesson) -> Option<&str> {
    lesson.task()?.hint.as_deref().filter(|_| lesson.progress.shows_hint && !lesson.is_solved())
}

/// Renders everything that follows the step's text.
pub(super) fn task_panel(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let state = match lesson.progress.status {
        _ if lesson.is_outcome_open() => "busy",
        TaskStatus::Searching => "busy",
        TaskStatus::Unattempted => "open",
        TaskStatus::Failed(_) => "not-yet",
        TaskStatus::ReadyToAttack => "ready",
        TaskStatus::Solved => "solved",
    };

    // A control that is neither a switch nor a handle on the timeline needs an input field.
    let field_controls = lesson
        .controls()
        .iter()
        .filter(|control| !control.is_switch() && !has_handle(control, app.shown()));
    let fields = field_controls.filter_map(|control| {
        let default = TaskField::new(control.path.as_ref()?, app.scenario());
        let label = control.label.clone().unwrap_or(default.label);
        Some(field(TaskField { label, ..default }, dispatch))
    });

    // A later question is asked by the success text of the task before it, so that text stays above
    // the answers instead of appearing as feedback.
    let previous_success = &lesson.progress.previous_success;
    let has_question = !previous_success.is_empty() && !lesson.answers().is_empty();
    let is_asking = has_question && lesson.progress.status == TaskStatus::Unattempted;
    let feedback = Feedback::new(lesson).filter(|_| !is_asking);
    html! {
        <div class={classes!("task", app.document.is_dragging().then_some("is-dragging"))}
            data-testid={lesson.task().map(|_| "task")} data-solved={lesson.is_solved().to_string()}
            data-stage={(lesson.progress.task_index + 1).to_string()} data-state={state}>
            <div class="task-body">
                { earlier_answers(lesson) }
                if has_question {
                    <p class="instruction">
                        <strong>{ typeset(&plain_text(previous_success)) }</strong>
                    </p>
                }
                { answers(lesson, dispatch) }
                { for fields }
                { chapter_link(app, lesson) }
            </div>
            <div class="task-feedback">
                <>{ for feedback.map(|feedback| feedback.view(lesson, dispatch)) }</>
                if let Some(hint) = visible_hint(lesson) {
                    <p class="task-hint" data-testid="hint">
                        <b>{ "Hint: " }</b>{ typeset(hint) }
                    </p>
                }
                <div class="task-extras">
                    <>{ for extra_buttons(app, lesson, dispatch) }</>
                    { shortcut(app, lesson, dispatch) }
                    { solution_button(app, lesson) }
                </div>
            </div>
            <div class="lesson-buttons">{ for main_buttons(app, lesson, dispatch) }</div>
        </div>
    }
}

/// Returns whether this is the course's first step, on a page that may lead elsewhere.
fn is_first_screen(app: &App, lesson: &OpenLesson) -> bool {
    let is_page = !app.settings.is_embedded() && !app.panels.layout.presenting;
    is_page && lesson.gallery_index() == Some(0) && lesson.index() == 0
}

/// Renders the link to the fix, for a visitor who has seen the problem and may not stay for the
/// course, and the link back from there.
fn shortcut(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let link = |testid: &'static str, label: &str, name: &str, step_index: usize| {
        let href = format!("?lesson={name}&step={}", step_index + 1);
        let open = LessonCommand::Open { name: Some(name.to_owned()), step_index };
        let onclick = follow(dispatch, Command::Lesson(open));
        html! { <a class="quiet-button" data-testid={testid} {href} {onclick}>{ label }</a> }
    };
    if !app.settings.playground || app.settings.is_embedded() {
        Html::default()
    } else if is_first_screen(app, lesson) && lesson.is_solved() {
        link("show-fix", "Skip ahead to the fix", FIX_LESSON, FIX_STEP)
    } else if lesson.has_skipped_to_fix() {
        link("leave-fix", "← Back to lesson 1", LESSONS[0], 1)
    } else {
        Html::default()
    }
}

/// Renders the link to the chapter on the course's first screen.
fn chapter_link(app: &App, lesson: &OpenLesson) -> Html {
    html! {
        // A single HTML file has no other pages.
        if is_first_screen(app, lesson) && !web::is_standalone() {
            <p class="read-instead">
                { "Five lessons, about ten minutes. Or " }
                <a href="chapter.html" data-testid="read-chapter">{ "read it as a chapter" }</a>
                { "." }
            </p>
        }
    }
}

/// Renders the buttons that lead through a step. Each has its own column, so that none ever appears
/// in the place of another.
fn main_buttons(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Vec<Html> {
    let mut row = ButtonRow { buttons: Vec::new(), dispatch };
    if can_go_back(app, lesson) {
        row.add("lesson-back", ButtonStyle::Quiet, "Back", Command::Lesson(LessonCommand::Back));
    }
    if lesson.offers_help() && lesson.has_solution() {
        row.add("show-me", ButtonStyle::Quiet, "Show me", Command::Task(TaskCommand::ShowMe));
    }
    if lesson.task().is_some_and(Task::has_attack) && !lesson.is_solved() {
        let status = &lesson.progress.status;
        let is_ready = matches!(status, TaskStatus::ReadyToAttack | TaskStatus::Searching);
        let style = ButtonStyle::Attack { is_ready };
        row.add("attack", style, "Attack", Command::Task(TaskCommand::Attack));
    }
    if can_go_on(app, lesson) {
        let next = Command::Lesson(LessonCommand::Next);
        if lesson.needs_solution() {
            row.add("lesson-skip", ButtonStyle::Quiet, "Skip", next);
        } else {
            row.add("lesson-next", ButtonStyle::Next, next_label(lesson), next);
        }
    }
    row.buttons
}

/// Renders the buttons that go with the feedback.
fn extra_buttons(app: &App, lesson: &OpenLesson, dispatch: &Callback<Command>) -> Vec<Html> {
    let mut row = ButtonRow { buttons: Vec::new(), dispatch };
    let has_hint = lesson.task().is_some_and(|task| task.hint.is_some());
    if lesson.offers_help() && has_hint && !lesson.progress.shows_hint {
        row.add("show-hint", ButtonStyle::Quiet, "Hint", Command::Task(TaskCommand::Hint));
    }
    if lesson.is_solved() && !app.settings.is_embedded() {
        row.add("watch", ButtonStyle::Quiet, "▶\u{fe0e} Watch it happen", Command::Play(true));
    }
    // A demo is a run that the lesson shows in place of the student's own.
    if lesson.demo.is_some() && lesson.animation.is_none() {
        let show_attempt = Command::Task(TaskCommand::ShowAttempt);
        row.add("my-run", ButtonStyle::Quiet, "Show my run", show_attempt);
    }
    row.buttons
}

fn is_last_step(lesson: &OpenLesson) -> bool {
    lesson.index() + 1 == lesson.steps().len()
}

/// Returns whether anything follows the current step: a step, a lesson or the playground.
fn can_go_on(app: &App, lesson: &OpenLesson) -> bool {
    // An embedded lesson does not link to the next one, and an exercise ends with handing it in.
    let can_leave = app.settings.playground && !app.settings.is_embedded() && !lesson.is_exercise();
    !is_last_step(lesson) || can_leave
}

fn can_go_back(app: &App, lesson: &OpenLesson) -> bool {
    if app.settings.is_embedded() {
        lesson.can_go_back_when_embedded()
    } else {
        lesson.index() > 0 && !lesson.has_skipped_to_fix()
    }
}

fn next_label(lesson: &OpenLesson) -> &'static str {
    match lesson.gallery_index() {
        _ if !is_last_step(lesson) => "Next",
        _ if lesson.successor().is_none() => "Playground",
        Some(index) if index >= COURSE_LENGTH => "Next topic",
        _ => "Next lesson",
    }
}

#[derive(Clone, Copy, PartialEq)]
enum ButtonStyle {
    /// The Attack button, which stands out once the attempt meets the task's other goals.
    Attack {
        is_ready: bool,
    },
    /// The main button, which has an arrow.
    Next,
    Quiet,
}

/// The buttons of the task panel, while they are being collected.
struct ButtonRow<'a> {
    buttons: Vec<Html>,
    dispatch: &'a Callback<Command>,
}

impl ButtonRow<'_> {
    fn add(
        &mut self,
        testid: &'static str,
        style: ButtonStyle,
        label: &'static str,
        command: Command,
    ) {
        let class = match style {
            ButtonStyle::Attack { is_ready: true } => "attack is-ready",
            ButtonStyle::Attack { is_ready: false } => "attack",
            ButtonStyle::Next => "next",
            ButtonStyle::Quiet => "quiet-button",
        };
        let class = classes!(class, testid);
        // The focus moves to Next after an attack, which makes Orca drop the pending announcement.
        let description = (style == ButtonStyle::Next).then_some(STATUS_ID);
        self.buttons.push(html! {
            <button key={label} type="button" {class} data-testid={testid}
                aria-describedby={description}
                onclick={press(label, self.dispatch, command)}>
                { label }
                if style == ButtonStyle::Next { <span aria-hidden="true">{ " →" }</span> }
            </button>
        });
    }
}

/// Renders the input for a value that the task lets the student change.
fn field(field: TaskField, dispatch: &Callback<Command>) -> Html {
    let TaskField { path, label, value } = field;
    let put = move |text: String| Edit::Value(path.clone(), ValueEdit::Put(text.into()));
    let control = match value {
        FieldValue::Time(value) => {
            let field = TimeField {
                label: label.into(),
                testid: "task-field".into(),
                value,
                step: Duration::from_millis(500),
                ..TimeField::default()
            };
            let preview = dispatch
                .reform(move |duration: Duration| Command::Preview(put(duration.to_string())));
            time_field(field, preview, dispatch)
        }
        FieldValue::Choice { selected: keyword, options } => {
            let choices = options
                .into_iter()
                .map(|option| Choice::new(option.keyword, option.label))
                .collect();
            let onchoose = dispatch.reform(move |keyword| Command::Edit(put(keyword)));
            menu(label, "task-field", &keyword, choices, onchoose)
        }
        FieldValue::Text(text) => {
            let onchange =
                dispatch.reform(move |event: Event| Command::Edit(put(input_text(event))));
            html! {
                <label class="task-field"><span>{ label }</span>
                    <input type="text" data-testid="task-field" value={text} {onchange} />
                </label>
            }
        }
    };
    html! { <div class="task-fields">{ control }</div> }
}
