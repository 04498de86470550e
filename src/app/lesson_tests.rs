use crate::app::form::{new_item, new_object};
use crate::app::lesson::{LESSONS, LessonCommand, TaskState};
use crate::app::version::built_in;
use crate::app::{
    Address, App, Command, Draft, Edit, FieldValue, Path, PauseEdit, PauseRef, ValueEdit, page,
};
use leaseline::protocol::Ttl;
use leaseline::scenario::{gallery, link};
use leaseline::time::{Duration, Instant};

fn at_step(name: &str, step: usize) -> App {
    App::new(&Address { lesson: Some((name.to_owned(), step)), ..Address::default() })
}

fn go(app: &mut App, command: LessonCommand) {
    app.apply(Command::Lesson(command));
}

fn place(app: &App) -> usize {
    app.lesson().expect("a lesson is open").place() + 1
}

fn task(app: &App) -> TaskState {
    let step = app.lesson().expect("a lesson is open").step();
    TaskState::new(step, app.shown().run()).expect("a task")
}

const fn pause_length(seconds: u64) -> Edit {
    let pause = PauseRef { client: 0, place: 0 };
    Edit::Pause(pause, PauseEdit::Length(Duration::from_seconds(seconds)))
}

#[test]
fn every_lesson_of_the_gallery_has_its_place() {
    let has_lesson = |name: &&str| built_in(name).source.document.lesson.is_some();
    let mut told: Vec<&str> = gallery().iter().map(|entry| entry.name).filter(has_lesson).collect();
    let mut listed = LESSONS.to_vec();
    told.sort_unstable();
    listed.sort_unstable();
    assert_eq!(told, listed);
}

#[test]
fn a_step_hides_what_comes_later() {
    let app = at_step("two-holders", 1);
    let cut = app.lesson().unwrap().cut().expect("something is hidden").run();
    assert_eq!(app.lesson().unwrap().now(), Some(Instant::from_micros(4_000_000)));
    assert_eq!(cut.report.history.grants.len(), 1);
    assert!(cut.report.history.writes.is_empty());
    assert_eq!(app.shown().run().report.history.writes.len(), 2, "the workbench has all of it");
    assert!(at_step("two-holders", 4).lesson().unwrap().cut().is_none());
}

#[test]
fn an_answer_leads_on_and_the_truth_stands_above_the_next_text() {
    let mut app = at_step("two-holders", 3);
    go(&mut app, LessonCommand::Answer(0));
    assert_eq!(place(&app), 4);
    let (wrong, right) = app.lesson().unwrap().truth().expect("a question was asked");
    assert!(wrong.is_some() && !app.lesson().unwrap().was_right() && right.right);
    go(&mut app, LessonCommand::Back);
    go(&mut app, LessonCommand::Answer(2));
    let lesson = app.lesson().unwrap();
    assert!(lesson.was_right() && lesson.truth().unwrap().0.is_none());
    go(&mut app, LessonCommand::Next);
    assert!(app.lesson().unwrap().truth().is_none(), "no question before this step");
}

#[test]
fn a_wrong_answer_with_a_variant_shows_the_run_in_which_it_fails() {
    let mut app = at_step("check-then-write", 3);
    go(&mut app, LessonCommand::Answer(1));
    assert_eq!(
        (place(&app), app.document.version().variant.as_deref()),
        (3, Some("checked twice"))
    );
    assert!(app.lesson().unwrap().replies_here() && app.lesson().unwrap().cut().is_none());
    go(&mut app, LessonCommand::Answer(0));
    assert_eq!((place(&app), app.document.version().variant.as_deref()), (4, None));
}

#[test]
fn a_task_allows_only_its_own_change_and_is_judged_at_every_move() {
    let mut app = at_step("two-holders", 5);
    assert!(!task(&app).is_solved());
    app.apply(Command::Edit(Edit::Fencing(true)));
    app.apply(Command::Edit(Edit::RemovePause(PauseRef { client: 0, place: 0 })));
    assert!(!app.document.is_edited(), "the rest is locked");
    app.apply(Command::Preview(pause_length(5)));
    assert!(task(&app).is_solved());
    app.apply(Command::Preview(pause_length(7)));
    assert!(!task(&app).is_solved());
    app.apply(Command::Cancel);
    let mut reading = at_step("two-holders", 4);
    reading.apply(Command::Edit(pause_length(5)));
    assert!(!reading.document.is_edited(), "without a task, all of it is");
}

