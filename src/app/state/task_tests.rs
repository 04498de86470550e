//! Tests of a lesson's tasks: judging, answers, attacks and demonstrations.
//!
//! The *attempt* is the student's own scenario. What is *drawn* can differ from it, for example
//! while an attack plays its schedules of pauses and faults.

use crate::app::command::Command;
use crate::app::describe::typeset;
use crate::app::edit::{Edit, PauseEdit, PauseRef};
use crate::app::lesson::attack::{FrameOutcome, count_attacks};
use crate::app::lesson::progress::TaskStatus;
use crate::app::lesson::{LessonCommand, OpenLesson, TaskCommand};
use crate::app::route::Route;
use crate::app::state::App;
use leaseline_analysis::Analyze as _;
use leaseline_course::gallery::gallery_entry;
use leaseline_course::judge::describe_schedule;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::{Rating, Scenario, Verdict};
use leaseline_worker::DesignState;
use serde_json::{Value, json};
use std::rc::Rc;

/// The pointer to the duration of A's pause.
const PAUSE: &str = "/clients/0/pauses/0/for";

/// Opens a lesson in which A pauses for 3 s. Extending the pause to 13 s causes harm.
fn open(steps: Value) -> App {
    let program = json!([{ "acquire": {} }, { "work": "2s" }, { "write": {} }, { "release": {} }]);
    let mut file = json!({
        "leaseline": 1, "until": "30s", "service": { "ttl": "10s" },
        "resources": [{ "name": "storage", "check": "none" }],
        "clients": [
            { "name": "A", "steps": program, "pauses": [{ "at": "1s", "for": "3s" }] },
            { "name": "B", "starts": "2s", "steps": program }
        ]
    });
    file["lesson"]["steps"] = steps;
    leaseline_engine::Document::from_value(file.clone()).expect("the lesson is valid");
    let mut app = App::new(&Route::default());
    app.apply(Command::Load(file.to_string()));
    navigate(&mut app, LessonCommand::START_OWN);
    app
}

/// Returns a step whose task is solved by lengthening A's pause until it does harm.
fn harm_step() -> Value {
    let task = json!({ "expect": { "verdict": "harmful" }, "answer": { PAUSE: "13s" } });
    json!({ "say": "Break it.", "task": task })
}

/// The positions of the switch in [`protection_task`].
const FENCE_OFF: TaskCommand = TaskCommand::Switch { control: 0, option: 0 };
const FENCE_ON: TaskCommand = TaskCommand::Switch { control: 0, option: 1 };

/// Returns a task that is solved by turning the fence on. Its attack pauses A for 13 s.
fn protection_task() -> Value {
    let options = json!([{ "label": "off", "value": "none" }, { "label": "on", "value": "token" }]);
    json!({
        "controls": [{ "label": "Fence", "path": "/resources/0/check", "options": options }],
        "expect": { "protected": true }, "attack": [{ PAUSE: "13s" }], "hint": "Fence it.",
        "answer": { "/resources/0/check": "token" }
    })
}

fn lesson(app: &App) -> &OpenLesson {
    app.lesson().expect("a lesson is open")
}

fn navigate(app: &mut App, command: LessonCommand) {
    app.apply(Command::Lesson(command));
}

/// Sends a command and lets its animation end.
fn perform(app: &mut App, command: TaskCommand) {
    app.apply(Command::Task(command));
    app.apply(Command::Task(TaskCommand::END_ANIMATION));
}

/// The number of schedules that did no harm in [`search_finished`].
const SURVIVED_IN_SEARCH: u64 = 2000;

fn search_finished(rating: Rating) -> TaskCommand {
    let json = r#"{ "leaseline": 1, "clients": [{ "name": "A" }] }"#;
    let scenario = leaseline_engine::Document::parse(json).unwrap().scenario;
    let mut conclusion = scenario.explore(leaseline_analysis::explore::Options::default()).unwrap();
    conclusion.rating = rating;
    conclusion.coverage.schedules = SURVIVED_IN_SEARCH;
    let state = DesignState { conclusion, is_searched: true, is_done: false };
    TaskCommand::SearchFinished(Some(Rc::new(state)))
}

