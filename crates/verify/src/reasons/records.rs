//! Plain scans over the records of a run.

use leaseline_engine::Run;
use leaseline_engine::sim::id::{GrantId, ProcessId, RecordId};
use leaseline_engine::sim::protocol::{Decision, MessageName, Note, RaftNote, ReplicaRole};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::{Record, RecordKind};

/// A note with the place and time of its record.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub note: Note,
    pub record: RecordId,
    pub process: ProcessId,
    pub at: Instant,
    /// The expiry that a grant or a renewal sets.
    pub expiry: Option<Instant>,
}

pub(super) fn entry(record: &Record) -> Option<Entry> {
    let RecordKind::Note { note, refers_to } = record.kind else { return None };
    Some(Entry {
        note,
        record: record.number,
        process: record.process,
        at: record.at,
        expiry: refers_to,
    })
}

pub(super) fn notes(run: &Run) -> impl DoubleEndedIterator<Item = Entry> + Clone {
    run.trace.records.iter().filter_map(entry)
}

/// Returns the name of the message that a record sends.
pub(super) fn sent_name(record: &Record) -> Option<MessageName> {
    let RecordKind::Sent { label, .. } = record.kind else { return None };
    Some(MessageName::from_label(label))
}

/// Returns the notes with which the lock service starts, extends and ends a grant.
pub(super) fn life_of(run: &Run, id: GrantId) -> impl DoubleEndedIterator<Item = Entry> + Clone {
    notes(run).filter(move |entry| match entry.note {
        Note::Granted { grant, .. }
        | Note::Renewed { grant }
        | Note::GrantRevived { grant }
        | Note::TtlReset { grant }
        | Note::GrantEnded { grant, .. } => grant == id,
        _ => false,
    })
}

impl Entry {
    pub(super) fn role(&self) -> Option<ReplicaRole> {
        let Note::Raft(RaftNote::RoleChanged { role, .. }) = self.note else { return None };
        Some(role)
    }

    pub(super) fn ends_grant(&self) -> bool {
        matches!(self.note, Note::GrantEnded { .. })
    }

    pub(super) fn decision(&self) -> Option<Decision> {
        let Note::Decided(decision) = self.note else { return None };
        Some(decision)
    }

    /// Returns the grant that this note makes to `holder`, or to anyone for `None`.
    pub(super) fn grant_to(&self, holder: Option<ProcessId>) -> Option<GrantId> {
        let Note::Granted { grant, client, .. } = self.note else { return None };
        holder.is_none_or(|holder| holder == client).then_some(grant)
    }
}
