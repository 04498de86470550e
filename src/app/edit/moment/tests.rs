//! Types times from a log into `kubernetes-split-brain`. In that scenario, client 0 is paused for
//! 25 s, client 1 takes over, and then client 0 writes.

use super::*;
use crate::app::{App, Command, Edit, Path, ValueEdit, page};
use leaseline::model::service::System;

const PAUSE: Period = Period::Pause(PauseRef { process: 0, index: 0 });
const START: Moment = Moment::Start(PAUSE);
const END: Moment = Moment::End(PAUSE);
const TAKEOVER: Moment = Moment::Takeover(1);
/// The write of the paused client.
const WRITE: Moment = Moment::Step(0, StepId(2));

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
    for moment in [START, END, TAKEOVER, WRITE, Moment::ClientStart(1)] {
        let app = incident(&[(moment, "22:29:34.3")]);
        let rest = Scenario { start_time: None, ..Scenario::clone(app.scenario()) };
        assert_eq!(rest, **page("kubernetes-split-brain").scenario());
    }
}

#[test]
fn an_incident_may_cross_midnight_and_outlast_the_run() {
    let start = (START, "23:59:50");
    let end = (END, "00:01:00");
    let takeover = (TAKEOVER, "00:00:07.25");
    let write = (WRITE, "00:01:00.4");
    incident(&[start, end, takeover, write]);
    // The start of the pause now precedes the start of the run.
    incident(&[end, start, takeover, write]);
}

#[test]
fn a_client_may_start_before_the_run() {
    incident(&[(Moment::ClientStart(0), "03:00:00"), (Moment::ClientStart(1), "02:59:00")]);
}

#[test]
fn an_impossible_time_is_explained_and_changes_nothing() {
    let mut app = incident(&[(START, "03:00:00")]);
    let before = app.scenario().clone();
    for (moment, text, reason) in [
        (TAKEOVER, "03:00:05", "the TTL keeps it valid until 03:00:14"),
        (WRITE, "03:00:05", "paused from 03:00:00 to 03:00:25"),
        (Moment::Step(1, StepId(2)), "03:00:05", "earlier steps have not finished"),
    ] {
        let notice = enter(&mut app, moment, text);
        assert!(notice.contains(reason) && notice.contains("nearest time"), "{notice}");
        assert_eq!(*app.scenario(), before);
    }
}

#[test]
fn a_takeover_can_be_postponed_on_every_system() {
    for system in System::ALL {
        let mut app = page("kubernetes-split-brain");
        app.apply(Command::Edit(Edit::System(*system)));
        enter(&mut app, END, "200");
        let time = |app: &App| TAKEOVER.time(app.scenario(), app.shown().run());
        // Some locks outlast the pause.
        let Some(old) = time(&app) else { continue };
        let new = old + Duration::from_millis(1234);
        let notice = enter(&mut app, TAKEOVER, &new.to_string());
        assert_eq!(time(&app), Some(new), "{}: {notice}", system.name);
        assert!(app.document.side_effect().unwrap().contains("now starts at"));
    }
}

#[test]
fn moving_a_write_leaves_a_pinned_pause_in_place() {
    let mut app = page("kubernetes-split-brain");
    let pause = PauseRef { process: 0, index: 0 };
    app.apply(Command::Edit(Edit::Pause(pause, PauseEdit::Pin("work".to_owned()))));
    enter(&mut app, START, "03:00:00");
    enter(&mut app, WRITE, "03:00:25.5");
    assert_eq!([shown(&app, START), shown(&app, WRITE)], ["03:00:00", "03:00:25.5"]);
}

#[test]
fn the_setup_form_accepts_timestamps_and_end_times() {
    let mut app = page("kubernetes-split-brain");
    let pause = Path::default().key("clients").item(0).key("pauses").item(0);
    for (path, text, end) in [
        (Path::default().key("until"), "03:00:45", "03:00:28"),
        (pause.key("until"), "03:00:30", "03:00:30"),
        (pause.key("until"), "31s", "03:00:31"),
    ] {
        app.apply(Command::Edit(Edit::Value(path, ValueEdit::Put(text.into()))));
        assert_eq!(shown(&app, END), end);
    }
}