const fn pause_for(seconds: u64) -> Edit {
    let pause = PauseRef { process: 0, index: 0 };
    Edit::Pause(pause, PauseEdit::Duration(Duration::from_seconds(seconds)))
}

/// Returns the seconds that A is paused in the student's attempt.
fn attempted_pause(app: &App) -> u64 {
    pause_seconds(app.scenario())
}

/// Returns the seconds that A is paused in the run on display.
fn drawn_pause(app: &App) -> u64 {
    pause_seconds(&app.drawn_scenario().scenario)
}

fn pause_seconds(scenario: &Scenario) -> u64 {
    scenario.pauses(0)[0].duration.micros() / 1_000_000
}

#[test]
fn an_attempt_is_judged_on_release() {
    let mut app = open(json!([harm_step()]));
    app.apply(Command::Edit(Edit::Cure(true)));
    assert!(!app.document.is_edited(), "only the controls can change");
    app.apply(Command::Drag(pause_for(13)));
    assert_eq!(lesson(&app).progress.status, TaskStatus::Unattempted);
    app.apply(Command::Commit);
    assert!(lesson(&app).is_solved());
    app.apply(Command::Undo);
    assert!(!lesson(&app).is_solved() && !lesson(&app).needs_solution(), "Next stays available");
}

#[test]
fn progress_survives_leaving_and_reloading_but_not_restarting() {
    let mut app = open(json!([harm_step(), { "say": "Done." }]));
    app.apply(Command::Edit(pause_for(14)));
    navigate(&mut app, LessonCommand::Next);
    assert_eq!(attempted_pause(&app), 3);
    assert_eq!(drawn_pause(&app), 3);
    navigate(&mut app, LessonCommand::Back);
    assert!(lesson(&app).is_solved());
    let reloaded = App::from_page_load(&Route::default(), None, Some(&app.draft()));
    assert!(lesson(&reloaded).is_solved());
    navigate(&mut app, LessonCommand::Restart);
    assert!(lesson(&app).needs_solution() && !app.document.is_edited());
}

#[test]
fn show_me_moves_the_handle_before_the_task_is_solved() {
    let mut app = open(json!([harm_step()]));
    app.apply(Command::Task(TaskCommand::ShowMe));
    app.apply(Command::Task(TaskCommand::Animate(0.5)));
    assert_eq!(attempted_pause(&app), 3);
    assert_eq!(drawn_pause(&app), 8, "halfway from 3 s to 13 s");
    assert!(!lesson(&app).is_solved());

    app.apply(Command::Task(TaskCommand::END_ANIMATION));
    assert_eq!(attempted_pause(&app), 13);
    assert_eq!(drawn_pause(&app), 13);
    assert!(lesson(&app).is_solved());
}

#[test]
fn the_playhead_is_judged_on_release() {
    let mut app = open(json!([{ "say": "Find it.", "task": { "playhead": { "min": "17s" } } }]));
    app.apply(Command::SetPlayhead(Instant::from_micros(18_000_000)));
    assert!(!lesson(&app).is_solved());
    app.apply(Command::Commit);
    assert!(lesson(&app).is_solved());
}

#[test]
fn a_step_starts_from_the_latest_solution_of_the_step_before() {
    let mut app = open(json!([harm_step(), { "say": "Look.", "keep": [PAUSE] }]));
    for seconds in [14, 15] {
        navigate(&mut app, LessonCommand::GoTo(0));
        app.apply(Command::Edit(pause_for(seconds)));
        navigate(&mut app, LessonCommand::Next);
        assert_eq!(attempted_pause(&app), seconds);
        assert_eq!(drawn_pause(&app), seconds);
    }
    navigate(&mut app, LessonCommand::Leave);
    assert!(app.document.is_edited(), "a link from the playground must include the pause");
}

