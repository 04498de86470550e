//! Generates random Raft schedules and checks their safety properties and linearizability.
//!
//! A *schedule* is a scenario in which three clients read and write while the replicas suffer
//! pauses, clock drift and network faults.

use std::collections::BTreeMap;
use std::ops::Range;

use fastrand::Rng;
use leaseline_engine::check::is_linearizable;
use leaseline_engine::report::Report;
use leaseline_engine::run::{Plan, Simulator, compile};
use leaseline_engine::scenario::{
    Action, Client, Clock, Cut, Fault, Group, GroupStart, Network, Node, Pause, PauseStart,
    ProcessName, Scenario, Step, Transfer, Write,
};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::{MessageFault, MessageFaultSetup};
use leaseline_engine::sim::protocol::{
    Command, LeaseOverrides, LogEntry, MessageName, Note, RaftNote, ReadMode, ReplicaRole,
    RequestKind, SafetyRule,
};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::{RecordKind, Trace};
use leaseline_engine::verdict::FindingId;

use crate::fixtures::has_finding;

/// The clock drift that leader leases tolerate.
const ALLOWANCE_PPM: usize = 100_000;
/// A message fault hits one of the first this many messages that a replica sends to its peers.
const MAX_PEER_MESSAGE: usize = 250;
/// The duration of a schedule.
const END_MS: u64 = 5000;
/// The time at the end of a schedule in which no fault starts.
const QUIET_MS: u64 = 500;
const REPLICAS: [&str; 5] = ["A", "B", "C", "D", "E"];
const CLIENTS: [&str; 3] = ["P", "Q", "R"];

/// The leader lease assumptions that a schedule may violate. Each flag is true if the assumption
/// that it names is dropped.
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
    Instant::ZERO + millis(rng, 0..END_MS - QUIET_MS)
}

/// Returns true once in `n` calls on average.
fn one_in(rng: &mut Rng, n: usize) -> bool {
    rng.usize(..n) == 0
}

fn any_replica(rng: &mut Rng, names: &[&str]) -> ProcessName {
    names[rng.usize(..names.len())].into()
}

/// Picks two different replicas.
fn two_replicas(rng: &mut Rng, names: &[&str]) -> [ProcessName; 2] {
    let first = rng.usize(..names.len());
    // Stepping ahead by less than a full turn gives a different replica.
    let second = (first + 1 + rng.usize(..names.len() - 1)) % names.len();
    [names[first].into(), names[second].into()]
}