#[test]
fn what_was_changed_is_there_after_going_back_and_in_the_workbench() {
    let mut app = at_step("two-holders", 5);
    app.apply(Command::Edit(pause_length(5)));
    go(&mut app, LessonCommand::Back);
    assert!(!app.document.is_edited() && !app.document.can_undo());
    go(&mut app, LessonCommand::Next);
    assert!(task(&app).is_solved());
    go(&mut app, LessonCommand::Leave);
    assert!(app.lesson().is_none() && app.document.is_edited());
    app.apply(Command::Edit(pause_length(9)));
    let place = app.left_lesson().expect("it can be gone back to").place();
    go(&mut app, LessonCommand::Open(Some("two-holders".to_owned()), place));
    assert!(task(&app).is_solved(), "as it was left; what the workbench changed stays there");
}

#[test]
fn after_the_last_step_comes_the_next_lesson() {
    let mut app = at_step("two-holders", 5);
    go(&mut app, LessonCommand::Next);
    assert_eq!(
        (app.document.version().source.name.as_deref(), place(&app)),
        (Some("crashed-holder"), 1)
    );
    let mut app = at_step("old-leader", 99);
    assert_eq!(place(&app), 8);
    go(&mut app, LessonCommand::Next);
    assert!(app.lesson().is_none(), "that was the last one");
}

/// Every task can be solved with what the page offers for it: a handle, or a field.
#[test]
fn every_task_has_a_handle_or_a_field() {
    for name in LESSONS {
        let source = built_in(name).source;
        for (n, step) in source.document.lesson.as_ref().unwrap().steps.iter().enumerate() {
            let Some(task) = &step.task else { continue };
            let app = at_step(name, n + 1);
            let lesson = app.lesson().unwrap();
            let (handles, fields) = (lesson.handles(), lesson.fields(app.scenario()));
            let n_ways = handles.len() + fields.len();
            assert_eq!((n_ways, task.change.len()), (1, 1), "{name}, step {}", n + 1);
            for field in fields {
                assert!(!matches!(field.value, FieldValue::Text(_)), "{name}: {}", field.path);
            }
        }
    }
}

#[test]
fn the_browsers_history_leads_back_to_a_step() {
    let mut app = at_step("two-holders", 2);
    let draft = Draft::new(&app);
    go(&mut app, LessonCommand::Next);
    app.apply(Command::OpenDraft(Box::new(draft.clone())));
    assert_eq!(place(&app), 2);
    go(&mut app, LessonCommand::Leave);
    let workbench = Draft::new(&app);
    app.apply(Command::OpenDraft(Box::new(draft)));
    assert_eq!(place(&app), 2);
    app.apply(Command::OpenDraft(Box::new(workbench)));
    assert!(app.lesson().is_none());
}

const EXERCISE: &str = r#"{ "leaseline": 1, "title": "Wake A in time", "until": "20s",
    "clients": [ { "name": "A", "steps": [ { "acquire": {} } ], "pauses": [ { "at": "1s", "for": "3s" } ] } ],
    "lesson": { "steps": [ { "say": "[A freezes](A.pause#1)." }, { "say": "Then it wakes." } ] } }"#;

/// The page with somebody's own lesson, in the workbench.
fn own_lesson() -> App {
    let mut app = App::new(&Address::default());
    app.apply(Command::Load(EXERCISE.to_owned()));
    app
}

fn edit_lesson(app: &mut App, path: &Path, edit: ValueEdit) {
    app.apply(Command::Edit(Edit::Value(path.clone(), edit)));
}

#[test]
fn a_lesson_is_edited_key_by_key() {
    let step = Path::default().key("lesson").key("steps").item(0);
    let mut app = page("two-holders");
    edit_lesson(&mut app, &step.key("say"), ValueEdit::Put("[A asks](A.acquire#1).".into()));
    let lesson = app.document.version().source.document.lesson.clone().expect("it is still there");
    assert_eq!((lesson.steps[0].say.len(), lesson.steps.len()), (1, 5));
    assert!(
        !app.document.is_edited() && app.document.version().source.name.is_none(),
        "it is somebody's own now"
    );
    let opened = link::decode(&app.document.version().link().unwrap()).unwrap();
    assert_eq!(opened.lesson.as_ref(), Some(&lesson), "and links carry it");
    edit_lesson(&mut app, &step.key("say"), ValueEdit::Put("[B asks](B.pause#1).".into()));
    let refusal = app.panels.refusal.as_ref().expect("B has no pause");
    assert!(refusal.why.starts_with("lesson.steps[0].say: "), "{}", refusal.why);
    app.apply(Command::Undo);
    assert_eq!(
        app.document.version().source.name.as_deref(),
        Some("two-holders"),
        "undone in one step"
    );
}

