//! Tests laws on runs of the kind that users draw: the bank account on any lock service, with two to
//! four clients and a few strokes of any tool.

use std::collections::BTreeSet;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::cause::fault_impact;
use leaseline_analysis::sweep::{RunOutcome, Stretch, Sweep};
use leaseline_engine::model::client::OpKind;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::{MessageName, Note, Outcome, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::RecordKind;
use leaseline_engine::trace::describe::{plain, short_duration};
use leaseline_engine::trace::history::Operation;
use leaseline_engine::{Fate, Headline, Run, Scenario};

use leaseline_draw::view::interaction::gesture::{
    Grip, Part, Precision, TimelineItem, default_tick,
};
use leaseline_draw::view::{Layout, Scene, SceneOptions, Stroke};
use leaseline_verify::cases;
use leaseline_verify::reasons::fault_paths;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;

use crate::app::command::Command;
use crate::app::control;
use crate::app::edit::selection::{Selection, gesture_edit, item_span};
use crate::app::edit::tab::editable_processes;
use crate::app::edit::tool::Tool;
use crate::app::edit::{Edit, Insertion, PauseRef};
use crate::app::playground::strip::{item_parameter, slider_parameter};
use crate::app::state::{App, page};

/// What a user does, starting from a new scenario.
#[derive(Clone, Debug)]
struct Drawing {
    system: Index,
    added_clients: usize,
    is_fenced: bool,
    gestures: Vec<ToolGesture>,
}

#[derive(Clone, Debug)]
struct ToolGesture {
    /// `None` is the pause tool, which users take as often as all others together.
    tool: Option<Index>,
    lane: Index,
    /// Both in hundredths of the time axis. A length of zero is a click.
    start: u64,
    length: u64,
}

fn drawings() -> impl Strategy<Value = Drawing> {
    let length = prop_oneof![1 => Just(0), 5 => 1..70_u64];
    let gesture = (any::<Option<Index>>(), any::<Index>(), 0..60_u64, length)
        .prop_map(|(tool, lane, start, length)| ToolGesture { tool, lane, start, length });
    (any::<Index>(), 0..=2_usize, any::<bool>(), prop::collection::vec(gesture, 1..=4)).prop_map(
        |(system, added_clients, is_fenced, gestures)| Drawing {
            system,
            added_clients,
            is_fenced,
            gestures,
        },
    )
}

/// Returns the same `count` values on every call.
fn samples<T>(strategy: impl Strategy<Value = T>, count: usize) -> Vec<T> {
    let mut runner = TestRunner::deterministic();
    (0..count).map(|_| strategy.new_tree(&mut runner).unwrap().current()).collect()
}

impl Drawing {
    /// Makes the edits. Like the page, it ignores those that a lock service does not allow.
    fn draw(&self, mut app: App) -> App {
        if app.scenario().group.is_none() {
            app.apply(Command::Edit(Edit::System(*self.system.get(System::ALL))));
            app.apply(Command::Edit(Edit::Cure(self.is_fenced)));
        }
        for _ in 0..self.added_clients {
            app.apply(Command::Edit(Edit::AddClient));
        }
        for gesture in &self.gestures {
            let shown = app.shown();
            let tools = [Tool::MAIN.to_vec(), Tool::more(shown)].concat();
            let tool = gesture.tool.map_or(Tool::Pause, |index| *index.get(&tools));
            let lane = gesture.lane.index(editable_processes(&shown.scenario).len());
            let tick = default_tick(shown.axis_end()).micros();
            let at = |percent: u64| {
                Instant::from_micros(shown.axis_end().micros() * percent / 100 / tick * tick)
            };
            let stroke = Stroke { from: at(gesture.start), to: at(gesture.start + gesture.length) };
            let insertion = Insertion::new(shown, tool, ProcessId(lane as u8), stroke);
            app.apply(Command::Edit(Edit::Insert(insertion)));
        }
        app
    }
}

fn new_scenario() -> App {
    let mut app = page("two-deposits");
    app.apply(Command::New);
    app
}

#[test]
fn drawn_runs_are_fully_explained() {
    let start = new_scenario();
    let mut systems = BTreeSet::new();
    for drawing in samples(drawings(), cases(1000)) {
        let app = drawing.draw(start.clone());
        systems.insert(app.scenario().service.system.name);
        let checks = check_writes(&app)
            .and_then(|()| check_faults(&app))
            .and_then(|()| check_claims(app.shown().run()))
            .and_then(|()| check_against_calm_run(&app))
            .and_then(|()| check_order_of_edits(&app));
        if let Err(problem) = checks {
            let headline = &app.shown().run().report.headline;
            panic!("{problem}\n{headline}\n{}", leaseline_engine::scenario::print(app.scenario()));
        }
    }
    assert_eq!(systems.len(), System::ALL.len());
}

#[test]
fn drawn_runs_do_not_mislead() {
    let start = new_scenario();
    let mut found = Vec::new();
    for drawing in samples(drawings(), cases(500)) {
        let app = drawing.draw(start.clone());
        let run = app.shown().run();
        for layout in leaseline_verify::drawing::layouts(ViewMode::Simple) {
            let defects = leaseline_verify::drawing::defects(run, &Scene::new(run, &layout));
            let file = || leaseline_engine::scenario::print(app.scenario());
            found.extend(defects.iter().map(|it| format!("at {}: {it}\n{}", layout.width, file())));
        }
    }
    assert!(found.is_empty(), "{} defects:\n{}", found.len(), found.join("\n"));
}

fn ensure(condition: bool, law: &str) -> Result<(), String> {
    if condition { Ok(()) } else { Err(format!("violated: {law}")) }
}

/// Returns whether the trace has a request for one of a client's writes, or for its `n`th.
fn has_sent(run: &Run, client: ProcessId, n: Option<u16>) -> bool {
    run.report.history.messages.iter().map(|message| message.name).any(|name| {
        name.client == client && name.kind == RequestKind::Write && n.is_none_or(|n| name.n == n)
    })
}

fn write_number(run: &Run, write: &Operation) -> Option<u16> {
    Some(run.report.history.message(write.sent_record?)?.name.n)
}

fn check_writes(app: &App) -> Result<(), String> {
    let run = app.shown().run();

    for (client, settings) in run.plan.run_info.clients().zip(&run.plan.clients) {
        let write_ops = settings.program.iter().filter(|op| matches!(op.kind, OpKind::Write(_)));
        for n in 1..=write_ops.count() as u16 {
            let mut writes = run.writes().iter();
            let is_handled =
                writes.any(|it| it.client == client && write_number(run, it) == Some(n));
            let all_missing = run.report.missing_writes.iter();
            let missing: Vec<_> =
                all_missing.filter(|it| it.client == client && it.numbers.contains(&n)).collect();
            ensure(usize::from(is_handled) + missing.len() == 1, "a write has exactly one fate")?;

            let was_sent = missing.iter().all(|it| matches!(it.fate, Fate::Lost | Fate::InFlight));
            ensure(was_sent == has_sent(run, client, Some(n)), "a fate agrees with the trace")?;
            let request = MessageName::new(client, RequestKind::Write, n);
            let is_listed = run.report.table.rows_of(request).next().is_some();
            ensure(is_listed, "every write has a row")?;
        }
    }
    Ok(())
}

fn check_faults(app: &App) -> Result<(), String> {
    let scenario = app.scenario();
    let mut faults: Vec<_> = (0..scenario.faults.len()).map(Selection::Fault).collect();
    for (process, client) in scenario.clients.iter().enumerate() {
        let pauses = (0..client.pauses.len()).map(|index| PauseRef { process, index });
        faults.extend(pauses.map(Selection::Pause));
        let jumps = 0..client.clock.steps.len();
        faults.extend(jumps.map(|index| Selection::ClockJump { client: process, index }));
    }

    let run = app.shown().run();
    for fault in &faults {
        let effects = fault.effects(app.shown());
        ensure(effects.len() == 1 && !effects[0].is_empty(), "a fault's popover has its effect")?;
    }
    for fault in &run.report.history.faults {
        let at = run.trace.get(fault.start_record).at;
        let all = &run.plan.run_info.faults;
        let index = all[usize::from(fault.fault)].index;
        let is_crash = all.iter().any(|part| part.index == index && part.crashed.is_some());
        // Crashing a process that is already down is no event.
        ensure(is_crash || run.story().iter().any(|it| it.at == at), "a fault is in the story")?;
    }
    Ok(())
}

/// Checks each phrase of the headline that makes a claim. Clients have one-letter names.
fn check_claims(run: &Run) -> Result<(), String> {
    let report = &run.report;
    let history = &report.history;
    ensure(report.headline.word_count() <= Headline::MAX_WORDS, "the headline is short")?;
    let headline = plain(&report.headline.to_string());
    let claim = |phrase: &str, is_true: bool| ensure(!headline.contains(phrase) || is_true, phrase);
    let says_duration = |before: &str, duration: Duration| {
        headline.contains(&format!("{before} {}", plain(&short_duration(duration))))
    };

    let is_in_time = |write: &Operation| write.outcome == Outcome::Accepted && !write.late;
    let all_in_time = history.writes.iter().all(is_in_time) && report.harms.is_empty();
    let none_failed = report.missing_writes.iter().all(|it| !report.tally.lacks(it));
    claim("deposits landed", report.is_unfinished() || (all_in_time && none_failed))?;
    claim("Both deposits landed", report.missing_writes.is_empty())?;
    claim("Nothing was written", history.writes.is_empty())?;
    claim("update was lost", !report.harms.is_empty())?;
    let mut waits = report.waits.iter().map(|wait| wait.range.duration());
    claim(
        "could work for",
        waits.any(|wait| {
            says_duration("could work for", wait) || says_duration("for at least", wait)
        }),
    )?;

    for client in run.plan.run_info.clients() {
        let name = run.name(client);
        let about = |predicate: &str, is_true| claim(&format!("{name}{predicate}"), is_true);
        let writes = || history.writes.iter().filter(|write| write.client == client);
        let has_late = |outcome| writes().any(|write| write.late && write.outcome == outcome);
        claim(&format!("rejected {name}'s late write"), has_late(Outcome::Rejected))?;
        claim(&format!("accepted {name}'s late write"), has_late(Outcome::Accepted))?;
        about(" crashed", history.outages_of(client).any(|outage| !outage.is_shutdown))?;
        about(" shut down", history.outages_of(client).any(|outage| outage.is_shutdown))?;
        about(" never got the lock.", history.clients[client.index()].beliefs.is_empty())?;
        about(" took over", history.grants.iter().any(|grant| grant.client == client))?;
        about(" woke up", history.pauses_of(client).next().is_some())?;

        let mut pauses = history.pauses_of(client).map(|it| it.ends_at.since(it.range.from));
        about(" was paused for", pauses.any(|it| says_duration(" was paused for", it)))?;
        let mut margins = writes().filter_map(|write| lease_left(run, write));
        about("'s write arrived with", margins.any(|it| says_duration("arrived with", it)))?;

        let first_late_write = history.writes.iter().find(|write| write.late);
        let has_read_since = history.reads.iter().any(|read| {
            read.client == client
                && first_late_write.is_some_and(|write| write.record < read.record)
        });
        about(" had not read yet", has_read_since)?;
        if report.headline.outcome.starts_with(&format!("{name} ")) {
            claim("and never wrote", !has_sent(run, client, None))?;
            claim("and never made its deposit", !has_sent(run, client, None))?;
        }
    }
    Ok(())
}

/// Returns the time from a write's arrival to the last expiry that the trace gave for its lease.
fn lease_left(run: &Run, write: &Operation) -> Option<Duration> {
    let mut earlier = run.trace.records.iter().rev().filter(|it| it.at <= write.decided_at);
    let expiry = earlier.find_map(|record| match record.kind {
        RecordKind::Note {
            note:
                Note::Granted { grant, .. }
                | Note::Renewed { grant }
                | Note::TtlReset { grant }
                | Note::GrantRevived { grant },
            refers_to,
        } if Some(grant) == write.grant => refers_to,
        _ => None,
    })?;
    Some(expiry.since(write.decided_at))
}

/// Returns the verdict and the decision on each write, and whether it was late.
fn outcomes(run: &Run) -> Vec<String> {
    let writes = run.writes().iter().map(|write| {
        let n = write_number(run, write);
        format!("{:?} {n:?} {:?} {}", write.client, write.outcome, write.late)
    });
    let verdict = format!("{:?} {}", run.report.verdict, run.report.progress);
    let mut outcomes: Vec<_> = writes.chain([verdict]).collect();
    outcomes.sort();
    outcomes
}

fn check_against_calm_run(app: &App) -> Result<(), String> {
    let run = app.shown().run();
    let mut calm = Scenario::clone(app.scenario());
    calm.until = Some(run.plan.until());
    calm.faults.clear();
    for client in &mut calm.clients {
        client.pauses.clear();
        client.clock.steps.clear();
    }
    let calm = calm.explain().unwrap();

    if let [only] = &fault_paths(app.scenario())[..] {
        let effect = fault_impact(run, app.scenario(), only).unwrap().text;
        let is_same = outcomes(run) == outcomes(&calm);
        let times = |run: &Run| run.writes().iter().map(|it| it.decided_at).collect::<Vec<_>>();
        let says_nothing = effect.contains("changed no");
        ensure(!says_nothing || (is_same && times(run) == times(&calm)), "it changed nothing")?;
        ensure(
            !effect.contains("Without the") || !is_same || run.report.harms != calm.report.harms,
            "no fault is blamed in vain",
        )?;
    }
    Ok(())
}

fn check_order_of_edits(app: &App) -> Result<(), String> {
    let mut reversed = Scenario::clone(app.scenario());
    reversed.faults.reverse();
    reversed.clients.iter_mut().for_each(|client| client.pauses.reverse());
    let run = app.shown().run();
    let other = reversed.explain().unwrap();

    // Faults that start at the same instant take effect in the order of the file.
    let faults = run.plan.run_info.faults.iter().map(|fault| fault.at);
    let pauses = run.report.history.pauses.iter().map(|pause| pause.range.from);
    let mut starts: Vec<_> = faults.chain(pauses).collect();
    starts.sort();
    let has_tie = starts.array_windows().any(|[one, next]| one == next);
    ensure(has_tie || other.report.headline == run.report.headline, "the order does not matter")
}

/// A handle of the drawing, and the way to drag it.
struct Handle {
    follow: Command,
    /// Returns the edit for a drag by a signed number of microseconds.
    drag: Box<dyn Fn(f64) -> Option<Edit>>,
}

/// Returns the handles of the drawing that a strip can follow.
fn handles(app: &App) -> Vec<Handle> {
    let shown = app.shown();
    let sliders = control::playground_sliders(shown, None);
    let options = SceneOptions { sliders: &sliders, ..SceneOptions::default() };
    let layout = Layout::full(1200);
    let scene = Scene::with_options(shown.run(), &layout, options);

    let mut parts = Vec::new();
    let whole = |item| [Part::Start, Part::End, Part::Body].map(|part| (item, part));
    for pause in &shown.plan().run_info.pauses {
        parts.extend(whole(TimelineItem::Pause { process: pause.process, index: pause.index }));
    }
    for fault in &shown.plan().run_info.faults {
        let item = TimelineItem::Fault(fault.index);
        parts.extend(
            whole(item).into_iter().filter(|it| fault.duration.is_some() || it.1 == Part::Body),
        );
    }
    let messages = shown.run().report.history.messages.iter().map(|message| message.name);
    let writes = messages.filter(|name| name.kind == RequestKind::Write && !name.reply);
    parts.extend(writes.take(1).map(|name| (TimelineItem::Message(name), Part::End)));
    parts.push((TimelineItem::Step { process: ProcessId(1), step: StepId(0) }, Part::End));

    let mut handles = Vec::new();
    for (item, part) in parts {
        let Some(handle) = scene.handle(item) else { continue };
        let (start, duration) = item_span(&shown.scenario, item, handle.range.from).unwrap();
        let grip = Grip { item, part, start, duration, tick: default_tick(shown.axis_end()) };
        handles.push(Handle {
            follow: Command::Follow(item_parameter(item, part).unwrap()),
            drag: Box::new(move |by| Some(gesture_edit(part, grip.moved(by, Precision::Fine)))),
        });
    }
    for knob in &scene.knobs {
        let Some(parameter) = slider_parameter(&knob.slider) else { continue };
        let knob = knob.clone();

        let drag = move |by: f64| {
            let target = Instant::from_micros((knob.at.micros() as f64 + by) as u64);
            Some(Edit::Sliders(vec![knob.moved_to(target, Precision::Fine)]))
        };
        handles.push(Handle { follow: Command::Follow(parameter), drag: Box::new(drag) });
    }
    handles
}

/// The result of dragging a handle.
struct Dragged {
    position: Instant,
    outcome: Option<RunOutcome>,
}

/// Drags a handle to about `target`. Returns `None` if that does not move it to a valid position.
fn drag_to(app: &App, handle: &Handle, sweep: &Sweep, target: Instant) -> Option<Dragged> {
    let start = sweep.position_in(app.scenario())?;
    let mut dragged = app.clone();
    dragged.apply(Command::Drag((handle.drag)(target.micros() as f64 - start.micros() as f64)?));
    assert_eq!(dragged.sweep_source(), app.sweep_source(), "a drag needs no new sweep");
    let position = sweep.position_in(dragged.scenario()).filter(|position| *position != start)?;
    let run = dragged.shown().run();
    Some(Dragged {
        position,
        outcome: RunOutcome::of(run, sweep.parameter.subject(&run.plan.run_info)),
    })
}

#[test]
fn the_strip_agrees_with_dragging() {
    const POSITIONS_PER_HANDLE: usize = 25;
    let starts = [new_scenario(), new_scenario(), page("paused-holder"), page("old-leader")];
    let targets = prop::collection::vec(any::<Index>(), POSITIONS_PER_HANDLE);
    let drags = samples((drawings(), any::<Index>(), targets), cases(100));

    let mut compared_count = 0;
    for ((drawing, choice, targets), start) in drags.into_iter().zip(starts.iter().cycle()) {
        let mut app = drawing.draw(start.clone());
        let handles = handles(&app);
        let handle = choice.get(&handles);
        app.apply(handle.follow.clone());
        let sweep = app.sweep_source().unwrap().sweep().unwrap();
        let stretches = sweep.clone().run().actual;
        let Some(positions) = sweep.positions() else { continue };

        for target in targets {
            let offset = target.index(positions.duration().micros() as usize + 1);
            let target = positions.from + Duration::from_micros(offset as u64);
            let Some(Dragged { position, outcome }) = drag_to(&app, handle, &sweep, target) else {
                continue;
            };
            let contains = |it: &&Stretch| (it.from..it.to).contains(&position);
            let Some(Stretch { outcome: Some(shown), .. }) = stretches.iter().find(contains) else {
                continue;
            };
            compared_count += 1;
            if outcome.as_ref() == Some(shown) {
                continue;
            }

            // Only an outcome that lasts for less than 1% of the axis may be missed.
            let is_same = |at: &Instant| {
                drag_to(&app, handle, &sweep, *at).is_some_and(|it| it.outcome == outcome)
            };
            let step_count = sweep.axis_end.micros() / 100 / sweep.step.micros();
            let distances = || (1..step_count).map(|count| sweep.step.times(count));
            let before = distances().map(|by| position - by).take_while(is_same).count();
            let after = distances().map(|by| position + by).take_while(is_same).count();
            assert!(
                ((before + after + 1) as u64) < step_count,
                "{:?} at {position}: {outcome:?}, not {shown:?}\n{}",
                sweep.parameter,
                leaseline_engine::scenario::print(app.scenario())
            );
        }
    }
    assert!(compared_count >= cases(2000), "only {compared_count} positions were known");
}

#[test]
fn the_strip_follows_a_pause_that_is_being_drawn_and_then_stays_with_it() {
    let mut app = new_scenario();
    assert_eq!(app.sweep_source().unwrap().sweep(), None, "there is no pause yet");

    let at = |seconds| Instant::ZERO + Duration::from_seconds(seconds);
    let mut sources = Vec::new();
    for to in [5, 9] {
        let stroke = Stroke { from: at(2), to: at(to) };
        let insertion = Insertion::new(app.shown(), Tool::Pause, ProcessId(0), stroke);
        app.apply(Command::Drag(Edit::Insert(insertion)));
        sources.push(app.sweep_source().unwrap());
    }
    assert_eq!(sources[0], sources[1], "a drag needs no new sweep");
    let while_drawing = sources[0].sweep().unwrap();
    assert_eq!(while_drawing.position_in(app.scenario()), Some(at(9)));

    app.apply(Command::Commit);
    let at_rest = app.sweep_source().unwrap().sweep().unwrap();
    assert_eq!(at_rest.run(), while_drawing.run());
}
