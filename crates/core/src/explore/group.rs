//! What can happen to a group of replicas besides pauses and crashes: links are cut, clocks stand still
//! or drift, a leader hands over.

use crate::explore::base::Base;
use crate::explore::{Clocks, Move};
use crate::id::ProcessId;
use crate::kernel::{FaultKind, FaultSetup};
use crate::protocol::{MessageName, Note, RaftNote, RequestKind};
use crate::scenario::{
    Coordinator, Cut, Fault, MAX_RATE_PPM, Pause, PauseStart, Plan, Scenario, Transfer,
};
use crate::time::{Duration, Instant};
use crate::trace::{RunInfo, What, words};

/// Something that happens to a group of replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GroupMove {
    /// The link between two replicas is cut.
    Cut { between: [ProcessId; 2], at: Instant, length: Duration },
    /// All links of a replica to the others are cut. Clients still reach it.
    CutOff { replica: ProcessId, at: Instant, length: Duration },
    /// A replica is paused, and its clock stands still meanwhile.
    Suspend { replica: ProcessId, at: Instant, length: Duration },
    /// A replica's clock runs faster than true time by so many parts per million.
    Drift { replica: ProcessId, was: i32, rate_ppm: i32 },
    /// A leader is told to hand its leadership over.
    Transfer { at: Instant, from: ProcessId, to: ProcessId },
}

impl GroupMove {
    /// The time that it adds. A clock that drifts counts by what it gains or loses in a second.
    pub(super) const fn added(self) -> Duration {
        match self {
            Self::Drift { was, rate_ppm, .. } => {
                Duration::from_micros(was.abs_diff(rate_ppm) as u64)
            }
            Self::Transfer { .. } => Duration::ZERO,
            Self::Cut { length, .. }
            | Self::CutOff { length, .. }
            | Self::Suspend { length, .. } => length,
        }
    }

    pub(super) const fn length(self) -> Option<Duration> {
        match self {
            Self::Drift { .. } | Self::Transfer { .. } => None,
            Self::Cut { length, .. }
            | Self::CutOff { length, .. }
            | Self::Suspend { length, .. } => Some(length),
        }
    }

    pub(super) const fn lasting(mut self, new: Duration) -> Self {
        match &mut self {
            Self::Cut { length, .. }
            | Self::CutOff { length, .. }
            | Self::Suspend { length, .. } => *length = new,
            Self::Drift { .. } | Self::Transfer { .. } => {}
        }
        self
    }

    /// Links fail every day; clocks that run wrong are rarer.
    pub(super) const fn rarity(self) -> u8 {
        match self {
            Self::Cut { .. } | Self::CutOff { .. } => 0,
            Self::Transfer { .. } => 1,
            Self::Suspend { .. } | Self::Drift { .. } => 2,
        }
    }

    /// Makes the same change to a scenario.
    pub(super) fn edit(self, scenario: &mut Scenario, run_info: &RunInfo) {
        let name = |process| run_info.name(process).into();
        match self {
            Self::Cut { at, length, .. } | Self::CutOff { at, length, .. } => {
                let faults = self.links(run_info).map(|[one, other]| Fault::Partition {
                    cut: Cut::Between([name(one), name(other)]),
                    at,
                    length: Some(length),
                });
                scenario.faults.extend(faults);
            }
            Self::Suspend { replica, at, length } => {
                let pause = Pause {
                    start: PauseStart::At(at),
                    length,
                    stops_clock: Some(true),
                    ..Pause::default()
                };
                scenario
                    .pauses_mut(replica.index())
                    .into_iter()
                    .for_each(|it| it.push(pause.clone()));
            }
            Self::Drift { replica, rate_ppm, .. } => {
                let place = replica.index() - run_info.n_clients;
                if let Some(group) = &mut scenario.group {
                    group.replicas[place].clock.rate_ppm = Some(rate_ppm);
                }
            }
            Self::Transfer { at, from, to } => {
                if let Some(group) = &mut scenario.group {
                    group.transfers.push(Transfer { at, from: name(from), to: name(to) });
                }
            }
        }
    }

