//! A run's history on random runs: it agrees with the monitors, which see each record once and
//! store nothing, and the page's event table tells what the report says.

use crate::app::Run;
use crate::app::event::Decided;
use leaseline::id::ProcessId;
use leaseline::kernel::Thread;
use leaseline::protocol::Outcome;
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline::trace::history::{Doing, Operation};
use proptest::prelude::*;

use leaseline_verify::strategy::lock_scenarios;

/// Where something is so, asked once between every two instants at which anything happens.
fn intervals(run: &Run, is_so: impl Fn(Instant) -> bool) -> Vec<TimeRange> {
    let end = run.report.history.end;
    let mut instants: Vec<Instant> = vec![Instant::ZERO];
    instants.extend(run.trace.records.iter().map(|record| record.at).filter(|at| *at < end));
    instants.dedup();
    let ends = instants.iter().skip(1).copied().chain([end]);
    let mut found: Vec<TimeRange> = Vec::new();
    for (from, to) in instants.iter().copied().zip(ends).filter(|(from, _)| is_so(*from)) {
        match found.last_mut() {
            Some(last) if last.to == from => last.to = to,
            _ => found.push(TimeRange::new(from, to)),
        }
    }
    found
}

/// Whether a client's worker could run: it is there, and no pause stops it.
fn can_work(run: &Run, client: ProcessId, at: Instant) -> bool {
    let (run_info, history) = (&run.plan.run_info, &run.report.history);
    let is_frozen = history.pauses_of(client).any(|pause| {
        let info = &run_info.pauses[usize::from(pause.pause)];
        pause.range.contains(at) && info.slices.is_none() && info.scope != Thread::Renewer
    });
    let doing = history.activity_at(client, at).doing;
    !is_frozen && !matches!(doing, Doing::Down | Doing::Exited(_))
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 500, ..Default::default() })]

    #[test]
    fn history_and_monitors_agree(scenario in lock_scenarios()) {
        let run = Run::of(&scenario).expect("random scenarios are valid");
        let (report, history) = (&run.report, &run.report.history);
        let clients = || run.plan.run_info.clients();
        let believe = |at| clients().filter(|it| history.belief_at(*it, at).is_some()).count();
        let overlaps: Vec<_> = report.overlaps.iter().map(|overlap| overlap.range).collect();
        prop_assert_eq!(intervals(&run, |at| believe(at) > 1), overlaps);
        let unavailable = intervals(&run, |at| {
            let mut holding = history.grants.iter().filter(|grant| grant.holds_at(at));
            let works = holding.any(|grant| can_work(&run, grant.client, at));
            !works && clients().any(|client| history.waits_at(client, at))
        });
        prop_assert_eq!(&unavailable, &report.unavailable);
        let wrong = history.beliefs().flat_map(|belief| history.belief_parts(belief));
        let wrong = wrong.filter(|(_, is_right)| !is_right).map(|(range, _)| range.length());
        let wrong = wrong.fold(Duration::ZERO, |sum, length| sum + length);
        prop_assert_eq!(wrong, report.metrics.believed_after_expiry);
    }

    /// Also with `renew_as: overwrite`, which takes the lease from whoever holds it: there the
    /// holder's grant ends first. That two clients *believe* at the same time is another matter.
    #[test]
    fn no_two_grants_hold_at_the_same_time(scenario in lock_scenarios()) {
        let run = Run::of(&scenario).expect("random scenarios are valid");
        let grants = run.report.history.grants.iter();
        let mut held: Vec<TimeRange> = grants.flat_map(|grant| grant.held.clone()).collect();
        held.retain(|range| !range.is_empty());
        held.sort_by_key(|range| range.from);
        prop_assert!(held.is_sorted_by(|one, next| one.to <= next.from), "{:?}", held);
    }

    #[test]
    fn panel_and_event_table_agree_with_the_report(scenario in lock_scenarios()) {
        let run = Run::of(&scenario).expect("random scenarios are valid");
        let (run_info, history) = (&run.plan.run_info, &run.report.history);
        let told = |at: Instant, process: ProcessId, text: String| {
            let text = text.replace('\'', "’");
            let rows = &run.events().rows;
            let rows = &rows[rows.partition_point(|row| row.at < at)..];
            let mut now = rows.iter().take_while(|row| row.at == at);
            now.any(|row| row.process == process && row.text.contains(&text))
        };
        for grant in &history.grants {
            let name = run_info.name(grant.client);
            let granted = run.events().row_of(grant.record).expect("a grant has a row");
            prop_assert_eq!(granted.decision, Some(Decided::Granted));
            let text = format!("grants {name} the lease");
            prop_assert!(granted.text.contains(&text), "{}", granted.text);
            for over in grant.held.iter().map(|range| range.to).filter(|over| *over < history.end) {
                // With several nodes that each grant, it may be another node that ends it.
                let is_told = run_info.nodes().any(|node| {
                    told(over, node, format!("{name}'s lease expires"))
                        || told(over, node, format!("{name}'s lease ends"))
                });
                prop_assert!(is_told, "{} at {}", name, over);
            }
        }
        let at_resource = |it: &&Operation| it.sent_record.is_some();
        for operation in history.writes.iter().chain(&history.reads).filter(at_resource) {
            let verb = match operation.outcome {
                Outcome::Accepted => "accepts",
                Outcome::Rejected => "refuses",
                Outcome::Deduplicated => "recognizes",
            };
            let client = run_info.name(operation.client);
            let text = format!("{verb} {client}'s {}", if operation.is_write { "write" } else { "read" });
            prop_assert!(told(operation.decided, operation.resource, text));
            // What the panel shows of a resource at that instant is the last thing decided then.
            let last = history.last_operation_at(operation.resource, operation.decided);
            prop_assert_eq!(last.map(|last| last.decided), Some(operation.decided));
            let fence = history.fence_at(operation.resource, operation.decided);
            prop_assert_eq!(fence.map(|it| it.highest), last.map(|it| it.highest_after));
        }
        for step in &run.events().steps {
            let holds = history.grants.iter().rev().find(|grant| grant.holds_at(step.at));
            let shown = history.holder_at(step.at);
            prop_assert_eq!(shown.map(|it| it.ordinal), holds.map(|it| it.ordinal));
        }
    }
}
