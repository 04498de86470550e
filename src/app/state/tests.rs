//! Tests of how commands change the application state.
//!
//! They use `paused-holder`, which lasts 22 s and has a TTL of 10 s. A is paused for 11 s, B takes
//! over, and storage rejects A's stale write at 15.3 s.

use crate::app::command::Command;
use crate::app::direction::Direction;
use crate::app::document::draft::Draft;
use crate::app::edit::tool::Tool;
use crate::app::edit::{Edit, Insertion, PauseEdit, PauseRef};
use crate::app::lesson::{LessonCommand, LessonPosition};
use crate::app::route::{Route, Settings, Ui};
use crate::app::state::App;
use leaseline_draw::view::Stroke;
use leaseline_engine::model::resource::Check;
use leaseline_engine::scenario::PauseStart;
use leaseline_engine::sim::id::{ProcessId, ResourceId};
use leaseline_engine::sim::protocol::Ttl;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::verdict::Verdict;
use proptest::prelude::*;

const PAUSE: PauseRef = PauseRef { process: 0, index: 0 };

/// An instant after the end of the run.
const PAST_THE_END: Instant = at(99_000);

const fn at(millis: u64) -> Instant {
    Instant::from_micros(millis * 1000)
}

fn page() -> App {
    App::new(&Route { scenario: Some("paused-holder".to_owned()), ..Default::default() })
}

/// Opens the scenario `paused-holder` and applies the commands.
fn after(commands: impl IntoIterator<Item = Command>) -> App {
    let mut app = page();
    for command in commands {
        app.apply(command);
    }
    app
}

fn verdict(app: &App) -> Verdict {
    app.shown().run().report.verdict
}

fn pause_for(millis: u64) -> Edit {
    Edit::Pause(PAUSE, PauseEdit::Duration(Duration::from_millis(millis)))
}

#[test]
fn opens_the_default_scenario_at_rest() {
    let app = App::new(&Route::default());
    assert_eq!(app.document.version().source.name.as_deref(), Some("two-deposits"));
    assert_eq!(app.selection(), None);
    assert_eq!(app.viewport.visible_playhead(), None);
    assert_eq!(app.viewport.playhead, at(17_000), "the decisive moment");
    assert!(!app.document.is_edited() && !app.document.can_undo() && !app.document.can_redo());
}

#[test]
fn unknown_scenario_shows_a_notice() {
    let route = Route { scenario: Some("no-such".to_owned()), ..Default::default() };
    let app = App::new(&route);
    assert!(app.panels.notice.as_ref().expect("a notice").contains("no-such"));
    assert_eq!(app.document.version().source.name.as_deref(), Some("two-deposits"));
}

#[test]
fn route_sets_variant_and_playhead() {
    let app = App::new(&Route {
        scenario: Some("paused-holder".to_owned()),
        variant: Some("fencing off".to_owned()),
        at: Some(PAST_THE_END),
        ..Route::default()
    });
    assert_eq!(verdict(&app), Verdict::Harmful);
    assert_eq!(app.viewport.playhead, app.viewport.end, "clamped to the end");
}

#[test]
fn a_shorter_pause_changes_what_is_written() {
    let app = after([Command::Edit(pause_for(3000))]);
    let writes = |app: &App| {
        let run = app.shown().run();
        let storage = run.plan.run_info.resource(ResourceId(0));
        run.report.history.data_at(storage, Instant::MAX)
    };
    assert_eq!(writes(&page()), ["B: write under valid lease"]);
    assert_eq!(writes(&app)[0], "A: write from expired lease");
}

#[test]
fn edits_apply_on_top_of_the_current_variant() {
    let variant = Command::SelectVariant(Some("fencing off".to_owned()));
    let mut app = after([variant, Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(9))))]);
    assert!(app.document.is_edited());
    assert_eq!(app.scenario().resources[0].check, Some(Check::None.into()), "the variant's patch");
    app.apply(Command::Reset);
    assert!(!app.document.is_edited());
    assert_eq!(app.document.version().variant.as_deref(), Some("fencing off"));
    app.apply(Command::Undo);
    assert!(app.document.is_edited(), "a reset can be undone too");
}