#[test]
fn a_scenario_without_a_lesson_gets_one_by_its_first_step() {
    let steps = Path::default().key("lesson").key("steps");
    let mut app = page("paused-holder");
    app.apply(Command::Edit(pause_length(5)));
    edit_lesson(
        &mut app,
        &steps.item(0),
        ValueEdit::Insert(new_item("LessonStep", &Default::default())),
    );
    assert_eq!(app.panels.notice, None);
    let task = steps.item(0).key("task");
    edit_lesson(&mut app, &task, ValueEdit::Put(new_object("Task").unwrap()));
    assert_eq!(app.panels.notice, None);
    go(&mut app, LessonCommand::Open(None, 0));
    assert!(!app.lesson().unwrap().handles().is_empty(), "the pause can be dragged");
}

#[test]
fn an_edited_scenario_keeps_ones_own_lesson_as_long_as_it_fits() {
    let mut app = own_lesson();
    app.apply(Command::Edit(pause_length(5)));
    assert_eq!(app.panels.notice, None);
    let shared = |app: &App| link::decode(&app.shared_link().unwrap()).unwrap();
    assert!(shared(&app).lesson.is_some() && shared(&app).scenario == **app.scenario());
    app.apply(Command::Edit(Edit::RemovePause(PauseRef { client: 0, place: 0 })));
    let told = &app.panels.notice.as_ref().expect("the lesson names the pause");
    assert!(told.contains("lesson.steps[0].say"), "{told}");
    assert!(shared(&app).lesson.is_none());
    assert!(app.document.version().text().contains("A freezes"), "the text still has it");
}

#[test]
fn a_solution_is_shared_without_the_lesson() {
    let mut app = own_lesson();
    go(&mut app, LessonCommand::Open(None, 0));
    go(&mut app, LessonCommand::Leave);
    assert_eq!(app.shares_lesson(), Some(true));
    app.apply(Command::Edit(pause_length(5)));
    assert_eq!(app.shares_lesson(), Some(false));
    assert!(link::decode(&app.shared_link().unwrap()).unwrap().lesson.is_none());
}

#[test]
fn the_address_of_ones_own_lesson_has_the_step() {
    let link = own_lesson().document.version().link().unwrap();
    let address = Address { link: Some(link), step: Some(2), ..Address::default() };
    let mut app = App::visit(&address, None, None);
    assert_eq!(place(&app), 2);
    let left = Draft::new(&app);
    go(&mut app, LessonCommand::Back);
    assert_eq!(place(&App::visit(&Address::default(), None, Some(&left))), 2);
    assert_eq!(
        place(&App::visit(&address, None, Some(&Draft::new(&app)))),
        2,
        "an address always wins"
    );
}

#[test]
fn starting_again_forgets_what_was_done() {
    let mut app = at_step("two-holders", 3);
    go(&mut app, LessonCommand::Answer(0));
    go(&mut app, LessonCommand::Restart);
    assert_eq!(place(&app), 1);
    go(&mut app, LessonCommand::GoTo(3));
    assert!(app.lesson().unwrap().truth().unwrap().0.is_none(), "no answer is remembered");
}

#[test]
fn an_open_task_says_what_happened_instead() {
    let found = |name, step, edit: Option<Edit>| {
        let mut app = at_step(name, step);
        edit.into_iter().for_each(|edit| app.apply(Command::Edit(edit)));
        assert!(!task(&app).is_solved());
        task(&app).found.replace('\u{a0}', " ")
    };
    let ttl = |seconds| Some(Edit::Ttl(Ttl::After(Duration::from_seconds(seconds))));
    let lost = found("crashed-holder", 4, ttl(3));
    assert!(lost.starts_with("A got the lock at 0.1 s, then B got the lock at 3."), "{lost}");
    assert_eq!(found("renew-every-third", 2, None), "B's write was accepted at 11.8 s.");
    let late = found("renew-every-third", 3, ttl(15));
    assert_eq!(late, "A's write was accepted at 40.3 s, but its lease had ended at 39.8 s.");
}
