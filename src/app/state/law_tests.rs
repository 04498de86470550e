//! The laws of the editor, on generated commands in two tabs that share one storage.
//!
//! 1. A document has an identity: a command changes no other's entry, and Back undoes no edit.
//! 2. There is one current scenario, which the text, the file and the entry under Open all hold.
//! 3. There and back changes nothing.
//! 4. An edit never cuts the story short, but the run does not wait for a Raft reader's timeout.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use leaseline_course::gallery::{DEFAULT_SCENARIO, gallery};
use leaseline_draw::view::interaction::gesture::{Grip, Part, Precision, TimelineItem};
use leaseline_engine::model::service::System;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{MessageName, RequestKind, Ttl};
use leaseline_engine::{Document, Duration, Instant, Run, Scenario};
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::{RngAlgorithm, TestRng, TestRunner};
use serde_json::json;

use crate::app::code::peers;
use crate::app::command::Command;
use crate::app::document::draft::Draft;
use crate::app::document::series::KeyPress;
use crate::app::edit::experiment::{Experiment, make_clock_matter};
use crate::app::edit::selection::gesture_edit;
use crate::app::edit::{ClientEdit, Contents, Edit, NewStep, Path, PauseEdit, PauseRef, ValueEdit};
use crate::app::lesson::LessonCommand;
use crate::app::place::Place;
use crate::app::route::Route;
use crate::app::state::saved::{MAX_SAVED, SavedWork, Storage};
use crate::app::state::{App, Navigation, early_pause, page};

const WRITE: MessageName = MessageName::new(ProcessId(0), RequestKind::Write, 1);
const PAUSE: PauseRef = PauseRef { process: 0, index: 0 };

/// A storage whose clones share their contents.
#[derive(Clone, Default)]
struct Memory {
    values: Rc<RefCell<BTreeMap<String, String>>>,
    clock: Rc<Cell<f64>>,
}

impl Storage for Memory {
    fn keys(&self) -> Vec<String> {
        self.values.borrow().keys().cloned().collect()
    }

    fn get(&self, key: &str) -> Option<String> {
        self.values.borrow().get(key).cloned()
    }

    fn set(&self, key: &str, value: &str) -> bool {
        self.values.borrow_mut().insert(key.to_owned(), value.to_owned());
        true
    }

    fn remove(&self, key: &str) {
        self.values.borrow_mut().remove(key);
    }
}

/// One tab of a browser.
struct Session {
    app: App,
    work: SavedWork<Memory>,
    /// The earlier entries of its history.
    history: Vec<Draft>,
}

impl Session {
    fn new(app: App, shared: &Memory) -> Self {
        let work = SavedWork { shared: shared.clone(), own: Memory::default() };
        Self { app, work, history: Vec::new() }
    }

    fn alone(app: App) -> Self {
        Self::new(app, &Memory::default())
    }

    fn apply(&mut self, command: Command) {
        let before = self.app.clone();
        self.app.apply(command.clone());
        let clock = &self.work.shared.clock;
        self.work.record(&before, &command, &mut self.app, clock.replace(clock.get() + 1.0));
        let has_moved = Navigation::between(&before, &self.app) == Some(Navigation::Push);
        if has_moved && !matches!(command, Command::OpenDraft(_)) {
            self.history.push(before.draft());
        }
    }

    fn edit(&mut self, edit: Edit) {
        self.apply(Command::Edit(edit));
    }

    fn edit_program(&mut self, edit: ClientEdit) {
        self.edit(Edit::Client { client: 0, peers: peers(self.app.scenario(), 0), edit });
    }

    fn back(&mut self) {
        let draft = self.work.with_later_edits(self.history.pop().unwrap());
        self.apply(Command::OpenDraft(Box::new(draft)));
    }

    fn scenario(&self) -> Rc<Scenario> {
        self.app.scenario().clone()
    }

    fn saved(&self) -> Vec<Rc<Scenario>> {
        self.work.list().iter().map(|entry| entry.draft.version().unwrap().scenario).collect()
    }

    fn text(&self) -> Option<String> {
        Some(self.app.panels.text.as_ref()?.text.clone())
    }

