//! Edits and read mode comparisons for a Raft group.
//!
//! A *read mode* is the way the group serves reads, such as under the leader's lease or after a
//! round of messages to a quorum. The edits change the scenario's JSON by path.

use crate::app::run::{Run, ShownScenario};
use crate::app::{Edit, Path, ValueEdit};
use leaseline::check::Verdict;
use leaseline::scenario::{Scenario, Transfer};
use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::{ReadMode, RequestKind};
use leaseline::sim::time::{Duration, HORIZON, Instant};
use leaseline::trace::describe;
use serde_json::Value;
use std::ops::RangeInclusive;

/// Runs the scenario once per read mode. The result is empty if the scenario has no Raft group.
/// A mode in which the scenario is invalid is left out.
pub(crate) fn read_mode_runs(shown: &ShownScenario) -> Vec<(ReadMode, Run)> {
    let scenarios = shown.scenario.with_each_read_mode().into_iter();
    scenarios
        .filter_map(|(mode, scenario)| Some((mode, Run::from_scenario(&scenario).ok()?)))
        .collect()
}

/// The outcome of a run's reads.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ReadSummary {
    pub verdict: Verdict,
    /// A few words, such as "stale" or "no answer".
    pub text: String,
}

/// Sums up a run's reads in a few words. A run that leaves a read unanswered counts as degraded.
pub(crate) fn summarize_reads(run: &Run) -> ReadSummary {
    let report = &run.report;
    if report.verdict == Verdict::Violated {
        let is_stale = report.leader_change.iter().any(|change| !change.stale_reads.is_empty());
        let text = if is_stale { "stale" } else { "harm" }.to_owned();
        return ReadSummary { verdict: Verdict::Violated, text };
    }
    let reads = report.history.group.iter().flat_map(|group| group.reads());
    // This is `None` if any read has no response.
    let latencies: Option<Vec<_>> =
        reads.map(|read| Some(read.completed_at?.since(read.sent_at))).collect();
    match latencies.as_deref() {
        None => ReadSummary { verdict: Verdict::Degraded, text: "no answer".to_owned() },
        Some([]) => ReadSummary { verdict: report.verdict, text: "no reads".to_owned() },
        Some([.., last]) => ReadSummary {
            verdict: report.verdict,
            text: format!("fresh, {}", describe::duration(*last)),
        },
    }
}

/// Describes the latency of the last read and whether it needed a quorum round.
pub(crate) fn describe_read_cost(run: &Run) -> Option<String> {
    let group = run.report.history.group.as_ref()?;
    let read = group.reads().next_back()?;
    // With several readers, name the client, since the verdict may be about another client's read.
    let subject = if group.reads().all(|other| other.client == read.client) {
        "The last read".to_owned()
    } else {
        format!("{}'s read", run.plan.run_info.name(read.client))
    };
    let Some(completed_at) = read.completed_at else {
        return Some(format!("{subject} got no response."));
    };
    let rounds = if read.quorum_confirmed { "1 quorum round" } else { "no quorum round" };
    let latency = describe::duration(completed_at.since(read.sent_at));
    Some(format!("{subject} took {latency} and {rounds}."))
}

/// Returns the scenario with a new election timeout. The followers' first timeouts are scaled to
/// match, because they must not be shorter than the election timeout.
pub(crate) fn with_election_timeout(shown: &ShownScenario, new: Duration) -> Scenario {
    let mut scenario = Scenario::clone(&shown.scenario);
    let old = shown.plan().coordinator.raft().map_or(new, |group| group.election_timeout);
    if let Some(group) = &mut scenario.group {
        group.election_timeout = Some(new);
        for follower in &mut group.start.followers {
            let Some(timeout) = &mut follower.first_timeout else { continue };
            // timeout × new / old, rounded up. The product can overflow 64 bits.
            let product = u128::from(timeout.micros()) * u128::from(new.micros());
            let scaled = product.div_ceil(u128::from(old.micros().max(1)));
            *timeout = Duration::from_micros(u64::try_from(scaled).unwrap_or(u64::MAX));
        }
    }
    scenario
}

/// A Raft group setting that is expressed as a relative clock rate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RateSetting {
    /// The clock drift that the lease tolerates.
    Allowance,
    /// The clock rate of the replica at this index.
    Clock(usize),
}

