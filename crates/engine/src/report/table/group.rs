//! The rows of the requests to a Raft group's own register.

use std::collections::{BTreeMap, BTreeSet};

use crate::report::missing::{Fate, Loss, MissingWrites};
use crate::report::raft::RaftFacts;
use crate::report::table::ledger::{Entry, Ledger};
use crate::report::table::resource::{data_findings, write_intent};
use crate::report::table::row::{Content, Data, Ground, Intent, LeaseState, Row, Status, Table};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{
    Command, MessageName, Note, Outcome, Payload, RaftNote, ReadMode, ReplicaRole, RequestKind,
};
use crate::sim::time::Instant;
use crate::trace::history::{Message, RegisterOperation};
use crate::trace::{RecordKind, WriteStep};

impl Table {
    /// Adds a row for each write that was sent to the group, and for each read. A client tries one
    /// replica after another, which makes one row. `missing` lists the writes that got nowhere.
    pub(super) fn add_group_rows(&mut self, raft: RaftFacts<'_>, missing: &[MissingWrites]) {
        let RaftFacts { facts, info, group } = raft;
        let findings = data_findings(facts);
        let step = |op: &RegisterOperation| WriteStep { client: op.client, n: op.n };
        let mut requests = BTreeMap::new();
        requests.extend(group.operations.iter().filter(|op| op.is_write).map(|op| (step(op), op)));

        let mut ledger = Ledger::default();
        let value = |value: &str| Content::Value(Some(value.to_owned()));
        // The data at each version.
        let mut versions = vec![ledger.data(value(&info.value))];
        for write in &group.writes {
            let step = WriteStep { client: write.client, n: write.n };
            let Some(operation) = requests.get(&step) else { continue };
            let version_at = |index| group.writes.partition_point(|other| other.index <= index);
            let base = raft.base_index(operation).map(version_at);
            let record = write.record;
            ledger.apply(Entry { record, step, addition: None, base, is_outdated: false });
            let data = ledger.data(value(&operation.value));
            versions.push(data.clone());
            self.rows.push(Row {
                at: write.at,
                record,
                replica: Some(write.replica),
                lease: Some(raft.role_state(write.replica, write.at)),
                grounds: vec![Ground::Committed { is_confirmed: operation.completed_at.is_some() }],
                data: Some(data),
                finding: findings.get(&record).copied(),
                ..raft.request_row(operation, Intent::Set(operation.value.clone()))
            });
        }
        self.erasures.extend(ledger.erasures());
        self.rows.extend(raft.repeated_entries(&requests, &versions));

        let sent = missing.iter().filter(|it| matches!(it.fate, Fate::Lost | Fate::InFlight));
        for MissingWrites { client, numbers, .. } in sent {
            let steps = numbers.iter().map(|n| WriteStep { client: *client, n: *n });
            self.rows.extend(steps.filter_map(|step| raft.unhandled_row(step)));
        }

        for read in group.reads() {
            let finding = read.response_record.and_then(|record| findings.get(&record).copied());
            self.rows.push(Row { finding, ..raft.read_row(read, &versions) });
        }
    }
}

impl<'a> RaftFacts<'a> {
    /// Returns the row of an operation at the time when it was first sent.
    fn request_row(self, operation: &RegisterOperation, intent: Intent) -> Row {
        let RegisterOperation { sent_at, sent_record, client, .. } = *operation;
        Row {
            request: self.facts.history.message(sent_record).map(|message| message.name),
            sent_record: Some(sent_record),
            ..Row::new(sent_at, sent_record, client, self.facts.run_info.service(), intent)
        }
    }

    /// Returns the rows of the log entries that the replicas ignored, because each repeats a write.
    fn repeated_entries(
        self,
        requests: &BTreeMap<WriteStep, &RegisterOperation>,
        versions: &[Data],
    ) -> Vec<Row> {
        let mut indexes: BTreeSet<_> = self.group.writes.iter().map(|write| write.index).collect();
        let mut rows = Vec::new();
        for record in &self.facts.trace.records {
            if let RecordKind::Note { note: Note::Raft(RaftNote::Applied { index, entry }), .. } =
                record.kind
                && let Command::Write { client, n, .. } = entry.command
                && indexes.insert(index)
                && let Some(write) = requests.get(&WriteStep { client, n })
            {
                let version = self.group.writes.partition_point(|other| other.index < index);
                rows.push(Row {
                    at: record.at,
                    record: record.number,
                    replica: Some(record.process),
                    is_duplicate: true,
                    lease: Some(self.role_state(record.process, record.at)),
                    status: Status::Decided(Outcome::Deduplicated),
                    grounds: vec![Ground::KnownRequest],
                    data: versions.get(version).cloned(),
                    ..self.request_row(write, Intent::Set(write.value.clone()))
                });
            }
        }
        rows
    }

