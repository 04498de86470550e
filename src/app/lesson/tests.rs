//! Tests of moving through a lesson, of editing a custom one, and of the progress in the course.

use crate::app::command::Command;
use crate::app::control::sliders;
use crate::app::edit::{Edit, PauseEdit, PauseRef};
use crate::app::lesson::{
    COURSE_LENGTH, LESSONS, LessonCommand, LessonPosition, OpenLesson, TaskCommand, plain_text,
};
use crate::app::route::Route;
use crate::app::state::App;
use crate::ui::lesson::LessonDrawing;
use leaseline_draw::view::interaction::control::Emphasis;
use leaseline_draw::view::{Layout, SceneOptions};
use leaseline_engine::Verdict;
use leaseline_engine::scenario::{AnswerStyle, ViewMode, link};
use leaseline_engine::sim::time::{Duration, Instant};

/// A step number past the end of every lesson, which opens the last step.
const LAST_STEP: usize = 99;

/// Opens a lesson of the course at a one-based step number.
fn at_step(name: &str, step: usize) -> App {
    let lesson = Some(LessonPosition { name: name.to_owned(), step });
    App::new(&Route { lesson, ..Route::default() })
}

fn send(app: &mut App, command: LessonCommand) {
    app.apply(Command::Lesson(command));
}

fn step_number(app: &App) -> usize {
    app.lesson().expect("a lesson is open").index() + 1
}

const fn pause_for(seconds: u64) -> Edit {
    let pause = PauseRef { process: 0, index: 0 };
    Edit::Pause(pause, PauseEdit::Duration(Duration::from_seconds(seconds)))
}

#[test]
fn last_step_advances_to_the_next_lesson() {
    let mut app = at_step("two-holders", LAST_STEP);
    send(&mut app, LessonCommand::Next);
    assert_eq!(
        (app.document.version().source.name.as_deref(), step_number(&app)),
        (Some("course/crashed-holder"), 1)
    );
    let mut app = at_step(LESSONS[LESSONS.len() - 1], LAST_STEP);
    send(&mut app, LessonCommand::Next);
    assert!(app.lesson().is_none(), "no more lessons");
}

#[test]
fn browser_history_restores_a_step() {
    let mut app = at_step("two-holders", 2);
    let draft = app.draft();
    send(&mut app, LessonCommand::Next);
    app.apply(Command::OpenDraft(Box::new(draft.clone())));
    assert_eq!(step_number(&app), 2);

    send(&mut app, LessonCommand::Leave);
    let playground = app.draft();
    app.apply(Command::OpenDraft(Box::new(draft)));
    assert_eq!(step_number(&app), 2);
    app.apply(Command::OpenDraft(Box::new(playground)));
    assert!(app.lesson().is_none());
}

const EXERCISE: &str = r#"{
    "leaseline": 1, "title": "Wake A in time", "until": "20s",
    "clients": [
        { "name": "A", "steps": [{ "acquire": {} }], "pauses": [{ "at": "1s", "for": "3s" }] }
    ],
    "lesson": { "steps": [{ "say": "[A freezes](A.pause#1)." }, { "say": "Then it wakes." }] }
}"#;

/// Loads a custom lesson into the playground.
fn custom_lesson() -> App {
    let mut app = App::new(&Route::default());
    app.apply(Command::Load(EXERCISE.to_owned()));
    app
}

#[test]
fn edits_keep_a_custom_lesson_while_it_is_valid() {
    let mut app = custom_lesson();
    app.apply(Command::Edit(pause_for(5)));
    assert_eq!(app.panels.notice, None);
    let shared = |app: &App| link::decode(&app.shared_url("").unwrap()).unwrap();
    assert!(shared(&app).lesson.is_some() && shared(&app).scenario == **app.scenario());

    app.apply(Command::Edit(Edit::RemovePause(PauseRef { process: 0, index: 0 })));
    let notice = &app.panels.notice.as_ref().expect("the lesson refers to the pause");
    assert!(notice.contains("lesson.steps[0].say"), "{notice}");
    assert!(shared(&app).lesson.is_none());
    assert!(app.document.version().text().contains("A freezes"), "the JSON keeps the lesson");
}

#[test]
fn a_solution_is_shared_without_the_lesson() {
    let mut app = custom_lesson();
    send(&mut app, LessonCommand::START_OWN);
    send(&mut app, LessonCommand::Leave);
    assert!(app.shared_lesson().is_some());
    app.apply(Command::Edit(pause_for(5)));
    assert!(link::decode(&app.shared_url("").unwrap()).unwrap().lesson.is_none());
}

#[test]
fn custom_lesson_url_includes_the_step() {
    let link = custom_lesson().document.version().link().unwrap();
    let route = Route { link: Some(link), step: Some(2), ..Route::default() };
    let mut app = App::from_page_load(&route, None, None);
    assert_eq!(step_number(&app), 2);
    let draft = app.draft();
    send(&mut app, LessonCommand::Back);
    assert_eq!(step_number(&App::from_page_load(&Route::default(), None, Some(&draft))), 2);
    assert_eq!(
        step_number(&App::from_page_load(&route, None, Some(&app.draft()))),
        2,
        "the URL takes precedence"
    );
}

#[test]
fn the_playground_keeps_the_view_of_the_step() {
    let mut app = at_step("two-holders", 1);
    send(&mut app, LessonCommand::Leave);
    assert_eq!(app.settings.view, ViewMode::Simple);
}

#[test]
fn solving_a_step_reveals_the_tokens_that_answer_its_question() {
    let mut app = at_step("old-leader", 2);
    assert!(!app.lesson().unwrap().shows_tokens());
    send(&mut app, LessonCommand::Advance);
    assert!(app.lesson().unwrap().shows_tokens());
}