    /// Uses a control. With `shown`, sets it back to what it showed then.
    fn operate(&mut self, control: Control, shown: Option<&App>) {
        let app = self.app.clone();
        let is_lock = app.scenario().group.is_none();
        match control {
            Control::System(new) if is_lock => {
                let old = shown.map(|it| it.scenario().service.system);
                self.edit(Edit::System(old.unwrap_or(*new.get(System::ALL))));
            }
            Control::Ttl(seconds) if is_lock => {
                let old = shown.map(|it| Edit::Ttl(it.shown().ttl()));
                // The first digit is previewed on the way.
                self.apply(Command::Preview(ttl(seconds / 10 + 1)));
                self.apply(Command::Preview(old.unwrap_or(ttl(seconds))));
                let is_refused = self.app.panels.field_error.is_some();
                self.apply(Command::Commit);
                assert!(!is_refused || self.app.scenario() == app.scenario(), "a refused value");
            }
            Control::Contents(new) if !app.scenario().resources.is_empty() => {
                let old = shown.map(|it| Contents::of(it.scenario(), 0));
                let choice = old.unwrap_or(*new.get(&Contents::ALL));
                // A menu does not report the option that it already shows.
                if choice != Contents::of(app.scenario(), 0) {
                    self.edit(Edit::Contents(0, choice));
                }
            }
            Control::Cure => self.edit(Edit::Cure(app.scenario().active_cure().is_none())),
            Control::Switch(which) => {
                let switches = [
                    Experiment::check_first(app.shown(), WRITE),
                    Experiment::start_over(app.shown(), WRITE),
                    Experiment::stop_before_expiry(app.scenario(), 0),
                ];
                if let Some(switch) = which.get(&switches) {
                    self.edit_program(switch.toggle.clone());
                }
            }
            Control::Arrow(part) if let Some(pause) = PAUSE.get(app.scenario()) => {
                let span = app.shown().run().report.history.pauses_of(WRITE.client).next();
                let grip = Grip {
                    item: TimelineItem::Pause { process: WRITE.client, index: 0 },
                    part,
                    start: pause.start.at().or(span.map(|it| it.range.from)).unwrap_or_default(),
                    duration: pause.duration,
                    tick: Duration::from_millis(100),
                };
                let change = grip.nudged(if shown.is_some() { -1 } else { 1 }, Precision::Normal);
                let name = if shown.is_some() { "ArrowLeft" } else { "ArrowRight" }.to_owned();
                self.apply(Command::Nudge(
                    gesture_edit(part, change),
                    KeyPress { name, shift: false },
                ));
                self.apply(Command::Commit);
            }
            _ => {}
        }
    }

    fn perform(&mut self, action: Action) {
        let before = self.app.clone();
        match action {
            Action::Use(control) => self.operate(control, None),
            Action::ThereAndBack { control, detour } => {
                self.operate(control, None);
                let there = self.scenario();
                if there != *before.scenario() {
                    if let Some(control) = detour {
                        self.perform(Action::ThereAndBack { control, detour: None });
                    }
                    self.operate(control, Some(&before));

                    // The way back is a change too, so it has a way back of its own.
                    self.operate(control, None);
                    assert!(self.scenario() == there, "there again");
                    self.operate(control, Some(&before));
                }
                assert!(self.app.scenario() == before.scenario(), "there and back");
            }
            Action::AddStep(step) => self.edit_program(ClientEdit::Add(*step.get(&NewStep::ALL))),
            Action::Drag(seconds) => {
                let length = PauseEdit::Duration(Duration::from_seconds(seconds));
                self.apply(Command::Drag(Edit::Pause(PAUSE, length)));
                self.apply(Command::Commit);
            }
            Action::EditInReport => {
                self.apply(Command::GoTo(Place::Check));
                self.edit(Edit::AddClient);
                let edited = self.scenario();
                self.back();
                assert!(self.scenario() == edited, "Back has undone an edit");
            }
            Action::OpenText => self.apply(Command::OpenText),
            Action::Type => {
                let mut file = self.app.document.version().to_json();
                file["title"] = format!("Typed at {}", self.work.shared.clock.get()).into();
                self.apply(Command::CheckText(file.to_string()));
            }
            Action::RunText => self.apply(Command::RunText),
            Action::Undo => self.apply(Command::Undo),
            Action::OpenSaved(which) if let list @ [_, ..] = &self.work.list()[..] => {
                self.apply(Command::OpenSaved(Box::new(which.get(list).draft.clone())));
            }
            Action::OpenSaved(_) => {}
        }

        if before.has_unsaved_text() && !matches!(action, Action::Type | Action::RunText) {
            assert_eq!(self.app.panels.text, before.panels.text, "typed text is gone");
        }
        let is_edit = matches!(action, Action::Use(_) | Action::AddStep(_) | Action::Drag(_));
        if is_edit && has_finished(before.shown().run()) && !has_finished(self.app.shown().run()) {
            let endless = Scenario { until: None, ..Scenario::clone(self.app.scenario()) };
            // An example may end early on purpose, and an edit may lead back to it.
            let is_original = !self.app.document.is_edited();
            let is_raft_switch =
                endless.group.is_some() && matches!(action, Action::Use(Control::Cure));
            assert!(
                is_original || is_raft_switch || !has_finished(&endless.run().unwrap()),
                "the story is cut short in {}",
                self.app.document.version().to_json()
            );
        }
    }

