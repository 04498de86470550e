use crate::app::form::{new_item, new_object};
use crate::app::lesson::{LESSONS, LessonCommand, TaskState};
use crate::app::version::built_in;
use crate::app::{
    App, Command, Draft, Edit, FieldValue, Path, PauseEdit, PauseRef, Route, ValueEdit, page,
};
use leaseline::protocol::Ttl;
use leaseline::scenario::{gallery, link};
use leaseline::time::{Duration, Instant};

fn at_step(name: &str, step: usize) -> App {
    App::new(&Route { lesson: Some((name.to_owned(), step)), ..Route::default() })
}

fn send(app: &mut App, command: LessonCommand) {
    app.apply(Command::Lesson(command));
}

fn step_number(app: &App) -> usize {
    app.lesson().expect("a lesson is open").index() + 1
}

fn task(app: &App) -> TaskState {
    let step = app.lesson().expect("a lesson is open").step();
    TaskState::new(step, app.shown().run()).expect("a task")
}

const fn pause_for(seconds: u64) -> Edit {
    let pause = PauseRef { process: 0, index: 0 };
    Edit::Pause(pause, PauseEdit::Duration(Duration::from_seconds(seconds)))
}

#[test]
fn every_gallery_lesson_is_listed() {
    let has_lesson = |name: &&str| built_in(name).source.document.lesson.is_some();
    let mut in_gallery: Vec<&str> =
        gallery().iter().map(|entry| entry.name).filter(has_lesson).collect();
    let mut listed = LESSONS.to_vec();
    in_gallery.sort_unstable();
    listed.sort_unstable();
    assert_eq!(in_gallery, listed);
}

#[test]
fn step_hides_later_events() {
    let app = at_step("two-holders", 1);
    let truncated = app.lesson().unwrap().truncated().expect("the run is truncated").run();
    assert_eq!(app.lesson().unwrap().visible_until(), Some(Instant::from_micros(4_000_000)));
    assert_eq!(truncated.report.history.grants.len(), 1);
    assert!(truncated.report.history.writes.is_empty());
    assert_eq!(app.shown().run().report.history.writes.len(), 2, "the full run is kept");
    assert!(at_step("two-holders", 4).lesson().unwrap().truncated().is_none());
}

#[test]
fn answering_advances_and_reveals_the_correct_answer() {
    let mut app = at_step("two-holders", 3);
    send(&mut app, LessonCommand::Answer(0));
    assert_eq!(step_number(&app), 4);
    let (wrong, right) = app.lesson().unwrap().previous_answers().expect("a question was asked");
    assert!(wrong.is_some() && !app.lesson().unwrap().answered_correctly() && right.right);
    send(&mut app, LessonCommand::Back);
    send(&mut app, LessonCommand::Answer(2));
    let lesson = app.lesson().unwrap();
    assert!(lesson.answered_correctly() && lesson.previous_answers().unwrap().0.is_none());
    send(&mut app, LessonCommand::Next);
    assert!(app.lesson().unwrap().previous_answers().is_none(), "no question before this step");
}

#[test]
fn a_wrong_answer_with_a_variant_shows_the_run_in_which_it_fails() {
    let mut app = at_step("check-then-write", 3);
    send(&mut app, LessonCommand::Answer(1));
    assert_eq!(
        (step_number(&app), app.document.version().variant.as_deref()),
        (3, Some("checked twice"))
    );
    assert!(
        app.lesson().unwrap().shows_replies_inline() && app.lesson().unwrap().truncated().is_none()
    );
    send(&mut app, LessonCommand::Answer(0));
    assert_eq!((step_number(&app), app.document.version().variant.as_deref()), (4, None));
}

