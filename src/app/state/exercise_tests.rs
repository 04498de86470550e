//! Tests of writing, trying and grading an exercise.

use crate::app::command::{Command, ExerciseCommand};
use crate::app::document::source::Problem;
use crate::app::edit::Edit;
use crate::app::lesson::progress::TaskStatus;
use crate::app::lesson::{LESSONS, LessonCommand, LessonPosition, TaskCommand, plain_text};
use crate::app::route::Route;
use crate::app::share::snippet::{LinkTarget, solution_url};
use crate::app::state::App;
use leaseline_course::gallery::course;
use leaseline_course::judge::{Grade, GradeStatus, Grader, parse_submissions, verify_lesson};
use leaseline_engine::scenario::link::{Attempt, Solution, encode_solution};
use leaseline_engine::scenario::{Changes, Control, Document, Lesson, LessonStep, Scenario, Task};
use leaseline_verify::files;
use serde_json::{Value, json};
use std::rc::Rc;

const PAUSE: &str = "/clients/0/pauses/0/for";

/// The first example in the guide for teachers: one task, which a pause of 9 s solves.
const FIRST_EXAMPLE: usize = 0;
/// The guide's second example, whose steps ask for a pause, a TTL and a protected design.
const DESIGN_EXAMPLE: usize = 1;

/// Returns the JSON code block at `index` in the guide for teachers.
fn guide_example(index: usize) -> String {
    let guide = files::read("docs/guides/exercises.md");
    let from_block_start = guide.split("```json\n").nth(index + 1).unwrap();
    let (block, _) = from_block_start.split_once("```").unwrap();
    block.to_owned()
}

fn try_exercise(text: &str) -> App {
    let mut app = App::new(&Route::default());
    app.apply(Command::Exercise(ExerciseCommand::Create(guide_example(FIRST_EXAMPLE))));
    app.apply(Command::OpenText);
    app.apply(Command::CheckText(text.to_owned()));
    app.apply(Command::Exercise(ExerciseCommand::Try));
    app
}

fn set(app: &mut App, pointer: &str, value: &str) {
    let scenario = Changes::single(pointer, value.into()).apply(app.scenario()).unwrap();
    app.apply(Command::Edit(Edit::Replace(Rc::new(scenario), String::new())));
}

fn perform(app: &mut App, command: TaskCommand) {
    app.apply(Command::Task(command));
    app.apply(Command::Task(TaskCommand::END_ANIMATION));
}

fn solution(app: &App) -> Solution {
    app.lesson().unwrap().solution()
}

/// Returns a solution that consists of one attempt at the first task of the first step.
fn single_attempt(scenario: Scenario) -> Solution {
    vec![vec![Attempt { scenario, choice: None, playhead: None }]]
}

/// Opens the teacher's exercise through a link without answers, starting at a step index.
fn open_as_student(teacher: &App, first_step: usize) -> App {
    let include_answers = false;
    let target = teacher.exercise().unwrap().lesson_target(first_step, include_answers);
    let Ok(LinkTarget::Link(link)) = target else {
        panic!("a custom exercise is encoded in its link");
    };
    App::new(&Route { link: Some(link), ..Route::default() })
}

fn grade(teacher: &App, solution: &Solution) -> Grade {
    let rows = parse_submissions(&encode_solution(solution).unwrap()).unwrap();
    Grader::new(teacher.exercise().unwrap().document.clone()).unwrap().grade(&rows[0])
}

#[test]
fn wrong_answer_is_located_in_the_text() {
    let text = guide_example(FIRST_EXAMPLE).replace("\"9s\"", "\"4s\"");
    let errors = verify_lesson(&Document::parse(&text).unwrap());
    let problem = Problem::locate(&text, &errors[0]);
    assert_eq!(text[problem.range], format!("{{ \"{PAUSE}\": \"4s\" }}"));
}

#[test]
fn trying_an_exercise_does_not_change_it_but_editing_does() {
    let text = guide_example(FIRST_EXAMPLE).replace("from A", "mine");
    let mut app = try_exercise(&text);
    set(&mut app, PAUSE, "9s");
    app.apply(Command::Lesson(LessonCommand::Leave));
    assert_eq!(app.panels.text.as_ref().unwrap().text, text);
    assert_eq!(app.exercise().unwrap().document, Document::parse(&text).unwrap());
    set(&mut app, PAUSE, "2s");
    let edited = Document::parse(&app.panels.text.as_ref().unwrap().text).unwrap();
    assert_eq!(edited.scenario, **app.scenario());
}