#[test]
fn a_wrong_answer_runs_its_counterexample() {
    let ask = json!([
        { "answer": "Wait", "reply": "Too long.", "set": { PAUSE: "13s" } },
        { "answer": "Fence", "right": true }
    ]);
    let mut app = open(json!([{ "say": "What helps?", "task": { "ask": ask } }]));
    perform(&mut app, TaskCommand::Answer(0));
    assert_eq!(lesson(&app).progress.status, TaskStatus::failed("Too long."));
    assert_eq!(attempted_pause(&app), 13);
    assert_eq!(drawn_pause(&app), 13);
    perform(&mut app, TaskCommand::Answer(1));
    assert_eq!(attempted_pause(&app), 3);
    assert_eq!(drawn_pause(&app), 3);
    assert!(lesson(&app).is_solved());
}

#[test]
fn a_prediction_hides_later_events() {
    let ask = json!([{ "answer": "Yes", "right": true }, { "answer": "No", "reply": "It does." }]);
    let mut app =
        open(json!([{ "say": "Does A write?", "until": "2s", "ask": ask }, { "say": "Yes." }]));
    assert!(lesson(&app).truncated().unwrap().run().report.history.writes.is_empty());
    perform(&mut app, TaskCommand::Answer(0));
    assert!(lesson(&app).is_solved());
    navigate(&mut app, LessonCommand::Next);
    assert_eq!(app.now(), None, "the next step opens on the whole run");
    assert!(lesson(&app).truncated().is_none());
}

#[test]
fn only_a_finished_search_of_the_attempt_proves_protection() {
    let mut app = open(json!([{ "say": "Protect it.", "task": protection_task() }]));
    assert!(!lesson(&app).offers_help());
    perform(&mut app, TaskCommand::Attack);
    assert_eq!(attempted_pause(&app), 3);
    assert_eq!(drawn_pause(&app), 13);
    assert!(lesson(&app).offers_help());
    assert!(lesson(&app).is_attack_run(&app.drawn_scenario().scenario));
    assert!(!lesson(&app).is_attack_run(app.scenario()));

    perform(&mut app, FENCE_ON);
    perform(&mut app, search_finished(Rating::Protected));
    assert_eq!(
        lesson(&app).progress.status,
        TaskStatus::ReadyToAttack,
        "nothing has asked for that search"
    );

    for (result, is_solved) in [
        (TaskCommand::SearchFinished(None), false),
        (search_finished(Rating::Unknown), false),
        (search_finished(Rating::Protected), true),
    ] {
        perform(&mut app, TaskCommand::Attack);
        assert!(lesson(&app).is_searching());
        perform(&mut app, result);
        assert_eq!(lesson(&app).is_solved(), is_solved);
    }
    perform(&mut app, FENCE_OFF);
    assert!(!lesson(&app).progress.is_protected);
}

#[test]
fn a_clicker_demonstrates_every_task_before_advancing() {
    let attack = json!({ "attack": [{ PAUSE: "13s" }] });
    let step =
        json!({ "say": "Attack, then protect.", "task": attack, "then": [protection_task()] });
    let mut app = open(json!([step, { "say": "Done." }]));
    navigate(&mut app, LessonCommand::Advance); // Starts the first task's attack.
    navigate(&mut app, LessonCommand::Advance); // Skips its animation.
    navigate(&mut app, LessonCommand::Advance); // Turns the fence on for the second task.
    navigate(&mut app, LessonCommand::Advance); // Attacks again, which waits for a search.
    assert_eq!(lesson(&app).progress.task_index, 1);
    assert_eq!(attempted_pause(&app), 13);
    assert_eq!(drawn_pause(&app), 13);

    perform(&mut app, search_finished(Rating::Protected));
    navigate(&mut app, LessonCommand::Advance);
    assert_eq!(lesson(&app).index(), 1);
}

/// A frame of an attack, as the student sees it.
#[derive(Debug, PartialEq)]
struct Seen {
    caption: String,
    scenario: Rc<Scenario>,
    outcome: FrameOutcome,
}

/// Returns what a frame says about a change that the judge has no words for.
fn generic_description() -> String {
    let attempt = Scenario::default();
    let reseeded = Scenario { seed: Some(1), ..attempt.clone() };
    typeset(&describe_schedule(&attempt, &reseeded))
}

