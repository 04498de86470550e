//! Tests of the playground's edits, and of moving between places.
//!
//! Most tests start from one of two scenarios, both with a TTL of 10 s:
//!
//! - In a new scenario, A gets token 33 and its deposit arrives at 4 s. B then gets token 34.
//! - In `paused-holder`, A is paused from 4.2 s to 15.2 s and then writes. B gets the lock at
//!   11.3 s, and writes 0.4 s later.

use crate::app::command::Command;
use crate::app::edit::experiment::Experiment;
use crate::app::edit::selection::Selection;
use crate::app::edit::tab::editable_processes;
use crate::app::edit::tool::Tool;
use crate::app::edit::{Contents, Edit, Insertion, Path, PauseRef, ValueEdit};
use crate::app::place::Place;
use crate::app::report::DesignForm;
use crate::app::route::Route;
use crate::app::state::{App, page};
use leaseline_course::gallery::gallery;
use leaseline_draw::view::Layout;
use leaseline_draw::view::Scene;
use leaseline_draw::view::Stroke;
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::plain;
use std::collections::BTreeSet;
use std::rc::Rc;

const A: ProcessId = ProcessId(0);
const B: ProcessId = ProcessId(1);

const fn at(millis: u64) -> Instant {
    Instant::from_micros(millis * 1000)
}

fn new_scenario() -> App {
    let mut app = page("paused-holder");
    app.apply(Command::New);
    app
}

/// Drags `tool` along a lane between two times in milliseconds. Equal times make a click.
fn draw(app: &mut App, tool: Tool, process: ProcessId, from: u64, to: u64) {
    let stroke = Stroke { from: at(from), to: at(to) };
    app.apply(Command::Edit(Edit::Insert(Insertion::new(app.shown(), tool, process, stroke))));
}

fn rename(app: &mut App, client: usize, name: &str) {
    let path = Path::default().key("clients").item(client).key("name");
    app.apply(Command::Edit(Edit::Value(path, ValueEdit::Put(name.into()))));
}

/// Returns the rows of the table of writes, as in "Accepted: A, token 33 ≥ fence 33".
fn writes(app: &App) -> Vec<String> {
    let run = app.shown().run();
    let rows = run.report.table.rows.iter().map(|row| row.cells(&run.plan.run_info));
    rows.map(|row| format!("{}: {}, {}", row.decision, row.client, row.because)).collect()
}

/// Returns a new scenario in which both clients charge an invoice once a minute.
fn cron_job() -> App {
    let mut app = new_scenario();
    let edit = Experiment::schedule(app.scenario(), 0).expect("a client with a lock").toggle;
    app.apply(Command::Edit(Edit::Client { client: 0, peers: vec![1], edit }));
    app.apply(Command::Edit(Edit::Contents(0, Contents::Charges)));
    app
}

#[test]
fn one_pause_makes_a_new_cron_job_charge_twice() {
    let mut app = cron_job();
    assert_eq!(app.shown().run().report.title(), "Harmless");
    assert_eq!(app.shown().run().writes().len(), 3);
    draw(&mut app, Tool::Pause, A, 62_000, 80_000);
    let headline = plain(&app.shown().run().report.headline.to_string());
    assert_eq!(headline, "“invoice 1 (round 2)” happened twice. A was paused for 18 s.");
}

#[test]
fn fencing_and_one_pause_turn_a_new_scenario_into_the_textbook_figure() {
    let mut app = new_scenario();
    app.apply(Command::Edit(Edit::Cure(true)));
    assert_eq!(
        writes(&app),
        ["Accepted: A, token 33 ≥ fence 33", "Accepted: B, token 34 ≥ fence 34"]
    );
    rename(&mut app, 0, "Client 1");
    rename(&mut app, 1, "クライアント 2");
    draw(&mut app, Tool::Pause, A, 2000, 15_000);
    assert_eq!(
        writes(&app),
        [
            "Accepted: クライアント 2, token 34 ≥ fence 34",
            "Rejected: Client 1, token 33 < fence 34",
            "Accepted: Client 1, token 35 ≥ fence 35"
        ]
    );
}

#[test]
fn a_late_write_is_accepted_if_the_new_holder_is_paused_too() {
    let mut app = page("paused-holder");
    // The drag goes from right to left.
    draw(&mut app, Tool::Pause, B, 17_000, 11_400);
    assert_eq!(
        writes(&app),
        ["Accepted: A, token 33 ≥ fence 32", "Accepted: B, token 34 ≥ fence 33"]
    );
}