#[test]
fn long_gesture_is_one_undo_step() {
    let previews = (1..=50).map(|n| Command::Preview(pause_for(n * 100)));
    let mut app = after(previews.chain([Command::Commit]));
    assert_eq!(app.scenario().clients[0].pauses[0].duration, Duration::from_seconds(5));
    app.apply(Command::Undo);
    assert_eq!(app.scenario(), page().scenario());
    assert!(!app.document.is_edited());
    assert!(!app.document.can_undo());
}

#[test]
fn canceled_gesture_changes_nothing() {
    let app = after([Command::Preview(pause_for(100)), Command::Cancel]);
    assert!(!app.document.is_edited() && !app.document.can_undo() && !app.document.is_previewing());
    assert_eq!(app.scenario(), page().scenario());
}

#[test]
fn gesture_without_net_change_is_not_an_edit() {
    let app = after([
        Command::Preview(pause_for(100)),
        // The original duration.
        Command::Preview(pause_for(11_000)),
        Command::Commit,
    ]);
    assert!(!app.document.is_edited() && !app.document.can_undo());
}

#[test]
fn new_gesture_commits_the_previous_one() {
    let ttl = Edit::Ttl(Ttl::After(Duration::from_seconds(5)));
    let mut app = after([Command::Preview(pause_for(100)), Command::Preview(ttl), Command::Commit]);
    app.apply(Command::Undo);
    assert_eq!(app.scenario().clients[0].pauses[0].duration, Duration::from_millis(100));
    assert!(app.document.can_undo());
}

#[test]
fn invalid_edit_is_rejected_with_a_notice() {
    let invalid = Edit::Pause(PAUSE, PauseEdit::Move(PauseStart::After("no such step".to_owned())));
    let app = after([Command::Edit(invalid)]);
    assert!(app.panels.notice.is_some() && !app.document.is_edited());
    assert_eq!(app.scenario(), page().scenario());
}

#[test]
fn steps_go_through_all_events_and_back() {
    let mut app = after([Command::SetPlayhead(Instant::ZERO)]);
    let step_count = app.shown().run().events().steps.len();
    for step in 1..=step_count {
        app.apply(Command::StepEvent(Direction::Forward));
        assert_eq!(app.shown().run().events().steps_until(app.viewport.playhead), step);
    }
    for _ in 0..step_count {
        app.apply(Command::StepEvent(Direction::Back));
    }
    assert_eq!(app.viewport.playhead, Instant::ZERO);
}

#[test]
fn playback_starts_at_zero_unless_the_playhead_was_moved() {
    assert_eq!(after([Command::Play(true)]).viewport.playhead, Instant::ZERO);
    let decisive = page().viewport.playhead;
    let app = after([Command::SetPlayhead(decisive), Command::Play(true)]);
    assert_eq!(app.viewport.playhead, decisive);
    let app = after([Command::StepEvent(Direction::Back), Command::Play(true)]);
    assert!(app.viewport.playhead > Instant::ZERO);
}

/// Events after the playhead are hidden. If the playhead stayed put, an edit could move the
/// decisive event into the hidden part.
#[test]
fn an_edit_hides_the_playhead() {
    let longer = || Command::Edit(pause_for(13_000));
    let app = after([longer()]);
    assert_eq!(app.viewport.playhead, app.shown().run().report.initial_instant());
    assert!(
        app.viewport.playhead > page().viewport.playhead,
        "the late write comes two seconds later"
    );
    assert_eq!(after([Command::SetPlayhead(at(3000)), longer()]).viewport.visible_playhead(), None);
}

#[test]
fn playback_rewinds_if_finished_and_stops_at_the_end() {
    let mut app = after([Command::SetPlayhead(PAST_THE_END), Command::Play(true)]);
    assert_eq!(app.viewport.playhead, Instant::ZERO);
    app.apply(Command::Tick(Duration::from_seconds(60)));
    assert_eq!((app.viewport.visible_playhead(), app.viewport.playback.playing), (None, false));
}

#[test]
fn a_presentation_starts_with_the_ending_hidden_and_goes_from_beat_to_beat() {
    let mut app = page();
    app.apply(app.panels.layout.update(|panels| panels.presenting = true));
    assert_eq!(app.now(), Some(Instant::ZERO));

    let mut stops = Vec::new();
    while let Some(now) = app.now() {
        stops.push(now);
        app.apply(Command::GoToBeat(Direction::Forward));
        app.apply(Command::Tick(Duration::from_seconds(60)));
    }
    assert!(stops.len() > 5 && stops.is_sorted());
    app.apply(Command::GoToBeat(Direction::Forward));
    assert_eq!(app.now(), None, "one press too many keeps the ending on the screen");
    for stop in stops.into_iter().rev() {
        app.apply(Command::GoToBeat(Direction::Back));
        assert_eq!(app.now(), Some(stop));
    }
    assert!(!app.document.is_edited());
}

