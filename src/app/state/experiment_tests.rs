//! Tests of the edits that a write's popover offers, and of what else an edit changes.

use crate::app::code::{peers, warning_text};
use crate::app::command::Command;
use crate::app::edit::experiment::Experiment;
use crate::app::edit::selection::Selection;
use crate::app::edit::{ClientEdit, Edit, MessageEdit, NewStep, PauseEdit, PauseRef, StepEdit};
use crate::app::lesson::LessonCommand;
use crate::app::state::{App, early_pause, page};
use leaseline_course::gallery::{FIX_LESSON, FIX_STEP};
use leaseline_engine::Verdict;
use leaseline_engine::model::resource::Check;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::Preset;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{MessageName, Outcome, RequestKind};
use leaseline_engine::sim::time::Duration;
use serde_json::json;

pub(super) const WRITE: MessageName = MessageName::new(ProcessId(0), RequestKind::Write, 1);
pub(super) const PAUSE: PauseRef = PauseRef { process: 0, index: 0 };

/// Edits A's program with "Same for B" ticked.
pub(super) fn edit_program(app: &mut App, edit: ClientEdit) {
    let peers = peers(app.scenario(), 0);
    app.apply(Command::Edit(Edit::Client { client: 0, peers, edit }));
}

pub(super) fn balance(app: &App) -> i64 {
    let run = app.shown().run();
    let storage = run.plan.run_info.resources().next().unwrap();
    run.report.history.balances(storage).last().unwrap().actual
}

#[test]
fn a_check_from_the_popover_is_the_one_from_the_code_and_can_be_switched_off() {
    let mut by_code = page("two-deposits");
    edit_program(&mut by_code, ClientEdit::Add(NewStep::Check));

    let mut app = page("two-deposits");
    let original = app.scenario().clone();
    for expected in [by_code.scenario(), &original] {
        let experiment = Experiment::check_first(app.shown(), WRITE).unwrap();
        assert_eq!(experiment.is_on, *expected == original);
        edit_program(&mut app, experiment.toggle);
        assert_eq!(app.scenario(), expected);
    }
}