#[test]
fn a_drag_is_one_pause_and_one_undo_step() {
    let mut app = new_scenario();
    for to in [4000, 9000, 15_000] {
        let stroke = Stroke { from: at(3000), to: at(to) };
        app.apply(Command::Drag(Edit::Insert(Insertion::new(app.shown(), Tool::Pause, A, stroke))));
    }
    app.apply(Command::Commit);
    assert_eq!(app.scenario().pauses(0).len(), 1);
    app.apply(Command::Undo);
    assert!(!app.document.is_edited());
}

#[test]
fn a_click_adds_a_pause_that_outlasts_the_lease() {
    let mut app = new_scenario();
    draw(&mut app, Tool::Pause, A, 3000, 3000);
    assert!(app.scenario().pauses(0)[0].duration > app.shown().plan().ttl.unwrap());
}

#[test]
fn the_axis_follows_the_story_both_ways() {
    let mut app = page("paused-holder");
    let original = app.shown().axis_end();
    draw(&mut app, Tool::Pause, B, 11_400, 30_000);
    assert_eq!(writes(&app).len(), 2, "no write is cut off");
    assert!(app.shown().axis_end() > at(30_000));
    app.apply(Command::Edit(Edit::RemovePause(PauseRef { process: 1, index: 0 })));
    let a_quarter_longer = at(original.micros() / 1000 * 5 / 4);
    assert!(app.shown().axis_end() <= a_quarter_longer);
}

#[test]
fn a_write_can_be_added_moved_and_removed() {
    let mut app = new_scenario();
    let times_of_a = |app: &App| -> Vec<Instant> {
        let writes = app.shown().run().report.history.writes.iter();
        writes.filter(|write| write.client == A).map(|write| write.decided_at).collect()
    };
    draw(&mut app, Tool::Write, A, 2000, 2000);
    assert_eq!(times_of_a(&app), [at(2300), at(3000)], "the other write stays where it was");

    // The new write follows `acquire`, `work`, `read`, `work` and its own read. It travels for
    // 100 ms.
    app.apply(Command::Edit(Edit::MoveStep { client: 0, step: StepId(5), to: at(3000) }));
    assert_eq!(times_of_a(&app)[0], at(3100));
    let write = Selection::Message(MessageName::new(ProcessId(0), RequestKind::Write, 1));
    app.apply(Command::Select(Some(write)));
    let removal = write.removal(app.scenario());
    app.apply(Command::Edit(removal.unwrap()));
    assert_eq!(times_of_a(&app).len(), 1);
    assert_eq!(app.selection(), None);
}

#[test]
fn a_write_that_has_to_wait_for_the_lock_says_so() {
    let mut app = page("paused-holder");
    draw(&mut app, Tool::Write, B, 6000, 6000);
    let note = app.document.side_effect().unwrap_or_default();
    assert!(
        note.starts_with("B was waiting or paused then, so the write follows at 11.3"),
        "{note}"
    );
}

#[test]
fn a_pause_from_the_keyboard_comes_before_the_write() {
    // A quarter of the way from B's grant at 11.3 s to its write at 11.7 s.
    assert_eq!(page("paused-holder").shown().busy_instant(B), at(11_400));
}

#[test]
fn a_third_client_adds_to_the_balance_like_the_others() {
    let mut app = page("course/two-holders");
    app.apply(Command::Edit(Edit::AddClient));
    assert_eq!(writes(&app).len(), 3);
    assert!(app.shown().run().report.is_clean());
    let data = crate::app::describe::contents(
        app.shown().run(),
        app.shown().plan().run_info.resources().next().unwrap(),
        Instant::MAX,
    );
    assert!(data.contains("180"), "{data}");
}

#[test]
fn a_new_client_does_not_write_at_the_edge_of_the_drawing() {
    let mut app = page("paused-holder");
    app.apply(Command::Edit(Edit::AddClient));
    assert!(app.shown().axis_end() > at(23_000), "the run used to end at 22 s");
}

#[test]
fn a_new_client_does_not_reuse_a_name() {
    let mut app = new_scenario();
    rename(&mut app, 0, "Billing");
    app.apply(Command::Edit(Edit::AddClient));
    assert_eq!(app.scenario().clients[2].name, "C");
}

#[test]
fn an_invalid_name_is_explained_and_changes_nothing() {
    let mut app = new_scenario();
    rename(&mut app, 0, "B");
    assert_eq!(app.panels.field_error.as_ref().map(|error| error.text.as_str()), Some("B"));
    assert!(!app.document.is_edited());
}

