//! The cure holds, whichever way the user comes to it.

use std::fmt::Write as _;

use leaseline_analysis::explore::{Conclusion, Options};
use leaseline_course::gallery::gallery;
use leaseline_engine::model::resource::Check;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::{Cure, PauseStart, Service};
use leaseline_engine::sim::protocol::ReadMode;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Duration, Scenario, Verdict};
use leaseline_verify::fixtures::explore_until_known;

use super::experiment_tests::{PAUSE, WRITE, balance, edit_program};
use crate::app::command::Command;
use crate::app::edit::experiment::Experiment;
use crate::app::edit::group::set_read_mode;
use crate::app::edit::{Edit, PauseEdit};
use crate::app::playground::shortfall::shortfall;
use crate::app::state::{App, page};

type Switch = fn(&App) -> Option<Experiment>;
const RENEWAL: Switch = |app| Experiment::renewal(app.scenario(), 0);
const STOP: Switch = |app| Experiment::stop_before_expiry(app.scenario(), 0);
const CHECK: Switch = |app| Experiment::check_first(app.shown(), WRITE);

fn edit(app: &mut App, edit: Edit) {
    app.apply(Command::Edit(edit));
}

/// Puts a switch in a position, if the page shows it.
fn set(app: &mut App, switch: Switch, is_on: bool) {
    if let Some(experiment) = switch(app).filter(|it| it.is_on != is_on) {
        edit_program(app, experiment.toggle);
    }
}

fn fenceable_systems() -> impl Iterator<Item = System> {
    let can_fence =
        |&system: &System| Service { system, ..Service::default() }.fencing_check().is_some();
    System::ALL.iter().copied().filter(can_fence)
}

fn pause_for(seconds: u64) -> Edit {
    Edit::Pause(PAUSE, PauseEdit::Duration(Duration::from_seconds(seconds)))
}

fn verdict(app: &App) -> Verdict {
    app.shown().run().report.verdict
}

fn conclusion(app: &App) -> Conclusion {
    explore_until_known(app.scenario(), Options::default(), 20_000)
}

/// Returns the default run with a pause that does harm under `system`, if its lease can expire.
fn default_run_for(system: System) -> App {
    for seconds in [14, 30, 60, 120] {
        let mut app = page("two-deposits");
        edit(&mut app, pause_for(seconds));
        let mut switched = app.clone();
        edit(&mut switched, Edit::System(system));
        if verdict(&switched) == Verdict::Harmful || switched.shown().plan().ttl.is_none() {
            return app;
        }
    }
    panic!("no pause does harm with {}", system.name);
}

