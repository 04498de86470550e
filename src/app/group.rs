//! Other runs of a group of replicas: the same schedule with each read mode.

use crate::app::run::{Run, Shown};
use crate::app::{Edit, Path, ValueEdit};
use leaseline::id::ProcessId;
use leaseline::protocol::{ReadMode, RequestKind};
use leaseline::scenario::Scenario;
use leaseline::time::{Duration, HORIZON, Instant};
use leaseline::trace::describe;
use leaseline_draw::view::gesture::Speed;
use serde_json::Value;

/// The run in each way to read; none without a group.
pub(crate) fn ways_to_read(shown: &Shown) -> Vec<(ReadMode, Run)> {
    let all = shown.scenario.in_every_way_to_read().into_iter();
    all.filter_map(|(mode, scenario)| Some((mode, Run::of(&scenario).ok()?))).collect()
}

/// What the last read of a run cost: how many rounds of messages among replicas, and how long it took.
pub(crate) fn cost_of_reading(run: &Run) -> Option<String> {
    let group = run.report.history.group.as_ref()?;
    let read = group.reads().next_back()?;
    // The sentence above it may be about the read of another client.
    let which = match group.reads().all(|it| it.client == read.client) {
        true => "The last read".to_owned(),
        false => describe::capitalized(&format!("{}'s read", run.plan.run_info.name(read.client))),
    };
    let Some(answered) = read.answered else { return Some(format!("{which} got no answer.")) };
    let rounds = if read.asked_majority { "1 round" } else { "no round" };
    let took = describe::duration(answered.since(read.sent));
    Some(format!("{which} took {took} and {rounds}."))
}

/// The scenario with another election timeout. How long each replica waits at first goes with it, because
/// nobody waits for less than that.
pub(crate) fn with_election_timeout(shown: &Shown, new: Duration) -> Scenario {
    let mut scenario = Scenario::clone(&shown.scenario);
    let old = shown.plan().coordinator.raft().map_or(new, |group| group.election_timeout);
    if let Some(group) = &mut scenario.group {
        group.election_timeout = Some(new);
        for first in group.start.followers.iter_mut().filter_map(|it| it.first_timeout.as_mut()) {
            let longer = u128::from(first.micros()) * u128::from(new.micros());
            let scaled = longer.div_ceil(u128::from(old.micros().max(1)));
            *first = Duration::from_micros(u64::try_from(scaled).unwrap_or(u64::MAX));
        }
    }
    scenario
}

/// How many parts per million one per cent is.
pub(crate) const PERCENT: i32 = 10_000;

/// Sets a speed to so many per cent.
pub(crate) fn set_speed(speed: Speed, percent: i32) -> Edit {
    Edit::Value(path_of(speed), ValueEdit::Put((percent * PERCENT).into()))
}

/// Where a leader's handing over stands in a scenario.
fn path_of_transfer(place: usize) -> Path {
    Path::default().key("group").key("transfers").item(place)
}

/// Lets a leader hand over at another time.
pub(crate) fn move_transfer(place: usize, at: Instant) -> Edit {
    let at = at.min(Instant::ZERO + HORIZON).to_string();
    Edit::Value(path_of_transfer(place).key("at"), ValueEdit::Put(at.into()))
}

/// Removes a leader's handing over.
pub(crate) fn remove_transfer(place: usize) -> Edit {
    Edit::Value(path_of_transfer(place), ValueEdit::Remove)
}

/// Where a speed stands in a scenario.
fn path_of(speed: Speed) -> Path {
    let group = Path::default().key("group");
    match speed {
        Speed::Allowance => group.key("drift_allowance_ppm"),
        Speed::Clock(place) => group.key("replicas").item(place).key("clock").key("rate_ppm"),
    }
}

/// What is said of the value at a path, if that is a speed or when a leader hands over.
pub(super) fn group_said(scenario: &Scenario, path: &Path, value: &Value) -> Option<String> {
    let group = scenario.group.as_ref()?;
    let mut transfers = group.transfers.iter().enumerate();
    let moved = transfers.find(|(place, _)| {
        let here = path_of_transfer(*place);
        *path == here || *path == here.key("at")
    });
    if let Some((_, transfer)) = moved {
        let at = scenario.time_format().instant(transfer.at);
        return Some(format!("{} hands over to {} at {at}.", transfer.from, transfer.to));
    }
    let replicas = &group.replicas;
    let percent = value.as_i64()? / i64::from(PERCENT);
    if *path == path_of(Speed::Allowance) {
        return Some(format!("The lease allows for clocks that differ by {percent} %."));
    }
    let mut all = replicas.iter().enumerate();
    let (_, replica) = all.find(|(place, _)| *path == path_of(Speed::Clock(*place)))?;
    let way = match percent {
        0 => "exact".to_owned(),
        1.. => format!("{percent} % fast"),
        _ => format!("{} % slow", -percent),
    };
    Some(format!("{}'s clock is {way}.", replica.name))
}

/// When a replica would have just checked its lease for a read, and not yet answered, if nothing held it
/// up. A pause that begins there is the one that can make an answer stale.
pub(crate) fn after_checks(shown: &Shown, replica: ProcessId) -> Vec<Instant> {
    let Some(group) = shown.plan().coordinator.raft() else { return Vec::new() };
    let messages = shown.run().report.history.messages.iter();
    let reads = messages
        .filter(|it| it.to == replica && it.name.kind == RequestKind::Read && !it.name.reply);
    let arrived = reads.filter_map(|it| it.arrives);
    arrived.map(|at| at + group.read_time.divided_by(2)).collect()
}