    fn assert_one_scenario(&self) {
        let text = self.text().filter(|_| !self.app.has_unsaved_text());
        for json in text.into_iter().chain([self.app.document.version().text()]) {
            let mut reopened = Document::parse(&json).unwrap().scenario;
            reopened.summary.clone_from(&self.app.scenario().summary);
            assert!(reopened == *self.scenario(), "the text or the file holds another scenario");
        }
    }
}

fn has_finished(run: &Run) -> bool {
    run.report.history.clients.iter().all(|client| client.program_end.is_some())
}

fn ttl(seconds: u64) -> Edit {
    Edit::Ttl(Ttl::After(Duration::from_seconds(seconds)))
}

#[derive(Clone, Copy, Debug)]
enum Control {
    System(Index),
    Ttl(u64),
    Contents(Index),
    Cure,
    Switch(Index),
    Arrow(Part),
}

#[derive(Clone, Copy, Debug)]
enum Action {
    Use(Control),
    ThereAndBack {
        control: Control,
        /// A control that goes there and back in between.
        detour: Option<Control>,
    },
    AddStep(Index),
    Drag(u64),
    EditInReport,
    OpenText,
    Type,
    RunText,
    Undo,
    OpenSaved(Index),
}

fn actions() -> impl Strategy<Value = Action> {
    let control = prop_oneof![
        2 => any::<Index>().prop_map(Control::System),
        1 => (1..300_u64).prop_map(Control::Ttl),
        1 => any::<Index>().prop_map(Control::Contents),
        1 => Just(Control::Cure),
        2 => any::<Index>().prop_map(Control::Switch),
        1 => prop::sample::select(&[Part::Start, Part::Body, Part::End]).prop_map(Control::Arrow),
    ];
    let plain =
        &[Action::EditInReport, Action::OpenText, Action::Type, Action::RunText, Action::Undo];
    prop_oneof![
        3 => control.clone().prop_map(Action::Use),
        4 => (control.clone(), prop::option::of(control))
            .prop_map(|(control, detour)| Action::ThereAndBack { control, detour }),
        1 => any::<Index>().prop_map(Action::AddStep),
        1 => (1..30_u64).prop_map(Action::Drag),
        4 => prop::sample::select(plain),
        2 => any::<Index>().prop_map(Action::OpenSaved),
    ]
}

/// Performs each action in the first tab or the second.
fn check_laws(example: &str, script: Vec<(bool, Action)>) {
    let storage = Memory::default();
    let mut sessions = [(); 2].map(|()| Session::new(page(example), &storage));
    for (is_second, action) in script {
        let session = &mut sessions[usize::from(is_second)];
        let own = session.app.draft();
        let entries = session.work.list();
        session.perform(action);
        session.assert_one_scenario();

        let now: Vec<_> = session.work.list().into_iter().map(|entry| entry.draft).collect();
        assert!(
            entries.iter().all(|it| it.draft == own || now.contains(&it.draft)),
            "an entry is gone"
        );
        let has_edited = session.app.draft() != own && !matches!(action, Action::Undo);
        if has_edited && session.app.document.is_edited() {
            assert!(session.saved().contains(&session.scenario()), "an edit is not saved");
        }
    }
}