#[test]
fn task_restricts_edits_and_is_checked_on_every_preview() {
    let mut app = at_step("two-holders", 5);
    assert!(!task(&app).is_solved());
    app.apply(Command::Edit(Edit::Fencing(true)));
    app.apply(Command::Edit(Edit::RemovePause(PauseRef { process: 0, index: 0 })));
    assert!(!app.document.is_edited(), "the rest is locked");
    app.apply(Command::Preview(pause_for(5)));
    assert!(task(&app).is_solved());
    app.apply(Command::Preview(pause_for(7)));
    assert!(!task(&app).is_solved());
    app.apply(Command::Cancel);
    let mut read_only = at_step("two-holders", 4);
    read_only.apply(Command::Edit(pause_for(5)));
    assert!(!read_only.document.is_edited(), "steps without a task are read-only");
}

#[test]
fn edits_survive_going_back_and_leaving() {
    let mut app = at_step("two-holders", 5);
    app.apply(Command::Edit(pause_for(5)));
    send(&mut app, LessonCommand::Back);
    assert!(!app.document.is_edited() && !app.document.can_undo());
    send(&mut app, LessonCommand::Next);
    assert!(task(&app).is_solved());
    send(&mut app, LessonCommand::Leave);
    assert!(app.lesson().is_none() && app.document.is_edited());
    app.apply(Command::Edit(pause_for(9)));
    let index = app.suspended_lesson().expect("a suspended lesson").index();
    send(&mut app, LessonCommand::Open(Some("two-holders".to_owned()), index));
    assert!(task(&app).is_solved(), "workbench edits do not affect the lesson");
}

#[test]
fn last_step_advances_to_the_next_lesson() {
    let mut app = at_step("two-holders", 5);
    send(&mut app, LessonCommand::Next);
    assert_eq!(
        (app.document.version().source.name.as_deref(), step_number(&app)),
        (Some("crashed-holder"), 1)
    );
    let mut app = at_step("old-leader", 99);
    assert_eq!(step_number(&app), 8);
    send(&mut app, LessonCommand::Next);
    assert!(app.lesson().is_none(), "no more lessons");
}

#[test]
fn every_task_has_a_handle_or_a_field() {
    for name in LESSONS {
        let source = built_in(name).source;
        for (index, step) in source.document.lesson.as_ref().unwrap().steps.iter().enumerate() {
            let Some(task) = &step.task else { continue };
            let app = at_step(name, index + 1);
            let lesson = app.lesson().unwrap();
            let (handles, fields) = (lesson.handles(), lesson.fields(app.scenario()));
            let control_count = handles.len() + fields.len();
            assert_eq!((control_count, task.change.len()), (1, 1), "{name}, step {}", index + 1);
            for field in fields {
                assert!(!matches!(field.value, FieldValue::Text(_)), "{name}: {}", field.path);
            }
        }
    }
}

#[test]
fn browser_history_restores_a_step() {
    let mut app = at_step("two-holders", 2);
    let draft = Draft::new(&app);
    send(&mut app, LessonCommand::Next);
    app.apply(Command::OpenDraft(Box::new(draft.clone())));
    assert_eq!(step_number(&app), 2);
    send(&mut app, LessonCommand::Leave);
    let workbench = Draft::new(&app);
    app.apply(Command::OpenDraft(Box::new(draft)));
    assert_eq!(step_number(&app), 2);
    app.apply(Command::OpenDraft(Box::new(workbench)));
    assert!(app.lesson().is_none());
}

const EXERCISE: &str = r#"{ "leaseline": 1, "title": "Wake A in time", "until": "20s",
    "clients": [ { "name": "A", "steps": [ { "acquire": {} } ], "pauses": [ { "at": "1s", "for": "3s" } ] } ],
    "lesson": { "steps": [ { "say": "[A freezes](A.pause#1)." }, { "say": "Then it wakes." } ] } }"#;

