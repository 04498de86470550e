//! Property tests: the history agrees with the streaming monitors, and the event table agrees with
//! the report.
//!
//! A *grant* is a lease as the lock service sees it. A *belief* is the time during which a client
//! thinks that it holds the lock, which can outlast its grant.

use crate::app::run::Run;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::history::{ClientStatus, Grant, Operation};
use leaseline_verify::strategy::lock_scenarios;
use proptest::prelude::*;
use proptest::test_runner::TestCaseResult;

/// Returns the intervals in which `predicate` holds, sampling it at the time of each record.
fn intervals(run: &Run, predicate: impl Fn(Instant) -> bool) -> Vec<TimeRange> {
    let end = run.report.history.end;
    let mut instants: Vec<Instant> = vec![Instant::ZERO];
    instants.extend(run.trace.records.iter().map(|record| record.at).filter(|at| *at < end));
    instants.dedup();
    let ends = instants.iter().skip(1).copied().chain([end]);
    let mut ranges: Vec<TimeRange> = Vec::new();
    for (from, to) in instants.iter().copied().zip(ends).filter(|(from, _)| predicate(*from)) {
        match ranges.last_mut() {
            Some(last) if last.to == from => last.to = to,
            _ => ranges.push(TimeRange::new(from, to)),
        }
    }
    ranges
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 500, ..Default::default() })]

    #[test]
    fn history_and_monitors_agree(scenario in lock_scenarios()) {
        let run = Run::from_scenario(&scenario).expect("random scenarios are valid");
        let report = &run.report;
        let history = &report.history;
        let clients = || run.plan.run_info.clients();

        // An overlap is a time at which several clients believe that they hold the lock. A wrong
        // belief no longer counts once the client's program has finished.
        let is_finished =
            |client, at| history.activity_at(client, at).status == ClientStatus::Finished;
        let believes = |client, at| history.belief_at(client, at).is_some_and(|belief| {
            history.wrong_since(belief, at).is_none() || !is_finished(client, at)
        });
        let believer_count = |at| clients().filter(|client| believes(*client, at)).count();
        let overlaps: Vec<_> = report.overlaps.iter().map(|overlap| overlap.range).collect();
        prop_assert_eq!(intervals(&run, |at| believer_count(at) > 1), overlaps);

        // The metric adds up the time for which beliefs outlasted their leases.
        let parts = history.beliefs().flat_map(|belief| history.belief_parts(belief));
        let stale = parts.filter(|part| !part.is_correct).map(|part| part.range.duration());
        let total = stale.fold(Duration::ZERO, |sum, duration| sum + duration);
        prop_assert_eq!(total, report.metrics.believed_after_expiry);
    }

    /// Grants do not overlap even with `renewal_mode: overwrite`, which ends the holder's grant
    /// before taking the lease. Only the clients' beliefs that they hold the lock can overlap.
    #[test]
    fn no_two_grants_hold_at_the_same_time(scenario in lock_scenarios()) {
        let run = Run::from_scenario(&scenario).expect("random scenarios are valid");
        let grants = run.report.history.grants.iter();
        let mut held: Vec<TimeRange> = grants.flat_map(|grant| grant.held.clone()).collect();
        held.retain(|range| !range.is_empty());
        held.sort_by_key(|range| range.from);
        prop_assert!(held.is_sorted_by(|one, next| one.to <= next.from), "{:?}", held);
    }

    #[test]
    fn panel_and_event_table_agree_with_the_report(scenario in lock_scenarios()) {
        let run = Run::from_scenario(&scenario).expect("random scenarios are valid");
        let history = &run.report.history;
        for grant in &history.grants {
            check_grant_rows(&run, grant)?;
        }

        let has_message = |operation: &&Operation| operation.sent_record.is_some();
        for operation in history.writes.iter().chain(&history.reads).filter(has_message) {
            check_operation_row(&run, operation)?;
        }

        // At every step, the holder is the latest grant that still holds.
        for step in &run.events().steps {
            let expected = history.grants.iter().rev().find(|grant| grant.holds_at(step.at));
            let actual = history.holder_at(step.at);
            prop_assert_eq!(actual.map(|grant| grant.id), expected.map(|grant| grant.id));
        }
    }
}

/// Returns whether the event table has a row for `process` at `at` that contains `text`.
fn has_row(run: &Run, at: Instant, process: ProcessId, text: &str) -> bool {
    let rows = &run.events().rows;
    let first = rows.partition_point(|row| row.at < at);
    let mut rows_then = rows[first..].iter().take_while(|row| row.at == at);
    rows_then.any(|row| row.process == process && row.text.contains(text))
}

/// Checks that the start and every end of a grant have a row. A revived grant ends more than once.
fn check_grant_rows(run: &Run, grant: &Grant) -> TestCaseResult {
    let run_info = &run.plan.run_info;
    let name = run_info.name(grant.client);
    let granted = run.events().row_of(grant.record).expect("a grant has a row");
    let text = format!("grants {name} the lease");
    prop_assert!(granted.text.contains(&text), "{}", granted.text);

    let ends = grant.held.iter().map(|range| range.to);
    for end in ends.filter(|end| *end < run.report.history.end) {
        // In a multi-node service, any node may end the grant.
        let is_listed = run_info.nodes().any(|node| {
            has_row(run, end, node, &format!("{name}’s lease expires"))
                || has_row(run, end, node, &format!("{name}’s lease ends"))
        });
        prop_assert!(is_listed, "{} at {}", name, end);
    }
    Ok(())
}

/// Checks that a resource's decision about a read or write has a row.
fn check_operation_row(run: &Run, operation: &Operation) -> TestCaseResult {
    let verb = match operation.outcome {
        Outcome::Accepted => "accepts",
        Outcome::Rejected => "rejects",
        Outcome::Deduplicated => "recognizes",
    };
    let client = run.plan.run_info.name(operation.client);
    let noun = if operation.is_write { "write" } else { "read" };
    let text = format!("{verb} {client}’s {noun}");
    prop_assert!(has_row(run, operation.decided_at, operation.resource, &text));
    Ok(())
}