#[test]
fn the_laws_hold_in_every_example() {
    let scripts = prop::collection::vec((any::<bool>(), actions()), 6..14);
    for (entry, seed) in gallery().iter().zip(0..) {
        let config = ProptestConfig::with_cases(leaseline_verify::cases(5));
        let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]);
        let result = TestRunner::new_with_rng(config, rng).run(&scripts, |script| {
            check_laws(entry.name, script);
            Ok(())
        });
        assert!(result.is_ok(), "{}: {result:?}", entry.name);
    }
}

#[test]
fn two_tabs_that_edit_one_entry_keep_both_results_and_their_own_history() {
    let storage = Memory::default();
    let mut first = Session::new(page("paused-holder"), &storage);
    first.edit(ttl(3));
    let mut second = Session::new(page("any-ttl"), &storage);
    second.apply(Command::OpenSaved(Box::new(first.app.draft())));
    second.apply(Command::GoTo(Place::Check));
    for seconds in [4, 6] {
        first.edit(ttl(seconds));
        second.edit(ttl(seconds + 1));
    }
    assert_eq!(first.saved(), [second.scenario(), first.scenario()]);

    let edited = second.scenario();
    second.apply(Command::New);
    second.history.pop();
    second.back();
    assert_eq!(second.scenario(), edited);
}

#[test]
fn a_full_list_gives_up_tweaks_first() {
    let mut session = Session::alone(page("paused-holder"));
    session.edit(Edit::Value(Path::default().key("title"), ValueEdit::Put("Mine".into())));
    for _ in 0..=MAX_SAVED {
        session.apply(Command::Reset);
        session.edit(ttl(3));
    }
    assert_eq!(session.work.list().len(), MAX_SAVED);
    assert_eq!(session.work.list()[MAX_SAVED - 1].title, "Mine");
}

#[test]
fn looking_around_makes_no_entry_and_keeps_the_default_run() {
    let mut session = Session::alone(App::from_page_load(&Route::default(), None, None));
    session.edit(ttl(3));
    session.apply(Command::GoTo(Place::Check));
    session.apply(Command::GoTo(Place::Playground));
    session.back();
    session.apply(Command::GoTo(Place::Playground));
    assert_eq!(session.app.scenario(), page(DEFAULT_SCENARIO).scenario());

    session.edit(Edit::Cure(true));
    session.edit(Edit::Cure(false));
    session.apply(Command::New);
    assert_eq!(session.saved(), []);
}

#[test]
fn new_answers_do_not_replace_a_design_with_the_same_title() {
    let mut session = Session::alone(page(DEFAULT_SCENARIO));
    session.apply(Command::Answer(Rc::default()));
    session.edit(Edit::AddClient);
    session.apply(Command::Answer(Rc::default()));
    assert_eq!(session.saved().len(), 2);
}

#[test]
fn an_own_file_keeps_its_sections_and_says_which_no_longer_apply() {
    let file = page(DEFAULT_SCENARIO).document.version().to_json();
    let mut app = page("any-ttl");
    app.apply(Command::Load(file.to_string()));
    app.apply(Command::Edit(ttl(9)));
    let saved = app.document.version().to_json();
    assert_eq!([&saved["expect"], &saved["variants"]], [&file["expect"], &file["variants"]]);
    assert_eq!(app.file_caveat(), None);

    app.apply(Command::Edit(Edit::RemovePause(PAUSE)));
    assert!(app.panels.notice.unwrap().contains("“short pause”"));
    assert!(Document::parse(&app.document.version().text()).unwrap().variant("fenced").is_ok());
}

#[test]
fn a_run_lasts_until_a_client_quits() {
    let mut session = Session::alone(early_pause());
    session.edit_program(ClientEdit::Add(NewStep::Check));
    session.perform(Action::Drag(17));
    assert!(has_finished(session.app.shown().run()));
}