impl RateSetting {
    /// Returns the allowed values, in percent.
    pub(crate) const fn percent_range(self) -> RangeInclusive<i32> {
        match self {
            Self::Allowance => 0..=50,
            Self::Clock(_) => -50..=50,
        }
    }
}

/// One percent, in parts per million.
pub(crate) const PPM_PER_PERCENT: i32 = 10_000;

fn transfer_path(index: usize) -> Path {
    Path::default().key("group").key("transfers").item(index)
}

/// Returns the edit that sets how the group serves reads.
pub(crate) fn set_read_mode(mode: ReadMode) -> Edit {
    Edit::Value(Path::default().key("group").key("reads"), ValueEdit::Put(mode.keyword().into()))
}

/// Returns the edit that reschedules a leader transfer.
pub(crate) fn move_transfer(index: usize, at: Instant) -> Edit {
    let at = at.min(Instant::ZERO + HORIZON).to_string();
    Edit::Value(transfer_path(index).key("at"), ValueEdit::Put(at.into()))
}

/// Returns the edit that removes a leader transfer.
pub(crate) fn remove_transfer(index: usize) -> Edit {
    Edit::Value(transfer_path(index), ValueEdit::Remove)
}

fn rate_path(setting: RateSetting) -> Path {
    let group = Path::default().key("group");
    match setting {
        RateSetting::Allowance => group.key("drift_allowance_ppm"),
        RateSetting::Clock(index) => group.key("replicas").item(index).key("clock").key("rate_ppm"),
    }
}

/// Describes an edit to a clock rate, the drift allowance or a leader transfer.
pub(in crate::app) fn describe_group_edit(
    scenario: &Scenario,
    path: &Path,
    value: &Value,
) -> Option<String> {
    let group = scenario.group.as_ref()?;
    for (index, transfer) in group.transfers.iter().enumerate() {
        if *path == transfer_path(index) || *path == transfer_path(index).key("at") {
            let at = scenario.time_format().instant(transfer.at);
            let Transfer { from, to, .. } = transfer;
            return Some(format!("{from} transfers leadership to {to} at {at}."));
        }
    }

    let percent = value.as_i64()? / i64::from(PPM_PER_PERCENT);
    if *path == rate_path(RateSetting::Allowance) {
        return Some(format!("The lease allows for clocks that differ by {percent}%."));
    }

    let mut replicas = group.replicas.iter().enumerate();
    let (_, replica) =
        replicas.find(|(index, _)| *path == rate_path(RateSetting::Clock(*index)))?;
    let drift = match percent {
        0 => "exact".to_owned(),
        1.. => format!("{percent}% fast"),
        _ => format!("{}% slow", -percent),
    };
    Some(format!("{}'s clock is {drift}.", replica.name))
}

/// Returns, for each read, an instant between the replica's lease check and its response, assuming
/// no pause. A pause that starts there can make the response stale.
pub(crate) fn lease_check_instants(shown: &ShownScenario, replica: ProcessId) -> Vec<Instant> {
    let Some(group) = shown.plan().coordinator.raft() else { return Vec::new() };
    let messages = shown.run().report.history.messages.iter();
    let reads = messages.filter(|message| {
        message.to == replica && message.name.kind == RequestKind::Read && !message.name.reply
    });
    // The replica checks its lease when a read arrives, and responds `read_time` later.
    let arrivals = reads.filter_map(|message| message.arrives_at);
    arrivals.map(|at| at + group.read_time.divided_by(2)).collect()
}

