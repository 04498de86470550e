use crate::app::state::early_pause;
use std::collections::BTreeSet;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Explorer, Options};
use leaseline_engine::scenario::{
    Action, Check, CheckMethod, Condition, Document, Fault, PauseStart, WriteElse, step_path,
};
use leaseline_engine::sim::kernel::Thread;
use leaseline_engine::sim::protocol::{Note, Outcome, Ttl};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::RecordKind;
use leaseline_engine::{Rating, Verdict};
use leaseline_verify::cases;
use leaseline_verify::files::walk;
use leaseline_verify::fixtures::{gallery_documents, load, versions};
use leaseline_verify::strategy::scenarios;
use proptest::prelude::*;
use proptest::sample::Index;

use super::evaluation_tests::{assert_code_evaluates, assert_decisions_are_noted};
use super::*;
use crate::app::command::Command;
use crate::app::direction::Direction;
use crate::app::edit::program::{destination, unroll};
use crate::app::edit::{ClientEdit, Contents, Edit, NewStep, StepEdit, ValueEdit};
use crate::app::playground::attack::attack;
use crate::app::state::App;
use leaseline_engine::sim::id::ProcessId;

fn open(scenario: &Scenario) -> App {
    let mut app = early_pause();
    app.apply(Command::Load(print(scenario).to_string()));
    app
}

/// Returns the edit of the bank's client A, with "Same for B".
fn for_both(edit: ClientEdit) -> Edit {
    Edit::Client { client: 0, peers: vec![1], edit }
}

fn lease(key: &'static str, value: &str) -> ClientEdit {
    ClientEdit::Lease(key, ValueEdit::Put(value.into()))
}

fn bank(edits: impl IntoIterator<Item = Edit>) -> App {
    let mut app = early_pause();
    for edit in edits {
        app.apply(Command::Edit(edit));
        assert_eq!(app.panels.notice, None);
    }
    app
}

fn listing(app: &App, client: usize) -> Vec<String> {
    let lines =
        statements(app.shown(), client, app.shows_tokens()).into_iter().zip(app.line_notes(client));
    lines
        .map(|(line, note)| format!("{}  {}", line.text(), note.text()).trim().to_owned())
        .collect()
}

#[test]
fn a_new_check_goes_before_the_write_of_both_clients() {
    let app = bank([for_both(ClientEdit::Add(NewStep::Check))]);
    assert_eq!(
        listing(&app, 0),
        [
            "token = acquire()  33",
            "work(0.7 s)",
            "x = read()  $100",
            "work(2.8 s)  paused 13\u{a0}s",
            "if not still_mine(): quit  failed, quit",
            "write(x + 50, token)  never ran",
            "release()  never ran",
        ]
    );
    assert_eq!(
        listing(&app, 1)[4..6],
        ["if not still_mine(): quit  passed", "write(x + 20, token)  accepted"]
    );
}

#[test]
fn a_check_does_not_say_quit_if_its_client_starts_over() {
    let app = bank([ClientEdit::Add(NewStep::Check), lease("on_loss", "restart")].map(for_both));
    assert_eq!(listing(&app, 0)[4], "if not still_mine(): start over  failed, passed");
}

#[test]
fn the_notes_stop_at_the_playhead() {
    let mut app = bank([]);
    app.apply(Command::SetPlayhead(Instant::from_micros(5_000_000)));
    let notes = app.line_notes(0);
    assert!(notes[3].is_current && notes[3].is_paused);
    assert_eq!(notes[4], LineNote::default());
    assert_eq!(app.line_notes(1)[0].text(), "waiting");
}

#[test]
fn peers_keep_their_amounts_and_times() {
    let app = bank([
        for_both(ClientEdit::Change(vec![3], StepEdit::Duration(Duration::from_seconds(9)))),
        for_both(ClientEdit::Change(vec![4], StepEdit::Amount(7))),
    ]);
    assert_eq!(app.scenario().clients[1], bank([]).scenario().clients[1]);
    assert_eq!(peers(app.scenario(), 0), [1]);
}