/// Loads a custom lesson into the workbench.
fn custom_lesson() -> App {
    let mut app = App::new(&Route::default());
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
    let lesson = app.document.version().source.document.lesson.clone().expect("has a lesson");
    assert_eq!((lesson.steps[0].say.len(), lesson.steps.len()), (1, 5));
    assert!(
        !app.document.is_edited() && app.document.version().source.name.is_none(),
        "the lesson is now custom"
    );
    let document = link::decode(&app.document.version().link().unwrap()).unwrap();
    assert_eq!(document.lesson.as_ref(), Some(&lesson), "links include the lesson");
    edit_lesson(&mut app, &step.key("say"), ValueEdit::Put("[B asks](B.pause#1).".into()));
    let error = app.panels.field_error.as_ref().expect("B has no pause");
    assert!(error.message.starts_with("lesson.steps[0].say: "), "{}", error.message);
    app.apply(Command::Undo);
    assert_eq!(
        app.document.version().source.name.as_deref(),
        Some("two-holders"),
        "undone in one step"
    );
}

#[test]
fn adding_the_first_step_creates_a_lesson() {
    let steps = Path::default().key("lesson").key("steps");
    let mut app = page("paused-holder");
    app.apply(Command::Edit(pause_for(5)));
    edit_lesson(
        &mut app,
        &steps.item(0),
        ValueEdit::Insert(new_item("LessonStep", &Default::default())),
    );
    assert_eq!(app.panels.notice, None);
    let task = steps.item(0).key("task");
    edit_lesson(&mut app, &task, ValueEdit::Put(new_object("Task").unwrap()));
    assert_eq!(app.panels.notice, None);
    send(&mut app, LessonCommand::Open(None, 0));
    assert!(!app.lesson().unwrap().handles().is_empty(), "the pause can be dragged");
}

#[test]
fn edits_keep_a_custom_lesson_while_it_is_valid() {
    let mut app = custom_lesson();
    app.apply(Command::Edit(pause_for(5)));
    assert_eq!(app.panels.notice, None);
    let shared = |app: &App| link::decode(&app.shared_link().unwrap()).unwrap();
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
    send(&mut app, LessonCommand::Open(None, 0));
    send(&mut app, LessonCommand::Leave);
    assert_eq!(app.shares_lesson(), Some(true));
    app.apply(Command::Edit(pause_for(5)));
    assert_eq!(app.shares_lesson(), Some(false));
    assert!(link::decode(&app.shared_link().unwrap()).unwrap().lesson.is_none());
}

#[test]
fn custom_lesson_url_includes_the_step() {
    let link = custom_lesson().document.version().link().unwrap();
    let route = Route { link: Some(link), step: Some(2), ..Route::default() };
    let mut app = App::from_page_load(&route, None, None);
    assert_eq!(step_number(&app), 2);
    let draft = Draft::new(&app);
    send(&mut app, LessonCommand::Back);
    assert_eq!(step_number(&App::from_page_load(&Route::default(), None, Some(&draft))), 2);
    assert_eq!(
        step_number(&App::from_page_load(&route, None, Some(&Draft::new(&app)))),
        2,
        "the URL takes precedence"
    );
}

#[test]
fn restart_clears_progress() {
    let mut app = at_step("two-holders", 3);
    send(&mut app, LessonCommand::Answer(0));
    send(&mut app, LessonCommand::Restart);
    assert_eq!(step_number(&app), 1);
    send(&mut app, LessonCommand::GoTo(3));
    assert!(
        app.lesson().unwrap().previous_answers().unwrap().0.is_none(),
        "no answer is remembered"
    );
}

#[test]
fn unsolved_task_describes_the_actual_outcome() {
    let summary = |name, step, edit: Option<Edit>| {
        let mut app = at_step(name, step);
        edit.into_iter().for_each(|edit| app.apply(Command::Edit(edit)));
        assert!(!task(&app).is_solved());
        task(&app).summary.replace('\u{a0}', " ")
    };
    let ttl = |seconds| Some(Edit::Ttl(Ttl::After(Duration::from_seconds(seconds))));
    let lost = summary("crashed-holder", 4, ttl(3));
    assert!(lost.starts_with("A got the lock at 0.1 s, then B got the lock at 3."), "{lost}");
    assert_eq!(summary("renew-every-third", 2, None), "B's write was accepted at 11.8 s.");
    let late = summary("renew-every-third", 3, ttl(15));
    assert_eq!(late, "A's write was accepted at 40.3 s, but its lease had ended at 39.8 s.");
}
