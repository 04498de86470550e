//! Moves and event filters specific to Raft groups.
//!
//! A *move* is one injected fault. Besides pauses and crashes, replicas can suffer clock drift,
//! partitions, suspensions and leadership transfers.

use crate::explore::execute::injection_points::{Election, ProcessEvent};
use crate::explore::schedule::moves::{Move, TimedMove};
use crate::explore::schedule::options::Clocks;
use crate::guarantee::{MILLION, clock_speed};
use leaseline_engine::run::Plan;
use leaseline_engine::scenario::MAX_RATE_PPM;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::time::{Duration, Instant};

/// Returns the Raft-specific moves at the replicas' `events`. Their durations are left at zero,
/// for the caller to vary.
pub(crate) fn moves(
    plan: &Plan,
    events: &[ProcessEvent],
    elections: &[Election],
    clocks: Clocks,
) -> Vec<TimedMove> {
    let Some(group) = plan.coordinator.raft() else { return Vec::new() };
    let run_info = &plan.run_info;
    let mut moves = Vec::new();
    let mut add = |from, mv| moves.push(TimedMove { mv, from });

    // Drift lasts for the whole run, so it needs no event. Only the two extremes are tried.
    for replica in run_info.nodes() {
        let original = plan.kernel.processes[replica.index()].rate_ppm;
        let limits = rate_limits(plan, replica, clocks.drift_ppm);
        for rate_ppm in [limits.slowest_ppm, limits.fastest_ppm] {
            if rate_ppm != original {
                add(Instant::ZERO, Move::Drift { replica, original, rate_ppm });
            }
        }
    }

    let duration = Duration::ZERO;
    for &ProcessEvent { process: replica, at, .. } in events {
        let peers = || run_info.nodes().filter(move |peer| *peer != replica);
        let has_event_now =
            |peer| events.iter().any(|event| event.process == peer && event.at == at);

        add(at, Move::Isolate { replica, at, duration });
        for peer in peers() {
            // Cut a link only once if both ends have an event at this time.
            if replica < peer || !has_event_now(peer) {
                let between = [replica.min(peer), replica.max(peer)];
                add(at, Move::Cut { between, at, duration });
            }
        }
        if clocks.may_stop {
            add(at, Move::Suspend { replica, at, duration });
        }

        let latest_election = elections.iter().rfind(|election| election.at <= at);
        let is_leader = latest_election.is_some_and(|election| election.leader == replica);
        // A replica can transfer leadership only once. Replicas are numbered after the clients.
        let settings = &group.replicas[replica.index() - run_info.client_count];
        if is_leader && settings.transfer.is_none() {
            for to in peers() {
                add(at, Move::Transfer { at, from: replica, to });
            }
        }
    }
    moves
}

/// The range of a clock's rate, in parts per million relative to true time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RateLimits {
    pub(crate) slowest_ppm: i32,
    pub(crate) fastest_ppm: i32,
}

/// Returns the rates that keep a replica within `drift_ppm` of all the others.
///
/// A *speed* is the microseconds that a clock advances per second, so a clock that runs 5% fast has
/// the speed 1,050,000 and the rate 50,000.
pub(crate) fn rate_limits(plan: &Plan, replica: ProcessId, drift_ppm: u32) -> RateLimits {
    let mut slowest_peer = i64::MAX;
    let mut fastest_peer = 0;
    for peer in plan.run_info.nodes().filter(|peer| *peer != replica) {
        let speed = clock_speed(plan, peer);
        slowest_peer = slowest_peer.min(speed);
        fastest_peer = fastest_peer.max(speed);
    }

    // The greatest allowed ratio of two speeds, in millionths.
    let max_ratio = MILLION + i64::from(drift_ppm);
    // Round inward to stay within the limit.
    let min_speed = fastest_peer * MILLION / max_ratio + 1;
    let max_speed = slowest_peer * max_ratio / MILLION;

    let max_rate = i64::from(MAX_RATE_PPM);
    let to_rate = |speed: i64| (speed - MILLION).clamp(-max_rate, max_rate) as i32;
    RateLimits { slowest_ppm: to_rate(min_speed), fastest_ppm: to_rate(max_speed) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures;
    use leaseline_engine::run::compile;

    #[test]
    fn drift_uses_the_whole_allowance() {
        let scenario = fixtures::document("drift-within-allowance").scenario;
        let plan = compile(&scenario).unwrap().plan;
        let replica_a = plan.run_info.nodes().next().unwrap();
        // C is correct and B runs 5% fast. With 10% of drift, A's speed may range from 1.05 / 1.1
        // to 1.1.
        let expected = RateLimits { slowest_ppm: -45_454, fastest_ppm: 100_000 };
        assert_eq!(rate_limits(&plan, replica_a, 100_000), expected);
    }
}