#[test]
fn a_question_hides_the_end_of_the_run_until_it_is_answered_correctly() {
    let mut app = at_step("old-leader", 3);
    let wrong_answer = TaskCommand::Answer(0);
    let right_answer = TaskCommand::Answer(2);
    app.apply(Command::Task(wrong_answer));
    assert!(app.lesson().unwrap().visible_until().is_some());
    app.apply(Command::Task(right_answer));
    assert_eq!(app.lesson().unwrap().visible_until(), None);
}

#[test]
fn only_solved_steps_count_as_progress() {
    let mut app = at_step("check-then-write", 3);
    send(&mut app, LessonCommand::Next);
    assert_eq!(app.course.score("check-then-write"), None, "step 3 was skipped");
    send(&mut app, LessonCommand::Advance); // Solves step 4.
    send(&mut app, LessonCommand::Next);

    let mut other_tab = at_step("check-then-write", 1);
    send(&mut other_tab, LessonCommand::Advance); // Solves step 1.
    send(&mut other_tab, LessonCommand::Next);
    app.course.merge(other_tab.course);
    let score = app.course.score("check-then-write").expect("two steps are solved");
    assert_eq!(score.solved, [0, 3].into(), "the indices of steps 1 and 4");
    assert!(!score.is_complete());
}

#[test]
fn the_course_ends_in_a_playground_where_fencing_works() {
    let mut app = at_step(LESSONS[COURSE_LENGTH - 1], LAST_STEP);
    send(&mut app, LessonCommand::Next);
    assert!(app.lesson().is_none());
    assert!(app.shown().run().report.is_clean());
    app.apply(Command::Edit(Edit::Cure(false)));
    assert_eq!(app.shown().run().report.verdict, Verdict::Harmful);
    app.apply(Command::Edit(Edit::Cure(true)));
    assert!(app.shown().run().report.is_clean());
}

/// Visits every step as a student who presses Next.
fn for_each_step(mut visit: impl FnMut(&App, &OpenLesson)) {
    for name in LESSONS {
        let mut app = at_step(name, 1);
        while let Some(lesson) = app.lesson().filter(|it| it.source.lesson_name() == Some(name)) {
            visit(&app, lesson);
            send(&mut app, LessonCommand::Next);
        }
    }
}

#[test]
fn the_course_is_short_and_so_is_each_topic() {
    let mut count = 0;
    for_each_step(|_, lesson| {
        count += 1;
        assert!(lesson.steps().len() <= 7, "{}", lesson.title());
    });
    assert!(count <= 43, "{count} steps");
}

#[test]
fn every_step_opens_on_the_whole_picture_with_its_handle() {
    for_each_step(|app, lesson| {
        let position = lesson.position();
        assert_eq!(app.now(), None, "{position:?}");
        let sliders = &sliders(lesson.controls(), app.shown());
        let has_handles = lesson.controls().iter().any(|control| !control.is_switch());
        assert_eq!(!sliders.is_empty(), has_handles, "{position:?}");

        for width in [868, 390] {
            let options =
                SceneOptions { sliders, emphasis: Emphasis::Inviting, ..Default::default() };
            let drawing = LessonDrawing::new(lesson, app.shown());
            let scene =
                drawing.lay_out(app.shown().run(), Instant::MAX, &Layout::full(width), options);
            assert_eq!(scene.knobs.len(), sliders.len(), "{position:?} at {width}");
        }
    });
}

#[test]
fn neither_its_position_nor_its_length_gives_the_right_answer_away() {
    // The number of questions whose right answer is first, second and third in each order.
    let mut by_position = [0; 3];
    let mut by_length = [0; 3];
    for_each_step(|_, lesson| {
        let mut lesson = lesson.clone();
        for index in 0..lesson.step().task_count() {
            lesson.progress.task_index = index;
            if matches!(lesson.answer_style(), None | Some(AnswerStyle::Lanes)) {
                continue;
            }
            let mut answers = lesson.ordered_answers();
            by_position[answers.iter().position(|(_, answer)| answer.right).unwrap()] += 1;
            answers.sort_by_key(|(_, answer)| plain_text(&answer.answer).len());
            by_length[answers.iter().position(|(_, answer)| answer.right).unwrap()] += 1;
        }
    });
    // Guessing one rank is right, and wrong, about as often as chance would have it.
    for counts in [by_position, by_length] {
        let total: usize = counts.iter().sum();
        let is_fair = |count: &usize| (total..=total * 2).contains(&(count * 9 / 2));
        assert!(counts.iter().all(is_fair), "{by_position:?}, {by_length:?}");
    }
}

#[test]
fn an_old_link_opens_the_same_step_or_its_topic() {
    for (name, step, words) in [
        ("old-leader", 3, "Drag the check"),
        ("old-leader", 4, "until A's answer is wrong"),
        ("old-leader", 7, "Speed up B's clock"),
        ("challenges", 3, "inherited a lock"),
        ("challenges", 4, "come down to three rules"),
    ] {
        let app = at_step(name, step);
        let text: String =
            app.lesson().unwrap().step().say.iter().map(|it| plain_text(it)).collect();
        assert!(text.contains(words), "{name}, step {step}: {text}");
    }
}

#[test]
fn pause_keeps_a_lesson_where_playback_was() {
    let mut app = at_step("two-holders", 1);
    app.apply(Command::Play(true));
    app.apply(Command::Tick(Duration::from_seconds(3)));
    let now = app.now().expect("the story lasts longer");
    app.apply(Command::Play(false));
    assert_eq!(app.now(), Some(now));
    app.apply(Command::Play(true));
    assert_eq!(app.now(), Some(now));
    app.apply(Command::Rest);
    assert_eq!(app.now(), None);
}
