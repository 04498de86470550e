//! Compares the read modes of a Raft group.
//!
//! A *read mode* is the way the group serves reads, such as under the leader's lease or after a
//! round of messages to a quorum.

use crate::app::run::{Run, ShownScenario};
use leaseline_engine::sim::protocol::ReadMode;
use leaseline_engine::trace::describe;
use leaseline_engine::verdict::Verdict;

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
    /// Whether the run made progress, and every read was answered.
    pub progress: bool,
    /// A few words, such as "stale" or "no answer".
    pub text: String,
}

/// Sums up a run's reads in a few words.
pub(crate) fn summarize_reads(run: &Run) -> ReadSummary {
    let report = &run.report;
    if report.verdict == Verdict::Harmful {
        let is_stale = report.leader_change.iter().any(|change| !change.stale_reads.is_empty());
        let text = if is_stale { "stale" } else { "harm" }.to_owned();
        return ReadSummary { verdict: report.verdict, progress: report.progress, text };
    }
    let reads = report.history.group.iter().flat_map(|group| group.reads());
    // This is `None` if any read has no response.
    let latencies: Option<Vec<_>> =
        reads.map(|read| Some(read.completed_at?.since(read.sent_at))).collect();
    let text = match latencies.as_deref() {
        None => "no answer".to_owned(),
        Some([]) => "no reads".to_owned(),
        Some([.., last]) => format!("fresh, {}", describe::duration(*last)),
    };
    ReadSummary { verdict: report.verdict, progress: report.progress && latencies.is_some(), text }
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
    use crate::app::command::Command;
    use crate::app::edit::{Edit, Path, PauseEdit, PauseRef, ValueEdit};

    use crate::app::state::{App, page};
    use leaseline_engine::Duration;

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
            let verdict = if asks_a_quorum { Verdict::Harmless } else { Verdict::Harmful };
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
            ReadSummary {
                verdict: Verdict::Harmless,
                progress: false,
                text: "no answer".to_owned()
            }
        );
        let stale = summary("fast-follower-clock", ReadMode::Lease);
        assert_eq!(stale.verdict, Verdict::Harmful);
        assert_eq!(stale.text, "stale");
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
    fn replica_pause_is_edited_like_a_client_pause() {
        let mut app = load(PAUSED);
        let replica = app.scenario().clients.len();
        let pause = PauseRef { process: replica, index: 0 };
        let shorter = PauseEdit::Duration(Duration::from_millis(900));
        app.apply(Command::Edit(Edit::Pause(pause, shorter)));
        assert!(app.shown().run().report.is_clean());
        assert_eq!(app.document.last_change(), "A's pause lasts 0.9\u{a0}s.");
        app.apply(Command::Undo);
        assert_eq!(app.shown().run().report.verdict, Verdict::Harmful);
    }
}