/// Plays an attack to its end, and checks every frame against the run on display.
fn watch_attack(app: &mut App) -> Vec<Seen> {
    /// A volley has up to eight harmless schedules, and the harmful one may follow.
    const MAX_FRAMES: usize = 9;
    /// Every attack in these tests finds at least this many different schedules.
    const MIN_FRAMES: usize = 6;
    /// Enough samples of the animation to see each frame.
    const SAMPLES: u32 = 20;

    let mut seen = Vec::new();
    for sample in 0..SAMPLES {
        let fraction = f64::from(sample) / f64::from(SAMPLES);
        app.apply(Command::Task(TaskCommand::Animate(fraction)));
        assert!(lesson(app).needs_solution(), "the outcome waits for the end");
        let frame = lesson(app).attack_frame().expect("an attack is playing");
        let shown = app.drawn_scenario();
        let report = &shown.run().report;
        assert_eq!(frame.outcome == FrameOutcome::Harmful, report.verdict == Verdict::Harmful);
        if frame.outcome == FrameOutcome::Stopped {
            assert!(report.history.writes.iter().any(|write| write.outcome != Outcome::Accepted));
        }
        assert_ne!(frame.fault, generic_description(), "every frame says what was tried");
        let scenario = shown.scenario.clone();
        seen.push(Seen { caption: frame.caption.clone(), scenario, outcome: frame.outcome });
    }
    app.apply(Command::Task(TaskCommand::END_ANIMATION));

    seen.dedup();
    assert!((MIN_FRAMES..=MAX_FRAMES).contains(&seen.len()), "{} frames", seen.len());
    for (index, frame) in seen.iter().enumerate() {
        let is_repeat = seen[..index].iter().any(|earlier| earlier.scenario == frame.scenario);
        assert!(!is_repeat, "{} repeats a schedule", frame.caption);
    }
    seen
}

#[test]
fn a_lost_attack_shows_harmless_schedules_and_stops_on_the_harmful_one() {
    let mut app = open(json!([{ "say": "Protect it.", "task": protection_task() }]));
    app.apply(Command::Task(TaskCommand::Attack));
    let seen = watch_attack(&mut app);
    let (last, earlier) = seen.split_last().unwrap();
    assert_eq!(earlier[0].caption, "Attack 1: no harm");
    assert!(earlier.iter().all(|frame| frame.outcome == FrameOutcome::Harmless));
    assert_eq!(last.caption, format!("Attack {}: got through", seen.len()));
    assert_eq!(app.drawn_scenario().scenario, last.scenario);
    assert_eq!(lesson(&app).progress.survived, None);

    app.apply(Command::Task(TaskCommand::Attack));
    assert_eq!(watch_attack(&mut app), seen, "the same attack shows the same schedules");
}

#[test]
fn a_won_attack_ends_on_a_rejected_write_and_counts_the_schedules() {
    let mut app = open(json!([{ "say": "Protect it.", "task": protection_task() }]));
    perform(&mut app, FENCE_ON);
    perform(&mut app, TaskCommand::Attack);
    app.apply(Command::Task(search_finished(Rating::Protected)));
    let seen = watch_attack(&mut app);
    assert!(seen.iter().all(|frame| frame.scenario.resources == app.scenario().resources));
    assert!(seen.iter().any(|frame| frame.caption.ends_with(": rejected")));
    let last = seen.last().unwrap();
    assert_eq!(last.outcome, FrameOutcome::Stopped);
    assert_eq!(app.drawn_scenario().scenario, last.scenario);
    let survived = lesson(&app).progress.survived.unwrap();
    assert!(survived >= SURVIVED_IN_SEARCH + seen.len() as u64, "the frames count too");
    assert_eq!(last.caption, format!("Survived {}", count_attacks(survived)));
    assert!(last.caption.starts_with("Survived 2,"), "{}", last.caption);
    assert!(lesson(&app).is_solved());

    perform(&mut app, FENCE_OFF);
    assert_eq!(lesson(&app).progress.survived, None);
}

