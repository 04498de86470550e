//! Moves and event filters specific to Raft groups.

use crate::analysis::explore::Clocks;
use crate::analysis::explore::moves::Move;
use crate::run::Plan;
use crate::scenario::MAX_RATE_PPM;
use crate::sim::id::ProcessId;
use crate::sim::protocol::{MessageName, Note, RaftNote, RequestKind};
use crate::sim::time::{Duration, Instant};
use crate::trace::RecordKind;

/// Returns whether a record is routine traffic between replicas. A missed heartbeat matters only
/// through the timeout it causes.
pub(super) fn is_peer_traffic(kind: &RecordKind) -> bool {
    match kind {
        RecordKind::Sent { label, .. }
        | RecordKind::Delivered { label, .. }
        | RecordKind::Lost { label, .. } => {
            MessageName::from_label(*label).kind == RequestKind::Peer
        }
        RecordKind::Note { note: Note::Raft(note), .. } => {
            matches!(note, RaftNote::Promised { .. } | RaftNote::RoundAcked { .. })
        }
        _ => false,
    }
}

/// Returns the Raft-specific moves at `points`, each with its start time. `leaders` lists each
/// leader with the time of its election.
pub(super) fn moves(
    plan: &Plan,
    points: &[(ProcessId, Instant)],
    leaders: &[(ProcessId, Instant)],
    clocks: Clocks,
) -> Vec<(Instant, Move)> {
    let Some(group) = plan.coordinator.raft() else { return Vec::new() };
    let run_info = &plan.run_info;
    let duration = Duration::ZERO;
    let mut moves = Vec::new();
    for replica in run_info.nodes() {
        let original = plan.kernel.processes[replica.index()].rate_ppm;
        let rates = rate_limits(plan, replica, clocks.drift_ppm)
            .into_iter()
            .filter(|rate| *rate != original);
        let drifts = rates.map(|rate_ppm| Move::Drift { replica, original, rate_ppm });
        moves.extend(drifts.map(|drift| (Instant::ZERO, drift)));
    }
    for &(replica, at) in points {
        moves.push((at, Move::Isolate { replica, at, duration }));
        for other in run_info.nodes().filter(|other| *other != replica) {
            // Cut a link only once if both ends have an event at this time.
            if replica < other || !points.contains(&(other, at)) {
                let between = [replica.min(other), replica.max(other)];
                moves.push((at, Move::Cut { between, at, duration }));
            }
        }
        if clocks.may_stop {
            moves.push((at, Move::Suspend { replica, at, duration }));
        }
        let leader = leaders.iter().rev().find(|(_, since)| *since <= at);
        let start = &group.replicas[replica.index() - run_info.client_count];
        if leader.is_some_and(|(node, _)| *node == replica) && start.transfer.is_none() {
            let others = run_info.nodes().filter(|node| *node != replica);
            moves.extend(others.map(|to| (at, Move::Transfer { at, from: replica, to })));
        }
    }
    moves
}

/// Returns the slowest and fastest rates that keep a replica within `drift_ppm` of all the others.
pub(super) fn rate_limits(plan: &Plan, replica: ProcessId, drift_ppm: u32) -> [i32; 2] {
    const MILLION: i64 = 1_000_000;
    let others = plan.run_info.nodes().filter(|other| *other != replica);
    let others =
        others.map(|node| MILLION + i64::from(plan.kernel.processes[node.index()].rate_ppm));
    let (slowest, fastest) =
        others.fold((i64::MAX, 0), |(low, high), rate| (low.min(rate), high.max(rate)));
    let drift = MILLION + i64::from(drift_ppm);
    // Round inward to stay within the limit.
    let low = fastest * MILLION / drift + 1;
    let high = slowest * drift / MILLION;
    let max = i64::from(MAX_RATE_PPM);
    [low, high].map(|rate| (rate - MILLION).clamp(-max, max) as i32)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::compile;
    use crate::scenario::Document;

    #[test]
    fn drift_uses_the_whole_allowance() {
        let text = include_str!(concat!(
            "../../../",
            env!("SCENARIO_DIR"),
            "/drift-within-allowance.json"
        ));
        let scenario = Document::parse(text).unwrap().scenario;
        let plan = compile(&scenario).unwrap().plan;
        let nodes: Vec<ProcessId> = plan.run_info.nodes().collect();
        // B runs 5% faster than C, and A may run 10% slower than B.
        assert_eq!(rate_limits(&plan, nodes[0], 100_000), [-45_454, 100_000]);
    }
}