#[test]
fn clients_can_be_added_and_removed_throughout_the_gallery() {
    for entry in gallery() {
        let mut app = page(entry.name);
        app.apply(Command::Edit(Edit::AddClient));
        assert_eq!(app.panels.notice, None, "{}", entry.name);
        app.apply(Command::Edit(Edit::RemoveClient(0)));
        assert_eq!(app.panels.notice, None, "{}", entry.name);
    }
}

#[test]
fn every_tool_adds_something_removable_throughout_the_gallery() {
    for entry in gallery() {
        let original = page(entry.name);
        let axis_millis = original.shown().axis_end().micros() / 1000;
        let start = axis_millis / 8;
        let last_process = ProcessId(editable_processes(original.scenario()).end as u8 - 1);
        for tool in Tool::MAIN.into_iter().chain(Tool::more(original.shown())) {
            let context = format!("{}: {tool:?}", entry.name);
            let mut app = original.clone();
            match tool {
                Tool::Write | Tool::Read => draw(&mut app, tool, A, 0, 0),
                _ => draw(&mut app, tool, last_process, start, 2 * start),
            }
            assert_eq!(app.panels.notice, None, "{context}");
            assert!(app.document.is_edited(), "{context}");
            if let Some(selection) = app.selection() {
                app.apply(Command::Edit(selection.removal(app.scenario()).expect(&context)));
                assert_eq!(app.panels.notice, None, "{context}");
            }
        }
    }
}

#[test]
fn edits_survive_a_visit_to_every_place() {
    let mut app = page("paused-holder");
    draw(&mut app, Tool::Pause, B, 11_400, 17_000);
    let edited = app.scenario().clone();
    for place in Place::ALL.into_iter().chain([Place::Playground]) {
        app.apply(Command::GoTo(place));
        assert_eq!(app.place(), place);
    }
    assert_eq!(*app.scenario(), edited);
    assert!(app.document.can_undo());
}

#[test]
fn an_answer_keeps_the_pause_that_the_user_drew() {
    let mut app = App::new(&Route { place: Some(Place::Check), ..Route::default() });
    let form = app.design_form().expect("the page starts with the questions");
    app.apply(Command::EditDesign);
    draw(&mut app, Tool::Pause, A, 1000, 30_000);
    assert!(app.design_form().is_some(), "a pause is not part of the design");
    app.apply(Command::Answer(Rc::new(DesignForm {
        duration: "7s".to_owned(),
        ..DesignForm::clone(&form)
    })));
    assert_eq!(app.scenario().pauses(0).len(), 1);
}

#[test]
fn an_invalid_answer_stays_in_the_form_and_out_of_the_document() {
    let mut app = App::new(&Route { place: Some(Place::Check), ..Route::default() });
    let before = app.scenario().clone();
    let form = Rc::new(DesignForm { duration: "soon".to_owned(), ..DesignForm::default() });
    app.apply(Command::Answer(form.clone()));
    assert_eq!(app.design_form(), Some(form));
    assert_eq!(*app.scenario(), before);
}

#[test]
fn the_checklist_agrees_with_the_guarantee() {
    let is_fenced = |check: &str| {
        let mut app = page("data-outside-etcd");
        let path = Path::default().key("resources").item(0).key("check");
        app.apply(Command::Edit(Edit::Value(path, ValueEdit::Put(check.into()))));
        assert_eq!(app.panels.notice, None);
        let checklist = app.shown().checklist();
        checklist.iter().any(|item| item.advice == "Fence every write" && item.followed)
    };
    assert!(is_fenced("lock-key"));
    assert!(!is_fenced("token-equal"));
}

#[test]
fn a_new_client_has_its_own_amount_and_the_lowest_row() {
    let mut app = page("two-deposits");
    for _ in 0..5 {
        app.apply(Command::Edit(Edit::AddClient));
        let run = app.shown().run();
        let info = &run.plan.run_info;
        let scene = Scene::new(run, &Layout::full(1200));
        let line = |process| scene.lane(process).unwrap().line;
        assert!(info.clients().map(line).is_sorted());

        let amounts = BTreeSet::from_iter(info.clients().map(|client| info.addition(client, 1)));
        assert_eq!(amounts.len(), info.client_count);
    }
}

#[test]
fn an_incident_opens_on_its_events() {
    let mut app = page("two-deposits");
    let incident =
        leaseline_verify::files::read("scenarios/cases/etcd-12291-server-wall-clock.json");
    app.apply(Command::Load(incident));
    assert!(app.panels.layout.events);
}

#[test]
fn a_visitor_without_a_run_gets_the_form() {
    let mut app = page("two-deposits");
    app.apply(Command::GoTo(Place::Examples));
    app.apply(Command::GoTo(Place::Check));
    assert_ne!(app.scenario(), page("two-deposits").scenario());
}