#[test]
fn a_rejected_deposit_can_be_redone() {
    let retry = ClientEdit::Change(vec![4], StepEdit::OnRejection(WriteElse::Again));
    for edits in [
        [Edit::Cure(true), for_both(lease("on_loss", "restart"))],
        [Edit::Check { resource: 0, check: Check::Version }, for_both(retry)],
    ] {
        let app = bank(edits);
        assert_eq!(app.line_notes(0)[2].text(), "$100, $120");
        assert!(app.line_notes(0)[4].text().starts_with("rejected, accepted"));
        assert_eq!(write_handler(app.shown(), 0, None)[1].note, "A");
    }
}

#[test]
fn changing_the_contents_converts_the_writes() {
    let text = bank([Edit::Contents(0, Contents::Text)]);
    assert!(listing(&text, 1)[3].starts_with("write(\"B's data\", token)"));
    let back = bank([Contents::Charges, Contents::Balance].map(|it| Edit::Contents(0, it)));
    // The old amounts are gone, but every write is a deposit again, which the pause can erase.
    assert_eq!(back.shown().run().report.metrics.lost_updates, 1);

    let keyed = bank([Edit::Keys(0, true), Edit::Contents(0, Contents::Charges)]);
    assert_eq!(keyed.line_notes(0)[4].text(), "skipped");

    // Only the pause makes both clients charge.
    let charges = bank([Edit::Contents(0, Contents::Charges)]);
    assert_eq!(charges.shown().run().report.metrics.duplicate_effects, 1);
    let calm = leaseline_analysis::explore::without_faults(charges.scenario());
    assert_eq!(calm.run().unwrap().report.metrics.duplicate_effects, 0);
}

#[test]
fn the_last_seat_is_sold_twice_unless_it_is_fenced() {
    let seats = Edit::Contents(0, Contents::Seats);
    let open = bank([seats.clone()]);
    assert_eq!(listing(&open, 0)[4], "if x >= 1: write(x - 1, token)  oversold");
    assert_eq!(
        open.shown().run().report.headline.outcome,
        "2 seats were sold, but there was only 1."
    );

    let fenced = bank([seats.clone(), Edit::Cure(true), for_both(lease("on_loss", "restart"))]);
    assert_eq!(fenced.line_notes(0)[4].text(), "rejected, skipped: none left");
    assert!(fenced.scenario().guarantee().unwrap().is_covered());
    assert!(try_attack(&mut bank([seats, for_both(ClientEdit::Add(NewStep::Check))])));
}

/// Lists each edit that the panel offers on the bank, with one typical value for each field.
fn offered_edits() -> Vec<Edit> {
    let mut changes = NewStep::ALL.map(ClientEdit::Add).to_vec();
    for line in 0..6 {
        changes.push(ClientEdit::Remove(vec![line]));
        // Moving a line up is the same as moving the one above it down.
        changes.extend((line < 5).then(|| ClientEdit::Move(vec![line], Direction::Forward)));
    }
    changes.extend([
        ClientEdit::Change(vec![3], StepEdit::Duration(Duration::from_millis(500))),
        ClientEdit::Change(vec![4], StepEdit::Amount(-80)),
        ClientEdit::Change(vec![4], StepEdit::Condition(Some(Condition::EnoughLeft))),
        ClientEdit::Change(vec![4], StepEdit::OnRejection(WriteElse::Exit)),
        lease("renew_every", "3s"),
        lease("safety_margin", "2s"),
        lease("on_loss", "ignore"),
        lease("request_timeout", "100ms"),
        lease("retry_every", "5s"),
        lease("deadline_clock", "wall"),
        lease("in_flight", "cancel"),
    ]);

    let mut edits: Vec<_> = changes.into_iter().map(for_both).collect();
    let checks =
        [Check::Token, Check::TokenEqual, Check::TokenOneWriter, Check::Version, Check::External];
    edits.extend(checks.map(|check| Edit::Check { resource: 0, check }));
    edits.extend(Contents::ALL.map(|contents| Edit::Contents(0, contents)));
    edits.extend([
        Edit::Keys(0, true),
        Edit::Ttl(Ttl::Never),
        Edit::Ttl(Ttl::After(Duration::from_seconds(20))),
    ]);
    edits
}