#[test]
fn paused_playback_keeps_the_ending_hidden_until_the_playhead_is_moved() {
    let tick = Command::Tick(Duration::from_seconds(2));
    let mut app = after([Command::Play(true), tick, Command::Play(false)]);
    assert!(app.is_in_playback());
    app.apply(Command::SetPlayhead(at(12_000)));
    assert!(!app.is_in_playback());
}

#[test]
fn a_clicker_starts_again_after_an_edit() {
    let app = after([Command::Edit(pause_for(13_000)), Command::GoToBeat(Direction::Forward)]);
    assert_eq!(app.now(), Some(Instant::ZERO));
}

#[test]
fn invalid_text_only_shows_a_notice() {
    let app = after([Command::Load("{ \"leaseline\": 1 ".to_owned())]);
    assert!(app.panels.notice.is_some() && !app.document.can_undo());
}

#[test]
fn reopening_the_editor_restores_unapplied_text() {
    let text = "{ \"leaseline\": 1, \"clients\": [";
    let typed = [Command::OpenText, Command::CheckText(text.to_owned()), Command::CloseText];
    let mut app = after(typed.into_iter().chain([Command::OpenText]));
    assert_eq!(app.panels.text.as_ref().expect("editor is open").text, text);
    app.apply(Command::CloseText);
    app.apply(Command::SelectScenario("any-ttl".to_owned()));
    app.apply(Command::OpenText);
    assert_eq!(app.panels.text.as_ref().expect("editor is open").text, text);
    app.apply(Command::DiscardText);
    assert!(
        app.panels.text.as_ref().expect("editor is open").text.contains("No TTL is long enough"),
        "the editor shows the new scenario"
    );
}

#[test]
fn undo_with_empty_history_shows_a_notice() {
    let mut app = after([Command::Edit(pause_for(3000)), Command::Undo]);
    assert_eq!(app.panels.notice, None);
    app.apply(Command::Undo);
    assert!(app.panels.notice.is_some());
}

#[test]
fn page_load_prefers_url_then_draft_then_first_lesson() {
    let step = |app: &App| app.lesson().map(|lesson| lesson.position().expect("a gallery lesson"));
    // A new tab has no history entry, so only the latest draft of another tab counts.
    let new_tab = |route: &Route, latest: Option<&Draft>| App::from_page_load(route, None, latest);
    let bare = Route::default();
    let mut first = new_tab(&bare, None);
    assert_eq!(step(&first), Some(LessonPosition { name: "two-holders".to_owned(), step: 1 }));

    first.apply(Command::Lesson(LessonCommand::Next));
    let later = new_tab(&bare, Some(&first.draft()));
    assert_eq!(step(&later), Some(LessonPosition { name: "two-holders".to_owned(), step: 2 }));
    assert!(later.lesson().unwrap().is_resumed() && !first.lesson().unwrap().is_resumed());

    first.apply(Command::Lesson(LessonCommand::Leave));
    let later = new_tab(&bare, Some(&first.draft()));
    assert_eq!((step(&later), later.scenario()), (None, first.scenario()));

    let named = Route { scenario: Some("any-ttl".to_owned()), ..Route::default() };
    for draft in [None, Some(&first.draft())] {
        let app = new_tab(&named, draft);
        assert_eq!(
            (step(&app), app.document.version().source.name.as_deref()),
            (None, Some("any-ttl"))
        );
    }

    // An embed never falls back to the first lesson.
    let settings = Settings { ui: Ui::Minimal, ..Settings::default() };
    let embed = new_tab(&Route { settings, ..Route::default() }, None);
    assert_eq!(step(&embed), None);
    assert_eq!(embed.document.version().source.name.as_deref(), Some("two-deposits"));
}

/// A broken link falls back to the default scenario. A draft of that same scenario must not count
/// as matching the link, because opening the draft would clear the notice.
#[test]
fn broken_link_is_reported_despite_a_draft() {
    let broken = Route { link: Some("#1.broken".to_owned()), ..Route::default() };
    let app = App::from_page_load(&broken, None, Some(&page().draft()));
    assert!(app.panels.notice.is_some());
}