    /// The links that it cuts.
    fn links(self, run_info: &RunInfo) -> impl Iterator<Item = [ProcessId; 2]> + use<> {
        let (one, only) = match self {
            Self::Cut { between: [one, other], .. } => (Some(one), Some(other)),
            Self::CutOff { replica, .. } => (Some(replica), None),
            _ => (None, None),
        };
        let others = run_info.nodes().filter(move |it| only.is_none_or(|only| only == *it));
        others.filter_map(move |other| one.filter(|one| *one != other).map(|one| [one, other]))
    }

    /// What one does to make it happen.
    pub(super) fn change(self, run_info: &RunInfo) -> String {
        let name = |process| run_info.name(process);
        let length = words::duration(self.length().unwrap_or_default());
        match self {
            Self::Cut { between: [one, other], at, .. } => {
                let (one, other, at) = (name(one), name(other), run_info.time.instant(at));
                format!("cut the link between {one} and {other} for {length} at {at}")
            }
            Self::CutOff { replica, at, .. } => {
                let (replica, at) = (name(replica), run_info.time.instant(at));
                format!("cut {replica} off from the other replicas for {length} at {at}")
            }
            Self::Suspend { replica, at, .. } => {
                let (replica, at) = (name(replica), run_info.time.instant(at));
                format!("suspend {replica} and its clock for {length} at {at}")
            }
            Self::Drift { replica, rate_ppm, .. } => {
                let tenths = rate_ppm.unsigned_abs().div_ceil(1000);
                let percent = format!("{}.{}", tenths / 10, tenths % 10);
                let percent = percent.trim_end_matches(".0");
                let word = if rate_ppm < 0 { "slow" } else { "fast" };
                format!("let {}'s clock run {percent} % {word}", name(replica))
            }
            Self::Transfer { at, from, to } => {
                format!(
                    "have {} hand over to {} at {}",
                    name(from),
                    name(to),
                    run_info.time.instant(at)
                )
            }
        }
    }
}

impl Base {
    /// Makes the change to the plan.
    pub(super) fn add_to_group(&mut self, one: GroupMove) {
        let first = self.plan.run_info.n_clients;
        match one {
            GroupMove::Cut { at, length, .. } | GroupMove::CutOff { at, length, .. } => {
                for [one, other] in one.links(&self.plan.run_info) {
                    let kind = FaultKind::Cut(vec![(one, other), (other, one)]);
                    self.fault(FaultSetup { at, length: Some(length), kind });
                }
            }
            GroupMove::Suspend { replica, at, length } => {
                self.pause(replica, crate::explore::Start::At(at), length, true);
            }
            GroupMove::Drift { replica, rate_ppm, .. } => {
                self.plan.kernel.processes[replica.index()].rate_ppm = rate_ppm;
            }
            GroupMove::Transfer { at, from, to } => {
                if let Coordinator::Raft(group) = &mut self.plan.coordinator {
                    group.replicas[from.index() - first].transfer = Some((at, to));
                }
            }
        }
    }
}

/// What replicas do all the time: they call each other and answer. A call that is missed counts by what
/// comes of it, and when that is, the timers tell.
pub(super) fn is_routine(what: &What) -> bool {
    match what {
        What::Sent { label, .. } | What::Delivered { label, .. } | What::Lost { label, .. } => {
            MessageName::from_label(*label).kind == RequestKind::Peer
        }
        What::Note { note: Note::Raft(note), .. } => {
            matches!(note, RaftNote::Promised { .. } | RaftNote::RoundAcked { .. })
        }
        _ => false,
    }
}