#[test]
fn a_figure_fits_its_story_unless_the_user_chose_its_end() {
    let figure_end = |app| {
        let mut session = Session::alone(app);
        session.perform(Action::Drag(2));
        session.app.shared_figure().unwrap().scenario().until
    };
    assert_eq!(figure_end(page(DEFAULT_SCENARIO)), None);
    assert_eq!(figure_end(early_pause()), early_pause().scenario().until);

    // A scenario that is new, or that comes from a link or a file, does not count as edited.
    let mut app = page(DEFAULT_SCENARIO);
    app.apply(Command::New);
    assert_eq!(app.shared_figure().unwrap().scenario().until, None);
}

#[test]
fn stop_before_expiry_stops_neither_late_nor_needlessly() {
    for system in System::ALL {
        let mut session = Session::alone(page(DEFAULT_SCENARIO));
        session.edit(Edit::System(*system));
        let switch = Experiment::stop_before_expiry(session.app.scenario(), 0);
        let Some(switch) = switch.filter(|switch| !switch.is_on) else { continue };
        session.edit_program(switch.toggle);
        // B has waited for most of a TTL, but its job is short.
        let waiter = &session.app.shown().run().report.history.clients[1];
        assert!(waiter.beliefs.len() <= 1, "{}: B has started over", system.name);

        let mut file = session.app.document.version().to_json();
        file["until"] = json!("5m");
        file["clients"][0]["steps"] = json!([{ "acquire": {} }, { "work": "4m" }]);
        file["clients"][0]["pauses"] = json!([]);
        file["faults"] = json!([{ "at": "5s", "partition": "A" }]);
        let history = Document::from_value(file).unwrap().scenario.run().unwrap().report.history;
        let expiry = history.grants[0].held[0].to;
        let stop = history.clients[0].beliefs[0].range.to;
        assert!(stop <= expiry, "{}: {stop} is after {expiry}", system.name);
    }
}

#[test]
fn steps_that_are_added_in_order_make_a_second_lease() {
    let mut session = Session::alone(page(DEFAULT_SCENARIO));
    let first_lease = session.scenario().clients[0].steps.clone();
    for step in [NewStep::Sleep, NewStep::Acquire, NewStep::Write, NewStep::Release] {
        session.edit_program(ClientEdit::Add(step));
    }
    assert!(session.scenario().clients[0].steps.starts_with(&first_lease));
}

#[test]
fn one_change_makes_a_clock_that_is_behind_outlast_the_lease() {
    let mut session = Session::alone(page(DEFAULT_SCENARIO));
    session.apply(Command::New);
    session.edit(ttl(2));
    let offset = Path::default().key("clients").item(0).key("clock").key("offset");
    session.edit(Edit::Value(offset, ValueEdit::Put(json!("-300ms"))));
    session.edit_program(make_clock_matter(session.app.shown(), 0).unwrap());

    let shown = session.app.shown();
    assert!(Experiment::stop_before_expiry(&shown.scenario, 0).unwrap().is_on);
    assert_eq!(make_clock_matter(shown, 0), None);
    // The lease is granted at 0.1 s.
    let belief = &shown.run().report.history.clients[0].beliefs[0];
    assert_eq!(belief.range.to, Instant::from_micros(2_400_000));
}

#[test]
fn the_report_and_the_course_leave_the_playground_as_it_was() {
    let mut own = page("paused-holder");
    own.apply(Command::Edit(ttl(3)));
    let untouched = page(DEFAULT_SCENARIO);
    for (last, expected) in [(own.playground_draft(), &own), (None, &untouched)] {
        let mut app = App::new(&Route { place: Some(Place::Check), ..Route::default() });
        app.last_playground.clone_from(&last);
        assert_eq!(app.playground_draft(), None);
        app.apply(Command::GoTo(Place::Playground));
        assert_eq!(app.scenario(), expected.scenario());

        let mut app = App::from_page_load(&Route::default(), None, None);
        app.last_playground = last;
        app.apply(Command::GoTo(Place::Playground));
        assert_eq!(app.scenario(), expected.scenario());
    }

    // The design that the course hands over is one undo step.
    let mut app = App::from_page_load(&Route::default(), None, None);
    app.last_playground = own.playground_draft();
    while app.lesson().is_some() {
        app.apply(Command::Lesson(LessonCommand::Next));
    }
    app.apply(Command::Undo);
    assert_eq!(app.scenario(), own.scenario());
}
