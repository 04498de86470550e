//! What is wrong in the run of a group of replicas: reads that miss a confirmed write, two leaders that
//! would both answer, and times without a leader.
//!
//! It is read off the history, as an observer could: no replica is asked.

mod chain;
mod facts;
mod sentences;

use crate::id::{ProcessId, RecordNo};
use crate::property::linearizable::{RegisterCall, contradiction};
use crate::property::{Finding, FindingId, Metrics, Report, Severity, Verdict};
use crate::protocol::Outcome;
use crate::time::{Instant, TimeRange};
use crate::trace::history::{GroupHistory, History, LeaseSpan, RegisterOperation, RoleSpan};
use crate::trace::{GroupInfo, RunInfo, Trace};

use sentences::Words;

/// The run and its group, for those who look for findings and word them.
#[derive(Clone, Copy)]
struct Facts<'a> {
    run_info: &'a RunInfo,
    info: &'a GroupInfo,
    trace: &'a Trace,
    history: &'a History,
    group: &'a GroupHistory,
}

/// A read that misses a write which somebody knew of before it was sent.
#[derive(Clone, Copy)]
struct StaleRead<'a> {
    read: &'a RegisterOperation,
    /// The write's answer, or a read that had seen it.
    missed: &'a RegisterOperation,
}

/// How one leader followed another, as far as it matters for the verdict: what is drawn of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaderChange {
    pub old: RoleSpan,
    pub next: Option<RoleSpan>,
    /// The old leader's last lease before `until`.
    pub lease: Option<LeaseSpan>,
    /// Leases and promises count up to here: to the next leader, or, without one, to a read that was answered
    /// after the lease had ended.
    pub until: Option<Instant>,
    /// Until when it answered reads without asking; none: it always asks.
    pub relied_until: Option<Instant>,
    /// When nobody else could be elected. There are gaps where a leader was silent for long and came back.
    pub alone: Vec<TimeRange>,
    /// When both would have answered reads without asking.
    pub both: Option<TimeRange>,
    /// The sending of the read that decides the verdict.
    pub key_read: Option<RecordNo>,
    /// The sending of each stale read, and since when somebody knew what it misses.
    pub stale: Vec<(RecordNo, Instant)>,
}

impl LeaderChange {
    /// The last instant before which nobody else could be elected.
    pub fn alone_until(&self) -> Instant {
        self.alone.last().map_or(Instant::ZERO, |range| range.to)
    }
}

/// The report of a run with a group of replicas.
pub(super) fn report(
    run_info: &RunInfo,
    info: &GroupInfo,
    trace: &Trace,
    history: History,
) -> Report {
    let nothing = GroupHistory::default();
    let group = history.group.as_ref().unwrap_or(&nothing);
    let facts = Facts { run_info, info, trace, history: &history, group };
    let words = Words(facts);
    let mut findings = of_clients(facts);
    findings.extend(of_leaders(facts));
    if let Some(last) = trace.records.last().filter(|_| history.is_cut_short) {
        let n = trace.records.len();
        let sentence =
            format!("The run was cut short after {n} records; what comes later is not known.");
        findings.push(Finding {
            id: FindingId::RunCutShort,
            at: last.at,
            lasts: None,
            clients: Vec::new(),
            sentence,
            records: vec![last.number],
        });
    }
    findings.sort_by_key(|found| (found.at, found.id));
    let is_gap = |it: &&Finding| matches!(it.id, FindingId::NoLeader | FindingId::Unavailability);
    let gaps = findings.iter().filter(is_gap).filter_map(|found| found.lasts);
    let longest_unavailable = gaps.max().unwrap_or_default();
    let mut metrics = Metrics { longest_unavailable, ..Metrics::default() };
    findings.iter().for_each(|found| metrics.count(found.id));
    let verdict = match findings.iter().map(|found| found.id.severity()).min() {
        Some(Severity::Harm) => Verdict::Violated,
        Some(Severity::Hindrance) => Verdict::Degraded,
        Some(Severity::Remark) | None => Verdict::Safe,
    };
    let (sentence, chain) = (words.verdict(&findings), chain::chain(&facts));
    let leader_change = facts.leader_change();
    Report {
        verdict,
        sentence,
        chain,
        findings,
        overlaps: Vec::new(),
        unavailable: Vec::new(),
        metrics,
        leader_change,
        history,
    }
}

/// Reads and writes that came too late.
fn of_clients(facts: Facts<'_>) -> Vec<Finding> {
    let words = Words(facts);
    let mut findings = Vec::new();
    let mut contradiction = None;
    for stale in facts.stale_reads() {
        // All of them share one shortest part, and it takes a while to find.
        let part = contradiction.get_or_insert_with(|| facts.contradiction());
        let (read, sentence) = (stale.read, words.stale_read(stale, part.as_deref()));
        let records = [Some(stale.missed.sent_record), read.answer_record];
        findings.push(finding(FindingId::StaleRead, read.sent, read.client, records, sentence));
    }
    for (write, seen) in facts.late_writes() {
        let is_refused = write.outcome == Outcome::Rejected;
        let id = match is_refused {
            true => FindingId::StaleWriteRejected,
            false => FindingId::StaleWriteAccepted,
        };
        let sentence = words.late_write(write, seen);
        findings.push(finding(
            id,
            write.decided,
            write.client,
            [Some(write.record), None],
            sentence,
        ));
    }
    findings
}

/// Times with two leaders, and with none.
fn of_leaders(facts: Facts<'_>) -> Vec<Finding> {
    let words = Words(facts);
    let mut findings = Vec::new();
    for (range, [old, new]) in facts.two_leaders() {
        let sentence = words.two_leaders(range, old, new);
        findings.push(Finding {
            id: FindingId::TwoLeaders,
            at: range.from,
            lasts: Some(range.length()),
            clients: Vec::new(),
            sentence,
            records: vec![old.record, new.record],
        });
    }
    for (range, next) in facts.without_leader() {
        // An election takes up to two timeouts. What is longer keeps clients waiting.
        let is_long = range.length() > facts.info.election_timeout.times(2);
        let id = if is_long { FindingId::Unavailability } else { FindingId::NoLeader };
        let sentence = words.without_leader(range, next);
        let record = next.map(|next| next.record);
        let found = Finding {
            id,
            at: range.from,
            lasts: Some(range.length()),
            clients: Vec::new(),
            sentence,
            records: record.into_iter().collect(),
        };
        findings.push(found);
    }
    findings
}

fn finding(
    id: FindingId,
    at: Instant,
    client: ProcessId,
    records: [Option<RecordNo>; 2],
    sentence: String,
) -> Finding {
    let records = records.into_iter().flatten().collect();
    Finding { id, at, lasts: None, clients: vec![client], sentence, records }
}

fn call(operation: &RegisterOperation) -> RegisterCall {
    RegisterCall {
        asked: operation.sent_record,
        answered: operation.answer_record,
        is_write: operation.is_write,
        write: operation.version.unwrap_or_default(),
    }
}

/// Whether what clients were told of the register could have happened one after the other.
pub fn is_linearizable(group: &GroupHistory) -> bool {
    let known = group.operations.iter().filter(|it| it.version.is_some());
    contradiction(&known.map(call).collect::<Vec<_>>()).is_none()
}