/// The moves that disturb a group, each with the instant of what it disturbs. Something happens to
/// replicas at `occasions`; `leaders` says who leads from when on.
pub(super) fn moves(
    plan: &Plan,
    occasions: &[(ProcessId, Instant)],
    leaders: &[(ProcessId, Instant)],
    clocks: Clocks,
) -> Vec<(Instant, Move)> {
    let Some(group) = plan.coordinator.raft() else { return Vec::new() };
    let (run_info, length) = (&plan.run_info, Duration::ZERO);
    let mut moves = Vec::new();
    for replica in run_info.nodes() {
        let was = plan.kernel.processes[replica.index()].rate_ppm;
        let rates = rates(plan, replica, clocks.drift_ppm).into_iter().filter(|rate| *rate != was);
        let drifts = rates.map(|rate_ppm| GroupMove::Drift { replica, was, rate_ppm });
        moves.extend(drifts.map(|it| (Instant::ZERO, it)));
    }
    for &(replica, at) in occasions {
        moves.push((at, GroupMove::CutOff { replica, at, length }));
        for other in run_info.nodes().filter(|other| *other != replica) {
            // What happens at both ends is one occasion.
            if replica < other || !occasions.contains(&(other, at)) {
                let between = [replica.min(other), replica.max(other)];
                moves.push((at, GroupMove::Cut { between, at, length }));
            }
        }
        if clocks.may_stop {
            moves.push((at, GroupMove::Suspend { replica, at, length }));
        }
        let leader = leaders.iter().rev().find(|(_, since)| *since <= at);
        let start = &group.replicas[replica.index() - run_info.n_clients];
        if leader.is_some_and(|(it, _)| *it == replica) && start.transfer.is_none() {
            let others = run_info.nodes().filter(|it| *it != replica);
            moves.extend(others.map(|to| (at, GroupMove::Transfer { at, from: replica, to })));
        }
    }
    moves.into_iter().map(|(at, one)| (at, Move::Group(one))).collect()
}

/// How slow and how fast a replica's clock can run, so that no clock gains more on another.
fn rates(plan: &Plan, replica: ProcessId, drift_ppm: u32) -> [i32; 2] {
    const MILLION: i64 = 1_000_000;
    let others = plan.run_info.nodes().filter(|other| *other != replica);
    let others = others.map(|it| MILLION + i64::from(plan.kernel.processes[it.index()].rate_ppm));
    let (slowest, fastest) =
        others.fold((i64::MAX, 0), |(low, high), it| (low.min(it), high.max(it)));
    let drift = MILLION + i64::from(drift_ppm);
    // Rounded towards the others.
    let (low, high) = (fastest * MILLION / drift + 1, slowest * drift / MILLION);
    let most = i64::from(MAX_RATE_PPM);
    [low, high].map(|rate| (rate - MILLION).clamp(-most, most) as i32)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::explore::Bounds;
    use crate::explore::families::families;
    use crate::explore::runner::Runner;
    use crate::scenario::{Document, compile, simulate};

    #[test]
    fn a_move_on_the_plan_gives_the_same_run_as_the_edited_scenario() {
        let text = include_str!("../../../../scenarios/leader-paused.json");
        let scenario = Document::parse(text).expect("it is valid").scenario;
        let mut base = Base::new(scenario.clone()).expect("it can be run");
        let usual = Bounds::usual(&scenario).expect("it can be run");
        let bounds = Bounds { clocks: Clocks::BAD, ..usual };
        let all = families(&mut Runner::default(), &mut base, &[], Instant::ZERO, &bounds);
        let mut kinds = BTreeSet::new();
        for family in all.iter().step_by(all.len() / 100 + 1).chain(all.iter().rev().take(6)) {
            let one = family.first.lasting(700_000);
            if let Move::Group(one) = one {
                kinds.insert(format!("{:?}", std::mem::discriminant(&one)));
            }
            let edited = compile(&base.edited(&[one])).expect("it is valid").plan;
            base.apply(&[one]);
            assert!(simulate(&base.plan) == simulate(&edited), "{one:?}");
        }
        assert_eq!(kinds.len(), 5, "not every kind of move was tried");
    }

    #[test]
    fn clocks_are_as_far_apart_as_they_may_be() {
        let text = include_str!("../../../../scenarios/drift-within-allowance.json");
        let scenario = Document::parse(text).expect("it is valid").scenario;
        let plan = compile(&scenario).expect("it can be run").plan;
        let nodes: Vec<ProcessId> = plan.run_info.nodes().collect();
        // B gains 5 % on C, and A may lose 10 % on B.
        assert_eq!(rates(&plan, nodes[0], 100_000), [-45_454, 100_000]);
    }
}