/// Generates a scenario with pauses, crashes, partitions, slow links and clock drift.
pub fn scenario(rng: &mut Rng, read_mode: ReadMode, dropped: &DroppedAssumptions) -> Scenario {
    let names = if one_in(rng, 3) { &REPLICAS[..] } else { &REPLICAS[..3] };
    let group = group(rng, names, read_mode, dropped);
    let faults = (0..rng.usize(..4)).map(|_| fault(rng, names)).collect();
    let clients = CLIENTS.map(|name| client(rng, name, names));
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

fn group(
    rng: &mut Rng,
    names: &[&str],
    read_mode: ReadMode,
    dropped: &DroppedAssumptions,
) -> Group {
    let replicas = names.iter().map(|name| replica(rng, name, dropped)).collect();
    let leader = (!one_in(rng, 4)).then(|| names[0].into());
    let [from, to] = two_replicas(rng, names);
    let transfer = Transfer { at: instant(rng), from, to };
    Group {
        replicas,
        reads: Some(read_mode),
        disabled_rules: dropped.rules.clone(),
        start: GroupStart { leader, ..GroupStart::default() },
        transfers: if one_in(rng, 2) { Vec::new() } else { vec![transfer] },
        ..Group::default()
    }
}

fn replica(rng: &mut Rng, name: &str, dropped: &DroppedAssumptions) -> Node {
    let max_rate_ppm = if dropped.bounded_drift { 4 * ALLOWANCE_PPM } else { ALLOWANCE_PPM };
    let rate_ppm = rng.usize(..=max_rate_ppm) as i32;
    let clock = Clock { rate_ppm: rng.bool().then_some(rate_ppm), ..Clock::default() };

    // Zero or one pause is twice as likely as two.
    let pause_count = rng.usize(..5) / 2;
    let pauses = (0..pause_count).map(|_| Pause {
        start: PauseStart::At(instant(rng)),
        duration: millis(rng, 1..2500),
        stops_clock: (dropped.running_clocks && rng.bool()).then_some(true),
        ..Pause::default()
    });
    Node { name: name.into(), clock, pauses: pauses.collect() }
}

fn fault(rng: &mut Rng, names: &[&str]) -> Fault {
    let at = instant(rng);
    let duration = Some(millis(rng, 1..3000));
    match rng.usize(..6) {
        0 => Fault::Slow {
            between: two_replicas(rng, names),
            one_way: millis(rng, 1..700),
            at,
            duration,
            label: None,
        },
        1 => {
            let [from, to] = two_replicas(rng, names);
            Fault::Partition { cut: Cut::OneWay { from, to }, at, duration, label: None }
        }
        2 | 3 => Fault::Partition {
            cut: Cut::Between(two_replicas(rng, names)),
            at,
            duration,
            label: None,
        },
        4 => Fault::Partition { cut: Cut::All(any_replica(rng, names)), at, duration, label: None },
        _ => Fault::Crash {
            process: any_replica(rng, names),
            restart_after: duration,
            at,
            label: None,
        },
    }
}

fn client(rng: &mut Rng, name: &str, replicas: &[&str]) -> Client {
    let mut lease = LeaseOverrides::default();
    // The outer `Some` overrides the default. An inner `None` would mean "never".
    lease.request_timeout = Some(Some(Duration::from_millis(600)));
    lease.retries = Some(2);
    Client {
        name: name.into(),
        connects_to: Some(any_replica(rng, replicas)),
        lease,
        steps: steps(rng, name),
        ..Client::default()
    }
}

/// Generates 3 to 10 reads and writes, each after a wait. No two writes have the same value.
fn steps(rng: &mut Rng, client: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    for n in 0..3 + rng.usize(..8) {
        let request = if one_in(rng, 3) {
            Action::Write(Write { value: format!("{client}{n}"), ..Write::default() })
        } else {
            Action::Read { from: None, served_by: None }
        };
        for action in [Action::Wait(millis(rng, 1..900)), request] {
            steps.push(Step { label: None, action });
        }
    }
    steps
}

/// Compiles a random [`scenario`] and drops, delays or duplicates some messages between replicas.
/// These faults are added to the plan because the scenario format cannot name such messages.
fn plan(rng: &mut Rng, read_mode: ReadMode, dropped: &DroppedAssumptions) -> Plan {
    let mut plan = compile(&scenario(rng, read_mode, dropped)).expect("a valid scenario").plan;
    let first_replica = plan.run_info.service().0;
    for _ in 0..rng.usize(..60) {
        let replica = ProcessId(first_replica + rng.usize(..plan.run_info.node_count) as u8);
        let message = MessageName {
            // For a peer message, this field is the sender.
            client: replica,
            kind: RequestKind::Peer,
            n: 1 + rng.usize(..MAX_PEER_MESSAGE) as u16,
            attempt: 1,
            reply: false,
        };
        let fault = match rng.usize(..3) {
            0 => MessageFault::Drop,
            1 => MessageFault::Delay(millis(rng, 1..1500)),
            _ => MessageFault::Duplicate(millis(rng, 1..1500)),
        };
        plan.kernel.message_faults.push(MessageFaultSetup { label: message.label(), fault });
    }
    // The kernel requires this order.
    plan.kernel.message_faults.sort_by_key(|entry| entry.label);
    plan
}

/// Statistics for a number of schedules.
#[derive(Clone, Copy, Debug, Default)]
pub struct Totals {
    /// The number of client operations that received a response.
    pub response_count: usize,
    /// The number of elections won.
    pub election_count: usize,
    /// The number of schedules in which a read missed an acknowledged write.
    pub stale_schedule_count: usize,
}

/// Runs `count` random schedules within the assumptions of leader leases.
///
/// # Panics
///
/// Panics if a run violates a safety property in Figure 3 of the Raft paper.
pub fn check_schedules(read_mode: ReadMode, count: u64) -> Totals {
    let mut simulator = Simulator::default();
    let mut totals = Totals::default();
    for seed in 0..count {
        let plan = plan(&mut Rng::with_seed(seed), read_mode, &DroppedAssumptions::default());
        run_and_check(&mut simulator, &plan, &mut totals);
    }
    totals
}

/// Runs a plan, asserts the safety properties, and adds the run to `totals`.
fn run_and_check(simulator: &mut Simulator, plan: &Plan, totals: &mut Totals) {
    let mut trace = Trace::default();
    simulator.run(plan, &mut trace);

    let leaders = check_election_safety(&trace);
    let applied = check_state_machine_safety(plan, &trace);
    let replicas = &simulator.group().replicas()[..plan.run_info.node_count];
    for (position, replica) in replicas.iter().enumerate() {
        for other in &replicas[position + 1..] {
            check_log_matching(replica.log(), other.log());
        }
    }

    if let Some(newest_leader) = leaders.values().next_back() {
        // The replicas are numbered after the clients.
        let log = replicas[newest_leader.index() - plan.run_info.client_count].log();
        assert!(log.starts_with(&applied), "leader completeness: the newest leader lacks entries");
    }

    let report = Report::new(&plan.run_info, &plan.config(), &trace);
    let history = report.history.group.as_ref().expect("a Raft group");
    // A non-linearizable history implies a stale read, but not the reverse: staleness is judged by
    // log order, and concurrent writes may linearize in a different order.
    assert!(
        is_linearizable(history) || has_finding(&report, FindingId::StaleRead),
        "the history is not linearizable, but no stale read was reported"
    );

    let answered = history.operations.iter().filter(|operation| operation.completed_at.is_some());
    totals.response_count += answered.count();
    totals.election_count += leaders.len();
    totals.stale_schedule_count += usize::from(report.metrics.stale_reads > 0);
}

/// Asserts that no term has two leaders. Returns the winner of each term.
fn check_election_safety(trace: &Trace) -> BTreeMap<u32, ProcessId> {
    let mut leaders = BTreeMap::new();
    for record in &trace.records {
        let RecordKind::Note { note: Note::Raft(note), .. } = record.kind else { continue };
        if let RaftNote::RoleChanged { role: ReplicaRole::Leader, term } = note {
            let rival = leaders.insert(term, record.process);
            assert!(rival.is_none(), "election safety: two leaders in term {term}");
        }
    }
    leaders
}

/// Asserts that all replicas apply the same entry at each index. Returns those entries.
fn check_state_machine_safety(plan: &Plan, trace: &Trace) -> Vec<LogEntry> {
    let mut applied = Vec::new();
    let group = plan.coordinator.raft().expect("a Raft group");
    if group.leader.is_some() {
        // The leader's first entry was committed before the run.
        applied.push(LogEntry { term: group.term, command: Command::Noop });
    }
    for record in &trace.records {
        let RecordKind::Note { note: Note::Raft(note), .. } = record.kind else { continue };
        let RaftNote::Applied { index, entry } = note else { continue };
        // Log indexes start at 1.
        let position = index as usize - 1;
        assert!(position <= applied.len(), "entries are applied in order");
        match applied.get(position) {
            Some(existing) => assert_eq!(*existing, entry, "state machine safety at {index}"),
            None => applied.push(entry),
        }
    }
    applied
}

/// Asserts that two logs are identical up to the last index at which their terms agree.
fn check_log_matching(left: &[LogEntry], right: &[LogEntry]) {
    if let Some(last) = left.iter().zip(right).rposition(|(a, b)| a.term == b.term) {
        assert_eq!(left[..=last], right[..=last], "log matching");
    }
}
