//! Generates random Raft schedules and checks their safety properties and linearizability.

use std::ops::Range;

use fastrand::Rng;
use leaseline::check::{FindingId, is_linearizable};
use leaseline::report::Report;
use leaseline::run::{Plan, Simulator, compile};
use leaseline::scenario::{
    Action, Client, Clock, Cut, Fault, Group, GroupStart, Network, Node, Pause, PauseStart,
    Scenario, Step, Transfer, Write,
};
use leaseline::sim::id::ProcessId;
use leaseline::sim::kernel::MessageFault;
use leaseline::sim::protocol::{
    Command, LeaseOverrides, LogEntry, MessageName, Note, RaftNote, ReadMode, ReplicaRole,
    RequestKind, SafetyRule,
};
use leaseline::sim::time::{Duration, Instant};
use leaseline::trace::{RecordKind, Trace};

/// The clock drift that leader leases tolerate.
const ALLOWANCE_PPM: usize = 100_000;

/// The leader lease assumptions that a schedule may violate.
#[derive(Clone, Debug, Default)]
pub struct DroppedAssumptions {
    /// Lets clocks drift by more than the allowance.
    pub bounded_drift: bool,
    /// Lets a pause stop the clock, as suspending a virtual machine does.
    pub running_clocks: bool,
    /// The safety rules to disable.
    pub rules: Vec<SafetyRule>,
}

fn millis(rng: &mut Rng, range: Range<u64>) -> Duration {
    Duration::from_millis(rng.u64(range))
}

fn instant(rng: &mut Rng) -> Instant {
    Instant::ZERO + millis(rng, 0..END_MS - 500)
}

/// The duration of a schedule.
const END_MS: u64 = 5000;

const NAMES: [&str; 5] = ["A", "B", "C", "D", "E"];

/// Generates a scenario with pauses, crashes, partitions, slow links and clock drift.
pub fn scenario(rng: &mut Rng, read_mode: ReadMode, dropped: &DroppedAssumptions) -> Scenario {
    let names = if rng.usize(..3) == 0 { &NAMES[..] } else { &NAMES[..3] };
    let name = |rng: &mut Rng| names[rng.usize(..names.len())].into();
    let distinct_pair = |rng: &mut Rng| {
        let left = rng.usize(..names.len());
        let right = (left + 1 + rng.usize(..names.len() - 1)) % names.len();
        [names[left].into(), names[right].into()]
    };
    let max_rate_ppm = if dropped.bounded_drift { 4 * ALLOWANCE_PPM } else { ALLOWANCE_PPM };
    let node = |rng: &mut Rng, name: &str| {
        let rate_ppm = Some(rng.usize(..=max_rate_ppm) as i32).filter(|_| rng.bool());
        let pause = |rng: &mut Rng| Pause {
            start: PauseStart::At(instant(rng)),
            duration: millis(rng, 1..2500),
            stops_clock: Some(true).filter(|_| dropped.running_clocks && rng.bool()),
            ..Pause::default()
        };
        let pause_count = rng.usize(..5) / 2;
        Node {
            name: name.into(),
            clock: Clock { rate_ppm, ..Clock::default() },
            pauses: (0..pause_count).map(|_| pause(rng)).collect(),
        }
    };
    let replicas = names.iter().map(|name| node(rng, name)).collect();
    let leader = Some(names[0].into()).filter(|_| rng.usize(..4) > 0);
    let [from, to] = distinct_pair(rng);
    let transfer = Transfer { at: instant(rng), from, to };
    let group = Group {
        replicas,
        reads: Some(read_mode),
        disabled_rules: dropped.rules.clone(),
        start: GroupStart { leader, ..GroupStart::default() },
        transfers: (0..rng.usize(..2)).map(|_| transfer.clone()).collect(),
        ..Group::default()
    };
    let mut faults = Vec::new();
    for _ in 0..rng.usize(..4) {
        let at = instant(rng);
        let duration = Some(millis(rng, 1..3000));
        faults.push(match rng.usize(..6) {
            0 => Fault::Slow {
                between: distinct_pair(rng),
                one_way: millis(rng, 1..700),
                at,
                duration,
            },
            1 => {
                let [from, to] = distinct_pair(rng);
                Fault::Partition { cut: Cut::OneWay { from, to }, at, duration }
            }
            2 | 3 => Fault::Partition { cut: Cut::Between(distinct_pair(rng)), at, duration },
            4 => Fault::Partition { cut: Cut::All(name(rng)), at, duration },
            _ => Fault::Crash { process: name(rng), restart_after: duration, at },
        });
    }
    let clients = ["P", "Q", "R"].map(|client| Client {
        name: client.into(),
        connects_to: Some(name(rng)),
        lease: LeaseOverrides {
            request_timeout: Some(Some(Duration::from_millis(600))),
            retries: Some(2),
            ..LeaseOverrides::default()
        },
        steps: steps(rng, client),
        ..Client::default()
    });
    Scenario {
        until: Some(Instant::ZERO + Duration::from_millis(END_MS)),
        seed: Some(rng.usize(..1 << 20) as u64),
        group: Some(group),
        network: Network { one_way: Some(millis(rng, 1..20)), ..Network::default() },
        clients: clients.into(),
        faults,
        ..Scenario::default()
    }
}

