//! Tests what presses and drags do, from the hit test to the undo history.

use crate::app::edit::PauseRef;
use crate::app::state::early_pause;
use std::rc::Rc;

use leaseline_analysis::sweep::RunOutcome;
use leaseline_draw::view::interaction::gesture::{Part, Precision, TimelineItem};
use leaseline_draw::view::{
    self, Layout, Point, Pointer, PointerTarget, Px, Scene, SceneOptions, Strip, px,
};
use leaseline_engine::Verdict;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::{PauseStart, Scenario, Service, print};
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::{MessageName, Outcome, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_verify::cases;
use leaseline_verify::reasons::crowded_run;

use crate::app::command::Command;
use crate::app::control;
use crate::app::edit::selection::Selection;
use crate::app::edit::tool::Tool;
use crate::app::edit::{ClientEdit, Edit, NewStep, StepEdit};
use crate::app::playground::intent::{Intent, Surface};
use crate::app::playground::subject::Subject;
use crate::app::state::{App, page};

const A: ProcessId = ProcessId(0);
const B: ProcessId = ProcessId(1);

/// The playground, as it is drawn before a gesture.
struct Playground {
    app: App,
    scene: Scene,
    strip: Option<Rc<Strip>>,
    tool: Tool,
}

impl Playground {
    fn new(app: App) -> Self {
        Self::with_strip(app, None)
    }

    fn with_strip(app: App, strip: Option<Rc<Strip>>) -> Self {
        let shown = app.shown();
        let sliders = control::playground_sliders(shown, None);
        let options =
            SceneOptions { sliders: &sliders, strip: strip.as_deref(), ..SceneOptions::default() };
        let now = app.now().unwrap_or(shown.plan().until());
        let scene = Scene::at(shown.run(), now, &layout(), options);
        Self { app, scene, strip, tool: Tool::Pause }
    }

    fn intent(&self, at: Point, pointer: Pointer) -> Option<Intent> {
        let surface = Surface {
            scene: &self.scene,
            shown: self.app.shown(),
            strip: self.strip.as_ref(),
            tool: Some(self.tool),
            can_add_by_click: true,
            can_scrub: true,
            can_unfold: true,
        };
        surface.intent(at, pointer)
    }

    /// Presses at the first point and moves through the others, without a release.
    fn hold(&self, path: &[Point], pointer: Pointer) -> App {
        let mut app = self.app.clone();
        let Some(mut subject) = self.intent(path[0], pointer).and_then(|it| it.subject) else {
            return app;
        };
        for at in &path[1..] {
            if let Some(command) = subject.move_to(*at, Precision::Normal, &self.scene.frame.scale)
            {
                app.apply(command);
            }
        }
        app
    }

    fn drag(&self, path: &[Point]) -> App {
        let mut app = self.hold(path, Pointer::Mouse);
        app.apply(Command::Commit);
        app
    }

    fn click(&self, at: Point) -> App {
        let mut app = self.app.clone();
        app.apply(self.intent(at, Pointer::Mouse).unwrap().on_click.unwrap());
        app
    }

    /// Returns the point of a time on a client's line.
    fn on_line(&self, client: ProcessId, seconds: f64) -> Point {
        Point::new(self.scene.frame.x(at(seconds)), self.scene.lane(client).unwrap().line)
    }
}

fn layout() -> Layout {
    Layout { steady: true, ..Layout::full(1286) }
}

fn at(seconds: f64) -> Instant {
    Instant::from_micros((seconds * 1e6).round() as u64)
}

fn bank() -> Playground {
    Playground::new(early_pause())
}

fn load(scenario: &Scenario) -> App {
    let mut app = early_pause();
    app.apply(Command::Load(print(scenario).to_string()));
    app
}

/// Returns the bank without its pause, after some edits.
fn unpaused_bank(edits: impl IntoIterator<Item = Edit>) -> Playground {
    let mut app = early_pause();
    app.apply(Command::Edit(Edit::RemovePause(PauseRef { process: 0, index: 0 })));
    edits.into_iter().for_each(|edit| app.apply(Command::Edit(edit)));
    Playground::new(app)
}

fn for_both(edit: ClientEdit) -> Edit {
    Edit::Client { client: 0, peers: vec![1], edit }
}

fn sent_at(app: &App, name: MessageName) -> Option<Instant> {
    let mut messages = app.shown().run().report.history.messages.iter();
    messages.find(|message| message.name == name).map(|message| message.sent_at)
}

/// Returns a scenario without the things that a drag of `target` is allowed to change.
fn apart_from(target: PointerTarget, scenario: &Scenario) -> Scenario {
    // The run grows with its story.
    let mut rest = Scenario { until: None, ..scenario.clone() };
    match target {
        PointerTarget::Message(MessageName { client, .. })
        | PointerTarget::Item(TimelineItem::Step { process: client, .. }, _) => {
            rest.clients[client.index()].steps.clear();
            rest.clients[client.index()].starts = None;
        }
        PointerTarget::Item(TimelineItem::Pause { process, .. }, _)
        | PointerTarget::Lane { process, .. } => {
            rest.pauses_mut(process.index()).unwrap().clear();
        }
        PointerTarget::Item(TimelineItem::Fault(index), _) => drop(rest.faults.remove(index)),
        PointerTarget::Item(TimelineItem::Message(_), _) => {
            rest.faults
                .retain(|fault| !matches!(fault, leaseline_engine::scenario::Fault::Delay { .. }));
        }
        _ => {}
    }
    rest
}

/// Drags from a point in both directions, and checks that only what was grabbed changes.
fn check_drags(playground: &Playground, from: Point, pointer: Pointer) -> Result<(), String> {
    let Some(Intent { target, .. }) = playground.intent(from, pointer) else { return Ok(()) };
    if matches!(target, PointerTarget::Knob(_)) {
        return Ok(());
    }
    let before = &playground.app;
    for distance in [px(-45), px(45)] {
        let path = [from, from.shifted(distance / 3, Px::ZERO), from.shifted(distance, Px::ZERO)];
        let mut app = playground.hold(&path, pointer);
        app.apply(Command::Commit);
        if apart_from(target, app.scenario()) != apart_from(target, before.scenario()) {
            return Err(format!("a drag of {target:?} changed something else"));
        }

        // A first request cannot gain from what its own change does to the others.
        if let PointerTarget::Message(name) = target
            && name.n == 1
            && let Some(old) = sent_at(before, name)
            && let Some(new) = sent_at(&app, name)
            && if distance < Px::ZERO { new > old } else { new < old }
        {
            return Err(format!("a drag of {target:?} by {distance} moved it from {old} to {new}"));
        }

        if app.scenario() != before.scenario() {
            app.apply(Command::Undo);
            if app.scenario() != before.scenario() {
                return Err(format!("a drag of {target:?} is not one undo step"));
            }
        }
    }
    Ok(())
}

#[test]
fn a_drag_changes_only_what_was_grabbed() {
    let mut apps = Vec::from(["two-deposits", "old-leader", "leader-paused"].map(page));
    for seed in 0..cases(12) {
        apps.push(load(&crowded_run(seed)));
    }

    for (app, pointer) in apps.into_iter().zip([Pointer::Mouse, Pointer::Finger].iter().cycle()) {
        let playground = Playground::new(app);
        let scene = &playground.scene;
        let fail = |problem: String| panic!("{problem}\n{}", print(playground.app.scenario()));
        let mut points = Vec::new();
        for figure in scene.figures() {
            match figure.subject {
                view::Subject::Message(arrow) => points.push(arrow.from.lerp(arrow.to, 0.5)),
                view::Subject::Token(area) => points.push(area.middle()),
                view::Subject::Operation { at, .. } => points.push(at),
                view::Subject::Traffic { from, to } => points.push(from.lerp(to, 0.5)),
                _ => {}
            }
        }
        for point in &points {
            let target = playground.intent(*point, *pointer).map(|it| it.target);
            if matches!(target, Some(PointerTarget::Lane { is_on_line: false, .. })) {
                fail(format!("a drag from the arrow, token or sign at {point:?} draws"));
            }
        }

        for figure in scene.figures() {
            if let view::Subject::Message(arrow) = figure.subject
                && scene.sending_step(arrow.name).is_some()
            {
                let along = (0..20).map(|step| arrow.from.lerp(arrow.to, f64::from(step) / 20.0));
                let mut intents = along.filter_map(|at| playground.intent(at, *pointer));
                if !intents.any(|it| matches!(it.target, PointerTarget::Message(_))) {
                    fail(format!("{arrow:?} cannot be grabbed"));
                }
            }
        }

        let labels = scene.lanes.iter().flat_map(|lane| lane.labels());
        points.extend(labels.map(|label| label.area().middle()));
        for point in points {
            check_drags(&playground, point, *pointer).unwrap_or_else(fail);
        }
    }
}

#[test]
fn an_arrow_its_token_and_its_label_move_the_write_and_its_head_and_mark_delay_it() {
    let bank = bank();
    let write = MessageName::new(B, RequestKind::Write, 1);
    let arrow = bank.scene.message(write).unwrap();
    let label = bank.scene.labels().find(|label| label.text == "writes $120").unwrap();
    let token = bank.scene.lane(B).unwrap().figures().filter_map(|figure| match figure.subject {
        view::Subject::Token(area) => Some(area.middle()),
        _ => None,
    });
    let points = [arrow.from.lerp(arrow.to, 0.3), label.area().middle(), token.last().unwrap()];
    for from in points {
        let app = bank.drag(&[from, from.shifted(px(-40), Px::ZERO)]);
        assert!(sent_at(&app, write) < sent_at(&bank.app, write), "{from:?}");
    }

    let write = MessageName::new(A, RequestKind::Write, 1);
    let tip = bank.scene.message(write).unwrap().to;
    let mark = bank.scene.handle(TimelineItem::Message(write)).unwrap().area.middle();
    for from in [mark, tip, tip.shifted(Px::ZERO, px(-7))] {
        let app = bank.drag(&[from, from.shifted(px(40), Px::ZERO)]);
        assert_eq!(sent_at(&app, write), sent_at(&bank.app, write));
        assert_eq!(app.scenario().faults.len(), 1);
        assert!(bank.intent(from, Pointer::Mouse).unwrap().hint().unwrap().contains("delay"));
    }
}

#[test]
fn a_click_on_a_clock_jump_opens_it() {
    let jumped = Playground { tool: Tool::ClockJump, ..bank() };
    let at = jumped.on_line(B, 18.0);
    let jumped = Playground::new(jumped.click(at));
    let app = jumped.click(at);
    assert_eq!(app.scenario(), jumped.app.scenario());
    assert_eq!(app.selection(), Some(Selection::ClockJump { client: 1, index: 0 }));
}

#[test]
fn every_drag_from_between_a_grant_and_its_write_pauses_that_client_before_the_write() {
    let short_work = StepEdit::Duration(Duration::from_millis(200));
    let long_work = StepEdit::Duration(Duration::from_seconds(3));
    let check = for_both(ClientEdit::Add(NewStep::Check));
    let fence = Edit::Cure(true);
    for work in [short_work, long_work] {
        let edit = ClientEdit::Change(vec![3], work);
        let work = [0, 1].map(|client| Edit::Client { client, peers: vec![], edit: edit.clone() });
        let both = [check.clone(), fence.clone()];
        for guards in [&[], &both[..1], &both[1..], &both] {
            for added in [0, 3] {
                let clients = vec![Edit::AddClient; added];
                check_every_pixel(&unpaused_bank([&work, guards, &clients].concat()));
            }
        }
    }
}

fn check_every_pixel(bank: &Playground) {
    let scene = &bank.scene;
    for grant in &bank.app.shown().run().report.history.grants {
        let client = grant.client;
        let write = MessageName::new(client, RequestKind::Write, 1);
        let foot = scene.message(write).unwrap().from;
        for x in scene.frame.x(grant.at).get() as i32..=foot.x.get() as i32 + 6 {
            let from = Point::new(px(x), foot.y);
            let target = bank.intent(from, Pointer::Mouse).unwrap().target;
            let start = TimelineItem::Step { process: client, step: StepId(0) };
            if target == PointerTarget::Item(start, Part::End) {
                continue;
            }
            assert_eq!(target, PointerTarget::Lane { process: client, is_on_line: true });
            let app = bank.drag(&[from, foot.shifted(px(30), Px::ZERO)]);
            let pause = app.shown().run().report.history.pauses_of(client).next().unwrap();
            assert!(sent_at(&app, write).unwrap() >= pause.ends_at, "{from:?}");
        }
    }
}

#[test]
fn a_pause_from_the_foot_of_a_write_stays_before_it_until_its_start_is_dragged_away() {
    let check = for_both(ClientEdit::Add(NewStep::Check));
    // Its holder renews the lease in the background, and is told when that fails.
    let is_session = |system: &&System| {
        Service { system: **system, ..Service::default() }.features().has_sessions
    };
    let session = Edit::System(*System::ALL.iter().find(is_session).unwrap());
    let write = MessageName::new(A, RequestKind::Write, 1);
    for design in [None, Some(check.clone()), Some(session)] {
        let bank = unpaused_bank(design);
        let foot = bank.scene.message(write).unwrap().from;
        let paused = Playground::new(bank.drag(&[foot, bank.on_line(A, 17.0)]));
        assert_eq!(sent_at(&paused.app, write), Some(at(17.0)));
        assert_eq!(bank.drag(&[bank.on_line(A, 17.0), foot]).scenario(), paused.app.scenario());

        let mut app = paused.app.clone();
        assert_eq!(app.shown().run().report.verdict, Verdict::Harmful);
        app.apply(Command::Edit(check.clone()));
        assert_eq!(app.shown().run().report.verdict, Verdict::Harmful);
        app.apply(Command::Edit(Edit::Cure(true)));
        let mut writes = app.shown().run().report.history.writes.iter();
        assert_eq!(writes.find(|it| it.client == A).unwrap().outcome, Outcome::Rejected);

        let start = |app: &App| app.scenario().pauses(0)[0].start.clone();
        let drag_left = |from: Point| paused.drag(&[from, from.shifted(px(-44), Px::ZERO)]);
        let arrow = paused.scene.message(write).unwrap();
        for from in [paused.on_line(A, 17.0), arrow.from.lerp(arrow.to, 0.4)] {
            assert!(matches!(start(&drag_left(from)), PauseStart::After(_)));
        }
        let freed = Playground::new(drag_left(paused.on_line(A, 8.0)));
        assert!(matches!(start(&freed.app), PauseStart::At(_)));
        let back =
            freed.drag(&[freed.on_line(A, 8.0), freed.on_line(A, 8.0).shifted(px(47), Px::ZERO)]);
        assert_eq!(start(&back), start(&paused.app));
    }
}

#[test]
fn a_dragged_write_takes_its_pinned_pause_along() {
    let bank = unpaused_bank([]);
    let mut app = bank.drag(&[bank.on_line(A, 3.9), bank.on_line(A, 17.0)]);
    for to in [at(16.0), at(18.0)] {
        app.apply(Command::Edit(Edit::MoveStep { client: 0, step: StepId(4), to }));
        assert_eq!(sent_at(&app, MessageName::new(A, RequestKind::Write, 1)), Some(to));
    }
}

#[test]
fn a_snapped_pause_starts_where_its_preview_said_and_holds_up_the_write() {
    for seed in 0..cases(60) {
        let playground = Playground::new(load(&crowded_run(seed)));
        for write in &playground.app.shown().run().report.history.writes {
            let foot = playground.on_line(write.client, write.sent_at.micros() as f64 / 1e6);
            let subject = playground.intent(foot, Pointer::Mouse).and_then(|it| it.subject);
            let Some(point) = subject.as_ref().and_then(Subject::snap_point) else { continue };

            let app = playground.hold(&[foot, foot.shifted(px(40), Px::ZERO)], Pointer::Mouse);
            let history = &app.shown().run().report.history;
            assert!(history.pauses_of(write.client).any(|it| it.range.from == point.at), "{seed}");
            let mut writes = history.writes.iter().filter(|it| it.client == write.client);
            assert!(writes.all(|it| it.sent_at != write.sent_at), "{seed}");
        }
    }
}

#[test]
fn a_write_that_was_sent_before_a_pause_is_drawn_before_it() {
    let mut scenario = Scenario::clone(bank().app.scenario());
    scenario.clients[0].pauses[0].start = PauseStart::At(at(3.9));
    let scene = Playground::new(load(&scenario)).scene;
    let arrow = scene.message(MessageName::new(A, RequestKind::Write, 1)).unwrap();
    assert!(arrow.from.x < scene.frame.x(at(3.9)));
}

#[test]
fn a_pause_of_a_process_that_is_down_has_no_effect_and_can_be_moved() {
    let bank = Playground { tool: Tool::Crash, ..bank() };
    let restarted = bank.drag(&[bank.on_line(A, 1.5), bank.on_line(A, 3.0)]);
    for app in [restarted, bank.click(bank.on_line(A, 1.5))] {
        assert!(app.shown().run().report.history.pauses.is_empty());
        let down = Playground::new(app);
        let moved = down.drag(&[down.on_line(A, 2.5), down.on_line(A, 1.5)]);
        assert_eq!(moved.scenario().pauses(0)[0].start, PauseStart::At(at(1.0)));
    }
}

#[test]
fn a_pause_of_a_leader_snaps_between_its_lease_check_and_its_response() {
    let raft = Playground::new(page("leader-paused"));
    let from = raft.scene.lanes.iter().find_map(|it| it.pauses().next()).unwrap().area.middle();
    let app = raft.drag(&[from, from.shifted(px(40), Px::ZERO), from.shifted(px(5), Px::ZERO)]);
    assert_eq!(app.scenario(), raft.app.scenario());
}

#[test]
fn a_mouse_draws_nothing_from_a_remark() {
    let bank = bank();
    let remark = bank.scene.labels().find(|label| label.text == "working").unwrap();
    assert!(bank.intent(remark.area().middle(), Pointer::Mouse).unwrap().subject.is_none());
}

#[test]
fn a_response_that_came_after_a_wait_does_not_drag_its_request() {
    let raft = Playground::new(page("leader-paused"));
    let label = raft.scene.labels().find(|label| label.text.starts_with("writes")).unwrap();
    assert!(raft.intent(label.area().middle(), Pointer::Mouse).unwrap().subject.is_none());
}

#[test]
fn a_send_waits_at_the_edge_where_it_entered_a_pause() {
    // A is paused from 2 s to 15 s.
    let bank = bank();
    let read = MessageName::new(A, RequestKind::Read, 1);
    let arrow = bank.scene.message(read).unwrap();
    let from = arrow.from.lerp(arrow.to, 0.3);
    let after = |times: &[f64]| {
        let moves = times.iter().map(|seconds| Point::new(bank.on_line(A, *seconds).x, from.y));
        sent_at(&bank.drag(&Vec::from_iter([from].into_iter().chain(moves))), read).unwrap()
    };
    assert_eq!(after(&[2.5]), at(1.999));
    assert_eq!(after(&[2.5, 14.5]), at(1.999));
    assert!((at(15.8)..=at(16.0)).contains(&after(&[2.5, 16.0])));
    assert_eq!(after(&[16.0, 2.5]), at(15.001));
}

#[test]
fn a_write_in_a_loop_follows_the_pointer() {
    let round = r#"[{"work": "2s"}, {"write": "x"}]"#;
    let client =
        format!(r#"{{"name": "A", "steps": [{{"repeat": {{"times": 3, "steps": {round}}}}}]}}"#);
    let mut app = early_pause();
    app.apply(Command::Load(format!(
        r#"{{"leaseline": 1, "resources": [{{"name": "db"}}], "clients": [{client}]}}"#
    )));
    app.apply(Command::Edit(Edit::MoveStep { client: 0, step: StepId(5), to: at(9.0) }));
    let sent = sent_at(&app, MessageName::new(A, RequestKind::Write, 3)).unwrap();
    assert!(sent.micros().abs_diff(at(9.0).micros()) < 1000, "{sent}");
}

#[test]
fn a_mouse_carries_a_pause_to_another_line_unless_the_drag_is_only_slanted() {
    let bank = bank();
    let from = bank.on_line(A, 8.0);
    let counts = |app: &App| [0, 1].map(|client| app.scenario().pauses(client).len());

    let mut moved = bank.drag(&[from, bank.on_line(B, 9.0)]);
    assert_eq!(counts(&moved), [0, 1]);
    assert_eq!(moved.scenario().pauses(1)[0].start.at(), Some(at(3.0)));
    moved.apply(Command::Undo);
    assert_eq!(moved.scenario(), bank.app.scenario());

    assert_eq!(counts(&bank.drag(&[from, bank.on_line(B, 9.0), from])), [1, 0], "and back");
    assert_eq!(counts(&bank.hold(&[from, bank.on_line(B, 9.0)], Pointer::Finger)), [1, 0]);

    let mut crowded = early_pause();
    for _ in 0..3 {
        crowded.apply(Command::Edit(Edit::AddClient));
    }
    let crowded = Playground::new(crowded);
    let from = crowded.on_line(A, 3.0);
    let slanted = crowded.drag(&[from, from.shifted(px(400), px(50))]);
    assert_eq!(slanted.scenario().pauses(0).len(), 1);
}

#[test]
fn a_start_can_be_grabbed_wherever_it_was_left() {
    let start = TimelineItem::Step { process: A, step: StepId(0) };
    // On the edge of the pause, and inside it.
    for seconds in [2.0, 3.8] {
        let bank = bank();
        let moved = Playground::new(bank.drag(&[bank.on_line(A, 0.0), bank.on_line(A, seconds)]));
        assert_eq!(moved.app.scenario().clients[0].starts, Some(at(seconds)));
        assert_eq!(moved.app.scenario().pauses(0), bank.app.scenario().pauses(0));

        let ring = moved.scene.handle(start).unwrap().area.middle();
        let target = moved.intent(ring, Pointer::Mouse).unwrap().target;
        assert_eq!(target, PointerTarget::Item(start, Part::End), "at {seconds}");
    }
}

#[test]
fn dragging_the_start_of_a_cron_job_moves_no_tick() {
    let cron = Playground::new(page("billing-cron"));
    let moved = Playground::new(cron.drag(&[cron.on_line(B, 0.0), cron.on_line(B, 20.0)]));
    let starts = moved.app.scenario().clients[1].starts.unwrap();
    assert!((at(19.0)..at(21.0)).contains(&starts), "{starts}");
    assert_eq!(moved.app.shown().run().report.history.clients[1].steps[0].at, at(60.0));

    let ring = moved.scene.handle(TimelineItem::Step { process: B, step: StepId(0) }).unwrap();
    assert_eq!(ring.range.from, starts);
}

#[test]
fn a_pause_that_the_playhead_cuts_off_has_no_end_there() {
    let mut app = early_pause();
    app.apply(Command::SetPlayhead(at(3.8)));
    let playground = Playground::new(app);
    let targets = playground.scene.targets_at(playground.on_line(A, 3.8), Pointer::Mouse);
    assert!(
        !targets.iter().any(|it| matches!(it, PointerTarget::Item(_, Part::End))),
        "{targets:?}"
    );
}

#[test]
fn the_preview_is_what_a_click_adds_and_no_settings_open() {
    let bank = bank();
    let point = bank.on_line(B, 5.0);
    let Some(Subject::Stroke(drag)) = bank.intent(point, Pointer::Mouse).unwrap().subject else {
        panic!("a drag on a line draws")
    };
    let preview = drag.insertion.range_of_click(bank.app.shown());

    let app = bank.click(point);
    let [pause] = app.scenario().pauses(1) else { panic!("expected one pause") };
    assert_eq!((pause.start.at(), pause.duration), (Some(preview.from), preview.duration()));
    assert_eq!(app.selection(), None);
}

#[test]
fn a_click_on_the_strip_shows_a_run_with_that_outcome() {
    use leaseline_analysis::sweep::{Edge, Parameter};

    let pause = |edge| Parameter::Pause { process: 0, index: 0, edge };
    let parameters = [
        pause(Edge::End),
        pause(Edge::Start),
        pause(Edge::Both),
        Parameter::Start { client: 1 },
        Parameter::Ttl { client: 0 },
        Parameter::delay(MessageName::new(B, RequestKind::Write, 1)),
    ];
    for parameter in parameters {
        let mut app = early_pause();
        app.apply(Command::Edit(Edit::Cure(true)));
        app.apply(Command::Follow(parameter));
        let sweep = app.sweep_source().unwrap().sweep().unwrap();
        let rows = Rc::new(sweep.clone().run());
        let stretches = &rows.actual;
        let strip = Strip::new(&sweep, rows.clone(), app.scenario(), app.shown().run());
        let playground = Playground::with_strip(app, Some(Rc::new(strip)));
        let area = playground.scene.strip_area.unwrap();
        let y = area.middle().y;

        // A narrower stretch has no pixel of its own.
        let visible =
            stretches.iter().filter(|it| it.to.since(it.from) > Duration::from_millis(40));
        for stretch in visible {
            let middle = stretch.from + stretch.to.since(stretch.from).divided_by(2);
            let app = playground.click(Point::new(playground.scene.frame.x(middle), y));
            let run = app.shown().run();
            let outcome = RunOutcome::of(run, parameter.subject(&run.plan.run_info));
            assert_eq!(outcome, stretch.outcome, "{parameter:?} at {middle}");
        }
    }
}

#[test]
fn a_write_that_is_pushed_out_of_the_picture_leaves_its_mark() {
    let bank = bank();
    let end = bank.on_line(A, 15.0);
    let app = bank.hold(&[end, end.shifted(px(400), Px::ZERO)], Pointer::Mouse);

    let pinned = Layout { range: Some(bank.scene.frame.scale.range()), ..layout() };
    let options = SceneOptions { marks_later_writes: true, ..SceneOptions::default() };
    let scene = Scene::with_options(app.shown().run(), &pinned, options);
    assert!(scene.labels().any(|label| label.text.starts_with("A: accepted")));
}