/// Explains a read mode in one sentence.
pub(crate) const fn describe_read_mode(mode: ReadMode) -> &'static str {
    match mode {
        ReadMode::ReadIndex => {
            "The leader confirms its leadership with a majority before it responds."
        }
        ReadMode::Lease => "The leader responds immediately if its clock says its lease is valid.",
        ReadMode::LeaseWithoutClock => {
            "The leader responds immediately as long as it thinks it is the leader."
        }
        ReadMode::Local => "Any replica responds from its own copy.",
        ReadMode::Log => "The read goes through the log, like a write.",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{App, Command, Edit, PauseEdit, PauseRef, page};

    fn load(text: &str) -> App {
        let mut app = page("paused-holder");
        app.apply(Command::Load(text.to_owned()));
        app
    }

    /// The leader, A, is paused between its lease check and its response, and is replaced.
    const PAUSED: &str = include_str!("../../../scenarios/leader-paused.json");

    #[test]
    fn each_read_mode_has_its_own_run() {
        let app = load(PAUSED);
        let runs = read_mode_runs(app.shown());
        assert_eq!(runs.len(), ReadMode::ALL.len());
        for (mode, run) in runs {
            let asks_a_quorum = matches!(mode, ReadMode::ReadIndex | ReadMode::Log);
            let verdict = if asks_a_quorum { Verdict::Safe } else { Verdict::Violated };
            assert_eq!(run.report.verdict, verdict, "{mode:?}");

            let rounds = if asks_a_quorum { "1 quorum round" } else { "no quorum round" };
            let cost = describe_read_cost(&run).expect("the scenario has a read");
            assert!(cost.ends_with(&format!(" and {rounds}.")), "{mode:?}: {cost}");
        }
    }

    #[test]
    fn summary_tells_stale_unanswered_and_fresh_reads_apart() {
        let summary = |name, wanted: ReadMode| {
            let runs = read_mode_runs(page(name).shown());
            let (_, run) = runs.iter().find(|(mode, _)| *mode == wanted).expect("every mode runs");
            summarize_reads(run)
        };
        let unanswered = summary("fast-follower-clock", ReadMode::ReadIndex);
        assert_eq!(
            unanswered,
            ReadSummary { verdict: Verdict::Degraded, text: "no answer".to_owned() }
        );
        let stale = summary("fast-follower-clock", ReadMode::Lease);
        assert_eq!(stale, ReadSummary { verdict: Verdict::Violated, text: "stale".to_owned() });
        let text = summary("read-index-waits", ReadMode::ReadIndex).text;
        assert!(text.starts_with("fresh, 83"), "{text}");
    }

    #[test]
    fn reports_an_unreachable_replica_instead_of_a_missing_quorum() {
        let text = include_str!("../../../scenarios/read-index-waits.json");
        let mut app = load(text);
        let faults = Path::default().key("faults");
        let partition = serde_json::json!([{ "at": "300ms", "partition": "A" }]);
        app.apply(Command::Edit(Edit::Value(faults, ValueEdit::Put(partition))));
        let sentence = app.shown().run().report.headline.to_string();
        assert_eq!(sentence, "No read was answered. reader could not reach A.");
    }

    #[test]
    fn describes_clock_rate_edits() {
        let mut app = load(PAUSED);
        for (setting, percent, sentence) in [
            (RateSetting::Clock(1), 30, "B's clock is 30% fast."),
            (RateSetting::Clock(1), -5, "B's clock is 5% slow."),
            (RateSetting::Allowance, 20, "The lease allows for clocks that differ by 20%."),
        ] {
            app.apply(Command::Edit(Edit::Value(
                rate_path(setting),
                ValueEdit::Put((percent * PPM_PER_PERCENT).into()),
            )));
            assert_eq!(app.document.last_change(), sentence);
        }
    }

    #[test]
    fn longer_election_timeout_prevents_an_election_during_the_pause() {
        let scenario = with_election_timeout(load(PAUSED).shown(), Duration::from_seconds(3));
        let run = Run::from_scenario(&scenario).expect("first timeouts are scaled");
        assert_eq!(run.report.verdict, Verdict::Safe, "{}", run.report.headline);
    }

    /// The scenario's pause starts right after the lease check.
    #[test]
    fn a_read_is_checked_when_it_arrives() {
        let app = load(PAUSED);
        // The leader is the first replica, and replicas are numbered after the clients.
        let leader = ProcessId(app.scenario().clients.len() as u8);
        let pauses = &app.shown().run().report.history.pauses;
        assert!(lease_check_instants(app.shown(), leader).contains(&pauses[0].range.from));
    }

    #[test]
    fn replica_pause_is_edited_like_a_client_pause() {
        let mut app = load(PAUSED);
        let replica = app.scenario().clients.len();
        let pause = PauseRef { process: replica, index: 0 };
        let shorter = PauseEdit::Duration(Duration::from_millis(900));
        app.apply(Command::Edit(Edit::Pause(pause, shorter)));
        assert_eq!(app.shown().run().report.verdict, Verdict::Safe);
        assert_eq!(app.document.last_change(), "A's pause lasts 0.9\u{a0}s.");
        app.apply(Command::Undo);
        assert_eq!(app.shown().run().report.verdict, Verdict::Violated);
    }
}