fn steps(rng: &mut Rng, client: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    for n in 0..3 + rng.usize(..8) {
        let write = || Write { value: format!("{client}{n}"), ..Write::default() };
        let request = match rng.usize(..3) {
            0 => Action::Write(write()),
            _ => Action::Read { from: None, served_by: None },
        };
        for action in [Action::Wait(millis(rng, 1..900)), request] {
            steps.push(Step { label: None, action });
        }
    }
    steps
}

/// Compiles a random [`scenario`] and drops, delays or duplicates some messages between replicas.
/// These faults are added to the plan because the scenario format cannot name such messages.
pub fn plan(rng: &mut Rng, read_mode: ReadMode, dropped: &DroppedAssumptions) -> Plan {
    let mut plan = compile(&scenario(rng, read_mode, dropped)).expect("a valid scenario").plan;
    let first = plan.run_info.service().0;
    for _ in 0..rng.usize(..60) {
        let client = ProcessId(first + rng.usize(..plan.run_info.node_count) as u8);
        let kind = RequestKind::Peer;
        let n = 1 + rng.usize(..250) as u16;
        let label = MessageName { client, kind, n, attempt: 1, reply: false }.label();
        let fault = match rng.usize(..3) {
            0 => MessageFault::Drop,
            1 => MessageFault::Delay(millis(rng, 1..1500)),
            _ => MessageFault::Duplicate(millis(rng, 1..1500)),
        };
        plan.kernel.message_faults.push((label, fault));
    }
    plan.kernel.message_faults.sort_by_key(|(label, _)| *label);
    plan
}

/// Statistics for one run.
#[derive(Clone, Copy, Debug, Default)]
pub struct RunStats {
    /// The number of client operations that received a response.
    pub response_count: usize,
    /// The number of elections won.
    pub election_count: usize,
    /// The number of reads that missed an acknowledged write.
    pub stale_reads: u32,
}

/// Runs a plan and asserts the safety properties in Figure 3 of the Raft paper.
pub fn run_and_check(simulator: &mut Simulator, plan: &Plan) -> RunStats {
    let mut trace = Trace::default();
    simulator.run(plan, &mut trace);
    let mut leaders: Vec<(u32, ProcessId)> = Vec::new();
    let mut applied: Vec<LogEntry> = Vec::new();
    let group = plan.coordinator.raft().expect("a Raft group");
    if group.leader.is_some() {
        // The leader's first entry was committed before the run.
        applied.push(LogEntry { term: group.term, command: Command::Noop });
    }
    for record in &trace.records {
        let RecordKind::Note { note: Note::Raft(note), .. } = record.kind else { continue };
        match note {
            RaftNote::RoleChanged { role: ReplicaRole::Leader, term } => {
                let rival = leaders.iter().find(|(existing, _)| *existing == term);
                assert!(rival.is_none(), "election safety: two leaders in term {term}");
                leaders.push((term, record.process));
            }
            RaftNote::Applied { index, entry } => {
                let position = index as usize - 1;
                assert!(position <= applied.len(), "entries are applied in order");
                match applied.get(position) {
                    Some(existing) => {
                        assert_eq!(*existing, entry, "state machine safety at {index}")
                    }
                    None => applied.push(entry),
                }
            }
            _ => {}
        }
    }
    check_logs(simulator, plan, &applied, leaders.iter().max());
    let report = Report::new(&plan.run_info, &plan.config(), &trace);
    let group = report.history.group.as_ref().expect("a Raft group");
    let is_stale = report.findings.iter().any(|finding| finding.id == FindingId::StaleRead);
    // A non-linearizable history implies a stale read, but not the reverse: staleness is judged by
    // log order, and concurrent writes may linearize in a different order.
    assert!(
        is_linearizable(group) || is_stale,
        "the history is not linearizable, but no stale read was reported"
    );
    RunStats {
        response_count: group
            .operations
            .iter()
            .filter(|operation| operation.completed_at.is_some())
            .count(),
        election_count: leaders.len(),
        stale_reads: report.metrics.stale_reads,
    }
}

fn check_logs(
    simulator: &Simulator,
    plan: &Plan,
    applied: &[LogEntry],
    latest_leader: Option<&(u32, ProcessId)>,
) {
    let replicas = &simulator.group().replicas()[..plan.run_info.node_count];
    for (position, left) in replicas.iter().enumerate() {
        for right in &replicas[position + 1..] {
            let left = left.log();
            let right = right.log();
            let pairs = left.iter().zip(right);
            if let Some(last) = pairs.clone().rposition(|(a, b)| a.term == b.term) {
                assert_eq!(left[..=last], right[..=last], "log matching");
            }
        }
    }
    if let Some((_, leader)) = latest_leader {
        let log = replicas[leader.index() - plan.run_info.client_count].log();
        assert!(log.starts_with(applied), "leader completeness: the newest leader lacks entries");
    }
}