#[test]
fn headlines_after_each_single_edit() {
    let restart = for_both(lease("on_loss", "restart"));
    let designs = [
        ("plain", bank([])),
        ("start over", bank([restart.clone()])),
        ("fenced", bank([Edit::Cure(true)])),
        ("both", bank([Edit::Cure(true), restart])),
    ];
    let mut lines = Vec::new();
    for edit in offered_edits() {
        lines.push(match &edit {
            Edit::Client { edit, .. } => format!("{edit:?}"),
            edit => format!("{edit:?}"),
        });
        for (name, mut app) in designs.clone() {
            app.apply(Command::Edit(edit.clone()));
            let run = app.shown().run();
            let report = &run.report;
            // The decisions are there to check the headline against.
            let writes = report
                .history
                .writes
                .iter()
                .map(|it| format!("{} {}", run.name(it.client), it.outcome.keyword()));
            let writes = writes.collect::<Vec<_>>().join(", ");
            let result = format!("{}: {} [{writes}]", report.title(), report.headline);
            lines.push(format!("  {name:10} {}", app.panels.notice.as_ref().unwrap_or(&result)));
        }
    }
    insta::assert_snapshot!(lines.join("\n"));
}

#[test]
fn pauses_and_faults_stay_with_their_steps() {
    let mut scenario =
        Scenario::clone(bank([for_both(ClientEdit::Add(NewStep::Check))]).scenario());
    scenario.clients[0].pauses[0].start = PauseStart::After("check".to_owned());
    let lose = |message: &str| vec![Fault::Drop { message: message.to_owned(), label: None }];
    scenario.faults = lose("A.check#1");
    for edit in [ClientEdit::Add(NewStep::Check), ClientEdit::Move(vec![4], Direction::Forward)] {
        for_both(edit).apply(&mut scenario).unwrap();
    }
    assert_eq!(scenario.clients[0].pauses[0].start, PauseStart::After("check#2".to_owned()));
    assert_eq!(scenario.faults, lose("A.check#2"));
}

/// Attacks the run if that is offered, checks that the design stays, and returns whether it was.
fn try_attack(app: &mut App) -> bool {
    let own = app.scenario().clone();
    if app.shown().run().report.verdict == Verdict::Harmful || own.guarantee().unwrap().is_covered()
    {
        return false;
    }
    let mut explorer = Explorer::new(&own, Options::default().with_moves(1)).unwrap().with_attack();
    while explorer.step(u64::MAX) {}
    let conclusion = explorer.conclusion();
    if conclusion.rating != Rating::Unprotected || own.does_harm() {
        return false;
    }
    app.apply(Command::Edit(
        attack(&own, &conclusion.attack.unwrap().scenario, "").expect(&own.title),
    ));
    assert_eq!(app.shown().run().report.verdict, Verdict::Harmful, "{}", own.title);
    assert_eq!(app.scenario().resources, own.resources);
    assert_eq!(app.scenario().service.settings, own.service.settings);
    for (index, old) in own.clients.iter().enumerate() {
        let new = &app.scenario().clients[index];
        assert_eq!((&new.name, &new.steps, new.lease), (&old.name, &old.steps, old.lease));
    }
    true
}

#[test]
fn attack_beats_each_obvious_fix_with_one_round_pause() {
    let ttl = |seconds| Edit::Ttl(Ttl::After(Duration::from_seconds(seconds)));
    let add = |step| for_both(ClientEdit::Add(step));
    for fix in [
        add(NewStep::Check),
        add(NewStep::LocalCheck),
        for_both(lease("renew_every", "3s")),
        ttl(20),
        ttl(30),
    ] {
        let mut app = bank([fix.clone()]);
        let own = app.scenario().clone();
        assert!(try_attack(&mut app), "{fix:?}");

        let history = &app.shown().run().report.history;
        let [pause] = history.pauses[..] else { panic!("{fix:?}") };
        assert!(app.scenario().faults.is_empty());
        assert_eq!(pause.range.duration().micros() % 1_000_000, 0, "{fix:?}");
        let gap = history.writes[1].decided_at.since(history.writes[0].decided_at);
        assert!(gap.times(25) > app.shown().axis_end().since(Instant::ZERO), "{fix:?}: {gap}");

        app.apply(Command::Undo);
        assert_eq!(*app.scenario(), own);
    }
}