#[test]
fn an_attack_on_a_raft_group_shows_several_schedules() {
    let entry = gallery_entry("leader-paused");
    let mut file: Value = serde_json::from_str(entry.unwrap().json).unwrap();
    file["lesson"] = json!({ "steps": [{ "say": "Attack it.", "task": { "attack": [] } }] });
    let mut app = App::new(&Route::default());
    app.apply(Command::Load(file.to_string()));
    navigate(&mut app, LessonCommand::START_OWN);
    assert!(app.scenario().group.is_some());
    app.apply(Command::Task(TaskCommand::Attack));
    assert_eq!(watch_attack(&mut app).last().unwrap().outcome, FrameOutcome::Harmful);
}

#[test]
fn an_attack_on_a_harmful_run_ends_on_that_run_with_the_feedback_of_its_goal() {
    let mut task = protection_task();
    task["goals"] = json!([{ "expect": { "verdict": "harmless", "progress": true }, "feedback": "Raise the fence." }]);
    let mut app = open(json!([{ "say": "Protect it.", "set": { PAUSE: "14s" }, "task": task }]));
    app.apply(Command::Task(TaskCommand::Attack));
    let last = watch_attack(&mut app).pop().unwrap();
    assert_eq!(last.outcome, FrameOutcome::Harmful);
    assert_eq!(&last.scenario, app.scenario());
    assert_eq!(lesson(&app).progress.status, TaskStatus::failed("Raise the fence."));
}

#[test]
fn a_successful_attack_is_not_held_against_later_attempts() {
    let task = json!({
        "controls": [{ "path": PAUSE }],
        "expect": { "verdict": "harmless", "progress": true },
        "attack": [{ PAUSE: "13s" }]
    });
    let mut app = open(json!([{ "say": "Attack it.", "task": task }]));
    perform(&mut app, TaskCommand::Attack);
    app.apply(Command::Edit(pause_for(14)));
    assert!(lesson(&app).is_solved());
}

/// Opens a task with two switches. Option 1 of the first removes the pause that the second resizes.
fn open_conflicting_switches() -> App {
    let pauses = json!([
        { "label": "one", "value": [{ "at": "1s", "for": "3s" }] },
        { "label": "none", "value": [] }
    ]);
    let lengths = json!([{ "label": "short", "value": "3s" }, { "label": "long", "value": "13s" }]);
    let task = json!({
        "controls": [
            { "label": "Pauses", "path": "/clients/0/pauses", "options": pauses },
            { "label": "Length", "path": PAUSE, "options": lengths }
        ],
        "expect": { "verdict": "harmful" },
        "answer": { PAUSE: "13s" }
    });
    open(json!([{ "say": "Break it.", "task": task }]))
}

#[test]
fn a_switch_that_fails_shows_its_error_until_the_next_change() {
    let mut app = open_conflicting_switches();
    let add_pause = TaskCommand::Switch { control: 0, option: 0 };
    let remove_pause = TaskCommand::Switch { control: 0, option: 1 };
    let lengthen_pause = TaskCommand::Switch { control: 1, option: 1 };

    perform(&mut app, remove_pause);
    assert_eq!(app.panels.notice, None);
    let attempt = app.scenario().clone();

    perform(&mut app, lengthen_pause);
    let notice = app.panels.notice.as_ref().expect("there is no pause to resize");
    assert!(notice.contains("pauses"), "{notice}");
    assert_eq!(*app.scenario(), attempt);

    perform(&mut app, add_pause);
    assert_eq!(app.panels.notice, None);
}

#[test]
fn a_command_that_does_not_apply_is_ignored_without_a_notice() {
    let mut app = open_conflicting_switches();
    for command in [
        TaskCommand::Answer(0),
        TaskCommand::Switch { control: 9, option: 0 },
        TaskCommand::Switch { control: 0, option: 9 },
        TaskCommand::Attack,
        TaskCommand::SearchFinished(None),
        TaskCommand::Animate(0.5),
    ] {
        perform(&mut app, command.clone());
        assert_eq!(app.panels.notice, None, "{command:?}");
        assert!(lesson(&app).progress.is_untouched(), "{command:?}");
    }
}