#[test]
fn fencing_gives_170_with_every_lock_and_precaution_in_either_order() {
    let mut failures = Vec::new();
    for system in fenceable_systems() {
        let start = default_run_for(system);
        for subset in 0..8 {
            let cure = |app: &mut App| {
                edit(app, Edit::Cure(true));
                for (bit, switch) in [RENEWAL, STOP, CHECK].into_iter().enumerate() {
                    if subset & (1 << bit) != 0 {
                        set(app, switch, true);
                    }
                }
            };
            let mut first = start.clone();
            edit(&mut first, Edit::System(system));
            cure(&mut first);
            let mut last = start.clone();
            cure(&mut last);
            edit(&mut last, Edit::System(system));

            let result = |app: &App| {
                let run = app.shown().run();
                format!(
                    "{:?}, {:?}, ${}, {:?}, {:?}; {:?}, stops: {:?}",
                    app.scenario().active_cure(),
                    verdict(app),
                    balance(app),
                    run.report.cut_off,
                    Vec::from_iter(
                        run.warnings
                            .iter()
                            .map(ToString::to_string)
                            .filter(|it| it.contains(".lease."))
                    ),
                    conclusion(app).rating,
                    STOP(app).map(|it| it.is_on),
                )
            };
            let [first, last] = [&first, &last].map(result);
            if first != last || !first.starts_with("Some(Fencing), Harmless, $170, None, [];") {
                failures.push(format!("{}, {subset:03b}: {first} | {last}", system.name));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn a_detour_keeps_the_cure() {
    let mut app = page("two-deposits");
    set(&mut app, STOP, true);
    edit(&mut app, Edit::Cure(true));
    for (system, seconds) in fenceable_systems().zip(15..) {
        edit(&mut app, Edit::System(system));
        edit(&mut app, pause_for(seconds));
        for stops in [false, true] {
            set(&mut app, STOP, stops);
            assert!(app.scenario().is_fenced(), "{}", system.name);
            assert_eq!(balance(&app), 170, "{}", system.name);
        }
    }
}

#[test]
fn the_storages_menu_fences_as_the_switch_does() {
    let mut by_switch = page("two-deposits");
    edit(&mut by_switch, Edit::Cure(true));
    let mut by_menu = page("two-deposits");
    edit(&mut by_menu, Edit::Check { resource: 0, check: Check::Token });
    assert_eq!(by_menu.scenario(), by_switch.scenario());
}

#[test]
fn a_click_flips_the_same_switch_and_a_second_brings_the_design_back() {
    for entry in gallery() {
        let mut app = page(entry.name);
        let variants = app.document.version().source.document.variants.clone();
        for variant in variants.into_iter().map(|it| Some(it.name)).chain([None]) {
            let name = format!("{}, {variant:?}", entry.name);
            app.apply(Command::SelectVariant(variant));
            let before = Scenario::clone(app.scenario());
            let was_on = before.active_cure().is_some();

            edit(&mut app, Edit::Cure(!was_on));
            if app.panels.cure_refusal.take().is_some() {
                assert_eq!(before.cure(), Cure::Fencing, "{name}");
                continue;
            }
            assert_eq!(app.scenario().cure(), before.cure(), "{name}");
            assert_ne!(app.scenario().active_cure().is_some(), was_on, "{name}");
            edit(&mut app, Edit::Cure(was_on));
            assert_eq!(**app.scenario(), before, "{name}");
        }
    }
}

#[test]
fn one_click_cures_a_harmful_example_or_the_page_says_why_not() {
    let mut text = String::new();
    for entry in gallery() {
        let mut app = page(entry.name);
        if verdict(&app) != Verdict::Harmful {
            continue;
        }
        edit(&mut app, Edit::Cure(true));
        let result = match &app.panels.cure_refusal {
            Some(refusal) => {
                let offer = refusal.alternative.as_ref().expect(entry.name).label;
                format!("{} [{offer}]", refusal.reason)
            }
            None if verdict(&app) == Verdict::Harmless => {
                app.shown().run().report.title().to_owned()
            }
            None => shortfall(app.shown(), Some(&conclusion(&app))).expect(entry.name),
        };
        writeln!(text, "{}, {}: {result}", entry.name, app.scenario().cure().title()).unwrap();
    }
    insta::assert_snapshot!(plain(&text));
}

#[test]
fn the_switch_and_the_reads_menu_edit_one_value() {
    let reads = |app: &App| app.scenario().group.as_ref().unwrap().reads;
    let mut app = page("leader-paused");
    edit(&mut app, set_read_mode(ReadMode::Local));
    edit(&mut app, set_read_mode(ReadMode::Log));
    assert_eq!(app.scenario().active_cure(), Some(Cure::ReadIndex));
    assert_eq!(app.sweep_source().unwrap().sweep().unwrap().uncured_reads, Some(ReadMode::Local));
    edit(&mut app, Edit::Cure(false));
    assert_eq!(reads(&app), Some(ReadMode::Local));

    app.apply(Command::SelectVariant(Some("read-index".to_owned())));
    edit(&mut app, Edit::Cure(false));
    assert_eq!(reads(&app), Some(ReadMode::Lease));
}

#[test]
fn a_remedy_that_is_not_enough_says_why() {
    let note = |app: &App| shortfall(app.shown(), Some(&conclusion(app))).unwrap_or_default();
    assert_eq!(note(&page("two-deposits")), "");
    for (switch, step, reason) in [
        (RENEWAL, "work#2", "stopped A's renewals"),
        (STOP, "work#2", "deadline before the pause"),
        (CHECK, "check", "between the check and the write"),
    ] {
        let mut app = page("two-deposits");
        set(&mut app, switch, true);
        edit(&mut app, Edit::Pause(PAUSE, PauseEdit::Move(PauseStart::After(step.into()))));
        assert!(note(&app).contains(reason), "{}", note(&app));

        edit(&mut app, Edit::Cure(true));
        assert_eq!(note(&app), "");
        edit(&mut app, Edit::System(page("one-invoice").scenario().service.system));
        assert!(note(&app).contains("failover"), "{}", note(&app));
    }
}