/// What a way to read means, for somebody who does not know its name.
pub(crate) const fn meaning(mode: ReadMode) -> &'static str {
    match mode {
        ReadMode::ReadIndex => {
            "The leader asks a majority whether it still leads, and then answers."
        }
        ReadMode::Lease => "The leader answers at once while its lease runs, by its own clock.",
        ReadMode::LeaseWithoutClock => {
            "The leader answers at once as long as it thinks that it leads."
        }
        ReadMode::Local => "Whoever is asked answers from its own copy.",
        ReadMode::Log => "The read goes through the log, as a write does.",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::edit::new_pause;
    use crate::app::{App, Command, Edit, PauseEdit, PauseRef, Selection, process_to_disturb};
    use leaseline::property::Verdict;
    use leaseline::time::Instant;

    fn page(text: &str) -> App {
        let mut app = crate::app::page("paused-holder");
        app.apply(Command::Load(text.to_owned()));
        app
    }

    const PAUSED: &str = include_str!("../../scenarios/leader-paused.json");

    #[test]
    fn each_way_to_read_has_its_own_run() {
        let app = page(PAUSED);
        let ways = ways_to_read(app.shown());
        let verdicts: Vec<_> = ways.iter().map(|(_, run)| run.report.verdict).collect();
        use Verdict::{Safe, Violated};
        assert_eq!(verdicts, [Safe, Violated, Violated, Violated, Safe]);
        let costs: Vec<_> = ways.iter().filter_map(|(_, run)| cost_of_reading(run)).collect();
        let rounds = ["1 round", "no round", "no round", "no round", "1 round"];
        for (cost, rounds) in costs.iter().zip(rounds) {
            assert!(cost.ends_with(&format!(" and {rounds}.")), "{costs:?}");
        }
    }

    #[test]
    fn where_nobody_is_reached_that_is_the_reason_and_not_a_missing_majority() {
        let text = include_str!("../../scenarios/read-index-waits.json");
        let mut app = page(text);
        let faults = Path::default().key("faults");
        let cut_off = serde_json::json!([{ "at": "300ms", "partition": "A" }]);
        app.apply(Command::Edit(Edit::Value(faults, ValueEdit::Put(cut_off))));
        let said = &app.shown().run().report.sentence;
        assert_eq!(said, "no read was answered: reader did not reach A.");
    }

    #[test]
    fn a_new_speed_is_told_in_words() {
        let mut app = page(PAUSED);
        for (speed, percent, said) in [
            (Speed::Clock(1), 30, "B's clock is 30 % fast."),
            (Speed::Clock(1), -5, "B's clock is 5 % slow."),
            (Speed::Allowance, 20, "The lease allows for clocks that differ by 20 %."),
        ] {
            app.apply(Command::Edit(set_speed(speed, percent)));
            assert_eq!(app.document.last_change(), said);
        }
    }

    #[test]
    fn with_a_longer_election_timeout_nobody_is_elected_during_the_pause() {
        let longer = with_election_timeout(page(PAUSED).shown(), Duration::from_seconds(3));
        let run = Run::of(&longer).expect("each replica waits for longer, too");
        assert_eq!(run.report.verdict, Verdict::Safe, "{}", run.report.sentence);
    }

    #[test]
    fn a_pause_is_added_to_a_replica_is_selected_and_is_removed_again() {
        let mut app = page(PAUSED);
        let n_clients = app.scenario().clients.len();
        let first = PauseRef { client: n_clients, place: 0 };
        assert_eq!(app.selection(), Some(Selection::Pause(first)), "what matters is selected");
        let follower = n_clients + 1;
        let pause = new_pause(app.scenario(), Instant::from_micros(500_000));
        app.apply(Command::Edit(Edit::AddPause { client: follower, pause }));
        assert_eq!(app.document.last_change(), "Added a pause to B.");
        let added = Selection::Pause(PauseRef { client: follower, place: 0 });
        assert_eq!(app.selection(), Some(added));
        assert_eq!(process_to_disturb(app.selection(), app.scenario()), follower);
        let removal = added.removal().expect("a pause can be removed");
        app.apply(Command::Edit(removal));
        assert!(app.scenario().pauses(follower).is_empty());
        let pause = new_pause(app.scenario(), Instant::ZERO);
        app.apply(Command::Edit(Edit::AddPause { client: 99, pause }));
        assert!(app.panels.notice.is_some(), "nobody has that number");
    }

    /// That is when the pause of this scenario begins.
    #[test]
    fn a_read_is_checked_when_it_arrives() {
        let app = page(PAUSED);
        let leader = ProcessId(app.scenario().clients.len() as u8);
        let pauses = &app.shown().run().report.history.pauses;
        assert!(after_checks(app.shown(), leader).contains(&pauses[0].range.from));
    }

    #[test]
    fn the_pause_of_a_replica_is_moved_as_that_of_a_client() {
        let mut app = page(PAUSED);
        let replica = app.scenario().clients.len();
        let pause = PauseRef { client: replica, place: 0 };
        let shorter = PauseEdit::Length(Duration::from_millis(900));
        app.apply(Command::Edit(Edit::Pause(pause, shorter)));
        assert_eq!(app.shown().run().report.verdict, Verdict::Safe);
        assert_eq!(app.document.last_change(), "The pause of A lasts 0.9\u{a0}s.");
        app.apply(Command::Undo);
        assert_eq!(app.shown().run().report.verdict, Verdict::Violated);
    }
}
