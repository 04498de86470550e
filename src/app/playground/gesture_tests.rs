//! Tests what presses and drags do, from the hit test to the undo history.

use std::rc::Rc;

use leaseline::analysis::sweep::RunOutcome;
use leaseline::scenario::{Scenario, print};
use leaseline::sim::id::{ProcessId, StepId};
use leaseline::sim::protocol::{MessageName, RequestKind};
use leaseline::sim::time::{Duration, Instant};
use leaseline_draw::view::interaction::gesture::{Part, Precision, TimelineItem};
use leaseline_draw::view::{
    self, Layout, Point, Pointer, PointerTarget, Px, Scene, SceneOptions, Strip, px,
};
use leaseline_verify::cases;
use leaseline_verify::reasons::crowded_run;

use crate::app::command::Command;
use crate::app::control;
use crate::app::edit::Edit;
use crate::app::edit::tool::Tool;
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
    Playground::new(page("two-deposits"))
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
            rest.faults.retain(|fault| !matches!(fault, leaseline::scenario::Fault::Delay { .. }));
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
        let mut app = page("two-deposits");
        app.apply(Command::Load(print(&crowded_run(seed)).to_string()));
        apps.push(app);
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
                view::Subject::Operation { at, .. } | view::Subject::Check(at) => points.push(at),
                view::Subject::Traffic { from, to } => points.push(from.lerp(to, 0.5)),
                _ => {}
            }
        }
        for point in &points {
            let subject = playground.intent(*point, *pointer).and_then(|it| it.subject);
            if matches!(subject, Some(Subject::Stroke { .. })) {
                fail(format!("a drag from the arrow, token or sign at {point:?} draws"));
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
fn an_arrow_its_token_and_its_label_move_the_write_and_its_mark_delays_it() {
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

    let mark = bank.scene.handle(TimelineItem::Message(write)).unwrap().area.middle();
    let app = bank.drag(&[mark, mark.shifted(px(40), Px::ZERO)]);
    assert_eq!(sent_at(&app, write), sent_at(&bank.app, write));
    assert_eq!(app.scenario().faults.len(), 1);
}

#[test]
fn a_chosen_tool_draws_where_an_arrow_crosses_or_meets_a_line() {
    let mut app = bank().app;
    app.apply(Command::Edit(Edit::AddClient));
    let mut bank = Playground::new(app);
    let c = ProcessId(2);
    let write = bank.scene.message(MessageName::new(c, RequestKind::Write, 1)).unwrap();
    let draws = |bank: &Playground, process| {
        let at = Point::new(write.from.x, bank.scene.lane(process).unwrap().line);
        let target = bank.intent(at, Pointer::Mouse).unwrap().target;
        target == PointerTarget::Lane { process, is_on_line: true }
    };

    // C's write passes B's line on its way to the storage.
    assert!(!draws(&bank, B) && !draws(&bank, c));
    bank.tool = Tool::Crash;
    assert!(draws(&bank, B) && draws(&bank, c));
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
    let mut app = page("two-deposits");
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

    let mut crowded = page("two-deposits");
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
fn a_pause_that_the_playhead_cuts_off_has_no_end_there() {
    let mut app = page("two-deposits");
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
    let Some(Subject::Stroke { insertion, .. }) =
        bank.intent(point, Pointer::Mouse).unwrap().subject
    else {
        panic!("a drag on a line draws")
    };
    let preview = insertion.range_of_click(bank.app.shown());

    let app = bank.click(point);
    let [pause] = app.scenario().pauses(1) else { panic!("expected one pause") };
    assert_eq!((pause.start.at(), pause.duration), (Some(preview.from), preview.duration()));
    assert_eq!(app.selection(), None);
}

#[test]
fn a_click_on_the_strip_shows_a_run_with_that_outcome() {
    use leaseline::analysis::sweep::{Edge, Parameter};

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
        let mut app = page("two-deposits");
        app.apply(Command::Edit(Edit::Fencing(true)));
        app.apply(Command::Follow(parameter));
        let sweep = app.sweep_source().unwrap().sweep().unwrap();
        let stretches = Rc::new(sweep.clone().run());
        let strip = Strip::new(&sweep, stretches.clone(), app.scenario(), app.shown().run());
        let playground = Playground::with_strip(app, Some(Rc::new(strip)));
        let y = playground.scene.strip_area.unwrap().middle().y;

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
