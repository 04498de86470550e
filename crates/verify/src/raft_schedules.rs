//! Random schedules of a group of replicas, and what must hold in each of them: Raft's own promises,
//! and that no read misses what somebody knew before it was sent.

use std::ops::Range;

use fastrand::Rng;
use leaseline::id::ProcessId;
use leaseline::kernel::MessageFault;
use leaseline::property::{FindingId, Report, is_linearizable};
use leaseline::protocol::{
    Command, LeaseChoices, LogEntry, MessageName, Note, RaftNote, ReadMode, ReplicaRole,
    RequestKind, SafetyRule,
};
use leaseline::scenario::{
    Action, Client, Clock, Cut, Fault, Group, GroupStart, Network, Node, Pause, PauseStart, Plan,
    Scenario, Simulator, Step, Transfer, Write, compile,
};
use leaseline::time::{Duration, Instant};
use leaseline::trace::{Trace, What};

/// How much another clock may gain, as the leaders' leases allow for.
const ALLOWANCE_PPM: usize = 100_000;

/// What a lease rests on. Each part can be dropped.
#[derive(Clone, Debug, Default)]
pub struct Dropped {
    /// Clocks differ by more than the allowance.
    pub drift: bool,
    /// A pause may stop the clock, as that of a virtual machine does.
    pub running_clocks: bool,
    pub rules: Vec<SafetyRule>,
}

fn millis(rng: &mut Rng, range: Range<u64>) -> Duration {
    Duration::from_millis(rng.u64(range))
}

fn instant(rng: &mut Rng) -> Instant {
    Instant::ZERO + millis(rng, 0..END - 500)
}

/// When a schedule ends, in milliseconds.
const END: u64 = 5000;

const NAMES: [&str; 5] = ["A", "B", "C", "D", "E"];

/// A schedule with pauses, crashes, cut and slow links, and clocks that differ.
pub fn scenario(rng: &mut Rng, reads: ReadMode, dropped: &Dropped) -> Scenario {
    let names = if rng.usize(..3) == 0 { &NAMES[..] } else { &NAMES[..3] };
    let name = |rng: &mut Rng| names[rng.usize(..names.len())].into();
    let two = |rng: &mut Rng| {
        let one = rng.usize(..names.len());
        let other = (one + 1 + rng.usize(..names.len() - 1)) % names.len();
        [names[one].into(), names[other].into()]
    };
    let rate = if dropped.drift { 4 * ALLOWANCE_PPM } else { ALLOWANCE_PPM };
    let node = |rng: &mut Rng, name: &str| {
        let rate_ppm = Some(rng.usize(..=rate) as i32).filter(|_| rng.bool());
        let pause = |rng: &mut Rng| Pause {
            start: PauseStart::At(instant(rng)),
            length: millis(rng, 1..2500),
            stops_clock: Some(true).filter(|_| dropped.running_clocks && rng.bool()),
            ..Pause::default()
        };
        let n_pauses = rng.usize(..5) / 2;
        Node {
            name: name.into(),
            clock: Clock { rate_ppm, ..Clock::default() },
            pauses: (0..n_pauses).map(|_| pause(rng)).collect(),
        }
    };
    let replicas = names.iter().map(|name| node(rng, name)).collect();
    let leader = Some(names[0].into()).filter(|_| rng.usize(..4) > 0);
    let [from, to] = two(rng);
    let transfer = Transfer { at: instant(rng), from, to };
    let group = Group {
        replicas,
        reads: Some(reads),
        without: dropped.rules.clone(),
        start: GroupStart { leader, ..GroupStart::default() },
        transfers: (0..rng.usize(..2)).map(|_| transfer.clone()).collect(),
        ..Group::default()
    };
    let mut faults = Vec::new();
    for _ in 0..rng.usize(..4) {
        let (at, length) = (instant(rng), Some(millis(rng, 1..3000)));
        faults.push(match rng.usize(..6) {
            0 => Fault::Slow { between: two(rng), one_way: millis(rng, 1..700), at, length },
            1 => {
                let [from, to] = two(rng);
                Fault::Partition { cut: Cut::OneWay { from, to }, at, length }
            }
            2 | 3 => Fault::Partition { cut: Cut::Between(two(rng)), at, length },
            4 => Fault::Partition { cut: Cut::All(name(rng)), at, length },
            _ => Fault::Crash { process: name(rng), restart_after: length, at },
        });
    }
    let clients = ["P", "Q", "R"].map(|client| Client {
        name: client.into(),
        connects_to: Some(name(rng)),
        lease: LeaseChoices {
            request_timeout: Some(Duration::from_millis(600)),
            retries: Some(2),
            ..LeaseChoices::default()
        },
        steps: steps(rng, client),
        ..Client::default()
    });
    Scenario {
        until: Some(Instant::ZERO + Duration::from_millis(END)),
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
        let act = match rng.usize(..3) {
            0 => Action::Write(write()),
            _ => Action::Read { from: None, served_by: None },
        };
        for action in [Action::Wait(millis(rng, 1..900)), act] {
            steps.push(Step { label: None, action });
        }
    }
    steps
}