#[test]
fn solution_url_opens_only_the_timeline() {
    let is_standalone = false;
    let url = solution_url("https://a.example/", "1.abc".to_owned(), is_standalone);
    assert_eq!(url, "https://a.example/?ui=none&edit=0#1.abc");
}

#[test]
fn file_name_is_not_mistaken_for_the_student() {
    let is_standalone = true;
    let url = solution_url("week%201,%20locks%20(1).html", "1.abc".to_owned(), is_standalone);
    let rows = parse_submissions(&format!("Ada {url}\nBo\n{url}")).unwrap();
    assert_eq!(rows.iter().map(|row| row.name.as_str()).collect::<Vec<_>>(), ["Ada", "Bo"]);
}

#[test]
fn removed_client_is_reported_as_removed() {
    let app = try_exercise(&guide_example(FIRST_EXAMPLE));
    let mut json = leaseline_engine::scenario::print(app.scenario());
    json["clients"].as_array_mut().unwrap().pop();
    let scenario = Document::from_value(json).unwrap().scenario;
    let grade = grade(&app, &single_attempt(scenario));
    assert_eq!(grade.details, "The locked value /clients/1 was removed.");
}

/// Plays each task of the course that needs no search.
#[test]
fn grader_agrees_with_the_page_on_the_course() {
    // The challenges offer no "Show me" until an attack has succeeded.
    for name in LESSONS.into_iter().filter(|name| *name != "challenges") {
        let lesson = Some(LessonPosition { name: name.to_owned(), step: 1 });
        let mut app = App::new(&Route { lesson, ..Route::default() });
        for index in 0..app.lesson().unwrap().steps().len() {
            app.apply(Command::Lesson(LessonCommand::GoTo(index)));
            // A task takes up to two actions: the gesture, and then the attack.
            for _ in 0..2 * app.lesson().unwrap().step().task_count() {
                if app.lesson().unwrap().needs_solution() {
                    perform(&mut app, TaskCommand::ShowMe);
                }
            }
        }
        let solved = solution(&app).iter().flatten().count();
        assert!(solved > 0, "Show me solved nothing in {name}");
        let grade = grade(&app, &solution(&app));
        assert_eq!(grade.solved, solved, "{name}: {}", grade.details);
    }
}

#[test]
fn attacking_twice_is_not_tampering() {
    let mut app = try_exercise(&guide_example(DESIGN_EXAMPLE));
    app.apply(Command::Lesson(LessonCommand::Next));
    perform(&mut app, TaskCommand::ShowMe);
    perform(&mut app, TaskCommand::Attack);
    perform(&mut app, TaskCommand::Attack);
    let grade = grade(&app, &solution(&app));
    assert_eq!((grade.status, grade.solved), (GradeStatus::PartlySolved, 1), "{grade:?}");
}

#[test]
fn design_is_graded_from_an_embed_that_starts_at_a_later_step() {
    let teacher = try_exercise(&guide_example(DESIGN_EXAMPLE));
    let mut student = open_as_student(&teacher, 1);
    set(&mut student, "/service/ttl", "26s");
    assert!(grade(&teacher, &solution(&student)).details.contains("at most \"25s\""));
    set(&mut student, "/service/ttl", "21s");
    perform(&mut student, TaskCommand::Attack);
    student.apply(Command::Lesson(LessonCommand::Next));
    perform(&mut student, TaskCommand::Attack);

    for (pointer, value, status, solved) in [
        ("/resources/0/check", "none", GradeStatus::PartlySolved, 1),
        ("/resources/0/check", "token", GradeStatus::PartlySolved, 2),
        ("/resources/0/check", "version", GradeStatus::Tampered, 0),
        ("/service/ttl", "22s", GradeStatus::Tampered, 0),
    ] {
        let mut solution = solution(&student);
        // Alter the attempt at the first task of the student's second step.
        let design = &mut solution[1][0].scenario;
        *design = Changes::single(pointer, value.into()).apply(design).unwrap();
        let grade = grade(&teacher, &solution);
        assert_eq!((grade.status, grade.solved), (status, solved), "{value}: {}", grade.details);
    }
}

