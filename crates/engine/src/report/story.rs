//! The story of a run: a selection of its records, in the words of the event formatter.

use std::collections::BTreeMap;

use crate::sim::id::{GrantId, ProcessId, RecordId};
use crate::sim::protocol::{MessageName, Note, RaftNote, ReplicaRole, RequestKind};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::Instant;
use crate::trace::describe::{self, EventFormatter};
use crate::trace::history::History;
use crate::trace::{Record, RecordKind, RunInfo, Trace};

/// One line of a run's story.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Event {
    /// The true time of the event.
    pub at: Instant,
    /// `at`, formatted with the precision that the run calls for: "4.2 s".
    pub time: String,
    /// The event in the present tense, without a final period: "A's lease expires".
    pub text: String,
    /// The record of the event.
    pub record: RecordId,
}

/// The records that share one line, which shows the last of them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Line {
    Own(RecordId),
    /// Every process that a fault affects records its start and its end.
    Fault {
        fault: u16,
        is_end: bool,
    },
    Renewals(GrantId),
    /// The heartbeats that renew the lease of a term's leader.
    Heartbeats {
        term: u32,
    },
    /// A client's lock requests or renewals that got no response.
    Timeouts {
        client: ProcessId,
        kind: RequestKind,
    },
}

impl Event {
    /// Describes a record, which is the last of `count` like it.
    pub(crate) fn new(
        run_info: &RunInfo,
        history: &History,
        record: &Record,
        count: usize,
    ) -> Self {
        let formatter = EventFormatter::new(run_info, history);
        let mut clause = formatter.clause(record, describe::process(run_info, record.process));
        if count > 1 {
            clause += &format!(" (the last of {count} times)");
        }
        Self {
            at: record.at,
            time: describe::instant(run_info, record.at),
            text: describe::sentence_case(run_info, &clause),
            record: record.number,
        }
    }
}

/// Returns the events that tell a run, in chronological order.
pub fn story(run_info: &RunInfo, trace: &Trace, history: &History) -> Vec<Event> {
    let mut lines = BTreeMap::<Line, Vec<&Record>>::new();
    for record in &trace.records {
        if let Some(line) = line_of(run_info, history, record) {
            lines.entry(line).or_default().push(record);
        }
    }
    let events = lines.iter().map(|(line, records)| match line {
        Line::Fault { .. } => Event::new(run_info, history, records[0], 1),
        _ => Event::new(run_info, history, records[records.len() - 1], records.len()),
    });
    let mut events: Vec<_> = events.collect();
    events.sort_compact_by_key(|event| event.record);
    events
}

/// Returns the line that tells a record, or `None` if the story leaves it out.
fn line_of(run_info: &RunInfo, history: &History, record: &Record) -> Option<Line> {
    let is_told = match record.kind {
        RecordKind::Sent { label, .. } => {
            let name = MessageName::from_label(label);
            run_info.message_faults.iter().any(|fault| fault.message == name)
        }
        RecordKind::Delivered { .. } => false,
        RecordKind::Lost { label, .. } => !is_periodic(MessageName::from_label(label).kind),
        RecordKind::FaultStarted { fault } | RecordKind::FaultEnded { fault } => {
            let is_end = matches!(record.kind, RecordKind::FaultEnded { .. });
            let info = run_info.faults.get(usize::from(fault))?;
            // A crash and a restart have their own records. One fault can have several parts.
            let mut parts = run_info.faults.iter().filter(|part| part.index == info.index);
            let is_redundant = (parts.any(|part| part.crashed.is_some()) && info.label.is_none())
                || (is_end && info.is_instantaneous);
            return (!is_redundant).then_some(Line::Fault { fault, is_end });
        }
        RecordKind::Note { note, .. } => match note {
            Note::Renewed { grant } => return Some(Line::Renewals(grant)),
            Note::RequestFailed { request: MessageName { client, kind, .. }, .. }
                if is_periodic(kind) =>
            {
                return Some(Line::Timeouts { client, kind });
            }
            Note::Raft(note) => return raft_line_of(history, record, note),
            _ => is_notable(note),
        },
        // The crash that ends a pause resumes nothing.
        RecordKind::PauseEnded { .. } => {
            !history.outages_of(record.process).any(|outage| outage.range.contains(record.at))
        }
        RecordKind::PauseStarted { .. }
        | RecordKind::Crashed
        | RecordKind::Restarted
        | RecordKind::ClockStepped { .. }
        | RecordKind::Truncated => true,
    };
    is_told.then_some(Line::Own(record.number))
}

/// Returns whether requests of this kind can repeat for as long as the run lasts.
const fn is_periodic(kind: RequestKind) -> bool {
    matches!(kind, RequestKind::Acquire | RequestKind::Renew | RequestKind::Peer)
}

const fn is_notable(note: Note) -> bool {
    matches!(
        note,
        Note::Granted { .. }
            | Note::GrantEnded { .. }
            | Note::GrantRevived { .. }
            | Note::TtlReset { .. }
            | Note::LockDelayed
            | Note::Blocked { .. }
            | Note::Checked { .. }
            | Note::Decided(_)
            | Note::CacheRead { .. }
            | Note::FencedOut { .. }
            | Note::RoundSkipped { .. }
            | Note::WriteSkipped
            | Note::WriteNotNeeded { .. }
            | Note::RequestFailed { .. }
            | Note::LossDetected { .. }
            | Note::AutoReleaseStarted { .. }
            | Note::ShutdownStarted
            | Note::Exited { .. }
            | Note::ProgramRestarted
    )
}

fn raft_line_of(history: &History, record: &Record, note: RaftNote) -> Option<Line> {
    let group = history.group.as_ref()?;
    let is_told = match note {
        RaftNote::RoleChanged { role: ReplicaRole::Follower, .. } => {
            group.leaders().any(|it| it.replica == record.process && it.range.to == record.at)
        }
        RaftNote::RoundAcked { term, .. } => return Some(Line::Heartbeats { term }),
        // Every replica applies a write, but the first one commits it.
        RaftNote::Applied { .. } => group.writes.iter().any(|write| write.record == record.number),
        RaftNote::Promised { .. } | RaftNote::RoleChanged { role: ReplicaRole::Candidate, .. } => {
            false
        }
        _ => true,
    };
    is_told.then_some(Line::Own(record.number))
}