/// Generates edits. The scenario has two clients and one pause, so some of the indices are invalid.
fn edit() -> impl Strategy<Value = Edit> {
    let millis = 0u64..30_000;
    let pause = || (0usize..3, 0usize..3).prop_map(|(process, index)| PauseRef { process, index });
    prop_oneof![
        (pause(), millis.clone()).prop_map(|(pause, start)| Edit::Pause(
            pause,
            PauseEdit::Move(PauseStart::At(at(start)))
        )),
        (pause(), millis.clone(), millis.clone()).prop_map(|(pause, from, to)| {
            Edit::Pause(pause, PauseEdit::Range(PauseStart::At(at(from)), at(to).since(at(from))))
        }),
        pause().prop_map(Edit::RemovePause),
        (0u8..3, millis.clone()).prop_map(|(process, start)| {
            let shown = crate::app::state::page("paused-holder").shown().clone();
            Edit::Insert(Insertion::new(
                &shown,
                Tool::Pause,
                ProcessId(process),
                Stroke::click(at(start)),
            ))
        }),
        Just(Edit::AddClient),
        (0usize..3).prop_map(Edit::RemoveClient),
        (1u64..60).prop_map(|ttl| Edit::Ttl(Ttl::After(Duration::from_seconds(ttl)))),
        any::<bool>().prop_map(Edit::Cure),
    ]
}

fn command() -> impl Strategy<Value = Command> {
    prop_oneof![
        4 => edit().prop_map(Command::Edit),
        4 => edit().prop_map(Command::Preview),
        1 => Just(Command::Commit),
        1 => Just(Command::Cancel),
        1 => Just(Command::Reset),
        1 => Just(Command::Undo),
        1 => Just(Command::Redo),
        1 => Just(Command::SelectVariant(Some("fencing off".to_owned()))),
        1 => Just(Command::SelectScenario("tokens-33-34".to_owned())),
    ]
}

proptest! {
    /// Undoing everything restores the initial state, and redoing everything the final state.
    #[test]
    fn undo_and_redo_are_identities(commands in prop::collection::vec(command(), 0..30)) {
        let mut app = page();
        let first = app.document.version().clone();
        for command in commands {
            app.apply(command);
        }
        app.apply(Command::Commit);
        while app.document.can_redo() {
            app.apply(Command::Redo);
        }

        let last = app.document.version().clone();
        while app.document.can_undo() {
            app.apply(Command::Undo);
        }
        prop_assert_eq!(app.document.version(), &first);
        prop_assert_eq!(app.scenario(), &first.scenario);
        while app.document.can_redo() {
            app.apply(Command::Redo);
        }
        prop_assert_eq!(app.document.version(), &last);
        prop_assert_eq!(app.scenario(), &last.scenario);
    }
}

#[test]
fn zooming_keeps_the_playhead_in_place_and_panning_stays_inside_the_run() {
    let mut app = after([Command::SetPlayhead(at(11_000)), Command::Zoom(2.0)]);
    assert_eq!(app.viewport.window().map(TimeRange::duration), Some(Duration::from_seconds(11)));
    app.apply(Command::Pan(9.0));
    assert_eq!(app.viewport.window().map(|window| window.to), Some(app.viewport.end));
    app.apply(Command::Zoom(0.1));
    assert_eq!(app.viewport.window(), None, "the whole run");
    app.apply(Command::Pan(0.5));
    assert_eq!(app.viewport.window(), None);
}

#[test]
fn window_is_clamped_to_the_run_and_reset_with_the_scenario() {
    let window = TimeRange::new(at(10_000), at(60_000));
    let mut app = after([Command::SetWindow(Some(window))]);
    assert_eq!(app.viewport.window(), Some(TimeRange::new(at(10_000), app.viewport.end)));
    app.apply(Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(9)))));
    assert!(app.viewport.window().is_some(), "edits keep the window");
    app.apply(Command::SetWindow(None));
    assert_eq!(app.viewport.window(), None);
    app.apply(Command::SetWindow(Some(window)));
    app.apply(Command::SelectScenario("tokens-33-34".to_owned()));
    assert_eq!(app.viewport.window(), None);
}