/// Its plan, with single messages among the replicas lost, delayed (so that others overtake them) and
/// doubled. The format has no names for these.
pub fn plan(rng: &mut Rng, reads: ReadMode, dropped: &Dropped) -> Plan {
    let mut plan = compile(&scenario(rng, reads, dropped)).expect("it is valid").plan;
    let first = plan.run_info.service().0;
    for _ in 0..rng.usize(..60) {
        let client = ProcessId(first + rng.usize(..plan.run_info.n_nodes) as u8);
        let (kind, n) = (RequestKind::Peer, 1 + rng.usize(..250) as u16);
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

/// What came of one run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Outcome {
    pub n_answered: usize,
    pub n_elections: usize,
    pub stale_reads: u32,
}

/// Runs a plan and checks what Raft promises. Panics if it does not hold.
pub fn checked(simulator: &mut Simulator, plan: &Plan) -> Outcome {
    let mut trace = Trace::default();
    simulator.run(plan, &mut trace);
    let mut leaders: Vec<(u32, ProcessId)> = Vec::new();
    let mut applied: Vec<LogEntry> = Vec::new();
    let group = plan.coordinator.raft().expect("it has a group");
    if group.leader.is_some() {
        // The leader's first entry was committed before the run.
        applied.push(LogEntry { term: group.term, command: Command::Noop });
    }
    for record in &trace.records {
        let What::Note { note: Note::Raft(note), .. } = record.what else { continue };
        match note {
            RaftNote::RoleChanged { role: ReplicaRole::Leader, term } => {
                let other = leaders.iter().find(|(known, _)| *known == term);
                assert!(other.is_none(), "election safety: two leaders in term {term}");
                leaders.push((term, record.process));
            }
            RaftNote::Applied { index, entry } => {
                let place = index as usize - 1;
                assert!(place <= applied.len(), "entries are applied in order");
                match applied.get(place) {
                    Some(known) => assert_eq!(*known, entry, "state machine safety at {index}"),
                    None => applied.push(entry),
                }
            }
            _ => {}
        }
    }
    logs_match(simulator, plan, &applied, leaders.iter().max());
    let report = Report::new(&plan.run_info, &plan.config(), &trace);
    let group = report.history.group.as_ref().expect("it has a group");
    let is_stale = report.findings.iter().any(|found| found.id == FindingId::StaleRead);
    // Two writes at the same time may have an order for the clients that they do not have in the log.
    assert!(
        is_linearizable(group) || is_stale,
        "no read is stale, but no order explains the reads"
    );
    Outcome {
        n_answered: group.operations.iter().filter(|it| it.answered.is_some()).count(),
        n_elections: leaders.len(),
        stale_reads: report.metrics.stale_reads,
    }
}

fn logs_match(
    simulator: &Simulator,
    plan: &Plan,
    applied: &[LogEntry],
    newest: Option<&(u32, ProcessId)>,
) {
    let replicas = &simulator.group().replicas()[..plan.run_info.n_nodes];
    for (place, one) in replicas.iter().enumerate() {
        for other in &replicas[place + 1..] {
            let (one, other) = (one.log(), other.log());
            let both = one.iter().zip(other);
            if let Some(last) = both.clone().rposition(|(a, b)| a.term == b.term) {
                assert_eq!(one[..=last], other[..=last], "log matching");
            }
        }
    }
    if let Some((_, leader)) = newest {
        let log = replicas[leader.index() - plan.run_info.n_clients].log();
        assert!(log.starts_with(applied), "leader completeness: the newest leader lacks entries");
    }
}