#[test]
fn starting_over_lands_a_rejected_deposit_under_every_lock_and_check() {
    let systems = System::ALL.iter().map(|system| Edit::System(*system));
    let locks = systems.chain(Preset::all().iter().map(Edit::Preset));
    let mut offered = 0;
    let mut failures = Vec::new();
    for lock in locks {
        let checks =
            [Check::Version, Check::LockKey].map(|check| Edit::Check { resource: 0, check });
        for guard in checks.into_iter().chain([Edit::Cure(true)]) {
            let mut app = page("two-deposits");
            app.apply(Command::Edit(lock.clone()));
            let outlasting =
                app.shown().plan().ttl.unwrap_or_default().times(3) + Duration::from_seconds(30);
            app.apply(Command::Edit(Edit::Pause(PAUSE, PauseEdit::Duration(outlasting))));
            app.apply(Command::Edit(guard.clone()));
            let writes = &app.shown().run().report.history.writes;
            if !writes.iter().any(|it| it.client == WRITE.client && it.outcome == Outcome::Rejected)
            {
                continue;
            }
            let experiment = Experiment::start_over(app.shown(), WRITE).unwrap();
            if !experiment.is_on {
                edit_program(&mut app, experiment.toggle);
            }

            offered += 1;
            let mut writes = app.shown().run().report.history.writes.iter();
            let has_landed =
                writes.any(|it| it.client == WRITE.client && it.outcome == Outcome::Accepted);
            if !has_landed {
                let name = lock.describe(app.scenario());
                failures.push(format!("{name} {guard:?}: {}", app.shown().run().report.headline));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
    assert!(offered >= 30, "{offered}");
}

#[test]
fn only_fencing_saves_the_deposit_of_the_default_run() {
    for keyword in leaseline_verify::fixtures::TEXTBOOK_SYSTEMS {
        for checks_first in [false, true] {
            let mut app = page("two-deposits");
            let system = System::ALL.iter().find(|system| system.keyword == keyword).unwrap();
            app.apply(Command::Edit(Edit::System(*system)));
            if checks_first {
                edit_program(&mut app, ClientEdit::Add(NewStep::Check));
            }
            assert_eq!(balance(&app), 150, "{keyword}, {checks_first}");

            let axis_end = app.shown().axis_end();
            app.apply(Command::Edit(Edit::Cure(true)));
            assert_eq!(balance(&app), 170, "{keyword}, {checks_first}");
            assert_eq!(app.shown().axis_end(), axis_end, "{keyword}, {checks_first}");
        }
    }
}

#[test]
fn the_course_goes_from_the_fix_to_the_students_own_design() {
    let mut app = page("paused-holder");
    let name = Some(FIX_LESSON.to_owned());
    app.apply(Command::Lesson(LessonCommand::Open { name, step_index: FIX_STEP }));
    assert!(app.lesson().unwrap().has_skipped_to_fix() && !app.lesson().unwrap().is_solved());
    app.set_first_handle(8_000_000);
    assert!(app.lesson().unwrap().is_solved());

    app.apply(Command::Lesson(LessonCommand::Next));
    app.apply(Command::Lesson(LessonCommand::Next));
    assert!(app.lesson().is_none() && app.scenario().is_fenced());
    assert_eq!(balance(&app), 170);

    let experiment = Experiment::start_over(app.shown(), WRITE).unwrap();
    edit_program(&mut app, experiment.toggle);
    assert_eq!(balance(&app), 120);
}

#[test]
fn every_client_of_a_new_scenario_starts_over() {
    let mut app = page("paused-holder");
    app.apply(Command::New);
    app.apply(Command::Edit(Edit::AddClient));
    for client in app.shown().plan().run_info.clients() {
        assert!(
            Experiment::start_over(app.shown(), MessageName { client, ..WRITE }).unwrap().is_on
        );
    }
}

#[test]
fn a_client_starts_over_only_if_it_hears_of_the_rejection() {
    for (seconds, is_heard) in [(4, true), (6, false)] {
        let mut app = page("two-deposits");
        app.apply(Command::Edit(Edit::Cure(true)));
        let delay = MessageEdit::Delay(Duration::from_seconds(seconds));
        app.apply(Command::Edit(Edit::Message(WRITE, delay)));

        assert_eq!(balance(&app) == 170, is_heard);
        let answer = &Selection::Message(WRITE).effects(app.shown())[0];
        assert_eq!(answer.ends_with("A had timed out, and never learns the answer."), !is_heard);
    }
}

#[test]
fn a_client_that_quit_before_its_write_can_start_over() {
    let mut noticed = early_pause();
    let mut file = noticed.document.version().to_json();
    file["clients"][0]["lease"] = json!({ "loss_detection": "deadline" });
    noticed.apply(Command::Load(file.to_string()));
    let mut checked = early_pause();
    edit_program(&mut checked, ClientEdit::Add(NewStep::Check));
    for mut app in [noticed, checked] {
        assert_eq!(balance(&app), 120);
        let experiment = Experiment::start_over(app.shown(), WRITE).unwrap();
        edit_program(&mut app, experiment.toggle);
        assert_eq!(balance(&app), 170);
    }
}

#[test]
fn a_title_from_the_gallery_goes_when_its_pause_does() {
    let mut app = page("two-deposits");
    let title = app.scenario().title.clone();
    app.apply(Command::Edit(Edit::AddClient));
    assert_eq!(app.scenario().title, title);
    app.apply(Command::Edit(Edit::RemovePause(PAUSE)));
    assert_eq!(app.scenario().title, "");
    app.apply(Command::Undo);
    assert_eq!(app.scenario().title, title);
}

#[test]
fn a_job_that_two_clients_share_is_renamed_for_both() {
    let steps = json!([{ "acquire": {} }, { "write": "invoice 1" }, { "release": {} }]);
    let file = json!({
        "leaseline": 1,
        "resources": [{ "name": "jobs", "kind": "effects" }],
        "clients": [{ "name": "A", "steps": steps }, { "name": "B", "steps": steps }],
    });
    let mut app = page("two-deposits");
    app.apply(Command::Load(file.to_string()));
    edit_program(&mut app, ClientEdit::Change(vec![1], StepEdit::Value("refund".to_owned())));
    assert_eq!(app.scenario().clients[0].steps, app.scenario().clients[1].steps);
    assert_eq!(app.shown().run().report.verdict, Verdict::Harmful);
}

#[test]
fn a_note_names_its_client_instead_of_a_path() {
    let clock = json!({ "steps": [{ "at": "1s", "by": "5s" }] });
    let client = json!({ "name": "A", "clock": clock, "steps": [{ "acquire": {} }] });
    let mut app = page("two-deposits");
    app.apply(Command::Load(json!({ "leaseline": 1, "clients": [client] }).to_string()));
    let text = warning_text(app.scenario(), &app.shown().run().warnings[0]);
    assert!(text.starts_with("A · Clock jump: has no effect"), "{text}");
}
