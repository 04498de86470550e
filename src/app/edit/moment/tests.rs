//! Types times from a log into `kubernetes-split-brain`. In that scenario, client 0 is paused for
//! 25 s, client 1 takes over, and then client 0 writes.

use super::*;
use crate::app::command::Command;
use crate::app::edit::{Edit, Path, ValueEdit};
use crate::app::state::{App, page};
use leaseline_engine::sim::id::StepId;

const PAUSE: Period = Period::Pause(PauseRef { process: 0, index: 0 });
const START: Moment = Moment::Start(PAUSE);
const END: Moment = Moment::End(PAUSE);

/// Types a time and returns the notice, which is empty if there is none.
fn enter(app: &mut App, moment: Moment, text: &str) -> String {
    app.apply(Command::Edit(Edit::Moment(moment, TypedTime::parse(text).unwrap())));
    app.panels.notice.take().unwrap_or_default()
}

/// Returns the time of an event as the page shows it.
fn shown(app: &App, moment: Moment) -> String {
    app.scenario().time_format().exact(moment.time(app.scenario(), app.shown().run()).unwrap())
}

/// Types all times, and checks that each event ends up at its time.
#[track_caller]
fn incident(times: &[(Moment, &str)]) -> App {
    let mut app = page("kubernetes-split-brain");
    let notices: Vec<_> =
        times.iter().map(|(moment, text)| enter(&mut app, *moment, text)).collect();
    for (moment, text) in times {
        assert_eq!(shown(&app, *moment), *text, "{notices:?}");
    }
    app
}

#[test]
fn the_first_timestamp_only_sets_the_start_of_the_run() {
    for moment in [START, END, Moment::ClientStart(1)] {
        let app = incident(&[(moment, "22:29:34.3")]);
        let rest = Scenario { start_time: None, ..Scenario::clone(app.scenario()) };
        assert_eq!(rest, **page("kubernetes-split-brain").scenario());
    }
}

#[test]
fn an_incident_may_cross_midnight_and_outlast_the_run() {
    let start = (START, "23:59:50");
    let end = (END, "00:01:00");
    incident(&[start, end]);
    // The start of the pause now precedes the start of the run.
    incident(&[end, start]);
}

#[test]
fn a_client_may_start_before_the_run() {
    incident(&[(Moment::ClientStart(0), "03:00:00"), (Moment::ClientStart(1), "02:59:00")]);
}

#[test]
fn an_instant_at_any_path_accepts_a_timestamp() {
    let mut app = page("kubernetes-split-brain");
    let edit = Edit::Value(Path::default().key("until"), ValueEdit::Put("03:00:45".into()));
    app.apply(Command::Edit(edit));
    assert_eq!(app.scenario().until, Some(Instant::from_micros(45_000_000)));
}

#[test]
fn moving_the_first_step_is_described_as_a_start_time() {
    let edit = Edit::MoveStep { client: 0, step: StepId(0), to: Instant::from_micros(1_000_000) };
    assert_eq!(edit.describe(page("two-deposits").scenario()), "A starts at 1.0\u{a0}s.");
}
