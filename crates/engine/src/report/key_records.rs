//! Selects the records behind a headline. A drawing keeps them on its axis and out of its folds,
//! and playback stops at them.

use crate::report::facts::Facts;
use crate::report::raft::RaftFacts;
use crate::report::subject::Subject;
use crate::sim::id::RecordId;
use crate::sim::protocol::{Note, RequestKind};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Instant, TimeRange};
use crate::trace::Record;
use crate::trace::history::{Grant, Operation};
use crate::verdict::FindingId;

/// More would leave playback no time for the events that set the scene.
const MAX_KEY_RECORDS: usize = 8;

impl Facts<'_> {
    /// Returns the key records in chronological order. The functions below list theirs by importance.
    pub(super) fn key_records(
        &self,
        subject: Subject<'_>,
        hindrance: Option<TimeRange>,
    ) -> Vec<Record> {
        let focus = self.focus(subject);
        let mut ids = Vec::new();
        // A half-done job has no harmful write, but one of its writes may have been rejected.
        let main = self.operation(focus.main).or_else(|| self.history.failed_writes().next());
        if let Some(operation) = main {
            let earlier =
                self.operation(focus.earlier).filter(|it| it.resource == operation.resource);
            ids =
                self.conflict(operation, earlier.or_else(|| self.superseding_operation(operation)));
        }
        match (self.raft(), subject) {
            (Some(raft), _) => ids.extend(raft.key_records()),
            (_, Subject::Finding(finding)) if finding.id == FindingId::Overlap => {
                ids.extend(self.turns(finding.range()))
            }
            _ if let Some(range) = hindrance => {
                ids.extend(self.turns(range));
                let waits = self.history.clients.iter().flat_map(|client| &client.waits);
                ids.extend(
                    waits.filter(|it| it.range.overlaps(range)).map(|it| it.start_record).min(),
                );
            }
            _ if ids.is_empty() => {
                ids = self.turns(TimeRange::new(Instant::ZERO, self.history.end))
            }
            _ => {}
        }

        let mut records: Vec<Record> = Vec::new();
        for id in ids {
            if records.len() < MAX_KEY_RECORDS && records.iter().all(|it| it.number != id) {
                records.push(*self.trace.get(id));
            }
        }
        records.sort_compact_by_key(|record| record.number);
        records
    }

    /// Returns an operation, the `earlier` one that it conflicts with, and the leases of both.
    fn conflict(&self, operation: &Operation, earlier: Option<&Operation>) -> Vec<RecordId> {
        let mut ids = vec![operation.record];
        ids.extend(earlier.map(|earlier| earlier.record));
        let mut lost_updates = self.findings(FindingId::LostUpdate);
        if lost_updates.any(|it| it.evidence.offending == Some(operation.record)) {
            ids.extend(self.history.read_before(operation).map(|read| read.record));
        }
        for operation in [operation].into_iter().chain(earlier) {
            let Some(grant) = self.grant(operation.grant) else { continue };
            ids.push(grant.record);
            if operation.late {
                let exposure = TimeRange::new(grant.at, operation.sent_at);
                let mut pauses = self.history.pauses_of(grant.client);
                ids.extend(grant.period_before(operation.record).end_record);
                ids.extend(pauses.find(|it| it.range.overlaps(exposure)).map(|it| it.start_record));
                let signs = [self.lost_renewal(grant), self.loss_detection(grant)];
                ids.extend(signs.into_iter().flatten().filter(|it| *it < operation.record));
            }
        }
        ids
    }

    /// Returns the grants from the last one before `range` to its end, and what became of them.
    fn turns(&self, range: TimeRange) -> Vec<RecordId> {
        let all = &self.history.grants;
        let first = all.partition_point(|grant| grant.at < range.from).saturating_sub(1);
        let grants =
            || all[first..].iter().take_while(|it| it.at <= range.to).take(MAX_KEY_RECORDS);
        let first_write =
            |grant: &Grant| self.history.writes.iter().find(|it| it.grant == Some(grant.id));

        let mut ids: Vec<_> = grants().map(|grant| grant.record).collect();
        ids.extend(grants().filter_map(|grant| self.loss_detection(grant)));
        ids.extend(grants().filter_map(first_write).map(|write| write.record));
        let ended = grants().filter(|grant| grant.ended_at() <= Some(range.to));
        ids.extend(ended.filter_map(|grant| grant.end_record));
        ids
    }

    /// Returns the first loss of a renewal after the last one that succeeded.
    fn lost_renewal(&self, grant: &Grant) -> Option<RecordId> {
        let since = grant.renewals.last().map_or(grant.record, |renewal| renewal.record);
        let messages = self.history.messages.iter().filter(|message| message.record > since);
        let renewals = messages
            .filter(|it| it.name.kind == RequestKind::Renew && it.name.client == grant.client);
        renewals.filter_map(|it| it.arrival).find(|it| it.loss.is_some()).map(|it| it.record)
    }

    /// Returns the record with which a holder learned or decided that its lease was gone.
    fn loss_detection(&self, grant: &Grant) -> Option<RecordId> {
        let mut notes = self.history.clients[grant.client.index()].notes.iter();
        let loss = notes
            .find(|it| matches!(it.note, Note::LossDetected { grant: id, .. } | Note::AutoReleaseStarted { grant: id } if id == grant.id));
        loss.map(|entry| entry.record)
    }
}

impl RaftFacts<'_> {
    /// Returns the decisive read, the write before it, and the change of leader with its faults.
    fn key_records(self) -> Vec<RecordId> {
        let history = self.facts.history;
        let read = self.key_read();
        let response = read.and_then(|read| read.response_record);
        let writes = self.group.operations.iter().filter(|operation| operation.is_write);
        let confirmations = writes.filter_map(|write| write.response_record);

        let mut ids = Vec::from_iter(read.map(|read| read.sent_record));
        ids.extend(response);
        ids.extend(confirmations.filter(|it| response.is_none_or(|read| *it < read)).max());
        ids.extend(self.succession().and_then(|it| it.next).map(|leader| leader.record));
        ids.extend(self.group.transfers.iter().map(|transfer| transfer.record));
        ids.extend(history.pauses.iter().map(|pause| pause.start_record));
        ids.extend(history.faults.first().map(|fault| fault.start_record));
        ids
    }
}