#[test]
fn attack_keeps_the_design_of_every_example() {
    let mut count = 0;
    for file in gallery_documents() {
        count += versions(&file.document).filter(|it| try_attack(&mut open(it.scenario))).count();
    }
    assert!(count > 20);
}

/// Compares the notes with the raw records. Writes are matched by their numbers, which the notes
/// do not use.
fn assert_notes_agree(app: &App, index: usize) {
    assert_code_evaluates(app, index);
    assert_decisions_are_noted(app, index);

    let client = &app.scenario().clients[index];
    let process = ProcessId(index as u8);
    let run = app.shown().run();
    let lines = outline(&client.steps);
    let line_at = |path: &[usize]| lines.iter().position(|line| line.path == path).unwrap();
    let unrolled = unroll(client);

    let mut expected = vec![BTreeSet::new(); lines.len()];
    let mut current = None;
    for record in &run.trace.records {
        let word = match record.kind {
            RecordKind::Note { note: Note::Decided(write), .. }
                if write.is_write && write.client == process =>
            {
                let name = Some(format!("write#{}", write.request.n));
                let step = unrolled.iter().find(|step| step.request == name).unwrap();
                expected[line_at(&step.path)].insert(match write.outcome {
                    _ if run.report.harm(record.number).is_some() => "harm",
                    _ if run.report.is_intrusion(record.number) => "harm",
                    Outcome::Accepted => "accepted",
                    Outcome::Rejected => "rejected",
                    Outcome::Deduplicated => "skipped",
                });
                continue;
            }
            _ if record.process != process => continue,
            RecordKind::Note { note: Note::StepStarted { step, .. }, .. } => {
                current = Some(line_at(&step_path(client, step).unwrap()));
                "ran"
            }
            RecordKind::Crashed
            | RecordKind::Note { note: Note::ProgramEnded | Note::Exited { .. }, .. } => {
                current = None;
                continue;
            }
            RecordKind::Note { note: Note::Checked { holds: true, .. }, .. } => "passed",
            RecordKind::Note { note: Note::Checked { holds: false, .. }, .. } => "failed",
            RecordKind::PauseStarted { pause, .. }
                if run.plan.run_info.pauses[usize::from(pause)].scope != Thread::Renewer =>
            {
                "paused"
            }
            _ => continue,
        };
        if let Some(line) = current {
            expected[line].insert(word);
        }
    }

    for ((line, note), expected) in lines.iter().zip(app.line_notes(index)).zip(expected) {
        // A Raft group's own register records no decisions.
        let is_stored = match line.action {
            Action::Write(write) => app.scenario().resource_written_by(write).is_some(),
            _ => false,
        };
        let words: &[_] =
            if is_stored { &["accepted", "rejected", "skipped"] } else { &["passed", "failed"] };
        let events = note.events.iter().map(|event| event.trim_end_matches(" late"));
        let mut shown: BTreeSet<_> = events.filter(|event| words.contains(event)).collect();
        shown.extend(
            (note.has_run && !matches!(line.action, Action::Repeat { .. })).then_some("ran"),
        );
        shown.extend(note.is_paused.then_some("paused"));
        shown.extend((is_stored && note.harm.is_some()).then_some("harm"));
        assert_eq!(
            shown,
            expected,
            "{} {:?} {note:?} in {}",
            client.name,
            line.path,
            print(app.scenario())
        );
    }
}