    /// Returns the row of a write that was sent, but neither committed nor handled by a resource.
    fn unhandled_row(self, step: WriteStep) -> Option<Row> {
        let facts = self.facts;
        let name = MessageName::new(step.client, RequestKind::Write, step.n);
        let first = self.attempts(name).next()?;
        let Payload::Write(write) = first.payload else { return None };
        let target = facts.run_info.write_info(step.client, step.n).map(|it| it.resource);
        let resource = target.filter(|it| facts.run_info.resources().any(|other| other == *it));
        let balances = resource.map(|it| facts.history.balances(it)).unwrap_or_default();
        let intent = write_intent(facts, step, &write, &balances);
        let resource = resource.unwrap_or(facts.run_info.service());
        let row = Row::new(first.sent_at, first.record, step.client, resource, intent);
        Some(self.unanswered(Row {
            request: Some(first.name),
            sent_record: Some(first.record),
            ..row
        }))
    }

    /// Returns the messages that carried a request, including those that a leader forwarded.
    fn attempts(self, request: MessageName) -> impl DoubleEndedIterator<Item = &'a Message> {
        let messages = self.facts.history.messages.iter();
        messages.filter(move |it| MessageName { attempt: request.attempt, ..it.name } == request)
    }

    /// Completes the row of a request without a response, by what became of its last attempt.
    fn unanswered(self, row: Row) -> Row {
        let last = row.request.and_then(|request| self.attempts(request).next_back());
        let Some(last) = last else { return row };
        let Some(arrival) = last.arrival else {
            let status = Status::Missing(Fate::InFlight);
            return Row { status, grounds: vec![Ground::RunEnded], ..row };
        };
        if let Some(loss) = Loss::of(last) {
            let status = Status::Missing(Fate::Lost);
            return Row { at: arrival.at, status, grounds: vec![Ground::Lost(loss)], ..row };
        }

        let mut messages = self.facts.history.messages.iter();
        let response = messages.find(|it| it.in_reply_to == Some(last.record));
        let ground = match response.map(|response| response.payload) {
            None => Ground::NoResponse(last.to),
            Some(Payload::Redirect { .. }) => Ground::Redirected(last.to),
            Some(_) => Ground::MissedResponse(last.to),
        };
        Row { status: Status::Unanswered, grounds: vec![ground], ..row }
    }

    /// Returns the log index of the value from which a write was computed, if it depends on a read.
    fn base_index(self, write: &RegisterOperation) -> Option<u32> {
        match self.facts.history.message(write.sent_record)?.payload {
            Payload::Write(request) => request.computed_from,
            _ => None,
        }
    }

    /// Returns the row of a read. `versions` has the data before and after each committed write.
    fn read_row(self, read: &RegisterOperation, versions: &[Data]) -> Row {
        let Some((replica, at)) = read.responder.zip(self.response_sent_at(read)) else {
            return self.unanswered(self.request_row(read, Intent::Read(None)));
        };

        let uses_lease = !read.quorum_confirmed && self.info.reads == ReadMode::Lease;
        let ground = if read.quorum_confirmed {
            Ground::Quorum
        } else if uses_lease {
            Ground::LeaderLease
        } else {
            Ground::LocalRead
        };
        let role = self.role_state(replica, at);
        let lease =
            self.lease_state(replica, at).filter(|_| uses_lease && role == LeaseState::Leader);
        let version = self.group.writes.partition_point(|write| write.at <= at);
        Row {
            at,
            record: read.response_record.unwrap_or(read.sent_record),
            replica: Some(replica),
            lease: Some(lease.unwrap_or(role)),
            status: Status::Answered,
            grounds: vec![ground],
            data: versions.get(version).cloned(),
            ..self.request_row(read, Intent::Read(Some(read.value.clone())))
        }
    }

    /// Returns the state of a leader's latest lease, in true time.
    fn lease_state(self, leader: ProcessId, at: Instant) -> Option<LeaseState> {
        let lease =
            self.group.leases.iter().rfind(|it| it.leader == leader && it.acked_at <= at)?;
        let end = lease.range.to;
        Some(if end > at {
            LeaseState::Left(end.since(at))
        } else {
            LeaseState::Ended(at.since(end))
        })
    }

    /// Returns whether a replica was the newest leader, an outdated one, or none.
    fn role_state(self, replica: ProcessId, at: Instant) -> LeaseState {
        let mut roles = self.group.roles.iter().filter(|role| role.replica == replica);
        // A leader may answer and step down at the same instant.
        let leadership = roles.rfind(|role| {
            role.role == ReplicaRole::Leader && (role.range.from..=role.range.to).contains(&at)
        });
        leadership.map_or(LeaseState::Follower, |role| self.leadership(role.term, at))
    }

    /// Returns whether the leader of `term` had been replaced by the time `at`.
    pub(super) fn leadership(self, term: u32, at: Instant) -> LeaseState {
        match self.group.leaders().find(|next| next.term > term && next.range.from <= at) {
            Some(next) => LeaseState::Replaced(at.since(next.range.from)),
            None => LeaseState::Leader,
        }
    }
}