/// Returns a grader for a lesson that consists of `step`, with a task that has only `controls`.
/// Without goals, every permitted attempt solves that task.
fn grader_without_goals(mut document: Document, step: &LessonStep, controls: &[Control]) -> Grader {
    let task = Task { controls: controls.to_vec(), ..Default::default() };
    let steps = vec![LessonStep { task: Some(task), then: Vec::new(), ..step.clone() }];
    document.lesson = Some(Lesson { steps, ..Lesson::default() });
    Grader::new(document).unwrap()
}

#[test]
fn flipping_the_switches_of_the_course_is_not_tampering() {
    // No switch has more than four options. Option 0 comes last, to also flip back to it.
    const OPTION_ORDER: [usize; 4] = [1, 2, 3, 0];

    let mut expected_flips = 0;
    let mut flips = 0;
    for entry in course() {
        let document = Document::parse(entry.json).unwrap();
        for step in &document.lesson.as_ref().unwrap().steps {
            let controls = step.task.as_ref().map_or(&[][..], |task| &task.controls);
            expected_flips += controls.iter().map(|control| control.options.len()).sum::<usize>();
            let mut grader = grader_without_goals(document.clone(), step, controls);

            // The flips accumulate, as they do when a student plays with the switches.
            let mut scenario = step.scenario.clone();
            for option in OPTION_ORDER {
                let switches = controls.iter().filter(|control| option < control.options.len());
                for switch in switches.rev() {
                    scenario = switch.select(option, &scenario).unwrap();
                    flips += 1;

                    let link = encode_solution(&single_attempt(scenario.clone())).unwrap();
                    let grade = grader.grade(&parse_submissions(&link).unwrap()[0]);
                    assert_eq!(grade.solved, 1, "{}: {}", entry.name, grade.details);
                }
            }
        }
    }
    assert!(flips > 0);
    assert_eq!(flips, expected_flips, "every option of every switch was tried");
}

#[test]
fn text_is_unsaved_until_it_is_applied() {
    let mut app = crate::app::state::page("paused-holder");
    app.apply(Command::OpenText);
    assert!(!app.has_unsaved_text());
    app.apply(Command::Exercise(ExerciseCommand::Create(guide_example(FIRST_EXAMPLE))));
    app.apply(Command::OpenText);
    assert!(!app.has_unsaved_text());
    for text in ["{".to_owned(), guide_example(FIRST_EXAMPLE).replace("from A", "mine")] {
        app.apply(Command::CheckText(text));
        assert!(app.has_unsaved_text());
    }
    app.apply(Command::Exercise(ExerciseCommand::Show(crate::app::panels::Card::Share)));
    assert!(!app.has_unsaved_text());
}

/// Opens an exercise as it arrives in the link for students.
fn as_student(text: &str) -> App {
    open_as_student(&try_exercise(text), 0)
}

#[test]
fn the_link_for_students_solves_nothing_for_them() {
    let ask = json!([{ "answer": "A" }, { "answer": "B", "right": true }]);
    for step in [
        json!({ "say": "Who writes last?", "ask": ask }),
        json!({ "say": "Who writes last?", "task": { "ask": ask } }),
        json!({ "say": "Find the write.", "task": { "playhead": { "min": "7s" } } }),
    ] {
        let mut file: Value = guide_example(FIRST_EXAMPLE).parse().unwrap();
        file["lesson"]["steps"] = json!([step]);
        assert!(try_exercise(&file.to_string()).lesson().unwrap().has_solution(), "{step}");

        let mut student = as_student(&file.to_string());
        assert!(!student.lesson().unwrap().has_solution(), "{step}");
        perform(&mut student, TaskCommand::ShowMe);
        assert!(student.lesson().unwrap().needs_solution(), "{step}");
    }
}

#[test]
fn feedback_says_whether_the_pause_is_too_short_or_too_long() {
    let mut student = as_student(&guide_example(FIRST_EXAMPLE));
    for (pause, advice) in [("4s", "Try a longer pause."), ("17s", "Try a shorter pause.")] {
        set(&mut student, PAUSE, pause);
        let TaskStatus::Failed(feedback) = &student.lesson().unwrap().progress.status else {
            panic!("a pause of {pause} must not solve the task");
        };
        assert!(plain_text(feedback).ends_with(advice), "{feedback:?}");
    }
}