/// Lists edits of every kind for one client and every resource, including invalid ones.
fn edits(scenario: &Scenario, client: usize) -> Vec<Edit> {
    let mut changes = NewStep::ALL.map(ClientEdit::Add).to_vec();
    changes.extend([
        lease("renew_every", "1s"),
        lease("renew_every", "1h"),
        lease("safety_margin", "-1s"),
        lease("on_loss", "restart"),
    ]);
    for step in outline(&scenario.clients[client].steps) {
        let arguments = match step.action {
            Action::Write(_) => vec![
                StepEdit::Amount(i64::MAX),
                StepEdit::Value(String::new()),
                StepEdit::Key("k".into()),
                StepEdit::Condition(Some(Condition::EnoughLeft)),
                StepEdit::Condition(Some(Condition::NotDone)),
            ],
            Action::Repeat { .. } => [0, 1, 7, u32::MAX].map(StepEdit::Rounds).into(),
            Action::Check(_) => CheckMethod::ALL.map(StepEdit::Method).into(),
            _ => vec![StepEdit::Duration(Duration::ZERO)],
        };
        changes.extend(arguments.into_iter().map(|it| ClientEdit::Change(step.path.clone(), it)));
        changes.extend(
            [Direction::Back, Direction::Forward].map(|it| ClientEdit::Move(step.path.clone(), it)),
        );
        changes.push(ClientEdit::Remove(step.path));
    }

    let mut edits: Vec<_> = changes
        .into_iter()
        .map(|edit| Edit::Client { client, peers: peers(scenario, client), edit })
        .collect();
    for resource in 0..scenario.resources.len() {
        edits.extend(Check::ALL.map(|check| Edit::Check { resource, check }));
        edits.extend(Contents::ALL.map(|contents| Edit::Contents(resource, contents)));
        edits.extend([true, false].map(|is_on| Edit::Keys(resource, is_on)));
    }
    edits
}

fn assert_edit_is_sound(app: &App, edit: &Edit) {
    let mut edited = app.clone();
    edited.apply(Command::Edit(edit.clone()));
    if let Some(refusal) = &edited.panels.notice {
        assert!(!refusal.contains("].") && !refusal.contains("]:"), "{refusal}");
    } else if edited.scenario() != app.scenario() {
        let saved = Document::from_value(print(edited.scenario())).unwrap();
        assert_eq!(saved.scenario, **edited.scenario(), "{edit:?}");
        assert_notes_agree(&edited, 0);
        if matches!(
            edit,
            Edit::Client {
                edit: ClientEdit::Add(_) | ClientEdit::Move(..) | ClientEdit::Lease(..),
                ..
            }
        ) {
            for tab in Tab::all(app.scenario()) {
                let kept = tab.rare_keys(edited.scenario());
                assert!(
                    tab.rare_keys(app.scenario()).iter().all(|key| kept.contains(key)),
                    "{edit:?}"
                );
            }
        }
        edited.apply(Command::Undo);
    }
    assert_eq!(edited.scenario(), app.scenario(), "{edit:?}");
}

#[test]
fn every_shipped_scenario_has_true_notes_and_can_be_edited() {
    const STRIDE: usize = 11;
    let files =
        ["scenarios", "crates/verify/tests/it/programs", "crates/verify/tests/it/sentences"]
            .into_iter()
            .flat_map(walk)
            .filter(|path| path.ends_with(".json"));
    for (number, path) in files.enumerate() {
        for version in versions(&load(&path)) {
            let app = open(version.scenario);
            (0..version.scenario.clients.len()).for_each(|client| assert_notes_agree(&app, client));
            for edit in edits(app.scenario(), 0).iter().skip(number % STRIDE).step_by(STRIDE) {
                assert_edit_is_sound(&app, edit);
            }
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: proptest::test_runner::RngSeed::Fixed(0),
        failure_persistence: None,
        ..ProptestConfig::with_cases(cases(500))
    })]

    #[test]
    fn a_generated_scenario_has_true_notes_and_can_be_edited(
        scenario in scenarios(),
        client: Index,
        picks: [Index; 3],
    ) {
        let app = open(&scenario);
        (0..scenario.clients.len()).for_each(|client| assert_notes_agree(&app, client));
        let edits = edits(&scenario, client.index(scenario.clients.len()));
        for pick in picks {
            assert_edit_is_sound(&app, pick.get(&edits));
        }
    }

    #[test]
    fn moving_a_step_down_and_up_restores_the_program(scenario in scenarios()) {
        let client = &scenario.clients[0];
        let shift = |path, direction| {
            Edit::Client { client: 0, peers: Vec::new(), edit: ClientEdit::Move(path, direction) }
        };
        for step in outline(&client.steps) {
            let Some(below) = destination(client, &step.path, Direction::Forward) else { continue };
            let mut moved = scenario.clone();
            shift(step.path, Direction::Forward).apply(&mut moved).unwrap();
            shift(below, Direction::Back).apply(&mut moved).unwrap();
            prop_assert_eq!(&moved.clients[0].steps, &client.steps);
        }
    }
}
